//! Tests of one Job and its pods.

use crate::api::job::{COMPLETE, CompletionMode, FAILED};
use crate::api::job_policy::{
    FailureAction, OnExitCodes, PodFailurePolicy, PodFailurePolicyRule, SuccessPolicy,
    SuccessPolicyRule,
};
use crate::api::pod::{ContainerState, ContainerStateTerminated, ContainerStatus, RestartPolicy};
use crate::api::{Object, PodPhase, Time};

use super::super::test_harness::{Rig, key, make_ready};
use super::super::work_queue_runner::Runner;
use super::completion_indexes::index_of;
use super::*;

fn job(change: impl FnOnce(&mut Job)) -> Rig {
    let mut job = Job::default();
    job.metadata.name = "sum".into();
    job.metadata.namespace = "default".into();
    job.metadata.uid = crate::api::Uid::new(77);
    job.spec.template.spec.restart_policy = RestartPolicy::Never;
    change(&mut job);
    let mut object: Object = job.into();
    object.prepare_for_create();
    object.complete();
    let mut rig = Rig::new(&[
        Runner::<JobController>::ENTRY,
        Runner::<ttl_after_finished::TtlAfterFinishedController>::ENTRY,
    ]);
    rig.create(object);
    rig.settle();
    rig
}

fn get(rig: &Rig) -> Arc<Job> {
    rig.get::<Job>(&key("sum")).unwrap()
}

fn active(rig: &Rig) -> Vec<Arc<Pod>> {
    rig.all::<Pod>()
        .into_iter()
        .filter(|pod| !pod.is_terminal() && !pod.metadata.is_terminating())
        .collect()
}

/// The container of a pod ends with this code.
fn end(rig: &mut Rig, pod: &Pod, exit_code: i32) {
    let ended = ContainerStateTerminated {
        exit_code,
        finished_at: Time(rig.now),
        ..ContainerStateTerminated::default()
    };
    rig.change::<Pod>(&pod.key(), |pod| {
        pod.spec.node_name = "n1".into();
        pod.status.phase = if exit_code == 0 { PodPhase::Succeeded } else { PodPhase::Failed };
        let state =
            ContainerState { terminated: Some(Box::new(ended)), ..ContainerState::default() };
        let status = ContainerStatus { name: "c".into(), state, ..ContainerStatus::default() };
        pod.status.container_statuses = vec![status].into();
    });
}

/// Ends every active pod with this code, and gives the controller time to see it.
fn end_all(rig: &mut Rig, exit_code: i32) {
    for pod in active(rig) {
        end(rig, &pod, exit_code);
    }
    rig.pass(Span::secs(2));
}

fn counts(rig: &Rig) -> (i32, i32, i32) {
    let status = &get(rig).status;
    (status.active, status.succeeded, status.failed)
}

#[test]
fn as_many_pods_run_at_once_as_are_wanted_until_enough_have_ended_well() {
    let mut rig = job(|job| {
        job.spec.parallelism = Some(2);
        job.spec.completions = Some(5);
    });
    assert_eq!((active(&rig).len(), counts(&rig)), (2, (2, 0, 0)));
    end_all(&mut rig, 0);
    assert_eq!((active(&rig).len(), counts(&rig)), (2, (2, 2, 0)));
    end_all(&mut rig, 0);
    assert_eq!((active(&rig).len(), counts(&rig)), (1, (1, 4, 0)));
    end_all(&mut rig, 0);
    assert_eq!(counts(&rig), (0, 5, 0));
    let done = get(&rig);
    assert!(done.status.conditions.is_true(&COMPLETE) && done.status.completion_time.is_some());
    assert!(rig.all::<Pod>().iter().all(|pod| !is_tracked(pod)));
    assert_eq!(rig.told().last().unwrap(), "Completed: Job completed");
}

#[test]
fn a_failed_pod_is_replaced_later_each_time_until_the_limit() {
    let mut rig = job(|job| job.spec.backoff_limit = Some(2));
    for wait in [10, 20] {
        end_all(&mut rig, 1);
        assert_eq!(active(&rig).len(), 0);
        rig.pass(Span::secs(wait - 4));
        assert_eq!(active(&rig).len(), 0);
        rig.pass(Span::secs(3));
        assert_eq!(active(&rig).len(), 1, "after {wait} s");
    }
    end_all(&mut rig, 1);
    let over = get(&rig);
    assert!(over.status.conditions.is_true(&FAILED));
    assert_eq!((counts(&rig), active(&rig).len()), ((0, 0, 3), 0));
    let want = "BackoffLimitExceeded: Job has reached the specified backoff limit";
    assert_eq!(rig.told().last().unwrap(), want);
}

