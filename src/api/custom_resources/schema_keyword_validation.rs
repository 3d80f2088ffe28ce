//! Validates a schema's keywords and their combinations: lists and their keys, rules and their
//! messages.
//!
//! Simplified: `x-kubernetes-list-type: set` on something that is no array is refused for its type and, if they
//! are not atomic, for its items, too; Kubernetes complains of the type alone.
//! Source: kubernetes/apiextensions-apiserver:pkg/apis/apiextensions/validation/validation.go
//! `ValidateCustomResourceDefinitionOpenAPISchema`, `specStandardValidatorV3`.

use serde_json::Value as Json;

use crate::api::validation::FieldError;

use super::structural_schema_check::{fields, has, kind};
use super::{COMMON, field_path_in_schema, normalization};

/// Types that a schema can have. Source: as above, `openapiV3Types`.
const TYPES: [&str; 6] = ["array", "boolean", "integer", "number", "object", "string"];
/// What can stand in the `reason` of a rule.
const REASONS: [&str; 4] =
    ["FieldValueDuplicate", "FieldValueForbidden", "FieldValueInvalid", "FieldValueRequired"];
/// Words of JSON Schema that Kubernetes does not take.
const UNKNOWN: [&str; 6] =
    ["$ref", "additionalItems", "definitions", "dependencies", "id", "patternProperties"];

const BLANK: &str = "must be non-empty if specified";
const LINES: &str = "must not contain line breaks";

/// Where a schema stands.
#[derive(Clone, Copy)]
struct Place<'a> {
    is_root: bool,
    /// Within the fields that every object has.
    is_common: bool,
    /// Where no default may stand.
    no_default: Option<&'a str>,
}

/// Everything that is wrong with the words of a schema and of those in it.
pub(super) fn check(schema: &Json, path: &str, errors: &mut Vec<FieldError>) {
    let place = Place { is_root: true, is_common: false, no_default: None };
    node(schema, place, path, errors);
}

fn node(schema: &Json, place: Place<'_>, path: &str, errors: &mut Vec<FieldError>) {
    own(schema, place, path, errors);
    let Place { is_root, is_common, no_default } = place;
    let inner = Place { is_root: false, ..place };
    if let Some(others) = schema.get("additionalProperties") {
        let at = format!("{path}.additionalProperties");
        if *others != Json::Bool(true) && fields(schema).next().is_some() {
            let why = "additionalProperties and properties are mutual exclusive";
            errors.push(FieldError::forbidden(&*at, why));
        }
        let free = "inside additionalProperties applying to object metadata";
        let no_default = if is_common { Some(free) } else { no_default };
        node(others, Place { no_default, ..inner }, &at, errors);
    }
    let is_whole = is_root || normalization::says(schema, "x-kubernetes-embedded-resource");
    for (name, own) in fields(schema) {
        let is_one = is_whole && COMMON.contains(&name.as_str());
        let top = format!("in top-level {name}");
        let no_default = if is_root && is_one { Some(top.as_str()) } else { no_default };
        let inner = Place { is_root: false, is_common: is_common || is_one, no_default };
        node(own, inner, &format!("{path}.properties[{name}]"), errors);
    }
    for word in ["items", "not"] {
        schema.get(word).iter().for_each(|own| node(own, inner, &format!("{path}.{word}"), errors));
    }
    for word in ["allOf", "oneOf", "anyOf"] {
        let all = schema.get(word).and_then(Json::as_array).into_iter().flatten();
        for (number, own) in all.enumerate() {
            node(own, inner, &format!("{path}.{word}[{number}]"), errors);
        }
    }
    lists(schema, path, errors);
    if schema.get("x-kubernetes-list-type").is_some_and(|own| own == "map") {
        keys(schema, path, errors);
    }
    rules(schema, path, errors);
}

