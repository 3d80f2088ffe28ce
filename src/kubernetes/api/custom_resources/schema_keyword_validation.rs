//! Validates schema keywords, including list types, list map keys and CEL rule fields.
//!
//! Simplified: `x-kubernetes-list-type: set` on a non-array is rejected for its type and also for non-atomic
//! items. Kubernetes reports only the type.
//! Source: kubernetes/apiextensions-apiserver:pkg/apis/apiextensions/validation/validation.go
//! `ValidateCustomResourceDefinitionOpenAPISchema`, `specStandardValidatorV3`.

use serde_json::Value as Json;

use crate::api::validation::FieldError;

use super::structural_schema_check::{declared_properties, declared_type, has_keyword};
use super::{META_FIELDS, field_path_in_schema, normalization};

/// The valid schema types. Source: as above, `openapiV3Types`.
const TYPES: [&str; 6] = ["array", "boolean", "integer", "number", "object", "string"];
/// The valid values of a rule's `reason`.
const REASONS: [&str; 4] =
    ["FieldValueDuplicate", "FieldValueForbidden", "FieldValueInvalid", "FieldValueRequired"];
/// JSON Schema keywords that Kubernetes does not support.
const UNSUPPORTED_KEYWORDS: [&str; 6] =
    ["$ref", "additionalItems", "definitions", "dependencies", "id", "patternProperties"];

const BLANK_ERROR: &str = "must be non-empty if specified";
const LINE_BREAK_ERROR: &str = "must not contain line breaks";

/// The position of a schema node, which determines the allowed keywords.
#[derive(Clone, Copy)]
struct KeywordContext<'a> {
    is_root: bool,
    /// Whether the node is inside `apiVersion`, `kind` or `metadata`.
    in_meta: bool,
    /// If defaults are forbidden at this position, a description of the position for the error message.
    no_default: Option<&'a str>,
}

/// Validates the keywords of a schema recursively.
pub(super) fn validate_keywords(schema: &Json, path: &str, errors: &mut Vec<FieldError>) {
    let cx = KeywordContext { is_root: true, in_meta: false, no_default: None };
    check_node_keywords(schema, cx, path, errors);
}

fn check_node_keywords(
    schema: &Json,
    cx: KeywordContext<'_>,
    path: &str,
    errors: &mut Vec<FieldError>,
) {
    check_simple_keywords(schema, cx, path, errors);
    let KeywordContext { is_root, in_meta, no_default } = cx;
    let inner = KeywordContext { is_root: false, ..cx };
    if let Some(additional) = schema.get("additionalProperties") {
        let at = format!("{path}.additionalProperties");
        if *additional != Json::Bool(true) && declared_properties(schema).next().is_some() {
            let detail = "additionalProperties and properties are mutual exclusive";
            errors.push(FieldError::forbidden(&*at, detail));
        }
        let location = "inside additionalProperties applying to object metadata";
        let no_default = if in_meta { Some(location) } else { no_default };
        check_node_keywords(additional, KeywordContext { no_default, ..inner }, &at, errors);
    }
    let is_resource =
        is_root || normalization::is_keyword_true(schema, "x-kubernetes-embedded-resource");
    for (name, child) in declared_properties(schema) {
        let is_meta = is_resource && META_FIELDS.contains(&name.as_str());
        let top = format!("in top-level {name}");
        let no_default = if is_root && is_meta { Some(top.as_str()) } else { no_default };
        let inner = KeywordContext { is_root: false, in_meta: in_meta || is_meta, no_default };
        check_node_keywords(child, inner, &format!("{path}.properties[{name}]"), errors);
    }
    for keyword in ["items", "not"] {
        schema.get(keyword).iter().for_each(|child| {
            check_node_keywords(child, inner, &format!("{path}.{keyword}"), errors)
        });
    }
    for keyword in ["allOf", "oneOf", "anyOf"] {
        let entries = schema.get(keyword).and_then(Json::as_array).into_iter().flatten();
        for (index, child) in entries.enumerate() {
            check_node_keywords(child, inner, &format!("{path}.{keyword}[{index}]"), errors);
        }
    }
    check_list_and_map_type(schema, path, errors);
    if schema.get("x-kubernetes-list-type").is_some_and(|value| value == "map") {
        check_list_map_keys(schema, path, errors);
    }
    check_rule_fields(schema, path, errors);
}

