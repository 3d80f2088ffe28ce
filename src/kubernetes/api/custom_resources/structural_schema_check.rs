//! Checks that a schema is structural, which pruning and defaulting require.
//!
//! Simplified: fields named in combinators such as `anyOf` are not checked against the object's properties.
//! Source: kubernetes/apiextensions-apiserver:pkg/apiserver/schema/validation.go.

use serde_json::{Value as Json, json};

use crate::api::cel::{compile_regex, is_unsimulated_regex_error};
use crate::api::validation::FieldError;
use crate::kernel::StableSort as _;

use super::normalization::is_keyword_true;

#[derive(Clone, Copy, PartialEq)]
enum SchemaLevel {
    Root,
    Item,
    Field,
}

/// Keywords that are not allowed inside `anyOf`, `allOf`, `oneOf` or `not`.
const FORBIDDEN_IN_COMBINATORS: [(&str, &str); 12] = [
    ("type", "must be empty to be structural"),
    ("default", "must be undefined to be structural"),
    ("title", "must be empty to be structural"),
    ("description", "must be empty to be structural"),
    ("nullable", "must be false to be structural"),
    ("x-kubernetes-preserve-unknown-fields", "must be false to be structural"),
    ("x-kubernetes-embedded-resource", "must be false to be structural"),
    ("x-kubernetes-int-or-string", "must be false to be structural"),
    ("x-kubernetes-list-map-keys", "must be empty to be structural"),
    ("x-kubernetes-list-type", "must be undefined to be structural"),
    ("x-kubernetes-map-type", "must be undefined to be structural"),
    ("x-kubernetes-validations", "must be empty to be structural"),
];

/// Returns the structural errors of a schema, sorted.
pub(super) fn validate_structural(schema: &Json, path: &str) -> Vec<FieldError> {
    let mut errors = Vec::new();
    check_node(schema, SchemaLevel::Root, path, &mut errors);
    errors.stable_sort_by_key(ToString::to_string);
    errors
}

/// Whether a keyword is set. `false` and empty values count as unset.
pub(super) fn has_keyword(schema: &Json, keyword: &str) -> bool {
    match schema.get(keyword) {
        None | Some(Json::Null | Json::Bool(false)) => false,
        Some(Json::String(text)) => !text.is_empty(),
        Some(Json::Array(items)) => !items.is_empty(),
        Some(Json::Object(_) | Json::Number(_) | Json::Bool(true)) => true,
    }
}

pub(super) fn declared_type(schema: &Json) -> &str {
    schema.get("type").and_then(Json::as_str).unwrap_or_default()
}

pub(super) fn declared_properties(schema: &Json) -> impl Iterator<Item = (&String, &Json)> {
    schema.get("properties").and_then(Json::as_object).into_iter().flatten()
}

fn check_node(schema: &Json, level: SchemaLevel, path: &str, errors: &mut Vec<FieldError>) {
    if let Some(items) = schema.get("items") {
        check_node(items, SchemaLevel::Item, &format!("{path}.items"), errors);
    } else if declared_type(schema) == "array" {
        errors.push(FieldError::required(format!("{path}.items"), "must be specified"));
    }
    for (name, child) in declared_properties(schema) {
        check_node(child, SchemaLevel::Field, &format!("{path}.properties[{name}]"), errors);
    }
    if let Some(additional) = schema.get("additionalProperties") {
        let path = format!("{path}.additionalProperties");
        if additional.is_object() {
            check_node(additional, SchemaLevel::Field, &path, errors);
        }
        if level == SchemaLevel::Root {
            errors.push(FieldError::forbidden(path, "must not be used at the root"));
        }
    }
    check_type(schema, level, path, errors);
    if level == SchemaLevel::Root || is_keyword_true(schema, "x-kubernetes-embedded-resource") {
        check_meta_fields(schema, level, path, errors);
    }
    check_value_validations(schema, is_int_or_string_any_of(schema), path, errors);
}

