//! Ranks pods for deletion when a ReplicaSet scales down, least valuable first.
//!
//! Source: kubernetes/kubernetes:pkg/controller/controller_utils.go (`ActivePodsWithRanks`) and
//! pkg/controller/replicaset/replica_set.go (`getPodsToDelete`).

use std::cmp::Ordering;
use std::collections::BinaryHeap;
use std::mem::discriminant;
use std::sync::Arc;

use crate::api::pod::RestartPolicy;
use crate::api::well_known_constants::READY;
use crate::api::{Pod, PodPhase, Str, Time};
use crate::kernel::OrderedMap;
use crate::wire::decision_reasons::{DeletionCriterion, DeletionRanking};

/// Pods with a higher cost are deleted later. A missing or invalid value counts as 0.
pub const ANNOTATION_DELETION_COST: Str =
    arcstr::literal!("controller.kubernetes.io/pod-deletion-cost");

/// The current time and the feature gates that determine the deletion order.
#[derive(Clone, Copy, Debug)]
pub struct DeletionOrder {
    pub now: Time,
    /// Feature gate PodDeletionCost (on since 1.22): whether the annotation is honored.
    pub deletion_cost: bool,
    /// Feature gate LogarithmicScaleDown (on since 1.22): whether ages are compared in power-of-two buckets,
    /// so that similar ages tie.
    pub logarithmic: bool,
}

/// A pod with its rank: how many related pods run on its node.
pub type RankedPod = (Arc<Pod>, usize);

type Difference = (Ordering, DeletionCriterion);

fn differ<T: Ord + Copy>(a: T, b: T, criterion: DeletionCriterion) -> Option<Difference> {
    (a != b).then(|| (a.cmp(&b), criterion))
}

impl DeletionOrder {
    /// Creates the pod deletion order for the time `now`, using the default feature gates.
    pub const fn at(now: Time) -> Self {
        DeletionOrder { now, deletion_cost: true, logarithmic: true }
    }

    /// `Less` if `a` should be deleted before `b`.
    ///
    /// Criteria in order: unscheduled; Pending, Unknown, then Running; not ready; lower deletion cost; more
    /// related pods on the node; more recently ready; more restarts; newer.
    pub fn compare(&self, a: &RankedPod, b: &RankedPod) -> Ordering {
        self.first_difference(a, b).map_or(Ordering::Equal, |(ordering, _)| ordering)
    }

    /// The order of two pods, with the criterion that decides it. `None` for a tie.
    fn first_difference(&self, a: &RankedPod, b: &RankedPod) -> Option<Difference> {
        let ((a, rank_a), (b, rank_b)) = (a, b);
        let cost = |pod| if self.deletion_cost { deletion_cost(pod) } else { 0 };
        let created = |pod: &Pod| pod.metadata.creation_timestamp;
        differ(is_assigned_to_node(a), is_assigned_to_node(b), DeletionCriterion::Unscheduled)
            .or_else(|| differ(phase_order(a), phase_order(b), DeletionCriterion::Phase))
            .or_else(|| differ(a.is_ready(), b.is_ready(), DeletionCriterion::Unready))
            .or_else(|| {
                let (a, b) = (cost(a), cost(b));
                differ(a, b, DeletionCriterion::DeletionCost(a, b))
            })
            .or_else(|| differ(rank_b, rank_a, DeletionCriterion::PodsOnNode(*rank_a, *rank_b)))
            .or_else(|| {
                let by_time = || self.newest_first(a, b, ready_time, DeletionCriterion::ReadyTime);
                a.is_ready().then(by_time)?
            })
            .or_else(|| differ(max_restarts(b), max_restarts(a), DeletionCriterion::Restarts))
            .or_else(|| self.newest_first(a, b, created, DeletionCriterion::CreationTime))
    }

    /// Orders two pods by timestamp, newest first. A pod without a timestamp sorts before all others, and
    /// pods in the same age bucket are ordered by UID.
    fn newest_first(
        &self,
        a: &Pod,
        b: &Pod,
        time: fn(&Pod) -> Option<Time>,
        criterion: DeletionCriterion,
    ) -> Option<Difference> {
        match (time(a), time(b)) {
            (Some(time_a), Some(time_b)) if time_a == time_b => None,
            (Some(time_a), Some(time_b)) if !self.logarithmic => differ(time_b, time_a, criterion),
            (Some(time_a), Some(time_b)) => {
                differ(self.age_bucket(time_a), self.age_bucket(time_b), criterion).or_else(|| {
                    differ(a.metadata.uid, b.metadata.uid, DeletionCriterion::SimilarAge)
                })
            }
            (time_a, time_b) => differ(time_a.is_some(), time_b.is_some(), criterion),
        }
    }

    /// The integer log2 of the age in nanoseconds, or `None` for zero.
    fn age_bucket(&self, since: Time) -> Option<u32> {
        self.now.0.since(since.0).as_nanos().checked_ilog2()
    }
}

fn is_assigned_to_node(pod: &Pod) -> bool {
    !pod.spec.node_name.is_empty()
}

fn phase_order(pod: &Pod) -> u8 {
    match pod.status.phase {
        PodPhase::Pending | PodPhase::Succeeded | PodPhase::Failed => 0,
        PodPhase::Unknown => 1,
        PodPhase::Running => 2,
    }
}

