//! The state machine of one CronJob sync.
//!
//! Source: kubernetes/kubernetes:pkg/controller/cronjob/cronjob_controllerv2.go (`syncCronJob`,
//! `cleanupFinishedJobs`) and utils.go (`getJobFromTemplate2`).

use std::cmp::Ordering;
use std::sync::Arc;

use crate::api::cron_job::ConcurrencyPolicy;
use crate::api::cron_schedule::wrap_like_go_duration;
use crate::api::job::{COMPLETE, FAILED};
use crate::api::time_zone::{TimeZone, UnixSeconds, weekday_from_days};
use crate::api::{
    CronJob, Job, Kind, Object, ObjectKey, ObjectMeta, ObjectReference, Resource, Str, Uid,
};
use crate::kernel::calendar::{date_from_days, format_rfc3339};
use crate::kernel::{OrderedSet, Span, StableSort as _};
use crate::wire::api::{ApiCall, DeleteOptions, ObjectPart, StatusReason};

use super::super::controller_ref_manager::owner_reference;
use super::super::controller_trait::{
    CallResult, ControllerView, EventBuilder, NextStep, ReconcilePlan, response_object,
};
use super::super::replicaset::is_namespace_terminating;
use super::schedule_times::{self, MissedSchedules};
use super::{WallEpoch, last_schedule_or_creation, time_until_next_schedule};

/// The Job annotation that holds its scheduled time.
/// Source: kubernetes/api:batch/v1/types.go `CronJobScheduledTimestampAnnotation`.
const SCHEDULED_ANNOTATION: Str =
    arcstr::literal!("batch.kubernetes.io/cronjob-scheduled-timestamp");

/// The state of one CronJob sync.
#[derive(Clone, Debug)]
pub struct CronJobSync {
    cached: Arc<CronJob>,
    /// The working copy with the updated status.
    cron: CronJob,
    jobs: Vec<Arc<Job>>,
    to_delete: Vec<(Str, Uid)>,
    /// Active Jobs that are missing from the cache.
    missing: Vec<ObjectReference>,
    requeue_after: Option<Span>,
    failed: bool,
    events: EventBuilder,
    phase: CronJobPhase,
}

#[derive(Clone, Debug)]
enum CronJobPhase {
    /// The sync is deleting old Jobs and re-reading objects whose cached copies may be stale.
    CleanUp,
    /// Deleting running Jobs under the `Replace` concurrency policy.
    Replace(UnixSeconds),
    Create(UnixSeconds),
    /// Fetching an existing Job of the same name to check its owner.
    Compare(UnixSeconds),
    UpdateStatus,
}

type CronJobPlan = ReconcilePlan<Box<CronJobSync>>;

impl CronJobSync {
    pub(super) fn start_sync(view: &ControllerView<'_>, cron: &Arc<CronJob>) -> CronJobPlan {
        let jobs: Vec<Arc<Job>> =
            view.caches.controlled_by::<Job>(cron.metadata.uid).cloned().collect();
        let mut sync = Box::new(CronJobSync {
            cached: cron.clone(),
            cron: CronJob::clone(cron),
            to_delete: Vec::new(),
            missing: Vec::new(),
            jobs,
            requeue_after: None,
            failed: false,
            events: EventBuilder::about(Kind::CronJob, &cron.metadata),
            phase: CronJobPhase::CleanUp,
        });
        let spec = &cron.spec;
        for (kind, limit) in [
            (COMPLETE, spec.successful_jobs_history_limit),
            (FAILED, spec.failed_jobs_history_limit),
        ] {
            let mut finished: Vec<Arc<Job>> = sync
                .jobs
                .iter()
                .filter(|job| finished_condition_type(job) == Some(&kind))
                .cloned()
                .collect();
            finished.stable_sort_by(|a, b| compare_by_start_time(a, b));
            let limit = usize::try_from(limit).unwrap_or(0);
            finished.truncate(finished.len().saturating_sub(limit));
            sync.to_delete
                .extend(finished.iter().map(|job| (job.metadata.name.clone(), job.metadata.uid)));
        }
        let cached_uids: OrderedSet<Uid> = sync.jobs.iter().map(|job| job.metadata.uid).collect();
        let active = cron.status.active.iter();
        sync.missing = active.filter(|job| !cached_uids.contains(&job.uid)).cloned().collect();
        let get = |kind, key| ApiCall::Get { kind, key };
        let mut calls: Vec<ApiCall> =
            sync.to_delete.iter().map(|(name, _)| sync.delete_job_call(name)).collect();
        calls.extend(sync.missing.iter().map(|job| get(Kind::Job, job.key())));
        let untracked = |job: &Arc<Job>| {
            finished_condition_type(job).is_none() && !has_active_job(&sync.cron, job.metadata.uid)
        };
        if sync.jobs.iter().any(untracked) {
            calls.push(get(Kind::CronJob, cron.key()));
        }
        if calls.is_empty() {
            sync.sync_active_jobs(view)
        } else {
            sync.send_calls(calls, CronJobPhase::CleanUp)
        }
    }

