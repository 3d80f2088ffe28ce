//! Job tracking with finalizers: a finished pod's UID is recorded first, then its finalizer is
//! removed, and only then is it added to a counter.
//!
//! Source: kubernetes/kubernetes:pkg/controller/job/job_controller.go
//! (`trackJobStatusAndRemoveFinalizers`).

use std::sync::Arc;

use crate::api::job::{COMPLETE, FAILED, SUCCESS_CRITERIA_MET};
use crate::api::{Pod, PodPhase, Uid};
use crate::kernel::{OrderedSet, StableSort as _};

use super::completion_indexes::{completion_index, valid_completion_index};
use super::policy::{is_failed, match_failure_policy};
use super::sync_plan::{
    JobEvent, SyncPlan, ensure_condition, has_tracking_finalizer, new_condition,
};

/// The maximum number of finished pods that one sync counts.
/// Source: kubernetes/kubernetes:pkg/controller/job/job_controller.go `MaxUncountedPods`.
const MAX_UNCOUNTED_PODS: usize = 500;

impl SyncPlan {
    /// Records finished pods in the Job status, and returns the pods whose finalizer should be removed.
    pub fn count(&mut self) -> Vec<Arc<Pod>> {
        let status = &mut self.job.status;
        status.active = self.active;
        status.ready = Some(self.ready);
        status.terminating = Some(self.terminating);
        let mut pods = std::mem::take(&mut self.pods);
        if self.is_indexed() {
            pods.stable_sort_by_key(|pod| completion_index(pod).unwrap_or(-1));
        }
        pods.retain(|pod| has_tracking_finalizer(pod) && !self.handled.contains(&pod.metadata.uid));
        let tracked = pods.iter().map(|pod| pod.metadata.uid).collect();
        self.flush_uncounted_pods(&tracked);
        let mut release = Vec::new();
        let mut indexes = Vec::new();
        for pod in &pods {
            if !self.can_remove_finalizer(pod) {
                continue;
            }
            release.push(pod.clone());
            self.record_finished_pod(pod, &mut indexes);
            let uncounted = self.job.status.uncounted_terminated_pods.get_or_insert_default();
            let count = indexes.len() + uncounted.succeeded.len() + uncounted.failed.len();
            if count >= MAX_UNCOUNTED_PODS {
                self.has_uncounted = true;
                break;
            }
        }
        if self.is_indexed() {
            self.done = self.done.with(indexes);
            let status = &mut self.job.status;
            status.succeeded = self.done.total();
            status.completed_indexes = self.done.to_string().into();
            status.failed_indexes =
                self.failed_indexes.as_ref().map(|indexes| indexes.to_string().into());
        }
        self.pods = pods;
        self.add_interim_condition();
        release
    }

    /// True if the pod's outcome is final and no replacement needs its failure count.
    fn can_remove_finalizer(&self, pod: &Pod) -> bool {
        let finishing = self.job.metadata.is_terminating() || self.finished.is_some();
        if finishing || pod.status.phase == PodPhase::Succeeded {
            return true;
        }
        let waited_for = || {
            let index = completion_index(pod)?;
            self.replaced.get(&index).filter(|last| last.metadata.uid == pod.metadata.uid)
        };
        is_failed(pod, &self.job) && waited_for().is_none()
    }

    fn record_finished_pod(&mut self, pod: &Pod, indexes: &mut Vec<i32>) {
        let completions = self.job.spec.completions.unwrap_or(0);
        let (indexed, index) = (self.is_indexed(), valid_completion_index(pod, completions));
        let failed = is_failed(pod, &self.job);
        let fails =
            self.finished.as_ref().is_some_and(|condition| condition.kind != SUCCESS_CRITERIA_MET);
        let counts = match_failure_policy(self.job.spec.pod_failure_policy.as_ref(), pod).counts;
        let uncounted = self.job.status.uncounted_terminated_pods.get_or_insert_default();
        let uid = pod.metadata.uid;
        let known_as_failed = uncounted.failed.contains(&uid);
        if pod.status.phase == PodPhase::Succeeded && !known_as_failed {
            match index {
                Some(index) if indexed && !self.done_before.has(index) => indexes.push(index),
                _ if !indexed && !uncounted.succeeded.contains(&uid) => {
                    uncounted.succeeded.push(uid)
                }
                _ => {}
            }
        } else if (failed || fails) && !known_as_failed && (!indexed || index.is_some()) && counts {
            // When the Job fails, unfinished pods count as failed.
            uncounted.failed.push(uid);
        }
    }

    /// Moves pods without a finalizer from `uncountedTerminatedPods` to the counters.
    fn flush_uncounted_pods(&mut self, tracked: &OrderedSet<Uid>) {
        let status = &mut self.job.status;
        let uncounted = status.uncounted_terminated_pods.get_or_insert_default();
        let number = |before: usize, after: usize| i32::try_from(before - after).unwrap_or(0);
        let before = (uncounted.succeeded.len(), uncounted.failed.len());
        uncounted.succeeded.retain(|uid| tracked.contains(uid));
        uncounted.failed.retain(|uid| tracked.contains(uid));
        status.succeeded += number(before.0, uncounted.succeeded.len());
        status.failed += number(before.1, uncounted.failed.len());
    }

    /// Adds the interim condition. The terminal condition follows once all pods are counted.
    fn add_interim_condition(&mut self) {
        let Some(finished) = self.finished.take() else { return };
        let conditions = &mut self.job.status.conditions;
        let last = if finished.kind == SUCCESS_CRITERIA_MET { COMPLETE } else { FAILED };
        if finished.kind != FAILED && !conditions.is_true(&finished.kind) {
            conditions.0.push(finished.clone());
        }
        self.finished = Some(new_condition(last, &finished.reason, &finished.message, self.now));
    }

    /// Counts the `released` pods, whose finalizers were removed, and finishes the Job if no pods remain.
    /// Returns the Events to record.
    pub fn counted(&mut self, released: &OrderedSet<Uid>) -> Vec<JobEvent> {
        let tracked = self.pods.iter().map(|pod| pod.metadata.uid);
        let tracked: OrderedSet<Uid> = tracked.filter(|uid| !released.contains(uid)).collect();
        self.flush_uncounted_pods(&tracked);
        let status = &mut self.job.status;
        let uncounted = status.uncounted_terminated_pods.get_or_insert_default();
        let open = !uncounted.succeeded.is_empty() || !uncounted.failed.is_empty();
        let Some(finished) = self.finished.take().filter(|_| !open && !self.has_uncounted) else {
            return Vec::new();
        };
        if self.terminating > 0 {
            return Vec::new();
        }
        let failed = finished.kind == FAILED;
        let (reason, message) = (finished.reason.clone(), finished.message.clone());
        status.completion_time = status.completion_time.or((!failed).then_some(self.now));
        ensure_condition(&mut status.conditions, finished);
        if failed {
            return vec![(true, reason, message)];
        }
        let too_many = self
            .job
            .spec
            .completions
            .is_some_and(|completions| self.job.status.succeeded > completions);
        let text = "Too many succeeded pods running after completion count reached";
        let warning = too_many.then(|| (true, "TooManySucceededPods".into(), text.into()));
        warning.into_iter().chain([(false, "Completed".into(), "Job completed".into())]).collect()
    }
}
