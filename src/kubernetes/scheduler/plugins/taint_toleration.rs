//! `TaintToleration`: filters out nodes with untolerated taints, and prefers nodes with fewer
//! untolerated `PreferNoSchedule` taints.
//!
//! Source: kubernetes/kubernetes:pkg/scheduler/framework/plugins/tainttoleration.

use crate::api::toleration::{find_untolerated_taint, is_tolerated};
use crate::api::{Node, TaintEffect, Toleration};
use crate::cluster_events::ClusterEvent;
use crate::cluster_snapshot::Snapshot;
use crate::fit_error::{FilterReason, FilterRejection};
use crate::framework::{
    FilterPlugin, MAX_NODE_SCORE, PluginId, PreFiltered, ScorePlugin, normalize_scores,
};
use crate::node_info::{NodeId, NodeInfo, PodInfo};
use crate::wire::decision_reasons::RejectionCause;

#[derive(Clone, Copy, Debug, Default)]
pub struct TaintToleration {
    /// Whether the `Gt` and `Lt` operators are enabled (feature gate `TaintTolerationComparisonOperators`).
    pub comparison_operators: bool,
}

impl FilterPlugin for TaintToleration {
    type State = ();

    fn pre_filter(&self, _: &PodInfo, _: &mut Snapshot) -> PreFiltered<()> {
        PreFiltered::Ready(())
    }

    fn filter(&self, (): &(), pod: &PodInfo, node: &NodeInfo) -> Result<(), FilterRejection> {
        if !node.has_barring_taints {
            return Ok(());
        }
        let taints = node.taints();
        let tolerations = &pod.pod.spec.tolerations;
        let found =
            find_untolerated_taint(taints, tolerations, self.comparison_operators, |taint| {
                taint.effect.forbids_placing()
            });
        found.map_or(Ok(()), |taint| {
            let (key, value) = (taint.key.clone(), taint.value.clone());
            let reason = FilterReason::Untolerated { key, value };
            Err(FilterRejection::unresolvable(PluginId::TaintToleration, reason)
                .by(RejectionCause::Taint))
        })
    }

    fn is_registered_for(event: &ClusterEvent) -> bool {
        matches!(event, ClusterEvent::Node { .. })
    }

    fn hint(&self, pod: &PodInfo, event: &ClusterEvent) -> bool {
        let ClusterEvent::Node { old, new } = event else { return false };
        let tolerations = &pod.pod.spec.tolerations;
        let blocks = |node: &Node| {
            let gate = self.comparison_operators;
            find_untolerated_taint(&node.spec.taints, tolerations, gate, |t| {
                t.effect.forbids_placing()
            })
            .is_some()
        };
        !blocks(new) && old.as_ref().is_none_or(|old| blocks(old))
    }
}

impl ScorePlugin for TaintToleration {
    /// The tolerations that can cover a PreferNoSchedule taint.
    type State = Vec<Toleration>;

    const OF_ONE_NODE: bool = true;

    fn pre_score(&self, pod: &PodInfo, _: &[NodeId], _: &mut Snapshot) -> Option<Self::State> {
        let soft = |toleration: &&Toleration| {
            toleration.effect.is_none_or(|effect| effect == TaintEffect::PreferNoSchedule)
        };
        Some(pod.pod.spec.tolerations.iter().filter(soft).cloned().collect())
    }

    fn score(&self, tolerations: &Self::State, node: &NodeInfo, _: &Snapshot) -> i64 {
        if !node.has_mild_taints {
            return 0;
        }
        let soft = node.taints().iter().filter(|t| t.effect == TaintEffect::PreferNoSchedule);
        let counted =
            soft.filter(|taint| !is_tolerated(taint, tolerations, self.comparison_operators));
        i64::try_from(counted.count()).unwrap_or(i64::MAX)
    }

    fn same_for_all(&self, _: &Self::State, snapshot: &Snapshot) -> Option<i64> {
        (!snapshot.has_seen_mild_taints()).then_some(MAX_NODE_SCORE)
    }

    fn normalize(&self, _: &Self::State, scores: &mut [i64]) {
        normalize_scores(scores, true);
    }
}
