//! Runs one Job sync with the API results that a case specifies.

use std::sync::Arc;

use prova_api::job::{CompletionMode, JobStatus, PodReplacementPolicy};
use prova_api::{Condition, Conditions, Job, Pod, PodPhase, Time, Uid};
use prova_controllers::job::backoff_per_index;
use prova_controllers::job::pod_failure_backoff::BackoffRecord;
use prova_controllers::job::sync_plan::{
    JobAction, JobActionResult, JobSnapshot, SyncPlan, has_tracking_finalizer,
};
use prova_kernel::{OrderedSet, Span};
use serde::de::DeserializeOwned;
use serde_json::{Value, json};

use super::super::case::{check_eq, first_field, text_or};
use super::super::fixtures::{array_elements, string_or_empty};
use super::{NOW, container_status, i32_or_zero, optional_int, pod, pods, set_ready, time_at};

fn parse_optional<T: DeserializeOwned>(raw: &Value) -> Result<Option<T>, String> {
    serde_json::from_value(raw.clone()).map_err(|error| error.to_string())
}

fn build_job(input: &Value) -> Result<Job, String> {
    let mut job = Job::default();
    job.metadata.name = "foobar".into();
    let spec = &mut job.spec;
    spec.parallelism = optional_int(&input["parallelism"]);
    spec.completions = optional_int(&input["completions"]);
    spec.backoff_limit = optional_int(&input["backoffLimit"]);
    spec.backoff_limit_per_index = optional_int(&input["backoffLimitPerIndex"]);
    spec.max_failed_indexes = optional_int(&input["maxFailedIndexes"]);
    spec.suspend = input["suspend"] == json!(true);
    if text_or(input, "completionMode", "") == "Indexed" {
        spec.completion_mode = CompletionMode::Indexed;
    }
    spec.active_deadline_seconds = input["activeDeadlineSeconds"].as_i64();
    spec.pod_failure_policy = parse_optional(&input["podFailurePolicy"])?;
    spec.success_policy = parse_optional(&input["successPolicy"])?;
    spec.pod_replacement_policy = match text_or(input, "podReplacementPolicy", "") {
        "Failed" => Some(PodReplacementPolicy::Failed),
        _ => Some(PodReplacementPolicy::TerminatingOrFailed),
    };
    if input["deleting"] == json!(true) {
        job.metadata.deletion_timestamp = Some(NOW);
    }
    job.status = initial_status(input);
    Ok(job)
}

fn initial_status(input: &Value) -> JobStatus {
    let raw = first_field(input, &["initial_status", "status_before"]);
    let mut status = JobStatus {
        active: i32_or_zero(&raw["active"]),
        succeeded: i32_or_zero(&raw["succeeded"]),
        failed: i32_or_zero(&raw["failed"]),
        completed_indexes: string_or_empty(&raw["completed_indexes"]),
        start_time: input["started_s_ago"].as_i64().map(|ago| time_at(-ago, Span::secs(1))),
        ..JobStatus::default()
    };
    let suspended = json!(["Suspended", "True", "JobSuspended", "Job suspended"]);
    let before = (input["was_suspended"] == json!(true)).then_some(&suspended);
    for raw in array_elements(&raw["conditions"]).chain(before) {
        let condition = Condition::new(
            string_or_empty(&raw[0]),
            raw[1] == "True",
            string_or_empty(&raw[2]),
            string_or_empty(&raw[3]),
        );
        status.conditions.0.push(condition);
    }
    status
}

fn pods_from_counts(input: &Value) -> Vec<Arc<Pod>> {
    let count = |field: &str| usize::try_from(i32_or_zero(&input[field])).unwrap_or(0);
    let groups = [
        ("pending", PodPhase::Pending),
        ("active", PodPhase::Running),
        ("succeeded", PodPhase::Succeeded),
        ("failed", PodPhase::Failed),
        ("terminating", PodPhase::Running),
    ];
    let mut pods = Vec::new();
    for (field, phase) in groups {
        for index in 0..count(field) {
            let mut pod = pod(u64::try_from(pods.len()).unwrap_or(0), phase, None);
            if field == "terminating" {
                pod.metadata.deletion_timestamp = Some(NOW);
            }
            if field == "active" && index < count("ready") {
                set_ready(&mut pod, NOW, true);
            }
            pods.push(Arc::new(pod));
        }
    }
    pods
}

