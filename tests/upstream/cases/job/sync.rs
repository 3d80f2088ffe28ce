//! One look at a Job, with the answers that a case describes.

use std::sync::Arc;

use prova::api::job::{CompletionMode, JobStatus, PodReplacementPolicy};
use prova::api::{Condition, Conditions, Job, Pod, PodPhase, Time, Uid};
use prova::controllers::job::backoff_per_index;
use prova::controllers::job::pod_failure_backoff::BackoffRecord;
use prova::controllers::job::sync_plan::{
    JobAction, JobActionResult, JobSnapshot, SyncPlan, has_tracking_finalizer,
};
use prova::kernel::{OrderedSet, Span};
use serde::de::DeserializeOwned;
use serde_json::{Value, json};

use super::super::case::{either, same, text_or};
use super::super::fixtures::{list, text};
use super::{NOW, at, ended, int, optional, pod, pods, set_ready};

/// A part of the specification as the API has it; none where the case has none.
fn part<T: DeserializeOwned>(of: &Value) -> Result<Option<T>, String> {
    serde_json::from_value(of.clone()).map_err(|error| error.to_string())
}

fn job_of(input: &Value) -> Result<Job, String> {
    let mut job = Job::default();
    job.metadata.name = "foobar".into();
    let spec = &mut job.spec;
    spec.parallelism = optional(&input["parallelism"]);
    spec.completions = optional(&input["completions"]);
    spec.backoff_limit = optional(&input["backoffLimit"]);
    spec.backoff_limit_per_index = optional(&input["backoffLimitPerIndex"]);
    spec.max_failed_indexes = optional(&input["maxFailedIndexes"]);
    spec.suspend = input["suspend"] == json!(true);
    if text_or(input, "completionMode", "") == "Indexed" {
        spec.completion_mode = CompletionMode::Indexed;
    }
    spec.active_deadline_seconds = input["activeDeadlineSeconds"].as_i64();
    spec.pod_failure_policy = part(&input["podFailurePolicy"])?;
    spec.success_policy = part(&input["successPolicy"])?;
    spec.pod_replacement_policy = match text_or(input, "podReplacementPolicy", "") {
        "Failed" => Some(PodReplacementPolicy::Failed),
        _ => Some(PodReplacementPolicy::TerminatingOrFailed),
    };
    if input["deleting"] == json!(true) {
        job.metadata.deletion_timestamp = Some(NOW);
    }
    job.status = status_before(input);
    Ok(job)
}

/// What the Job reported before.
fn status_before(input: &Value) -> JobStatus {
    let known = either(input, &["initial_status", "status_before"]);
    let mut status = JobStatus {
        active: int(&known["active"]),
        succeeded: int(&known["succeeded"]),
        failed: int(&known["failed"]),
        completed_indexes: text(&known["completed_indexes"]),
        start_time: input["started_s_ago"].as_i64().map(|ago| at(-ago, Span::secs(1))),
        ..JobStatus::default()
    };
    let suspended = json!(["Suspended", "True", "JobSuspended", "Job suspended"]);
    let before = (input["was_suspended"] == json!(true)).then_some(&suspended);
    for of in list(&known["conditions"]).chain(before) {
        let condition = Condition::new(text(&of[0]), of[1] == "True", text(&of[2]), text(&of[3]));
        status.conditions.0.push(condition);
    }
    status
}

/// The pods that the counts of a case describe.
fn counted(input: &Value) -> Vec<Arc<Pod>> {
    let count = |field: &str| usize::try_from(int(&input[field])).unwrap_or(0);
    let groups = [
        ("pending", PodPhase::Pending),
        ("active", PodPhase::Running),
        ("succeeded", PodPhase::Succeeded),
        ("failed", PodPhase::Failed),
        ("terminating", PodPhase::Running),
    ];
    let mut pods = Vec::new();
    for (field, phase) in groups {
        for place in 0..count(field) {
            let mut pod = pod(u64::try_from(pods.len()).unwrap_or(0), phase, None);
            if field == "terminating" {
                pod.metadata.deletion_timestamp = Some(NOW);
            }
            if field == "active" && place < count("ready") {
                set_ready(&mut pod, NOW, true);
            }
            pods.push(Arc::new(pod));
        }
    }
    pods
}

