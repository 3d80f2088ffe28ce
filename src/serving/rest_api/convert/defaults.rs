//! Serves objects in the normal form, and converts unchanged fields back to their stored form on writes; see
//! [`normal_form`].

use prova_api::{Kind, Object};
use prova_apimachinery::normal_form;
use serde_json::{Value, json};

/// A field that is defaulted in a Job but not in a CronJob's job template. Both use the same type, so
/// `defaults.txt` cannot list this default.
/// Source: kubernetes/kubernetes:pkg/apis/batch/v1/defaults.go `SetDefaults_Job`.
const MANUAL_SELECTOR: &str = "manualSelector";

/// The JSON pointer to the pod spec of a workload that has revisions, or of a revision.
fn pod_spec_pointer(kind: Kind) -> &'static str {
    if kind == Kind::ControllerRevision {
        "/data/spec/template/spec"
    } else {
        "/spec/template/spec"
    }
}

/// Adds each default that is missing, and removes zero values.
pub(super) fn fill_defaults(kind: Kind, json: &mut Value) {
    normal_form::normalize_object(kind, json);
    if kind == Kind::Job
        && let Some(Value::Object(spec)) = json.get_mut("spec")
    {
        spec.entry(MANUAL_SELECTOR).or_insert(false.into());
    }
}

/// Includes or omits each default and zero value in `json` to match `stored`.
///
/// A pod spec that is equivalent to one in `revisions` is aligned with that revision instead, so that a
/// rollback finds its ReplicaSet or ControllerRevision.
pub(crate) fn align_defaults_with_stored(
    json: &mut Value,
    stored: &Object,
    revisions: &[Object],
    legacy_templates: bool,
) {
    let (kind, mut model) = (stored.kind(), stored.to_json());
    let at = pod_spec_pointer(kind);
    if !revisions.is_empty()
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
    let written = json.pointer("/spec/template").filter(|_| legacy_templates).cloned();
    normal_form::use_stored_spelling(kind, json, &model);
    if let Some(mut template) = written {
        normal_form::use_stored_defaults(&mut template, &model["spec"]["template"]);
        json["spec"]["template"] = template;
    }
    if kind == Kind::Job
        && [&*json, &model].iter().all(|job| job["spec"][MANUAL_SELECTOR] != true)
        && let Some(Value::Object(spec)) = json.get_mut("spec")
    {
        spec.insert(MANUAL_SELECTOR.to_owned(), model["spec"][MANUAL_SELECTOR].clone());
    }
}

fn pod_spec_of(object: &Object) -> Option<Value> {
    object.to_json().pointer_mut(pod_spec_pointer(object.kind())).map(Value::take)
}

/// Returns the pod spec with all defaults filled in, or `None` if the spec is malformed.
fn normalize_pod_spec(spec: &Value) -> Option<Value> {
    let mut json = json!({"spec": spec});
    prova_api::json_deserializer::remove_nulls(&mut json);
    let mut pod = Object::from_json(Kind::Pod, json).ok()?;
    pod.complete();
    let mut json = pod.to_json();
    fill_defaults(Kind::Pod, &mut json);
    Some(json)
}