/// Words that say something by themselves.
fn own(schema: &Json, place: Place<'_>, path: &str, errors: &mut Vec<FieldError>) {
    let at = |word: &str| format!("{path}.{word}");
    let own = kind(schema);
    if !own.is_empty() && !TYPES.contains(&own) {
        errors.push(FieldError::not_supported(at("type"), own, &TYPES));
    }
    let has_default = schema.get("default").is_some_and(|own| !own.is_null());
    if let Some(inside) = place.no_default.filter(|_| has_default) {
        errors.push(FieldError::forbidden(at("default"), &format!("must not be set {inside}")));
    }
    for word in UNKNOWN.into_iter().filter(|word| has(schema, word)) {
        errors.push(FieldError::forbidden(at(word), &format!("{word} is not supported")));
    }
    if schema.get("items").is_some_and(Json::is_array) {
        let why = "items must be a schema object and not an array";
        errors.push(FieldError::forbidden(at("items"), why));
    }
    if place.is_common && normalization::says(schema, "x-kubernetes-embedded-resource") {
        let why = "must not be used inside of resource meta";
        errors.push(FieldError::forbidden(at("x-kubernetes-embedded-resource"), why));
    }
    if normalization::says(schema, "uniqueItems") {
        let why =
            "uniqueItems cannot be set to true since the runtime complexity becomes quadratic";
        errors.push(FieldError::forbidden(at("uniqueItems"), why));
    }
    let free = "x-kubernetes-preserve-unknown-fields";
    if schema.get(free) == Some(&Json::Bool(false)) {
        errors.push(FieldError::invalid(at(free), "false", "must be true or undefined"));
    }
}

/// `x-kubernetes-map-type` and `x-kubernetes-list-type`.
fn lists(schema: &Json, path: &str, errors: &mut Vec<FieldError>) {
    let at = |word: &str| format!("{path}.{word}");
    for (word, wanted, known) in [
        ("x-kubernetes-map-type", "object", &["atomic", "granular"][..]),
        ("x-kubernetes-list-type", "array", &["atomic", "set", "map"]),
    ] {
        let Some(own) = schema.get(word).and_then(Json::as_str) else { continue };
        let why = format!("must be {wanted} if {word} is specified");
        match kind(schema) {
            "" => errors.push(FieldError::required(at("type"), &why)),
            kind if kind != wanted => {
                errors.push(FieldError::invalid_text(at("type"), kind, &why));
            }
            _ => {}
        }
        if !known.contains(&own) {
            errors.push(FieldError::not_supported(at(word), own, known));
        }
    }
    let list = schema.get("x-kubernetes-list-type").and_then(Json::as_str);
    if has(schema, "x-kubernetes-list-map-keys") && list != Some("map") {
        let why = "must be map if x-kubernetes-list-map-keys is non-empty";
        let at = at("x-kubernetes-list-type");
        errors.push(match list {
            None => FieldError::required(at, why),
            Some(own) => FieldError::invalid_text(at, own, why),
        });
    }
    let items = schema.get("items").filter(|_| matches!(list, Some("set" | "map")));
    let Some(items) = items else { return };
    if normalization::says(items, "nullable") {
        let why =
            format!("cannot be nullable when x-kubernetes-list-type is {}", list.unwrap_or(""));
        errors.push(FieldError::forbidden(at("items.nullable"), &why));
    }
    // Things in a set are compared as a whole.
    let word = match kind(items) {
        "array" => "x-kubernetes-list-type",
        "object" => "x-kubernetes-map-type",
        _ => return,
    };
    let own = items.get(word).and_then(Json::as_str);
    let is_atomic = own == Some("atomic") || own.is_none() && kind(items) == "array";
    if list == Some("set") && !is_atomic {
        let why = "must be atomic as item of a list with x-kubernetes-list-type=set";
        let shown = own.map_or_else(|| "null".to_owned(), |own| format!("{own:?}"));
        errors.push(FieldError::invalid(at(&format!("items.{word}")), shown, why));
    }
}

