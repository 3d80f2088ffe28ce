//! One scheduling cycle: selects a node for a pod.
//!
//! A cycle filters nodes until enough are feasible, then scores those nodes and picks the best one. It
//! modifies only the start index of the next search; the caller applies the decision.
//! Source: kubernetes/kubernetes:pkg/scheduler/schedule_one.go.

use crate::kernel::{OrderedMap, Stream};

use super::cluster_snapshot::Snapshot;
use super::fit_error::{FilterReason, FilterRejection, FitError};
use super::framework::{
    FilterStates, PluginId, PluginSet, Profile, ScoreTable, prefilter_exclusion_reason,
};
use super::node_info::{NodeId, PodInfo};
use super::plugin_result_cache::PluginResultCache;
use super::preemption::pod_fits_node;

/// The minimum number of feasible nodes to find.
/// Source: kubernetes/kubernetes:pkg/scheduler/schedule_one.go `minFeasibleNodesToFind`.
pub const MIN_FEASIBLE_NODES_TO_FIND: usize = 100;

/// The minimum number of feasible nodes to find, as a percentage of all nodes in the cluster.
/// Source: kubernetes/kubernetes:pkg/scheduler/schedule_one.go `minFeasibleNodesPercentageToFind`.
pub const MIN_FEASIBLE_NODES_PERCENTAGE_TO_FIND: usize = 5;

/// Above this many tied nodes, a single random draw replaces reservoir sampling, with the same distribution.
const MAX_SAMPLED_TIES: usize = 100;

pub const NO_NODES: &str = "no nodes available to schedule pods";

#[derive(Clone, Debug)]
pub enum ScheduleResult {
    /// The selected node.
    Node(NodeId),
    /// The cluster has no nodes.
    NoNodes,
    /// No node fits.
    Unschedulable {
        error: FitError,
        /// The plugins that rejected a node, which determine the requeue events.
        refused_by: PluginSet,
    },
}

/// The work done by a cycle, which determines its virtual duration.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct CycleNodeCounts {
    /// Nodes that were filtered.
    pub filtered: usize,
    /// Nodes that were scored.
    pub scored: usize,
    /// Nodes that were scanned for topology spreading.
    pub counted: usize,
}

/// The scheduling algorithm and its caches.
#[derive(Clone, Debug, Default)]
pub struct SchedulingAlgorithm {
    /// The percentage of nodes that must be feasible before the search stops. If it is 0, the percentage
    /// depends on the cluster size.
    percentage_of_nodes_to_score: u32,
    next_start: usize,
    feasible: Vec<NodeId>,
    rejected: Vec<(NodeId, FilterRejection)>,
    table: ScoreTable,
    cache: PluginResultCache,
    work: CycleNodeCounts,
}

/// The number of feasible nodes after which the search stops.
///
/// If there are fewer than 100 nodes, all of them are searched. Otherwise, the target is a percentage that
/// falls from 50% to 5% as the cluster grows, with a minimum of 100 nodes.
pub fn target_feasible_node_count(percentage: u32, nodes: usize) -> usize {
    if nodes < MIN_FEASIBLE_NODES_TO_FIND {
        return nodes;
    }
    let percentage = match percentage {
        0 => (50usize.saturating_sub(nodes / 125)).max(MIN_FEASIBLE_NODES_PERCENTAGE_TO_FIND),
        set => usize::try_from(set).unwrap_or(100).min(100),
    };
    (nodes * percentage / 100).max(MIN_FEASIBLE_NODES_TO_FIND)
}

impl SchedulingAlgorithm {
    /// Creates the scheduling algorithm. If `percentage_of_nodes_to_score` is 0, it adapts to the cluster
    /// size.
    pub fn new(percentage_of_nodes_to_score: u32) -> Self {
        SchedulingAlgorithm { percentage_of_nodes_to_score, ..SchedulingAlgorithm::default() }
    }

