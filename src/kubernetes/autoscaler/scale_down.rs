//! Scale-down: finds unneeded nodes, which are underutilized and whose pods fit elsewhere.
//!
//! Source: kubernetes/autoscaler:cluster-autoscaler/core/scaledown/{planner,eligibility,unneeded},
//! simulator/cluster.go `SimulateNodeRemoval`.

use std::sync::Arc;

use crate::api::{Node, ObjectKey, Pod, Time};
use crate::kernel::{SimTime, StableSort as _};
use crate::scheduler::cluster_snapshot::Snapshot;
use crate::scheduler::node_info::{NodeId, NodeInfo, PodInfo};
use crate::wire::Cx;
use crate::wire::cloud_provider_messages::NodeGroupInfo;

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
        for (number, node) in self.scale_down_candidates((snapshot, groups), now) {
            if unneeded.len() >= limit {
                break;
            }
            if let Some(drains) = self.simulate_removal(&node, (snapshot, &mut targets), now) {
                unneeded.push((number, node, drains));
            }
        }
        let since = |node: &Arc<Node>| {
            let name = &node.metadata.name;
            (name.clone(), self.unneeded.get(name).copied().unwrap_or(now))
        };
        self.unneeded = unneeded.iter().map(|(_, node, _)| since(node)).collect();
        if may_remove && !self.is_cooling_down(now) {
            self.start_removals(cx, groups, &unneeded);
        }
    }

    /// The underutilized nodes with their group indexes, measured before any pod moves are simulated.
    ///
    /// Source: core/scaledown/eligibility/eligibility.go `FilterOutUnremovable`.
    fn scale_down_candidates(
        &self,
        (snapshot, groups): (&Snapshot, &[NodeGroupInfo]),
        now: SimTime,
    ) -> Vec<(usize, Arc<Node>)> {
        let mut candidates = Vec::new();
        for (number, status) in groups.iter().enumerate() {
            if status.target <= self.groups[number].min {
                continue;
            }
            let nodes = status.machines.iter().filter_map(|machine| snapshot.find(&machine.name));
            for (info, node) in nodes.filter_map(|info| Some((info, info.node.as_ref()?))) {
                let meta = &node.metadata;
                let is_disabled =
                    meta.annotations.get(SCALE_DOWN_DISABLED).is_some_and(|value| value == "true");
                let is_recent = self.recheck.get(&meta.name).is_some_and(|at| now < *at);
                let is_idle = utilization(info) <= self.config.scale_down_utilization_threshold;
                if is_idle && !is_disabled && !is_recent && !is_being_deleted(node) {
                    candidates.push((number, Arc::clone(node)));
                }
            }
        }
        candidates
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

    /// Source: core/static_autoscaler.go `isScaleDownInCooldown`.
    fn is_cooling_down(&self, now: SimTime) -> bool {
        let after = |last: Option<SimTime>, wait| last.is_some_and(|last| last + wait > now);
        after(self.last_scale_up, self.config.scale_down_delay_after_add)
            || after(self.last_failure, self.config.scale_down_delay_after_failure)
    }

    /// Returns `None` if the node cannot be removed, and otherwise whether it needs draining. On success,
    /// moves its pods in `snapshot` and removes it from `targets`.
    pub(super) fn simulate_removal(
        &mut self,
        node: &Arc<Node>,
        (snapshot, targets): (&mut Snapshot, &mut Vec<NodeId>),
        now: SimTime,
    ) -> Option<bool> {
        let name = &node.metadata.name;
        let pods = self.pods_to_move((name, snapshot), now).ok();
        let pods =
            pods.filter(|pods| self.try_reschedule_pods(node, pods, (snapshot, targets), now));
        if pods.is_none() {
            self.recheck.insert(name.clone(), now + self.config.unremovable_node_recheck_timeout);
        }
        pods.map(|pods| !pods.is_empty())
    }

    /// The pods that must be rescheduled off a node, including those placed there only by the simulation.
    ///
    /// Errors: a pod blocks the removal of the node. The error identifies the pod and the reason.
    pub(super) fn pods_to_move(
        &self,
        (node, cluster): (&str, &Snapshot),
        now: SimTime,
    ) -> Result<Vec<Arc<Pod>>, (Arc<Pod>, &'static str)> {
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

    /// Moves all of a node's pods to other `targets`, or changes nothing if any pod does not fit.
    ///
    /// The node stays in the snapshot with its taint, as during a real drain, so spread constraints still
    /// count it.
    /// Source: simulator/cluster.go `findPlaceFor`, `replaceWithTaintedGhostNode`.
    fn try_reschedule_pods(
        &self,
        node: &Arc<Node>,
        pods: &[Arc<Pod>],
        (snapshot, targets): (&mut Snapshot, &mut Vec<NodeId>),
        now: SimTime,
    ) -> bool {
        let name = &node.metadata.name;
        let Some(source) = snapshot.find(name).map(|info| info.id) else { return false };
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
        let mut moved = pods.iter().map(unbound_copy);
        if moved.all(|pod| try_schedule((&self.profile, &pod), snapshot, &others).is_ok()) {
            snapshot.remove_node(name);
            *targets = others;
            return true;
        }
        for uid in uids {
            snapshot.remove_pod(uid);
        }
        snapshot.set_node(Arc::clone(node));
        before.into_iter().for_each(|pod| snapshot.assume(pod, source));
        false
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
                let min_unneeded = if is_ready(node) {
                    self.config.scale_down_unneeded_time
                } else {
                    self.config.scale_down_unready_time
                };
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
