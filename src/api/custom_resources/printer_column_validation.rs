//! Validates a CRD's printer columns, scale subresource and selectable fields.
//!
//! Source: kubernetes/apiextensions-apiserver:pkg/apis/apiextensions/validation/validation.go
//! `ValidateCustomResourceColumnDefinition`, `ValidateCustomResourceDefinitionSubresources`,
//! `ValidateCustomResourceSelectableFields`.

use serde_json::Value as Json;

use crate::api::validation::FieldError;

use super::crd_validation::{spread, text};
use super::field_path_in_schema::follow;
use super::structural_schema_check::kind;

/// Types that a column can have. Source: as above, `printerColumnDatatypes`.
const TYPES: [&str; 5] = ["boolean", "date", "integer", "number", "string"];
/// Formats that a column can have. Source: as above, `customResourceColumnDefinitionFormats`.
const FORMATS: [&str; 8] =
    ["byte", "date", "date-time", "double", "float", "int32", "int64", "password"];
/// The most selectable fields of a version.
const SELECTED_MAX: usize = 8;

/// Checks columns, scales and the fields that objects are selected by, of all versions.
pub(super) fn check(versions: &[Json], errors: &mut Vec<FieldError>) {
    for (path, own) in spread(versions, "subresources", "subresources") {
        if let Some(scale) = own.get("scale").filter(|own| !own.is_null()) {
            check_scale(scale, &format!("{path}.scale"), errors);
        }
    }
    let columns = "additionalPrinterColumns";
    for (path, own) in spread(versions, columns, columns) {
        for (place, own) in own.as_array().into_iter().flatten().enumerate() {
            check_column(own, &format!("{path}[{place}]"), errors);
        }
    }
    for (path, own) in spread(versions, "selectableFields", "selectableFields") {
        let is_its = |version: &&Json| {
            version.get("selectableFields").is_some_and(|it| std::ptr::eq(it, own))
        };
        let version = versions.iter().find(is_its);
        let schema = version.and_then(|own| own.pointer("/schema/openAPIV3Schema"));
        if let Some((schema, all)) = schema.zip(own.as_array()) {
            check_selected(all, schema, &path, errors);
        }
    }
}

fn check_column(column: &Json, path: &str, errors: &mut Vec<FieldError>) {
    let at = |field: &str| format!("{path}.{field}");
    if text(column, "name").is_empty() {
        errors.push(FieldError::required(at("name"), ""));
    }
    let why = format!("must be one of {}", TYPES.join(","));
    match text(column, "type") {
        "" => errors.push(FieldError::required(at("type"), &why)),
        own if !TYPES.contains(&own) => {
            errors.push(FieldError::invalid_text(at("type"), own, &why));
        }
        _ => {}
    }
    let format = text(column, "format");
    if !format.is_empty() && !FORMATS.contains(&format) {
        let why = format!("must be one of {}", FORMATS.join(","));
        errors.push(FieldError::invalid_text(at("format"), format, &why));
    }
    check_path(text(column, "jsonPath"), &at("JSONPath"), errors);
}

/// Checks that a JSON path is there and begins with a point. Returns whether it does.
fn check_path(own: &str, path: &str, errors: &mut Vec<FieldError>) -> bool {
    if own.is_empty() {
        errors.push(FieldError::required(path, ""));
    } else if !own.starts_with('.') {
        let why = "must be a simple json path starting with .";
        errors.push(FieldError::invalid_text(path, own, why));
    }
    own.starts_with('.')
}

fn check_scale(scale: &Json, path: &str, errors: &mut Vec<FieldError>) {
    for (field, places, why) in [
        ("specReplicasPath", &[".spec."][..], "should be a json path under .spec"),
        ("statusReplicasPath", &[".status."], "should be a json path under .status"),
        (
            "labelSelectorPath",
            &[".spec.", ".status."],
            "should be a json path under either .spec or .status",
        ),
    ] {
        let (own, at) = (text(scale, field), format!("{path}.{field}"));
        let may_lack = field == "labelSelectorPath" && own.is_empty();
        if !may_lack
            && check_path(own, &at, errors)
            && !places.iter().any(|place| own.starts_with(place))
        {
            errors.push(FieldError::invalid_text(at, own, why));
        }
    }
}

fn check_selected(all: &[Json], schema: &Json, path: &str, errors: &mut Vec<FieldError>) {
    let mut known: Vec<Vec<String>> = Vec::new();
    for (place, own) in all.iter().enumerate() {
        let (own, at) = (text(own, "jsonPath"), format!("{path}[{place}].jsonPath"));
        if own.is_empty() {
            errors.push(FieldError::required(at, ""));
            continue;
        }
        let (names, found) = match follow(schema, own, false) {
            Ok(found) => found,
            Err(why) => {
                let why = format!("is an invalid path: {why}");
                errors.push(FieldError::invalid_text(at, own, &why));
                continue;
            }
        };
        if names.first().is_some_and(|own| own == "metadata") {
            let why = "must not point to fields in metadata";
            errors.push(FieldError::invalid_text(&*at, own, why));
        }
        if !["boolean", "integer", "string"].contains(&kind(found)) {
            let why = "must point to a field of type string, boolean or integer. Enum string fields and strings with formats are allowed.";
            errors.push(FieldError::invalid_text(&*at, own, why));
        }
        if known.contains(&names) {
            errors.push(FieldError::duplicate(at, own));
        } else {
            known.push(names);
        }
    }
    if known.len() > SELECTED_MAX {
        errors.push(FieldError::too_many(path, known.len(), SELECTED_MAX));
    }
}
