//! Validates a container's environment variables and their sources.
//!
//! Source: kubernetes/kubernetes:pkg/apis/core/validation/validation.go `ValidateEnv`
//! `validateEnvVarValueFrom` `ValidateEnvFrom` `validateObjectFieldSelector`
//! `validateContainerResourceFieldSelector`.

use serde_json::Value;

use crate::api::Container;
use crate::api::name_syntax::{
    config_key_faults, is_dns1123_subdomain, label_key_faults, without_last_dash,
};
use crate::api::pod_env::{EnvFromSource, EnvVar, EnvVarSource, KeySelector};

use super::FieldError;
use super::object_meta::no_subdomain;
use super::pod_volumes::check_version;

const NAME: &str = "a valid environment variable name must consist only of printable ASCII characters other than '='";
const TWO: &str = "may not have more than one field specified at a time";

/// Fields of a pod that its variables can have.
const FIELDS: [&str; 9] = [
    "metadata.name",
    "metadata.namespace",
    "metadata.uid",
    "spec.nodeName",
    "spec.serviceAccountName",
    "status.hostIP",
    "status.hostIPs",
    "status.podIP",
    "status.podIPs",
];
/// Fields of a pod that files can have.
pub(super) const FILE_FIELDS: [&str; 5] = [
    "metadata.annotations",
    "metadata.labels",
    "metadata.name",
    "metadata.namespace",
    "metadata.uid",
];
const RESOURCES: [&str; 6] = [
    "limits.cpu",
    "limits.ephemeral-storage",
    "limits.memory",
    "requests.cpu",
    "requests.ephemeral-storage",
    "requests.memory",
];

/// Fields of pods that can be told at all.
///
/// Source: kubernetes/kubernetes:pkg/apis/core/pods/helpers.go `ConvertDownwardAPIFieldLabel`.
const LABELS: [&str; 14] = [
    "metadata.annotations",
    "metadata.labels",
    "metadata.name",
    "metadata.namespace",
    "metadata.uid",
    "spec.nodeName",
    "spec.restartPolicy",
    "spec.schedulerName",
    "spec.serviceAccountName",
    "status.hostIP",
    "status.hostIPs",
    "status.phase",
    "status.podIP",
    "status.podIPs",
];
/// Units of what is counted in bytes.
const UNITS: [&str; 13] =
    ["1", "1k", "1M", "1G", "1T", "1P", "1E", "1Ki", "1Mi", "1Gi", "1Ti", "1Pi", "1Ei"];

/// Checks the variables of a container; `left` is what its type has no place for.
pub(super) fn check_environment(
    container: &Container,
    left: Option<&Value>,
    at: &dyn Fn() -> String,
    errors: &mut Vec<FieldError>,
) {
    for (place, variable) in container.env.iter().enumerate() {
        let path = || format!("{}.env[{place}]", at());
        check_name(&variable.name, &|| format!("{}.name", path()), errors);
        if let Some(from) = &variable.value_from {
            let other = left.and_then(|own| own.pointer(&format!("/env/{place}/valueFrom")));
            check_from(variable, (from, other.is_some()), &path, errors);
        }
    }
    for (place, from) in container.env_from.iter().enumerate() {
        check_all_from((from, place), &|| format!("{}.envFrom", at()), errors);
    }
}

fn check_name(name: &str, at: &dyn Fn() -> String, errors: &mut Vec<FieldError>) {
    if name.is_empty() {
        errors.push(FieldError::required(at(), ""));
    } else if !name.bytes().all(|letter| (b' '..=b'~').contains(&letter) && letter != b'=') {
        errors.push(FieldError::invalid_text(at(), name, NAME));
    }
}

fn check_from(
    variable: &EnvVar,
    (from, has_other): (&EnvVarSource, bool),
    at: &dyn Fn() -> String,
    errors: &mut Vec<FieldError>,
) {
    let path = |field: &str| format!("{}.valueFrom{field}", at());
    let sources = [
        from.field_ref.is_some(),
        from.resource_field_ref.is_some(),
        from.config_map_key_ref.is_some(),
        from.secret_key_ref.is_some(),
        has_other,
    ];
    if let Some(field) = &from.field_ref {
        check_version(&field.api_version, &|| path(""), errors);
        check_field(&field.field_path, &FIELDS, &path(".fieldRef"), errors);
    }
    if let Some(own) = &from.resource_field_ref {
        let divisor = own.divisor.map(|it| it.to_string());
        check_resource(&own.resource, divisor.as_deref(), &path(".resourceFieldRef"), errors);
    }
    if let Some(key) = &from.config_map_key_ref {
        check_key_of(key, &path(".configMapKeyRef"), errors);
    }
    if let Some(key) = &from.secret_key_ref {
        check_key_of(key, &path(".secretKeyRef"), errors);
    }
    let count = sources.into_iter().filter(|there| *there).count();
    let why = if count == 0 {
        "must specify one of: `fieldRef`, `resourceFieldRef`, `configMapKeyRef`, `secretKeyRef` or `fileKeyRef`"
    } else if !variable.value.is_empty() {
        "may not be specified when `value` is not empty"
    } else if count > 1 {
        TWO
    } else {
        return;
    };
    errors.push(FieldError::invalid_text(path(""), "", why));
}

