//! Job controller: runs pods to completion until enough of them have succeeded.
//!
//! Soft state: the expectations for creations, deletions and finalizer removals, and the failure count since
//! the last success, are kept only in memory. A restart therefore shortens the next backoff.
//!
//! | File | Contents |
//! |---|---|
//! | `sync_plan` | plans a sync as a pure function of the cached state |
//! | `sync` | the API calls of one sync |
//! | `finalizer_tracking` | counting finished pods |
//! | `build_pods` | building pods |
//! | `policy` | pod failure policy; success policy |
//! | `completion_indexes` `backoff_per_index` | Indexed Jobs; per-index failure counts |
//! | `pod_failure_backoff` | backoff after failures |
//! | `ttl_after_finished` | the separate controller that deletes finished Jobs |
//!
//! Source: kubernetes/kubernetes:pkg/controller/job.

pub mod backoff_per_index;
mod build_pods;
pub mod completion_indexes;
mod finalizer_tracking;
pub mod pod_failure_backoff;
pub mod policy;
mod sync;
pub mod sync_plan;
#[cfg(test)]
mod tests;
pub mod ttl_after_finished;

use std::sync::Arc;

use crate::api::pod::RestartPolicy;
use crate::api::{Job, Kind, LabelSelector, ObjectKey, Pod, Resource};
use crate::client::RetryLimit;
use crate::kernel::Span;

use super::config::Config;
use super::controller_trait::{CallResult, Controller, ControllerView, QueueHandle, ReconcilePlan};
use super::informers::InformerEvent;
use super::pod_control::{cached_controller_key, is_relevant_pod_change};

pub use sync::JobSync;
use sync::{JobControllerState, remove_tracking_finalizer};
use sync_plan::has_tracking_finalizer;

/// How long pod changes are batched before their Job is synced.
/// Source: kubernetes/kubernetes:pkg/controller/job/job_controller.go `SyncJobBatchPeriod`.
const BATCH_PERIOD: Span = Span::secs(1);
/// The initial and maximum backoff after a failed API call, such as a pod rejected by admission.
/// Source: as above, `DefaultJobApiBackOff`, `MaxJobApiBackOff`.
const API_BACKOFF: (Span, Span) = (Span::secs(1), Span::mins(1));
/// This controller's `managedBy` value. Source: kubernetes/api:batch/v1/types.go `JobControllerName`.
const MANAGED_BY: &str = "kubernetes.io/job-controller";

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum JobQueueKey {
    Job(ObjectKey),
    /// A pod that has the tracking finalizer but no active Job.
    Orphan(ObjectKey),
}

#[derive(Clone, Debug, Default)]
pub struct JobController {
    state: JobControllerState,
}

impl Controller for JobController {
    type Key = JobQueueKey;
    type Progress = Box<JobSync>;

    const NAME: &'static str = "job-controller";
    const KINDS: &'static [Kind] = &[Kind::Job, Kind::Pod];

    fn new(_config: &Config) -> Self {
        JobController::default()
    }

    fn workers(config: &Config) -> u32 {
        config.concurrent_job_syncs
    }

    fn retry_limit() -> RetryLimit {
        let (base, max) = API_BACKOFF;
        RetryLimit { base, max, qps: 0, ..RetryLimit::default() }
    }

    fn observe(
        &mut self,
        view: &ControllerView<'_>,
        change: &InformerEvent,
        queue: &mut QueueHandle<'_, JobQueueKey>,
    ) {
        if let Some((old, new)) = change.of::<Pod>() {
            self.on_pod_changed(view, (old, new), queue);
        } else if let Some((old, new)) = change.of::<Job>() {
            on_job_changed(view, (old, new), queue);
        }
    }

    fn looks_through(&self, view: &ControllerView<'_>, key: &JobQueueKey) -> usize {
        let JobQueueKey::Job(key) = key else { return 0 };
        let job = view.caches.get::<Job>(key);
        job.map_or(0, |job| view.caches.count_controlled_by::<Pod>(job.metadata.uid))
    }

    fn reconcile(
        &mut self,
        view: &ControllerView<'_>,
        key: &JobQueueKey,
    ) -> ReconcilePlan<Box<JobSync>> {
        let key = match key {
            JobQueueKey::Job(key) => key,
            JobQueueKey::Orphan(key) => return sync_orphan_pod(view, key),
        };
        let Some(job) = view.caches.get::<Job>(key) else {
            self.state.forget_job(key);
            return ReconcilePlan::done();
        };
        if job.spec.managed_by.as_ref().is_some_and(|name| *name != MANAGED_BY) {
            return ReconcilePlan::done();
        }
        if job.is_finished() {
            self.state.failures.remove(key);
            return ReconcilePlan::done();
        }
        JobSync::start_sync(view, &mut self.state, job)
    }

