//! ReplicaSet status: pod counts and the condition ReplicaFailure.
//!
//! Source: kubernetes/kubernetes:pkg/controller/replicaset/replica_set_utils.go.

use std::sync::Arc;

use crate::api::deployment::ReplicaSetStatus;
use crate::api::well_known_constants::{READY, REPLICA_FAILURE};
use crate::api::{Condition, Pod, ReplicaSet, Str, Time};
use crate::kernel::Span;

use super::super::pod_counts_by_owner::{PodGroupCounts, uses_per_pod_labels};

/// Whether the pod has been ready for `min_ready_seconds`.
pub fn is_available(pod: &Pod, min_ready_seconds: i32, now: Time) -> bool {
    time_until_available(pod, min_ready_seconds, now) == Some(Span::ZERO)
}

/// The time until the pod becomes available, or `None` if it is not ready.
pub fn time_until_available(pod: &Pod, min_ready_seconds: i32, now: Time) -> Option<Span> {
    if !pod.is_ready() {
        return None;
    }
    let min_ready = Span::secs(u64::try_from(min_ready_seconds).unwrap_or(0));
    if min_ready.is_zero() {
        return Some(Span::ZERO);
    }
    let since = pod.status.conditions.get(&READY)?.last_transition_time?;
    // A pod imported from a dump became ready before the simulated clock started.
    Some(if since.is_past() { Span::ZERO } else { min_ready.saturating_sub(now.0.since(since.0)) })
}

/// Counts of a ReplicaSet's active pods.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct ReplicaCounts {
    /// All active pods.
    pub replicas: i32,
    /// Pods with every label of the template.
    pub fully_labeled: i32,
    pub ready: i32,
    /// Pods that have been ready for `minReadySeconds`.
    pub available: i32,
}

impl ReplicaCounts {
    /// Counts the pods.
    pub fn of(rs: &ReplicaSet, active: &[Arc<Pod>], now: Time) -> ReplicaCounts {
        let (labels, min_ready) = (&rs.spec.template.metadata.labels, rs.spec.min_ready_seconds);
        let mut counts = ReplicaCounts::default();
        for pod in active {
            let ready = pod.is_ready();
            let available = ready && (min_ready <= 0 || is_available(pod, min_ready, now));
            counts.replicas += 1;
            counts.fully_labeled += i32::from(pod.metadata.labels.contains_all(labels));
            counts.ready += i32::from(ready);
            counts.available += i32::from(available);
        }
        counts
    }

    /// Derives the counts from the cache index. Requires that all pods match the selector and
    /// `minReadySeconds` is zero.
    pub fn kept(rs: &ReplicaSet, classes: &[PodGroupCounts]) -> Option<ReplicaCounts> {
        let (labels, selector) = (&rs.spec.template.metadata.labels, &rs.spec.selector);
        if rs.spec.min_ready_seconds > 0
            || uses_per_pod_labels(labels)
            || uses_per_pod_labels(selector)
        {
            return None;
        }
        let mut counts = ReplicaCounts::default();
        for class in classes {
            if !selector.matches(&class.labels) {
                return None;
            }
            let fully_labeled = class.labels.contains_all(labels);
            counts.replicas += class.active;
            counts.fully_labeled += if fully_labeled { class.active } else { 0 };
            counts.ready += class.ready;
            counts.available += class.ready;
        }
        Some(counts)
    }
}

/// Computes the status. `failure` is the error from creating or deleting pods.
pub fn calculate_status(
    rs: &ReplicaSet,
    counts: ReplicaCounts,
    failure: Option<Str>,
    now: Time,
) -> ReplicaSetStatus {
    let mut status = ReplicaSetStatus {
        replicas: counts.replicas,
        fully_labeled_replicas: counts.fully_labeled,
        ready_replicas: counts.ready,
        available_replicas: counts.available,
        observed_generation: rs.metadata.generation,
        conditions: rs.status.conditions.clone(),
    };
    match failure {
        None => {
            status.conditions.remove(&REPLICA_FAILURE);
        }
        Some(_) if status.conditions.get(&REPLICA_FAILURE).is_some() => {}
        Some(message) => {
            let too_few = status.replicas < rs.spec.replicas;
            let reason = if too_few { FAILED_CREATE } else { FAILED_DELETE };
            let condition = Condition::new(REPLICA_FAILURE, true, reason, message);
            status.conditions.set(condition, now);
        }
    }
    status
}

/// The reason that is reported when pods could not be created.
pub const FAILED_CREATE: Str = arcstr::literal!("FailedCreate");
/// The reason that is reported when pods could not be deleted.
pub const FAILED_DELETE: Str = arcstr::literal!("FailedDelete");
