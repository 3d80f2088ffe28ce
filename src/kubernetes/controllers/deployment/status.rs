//! Deployment status: counts over its ReplicaSets, and the conditions Available, Progressing and
//! ReplicaFailure with Kubernetes' reasons and messages.
//!
//! Source: kubernetes/kubernetes:pkg/controller/deployment/{sync,progress}.go and
//! util/deployment_util.go.

use std::sync::Arc;

use crate::api::deployment::DeploymentStatus;
use crate::api::well_known_constants::{AVAILABLE, PROGRESSING, REPLICA_FAILURE};
use crate::api::{Condition, ConditionStatus, Conditions, Deployment, ReplicaSet, Str, Time};
use crate::kernel::Span;

use super::replica_counts::{
    actual_replica_count, available_replica_count, max_unavailable, ready_replica_count,
    replica_count,
};

/// Reasons for Deployment conditions.
pub mod reason {
    use crate::api::Str;

    /// A new ReplicaSet was created.
    pub const NEW_REPLICA_SET: Str = arcstr::literal!("NewReplicaSetCreated");
    /// A ReplicaSet for the template already exists.
    pub const FOUND_NEW_REPLICA_SET: Str = arcstr::literal!("FoundNewReplicaSet");
    /// The rollout is progressing.
    pub const REPLICA_SET_UPDATED: Str = arcstr::literal!("ReplicaSetUpdated");
    /// The rollout is complete.
    pub const NEW_REPLICA_SET_AVAILABLE: Str = arcstr::literal!("NewReplicaSetAvailable");
    /// Creating the new ReplicaSet failed.
    pub const FAILED_CREATE: Str = arcstr::literal!("ReplicaSetCreateError");
    pub const TIMED_OUT: Str = arcstr::literal!("ProgressDeadlineExceeded");
    pub const PAUSED: Str = arcstr::literal!("DeploymentPaused");
    pub const RESUMED: Str = arcstr::literal!("DeploymentResumed");
    pub const MINIMUM_AVAILABLE: Str = arcstr::literal!("MinimumReplicasAvailable");
    pub const MINIMUM_UNAVAILABLE: Str = arcstr::literal!("MinimumReplicasUnavailable");
}

pub fn new_condition(
    kind: Str,
    status: ConditionStatus,
    (reason, message): (Str, Str),
    now: Time,
) -> Condition {
    let times = (Some(now), Some(now));
    let mut condition = Condition::new(kind, status, reason, message);
    (condition.last_transition_time, condition.last_heartbeat_time) = times;
    condition
}

/// Sets `condition`. If the status and reason are unchanged, the existing message and update time are kept.
pub fn set_condition(conditions: &mut Conditions, mut condition: Condition) {
    let existing =
        conditions.get(&condition.kind).filter(|existing| existing.status == condition.status);
    if let Some(existing) = existing {
        if existing.reason == condition.reason {
            return;
        }
        condition.last_transition_time = existing.last_transition_time;
    }
    conditions.remove(&condition.kind);
    conditions.0.push(condition);
}

/// Whether the Deployment has a progress deadline. `i32::MAX` disables it.
pub fn has_progress_deadline(deployment: &Deployment) -> bool {
    deployment.spec.progress_deadline_seconds != i32::MAX
}

/// Computes the counts and the Available condition, and keeps the other conditions.
pub fn calculate_status(
    deployment: &Deployment,
    sets: &[Arc<ReplicaSet>],
    new_rs: Option<&Arc<ReplicaSet>>,
    now: Time,
) -> DeploymentStatus {
    let available = available_replica_count(sets);
    let mut status = DeploymentStatus {
        observed_generation: deployment.metadata.generation,
        replicas: actual_replica_count(sets),
        updated_replicas: new_rs.map_or(0, |rs| rs.status.replicas),
        ready_replicas: ready_replica_count(sets),
        available_replicas: available,
        unavailable_replicas: (replica_count(sets) - available).max(0),
        conditions: deployment.status.conditions.clone(),
        collision_count: deployment.status.collision_count,
    };
    let enough = available >= deployment.spec.replicas - max_unavailable(deployment);
    let reason_and_message = if enough {
        let message = arcstr::literal!("Deployment has minimum availability.");
        (reason::MINIMUM_AVAILABLE, message)
    } else {
        let message = arcstr::literal!("Deployment does not have minimum availability.");
        (reason::MINIMUM_UNAVAILABLE, message)
    };
    set_condition(
        &mut status.conditions,
        new_condition(AVAILABLE, enough.into(), reason_and_message, now),
    );
    status
}

