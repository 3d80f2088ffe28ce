//! Scale-down: finds unneeded nodes, which are underutilized and whose pods fit elsewhere.
//!
//! Source: kubernetes/autoscaler:cluster-autoscaler/core/scaledown/{planner,eligibility,unneeded},
//! simulator/cluster.go `SimulateNodeRemoval`.

use std::sync::Arc;

use crate::api::{Node, ObjectKey, Pod, Time};
use crate::kernel::SimTime;
use crate::scheduler::cluster_snapshot::Snapshot;
use crate::scheduler::node_info::{NodeId, NodeInfo, PodInfo};
use crate::wire::Cx;
use crate::wire::cloud_provider_messages::GroupShown;

use super::clusterstate::is_ready;
use super::drainability::{Verdict, verdict};
use super::scale_down_actuation::{Removal, taint};
use super::scheduling_simulation::{next_of, place};
use super::{Autoscaler, TO_BE_DELETED};

/// Keeps a node, whatever runs there.
/// Source: core/scaledown/eligibility/eligibility.go `ScaleDownDisabledKey`.
const DISABLED: &str = "cluster-autoscaler.kubernetes.io/scale-down-disabled";
/// Most nodes that go at once, and most of them that have pods.
/// Source: config/flags/flags.go `max-scale-down-parallelism`, `max-drain-parallelism`.
const REMOVED_MAX: (usize, usize) = (10, 1);

impl Autoscaler {
    /// Finds out which nodes are unneeded, and begins to remove those that have been for long enough.
    pub(super) fn scale_down(
        &mut self,
        cx: &mut Cx<'_>,
        (trial, groups): (&mut Snapshot, &[GroupShown]),
        may_remove: bool,
    ) {
        let now = cx.now();
        let mut places = self.destinations(trial);
        let limit = self.unneeded_limit();
        let mut unneeded = Vec::new();
        for (number, node) in self.candidates((trial, groups), now) {
            if unneeded.len() >= limit {
                break;
            }
            if let Some(drains) = self.is_unneeded(&node, (trial, &mut places), now) {
                unneeded.push((number, node, drains));
            }
        }
        let since = |node: &Arc<Node>| {
            let name = &node.metadata.name;
            (name.clone(), self.unneeded.get(name).copied().unwrap_or(now))
        };
        self.unneeded = unneeded.iter().map(|(_, node, _)| since(node)).collect();
        if may_remove && !self.is_cooling_down(now) {
            self.remove_some(cx, groups, &unneeded);
        }
    }

    /// Nodes of which little is asked, with their groups: measured before any pod moves in the trial.
    ///
    /// Source: core/scaledown/eligibility/eligibility.go `FilterOutUnremovable`.
    fn candidates(
        &self,
        (trial, groups): (&Snapshot, &[GroupShown]),
        now: SimTime,
    ) -> Vec<(usize, Arc<Node>)> {
        let mut candidates = Vec::new();
        for (number, shown) in groups.iter().enumerate() {
            if shown.target <= self.groups[number].min {
                continue;
            }
            let nodes = shown.machines.iter().filter_map(|machine| trial.find(&machine.name));
            for (own, node) in nodes.filter_map(|own| Some((own, own.node.as_ref()?))) {
                let meta = &node.metadata;
                let is_kept = meta.annotations.get(DISABLED).is_some_and(|own| own == "true");
                let is_recent = self.recheck.get(&meta.name).is_some_and(|at| now < *at);
                let is_idle = utilization(own) <= self.config.scale_down_utilization_threshold;
                if is_idle && !is_kept && !is_recent && !goes(node) {
                    candidates.push((number, Arc::clone(node)));
                }
            }
        }
        candidates
    }

    /// Where pods may move: not to machines that only boot, nor to nodes that go.
    ///
    /// Source: core/static_autoscaler.go `scaleDown`, `podDestinations`.
    pub(super) fn destinations(&self, trial: &mut Snapshot) -> Vec<NodeId> {
        let mut places = trial.order().to_vec();
        places.retain(|id| {
            let key = ObjectKey::new("", trial.node(*id).name.clone());
            self.snapshot.nodes.get(&key).is_some_and(|node| !goes(node))
        });
        places
    }

    /// After how many unneeded nodes it is a waste of time to look for more: so many can't go soon.
    ///
    /// Source: core/scaledown/planner/planner.go `unneededNodesLimit`.
    fn unneeded_limit(&self) -> usize {
        let at_once = REMOVED_MAX.0;
        let wait = self.config.scale_down_unneeded_time.as_nanos();
        let looks = (wait / self.config.scan_interval.as_nanos().max(1)).max(1);
        let most = usize::try_from(looks).unwrap_or(usize::MAX).saturating_mul(at_once);
        (self.unneeded.len() + 2 * at_once).min(most.saturating_add(at_once))
    }

    /// Source: core/static_autoscaler.go `isScaleDownInCooldown`.
    fn is_cooling_down(&self, now: SimTime) -> bool {
        let after = |last: Option<SimTime>, wait| last.is_some_and(|last| last + wait > now);
        after(self.last_scale_up, self.config.scale_down_delay_after_add)
            || after(self.last_failure, self.config.scale_down_delay_after_failure)
    }