    fn send_calls(mut self: Box<Self>, calls: Vec<ApiCall>, phase: CronJobPhase) -> CronJobPlan {
        self.phase = phase;
        let events = self.events.take();
        ReconcilePlan::then(calls, self).with_events(events)
    }

    fn delete_job_call(&self, name: &Str) -> ApiCall {
        let key = ObjectKey::new(self.cached.metadata.namespace.clone(), name.clone());
        ApiCall::Delete { kind: Kind::Job, key, options: DeleteOptions::default() }
    }

    pub(super) fn resume_sync(
        mut self: Box<Self>,
        view: &ControllerView<'_>,
        results: &[CallResult],
    ) -> CronJobPlan {
        match std::mem::replace(&mut self.phase, CronJobPhase::UpdateStatus) {
            CronJobPhase::CleanUp => self.on_cleaned_up(view, results),
            CronJobPhase::Replace(at) => {
                self.on_jobs_deleted(results);
                if self.failed { self.update_status(view) } else { self.create_job(view, at) }
            }
            CronJobPhase::Create(at) => self.on_job_created(view, at, results),
            CronJobPhase::Compare(at) => self.on_existing_job_fetched(view, at, results),
            CronJobPhase::UpdateStatus => {
                let failed = self.failed || results.iter().any(Result::is_err);
                self.finish_sync(failed)
            }
        }
    }

    /// Removes the deleted Jobs from `status.active`.
    fn on_jobs_deleted(&mut self, results: &[CallResult]) {
        for ((name, uid), result) in std::mem::take(&mut self.to_delete).into_iter().zip(results) {
            match result {
                Ok(_) => {
                    self.cron.status.active.retain(|job| job.uid != uid);
                    self.events.say("SuccessfulDelete", format!("Deleted job {name}"));
                }
                Err(status) => {
                    self.failed |= status.reason != StatusReason::NotFound;
                    self.events.warn("FailedDelete", format!("Deleted job: {}", status.message));
                }
            }
        }
    }

    fn on_cleaned_up(
        mut self: Box<Self>,
        view: &ControllerView<'_>,
        results: &[CallResult],
    ) -> CronJobPlan {
        let (deletions, rest) = results.split_at(self.to_delete.len().min(results.len()));
        let missing = std::mem::take(&mut self.missing);
        let reread = rest.get(missing.len());
        let fresh = reread.and_then(response_object).and_then(Object::as_kind::<CronJob>);
        // The cache was stale if the API server lists a Job that the cached copy does not. This is decided
        // before the sync removes Jobs from its copy, because the API server still lists those.
        if let Some(fresh) = fresh {
            let is_newly_listed = |job: &Arc<Job>| {
                has_active_job(fresh, job.metadata.uid)
                    && !has_active_job(&self.cached, job.metadata.uid)
            };
            if self.jobs.iter().any(is_newly_listed) {
                self.cached = fresh.clone();
                self.cron = CronJob::clone(fresh);
            }
        }
        self.on_jobs_deleted(deletions);
        // A failure to delete old Jobs does not block the new Job.
        self.failed = false;
        for (job, result) in missing.iter().zip(rest) {
            match result {
                Err(status) if status.reason == StatusReason::NotFound => {
                    self.cron.status.active.retain(|active| active.uid != job.uid);
                    self.events.say("MissingJob", format!("Active job went missing: {}", job.name));
                }
                Err(_) => return ReconcilePlan::retry().with_events(self.events.said),
                Ok(_) => {}
            }
        }
        if reread.is_some() && fresh.is_none() {
            return ReconcilePlan::retry().with_events(self.events.said);
        }
        self.sync_active_jobs(view)
    }

    /// Updates `status.active`, then starts a Job if one is due.
    fn sync_active_jobs(mut self: Box<Self>, view: &ControllerView<'_>) -> CronJobPlan {
        for job in std::mem::take(&mut self.jobs) {
            let (meta, listed) = (&job.metadata, has_active_job(&self.cron, job.metadata.uid));
            let Some(condition) = finished_condition_type(&job) else {
                if !listed {
                    let text = "Saw a job that the controller did not create or forgot";
                    self.events.warn("UnexpectedJob", format!("{text}: {}", meta.name));
                }
                continue;
            };
            if listed {
                self.cron.status.active.retain(|active| active.uid != meta.uid);
                let text = format!("Saw completed job: {}, condition: {condition}", meta.name);
                self.events.say("SawCompletedJob", text);
            }
            let last = &mut self.cron.status.last_successful_time;
            *last = (*last).max(job.status.completion_time);
        }
        if self.cron.metadata.is_terminating() || self.cron.spec.suspend {
            return self.update_status(view);
        }
        match self.resolve_due_schedule_time(view) {
            Some(at) => self.start_job(view, at),
            None => self.update_status(view),
        }
    }

