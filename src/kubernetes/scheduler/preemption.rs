//! DefaultPreemption: selects the lower-priority victims that make a pod fit, and the node where
//! that is least disruptive.
//!
//! This is a dry run: each node is evaluated on a copy or restored afterwards.
//!
//! Source: kubernetes/kubernetes:pkg/scheduler/framework/plugins/defaultpreemption/
//! default_preemption.go, pkg/scheduler/framework/preemption/preemption.go.

use std::cmp::{Ordering, Reverse};
use std::sync::Arc;

use crate::api::{Pod, PodDisruptionBudget, Time};
use crate::kernel::StableSort as _;

use super::cluster_snapshot::Snapshot;
use super::framework::{FilterStates, Profile};
use super::node_info::{NodeId, NodeInfo, PodInfo};

/// The minimum number of preemption candidates to find, as a percentage of the nodes.
/// Source: pkg/scheduler/apis/config/v1/defaults.go, `MinCandidateNodesPercentage`.
pub const MIN_CANDIDATE_NODES_PERCENTAGE: usize = 10;
/// The minimum number of candidates to find.
/// Source: as above, `MinCandidateNodesAbsolute`.
pub const MIN_CANDIDATE_NODES_ABSOLUTE: usize = 100;

/// A node where the pod would fit after preemption.
#[derive(Clone, Debug)]
pub struct PreemptionCandidate {
    pub node: NodeId,
    /// The pods to evict, most important first.
    pub victims: Vec<Arc<PodInfo>>,
    /// The number of victims whose eviction violates a PodDisruptionBudget.
    pub violations: usize,
}

/// The number of candidates after which the search stops.
pub fn target_candidate_count(nodes: usize, percentage: usize, absolute: usize) -> usize {
    (nodes * percentage / 100).max(absolute).min(nodes)
}

/// Determines which pods may be preempted, and the order in which the scheduler tries to keep them on the
/// node.
///
/// Source: default_preemption.go, `IsEligiblePod`, `MoreImportantPod`.
pub struct VictimPolicy<E, O> {
    pub may_go: E,
    /// Sorts more important pods first.
    pub order: O,
}

/// Evaluates nodes, beginning at `start`, until there are `enough` candidates.
///
/// The search continues while all candidates violate a PodDisruptionBudget.
/// Source: preemption.go, `DryRunPreemption`.
pub fn find_candidates<E: Fn(&PodInfo) -> bool, O: Fn(&Pod, &Pod) -> Ordering>(
    (profile, pod): (&Profile, &PodInfo),
    snapshot: &mut Snapshot,
    (nodes, start, enough): (&[NodeId], usize, usize),
    budgets: &[&Arc<PodDisruptionBudget>],
    VictimPolicy { may_go, order }: &VictimPolicy<E, O>,
) -> Vec<PreemptionCandidate> {
    let mut found: Vec<PreemptionCandidate> = Vec::new();
    let Ok((states, only)) = profile.pre_filter(pod, snapshot) else { return found };
    let is_allowed = |node: &NodeId| only.as_ref().is_none_or(|(only, _)| only.contains(node));
    let (before, after) = nodes.split_at(start.min(nodes.len()));
    for node in after.iter().chain(before).filter(|node| is_allowed(node)) {
        if found.len() >= enough && found.iter().any(|candidate| candidate.violations == 0) {
            break;
        }
        let on_node = snapshot.node(*node).pods.iter().filter_map(|uid| snapshot.pod(*uid));
        let eligible =
            on_node.filter(|other| may_go(other) && !snapshot.is_assumed(other.pod.metadata.uid));
        let mut eligible: Vec<Arc<PodInfo>> = eligible.cloned().collect();
        if eligible.is_empty() {
            continue;
        }
        eligible.stable_sort_by(|first, other| order(&first.pod, &other.pod));
        let mut trial = if states.is_node_local() {
            PreemptionDryRun::Node(Box::new(snapshot.node(*node).clone()), &states)
        } else {
            PreemptionDryRun::Cluster(&mut *snapshot, *node)
        };
        // Keep at most `enough` candidates that violate a PodDisruptionBudget.
        let may_violate =
            found.iter().filter(|candidate| candidate.violations > 0).count() < enough;
        let tried = select_victims_on_node(
            profile,
            pod,
            &mut trial,
            *node,
            &eligible,
            budgets,
            may_violate,
        );
        let Some(mut candidate) = tried else { continue };
        candidate.victims.stable_sort_by(|first, other| order(&first.pod, &other.pod));
        found.push(candidate);
    }
    found
}

/// The state on which victim removal is simulated.
enum PreemptionDryRun<'t> {
    /// A copy of the node, if all filters are node-local. This is the common case and 100 times cheaper.
    Node(Box<NodeInfo>, &'t FilterStates),
    /// The full snapshot, if pods on other nodes matter.
    Cluster(&'t mut Snapshot, NodeId),
}

impl PreemptionDryRun<'_> {
    fn remove_pod(&mut self, other: &PodInfo) {
        match self {
            PreemptionDryRun::Node(node, _) => node.remove_pod(other),
            PreemptionDryRun::Cluster(snapshot, _) => {
                snapshot.remove_pod(other.pod.metadata.uid);
            }
        }
    }

    fn add_pod(&mut self, other: &Arc<PodInfo>) {
        match self {
            PreemptionDryRun::Node(node, _) => node.add_pod(other),
            PreemptionDryRun::Cluster(snapshot, _) => snapshot.restore_pod(Arc::clone(other)),
        }
    }

    fn can_fit_pod(&mut self, profile: &Profile, pod: &PodInfo) -> bool {
        match self {
            PreemptionDryRun::Node(node, states) => profile.filter(states, pod, node).is_ok(),
            PreemptionDryRun::Cluster(snapshot, node) => {
                pod_fits_node((profile, pod), snapshot, *node)
            }
        }
    }
}

