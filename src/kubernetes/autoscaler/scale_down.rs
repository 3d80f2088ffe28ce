//! Scale-down: finds unneeded nodes, which are underutilized and whose pods fit elsewhere.
//!
//! Source: kubernetes/autoscaler:cluster-autoscaler/core/scaledown/{planner,eligibility,unneeded},
//! simulator/cluster.go `SimulateNodeRemoval`.

use std::sync::Arc;

use crate::api::{Kind, Node, ObjectKey, Pod, Str, Time};
use crate::kernel::{SimTime, Span, StableSort as _};
use crate::scheduler::cluster_snapshot::Snapshot;
use crate::scheduler::node_info::{NodeId, NodeInfo, PodInfo};
use crate::wire::Cx;
use crate::wire::cloud_provider_messages::NodeGroupInfo;
use crate::wire::decision_reasons::{DecisionReason, DrainObstacle, ScaleDownOutcome};

use super::clusterstate::is_ready;
use super::drainability::{Drainability, pod_drainability};
use super::scale_down_actuation::{NodeDeletion, deletion_taint};
use super::scheduling_simulation::{try_schedule, unbound_copy};
use super::{Autoscaler, TO_BE_DELETED};

/// The annotation that exempts a node from scale-down.
/// Source: core/scaledown/eligibility/eligibility.go `ScaleDownDisabledKey`.
const SCALE_DOWN_DISABLED: &str = "cluster-autoscaler.kubernetes.io/scale-down-disabled";
/// The maximum numbers of concurrent node removals and concurrent drains.
/// Source: config/flags/flags.go `max-scale-down-parallelism`, `max-drain-parallelism`.
const MAX_PARALLELISM: (usize, usize) = (10, 1);

impl Autoscaler {
    /// Updates the set of unneeded nodes and starts removing those that have been unneeded long enough.
    pub(super) fn scale_down(
        &mut self,
        cx: &mut Cx<'_>,
        (snapshot, groups): (&mut Snapshot, &[NodeGroupInfo]),
        may_remove: bool,
    ) {
        let now = cx.now();
        let mut targets = self.pod_destinations(snapshot);
        let limit = self.max_unneeded_nodes();
        let mut unneeded = Vec::new();
        for (number, node) in self.scale_down_candidates(cx, snapshot, groups) {
            if unneeded.len() >= limit {
                break;
            }
            let name = node.metadata.name.clone();
            let outcome = match self.simulate_removal(&node, (snapshot, &mut targets), now) {
                Ok(drains) => {
                    let outcome = self.unneeded_outcome(&node, now);
                    unneeded.push((number, node, drains));
                    outcome
                }
                Err((pod, obstacle)) => {
                    ScaleDownOutcome::Unremovable { pod, obstacle, checked: now }
                }
            };
            record_outcome(cx, &name, outcome);
        }
        let since = |node: &Arc<Node>| {
            let name = &node.metadata.name;
            (name.clone(), self.unneeded.get(name).copied().unwrap_or(now))
        };
        self.unneeded = unneeded.iter().map(|(_, node, _)| since(node)).collect();
        if may_remove && self.cooldowns().all(|(_, start, length)| start + length <= now) {
            self.start_removals(cx, groups, &unneeded);
        }
    }

    /// The underutilized nodes with their group indexes, measured before any pod moves are simulated.
    ///
    /// Source: core/scaledown/eligibility/eligibility.go `FilterOutUnremovable`.
    fn scale_down_candidates(
        &self,
        cx: &mut Cx<'_>,
        snapshot: &Snapshot,
        groups: &[NodeGroupInfo],
    ) -> Vec<(usize, Arc<Node>)> {
        let mut candidates = Vec::new();
        for (number, status) in groups.iter().enumerate() {
            let (group, min) = (&self.groups[number].name, self.groups[number].min);
            let nodes = status.machines.iter().filter_map(|machine| snapshot.find(&machine.name));
            for (info, node) in nodes.filter_map(|info| Some((info, info.node.as_ref()?))) {
                let meta = &node.metadata;
                let is_disabled =
                    meta.annotations.get(SCALE_DOWN_DISABLED).is_some_and(|value| value == "true");
                let is_recent = self.recheck.get(&meta.name).is_some_and(|at| cx.now() < *at);
                let outcome = if is_recent || is_being_deleted(node) {
                    continue;
                } else if status.target <= min {
                    ScaleDownOutcome::MinSize { group: group.clone(), min }
                } else if is_disabled {
                    ScaleDownOutcome::Annotated
                } else if utilization(info) > self.config.scale_down_utilization_threshold {
                    ScaleDownOutcome::Utilized(requested_percent(info))
                } else {
                    candidates.push((number, Arc::clone(node)));
                    continue;
                };
                record_outcome(cx, &meta.name, outcome);
            }
        }
        candidates
    }