    /// The schedule time that is due and within the starting deadline.
    fn resolve_due_schedule_time(&mut self, view: &ControllerView<'_>) -> Option<UnixSeconds> {
        let (epoch, spec) = (WallEpoch::from_config(view.config), self.cron.spec.clone());
        let schedule = match spec.times() {
            Ok(schedule) => schedule,
            Err(error) => {
                let text = format!("unparseable schedule: {:?} : {error}", spec.schedule);
                self.events.warn("UnparseableSchedule", text);
                return None;
            }
        };
        let (since, now) = (last_schedule_or_creation(epoch, &self.cron), epoch.to_unix(view.now));
        let starts = match schedule_times::due_schedules(
            &schedule,
            since,
            spec.starting_deadline_seconds,
            now,
        ) {
            Ok(starts) => starts,
            Err(error) => {
                self.events.warn(
                    "InvalidSchedule",
                    format!("invalid schedule: {} : {error}", spec.schedule),
                );
                return None;
            }
        };
        self.requeue_after = time_until_next_schedule(view, &self.cron);
        let at = starts.recent?;
        if starts.missed == MissedSchedules::Many {
            let text = "too many missed start times. Set or decrease .spec.startingDeadlineSeconds or check clock skew";
            self.events.warn("TooManyMissedTimes", text.to_owned());
        }
        let late = spec.starting_deadline_seconds.is_some_and(|seconds| {
            epoch.to_sim_time(at).0
                + Span::secs(u64::try_from(wrap_like_go_duration(seconds)).unwrap_or(0))
                < view.now.0
        });
        if late {
            let text = format!("Missed scheduled time to start a job: {}", format_rfc1123(at));
            self.events.warn("MissSchedule", text);
            return None;
        }
        let name = job_name(&self.cron, at);
        let status = &self.cron.status;
        let done = status.last_schedule_time == Some(epoch.to_sim_time(at))
            || status.active.iter().any(|job| job.name == name);
        if !done
            && spec.concurrency_policy == ConcurrencyPolicy::Forbid
            && !status.active.is_empty()
        {
            let text = "Not starting job because prior execution is running and concurrency policy is Forbid";
            self.events.say("JobAlreadyActive", text.to_owned());
            return None;
        }
        (!done).then_some(at)
    }

    fn start_job(mut self: Box<Self>, view: &ControllerView<'_>, at: UnixSeconds) -> CronJobPlan {
        let active = &self.cron.status.active;
        if self.cron.spec.concurrency_policy != ConcurrencyPolicy::Replace || active.is_empty() {
            return self.create_job(view, at);
        }
        self.to_delete = active.iter().map(|job| (job.name.clone(), job.uid)).collect();
        let calls = self.to_delete.iter().map(|(name, _)| self.delete_job_call(name)).collect();
        self.send_calls(calls, CronJobPhase::Replace(at))
    }

    fn create_job(self: Box<Self>, _view: &ControllerView<'_>, at: UnixSeconds) -> CronJobPlan {
        let call = ApiCall::Create { object: job_from_template(&self.cron, at).into() };
        self.send_calls(vec![call], CronJobPhase::Create(at))
    }

    fn on_job_created(
        mut self: Box<Self>,
        view: &ControllerView<'_>,
        at: UnixSeconds,
        results: &[CallResult],
    ) -> CronJobPlan {
        match results.first() {
            Some(Ok(_)) => {
                let job = results.first().and_then(response_object).cloned();
                let name = job.as_ref().map(|job| job.meta().name.clone()).unwrap_or_default();
                self.events.say("SuccessfulCreate", format!("Created job {name}"));
                self.record_job_started(view, at, job.as_ref())
            }
            Some(Err(status)) if status.reason == StatusReason::AlreadyExists => {
                let name = job_name(&self.cron, at);
                let key = ObjectKey::new(self.cron.metadata.namespace.clone(), name);
                self.send_calls(
                    vec![ApiCall::Get { kind: Kind::Job, key }],
                    CronJobPhase::Compare(at),
                )
            }
            Some(Err(status)) => {
                if !is_namespace_terminating(status) {
                    self.events
                        .warn("FailedCreate", format!("Error creating job: {}", status.message));
                }
                self.failed = true;
                self.update_status(view)
            }
            None => ReconcilePlan::retry(),
        }
    }

