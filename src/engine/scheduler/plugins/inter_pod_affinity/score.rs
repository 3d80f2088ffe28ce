//! Scores nodes by the affinity preferences of the incoming pod and of the existing pods.

use crate::api::Pod;
use crate::api::pod_affinity::PodAffinityTerm;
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
    /// A term between the newcomer and a pod on `node` holds.
    fn add(&mut self, snapshot: &mut Snapshot, node: NodeId, term: &PodAffinityTerm, weight: i64) {
        let key = snapshot.topology_key(&term.topology_key);
        let value = snapshot.node(node).value(key);
        if value == ValueId::MISSING {
            return;
        }
        let place = match self.keys.iter().position(|(known, _)| *known == key) {
            Some(place) => place,
            None => {
                self.keys.push((key, Vec::new()));
                self.keys.len() - 1
            }
        };
        let values = &mut self.keys[place].1;
        if values.len() <= value.index() {
            values.resize(value.index() + 1, 0);
        }
        values[value.index()] += weight;
    }

    /// What the newcomer and one pod that is there think of each other; a rule of the latter that
    /// must hold counts `hard`.
    fn weigh(
        &mut self,
        snapshot: &mut Snapshot,
        node: NodeId,
        (pod, other): (&Pod, &Pod),
        hard: i64,
    ) {
        let sides = [(pod, other), (other, pod)];
        for (owner, meant) in sides {
            let (likes, dislikes) = preferences(owner);
            for (terms, sign) in [(likes, 1), (dislikes, -1)] {
                for preferred in terms {
                    let term = &preferred.pod_affinity_term;
                    if means(snapshot, term, owner, meant) {
                        self.add(snapshot, node, term, sign * i64::from(preferred.weight));
                    }
                }
            }
        }
        let required = if hard > 0 { terms(other).0 } else { &[] };
        for term in required {
            if means(snapshot, term, other, pod) {
                self.add(snapshot, node, term, hard);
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
        let (likes, dislikes) = preferences(&info.pod);
        // A pod without preferences only meets those of the pods that have some.
        let others = if likes.is_empty() && dislikes.is_empty() {
            snapshot.with_likings()
        } else {
            snapshot.present().flat_map(|node| node.pods.iter().copied()).collect()
        };
        let mut liking = Liking::default();
        for uid in others {
            let Some(node) = snapshot.present_node_of(uid) else { continue };
            let Some(other) = snapshot.pod(uid).cloned() else { continue };
            liking.weigh(snapshot, node, (&info.pod, &other.pod), self.hard_pod_affinity_weight);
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
