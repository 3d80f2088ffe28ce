//! Plans a Job sync as a pure function of the cached state, in four steps: the work to do
//! ([`SyncPlan::begin`]), its results ([`SyncPlan::worked`]), the pods to count ([`SyncPlan::count`]),
//! and whether the Job is finished ([`SyncPlan::counted`]).
//!
//! Every pod keeps a finalizer until its outcome is recorded in the Job's status, so that it is counted
//! exactly once, even if the pod is deleted.
//!
//! Source: kubernetes/kubernetes:pkg/controller/job/job_controller.go (`syncJob`, `manageJob`,
//! `trackJobStatusAndRemoveFinalizers`).

use std::sync::Arc;

use crate::api::cron_schedule::wrap_like_go_duration;
use crate::api::job::{CompletionMode, FAILED, FAILURE_TARGET, SUCCESS_CRITERIA_MET, SUSPENDED};
use crate::api::pod::RestartPolicy;
use crate::api::{Condition, ConditionStatus, Conditions, Job, Pod, PodPhase, Str, Time, Uid};
use crate::kernel::{OrderedMap, OrderedSet, Span, StableSort as _};

use super::super::replicaset::deletion_order::{DeletionOrder, is_active};
use super::backoff_per_index;
use super::completion_indexes::{self, IndexIntervals, valid_completion_index};
use super::pod_failure_backoff::{self, BackoffRecord};
use super::policy::{self, is_failed, match_failure_policy};

/// The maximum number of pods that one sync creates or deletes.
/// Source: kubernetes/kubernetes:pkg/controller/job/job_controller.go `MaxPodCreateDeletePerSync`.
pub const MAX_PODS_PER_SYNC: usize = 500;
/// Finalizer of a Job's pods. Source: kubernetes/api:batch/v1/types.go `JobTrackingFinalizer`.
pub const FINALIZER: Str = arcstr::literal!("batch.kubernetes.io/job-tracking");

/// The inputs of a Job sync.
#[derive(Clone, Copy, Debug)]
pub struct JobSnapshot<'a> {
    pub job: &'a Job,
    pub pods: &'a [Arc<Pod>],
    /// Pods whose finalizer was removed, although the cache may still show it.
    pub handled: &'a OrderedSet<Uid>,
    /// Whether the cache reflects all pod creations and deletions that the controller expects.
    pub seen: bool,
    /// The pod failures that have been counted since a pod last succeeded.
    pub failures: BackoffRecord,
    pub now: Time,
}

/// The pod changes that a sync must make.
#[derive(Clone, Debug, PartialEq)]
pub enum JobAction {
    Nothing,
    /// The Job is finishing: delete its active pods and count their outcomes.
    End(Vec<Arc<Pod>>),
    /// Delete these excess pods without counting them.
    Shrink(Vec<Arc<Pod>>),
    /// Create pods, with completion indexes for an Indexed Job.
    Grow(Vec<Option<i32>>),
}

/// The result of creating or deleting pods during a Job sync.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct JobActionResult {
    /// The number of pods created.
    pub made: i32,
    /// The number of pods deleted.
    pub deleted: i32,
    /// The number of deleted pods that were ready.
    pub deleted_ready: i32,
}

/// The working state of one Job sync.
#[derive(Clone, Debug)]
pub struct SyncPlan {
    /// The working copy of the Job. Each step updates its status.
    pub job: Job,
    /// Failures since the last success, including those found in this sync.
    pub failures: BackoffRecord,
    /// The requeue delay.
    pub after: Option<Span>,
    /// Failed pods that a new pod of the same index will replace.
    pub(super) replaced: OrderedMap<i32, Arc<Pod>>,
    pub(super) pods: Vec<Arc<Pod>>,
    pub(super) handled: OrderedSet<Uid>,
    pub(super) expectations_met: bool,
    pub(super) now: Time,
    pub(super) active: i32,
    pub(super) ready: i32,
    pub(super) terminating: i32,
    pub(super) succeeded: i32,
    pub(super) failed: i32,
    pub(super) done_before: IndexIntervals,
    pub(super) done: IndexIntervals,
    pub(super) failed_indexes: Option<IndexIntervals>,
    pub(super) finished: Option<Condition>,
    /// Whether this sync reconciled the pod count.
    pub(super) managed: bool,
    /// Whether more pods finished than one sync can count.
    pub(super) has_uncounted: bool,
}

