//! Per-index failure counts (`backoffLimitPerIndex`). The count is stored in a pod annotation, so a failed
//! pod is kept until the count has been copied to its replacement.
//!
//! Source: kubernetes/kubernetes:pkg/controller/job/{indexed_job_utils,backoff_utils}.go.

use std::sync::Arc;

use crate::api::job_policy::FailureAction;
use crate::api::{Job, Labels, Pod, Str, Time, Uid};
use crate::kernel::{OrderedMap, OrderedSet, Span};

use super::super::replicaset::deletion_order::is_active;
use super::completion_indexes::{IndexIntervals, completion_index, valid_completion_index};
use super::pod_failure_backoff::{BackoffRecord, pod_finish_time};
use super::policy::{is_failed, match_failure_policy};
use super::sync_plan::has_tracking_finalizer;

/// The annotation that holds the number of earlier failures of the pod's index.
/// Source: kubernetes/api:batch/v1/types.go `JobIndexFailureCountAnnotation`.
pub const FAILURE_COUNT: Str = arcstr::literal!("batch.kubernetes.io/job-index-failure-count");
/// The annotation that counts failures ignored by the pod failure policy. Source:
/// kubernetes/kubernetes:pkg/controller/job/indexed_job_utils.go `jobIndexIgnoredFailureCountAnnotation`.
pub const IGNORED_COUNT: Str =
    arcstr::literal!("batch.kubernetes.io/job-index-ignored-failure-count");

fn parse_count_annotation(pod: &Pod, annotation: &str) -> i32 {
    let text = pod.metadata.annotations.get(annotation);
    text.and_then(|text| text.parse().ok()).filter(|count| *count >= 0).unwrap_or(0)
}

/// The indexes that have failed permanently.
pub(super) fn failed_indexes(job: &Job, pods: &[Arc<Pod>]) -> IndexIntervals {
    let completions = job.spec.completions.unwrap_or(0);
    let limit = job.spec.backoff_limit_per_index.unwrap_or(i32::MAX);
    let text = job.status.failed_indexes.clone().unwrap_or_default();
    let fails_index = |pod: &&Arc<Pod>| {
        let result = match_failure_policy(job.spec.pod_failure_policy.as_ref(), pod);
        let by_rule = result.action == Some(FailureAction::FailIndex);
        let over_limit = result.counts && parse_count_annotation(pod, &FAILURE_COUNT) >= limit;
        has_tracking_finalizer(pod) && is_failed(pod, job) && (by_rule || over_limit)
    };
    let new =
        pods.iter().filter(fails_index).filter_map(|pod| valid_completion_index(pod, completions));
    IndexIntervals::parse(&text, completions).with(new)
}

/// Returns the last failed pod of each completion index that will be retried. Pods in `handled` have had
/// their finalizer removed and are already replaced.
///
/// Source: kubernetes/kubernetes:pkg/controller/job/indexed_job_utils.go
/// `getPodsWithDelayedDeletionPerIndex`.
pub(super) fn pods_awaiting_replacement(
    job: &Job,
    (pods, handled): (&[Arc<Pod>], &OrderedSet<Uid>),
    (done, failed): (&IndexIntervals, &IndexIntervals),
) -> OrderedMap<i32, Arc<Pod>> {
    let completions = job.spec.completions.unwrap_or(0);
    let active = pods.iter().filter(|pod| is_active(pod)).filter_map(|pod| completion_index(pod));
    let active = IndexIntervals::default().with(active);
    let open = |index: i32| !done.has(index) && !failed.has(index) && !active.has(index);
    let mut last: OrderedMap<i32, Arc<Pod>> = OrderedMap::new();
    let waits =
        |pod: &&Arc<Pod>| has_tracking_finalizer(pod) && !handled.contains(&pod.metadata.uid);
    for pod in pods.iter().filter(waits).filter(|pod| is_failed(pod, job)) {
        let Some(index) = valid_completion_index(pod, completions).filter(|index| open(*index))
        else {
            continue;
        };
        let count = |pod: &Pod| {
            parse_count_annotation(pod, &FAILURE_COUNT)
                + parse_count_annotation(pod, &IGNORED_COUNT)
        };
        // If the failure counts are equal, prefer the pod that finished later.
        let is_later = |previous: &Pod| {
            count(previous) <= count(pod) && pod_finish_time(previous) <= pod_finish_time(pod)
        };
        if last.get(&index).is_none_or(|previous| is_later(previous)) {
            last.insert(index, pod.clone());
        }
    }
    last
}

/// Returns the remaining backoff before the last failed pod of a completion index may be replaced.
pub fn remaining_backoff(last: Option<&Arc<Pod>>, delays: (Span, Span), now: Time) -> Span {
    let Some(pod) = last else { return Span::ZERO };
    let before =
        parse_count_annotation(pod, &FAILURE_COUNT) + parse_count_annotation(pod, &IGNORED_COUNT);
    let count = u32::try_from(before).unwrap_or(0) + 1;
    BackoffRecord { count, last: Some(pod_finish_time(pod)) }.remaining(delays, now)
}

/// Records the index's previous failure counts on a new pod.
pub(super) fn add_failure_annotations(
    job: &Job,
    annotations: Labels,
    last: Option<&Arc<Pod>>,
) -> Labels {
    let mut counts = last.map_or((0, 0), |pod| {
        (parse_count_annotation(pod, &FAILURE_COUNT), parse_count_annotation(pod, &IGNORED_COUNT))
    });
    if let Some(pod) = last {
        let counted = match_failure_policy(job.spec.pod_failure_policy.as_ref(), pod).counts;
        let count = if counted { &mut counts.0 } else { &mut counts.1 };
        *count += 1;
    }
    let annotations = annotations.with(FAILURE_COUNT, counts.0.to_string());
    if counts.1 > 0 { annotations.with(IGNORED_COUNT, counts.1.to_string()) } else { annotations }
}