#[test]
fn each_index_must_end_well_once() {
    let mut rig = job(|job| {
        job.spec.completion_mode = CompletionMode::Indexed;
        job.spec.parallelism = Some(3);
        job.spec.completions = Some(4);
    });
    let indexes = |rig: &Rig| {
        let mut all: Vec<_> = active(rig).iter().map(|pod| index_of(pod).unwrap()).collect();
        all.sort_unstable();
        all
    };
    assert_eq!(indexes(&rig), [0, 1, 2]);
    let second = active(&rig).into_iter().find(|pod| index_of(pod) == Some(1)).unwrap();
    assert!(second.metadata.name.starts_with("sum-1-"));
    assert_eq!(second.spec.rest.get("hostname").unwrap(), "sum-1");
    end(&mut rig, &second, 0);
    rig.pass(Span::secs(2));
    assert_eq!((indexes(&rig), get(&rig).status.completed_indexes.as_str()), (vec![0, 2, 3], "1"));
    end_all(&mut rig, 0);
    assert_eq!(get(&rig).status.completed_indexes, "0-3");
    assert!(get(&rig).is_finished());
}

#[test]
fn failures_count_for_each_index_when_they_shall() {
    let mut rig = job(|job| {
        job.spec.completion_mode = CompletionMode::Indexed;
        job.spec.parallelism = Some(2);
        job.spec.completions = Some(2);
        job.spec.backoff_limit_per_index = Some(1);
    });
    for _ in 0..2 {
        for pod in active(&rig) {
            end(&mut rig, &pod, i32::from(index_of(&pod) == Some(0)));
        }
        rig.pass(Span::secs(30));
    }
    let over = get(&rig);
    assert_eq!(over.status.failed_indexes.as_deref(), Some("0"));
    assert_eq!(over.status.completed_indexes, "1");
    assert!(over.status.conditions.is_true(&FAILED));
    assert_eq!(rig.told().last().unwrap(), "FailedIndexes: Job has failed indexes");
}

#[test]
fn a_rule_ends_the_job_at_once_or_lets_a_failure_pass() {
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
    let mut rig = job(|job| {
        job.spec.backoff_limit = Some(0);
        job.spec.pod_failure_policy = Some(PodFailurePolicy { rules });
    });
    end_all(&mut rig, 3);
    rig.pass(Span::secs(60));
    assert_eq!((counts(&rig), active(&rig).len()), ((1, 0, 0), 1));
    end_all(&mut rig, 42);
    assert!(get(&rig).status.conditions.is_true(&FAILED));
    let said = rig.told();
    let last = said.last().unwrap();
    assert!(last.starts_with("PodFailurePolicy: Container c for pod default/sum-"), "{last}");
    assert!(last.ends_with("failed with exit code 42 matching FailJob rule at index 1"), "{last}");
}

#[test]
fn one_index_can_be_enough() {
    let mut rig = job(|job| {
        job.spec.completion_mode = CompletionMode::Indexed;
        job.spec.parallelism = Some(3);
        job.spec.completions = Some(3);
        let first =
            SuccessPolicyRule { succeeded_indexes: Some("0".into()), succeeded_count: None };
        job.spec.success_policy = Some(SuccessPolicy { rules: vec![first] });
    });
    let leader = active(&rig).into_iter().find(|pod| index_of(pod) == Some(0)).unwrap();
    end(&mut rig, &leader, 0);
    for _ in 0..3 {
        rig.pass(Span::secs(2));
        let going: Vec<_> =
            rig.all::<Pod>().into_iter().filter(|pod| pod.metadata.is_terminating()).collect();
        going.iter().for_each(|pod| rig.remove(Kind::Pod, &pod.key()));
    }
    let over = get(&rig);
    assert!(over.status.conditions.is_true(&COMPLETE), "{:?}", over.status);
    assert_eq!(over.status.conditions.get(&COMPLETE).unwrap().reason, "SuccessPolicy");
}

