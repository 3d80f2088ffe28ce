//! Job tracking with finalizers: a finished pod's UID is recorded first, then its finalizer is
//! removed, and only then is it added to a counter.
//!
//! Source: kubernetes/kubernetes:pkg/controller/job/job_controller.go
//! (`trackJobStatusAndRemoveFinalizers`).

use std::sync::Arc;

use crate::api::job::{COMPLETE, FAILED, SUCCESS_CRITERIA_MET};
use crate::api::{Pod, PodPhase, Uid};
use crate::kernel::OrderedSet;

use super::completion_indexes::{index_of, valid_index};
use super::policy::{is_failed, judge};
use super::sync_plan::{SyncPlan, Word, condition, ensure, is_tracked};

/// Most pods whose end one look counts.
/// Source: kubernetes/kubernetes:pkg/controller/job/job_controller.go `MaxUncountedPods`.
const UNCOUNTED_MAX: usize = 500;

impl SyncPlan {
    /// Writes the pods that have ended into the status; those whose finalizer goes next.
    pub fn count(&mut self) -> Vec<Arc<Pod>> {
        let status = &mut self.job.status;
        status.active = self.active;
        status.ready = Some(self.ready);
        status.terminating = Some(self.terminating);
        let mut pods = std::mem::take(&mut self.pods);
        if self.is_indexed() {
            pods.sort_by_key(|pod| index_of(pod).unwrap_or(-1));
        }
        pods.retain(|pod| is_tracked(pod) && !self.handled.contains(&pod.metadata.uid));
        let tracked = pods.iter().map(|pod| pod.metadata.uid).collect();
        self.take_over(&tracked);
        let mut release = Vec::new();
        let mut indexes = Vec::new();
        for pod in &pods {
            if !self.may_release(pod) {
                continue;
            }
            release.push(pod.clone());
            self.note_end(pod, &mut indexes);
            let uncounted = self.job.status.uncounted_terminated_pods.get_or_insert_default();
            let count = indexes.len() + uncounted.succeeded.len() + uncounted.failed.len();
            if count >= UNCOUNTED_MAX {
                self.left_over = true;
                break;
            }
        }
        if self.is_indexed() {
            self.done = self.done.with(indexes);
            let status = &mut self.job.status;
            status.succeeded = self.done.total();
            status.completed_indexes = self.done.to_string().into();
            status.failed_indexes = self.failed_indexes.as_ref().map(|it| it.to_string().into());
        }
        self.pods = pods;
        self.announce_end();
        release
    }

    /// Whether a pod's finalizer may go: its end is decided, and no successor must learn from it.
    fn may_release(&self, pod: &Pod) -> bool {
        let over = self.job.metadata.is_terminating() || self.finished.is_some();
        if over || pod.status.phase == PodPhase::Succeeded {
            return true;
        }
        let waited_for = || {
            let index = index_of(pod)?;
            self.replaced.get(&index).filter(|it| it.metadata.uid == pod.metadata.uid)
        };
        is_failed(pod, &self.job) && waited_for().is_none()
    }

    fn note_end(&mut self, pod: &Pod, indexes: &mut Vec<i32>) {
        let completions = self.job.spec.completions.unwrap_or(0);
        let (indexed, index) = (self.is_indexed(), valid_index(pod, completions));
        let failed = is_failed(pod, &self.job);
        let fails = self.finished.as_ref().is_some_and(|it| it.kind != SUCCESS_CRITERIA_MET);
        let counts = judge(self.job.spec.pod_failure_policy.as_ref(), pod).counts;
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
            // When the Job is over, whatever has not ended counts as failed.
            uncounted.failed.push(uid);
        }
    }

    /// Pods without a finalizer leave the list of the uncounted and are counted.
    fn take_over(&mut self, tracked: &OrderedSet<Uid>) {
        let status = &mut self.job.status;
        let uncounted = status.uncounted_terminated_pods.get_or_insert_default();
        let number = |before: usize, after: usize| i32::try_from(before - after).unwrap_or(0);
        let before = (uncounted.succeeded.len(), uncounted.failed.len());
        uncounted.succeeded.retain(|uid| tracked.contains(uid));
        uncounted.failed.retain(|uid| tracked.contains(uid));
        status.succeeded += number(before.0, uncounted.succeeded.len());
        status.failed += number(before.1, uncounted.failed.len());
    }

    /// The end is announced by one condition and confirmed by another when all pods are counted.
    fn announce_end(&mut self) {
        let Some(finished) = self.finished.take() else { return };
        let conditions = &mut self.job.status.conditions;
        let last = if finished.kind == SUCCESS_CRITERIA_MET { COMPLETE } else { FAILED };
        if finished.kind != FAILED && !conditions.is_true(&finished.kind) {
            conditions.0.push(finished.clone());
        }
        self.finished = Some(condition(last, &finished.reason, &finished.message, self.now));
    }

    /// These pods lost their finalizer: are all counted, and is the Job over? The Event of its end.
    pub fn counted(&mut self, released: &OrderedSet<Uid>) -> Vec<Word> {
        let tracked = self.pods.iter().map(|pod| pod.metadata.uid);
        let tracked: OrderedSet<Uid> = tracked.filter(|uid| !released.contains(uid)).collect();
        self.take_over(&tracked);
        let status = &mut self.job.status;
        let uncounted = status.uncounted_terminated_pods.get_or_insert_default();
        let open = !uncounted.succeeded.is_empty() || !uncounted.failed.is_empty();
        let Some(finished) = self.finished.take().filter(|_| !open && !self.left_over) else {
            return Vec::new();
        };
        if self.terminating > 0 {
            return Vec::new();
        }
        let failed = finished.kind == FAILED;
        let (reason, message) = (finished.reason.clone(), finished.message.clone());
        status.completion_time = status.completion_time.or((!failed).then_some(self.now));
        ensure(&mut status.conditions, finished);
        if failed {
            return vec![(true, reason, message)];
        }
        let too_many = self.job.spec.completions.is_some_and(|it| self.job.status.succeeded > it);
        let text = "Too many succeeded pods running after completion count reached";
        let warning = too_many.then(|| (true, "TooManySucceededPods".into(), text.into()));
        warning.into_iter().chain([(false, "Completed".into(), "Job completed".into())]).collect()
    }
}
