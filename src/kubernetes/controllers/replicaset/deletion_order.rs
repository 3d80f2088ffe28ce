//! Ranks pods for deletion when a ReplicaSet scales down, least valuable first.
//!
//! Source: kubernetes/kubernetes:pkg/controller/controller_utils.go (`ActivePodsWithRanks`) and
//! pkg/controller/replicaset/replica_set.go (`getPodsToDelete`).

use std::cmp::{Ordering, Reverse};
use std::collections::BinaryHeap;
use std::sync::Arc;

use crate::api::pod::RestartPolicy;
use crate::api::well_known_constants::READY;
use crate::api::{Pod, PodPhase, Str, Time};
use crate::kernel::OrderedMap;

#[doc(hidden)]
pub use crate::aliases::replicaset_deletion_order::*;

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
        let ((a, rank_a), (b, rank_b)) = (a, b);
        let both_ready = a.is_ready() && b.is_ready();
        let cost = |pod| if self.deletion_cost { deletion_cost(pod) } else { 0 };
        is_assigned_to_node(a)
            .cmp(&is_assigned_to_node(b))
            .then_with(|| phase_order(a).cmp(&phase_order(b)))
            .then_with(|| a.is_ready().cmp(&b.is_ready()))
            .then_with(|| cost(a).cmp(&cost(b)))
            .then_with(|| rank_b.cmp(rank_a))
            .then_with(|| match both_ready {
                true => self.compare_newest_first((a, ready_time(a)), (b, ready_time(b))),
                false => Ordering::Equal,
            })
            .then_with(|| Reverse(max_restarts(a)).cmp(&Reverse(max_restarts(b))))
            .then_with(|| {
                let created = |pod: &Pod| pod.metadata.creation_timestamp;
                self.compare_newest_first((a, created(a)), (b, created(b)))
            })
    }

    /// Orders two pods by timestamp, newest first. A pod without a timestamp sorts before all others, and
    /// pods in the same age bucket are ordered by UID.
    fn compare_newest_first(&self, a: (&Pod, Option<Time>), b: (&Pod, Option<Time>)) -> Ordering {
        match (a.1, b.1) {
            (Some(time_a), Some(time_b)) if time_a == time_b => Ordering::Equal,
            (Some(time_a), Some(time_b)) if !self.logarithmic => time_b.cmp(&time_a),
            (Some(time_a), Some(time_b)) => self
                .age_bucket(time_a)
                .cmp(&self.age_bucket(time_b))
                .then_with(|| a.0.metadata.uid.cmp(&b.0.metadata.uid)),
            (time_a, time_b) => time_a.is_some().cmp(&time_b.is_some()),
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
    if count >= pods.len() {
        return pods.to_vec();
    }
    let mut on_node: OrderedMap<&Str, usize> = OrderedMap::new();
    for pod in related.filter(|pod| is_active(pod)) {
        *on_node.entry(&pod.spec.node_name).or_default() += 1;
    }
    let rank = |pod: &Arc<Pod>| on_node.get(&pod.spec.node_name).copied().unwrap_or(0);
    let candidate = |pod: &Arc<Pod>| DeletionCandidate { pod: (pod.clone(), rank(pod)), ranking };
    let mut heap: BinaryHeap<DeletionCandidate> = pods.iter().map(candidate).collect();
    std::iter::from_fn(|| heap.pop()).take(count).map(|first| first.pod.0).collect()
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
