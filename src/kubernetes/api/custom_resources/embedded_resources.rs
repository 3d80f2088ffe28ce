//! Validates the objects that a schema marks with `x-kubernetes-embedded-resource`.
//!
//! Simplified: their metadata is not validated.
//! Source: kubernetes/apiextensions-apiserver:pkg/apiserver/schema/objectmeta/validation.go.

use serde_json::Value as Json;

use crate::api::validation::FieldError;

use super::normalization::{additional_properties, is_keyword_true, property_schema};
use super::{child_path, display_value};

/// Requires `apiVersion` and `kind` in every embedded object.
pub(super) fn check_type_fields(
    schema: &Json,
    value: &Json,
    path: &str,
    errors: &mut Vec<FieldError>,
) {
    if value.is_object() && is_keyword_true(schema, "x-kubernetes-embedded-resource") {
        for field in ["apiVersion", "kind"] {
            let path = child_path(path, field);
            errors.push(match value.get(field) {
                None => FieldError::required(path, ""),
                Some(text) if text == "" => FieldError::invalid_text(path, "", "must not be empty"),
                Some(Json::String(_)) => continue,
                Some(other) => FieldError::invalid(path, display_value(other), "must be a string"),
            });
        }
    }
    for (name, inner) in value.as_object().into_iter().flatten() {
        if let Some(node) = property_schema(schema, name) {
            check_type_fields(node, inner, &child_path(path, name), errors);
        } else if let Some(node) = additional_properties(schema) {
            check_type_fields(node, inner, &format!("{path}[{name}]"), errors);
        }
    }
    for (index, item) in value.as_array().into_iter().flatten().enumerate() {
        check_type_fields(&schema["items"], item, &format!("{path}[{index}]"), errors);
    }
}
