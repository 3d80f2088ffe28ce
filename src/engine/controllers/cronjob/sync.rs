//! The state machine of one CronJob sync.
//!
//! Source: kubernetes/kubernetes:pkg/controller/cronjob/cronjob_controllerv2.go (`syncCronJob`,
//! `cleanupFinishedJobs`) and utils.go (`getJobFromTemplate2`).

use std::cmp::Ordering;
use std::sync::Arc;

use crate::api::cron_job::ConcurrencyPolicy;
use crate::api::cron_schedule::wrap_like_go_duration;
use crate::api::job::{COMPLETE, FAILED};
use crate::api::time_zone::{TimeZone, UnixSeconds, date, weekday};
use crate::api::{
    CronJob, Job, Kind, Object, ObjectKey, ObjectMeta, ObjectReference, Resource, Str, Uid,
};
use crate::kernel::{OrderedSet, Span};
use crate::wire::api::{ApiCall, DeleteOptions, Part, StatusReason};

use super::super::controller_ref_manager::owner_reference;
use super::super::controller_trait::{Answer, Next, Plan, View, Voice, answered_object};
use super::super::replicaset::is_namespace_terminating;
use super::schedule_times::{self, Missed};
use super::{Wall, since, until_next};

/// Annotation of a Job: the time for which it was made.
/// Source: kubernetes/api:batch/v1/types.go `CronJobScheduledTimestampAnnotation`.
const SCHEDULED: Str = arcstr::literal!("batch.kubernetes.io/cronjob-scheduled-timestamp");

/// One look at a CronJob.
#[derive(Clone, Debug)]
pub struct SyncState {
    /// As it was read.
    known: Arc<CronJob>,
    /// With the new status.
    cron: CronJob,
    jobs: Vec<Arc<Job>>,
    /// Jobs that are deleted now.
    delete: Vec<(Str, Uid)>,
    /// Active Jobs that the cache does not show.
    missing: Vec<ObjectReference>,
    after: Option<Span>,
    failed: bool,
    voice: Voice,
    doing: Phase,
}

#[derive(Clone, Debug)]
enum Phase {
    /// Old Jobs are deleted, and what is doubtful is read afresh.
    TidyUp,
    /// Jobs that still run give way to the one of this time.
    Replace(UnixSeconds),
    Create(UnixSeconds),
    /// A Job of that name exists; whose is it?
    Compare(UnixSeconds),
    Report,
}

type Step = Plan<Box<SyncState>>;

impl SyncState {
    pub(super) fn begin(view: &View<'_>, cron: &Arc<CronJob>) -> Step {
        let jobs: Vec<Arc<Job>> =
            view.caches.controlled_by::<Job>(cron.metadata.uid).cloned().collect();
        let mut look = Box::new(SyncState {
            known: cron.clone(),
            cron: CronJob::clone(cron),
            delete: Vec::new(),
            missing: Vec::new(),
            jobs,
            after: None,
            failed: false,
            voice: Voice::about(Kind::CronJob, &cron.metadata),
            doing: Phase::TidyUp,
        });
        let spec = &cron.spec;
        for (kind, limit) in [
            (COMPLETE, spec.successful_jobs_history_limit),
            (FAILED, spec.failed_jobs_history_limit),
        ] {
            let mut over: Vec<Arc<Job>> =
                look.jobs.iter().filter(|job| ended(job) == Some(&kind)).cloned().collect();
            over.sort_by(|a, b| by_start(a, b));
            let limit = usize::try_from(limit).unwrap_or(0);
            over.truncate(over.len().saturating_sub(limit));
            look.delete
                .extend(over.iter().map(|job| (job.metadata.name.clone(), job.metadata.uid)));
        }
        let there: OrderedSet<Uid> = look.jobs.iter().map(|job| job.metadata.uid).collect();
        let active = cron.status.active.iter();
        look.missing = active.filter(|job| !there.contains(&job.uid)).cloned().collect();
        let get = |kind, key| ApiCall::Get { kind, key };
        let mut calls: Vec<ApiCall> =
            look.delete.iter().map(|(name, _)| look.delete_job(name)).collect();
        calls.extend(look.missing.iter().map(|job| get(Kind::Job, job.key())));
        let forgotten =
            |job: &Arc<Job>| ended(job).is_none() && !is_active(&look.cron, job.metadata.uid);
        if look.jobs.iter().any(forgotten) {
            calls.push(get(Kind::CronJob, cron.key()));
        }
        if calls.is_empty() { look.judge(view) } else { look.ask(calls, Phase::TidyUp) }
    }

