//! Defaults that the real API server stores and the simulation does not.
//!
//! Defaults are added to responses. On a write, [`align_defaults_with_stored`] restores the stored object's form, because
//! controllers treat any template difference as a change.
//!
//! Invariant: the simulation treats an absent field as its default, so neither direction changes
//! what an object means.
//! Source: kubernetes/kubernetes:pkg/apis/{core,batch}/v1/defaults.go.

use prova_engine::api::{Kind, Object};
use serde_json::{Map, Value, json};

/// An object path (`*` matches every list item), a field name, and the field's default.
type DefaultRule = (&'static str, &'static str, fn() -> Value);

const POD_SPEC: [DefaultRule; 9] = [
    ("", "dnsPolicy", || "ClusterFirst".into()),
    ("", "securityContext", || json!({})),
    ("volumes/*/configMap", "defaultMode", default_file_mode),
    ("volumes/*/secret", "defaultMode", default_file_mode),
    ("volumes/*/projected", "defaultMode", default_file_mode),
    ("volumes/*/downwardAPI", "defaultMode", default_file_mode),
    ("volumes/*/downwardAPI/items/*/fieldRef", "apiVersion", || "v1".into()),
    ("volumes/*/projected/sources/*/downwardAPI/items/*/fieldRef", "apiVersion", || "v1".into()),
    ("volumes/*/hostPath", "type", || "".into()),
];

const CONTAINER: [DefaultRule; 4] = [
    ("", "resources", || json!({})),
    ("", "terminationMessagePath", || "/dev/termination-log".into()),
    ("", "terminationMessagePolicy", || "File".into()),
    ("env/*/valueFrom/fieldRef", "apiVersion", || "v1".into()),
];

/// The fields of a container that may have an `httpGet`.
const HANDLERS: [&str; 5] =
    ["livenessProbe", "readinessProbe", "startupProbe", "lifecycle/postStart", "lifecycle/preStop"];

const HTTP_GET: [DefaultRule; 2] =
    [("httpGet", "path", || "/".into()), ("httpGet", "scheme", || "HTTP".into())];

fn default_file_mode() -> Value {
    0o644.into()
}

/// A callback that receives each object at a path and its counterpart in the stored object.
type ObjectFieldsVisitor<'a> = &'a mut dyn FnMut(&mut Map<String, Value>, &Value);

/// The JSON pointer to the pod spec of a kind.
fn pod_spec_pointer(kind: Kind) -> Option<&'static str> {
    Some(match kind.name() {
        _ if matches!(kind, Kind::Custom(_)) => return None,
        "Pod" => "/spec",
        "PodTemplate" => "/template/spec",
        "CronJob" => "/spec/jobTemplate/spec/template/spec",
        // `rollout undo` compares a revision with the served template.
        "ControllerRevision" => "/data/spec/template/spec",
        "DaemonSet" | "Deployment" | "Job" | "StatefulSet" => "/spec/template/spec",
        "ReplicaSet" | "ReplicationController" => "/spec/template/spec",
        _ => return None,
    })
}

/// Adds each default that is missing.
pub(super) fn fill_defaults(kind: Kind, json: &mut Value) {
    for_each_default(kind, json, &Value::Null, |fields, _, name, default| {
        fields.entry(name).or_insert(default);
    });
    if let Some(Value::Object(spec)) = pod_spec_pointer(kind).and_then(|at| json.pointer_mut(at))
        && let Some(account) = spec.get("serviceAccountName").cloned()
    {
        spec.insert("serviceAccount".to_owned(), account);
    }
}

/// Includes or omits each default value in `json` to match `stored`.
///
/// A pod spec that is equivalent to one in `revisions` is aligned with that revision instead, so that a
/// rollback finds its ReplicaSet or ControllerRevision.
pub(crate) fn align_defaults_with_stored(json: &mut Value, stored: &Object, revisions: &[Object]) {
    let (kind, mut model) = (stored.kind(), stored.to_json());
    let pointer = pod_spec_pointer(kind);
    if let Some(at) = pointer.filter(|_| !revisions.is_empty())
        && let (Some(desired), Some(spec)) = (json.pointer(at), model.pointer_mut(at))
        && let Some(desired) = normalize_pod_spec(desired)
        && normalize_pod_spec(spec).as_ref() != Some(&desired)
        && let Some(earlier) = revisions
            .iter()
            .filter_map(pod_spec_of)
            .find(|candidate| normalize_pod_spec(candidate).as_ref() == Some(&desired))
    {
        *spec = earlier;
    }
    for_each_default(kind, json, &model, |fields, stored, name, default| {
        if fields.get(name).is_some_and(|value| !value.is_null() && *value != default) {
            return;
        }
        if stored[name] == default {
            fields.insert(name.to_owned(), default);
        } else if stored[name].is_null() {
            fields.remove(name);
        }
    });
    if let Some(at) = pointer {
        visit_path(json, &model, at, &mut align_service_account);
    }
}

