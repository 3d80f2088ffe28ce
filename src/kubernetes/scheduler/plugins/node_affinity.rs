//! `NodeAffinity`: node selectors, and required and preferred node affinity.
//!
//! Source: kubernetes/kubernetes:pkg/scheduler/framework/plugins/nodeaffinity.

use std::sync::Arc;

use crate::api::node_selector::{RequiredNodeAffinity, sum_matching_term_weights};
use crate::api::pod::{NodeAffinity as Affinity, PreferredSchedulingTerm};
use crate::api::{Node, Pod};
use crate::cluster_events::ClusterEvent;
use crate::cluster_snapshot::Snapshot;
use crate::fit_error::{FilterReason, FilterRejection};
use crate::framework::{FilterPlugin, PluginId, PreFiltered, ScorePlugin, normalize_scores};
use crate::node_info::{NodeId, NodeInfo, PodInfo};
use crate::wire::decision_reasons::RejectionCause;

pub const NO_MATCH: &str = "node(s) didn't match Pod's node affinity/selector";
/// The node does not match the configured `addedAffinity`.
pub const NO_MATCH_ENFORCED: &str = "node(s) didn't match scheduler-enforced node affinity";
/// The terms require conflicting node names.
pub const CONFLICT: &str = "pod affinity terms conflict";

#[derive(Clone, Debug, Default)]
pub struct NodeAffinity {
    /// Affinity applied to every pod in addition to its own (`addedAffinity`). Default: none.
    pub added: Option<Arc<Affinity>>,
}

impl NodeAffinity {
    fn matches_added_affinity(&self, node: &Node) -> bool {
        let added = self.added.as_ref();
        let required =
            added.and_then(|a| a.required_during_scheduling_ignored_during_execution.as_ref());
        required.is_none_or(|rule| rule.matches(&node.metadata.name, &node.metadata.labels))
    }

    /// Whether a node update (or addition, if `old` is `None`) may make a rejected pod fit.
    pub fn node_change_helps(&self, pod: &Pod, old: Option<&Node>, new: &Node) -> bool {
        let required = RequiredNodeAffinity::of(&pod.spec);
        let matches = |node: &Node| {
            self.matches_added_affinity(node)
                && required.matches(&node.metadata.name, &node.metadata.labels)
        };
        matches(new) && old.is_none_or(|old| !matches(old))
    }
}

impl FilterPlugin for NodeAffinity {
    type State = RequiredNodeAffinity;

    fn pre_filter(&self, pod: &PodInfo, snapshot: &mut Snapshot) -> PreFiltered<Self::State> {
        let required = RequiredNodeAffinity::of(&pod.pod.spec);
        if required.allows_all() && self.added.is_none() {
            return PreFiltered::Skip;
        }
        let Some(names) = required.named_nodes() else { return PreFiltered::Ready(required) };
        if names.is_empty() {
            let reason = FilterReason::Plain(CONFLICT);
            return PreFiltered::Rejected(FilterRejection::unresolvable(
                PluginId::NodeAffinity,
                reason,
            ));
        }
        let ids = names.iter().filter_map(|name| snapshot.find(name)).map(|node| node.id);
        PreFiltered::Only(required, ids.collect())
    }

    fn filter(
        &self,
        required: &Self::State,
        _: &PodInfo,
        node: &NodeInfo,
    ) -> Result<(), FilterRejection> {
        let reject = |text, cause| {
            let reason = FilterReason::Plain(text);
            Err(FilterRejection::unresolvable(PluginId::NodeAffinity, reason).by(cause))
        };
        let Some(object) = &node.node else { return reject(NO_MATCH, RejectionCause::Other) };
        if self.added.is_some() && !self.matches_added_affinity(object) {
            return reject(NO_MATCH_ENFORCED, RejectionCause::Other);
        }
        if !required.matches(&node.name, &object.metadata.labels) {
            return reject(NO_MATCH, RejectionCause::NodeLabels);
        }
        Ok(())
    }

    fn is_registered_for(event: &ClusterEvent) -> bool {
        matches!(event, ClusterEvent::Node { .. })
    }

    fn hint(&self, pod: &PodInfo, event: &ClusterEvent) -> bool {
        let ClusterEvent::Node { old, new } = event else { return false };
        self.node_change_helps(&pod.pod, old.as_deref(), new)
    }
}

impl ScorePlugin for NodeAffinity {
    /// The preferred terms of the pod, and those that the configuration adds.
    type State = Vec<PreferredSchedulingTerm>;

    fn pre_score(&self, pod: &PodInfo, _: &[NodeId], _: &mut Snapshot) -> Option<Self::State> {
        let affinity =
            pod.pod.spec.affinity.as_ref().and_then(|affinity| affinity.node_affinity.as_ref());
        let all = affinity.into_iter().chain(self.added.as_deref());
        let terms: Vec<_> = all
            .flat_map(|rule| &rule.preferred_during_scheduling_ignored_during_execution)
            .filter(|term| term.counts())
            .cloned()
            .collect();
        (!terms.is_empty()).then_some(terms)
    }

    fn score(&self, terms: &Self::State, node: &NodeInfo, _: &Snapshot) -> i64 {
        node.labels().map_or(0, |labels| sum_matching_term_weights(terms, &node.name, labels))
    }

    fn normalize(&self, _: &Self::State, scores: &mut [i64]) {
        normalize_scores(scores, false);
    }
}