/// The result of [`calculate_status`] plus the Progressing and ReplicaFailure conditions.
pub fn rollout_status(
    deployment: &Deployment,
    sets: &[Arc<ReplicaSet>],
    new_rs: Option<&Arc<ReplicaSet>>,
    now: Time,
) -> DeploymentStatus {
    let mut status = calculate_status(deployment, sets, new_rs, now);
    let current = deployment.status.conditions.get(&PROGRESSING);
    let completed_before = status.replicas == status.updated_replicas
        && current.is_some_and(|existing| existing.reason == reason::NEW_REPLICA_SET_AVAILABLE);
    if !has_progress_deadline(deployment) {
        status.conditions.remove(&PROGRESSING);
    } else if !completed_before
        && let Some(progress) = progressing_condition(deployment, &status, new_rs, now)
    {
        if progress.reason == reason::REPLICA_SET_UPDATED {
            // Replace the condition even if it is unchanged, because the deadline is measured from its
            // update time.
            replace_progressing_condition(&mut status.conditions, progress, current);
        } else {
            set_condition(&mut status.conditions, progress);
        }
    }
    match replica_failure_condition(sets, new_rs) {
        Some(failure) => set_condition(&mut status.conditions, failure),
        None => {
            status.conditions.remove(&REPLICA_FAILURE);
        }
    }
    status
}

/// The new Progressing condition, or `None` if there is no change.
fn progressing_condition(
    deployment: &Deployment,
    status: &DeploymentStatus,
    new_rs: Option<&Arc<ReplicaSet>>,
    now: Time,
) -> Option<Condition> {
    let subject = || match new_rs {
        Some(rs) => format!("ReplicaSet \"{}\"", rs.metadata.name),
        None => format!("Deployment \"{}\"", deployment.metadata.name),
    };
    let (is_true, reason, rest) = if is_complete(deployment, status) {
        (true, reason::NEW_REPLICA_SET_AVAILABLE, "has successfully progressed.")
    } else if is_progressing(&deployment.status, status) {
        (true, reason::REPLICA_SET_UPDATED, "is progressing.")
    } else if is_timed_out(deployment, status, now) {
        (false, reason::TIMED_OUT, "has timed out progressing.")
    } else {
        return None;
    };
    let existing = status.conditions.get(&PROGRESSING);
    if existing
        .is_some_and(|existing| existing.reason == reason && reason != reason::REPLICA_SET_UPDATED)
    {
        return None; // Unchanged, so skip formatting the message.
    }
    let message = format!("{} {rest}", subject()).into();
    Some(new_condition(PROGRESSING, is_true.into(), (reason, message), now))
}

fn replace_progressing_condition(
    conditions: &mut Conditions,
    mut new: Condition,
    current: Option<&Condition>,
) {
    if let Some(current) = current.filter(|existing| existing.status == ConditionStatus::True) {
        new.last_transition_time = current.last_transition_time;
    }
    conditions.remove(&PROGRESSING);
    conditions.0.push(new);
}

/// Whether all desired pods are updated and available, and no old pods remain.
pub fn is_complete(deployment: &Deployment, status: &DeploymentStatus) -> bool {
    let desired = deployment.spec.replicas;
    status.updated_replicas == desired
        && status.replicas == desired
        && status.available_replicas == desired
        && status.observed_generation >= deployment.metadata.generation
}

/// Whether the rollout progressed: more updated, ready or available pods, or fewer old ones.
pub fn is_progressing(old: &DeploymentStatus, new: &DeploymentStatus) -> bool {
    new.updated_replicas > old.updated_replicas
        || new.replicas - new.updated_replicas < old.replicas - old.updated_replicas
        || new.ready_replicas > old.ready_replicas
        || new.available_replicas > old.available_replicas
}

/// Whether the progress deadline has been exceeded.
pub fn is_timed_out(deployment: &Deployment, status: &DeploymentStatus, now: Time) -> bool {
    let Some(existing) = status.conditions.get(&PROGRESSING) else { return false };
    if !has_progress_deadline(deployment) || existing.reason == reason::NEW_REPLICA_SET_AVAILABLE {
        return false;
    }
    let since = now.0.since(existing.last_heartbeat_time.unwrap_or_default().0);
    existing.reason == reason::TIMED_OUT || since > progress_deadline(deployment)
}

/// The delay after which to check whether the rollout has exceeded its deadline.
pub fn progress_check_delay(deployment: &Deployment, now: Time) -> Option<Span> {
    let status = &deployment.status;
    let existing = status.conditions.get(&PROGRESSING)?;
    let settled = is_complete(deployment, status) || existing.reason == reason::TIMED_OUT;
    if !has_progress_deadline(deployment) || settled {
        return None;
    }
    let since = now.0.since(existing.last_heartbeat_time.unwrap_or_default().0);
    // Add a second to make sure that the deadline has passed.
    Some(progress_deadline(deployment).saturating_sub(since) + Span::secs(1))
}

fn progress_deadline(deployment: &Deployment) -> Span {
    let seconds = u64::try_from(deployment.spec.progress_deadline_seconds).unwrap_or(0);
    Span::secs(seconds)
}

/// Returns the `ReplicaFailure` condition of the new ReplicaSet, or of an old ReplicaSet if the new one has
/// none.
fn replica_failure_condition(
    sets: &[Arc<ReplicaSet>],
    new_rs: Option<&Arc<ReplicaSet>>,
) -> Option<Condition> {
    let failure_of = |rs: &Arc<ReplicaSet>| rs.status.conditions.get(&REPLICA_FAILURE).cloned();
    let failure = new_rs.and_then(failure_of).or_else(|| sets.iter().find_map(failure_of))?;
    // A ReplicaSet condition has no update time, so use its transition time.
    Some(Condition { last_heartbeat_time: failure.last_transition_time, ..failure })
}
