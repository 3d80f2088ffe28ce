//! ReplicaSet status: pod counts and the condition ReplicaFailure.
//!
//! Source: kubernetes/kubernetes:pkg/controller/replicaset/replica_set_utils.go.

use std::sync::Arc;

use crate::api::deployment::ReplicaSetStatus;
use crate::api::well_known_constants::{READY, REPLICA_FAILURE};
use crate::api::{Condition, Pod, ReplicaSet, Str, Time};
use crate::kernel::Span;

use super::super::pod_counts_by_owner::{Class, tells_apart};

/// Whether a ready pod has been so for `min_ready_seconds`.
#[must_use]
pub fn is_available(pod: &Pod, min_ready_seconds: i32, now: Time) -> bool {
    available_in(pod, min_ready_seconds, now) == Some(Span::ZERO)
}

/// When a ready pod becomes available; none when it is not ready.
#[must_use]
pub fn available_in(pod: &Pod, min_ready_seconds: i32, now: Time) -> Option<Span> {
    if !pod.is_ready() {
        return None;
    }
    let least = Span::secs(u64::try_from(min_ready_seconds).unwrap_or(0));
    if least.is_zero() {
        return Some(Span::ZERO);
    }
    let since = pod.status.conditions.get(&READY)?.last_transition_time?;
    // A pod of a dump became ready before the run, at a time that the clock cannot express.
    Some(if since.is_past() { Span::ZERO } else { least.saturating_sub(now.0.since(since.0)) })
}

/// What is counted of the active pods of a ReplicaSet.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Counts {
    /// All of them.
    pub replicas: i32,
    /// Those with every label of the template.
    pub fully_labeled: i32,
    /// Those that are ready.
    pub ready: i32,
    /// Those that have been ready long enough.
    pub available: i32,
}

impl Counts {
    /// Counts the pods.
    #[must_use]
    pub fn of(rs: &ReplicaSet, active: &[Arc<Pod>], now: Time) -> Counts {
        let (labels, least) = (&rs.spec.template.metadata.labels, rs.spec.min_ready_seconds);
        let mut counts = Counts::default();
        for pod in active {
            let ready = pod.is_ready();
            let available = ready && (least <= 0 || is_available(pod, least, now));
            counts.replicas += 1;
            counts.fully_labeled += i32::from(pod.metadata.labels.contains_all(labels));
            counts.ready += i32::from(ready);
            counts.available += i32::from(available);
        }
        counts
    }

    /// The same from the counts that the caches keep, if these can tell: every pod is selected,
    /// and a ready one is available at once.
    #[must_use]
    pub fn kept(rs: &ReplicaSet, classes: &[Class]) -> Option<Counts> {
        let (labels, selector) = (&rs.spec.template.metadata.labels, &rs.spec.selector);
        if rs.spec.min_ready_seconds > 0 || tells_apart(labels) || tells_apart(selector) {
            return None;
        }
        let mut counts = Counts::default();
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

/// The status that follows. `failure` is what went wrong with making or deleting pods.
#[must_use]
pub fn calculate(
    rs: &ReplicaSet,
    counts: Counts,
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

/// Reason: pods could not be made.
pub const FAILED_CREATE: Str = arcstr::literal!("FailedCreate");
/// Reason: pods could not be deleted.
pub const FAILED_DELETE: Str = arcstr::literal!("FailedDelete");