/// The annotation's value, or 0 if it is missing or not an `i32`.
pub fn deletion_cost(pod: &Pod) -> i32 {
    let text = pod.metadata.annotations.get(&ANNOTATION_DELETION_COST);
    // Like upstream, reject "+1" and "01".
    let is_canonical =
        |text: &&Str| *text == "0" || text.starts_with(|c| matches!(c, '-' | '1'..='9'));
    text.filter(is_canonical).and_then(|text| text.parse().ok()).unwrap_or(0)
}

/// The last transition time of the Ready condition.
fn ready_time(pod: &Pod) -> Option<Time> {
    pod.status.conditions.get(&READY).and_then(|ready| ready.last_transition_time)
}

/// Returns the highest restart count of the pod's regular containers and the highest restart count of its
/// sidecars.
fn max_restarts(pod: &Pod) -> (i32, i32) {
    let container_max =
        pod.status.container_statuses.iter().map(|status| status.restart_count).max();
    let is_sidecar = |name: &Str| {
        pod.spec.init_containers.iter().any(|container| {
            container.name == *name && container.restart_policy == Some(RestartPolicy::Always)
        })
    };
    let sidecar_max = pod
        .status
        .init_container_statuses
        .iter()
        .filter(|status| is_sidecar(&status.name))
        .map(|status| status.restart_count)
        .max();
    (container_max.unwrap_or(0), sidecar_max.unwrap_or(0))
}

/// The first `count` pods in deletion order. `related` holds the pods of all ReplicaSets with the same owner;
/// nodes with many of them are preferred.
pub fn pods_to_delete<'a>(
    pods: &[Arc<Pod>],
    related: impl Iterator<Item = &'a Arc<Pod>>,
    count: usize,
    ranking: DeletionOrder,
) -> Vec<Arc<Pod>> {
    rank_pods_to_delete(pods, related, count, ranking).0
}

/// Like [`pods_to_delete`], but also returns the deciding criteria (`None` if all pods are deleted).
pub(super) fn rank_pods_to_delete<'a>(
    pods: &[Arc<Pod>],
    related: impl Iterator<Item = &'a Arc<Pod>>,
    count: usize,
    ranking: DeletionOrder,
) -> (Vec<Arc<Pod>>, Option<Vec<DeletionRanking>>) {
    if count >= pods.len() {
        return (pods.to_vec(), None);
    }
    let mut on_node: OrderedMap<&Str, usize> = OrderedMap::new();
    for pod in related.filter(|pod| is_active(pod)) {
        *on_node.entry(&pod.spec.node_name).or_default() += 1;
    }
    let rank = |pod: &Arc<Pod>| on_node.get(&pod.spec.node_name).copied().unwrap_or(0);
    let candidate = |pod: &Arc<Pod>| DeletionCandidate { pod: (pod.clone(), rank(pod)), ranking };
    let mut heap: BinaryHeap<DeletionCandidate> = pods.iter().map(candidate).collect();
    let chosen: Vec<RankedPod> =
        std::iter::from_fn(|| heap.pop()).take(count).map(|first| first.pod).collect();
    let criterion = |pod: &RankedPod, kept: &DeletionCandidate| {
        // The comparison is not transitive, so a kept pod can rank before a deleted one. Report that as a
        // tie.
        let difference = ranking.first_difference(pod, &kept.pod);
        let difference = difference.filter(|(order, _)| order.is_lt());
        difference.map_or(DeletionCriterion::Tie, |(_, criterion)| criterion)
    };
    let reasons = heap.peek().zip(heap.iter().min()).map(|(next, last)| {
        let [mut far, mut near] = [last, next]
            .map(|kept| DeletionRanking { kept: kept.pod.0.metadata.key(), deleted: Vec::new() });
        for pod in &chosen {
            let (to_last, to_next) = (criterion(pod, last), criterion(pod, next));
            if discriminant(&to_last) != discriminant(&to_next) {
                far.deleted.push((pod.0.metadata.key(), to_last));
            }
            near.deleted.push((pod.0.metadata.key(), to_next));
        }
        vec![far, near]
    });
    (chosen.into_iter().map(|(pod, _)| pod).collect(), reasons)
}

/// A pod in the max-heap of deletion candidates. The pod that compares greatest is deleted first.
///
/// Upstream's comparison is not transitive for pods of similar age (equal times fall through to restarts,
/// others to the UID). Go's sort and a heap tolerate that, but `sort_by` may panic.
struct DeletionCandidate {
    pod: RankedPod,
    ranking: DeletionOrder,
}

impl Ord for DeletionCandidate {
    fn cmp(&self, other: &Self) -> Ordering {
        self.ranking.compare(&other.pod, &self.pod)
    }
}

impl PartialOrd for DeletionCandidate {
    fn partial_cmp(&self, other: &Self) -> Option<Ordering> {
        Some(self.cmp(other))
    }
}

impl PartialEq for DeletionCandidate {
    fn eq(&self, other: &Self) -> bool {
        self.cmp(other).is_eq()
    }
}

impl Eq for DeletionCandidate {}

/// Whether the pod is neither terminated nor terminating.
pub fn is_active(pod: &Pod) -> bool {
    !pod.is_terminal() && !pod.metadata.is_terminating()
}
