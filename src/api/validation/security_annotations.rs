//! Validates the legacy seccomp and AppArmor annotations, which preceded the fields.
//!
//! Source: kubernetes/kubernetes:pkg/apis/core/validation/validation.go
//! `ValidateSeccompPodAnnotations` `ValidateAppArmorPodAnnotations`
//! `validateSeccompAnnotationsAndFields` `validateAppArmorAnnotationsAndFieldsMatchOnCreate`.

use serde_json::Value;

use crate::api::{Labels, Pod, PodSpec};

use super::pod_volumes::check_below;
use super::{FieldError, text};

/// The seccomp profile of a pod.
pub(crate) const SECCOMP_POD: &str = "seccomp.security.alpha.kubernetes.io/pod";
/// The seccomp profile of a container; its name follows.
pub(crate) const SECCOMP_CONTAINER: &str = "container.seccomp.security.alpha.kubernetes.io/";
/// The AppArmor profile of a container; its name follows.
pub const APP_ARMOR: &str = "container.apparmor.security.beta.kubernetes.io/";
/// A profile of the node; its path or name follows.
const LOCAL: &str = "localhost/";

/// A sort of profiles: the field, the word in messages, and what stands for its types.
struct Sort {
    field: &'static str,
    word: &'static str,
    runtime_default: &'static [&'static str],
}

const SECCOMP: Sort = Sort {
    field: "seccompProfile",
    word: "seccomp",
    runtime_default: &["runtime/default", "docker/default"],
};
const ARMOR: Sort =
    Sort { field: "appArmorProfile", word: "apparmor", runtime_default: &["runtime/default"] };

fn has_profiles(annotations: &Labels) -> bool {
    let known = |key: &str| {
        key == SECCOMP_POD || key.starts_with(SECCOMP_CONTAINER) || key.starts_with(APP_ARMOR)
    };
    annotations.iter().any(|(key, _)| known(key))
}

/// Checks profiles in the annotations of a pod or of a template.
pub(super) fn check_profiles(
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
        if !containers.any(|own| own.name == name) {
            let path = format!("{path}[{key}]");
            errors.push(FieldError::invalid_text(path, name, "container not found"));
        }
        let profile: &str = profile;
        if !["", "runtime/default", "unconfined"].contains(&profile) && !profile.starts_with(LOCAL)
        {
            let why = format!("invalid AppArmor profile name: {profile:?}");
            errors.push(FieldError::invalid_text(format!("{path}[{key}]"), profile, &why));
        }
    }
}

fn check_seccomp(profile: &str, path: &str, errors: &mut Vec<FieldError>) {
    if let Some(local) = profile.strip_prefix(LOCAL) {
        check_below(local, &|| path.to_owned(), errors);
    } else if !["runtime/default", "docker/default", "unconfined"].contains(&profile) {
        errors.push(FieldError::invalid_text(path, profile, "must be a valid seccomp profile"));
    }
}

/// Checks that fields and annotations of a new pod say the same.
pub(super) fn check_agreement(pod: &Pod, errors: &mut Vec<FieldError>) {
    let (annotations, spec) = (&pod.metadata.annotations, &pod.spec);
    if spec.rest.is_empty() || !has_profiles(annotations) {
        return;
    }
    let whole = spec.rest.get("securityContext");
    if let Some(said) = annotations.get(SECCOMP_POD) {
        compare(said, (whole, &SECCOMP), "spec.securityContext", errors);
    }
    let is_windows = spec.rest.at("/os/name").and_then(Value::as_str) == Some("windows");
    for (list, containers) in
        [("initContainers", &spec.init_containers), ("containers", &spec.containers)]
    {
        for (place, container) in containers.iter().enumerate() {
            let own = spec.rest.at(&format!("/{list}/{place}/securityContext"));
            let path = format!("spec.{list}[{place}].securityContext");
            if let Some(said) = annotations.get(&format!("{SECCOMP_CONTAINER}{}", container.name)) {
                compare(said, (own, &SECCOMP), &path, errors);
            }
            let said = annotations.get(&format!("{APP_ARMOR}{}", container.name));
            if let Some(said) = said.filter(|_| !is_windows) {
                let has_own = own.is_some_and(|own| own.get(ARMOR.field).is_some());
                compare(said, (if has_own { own } else { whole }, &ARMOR), &path, errors);
            }
        }
    }
}

fn compare(
    said: &str,
    (context, sort): (Option<&Value>, &Sort),
    path: &str,
    errors: &mut Vec<FieldError>,
) {
    let Some(profile) = context.and_then(|own| own.get(sort.field)) else { return };
    let (agrees, local) = match text(profile, "type") {
        "Unconfined" => (said == "unconfined", None),
        "RuntimeDefault" => (sort.runtime_default.contains(&said), None),
        "Localhost" => (said.starts_with(LOCAL), said.strip_prefix(LOCAL)),
        _ => return,
    };
    let (field, word) = (sort.field, sort.word);
    if !agrees {
        let why = format!("{word} type in annotation and field must match");
        errors.push(FieldError::forbidden(format!("{path}.{field}.type"), &why));
    } else if local.is_some_and(|local| local != text(profile, "localhostProfile")) {
        let why = format!("{word} profile in annotation and field must match");
        errors.push(FieldError::forbidden(format!("{path}.{field}.localhostProfile"), &why));
    }
}