    /// The Job was created either by another client, or by an earlier sync that failed to update the status.
    fn on_existing_job_fetched(
        self: Box<Self>,
        view: &ControllerView<'_>,
        at: UnixSeconds,
        results: &[CallResult],
    ) -> CronJobPlan {
        let Some(job) = results.first().and_then(response_object).cloned() else {
            return ReconcilePlan::retry().with_events(self.events.said);
        };
        let owned =
            job.meta().controller().is_some_and(|owner| owner.uid == self.cron.metadata.uid);
        if owned && !has_active_job(&self.cron, job.meta().uid) {
            return self.record_job_started(view, at, Some(&job));
        }
        self.update_status(view)
    }

    fn record_job_started(
        mut self: Box<Self>,
        view: &ControllerView<'_>,
        at: UnixSeconds,
        job: Option<&Object>,
    ) -> CronJobPlan {
        let status = &mut self.cron.status;
        status.active.extend(job.map(|job| ObjectReference::to(Kind::Job, job.meta())));
        status.last_schedule_time = Some(WallEpoch::from_config(view.config).to_sim_time(at));
        self.requeue_after = time_until_next_schedule(view, &self.cron);
        self.update_status(view)
    }

    fn update_status(self: Box<Self>, _view: &ControllerView<'_>) -> CronJobPlan {
        if self.cron.status == self.cached.status {
            let failed = self.failed;
            return self.finish_sync(failed);
        }
        let call = ApiCall::Update { object: self.cron.clone().into(), part: ObjectPart::Status };
        self.send_calls(vec![call], CronJobPhase::UpdateStatus)
    }

    fn finish_sync(self: Box<Self>, failed: bool) -> CronJobPlan {
        if failed {
            return ReconcilePlan::retry().with_events(self.events.said);
        }
        ReconcilePlan {
            reason: None,
            calls: Vec::new(),
            events: self.events.said,
            next: NextStep::Done { after: self.requeue_after },
        }
    }
}

fn has_active_job(cron: &CronJob, uid: Uid) -> bool {
    cron.status.active.iter().any(|job| job.uid == uid)
}

fn finished_condition_type(job: &Job) -> Option<&Str> {
    let finished = |condition: &&crate::api::Condition| {
        (condition.kind == COMPLETE || condition.kind == FAILED) && condition.status == true.into()
    };
    job.status.conditions.0.iter().find(finished).map(|condition| &condition.kind)
}

/// Orders by start time, then by name. Jobs that have not started sort last.
pub fn compare_by_start_time(a: &Job, b: &Job) -> Ordering {
    let start = |job: &Job| (job.status.start_time.is_none(), job.status.start_time);
    start(a).cmp(&start(b)).then_with(|| a.metadata.name.cmp(&b.metadata.name))
}

/// The Job name for a schedule time. Schedules have a resolution of one minute.
fn job_name(cron: &CronJob, at: UnixSeconds) -> Str {
    format!("{}-{}", cron.metadata.name, at / 60).into()
}

fn job_from_template(cron: &CronJob, at: UnixSeconds) -> Job {
    let template = &cron.spec.job_template;
    let zone =
        TimeZone::named(cron.spec.time_zone.as_deref().unwrap_or_default()).unwrap_or_default();
    let metadata = ObjectMeta {
        name: job_name(cron, at),
        namespace: cron.metadata.namespace.clone(),
        labels: template.metadata.labels.clone(),
        annotations: template
            .metadata
            .annotations
            .with(SCHEDULED_ANNOTATION, format_rfc3339(at, "", zone.offset_seconds(at))),
        owner_references: vec![owner_reference(Kind::CronJob, &cron.metadata)].into(),
        ..ObjectMeta::default()
    };
    Job { metadata, spec: template.spec.clone(), ..Job::default() }
}

/// RFC 1123 in UTC: `Thu, 19 May 2016 10:00:00 +0000`.
fn format_rfc1123(at: UnixSeconds) -> String {
    const DAYS: [&str; 7] = ["Sun", "Mon", "Tue", "Wed", "Thu", "Fri", "Sat"];
    const MONTHS: [&str; 12] =
        ["Jan", "Feb", "Mar", "Apr", "May", "Jun", "Jul", "Aug", "Sep", "Oct", "Nov", "Dec"];
    let name = |names: &[&'static str], index: i64| {
        usize::try_from(index).ok().and_then(|index| names.get(index).copied()).unwrap_or_default()
    };
    let (days, second) = (at.div_euclid(86_400), at.rem_euclid(86_400));
    let (year, month, day) = date_from_days(days);
    let (weekday, month) = (name(&DAYS, weekday_from_days(days)), name(&MONTHS, month - 1));
    let (hour, minute, second) = (second / 3600, second / 60 % 60, second % 60);
    format!("{weekday}, {day:02} {month} {year:04} {hour:02}:{minute:02}:{second:02} +0000")
}
