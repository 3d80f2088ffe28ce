//! Plans a Job sync as a pure function of the cached state, in four steps: the work to do
//! ([`SyncPlan::begin`]), its results ([`SyncPlan::worked`]), the pods to count ([`SyncPlan::count`]),
//! and whether the Job is finished ([`SyncPlan::counted`]).
//!
//! Every pod carries a finalizer until its end stands in the Job's status, so that no end is lost or
//! counted twice, whoever deletes the pod.
//!
//! Source: kubernetes/kubernetes:pkg/controller/job/job_controller.go (`syncJob`, `manageJob`,
//! `trackJobStatusAndRemoveFinalizers`).

use std::sync::Arc;

use crate::api::cron_schedule::wrap_like_go_duration;
use crate::api::job::{CompletionMode, FAILED, FAILURE_TARGET, SUCCESS_CRITERIA_MET, SUSPENDED};
use crate::api::pod::RestartPolicy;
use crate::api::{Condition, ConditionStatus, Conditions, Job, Pod, PodPhase, Str, Time, Uid};
use crate::kernel::{OrderedMap, OrderedSet, Span};

use super::super::replicaset::deletion_order::{Ranking, is_active};
use super::backoff_per_index;
use super::completion_indexes::{self, Indexes, valid_index};
use super::pod_failure_backoff::{self, Failures};
use super::policy::{self, is_failed, judge};

#[doc(hidden)]
pub use crate::aliases::controllers_job_plan::*;

/// Most pods that one look makes or deletes.
/// Source: kubernetes/kubernetes:pkg/controller/job/job_controller.go `MaxPodCreateDeletePerSync`.
pub const PODS_PER_LOOK_MAX: usize = 500;
/// Finalizer of a Job's pods. Source: kubernetes/api:batch/v1/types.go `JobTrackingFinalizer`.
pub const FINALIZER: Str = arcstr::literal!("batch.kubernetes.io/job-tracking");

/// What is known.
#[derive(Clone, Copy, Debug)]
pub struct Known<'a> {
    /// The Job.
    pub job: &'a Job,
    /// Its pods.
    pub pods: &'a [Arc<Pod>],
    /// Pods whose finalizer was taken off, although the cache may still show it.
    pub handled: &'a OrderedSet<Uid>,
    /// Whether the cache shows everything that was made and deleted.
    pub seen: bool,
    /// Failures since the last success, as far as they were counted.
    pub failures: Failures,
    /// The moment.
    pub now: Time,
}

/// What is to be done now.
#[derive(Clone, Debug, PartialEq)]
pub enum Work {
    /// Nothing.
    Nothing,
    /// The Job ends: its active pods are deleted, and their ends will count.
    End(Vec<Arc<Pod>>),
    /// These pods are too many: they are deleted, and their ends will not count.
    Shrink(Vec<Arc<Pod>>),
    /// Pods are made, with these indexes if the Job has any.
    Grow(Vec<Option<i32>>),
}

/// What came of it.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Outcome {
    /// Pods that were made.
    pub made: i32,
    /// Pods that were deleted.
    pub deleted: i32,
    /// Those of them that were ready.
    pub deleted_ready: i32,
}

/// A Job on its way through one look.
#[derive(Clone, Debug)]
pub struct SyncPlan {
    /// The Job; its status changes from step to step.
    pub job: Job,
    /// Failures since the last success, with those of this look.
    pub failures: Failures,
    /// When to look again even if nothing changes.
    pub after: Option<Span>,
    /// Failed pods that a new pod of the same index will replace.
    pub(super) replaced: OrderedMap<i32, Arc<Pod>>,
    pub(super) pods: Vec<Arc<Pod>>,
    pub(super) handled: OrderedSet<Uid>,
    pub(super) seen: bool,
    pub(super) now: Time,
    pub(super) active: i32,
    pub(super) ready: i32,
    pub(super) terminating: i32,
    pub(super) succeeded: i32,
    pub(super) failed: i32,
    pub(super) done_before: Indexes,
    pub(super) done: Indexes,
    pub(super) failed_indexes: Option<Indexes>,
    pub(super) finished: Option<Condition>,
    /// Whether the number of pods was looked after.
    pub(super) managed: bool,
    /// More pods have ended than one look counts.
    pub(super) left_over: bool,
}

/// An Event: whether it is a warning, its reason and its message.
pub type Word = (bool, Str, Str);

/// Whether a pod's end is still to be counted.
#[must_use]
pub fn is_tracked(pod: &Pod) -> bool {
    pod.metadata.finalizers.contains(&FINALIZER)
}

pub(super) fn condition(kind: Str, reason: &str, message: &str, now: Time) -> Condition {
    let mut condition = Condition::new(kind, true, reason.into(), message.into());
    condition.last_transition_time = Some(now);
    condition.last_heartbeat_time = Some(now);
    condition
}

