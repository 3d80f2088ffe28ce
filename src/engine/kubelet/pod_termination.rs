//! Graceful pod termination: containers first, then sidecars, then the sandbox.
//!
//! A preStop hook comes before the signal and takes its time from the same grace period.
//!
//! Source: kubernetes/kubernetes:pkg/kubelet/kuberuntime/kuberuntime_container.go
//! `killContainer`, `killContainersWithSyncResult`, `executePreStopHook`; pkg/kubelet/pod_workers.go.

use crate::client::Told;
use crate::kernel::{SimTime, Span};
use crate::wire::Cx;
use crate::wire::cri::{ContainerId, ContainerIndex, CriCall, HookKind, ProbeOutcome};

use super::pod_worker_context::Hub;
use super::pod_worker_state::{CutShort, Stage, Step, Worker};
use super::sync_pod::name_of;

/// A container always gets this long to end by itself.
/// Source: kubernetes/kubernetes:pkg/kubelet/kuberuntime/kuberuntime_manager.go
/// `minimumGracePeriodInSeconds`.
const GRACE_MIN: Span = Span::secs(2);

/// The grace of a pod that was removed without one.
/// Source: kubernetes/kubernetes:pkg/kubelet/pod_workers.go `calculateEffectiveGracePeriod`.
const GRACE_OF_THE_GONE: Span = Span::secs(1);

/// A container that is to end and did not get its signal yet.
#[derive(Clone, Copy, Debug)]
pub(super) struct Ending {
    pub(super) container: ContainerId,
    /// Since when its grace period runs.
    since: SimTime,
    grace: Span,
    /// Its preStop hook runs; otherwise it waits for those that end before it.
    hook: bool,
}

impl Ending {
    /// What is left of the grace period. A hook's time counts in whole seconds.
    fn left(&self, now: SimTime) -> Span {
        let passed = Span::secs(now.since(self.since).as_secs());
        self.grace.saturating_sub(passed).max(GRACE_MIN)
    }
}

impl Hub {
    /// Ends a pod that nobody has deleted, and lets its status say why.
    ///
    /// Source: kubernetes/kubernetes:pkg/kubelet/pod_workers.go `SyncTerminatingPod`.
    pub(super) fn cut_short(&mut self, cx: &mut Cx<'_>, worker: &mut Worker, why: CutShort) {
        if worker.stage != Stage::Active {
            return;
        }
        self.pulls.cancel(worker.uid());
        worker.cut_short = Some(Box::new(why));
        self.begin_to_stop(cx, worker);
    }

    pub(super) fn begin_to_stop(&mut self, cx: &mut Cx<'_>, worker: &mut Worker) {
        worker.stage = Stage::Stopping;
        worker.step = Step::Idle;
        worker.wake.stop();
        self.report(cx, worker, false);
        self.go_on_stopping(cx, worker);
    }

    /// Stops what is next to be stopped; when nothing is left, the pod has ended.
    pub(super) fn go_on_stopping(&mut self, cx: &mut Cx<'_>, worker: &mut Worker) {
        let runs = |index: &ContainerIndex| {
            let record = worker.record(*index);
            record.is_up() && !record.stopping
        };
        let (sidecars, others): (Vec<_>, Vec<_>) =
            worker.indexes().filter(runs).partition(|index| worker.is_sidecar(*index));
        for index in others.into_iter().chain(sidecars) {
            let message = format!("Stopping container {}", name_of(worker, index));
            self.kill(cx, worker, index, (grace(worker), message));
        }
        self.signal(cx, worker);
        if worker.records.iter().any(|record| record.is_up()) {
            return;
        }
        match (&worker.sandbox, worker.step) {
            (_, Step::StopSandbox) => {}
            (Some((sandbox, _)), _) => {
                self.cri(cx, CriCall::StopPodSandbox(*sandbox));
                worker.step = Step::StopSandbox;
            }
            (None, _) => self.ended(cx, worker),
        }
    }

