//! Estimates the free capacity of nodes from pod resource requests. The estimates are used only to choose
//! what to simulate; the simulated scheduler determines the actual result.

use std::sync::Arc;

use crate::api::node_selector::RequiredNodeAffinity;
use crate::api::toleration::is_tolerated;
use crate::api::well_known_constants::PODS;
use crate::api::{Kind, Node, Pod, PodSpec, Str, Taint, TaintEffect};
use crate::kernel::{OrderedMap, StableSort as _};
use crate::observe::CommittedState;

use super::survey::{is_ready, nodes};
use super::trial::AskTrial;

/// Resource amounts keyed by resource name, in thousandths of a unit.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct MilliResources(OrderedMap<Str, i128>);

impl MilliResources {
    /// The pod's resource requests, plus one pod slot.
    pub(super) fn from_pod_requests(spec: &PodSpec) -> MilliResources {
        let requests = spec.requests().into_iter();
        let requests = requests.map(|(name, amount)| (name, i128::from(amount.milli_value())));
        MilliResources(requests.chain([(PODS, 1_000)]).filter(|(_, amount)| *amount > 0).collect())
    }

    pub(super) fn from_node_allocatable(node: &Node) -> MilliResources {
        let resources = node.status.allocatable.iter();
        MilliResources(
            resources.map(|(name, amount)| (name.clone(), amount.milli_value().into())).collect(),
        )
    }

    /// The node's allocatable resources minus the requests of the pods that match `include`.
    pub(super) fn from_node_free_capacity(
        node: &Node,
        model: &CommittedState,
        include: impl Fn(&Pod) -> bool,
    ) -> MilliResources {
        let mut free = MilliResources::from_node_allocatable(node);
        for pod in
            model.pods_on(&node.metadata.name).filter(|pod| !pod.is_terminal() && include(pod))
        {
            free.add_scaled(&MilliResources::from_pod_requests(&pod.spec), -1);
        }
        free
    }

    pub(super) fn add_scaled(&mut self, other: &MilliResources, times: i128) {
        for (name, amount) in &other.0 {
            *self.0.entry(name.clone()).or_default() += amount * times;
        }
    }

    pub(super) fn amount(&self, resource: &str) -> i128 {
        self.0.get(resource).copied().unwrap_or(0)
    }

    /// The number of times that `other` fits into `self`.
    pub(super) fn fit_count(&self, other: &MilliResources) -> usize {
        let requests = other.0.iter().filter(|(_, amount)| **amount > 0);
        let times =
            requests.map(|(name, amount)| self.0.get(name).map_or(0, |free| free / amount)).min();
        times.map_or(usize::MAX, |count| usize::try_from(count).unwrap_or(0))
    }
}

/// Whether Kubernetes manages the taint based on the node's state.
pub(super) fn is_transient_taint(taint: &Taint) -> bool {
    taint.key.starts_with("node.kubernetes.io/")
}

pub(super) fn is_daemon_or_static_pod(pod: &Pod) -> bool {
    pod.metadata
        .controller()
        .is_some_and(|owner| matches!(owner.kind, Kind::DaemonSet | Kind::Node))
}

pub(super) fn schedulable_nodes(trial: &AskTrial) -> impl Iterator<Item = &Arc<Node>> {
    nodes(trial.committed_state()).filter(|node| {
        is_ready(node)
            && !node.spec.unschedulable
            && !trial.watch.dead_nodes.contains(&node.metadata.name)
    })
}

/// Whether the node matches the pod's node selector, node affinity and tolerations.
pub(super) fn is_eligible_node(node: &Node, spec: &PodSpec) -> bool {
    let blocks = |taint: &&Taint| {
        taint.effect != TaintEffect::PreferNoSchedule && !is_transient_taint(taint)
    };
    RequiredNodeAffinity::of(spec).matches(&node.metadata.name, &node.metadata.labels)
        && node
            .spec
            .taints
            .iter()
            .filter(blocks)
            .all(|taint| is_tolerated(taint, &spec.tolerations, false))
}

/// The number of additional pods with this spec that fit on the schedulable nodes.
pub(super) fn count_fitting_pods(spec: &PodSpec, trial: &AskTrial) -> usize {
    let requests = MilliResources::from_pod_requests(spec);
    let suitable = schedulable_nodes(trial).filter(|node| is_eligible_node(node, spec));
    let counts = suitable.map(|node| {
        MilliResources::from_node_free_capacity(node, trial.committed_state(), |_| true)
            .fit_count(&requests)
    });
    counts.fold(0, usize::saturating_add)
}

/// The number of empty nodes that the pods need, packed largest first.
pub(super) fn count_nodes_needed(empty: &MilliResources, mut pods: Vec<MilliResources>) -> usize {
    pods.retain(|pod| empty.fit_count(pod) > 0);
    pods.stable_sort_by_key(|pod| empty.fit_count(pod));
    let mut filled: Vec<MilliResources> = Vec::new();
    for pod in &pods {
        if !filled.iter().any(|free| free.fit_count(pod) > 0) {
            filled.push(empty.clone());
        }
        filled
            .iter_mut()
            .find(|free| free.fit_count(pod) > 0)
            .into_iter()
            .for_each(|free| free.add_scaled(pod, -1));
    }
    filled.len()
}
