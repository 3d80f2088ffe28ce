//! The state machine of a Job sync. It makes the API calls between the steps of [`SyncPlan`].

use std::collections::VecDeque;
use std::sync::Arc;

use crate::api::{Job, Kind, Object, ObjectKey, Pod, Resource, Uid};
use crate::kernel::{OrderedMap, OrderedSet};
use crate::wire::api::{ApiCall, DeleteOptions, ObjectPart, Patch};

use super::super::controller_ref_manager::claim_objects;
use super::super::controller_trait::{
    CallResult, ControllerView, EventBuilder, ReconcilePlan, is_failure, response_object,
};
use super::super::expectations::Expectations;
use super::super::pod_control::{
    AdoptionProgress, AdoptionState, record_pod_creations, record_pod_deletions,
};
use super::build_pods;
use super::pod_failure_backoff::BackoffRecord;
use super::sync_plan::{
    FINALIZER, JobAction, JobActionResult, JobEvent, JobSnapshot, SyncPlan, has_tracking_finalizer,
};

/// The state that the controller keeps between syncs.
#[derive(Clone, Debug, Default)]
pub(super) struct JobControllerState {
    pub(super) expectations: Expectations,
    /// For each Job, the pod failures that occurred since a pod last succeeded.
    pub(super) failures: OrderedMap<ObjectKey, BackoffRecord>,
    /// For each Job, the pods whose finalizer was removed but still appears in the cache.
    pub(super) removed_finalizers: OrderedMap<ObjectKey, OrderedSet<Uid>>,
}

impl JobControllerState {
    /// Drops the state of a deleted or finished Job.
    pub(super) fn forget_job(&mut self, key: &ObjectKey) {
        self.expectations.forget(key);
        self.failures.remove(key);
        self.removed_finalizers.remove(key);
    }

    pub(super) fn observe_finalizer_removal(&mut self, key: &ObjectKey, uid: Uid) {
        if let Some(handled) = self.removed_finalizers.get_mut(key) {
            handled.remove(&uid);
        }
    }
}

/// The state of one Job sync.
#[derive(Clone, Debug)]
pub struct JobSync {
    job: Arc<Job>,
    plan: Option<SyncPlan>,
    action: JobAction,
    outcome: JobActionResult,
    /// Pods to create in later batches.
    create: VecDeque<Pod>,
    batch: usize,
    release: Vec<Arc<Pod>>,
    released: OrderedSet<Uid>,
    finalizer_failed: bool,
    failed: bool,
    events: EventBuilder,
    phase: JobPhase,
}

#[derive(Clone, Debug)]
enum JobPhase {
    Claim(AdoptionState<Pod>),
    Create,
    /// The controller is removing the finalizers from excess pods before it deletes those pods.
    ReleaseExcess,
    Delete,
    /// The controller is recording the finished pods in the Job's status.
    Flush,
    Release,
    /// The controller is writing the final pod counts to the Job's status.
    Finish(Vec<JobEvent>),
}

type JobReconcilePlan = ReconcilePlan<Box<JobSync>>;

impl JobSync {
    pub(super) fn start_sync(
        view: &ControllerView<'_>,
        state: &mut JobControllerState,
        job: &Arc<Job>,
    ) -> JobReconcilePlan {
        let sync = Box::new(JobSync {
            job: job.clone(),
            plan: None,
            action: JobAction::Nothing,
            outcome: JobActionResult::default(),
            create: VecDeque::new(),
            batch: 1,
            release: Vec::new(),
            released: OrderedSet::new(),
            finalizer_failed: false,
            failed: false,
            events: EventBuilder::about(Kind::Job, &job.metadata),
            phase: JobPhase::Flush,
        });
        let meta = &job.metadata;
        let selector = job.spec.selector.clone().unwrap_or_default();
        let owned = view.caches.pods_of_job(meta.uid, &selector);
        let orphans = view.caches.adoptable_orphans::<Pod>(&meta.namespace, &selector);
        let mut claims = claim_objects(meta, &selector, owned, orphans);
        claims.finalizer = Some(FINALIZER);
        let claimed = AdoptionState::begin(claims, (Kind::Job, meta));
        sync.on_pods_claimed(view, state, claimed)
    }

    fn send_calls(mut self: Box<Self>, calls: Vec<ApiCall>, phase: JobPhase) -> JobReconcilePlan {
        self.phase = phase;
        let events = self.events.take();
        ReconcilePlan::then(calls, self).with_events(events)
    }

    pub(super) fn resume_sync(
        mut self: Box<Self>,
        view: &ControllerView<'_>,
        state: &mut JobControllerState,
        results: &[CallResult],
    ) -> JobReconcilePlan {
        match std::mem::replace(&mut self.phase, JobPhase::Flush) {
            JobPhase::Claim(claiming) => {
                let job = self.job.clone();
                let claimed = claiming.answered((Kind::Job, &job.metadata), results);
                self.on_pods_claimed(view, state, claimed)
            }
            JobPhase::Create => self.on_pods_created(state, results),
            JobPhase::ReleaseExcess => self.on_excess_pods_released(state, results),
            JobPhase::Delete => self.on_pods_deleted(state, results),
            JobPhase::Flush => self.on_status_flushed(state, results),
            JobPhase::Release => self.on_finalizers_removed(state, results),
            JobPhase::Finish(events) => self.on_counts_written(events, results),
        }
    }

