//! Validates an update of a pod's `ephemeralcontainers` subresource.
//!
//! Source: kubernetes/kubernetes:pkg/apis/core/validation/validation.go
//! `ValidatePodEphemeralContainersUpdate`, `validateEphemeralContainers`.

use serde_json::{Value, json};

use crate::api::{Object, PodSpec};

use super::pod::{MIRROR, check_images, check_spec};
use crate::validation::{FieldError, indexed_items, str_field};

const PATH: &str = "spec.ephemeralContainers";
const NOT_ALLOWED: &str = "cannot be set for an Ephemeral Container";

/// The fields that an ephemeral container must not set, because it has no resource guarantees and serves no
/// traffic.
const FORBIDDEN_FIELDS: [&str; 9] = [
    "ports",
    "resources",
    "resizePolicy",
    "restartPolicy",
    "restartPolicyRules",
    "livenessProbe",
    "readinessProbe",
    "startupProbe",
    "lifecycle",
];

/// Returns all validation errors of a change to a pod's ephemeral containers.
pub fn validate_ephemeral_containers(object: &Object, stored: &Object) -> Vec<FieldError> {
    let (Object::Pod(pod), Object::Pod(stored)) = (object, stored) else { return Vec::new() };
    if stored.metadata.annotations.get(MIRROR).is_some() {
        return vec![FieldError::forbidden(
            "[]",
            "static pods do not support ephemeral containers",
        )];
    }
    let containers = pod.spec.ephemeral_containers();
    let mut errors = common_container_errors(&pod.spec);
    for (index, container) in containers.iter().enumerate() {
        check_container(&pod.spec, container, &format!("{PATH}[{index}]"), &mut errors);
    }
    for old in stored.spec.ephemeral_containers() {
        let change = match containers.iter().find(|new| new["name"] == old["name"]) {
            None => "removed",
            Some(new) if new != old => "changed",
            Some(_) => continue,
        };
        let detail = format!("existing ephemeral containers {} may not be {change}\n", old["name"]);
        errors.push(FieldError::forbidden(PATH, &detail));
    }
    errors
}

/// Validates the ephemeral containers against the rules for regular containers.
fn common_container_errors(spec: &PodSpec) -> Vec<FieldError> {
    let (expanded, mut errors) = (spec.expand_ephemeral_containers(), Vec::new());
    check_spec(&expanded, "spec", &mut errors);
    check_images(&expanded, &mut errors);
    let relocate = |error: FieldError| {
        let (index, field) = error.path.strip_prefix("spec.containers[")?.split_once(']')?;
        let index = index.parse::<usize>().ok()?.checked_sub(spec.containers.len())?;
        Some(FieldError { path: format!("{PATH}[{index}]{field}"), ..error })
    };
    errors.into_iter().filter_map(relocate).collect()
}

fn check_container(spec: &PodSpec, container: &Value, path: &str, errors: &mut Vec<FieldError>) {
    let (name, target) =
        (str_field(container, "name"), str_field(container, "targetContainerName"));
    if spec.init_containers.iter().any(|other| other.name == name) {
        errors.push(FieldError::duplicate(format!("{path}.name"), name));
    }
    let mut targets = spec.init_containers.iter().chain(&*spec.containers);
    if !target.is_empty() && !targets.any(|other| other.name == target) {
        errors.push(FieldError::not_found(format!("{path}.targetContainerName"), target));
    }
    for field in FORBIDDEN_FIELDS {
        let empty = if field == "resources" { json!({}) } else { json!([]) };
        if !container[field].is_null() && container[field] != empty {
            errors.push(FieldError::forbidden(format!("{path}.{field}"), NOT_ALLOWED));
        }
    }
    for (index, mount) in indexed_items(container.get("volumeMounts")) {
        for field in ["subPath", "subPathExpr"] {
            if !str_field(mount, field).is_empty() {
                let path = format!("{path}.volumeMounts[{index}].{field}");
                errors.push(FieldError::forbidden(path, NOT_ALLOWED));
            }
        }
    }
}
