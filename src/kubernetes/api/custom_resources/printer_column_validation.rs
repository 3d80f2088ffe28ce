//! Validates a CRD's printer columns, scale subresource and selectable fields.
//!
//! Source: kubernetes/apiextensions-apiserver:pkg/apis/apiextensions/validation/validation.go
//! `ValidateCustomResourceColumnDefinition`, `ValidateCustomResourceDefinitionSubresources`,
//! `ValidateCustomResourceSelectableFields`.

use serde_json::Value as Json;

use crate::api::validation::FieldError;

use super::crd_validation::{per_version_field, string_field};
use super::field_path_in_schema::resolve_path;
use super::structural_schema_check::declared_type;

/// The valid column types. Source: as above, `printerColumnDatatypes`.
const TYPES: [&str; 5] = ["boolean", "date", "integer", "number", "string"];
/// The valid column formats. Source: as above, `customResourceColumnDefinitionFormats`.
const FORMATS: [&str; 8] =
    ["byte", "date", "date-time", "double", "float", "int32", "int64", "password"];
const MAX_SELECTABLE_FIELDS: usize = 8;

/// Validates the printer columns, scale subresource and selectable fields of all versions.
pub(super) fn validate_versions(versions: &[Json], errors: &mut Vec<FieldError>) {
    for (path, value) in per_version_field(versions, "subresources", "subresources") {
        if let Some(scale) = value.get("scale").filter(|value| !value.is_null()) {
            check_scale(scale, &format!("{path}.scale"), errors);
        }
    }
    let columns = "additionalPrinterColumns";
    for (path, value) in per_version_field(versions, columns, columns) {
        for (index, column) in value.as_array().into_iter().flatten().enumerate() {
            check_column(column, &format!("{path}[{index}]"), errors);
        }
    }
    for (path, value) in per_version_field(versions, "selectableFields", "selectableFields") {
        let declares = |version: &&Json| {
            version.get("selectableFields").is_some_and(|list| std::ptr::eq(list, value))
        };
        let version = versions.iter().find(declares);
        let schema = version.and_then(|version| version.pointer("/schema/openAPIV3Schema"));
        if let Some((schema, fields)) = schema.zip(value.as_array()) {
            check_selectable_fields(fields, schema, &path, errors);
        }
    }
}

fn check_column(column: &Json, path: &str, errors: &mut Vec<FieldError>) {
    let at = |field: &str| format!("{path}.{field}");
    if string_field(column, "name").is_empty() {
        errors.push(FieldError::required(at("name"), ""));
    }
    let detail = format!("must be one of {}", TYPES.join(","));
    match string_field(column, "type") {
        "" => errors.push(FieldError::required(at("type"), &detail)),
        value if !TYPES.contains(&value) => {
            errors.push(FieldError::invalid_text(at("type"), value, &detail));
        }
        _ => {}
    }
    let format = string_field(column, "format");
    if !format.is_empty() && !FORMATS.contains(&format) {
        let detail = format!("must be one of {}", FORMATS.join(","));
        errors.push(FieldError::invalid_text(at("format"), format, &detail));
    }
    check_json_path(string_field(column, "jsonPath"), &at("JSONPath"), errors);
}

/// Checks that a JSON path is set and starts with a dot. Returns whether it is valid.
fn check_json_path(json_path: &str, path: &str, errors: &mut Vec<FieldError>) -> bool {
    if json_path.is_empty() {
        errors.push(FieldError::required(path, ""));
    } else if !json_path.starts_with('.') {
        let detail = "must be a simple json path starting with .";
        errors.push(FieldError::invalid_text(path, json_path, detail));
    }
    json_path.starts_with('.')
}

fn check_scale(scale: &Json, path: &str, errors: &mut Vec<FieldError>) {
    for (field, prefixes, detail) in [
        ("specReplicasPath", &[".spec."][..], "should be a json path under .spec"),
        ("statusReplicasPath", &[".status."], "should be a json path under .status"),
        (
            "labelSelectorPath",
            &[".spec.", ".status."],
            "should be a json path under either .spec or .status",
        ),
    ] {
        let (json_path, at) = (string_field(scale, field), format!("{path}.{field}"));
        let omitted = field == "labelSelectorPath" && json_path.is_empty();
        if !omitted
            && check_json_path(json_path, &at, errors)
            && !prefixes.iter().any(|prefix| json_path.starts_with(prefix))
        {
            errors.push(FieldError::invalid_text(at, json_path, detail));
        }
    }
}

fn check_selectable_fields(
    fields: &[Json],
    schema: &Json,
    path: &str,
    errors: &mut Vec<FieldError>,
) {
    let mut unique: Vec<Vec<String>> = Vec::new();
    for (index, field) in fields.iter().enumerate() {
        let (json_path, at) =
            (string_field(field, "jsonPath"), format!("{path}[{index}].jsonPath"));
        if json_path.is_empty() {
            errors.push(FieldError::required(at, ""));
            continue;
        }
        let (names, target) = match resolve_path(schema, json_path, false) {
            Ok(target) => target,
            Err(detail) => {
                let detail = format!("is an invalid path: {detail}");
                errors.push(FieldError::invalid_text(at, json_path, &detail));
                continue;
            }
        };
        if names.first().is_some_and(|name| name == "metadata") {
            let detail = "must not point to fields in metadata";
            errors.push(FieldError::invalid_text(&*at, json_path, detail));
        }
        if !["boolean", "integer", "string"].contains(&declared_type(target)) {
            let detail = "must point to a field of type string, boolean or integer. Enum string fields and strings with formats are allowed.";
            errors.push(FieldError::invalid_text(&*at, json_path, detail));
        }
        if unique.contains(&names) {
            errors.push(FieldError::duplicate(at, json_path));
        } else {
            unique.push(names);
        }
    }
    if unique.len() > MAX_SELECTABLE_FIELDS {
        errors.push(FieldError::too_many(path, unique.len(), MAX_SELECTABLE_FIELDS));
    }
}