    fn on_pods_claimed(
        mut self: Box<Self>,
        view: &ControllerView<'_>,
        state: &mut JobControllerState,
        claimed: AdoptionProgress<Pod>,
    ) -> JobReconcilePlan {
        let pods = match claimed {
            AdoptionProgress::Failed => return ReconcilePlan::retry(),
            AdoptionProgress::Asks(calls, claiming) => {
                return self.send_calls(calls, JobPhase::Claim(claiming));
            }
            AdoptionProgress::Owned(pods) => pods,
        };
        let key = self.job.key();
        let handled = state.removed_finalizers.get(&key).cloned().unwrap_or_default();
        let (plan, action) = SyncPlan::begin(JobSnapshot {
            job: &self.job,
            pods: &pods,
            handled: &handled,
            seen: state.expectations.satisfied(&key, view.now),
            failures: state.failures.get(&key).copied().unwrap_or_default(),
            now: view.now,
        });
        self.action = action;
        match &self.action {
            JobAction::Nothing => {}
            JobAction::End(_) => {
                self.plan = Some(plan);
                return self.delete_pods(state);
            }
            JobAction::Shrink(pods) => {
                let uids = pods.iter().map(|pod| pod.metadata.uid);
                state.expectations.expect_deletions(&key, uids, view.now);
                let calls: Vec<ApiCall> = pods
                    .iter()
                    .filter(|pod| has_tracking_finalizer(pod))
                    .map(remove_tracking_finalizer)
                    .collect();
                self.plan = Some(plan);
                return if calls.is_empty() {
                    self.delete_pods(state)
                } else {
                    self.send_calls(calls, JobPhase::ReleaseExcess)
                };
            }
            JobAction::Grow(indexes) => {
                state.expectations.expect_creations(&key, indexes.len(), view.now);
                let base = build_pods::base_pod(&self.job);
                let pod = |index: &Option<i32>| {
                    let last = index.and_then(|index| plan.replaced.get(&index));
                    build_pods::pod_for_index(&base, &self.job, *index, last)
                };
                self.create = indexes.iter().map(pod).collect();
            }
        }
        self.plan = Some(plan);
        self.create_next_batch(state)
    }

    fn create_next_batch(mut self: Box<Self>, state: &mut JobControllerState) -> JobReconcilePlan {
        if self.create.is_empty() {
            return self.flush_status(state);
        }
        let count = self.batch.min(self.create.len());
        self.batch = count * 2;
        let calls = self.create.drain(..count).map(|pod| ApiCall::Create { object: pod.into() });
        let calls = calls.collect();
        self.send_calls(calls, JobPhase::Create)
    }

    fn on_pods_created(
        mut self: Box<Self>,
        state: &mut JobControllerState,
        results: &[CallResult],
    ) -> JobReconcilePlan {
        self.outcome.made += count_i32(results.iter().filter(|result| result.is_ok()));
        let mut missing = record_pod_creations(&mut self.events, results).len();
        if missing > 0 {
            self.failed = true;
            missing += self.create.len();
            self.create.clear();
            state.expectations.creations_observed(&self.job.key(), missing);
        }
        self.create_next_batch(state)
    }

    /// Handles the responses to removing the finalizers from excess pods. A pod is not deleted if its
    /// finalizer could not be removed.
    fn on_excess_pods_released(
        mut self: Box<Self>,
        state: &mut JobControllerState,
        results: &[CallResult],
    ) -> JobReconcilePlan {
        let JobAction::Shrink(pods) = &mut self.action else { return self.flush_status(state) };
        let mut results = results.iter();
        let key = self.job.key();
        let mut failed = false;
        pods.retain(|pod| {
            let bad = has_tracking_finalizer(pod) && results.next().is_some_and(is_failure);
            if bad {
                state.expectations.deletion_observed(&key, pod.metadata.uid);
            }
            failed |= bad;
            !bad
        });
        self.failed |= failed;
        self.delete_pods(state)
    }

    fn delete_pods(self: Box<Self>, state: &mut JobControllerState) -> JobReconcilePlan {
        let (JobAction::End(pods) | JobAction::Shrink(pods)) = &self.action else {
            return self.flush_status(state);
        };
        let delete = |pod: &Arc<Pod>| {
            let (kind, key) = (Kind::Pod, pod.key());
            ApiCall::Delete { kind, key, options: DeleteOptions::default() }
        };
        let calls: Vec<ApiCall> = pods.iter().map(delete).collect();
        if calls.is_empty() {
            self.flush_status(state)
        } else {
            self.send_calls(calls, JobPhase::Delete)
        }
    }

