//! Handles pod additions, updates and deletions.

use std::sync::Arc;

use crate::api::{Pod, PodPhase, Time, Uid};
use crate::client::{Delta, Told};
use crate::kernel::Shared;
use crate::wire::Cx;
use crate::wire::cri::{ContainerInfo, CriCall, SandboxInfo};

use super::Kubelet;
use super::admission::{Requests, admit, admit_ports};
use super::pod_worker_context::Hub;
use super::pod_worker_state::{Patch, Stage, Step, Worker};
use super::restart_policy::LastRun;
use super::static_pods::is_mirror;
use super::unsupported_features::turn_away;

impl Kubelet {
    /// Both the API server and the runtime have told what there is: match the two.
    pub(super) fn take_over(&mut self, cx: &mut Cx<'_>) {
        self.begin_static_pods(cx);
        if !self.informer.has_synced() {
            return;
        }
        let Some(found) = self.found.take() else { return };
        let was_live = std::mem::replace(&mut self.live, true);
        if !was_live {
            let mut pods: Vec<Arc<Pod>> = self.informer.lister().iter().cloned().collect();
            pods.sort_by_key(|pod| pod.metadata.creation_timestamp);
            let (mirrors, pods): (Vec<_>, Vec<_>) =
                pods.into_iter().partition(|pod| is_mirror(pod));
            for mirror in mirrors {
                self.mirror_changed(cx, Delta { old: None, new: Some(mirror) });
            }
            for pod in pods {
                let worker = Worker::new(pod, cx.now());
                self.hub.resizes.extend(worker.wants_resize().then(|| worker.uid()));
                self.pods.insert(worker.uid(), Shared::new(worker));
            }
        }
        // Static pods have begun before, and `found` is older than what became of them since.
        let begins = |worker: &Worker| was_live || !worker.is_static();
        for worker in self.pods.values_mut().filter(|own| begins(own)) {
            let stands = |id| found.iter().any(|info| info.ready && info.id == id);
            if worker.sandbox.as_ref().is_some_and(|(id, _)| !stands(*id)) {
                worker.lose_sandbox();
            }
            let worker: &mut Worker = worker;
            worker.step = Step::Idle;
            worker.records.iter_mut().for_each(|record| record.stopping = false);
            worker.extra = None;
        }
        for info in &found {
            match self.pods.get_mut(&info.pod) {
                Some(worker) if info.ready && begins(worker) => self.hub.adopt(cx, worker, info),
                Some(_) => {}
                None => {
                    self.hub.cri(cx, CriCall::StopPodSandbox(info.id));
                    self.hub.cri(cx, CriCall::RemovePodSandbox(info.id));
                }
            }
        }
        let all: Vec<Uid> = self.pods.keys().copied().collect();
        for uid in all {
            if !was_live && self.pods.get(&uid).is_some_and(|own| begins(own)) {
                self.asked_at_most = None;
                self.admit(cx, uid);
            }
            self.with(cx, uid, Hub::sync);
        }
    }

    pub(super) fn pod_changed(&mut self, cx: &mut Cx<'_>, delta: Delta<Pod>) {
        if delta.old.iter().chain(&delta.new).any(|pod| is_mirror(pod)) {
            return self.mirror_changed(cx, delta);
        }
        let uid_of = |pod: &Arc<Pod>| pod.metadata.uid;
        let (old, new) = (delta.old.as_ref().map(uid_of), delta.new.as_ref().map(uid_of));
        if let Some(old) = old.filter(|old| Some(*old) != new) {
            self.with(cx, old, |hub, cx, worker| {
                worker.gone = true;
                hub.sync(cx, worker);
            });
        }
        let Some(pod) = delta.new else { return };
        let uid = pod.metadata.uid;
        if let Some(worker) = self.pods.get_mut(&uid) {
            if pod.metadata.resource_version > worker.pod.metadata.resource_version {
                // Somebody else wrote into the status; one's own writing is told by its answer.
                let foreign =
                    matches!(worker.patch, Patch::None) && worker.pod.status != pod.status;
                if worker.renew(pod) {
                    self.hub.resizes.insert(uid);
                }
                self.with(cx, uid, |hub, cx, worker| hub.pod_updated(cx, worker, foreign));
            }
            return;
        }
        self.pods.insert(uid, Shared::new(Worker::new(pod, cx.now())));
        self.admit(cx, uid);
        self.with(cx, uid, Hub::sync);
    }

