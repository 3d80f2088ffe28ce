//! `k8s/rolling_update`: rollout replica calculations.

use std::sync::Arc;

use prova_api::deployment::{DeploymentStatus, RollingUpdate, StrategyType};
use prova_api::well_known_constants::PROGRESSING;
use prova_api::{
    Condition, ConditionStatus, Deployment, IntOrString, Labels, PodTemplateSpec, ReplicaSet, Str,
    Time, Uid,
};
use prova_controllers::deployment::proportional_scaling::ScaleOperation;
use prova_controllers::deployment::{
    proportional_scaling, replica_counts, revision_history, rolling_update, status, template_hash,
};
use prova_kernel::{SimTime, Span};
use serde_json::Value;

use super::case::{ConformanceCase, check_eq, text_or};

/// The current time in the tests, large enough that subtracting an age cannot underflow.
const NOW: Time = Time(SimTime::from_secs(1_000_000));

pub(crate) fn run(case: &ConformanceCase) -> Result<(), String> {
    let (input, expect) = (case.input(), case.expect());
    match case.kind() {
        "resolve_fenceposts" => check_fenceposts(input, expect),
        "new_rs_new_replicas" => check_new_replica_count(input, expect),
        "max_unavailable" => {
            let got = replica_counts::max_unavailable(&deployment(input, "replicas"));
            check_eq("maxUnavailable", &got, &i32_or_zero(&expect["maxUnavailable"]))
        }
        "min_available" => {
            let got = replica_counts::min_available(&deployment(input, "replicas"));
            check_eq("minAvailable", &got, &i32_or_zero(&expect["minAvailable"]))
        }
        "complete" => check_complete(input, expect),
        "progressing" => {
            let (old, new) =
                (parse_status(&input["old_status"]), parse_status(&input["new_status"]));
            let got = status::is_progressing(&old, &new);
            check_eq("progressing", &Some(got), &expect["progressing"].as_bool())
        }
        "timed_out" => check_timed_out(input, expect),
        "scale" => check_scale(input, expect),
        "cleanup" => check_cleanup(case),
        "rs_fraction" => check_fraction(input, expect),
        "rs_annotations_need_update" => check_annotations(input, expect),
        "template_equal" => check_template_equal(input, expect),
        "find_new_rs" => check_find_new_replica_set(input, expect),
        "reconcile_new_rs" => check_reconcile_new_set(input, expect),
        "reconcile_old_rs" => check_reconcile_old_sets(input, expect),
        "cleanup_unhealthy" => check_unhealthy_cleanup(input, expect),
        "scale_down_old" => check_old_set_scale_down(input, expect),
        _ => case.unknown_kind(),
    }
}

fn i32_or_zero(value: &Value) -> i32 {
    value.as_i64().and_then(|number| i32::try_from(number).ok()).unwrap_or(0)
}

fn parse_int_or_string(value: &Value) -> Option<IntOrString> {
    let text = value.as_str().map(|text| IntOrString::String(text.into()));
    text.or_else(|| (!value.is_null()).then(|| IntOrString::Int(i32_or_zero(value))))
}

/// A Deployment with the case's bounds. `replicas` names the field that holds the replica count.
fn deployment(input: &Value, replicas: &str) -> Deployment {
    let mut deployment = Deployment::default();
    deployment.spec.replicas = i32_or_zero(&input[replicas]);
    if text_or(input, "strategy", "RollingUpdate") == "Recreate" {
        deployment.spec.strategy.kind = StrategyType::Recreate;
    }
    let bound_of = |field: &str| parse_int_or_string(&input[field]).unwrap_or(IntOrString::Int(0));
    let bounds = RollingUpdate {
        max_surge: bound_of("maxSurge"),
        max_unavailable: bound_of("maxUnavailable"),
    };
    deployment.spec.strategy.rolling_update = Some(bounds);
    deployment
}

