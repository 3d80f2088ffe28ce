//! Applies the mutations of policies and webhooks: apply configurations and JSON patches.
//!
//! Source: kubernetes-sigs/structured-merge-diff:merge; RFC 6902 (JSON patch).

use std::fmt;

use json_patch::{AddOperation, PatchOperation};
use serde_json::Value;

use crate::api::Object;

/// By which fields the items of a list are known; the items of all others are replaced together.
///
/// Source: the marks `+listMapKey` in kubernetes/api:core/v1/types.go.
const KEYS: &[(&str, &[&str])] = &[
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

/// The object with the fields of `wanted`.
///
/// Errors: it is no object of its kind then.
pub(super) fn applied(object: &Object, wanted: &Value) -> Result<Object, String> {
    let mut json = object.to_json();
    merge(&mut json, wanted, "");
    read(object, json)
}

/// Why a JSON patch was not applied.
#[derive(Debug)]
pub(super) struct Unpatched {
    /// It has a `test` that failed: a policy leaves the object alone then.
    pub(super) is_test: bool,
    why: String,
}

impl fmt::Display for Unpatched {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.why)
    }
}

/// The object after a JSON patch.
///
/// Errors: an operation does not fit, or it is no object of its kind then.
/// Source: evanphx/json-patch:patch.go.
pub(super) fn patched(object: &Object, patch: &Value) -> Result<Object, Unpatched> {
    let failed = |is_test: bool, why: String| Unpatched { is_test, why };
    let mut json = object.to_json();
    let patch: json_patch::Patch = serde_json::from_value(patch.clone())
        .map_err(|why| failed(false, format!("invalid JSON patch: {why}")))?;
    for operation in patch.0 {
        let path = operation.path().to_string();
        // A place that cannot be is no failed test but a broken patch.
        let is_test = matches!(operation, PatchOperation::Test(_))
            && (json.pointer(&path).is_some() || is_in_object(&json, &path));
        let operation = with_new(&json, operation);
        let replaces = matches!(operation, PatchOperation::Replace(_));
        json_patch::patch(&mut json, &[operation]).map_err(|why| {
            let why = if replaces {
                let what = "replace operation does not apply: doc is missing key";
                format!("{what}: {path}: missing value")
            } else {
                format!("{path}: {}", why.kind)
            };
            failed(is_test, format!("JSON Patch: {why}"))
        })?;
    }
    read(object, json).map_err(|why| failed(false, why))
}

/// Go's library adds a field that is to be replaced and is not there.
fn with_new(json: &Value, operation: PatchOperation) -> PatchOperation {
    let PatchOperation::Replace(own) = operation else { return operation };
    let path = own.path.to_string();
    if json.pointer(&path).is_none() && is_in_object(json, &path) {
        PatchOperation::Add(AddOperation { path: own.path, value: own.value })
    } else {
        PatchOperation::Replace(own)
    }
}

/// Whether there is an object that has the field or could have it.
fn is_in_object(json: &Value, path: &str) -> bool {
    let parent = path.rsplit_once('/').and_then(|(parent, _)| json.pointer(parent));
    parent.is_some_and(Value::is_object)
}

fn read(before: &Object, json: Value) -> Result<Object, String> {
    if json == before.to_json() {
        return Ok(before.clone());
    }
    let mut next = Object::from_json(before.kind(), json).map_err(|why| why.to_string())?;
    next.complete();
    Ok(next)
}

fn merge(target: &mut Value, wanted: &Value, field: &str) {
    match (target, wanted) {
        (Value::Object(own), Value::Object(wanted)) => {
            for (name, value) in wanted {
                if let Some(own) = own.get_mut(name) {
                    merge(own, value, name);
                } else {
                    own.insert(name.clone(), value.clone());
                }
            }
        }
        (Value::Array(own), Value::Array(wanted)) => {
            let Some((_, keys)) = KEYS.iter().find(|(name, _)| *name == field) else {
                own.clone_from(wanted);
                return;
            };
            for value in wanted {
                let is_same = |it: &&mut Value| keys.iter().all(|key| same_key(it, value, key));
                match own.iter_mut().find(is_same) {
                    Some(it) => merge(it, value, ""),
                    None => own.push(value.clone()),
                }
            }
        }
        (target, wanted) => target.clone_from(wanted),
    }
}

