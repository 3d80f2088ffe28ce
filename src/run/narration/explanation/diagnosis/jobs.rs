//! Diagnoses Jobs and CronJobs.

use crate::api::cron_job::ConcurrencyPolicy;
use crate::api::{CronJob, Job, Kind, Object, Pod, PodPhase, job};
use crate::kernel::StableSort as _;
use crate::texts::diagnosis::JobDiagnosis as W;

use super::{Args, Explainer, Finding, FindingLevel, name, worst};

impl Explainer<'_> {
    pub(super) fn job_finding(&self, object: &Object, job: &Job) -> Option<Finding> {
        let (key, spec, conditions) = (job.metadata.key(), &job.spec, &job.status.conditions);
        let failed = conditions.get(&job::FAILED).or(conditions.get(&job::FAILURE_TARGET));
        let args: Args<'_> = &[
            ("job", &name(Kind::Job, &key)),
            ("failed", &job.status.failed),
            ("succeeded", &job.status.succeeded),
            ("completions", &spec.completions.unwrap_or(1)),
            ("limit", &spec.backoff_limit.unwrap_or(0)),
            ("deadline", &spec.active_deadline_seconds.unwrap_or(0)),
            ("message", &failed.map_or("", |condition| &condition.message)),
        ];
        let pods = self.model.pods_of(Kind::Job, &key);
        let failures = pods.iter().filter(|pod| pod.status.phase == PodPhase::Failed);
        let last_failure = failures
            .max_by_key(|pod| pod.metadata.creation_timestamp)
            .map(|pod| pod.metadata.key());
        let failure = || self.object_problem(Kind::Pod, last_failure.as_ref()?);
        Some(match failed.map(|condition| condition.reason.as_str()) {
            Some("DeadlineExceeded") => {
                self.problem(W::DeadlineExceeded, args).field("spec.activeDeadlineSeconds")
            }
            Some("BackoffLimitExceeded") => self
                .problem(W::BackoffLimitExceeded, args)
                .field("spec.backoffLimit")
                .because(failure()),
            Some(_) => self.problem(W::Failed, args).because(failure()),
            None if job.is_finished() => return None,
            None if spec.suspend => self.remark(W::Suspended, args).field("spec.suspend"),
            None if spec.parallelism == Some(0) => {
                self.problem(W::NoParallelism, args).field("spec.parallelism")
            }
            None => {
                let active: Vec<&Pod> =
                    pods.iter().copied().filter(|pod| !pod.is_terminal()).collect();
                let ended = last_failure
                    .as_ref()
                    .filter(|_| active.is_empty())
                    .and_then(|key| self.transition(self.end(), key, Pod::is_terminal));
                let reason = if active.is_empty() {
                    self.creation_problem(object, false).or_else(failure)
                } else {
                    self.worst_pod(active)
                };
                // A Job whose pods run is as it should be.
                let level =
                    if reason.is_some() { FindingLevel::InProgress } else { FindingLevel::Remark };
                let wait = ended.map(|id| self.job_back_off_wait(self.time_of(id)));
                self.in_progress(W::Unfinished, args).at_level(level).waiting(wait).because(reason)
            }
        })
    }

    pub(super) fn cron_job_finding(&self, cron_job: &CronJob) -> Option<Finding> {
        let (key, spec) = (cron_job.metadata.key(), &cron_job.spec);
        let is_owned = |job: &&Job| {
            job.metadata.controller().is_some_and(|owner| owner.uid == cron_job.metadata.uid)
        };
        let mut jobs: Vec<&Job> = self.all::<Job>(&key.namespace).filter(is_owned).collect();
        jobs.stable_sort_by_key(|job| std::cmp::Reverse(job.metadata.creation_timestamp));
        let latest = jobs.first().map_or("", |job| &job.metadata.name);
        let args: Args<'_> =
            &[("job", &name(Kind::CronJob, &key)), ("schedule", &spec.schedule), ("name", &latest)];
        if spec.suspend {
            return Some(self.remark(W::Suspended, args).field("spec.suspend"));
        }
        let Some(latest) = jobs.first() else {
            return Some(
                self.remark(W::NotScheduledYet, args)
                    .field("spec.schedule")
                    .because(self.controller_outage()),
            );
        };
        // The newest Job may be too young to have failed as the one before it did.
        let recent = jobs.iter().take(if latest.is_finished() { 1 } else { 2 });
        if let Some(problem) =
            worst(recent.filter_map(|job| self.object_problem(Kind::Job, &job.metadata.key())))
        {
            return Some(self.in_progress(W::JobUnsuccessful, args).because([problem]));
        }
        let is_skipping =
            spec.concurrency_policy == ConcurrencyPolicy::Forbid && !latest.is_finished();
        is_skipping.then(|| self.remark(W::Skips, args).field("spec.concurrencyPolicy"))
    }
}
