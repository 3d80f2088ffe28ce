//! Plans the pods to create and delete, in steady state and in a rolling update.
//!
//! Source: kubernetes/kubernetes:pkg/controller/daemon/daemon_controller.go (`podsShouldBeOnNode`,
//! `updateDaemonSetStatus`) and update.go (`rollingUpdate`).

use std::sync::Arc;

use crate::api::daemon_set::{DaemonSetStatus, RollingUpdateDaemonSet};
use crate::api::stateful_set::UpdateStrategyType;
use crate::api::{DaemonSet, IntOrString, Node, Pod, PodPhase, Str, Time};
use crate::kernel::StableSort as _;
use crate::wire::decision_reasons::{MAX_BLOCKERS, RolloutBlocker, RolloutHold, RolloutLimit};

use super::super::controller_revisions::LABEL_REVISION;
use super::super::replicaset::status::is_available;
use super::node_eligibility::{EligibilityResult, NodeEligibility, target_node};
use super::per_node_status::{DaemonNodeState, NodeCounts};

/// A pair of pods on one node: the pod from the current revision and the pod from an older revision.
type NewAndOldPods = (Option<Arc<Pod>>, Option<Arc<Pod>>);

/// A pod and its target node.
type NodePod<'a> = (&'a Str, &'a Arc<Pod>);

/// A snapshot of a DaemonSet, its nodes and its pods.
#[derive(Debug)]
pub struct DaemonSetSnapshot<'a> {
    set: &'a DaemonSet,
    /// The hash of the current revision.
    hash: Str,
    now: Time,
    nodes: Vec<(&'a Arc<Node>, EligibilityResult)>,
    /// The DaemonSet's pods, sorted by target node and then by age.
    pods: Vec<NodePod<'a>>,
}

/// Pods to create and delete.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct DaemonPodChanges {
    /// The nodes to create a pod on.
    pub create: Vec<Str>,
    /// The pods to delete.
    pub delete: Vec<Arc<Pod>>,
    /// Terminated pods, in node order.
    pub ended: Vec<Arc<Pod>>,
    /// The limit that keeps a rolling update from changing any pod.
    pub hold: Option<RolloutHold>,
}

impl DaemonPodChanges {
    /// Returns only the node and pod names of the planned changes, so that plans can be compared without the
    /// pod contents.
    pub(super) fn node_and_pod_names(&self) -> [Vec<Str>; 3] {
        let names = |pods: &[Arc<Pod>]| pods.iter().map(|pod| pod.metadata.name.clone()).collect();
        [self.create.clone(), names(&self.delete), names(&self.ended)]
    }
}

impl<'a> DaemonSetSnapshot<'a> {
    /// Evaluates the eligibility of every node.
    pub fn new(
        set: &'a DaemonSet,
        hash: Str,
        nodes: impl Iterator<Item = &'a Arc<Node>>,
        pods: impl Iterator<Item = &'a Arc<Pod>>,
        now: Time,
    ) -> Self {
        let eligibility = NodeEligibility::of(&set.spec.template.spec);
        let nodes = nodes.map(|node| (node, eligibility.verdict(node))).collect();
        // A terminated pod that is being deleted only waits for its finalizers.
        let is_relevant = |pod: &&Arc<Pod>| !(pod.is_terminal() && pod.metadata.is_terminating());
        let placed = |pod: &'a Arc<Pod>| target_node(pod).map(|node| (node, pod));
        let mut pods: Vec<_> = pods.filter(is_relevant).filter_map(placed).collect();
        pods.sort_unstable_by(|(node_a, a), (node_b, b)| {
            let age = |pod: &Pod| (pod.spec.node_name.is_empty(), pod.metadata.creation_timestamp);
            let by_age = || age(a).cmp(&age(b)).then_with(|| a.metadata.name.cmp(&b.metadata.name));
            node_a.cmp(node_b).then_with(by_age)
        });
        DaemonSetSnapshot { set, hash, now, nodes, pods }
    }

    fn pods_on_node(&self, node: &Str) -> &[NodePod<'a>] {
        let first = self.pods.partition_point(|(pod_node, _)| *pod_node < node);
        let count = self.pods[first..].iter().take_while(|(pod_node, _)| *pod_node == node).count();
        &self.pods[first..first + count]
    }