    /// Finds a node for the pod. `rng` breaks ties between equally good nodes.
    pub fn schedule<'c>(
        &mut self,
        profile: &Profile,
        pod: &PodInfo,
        snapshot: &mut Snapshot,
        rng: impl FnOnce() -> &'c mut Stream,
    ) -> ScheduleResult {
        self.feasible.clear();
        self.rejected.clear();
        self.table.clear();
        self.work = CycleNodeCounts::default();
        let nodes = snapshot.order().len();
        if nodes == 0 {
            return ScheduleResult::NoNodes;
        }
        let (states, narrowed) = match profile.pre_filter(pod, snapshot) {
            Ok(found) => found,
            Err(rejection) => return prefilter_failure(&rejection, nodes),
        };
        if states.counts_nodes() {
            self.work.counted += nodes;
        }
        let only = narrowed.as_ref().map(|(only, _)| &only[..]);
        self.cache.select_shape(pod, snapshot.places());
        self.find_feasible_nodes(profile, pod, snapshot, &states, only);
        match self.feasible.as_slice() {
            [] => self.diagnose_failure(
                nodes,
                narrowed.map(|(_, plugins)| plugins),
                snapshot.hides_taints,
            ),
            [only] => ScheduleResult::Node(*only),
            _ => {
                profile.score(pod, &self.feasible, snapshot, &mut self.table, &mut self.cache);
                self.work.scored = self.feasible.len();
                if self.table.columns().iter().any(|c| c.plugin == PluginId::PodTopologySpread) {
                    self.work.counted += nodes;
                }
                ScheduleResult::Node(self.select_host(rng))
            }
        }
    }

    /// Whether the pod now fits its nominated node, in which case no others are evaluated.
    ///
    /// Source: kubernetes/kubernetes:pkg/scheduler/schedule_one.go `evaluateNominatedNode`.
    pub fn suits_nominated(
        &mut self,
        profile: &Profile,
        pod: &PodInfo,
        snapshot: &mut Snapshot,
        node: NodeId,
    ) -> bool {
        let suits =
            snapshot.node(node).node.is_some() && pod_fits_node((profile, pod), snapshot, node);
        if suits {
            self.feasible = vec![node];
            self.rejected.clear();
            self.table.clear();
            self.work = CycleNodeCounts { filtered: 1, ..CycleNodeCounts::default() };
        }
        suits
    }

    /// Filters nodes, resuming where the last search ended, until enough are feasible.
    ///
    /// Simplified: upstream filters 16 nodes in parallel and may evaluate a few extra.
    fn find_feasible_nodes(
        &mut self,
        profile: &Profile,
        pod: &PodInfo,
        snapshot: &Snapshot,
        states: &FilterStates,
        only: Option<&[NodeId]>,
    ) {
        let all = snapshot.listed();
        let nodes = only.unwrap_or(all);
        let enough = target_feasible_node_count(self.percentage_of_nodes_to_score, nodes.len());
        let start = if nodes.is_empty() { 0 } else { self.next_start % nodes.len() };
        let (before, after) = nodes.split_at(start);
        let cacheable = states.is_cacheable();
        for id in after.iter().chain(before) {
            let generation = snapshot.changes_of(*id);
            if !(cacheable && self.cache.is_known_feasible(*id, generation)) {
                if let Err(rejection) = profile.filter(states, pod, snapshot.node(*id)) {
                    self.rejected.push((*id, rejection));
                    continue;
                }
                if cacheable {
                    self.cache.mark_feasible(*id, generation);
                }
            }
            self.feasible.push(*id);
            if self.feasible.len() >= enough {
                break;
            }
        }
        self.work.filtered = self.feasible.len() + self.rejected.len();
        self.next_start = (self.next_start + self.work.filtered) % all.len();
    }

    /// Picks the highest-scoring node, breaking ties uniformly by reservoir sampling.
    fn select_host<'c>(&self, rng: impl FnOnce() -> &'c mut Stream) -> NodeId {
        let totals = &self.table.totals;
        let highest = totals.iter().copied().max().unwrap_or(0);
        let mut ties = totals.iter().enumerate().filter(|(_, total)| **total == highest);
        let count = ties.clone().count();
        if count > MAX_SAMPLED_TIES {
            let drawn = ties.nth(rng().index(count));
            return self.feasible[drawn.map_or(0, |(index, _)| index)];
        }
        let mut chosen = ties.next().map_or(0, |(index, _)| index);
        let mut stream = None;
        let mut rng = Some(rng);
        for (seen, (index, _)) in (2..).zip(ties) {
            let stream = stream.get_or_insert_with(|| {
                let take = rng.take().expect("the stream is taken once");
                take()
            });
            if stream.index(seen) == 0 {
                chosen = index;
            }
        }
        self.feasible[chosen]
    }

    fn diagnose_failure(
        &self,
        nodes: usize,
        narrowed_by: Option<PluginSet>,
        hides_taints: bool,
    ) -> ScheduleResult {
        let mut error = FitError { nodes, ..FitError::default() };
        let mut refused_by = narrowed_by.unwrap_or_default();
        let mut counts: OrderedMap<&FilterReason, usize> = OrderedMap::new();
        for (_, rejection) in &self.rejected {
            refused_by.insert(rejection.plugin);
            *counts.entry(&rejection.reason).or_insert(0) += 1;
        }
        let unnamed = FilterReason::Plain("node(s) had untolerated taint(s)");
        for (reason, count) in counts {
            let is_hidden = hides_taints && matches!(reason, FilterReason::Untolerated { .. });
            error.count(if is_hidden { &unnamed } else { reason }, count);
        }
        let absent = nodes - self.rejected.len();
        if let Some(plugins) = narrowed_by.filter(|_| absent > 0) {
            error.count(&prefilter_exclusion_reason(plugins), absent);
        }
        let resolvable = self.rejected.iter().filter(|(_, rejection)| rejection.resolvable).count();
        error.post_filter = post_filter_message(nodes, resolvable);
        ScheduleResult::Unschedulable { error, refused_by }
    }

    /// Returns the nodes that passed filtering in the last scheduling cycle.
    pub fn suitable(&self) -> &[NodeId] {
        &self.feasible
    }

    /// The rejected nodes of the last cycle, with the reasons.
    pub fn refused(&self) -> &[(NodeId, FilterRejection)] {
        &self.rejected
    }

    /// The scores of the last cycle.
    pub const fn table(&self) -> &ScoreTable {
        &self.table
    }

    /// The work done by the last cycle.
    pub const fn work(&self) -> CycleNodeCounts {
        self.work
    }
}