    fn ask(mut self: Box<Self>, calls: Vec<ApiCall>, doing: Phase) -> Step {
        self.doing = doing;
        let said = self.voice.take();
        Plan::then(calls, self).saying(said)
    }

    fn delete_job(&self, name: &Str) -> ApiCall {
        let key = ObjectKey::new(self.known.metadata.namespace.clone(), name.clone());
        ApiCall::Delete { kind: Kind::Job, key, options: DeleteOptions::default() }
    }

    pub(super) fn answered(mut self: Box<Self>, view: &View<'_>, answers: &[Answer]) -> Step {
        match std::mem::replace(&mut self.doing, Phase::Report) {
            Phase::TidyUp => self.tidied_up(view, answers),
            Phase::Replace(at) => {
                self.deleted(answers);
                if self.failed { self.report(view) } else { self.create(view, at) }
            }
            Phase::Create(at) => self.created(view, at, answers),
            Phase::Compare(at) => self.compared(view, at, answers),
            Phase::Report => {
                let failed = self.failed || answers.iter().any(Result::is_err);
                self.end(failed)
            }
        }
    }

    /// Takes deleted Jobs off the list of the active ones.
    fn deleted(&mut self, answers: &[Answer]) {
        for ((name, uid), answer) in std::mem::take(&mut self.delete).into_iter().zip(answers) {
            match answer {
                Ok(_) => {
                    self.cron.status.active.retain(|job| job.uid != uid);
                    self.voice.say("SuccessfulDelete", format!("Deleted job {name}"));
                }
                Err(status) => {
                    self.failed |= status.reason != StatusReason::NotFound;
                    self.voice.warn("FailedDelete", format!("Deleted job: {}", status.message));
                }
            }
        }
    }

    fn tidied_up(mut self: Box<Self>, view: &View<'_>, answers: &[Answer]) -> Step {
        let (deletions, rest) = answers.split_at(self.delete.len().min(answers.len()));
        self.deleted(deletions);
        // Old Jobs that stay are no reason to make no new one.
        self.failed = false;
        let missing = std::mem::take(&mut self.missing);
        for (job, answer) in missing.iter().zip(rest) {
            match answer {
                Err(status) if status.reason == StatusReason::NotFound => {
                    self.cron.status.active.retain(|known| known.uid != job.uid);
                    self.voice.say("MissingJob", format!("Active job went missing: {}", job.name));
                }
                Err(_) => return Plan::retry().saying(self.voice.said),
                Ok(_) => {}
            }
        }
        let fresh = rest.get(missing.len());
        if let Some(fresh) = fresh {
            let fresh = answered_object(fresh).and_then(Object::as_kind::<CronJob>);
            let Some(fresh) = fresh else { return Plan::retry().saying(self.voice.said) };
            let now = fresh.status.active.clone();
            if now.iter().any(|job| !is_active(&self.cron, job.uid)) {
                // The cache was late.
                self.known = fresh.clone();
                self.cron = CronJob::clone(fresh);
            }
        }
        self.judge(view)
    }

    /// Brings the list of active Jobs up to date; then looks at the clock.
    fn judge(mut self: Box<Self>, view: &View<'_>) -> Step {
        for job in std::mem::take(&mut self.jobs) {
            let (meta, listed) = (&job.metadata, is_active(&self.cron, job.metadata.uid));
            let Some(end) = ended(&job) else {
                if !listed {
                    let text = "Saw a job that the controller did not create or forgot";
                    self.voice.warn("UnexpectedJob", format!("{text}: {}", meta.name));
                }
                continue;
            };
            if listed {
                self.cron.status.active.retain(|known| known.uid != meta.uid);
                let text = format!("Saw completed job: {}, condition: {end}", meta.name);
                self.voice.say("SawCompletedJob", text);
            }
            let last = &mut self.cron.status.last_successful_time;
            *last = (*last).max(job.status.completion_time);
        }
        if self.cron.metadata.is_terminating() || self.cron.spec.suspend {
            return self.report(view);
        }
        match self.due(view) {
            Some(at) => self.start(view, at),
            None => self.report(view),
        }
    }