/// Puts a condition in the place of its type, unless it says the same. That something does not hold
/// is only said when it held. Returns whether anything changed.
///
/// Source: kubernetes/kubernetes:pkg/controller/job/job_controller.go `ensureJobConditionStatus`.
pub(super) fn ensure(conditions: &mut Conditions, new: Condition) -> bool {
    let says_the_same = |known: &Condition| {
        (known.status, &known.reason, &known.message) == (new.status, &new.reason, &new.message)
    };
    match conditions.0.iter_mut().find(|known| known.kind == new.kind) {
        Some(known) if says_the_same(known) => return false,
        Some(known) => *known = new,
        None if new.status == ConditionStatus::False => return false,
        None => conditions.0.push(new),
    }
    true
}

fn active_pods(pods: &[Arc<Pod>]) -> Vec<Arc<Pod>> {
    pods.iter().filter(|pod| is_active(pod)).cloned().collect()
}

impl SyncPlan {
    /// Looks at the Job and its pods: what is to be done?
    #[must_use]
    pub fn begin(known: Known<'_>) -> (SyncPlan, Work) {
        let mut course = SyncPlan::survey(known);
        course.judge_failure();
        course.judge_indexes();
        let active = active_pods(&course.pods);
        if course.finished.is_some() {
            return (course, Work::End(active));
        }
        if !course.seen || course.job.metadata.is_terminating() {
            return (course, Work::Nothing);
        }
        course.managed = true;
        let work = course.manage(active);
        (course, work)
    }

    /// Counts what there is.
    fn survey(known: Known<'_>) -> SyncPlan {
        let Known { job, pods, handled, seen, failures, now } = known;
        let mut job = job.clone();
        let uncounted = job.status.uncounted_terminated_pods.get_or_insert_default().clone();
        let suspended = job.spec.suspend;
        if !suspended {
            job.status.start_time.get_or_insert(now);
        }
        let completions = job.spec.completions.unwrap_or(0);
        let indexed = job.spec.completion_mode == CompletionMode::Indexed;
        let fresh = |pod: &&Arc<Pod>, known: &[Uid]| {
            let uid = pod.metadata.uid;
            let valid = !indexed || valid_index(pod, completions).is_some();
            is_tracked(pod) && !known.contains(&uid) && !handled.contains(&uid) && valid
        };
        let ended_well = |pod: &&Arc<Pod>| pod.status.phase == PodPhase::Succeeded;
        let well = pods.iter().filter(|pod| fresh(pod, &uncounted.succeeded) && ended_well(pod));
        let badly = pods.iter().filter(|pod| fresh(pod, &uncounted.failed) && is_failed(pod, &job));
        let (well, badly): (Vec<_>, Vec<_>) = (well.cloned().collect(), badly.cloned().collect());
        let rules = job.spec.pod_failure_policy.as_ref();
        let count = badly.iter().filter(|pod| judge(rules, pod).counts).count();
        let number = |count: usize| i32::try_from(count).unwrap_or(i32::MAX);
        let going = |pod: &&Arc<Pod>| pod.metadata.is_terminating() && !pod.is_terminal();
        let active = || pods.iter().filter(|pod| is_active(pod));
        SyncPlan {
            failures: failures.after(&well, &badly),
            after: None,
            replaced: OrderedMap::new(),
            pods: pods.to_vec(),
            handled: handled.clone(),
            seen,
            now,
            active: number(active().count()),
            ready: number(active().filter(|pod| pod.is_ready()).count()),
            terminating: number(pods.iter().filter(going).count()),
            succeeded: job.status.succeeded + number(well.len() + uncounted.succeeded.len()),
            failed: job.status.failed + number(count + uncounted.failed.len()),
            done_before: Indexes::default(),
            done: Indexes::default(),
            failed_indexes: None,
            finished: None,
            managed: false,
            left_over: false,
            job,
        }
    }

    pub(super) fn is_indexed(&self) -> bool {
        self.job.spec.completion_mode == CompletionMode::Indexed
    }

    fn fail(&mut self, reason: &str, message: &str) {
        self.finished = Some(condition(FAILURE_TARGET, reason, message, self.now));
    }