/// Selects the pods to preempt on a node. It removes all eligible pods, then adds back those that still fit,
/// in order of importance and starting with pods protected by a PodDisruptionBudget. It gives up if a budget
/// would be violated, unless violations are allowed.
fn select_victims_on_node(
    profile: &Profile,
    pod: &PodInfo,
    trial: &mut PreemptionDryRun<'_>,
    node: NodeId,
    eligible: &[Arc<PodInfo>],
    budgets: &[&Arc<PodDisruptionBudget>],
    may_violate: bool,
) -> Option<PreemptionCandidate> {
    for other in eligible {
        trial.remove_pod(other);
    }
    let mut candidate = PreemptionCandidate { node, victims: Vec::new(), violations: 0 };
    let fits = trial.can_fit_pod(profile, pod);
    let (violating, free) = split_by_pdb_violation(eligible, budgets);
    let violating = violating.into_iter().map(|other| (other, 1));
    let mut removed = violating.chain(free.into_iter().map(|other| (other, 0)));
    let mut is_allowed = true;
    while is_allowed && let Some((other, violation)) = removed.next() {
        trial.add_pod(&other);
        if fits && !trial.can_fit_pod(profile, pod) {
            trial.remove_pod(&other);
            candidate.violations += violation;
            candidate.victims.push(other);
            is_allowed = may_violate || candidate.violations == 0;
        }
    }
    candidate.victims.iter().for_each(|victim| trial.add_pod(victim));
    removed.for_each(|(other, _)| trial.add_pod(&other));
    (is_allowed && fits && !candidate.victims.is_empty()).then_some(candidate)
}

/// Whether the pod currently passes all filters on the node.
pub(super) fn pod_fits_node(
    (profile, pod): (&Profile, &PodInfo),
    snapshot: &mut Snapshot,
    node: NodeId,
) -> bool {
    let Ok((states, only)) = profile.pre_filter(pod, snapshot) else { return false };
    only.is_none_or(|(only, _)| only.contains(&node))
        && profile.filter(&states, pod, snapshot.node(node)).is_ok()
}

/// Orders pods by descending priority, then oldest first.
///
/// Source: pkg/scheduler/util/utils.go, `MoreImportantPod`.
pub fn compare_by_importance(first: &Pod, other: &Pod) -> Ordering {
    let key = |pod: &Pod| (Reverse(pod.spec.priority), start_time_key(pod), pod.metadata.uid);
    key(first).cmp(&key(other))
}

/// A pod that has not started sorts as the youngest.
///
/// Source: pkg/scheduler/util/utils.go, `GetPodStartTime`.
fn start_time_key(pod: &Pod) -> (bool, Option<Time>) {
    let time = pod.status.start_time;
    (time.is_none(), time)
}

/// Returns the pods whose eviction violates a budget, and the rest.
///
/// Source: default_preemption.go, `filterPodsWithPDBViolation`.
fn split_by_pdb_violation(
    pods: &[Arc<PodInfo>],
    budgets: &[&Arc<PodDisruptionBudget>],
) -> (Vec<Arc<PodInfo>>, Vec<Arc<PodInfo>>) {
    let mut left: Vec<i32> =
        budgets.iter().map(|budget| budget.status.disruptions_allowed).collect();
    pods.iter().cloned().partition(|info| {
        let mut violates = false;
        for (budget, left) in budgets.iter().zip(&mut left) {
            let is_empty = budget.spec.selector.as_ref().is_none_or(|selector| selector.is_empty());
            let counted = || budget.status.disrupted_pods.contains_key(&info.pod.metadata.name);
            if !is_empty && budget.selects(&info.pod) && !counted() {
                *left -= 1;
                violates |= *left < 0;
            }
        }
        violates
    })
}

/// Picks by fewest PDB violations, then lowest victim priority, then fewest victims, then latest start time.
///
/// Source: preemption.go, `pickOneNodeForPreemption`.
pub fn select_best_candidate(candidates: Vec<PreemptionCandidate>) -> Option<PreemptionCandidate> {
    let cost = |candidate: &PreemptionCandidate| {
        let victims = &candidate.victims;
        let highest = victims.first().map(|victim| victim.pod.spec.priority);
        let sum: i64 = victims
            .iter()
            .map(|victim| i64::from(victim.pod.spec.priority) - i64::from(i32::MIN))
            .sum();
        let top = victims.iter().filter(|victim| Some(victim.pod.spec.priority) == highest);
        let earliest = top.map(|victim| start_time_key(&victim.pod)).min();
        (candidate.violations, highest, sum, victims.len(), Reverse(earliest))
    };
    candidates.into_iter().min_by_key(cost)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::api::Uid;
    use crate::kernel::SimTime;

    #[test]
    fn preemption_prefers_victims_that_have_not_started() {
        let pod = |uid: u64, start: Option<u64>| {
            let mut pod = Pod::default();
            pod.metadata.uid = Uid::new(uid);
            pod.status.start_time = start.map(|at| Time(SimTime::from_secs(at)));
            Arc::new(PodInfo::of(Arc::new(pod)))
        };
        let (waits, runs) = (pod(1, None), pod(2, Some(9)));
        assert_eq!(compare_by_importance(&waits.pod, &runs.pod), Ordering::Greater);
        let candidate = |node: u32, victim: &Arc<PodInfo>| PreemptionCandidate {
            node: NodeId(node),
            victims: vec![Arc::clone(victim)],
            violations: 0,
        };
        let chosen = select_best_candidate(vec![candidate(0, &runs), candidate(1, &waits)])
            .expect("a candidate");
        assert_eq!(chosen.node.index(), 1);
    }
}
