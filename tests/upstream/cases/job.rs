//! `k8s/job`: Jobs and CronJobs.

mod cron;
mod sync;

use std::sync::Arc;

use prova::api::job::CompletionMode;
use prova::api::pod::{ContainerState, ContainerStateTerminated, ContainerStatus, RestartPolicy};
use prova::api::well_known_constants::READY;
use prova::api::{Condition, Container, Job, Pod, PodPhase, Str, Time, Uid};
use prova::controllers::job::backoff_per_index;
use prova::controllers::job::completion_indexes::{self, COMPLETION_INDEX, IndexIntervals};
use prova::controllers::job::pod_failure_backoff::{self, BackoffRecord};
use prova::controllers::job::sync_plan::{self, FINALIZER};
use prova::controllers::replicaset::deletion_order::DeletionOrder;
use prova::kernel::{SimTime, Span};
use serde_json::{Value, json};

use super::case::{Case, either, same, text_or};
use super::fixtures::list;

/// The moment of every case; far enough from the start for any age.
const NOW: Time = Time(SimTime::from_secs(1_000_000));

/// Runs one case.
pub(crate) fn run(case: &Case) -> Result<(), String> {
    let (input, expect) = (case.input(), case.expect());
    match case.kind() {
        "sync" => sync::sync(input, expect),
        "backoff_record" => record(input, expect),
        "backoff_remaining" => remaining(input, expect),
        "backoff_remaining_per_index" => remaining_per_index(input, expect),
        "finish_time" => finish_time(input, expect),
        "succeeded_indexes" => succeeded(input, expect),
        "has_index" => {
            let all = list(&input["intervals"]).flat_map(|it| int(&it[0])..=int(&it[1]));
            let has = IndexIntervals::default().with(all).has(int(&input["index"]));
            same("has", &Some(has), &expect["has"].as_bool())
        }
        "first_pending" => first_pending(input, expect),
        "duplicates" => duplicates(input, expect),
        "generate_name" => {
            let name =
                completion_indexes::generate_name(text_or(input, "job", ""), int(&input["index"]));
            same("generateName", &name.as_str(), &text_or(expect, "generateName", ""))
        }
        "cron_missed" | "cron_recent" => cron::recent(input, expect),
        "cron_next" => cron::next(input, expect),
        "job_order" => cron::order(input, expect),
        _ => case.unknown_kind(),
    }
}

fn int(value: &Value) -> i32 {
    value.as_i64().and_then(|number| i32::try_from(number).ok()).unwrap_or(0)
}

fn optional(value: &Value) -> Option<i32> {
    (!value.is_null()).then(|| int(value))
}

/// A moment by its distance from now.
fn at(offset: i64, unit: Span) -> Time {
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

/// The pods that a list of `[index, phase]` describes.
fn pods(of: &Value) -> Vec<Arc<Pod>> {
    let one = |(number, of): (u64, &Value)| {
        let phase = serde_json::from_value(of[1].clone()).unwrap_or_default();
        Arc::new(pod(number, phase, of[0].as_str()))
    };
    (0..).zip(list(of)).map(one).collect()
}

fn set_ready(pod: &mut Pod, since: Time, ready: bool) {
    let mut condition = Condition::new(READY, ready, Str::new(), Str::new());
    condition.last_transition_time = Some(since);
    pod.status.conditions.0.push(condition);
}

fn record(input: &Value, expect: &Value) -> Result<(), String> {
    let times = |field: &str| -> Vec<Time> {
        let all = list(&input[field]).filter_map(Value::as_i64);
        all.map(|ms| at(ms, Span::millis(1))).collect()
    };
    let count = |value: &Value| u32::try_from(int(value)).unwrap_or(0);
    let before = BackoffRecord { count: count(&input["stored_failures"]), last: None };
    let after = before.after_times(&times("succeeded_ms"), &times("failed_ms"));
    same("failures", &after.count, &count(&expect["failures_after_last_success"]))?;
    let last = expect["last_failure_ms"].as_i64().map(|ms| at(ms, Span::millis(1)));
    same("last failure", &after.last, &last)
}

fn remaining(input: &Value, expect: &Value) -> Result<(), String> {
    let secs = |value: &Value| Span::secs(value.as_u64().unwrap_or(0));
    let count = u32::try_from(int(&input["failures"])).unwrap_or(0);
    let last = Time(NOW.0.saturating_sub(secs(&input["seconds_since_last_failure"])));
    let delays = (secs(&input["base_s"]), secs(&input["max_s"]));
    let left = BackoffRecord { count, last: Some(last) }.remaining(delays, NOW);
    same("remaining", &left, &secs(&expect["remaining_s"]))
}

/// A pod that failed just now waits by the number of failures of its index before it.
fn remaining_per_index(input: &Value, expect: &Value) -> Result<(), String> {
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
            let count = int(&last[field]).to_string();
            pod.metadata.annotations = pod.metadata.annotations.with(annotation, count);
        }
        Arc::new(pod)
    });
    let delays = (secs(&input["base_s"]), secs(&input["max_s"]));
    let left = backoff_per_index::remaining_backoff(failed.as_ref(), delays, NOW);
    same("remaining", &left, &secs(&expect["remaining_s"]))
}

