//! Job controller: runs pods to completion until enough of them have succeeded.
//!
//! Soft state: what was made, deleted or released and is not yet seen in the cache, and how many pods
//! failed since the last success. A restarted controller waits less after a failure, once.
//!
//! | file | what lives there |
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

#[doc(hidden)]
pub use crate::aliases::controllers_job::*;

use std::sync::Arc;

use crate::api::{Job, Kind, LabelSelector, ObjectKey, Pod, Resource};
use crate::client::RetryLimit;
use crate::kernel::Span;

use super::config::Config;
use super::controller_trait::{Answer, Controller, Plan, Queue, View};
use super::informers::Change;
use super::pod_control::{matters, owner_of};

pub use sync::SyncState;
use sync::{Memory, free};
use sync_plan::is_tracked;

/// Changes of pods are gathered for so long before their Job is looked at.
/// Source: kubernetes/kubernetes:pkg/controller/job/job_controller.go `SyncJobBatchPeriod`.
const BATCH_PERIOD: Span = Span::secs(1);
/// The first and the longest delay after a failed API call, such as a pod that admission refuses.
/// Source: as above, `DefaultJobApiBackOff`, `MaxJobApiBackOff`.
const API_BACKOFF: (Span, Span) = (Span::secs(1), Span::mins(1));
/// Its own name in `managedBy`. Source: kubernetes/api:batch/v1/types.go `JobControllerName`.
const OWN_NAME: &str = "kubernetes.io/job-controller";

/// A piece of work.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Key {
    /// A Job.
    Job(ObjectKey),
    /// A pod with a finalizer that no Job waits for.
    Orphan(ObjectKey),
}

/// The Job controller.
#[derive(Clone, Debug, Default)]
pub struct JobController {
    memory: Memory,
}

impl Controller for JobController {
    type Key = Key;
    type Progress = Box<SyncState>;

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

    fn observe(&mut self, view: &View<'_>, change: &Change, queue: &mut Queue<'_, Key>) {
        if let Some((old, new)) = change.of::<Pod>() {
            self.pod_changed(view, (old, new), queue);
        } else if let Some((old, new)) = change.of::<Job>() {
            job_changed(view, (old, new), queue);
        }
    }

    fn looks_through(&self, view: &View<'_>, key: &Key) -> usize {
        let Key::Job(key) = key else { return 0 };
        let job = view.caches.get::<Job>(key);
        job.map_or(0, |job| view.caches.count_controlled_by::<Pod>(job.metadata.uid))
    }

    fn reconcile(&mut self, view: &View<'_>, key: &Key) -> Plan<Box<SyncState>> {
        let key = match key {
            Key::Job(key) => key,
            Key::Orphan(key) => return orphan(view, key),
        };
        let Some(job) = view.caches.get::<Job>(key) else {
            self.memory.forget(key);
            return Plan::done();
        };
        if job.spec.managed_by.as_ref().is_some_and(|name| *name != OWN_NAME) {
            return Plan::done();
        }
        if job.is_finished() {
            self.memory.failures.remove(key);
            return Plan::done();
        }
        SyncState::begin(view, &mut self.memory, job)
    }

    fn resume(
        &mut self,
        view: &View<'_>,
        _key: &Key,
        look: Box<SyncState>,
        answers: Vec<Answer>,
    ) -> Plan<Box<SyncState>> {
        look.answered(view, &mut self.memory, &answers)
    }
}

impl JobController {
    fn pod_changed(
        &mut self,
        view: &View<'_>,
        (old, new): (Option<&Arc<Pod>>, Option<&Arc<Pod>>),
        queue: &mut Queue<'_, Key>,
    ) {
        if !matters(old, new) {
            return;
        }
        let Some(pod) = new.or(old) else { return };
        let Some(key) = owner_of::<Job>(view, &pod.metadata) else {
            if new.is_some_and(|pod| is_tracked(pod)) {
                queue.add(Key::Orphan(pod.key()));
            } else if new.is_some() && pod.metadata.controller().is_none() {
                adopters(view, pod)
                    .for_each(|job| queue.add_after(Key::Job(job.key()), BATCH_PERIOD));
            }
            return;
        };
        let uid = pod.metadata.uid;
        if new.is_none_or(|pod| !is_tracked(pod)) {
            self.memory.released(&key, uid);
        }
        if new.is_none_or(|pod| pod.metadata.is_terminating()) {
            self.memory.expectations.deletion_observed(&key, uid);
        } else if old.is_none() {
            self.memory.expectations.creation_observed(&key);
        }
        queue.add_after(Key::Job(key), BATCH_PERIOD);
    }
}

/// The Jobs that could adopt a pod.
fn adopters<'a>(view: &'a View<'_>, pod: &'a Pod) -> impl Iterator<Item = &'a Arc<Job>> {
    let is_narrow = |selector: &LabelSelector| !selector.is_empty();
    let all = view.caches.selecting::<Job>(&pod.metadata);
    all.filter(move |job| job.spec.selector.as_ref().is_some_and(is_narrow))
}

/// A new wish is looked at at once, a new status with what else comes in a second.
fn job_changed(
    view: &View<'_>,
    (old, new): (Option<&Arc<Job>>, Option<&Arc<Job>>),
    queue: &mut Queue<'_, Key>,
) {
    let Some(job) = new.or(old) else { return };
    let same = |old: &Arc<Job>| old.metadata.generation == job.metadata.generation;
    let delay = if new.is_some() && old.is_some_and(same) { BATCH_PERIOD } else { Span::ZERO };
    queue.add_after(Key::Job(job.key()), delay);
    if new.is_none_or(|job| job.is_finished()) {
        let pods = view.caches.controlled_by::<Pod>(job.metadata.uid);
        let tracked = pods.filter(|pod| is_tracked(pod));
        tracked.for_each(|pod| queue.add(Key::Orphan(pod.key())));
    }
}

/// Takes the finalizer off a pod that no Job waits for.
fn orphan(view: &View<'_>, key: &ObjectKey) -> Plan<Box<SyncState>> {
    let Some(pod) = view.caches.get::<Pod>(key).filter(|pod| is_tracked(pod)) else {
        return Plan::done();
    };
    if pod.metadata.controller().is_some_and(|owner| owner.kind != Kind::Job) {
        return Plan::done();
    }
    let job = owner_of::<Job>(view, &pod.metadata);
    let job = job.and_then(|key| view.caches.get::<Job>(&key));
    if job.is_some_and(|job| !job.is_finished()) {
        return Plan::done();
    }
    Plan::last(vec![free(pod)])
}
