//! `k8s/job`: Jobs and CronJobs.

mod cron;
mod sync;

use std::sync::Arc;

use prova_api::job::CompletionMode;
use prova_api::pod::{ContainerState, ContainerStateTerminated, ContainerStatus, RestartPolicy};
use prova_api::well_known_constants::READY;
use prova_api::{Condition, Container, Job, Pod, PodPhase, Str, Time, Uid};
use prova_controllers::job::backoff_per_index;
use prova_controllers::job::completion_indexes::{self, COMPLETION_INDEX, IndexIntervals};
use prova_controllers::job::pod_failure_backoff::{self, BackoffRecord};
use prova_controllers::job::sync_plan::{self, FINALIZER};
use prova_controllers::replicaset::deletion_order::DeletionOrder;
use prova_kernel::{SimTime, Span};
use serde_json::{Value, json};

use super::case::{ConformanceCase, check_eq, first_field, text_or};
use super::fixtures::array_elements;

/// The current time in the tests, large enough that subtracting an age cannot underflow.
const NOW: Time = Time(SimTime::from_secs(1_000_000));

pub(crate) fn run(case: &ConformanceCase) -> Result<(), String> {
    let (input, expect) = (case.input(), case.expect());
    match case.kind() {
        "sync" => sync::sync(input, expect),
        "backoff_record" => check_backoff_record(input, expect),
        "backoff_remaining" => check_remaining_backoff(input, expect),
        "backoff_remaining_per_index" => check_per_index_backoff(input, expect),
        "finish_time" => check_finish_time(input, expect),
        "succeeded_indexes" => check_succeeded_indexes(input, expect),
        "has_index" => {
            let all = array_elements(&input["intervals"])
                .flat_map(|value| i32_or_zero(&value[0])..=i32_or_zero(&value[1]));
            let contains = IndexIntervals::default().with(all).has(i32_or_zero(&input["index"]));
            check_eq("has", &Some(contains), &expect["has"].as_bool())
        }
        "first_pending" => check_first_pending_indexes(input, expect),
        "duplicates" => check_duplicates(input, expect),
        "generate_name" => {
            let name = completion_indexes::indexed_pod_name_prefix(
                text_or(input, "job", ""),
                i32_or_zero(&input["index"]),
            );
            check_eq("generateName", &name.as_str(), &text_or(expect, "generateName", ""))
        }
        "cron_missed" | "cron_recent" => cron::check_most_recent(input, expect),
        "cron_next" => cron::check_next_schedule(input, expect),
        "job_order" => cron::check_job_order(input, expect),
        _ => case.unknown_kind(),
    }
}

fn i32_or_zero(value: &Value) -> i32 {
    value.as_i64().and_then(|number| i32::try_from(number).ok()).unwrap_or(0)
}

fn optional_int(value: &Value) -> Option<i32> {
    (!value.is_null()).then(|| i32_or_zero(value))
}

/// The time at `offset` units from `NOW`.
fn time_at(offset: i64, unit: Span) -> Time {
    let span = unit * offset.unsigned_abs();
    Time(if offset < 0 { NOW.0.saturating_sub(span) } else { NOW.0 + span })
}

fn pod(number: u64, phase: PodPhase, index: Option<&str>) -> Pod {
    let mut pod = Pod::default();
    pod.metadata.name = format!("pod-{number}").into();
    pod.metadata.uid = Uid::new(number + 1);
    pod.metadata.finalizers = vec![FINALIZER].into();
    pod.status.phase = phase;
    if let Some(index) = index.filter(|index| *index != "-") {
        pod.metadata.annotations = pod.metadata.annotations.with(COMPLETION_INDEX, index);
    }
    pod
}

/// Builds pods from a list of `[index, phase]` pairs.
fn pods(raw: &Value) -> Vec<Arc<Pod>> {
    let convert = |(number, raw): (u64, &Value)| {
        let phase = serde_json::from_value(raw[1].clone()).unwrap_or_default();
        Arc::new(pod(number, phase, raw[0].as_str()))
    };
    (0..).zip(array_elements(raw)).map(convert).collect()
}