fn prefilter_failure(rejection: &FilterRejection, nodes: usize) -> ScheduleResult {
    let mut refused_by = PluginSet::default();
    refused_by.insert(rejection.plugin);
    let pre_filter = rejection.reason.texts().join(", ");
    let resolvable = if rejection.resolvable { nodes } else { 0 };
    let post_filter = post_filter_message(nodes, resolvable);
    let pre_filter_cause = rejection.cause;
    let error =
        FitError { nodes, pre_filter, pre_filter_cause, post_filter, ..FitError::default() };
    ScheduleResult::Unschedulable { error, refused_by }
}

/// The DefaultPreemption message. Preemption can only help where the rejection is resolvable.
///
/// The message is omitted if preemption finds victims. Simplified: a node with too few lower-priority pods is
/// treated as having no victims.
/// Source: kubernetes/kubernetes:pkg/scheduler/framework/preemption/preemption.go.
fn post_filter_message(nodes: usize, resolvable: usize) -> String {
    let mut error = FitError { nodes, ..FitError::default() };
    if resolvable > 0 {
        error.count(
            &FilterReason::Plain("No preemption victims found for incoming pod"),
            resolvable,
        );
    }
    if nodes > resolvable {
        let rest = nodes - resolvable;
        error.count(&FilterReason::Plain("Preemption is not helpful for scheduling"), rest);
    }
    format!("preemption: {error}")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn feasible_node_search_stops_early_in_large_clusters() {
        for (percentage, nodes, expected) in [
            (0, 10, 10),
            (0, 1_000, 420),
            (0, 5_000, 500),
            (0, 6_000, 300),
            (40, 1_000, 400),
            (1, 200, 100),
        ] {
            assert_eq!(
                target_feasible_node_count(percentage, nodes),
                expected,
                "{percentage} % of {nodes}"
            );
        }
    }
}