#[test]
fn a_job_waits_and_goes_on() {
    let mut rig = job(|job| job.spec.suspend = true);
    assert_eq!(active(&rig).len(), 0);
    let wish = |rig: &mut Rig, suspend| {
        rig.change::<Job>(&key("sum"), |job| {
            job.spec.suspend = suspend;
            job.metadata.generation += 1;
        });
        rig.pass(Span::secs(2));
    };
    wish(&mut rig, false);
    assert_eq!(active(&rig).len(), 1);
    wish(&mut rig, true);
    assert_eq!((active(&rig).len(), counts(&rig)), (0, (0, 0, 0)));
    let said: Vec<String> = rig.told().into_iter().filter(|it| !it.starts_with("Succ")).collect();
    assert_eq!(
        said,
        ["Suspended: Job suspended", "Resumed: Job resumed", "Suspended: Job suspended"]
    );
}

#[test]
fn the_end_of_an_adopted_pod_counts_and_a_released_one_is_free() {
    let mut rig = job(|job| {
        job.spec.parallelism = Some(2);
        job.spec.completions = Some(2);
    });
    let [one, two] = active(&rig).try_into().unwrap();
    rig.change::<Pod>(&one.key(), |pod| {
        pod.metadata.owner_references.clear();
        pod.metadata.finalizers.clear();
    });
    rig.change::<Pod>(&two.key(), |pod| pod.metadata.labels = Default::default());
    rig.pass(Span::secs(2));
    let (one, two) = (rig.get::<Pod>(&one.key()).unwrap(), rig.get::<Pod>(&two.key()).unwrap());
    assert!(is_tracked(&one) && one.metadata.controller().is_some());
    assert!(!is_tracked(&two) && two.metadata.controller().is_none());
    end(&mut rig, &one, 0);
    rig.pass(Span::secs(2));
    assert_eq!(counts(&rig), (1, 1, 0));
    assert!(!is_tracked(&rig.get::<Pod>(&one.key()).unwrap()));
}

#[test]
fn a_job_that_takes_too_long_fails_and_its_pods_end() {
    let mut rig = job(|job| job.spec.active_deadline_seconds = Some(30));
    let pod = active(&rig)[0].key();
    make_ready(&mut rig, &pod);
    rig.pass(Span::secs(29));
    assert!(!rig.get::<Pod>(&pod).unwrap().metadata.is_terminating());
    rig.pass(Span::secs(2));
    assert!(rig.get::<Pod>(&pod).unwrap().metadata.is_terminating());
    // It is over when its last pod is.
    assert!(!get(&rig).is_finished());
    rig.remove(Kind::Pod, &pod);
    rig.pass(Span::secs(2));
    assert!(get(&rig).status.conditions.is_true(&FAILED));
    assert!(rig.told().last().unwrap().starts_with("DeadlineExceeded"));
}

#[test]
fn a_deadline_beyond_what_go_can_hold_has_passed_already() {
    let failed = |seconds| {
        let mut rig = job(|job| job.spec.active_deadline_seconds = Some(seconds));
        rig.pass(Span::secs(2));
        get(&rig).status.conditions.is_true(&FAILED)
    };
    assert_eq!([9_223_372_036, i64::MAX].map(failed), [false, true]);
}

#[test]
fn a_job_that_is_over_goes_after_its_time_and_lets_its_pods_go() {
    let mut rig = job(|job| job.spec.ttl_seconds_after_finished = Some(60));
    end_all(&mut rig, 0);
    assert!(get(&rig).is_finished());
    rig.pass(Span::secs(50));
    assert!(!get(&rig).metadata.is_terminating());
    rig.pass(Span::secs(20));
    assert!(get(&rig).metadata.is_terminating());
}

#[test]
fn a_pod_that_is_deleted_counts_as_failed_and_a_lost_job_frees_its_pods() {
    let mut rig = job(|_| {});
    let pod = active(&rig)[0].clone();
    let now = Time(rig.now);
    rig.change::<Pod>(&pod.key(), |pod| pod.metadata.deletion_timestamp = Some(now));
    rig.pass(Span::secs(15));
    assert_eq!((active(&rig).len(), counts(&rig)), (1, (1, 0, 1)));
    rig.remove(Kind::Job, &key("sum"));
    rig.settle();
    assert!(rig.all::<Pod>().iter().all(|pod| !is_tracked(pod)));
}
