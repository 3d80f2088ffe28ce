//! Per-index failure counts (`backoffLimitPerIndex`): a pod carries its index's count, so a failed
//! pod is kept until its replacement has inherited it.
//!
//! Source: kubernetes/kubernetes:pkg/controller/job/{indexed_job_utils,backoff_utils}.go.

use std::sync::Arc;

use crate::api::job_policy::FailureAction;
use crate::api::{Job, Labels, Pod, Str, Time, Uid};
use crate::kernel::{OrderedMap, OrderedSet, Span};

use super::super::replicaset::deletion_order::is_active;
use super::completion_indexes::{Indexes, index_of, valid_index};
use super::pod_failure_backoff::{Failures, finished};
use super::policy::{is_failed, judge};
use super::sync_plan::is_tracked;

/// Annotation: how often the index had failed before this pod.
/// Source: kubernetes/api:batch/v1/types.go `JobIndexFailureCountAnnotation`.
pub const FAILURE_COUNT: Str = arcstr::literal!("batch.kubernetes.io/job-index-failure-count");
/// The same for failures that a rule ignored. Source: kubernetes/kubernetes:pkg/controller/job/
/// indexed_job_utils.go `jobIndexIgnoredFailureCountAnnotation`.
pub const IGNORED_COUNT: Str =
    arcstr::literal!("batch.kubernetes.io/job-index-ignored-failure-count");

fn number(pod: &Pod, annotation: &str) -> i32 {
    let text = pod.metadata.annotations.get(annotation);
    text.and_then(|text| text.parse().ok()).filter(|count| *count >= 0).unwrap_or(0)
}

/// The indexes that have failed for good.
pub(super) fn failed(job: &Job, pods: &[Arc<Pod>]) -> Indexes {
    let completions = job.spec.completions.unwrap_or(0);
    let limit = job.spec.backoff_limit_per_index.unwrap_or(i32::MAX);
    let text = job.status.failed_indexes.clone().unwrap_or_default();
    let gives_up = |pod: &&Arc<Pod>| {
        let judgement = judge(job.spec.pod_failure_policy.as_ref(), pod);
        let at_once = judgement.action == Some(FailureAction::FailIndex);
        let too_often = judgement.counts && number(pod, &FAILURE_COUNT) >= limit;
        is_tracked(pod) && is_failed(pod, job) && (at_once || too_often)
    };
    let new = pods.iter().filter(gives_up).filter_map(|pod| valid_index(pod, completions));
    Indexes::parse(&text, completions).with(new)
}

/// The last failed pod of each index that must be tried again. Pods whose finalizer was taken off
/// (`handled`) have a successor already.
///
/// Source: kubernetes/kubernetes:pkg/controller/job/indexed_job_utils.go
/// `getPodsWithDelayedDeletionPerIndex`.
pub(super) fn replaced(
    job: &Job,
    (pods, handled): (&[Arc<Pod>], &OrderedSet<Uid>),
    (done, failed): (&Indexes, &Indexes),
) -> OrderedMap<i32, Arc<Pod>> {
    let completions = job.spec.completions.unwrap_or(0);
    let active = pods.iter().filter(|pod| is_active(pod)).filter_map(|pod| index_of(pod));
    let active = Indexes::default().with(active);
    let open = |index: i32| !done.has(index) && !failed.has(index) && !active.has(index);
    let mut last: OrderedMap<i32, Arc<Pod>> = OrderedMap::new();
    let waits = |pod: &&Arc<Pod>| is_tracked(pod) && !handled.contains(&pod.metadata.uid);
    for pod in pods.iter().filter(waits).filter(|pod| is_failed(pod, job)) {
        let Some(index) = valid_index(pod, completions).filter(|index| open(*index)) else {
            continue;
        };
        let count = |pod: &Pod| number(pod, &FAILURE_COUNT) + number(pod, &IGNORED_COUNT);
        // Of two with the same count the one that ended later.
        let is_later = |known: &Pod| count(known) <= count(pod) && finished(known) <= finished(pod);
        if last.get(&index).is_none_or(|known| is_later(known)) {
            last.insert(index, pod.clone());
        }
    }
    last
}

/// How long an index must wait after its last failed pod.
#[must_use]
pub fn remaining(last: Option<&Arc<Pod>>, delays: (Span, Span), now: Time) -> Span {
    let Some(pod) = last else { return Span::ZERO };
    let before = number(pod, &FAILURE_COUNT) + number(pod, &IGNORED_COUNT);
    let count = u32::try_from(before).unwrap_or(0) + 1;
    Failures { count, last: Some(finished(pod)) }.remaining(delays, now)
}

/// What a new pod carries of the failures before it.
pub(super) fn annotate(job: &Job, annotations: Labels, last: Option<&Arc<Pod>>) -> Labels {
    let mut counts =
        last.map_or((0, 0), |pod| (number(pod, &FAILURE_COUNT), number(pod, &IGNORED_COUNT)));
    if let Some(pod) = last {
        let counted = judge(job.spec.pod_failure_policy.as_ref(), pod).counts;
        let count = if counted { &mut counts.0 } else { &mut counts.1 };
        *count += 1;
    }
    let annotations = annotations.with(FAILURE_COUNT, counts.0.to_string());
    if counts.1 > 0 { annotations.with(IGNORED_COUNT, counts.1.to_string()) } else { annotations }
}
