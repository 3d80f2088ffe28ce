//! The scheduling framework: its extension points and the plugins that run at each.
//!
//! A plugin computes its *state* once per pod. The framework stores it for the cycle and passes it back for
//! every node. Dispatch is static, so filtering a feasible node costs a few comparisons and no allocation.
//!
//! To add a plugin, add a file in `plugins/` and a line to the list in `plugins/mod.rs`.

use std::ops::{Index, IndexMut};

use super::cluster_events::ClusterEvent;
use super::cluster_snapshot::Snapshot;
use super::fit_error::{FilterReason, FilterRejection};
use super::node_info::{NodeId, NodeInfo, PodInfo};
pub use super::plugin_list::{ExtensionPoint, PLUGINS, PluginEntry, PluginId, PluginSet};
use super::plugin_result_cache::PluginResultCache;
use super::plugins::dynamic_resources::DynamicResources;
use super::plugins::image_locality::ImageLocality;
use super::plugins::inter_pod_affinity::InterPodAffinity;
use super::plugins::node_affinity::NodeAffinity;
use super::plugins::node_declared_features::NodeDeclaredFeatures;
use super::plugins::node_name::NodeName;
use super::plugins::node_ports::NodePorts;
use super::plugins::node_resources_balanced_allocation::NodeResourcesBalancedAllocation;
use super::plugins::node_resources_fit::NodeResourcesFit;
use super::plugins::node_unschedulable::NodeUnschedulable;
use super::plugins::node_volume_limits::NodeVolumeLimits;
use super::plugins::pod_topology_spread::PodTopologySpread;
pub use super::plugins::registry::FilterStates;
use super::plugins::taint_toleration::TaintToleration;
use super::plugins::volume_binding::VolumeBinding;
use super::plugins::volume_restrictions::VolumeRestrictions;
use super::plugins::volume_zone::VolumeZone;

/// The highest score of a node after normalising.
pub const MAX_NODE_SCORE: i64 = 100;

/// The result of PreFilter for a pod.
#[derive(Clone, Debug)]
pub enum PreFiltered<S> {
    /// The plugin's Filter is skipped for this pod.
    Skip,
    /// Filter runs with this state.
    Ready(S),
    /// Like `Ready`, but restricted to these nodes.
    Only(S, Vec<NodeId>),
    /// The pod cannot be scheduled on any node.
    Rejected(FilterRejection),
}

/// A plugin that filters out infeasible nodes.
pub trait FilterPlugin {
    /// The state computed once per pod.
    type State;

    /// Runs once per pod, before any node is filtered.
    fn pre_filter(&self, pod: &PodInfo, snapshot: &mut Snapshot) -> PreFiltered<Self::State>;

    /// Checks whether the pod fits the node.
    ///
    /// Errors: the reason for the rejection.
    fn filter(
        &self,
        state: &Self::State,
        pod: &PodInfo,
        node: &NodeInfo,
    ) -> Result<(), FilterRejection>;

    /// Whether the plugin is registered for this kind of event, like upstream's `EventsToRegister`. For other
    /// kinds, the queue does not go through the pods that the plugin rejected. The default is every event.
    fn is_registered_for(_event: &ClusterEvent) -> bool
    where
        Self: Sized,
    {
        true
    }

    /// The queueing hint: whether `event` may make a pod rejected by this plugin schedulable.
    fn hint(&self, pod: &PodInfo, event: &ClusterEvent) -> bool;
}

/// A plugin that ranks feasible nodes.
pub trait ScorePlugin {
    /// The state computed once per pod.
    type State;

    /// Runs once the feasible nodes are known. `None` skips the plugin for this pod.
    fn pre_score(
        &self,
        pod: &PodInfo,
        nodes: &[NodeId],
        snapshot: &mut Snapshot,
    ) -> Option<Self::State>;

    /// Scores one node.
    fn score(&self, state: &Self::State, node: &NodeInfo, snapshot: &Snapshot) -> i64;

    /// Whether the score depends only on the node and on the pod's requests and tolerations, so that it can
    /// be cached.
    const OF_ONE_NODE: bool = false;

    /// Returns the normalized score if it is known to be the same for every node.
    fn same_for_all(&self, _state: &Self::State, _snapshot: &Snapshot) -> Option<i64> {
        None
    }