    /// Builds the outcome for an unneeded node. Of the delays before its removal, reports the last to end.
    fn unneeded_outcome(&self, node: &Node, now: SimTime) -> ScaleDownOutcome {
        let name = &node.metadata.name;
        let since = self.unneeded.get(name).copied().unwrap_or(now);
        let (flag, length) = self.unneeded_time(node);
        let delays = self.cooldowns().chain([(flag, since, length)]);
        let last = delays.max_by_key(|(_, start, length)| *start + *length);
        let (delay, delay_start, _) = last.unwrap_or((flag, since, length));
        let percent = self.snapshot.cluster.find(name).map_or(0, requested_percent);
        ScaleDownOutcome::Unneeded { percent, since, delay, delay_start }
    }

    /// How long a node must be unneeded before it is removed, with the flag that sets it.
    fn unneeded_time(&self, node: &Node) -> (&'static str, Span) {
        if is_ready(node) {
            ("scale-down-unneeded-time", self.config.scale_down_unneeded_time)
        } else {
            ("scale-down-unready-time", self.config.scale_down_unready_time)
        }
    }

    /// The nodes that pods may move to, excluding upcoming nodes and those being deleted.
    ///
    /// Source: core/static_autoscaler.go `scaleDown`, `podDestinations`.
    pub(super) fn pod_destinations(&self, snapshot: &mut Snapshot) -> Vec<NodeId> {
        let mut targets = snapshot.order().to_vec();
        targets.retain(|id| {
            let key = ObjectKey::new("", snapshot.node(*id).name.clone());
            self.snapshot.nodes.get(&key).is_some_and(|node| !is_being_deleted(node))
        });
        targets
    }

    /// Returns the maximum number of unneeded nodes to search for. Any additional nodes could not be removed
    /// soon.
    ///
    /// Source: core/scaledown/planner/planner.go `unneededNodesLimit`.
    fn max_unneeded_nodes(&self) -> usize {
        let parallelism = MAX_PARALLELISM.0;
        let wait = self.config.scale_down_unneeded_time.as_nanos();
        let scans = (wait / self.config.scan_interval.as_nanos().max(1)).max(1);
        let max = usize::try_from(scans).unwrap_or(usize::MAX).saturating_mul(parallelism);
        (self.unneeded.len() + 2 * parallelism).min(max.saturating_add(parallelism))
    }

    /// The flag, start time and duration of each scale-down cooldown.
    ///
    /// Source: core/static_autoscaler.go `isScaleDownInCooldown`.
    fn cooldowns(&self) -> impl Iterator<Item = (&'static str, SimTime, Span)> {
        let config = &self.config;
        let cooldowns = [
            ("scale-down-delay-after-add", self.last_scale_up, config.scale_down_delay_after_add),
            (
                "scale-down-delay-after-failure",
                self.last_failure,
                config.scale_down_delay_after_failure,
            ),
        ];
        cooldowns.into_iter().filter_map(|(flag, start, length)| Some((flag, start?, length)))
    }

    /// Returns whether the node needs draining. Moves its pods in `snapshot` and removes it from `targets`.
    ///
    /// Errors: a pod cannot be moved, so the node cannot be removed.
    pub(super) fn simulate_removal(
        &mut self,
        node: &Arc<Node>,
        (snapshot, targets): (&mut Snapshot, &mut Vec<NodeId>),
        now: SimTime,
    ) -> Result<bool, (ObjectKey, DrainObstacle)> {
        let name = &node.metadata.name;
        let drains = self.pods_to_move((name, snapshot), now).and_then(|pods| {
            let stranded = self.try_reschedule_pods(node, &pods, snapshot, targets, now);
            stranded.map_or(Ok(!pods.is_empty()), |pod| Err((pod, DrainObstacle::NoOtherNode)))
        });
        if drains.is_err() {
            self.recheck.insert(name.clone(), now + self.config.unremovable_node_recheck_timeout);
        }
        drains.map_err(|(pod, obstacle)| (pod.metadata.key(), obstacle))
    }

    /// The pods that must be rescheduled off a node, including those placed there only by the simulation.
    ///
    /// Errors: a pod blocks the removal of the node. The error identifies the pod and the reason.
    pub(super) fn pods_to_move(
        &self,
        (node, cluster): (&str, &Snapshot),
        now: SimTime,
    ) -> Result<Vec<Arc<Pod>>, (Arc<Pod>, DrainObstacle)> {
        let timeout = self.config.blocking_system_pod_disruption_timeout;
        let mut moves = Vec::new();
        let pods = cluster.find(node).into_iter().flat_map(|info| &info.pods);
        let mut pods: Vec<&Arc<Pod>> =
            pods.filter_map(|uid| cluster.pod(*uid)).map(|info| &info.pod).collect();
        // Sort the pods, because the snapshot does not store them in a defined order.
        pods.stable_sort_by_key(|pod| pod.metadata.key());
        for pod in pods {
            let budgets = self.snapshot.budgets.lister().iter().map(|budget| &**budget);
            match pod_drainability(pod, budgets, (Time(now), timeout)) {
                Drainability::Drain => moves.push(Arc::clone(pod)),
                Drainability::Skip => {}
                Drainability::Block(reason) => return Err((Arc::clone(pod), reason)),
            }
        }
        Ok(moves)
    }

