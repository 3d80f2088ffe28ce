//! DefaultPreemption: selects the lower-priority victims that make a pod fit, and the node where
//! that is least disruptive.
//!
//! Nothing is changed in here: every node is tried out on a copy, or put back as it was.
//!
//! Source: kubernetes/kubernetes:pkg/scheduler/framework/plugins/defaultpreemption/
//! default_preemption.go, pkg/scheduler/framework/preemption/preemption.go.

use std::cmp::{Ordering, Reverse};
use std::sync::Arc;

use crate::api::{Pod, PodDisruptionBudget, Time};

use super::cluster_snapshot::Snapshot;
use super::framework::{FilterStates, Profile};
use super::node_info::{NodeId, NodeInfo, PodInfo};

/// At least this part of the nodes is tried out [%].
/// Source: pkg/scheduler/apis/config/v1/defaults.go, `MinCandidateNodesPercentage`.
pub const MIN_CANDIDATE_NODES_PERCENTAGE: usize = 10;
/// At least so many nodes are tried out.
/// Source: as above, `MinCandidateNodesAbsolute`.
pub const MIN_CANDIDATE_NODES_ABSOLUTE: usize = 100;

/// A node that would have a place.
#[derive(Clone, Debug)]
pub struct Candidate {
    /// Which node.
    pub node: NodeId,
    /// Who must go, the most important first.
    pub victims: Vec<Arc<PodInfo>>,
    /// How many of them their disruption budgets would hold.
    pub violations: usize,
}

/// After how many candidates the search ends.
#[must_use]
pub fn candidates_to_find(nodes: usize, percentage: usize, absolute: usize) -> usize {
    (nodes * percentage / 100).max(absolute).min(nodes)
}

/// Who may be a victim, and in which order they are spared.
///
/// Source: default_preemption.go, `IsEligiblePod`, `MoreImportantPod`.
pub struct Rules<E, O> {
    /// Who may be a victim at all.
    pub may_go: E,
    /// Of two pods, the more important one comes first.
    pub order: O,
}

/// Tries out nodes, from the one at `start`, until there are `enough` candidates.
///
/// While each of them would overdraw a budget the search goes on, for one that does not.
/// Source: preemption.go, `DryRunPreemption`.
pub fn candidates<E: Fn(&PodInfo) -> bool, O: Fn(&Pod, &Pod) -> Ordering>(
    (profile, pod): (&Profile, &PodInfo),
    snapshot: &mut Snapshot,
    (nodes, start, enough): (&[NodeId], usize, usize),
    budgets: &[&Arc<PodDisruptionBudget>],
    Rules { may_go, order }: &Rules<E, O>,
) -> Vec<Candidate> {
    let mut found: Vec<Candidate> = Vec::new();
    let Ok((states, only)) = profile.pre_filter(pod, snapshot) else { return found };
    let comes_into_question =
        |node: &NodeId| only.as_ref().is_none_or(|(only, _)| only.contains(node));
    let (before, after) = nodes.split_at(start.min(nodes.len()));
    for node in after.iter().chain(before).filter(|node| comes_into_question(node)) {
        if found.len() >= enough && found.iter().any(|it| it.violations == 0) {
            break;
        }
        let on_node = snapshot.node(*node).pods.iter().filter_map(|uid| snapshot.pod(*uid));
        let chosen =
            on_node.filter(|other| may_go(other) && !snapshot.is_assumed(other.pod.metadata.uid));
        let mut chosen: Vec<Arc<PodInfo>> = chosen.cloned().collect();
        if chosen.is_empty() {
            continue;
        }
        chosen.sort_by(|one, other| order(&one.pod, &other.pod));
        let mut trial = if states.stay_on_the_node() {
            Trial::Node(Box::new(snapshot.node(*node).clone()), &states)
        } else {
            Trial::Cluster(&mut *snapshot, *node)
        };
        // Of those that overdraw a budget, no more than enough are kept.
        let may_overdraw = found.iter().filter(|it| it.violations > 0).count() < enough;
        let budgets = (budgets, may_overdraw);
        let tried = try_out((profile, pod), &mut trial, *node, &chosen, budgets);
        let Some(mut candidate) = tried else { continue };
        candidate.victims.sort_by(|one, other| order(&one.pod, &other.pod));
        found.push(candidate);
    }
    found
}

/// Where it is tried out who must go.
enum Trial<'t> {
    /// On a copy of the node: to this pod nothing else matters. That is nearly every pod, and it
    /// costs a hundredth of the other way.
    Node(Box<NodeInfo>, &'t FilterStates),
    /// In the picture of the whole cluster: the pod's neighbours count.
    Cluster(&'t mut Snapshot, NodeId),
}

impl Trial<'_> {
    fn take_off(&mut self, other: &PodInfo) {
        match self {
            Trial::Node(node, _) => node.remove_pod(other),
            Trial::Cluster(snapshot, _) => drop(snapshot.remove_pod(other.pod.metadata.uid)),
        }
    }

    fn put_back(&mut self, other: &Arc<PodInfo>) {
        match self {
            Trial::Node(node, _) => node.add_pod(other),
            Trial::Cluster(snapshot, _) => snapshot.put_back(Arc::clone(other)),
        }
    }

    fn fits(&mut self, (profile, pod): (&Profile, &PodInfo)) -> bool {
        match self {
            Trial::Node(node, states) => profile.filter(states, pod, node).is_ok(),
            Trial::Cluster(snapshot, node) => fits((profile, pod), snapshot, *node),
        }
    }
}

