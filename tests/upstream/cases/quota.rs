//! `k8s/quota`: quota constraints, usage and scopes.

use prova_api::{Kind, Object, Resource, ResourceList, ResourceQuota, Time, quota_usage};
use prova_kernel::{SimTime, Span};
use serde_json::{Map, Value, json};

use super::case::{ConformanceCase, check_eq, text_or};

const NOW: SimTime = SimTime::from_secs(10_000);

/// The quota scopes that apply to pods.
const SCOPES: [&str; 6] = [
    "Terminating",
    "NotTerminating",
    "BestEffort",
    "NotBestEffort",
    "PriorityClass",
    "CrossNamespacePodAffinity",
];

pub(crate) fn run(case: &ConformanceCase) -> Result<(), String> {
    let (input, expect) = (case.input(), case.expect());
    match case.kind() {
        "constraints" => check_constraints(&pod(input)?, input, expect),
        "usage" => check_usage(&pod(input)?, expect),
        "object" => {
            let kind: Kind =
                serde_json::from_value(input["kind"].clone()).map_err(|e| e.to_string())?;
            check_usage(&parse_object(kind, input["object"].clone())?, expect)
        }
        "scopes" => check_scopes(input, expect),
        _ => case.unknown_kind(),
    }
}

fn parse_object(kind: Kind, json: Value) -> Result<Object, String> {
    Object::from_json(kind, json).map_err(|e| e.to_string())
}

fn check_usage(object: &Object, expect: &Value) -> Result<(), String> {
    let expected: ResourceList =
        serde_json::from_value(expect["usage"].clone()).map_err(|e| e.to_string())?;
    check_eq("usage", &quota_usage::object_quota_usage(object, Time(NOW)), &expected)
}

fn check_constraints(pod: &Object, input: &Value, expect: &Value) -> Result<(), String> {
    let required = input["required"].as_array().ok_or("no bounds")?;
    let bounds = |amount: &str| -> Map<String, Value> {
        required.iter().filter_map(Value::as_str).map(|name| (name.into(), amount.into())).collect()
    };
    // The limits are high enough that only missing requests or limits cause a rejection.
    let status = json!({"hard": bounds("1P"), "used": bounds("0")});
    let json = json!({"metadata": {"name": "q"}, "status": status});
    let quota = parse_object(Kind::ResourceQuota, json)?;
    let quota = ResourceQuota::of(&quota).ok_or("no quota")?;
    let message = quota.charge(pod, None, Time(NOW)).err().unwrap_or_default();
    let message = message.trim_start_matches("failed quota: q: ");
    check_eq("error", &Some(message), &expect["error"].as_str())
}

/// Checks which scopes match the pod. The PriorityClass scope selects `class`.
fn check_scopes(input: &Value, expect: &Value) -> Result<(), String> {
    let pod = parse_object(Kind::Pod, json!({"spec": input["spec"]}))?;
    let mut found = Vec::new();
    for scope in SCOPES {
        let mut requirement = json!({"scopeName": scope, "operator": "Exists"});
        if scope == "PriorityClass" {
            requirement["operator"] = "In".into();
            requirement["values"] = json!([text_or(input, "class", "")]);
        }
        let json = json!({"spec": {"scopeSelector": {"matchExpressions": [requirement]}}});
        let quota = parse_object(Kind::ResourceQuota, json)?;
        if ResourceQuota::of(&quota).ok_or("no quota")?.counts(&pod) {
            found.push(scope);
        }
    }
    check_eq("scopes", &json!(found), &expect["scopes"])
}

/// Builds a pod from `containers` (`requests`, `limits`, and actual resources in `runs`), `pod`-level
/// resources and `overhead`.
fn pod(input: &Value) -> Result<Object, String> {
    let all = input["containers"].as_array().ok_or("no containers")?;
    let list = |raw: &Value, name: &str| raw.get(name).cloned().unwrap_or_else(|| json!({}));
    let resources =
        |raw: &Value| json!({"requests": list(raw, "requests"), "limits": list(raw, "limits")});
    let chosen = |init: bool| -> Vec<Value> {
        let matching = all.iter().filter(|raw| raw["init"].as_bool() == Some(init));
        matching.map(|raw| json!({"name": raw["name"], "resources": resources(raw)})).collect()
    };
    let running = all.iter().filter(|raw| raw["runs"].is_object());
    let statuses: Vec<Value> = running
        .map(|raw| json!({"name": raw["name"], "resources": {"requests": raw["runs"]}}))
        .collect();
    let phase = input.get("phase").cloned().unwrap_or_else(|| "Pending".into());
    let mut json = json!({
        "spec": {"initContainers": chosen(true), "containers": chosen(false),
            "overhead": list(input, "overhead")},
        "status": {"phase": phase, "containerStatuses": statuses},
    });
    if input["pod"].is_object() {
        json["spec"]["resources"] = resources(&input["pod"]);
    }
    let mut pod = parse_object(Kind::Pod, json)?;
    if let Some(ago) = input.get("deleted_seconds_ago").and_then(Value::as_u64) {
        let meta = pod.meta_mut();
        meta.deletion_timestamp = Some(Time(NOW.saturating_sub(Span::secs(ago))));
        meta.deletion_grace_period_seconds = input["grace"].as_i64();
    }
    Ok(pod)
}
