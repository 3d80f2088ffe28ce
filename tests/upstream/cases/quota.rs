//! `k8s/quota`: what a pod must state under a quota, and what an object uses.

use prova::api::{Kind, Object, Resource, ResourceList, ResourceQuota, Time, quota_usage};
use prova::kernel::{SimTime, Span};
use serde_json::{Map, Value, json};

use super::case::{Case, same, text_or};

/// The moment of every case.
const NOW: SimTime = SimTime::from_secs(10_000);

/// Every scope that is about pods.
const SCOPES: [&str; 6] = [
    "Terminating",
    "NotTerminating",
    "BestEffort",
    "NotBestEffort",
    "PriorityClass",
    "CrossNamespacePodAffinity",
];

/// Runs one case.
pub(crate) fn run(case: &Case) -> Result<(), String> {
    let (input, expect) = (case.input(), case.expect());
    match case.kind() {
        "constraints" => constraints(&pod(input)?, input, expect),
        "usage" => uses(&pod(input)?, expect),
        "object" => {
            let kind: Kind =
                serde_json::from_value(input["kind"].clone()).map_err(|e| e.to_string())?;
            uses(&read(kind, input["object"].clone())?, expect)
        }
        "scopes" => scopes(input, expect),
        _ => case.unknown_kind(),
    }
}

fn read(kind: Kind, json: Value) -> Result<Object, String> {
    Object::from_json(kind, json).map_err(|e| e.to_string())
}

fn uses(object: &Object, expect: &Value) -> Result<(), String> {
    let wanted: ResourceList =
        serde_json::from_value(expect["usage"].clone()).map_err(|e| e.to_string())?;
    same("usage", &quota_usage::usage(object, Time(NOW)), &wanted)
}

fn constraints(pod: &Object, input: &Value, expect: &Value) -> Result<(), String> {
    let required = input["required"].as_array().ok_or("no bounds")?;
    let bounds = |amount: &str| -> Map<String, Value> {
        required.iter().filter_map(Value::as_str).map(|it| (it.into(), amount.into())).collect()
    };
    // There is room for everything, so that only what is missing can be refused.
    let status = json!({"hard": bounds("1P"), "used": bounds("0")});
    let json = json!({"metadata": {"name": "q"}, "status": status});
    let quota = read(Kind::ResourceQuota, json)?;
    let quota = ResourceQuota::of(&quota).ok_or("no quota")?;
    let said = quota.charge(pod, None, Time(NOW)).err().unwrap_or_default();
    let said = said.trim_start_matches("failed quota: q: ");
    same("error", &Some(said), &expect["error"].as_str())
}

/// The scopes that a pod with this `spec` is in; of priority classes the one called `class` is meant.
fn scopes(input: &Value, expect: &Value) -> Result<(), String> {
    let pod = read(Kind::Pod, json!({"spec": input["spec"]}))?;
    let mut found = Vec::new();
    for scope in SCOPES {
        let mut asked = json!({"scopeName": scope, "operator": "Exists"});
        if scope == "PriorityClass" {
            asked["operator"] = "In".into();
            asked["values"] = json!([text_or(input, "class", "")]);
        }
        let json = json!({"spec": {"scopeSelector": {"matchExpressions": [asked]}}});
        let quota = read(Kind::ResourceQuota, json)?;
        if ResourceQuota::of(&quota).ok_or("no quota")?.counts(&pod) {
            found.push(scope);
        }
    }
    same("scopes", &json!(found), &expect["scopes"])
}

/// `containers` with `requests` and `limits`, and what each `runs` with while that is something else;
/// `pod`: what is stated for all of them; `overhead`.
fn pod(input: &Value) -> Result<Object, String> {
    let all = input["containers"].as_array().ok_or("no containers")?;
    let list = |it: &Value, name: &str| it.get(name).cloned().unwrap_or_else(|| json!({}));
    let resources =
        |it: &Value| json!({"requests": list(it, "requests"), "limits": list(it, "limits")});
    let chosen = |init: bool| -> Vec<Value> {
        let own = all.iter().filter(|it| it["init"].as_bool() == Some(init));
        own.map(|it| json!({"name": it["name"], "resources": resources(it)})).collect()
    };
    let running = all.iter().filter(|it| it["runs"].is_object());
    let statuses: Vec<Value> = running
        .map(|it| json!({"name": it["name"], "resources": {"requests": it["runs"]}}))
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
    let mut pod = read(Kind::Pod, json)?;
    if let Some(ago) = input.get("deleted_seconds_ago").and_then(Value::as_u64) {
        let meta = pod.meta_mut();
        meta.deletion_timestamp = Some(Time(NOW.saturating_sub(Span::secs(ago))));
        meta.deletion_grace_period_seconds = input["grace"].as_i64();
    }
    Ok(pod)
}