fn check_type(schema: &Json, level: SchemaLevel, path: &str, errors: &mut Vec<FieldError>) {
    let ty = declared_type(schema);
    let at = |keyword: &str| format!("{path}.{keyword}");
    let int_or_string = is_keyword_true(schema, "x-kubernetes-int-or-string");
    let preserves = is_keyword_true(schema, "x-kubernetes-preserve-unknown-fields");
    if is_keyword_true(schema, "x-kubernetes-embedded-resource") {
        let detail = "must be object if x-kubernetes-embedded-resource is true";
        if ty.is_empty() {
            errors.push(FieldError::required(at("type"), detail));
        } else if ty != "object" {
            errors.push(FieldError::invalid_text(at("type"), ty, detail));
        }
        if !preserves && declared_properties(schema).next().is_none() {
            let detail = "must not be empty if x-kubernetes-embedded-resource is true without x-kubernetes-preserve-unknown-fields";
            errors.push(FieldError::required(at("properties"), detail));
        }
    } else if ty.is_empty() && !int_or_string && !preserves {
        let detail = match level {
            SchemaLevel::Root => "must not be empty at the root",
            SchemaLevel::Item => "must not be empty for specified array items",
            SchemaLevel::Field => "must not be empty for specified object fields",
        };
        errors.push(FieldError::required(at("type"), detail));
    }
    if level == SchemaLevel::Root && !["", "object"].contains(&ty) {
        errors.push(FieldError::invalid_text(at("type"), ty, "must be object at the root"));
    }
    if int_or_string && preserves {
        let detail = "must be false if x-kubernetes-int-or-string is true";
        let at = at("x-kubernetes-preserve-unknown-fields");
        errors.push(FieldError::invalid(at, "true", detail));
    }
}

/// Validates the schemas of `apiVersion`, `kind` and `metadata`.
fn check_meta_fields(schema: &Json, level: SchemaLevel, path: &str, errors: &mut Vec<FieldError>) {
    for (name, expected) in [("apiVersion", "string"), ("kind", "string"), ("metadata", "object")] {
        let Some(child) = schema.pointer(&format!("/properties/{name}")) else { continue };
        if declared_type(child) != expected {
            let at = format!("{path}.properties[{name}].type");
            errors.push(FieldError::invalid_text(
                at,
                declared_type(child),
                &format!("must be {expected}"),
            ));
        }
    }
    let metadata = schema.pointer("/properties/metadata").filter(|_| level == SchemaLevel::Root);
    let Some(metadata) = metadata else { return };
    let is_forbidden = |keyword: &String| match keyword.as_str() {
        "type" | "default" => false,
        "properties" => declared_properties(metadata)
            .any(|(name, _)| !["name", "generateName"].contains(&name.as_str())),
        keyword => has_keyword(metadata, keyword),
    };
    if metadata.as_object().is_some_and(|map| map.keys().any(is_forbidden)) {
        let detail = "must not specify anything other than name and generateName, but metadata is implicitly specified";
        errors.push(FieldError::forbidden(format!("{path}.properties[metadata]"), detail));
    }
}

/// Whether `anyOf` follows the int-or-string pattern, in which the alternatives may specify a `type`.
fn is_int_or_string_any_of(schema: &Json) -> bool {
    schema.get("anyOf") == Some(&json!([{"type": "integer"}, {"type": "string"}]))
}

/// Validates the combinators and `pattern`. Skips `anyOf` if `int_or_string` is set.
fn check_value_validations(
    schema: &Json,
    int_or_string: bool,
    path: &str,
    errors: &mut Vec<FieldError>,
) {
    for keyword in ["anyOf", "allOf", "oneOf"]
        .into_iter()
        .filter(|keyword| !int_or_string || *keyword != "anyOf")
    {
        let branches = schema.get(keyword).and_then(Json::as_array).into_iter().flatten();
        for (index, child) in branches.enumerate() {
            // The first `allOf` entry may contain the int-or-string pattern.
            let allow_types = keyword == "allOf" && index == 0 && is_int_or_string_any_of(child);
            check_nested_schema(child, allow_types, &format!("{path}.{keyword}[{index}]"), errors);
        }
    }
    if let Some(child) = schema.get("not") {
        check_nested_schema(child, false, &format!("{path}.not"), errors);
    }
    let text = schema.get("pattern").and_then(Json::as_str).unwrap_or_default();
    if let Some(detail) =
        compile_regex(text).err().filter(|detail| !is_unsimulated_regex_error(detail))
    {
        let detail = format!("must be a valid regular expression, but isn't: {detail}");
        errors.push(FieldError::invalid_text(format!("{path}.pattern"), text, &detail));
    }
}

