//! Drainability rules: decide whether a pod blocks the removal of its node.
//!
//! Simplified: a pod whose controller is gone holds its node upstream.
//!
//! Source: kubernetes/autoscaler:cluster-autoscaler/simulator/drainability/rules, utils/drain/drain.go.

use crate::api::{Kind, Pod, PodDisruptionBudget, Time, well_known_constants};
use crate::kernel::Span;

/// Says whether a pod can be moved, whatever else is true of it.
const SAFE_TO_EVICT: &str = "cluster-autoscaler.kubernetes.io/safe-to-evict";
/// Names volumes, with commas between them, that need not be kept.
const SAFE_VOLUMES: &str = "cluster-autoscaler.kubernetes.io/safe-to-evict-local-volumes";
/// What marks the pods that a kubelet has from its own disk.
const MIRROR: &str = "kubernetes.io/config.mirror";
/// A pod that should have ended so long ago holds nothing.
const LONG_TERMINATING: Span = Span::secs(30);
/// Whoever belongs to one of these comes again elsewhere.
const REPLICATED: [Kind; 4] =
    [Kind::ReplicationController, Kind::Job, Kind::ReplicaSet, Kind::StatefulSet];

/// What a pod means for its node.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Verdict {
    /// It needs a place elsewhere.
    Moves,
    /// It ends with its node, and nobody misses it.
    Ends,
    /// It holds its node, for this reason.
    Holds(&'static str),
}

/// What becomes of a pod when its node goes; `patience` is how long pods of `kube-system` are spared.
pub(super) fn verdict<'b>(
    pod: &Pod,
    budgets: impl Iterator<Item = &'b PodDisruptionBudget>,
    (now, patience): (Time, Span),
) -> Verdict {
    let meta = &pod.metadata;
    let grace = Span::secs(u64::try_from(pod.spec.termination_grace_period_seconds).unwrap_or(0));
    let is_overdue = |since: Time| since.0 + grace + LONG_TERMINATING < now.0;
    if meta.annotations.get(MIRROR).is_some() || meta.deletion_timestamp.is_some_and(is_overdue) {
        return Verdict::Ends;
    }
    let owner = meta.controller().map(|owner| owner.kind);
    if owner == Some(Kind::DaemonSet) || pod.is_terminal() {
        return Verdict::Ends;
    }
    let safe = meta.annotations.get(SAFE_TO_EVICT).map_or("", |own| own.as_str());
    if safe == "true" {
        return Verdict::Moves;
    }
    if safe == "on-completion" {
        return Verdict::Holds("BlockedByOnCompletionPod");
    }
    if !owner.is_some_and(|kind| REPLICATED.contains(&kind)) {
        return Verdict::Holds("NotReplicated");
    }
    let budgets: Vec<&PodDisruptionBudget> = budgets.filter(|own| own.selects(pod)).collect();
    if meta.namespace == well_known_constants::NS_KUBE_SYSTEM && budgets.is_empty() {
        let is_old = |since: Time| now.0 > since.0 + patience;
        let old = meta.creation_timestamp.is_some_and(is_old);
        return if old { Verdict::Moves } else { Verdict::Holds("UnmovableKubeSystemPod") };
    }
    if safe == "false" {
        return Verdict::Holds("NotSafeToEvictAnnotation");
    }
    if has_local_storage(pod) {
        return Verdict::Holds("LocalStorageRequested");
    }
    if budgets.iter().any(|own| own.status.disruptions_allowed < 1) {
        return Verdict::Holds("NotEnoughPdb");
    }
    Verdict::Moves
}

/// Whether something of the pod lies on the machine's disk that nobody has given up.
fn has_local_storage(pod: &Pod) -> bool {
    let given_up = pod.metadata.annotations.get(SAFE_VOLUMES);
    let is_given_up = |name: &str| given_up.is_some_and(|all| all.split(',').any(|it| it == name));
    pod.spec.volumes.iter().enumerate().any(|(place, volume)| {
        let on_disk = volume.empty_dir.as_ref().is_some_and(|own| own.medium != "Memory");
        let of_host = || pod.spec.rest.at(&format!("/volumes/{place}/hostPath")).is_some();
        (on_disk || of_host()) && !is_given_up(&volume.name)
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::api::{Object, Uid};
    use crate::kernel::SimTime;
    use serde_json::{Value, json};

    fn check(meta: Value, spec: Value, expected: Verdict) {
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
        let found = verdict(pod, std::iter::empty(), (now, Span::hours(1)));
        assert_eq!(found, expected, "{:?}", pod.metadata);
    }

    #[test]
    fn some_pods_hold_their_node() {
        let plain = || json!({});
        let safe = |word: &str| json!({"annotations": {SAFE_TO_EVICT: word}});
        let disk = || json!({"volumes": [{"name": "tmp", "emptyDir": {}}]});
        let memory = json!({"volumes": [{"name": "tmp", "emptyDir": {"medium": "Memory"}}]});
        let host = json!({"volumes": [{"name": "log", "hostPath": {"path": "/var/log"}}]});
        check(plain(), plain(), Verdict::Moves);
        check(json!({"ownerReferences": []}), plain(), Verdict::Holds("NotReplicated"));
        check(safe("false"), plain(), Verdict::Holds("NotSafeToEvictAnnotation"));
        check(plain(), disk(), Verdict::Holds("LocalStorageRequested"));
        check(plain(), host, Verdict::Holds("LocalStorageRequested"));
        check(plain(), memory, Verdict::Moves);
        check(safe("true"), disk(), Verdict::Moves);
        check(json!({"annotations": {SAFE_VOLUMES: "a,tmp"}}), disk(), Verdict::Moves);
        let system = json!({"namespace": "kube-system"});
        check(system, plain(), Verdict::Holds("UnmovableKubeSystemPod"));
    }
}