/// Takes everybody off a node who may go, and lets back whoever has room beside the pod: first those
/// whom a budget holds, the more important ones before the others. It gives up when a budget would be
/// overdrawn that may not be.
fn try_out(
    pod: (&Profile, &PodInfo),
    trial: &mut Trial<'_>,
    node: NodeId,
    chosen: &[Arc<PodInfo>],
    (budgets, may_overdraw): (&[&Arc<PodDisruptionBudget>], bool),
) -> Option<Candidate> {
    for other in chosen {
        trial.take_off(other);
    }
    let mut candidate = Candidate { node, victims: Vec::new(), violations: 0 };
    let fits = trial.fits(pod);
    let (held, free) = by_budget(chosen, budgets);
    let held = held.into_iter().map(|other| (other, 1));
    let mut away = held.chain(free.into_iter().map(|other| (other, 0)));
    let mut is_allowed = true;
    while is_allowed && let Some((other, violation)) = away.next() {
        trial.put_back(&other);
        if fits && !trial.fits(pod) {
            trial.take_off(&other);
            candidate.violations += violation;
            candidate.victims.push(other);
            is_allowed = may_overdraw || candidate.violations == 0;
        }
    }
    candidate.victims.iter().for_each(|victim| trial.put_back(victim));
    away.for_each(|(other, _)| trial.put_back(&other));
    (is_allowed && fits && !candidate.victims.is_empty()).then_some(candidate)
}

/// Whether the pod has a place on the node as things stand.
pub(super) fn fits(
    (profile, pod): (&Profile, &PodInfo),
    snapshot: &mut Snapshot,
    node: NodeId,
) -> bool {
    let Ok((states, only)) = profile.pre_filter(pod, snapshot) else { return false };
    only.is_none_or(|(only, _)| only.contains(&node))
        && profile.filter(&states, pod, snapshot.node(node)).is_ok()
}

/// The more important pod comes first: by priority, then by age.
///
/// Source: pkg/scheduler/util/utils.go, `MoreImportantPod`.
#[must_use]
pub fn by_importance(one: &Pod, other: &Pod) -> Ordering {
    let key = |pod: &Pod| (Reverse(pod.spec.priority), start(pod), pod.metadata.uid);
    key(one).cmp(&key(other))
}

/// Since when the pod runs. One that does not run yet counts as if it started now: as the youngest.
///
/// Source: pkg/scheduler/util/utils.go, `GetPodStartTime`.
fn start(pod: &Pod) -> (bool, Option<Time>) {
    let time = pod.status.start_time;
    (time.is_none(), time)
}

/// Those whose disruption budgets would be overdrawn, and the others.
///
/// Source: default_preemption.go, `filterPodsWithPDBViolation`.
fn by_budget(
    pods: &[Arc<PodInfo>],
    budgets: &[&Arc<PodDisruptionBudget>],
) -> (Vec<Arc<PodInfo>>, Vec<Arc<PodInfo>>) {
    let mut left: Vec<i32> = budgets.iter().map(|own| own.status.disruptions_allowed).collect();
    pods.iter().cloned().partition(|info| {
        let mut is_held = false;
        for (budget, left) in budgets.iter().zip(&mut left) {
            let is_empty = budget.spec.selector.as_ref().is_none_or(|own| own.is_empty());
            let counted = || budget.status.disrupted_pods.contains_key(&info.pod.metadata.name);
            if !is_empty && budget.selects(&info.pod) && !counted() {
                *left -= 1;
                is_held |= *left < 0;
            }
        }
        is_held
    })
}

/// The candidate that harms least: fewest budgets overdrawn, then the least important victims, then
/// the fewest, then those that have run for the shortest time.
///
/// Source: preemption.go, `pickOneNodeForPreemption`.
#[must_use]
pub fn best(candidates: Vec<Candidate>) -> Option<Candidate> {
    let harm = |candidate: &Candidate| {
        let victims = &candidate.victims;
        let highest = victims.first().map(|victim| victim.pod.spec.priority);
        let sum: i64 =
            victims.iter().map(|it| i64::from(it.pod.spec.priority) - i64::from(i32::MIN)).sum();
        let top = victims.iter().filter(|it| Some(it.pod.spec.priority) == highest);
        let earliest = top.map(|victim| start(&victim.pod)).min();
        (candidate.violations, highest, sum, victims.len(), Reverse(earliest))
    };
    candidates.into_iter().min_by_key(harm)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::api::Uid;
    use crate::kernel::SimTime;

    #[test]
    fn who_has_not_started_yet_is_the_youngest() {
        let pod = |uid: u64, start: Option<u64>| {
            let mut pod = Pod::default();
            pod.metadata.uid = Uid::new(uid);
            pod.status.start_time = start.map(|at| Time(SimTime::from_secs(at)));
            Arc::new(PodInfo::of(Arc::new(pod)))
        };
        let (waits, runs) = (pod(1, None), pod(2, Some(9)));
        assert_eq!(by_importance(&waits.pod, &runs.pod), Ordering::Greater);
        let on = |node: u32, victim: &Arc<PodInfo>| Candidate {
            node: NodeId(node),
            victims: vec![Arc::clone(victim)],
            violations: 0,
        };
        let chosen = best(vec![on(0, &runs), on(1, &waits)]).expect("a candidate");
        assert_eq!(chosen.node.index(), 1);
    }
}