/// A ReplicaSet created `age` seconds ago.
fn replica_set(name: &str, replicas: i32, age: u64) -> ReplicaSet {
    let mut rs = ReplicaSet::default();
    rs.metadata.name = name.into();
    rs.metadata.uid = Uid::new(1 + age);
    rs.metadata.creation_timestamp = Some(Time(NOW.0.saturating_sub(Span::secs(age))));
    rs.spec.replicas = replicas;
    rs
}

fn parse_status(value: &Value) -> DeploymentStatus {
    DeploymentStatus {
        replicas: i32_or_zero(&value["replicas"]),
        updated_replicas: i32_or_zero(&value["updated"]),
        ready_replicas: i32_or_zero(&value["ready"]),
        available_replicas: i32_or_zero(&value["available"]),
        ..DeploymentStatus::default()
    }
}

fn check_fenceposts(input: &Value, expect: &Value) -> Result<(), String> {
    let (surge, unavailable) =
        (parse_int_or_string(&input["maxSurge"]), parse_int_or_string(&input["maxUnavailable"]));
    let got = replica_counts::resolve_surge_and_unavailable(
        surge.as_ref(),
        unavailable.as_ref(),
        i32_or_zero(&input["desired"]),
    );
    if expect["error"].as_bool() == Some(true) {
        return check_eq("error", &got.is_err(), &true);
    }
    check_eq(
        "bounds",
        &got,
        &Ok((i32_or_zero(&expect["surge"]), i32_or_zero(&expect["unavailable"]))),
    )
}

fn check_new_replica_count(input: &Value, expect: &Value) -> Result<(), String> {
    let field = |names: &[&str]| {
        names.iter().map(|name| &input[*name]).find(|value| !value.is_null()).map_or(0, i32_or_zero)
    };
    let mut deployment = deployment(input, "replicas");
    deployment.spec.replicas = field(&["deployment_replicas", "replicas", "desired"]);
    let names = ["new_replicas", "new_rs_replicas", "new_rs"];
    let new = Arc::new(replica_set("new", field(&names), 0));
    let old = Arc::new(replica_set("old", field(&["old_replicas", "old_rs"]), 1));
    let got = replica_counts::new_rs_new_replicas(&deployment, &[old, new.clone()], &new);
    let want = names.iter().chain(&["replicas"]).map(|name| &expect[*name]);
    check_eq(
        "replicas",
        &got,
        &want.into_iter().find(|value| !value.is_null()).map_or(0, i32_or_zero),
    )
}

fn check_complete(input: &Value, expect: &Value) -> Result<(), String> {
    let status = DeploymentStatus {
        replicas: i32_or_zero(&input["status_replicas"]),
        updated_replicas: i32_or_zero(&input["updated"]),
        available_replicas: i32_or_zero(&input["available"]),
        ..DeploymentStatus::default()
    };
    let got = status::is_complete(&deployment(input, "desired"), &status);
    check_eq("complete", &Some(got), &expect["complete"].as_bool())
}

fn check_timed_out(input: &Value, expect: &Value) -> Result<(), String> {
    let mut deployment = Deployment::default();
    let seconds = &input["progressDeadlineSeconds"];
    deployment.spec.progress_deadline_seconds =
        if seconds.is_null() { i32::MAX } else { i32_or_zero(seconds) };
    let raw = &input["condition"];
    if raw.is_object() {
        let holds = match text_or(raw, "status", "") {
            "True" => ConditionStatus::True,
            "False" => ConditionStatus::False,
            _ => ConditionStatus::Unknown,
        };
        let kind = Str::from(text_or(raw, "type", &PROGRESSING));
        let reason = Str::from(text_or(raw, "reason", ""));
        let mut condition = Condition::new(kind, holds, reason, Str::new());
        let since = input["seconds_since_last_update"].as_u64().unwrap_or(0);
        condition.last_heartbeat_time = Some(Time(NOW.0.saturating_sub(Span::secs(since))));
        deployment.status.conditions.0.push(condition);
    }
    let got = status::is_timed_out(&deployment, &deployment.status, NOW);
    check_eq("timed out", &Some(got), &expect["timed_out"].as_bool())
}

