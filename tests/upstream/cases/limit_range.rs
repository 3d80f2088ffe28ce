//! `k8s/limit_range`: LimitRange admission.

use prova_api::{Kind, LimitRange, Object, Resource};
use serde_json::{Value, json};

use super::case::{ConformanceCase, check_eq};

pub(crate) fn run(case: &ConformanceCase) -> Result<(), String> {
    let (input, expect) = (case.input(), case.expect());
    let rule = json!({"type": input["type"], "min": object_field_or_empty(input, "min"), "max": object_field_or_empty(input, "max"),
        "maxLimitRequestRatio": object_field_or_empty(input, "ratio")});
    let read = |kind, json: Value| Object::from_json(kind, json).map_err(|e| e.to_string());
    let range = read(Kind::LimitRange, json!({"spec": {"limits": [rule]}}))?;
    let object = if input["type"] == "PersistentVolumeClaim" {
        read(Kind::PersistentVolumeClaim, json!({"spec": {"resources": resources(input)}}))?
    } else {
        read(Kind::Pod, pod(input)?)?
    };
    let refusal = LimitRange::of(&range).ok_or("no range")?.refusal(&object);
    check_eq("allowed", &Some(refusal.is_none()), &expect["allowed"].as_bool())
}

fn object_field_or_empty(value: &Value, name: &str) -> Value {
    value.get(name).filter(|list| list.is_object()).cloned().unwrap_or_else(|| json!({}))
}

fn resources(value: &Value) -> Value {
    json!({"requests": object_field_or_empty(value, "requests"), "limits": object_field_or_empty(value, "limits")})
}

/// A pod with identical containers, plus `init` containers (optionally `sidecar: true`), `pod`-level
/// resources and `overhead`.
fn pod(input: &Value) -> Result<Value, String> {
    let count = input["containers"].as_u64().ok_or("no containers")?;
    let requirements = resources(input);
    let containers: Vec<Value> =
        (0..count).map(|n| json!({"name": format!("c{n}"), "resources": requirements})).collect();
    let init = input["init"].as_array().into_iter().flatten().enumerate().map(|(n, raw)| {
        let mut container = json!({"name": format!("i{n}"), "resources": resources(raw)});
        if raw["sidecar"] == true {
            container["restartPolicy"] = "Always".into();
        }
        container
    });
    let mut spec = json!({"containers": containers, "initContainers": init.collect::<Vec<_>>(),
        "overhead": object_field_or_empty(input, "overhead")});
    if input["pod"].is_object() {
        spec["resources"] = resources(&input["pod"]);
    }
    Ok(json!({"spec": spec}))
}
