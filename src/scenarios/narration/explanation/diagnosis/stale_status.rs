//! Diagnoses pods whose status differs from what the kubelet knows or the container runtime runs.

use crate::api::{Container, Kind, Pod};
use crate::kernel::{SimTime, Span};
use crate::observe::{FactId, is_system_pod};
use crate::scenario::steps::Action;
use crate::wire::Note;

use super::{Args, Explainer, Finding, name};

crate::simulation_texts::texts! {
    enum StaleStatusText {
        NotReported { tr: "{pod} podunun konteynerleri hazır, ama kubelet bunu podun durumuna henüz yazamadı", en: "the containers of {pod} are ready, but the kubelet has not been able to write that to its status yet" },
        NoContainer { tr: "{pod} hazır görünüyor, ama {node} üzerinde hiçbir konteyneri çalışmıyor", en: "{pod} is reported ready, but none of its containers runs on {node}" },
        UnknownToKubelet { tr: "{node} üzerindeki kubelet, {pod} podundan habersiz olduğu için onu çalıştırmıyor", en: "the kubelet on {node} does not know {pod}, and does not run it" },
        NoRevisionBump { tr: "etcd, {at} anında sürüm numarası artırılmadan geri yüklendi (bump_revision); bu yüzden kubelet podları yeniden listelemedi", en: "etcd was restored at {at} without a revision bump (bump_revision), so the kubelet did not list its pods again" },
    }
}

/// A kubelet learns of a pod that is bound to its node within this time.
const WATCH_DELAY: Span = Span::secs(3);

impl Explainer<'_> {
    /// Whether the kubelet considers a container ready, whatever the pod's status says.
    pub(super) fn is_ready_for_kubelet(&self, pod: &Pod, container: &Container) -> bool {
        let kubelet = self.run.sim().world().kubelet_on(&pod.spec.node_name);
        kubelet.is_some_and(|kubelet| kubelet.is_container_ready(pod.metadata.uid, &container.name))
    }

    /// A pod that is not reported ready only because its status is not written.
    pub(super) fn unreported_readiness(&self, pod: &Pod) -> Option<Finding> {
        let sidecars = pod.spec.init_containers.iter().filter(|init| init.restart_policy.is_some());
        let mut containers = pod.spec.regular_containers().iter().chain(sidecars);
        if !containers.all(|container| self.is_ready_for_kubelet(pod, container)) {
            return None;
        }
        let args: Args<'_> = &[("pod", &name(Kind::Pod, &pod.metadata.key()))];
        Some(self.in_progress(StaleStatusText::NotReported, args).because(self.write_outage()))
    }

    /// A pod that is reported ready, although the container runtime has no sandbox for it.
    pub(super) fn missing_containers(&self, pod: &Pod, args: Args<'_>) -> Option<Finding> {
        self.run.sim().world().runtime(&pod.spec.node_name)?;
        (!is_system_pod(pod) && self.activity(pod).is_none())
            .then(|| self.in_progress(StaleStatusText::NoContainer, args))
    }

    /// A pod that its kubelet has missed, because a restore moved the revision backwards without ending the
    /// watches. Source: etcd.io/docs, op-guide/recovery, "Restoring with revision bump".
    pub(crate) fn missed_by_kubelet(&self, pod: &Pod) -> Option<Finding> {
        let kubelet = self.run.sim().world().kubelet_on(&pod.spec.node_name)?;
        if kubelet.has_pod(pod.metadata.uid) || is_system_pod(pod) {
            return None;
        }
        let restore = self.restore_without_bump()?;
        let change = self.observation.facts.newest(Kind::Pod, &pod.metadata.key());
        let since = self.time_of(change.unwrap_or(restore).max(restore));
        if self.now.since(since) <= WATCH_DELAY || self.is_unattended(&pod.spec.node_name) {
            return None;
        }
        let at = self.time(self.time_of(restore));
        let reason = self.problem(StaleStatusText::NoRevisionBump, &[("at", &at)]);
        let args: Args<'_> =
            &[("pod", &name(Kind::Pod, &pod.metadata.key())), ("node", &pod.spec.node_name)];
        let finding = self.problem(StaleStatusText::UnknownToKubelet, args);
        Some(finding.caused_by(Some(restore)).because([reason]))
    }

    /// The latest restore of etcd, unless it bumped the revision.
    fn restore_without_bump(&self) -> Option<FactId> {
        let planned = self.run.plan().steps.iter().map(|step| (step.at, &step.action.value));
        let performed = self.run.actions().iter().map(|(at, step)| (at, &step.action));
        let restores = planned.chain(performed).filter_map(|(at, action): (SimTime, &Action)| {
            let Action::SnapshotRestore(restore) = action else { return None };
            (at <= self.now).then_some((at, restore.bump_revision))
        });
        let (_, 0) = restores.max()? else { return None };
        self.latest_note(self.end(), |note| matches!(note, Note::Restored(_)))
    }
}
