//! The health of Jobs and CronJobs at the end of a run.

use crate::api::job::{COMPLETE, FAILED};
use crate::api::{Job, Kind, Object, PodPhase};
use crate::kernel::{SimTime, StableSort as _};
use crate::observe::CommittedState;

use super::object_index::FinalStateIndex;
use super::{JOB_START_TIMEOUT, UnhealthyReason, has_restarted_recently, is_blocked};

/// `Ok` if the Job is complete or running, `Err` if it is failing, `None` if it is too early to tell.
pub(super) fn check_job(
    job: &Job,
    model: &CommittedState,
    now: SimTime,
) -> Option<Result<(), UnhealthyReason>> {
    let conditions = &job.status.conditions;
    if conditions.is_true(&COMPLETE) || job.spec.suspend || job.spec.parallelism == Some(0) {
        return Some(Ok(()));
    }
    if let Some(failed) = conditions.get(&FAILED).filter(|_| conditions.is_true(&FAILED)) {
        return Some(Err(UnhealthyReason::GaveUp(failed.reason.clone())));
    }
    let pods = model.pods_of(Kind::Job, &job.metadata.key());
    let failed = pods.iter().find(|pod| pod.status.phase == PodPhase::Failed || is_blocked(pod));
    let restarted = pods.iter().find(|pod| {
        pod.status
            .container_statuses
            .iter()
            .any(|container| container.restart_count > 0 && has_restarted_recently(container, now))
    });
    if let Some(pod) = failed {
        return Some(Err(UnhealthyReason::Pod(pod.metadata.key())));
    }
    if let Some(pod) = restarted {
        return Some(Err(UnhealthyReason::Again(pod.metadata.key())));
    }
    if pods.iter().any(|pod| pod.is_ready()) {
        return Some(Ok(()));
    }
    let young =
        job.metadata.creation_timestamp.is_none_or(|at| now.since(at.0) <= JOB_START_TIMEOUT);
    let waits = pods.first().map(|pod| UnhealthyReason::Pod(pod.metadata.key()));
    (!young).then(|| Err(waits.unwrap_or(UnhealthyReason::TooFew { ready: 0, wanted: 1 })))
}

/// Checks a CronJob's health using its most recent Job that has a known result.
pub(super) fn check_cron_job(
    object: &Object,
    index: &FinalStateIndex<'_>,
    now: SimTime,
) -> Option<UnhealthyReason> {
    let (model, mut jobs) = (index.model, index.jobs.get(&object.meta().uid)?.clone());
    jobs.stable_sort_by_key(|job| std::cmp::Reverse(job.metadata.creation_timestamp));
    jobs.into_iter().find_map(|job| check_job(job, model, now))?.err()
}
