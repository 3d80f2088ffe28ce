//! Tests of one Job and its pods.

use crate::api::job::{COMPLETE, CompletionMode, FAILED};
use crate::api::job_policy::{
    FailureAction, OnExitCodes, PodFailurePolicy, PodFailurePolicyRule, SuccessPolicy,
    SuccessPolicyRule,
};
use crate::api::pod::{ContainerState, ContainerStateTerminated, ContainerStatus, RestartPolicy};
use crate::api::{Object, PodPhase, Time};

use super::super::test_harness::{Harness, default_namespace_key, mark_pod_ready};
use super::super::work_queue_runner::Runner;
use super::completion_indexes::completion_index;
use super::*;

fn harness_with_job(change: impl FnOnce(&mut Job)) -> Harness {
    let mut job = Job::default();
    job.metadata.name = "sum".into();
    job.metadata.namespace = "default".into();
    job.metadata.uid = crate::api::Uid::new(77);
    job.spec.template.spec.restart_policy = RestartPolicy::Never;
    change(&mut job);
    let mut object: Object = job.into();
    object.prepare_for_create();
    object.complete();
    let mut harness = Harness::new(&[
        Runner::<JobController>::ENTRY,
        Runner::<ttl_after_finished::TtlAfterFinishedController>::ENTRY,
    ]);
    harness.create(object);
    harness.run_until_idle();
    harness
}

fn get_job(harness: &Harness) -> Arc<Job> {
    harness.get::<Job>(&default_namespace_key("sum")).unwrap()
}

fn active_pods(harness: &Harness) -> Vec<Arc<Pod>> {
    harness
        .list_objects::<Pod>()
        .into_iter()
        .filter(|pod| !pod.is_terminal() && !pod.metadata.is_terminating())
        .collect()
}

fn finish_pod(harness: &mut Harness, pod: &Pod, exit_code: i32) {
    let ended = ContainerStateTerminated {
        exit_code,
        finished_at: Time(harness.now),
        ..ContainerStateTerminated::default()
    };
    harness.modify::<Pod>(&pod.key(), |pod| {
        pod.spec.node_name = "n1".into();
        pod.status.phase = if exit_code == 0 { PodPhase::Succeeded } else { PodPhase::Failed };
        let state =
            ContainerState { terminated: Some(Box::new(ended)), ..ContainerState::default() };
        let status = ContainerStatus { name: "c".into(), state, ..ContainerStatus::default() };
        pod.status.container_statuses = vec![status].into();
    });
}

/// Finishes every active pod with `exit_code` and lets the controller sync.
fn finish_all_pods(harness: &mut Harness, exit_code: i32) {
    for pod in active_pods(harness) {
        finish_pod(harness, &pod, exit_code);
    }
    harness.advance_clock(Span::secs(2));
}

fn status_pod_counts(harness: &Harness) -> (i32, i32, i32) {
    let status = &get_job(harness).status;
    (status.active, status.succeeded, status.failed)
}

#[test]
fn job_respects_parallelism_until_completions_are_reached() {
    let mut harness = harness_with_job(|job| {
        job.spec.parallelism = Some(2);
        job.spec.completions = Some(5);
    });
    assert_eq!((active_pods(&harness).len(), status_pod_counts(&harness)), (2, (2, 0, 0)));
    finish_all_pods(&mut harness, 0);
    assert_eq!((active_pods(&harness).len(), status_pod_counts(&harness)), (2, (2, 2, 0)));
    finish_all_pods(&mut harness, 0);
    assert_eq!((active_pods(&harness).len(), status_pod_counts(&harness)), (1, (1, 4, 0)));
    finish_all_pods(&mut harness, 0);
    assert_eq!(status_pod_counts(&harness), (0, 5, 0));
    let done = get_job(&harness);
    assert!(done.status.conditions.is_true(&COMPLETE) && done.status.completion_time.is_some());
    assert!(harness.list_objects::<Pod>().iter().all(|pod| !has_tracking_finalizer(pod)));
    assert_eq!(harness.event_messages().last().unwrap(), "Completed: Job completed");
}

#[test]
fn failed_pod_is_retried_with_backoff_up_to_the_limit() {
    let mut harness = harness_with_job(|job| job.spec.backoff_limit = Some(2));
    for wait in [10, 20] {
        finish_all_pods(&mut harness, 1);
        assert_eq!(active_pods(&harness).len(), 0);
        harness.advance_clock(Span::secs(wait - 4));
        assert_eq!(active_pods(&harness).len(), 0);
        harness.advance_clock(Span::secs(3));
        assert_eq!(active_pods(&harness).len(), 1, "after {wait} s");
    }
    finish_all_pods(&mut harness, 1);
    let finished = get_job(&harness);
    assert!(finished.status.conditions.is_true(&FAILED));
    assert_eq!((status_pod_counts(&harness), active_pods(&harness).len()), ((0, 0, 3), 0));
    let want = "BackoffLimitExceeded: Job has reached the specified backoff limit";
    assert_eq!(harness.event_messages().last().unwrap(), want);
}

