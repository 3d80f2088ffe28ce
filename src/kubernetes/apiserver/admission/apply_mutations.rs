//! Applies the mutations of policies and webhooks: apply configurations and JSON patches.
//!
//! Source: kubernetes-sigs/structured-merge-diff:merge; RFC 6902 (JSON patch).

use std::fmt;

use json_patch::{AddOperation, PatchOperation};
use serde_json::Value;

use crate::api::Object;

/// The merge keys of list fields. All other lists are replaced atomically.
///
/// Source: the `+listMapKey` markers in kubernetes/api:core/v1/types.go.
const LIST_MAP_KEYS: &[(&str, &[&str])] = &[
    ("conditions", &["type"]),
    ("containers", &["name"]),
    ("env", &["name"]),
    ("ephemeralContainers", &["name"]),
    ("hostAliases", &["ip"]),
    ("imagePullSecrets", &["name"]),
    ("initContainers", &["name"]),
    ("ownerReferences", &["uid"]),
    ("ports", &["containerPort", "port", "protocol"]),
    ("resourceClaims", &["name"]),
    ("topologySpreadConstraints", &["topologyKey", "whenUnsatisfiable"]),
    ("volumeDevices", &["devicePath"]),
    ("volumeMounts", &["mountPath"]),
    ("volumes", &["name"]),
];

/// Merges `desired` into a copy of the object.
///
/// Errors: the result is not a valid object of its kind.
pub(super) fn apply_configuration(object: &Object, desired: &Value) -> Result<Object, String> {
    let mut json = object.to_json();
    merge_json(&mut json, desired, "");
    parse_mutated_object(object, json)
}

#[derive(Debug)]
pub(super) struct JsonPatchFailure {
    /// Whether a `test` operation failed, in which case a policy leaves the object unchanged.
    pub(super) is_test: bool,
    message: String,
}

impl fmt::Display for JsonPatchFailure {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.message)
    }
}

/// Applies a JSON patch to a copy of the object.
///
/// Errors: an operation does not apply, or the result is not a valid object of its kind.
/// Source: evanphx/json-patch:patch.go.
pub(super) fn apply_json_patch(object: &Object, patch: &Value) -> Result<Object, JsonPatchFailure> {
    let failed = |is_test: bool, message: String| JsonPatchFailure { is_test, message };
    let mut json = object.to_json();
    let patch: json_patch::Patch = serde_json::from_value(patch.clone())
        .map_err(|error| failed(false, format!("invalid JSON patch: {error}")))?;
    for operation in patch.0 {
        let path = operation.path().to_string();
        // A path whose parent is missing makes the patch invalid. It is not a failed test.
        let is_test = matches!(operation, PatchOperation::Test(_))
            && (json.pointer(&path).is_some() || has_object_parent(&json, &path));
        let operation = convert_missing_replace_to_add(&json, operation);
        let replaces = matches!(operation, PatchOperation::Replace(_));
        json_patch::patch(&mut json, &[operation]).map_err(|error| {
            let message = if replaces {
                let prefix = "replace operation does not apply: doc is missing key";
                format!("{prefix}: {path}: missing value")
            } else {
                format!("{path}: {}", error.kind)
            };
            failed(is_test, format!("JSON Patch: {message}"))
        })?;
    }
    parse_mutated_object(object, json).map_err(|error| failed(false, error))
}

/// Converts a `replace` of a missing field to an `add`, as the Go library does.
fn convert_missing_replace_to_add(json: &Value, operation: PatchOperation) -> PatchOperation {
    let PatchOperation::Replace(replace) = operation else { return operation };
    let path = replace.path.to_string();
    if json.pointer(&path).is_none() && has_object_parent(json, &path) {
        PatchOperation::Add(AddOperation { path: replace.path, value: replace.value })
    } else {
        PatchOperation::Replace(replace)
    }
}

fn has_object_parent(json: &Value, path: &str) -> bool {
    let parent = path.rsplit_once('/').and_then(|(parent, _)| json.pointer(parent));
    parent.is_some_and(Value::is_object)
}

fn parse_mutated_object(before: &Object, json: Value) -> Result<Object, String> {
    if json == before.to_json() {
        return Ok(before.clone());
    }
    let mut next = Object::from_json(before.kind(), json).map_err(|error| error.to_string())?;
    next.complete();
    Ok(next)
}