/// `x-kubernetes-list-map-keys`: fields that tell the items apart, so each item must have them.
fn keys(schema: &Json, path: &str, errors: &mut Vec<FieldError>) {
    let keys = schema.get("x-kubernetes-list-map-keys").and_then(Json::as_array);
    let keys = keys.map(Vec::as_slice).unwrap_or_default();
    let at = format!("{path}.x-kubernetes-list-map-keys");
    if keys.is_empty() {
        let why = "must not be empty if x-kubernetes-list-type is map";
        errors.push(FieldError::required(&*at, why));
    }
    let Some(items) = schema.get("items") else { return };
    if kind(items) != "object" {
        let why = "must be object if parent array's x-kubernetes-list-type is map";
        errors.push(FieldError::invalid_text(format!("{path}.items.type"), kind(items), why));
        return;
    }
    let required = items.get("required").and_then(Json::as_array);
    for (place, key) in keys.iter().enumerate() {
        if keys[..place].contains(key) {
            errors.push(FieldError::invalid_json(
                &*at,
                &keys,
                "must not contain duplicate entries",
            ));
        }
        let name = key.as_str().unwrap_or_default();
        let Some(own) = normalization::field(items, name) else {
            let why = "entries must all be names of item properties";
            errors.push(FieldError::invalid_json(&*at, &keys, why));
            continue;
        };
        let at = |word: &str| format!("{path}.items.properties[{name}].{word}");
        if ["array", "object"].contains(&kind(own)) {
            let why = "must be a scalar type if parent array's x-kubernetes-list-type is map";
            errors.push(FieldError::invalid_text(at("type"), kind(items), why));
        }
        let why = "this property is in x-kubernetes-list-map-keys, so it";
        if own.get("default").is_none() && !required.is_some_and(|own| own.contains(key)) {
            let why = format!("{why} must have a default or be a required property");
            errors.push(FieldError::required(at("default"), &why));
        }
        if normalization::says(own, "nullable") {
            let why = format!("{why} cannot be nullable");
            errors.push(FieldError::forbidden(at("nullable"), &why));
        }
    }
}