fn set_ready(pod: &mut Pod, since: Time, ready: bool) {
    let mut condition = Condition::new(READY, ready, Str::new(), Str::new());
    condition.last_transition_time = Some(since);
    pod.status.conditions.0.push(condition);
}

fn check_backoff_record(input: &Value, expect: &Value) -> Result<(), String> {
    let times = |field: &str| -> Vec<Time> {
        let all = array_elements(&input[field]).filter_map(Value::as_i64);
        all.map(|ms| time_at(ms, Span::millis(1))).collect()
    };
    let count = |value: &Value| u32::try_from(i32_or_zero(value)).unwrap_or(0);
    let before = BackoffRecord { count: count(&input["stored_failures"]), last: None };
    let after = before.after_times(&times("succeeded_ms"), &times("failed_ms"));
    check_eq("failures", &after.count, &count(&expect["failures_after_last_success"]))?;
    let last = expect["last_failure_ms"].as_i64().map(|ms| time_at(ms, Span::millis(1)));
    check_eq("last failure", &after.last, &last)
}

fn check_remaining_backoff(input: &Value, expect: &Value) -> Result<(), String> {
    let secs = |value: &Value| Span::secs(value.as_u64().unwrap_or(0));
    let count = u32::try_from(i32_or_zero(&input["failures"])).unwrap_or(0);
    let last = Time(NOW.0.saturating_sub(secs(&input["seconds_since_last_failure"])));
    let delays = (secs(&input["base_s"]), secs(&input["max_s"]));
    let left = BackoffRecord { count, last: Some(last) }.remaining(delays, NOW);
    check_eq("remaining", &left, &secs(&expect["remaining_s"]))
}

/// The backoff of a pod that just failed depends on the earlier failures of its index.
fn check_per_index_backoff(input: &Value, expect: &Value) -> Result<(), String> {
    let secs = |value: &Value| Span::secs(value.as_u64().unwrap_or(0));
    let last = &input["last_failed_pod"];
    let failed = (!last.is_null()).then(|| {
        let mut pod = pod(0, PodPhase::Failed, Some("0"));
        set_ready(&mut pod, NOW, false);
        let before = [
            (backoff_per_index::FAILURE_COUNT, "failures"),
            (backoff_per_index::IGNORED_COUNT, "ignored"),
        ];
        for (annotation, field) in before {
            let count = i32_or_zero(&last[field]).to_string();
            pod.metadata.annotations = pod.metadata.annotations.with(annotation, count);
        }
        Arc::new(pod)
    });
    let delays = (secs(&input["base_s"]), secs(&input["max_s"]));
    let left = backoff_per_index::remaining_backoff(failed.as_ref(), delays, NOW);
    check_eq("remaining", &left, &secs(&expect["remaining_s"]))
}

/// `at_second` is the finish time, a string if that is unknown, or null if the container is running.
fn container_status(name: &Str, at_second: &Value) -> ContainerStatus {
    let finished_at =
        at_second.as_i64().map_or(Time(SimTime::ZERO), |value| time_at(value, Span::secs(1)));
    let ended = ContainerStateTerminated { finished_at, ..ContainerStateTerminated::default() };
    let terminated = (!at_second.is_null()).then(|| Box::new(ended));
    let state = ContainerState { terminated, ..ContainerState::default() };
    ContainerStatus { name: name.clone(), state, ..ContainerStatus::default() }
}