/// Validates the keywords that do not depend on other keywords.
fn check_simple_keywords(
    schema: &Json,
    cx: KeywordContext<'_>,
    path: &str,
    errors: &mut Vec<FieldError>,
) {
    let at = |keyword: &str| format!("{path}.{keyword}");
    let value = declared_type(schema);
    if !value.is_empty() && !TYPES.contains(&value) {
        errors.push(FieldError::not_supported(at("type"), value, &TYPES));
    }
    let has_default = schema.get("default").is_some_and(|value| !value.is_null());
    if let Some(location) = cx.no_default.filter(|_| has_default) {
        errors.push(FieldError::forbidden(at("default"), &format!("must not be set {location}")));
    }
    for keyword in UNSUPPORTED_KEYWORDS.into_iter().filter(|keyword| has_keyword(schema, keyword)) {
        errors.push(FieldError::forbidden(at(keyword), &format!("{keyword} is not supported")));
    }
    if schema.get("items").is_some_and(Json::is_array) {
        let detail = "items must be a schema object and not an array";
        errors.push(FieldError::forbidden(at("items"), detail));
    }
    if cx.in_meta && normalization::is_keyword_true(schema, "x-kubernetes-embedded-resource") {
        let detail = "must not be used inside of resource meta";
        errors.push(FieldError::forbidden(at("x-kubernetes-embedded-resource"), detail));
    }
    if normalization::is_keyword_true(schema, "uniqueItems") {
        let detail =
            "uniqueItems cannot be set to true since the runtime complexity becomes quadratic";
        errors.push(FieldError::forbidden(at("uniqueItems"), detail));
    }
    let preserve = "x-kubernetes-preserve-unknown-fields";
    if schema.get(preserve) == Some(&Json::Bool(false)) {
        errors.push(FieldError::invalid(at(preserve), "false", "must be true or undefined"));
    }
}

/// Validates `x-kubernetes-map-type` and `x-kubernetes-list-type`.
fn check_list_and_map_type(schema: &Json, path: &str, errors: &mut Vec<FieldError>) {
    let at = |keyword: &str| format!("{path}.{keyword}");
    for (keyword, expected, allowed) in [
        ("x-kubernetes-map-type", "object", &["atomic", "granular"][..]),
        ("x-kubernetes-list-type", "array", &["atomic", "set", "map"]),
    ] {
        let Some(value) = schema.get(keyword).and_then(Json::as_str) else { continue };
        let detail = format!("must be {expected} if {keyword} is specified");
        match declared_type(schema) {
            "" => errors.push(FieldError::required(at("type"), &detail)),
            kind if kind != expected => {
                errors.push(FieldError::invalid_text(at("type"), kind, &detail));
            }
            _ => {}
        }
        if !allowed.contains(&value) {
            errors.push(FieldError::not_supported(at(keyword), value, allowed));
        }
    }
    let list = schema.get("x-kubernetes-list-type").and_then(Json::as_str);
    if has_keyword(schema, "x-kubernetes-list-map-keys") && list != Some("map") {
        let detail = "must be map if x-kubernetes-list-map-keys is non-empty";
        let at = at("x-kubernetes-list-type");
        errors.push(match list {
            None => FieldError::required(at, detail),
            Some(value) => FieldError::invalid_text(at, value, detail),
        });
    }
    let items = schema.get("items").filter(|_| matches!(list, Some("set" | "map")));
    let Some(items) = items else { return };
    if normalization::is_keyword_true(items, "nullable") {
        let detail =
            format!("cannot be nullable when x-kubernetes-list-type is {}", list.unwrap_or(""));
        errors.push(FieldError::forbidden(at("items.nullable"), &detail));
    }
    // The items of a set must be atomic.
    let keyword = match declared_type(items) {
        "array" => "x-kubernetes-list-type",
        "object" => "x-kubernetes-map-type",
        _ => return,
    };
    let value = items.get(keyword).and_then(Json::as_str);
    let is_atomic = value == Some("atomic") || value.is_none() && declared_type(items) == "array";
    if list == Some("set") && !is_atomic {
        let detail = "must be atomic as item of a list with x-kubernetes-list-type=set";
        let display = value.map_or_else(|| "null".to_owned(), |value| format!("{value:?}"));
        errors.push(FieldError::invalid(at(&format!("items.{keyword}")), display, detail));
    }
}

