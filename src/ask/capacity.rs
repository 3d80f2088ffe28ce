//! The free capacity of nodes, by requests. These are estimates that choose what to try; the scheduler of a
//! run decides.

use std::sync::Arc;

use crate::api::node_selector::RequiredNodeAffinity;
use crate::api::toleration::is_tolerated;
use crate::api::well_known_constants::PODS;
use crate::api::{Kind, Node, Pod, PodSpec, Str, Taint, TaintEffect};
use crate::kernel::OrderedMap;
use crate::observe::Model;

use super::survey::{is_ready, nodes};
use super::trial::Trial;

/// Resources by name, in thousandths.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Amounts(OrderedMap<Str, i128>);

impl Amounts {
    /// What a pod takes of a node.
    pub(super) fn of_pod(spec: &PodSpec) -> Amounts {
        let requests = spec.requests().into_iter();
        let requests = requests.map(|(name, own)| (name, i128::from(own.milli_value())));
        Amounts(requests.chain([(PODS, 1_000)]).filter(|(_, amount)| *amount > 0).collect())
    }

    pub(super) fn of_node(node: &Node) -> Amounts {
        let all = node.status.allocatable.iter();
        Amounts(all.map(|(name, own)| (name.clone(), own.milli_value().into())).collect())
    }

    /// What is left of a node beside those of its pods that `count`.
    pub(super) fn left_on(node: &Node, model: &Model, counts: impl Fn(&Pod) -> bool) -> Amounts {
        let mut left = Amounts::of_node(node);
        for pod in
            model.pods_on(&node.metadata.name).filter(|pod| !pod.is_terminal() && counts(pod))
        {
            left.add(&Amounts::of_pod(&pod.spec), -1);
        }
        left
    }

    pub(super) fn add(&mut self, other: &Amounts, times: i128) {
        for (name, amount) in &other.0 {
            *self.0.entry(name.clone()).or_default() += amount * times;
        }
    }

    /// How often `other` fits into these.
    pub(super) fn holds(&self, other: &Amounts) -> usize {
        let each = other.0.iter().filter(|(_, amount)| **amount > 0);
        let times = each.map(|(name, amount)| self.0.get(name).map_or(0, |own| own / amount)).min();
        times.map_or(usize::MAX, |own| usize::try_from(own).unwrap_or(0))
    }
}

/// Whether Kubernetes sets and removes the taint by the node's state.
pub(super) fn is_transient(taint: &Taint) -> bool {
    taint.key.starts_with("node.kubernetes.io/")
}

pub(super) fn is_daemon(pod: &Pod) -> bool {
    pod.metadata.controller().is_some_and(|own| matches!(own.kind, Kind::DaemonSet | Kind::Node))
}

/// The nodes that take pods.
pub(super) fn open_nodes(trial: &Trial) -> impl Iterator<Item = &Arc<Node>> {
    nodes(trial.model()).filter(|node| {
        is_ready(node)
            && !node.spec.unschedulable
            && !trial.watch.dead.contains(&node.metadata.name)
    })
}

/// Whether the pod's selector, node affinity and tolerations allow a node like this.
pub(super) fn suits(node: &Node, spec: &PodSpec) -> bool {
    let repels = |own: &&Taint| own.effect != TaintEffect::PreferNoSchedule && !is_transient(own);
    RequiredNodeAffinity::of(spec).matches(&node.metadata.name, &node.metadata.labels)
        && node
            .spec
            .taints
            .iter()
            .filter(repels)
            .all(|own| is_tolerated(own, &spec.tolerations, false))
}

/// How many more such pods the open nodes have room for.
pub(super) fn places_for(spec: &PodSpec, trial: &Trial) -> usize {
    let asked = Amounts::of_pod(spec);
    let suitable = open_nodes(trial).filter(|node| suits(node, spec));
    let each = suitable.map(|node| Amounts::left_on(node, trial.model(), |_| true).holds(&asked));
    each.fold(0, usize::saturating_add)
}

/// How many empty nodes of this size the pods fill, the largest first.
pub(super) fn nodes_for(empty: &Amounts, mut pods: Vec<Amounts>) -> usize {
    pods.retain(|pod| empty.holds(pod) > 0);
    pods.sort_by_key(|pod| empty.holds(pod));
    let mut filled: Vec<Amounts> = Vec::new();
    for pod in &pods {
        if !filled.iter().any(|left| left.holds(pod) > 0) {
            filled.push(empty.clone());
        }
        filled
            .iter_mut()
            .find(|left| left.holds(pod) > 0)
            .into_iter()
            .for_each(|it| it.add(pod, -1));
    }
    filled.len()
}