    /// Yields each node's name, eligibility and pods. Relies on both lists being sorted by node name.
    fn nodes_with_pods(
        &self,
    ) -> impl Iterator<Item = (&'a Str, EligibilityResult, &[NodePod<'a>])> {
        let mut rest = self.pods.as_slice();
        self.nodes.iter().map(move |&(node, eligible)| {
            let name = &node.metadata.name;
            rest = &rest[rest.iter().take_while(|(pod_node, _)| *pod_node < name).count()..];
            let (node_pods, later) =
                rest.split_at(rest.iter().take_while(|(pod_node, _)| *pod_node == name).count());
            rest = later;
            (name, eligible, node_pods)
        })
    }

    fn has_current_revision(&self, pod: &Pod) -> bool {
        pod.metadata.labels.get(&LABEL_REVISION) == Some(&self.hash)
    }

    fn is_available(&self, pod: &Pod) -> bool {
        is_available(pod, self.set.spec.min_ready_seconds, self.now)
    }

    /// The resolved `maxSurge` and `maxUnavailable`.
    fn rolling_update_bounds(&self) -> (usize, usize) {
        let desired = self.nodes.iter().filter(|(_, eligible)| eligible.run).count();
        self.rolling_update_bounds_for(i32::try_from(desired).unwrap_or(i32::MAX))
    }

    fn rolling_update_bounds_for(&self, desired: i32) -> (usize, usize) {
        let defaults = RollingUpdateDaemonSet::default();
        let strategy = &self.set.spec.update_strategy;
        let bounds = strategy.rolling_update.as_ref().unwrap_or(&defaults);
        let resolve = |bound: &IntOrString| {
            usize::try_from(bound.scaled(desired, true).unwrap_or(0)).unwrap_or(0)
        };
        let (surge, unavailable) = (resolve(&bounds.max_surge), resolve(&bounds.max_unavailable));
        (surge, if surge == 0 && unavailable == 0 { 1 } else { unavailable })
    }

    /// Whether the update strategy allows a surge, regardless of the node count.
    /// Source: kubernetes/kubernetes:pkg/controller/daemon/util/daemonset_util.go `AllowsSurge`.
    fn allows_surge(&self) -> bool {
        self.set.spec.update_strategy.kind == UpdateStrategyType::RollingUpdate
            && self.rolling_update_bounds_for(1).0 > 0
    }

    /// Plans the changes needed to run one pod on every eligible node and none on the other nodes.
    pub fn manage(&self) -> DaemonPodChanges {
        let mut changes = DaemonPodChanges::default();
        let surges = self.allows_surge();
        for (name, eligible, pods) in self.nodes_with_pods() {
            if eligible.run && pods.is_empty() {
                changes.create.push(name.clone());
            } else if eligible.keep {
                self.plan_pod_changes_on_node(
                    name,
                    pods,
                    eligible.run && surges,
                    surges,
                    &mut changes,
                );
            } else {
                let is_live = |pod: &Pod| !pod.metadata.is_terminating();
                let node_pods = pods.iter().map(|(_, pod)| *pod);
                changes.delete.extend(node_pods.filter(|pod| is_live(pod)).cloned());
            }
        }
        // No other controller deletes an unscheduled pod whose target node was removed.
        let is_known = |name: &Str| {
            self.nodes.binary_search_by(|(node, _)| node.metadata.name.cmp(name)).is_ok()
        };
        let stranded = self.pods.iter().filter(|(_, pod)| pod.spec.node_name.is_empty());
        let stranded = stranded.filter(|(node, _)| !is_known(node));
        changes.delete.extend(stranded.map(|(_, pod)| Arc::clone(pod)));
        changes
    }

    /// Plans the deletions on a node that is allowed to keep its daemon pod. Terminated and duplicate pods
    /// are deleted, leaving one running pod (two during a surge).
    fn plan_pod_changes_on_node(
        &self,
        node: &Str,
        pods: &[NodePod<'a>],
        refills: bool,
        surges: bool,
        changes: &mut DaemonPodChanges,
    ) {
        if matches!(pods, [(_, only)] if !only.is_terminal() && !only.metadata.is_terminating()) {
            return;
        }
        let live = pods.iter().map(|(_, pod)| *pod).filter(|pod| !pod.metadata.is_terminating());
        let (ended, running): (Vec<_>, Vec<_>) = live.partition(|pod| pod.is_terminal());
        changes.ended.extend(ended.into_iter().cloned());
        if !surges {
            changes.delete.extend(running.into_iter().skip(1).cloned());
            return;
        }
        if running.len() <= 1 {
            changes.create.extend((running.is_empty() && refills).then(|| node.clone()));
            return;
        }
        let (new, old): (Vec<_>, Vec<_>) =
            running.into_iter().partition(|pod| self.has_current_revision(pod));
        let excess = new.iter().skip(1).chain(old.iter().skip(1));
        changes.delete.extend(excess.map(|pod| Arc::clone(pod)));
        if let (Some(new), Some(old)) = (new.first(), old.first())
            && (!old.is_ready() || self.is_available(new))
        {
            changes.delete.push(Arc::clone(old));
        }
    }

    /// Returns `None` if the node has more than one new or old pod.
    fn new_and_old_pod(&self, pods: &[NodePod<'a>]) -> Option<NewAndOldPods> {
        let (mut new, mut old) = (None, None);
        for (_, pod) in pods.iter().filter(|(_, pod)| !pod.metadata.is_terminating()) {
            let slot = if self.has_current_revision(pod) { &mut new } else { &mut old };
            if slot.replace(Arc::clone(pod)).is_some() {
                return None;
            }
        }
        Some((new, old))
    }

    /// Returns the nodes that have or should have a daemon pod, sorted by name. The flag is `true` if the
    /// node should run the pod.
    fn target_nodes(&self) -> Vec<(Str, bool)> {
        let desired = self.nodes.iter().filter(|(_, eligible)| eligible.run);
        let desired = desired.map(|(node, _)| (node.metadata.name.clone(), true));
        let mut nodes: Vec<(Str, bool)> = desired.collect();
        nodes.extend(self.pods.iter().map(|(node, _)| (Str::clone(node), false)));
        nodes.stable_sort_by(|(a, run_a), (b, run_b)| a.cmp(b).then_with(|| run_b.cmp(run_a)));
        nodes.dedup_by(|(a, _), (b, _)| a == b);
        nodes
    }

    /// Plans the next step of a rolling update.
    pub fn update(&self) -> DaemonPodChanges {
        if self.pods.iter().all(|(_, pod)| self.has_current_revision(pod)) {
            return DaemonPodChanges::default();
        }
        match self.rolling_update_bounds() {
            (0, max) => self.plan_replacement(max),
            (surge, _) => self.plan_surge(surge),
        }
    }

    /// Deletes old pods; `manage` creates their replacements.
    fn plan_replacement(&self, max: usize) -> DaemonPodChanges {
        let (mut unavailable, mut down, mut up) = (Vec::new(), Vec::new(), Vec::new());
        for (node, _) in self.target_nodes() {
            match self.new_and_old_pod(self.pods_on_node(&node)) {
                Some((Some(new), None)) if self.is_available(&new) => {}
                Some((None, Some(old))) if self.is_available(&old) => up.push(old),
                Some((None, Some(old))) => {
                    // The pod is already unavailable.
                    down.push(old);
                    unavailable.push(node);
                }
                Some((None, None) | (Some(_), _)) | None => unavailable.push(node),
            }
        }
        let (budget, has_more) = (max.saturating_sub(unavailable.len()), !up.is_empty());
        down.extend(up.into_iter().take(budget));
        let hold = (has_more && down.is_empty())
            .then(|| self.hold(RolloutLimit::Unavailable(max), &unavailable));
        DaemonPodChanges { delete: down, hold, ..DaemonPodChanges::default() }
    }

    /// Builds a `RolloutHold` whose blockers are the newest pod on each of these nodes.
    fn hold(&self, limit: RolloutLimit, nodes: &[Str]) -> RolloutHold {
        let blocker = |node: &Str| RolloutBlocker {
            pod: self.pods_on_node(node).last().map(|(_, pod)| pod.metadata.key()),
            node: node.clone(),
        };
        RolloutHold { limit, blockers: nodes.iter().take(MAX_BLOCKERS).map(blocker).collect() }
    }

    /// Creates new pods alongside old ones, and deletes old pods whose replacement is available.
    fn plan_surge(&self, max: usize) -> DaemonPodChanges {
        let (mut changes, mut unwanted) = (DaemonPodChanges::default(), Vec::new());
        let (mut surging, mut available, mut candidates) = (Vec::new(), 0usize, Vec::new());
        let mut desired = 0usize;
        for (node, run) in self.target_nodes() {
            desired += usize::from(run);
            let Some((new, old)) = self.new_and_old_pod(self.pods_on_node(&node)) else {
                surging.push(node);
                continue;
            };
            let is_available =
                old.as_ref().or(new.as_ref()).is_some_and(|pod| self.is_available(pod));
            available += usize::from(is_available);
            match (new, old) {
                (_, None) => {}
                (None, Some(old)) if !run && is_available => unwanted.push(old),
                (None, Some(old)) if !run => changes.delete.push(old),
                (None, Some(_)) if !is_available => changes.create.push(node),
                (None, Some(_)) => candidates.push(node),
                (Some(new), Some(_)) if !self.is_available(&new) => surging.push(node),
                (Some(_), Some(old)) => changes.delete.push(old),
            }
        }
        // Pods on nodes that are no longer eligible are kept until enough other pods are available.
        let spare = available.saturating_sub(desired);
        changes.delete.extend(unwanted.into_iter().take(spare));
        let has_more = !candidates.is_empty();
        changes.create.extend(candidates.into_iter().take(max.saturating_sub(surging.len())));
        if has_more && changes.create.is_empty() && changes.delete.is_empty() {
            changes.hold = Some(self.hold(RolloutLimit::Surge(max), &surging));
        }
        changes
    }

    /// Computes the status from all nodes.
    pub fn status(&self, collisions: i32, generation_observed: bool) -> DaemonSetStatus {
        let mut sum = NodeCounts::default();
        for (_, eligible, pods) in self.nodes_with_pods() {
            sum.replace_node_counts(NodeCounts::default(), self.node_counts(eligible, pods));
        }
        sum.to_status(self.set, collisions, generation_observed)
    }

    /// One node's contribution to the status, based on its oldest pod.
    fn node_counts(&self, eligible: EligibilityResult, pods: &[NodePod<'a>]) -> NodeCounts {
        let Some((_, pod)) = pods.first() else {
            return NodeCounts { desired: i32::from(eligible.run), ..NodeCounts::default() };
        };
        if !eligible.run {
            return NodeCounts { misscheduled: 1, ..NodeCounts::default() };
        }
        NodeCounts {
            desired: 1,
            current: 1,
            ready: i32::from(pod.is_ready()),
            available: i32::from(self.is_available(pod)),
            updated: i32::from(self.has_current_revision(pod)),
            misscheduled: 0,
        }
    }

    pub(super) fn node_state(&self, name: &Str) -> DaemonNodeState {
        let index = self.nodes.binary_search_by(|(node, _)| node.metadata.name.cmp(name));
        let (eligible, pods) =
            (index.ok().map(|index| self.nodes[index].1), self.pods_on_node(name));
        let is_settled = match pods {
            [] => eligible.is_none_or(|eligible| !eligible.run),
            [(_, only)] => {
                eligible.is_some_and(|eligible| eligible.keep)
                    && !only.is_terminal()
                    && !only.metadata.is_terminating()
            }
            _ => false,
        };
        DaemonNodeState {
            counts: eligible.map(|eligible| self.node_counts(eligible, pods)).unwrap_or_default(),
            needs_sync: !is_settled,
            is_outdated: pods.iter().any(|(_, pod)| !self.has_current_revision(pod)),
            awaits_min_ready: pods.iter().any(|(_, pod)| pod.is_ready() && !self.is_available(pod)),
        }
    }
}

pub fn has_failed(pod: &Pod) -> bool {
    pod.status.phase == PodPhase::Failed
}