/// Builds a ReplicaSet from `[name, replicas, {available}?]`, with annotations that record the size before
/// scaling.
fn annotated_replica_set(item: &Value, input: &Value, age: u64) -> Arc<ReplicaSet> {
    let name = item[0].as_str().unwrap_or("");
    let mut rs = replica_set(name, i32_or_zero(&item[1]), age);
    rs.status.available_replicas = i32_or_zero(&item[2]["available"]);
    let desired = &input["annotated_desired_override"][name];
    let desired = i32_or_zero(if desired.is_null() { &input["old_size"] } else { desired });
    let surge = parse_int_or_string(&input["old_maxSurge"]).unwrap_or(IntOrString::Int(0));
    let surge = surge.scaled(i32_or_zero(&input["old_size"]), true).unwrap_or(0);
    replica_counts::set_replicas_annotations(&mut rs, desired, desired + surge);
    Arc::new(rs)
}

fn check_scale(input: &Value, expect: &Value) -> Result<(), String> {
    let mut deployment = deployment(input, "new_size");
    if let Some(bounds) = &mut deployment.spec.strategy.rolling_update {
        bounds.max_surge =
            parse_int_or_string(&input["new_maxSurge"]).unwrap_or(IntOrString::Int(0));
    }
    let new =
        (!input["new_rs"].is_null()).then(|| annotated_replica_set(&input["new_rs"], input, 0));
    let items = input["old_rs_newest_first"].as_array().cloned().unwrap_or_default();
    let old: Vec<Arc<ReplicaSet>> =
        items.iter().zip(1..).map(|(item, age)| annotated_replica_set(item, input, age)).collect();
    let steps = proportional_scaling::plan_scale_operations(&deployment, new.as_ref(), &old);
    let mut all: Vec<Arc<ReplicaSet>> = old.iter().chain(new.as_ref()).cloned().collect();
    steps.iter().for_each(|step| step.apply(&mut all));
    let size = |rs: &Arc<ReplicaSet>| {
        all.iter().find(|other| other.metadata.uid == rs.metadata.uid).map(|rs| rs.spec.replicas)
    };
    let want = &expect["new_rs"];
    let want_new = (!want.is_null()).then(|| i32_or_zero(want));
    check_eq("new", &new.as_ref().and_then(size), &want_new)?;
    let got: Vec<i32> = old.iter().filter_map(size).collect();
    let want: Vec<i32> =
        expect["old_rs_newest_first"].as_array().into_iter().flatten().map(i32_or_zero).collect();
    check_eq("old", &got, &want)
}

fn check_cleanup(case: &ConformanceCase) -> Result<(), String> {
    let (input, expect) = (case.input(), case.expect());
    // If a top-level input field or the test case's note indicates deletion, all ReplicaSets are treated as
    // being deleted.
    let marked = |(name, mark): (&String, &Value)| {
        let name = name.to_lowercase();
        (name.contains("delet") || name.contains("terminating")) && is_flag_set(mark)
    };
    let remark = text_or(case.raw(), "note", "").to_lowercase();
    let remarked = ["already deleted", "being deleted", "deletion timestamp", "deletiontimestamp"];
    let all_deleting = input.as_object().into_iter().flatten().any(marked)
        || remarked.iter().any(|words| remark.contains(words));
    let mut deployment = Deployment::default();
    deployment.spec.revision_history_limit = i32_or_zero(&input["revisionHistoryLimit"]);
    let items = input["old_rs"].as_array().cloned().unwrap_or_default();
    let set = |(item, age): (&Value, u64)| {
        let mut rs = replica_set("old", i32_or_zero(&item[0]), age);
        rs.status.replicas = i32_or_zero(&item[1]);
        // Any flag after the two sizes marks the ReplicaSet as being deleted.
        let mut marks = item.as_array().into_iter().flatten().skip(2);
        if all_deleting || marks.any(is_flag_set) {
            rs.metadata.deletion_timestamp = Some(NOW);
        }
        Arc::new(rs)
    };
    let old: Vec<Arc<ReplicaSet>> = items.iter().zip(1..).map(set).collect();
    let got = revision_history::replica_sets_to_prune(&deployment, &old).len();
    check_eq("deletions", &Some(got as u64), &expect["deletions"].as_u64())
}