    /// The start that is due and not too late.
    fn due(&mut self, view: &View<'_>) -> Option<UnixSeconds> {
        let (wall, spec) = (Wall::of(view.config), self.cron.spec.clone());
        let schedule = match spec.times() {
            Ok(schedule) => schedule,
            Err(why) => {
                let text = format!("unparseable schedule: {:?} : {why}", spec.schedule);
                self.voice.warn("UnparseableSchedule", text);
                return None;
            }
        };
        let (since, now) = (since(wall, &self.cron), wall.unix(view.now));
        let starts =
            match schedule_times::starts(&schedule, since, spec.starting_deadline_seconds, now) {
                Ok(starts) => starts,
                Err(why) => {
                    self.voice.warn(
                        "InvalidSchedule",
                        format!("invalid schedule: {} : {why}", spec.schedule),
                    );
                    return None;
                }
            };
        self.after = until_next(view, &self.cron);
        let at = starts.recent?;
        if starts.missed == Missed::Many {
            let text = "too many missed start times. Set or decrease .spec.startingDeadlineSeconds or check clock skew";
            self.voice.warn("TooManyMissedTimes", text.to_owned());
        }
        let late = spec.starting_deadline_seconds.is_some_and(|seconds| {
            wall.time(at).0 + Span::secs(u64::try_from(wrap_like_go_duration(seconds)).unwrap_or(0))
                < view.now.0
        });
        if late {
            let text = format!("Missed scheduled time to start a job: {}", spelled_out(at));
            self.voice.warn("MissSchedule", text);
            return None;
        }
        let name = job_name(&self.cron, at);
        let status = &self.cron.status;
        let done = status.last_schedule_time == Some(wall.time(at))
            || status.active.iter().any(|job| job.name == name);
        if !done
            && spec.concurrency_policy == ConcurrencyPolicy::Forbid
            && !status.active.is_empty()
        {
            let text = "Not starting job because prior execution is running and concurrency policy is Forbid";
            self.voice.say("JobAlreadyActive", text.to_owned());
            return None;
        }
        (!done).then_some(at)
    }

    fn start(mut self: Box<Self>, view: &View<'_>, at: UnixSeconds) -> Step {
        let active = &self.cron.status.active;
        if self.cron.spec.concurrency_policy != ConcurrencyPolicy::Replace || active.is_empty() {
            return self.create(view, at);
        }
        self.delete = active.iter().map(|job| (job.name.clone(), job.uid)).collect();
        let calls = self.delete.iter().map(|(name, _)| self.delete_job(name)).collect();
        self.ask(calls, Phase::Replace(at))
    }

    fn create(self: Box<Self>, _view: &View<'_>, at: UnixSeconds) -> Step {
        let call = ApiCall::Create { object: job_for(&self.cron, at).into() };
        self.ask(vec![call], Phase::Create(at))
    }

    fn created(mut self: Box<Self>, view: &View<'_>, at: UnixSeconds, answers: &[Answer]) -> Step {
        match answers.first() {
            Some(Ok(_)) => {
                let job = answers.first().and_then(answered_object).cloned();
                let name = job.as_ref().map(|job| job.meta().name.clone()).unwrap_or_default();
                self.voice.say("SuccessfulCreate", format!("Created job {name}"));
                self.started(view, at, job.as_ref())
            }
            Some(Err(status)) if status.reason == StatusReason::AlreadyExists => {
                let name = job_name(&self.cron, at);
                let key = ObjectKey::new(self.cron.metadata.namespace.clone(), name);
                self.ask(vec![ApiCall::Get { kind: Kind::Job, key }], Phase::Compare(at))
            }
            Some(Err(status)) => {
                if !is_namespace_terminating(status) {
                    self.voice
                        .warn("FailedCreate", format!("Error creating job: {}", status.message));
                }
                self.failed = true;
                self.report(view)
            }
            None => Plan::retry(),
        }
    }

    /// Somebody made that Job: the controller itself before it could write it down, or another.
    fn compared(self: Box<Self>, view: &View<'_>, at: UnixSeconds, answers: &[Answer]) -> Step {
        let Some(job) = answers.first().and_then(answered_object).cloned() else {
            return Plan::retry().saying(self.voice.said);
        };
        let own = job.meta().controller().is_some_and(|it| it.uid == self.cron.metadata.uid);
        if own && !is_active(&self.cron, job.meta().uid) {
            return self.started(view, at, Some(&job));
        }
        self.report(view)
    }