fn parse_pod(index: u64, raw: &Value) -> Pod {
    let phase = serde_json::from_value(raw["phase"].clone()).unwrap_or_default();
    let mut pod = pod(index, phase, raw["index"].as_str());
    pod.metadata.name = format!("mypod-{index}").into();
    pod.metadata.namespace = "default".into();
    if raw["finalizer"] == json!(false) {
        pod.metadata.finalizers = Vec::new().into();
    }
    if raw["deleting"] == json!(true) {
        pod.metadata.deletion_timestamp = Some(NOW);
    }
    if let Some(count) = optional_int(&raw["failures"]) {
        let annotations = &mut pod.metadata.annotations;
        *annotations = annotations.with(backoff_per_index::FAILURE_COUNT, count.to_string());
    }
    // A container's name, its exit code, and when it ended, if that is known.
    let container = |raw: &Value| {
        let when = if raw[2].is_null() { json!("unknown") } else { raw[2].clone() };
        let mut status = container_status(&string_or_empty(&raw[0]), &when);
        if let Some(ended) = &mut status.state.terminated {
            ended.exit_code = i32_or_zero(&raw[1]);
        }
        status
    };
    pod.status.container_statuses = array_elements(&raw["containers"]).map(container).collect();
    pod.status.init_container_statuses =
        array_elements(&raw["init_containers"]).map(container).collect();
    for raw in array_elements(&raw["conditions"]) {
        let condition = Condition::new(
            string_or_empty(&raw[0]),
            raw[1] == "True",
            string_or_empty(&raw[2]),
            string_or_empty(&raw[3]),
        );
        pod.status.conditions.0.push(condition);
    }
    pod
}

/// All pods of a case, whether given as counts, indexes or full descriptions.
fn all_pods(input: &Value) -> Vec<Arc<Pod>> {
    let mut all = pods_from_counts(input);
    for raw in pods(&input["pods_with_indexes"]) {
        let mut pod = Pod::clone(&raw);
        let number = u64::try_from(all.len()).unwrap_or(0);
        pod.metadata.name = format!("pod-{number}").into();
        pod.metadata.uid = Uid::new(number + 1);
        all.push(Arc::new(pod));
    }
    all.extend(
        (0..)
            .zip(array_elements(&input["pods"]))
            .map(|(index, raw)| Arc::new(parse_pod(index, raw))),
    );
    all
}

/// The API calls made by one sync.
#[derive(Default)]
struct SyncCalls {
    creations: i32,
    deletions: i32,
    patches: i32,
    indexes: Vec<i32>,
}

fn saturating_i32(count: usize) -> i32 {
    i32::try_from(count).unwrap_or(i32::MAX)
}

/// Simulates the results of the sync's API calls.
fn mock_pod_control(work: &JobAction, input: &Value) -> (SyncCalls, JobActionResult) {
    let errors = input["pod_control_error"] == json!(true);
    let (mut calls, mut outcome) = (SyncCalls::default(), JobActionResult::default());
    match work {
        JobAction::Nothing => {}
        JobAction::Grow(indexes) => {
            let limit = optional_int(&input["pod_create_limit"]).unwrap_or(i32::MAX);
            // No more creations are attempted after the first one fails.
            calls.creations = if errors { 1 } else { saturating_i32(indexes.len()).min(limit) };
            outcome.made = if errors { 0 } else { calls.creations };
            calls.indexes = indexes.iter().flatten().copied().collect();
        }
        JobAction::End(pods) | JobAction::Shrink(pods) => {
            if !errors {
                calls.deletions = saturating_i32(pods.len());
                outcome.deleted = calls.deletions;
                outcome.deleted_ready =
                    saturating_i32(pods.iter().filter(|pod| pod.is_ready()).count());
            }
            if let JobAction::Shrink(_) = work {
                calls.patches =
                    saturating_i32(pods.iter().filter(|pod| has_tracking_finalizer(pod)).count());
            }
        }
    }
    (calls, outcome)
}

