//! The scheduling framework: its extension points and the plugins that run at each.
//!
//! A plugin computes its *state* once per pod. The framework stores it for the cycle and passes it back for
//! every node. Dispatch is static, so filtering a feasible node costs a few comparisons and no allocation.
//!
//! To add a plugin, add a file in `plugins/`, a variant in [`PluginId`], an entry in [`PLUGINS`] (both in
//! `plugin_list`), and a line at each extension point below.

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
use super::plugins::taint_toleration::TaintToleration;
use super::plugins::volume_binding::VolumeBinding;
use super::plugins::volume_restrictions::VolumeRestrictions;
use super::plugins::volume_zone::VolumeZone;

#[doc(hidden)]
pub use crate::aliases::scheduler_framework::*;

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
pub struct ScorePluginWeights {
    /// TaintToleration. Default: 3.
    pub taint_toleration: i64,
    /// NodeAffinity. Default: 2.
    pub node_affinity: i64,
    /// NodeResourcesFit. Default: 1.
    pub node_resources_fit: i64,
    /// VolumeBinding. Default: 1.
    pub volume_binding: i64,
    /// DynamicResources. Default: 2.
    pub dynamic_resources: i64,
    /// PodTopologySpread. Default: 2.
    pub pod_topology_spread: i64,
    /// InterPodAffinity. Default: 2.
    pub inter_pod_affinity: i64,
    /// NodeResourcesBalancedAllocation. Default: 1.
    pub node_resources_balanced_allocation: i64,
    /// ImageLocality. Default: 1.
    pub image_locality: i64,
}

impl Default for ScorePluginWeights {
    fn default() -> Self {
        ScorePluginWeights {
            taint_toleration: PluginId::TaintToleration.entry().weight,
            node_affinity: PluginId::NodeAffinity.entry().weight,
            node_resources_fit: PluginId::NodeResourcesFit.entry().weight,
            volume_binding: PluginId::VolumeBinding.entry().weight,
            dynamic_resources: PluginId::DynamicResources.entry().weight,
            pod_topology_spread: PluginId::PodTopologySpread.entry().weight,
            inter_pod_affinity: PluginId::InterPodAffinity.entry().weight,
            node_resources_balanced_allocation: PluginId::NodeResourcesBalancedAllocation
                .entry()
                .weight,
            image_locality: PluginId::ImageLocality.entry().weight,
        }
    }
}

macro_rules! filters {
    ($($field:ident: $plugin:ident),* $(,)?) => {
        /// Each filter plugin's state for one pod, or `None` if it is skipped.
        #[derive(Debug, Default)]
        pub struct FilterStates {
            $($field: Option<<$plugin as FilterPlugin>::State>,)*
        }

        impl FilterStates {
            /// The plugins that are not skipped.
            fn active(&self) -> PluginSet {
                let mut active = PluginSet::default();
                $(if self.$field.is_some() {
                    active.insert(PluginId::$plugin);
                })*
                active
            }
        }

        impl Profile {
            /// Runs PreFilter for every plugin. Returns the states and, if any plugin restricted the nodes,
            /// the remaining nodes and those plugins.
            ///
            /// Errors: a plugin determined that the pod cannot be scheduled on any node.
            pub fn pre_filter(
                &self,
                pod: &PodInfo,
                snapshot: &mut Snapshot,
            ) -> Result<(FilterStates, Option<(Vec<NodeId>, PluginSet)>), FilterRejection> {
                let mut states = FilterStates::default();
                let mut narrowed: Option<(Vec<NodeId>, PluginSet)> = None;
                $(if self.is_enabled(PluginId::$plugin) {
                    match self.$field.pre_filter(pod, snapshot) {
                        PreFiltered::Skip => {}
                        PreFiltered::Ready(state) => states.$field = Some(state),
                        PreFiltered::Only(state, nodes) => {
                            states.$field = Some(state);
                            intersect_nodes(&mut narrowed, PluginId::$plugin, nodes);
                        }
                        PreFiltered::Rejected(rejection) => return Err(rejection),
                    }
                })*
                Ok((states, narrowed))
            }

            /// Runs each Filter plugin in order until one rejects the node.
            ///
            /// Errors: returns the rejection from the first plugin that rejects the node.
            #[inline]
            pub fn filter(
                &self,
                states: &FilterStates,
                pod: &PodInfo,
                node: &NodeInfo,
            ) -> Result<(), FilterRejection> {
                $(if let Some(state) = &states.$field {
                    self.$field.filter(state, pod, node)?;
                })*
                Ok(())
            }

            /// Whether any plugin that rejected the pod requeues it on `event`.
            pub fn hint(&self, refused_by: PluginSet, pod: &PodInfo, event: &ClusterEvent) -> bool {
                refused_by.iter().any(|plugin| match plugin {
                    $(PluginId::$plugin => self.$field.hint(pod, event),)*
                    PluginId::PrioritySort
                    | PluginId::NodeResourcesBalancedAllocation
                    | PluginId::ImageLocality
                    | PluginId::DefaultBinder => false,
                })
            }
        }
    };
}