/// `serviceAccount` is a deprecated alias, used only if `serviceAccountName` is unset.
///
/// Source: kubernetes/kubernetes:pkg/apis/core/v1/conversion.go `Convert_v1_PodSpec_To_core_PodSpec`.
fn align_service_account(spec: &mut Map<String, Value>, stored: &Value) {
    let Some(name) = spec.get("serviceAccountName").filter(|name| name.is_string() && *name != "")
    else {
        return;
    };
    match stored.get("serviceAccount").filter(|_| stored["serviceAccountName"] == *name) {
        Some(older) => spec.insert("serviceAccount".to_owned(), older.clone()),
        None => spec.remove("serviceAccount"),
    };
}

fn pod_spec_of(object: &Object) -> Option<Value> {
    object.to_json().pointer_mut(pod_spec_pointer(object.kind())?).map(Value::take)
}

/// Returns the pod spec with all defaults filled in, or `None` if the spec is malformed.
fn normalize_pod_spec(spec: &Value) -> Option<Value> {
    let mut json = json!({"spec": spec});
    prova_engine::api::json_deserializer::remove_nulls(&mut json);
    let mut pod = Object::from_json(Kind::Pod, json).ok()?;
    pod.complete();
    let mut json = pod.to_json();
    fill_defaults(Kind::Pod, &mut json);
    Some(json)
}

/// Calls `callback` with the fields of each object that has a default, the same object in `stored`, the
/// name of the field, and the default.
fn for_each_default(
    kind: Kind,
    json: &mut Value,
    stored: &Value,
    callback: fn(&mut Map<String, Value>, &Value, &str, Value),
) {
    let mut apply = |base: &str, rules: &[DefaultRule]| {
        for (path, name, default) in rules {
            let path = format!("{base}/{path}");
            visit_path(json, stored, &path, &mut |fields, stored| {
                callback(fields, stored, name, default())
            });
        }
    };
    if kind == Kind::Job {
        apply("spec", &[("", "manualSelector", || false.into())]);
    } else if kind == Kind::PersistentVolume {
        apply("spec", &[("hostPath", "type", || "".into())]);
    }
    let Some(spec) = pod_spec_pointer(kind) else { return };
    apply(spec, &POD_SPEC);
    for list in ["containers", "initContainers"] {
        apply(&format!("{spec}/{list}/*"), &CONTAINER);
        for handler in HANDLERS {
            apply(&format!("{spec}/{list}/*/{handler}"), &HTTP_GET);
        }
    }
}

/// Follows the same path in `json` and `stored`. List items are matched by name, or by position if they have
/// no name.
fn visit_path(json: &mut Value, stored: &Value, path: &str, callback: ObjectFieldsVisitor<'_>) {
    let path = path.trim_start_matches('/');
    let (step, rest) = path.split_once('/').unwrap_or((path, ""));
    if step.is_empty() {
        if let Some(fields) = json.as_object_mut() {
            callback(fields, stored);
        }
    } else if step == "*" {
        let stored_items = stored.as_array().map_or(&[][..], Vec::as_slice);
        let mut by_name = std::collections::BTreeMap::new();
        by_name
            .extend(stored_items.iter().filter_map(|entry| Some((entry["name"].as_str()?, entry))));
        for (index, item) in json.as_array_mut().into_iter().flatten().enumerate() {
            let same_index = stored_items.get(index).filter(|entry| entry["name"] == item["name"]);
            let named = item["name"].as_str().and_then(|name| by_name.get(name).copied());
            visit_path(item, same_index.or(named).unwrap_or(&Value::Null), rest, callback);
        }
    } else if let Some(inner) = json.get_mut(step) {
        visit_path(inner, &stored[step], rest, callback);
    }
}