    /// Whether it has failed: as decided before, by a rule, by the number of failures, by time.
    fn judge_failure(&mut self) {
        let (spec, conditions) = (&self.job.spec, &self.job.status.conditions);
        if let Some(met) = conditions
            .get(&SUCCESS_CRITERIA_MET)
            .filter(|_| conditions.is_true(&SUCCESS_CRITERIA_MET))
        {
            self.finished = Some(met.clone());
            return;
        }
        if let Some(target) =
            conditions.get(&FAILURE_TARGET).filter(|_| conditions.is_true(&FAILURE_TARGET))
        {
            self.finished = Some(condition(FAILED, &target.reason, &target.message, self.now));
            return;
        }
        let rules = spec.pod_failure_policy.as_ref();
        let failed = self.pods.iter().filter(|pod| rules.is_some() && is_failed(pod, &self.job));
        let by_rule = failed.filter_map(|pod| judge(rules, pod).fails_job).next();
        if let Some(message) = by_rule {
            return self.fail("PodFailurePolicy", &message);
        }
        let limit = spec.backoff_limit.unwrap_or(6);
        if self.failed > limit || self.restarts_exceed(limit) {
            let message = "Job has reached the specified backoff limit";
            return self.fail("BackoffLimitExceeded", message);
        }
        let deadline = spec.active_deadline_seconds.filter(|_| !spec.suspend);
        if let (Some(seconds), Some(start)) = (deadline, self.job.status.start_time) {
            let allowed = Span::secs(u64::try_from(wrap_like_go_duration(seconds)).unwrap_or(0));
            let left = allowed.saturating_sub(self.now.0.since(start.0));
            if left.is_zero() {
                let message = "Job was active longer than specified deadline";
                return self.fail("DeadlineExceeded", message);
            }
            self.after = Some(left);
        }
    }

    /// Whether containers that are started again in their pods (`OnFailure`) failed too often.
    fn restarts_exceed(&self, limit: i32) -> bool {
        if self.job.spec.template.spec.restart_policy != RestartPolicy::OnFailure {
            return false;
        }
        let live = self.pods.iter().filter(|pod| !pod.is_terminal()).map(|pod| &pod.status);
        let all =
            live.flat_map(|it| it.init_container_statuses.iter().chain(&it.container_statuses));
        let restarts: i32 = all.map(|status| status.restart_count).sum();
        if limit == 0 { restarts > 0 } else { restarts >= limit }
    }

    /// The same for an indexed Job: which indexes are done, which have failed, and is it enough?
    fn judge_indexes(&mut self) {
        if !self.is_indexed() {
            return;
        }
        let completions = self.job.spec.completions.unwrap_or(0);
        (self.done_before, self.done) = done(&self.job, &self.pods);
        self.succeeded = self.done.total();
        if self.job.spec.backoff_limit_per_index.is_some() {
            let failed = backoff_per_index::failed(&self.job, &self.pods);
            let count = failed.total();
            let most = self.job.spec.max_failed_indexes;
            if self.finished.is_none() && most.is_some_and(|most| count > most) {
                let message = "Job has exceeded the specified maximal number of failed indexes";
                self.fail("MaxFailedIndexesExceeded", message);
            } else if self.finished.is_none()
                && count > 0
                && count + self.done.total() >= completions
            {
                self.fail("FailedIndexes", "Job has failed indexes");
            }
            let pods = (&self.pods[..], &self.handled);
            self.replaced = backoff_per_index::replaced(&self.job, pods, (&self.done, &failed));
            self.failed_indexes = Some(failed);
        }
        let policy = self.job.spec.success_policy.as_ref().filter(|_| self.finished.is_none());
        if let Some(rule) = policy.and_then(|it| policy::is_success(it, completions, &self.done)) {
            let message = format!("Matched rules at index {rule}");
            let met = condition(SUCCESS_CRITERIA_MET, "SuccessPolicy", &message, self.now);
            self.finished = Some(met);
        }
    }

    /// As many pods as are wanted, unless a failure is too recent.
    fn manage(&mut self, active: Vec<Arc<Pod>>) -> Work {
        let spec = &self.job.spec;
        let parallelism = spec.parallelism.unwrap_or(1);
        let wanted = match spec.completions {
            _ if spec.suspend => 0,
            None if self.succeeded > 0 => self.active,
            None => parallelism,
            Some(completions) => (completions - self.succeeded).min(parallelism).max(0),
        };
        let over = usize::try_from(self.active - wanted).unwrap_or(0);
        let mut remove = self.superfluous(active, over);
        if !spec.suspend {
            remove.truncate(PODS_PER_LOOK_MAX);
        }
        if !remove.is_empty() || spec.suspend {
            return if remove.is_empty() { Work::Nothing } else { Work::Shrink(remove) };
        }
        let waits = if policy::replaces_only_failed(&self.job) { self.terminating } else { 0 };
        let missing = usize::try_from(wanted - waits - self.active).unwrap_or(0);
        if missing == 0 {
            return Work::Nothing;
        }
        let per_index = spec.backoff_limit_per_index.is_some();
        let delays = (pod_failure_backoff::FIRST, pod_failure_backoff::LONGEST);
        let wait = if per_index { Span::ZERO } else { self.failures.remaining(delays, self.now) };
        if !wait.is_zero() {
            return self.wait(wait);
        }
        let count = missing.min(PODS_PER_LOOK_MAX);
        if !self.is_indexed() {
            return Work::Grow(vec![None; count]);
        }
        let pending = self.pending(count);
        let waits =
            |index: &i32| backoff_per_index::remaining(self.replaced.get(index), delays, self.now);
        let now: Vec<Option<i32>> =
            pending.iter().filter(|index| waits(index).is_zero()).copied().map(Some).collect();
        match pending.iter().map(waits).min() {
            Some(wait) if now.is_empty() => self.wait(wait),
            Some(_) | None => Work::Grow(now),
        }
    }

