//! Validates the legacy seccomp and AppArmor annotations, which preceded the fields.
//!
//! Source: kubernetes/kubernetes:pkg/apis/core/validation/validation.go
//! `ValidateSeccompPodAnnotations` `ValidateAppArmorPodAnnotations`
//! `validateSeccompAnnotationsAndFields` `validateAppArmorAnnotationsAndFieldsMatchOnCreate`.

use serde_json::Value;

use crate::api::{Labels, Pod, PodSpec};

use super::pod_volumes::check_descending_path;
use crate::validation::{FieldError, str_field};

/// The annotation key for a pod's seccomp profile.
pub(crate) const SECCOMP_POD: &str = "seccomp.security.alpha.kubernetes.io/pod";
/// The annotation key prefix for a container's seccomp profile. The container name follows.
pub(crate) const SECCOMP_CONTAINER: &str = "container.seccomp.security.alpha.kubernetes.io/";
/// The annotation key prefix for a container's AppArmor profile. The container name follows.
pub const APP_ARMOR: &str = "container.apparmor.security.beta.kubernetes.io/";
/// The prefix of a profile that is stored on the node.
const LOCALHOST_PREFIX: &str = "localhost/";

/// Describes a type of security profile (seccomp or AppArmor): its field name, its name in error messages,
/// and the annotation values that mean `RuntimeDefault`.
struct ProfileKind {
    field: &'static str,
    label: &'static str,
    runtime_default: &'static [&'static str],
}

const SECCOMP_KIND: ProfileKind = ProfileKind {
    field: "seccompProfile",
    label: "seccomp",
    runtime_default: &["runtime/default", "docker/default"],
};
const APP_ARMOR_KIND: ProfileKind = ProfileKind {
    field: "appArmorProfile",
    label: "apparmor",
    runtime_default: &["runtime/default"],
};

fn has_profiles(annotations: &Labels) -> bool {
    let is_profile_key = |key: &str| {
        key == SECCOMP_POD || key.starts_with(SECCOMP_CONTAINER) || key.starts_with(APP_ARMOR)
    };
    annotations.iter().any(|(key, _)| is_profile_key(key))
}

/// Checks profiles in the annotations of a pod or of a template.
pub(crate) fn check_profiles(
    annotations: &Labels,
    spec: &PodSpec,
    path: &str,
    errors: &mut Vec<FieldError>,
) {
    for (key, profile) in annotations.iter() {
        if &**key == SECCOMP_POD || key.starts_with(SECCOMP_CONTAINER) {
            check_seccomp(profile, &format!("{path}.{key}"), errors);
        }
        let Some(name) = key.strip_prefix(APP_ARMOR) else { continue };
        let mut containers = spec.init_containers.iter().chain(spec.containers.iter());
        if !containers.any(|container| container.name == name) {
            let path = format!("{path}[{key}]");
            errors.push(FieldError::invalid_text(path, name, "container not found"));
        }
        let profile: &str = profile;
        if !["", "runtime/default", "unconfined"].contains(&profile)
            && !profile.starts_with(LOCALHOST_PREFIX)
        {
            let detail = format!("invalid AppArmor profile name: {profile:?}");
            errors.push(FieldError::invalid_text(format!("{path}[{key}]"), profile, &detail));
        }
    }
}

fn check_seccomp(profile: &str, path: &str, errors: &mut Vec<FieldError>) {
    if let Some(local) = profile.strip_prefix(LOCALHOST_PREFIX) {
        check_descending_path(local, &|| path.to_owned(), errors);
    } else if !["runtime/default", "docker/default", "unconfined"].contains(&profile) {
        errors.push(FieldError::invalid_text(path, profile, "must be a valid seccomp profile"));
    }
}

pub(crate) fn check_annotations_match_fields(pod: &Pod, errors: &mut Vec<FieldError>) {
    let (annotations, spec) = (&pod.metadata.annotations, &pod.spec);
    if spec.rest.is_empty() || !has_profiles(annotations) {
        return;
    }
    let pod_context = spec.rest.get("securityContext");
    if let Some(annotation) = annotations.get(SECCOMP_POD) {
        check_profile_matches(
            annotation,
            (pod_context, &SECCOMP_KIND),
            "spec.securityContext",
            errors,
        );
    }
    let is_windows = spec.rest.at("/os/name").and_then(Value::as_str) == Some("windows");
    for (list, containers) in
        [("initContainers", &spec.init_containers), ("containers", &spec.containers)]
    {
        for (index, container) in containers.iter().enumerate() {
            let context = spec.rest.at(&format!("/{list}/{index}/securityContext"));
            let path = format!("spec.{list}[{index}].securityContext");
            if let Some(annotation) =
                annotations.get(&format!("{SECCOMP_CONTAINER}{}", container.name))
            {
                check_profile_matches(annotation, (context, &SECCOMP_KIND), &path, errors);
            }
            let annotation = annotations.get(&format!("{APP_ARMOR}{}", container.name));
            if let Some(annotation) = annotation.filter(|_| !is_windows) {
                let has_profile =
                    context.is_some_and(|context| context.get(APP_ARMOR_KIND.field).is_some());
                check_profile_matches(
                    annotation,
                    (if has_profile { context } else { pod_context }, &APP_ARMOR_KIND),
                    &path,
                    errors,
                );
            }
        }
    }
}

fn check_profile_matches(
    annotation: &str,
    (context, kind): (Option<&Value>, &ProfileKind),
    path: &str,
    errors: &mut Vec<FieldError>,
) {
    let Some(profile) = context.and_then(|context| context.get(kind.field)) else { return };
    let (matches, local) = match str_field(profile, "type") {
        "Unconfined" => (annotation == "unconfined", None),
        "RuntimeDefault" => (kind.runtime_default.contains(&annotation), None),
        "Localhost" => {
            (annotation.starts_with(LOCALHOST_PREFIX), annotation.strip_prefix(LOCALHOST_PREFIX))
        }
        _ => return,
    };
    let (field, label) = (kind.field, kind.label);
    if !matches {
        let detail = format!("{label} type in annotation and field must match");
        errors.push(FieldError::forbidden(format!("{path}.{field}.type"), &detail));
    } else if local.is_some_and(|local| local != str_field(profile, "localhostProfile")) {
        let detail = format!("{label} profile in annotation and field must match");
        errors.push(FieldError::forbidden(format!("{path}.{field}.localhostProfile"), &detail));
    }
}