/// Validates `x-kubernetes-list-map-keys`. The keys identify items, so every item must have them.
fn check_list_map_keys(schema: &Json, path: &str, errors: &mut Vec<FieldError>) {
    let keys = schema.get("x-kubernetes-list-map-keys").and_then(Json::as_array);
    let keys = keys.map(Vec::as_slice).unwrap_or_default();
    let at = format!("{path}.x-kubernetes-list-map-keys");
    if keys.is_empty() {
        let detail = "must not be empty if x-kubernetes-list-type is map";
        errors.push(FieldError::required(&*at, detail));
    }
    let Some(items) = schema.get("items") else { return };
    if declared_type(items) != "object" {
        let detail = "must be object if parent array's x-kubernetes-list-type is map";
        errors.push(FieldError::invalid_text(
            format!("{path}.items.type"),
            declared_type(items),
            detail,
        ));
        return;
    }
    let required = items.get("required").and_then(Json::as_array);
    for (index, key) in keys.iter().enumerate() {
        if keys[..index].contains(key) {
            errors.push(FieldError::invalid_json(
                &*at,
                &keys,
                "must not contain duplicate entries",
            ));
        }
        let name = key.as_str().unwrap_or_default();
        let Some(property) = normalization::property_schema(items, name) else {
            let detail = "entries must all be names of item properties";
            errors.push(FieldError::invalid_json(&*at, &keys, detail));
            continue;
        };
        let at = |keyword: &str| format!("{path}.items.properties[{name}].{keyword}");
        if ["array", "object"].contains(&declared_type(property)) {
            let detail = "must be a scalar type if parent array's x-kubernetes-list-type is map";
            errors.push(FieldError::invalid_text(at("type"), declared_type(items), detail));
        }
        let detail = "this property is in x-kubernetes-list-map-keys, so it";
        if property.get("default").is_none() && !required.is_some_and(|names| names.contains(key)) {
            let detail = format!("{detail} must have a default or be a required property");
            errors.push(FieldError::required(at("default"), &detail));
        }
        if normalization::is_keyword_true(property, "nullable") {
            let detail = format!("{detail} cannot be nullable");
            errors.push(FieldError::forbidden(at("nullable"), &detail));
        }
    }
}