    /// The scores of all `nodes`, in their order.
    fn score_all(
        &self,
        state: &Self::State,
        nodes: &[NodeId],
        snapshot: &Snapshot,
        scores: &mut Vec<i64>,
    ) {
        let nodes = nodes.iter().map(|node| snapshot.node(*node));
        scores.extend(nodes.map(|node| self.score(state, node, snapshot)));
    }

    /// Scales the scores to 0 ..= [`MAX_NODE_SCORE`]. The default does nothing.
    fn normalize(&self, _state: &Self::State, _scores: &mut [i64]) {}
}

/// Scales scores to 0 ..= 100 relative to the maximum; `reverse` inverts them.
///
/// Source: kubernetes/kubernetes:pkg/scheduler/framework/plugins/helper/normalize_score.go.
pub fn normalize_scores(scores: &mut [i64], reverse: bool) {
    let highest = scores.iter().copied().max().unwrap_or(0);
    for score in scores {
        let scaled = if highest == 0 { 0 } else { MAX_NODE_SCORE * *score / highest };
        *score = if reverse { MAX_NODE_SCORE - scaled } else { scaled };
    }
}

/// The configured plugins of a scheduling profile.
#[derive(Clone, Debug, Default)]
pub struct Profile {
    pub node_unschedulable: NodeUnschedulable,
    pub node_name: NodeName,
    pub taint_toleration: TaintToleration,
    pub node_affinity: NodeAffinity,
    pub node_ports: NodePorts,
    pub node_resources_fit: NodeResourcesFit,
    pub volume_restrictions: VolumeRestrictions,
    pub node_volume_limits: NodeVolumeLimits,
    pub volume_binding: VolumeBinding,
    pub volume_zone: VolumeZone,
    pub pod_topology_spread: PodTopologySpread,
    pub inter_pod_affinity: InterPodAffinity,
    pub dynamic_resources: DynamicResources,
    pub node_declared_features: NodeDeclaredFeatures,
    pub node_resources_balanced_allocation: NodeResourcesBalancedAllocation,
    pub image_locality: ImageLocality,
    pub weights: ScorePluginWeights,
    pub disabled: PluginSet,
}

/// The score weight of each plugin.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ScorePluginWeights([i64; PLUGINS.len()]);

impl Default for ScorePluginWeights {
    fn default() -> Self {
        ScorePluginWeights(std::array::from_fn(|index| PLUGINS[index].weight))
    }
}

impl Index<PluginId> for ScorePluginWeights {
    type Output = i64;

    fn index(&self, plugin: PluginId) -> &i64 {
        &self.0[plugin as usize]
    }
}

impl IndexMut<PluginId> for ScorePluginWeights {
    fn index_mut(&mut self, plugin: PluginId) -> &mut i64 {
        &mut self.0[plugin as usize]
    }
}

impl FilterStates {
    /// Whether the result depends only on the node and on the pod's requests and tolerations.
    pub(super) fn is_cacheable(&self) -> bool {
        self.active().is_within(&[
            PluginId::NodeUnschedulable,
            PluginId::TaintToleration,
            PluginId::NodeResourcesFit,
        ])
    }

    /// Whether the result depends only on the pod, the node and that node's pods.
    pub(super) fn is_node_local(&self) -> bool {
        self.active().is_within(&[
            PluginId::NodeUnschedulable,
            PluginId::NodeName,
            PluginId::TaintToleration,
            PluginId::NodeAffinity,
            PluginId::NodePorts,
            PluginId::NodeResourcesFit,
        ])
    }

    /// Returns whether any filter plugin had to count pods across all nodes.
    pub const fn counts_nodes(&self) -> bool {
        self.pod_topology_spread.is_some() || self.inter_pod_affinity.is_some()
    }
}

/// The scores of one plugin.
#[derive(Clone, Debug)]
pub struct PluginScores {
    pub plugin: PluginId,
    /// The weighted score of each candidate node.
    pub scores: Vec<i64>,
}

/// The scores for one pod. The buffers are reused across cycles.
#[derive(Clone, Debug, Default)]
pub struct ScoreTable {
    columns: Vec<PluginScores>,
    used: usize,
    /// The total score of each candidate node.
    pub totals: Vec<i64>,
}

impl ScoreTable {
    pub(super) fn clear(&mut self) {
        self.used = 0;
        self.totals.clear();
    }