/// The fields in which an object differs, each with what it holds now: `spec.priority: 1000`.
pub(super) fn differences(before: &Object, now: &Object) -> Vec<String> {
    let mut found = Vec::new();
    differ(&before.to_json(), &now.to_json(), "", &mut found);
    found
}

fn differ(before: &Value, now: &Value, path: &str, found: &mut Vec<String>) {
    if before == now {
        return;
    }
    let at = |name: &str| {
        if path.is_empty() { name.to_owned() } else { format!("{path}.{name}") }
    };
    match (before, now) {
        (Value::Object(before), Value::Object(now)) => {
            for (name, value) in now {
                differ(before.get(name).unwrap_or(&Value::Null), value, &at(name), found);
            }
            let gone = before.keys().filter(|name| !now.contains_key(*name));
            found.extend(gone.map(|name| format!("{}: –", at(name))));
        }
        (Value::Array(before), Value::Array(now)) if before.len() == now.len() => {
            for (place, (before, now)) in before.iter().zip(now).enumerate() {
                differ(before, now, &format!("{path}[{place}]"), found);
            }
        }
        (_, now) => found.push(format!("{path}: {now}")),
    }
}

/// A port without a protocol is one of TCP.
fn same_key(one: &Value, two: &Value, key: &str) -> bool {
    let of = |it: &Value| it.get(key).cloned().filter(|own| *own != "TCP");
    of(one) == of(two)
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use crate::api::Kind;

    use super::*;

    fn pod() -> Object {
        let json = json!({"metadata": {"name": "web", "namespace": "shop"}, "spec": {"containers": [
            {"name": "a", "image": "a:1", "env": [{"name": "X", "value": "1"}]}, {"name": "b", "image": "b:1"}]}});
        Object::from_json(Kind::Pod, json).expect("a pod")
    }

    #[test]
    fn items_are_known_by_their_keys() {
        let wanted = json!({"metadata": {"labels": {"team": "shop"}}, "spec": {"containers": [
            {"name": "a", "env": [{"name": "Y", "value": "2"}]}, {"name": "c", "image": "c:1"}]}});
        let json = applied(&pod(), &wanted).expect("a pod").to_json();
        let names: Vec<&str> =
            (0..3).filter_map(|place| json["spec"]["containers"][place]["name"].as_str()).collect();
        assert_eq!(names, ["a", "b", "c"]);
        assert_eq!(json["spec"]["containers"][0]["image"], "a:1");
        assert_eq!(json["spec"]["containers"][0]["env"].as_array().map(Vec::len), Some(2));
        assert_eq!(json["metadata"]["labels"]["team"], "shop");
    }

    #[test]
    fn a_patch_changes_single_places() {
        let patch = json!([{"op": "replace", "path": "/spec/containers/1/image", "value": "b:2"}]);
        let json = patched(&pod(), &patch).expect("a pod").to_json();
        assert_eq!(json["spec"]["containers"][1]["image"], "b:2");
        let patch = json!([{"op": "replace", "path": "/metadata/labels", "value": {"a": "1"}}]);
        let json = patched(&pod(), &patch).expect("a pod").to_json();
        assert_eq!(json["metadata"]["labels"]["a"], "1");
        let is_test = |patch: Value| patched(&pod(), &patch).map_err(|why| why.is_test).err();
        assert_eq!(is_test(json!([{"op": "remove", "path": "/spec/nothing"}])), Some(false));
        let end = json!([{"op": "replace", "path": "/spec/containers/-", "value": {}}]);
        assert_eq!(is_test(end), Some(false));
        let test = json!([{"op": "test", "path": "/spec/nodeName", "value": "n1"}]);
        assert_eq!(is_test(test), Some(true));
        let nowhere = json!([{"op": "test", "path": "/spec/nothing/x", "value": 1}]);
        assert_eq!(is_test(nowhere), Some(false));
    }
}