/// A pod that a case describes field by field.
fn described(place: u64, of: &Value) -> Pod {
    let phase = serde_json::from_value(of["phase"].clone()).unwrap_or_default();
    let mut pod = pod(place, phase, of["index"].as_str());
    pod.metadata.name = format!("mypod-{place}").into();
    pod.metadata.namespace = "default".into();
    if of["finalizer"] == json!(false) {
        pod.metadata.finalizers = Vec::new().into();
    }
    if of["deleting"] == json!(true) {
        pod.metadata.deletion_timestamp = Some(NOW);
    }
    if let Some(count) = optional(&of["failures"]) {
        let annotations = &mut pod.metadata.annotations;
        *annotations = annotations.with(backoff_per_index::FAILURE_COUNT, count.to_string());
    }
    // A container's name, its exit code, and when it ended, if that is known.
    let container = |of: &Value| {
        let when = if of[2].is_null() { json!("unknown") } else { of[2].clone() };
        let mut status = ended(&text(&of[0]), &when);
        if let Some(ended) = &mut status.state.terminated {
            ended.exit_code = int(&of[1]);
        }
        status
    };
    pod.status.container_statuses = list(&of["containers"]).map(container).collect();
    pod.status.init_container_statuses = list(&of["init_containers"]).map(container).collect();
    for of in list(&of["conditions"]) {
        let condition = Condition::new(text(&of[0]), of[1] == "True", text(&of[2]), text(&of[3]));
        pod.status.conditions.0.push(condition);
    }
    pod
}

/// The pods that a case counts, lists with their indexes, or describes.
fn all_pods(input: &Value) -> Vec<Arc<Pod>> {
    let mut all = counted(input);
    for of in pods(&input["pods_with_indexes"]) {
        let mut pod = Pod::clone(&of);
        let number = u64::try_from(all.len()).unwrap_or(0);
        pod.metadata.name = format!("pod-{number}").into();
        pod.metadata.uid = Uid::new(number + 1);
        all.push(Arc::new(pod));
    }
    all.extend((0..).zip(list(&input["pods"])).map(|(place, of)| Arc::new(described(place, of))));
    all
}

/// What one look asked for.
#[derive(Default)]
struct Asked {
    creations: i32,
    deletions: i32,
    patches: i32,
    indexes: Vec<i32>,
}

fn number(count: usize) -> i32 {
    i32::try_from(count).unwrap_or(i32::MAX)
}

/// Answers the calls of a look as the case says.
fn answer(work: &JobAction, input: &Value) -> (Asked, JobActionResult) {
    let errors = input["pod_control_error"] == json!(true);
    let (mut asked, mut outcome) = (Asked::default(), JobActionResult::default());
    match work {
        JobAction::Nothing => {}
        JobAction::Grow(indexes) => {
            let limit = optional(&input["pod_create_limit"]).unwrap_or(i32::MAX);
            // After an error of the first one nothing more is tried.
            asked.creations = if errors { 1 } else { number(indexes.len()).min(limit) };
            outcome.made = if errors { 0 } else { asked.creations };
            asked.indexes = indexes.iter().flatten().copied().collect();
        }
        JobAction::End(pods) | JobAction::Shrink(pods) => {
            if !errors {
                asked.deletions = number(pods.len());
                outcome.deleted = asked.deletions;
                outcome.deleted_ready = number(pods.iter().filter(|pod| pod.is_ready()).count());
            }
            if let JobAction::Shrink(_) = work {
                asked.patches =
                    number(pods.iter().filter(|pod| has_tracking_finalizer(pod)).count());
            }
        }
    }
    (asked, outcome)
}