fn merge_json(target: &mut Value, desired: &Value, field: &str) {
    match (target, desired) {
        (Value::Object(fields), Value::Object(desired)) => {
            for (name, value) in desired {
                if let Some(existing) = fields.get_mut(name) {
                    merge_json(existing, value, name);
                } else {
                    fields.insert(name.clone(), value.clone());
                }
            }
        }
        (Value::Array(items), Value::Array(desired)) => {
            let Some((_, keys)) = LIST_MAP_KEYS.iter().find(|(name, _)| *name == field) else {
                items.clone_from(desired);
                return;
            };
            for value in desired {
                let is_same = |entry: &&mut Value| {
                    keys.iter().all(|key| merge_key_matches(entry, value, key))
                };
                match items.iter_mut().find(is_same) {
                    Some(entry) => merge_json(entry, value, ""),
                    None => items.push(value.clone()),
                }
            }
        }
        (target, desired) => target.clone_from(desired),
    }
}

/// Lists the changed fields with their new values, such as `spec.priority: 1000`.
pub(super) fn changed_fields(before: &Object, after: &Object) -> Vec<String> {
    let mut changes = Vec::new();
    collect_changes(&before.to_json(), &after.to_json(), "", &mut changes);
    changes
}

fn collect_changes(before: &Value, after: &Value, path: &str, changes: &mut Vec<String>) {
    if before == after {
        return;
    }
    let child_path = |name: &str| {
        if path.is_empty() { name.to_owned() } else { format!("{path}.{name}") }
    };
    match (before, after) {
        (Value::Object(before), Value::Object(after)) => {
            for (name, value) in after {
                collect_changes(
                    before.get(name).unwrap_or(&Value::Null),
                    value,
                    &child_path(name),
                    changes,
                );
            }
            let removed = before.keys().filter(|name| !after.contains_key(*name));
            changes.extend(removed.map(|name| format!("{}: –", child_path(name))));
        }
        (Value::Array(before), Value::Array(after)) if before.len() == after.len() => {
            for (index, (before, after)) in before.iter().zip(after).enumerate() {
                collect_changes(before, after, &format!("{path}[{index}]"), changes);
            }
        }
        (_, after) => changes.push(format!("{path}: {after}")),
    }
}

/// Compares one merge key. A missing port protocol equals `TCP`.
fn merge_key_matches(left: &Value, right: &Value, key: &str) -> bool {
    let key_value = |entry: &Value| entry.get(key).cloned().filter(|value| *value != "TCP");
    key_value(left) == key_value(right)
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use crate::api::Kind;

    use super::*;

    fn make_pod() -> Object {
        let json = json!({"metadata": {"name": "web", "namespace": "shop"}, "spec": {"containers": [
            {"name": "a", "image": "a:1", "env": [{"name": "X", "value": "1"}]}, {"name": "b", "image": "b:1"}]}});
        Object::from_json(Kind::Pod, json).expect("a pod")
    }

    #[test]
    fn list_items_are_merged_by_key() {
        let desired = json!({"metadata": {"labels": {"team": "shop"}}, "spec": {"containers": [
            {"name": "a", "env": [{"name": "Y", "value": "2"}]}, {"name": "c", "image": "c:1"}]}});
        let json = apply_configuration(&make_pod(), &desired).expect("a pod").to_json();
        let names: Vec<&str> =
            (0..3).filter_map(|index| json["spec"]["containers"][index]["name"].as_str()).collect();
        assert_eq!(names, ["a", "b", "c"]);
        assert_eq!(json["spec"]["containers"][0]["image"], "a:1");
        assert_eq!(json["spec"]["containers"][0]["env"].as_array().map(Vec::len), Some(2));
        assert_eq!(json["metadata"]["labels"]["team"], "shop");
    }

    #[test]
    fn json_patch_reports_failed_test_operations_separately_from_other_errors() {
        let patch = json!([{"op": "replace", "path": "/spec/containers/1/image", "value": "b:2"}]);
        let json = apply_json_patch(&make_pod(), &patch).expect("a pod").to_json();
        assert_eq!(json["spec"]["containers"][1]["image"], "b:2");
        let patch = json!([{"op": "replace", "path": "/metadata/labels", "value": {"a": "1"}}]);
        let json = apply_json_patch(&make_pod(), &patch).expect("a pod").to_json();
        assert_eq!(json["metadata"]["labels"]["a"], "1");
        let is_test = |patch: Value| {
            apply_json_patch(&make_pod(), &patch).map_err(|error| error.is_test).err()
        };
        assert_eq!(is_test(json!([{"op": "remove", "path": "/spec/nothing"}])), Some(false));
        let end = json!([{"op": "replace", "path": "/spec/containers/-", "value": {}}]);
        assert_eq!(is_test(end), Some(false));
        let test = json!([{"op": "test", "path": "/spec/nodeName", "value": "n1"}]);
        assert_eq!(is_test(test), Some(true));
        let bad_path = json!([{"op": "test", "path": "/spec/nothing/x", "value": 1}]);
        assert_eq!(is_test(bad_path), Some(false));
    }
}