    /// Looks whether a new pod can run here, beside those that were admitted before.
    pub(super) fn admit(&mut self, cx: &mut Cx<'_>, uid: Uid) {
        let others = || {
            self.pods.iter().filter(|(known, worker)| {
                **known != uid && worker.stage != Stage::Stopped && !worker.is_terminal()
            })
        };
        let ports = self.pods.get(&uid).map_or(Ok(()), |worker| {
            admit_ports(&worker.pod.spec, others().map(|(_, other)| &*other.pod.spec))
        });
        // Adding up what the others ask for means a look at each of them; mostly there is room anyway.
        let node = self.hub.own_node(Time(cx.now()));
        let pod = self.pods.get(&uid).map(|worker| &worker.pod);
        let roomy =
            self.asked_at_most.filter(|it| pod.is_some_and(|pod| admit(pod, &node, *it).is_ok()));
        let used = roomy.unwrap_or_else(|| {
            others().fold(Requests::default(), |sum, (_, own)| sum.plus(own.requests))
        });
        self.asked_at_most = self.pods.get(&uid).map(|worker| used.plus(worker.requests));
        let Some(worker) = self.pods.get_mut(&uid) else { return };
        if worker.is_terminal() {
            worker.stage = Stage::Stopped;
            return;
        }
        let holds = worker.sandbox.is_some() || worker.deleting();
        let fits = || {
            self.hub.shutdown.admits()?;
            self.hub.admits_under_pressure(&worker.pod)?;
            if roomy.is_some() { ports } else { admit(&worker.pod, &node, used).and(ports) }
        };
        if let Err(why) = turn_away(&worker.pod.spec).map_or_else(fits, Err)
            && !holds
        {
            worker.stage = Stage::Stopped;
            let told = Told::warning(why.reason.clone(), why.message.clone());
            self.hub.tell(cx, &worker.pod, told);
            self.hub.report_rejection(cx, worker, why);
        }
    }
}

impl Hub {
    /// The API server shows the pod anew.
    fn pod_updated(&mut self, cx: &mut Cx<'_>, worker: &mut Worker, foreign: bool) {
        if worker.pod.spec.active_deadline_seconds.is_some() {
            self.wake_probes(cx, Some(worker.uid()));
        }
        match worker.stage {
            Stage::Active if worker.deleting() => self.sync(cx, worker),
            Stage::Active if foreign => {
                self.report(cx, worker, false);
            }
            Stage::Active => {}
            Stage::Stopping => self.hurry(cx, worker),
            Stage::Stopped => {
                // An earlier status that a frozen API server held back has overwritten the last one.
                // Source: kubernetes/kubernetes:pkg/kubelet/status/status_manager.go `needsReconcile`.
                if foreign && !worker.is_terminal() {
                    self.report(cx, worker, true);
                }
                self.remove_if_done(cx, worker);
            }
        }
    }

    /// A sandbox with containers was there before this kubelet: go on with them.
    pub(super) fn adopt(&mut self, cx: &mut Cx<'_>, worker: &mut Worker, info: &SandboxInfo) {
        worker.sandbox = Some((info.id, info.ip.clone()));
        self.keep_files(cx, worker);
        for found in &info.containers {
            self.adopt_container(worker, found);
        }
        for index in worker.indexes() {
            // A kubelet before 1.35 believes only its own probes, so a restart takes pods with
            // probes out of their Services for a moment. Source: kubernetes/kubernetes:
            // pkg/kubelet/prober/prober_manager.go, `ChangeContainerStatusOnKubeletRestart`.
            let restarted = !self.stands;
            // Of a static pod nobody has told it how it was.
            let anew = self.config.change_container_status_on_restart || worker.is_static();
            let unprobed = index.of(&worker.pod.spec).map_or((false, false), |own| {
                (own.startup_probe.is_none(), own.readiness_probe.is_none())
            });
            let shown = worker.shown_container(index);
            let shown = shown.map_or((false, false), |own| (own.started == Some(true), own.ready));
            let (started, ready) = if restarted && anew {
                unprobed
            } else if restarted || worker.record(index).launched {
                // The status may be older than the container, and no probe would correct it.
                (shown.0 || unprobed.0, shown.1 || unprobed.1)
            } else {
                shown
            };
            let record = worker.record_mut(index);
            record.launched = false;
            if self.stands {
                self.remember(cx, worker, index);
            }
            let record = worker.record_mut(index);
            if record.is_running() && !record.started {
                (record.started, record.ready) = (started, ready);
            }
            if record.is_running() && record.probes.is_none() {
                self.begin_probes(cx, worker, index);
            }
        }
    }

    fn adopt_container(&mut self, worker: &mut Worker, found: &ContainerInfo) {
        if usize::from(found.index.0) >= worker.records.len() {
            return;
        }
        let id = self.container_name(found.id);
        let record = worker.record_mut(found.index);
        if record.container.is_some_and(|known| known > found.id) {
            return;
        }
        if record.container.is_some_and(|known| known != found.id) {
            record.before = record.container;
            record.known.before = record.last_exit();
        }
        record.container = Some(found.id);
        record.known.attempt = found.attempt;
        record.known.newest = LastRun::Known(found.state);
        record.known.id = id;
    }

    /// Whether nothing is left to do for a pod, so that it can be forgotten.
    pub(super) fn is_over(&mut self, cx: &mut Cx<'_>, worker: &Worker) -> bool {
        let over = worker.gone && worker.stage == Stage::Stopped;
        if over && let Some((sandbox, _)) = &worker.sandbox {
            self.cri(cx, CriCall::RemovePodSandbox(*sandbox));
        }
        over
    }
}

/// Whether a phase is for good.
pub(super) const fn is_final(phase: PodPhase) -> bool {
    matches!(phase, PodPhase::Succeeded | PodPhase::Failed)
}