/// One look, with the answers that the case describes.
pub(super) fn sync(input: &Value, expect: &Value) -> Result<(), String> {
    let (job, pods) = (job_of(input)?, all_pods(input));
    let nobody = OrderedSet::new();
    let failures = &input["backoff"];
    let ago = Span::secs(failures["last_failure_s_ago"].as_u64().unwrap_or(0));
    let failures = BackoffRecord {
        count: failures["failures_after_last_success"]
            .as_u64()
            .map_or(0, |it| u32::try_from(it).unwrap_or(0)),
        last: (!failures.is_null()).then_some(Time(NOW.0.saturating_sub(ago))),
    };
    let seen = input["unsatisfied_expectation"] != json!(true);
    let known = JobSnapshot { job: &job, pods: &pods, handled: &nobody, seen, failures, now: NOW };
    let (mut course, work) = SyncPlan::begin(known);
    let (mut asked, outcome) = answer(&work, input);
    course.worked(&work, outcome);
    let release = course.count();
    asked.patches += number(release.len());
    if input["pod_control_error"] != json!(true) {
        let released = release.iter().map(|pod| pod.metadata.uid).collect();
        course.counted(&released);
    }
    for (field, got) in [
        ("creations", asked.creations),
        ("deletions", asked.deletions),
        ("finalizer_patches", asked.patches),
    ] {
        same_number(field, got, expect)?;
    }
    if !expect["created_indexes"].is_null() {
        let wanted: Vec<i32> = list(&expect["created_indexes"]).map(int).collect();
        same("created indexes", &asked.indexes, &wanted)?;
    }
    same_status(&course.job.status, expect)
}

/// Compares a number that the case may name.
fn same_number(field: &str, got: i32, expect: &Value) -> Result<(), String> {
    optional(&expect[field]).map_or(Ok(()), |wanted| same(field, &got, &wanted))
}

fn same_status(status: &JobStatus, expect: &Value) -> Result<(), String> {
    for (field, got) in [
        ("active", status.active),
        ("ready", status.ready.unwrap_or(0)),
        ("succeeded", status.succeeded),
        ("failed", status.failed),
        ("terminating", status.terminating.unwrap_or(0)),
    ] {
        same_number(field, got, expect)?;
    }
    if let Some(wanted) = expect["completed_indexes"].as_str() {
        same("completed indexes", &status.completed_indexes.as_str(), &wanted)?;
    }
    if let Some(wanted) = expect["failed_indexes"].as_str() {
        same("failed indexes", &status.failed_indexes.as_deref(), &Some(wanted))?;
    }
    if expect["conditions"].is_null() {
        return same_end(&status.conditions, expect);
    }
    let shown = |it: &Condition| json!([it.kind, it.status, it.reason, it.message]);
    let all: Vec<Value> = status.conditions.0.iter().map(shown).collect();
    same("conditions", &all, &list(&expect["conditions"]).cloned().collect())
}

/// The condition that a case names.
fn same_end(conditions: &Conditions, expect: &Value) -> Result<(), String> {
    let holds = |kind: &str| conditions.get(kind).filter(|_| conditions.is_true(kind));
    let over = ["Complete", "Failed"].into_iter().find(|kind| holds(kind).is_some());
    let Some(wanted) = expect["condition"].as_str() else {
        return same("condition", &over, &None);
    };
    let announced = match wanted {
        "Complete" => "SuccessCriteriaMet",
        "Failed" => "FailureTarget",
        other => other,
    };
    if announced == wanted {
        same("condition", &over, &None)?;
    }
    // While pods are ending, the end is only announced; rows without their number expect it at once.
    let early = expect["terminating"].is_null();
    let found = holds(wanted).or_else(|| holds(announced).filter(|_| early));
    let found = found.ok_or_else(|| format!("condition: {wanted} does not hold"))?;
    same("reason", &found.reason.as_str(), &text_or(expect, "reason", &found.reason))?;
    same("message", &found.message.as_str(), &text_or(expect, "message", &found.message))
}