    fn started(
        mut self: Box<Self>,
        view: &View<'_>,
        at: UnixSeconds,
        job: Option<&Object>,
    ) -> Step {
        let status = &mut self.cron.status;
        status.active.extend(job.map(|job| ObjectReference::to(Kind::Job, job.meta())));
        status.last_schedule_time = Some(Wall::of(view.config).time(at));
        self.after = until_next(view, &self.cron);
        self.report(view)
    }

    fn report(self: Box<Self>, _view: &View<'_>) -> Step {
        if self.cron.status == self.known.status {
            let failed = self.failed;
            return self.end(failed);
        }
        let call = ApiCall::Update { object: self.cron.clone().into(), part: Part::Status };
        self.ask(vec![call], Phase::Report)
    }

    fn end(self: Box<Self>, failed: bool) -> Step {
        if failed {
            return Plan::retry().saying(self.voice.said);
        }
        Plan { calls: Vec::new(), events: self.voice.said, next: Next::Done { after: self.after } }
    }
}

fn is_active(cron: &CronJob, uid: Uid) -> bool {
    cron.status.active.iter().any(|job| job.uid == uid)
}

/// The condition with which a Job ended.
fn ended(job: &Job) -> Option<&Str> {
    let over = |it: &&crate::api::Condition| {
        (it.kind == COMPLETE || it.kind == FAILED) && it.status == true.into()
    };
    job.status.conditions.0.iter().find(over).map(|it| &it.kind)
}

/// Earlier started first, equally early ones by name; those that have not started last.
#[must_use]
pub fn by_start(a: &Job, b: &Job) -> Ordering {
    let start = |job: &Job| (job.status.start_time.is_none(), job.status.start_time);
    start(a).cmp(&start(b)).then_with(|| a.metadata.name.cmp(&b.metadata.name))
}

/// The name of the Job for a time; the schedule's finest step is a minute.
fn job_name(cron: &CronJob, at: UnixSeconds) -> Str {
    format!("{}-{}", cron.metadata.name, at / 60).into()
}

fn job_for(cron: &CronJob, at: UnixSeconds) -> Job {
    let template = &cron.spec.job_template;
    let zone =
        TimeZone::named(cron.spec.time_zone.as_deref().unwrap_or_default()).unwrap_or_default();
    let metadata = ObjectMeta {
        name: job_name(cron, at),
        namespace: cron.metadata.namespace.clone(),
        labels: template.metadata.labels.clone(),
        annotations: template.metadata.annotations.with(SCHEDULED, stamp(at, &zone)),
        owner_references: vec![owner_reference(Kind::CronJob, &cron.metadata)].into(),
        ..ObjectMeta::default()
    };
    Job { metadata, spec: template.spec.clone(), ..Job::default() }
}

/// RFC 1123 in UTC: `Thu, 19 May 2016 10:00:00 +0000`.
fn spelled_out(at: UnixSeconds) -> String {
    const DAYS: [&str; 7] = ["Sun", "Mon", "Tue", "Wed", "Thu", "Fri", "Sat"];
    const MONTHS: [&str; 12] =
        ["Jan", "Feb", "Mar", "Apr", "May", "Jun", "Jul", "Aug", "Sep", "Oct", "Nov", "Dec"];
    let name = |of: &[&'static str], place: i64| {
        usize::try_from(place).ok().and_then(|place| of.get(place).copied()).unwrap_or_default()
    };
    let (days, second) = (at.div_euclid(86_400), at.rem_euclid(86_400));
    let (year, month, day) = date(days);
    let (weekday, month) = (name(&DAYS, weekday(days)), name(&MONTHS, month - 1));
    let (hour, minute, second) = (second / 3600, second / 60 % 60, second % 60);
    format!("{weekday}, {day:02} {month} {year:04} {hour:02}:{minute:02}:{second:02} +0000")
}

/// RFC 3339 with the offset of the zone.
fn stamp(at: UnixSeconds, zone: &TimeZone) -> String {
    let (local, offset) = (zone.local(at), zone.at(at).seconds / 60);
    let (year, month, day) = date(local.div_euclid(86_400));
    let second = local.rem_euclid(86_400);
    let (hour, minute, second) = (second / 3600, second / 60 % 60, second % 60);
    let sign = if offset < 0 { '-' } else { '+' };
    let offset = match offset.abs() {
        0 => "Z".to_owned(),
        minutes => format!("{sign}{:02}:{:02}", minutes / 60, minutes % 60),
    };
    format!("{year:04}-{month:02}-{day:02}T{hour:02}:{minute:02}:{second:02}{offset}")
}