/// An Event as `(is_warning, reason, message)`.
pub type JobEvent = (bool, Str, Str);

/// Whether the pod still has the Job tracking finalizer.
pub fn has_tracking_finalizer(pod: &Pod) -> bool {
    pod.metadata.finalizers.contains(&FINALIZER)
}

pub(super) fn new_condition(kind: Str, reason: &str, message: &str, now: Time) -> Condition {
    let mut condition = Condition::new(kind, true, reason.into(), message.into());
    condition.last_transition_time = Some(now);
    condition.last_heartbeat_time = Some(now);
    condition
}

/// Sets a condition and returns whether it changed. A `False` condition is set only if that type already
/// exists.
///
/// Source: kubernetes/kubernetes:pkg/controller/job/job_controller.go `ensureJobConditionStatus`.
pub(super) fn ensure_condition(conditions: &mut Conditions, new: Condition) -> bool {
    let is_same = |existing: &Condition| {
        (existing.status, &existing.reason, &existing.message)
            == (new.status, &new.reason, &new.message)
    };
    match conditions.0.iter_mut().find(|existing| existing.kind == new.kind) {
        Some(existing) if is_same(existing) => return false,
        Some(existing) => *existing = new,
        None if new.status == ConditionStatus::False => return false,
        None => conditions.0.push(new),
    }
    true
}

/// The restarts of all containers of a pod, including its init containers.
pub(super) fn restart_count(pod: &Pod) -> i32 {
    let statuses = pod.status.init_container_statuses.iter().chain(&pod.status.container_statuses);
    statuses.map(|status| status.restart_count).sum()
}

fn active_pods(pods: &[Arc<Pod>]) -> Vec<Arc<Pod>> {
    pods.iter().filter(|pod| is_active(pod)).cloned().collect()
}

impl SyncPlan {
    /// Evaluates the Job and its pods, and decides which pods to create or delete.
    pub fn begin(snapshot: JobSnapshot<'_>) -> (SyncPlan, JobAction) {
        let mut plan = SyncPlan::from_snapshot(snapshot);
        plan.evaluate_job_failure();
        plan.evaluate_completion_indexes();
        let active = active_pods(&plan.pods);
        if plan.finished.is_some() {
            return (plan, JobAction::End(active));
        }
        if !plan.expectations_met || plan.job.metadata.is_terminating() {
            return (plan, JobAction::Nothing);
        }
        plan.managed = true;
        let action = plan.manage_pods(active);
        (plan, action)
    }

