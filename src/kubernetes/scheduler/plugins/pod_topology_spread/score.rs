//! Soft constraints: prefers nodes whose domains have fewer matching pods.

use crate::api::node_selector::RequiredNodeAffinity;
use crate::cluster_snapshot::Snapshot;
use crate::framework::{MAX_NODE_SCORE, ScorePlugin};
use crate::node_info::{NodeId, NodeInfo, PodInfo};
use crate::plugins::{to_f64, truncate_to_i64};
use crate::topology_interning::{TopologyKeyId, TopologyValueId};

use super::PodTopologySpread;
use super::constraint::{SpreadConstraint, WhenUnsatisfiable};

/// A pod's soft constraints and their pod counts.
#[derive(Clone, Debug)]
pub struct ScoreState {
    constraints: Vec<WeightedConstraint>,
    /// Whether nodes that lack a topology key are ignored.
    all_keys: bool,
}

#[derive(Clone, Debug)]
struct WeightedConstraint {
    constraint: SpreadConstraint,
    /// The number of matching pods for each topology value. This is empty for the hostname key, because those
    /// pods are counted directly on each node.
    pods: Vec<u32>,
    weight: f64,
}

/// The sentinel score of an ignored node.
const IGNORED: i64 = -1;

impl ScorePlugin for PodTopologySpread {
    type State = ScoreState;

    fn pre_score(
        &self,
        pod: &PodInfo,
        nodes: &[NodeId],
        snapshot: &mut Snapshot,
    ) -> Option<ScoreState> {
        let constraints =
            self.effective_constraints(pod, WhenUnsatisfiable::ScheduleAnyway, snapshot);
        if constraints.is_empty() {
            return None;
        }
        let is_explicit = !pod.pod.spec.topology_spread_constraints.is_empty();
        let all_keys = is_explicit || !self.system_defaulted;
        let keys: Vec<TopologyKeyId> =
            constraints.iter().map(|constraint| constraint.key).collect();
        let keys = if all_keys { &keys[..] } else { &[] };
        let required = RequiredNodeAffinity::of(&pod.pod.spec);
        let weigh = |constraint: SpreadConstraint| {
            let size = count_domains(&constraint, nodes, keys, snapshot);
            let pods = if constraint.is_hostname {
                Vec::new()
            } else {
                constraint.count_pods_by_domain(&pod.pod, &required, keys, snapshot).pods
            };
            WeightedConstraint { constraint, pods, weight: natural_logarithm(size + 2) }
        };
        Some(ScoreState { constraints: constraints.into_iter().map(weigh).collect(), all_keys })
    }

    fn score(&self, state: &ScoreState, node: &NodeInfo, snapshot: &Snapshot) -> i64 {
        let mut scores = Vec::new();
        self.score_all(state, &[node.id], snapshot, &mut scores);
        scores[0]
    }

    fn score_all(
        &self,
        state: &ScoreState,
        nodes: &[NodeId],
        snapshot: &Snapshot,
        scores: &mut Vec<i64>,
    ) {
        let mut sums = vec![0.0; nodes.len()];
        for weighted in &state.constraints {
            weighted.add_node_scores(&mut sums, (nodes, state.all_keys), snapshot);
        }
        scores.extend(
            sums.iter().map(|sum| if sum.is_nan() { IGNORED } else { round_half_up(*sum) }),
        );
    }

    fn normalize(&self, _: &ScoreState, scores: &mut [i64]) {
        let (mut min, mut max) = (i64::MAX, 0);
        for score in scores.iter().filter(|score| **score != IGNORED) {
            (min, max) = (min.min(*score), max.max(*score));
        }
        let scaled = |raw: i64| match raw {
            IGNORED => 0,
            _ if max == 0 => MAX_NODE_SCORE,
            raw => MAX_NODE_SCORE * (max + min - raw) / max,
        };
        // Memoize the division, since hundreds of nodes share a few scores.
        let mut memo = [(IGNORED, 0); 16];
        for score in scores {
            let memo = &mut memo[usize::from(score.to_le_bytes()[0] % 16)];
            if memo.0 != *score {
                *memo = (*score, scaled(*score));
            }
            *score = memo.1;
        }
    }
}