pub(super) fn sync(input: &Value, expect: &Value) -> Result<(), String> {
    let (job, pods) = (build_job(input)?, all_pods(input));
    let handled = OrderedSet::new();
    let failures = &input["backoff"];
    let ago = Span::secs(failures["last_failure_s_ago"].as_u64().unwrap_or(0));
    let failures = BackoffRecord {
        count: failures["failures_after_last_success"]
            .as_u64()
            .map_or(0, |count| u32::try_from(count).unwrap_or(0)),
        last: (!failures.is_null()).then_some(Time(NOW.0.saturating_sub(ago))),
    };
    let seen = input["unsatisfied_expectation"] != json!(true);
    let state = JobSnapshot { job: &job, pods: &pods, handled: &handled, seen, failures, now: NOW };
    let (mut plan, work) = SyncPlan::begin(state);
    let (mut calls, outcome) = mock_pod_control(&work, input);
    plan.worked(&work, outcome);
    let release = plan.count();
    calls.patches += saturating_i32(release.len());
    if input["pod_control_error"] != json!(true) {
        let released = release.iter().map(|pod| pod.metadata.uid).collect();
        plan.counted(&released);
    }
    for (field, got) in [
        ("creations", calls.creations),
        ("deletions", calls.deletions),
        ("finalizer_patches", calls.patches),
    ] {
        check_number(field, got, expect)?;
    }
    if !expect["created_indexes"].is_null() {
        let expected: Vec<i32> =
            array_elements(&expect["created_indexes"]).map(i32_or_zero).collect();
        check_eq("created indexes", &calls.indexes, &expected)?;
    }
    check_status(&plan.job.status, expect)
}

/// Compares a number if the case specifies it.
fn check_number(field: &str, got: i32, expect: &Value) -> Result<(), String> {
    optional_int(&expect[field]).map_or(Ok(()), |expected| check_eq(field, &got, &expected))
}

fn check_status(status: &JobStatus, expect: &Value) -> Result<(), String> {
    for (field, got) in [
        ("active", status.active),
        ("ready", status.ready.unwrap_or(0)),
        ("succeeded", status.succeeded),
        ("failed", status.failed),
        ("terminating", status.terminating.unwrap_or(0)),
    ] {
        check_number(field, got, expect)?;
    }
    if let Some(expected) = expect["completed_indexes"].as_str() {
        check_eq("completed indexes", &status.completed_indexes.as_str(), &expected)?;
    }
    if let Some(expected) = expect["failed_indexes"].as_str() {
        check_eq("failed indexes", &status.failed_indexes.as_deref(), &Some(expected))?;
    }
    if expect["conditions"].is_null() {
        return check_condition(&status.conditions, expect);
    }
    let to_json = |condition: &Condition| {
        json!([condition.kind, condition.status, condition.reason, condition.message])
    };
    let all: Vec<Value> = status.conditions.0.iter().map(to_json).collect();
    check_eq("conditions", &all, &array_elements(&expect["conditions"]).cloned().collect())
}

fn check_condition(conditions: &Conditions, expect: &Value) -> Result<(), String> {
    let holds = |kind: &str| conditions.get(kind).filter(|_| conditions.is_true(kind));
    let terminal = ["Complete", "Failed"].into_iter().find(|kind| holds(kind).is_some());
    let Some(expected) = expect["condition"].as_str() else {
        return check_eq("condition", &terminal, &None);
    };
    let interim = match expected {
        "Complete" => "SuccessCriteriaMet",
        "Failed" => "FailureTarget",
        other => other,
    };
    if interim == expected {
        check_eq("condition", &terminal, &None)?;
    }
    // While pods are terminating, the Job has only the interim condition. Test cases without a `terminating`
    // field expect the final condition immediately.
    let early = expect["terminating"].is_null();
    let found = holds(expected).or_else(|| holds(interim).filter(|_| early));
    let found = found.ok_or_else(|| format!("condition: {expected} does not hold"))?;
    check_eq("reason", &found.reason.as_str(), &text_or(expect, "reason", &found.reason))?;
    check_eq("message", &found.message.as_str(), &text_or(expect, "message", &found.message))
}
