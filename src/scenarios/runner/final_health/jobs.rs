//! The health of Jobs and CronJobs at the end of a run.

use crate::Run;
use crate::api::job::{COMPLETE, FAILED, FAILURE_TARGET};
use crate::api::{Condition, Job, Kind, Object, ObjectMeta, PodPhase};
use crate::kernel::StableSort as _;
use crate::observe::CommittedState;
use crate::observe::object_outcomes::CronJobHistory;

use super::object_index::FinalStateIndex;
use super::pod_faults::{has_recent_restart, job_obstacle};
use super::{JOB_START_TIMEOUT, UnhealthyReason, is_blocked};

/// `Ok` if the Job is complete or running, `Err` if it is failing, `None` if it is too early to tell.
pub(super) fn check_job(
    run: &Run,
    job: &Job,
    model: &CommittedState,
) -> Option<Result<(), UnhealthyReason>> {
    let conditions = &job.status.conditions;
    if conditions.is_true(&COMPLETE) || job.spec.suspend || job.spec.parallelism == Some(0) {
        return Some(Ok(()));
    }
    if let Some(failed) = failure_condition(job) {
        return Some(Err(UnhealthyReason::GaveUp(failed.reason.clone())));
    }
    let pods = model.pods_of(Kind::Job, &job.metadata.key());
    let failed = pods.iter().find(|pod| pod.status.phase == PodPhase::Failed || is_blocked(pod));
    let restarted = pods.iter().find(|pod| has_recent_restart(run, pod));
    if let Some(pod) = failed {
        return Some(Err(UnhealthyReason::Pod(pod.metadata.key())));
    }
    if let Some(pod) = restarted {
        return Some(Err(UnhealthyReason::Again(pod.metadata.key())));
    }
    let is_young = |meta: &ObjectMeta| {
        meta.creation_timestamp.is_none_or(|at| run.now().since(at.0) <= JOB_START_TIMEOUT)
    };
    let stuck = pods
        .iter()
        .filter(|pod| !pod.metadata.is_terminating())
        .find(|pod| !pod.is_well() && !is_young(&pod.metadata) || job_obstacle(run, pod).is_some());
    if let Some(pod) = stuck {
        return Some(Err(UnhealthyReason::Pod(pod.metadata.key())));
    }
    if pods.iter().any(|pod| pod.is_ready()) {
        return Some(Ok(()));
    }
    let waits = pods.first().map(|pod| UnhealthyReason::Pod(pod.metadata.key()));
    (!is_young(&job.metadata))
        .then(|| Err(waits.unwrap_or(UnhealthyReason::TooFew { ready: 0, wanted: 1 })))
}

pub(super) fn failure_condition(job: &Job) -> Option<&Condition> {
    let conditions = &job.status.conditions;
    conditions.get(&[FAILED, FAILURE_TARGET].into_iter().find(|kind| conditions.is_true(kind))?)
}

/// The history of a CronJob. It counts only in a run without expectations, so it changes no exercise's grade.
pub(crate) fn cron_job_history<'r>(run: &'r Run, meta: &ObjectMeta) -> Option<&'r CronJobHistory> {
    run.seen().filter(|_| run.plan().is_bare)?.outcomes.cron_jobs.get(&meta.uid)
}

/// Selects a CronJob's latest finished Job, unless it was cleaned up, and all newer Jobs. The newer Jobs alone
/// are not enough, because they may not have run long enough to fail.
pub fn recent_jobs<'j>(run: &Run, cron_job: &ObjectMeta, mut jobs: Vec<&'j Job>) -> Vec<&'j Job> {
    if let Some(last) =
        cron_job_history(run, cron_job).and_then(|history| history.cleaned_up.as_ref())
    {
        jobs.retain(|job| job.metadata.creation_timestamp >= last.object.meta().creation_timestamp);
    }
    jobs.stable_sort_by_key(|job| std::cmp::Reverse(job.metadata.creation_timestamp));
    let count = jobs.iter().position(|job| job.is_finished()).map_or(jobs.len(), |index| index + 1);
    jobs.truncate(count);
    jobs
}

pub(super) fn check_cron_job(
    run: &Run,
    object: &Object,
    index: &FinalStateIndex<'_>,
) -> Option<UnhealthyReason> {
    let jobs = recent_jobs(run, object.meta(), index.jobs.get(&object.meta().uid)?.clone());
    jobs.into_iter().find_map(|job| check_job(run, job, index.model)?.err())
}