    /// Begins to end a container: its preStop hook runs, or it gets its signal.
    pub(super) fn kill(
        &mut self,
        cx: &mut Cx<'_>,
        worker: &mut Worker,
        index: ContainerIndex,
        (grace, message): (Span, String),
    ) {
        let record = worker.record_mut(index);
        let Some(container) = record.container else { return };
        record.stopping = true;
        self.wake_probes(cx, Some(worker.uid()));
        let hook = index.of(&worker.pod.spec).is_some_and(|own| own.pre_stop().is_some());
        let hook = hook && !grace.is_zero();
        if hook {
            let (hook, timeout) = (HookKind::PreStop, grace);
            self.cri(cx, CriCall::RunHook { container, hook, timeout });
        }
        if hook || worker.stage == Stage::Stopping && worker.is_sidecar(index) {
            let ending = Ending { container, since: cx.now(), grace, hook };
            worker.extra_mut().endings.push(ending);
        } else {
            let timeout = grace.max(GRACE_MIN);
            self.cri(cx, CriCall::StopContainer { container, timeout });
        }
        self.tell(cx, &worker.pod, Told::normal("Killing", message));
    }

    /// Sends the signal to every container whose hook is over and whose turn it is: sidecars
    /// serve the others to the end, and each other in the order of their start.
    fn signal(&mut self, cx: &mut Cx<'_>, worker: &mut Worker) {
        let Some(extra) = &worker.extra else { return };
        let up = || worker.indexes().filter(|index| worker.record(*index).is_up());
        let others = up().any(|index| !worker.is_sidecar(index));
        let last = up().next_back();
        let is_next = |ending: &&Ending| {
            let Some(index) = worker.index_of(ending.container) else { return false };
            let waits = worker.stage == Stage::Stopping && worker.is_sidecar(index);
            !ending.hook && (!waits || !others && last == Some(index))
        };
        let due: Vec<Ending> = extra.endings.iter().filter(is_next).copied().collect();
        for ending in due {
            let (container, timeout) = (ending.container, ending.left(cx.now()));
            worker.extra_mut().endings.retain(|own| own.container != container);
            self.cri(cx, CriCall::StopContainer { container, timeout });
        }
    }

    /// A preStop hook has ended, or the grace period over it.
    pub(super) fn pre_stop_over(
        &mut self,
        cx: &mut Cx<'_>,
        worker: &mut Worker,
        (container, outcome): (ContainerId, ProbeOutcome),
    ) {
        let mut endings = worker.extra.iter_mut().flat_map(|extra| extra.endings.iter_mut());
        let found = endings.find(|own| own.container == container && own.hook);
        let Some(ending) = found else { return };
        ending.hook = false;
        if matches!(outcome, ProbeOutcome::Refused | ProbeOutcome::Unhealthy) {
            let told = Told::warning("FailedPreStopHook", "PreStopHook failed");
            self.tell(cx, &worker.pod, told);
        }
        self.signal(cx, worker);
    }

    /// The API server shows a pod anew that is being stopped: perhaps it has less time now.
    ///
    /// Simplified: a hook that still runs is given up then; upstream begins it anew.
    pub(super) fn hurry(&mut self, cx: &mut Cx<'_>, worker: &mut Worker) {
        let grace = grace(worker);
        let mut waiting: Vec<ContainerId> = Vec::new();
        for ending in worker.extra.iter_mut().flat_map(|extra| extra.endings.iter_mut()) {
            if grace < ending.grace {
                (ending.grace, ending.hook) = (grace, false);
            }
            waiting.push(ending.container);
        }
        let timeout = grace.max(GRACE_MIN);
        for record in worker.records.iter().filter(|own| own.stopping && own.is_up()) {
            if let Some(container) = record.container.filter(|own| !waiting.contains(own)) {
                self.cri(cx, CriCall::StopContainer { container, timeout });
            }
        }
        self.signal(cx, worker);
    }

    pub(super) fn sandbox_stopped(&mut self, cx: &mut Cx<'_>, worker: &mut Worker) {
        if worker.step == Step::StopSandbox {
            self.ended(cx, worker);
        }
    }

    /// Nothing of the pod runs any more.
    fn ended(&mut self, cx: &mut Cx<'_>, worker: &mut Worker) {
        worker.stage = Stage::Stopped;
        worker.step = Step::Idle;
        self.report(cx, worker, true);
        self.remove_if_done(cx, worker);
    }
}

/// How long containers get from the first word of their end to SIGKILL: what the deletion says,
/// or the pod.
pub(super) fn grace(worker: &Worker) -> Span {
    if worker.gone && !worker.is_static() {
        return GRACE_OF_THE_GONE;
    }
    if let Some(own) = &worker.cut_short {
        return own.grace.max(GRACE_OF_THE_GONE);
    }
    let said = worker.pod.metadata.deletion_grace_period_seconds;
    let seconds = said.unwrap_or(worker.pod.spec.termination_grace_period_seconds);
    Span::secs(u64::try_from(seconds).unwrap_or(0)).max(GRACE_OF_THE_GONE)
}