/// Validates the fields of each rule, without compiling its expressions.
fn check_rule_fields(schema: &Json, path: &str, errors: &mut Vec<FieldError>) {
    let entries = schema.get("x-kubernetes-validations").and_then(Json::as_array);
    for (index, rule) in entries.into_iter().flatten().enumerate() {
        let at = |keyword: &str| format!("{path}.x-kubernetes-validations[{index}].{keyword}");
        let text = |keyword: &str| rule.get(keyword).and_then(Json::as_str).unwrap_or_default();
        let is_blank = |keyword: &str| !text(keyword).is_empty() && text(keyword).trim().is_empty();
        let has_lines = |text: &str| text.trim().contains(['\n', '\r']);
        if text("rule").trim().is_empty() {
            errors.push(FieldError::required(at("rule"), "rule is not specified"));
        } else if is_blank("message") {
            errors.push(FieldError::invalid_text(at("message"), text("message"), BLANK_ERROR));
        } else if has_lines(text("message")) {
            errors.push(FieldError::invalid_text(at("message"), text("message"), LINE_BREAK_ERROR));
        } else if has_lines(text("rule")) && text("message").is_empty() {
            let detail = "message must be specified if rule contains line breaks";
            errors.push(FieldError::required(at("message"), detail));
        }
        if is_blank("messageExpression") {
            let detail = "messageExpression must be non-empty if specified";
            errors.push(FieldError::required(at("messageExpression"), detail));
        }
        if let Some(reason) = rule.get("reason").and_then(Json::as_str)
            && !REASONS.contains(&reason)
        {
            errors.push(FieldError::not_supported(at("reason"), reason, &REASONS));
        }
        let field_path = text("fieldPath");
        let checks = [
            (is_blank("fieldPath"), BLANK_ERROR),
            (field_path.contains(['\n', '\r']), LINE_BREAK_ERROR),
            (
                !field_path.is_empty()
                    && field_path_in_schema::resolve_path(schema, field_path, true).is_err(),
                "must be a valid path",
            ),
        ];
        for (_, detail) in checks.into_iter().filter(|(failed, _)| *failed) {
            errors.push(FieldError::invalid_text(at("fieldPath"), field_path, detail));
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::api::custom_resources::tests::field_errors;
    use serde_json::json;

    fn validation_errors(field: &Json) -> Vec<String> {
        field_errors(validate_keywords, field)
    }

    #[test]
    fn validates_list_type_and_map_keys() {
        let list = |kind: &str, item: Json| json!({"type": "array", "x-kubernetes-list-type": kind, "items": item});
        for valid in [
            list("set", json!({"type": "string"})),
            list("set", json!({"type": "array", "items": {"type": "string"}})),
            list("set", json!({"type": "object", "x-kubernetes-map-type": "atomic"})),
            list("atomic", json!({"type": "object"})),
            json!({"type": "object", "x-kubernetes-map-type": "granular"}),
        ] {
            assert_eq!(validation_errors(&valid), [""; 0], "{valid}");
        }
        let mut map = list(
            "map",
            json!({"type": "object", "required": ["b"], "properties": {
            "b": {"type": "string"}, "c": {"type": "object"}}}),
        );
        for (keys, expected) in [
            (json!(["b"]), None),
            (json!([]), Some("x-kubernetes-list-map-keys: Required value: must not be empty")),
            (json!(["d"]), Some("entries must all be names of item properties")),
            (json!(["b", "b"]), Some("must not contain duplicate entries")),
            (json!(["c"]), Some("must be a scalar type")),
        ] {
            map["x-kubernetes-list-map-keys"] = keys;
            let errors = validation_errors(&map);
            assert_eq!(errors.is_empty(), expected.is_none(), "{errors:?}");
            assert!(errors.join(" ").contains(expected.unwrap_or("")), "{errors:?}");
        }
        for (invalid, expected) in [
            (
                list("set", json!({"type": "object"})),
                "items.x-kubernetes-map-type: Invalid value: null: must be atomic",
            ),
            (
                list("set", json!({"type": "string", "nullable": true})),
                "items.nullable: Forbidden: cannot be nullable",
            ),
            (
                list("sett", json!({"type": "string"})),
                "x-kubernetes-list-type: Unsupported value: \"sett\"",
            ),
            (
                json!({"type": "string", "x-kubernetes-list-type": "set"}),
                "type: Invalid value: \"string\": must be array",
            ),
            (
                json!({"type": "array", "x-kubernetes-list-map-keys": ["a"]}),
                "x-kubernetes-list-type: Required value",
            ),
            (json!({"type": "string", "$ref": "#/b"}), "$ref: Forbidden: $ref is not supported"),
            (json!({"x-kubernetes-preserve-unknown-fields": false}), "must be true or undefined"),
        ] {
            let errors = validation_errors(&invalid);
            assert!(
                errors.first().is_some_and(|error| error.contains(expected)),
                "{expected}: {errors:?}"
            );
        }
    }

    #[test]
    fn validates_rule_message_reason_and_field_path() {
        let rule = |rule: Json| json!({"type": "object", "properties": {"b": {"type": "string"}}, "x-kubernetes-validations": [rule]});
        let valid = json!({"rule": "self.b != ''", "message": "no", "reason": "FieldValueInvalid", "fieldPath": ".b"});
        assert_eq!(validation_errors(&rule(valid.clone())), [""; 0]);
        for (keyword, value, expected) in [
            ("rule", " ", "rule: Required value: rule is not specified"),
            ("rule", "true\n&& false", ""),
            ("message", " ", "message: Invalid value: \" \": must be non-empty if specified"),
            ("message", "a\nb", "must not contain line breaks"),
            ("messageExpression", " ", "messageExpression must be non-empty if specified"),
            ("reason", "Whatever", "reason: Unsupported value: \"Whatever\""),
            ("fieldPath", ".c", "fieldPath: Invalid value: \".c\": must be a valid path"),
        ] {
            let mut changed = valid.clone();
            changed[keyword] = json!(value);
            let errors = validation_errors(&rule(changed)).join(" ");
            assert!(
                errors.contains(expected) && errors.is_empty() == expected.is_empty(),
                "{errors}"
            );
        }
        let errors = validation_errors(&rule(json!({"rule": "true\n&& false"})));
        assert!(errors[0].contains("message must be specified if rule contains line breaks"));
    }

    #[test]
    fn rejects_defaults_in_metadata() {
        let schema = json!({"type": "object", "properties": {"metadata": {"type": "object",
            "properties": {"name": {"type": "string", "default": "a"}}}}});
        let mut errors = Vec::new();
        validate_keywords(&schema, "s", &mut errors);
        let expected = "s.properties[metadata].properties[name].default: Forbidden: must not be set in top-level metadata";
        assert_eq!(errors.iter().map(ToString::to_string).collect::<Vec<_>>(), [expected]);
    }
}