fn check_key_of(key: &KeySelector, path: &str, errors: &mut Vec<FieldError>) {
    if !is_dns1123_subdomain(&key.name) {
        no_subdomain(format!("{path}.name"), &key.name, errors);
    }
    if key.key.is_empty() {
        errors.push(FieldError::required(format!("{path}.key"), ""));
    }
    let faults = if key.key.is_empty() { Vec::new() } else { config_key_faults(&key.key) };
    let error = |why: &String| FieldError::invalid_text(format!("{path}.key"), &key.key, why);
    errors.extend(faults.iter().map(error));
}

fn check_all_from(
    (from, place): (&EnvFromSource, usize),
    at: &dyn Fn() -> String,
    errors: &mut Vec<FieldError>,
) {
    let path = |field: &str| format!("{}[{place}].{field}", at());
    if !from.prefix.is_empty() {
        check_name(&from.prefix, &|| path("prefix"), errors);
    }
    let sources = [("configMapRef", &from.config_map_ref), ("secretRef", &from.secret_ref)];
    for (field, source) in sources {
        let Some(name) = source.as_ref().map(|own| &own.name) else { continue };
        if name.is_empty() {
            errors.push(FieldError::required(path(&format!("{field}.name")), ""));
        } else if !is_dns1123_subdomain(&without_last_dash(name)) {
            // Upstream holds these names to the rule of beginnings of names.
            no_subdomain(path(&format!("{field}.name")), name, errors);
        }
    }
    let why = match (&from.config_map_ref, &from.secret_ref) {
        (None, None) => "must specify one of: `configMapRef` or `secretRef`",
        (Some(_), Some(_)) => TWO,
        _ => return,
    };
    // Upstream leaves the place in the list out.
    errors.push(FieldError::invalid_text(at(), "", why));
}

/// Checks the name of a pod's field.
pub(super) fn check_field(field: &str, known: &[&str], path: &str, errors: &mut Vec<FieldError>) {
    let own = || format!("{path}.fieldPath");
    if field.is_empty() {
        return errors.push(FieldError::required(own(), ""));
    }
    let unknown = |what: &str| {
        let why = format!("error converting fieldPath: field label {what}: {field}");
        FieldError::invalid_text(own(), field, &why)
    };
    let Some((map, key)) = field.strip_suffix("']").and_then(|own| own.split_once("['")) else {
        if !LABELS.contains(&field) {
            errors.push(unknown("not supported"));
        } else if !known.contains(&field) {
            errors.push(FieldError::not_supported(own(), field, known));
        }
        return;
    };
    let key = match map {
        "metadata.annotations" => key.to_lowercase(),
        "metadata.labels" => key.to_owned(),
        _ => return errors.push(unknown("does not support subscript")),
    };
    let faults = label_key_faults(&key);
    errors.extend(faults.iter().map(|fault| FieldError::invalid_text(path, &key, fault)));
}

/// Checks the name of a container's request or limit, and the unit in which it is told.
pub(super) fn check_resource(
    resource: &str,
    divisor: Option<&str>,
    path: &str,
    errors: &mut Vec<FieldError>,
) {
    check_divisor(resource, divisor.unwrap_or("0"), format!("{path}.divisor"), errors);
    let path = format!("{path}.resource");
    let is_huge = ["limits.hugepages-", "requests.hugepages-"]
        .iter()
        .any(|start| resource.starts_with(start));
    if resource.is_empty() {
        errors.push(FieldError::required(path, ""));
    } else if !is_huge && !RESOURCES.contains(&resource) {
        errors.push(FieldError::not_supported(path, resource, &RESOURCES));
    }
}

/// Source: as above, `validateContainerResourceDivisor`.
fn check_divisor(resource: &str, divisor: &str, path: String, errors: &mut Vec<FieldError>) {
    let name = resource.trim_start_matches("limits.").trim_start_matches("requests.");
    let (known, what): (&[&str], _) = match name {
        "cpu" => (&["1m", "1"], "cpu"),
        "memory" => (&UNITS, "memory"),
        "ephemeral-storage" => (&UNITS, "local ephemeral storage"),
        _ if name.starts_with("hugepages-") => (&UNITS, "hugepages"),
        _ => return,
    };
    if divisor != "0" && !known.contains(&divisor) {
        let units = if name == "cpu" { known.join(" and ") } else { known.join(", ") };
        let why = format!("only divisor's values {units} are supported with the {what} resource");
        errors.push(FieldError::invalid_text(path, resource, &why));
    }
}