#[test]
fn indexed_job_completes_when_every_index_succeeds() {
    let mut harness = harness_with_job(|job| {
        job.spec.completion_mode = CompletionMode::Indexed;
        job.spec.parallelism = Some(3);
        job.spec.completions = Some(4);
    });
    let indexes = |harness: &Harness| {
        let mut sorted: Vec<_> =
            active_pods(harness).iter().map(|pod| completion_index(pod).unwrap()).collect();
        sorted.sort_unstable();
        sorted
    };
    assert_eq!(indexes(&harness), [0, 1, 2]);
    let second =
        active_pods(&harness).into_iter().find(|pod| completion_index(pod) == Some(1)).unwrap();
    assert!(second.metadata.name.starts_with("sum-1-"));
    assert_eq!(second.spec.rest.get("hostname").unwrap(), "sum-1");
    finish_pod(&mut harness, &second, 0);
    harness.advance_clock(Span::secs(2));
    assert_eq!(
        (indexes(&harness), get_job(&harness).status.completed_indexes.as_str()),
        (vec![0, 2, 3], "1")
    );
    finish_all_pods(&mut harness, 0);
    assert_eq!(get_job(&harness).status.completed_indexes, "0-3");
    assert!(get_job(&harness).is_finished());
}

#[test]
fn exceeding_backoff_limit_per_index_does_not_fail_other_indexes() {
    let mut harness = harness_with_job(|job| {
        job.spec.completion_mode = CompletionMode::Indexed;
        job.spec.parallelism = Some(2);
        job.spec.completions = Some(2);
        job.spec.backoff_limit_per_index = Some(1);
    });
    for _ in 0..2 {
        for pod in active_pods(&harness) {
            finish_pod(&mut harness, &pod, i32::from(completion_index(&pod) == Some(0)));
        }
        harness.advance_clock(Span::secs(30));
    }
    let finished = get_job(&harness);
    assert_eq!(finished.status.failed_indexes.as_deref(), Some("0"));
    assert_eq!(finished.status.completed_indexes, "1");
    assert!(finished.status.conditions.is_true(&FAILED));
    assert_eq!(harness.event_messages().last().unwrap(), "FailedIndexes: Job has failed indexes");
}

#[test]
fn pod_failure_policy_fails_the_job_or_ignores_the_failure() {
    let rule = |action, code| PodFailurePolicyRule {
        action,
        on_exit_codes: Some(OnExitCodes {
            container_name: None,
            operator: "In".into(),
            values: vec![code],
        }),
        on_pod_conditions: Vec::new(),
    };
    let rules = vec![rule(FailureAction::Ignore, 3), rule(FailureAction::FailJob, 42)];
    let mut harness = harness_with_job(|job| {
        job.spec.backoff_limit = Some(0);
        job.spec.pod_failure_policy = Some(PodFailurePolicy { rules });
    });
    finish_all_pods(&mut harness, 3);
    harness.advance_clock(Span::secs(60));
    assert_eq!((status_pod_counts(&harness), active_pods(&harness).len()), ((1, 0, 0), 1));
    finish_all_pods(&mut harness, 42);
    assert!(get_job(&harness).status.conditions.is_true(&FAILED));
    let events = harness.event_messages();
    let last = events.last().unwrap();
    assert!(last.starts_with("PodFailurePolicy: Container c for pod default/sum-"), "{last}");
    assert!(last.ends_with("failed with exit code 42 matching FailJob rule at index 1"), "{last}");
}

#[test]
fn success_policy_completes_the_job_when_one_index_succeeds() {
    let mut harness = harness_with_job(|job| {
        job.spec.completion_mode = CompletionMode::Indexed;
        job.spec.parallelism = Some(3);
        job.spec.completions = Some(3);
        let first =
            SuccessPolicyRule { succeeded_indexes: Some("0".into()), succeeded_count: None };
        job.spec.success_policy = Some(SuccessPolicy { rules: vec![first] });
    });
    let leader =
        active_pods(&harness).into_iter().find(|pod| completion_index(pod) == Some(0)).unwrap();
    finish_pod(&mut harness, &leader, 0);
    for _ in 0..3 {
        harness.advance_clock(Span::secs(2));
        let terminating: Vec<_> = harness
            .list_objects::<Pod>()
            .into_iter()
            .filter(|pod| pod.metadata.is_terminating())
            .collect();
        terminating.iter().for_each(|pod| harness.remove(Kind::Pod, &pod.key()));
    }
    let finished = get_job(&harness);
    assert!(finished.status.conditions.is_true(&COMPLETE), "{:?}", finished.status);
    assert_eq!(finished.status.conditions.get(&COMPLETE).unwrap().reason, "SuccessPolicy");
}

