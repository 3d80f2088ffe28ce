//! Tests server-side apply and field tracking against recorded API server responses.

use prova_apimachinery::managed_fields::{self, ApplyError, Manager};
use prova_apimachinery::schema::Schema;
use serde_json::{Value, json};

use super::{Differences, parse_cases, schema_of, str_or_empty};

/// Fields that the API server fills in after the merge.
const DEFAULTED: &str = "imagePullPolicy terminationMessagePath terminationMessagePolicy dnsPolicy \
    restartPolicy schedulerName securityContext terminationGracePeriodSeconds protocol strategy \
    progressDeadlineSeconds revisionHistoryLimit namespace";

fn strip_defaulted_fields(value: &mut Value) {
    if let Value::Object(map) = value {
        map.retain(|key, _| !DEFAULTED.split(' ').any(|name| name == key));
        // A volume without a source becomes an emptyDir.
        map.retain(|key, value| key != "emptyDir" || *value != json!({}));
        map.values_mut().for_each(strip_defaulted_fields);
    } else if let Value::Array(items) = value {
        items.iter_mut().for_each(strip_defaulted_fields);
    }
}

/// Keeps only the part of an object that the endpoint writes, and keys its `managedFields` entries by index
/// for comparison.
fn normalize_for_comparison(schema: &Schema, mut object: Value, subresource: &str) -> Value {
    schema.normalize(&mut object);
    strip_defaulted_fields(&mut object);
    let entries = object["metadata"]["managedFields"].take();
    object[if subresource == "status" { "spec" } else { "status" }] = Value::Null;
    for (index, entry) in entries.as_array().into_iter().flatten().enumerate() {
        object["metadata"]["managedFields"][index.to_string()] = entry.clone();
    }
    object
}

fn manager_for_step(step: &Value, live: &Value) -> Manager {
    let entries = &step["after"]["metadata"]["managedFields"];
    let latest =
        entries.as_array().into_iter().flatten().map(|entry| str_or_empty(&entry["time"])).max();
    // A distinctive time reveals whether a no-op write updates the timestamp.
    let time = latest.filter(|_| step["after"] != *live).unwrap_or("2099-01-01T00:00:00Z");
    let object = if live.is_null() { &step["body"] } else { live };
    Manager {
        name: str_or_empty(&step["manager"]).to_owned(),
        api_version: str_or_empty(&object["apiVersion"]).to_owned(),
        subresource: str_or_empty(&step["subresource"]).to_owned(),
        time: time.to_owned(),
        has_status_subresource: object["kind"] != "PodTemplate",
    }
}

fn replay_step(schema: &Schema, step: &Value, live: &Value) -> Result<Value, ApplyError> {
    let (manager, live) =
        (manager_for_step(step, live), Some(live).filter(|value| !value.is_null()));
    if step["verb"] == "apply" || step["verb"] == "force" {
        return managed_fields::apply(
            schema,
            live,
            &step["body"],
            &manager,
            step["verb"] == "force",
        );
    }
    let mut new = step["after"].clone();
    new["metadata"]["managedFields"] = step["body"]["metadata"]["managedFields"].clone();
    managed_fields::update_field_ownership(schema, live, &mut new, &manager);
    Ok(new)
}

/// The real API server lists causes from several managers in random order.
fn sorted_causes(causes: &Value) -> Vec<Value> {
    let mut causes = causes.as_array().unwrap().clone();
    causes.sort_by_key(|cause| cause["message"].to_string());
    causes
}

/// The real API server reports type errors in random order.
fn sorted_lines(message: &str) -> Vec<&str> {
    let mut lines: Vec<_> = message.lines().collect();
    lines.sort_unstable();
    lines
}

fn error_to_json(error: ApplyError) -> Value {
    match error {
        ApplyError::Conflict { message, causes } => {
            let cause = |(message, field)| json!({"reason": "FieldManagerConflict", "message": message, "field": field});
            json!([409, message, sorted_causes(&causes.into_iter().map(cause).collect())])
        }
        ApplyError::BadRequest(message) => json!([400, message, []]),
        ApplyError::Undeclared(message) => json!([500, sorted_lines(&message), []]),
    }
}

#[test]
fn objects_owners_and_conflicts_match_a_real_api_server() {
    let mut differences = Differences::default();
    let (mut custom, mut live) = (Value::Null, Value::Null);
    for (index, step) in
        parse_cases(include_str!("records/managed_fields.jsonl")).iter().enumerate()
    {
        if let Some(schema) = step.get("schema") {
            (custom, live) = (schema.clone(), Value::Null);
            continue;
        }
        let schema = schema_of(if live.is_null() { &step["body"] } else { &live }, &custom);
        if step["code"] == 422 {
            // Validation comes after the merge.
            assert!(
                step["verb"] == "update" || replay_step(&schema, step, &live).is_ok(),
                "line {}",
                index + 1
            );
            continue;
        }
        let comparable =
            |object| normalize_for_comparison(&schema, object, str_or_empty(&step["subresource"]));
        let actual = replay_step(&schema, step, &live).map_or_else(error_to_json, comparable);
        let real = match step.get("after") {
            Some(after) => comparable(after.clone()),
            None if step["code"] == 500 => {
                json!([500, sorted_lines(str_or_empty(&step["error"])), []])
            }
            None => json!([step["code"], step["error"], sorted_causes(&step["causes"])]),
        };
        differences.compare(&format!("line {}", index + 1), &actual, &real);
        live = step.get("after").cloned().unwrap_or(live);
    }
    differences.assert_none();
}

#[test]
fn conflict_report_size_is_bounded_for_long_keys() {
    let widget = |value: u8| {
        let fields: serde_json::Map<_, _> =
            (0..500).map(|key| (key.to_string(), value.into())).collect();
        json!({"apiVersion": "a/v1", "kind": "Widget", "metadata": {}, "spec": {"k".repeat(100_000): fields}})
    };
    let schema = Schema::custom(None);
    let manager = |name: &str| Manager {
        name: name.into(),
        api_version: "a/v1".into(),
        ..Manager::default()
    };
    let live = managed_fields::apply(&schema, None, &widget(1), &manager("a"), false).unwrap();
    let result = managed_fields::apply(&schema, Some(&live), &widget(2), &manager("b"), false);
    assert!(matches!(result, Err(ApplyError::Conflict { causes, .. }) if causes.len() == 3));
}
