//! Scores nodes by the affinity preferences of the incoming pod and of the existing pods.

use crate::api::Pod;
use crate::api::pod_affinity::PodAffinityTerm;
use crate::cluster_snapshot::Snapshot;
use crate::framework::{MAX_NODE_SCORE, ScorePlugin};
use crate::indexes::affinity_index::AffinityClass;
use crate::node_info::{NodeId, NodeInfo, PodInfo};
use crate::plugins::{to_f64, truncate_to_i64};
use crate::topology_interning::{TopologyKeyId, TopologyValueId};

use super::{InterPodAffinity, preferred_terms, required_terms, term_matches};

/// The accumulated score of each topology value.
#[derive(Clone, Debug, Default)]
pub struct AffinityScoreState {
    keys: Vec<(TopologyKeyId, Vec<i64>)>,
}

impl AffinityScoreState {
    /// Adds the weight of a matching term for each pod of `class`.
    fn add(
        &mut self,
        snapshot: &mut Snapshot,
        class: &AffinityClass,
        term: &PodAffinityTerm,
        weight: i64,
    ) {
        let key = snapshot.topology_key(&term.topology_key);
        let existing = self.keys.iter().position(|(existing, _)| *existing == key);
        let mut values = existing.map(|index| self.keys.swap_remove(index).1).unwrap_or_default();
        for (value, pods) in snapshot.topology_counts(class, key) {
            if values.len() <= value.index() {
                values.resize(value.index() + 1, 0);
            }
            values[value.index()] += weight * i64::from(pods);
        }
        self.keys.extend((!values.is_empty()).then_some((key, values)));
    }

    /// Adds the scores for the incoming pod's terms that match a group of existing pods, and for their terms
    /// that match the incoming pod. Required terms of existing pods use the weight `hard`.
    fn add_class(&mut self, snapshot: &mut Snapshot, pod: &Pod, class: &AffinityClass, hard: i64) {
        let other = &*class.pod;
        let sides = [(pod, other), (other, pod)];
        for (owner, target) in sides {
            let (affinity, anti) = preferred_terms(owner);
            for (terms, sign) in [(affinity, 1), (anti, -1)] {
                for preferred in terms {
                    let term = &preferred.pod_affinity_term;
                    if term_matches(snapshot, term, owner, target) {
                        self.add(snapshot, class, term, sign * i64::from(preferred.weight));
                    }
                }
            }
        }
        let required = if hard > 0 { required_terms(other).0 } else { &[] };
        for term in required {
            if term_matches(snapshot, term, other, pod) {
                self.add(snapshot, class, term, hard);
            }
        }
    }
}

impl ScorePlugin for InterPodAffinity {
    type State = AffinityScoreState;

    fn pre_score(
        &self,
        info: &PodInfo,
        _: &[NodeId],
        snapshot: &mut Snapshot,
    ) -> Option<Self::State> {
        let mut state = AffinityScoreState::default();
        for class in snapshot.find_related_affinity_classes(&info.pod) {
            state.add_class(snapshot, &info.pod, &class, self.hard_pod_affinity_weight);
        }
        (!state.keys.is_empty()).then_some(state)
    }

    fn score(&self, state: &Self::State, node: &NodeInfo, _: &Snapshot) -> i64 {
        let score_for = |(key, values): &(TopologyKeyId, Vec<i64>)| {
            let value = node.value(*key);
            let score = values.get(value.index()).copied().unwrap_or(0);
            if value == TopologyValueId::MISSING { 0 } else { score }
        };
        state.keys.iter().map(score_for).sum()
    }

    fn normalize(&self, _: &Self::State, scores: &mut [i64]) {
        let min = scores.iter().copied().min().unwrap_or(0);
        let span = scores.iter().copied().max().unwrap_or(0) - min;
        for score in scores {
            *score = if span == 0 {
                0
            } else {
                truncate_to_i64(to_f64(MAX_NODE_SCORE) * (to_f64(*score - min) / to_f64(span)))
            };
        }
    }
}