    fn on_pods_deleted(
        mut self: Box<Self>,
        state: &mut JobControllerState,
        results: &[CallResult],
    ) -> JobReconcilePlan {
        let (JobAction::End(pods) | JobAction::Shrink(pods)) = self.action.clone() else {
            return self.flush_status(state);
        };
        let expectations = (&mut state.expectations, &self.job.key());
        let errors = record_pod_deletions(&mut self.events, expectations, &pods, results).len();
        self.failed |= errors > 0;
        self.outcome.deleted += count_i32(pods.iter()) - count_i32(0..errors);
        self.outcome.deleted_ready += count_i32(pods.iter().filter(|pod| pod.is_ready()));
        self.flush_status(state)
    }

    /// Writes any status change before finalizers are removed.
    fn flush_status(mut self: Box<Self>, state: &mut JobControllerState) -> JobReconcilePlan {
        let Some(plan) = &mut self.plan else { return ReconcilePlan::retry() };
        let event = plan.worked(&self.action, self.outcome);
        self.release = plan.count();
        event.into_iter().for_each(|event| self.record_event(event));
        match self.update_status_if_changed() {
            Some(call) => self.send_calls(vec![call], JobPhase::Flush),
            None => self.remove_finalizers(state),
        }
    }

    fn update_status_if_changed(&self) -> Option<ApiCall> {
        let plan = self.plan.as_ref()?;
        if plan.job.status == self.job.status {
            return None;
        }
        let mut job = Job::clone(&self.job);
        job.status = plan.job.status.clone();
        Some(ApiCall::Update { object: job.into(), part: ObjectPart::Status })
    }

    fn store_updated_job(&mut self, results: &[CallResult]) -> bool {
        let job = results.first().and_then(response_object).and_then(Object::as_kind::<Job>);
        job.map(|job| self.job = job.clone()).is_some()
    }

    fn on_status_flushed(
        mut self: Box<Self>,
        state: &mut JobControllerState,
        results: &[CallResult],
    ) -> JobReconcilePlan {
        if !self.store_updated_job(results) {
            self.failed = true;
            return self.finish_sync();
        }
        self.remove_finalizers(state)
    }

    fn remove_finalizers(self: Box<Self>, state: &mut JobControllerState) -> JobReconcilePlan {
        let key = self.job.key();
        if let Some(plan) = &self.plan {
            state.failures.insert(key.clone(), plan.failures);
        }
        if self.release.is_empty() {
            return self.write_status_counts();
        }
        let uids = self.release.iter().map(|pod| pod.metadata.uid);
        state.removed_finalizers.entry(key).or_default().extend(uids);
        let calls = self.release.iter().map(remove_tracking_finalizer).collect();
        self.send_calls(calls, JobPhase::Release)
    }

    fn on_finalizers_removed(
        mut self: Box<Self>,
        state: &mut JobControllerState,
        results: &[CallResult],
    ) -> JobReconcilePlan {
        let key = self.job.key();
        for (pod, result) in std::mem::take(&mut self.release).iter().zip(results) {
            let uid = pod.metadata.uid;
            if result.is_err() {
                state.observe_finalizer_removal(&key, uid);
            }
            if is_failure(result) {
                self.finalizer_failed = true;
            } else {
                self.released.insert(uid);
            }
        }
        self.write_status_counts()
    }

    fn write_status_counts(mut self: Box<Self>) -> JobReconcilePlan {
        let released = std::mem::take(&mut self.released);
        let Some(plan) = &mut self.plan else { return ReconcilePlan::retry() };
        let events = if self.finalizer_failed { Vec::new() } else { plan.counted(&released) };
        match self.update_status_if_changed() {
            Some(call) => self.send_calls(vec![call], JobPhase::Finish(events)),
            None => self.finish_sync(),
        }
    }

    fn on_counts_written(
        mut self: Box<Self>,
        events: Vec<JobEvent>,
        results: &[CallResult],
    ) -> JobReconcilePlan {
        if !self.store_updated_job(results) {
            self.failed = true;
            return self.finish_sync();
        }
        events.into_iter().for_each(|event| self.record_event(event));
        self.finish_sync()
    }

    fn finish_sync(self: Box<Self>) -> JobReconcilePlan {
        let after = self.plan.as_ref().and_then(|plan| plan.after);
        ReconcilePlan::finish(self.failed || self.finalizer_failed, after)
            .with_events(self.events.said)
    }

    fn record_event(&mut self, (is_warning, reason, message): JobEvent) {
        if is_warning {
            self.events.warn(reason, message);
        } else {
            self.events.say(reason, message);
        }
    }
}

fn count_i32(iter: impl Iterator) -> i32 {
    i32::try_from(iter.count()).unwrap_or(i32::MAX)
}

pub(super) fn remove_tracking_finalizer(pod: &Arc<Pod>) -> ApiCall {
    let patch = Box::new(Patch::RemoveFinalizers(vec![FINALIZER]));
    ApiCall::Patch { kind: Kind::Pod, key: pod.key(), patch }
}