    /// Whether a node could go now; if so, whether pods have to be moved first. Those have their new places
    /// in `trial` afterwards, and the node is none of the `places` any more.
    pub(super) fn is_unneeded(
        &mut self,
        node: &Arc<Node>,
        (trial, places): (&mut Snapshot, &mut Vec<NodeId>),
        now: SimTime,
    ) -> Option<bool> {
        let name = &node.metadata.name;
        let pods = self.to_move((name, trial), now).ok();
        let pods = pods.filter(|pods| self.find_places(node, pods, (trial, places), now));
        if pods.is_none() {
            self.recheck.insert(name.clone(), now + self.config.unremovable_node_recheck_timeout);
        }
        pods.map(|pods| !pods.is_empty())
    }

    /// The pods of a node that need another place, also those that are there only in `cluster`: they wait,
    /// or another node gives them up.
    ///
    /// Errors: a pod that holds the node, and why.
    pub(super) fn to_move(
        &self,
        (node, cluster): (&str, &Snapshot),
        now: SimTime,
    ) -> Result<Vec<Arc<Pod>>, (Arc<Pod>, &'static str)> {
        let patience = self.config.blocking_system_pod_disruption_timeout;
        let mut moves = Vec::new();
        let here = cluster.find(node).into_iter().flat_map(|own| &own.pods);
        let mut here: Vec<&Arc<Pod>> =
            here.filter_map(|uid| cluster.pod(*uid)).map(|own| &own.pod).collect();
        // The snapshot has them in no order.
        here.sort_by_cached_key(|pod| pod.metadata.key());
        for pod in here {
            let budgets = self.snapshot.budgets.lister().iter().map(|own| &**own);
            match verdict(pod, budgets, (Time(now), patience)) {
                Verdict::Moves => moves.push(Arc::clone(pod)),
                Verdict::Ends => {}
                Verdict::Holds(why) => return Err((Arc::clone(pod), why)),
            }
        }
        Ok(moves)
    }

    /// Moves the pods of a node to other `places`, if there is one for each of them; otherwise all stays as
    /// it was.
    ///
    /// Until then the node stays, with its taint, as it will while they are evicted: rules that spread pods
    /// over nodes still count it.
    /// Source: simulator/cluster.go `findPlaceFor`, `replaceWithTaintedGhostNode`.
    fn find_places(
        &self,
        node: &Arc<Node>,
        pods: &[Arc<Pod>],
        (trial, places): (&mut Snapshot, &mut Vec<NodeId>),
        now: SimTime,
    ) -> bool {
        let name = &node.metadata.name;
        let Some(home) = trial.find(name).map(|own| own.id) else { return false };
        let others: Vec<NodeId> = places.iter().copied().filter(|id| *id != home).collect();
        let uids = pods.iter().map(|pod| pod.metadata.uid);
        let before: Vec<Arc<PodInfo>> =
            uids.clone().filter_map(|uid| trial.pod(uid).cloned()).collect();
        if !pods.is_empty() {
            for uid in uids.clone() {
                trial.remove_pod(uid);
            }
            let mut tainted = Node::clone(node);
            tainted.spec.taints.push(taint(now));
            trial.set_node(Arc::new(tainted));
        }
        let mut moved = pods.iter().map(next_of);
        if moved.all(|pod| place((&self.profile, &pod), trial, &others).is_ok()) {
            trial.remove_node(name);
            *places = others;
            return true;
        }
        for uid in uids {
            trial.remove_pod(uid);
        }
        trial.set_node(Arc::clone(node));
        before.into_iter().for_each(|pod| trial.assume(pod, home));
        false
    }

    fn remove_some(
        &mut self,
        cx: &mut Cx<'_>,
        groups: &[GroupShown],
        unneeded: &[(usize, Arc<Node>, bool)],
    ) {
        let now = cx.now();
        // Empty ones first.
        for wanted in [false, true] {
            for (group, node, drains) in unneeded.iter().filter(|own| own.2 == wanted) {
                let long_enough = if is_ready(node) {
                    self.config.scale_down_unneeded_time
                } else {
                    self.config.scale_down_unready_time
                };
                let since = self.unneeded.get(&node.metadata.name).copied().unwrap_or(now);
                let going = self.removals.iter().filter(|own| own.group == *group).count();
                let left = (groups[*group].target as usize).saturating_sub(going);
                let draining = self.removals.iter().filter(|own| own.drains).count();
                let is_full =
                    self.removals.len() >= REMOVED_MAX.0 || *drains && draining >= REMOVED_MAX.1;
                if since + long_enough < now && left > self.groups[*group].min as usize && !is_full
                {
                    self.unneeded.remove(&node.metadata.name);
                    self.begin_removal(cx, Removal::of((*group, node), *drains, now));
                }
            }
        }
    }
}

/// Whether a node is being removed.
fn goes(node: &Node) -> bool {
    node.spec.taints.iter().any(|taint| taint.key == TO_BE_DELETED)
}

/// The greater of the parts of CPU and memory that the pods of a node ask for.
///
/// Source: simulator/utilization/info.go `Calculate`.
#[expect(clippy::cast_precision_loss, reason = "parts of a machine, not amounts")]
fn utilization(node: &NodeInfo) -> f64 {
    let part = |asked: i64, has: i64| asked as f64 / has.max(1) as f64;
    let (asked, has) = (&node.requested, &node.allocatable);
    part(asked.milli_cpu, has.milli_cpu).max(part(asked.memory, has.memory))
}