// The filter plugins run in this order and stop at the first rejection.
filters! {
    node_unschedulable: NodeUnschedulable,
    node_name: NodeName,
    taint_toleration: TaintToleration,
    node_affinity: NodeAffinity,
    node_ports: NodePorts,
    node_resources_fit: NodeResourcesFit,
    volume_restrictions: VolumeRestrictions,
    node_volume_limits: NodeVolumeLimits,
    volume_binding: VolumeBinding,
    volume_zone: VolumeZone,
    pod_topology_spread: PodTopologySpread,
    inter_pod_affinity: InterPodAffinity,
    dynamic_resources: DynamicResources,
    node_declared_features: NodeDeclaredFeatures,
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

macro_rules! scores {
    ($($field:ident: $plugin:ident),* $(,)?) => {
        impl Profile {
            /// Runs PreScore, Score and NormalizeScore on the feasible nodes and sums the weighted scores.
            pub(super) fn score(&self, pod: &PodInfo, nodes: &[NodeId], snapshot: &mut Snapshot, table: &mut ScoreTable, memory: &mut PluginResultCache) {
                table.clear();
                table.totals.resize(nodes.len(), 0);
                $(if self.weights.$field != 0
                    && self.is_enabled(PluginId::$plugin)
                    && let Some(state) = self.$field.pre_score(pod, nodes, snapshot)
                {
                    let mut totals = std::mem::take(&mut table.totals);
                    let column = table.add_plugin_column(PluginId::$plugin);
                    let same = self.$field.same_for_all(&state, snapshot);
                    if let Some(score) = same {
                        column.resize(nodes.len(), score);
                    } else if <$plugin as ScorePlugin>::OF_ONE_NODE {
                        let mut known = memory.plugin_scores(PluginId::$plugin);
                        column.extend(nodes.iter().map(|node| {
                            known.get(*node, snapshot.changes_of(*node), || {
                                self.$field.score(&state, snapshot.node(*node), snapshot)
                            })
                        }));
                    } else {
                        self.$field.score_all(&state, nodes, snapshot, column);
                    }
                    if same.is_none() {
                        self.$field.normalize(&state, column);
                    }
                    add_weighted(column, self.weights.$field, &mut totals);
                    table.totals = totals;
                })*
            }
        }
    };
}

scores! {
    taint_toleration: TaintToleration,
    node_affinity: NodeAffinity,
    node_resources_fit: NodeResourcesFit,
    volume_binding: VolumeBinding,
    pod_topology_spread: PodTopologySpread,
    inter_pod_affinity: InterPodAffinity,
    dynamic_resources: DynamicResources,
    node_resources_balanced_allocation: NodeResourcesBalancedAllocation,
    image_locality: ImageLocality,
}

fn intersect_nodes(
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