    fn from_snapshot(snapshot: JobSnapshot<'_>) -> SyncPlan {
        let JobSnapshot { job, pods, handled, seen: expectations_met, failures, now } = snapshot;
        let mut job = job.clone();
        let uncounted = job.status.uncounted_terminated_pods.get_or_insert_default().clone();
        let suspended = job.spec.suspend;
        if !suspended {
            job.status.start_time.get_or_insert(now);
        }
        let completions = job.spec.completions.unwrap_or(0);
        let indexed = job.spec.completion_mode == CompletionMode::Indexed;
        let fresh = |pod: &&Arc<Pod>, listed: &[Uid]| {
            let uid = pod.metadata.uid;
            let valid = !indexed || valid_completion_index(pod, completions).is_some();
            has_tracking_finalizer(pod)
                && !listed.contains(&uid)
                && !handled.contains(&uid)
                && valid
        };
        let has_succeeded = |pod: &&Arc<Pod>| pod.status.phase == PodPhase::Succeeded;
        let succeeded =
            pods.iter().filter(|pod| fresh(pod, &uncounted.succeeded) && has_succeeded(pod));
        let failed =
            pods.iter().filter(|pod| fresh(pod, &uncounted.failed) && is_failed(pod, &job));
        let (succeeded, failed): (Vec<_>, Vec<_>) =
            (succeeded.cloned().collect(), failed.cloned().collect());
        let rules = job.spec.pod_failure_policy.as_ref();
        let count = failed.iter().filter(|pod| match_failure_policy(rules, pod).counts).count();
        let number = |count: usize| i32::try_from(count).unwrap_or(i32::MAX);
        let is_terminating = |pod: &&Arc<Pod>| pod.metadata.is_terminating() && !pod.is_terminal();
        let active = || pods.iter().filter(|pod| is_active(pod));
        SyncPlan {
            failures: failures.after(&succeeded, &failed),
            after: None,
            replaced: OrderedMap::new(),
            pods: pods.to_vec(),
            handled: handled.clone(),
            expectations_met,
            now,
            active: number(active().count()),
            ready: number(active().filter(|pod| pod.is_ready()).count()),
            terminating: number(pods.iter().filter(is_terminating).count()),
            succeeded: job.status.succeeded + number(succeeded.len() + uncounted.succeeded.len()),
            failed: job.status.failed + number(count + uncounted.failed.len()),
            done_before: IndexIntervals::default(),
            done: IndexIntervals::default(),
            failed_indexes: None,
            finished: None,
            managed: false,
            has_uncounted: false,
            job,
        }
    }

    pub(super) fn is_indexed(&self) -> bool {
        self.job.spec.completion_mode == CompletionMode::Indexed
    }

    fn mark_job_failed(&mut self, reason: &str, message: &str) {
        self.finished = Some(new_condition(FAILURE_TARGET, reason, message, self.now));
    }

