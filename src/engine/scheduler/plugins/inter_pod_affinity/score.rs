//! Scores nodes by the affinity preferences of the incoming pod and of the existing pods.

use crate::api::Pod;
use crate::api::pod_affinity::PodAffinityTerm;
use crate::scheduler::affinity_index::Class;
use crate::scheduler::cluster_snapshot::Snapshot;
use crate::scheduler::framework::{MAX_NODE_SCORE, ScorePlugin};
use crate::scheduler::node_info::{NodeId, NodeInfo, PodInfo};
use crate::scheduler::plugins::{float, whole};
use crate::scheduler::topology_interning::{KeyId, ValueId};

use super::{InterPodAffinity, means, preferences, terms};

/// How much the neighbours speak for each value of the node labels that terms name.
#[derive(Clone, Debug, Default)]
pub struct Liking {
    keys: Vec<(KeyId, Vec<i64>)>,
}

impl Liking {
    /// A term between the newcomer and the pods of a class holds.
    fn add(&mut self, snapshot: &mut Snapshot, class: &Class, term: &PodAffinityTerm, weight: i64) {
        let key = snapshot.topology_key(&term.topology_key);
        let known = self.keys.iter().position(|(known, _)| *known == key);
        let mut values = known.map(|place| self.keys.swap_remove(place).1).unwrap_or_default();
        for (value, pods) in snapshot.values_of(class, key) {
            if values.len() <= value.index() {
                values.resize(value.index() + 1, 0);
            }
            values[value.index()] += weight * i64::from(pods);
        }
        self.keys.extend((!values.is_empty()).then_some((key, values)));
    }

    /// What the newcomer and the pods of a class think of each other; a rule of the latter that
    /// must hold counts `hard`.
    fn weigh(&mut self, snapshot: &mut Snapshot, pod: &Pod, class: &Class, hard: i64) {
        let other = &*class.pod;
        let sides = [(pod, other), (other, pod)];
        for (owner, meant) in sides {
            let (likes, dislikes) = preferences(owner);
            for (terms, sign) in [(likes, 1), (dislikes, -1)] {
                for preferred in terms {
                    let term = &preferred.pod_affinity_term;
                    if means(snapshot, term, owner, meant) {
                        self.add(snapshot, class, term, sign * i64::from(preferred.weight));
                    }
                }
            }
        }
        let required = if hard > 0 { terms(other).0 } else { &[] };
        for term in required {
            if means(snapshot, term, other, pod) {
                self.add(snapshot, class, term, hard);
            }
        }
    }
}

impl ScorePlugin for InterPodAffinity {
    type State = Liking;

    fn pre_score(
        &self,
        info: &PodInfo,
        _: &[NodeId],
        snapshot: &mut Snapshot,
    ) -> Option<Self::State> {
        let mut liking = Liking::default();
        for class in snapshot.related_by_affinity(&info.pod) {
            liking.weigh(snapshot, &info.pod, &class, self.hard_pod_affinity_weight);
        }
        (!liking.keys.is_empty()).then_some(liking)
    }

    fn score(&self, liking: &Self::State, node: &NodeInfo, _: &Snapshot) -> i64 {
        let of = |(key, values): &(KeyId, Vec<i64>)| {
            let value = node.value(*key);
            let known = values.get(value.index()).copied().unwrap_or(0);
            if value == ValueId::MISSING { 0 } else { known }
        };
        liking.keys.iter().map(of).sum()
    }

    fn normalize(&self, _: &Self::State, scores: &mut [i64]) {
        let least = scores.iter().copied().min().unwrap_or(0);
        let span = scores.iter().copied().max().unwrap_or(0) - least;
        for score in scores {
            *score = if span == 0 {
                0
            } else {
                whole(float(MAX_NODE_SCORE) * (float(*score - least) / float(span)))
            };
        }
    }
}