/// What stands beside a rule.
fn rules(schema: &Json, path: &str, errors: &mut Vec<FieldError>) {
    let all = schema.get("x-kubernetes-validations").and_then(Json::as_array);
    for (number, own) in all.into_iter().flatten().enumerate() {
        let at = |word: &str| format!("{path}.x-kubernetes-validations[{number}].{word}");
        let text = |word: &str| own.get(word).and_then(Json::as_str).unwrap_or_default();
        let is_blank = |word: &str| !text(word).is_empty() && text(word).trim().is_empty();
        let has_lines = |text: &str| text.trim().contains(['\n', '\r']);
        if text("rule").trim().is_empty() {
            errors.push(FieldError::required(at("rule"), "rule is not specified"));
        } else if is_blank("message") {
            errors.push(FieldError::invalid_text(at("message"), text("message"), BLANK));
        } else if has_lines(text("message")) {
            errors.push(FieldError::invalid_text(at("message"), text("message"), LINES));
        } else if has_lines(text("rule")) && text("message").is_empty() {
            let why = "message must be specified if rule contains line breaks";
            errors.push(FieldError::required(at("message"), why));
        }
        if is_blank("messageExpression") {
            let why = "messageExpression must be non-empty if specified";
            errors.push(FieldError::required(at("messageExpression"), why));
        }
        if let Some(reason) = own.get("reason").and_then(Json::as_str)
            && !REASONS.contains(&reason)
        {
            errors.push(FieldError::not_supported(at("reason"), reason, &REASONS));
        }
        let blamed = text("fieldPath");
        let wrong = [
            (is_blank("fieldPath"), BLANK),
            (blamed.contains(['\n', '\r']), LINES),
            (
                !blamed.is_empty() && field_path_in_schema::follow(schema, blamed, true).is_err(),
                "must be a valid path",
            ),
        ];
        for (_, why) in wrong.into_iter().filter(|(is_wrong, _)| *is_wrong) {
            errors.push(FieldError::invalid_text(at("fieldPath"), blamed, why));
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::api::custom_resources::tests::said_of_field;
    use serde_json::json;

    fn said(field: &Json) -> Vec<String> {
        said_of_field(check, field)
    }

    #[test]
    fn lists_say_how_their_items_are_known() {
        let list = |kind: &str, item: Json| json!({"type": "array", "x-kubernetes-list-type": kind, "items": item});
        for good in [
            list("set", json!({"type": "string"})),
            list("set", json!({"type": "array", "items": {"type": "string"}})),
            list("set", json!({"type": "object", "x-kubernetes-map-type": "atomic"})),
            list("atomic", json!({"type": "object"})),
            json!({"type": "object", "x-kubernetes-map-type": "granular"}),
        ] {
            assert_eq!(said(&good), [""; 0], "{good}");
        }
        let mut map = list(
            "map",
            json!({"type": "object", "required": ["b"], "properties": {
            "b": {"type": "string"}, "c": {"type": "object"}}}),
        );
        for (keys, wanted) in [
            (json!(["b"]), None),
            (json!([]), Some("x-kubernetes-list-map-keys: Required value: must not be empty")),
            (json!(["d"]), Some("entries must all be names of item properties")),
            (json!(["b", "b"]), Some("must not contain duplicate entries")),
            (json!(["c"]), Some("must be a scalar type")),
        ] {
            map["x-kubernetes-list-map-keys"] = keys;
            let found = said(&map);
            assert_eq!(found.is_empty(), wanted.is_none(), "{found:?}");
            assert!(found.join(" ").contains(wanted.unwrap_or("")), "{found:?}");
        }
        for (bad, wanted) in [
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
            let found = said(&bad);
            assert!(found.first().is_some_and(|own| own.contains(wanted)), "{wanted}: {found:?}");
        }
    }

    #[test]
    fn a_rule_says_why_in_one_line_and_where() {
        let rule = |rule: Json| json!({"type": "object", "properties": {"b": {"type": "string"}}, "x-kubernetes-validations": [rule]});
        let good = json!({"rule": "self.b != ''", "message": "no", "reason": "FieldValueInvalid", "fieldPath": ".b"});
        assert_eq!(said(&rule(good.clone())), [""; 0]);
        for (word, value, wanted) in [
            ("rule", " ", "rule: Required value: rule is not specified"),
            ("rule", "true\n&& false", ""),
            ("message", " ", "message: Invalid value: \" \": must be non-empty if specified"),
            ("message", "a\nb", "must not contain line breaks"),
            ("messageExpression", " ", "messageExpression must be non-empty if specified"),
            ("reason", "Whatever", "reason: Unsupported value: \"Whatever\""),
            ("fieldPath", ".c", "fieldPath: Invalid value: \".c\": must be a valid path"),
        ] {
            let mut own = good.clone();
            own[word] = json!(value);
            let found = said(&rule(own)).join(" ");
            assert!(found.contains(wanted) && found.is_empty() == wanted.is_empty(), "{found}");
        }
        let found = said(&rule(json!({"rule": "true\n&& false"})));
        assert!(found[0].contains("message must be specified if rule contains line breaks"));
    }

    #[test]
    fn metadata_has_no_defaults() {
        let schema = json!({"type": "object", "properties": {"metadata": {"type": "object",
            "properties": {"name": {"type": "string", "default": "a"}}}}});
        let mut errors = Vec::new();
        check(&schema, "s", &mut errors);
        let wanted = "s.properties[metadata].properties[name].default: Forbidden: must not be set in top-level metadata";
        assert_eq!(errors.iter().map(ToString::to_string).collect::<Vec<_>>(), [wanted]);
    }
}