    /// Checks the existing conditions, the pod failure policy, the backoff limit and the deadline.
    fn evaluate_job_failure(&mut self) {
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
            self.finished = Some(new_condition(FAILED, &target.reason, &target.message, self.now));
            return;
        }
        let rules = spec.pod_failure_policy.as_ref();
        let failed = self.pods.iter().filter(|pod| rules.is_some() && is_failed(pod, &self.job));
        let by_rule = failed.filter_map(|pod| match_failure_policy(rules, pod).fails_job).next();
        if let Some(message) = by_rule {
            return self.mark_job_failed("PodFailurePolicy", &message);
        }
        let limit = spec.backoff_limit.unwrap_or(6);
        if self.failed > limit || self.restarts_reached_limit(limit) {
            let message = "Job has reached the specified backoff limit";
            return self.mark_job_failed("BackoffLimitExceeded", message);
        }
        let deadline = spec.active_deadline_seconds.filter(|_| !spec.suspend);
        if let (Some(seconds), Some(start)) = (deadline, self.job.status.start_time) {
            let allowed = Span::secs(u64::try_from(wrap_like_go_duration(seconds)).unwrap_or(0));
            let remaining = allowed.saturating_sub(self.now.0.since(start.0));
            if remaining.is_zero() {
                let message = "Job was active longer than specified deadline";
                return self.mark_job_failed("DeadlineExceeded", message);
            }
            self.after = Some(remaining);
        }
    }

    /// Whether container restarts under `OnFailure` have reached the backoff limit.
    fn restarts_reached_limit(&self, limit: i32) -> bool {
        if self.job.spec.template.spec.restart_policy != RestartPolicy::OnFailure {
            return false;
        }
        let live = self.pods.iter().filter(|pod| !pod.is_terminal());
        let restarts: i32 = live.map(|pod| restart_count(pod)).sum();
        if limit == 0 { restarts > 0 } else { restarts >= limit }
    }

    /// Computes an Indexed Job's succeeded and failed indexes, and checks whether they finish the Job.
    fn evaluate_completion_indexes(&mut self) {
        if !self.is_indexed() {
            return;
        }
        let completions = self.job.spec.completions.unwrap_or(0);
        (self.done_before, self.done) = succeeded_indexes(&self.job, &self.pods);
        self.succeeded = self.done.total();
        if self.job.spec.backoff_limit_per_index.is_some() {
            let failed = backoff_per_index::failed_indexes(&self.job, &self.pods);
            let count = failed.total();
            let max = self.job.spec.max_failed_indexes;
            if self.finished.is_none() && max.is_some_and(|max| count > max) {
                let message = "Job has exceeded the specified maximal number of failed indexes";
                self.mark_job_failed("MaxFailedIndexesExceeded", message);
            } else if self.finished.is_none()
                && count > 0
                && count + self.done.total() >= completions
            {
                self.mark_job_failed("FailedIndexes", "Job has failed indexes");
            }
            let pods = (&self.pods[..], &self.handled);
            self.replaced = backoff_per_index::pods_awaiting_replacement(
                &self.job,
                pods,
                (&self.done, &failed),
            );
            self.failed_indexes = Some(failed);
        }
        let policy = self.job.spec.success_policy.as_ref().filter(|_| self.finished.is_none());
        if let Some(rule) =
            policy.and_then(|policy| policy::match_success_policy(policy, completions, &self.done))
        {
            let message = format!("Matched rules at index {rule}");
            let met = new_condition(SUCCESS_CRITERIA_MET, "SuccessPolicy", &message, self.now);
            self.finished = Some(met);
        }
    }

    /// Reconciles the number of active pods, subject to the failure backoff.
    fn manage_pods(&mut self, active: Vec<Arc<Pod>>) -> JobAction {
        let spec = &self.job.spec;
        let parallelism = spec.parallelism.unwrap_or(1);
        let desired = match spec.completions {
            _ if spec.suspend => 0,
            None if self.succeeded > 0 => self.active,
            None => parallelism,
            Some(completions) => (completions - self.succeeded).min(parallelism).max(0),
        };
        let excess = usize::try_from(self.active - desired).unwrap_or(0);
        let mut remove = self.pods_to_remove(active, excess);
        if !spec.suspend {
            remove.truncate(MAX_PODS_PER_SYNC);
        }
        if !remove.is_empty() || spec.suspend {
            return if remove.is_empty() { JobAction::Nothing } else { JobAction::Shrink(remove) };
        }
        let waits =
            if policy::should_replace_only_failed(&self.job) { self.terminating } else { 0 };
        let missing = usize::try_from(desired - waits - self.active).unwrap_or(0);
        if missing == 0 {
            return JobAction::Nothing;
        }
        let per_index = spec.backoff_limit_per_index.is_some();
        let delays = (pod_failure_backoff::INITIAL_BACKOFF, pod_failure_backoff::MAX_BACKOFF);
        let wait = if per_index { Span::ZERO } else { self.failures.remaining(delays, self.now) };
        if !wait.is_zero() {
            return self.requeue_within(wait);
        }
        let count = missing.min(MAX_PODS_PER_SYNC);
        if !self.is_indexed() {
            return JobAction::Grow(vec![None; count]);
        }
        let pending = self.pending_indexes(count);
        let waits = |index: &i32| {
            backoff_per_index::remaining_backoff(self.replaced.get(index), delays, self.now)
        };
        let ready: Vec<Option<i32>> =
            pending.iter().filter(|index| waits(index).is_zero()).copied().map(Some).collect();
        match pending.iter().map(waits).min() {
            Some(wait) if ready.is_empty() => self.requeue_within(wait),
            Some(_) | None => JobAction::Grow(ready),
        }
    }

    /// Returns the next completion indexes that need a pod. With the `Failed` replacement policy, the index
    /// of a terminating pod is still considered in use.
    ///
    /// Source: kubernetes/kubernetes:pkg/controller/job/indexed_job_utils.go `firstPendingIndexes`.
    fn pending_indexes(&self, count: usize) -> Vec<i32> {
        let only_failed = policy::should_replace_only_failed(&self.job);
        let holds =
            |pod: &&Arc<Pod>| !pod.is_terminal() && (only_failed || !pod.metadata.is_terminating());
        let holders: Vec<Arc<Pod>> = self.pods.iter().filter(holds).cloned().collect();
        let nothing = IndexIntervals::default();
        let out = [&self.done, self.failed_indexes.as_ref().unwrap_or(&nothing)];
        let completions = self.job.spec.completions.unwrap_or(0);
        completion_indexes::first_pending_indexes(count, completions, &holders, &out)
    }

    fn requeue_within(&mut self, wait: Span) -> JobAction {
        self.after = Some(self.after.map_or(wait, |after| after.min(wait)));
        JobAction::Nothing
    }

    /// Selects at least `excess` pods: those with an invalid or duplicate index, then those with the least
    /// progress.
    fn pods_to_remove(&self, active: Vec<Arc<Pod>>, excess: usize) -> Vec<Arc<Pod>> {
        let ranking = DeletionOrder { now: self.now, deletion_cost: false, logarithmic: false };
        let (mut remove, mut remaining) = if self.is_indexed() {
            let completions = self.job.spec.completions.unwrap_or(0);
            completion_indexes::split_duplicate_pods(&active, completions, ranking)
        } else {
            (Vec::new(), active)
        };
        if remove.len() < excess {
            remaining.stable_sort_by(|a, b| ranking.compare(&(a.clone(), 0), &(b.clone(), 0)));
            let more = excess - remove.len();
            remove.extend(remaining.into_iter().take(more));
        }
        remove
    }

    /// Applies the result of the pod changes, then checks for completion and suspension.
    pub fn worked(&mut self, action: &JobAction, outcome: JobActionResult) -> Option<JobEvent> {
        let before = self.active;
        self.active += outcome.made - outcome.deleted;
        self.terminating += outcome.deleted;
        self.ready -= outcome.deleted_ready;
        if let JobAction::End(_) = action {
            if outcome.deleted != before || !self.expectations_met {
                // There may be pods that the cache does not show yet.
                self.finished = None;
            }
            return None;
        }
        // If `completions` is not set, the Job is complete once one pod has succeeded and no pods are
        // active.
        let enough = self.job.spec.completions.unwrap_or(1);
        if self.succeeded >= enough && self.active == 0 {
            let message = "Reached expected number of succeeded pods";
            let met = new_condition(SUCCESS_CRITERIA_MET, "CompletionsReached", message, self.now);
            self.finished = Some(met);
            return None;
        }
        if self.managed { self.suspend_or_resume() } else { None }
    }

    fn suspend_or_resume(&mut self) -> Option<JobEvent> {
        let suspend = self.job.spec.suspend;
        let (reason, message, event) = if suspend {
            ("JobSuspended", "Job suspended", "Suspended")
        } else {
            ("JobResumed", "Job resumed", "Resumed")
        };
        let mut new = new_condition(SUSPENDED, reason, message, self.now);
        new.status = suspend.into();
        if !ensure_condition(&mut self.job.status.conditions, new) {
            return None;
        }
        // The deadline restarts on resume. A suspended Job has no start time, so that its template can be
        // changed.
        self.job.status.start_time = (!suspend).then_some(self.now);
        Some((false, event.into(), message.into()))
    }
}

/// Returns two sets of indexes: those that the Job's status lists as succeeded, and the same set plus the
/// indexes of newly succeeded pods.
pub fn succeeded_indexes(job: &Job, pods: &[Arc<Pod>]) -> (IndexIntervals, IndexIntervals) {
    let completions = job.spec.completions.unwrap_or(0);
    let before = IndexIntervals::parse(&job.status.completed_indexes, completions);
    let new = pods
        .iter()
        .filter(|pod| pod.status.phase == PodPhase::Succeeded && has_tracking_finalizer(pod));
    let after = before.with(new.filter_map(|pod| valid_completion_index(pod, completions)));
    (before, after)
}