    /// The scores of the plugins that were not skipped.
    pub fn columns(&self) -> &[PluginScores] {
        &self.columns[..self.used]
    }

    fn add_plugin_column(&mut self, plugin: PluginId) -> &mut Vec<i64> {
        if self.used == self.columns.len() {
            self.columns.push(PluginScores { plugin, scores: Vec::new() });
        }
        let column = &mut self.columns[self.used];
        self.used += 1;
        column.plugin = plugin;
        column.scores.clear();
        &mut column.scores
    }
}

fn add_weighted(scores: &mut [i64], weight: i64, totals: &mut [i64]) {
    if weight != 1 {
        scores.iter_mut().for_each(|score| *score *= weight);
    }
    totals.iter_mut().zip(scores).for_each(|(total, score)| *total += *score);
}

/// The scoring of one pod's feasible nodes.
pub(super) struct Scoring<'a> {
    pub(super) pod: &'a PodInfo,
    pub(super) nodes: &'a [NodeId],
    pub(super) snapshot: &'a mut Snapshot,
    pub(super) table: &'a mut ScoreTable,
    pub(super) cache: &'a mut PluginResultCache,
}

impl Scoring<'_> {
    /// Runs PreScore, Score and NormalizeScore of one plugin, and adds its weighted scores to the totals.
    #[inline]
    pub(super) fn run<P: ScorePlugin>(&mut self, profile: &Profile, id: PluginId, plugin: &P) {
        let weight = profile.weights[id];
        if weight == 0 || !profile.is_enabled(id) {
            return;
        }
        let Some(state) = plugin.pre_score(self.pod, self.nodes, self.snapshot) else { return };
        let (nodes, snapshot) = (self.nodes, &*self.snapshot);
        let mut totals = std::mem::take(&mut self.table.totals);
        let column = self.table.add_plugin_column(id);
        let same = plugin.same_for_all(&state, snapshot);
        if let Some(score) = same {
            column.resize(nodes.len(), score);
        } else if P::OF_ONE_NODE {
            let mut cached = self.cache.plugin_scores(id);
            column.extend(nodes.iter().map(|node| {
                cached.get(*node, snapshot.changes_of(*node), || {
                    plugin.score(&state, snapshot.node(*node), snapshot)
                })
            }));
        } else {
            plugin.score_all(&state, nodes, snapshot, column);
        }
        if same.is_none() {
            plugin.normalize(&state, column);
        }
        add_weighted(column, weight, &mut totals);
        self.table.totals = totals;
    }
}

impl Profile {
    /// Scores the feasible nodes with every plugin, and sums the weighted scores.
    pub(super) fn score(
        &self,
        pod: &PodInfo,
        nodes: &[NodeId],
        snapshot: &mut Snapshot,
        table: &mut ScoreTable,
        cache: &mut PluginResultCache,
    ) {
        table.clear();
        table.totals.resize(nodes.len(), 0);
        self.run_score_plugins(&mut Scoring { pod, nodes, snapshot, table, cache });
    }
}

pub(super) fn intersect_nodes(
    narrowed: &mut Option<(Vec<NodeId>, PluginSet)>,
    plugin: PluginId,
    nodes: Vec<NodeId>,
) {
    let (left, plugins) = narrowed.get_or_insert_with(|| (nodes.clone(), PluginSet::default()));
    left.retain(|node| nodes.contains(node));
    plugins.insert(plugin);
}

/// The rejection reason for nodes that PreFilter excluded.
///
/// Source: kubernetes/kubernetes:pkg/scheduler/schedule_one.go `findNodesThatFitPod`.
pub fn prefilter_exclusion_reason(plugins: PluginSet) -> FilterReason {
    let names: Vec<&str> = plugins.iter().map(PluginId::name).collect();
    FilterReason::Text(format!("node(s) didn't satisfy plugin(s) [{}]", names.join(" ")).into())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn scores_are_normalized_to_the_maximum() {
        let mut scores = [1, 4, 0];
        normalize_scores(&mut scores, false);
        assert_eq!(scores, [25, 100, 0]);
        normalize_scores(&mut scores, true);
        assert_eq!(scores, [75, 0, 100]);
        let mut none = [0, 0];
        normalize_scores(&mut none, true);
        assert_eq!(none, [100, 100]);
    }
}