impl WeightedConstraint {
    /// Adds this constraint's score to each node's sum. NaN marks an ignored node.
    fn add_node_scores(
        &self,
        sums: &mut [f64],
        (nodes, all_keys): (&[NodeId], bool),
        snapshot: &Snapshot,
    ) {
        let SpreadConstraint { key, is_hostname, group, max_skew, .. } = self.constraint;
        let values = snapshot.topology().values_by_node(key);
        let on_nodes = group.map_or(&[][..], |group| snapshot.spread().by_node(group));
        let counts = if is_hostname { on_nodes } else { &self.pods };
        // Adding `maxSkew - 1` dampens differences when a large skew is allowed.
        let tolerated = to_f64(max_skew - 1);
        let without_key = if all_keys { f64::NAN } else { 0.0 };
        for (sum, node) in sums.iter_mut().zip(nodes) {
            let value = values.get(node.index()).copied().unwrap_or(TopologyValueId::MISSING);
            let index = if is_hostname { node.index() } else { value.index() };
            let pods = counts.get(index).copied().unwrap_or(0);
            let score = f64::from(pods) * self.weight + tolerated;
            *sum += if value == TopologyValueId::MISSING { without_key } else { score };
        }
    }
}

/// Rounds a non-negative number, half up.
#[inline]
fn round_half_up(score: f64) -> i64 {
    let cut = truncate_to_i64(score);
    cut + i64::from(score - to_f64(cut) >= 0.5)
}

/// Counts the topology domains of the candidate nodes. If nodes without the topology label are scored, they
/// count as one additional domain.
fn count_domains(
    constraint: &SpreadConstraint,
    nodes: &[NodeId],
    keys: &[TopologyKeyId],
    snapshot: &Snapshot,
) -> u32 {
    let value = |node: NodeId, key: TopologyKeyId| snapshot.topology().value_on(node, key);
    let complete =
        |node: &NodeId| keys.iter().all(|key| value(*node, *key) != TopologyValueId::MISSING);
    let candidates = nodes.iter().copied().filter(complete);
    let count = if constraint.is_hostname {
        if keys.is_empty() { nodes.len() } else { candidates.count() }
    } else {
        let values = snapshot.topology().values_by_node(constraint.key);
        let mut seen = vec![false; snapshot.topology().nodes_by_value(constraint.key).len()];
        for node in candidates {
            seen[values.get(node.index()).unwrap_or(&TopologyValueId::MISSING).index()] = true;
        }
        seen.into_iter().filter(|seen| *seen).count()
    };
    u32::try_from(count).unwrap_or(u32::MAX)
}

/// The natural logarithm of a positive integer. Uses only basic arithmetic, because the standard library's
/// result can differ in the last bit between platforms.
fn natural_logarithm(number: u32) -> f64 {
    const LN_2: f64 = std::f64::consts::LN_2;
    let mut mantissa = f64::from(number);
    let mut exponent = 0.0;
    while mantissa >= 1.5 {
        mantissa /= 2.0;
        exponent += 1.0;
    }
    // ln m = 2 artanh z, with |z| <= 1/5: fifteen terms are exact to the last digit.
    let z = (mantissa - 1.0) / (mantissa + 1.0);
    let (mut power, mut sum) = (z, 0.0);
    for term in 0..15 {
        sum += power / f64::from(2 * term + 1);
        power *= z * z;
    }
    exponent * LN_2 + 2.0 * sum
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn natural_logarithm_matches_reference_values() {
        for (number, expected) in [
            (1, 0.0),
            (2, std::f64::consts::LN_2),
            (3, 1.098_612_288_668_109_8),
            (502, 6.218_600_119_691_729),
        ] {
            assert!((natural_logarithm(number) - expected).abs() < 1e-14, "{number}");
        }
    }
}