fn check_finish_time(input: &Value, expect: &Value) -> Result<(), String> {
    let second = Span::secs(1);
    let mut pod = Pod::default();
    for at_second in array_elements(&input["containers_finished_s"]) {
        pod.status.container_statuses.push(container_status(&Str::new(), at_second));
    }
    let mut sidecars = Vec::new();
    for (index, at_second) in
        array_elements(first_field(input, &["sidecars_finished_s", "sidecar_finished_s"]))
            .enumerate()
    {
        let restart_policy = Some(RestartPolicy::Always);
        let name = Str::from(format!("sidecar-{index}"));
        pod.status.init_container_statuses.push(container_status(&name, at_second));
        sidecars.push(Container { name, restart_policy, ..Container::default() });
    }
    pod.spec.init_containers = sidecars.into();
    for (field, ready) in [("ready_false_since_s", false), ("ready_true_since_s", true)] {
        if let Some(since) = input[field].as_i64() {
            set_ready(&mut pod, time_at(since, second), ready);
        }
    }
    let meta = &mut pod.metadata;
    meta.deletion_timestamp = input["deletion_s"].as_i64().map(|value| time_at(value, second));
    meta.deletion_grace_period_seconds = input["grace_s"].as_i64();
    meta.creation_timestamp = input["created_s"].as_i64().map(|value| time_at(value, second));
    let expected = time_at(expect["finished_s"].as_i64().unwrap_or(0), second);
    check_eq("finished", &pod_failure_backoff::pod_finish_time(&pod), &expected)
}

fn intervals(value: &Value) -> Vec<(i32, i32)> {
    array_elements(value).map(|value| (i32_or_zero(&value[0]), i32_or_zero(&value[1]))).collect()
}

fn check_succeeded_indexes(input: &Value, expect: &Value) -> Result<(), String> {
    let mut job = Job::default();
    job.spec.completion_mode = CompletionMode::Indexed;
    job.spec.completions = optional_int(&input["completions"]);
    job.status.completed_indexes = text_or(input, "completedIndexes", "").into();
    let (before, all) = sync_plan::succeeded_indexes(&job, &pods(&input["pods"]));
    check_eq("from the status", &before.intervals().to_vec(), &intervals(&expect["from_status"]))?;
    check_eq("all", &all.intervals().to_vec(), &intervals(&expect["all"]))
}

fn check_first_pending_indexes(input: &Value, expect: &Value) -> Result<(), String> {
    let completions = i32_or_zero(&input["completions"]);
    // A test case specifies the finished indexes either as pods or as index ranges.
    let done = |field: &str| {
        let intervals = array_elements(&input[field]).filter(|value| value[0].is_i64());
        let intervals = intervals.flat_map(|value| i32_or_zero(&value[0])..=i32_or_zero(&value[1]));
        let ended = pods(&input[field]);
        let ended = ended
            .iter()
            .filter_map(|pod| completion_indexes::valid_completion_index(pod, completions));
        IndexIntervals::default().with(ended.chain(intervals))
    };
    let (succeeded, failed) = (done("succeeded"), done("failed"));
    let count = usize::try_from(i32_or_zero(&input["count"])).unwrap_or(0);
    let active = pods(&input["active"]);
    let got = completion_indexes::first_pending_indexes(
        count,
        completions,
        &active,
        &[&succeeded, &failed],
    );
    check_eq("indexes", &got, &array_elements(&expect["indexes"]).map(i32_or_zero).collect())
}

fn check_duplicates(input: &Value, expect: &Value) -> Result<(), String> {
    let ranking = DeletionOrder { now: NOW, deletion_cost: false, logarithmic: false };
    let input_pods = pods(&input["pods"]);
    let (remove, keep) = completion_indexes::split_duplicate_pods(
        &input_pods,
        i32_or_zero(&input["completions"]),
        ranking,
    );
    let to_json = |pods: &[Arc<Pod>]| -> Vec<Value> {
        let convert = |pod: &Arc<Pod>| {
            let index = pod.metadata.annotations.get(&COMPLETION_INDEX);
            json!([index.map_or("-", |index| index.as_str()), format!("{:?}", pod.status.phase)])
        };
        pods.iter().map(convert).collect()
    };
    check_eq("remove", &to_json(&remove), &array_elements(&expect["remove"]).cloned().collect())?;
    check_eq("keep", &to_json(&keep), &array_elements(&expect["keep"]).cloned().collect())
}
