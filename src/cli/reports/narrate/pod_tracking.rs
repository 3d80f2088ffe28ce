//! The state of pods that the narrator tracks.

use std::sync::Arc;

use crate::api::well_known_constants::NS_KUBE_SYSTEM;
use crate::api::{
    Kind, Object, ObjectKey, OwnerReference, Pod, ReplicaSet, Resource as _, Str, Uid,
};
use crate::kernel::OrderedMap;
use crate::observe::{FactFields, Observation};

/// A pod's state as reported in the output so far. The cluster model may already contain a newer state.
#[derive(Clone, Debug, Default)]
pub(super) struct NarratedPod {
    pub(super) owner: String,
    pub(super) node: String,
    /// Whether the pod has ever been ready.
    pub(super) ready: bool,
    /// Whether the pod has terminated, so that losing readiness is not reported.
    pub(super) ended: bool,
    /// Whether the pod's deletion has been reported. If so, the changes that result from the deletion are not
    /// reported.
    pub(super) terminating: bool,
    /// Whether this is a per-node system pod, for which only the node's changes are reported.
    pub(super) is_system: bool,
    /// The error of the last failed image pull.
    pub(super) pull_error: Option<String>,
}

/// Whether a pod is a control plane component or one that kubeadm runs on every node.
pub(super) fn is_node_system_pod(
    key: &ObjectKey,
    fact: &FactFields,
    observation: &Observation,
) -> bool {
    let is_system_owner = |kind: &str, name: &str| {
        kind == Kind::Node.name() || ["kube-proxy", "kindnet"].contains(&name)
    };
    let pod = || observation.model.get(Kind::Pod, key)?.meta().controller();
    let reported = fact.field("owner").and_then(|owner| owner.split_once('/'));
    key.namespace == NS_KUBE_SYSTEM
        && reported.map_or_else(
            || pod().is_some_and(|owner| is_system_owner(owner.kind.name(), &owner.name)),
            |(kind, name)| is_system_owner(kind, name),
        )
}

/// The state of the pods that existed before the run.
pub(super) fn initial_pods(objects: &[Object]) -> OrderedMap<ObjectKey, NarratedPod> {
    let sets = objects.iter().filter_map(ReplicaSet::of);
    let parents: OrderedMap<Uid, &Str> =
        sets.filter_map(|set| Some((set.metadata.uid, &set.metadata.controller()?.name))).collect();
    let track = |pod: &Arc<Pod>| {
        let meta = &pod.metadata;
        let owner = meta.controller();
        let owner_name = |owner: &OwnerReference| {
            parents.get(&owner.uid).copied().unwrap_or(&owner.name).clone()
        };
        let name = owner.map_or_else(|| meta.name.clone(), owner_name);
        let namespace = Some(&meta.namespace).filter(|namespace| *namespace != "default");
        NarratedPod {
            owner: namespace
                .map_or_else(|| name.to_string(), |namespace| format!("{namespace}/{name}")),
            node: pod.spec.node_name.to_string(),
            ready: pod.is_ready(),
            ended: pod.is_terminal(),
            terminating: meta.is_terminating(),
            ..NarratedPod::default()
        }
    };
    objects.iter().filter_map(Pod::of).map(|pod| (pod.metadata.key(), track(pod))).collect()
}
