//! Validates a container's environment variables and their sources.
//!
//! Source: kubernetes/kubernetes:pkg/apis/core/validation/validation.go `ValidateEnv`
//! `validateEnvVarValueFrom` `ValidateEnvFrom` `validateObjectFieldSelector`
//! `validateContainerResourceFieldSelector`.

use serde_json::Value;

use crate::api::Container;
use crate::api::name_syntax::{
    config_key_errors, is_dns1123_subdomain, label_key_errors, mask_trailing_dash,
};
use crate::api::pod_env::{EnvFromSource, EnvVar, EnvVarSource, KeySelector};

use super::pod_volumes::check_field_ref_version;
use crate::validation::FieldError;
use crate::validation::object_meta::check_dns_subdomain;

const NAME_ERROR: &str = "a valid environment variable name must consist only of printable ASCII characters other than '='";
const MULTIPLE_SOURCES_ERROR: &str = "may not have more than one field specified at a time";

/// The pod fields that environment variables can reference.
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
/// The pod fields that downward API volumes can reference.
pub(crate) const FILE_FIELDS: [&str; 5] = [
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

/// All pod fields that the downward API recognizes.
///
/// Source: kubernetes/kubernetes:pkg/apis/core/pods/helpers.go `ConvertDownwardAPIFieldLabel`.
const DOWNWARD_API_FIELDS: [&str; 14] = [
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
/// The divisors allowed for resources measured in bytes.
const BYTE_DIVISORS: [&str; 13] =
    ["1", "1k", "1M", "1G", "1T", "1P", "1E", "1Ki", "1Mi", "1Gi", "1Ti", "1Pi", "1Ei"];

/// Validates a container's environment. `raw` holds the fields that `Container` does not model.
pub(crate) fn check_environment(
    container: &Container,
    raw: Option<&Value>,
    at: &dyn Fn() -> String,
    errors: &mut Vec<FieldError>,
) {
    for (index, variable) in container.env.iter().enumerate() {
        let path = || format!("{}.env[{index}]", at());
        check_name(&variable.name, &|| format!("{}.name", path()), errors);
        if let Some(from) = &variable.value_from {
            let other = raw.and_then(|raw| raw.pointer(&format!("/env/{index}/valueFrom")));
            check_value_from(variable, (from, other.is_some()), &path, errors);
        }
    }
    for (index, from) in container.env_from.iter().enumerate() {
        check_env_from((from, index), &|| format!("{}.envFrom", at()), errors);
    }
}

fn check_name(name: &str, at: &dyn Fn() -> String, errors: &mut Vec<FieldError>) {
    if name.is_empty() {
        errors.push(FieldError::required(at(), ""));
    } else if !name.bytes().all(|byte| (b' '..=b'~').contains(&byte) && byte != b'=') {
        errors.push(FieldError::invalid_text(at(), name, NAME_ERROR));
    }
}

fn check_value_from(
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
        check_field_ref_version(&field.api_version, &|| path(""), errors);
        check_field_ref(&field.field_path, &FIELDS, &path(".fieldRef"), errors);
    }
    if let Some(selector) = &from.resource_field_ref {
        let divisor = selector.divisor.map(|amount| amount.to_string());
        check_resource_ref(
            &selector.resource,
            divisor.as_deref(),
            &path(".resourceFieldRef"),
            errors,
        );
    }
    if let Some(key) = &from.config_map_key_ref {
        check_key_selector(key, &path(".configMapKeyRef"), errors);
    }
    if let Some(key) = &from.secret_key_ref {
        check_key_selector(key, &path(".secretKeyRef"), errors);
    }
    let count = sources.into_iter().filter(|set| *set).count();
    let detail = if count == 0 {
        "must specify one of: `fieldRef`, `resourceFieldRef`, `configMapKeyRef`, `secretKeyRef` or `fileKeyRef`"
    } else if !variable.value.is_empty() {
        "may not be specified when `value` is not empty"
    } else if count > 1 {
        MULTIPLE_SOURCES_ERROR
    } else {
        return;
    };
    errors.push(FieldError::invalid_text(path(""), "", detail));
}

fn check_key_selector(key: &KeySelector, path: &str, errors: &mut Vec<FieldError>) {
    if !is_dns1123_subdomain(&key.name) {
        check_dns_subdomain(format!("{path}.name"), &key.name, errors);
    }
    if key.key.is_empty() {
        errors.push(FieldError::required(format!("{path}.key"), ""));
    }
    let details = if key.key.is_empty() { Vec::new() } else { config_key_errors(&key.key) };
    let error = |detail: &String| FieldError::invalid_text(format!("{path}.key"), &key.key, detail);
    errors.extend(details.iter().map(error));
}

fn check_env_from(
    (from, index): (&EnvFromSource, usize),
    at: &dyn Fn() -> String,
    errors: &mut Vec<FieldError>,
) {
    let path = |field: &str| format!("{}[{index}].{field}", at());
    if !from.prefix.is_empty() {
        check_name(&from.prefix, &|| path("prefix"), errors);
    }
    let sources = [("configMapRef", &from.config_map_ref), ("secretRef", &from.secret_ref)];
    for (field, source) in sources {
        let Some(name) = source.as_ref().map(|source| &source.name) else { continue };
        if name.is_empty() {
            errors.push(FieldError::required(path(&format!("{field}.name")), ""));
        } else if !is_dns1123_subdomain(&mask_trailing_dash(name)) {
            // Upstream validates these names as name prefixes.
            check_dns_subdomain(path(&format!("{field}.name")), name, errors);
        }
    }
    let detail = match (&from.config_map_ref, &from.secret_ref) {
        (None, None) => "must specify one of: `configMapRef` or `secretRef`",
        (Some(_), Some(_)) => MULTIPLE_SOURCES_ERROR,
        _ => return,
    };
    // Upstream omits the list index from the path.
    errors.push(FieldError::invalid_text(at(), "", detail));
}

pub(crate) fn check_field_ref(
    field: &str,
    allowed: &[&str],
    path: &str,
    errors: &mut Vec<FieldError>,
) {
    let field_path = || format!("{path}.fieldPath");
    if field.is_empty() {
        return errors.push(FieldError::required(field_path(), ""));
    }
    let unknown = |problem: &str| {
        let detail = format!("error converting fieldPath: field label {problem}: {field}");
        FieldError::invalid_text(field_path(), field, &detail)
    };
    let Some((map, key)) = field.strip_suffix("']").and_then(|rest| rest.split_once("['")) else {
        if !DOWNWARD_API_FIELDS.contains(&field) {
            errors.push(unknown("not supported"));
        } else if !allowed.contains(&field) {
            errors.push(FieldError::not_supported(field_path(), field, allowed));
        }
        return;
    };
    let key = match map {
        "metadata.annotations" => key.to_lowercase(),
        "metadata.labels" => key.to_owned(),
        _ => return errors.push(unknown("does not support subscript")),
    };
    let details = label_key_errors(&key);
    errors.extend(details.iter().map(|detail| FieldError::invalid_text(path, &key, detail)));
}

/// Validates the resource name and divisor of a `resourceFieldRef`.
pub(crate) fn check_resource_ref(
    resource: &str,
    divisor: Option<&str>,
    path: &str,
    errors: &mut Vec<FieldError>,
) {
    check_divisor(resource, divisor.unwrap_or("0"), format!("{path}.divisor"), errors);
    let path = format!("{path}.resource");
    let is_huge = ["limits.hugepages-", "requests.hugepages-"]
        .iter()
        .any(|prefix| resource.starts_with(prefix));
    if resource.is_empty() {
        errors.push(FieldError::required(path, ""));
    } else if !is_huge && !RESOURCES.contains(&resource) {
        errors.push(FieldError::not_supported(path, resource, &RESOURCES));
    }
}

/// Source: as above, `validateContainerResourceDivisor`.
fn check_divisor(resource: &str, divisor: &str, path: String, errors: &mut Vec<FieldError>) {
    let name = resource.trim_start_matches("limits.").trim_start_matches("requests.");
    let (allowed, label): (&[&str], _) = match name {
        "cpu" => (&["1m", "1"], "cpu"),
        "memory" => (&BYTE_DIVISORS, "memory"),
        "ephemeral-storage" => (&BYTE_DIVISORS, "local ephemeral storage"),
        _ if name.starts_with("hugepages-") => (&BYTE_DIVISORS, "hugepages"),
        _ => return,
    };
    if divisor != "0" && !allowed.contains(&divisor) {
        let units = if name == "cpu" { allowed.join(" and ") } else { allowed.join(", ") };
        let detail =
            format!("only divisor's values {units} are supported with the {label} resource");
        errors.push(FieldError::invalid_text(path, resource, &detail));
    }
}