#[test]
fn job_can_be_suspended_and_resumed() {
    let mut harness = harness_with_job(|job| job.spec.suspend = true);
    assert_eq!(active_pods(&harness).len(), 0);
    let set_suspend = |harness: &mut Harness, suspend| {
        harness.modify::<Job>(&default_namespace_key("sum"), |job| {
            job.spec.suspend = suspend;
            job.metadata.generation += 1;
        });
        harness.advance_clock(Span::secs(2));
    };
    set_suspend(&mut harness, false);
    assert_eq!(active_pods(&harness).len(), 1);
    set_suspend(&mut harness, true);
    assert_eq!((active_pods(&harness).len(), status_pod_counts(&harness)), (0, (0, 0, 0)));
    let events: Vec<String> =
        harness.event_messages().into_iter().filter(|event| !event.starts_with("Succ")).collect();
    assert_eq!(
        events,
        ["Suspended: Job suspended", "Resumed: Job resumed", "Suspended: Job suspended"]
    );
}

#[test]
fn tracking_finalizer_is_added_on_adoption_and_removed_on_release() {
    let mut harness = harness_with_job(|job| {
        job.spec.parallelism = Some(2);
        job.spec.completions = Some(2);
    });
    let [adopted, released] = active_pods(&harness).try_into().unwrap();
    harness.modify::<Pod>(&adopted.key(), |pod| {
        pod.metadata.owner_references.clear();
        pod.metadata.finalizers.clear();
    });
    harness.modify::<Pod>(&released.key(), |pod| pod.metadata.labels = Default::default());
    harness.advance_clock(Span::secs(2));
    let (adopted, released) =
        (harness.get::<Pod>(&adopted.key()).unwrap(), harness.get::<Pod>(&released.key()).unwrap());
    assert!(has_tracking_finalizer(&adopted) && adopted.metadata.controller().is_some());
    assert!(!has_tracking_finalizer(&released) && released.metadata.controller().is_none());
    finish_pod(&mut harness, &adopted, 0);
    harness.advance_clock(Span::secs(2));
    assert_eq!(status_pod_counts(&harness), (1, 1, 0));
    assert!(!has_tracking_finalizer(&harness.get::<Pod>(&adopted.key()).unwrap()));
}

#[test]
fn active_deadline_fails_the_job_and_deletes_its_pods() {
    let mut harness = harness_with_job(|job| job.spec.active_deadline_seconds = Some(30));
    let pod = active_pods(&harness)[0].key();
    mark_pod_ready(&mut harness, &pod);
    harness.advance_clock(Span::secs(29));
    assert!(!harness.get::<Pod>(&pod).unwrap().metadata.is_terminating());
    harness.advance_clock(Span::secs(2));
    assert!(harness.get::<Pod>(&pod).unwrap().metadata.is_terminating());
    // The Job finishes only after its last pod has terminated.
    assert!(!get_job(&harness).is_finished());
    harness.remove(Kind::Pod, &pod);
    harness.advance_clock(Span::secs(2));
    assert!(get_job(&harness).status.conditions.is_true(&FAILED));
    assert!(harness.event_messages().last().unwrap().starts_with("DeadlineExceeded"));
}

#[test]
fn deadline_that_overflows_a_go_duration_expires_immediately() {
    let failed = |seconds| {
        let mut harness = harness_with_job(|job| job.spec.active_deadline_seconds = Some(seconds));
        harness.advance_clock(Span::secs(2));
        get_job(&harness).status.conditions.is_true(&FAILED)
    };
    assert_eq!([9_223_372_036, i64::MAX].map(failed), [false, true]);
}

#[test]
fn finished_job_is_deleted_after_its_ttl() {
    let mut harness = harness_with_job(|job| job.spec.ttl_seconds_after_finished = Some(60));
    finish_all_pods(&mut harness, 0);
    assert!(get_job(&harness).is_finished());
    harness.advance_clock(Span::secs(50));
    assert!(!get_job(&harness).metadata.is_terminating());
    harness.advance_clock(Span::secs(20));
    assert!(get_job(&harness).metadata.is_terminating());
}

#[test]
fn deleted_pod_counts_as_failed_and_job_deletion_removes_finalizers() {
    let mut harness = harness_with_job(|_| {});
    let pod = active_pods(&harness)[0].clone();
    let now = Time(harness.now);
    harness.modify::<Pod>(&pod.key(), |pod| pod.metadata.deletion_timestamp = Some(now));
    harness.advance_clock(Span::secs(15));
    assert_eq!((active_pods(&harness).len(), status_pod_counts(&harness)), (1, (1, 0, 1)));
    harness.remove(Kind::Job, &default_namespace_key("sum"));
    harness.run_until_idle();
    assert!(harness.list_objects::<Pod>().iter().all(|pod| !has_tracking_finalizer(pod)));
}