/// Returns whether a flag is set. Null, false and objects that contain only those values count as unset.
fn is_flag_set(mark: &Value) -> bool {
    match mark {
        Value::Null => false,
        Value::Bool(set) => *set,
        Value::Object(marks) => marks.values().any(is_flag_set),
        Value::Number(_) | Value::String(_) | Value::Array(_) => true,
    }
}

fn check_fraction(input: &Value, expect: &Value) -> Result<(), String> {
    let mut deployment = deployment(input, "deployment_replicas");
    deployment.status.replicas = i32_or_zero(&input["deployment_status_replicas"]);
    let mut rs = replica_set("rs", i32_or_zero(&input["rs_replicas"]), 0);
    if !input["max_replicas_annotation"].is_null() {
        let max = i32_or_zero(&input["max_replicas_annotation"]);
        replica_counts::set_replicas_annotations(&mut rs, 0, max);
    }
    check_eq(
        "fraction",
        &proportional_scaling::replica_set_fraction(&deployment, &rs),
        &i32_or_zero(&expect["fraction"]),
    )
}

fn check_annotations(input: &Value, expect: &Value) -> Result<(), String> {
    let mut rs = replica_set("rs", 1, 0);
    let raw = &input["annotations"];
    let pair = |field: &str, key: Str| {
        let value = &raw[field];
        let text = value.as_str().map_or_else(|| value.to_string(), str::to_owned);
        (!value.is_null()).then_some((key, Str::from(text)))
    };
    let desired = pair("desired", replica_counts::ANNOTATION_DESIRED_REPLICAS);
    let max = pair("max", replica_counts::ANNOTATION_MAX_REPLICAS);
    rs.metadata.annotations = desired.into_iter().chain(max).collect();
    let (desired, max) = (i32_or_zero(&input["want_desired"]), i32_or_zero(&input["want_max"]));
    let got = replica_counts::replicas_annotations_need_update(&rs, desired, max);
    check_eq("needs update", &Some(got), &expect["needs_update"].as_bool())
}

fn pod_template(value: &Value) -> PodTemplateSpec {
    let labels = |field: &str| -> Labels {
        let pairs = value[field].as_object().into_iter().flatten();
        pairs.map(|(key, value)| (key.as_str(), value.as_str().unwrap_or(""))).collect()
    };
    let mut template = PodTemplateSpec::default();
    template.metadata.labels = labels("labels");
    template.metadata.annotations = labels("annotations");
    template.spec.node_name = text_or(value, "spec", "").into();
    template
}

fn check_template_equal(input: &Value, expect: &Value) -> Result<(), String> {
    let (a, b) = (pod_template(&input["a"]), pod_template(&input["b"]));
    let want = expect["equal"].as_bool();
    check_eq("a = b", &Some(template_hash::is_equal_ignoring_hash(&a, &b)), &want)?;
    check_eq("b = a", &Some(template_hash::is_equal_ignoring_hash(&b, &a)), &want)
}