    fn resume(
        &mut self,
        view: &ControllerView<'_>,
        _key: &JobQueueKey,
        sync: Box<JobSync>,
        answers: Vec<CallResult>,
    ) -> ReconcilePlan<Box<JobSync>> {
        sync.resume_sync(view, &mut self.state, &answers)
    }
}

impl JobController {
    /// Source: kubernetes/kubernetes:pkg/controller/job/job_controller.go `updatePod`.
    fn on_pod_changed(
        &mut self,
        view: &ControllerView<'_>,
        (old, new): (Option<&Arc<Pod>>, Option<&Arc<Pod>>),
        queue: &mut QueueHandle<'_, JobQueueKey>,
    ) {
        // Under `OnFailure`, restarts count towards the backoff limit.
        let restarts = |pod: &Arc<Pod>| {
            (pod.spec.restart_policy == RestartPolicy::OnFailure)
                .then(|| sync_plan::restart_count(pod))
        };
        if !is_relevant_pod_change(old, new) && old.and_then(restarts) == new.and_then(restarts) {
            return;
        }
        if let (Some(old), Some(new)) = (old, new)
            && old.metadata.owner_references != new.metadata.owner_references
            && let Some(previous_owner) = cached_controller_key::<Job>(view, &old.metadata)
        {
            queue.add_after(JobQueueKey::Job(previous_owner), BATCH_PERIOD);
        }
        let Some(pod) = new.or(old) else { return };
        let Some(key) = cached_controller_key::<Job>(view, &pod.metadata) else {
            if new.is_some_and(|pod| has_tracking_finalizer(pod)) {
                queue.add(JobQueueKey::Orphan(pod.key()));
            } else if new.is_some() && pod.metadata.controller().is_none() {
                jobs_matching_pod(view, pod)
                    .for_each(|job| queue.add_after(JobQueueKey::Job(job.key()), BATCH_PERIOD));
            }
            return;
        };
        let uid = pod.metadata.uid;
        if new.is_none_or(|pod| !has_tracking_finalizer(pod)) {
            self.state.observe_finalizer_removal(&key, uid);
        }
        if new.is_none_or(|pod| pod.metadata.is_terminating()) {
            self.state.expectations.deletion_observed(&key, uid);
        } else if old.is_none() {
            self.state.expectations.creation_observed(&key);
        }
        queue.add_after(JobQueueKey::Job(key), BATCH_PERIOD);
    }
}

/// The Jobs that could adopt a pod.
fn jobs_matching_pod<'a>(
    view: &'a ControllerView<'_>,
    pod: &'a Pod,
) -> impl Iterator<Item = &'a Arc<Job>> {
    let is_narrow = |selector: &LabelSelector| !selector.is_empty();
    let jobs = view.caches.objects_with_matching_selector::<Job>(&pod.metadata);
    jobs.filter(move |job| job.spec.selector.as_ref().is_some_and(is_narrow))
}

/// Spec changes are synced immediately; status changes are batched.
fn on_job_changed(
    view: &ControllerView<'_>,
    (old, new): (Option<&Arc<Job>>, Option<&Arc<Job>>),
    queue: &mut QueueHandle<'_, JobQueueKey>,
) {
    let Some(job) = new.or(old) else { return };
    let same = |old: &Arc<Job>| old.metadata.generation == job.metadata.generation;
    let delay = if new.is_some() && old.is_some_and(same) { BATCH_PERIOD } else { Span::ZERO };
    queue.add_after(JobQueueKey::Job(job.key()), delay);
    if new.is_none_or(|job| job.is_finished()) {
        let pods = view.caches.controlled_by::<Pod>(job.metadata.uid);
        let tracked = pods.filter(|pod| has_tracking_finalizer(pod));
        tracked.for_each(|pod| queue.add(JobQueueKey::Orphan(pod.key())));
    }
}

/// Removes the tracking finalizer from a pod without an active Job.
fn sync_orphan_pod(view: &ControllerView<'_>, key: &ObjectKey) -> ReconcilePlan<Box<JobSync>> {
    let Some(pod) = view.caches.get::<Pod>(key).filter(|pod| has_tracking_finalizer(pod)) else {
        return ReconcilePlan::done();
    };
    if pod.metadata.controller().is_some_and(|owner| owner.kind != Kind::Job) {
        return ReconcilePlan::done();
    }
    let job = cached_controller_key::<Job>(view, &pod.metadata);
    let job = job.and_then(|key| view.caches.get::<Job>(&key));
    if job.is_some_and(|job| !job.is_finished()) {
        return ReconcilePlan::done();
    }
    ReconcilePlan::last(vec![remove_tracking_finalizer(pod)])
}
