//! Drainability rules: decide whether a pod blocks the removal of its node.
//!
//! Simplified: upstream also keeps a node if it runs a pod whose controller no longer exists.
//!
//! Source: kubernetes/autoscaler:cluster-autoscaler/simulator/drainability/rules, utils/drain/drain.go.

use crate::api::{Kind, Pod, PodDisruptionBudget, Time, well_known_constants};
use crate::kernel::Span;
use crate::wire::decision_reasons::DrainObstacle;

/// The annotation that overrides whether a pod can be evicted.
const SAFE_TO_EVICT: &str = "cluster-autoscaler.kubernetes.io/safe-to-evict";
/// The annotation that lists disposable local volumes, separated by commas.
const SAFE_VOLUMES: &str = "cluster-autoscaler.kubernetes.io/safe-to-evict-local-volumes";
const MIRROR_ANNOTATION: &str = "kubernetes.io/config.mirror";
/// A pod still terminating this long after its grace period is ignored.
const LONG_TERMINATING: Span = Span::secs(30);
/// The controller kinds that recreate their pods on another node.
const REPLICATED_KINDS: [Kind; 4] =
    [Kind::ReplicationController, Kind::Job, Kind::ReplicaSet, Kind::StatefulSet];

/// How a pod affects the removal of its node.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Drainability {
    /// The pod must be rescheduled.
    Drain,
    /// The pod can be deleted with the node.
    Skip,
    /// The pod blocks the removal, for this reason.
    Block(DrainObstacle),
}

/// The upstream autoscaler's name for the reason that blocks a drain, as used in Events.
pub(super) const fn obstacle_name(obstacle: DrainObstacle) -> &'static str {
    match obstacle {
        DrainObstacle::OnCompletion => "BlockedByOnCompletionPod",
        DrainObstacle::NotReplicated => "NotReplicated",
        DrainObstacle::SystemPod => "UnmovableKubeSystemPod",
        DrainObstacle::NotSafeToEvict => "NotSafeToEvictAnnotation",
        DrainObstacle::LocalStorage => "LocalStorageRequested",
        DrainObstacle::DisruptionBudget => "NotEnoughPdb",
        DrainObstacle::NoOtherNode => "NoPlaceToMovePods",
    }
}

/// Determines how a pod affects the removal of its node. `timeout` is how long `kube-system` pods block the
/// removal.
pub(super) fn pod_drainability<'b>(
    pod: &Pod,
    budgets: impl Iterator<Item = &'b PodDisruptionBudget>,
    (now, timeout): (Time, Span),
) -> Drainability {
    let meta = &pod.metadata;
    let grace = Span::secs(u64::try_from(pod.spec.termination_grace_period_seconds).unwrap_or(0));
    let is_overdue = |since: Time| since.0 + grace + LONG_TERMINATING < now.0;
    if meta.annotations.get(MIRROR_ANNOTATION).is_some()
        || meta.deletion_timestamp.is_some_and(is_overdue)
    {
        return Drainability::Skip;
    }
    let owner = meta.controller().map(|owner| owner.kind);
    if owner == Some(Kind::DaemonSet) || pod.is_terminal() {
        return Drainability::Skip;
    }
    let safe = meta.annotations.get(SAFE_TO_EVICT).map_or("", |value| value.as_str());
    if safe == "true" {
        return Drainability::Drain;
    }
    if safe == "on-completion" {
        return Drainability::Block(DrainObstacle::OnCompletion);
    }
    if !owner.is_some_and(|kind| REPLICATED_KINDS.contains(&kind)) {
        return Drainability::Block(DrainObstacle::NotReplicated);
    }
    let budgets: Vec<&PodDisruptionBudget> = budgets.filter(|budget| budget.selects(pod)).collect();
    if meta.namespace == well_known_constants::NS_KUBE_SYSTEM && budgets.is_empty() {
        let is_old = |since: Time| now.0 > since.0 + timeout;
        let old = meta.creation_timestamp.is_some_and(is_old);
        return if old {
            Drainability::Drain
        } else {
            Drainability::Block(DrainObstacle::SystemPod)
        };
    }
    if safe == "false" {
        return Drainability::Block(DrainObstacle::NotSafeToEvict);
    }
    if has_local_storage(pod) {
        return Drainability::Block(DrainObstacle::LocalStorage);
    }
    if budgets.iter().any(|budget| budget.status.disruptions_allowed < 1) {
        return Drainability::Block(DrainObstacle::DisruptionBudget);
    }
    Drainability::Drain
}

/// Whether the pod has a local disk volume that is not annotated as safe to evict.
fn has_local_storage(pod: &Pod) -> bool {
    let safe_volumes = pod.metadata.annotations.get(SAFE_VOLUMES);
    let is_safe =
        |name: &str| safe_volumes.is_some_and(|list| list.split(',').any(|entry| entry == name));
    pod.spec.volumes.iter().enumerate().any(|(index, volume)| {
        let on_disk = volume.empty_dir.as_ref().is_some_and(|dir| dir.medium != "Memory");
        let is_host_path = || pod.spec.rest.at(&format!("/volumes/{index}/hostPath")).is_some();
        (on_disk || is_host_path()) && !is_safe(&volume.name)
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::api::{Object, Uid};
    use crate::kernel::SimTime;
    use serde_json::{Value, json};

    fn assert_drainability(meta: Value, spec: Value, expected: Drainability) {
        let mut pod = json!({"metadata": {"name": "web", "namespace": "shop",
            "creationTimestamp": "2026-01-01T00:00:00Z", "ownerReferences": [
            {"kind": "ReplicaSet", "name": "x", "uid": Uid::new(7), "controller": true}]}});
        pod["spec"] = spec;
        for (key, value) in meta.as_object().expect("an object") {
            pod["metadata"][key] = value.clone();
        }
        let pod = Object::from_json(Kind::Pod, pod).expect("a pod");
        let pod = pod.as_kind::<Pod>().expect("a pod");
        let now = Time(SimTime::from_secs(600));
        let found = pod_drainability(pod, std::iter::empty(), (now, Span::hours(1)));
        assert_eq!(found, expected, "{:?}", pod.metadata);
    }

    #[test]
    fn drainability_depends_on_owner_storage_and_annotations() {
        let plain = || json!({});
        let safe = |value: &str| json!({"annotations": {SAFE_TO_EVICT: value}});
        let disk = || json!({"volumes": [{"name": "tmp", "emptyDir": {}}]});
        let memory = json!({"volumes": [{"name": "tmp", "emptyDir": {"medium": "Memory"}}]});
        let host = json!({"volumes": [{"name": "log", "hostPath": {"path": "/var/log"}}]});
        assert_drainability(plain(), plain(), Drainability::Drain);
        assert_drainability(
            json!({"ownerReferences": []}),
            plain(),
            Drainability::Block(DrainObstacle::NotReplicated),
        );
        assert_drainability(
            safe("false"),
            plain(),
            Drainability::Block(DrainObstacle::NotSafeToEvict),
        );
        assert_drainability(plain(), disk(), Drainability::Block(DrainObstacle::LocalStorage));
        assert_drainability(plain(), host, Drainability::Block(DrainObstacle::LocalStorage));
        assert_drainability(plain(), memory, Drainability::Drain);
        assert_drainability(safe("true"), disk(), Drainability::Drain);
        assert_drainability(
            json!({"annotations": {SAFE_VOLUMES: "a,tmp"}}),
            disk(),
            Drainability::Drain,
        );
        let system = json!({"namespace": "kube-system"});
        assert_drainability(system, plain(), Drainability::Block(DrainObstacle::SystemPod));
    }
}