    /// The next indexes that need a pod. Where a pod is replaced only when it has ended, it keeps its
    /// index until then.
    ///
    /// Source: kubernetes/kubernetes:pkg/controller/job/indexed_job_utils.go `firstPendingIndexes`.
    fn pending(&self, count: usize) -> Vec<i32> {
        let only_failed = policy::replaces_only_failed(&self.job);
        let holds =
            |pod: &&Arc<Pod>| !pod.is_terminal() && (only_failed || !pod.metadata.is_terminating());
        let holders: Vec<Arc<Pod>> = self.pods.iter().filter(holds).cloned().collect();
        let nothing = Indexes::default();
        let out = [&self.done, self.failed_indexes.as_ref().unwrap_or(&nothing)];
        let completions = self.job.spec.completions.unwrap_or(0);
        completion_indexes::first_pending(count, completions, &holders, &out)
    }

    fn wait(&mut self, wait: Span) -> Work {
        self.after = Some(self.after.map_or(wait, |after| after.min(wait)));
        Work::Nothing
    }

    /// At least `over` pods to remove: those with a doubtful index, then those that have come least
    /// far.
    fn superfluous(&self, active: Vec<Arc<Pod>>, over: usize) -> Vec<Arc<Pod>> {
        let ranking = Ranking { now: self.now, deletion_cost: false, logarithmic: false };
        let (mut remove, mut left) = if self.is_indexed() {
            let completions = self.job.spec.completions.unwrap_or(0);
            completion_indexes::duplicates(&active, completions, ranking)
        } else {
            (Vec::new(), active)
        };
        if remove.len() < over {
            left.sort_by(|a, b| ranking.compare(&(a.clone(), 0), &(b.clone(), 0)));
            let more = over - remove.len();
            remove.extend(left.into_iter().take(more));
        }
        remove
    }

    /// The work is done: is the Job complete, or does it wait?
    pub fn worked(&mut self, work: &Work, outcome: Outcome) -> Option<Word> {
        let before = self.active;
        self.active += outcome.made - outcome.deleted;
        self.terminating += outcome.deleted;
        self.ready -= outcome.deleted_ready;
        if let Work::End(_) = work {
            if outcome.deleted != before || !self.seen {
                // Pods may be left that nobody has seen yet.
                self.finished = None;
            }
            return None;
        }
        // Without a number one success is enough, when all others have ended, too.
        let enough = self.job.spec.completions.unwrap_or(1);
        if self.succeeded >= enough && self.active == 0 {
            let message = "Reached expected number of succeeded pods";
            let met = condition(SUCCESS_CRITERIA_MET, "CompletionsReached", message, self.now);
            self.finished = Some(met);
            return None;
        }
        if self.managed { self.suspend_or_resume() } else { None }
    }

    fn suspend_or_resume(&mut self) -> Option<Word> {
        let suspend = self.job.spec.suspend;
        let (reason, message, event) = if suspend {
            ("JobSuspended", "Job suspended", "Suspended")
        } else {
            ("JobResumed", "Job resumed", "Resumed")
        };
        let mut new = condition(SUSPENDED, reason, message, self.now);
        new.status = suspend.into();
        if !ensure(&mut self.job.status.conditions, new) {
            return None;
        }
        // The deadline counts from the moment at which the Job goes on. While it is suspended it has
        // no start, so that its template may change.
        self.job.status.start_time = (!suspend).then_some(self.now);
        Some((false, event.into(), message.into()))
    }
}

/// The indexes that the status names as done, and those with the pods that ended well since.
#[must_use]
pub fn done(job: &Job, pods: &[Arc<Pod>]) -> (Indexes, Indexes) {
    let completions = job.spec.completions.unwrap_or(0);
    let before = Indexes::parse(&job.status.completed_indexes, completions);
    let new = pods.iter().filter(|pod| pod.status.phase == PodPhase::Succeeded && is_tracked(pod));
    let all = before.with(new.filter_map(|pod| valid_index(pod, completions)));
    (before, all)
}