/// A container that ended then, or at an unknown time (a text), or runs (null).
fn ended(name: &Str, at_second: &Value) -> ContainerStatus {
    let finished_at = at_second.as_i64().map_or(Time(SimTime::ZERO), |it| at(it, Span::secs(1)));
    let ended = ContainerStateTerminated { finished_at, ..ContainerStateTerminated::default() };
    let terminated = (!at_second.is_null()).then(|| Box::new(ended));
    let state = ContainerState { terminated, ..ContainerState::default() };
    ContainerStatus { name: name.clone(), state, ..ContainerStatus::default() }
}

fn finish_time(input: &Value, expect: &Value) -> Result<(), String> {
    let second = Span::secs(1);
    let mut pod = Pod::default();
    for at_second in list(&input["containers_finished_s"]) {
        pod.status.container_statuses.push(ended(&Str::new(), at_second));
    }
    let mut sidecars = Vec::new();
    for (place, at_second) in
        list(either(input, &["sidecars_finished_s", "sidecar_finished_s"])).enumerate()
    {
        let restart_policy = Some(RestartPolicy::Always);
        let name = Str::from(format!("sidecar-{place}"));
        pod.status.init_container_statuses.push(ended(&name, at_second));
        sidecars.push(Container { name, restart_policy, ..Container::default() });
    }
    pod.spec.init_containers = sidecars.into();
    for (field, ready) in [("ready_false_since_s", false), ("ready_true_since_s", true)] {
        if let Some(since) = input[field].as_i64() {
            set_ready(&mut pod, at(since, second), ready);
        }
    }
    let meta = &mut pod.metadata;
    meta.deletion_timestamp = input["deletion_s"].as_i64().map(|it| at(it, second));
    meta.deletion_grace_period_seconds = input["grace_s"].as_i64();
    meta.creation_timestamp = input["created_s"].as_i64().map(|it| at(it, second));
    let wanted = at(expect["finished_s"].as_i64().unwrap_or(0), second);
    same("finished", &pod_failure_backoff::pod_finish_time(&pod), &wanted)
}

fn intervals(value: &Value) -> Vec<(i32, i32)> {
    list(value).map(|it| (int(&it[0]), int(&it[1]))).collect()
}

fn succeeded(input: &Value, expect: &Value) -> Result<(), String> {
    let mut job = Job::default();
    job.spec.completion_mode = CompletionMode::Indexed;
    job.spec.completions = optional(&input["completions"]);
    job.status.completed_indexes = text_or(input, "completedIndexes", "").into();
    let (before, all) = sync_plan::succeeded_indexes(&job, &pods(&input["pods"]));
    same("from the status", &before.intervals().to_vec(), &intervals(&expect["from_status"]))?;
    same("all", &all.intervals().to_vec(), &intervals(&expect["all"]))
}

fn first_pending(input: &Value, expect: &Value) -> Result<(), String> {
    let completions = int(&input["completions"]);
    // Indexes that are done are given as pods or as intervals.
    let done = |field: &str| {
        let intervals = list(&input[field]).filter(|it| it[0].is_i64());
        let intervals = intervals.flat_map(|it| int(&it[0])..=int(&it[1]));
        let ended = pods(&input[field]);
        let ended =
            ended.iter().filter_map(|pod| completion_indexes::valid_index(pod, completions));
        IndexIntervals::default().with(ended.chain(intervals))
    };
    let (succeeded, failed) = (done("succeeded"), done("failed"));
    let count = usize::try_from(int(&input["count"])).unwrap_or(0);
    let active = pods(&input["active"]);
    let got = completion_indexes::first_pending_indexes(
        count,
        completions,
        &active,
        &[&succeeded, &failed],
    );
    same("indexes", &got, &list(&expect["indexes"]).map(int).collect())
}

fn duplicates(input: &Value, expect: &Value) -> Result<(), String> {
    let ranking = DeletionOrder { now: NOW, deletion_cost: false, logarithmic: false };
    let given = pods(&input["pods"]);
    let (remove, keep) =
        completion_indexes::split_duplicate_pods(&given, int(&input["completions"]), ranking);
    let shown = |pods: &[Arc<Pod>]| -> Vec<Value> {
        let one = |pod: &Arc<Pod>| {
            let index = pod.metadata.annotations.get(&COMPLETION_INDEX);
            json!([index.map_or("-", |index| index.as_str()), format!("{:?}", pod.status.phase)])
        };
        pods.iter().map(one).collect()
    };
    same("remove", &shown(&remove), &list(&expect["remove"]).cloned().collect())?;
    same("keep", &shown(&keep), &list(&expect["keep"]).cloned().collect())
}
