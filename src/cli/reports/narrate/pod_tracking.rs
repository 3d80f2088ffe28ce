//! What the narrator remembers of pods.

use std::sync::Arc;

use crate::api::well_known_constants::NS_KUBE_SYSTEM;
use crate::api::{
    Kind, Object, ObjectKey, OwnerReference, Pod, ReplicaSet, Resource as _, Str, Uid,
};
use crate::kernel::OrderedMap;
use crate::observe::{FactFields, Observation};

/// What is remembered of a pod: the model may be ahead of the story.
#[derive(Clone, Debug, Default)]
pub(super) struct PodMemo {
    pub(super) owner: String,
    pub(super) node: String,
    /// It was ready once.
    pub(super) ready: bool,
    /// It has ended: that it is not ready any more is no news.
    pub(super) ended: bool,
    /// Its deletion was told; what follows from it is no news.
    pub(super) leaving: bool,
    /// It is one of the cluster's own pods that each machine has: what becomes of that is told.
    pub(super) of_machine: bool,
    /// The error of its last failed image pull.
    pub(super) pull_error: Option<String>,
}

/// Whether a pod is one of those that each machine of kubeadm has, or a process of the control plane.
pub(super) fn is_of_machine(key: &ObjectKey, told: &FactFields, seen: &Observation) -> bool {
    let of = |kind: &str, name: &str| {
        kind == Kind::Node.name() || ["kube-proxy", "kindnet"].contains(&name)
    };
    let pod = || seen.model.get(Kind::Pod, key)?.meta().controller();
    let said = told.field("owner").and_then(|owner| owner.split_once('/'));
    key.namespace == NS_KUBE_SYSTEM
        && said.map_or_else(
            || pod().is_some_and(|owner| of(owner.kind.name(), &owner.name)),
            |(kind, name)| of(kind, name),
        )
}

/// What is known of the pods that were there before the run.
pub(super) fn memos(objects: &[Object]) -> OrderedMap<ObjectKey, PodMemo> {
    let sets = objects.iter().filter_map(ReplicaSet::of);
    let above: OrderedMap<Uid, &Str> =
        sets.filter_map(|set| Some((set.metadata.uid, &set.metadata.controller()?.name))).collect();
    let memo = |pod: &Arc<Pod>| {
        let meta = &pod.metadata;
        let owner = meta.controller();
        let named =
            |own: &OwnerReference| above.get(&own.uid).copied().unwrap_or(&own.name).clone();
        let name = owner.map_or_else(|| meta.name.clone(), named);
        let home = Some(&meta.namespace).filter(|home| *home != "default");
        PodMemo {
            owner: home.map_or_else(|| name.to_string(), |home| format!("{home}/{name}")),
            node: pod.spec.node_name.to_string(),
            ready: pod.is_ready(),
            ended: pod.is_terminal(),
            leaving: meta.is_terminating(),
            ..PodMemo::default()
        }
    };
    objects.iter().filter_map(Pod::of).map(|pod| (pod.metadata.key(), memo(pod))).collect()
}