    /// Moves all of a node's pods to other `targets`, or changes nothing and returns a pod that does not fit.
    ///
    /// The node stays in the snapshot with its taint, as during a real drain, so spread constraints still
    /// count it.
    /// Source: simulator/cluster.go `findPlaceFor`, `replaceWithTaintedGhostNode`.
    fn try_reschedule_pods(
        &self,
        node: &Arc<Node>,
        pods: &[Arc<Pod>],
        snapshot: &mut Snapshot,
        targets: &mut Vec<NodeId>,
        now: SimTime,
    ) -> Option<Arc<Pod>> {
        let name = &node.metadata.name;
        let source = snapshot.find(name)?.id;
        let others: Vec<NodeId> = targets.iter().copied().filter(|id| *id != source).collect();
        let uids = pods.iter().map(|pod| pod.metadata.uid);
        let before: Vec<Arc<PodInfo>> =
            uids.clone().filter_map(|uid| snapshot.pod(uid).cloned()).collect();
        if !pods.is_empty() {
            for uid in uids.clone() {
                snapshot.remove_pod(uid);
            }
            let mut tainted = Node::clone(node);
            tainted.spec.taints.push(deletion_taint(now));
            snapshot.set_node(Arc::new(tainted));
        }
        let stranded = pods.iter().find(|pod| {
            try_schedule((&self.profile, &unbound_copy(pod)), snapshot, &others).is_err()
        });
        if stranded.is_none() {
            snapshot.remove_node(name);
            *targets = others;
            return None;
        }
        for uid in uids {
            snapshot.remove_pod(uid);
        }
        snapshot.set_node(Arc::clone(node));
        before.into_iter().for_each(|pod| snapshot.assume(pod, source));
        stranded.cloned()
    }

    fn start_removals(
        &mut self,
        cx: &mut Cx<'_>,
        groups: &[NodeGroupInfo],
        unneeded: &[(usize, Arc<Node>, bool)],
    ) {
        let now = cx.now();
        // Remove empty nodes first.
        for needs_drain in [false, true] {
            for (group, node, drains) in unneeded.iter().filter(|entry| entry.2 == needs_drain) {
                let (_, min_unneeded) = self.unneeded_time(node);
                let since = self.unneeded.get(&node.metadata.name).copied().unwrap_or(now);
                let removing =
                    self.removals.iter().filter(|removal| removal.group == *group).count();
                let left = (groups[*group].target as usize).saturating_sub(removing);
                let draining = self.removals.iter().filter(|removal| removal.drains).count();
                let is_full = self.removals.len() >= MAX_PARALLELISM.0
                    || *drains && draining >= MAX_PARALLELISM.1;
                if since + min_unneeded < now && left > self.groups[*group].min as usize && !is_full
                {
                    self.unneeded.remove(&node.metadata.name);
                    self.begin_removal(cx, NodeDeletion::new((*group, node), *drains, now));
                }
            }
        }
    }
}

pub(super) fn record_outcome(cx: &mut Cx<'_>, node: &Str, outcome: ScaleDownOutcome) {
    let key = || ObjectKey::new("", node.clone());
    cx.note_for_diagnosis(|| DecisionReason::ScaleDown(outcome).about(Kind::Node, key()).into());
}

/// The [`utilization`] in percent, rounded up so that a value above a threshold is shown above it.
fn requested_percent(node: &NodeInfo) -> i64 {
    let percent = |requested: i64, allocatable: i64| {
        requested.saturating_mul(100).saturating_add(allocatable - 1) / allocatable.max(1)
    };
    let (requested, allocatable) = (&node.requested, &node.allocatable);
    percent(requested.milli_cpu, allocatable.milli_cpu)
        .max(percent(requested.memory, allocatable.memory))
}

fn is_being_deleted(node: &Node) -> bool {
    node.spec.taints.iter().any(|taint| taint.key == TO_BE_DELETED)
}

/// The requested fraction of a node's CPU or memory, whichever is higher.
///
/// Source: simulator/utilization/info.go `Calculate`.
#[expect(clippy::cast_precision_loss, reason = "only used for ratios")]
fn utilization(node: &NodeInfo) -> f64 {
    let ratio = |requested: i64, allocatable: i64| requested as f64 / allocatable.max(1) as f64;
    let (requested, allocatable) = (&node.requested, &node.allocatable);
    ratio(requested.milli_cpu, allocatable.milli_cpu)
        .max(ratio(requested.memory, allocatable.memory))
}