fn check_find_new_replica_set(input: &Value, expect: &Value) -> Result<(), String> {
    let image = |text: &str| {
        let mut template = PodTemplateSpec::default();
        template.spec.node_name = text.into();
        template
    };
    let mut deployment = Deployment::default();
    deployment.spec.template = image("same");
    // The second entry is the relative creation time in seconds.
    let set = |item: &Value| {
        let mut rs = replica_set(item[0].as_str().unwrap_or(""), 1, 0);
        let at = 1_000 + i64::from(i32_or_zero(&item[1]));
        let at = SimTime::from_secs(u64::try_from(at).unwrap_or(0));
        rs.metadata.creation_timestamp = Some(Time(at));
        rs.spec.template = image(item[2].as_str().unwrap_or(""));
        Arc::new(rs)
    };
    let sets: Vec<Arc<ReplicaSet>> =
        input["rs_oldest_first"].as_array().into_iter().flatten().map(set).collect();
    let got = template_hash::find_new_replica_set(&deployment, &sets)
        .map(|rs| rs.metadata.name.to_string());
    check_eq("new", &got.as_deref(), &expect["new_rs"].as_str())
}

/// Checks whether scaling happened, and the resulting size.
fn check_resize(
    steps: &[ScaleOperation],
    to: i32,
    expect: &Value,
    size: &str,
) -> Result<(), String> {
    check_eq("scaled", &Some(!steps.is_empty()), &expect["scaled"].as_bool())?;
    if expect[size].is_null() { Ok(()) } else { check_eq(size, &to, &i32_or_zero(&expect[size])) }
}

fn check_reconcile_new_set(input: &Value, expect: &Value) -> Result<(), String> {
    let deployment = deployment(input, "deployment_replicas");
    let new = Arc::new(replica_set("new", i32_or_zero(&input["new_replicas"]), 0));
    let old = Arc::new(replica_set("old", i32_or_zero(&input["old_replicas"]), 1));
    let steps: Vec<ScaleOperation> =
        rolling_update::reconcile_new_replica_set(&deployment, &[old, new.clone()], &new)
            .into_iter()
            .collect();
    let to = steps.first().map_or(new.spec.replicas, |step| step.to);
    check_resize(&steps, to, expect, "new_replicas")
}

fn check_reconcile_old_sets(input: &Value, expect: &Value) -> Result<(), String> {
    let deployment = deployment(input, "deployment_replicas");
    let mut new = replica_set("new", i32_or_zero(&input["new_replicas"]), 0);
    new.status.available_replicas = i32_or_zero(&input["available_new"]);
    let mut old = replica_set("old", i32_or_zero(&input["old_replicas"]), 1);
    old.status.available_replicas = i32_or_zero(&input["available_old"]);
    let (new, old) = (Arc::new(new), Arc::new(old));
    let all = [old.clone(), new.clone()];
    let steps = rolling_update::reconcile_old_replica_sets(
        &deployment,
        &all,
        std::slice::from_ref(&old),
        &new,
    );
    let to = steps.last().map_or(old.spec.replicas, |step| step.to);
    check_resize(&steps, to, expect, "old_replicas")
}

fn check_unhealthy_cleanup(input: &Value, expect: &Value) -> Result<(), String> {
    let mut old = replica_set("old", i32_or_zero(&input["old_replicas"]), 1);
    old.status.available_replicas = i32_or_zero(&input["available"]);
    let steps = rolling_update::scale_down_unhealthy_replicas(
        &[Arc::new(old)],
        i32_or_zero(&input["max_cleanup"]),
    );
    let got: i32 = steps.iter().map(|step| step.from - step.to).sum();
    check_eq("cleaned up", &got, &i32_or_zero(&expect["cleaned_up"]))
}

fn check_old_set_scale_down(input: &Value, expect: &Value) -> Result<(), String> {
    let deployment = deployment(input, "deployment_replicas");
    let old = Arc::new(replica_set("old", i32_or_zero(&input["old_replicas"]), 1));
    let available = i32_or_zero(&input["available_pods"]);
    let steps = rolling_update::scale_down_old_replica_sets(
        &deployment,
        std::slice::from_ref(&old),
        available,
    );
    let to = steps.last().map_or(old.spec.replicas, |step| step.to);
    check_resize(&steps, to, expect, "old_replicas")
}