fn check_nested_schema(
    schema: &Json,
    int_or_string: bool,
    path: &str,
    errors: &mut Vec<FieldError>,
) {
    check_value_validations(schema, int_or_string, path, errors);
    if let Some(items) = schema.get("items") {
        check_nested_schema(items, false, &format!("{path}.items"), errors);
    }
    for (name, child) in declared_properties(schema) {
        let path = format!("{path}.properties[{name}]");
        check_nested_schema(child, false, &path, errors);
        if name == "metadata" {
            errors.push(FieldError::forbidden(path, "must not be specified in a nested context"));
        }
    }
    for (keyword, detail) in
        FORBIDDEN_IN_COMBINATORS.iter().filter(|(keyword, _)| has_keyword(schema, keyword))
    {
        errors.push(FieldError::forbidden(format!("{path}.{keyword}"), detail));
    }
    if has_keyword(schema, "additionalProperties") {
        let at = format!("{path}.additionalProperties");
        errors.push(FieldError::forbidden(at, "must be undefined to be structural"));
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn validation_errors(schema: &Json) -> Vec<String> {
        validate_structural(schema, "s").iter().map(ToString::to_string).collect()
    }

    fn field_errors(field: Json) -> Vec<String> {
        validation_errors(&json!({"type": "object", "properties": {"a": field}}))
    }

    #[test]
    fn every_field_needs_a_type() {
        let detail = "Required value: must not be empty for specified object fields";
        assert_eq!(
            field_errors(json!({"minimum": 1})),
            [format!("s.properties[a].type: {detail}")]
        );
        let detail = "Required value: must not be empty for specified array items";
        let field = json!({"type": "array", "items": {"minLength": 1}});
        assert_eq!(field_errors(field), [format!("s.properties[a].items.type: {detail}")]);
        let errors = field_errors(json!({"type": "array"}));
        assert_eq!(errors, ["s.properties[a].items: Required value: must be specified"]);
        assert_eq!(
            validation_errors(&json!({})),
            ["s.type: Required value: must not be empty at the root"]
        );
        let errors = validation_errors(&json!({"type": "string"}));
        assert_eq!(errors, ["s.type: Invalid value: \"string\": must be object at the root"]);
        let errors = field_errors(json!({"type": "string", "pattern": "(a"}));
        assert!(errors[0].contains("must be a valid regular expression, but isn't"), "{errors:?}");
    }

    #[test]
    fn combinators_may_not_declare_types() {
        let either = json!([{"type": "integer"}, {"type": "string"}]);
        for valid in [
            json!({"x-kubernetes-int-or-string": true}),
            json!({"x-kubernetes-int-or-string": true, "anyOf": either, "pattern": "^[0-9]+%?$"}),
            json!({"x-kubernetes-int-or-string": true, "allOf": [{"anyOf": either}]}),
            json!({"x-kubernetes-preserve-unknown-fields": true}),
            json!({"type": "object", "additionalProperties": {"type": "string"}}),
            json!({"type": "object", "oneOf": [{"required": ["b"]}, {"required": ["c"]}]}),
        ] {
            assert_eq!(field_errors(valid), [""; 0]);
        }
        let errors = field_errors(json!({"type": "string", "oneOf": [{"type": "string"}]}));
        let detail = "Forbidden: must be empty to be structural";
        assert_eq!(errors, [format!("s.properties[a].oneOf[0].type: {detail}")]);
    }

    #[test]
    fn metadata_schema_may_only_restrict_names() {
        let schema =
            |metadata: Json| json!({"type": "object", "properties": {"metadata": metadata}});
        let name =
            json!({"type": "object", "properties": {"name": {"type": "string", "maxLength": 9}}});
        assert_eq!(validation_errors(&schema(name)), [""; 0]);
        let labels = json!({"type": "object", "properties": {"labels": {"type": "object"}}});
        assert!(
            validation_errors(&schema(labels))[0].starts_with("s.properties[metadata]: Forbidden")
        );
    }
}
