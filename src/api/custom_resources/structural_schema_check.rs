//! Checks that a schema is structural, which pruning and defaulting require.
//!
//! Simplified: what stands in `anyOf` and its like is not looked up among the fields of the whole object.
//! Source: kubernetes/apiextensions-apiserver:pkg/apiserver/schema/validation.go.

use serde_json::{Value as Json, json};

use crate::api::cel::{is_beyond, pattern};
use crate::api::validation::FieldError;

use super::normalization::says;

/// Where a schema stands.
#[derive(Clone, Copy, PartialEq)]
enum Level {
    Root,
    Item,
    Field,
}

/// Words that only the schema of a value itself may have, not the conditions in `anyOf` and its like.
const NOT_NESTED: [(&str, &str); 12] = [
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

/// Everything that is missing in a schema, or stands in the wrong place, in order.
pub(super) fn check(schema: &Json, path: &str) -> Vec<FieldError> {
    let mut errors = Vec::new();
    node(schema, Level::Root, path, &mut errors);
    errors.sort_by_cached_key(ToString::to_string);
    errors
}

/// Whether a word says anything: `false` and an empty text are as good as nothing.
pub(super) fn has(schema: &Json, word: &str) -> bool {
    match schema.get(word) {
        None | Some(Json::Null | Json::Bool(false)) => false,
        Some(Json::String(text)) => !text.is_empty(),
        Some(Json::Array(items)) => !items.is_empty(),
        Some(Json::Object(_) | Json::Number(_) | Json::Bool(true)) => true,
    }
}

pub(super) fn kind(schema: &Json) -> &str {
    schema.get("type").and_then(Json::as_str).unwrap_or_default()
}

pub(super) fn fields(schema: &Json) -> impl Iterator<Item = (&String, &Json)> {
    schema.get("properties").and_then(Json::as_object).into_iter().flatten()
}

fn node(schema: &Json, level: Level, path: &str, errors: &mut Vec<FieldError>) {
    if let Some(items) = schema.get("items") {
        node(items, Level::Item, &format!("{path}.items"), errors);
    } else if kind(schema) == "array" {
        errors.push(FieldError::required(format!("{path}.items"), "must be specified"));
    }
    for (name, own) in fields(schema) {
        node(own, Level::Field, &format!("{path}.properties[{name}]"), errors);
    }
    if let Some(others) = schema.get("additionalProperties") {
        let path = format!("{path}.additionalProperties");
        if others.is_object() {
            node(others, Level::Field, &path, errors);
        }
        if level == Level::Root {
            errors.push(FieldError::forbidden(path, "must not be used at the root"));
        }
    }
    check_type(schema, level, path, errors);
    if level == Level::Root || says(schema, "x-kubernetes-embedded-resource") {
        check_common(schema, level, path, errors);
    }
    check_conditions(schema, names_either(schema), path, errors);
}

fn check_type(schema: &Json, level: Level, path: &str, errors: &mut Vec<FieldError>) {
    let own = kind(schema);
    let at = |word: &str| format!("{path}.{word}");
    let is_either = says(schema, "x-kubernetes-int-or-string");
    let is_free = says(schema, "x-kubernetes-preserve-unknown-fields");
    if says(schema, "x-kubernetes-embedded-resource") {
        let why = "must be object if x-kubernetes-embedded-resource is true";
        if own.is_empty() {
            errors.push(FieldError::required(at("type"), why));
        } else if own != "object" {
            errors.push(FieldError::invalid_text(at("type"), own, why));
        }
        if !is_free && fields(schema).next().is_none() {
            let why = "must not be empty if x-kubernetes-embedded-resource is true without x-kubernetes-preserve-unknown-fields";
            errors.push(FieldError::required(at("properties"), why));
        }
    } else if own.is_empty() && !is_either && !is_free {
        let why = match level {
            Level::Root => "must not be empty at the root",
            Level::Item => "must not be empty for specified array items",
            Level::Field => "must not be empty for specified object fields",
        };
        errors.push(FieldError::required(at("type"), why));
    }
    if level == Level::Root && !["", "object"].contains(&own) {
        errors.push(FieldError::invalid_text(at("type"), own, "must be object at the root"));
    }
    if is_either && is_free {
        let why = "must be false if x-kubernetes-int-or-string is true";
        let at = at("x-kubernetes-preserve-unknown-fields");
        errors.push(FieldError::invalid(at, "true", why));
    }
}

/// What a schema says of the fields that every object has.
fn check_common(schema: &Json, level: Level, path: &str, errors: &mut Vec<FieldError>) {
    for (name, wanted) in [("apiVersion", "string"), ("kind", "string"), ("metadata", "object")] {
        let Some(own) = schema.pointer(&format!("/properties/{name}")) else { continue };
        if kind(own) != wanted {
            let at = format!("{path}.properties[{name}].type");
            errors.push(FieldError::invalid_text(at, kind(own), &format!("must be {wanted}")));
        }
    }
    let metadata = schema.pointer("/properties/metadata").filter(|_| level == Level::Root);
    let Some(metadata) = metadata else { return };
    let is_more = |word: &String| match word.as_str() {
        "type" | "default" => false,
        "properties" => {
            fields(metadata).any(|(name, _)| !["name", "generateName"].contains(&name.as_str()))
        }
        word => has(metadata, word),
    };
    if metadata.as_object().is_some_and(|own| own.keys().any(is_more)) {
        let why = "must not specify anything other than name and generateName, but metadata is implicitly specified";
        errors.push(FieldError::forbidden(format!("{path}.properties[metadata]"), why));
    }
}

/// Whether `anyOf` says that a value is a number or a text, which may be said so.
fn names_either(schema: &Json) -> bool {
    schema.get("anyOf") == Some(&json!([{"type": "integer"}, {"type": "string"}]))
}

/// Looks at the pattern and at the conditions in `anyOf` and its like; `is_either`: `anyOf` may name types.
fn check_conditions(schema: &Json, is_either: bool, path: &str, errors: &mut Vec<FieldError>) {
    for word in
        ["anyOf", "allOf", "oneOf"].into_iter().filter(|word| !is_either || *word != "anyOf")
    {
        let all = schema.get(word).and_then(Json::as_array).into_iter().flatten();
        for (place, own) in all.enumerate() {
            // The first of all may say again that a value is a number or a text.
            let may_choose = word == "allOf" && place == 0 && names_either(own);
            nested(own, may_choose, &format!("{path}.{word}[{place}]"), errors);
        }
    }
    if let Some(own) = schema.get("not") {
        nested(own, false, &format!("{path}.not"), errors);
    }
    let text = schema.get("pattern").and_then(Json::as_str).unwrap_or_default();
    if let Some(why) = pattern(text).err().filter(|why| !is_beyond(why)) {
        let why = format!("must be a valid regular expression, but isn't: {why}");
        errors.push(FieldError::invalid_text(format!("{path}.pattern"), text, &why));
    }
}

fn nested(schema: &Json, is_either: bool, path: &str, errors: &mut Vec<FieldError>) {
    check_conditions(schema, is_either, path, errors);
    if let Some(items) = schema.get("items") {
        nested(items, false, &format!("{path}.items"), errors);
    }
    for (name, own) in fields(schema) {
        let path = format!("{path}.properties[{name}]");
        nested(own, false, &path, errors);
        if name == "metadata" {
            errors.push(FieldError::forbidden(path, "must not be specified in a nested context"));
        }
    }
    for (word, why) in NOT_NESTED.iter().filter(|(word, _)| has(schema, word)) {
        errors.push(FieldError::forbidden(format!("{path}.{word}"), why));
    }
    if has(schema, "additionalProperties") {
        let at = format!("{path}.additionalProperties");
        errors.push(FieldError::forbidden(at, "must be undefined to be structural"));
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn said(schema: &Json) -> Vec<String> {
        check(schema, "s").iter().map(ToString::to_string).collect()
    }

    /// What is said of one field.
    fn of_field(field: Json) -> Vec<String> {
        said(&json!({"type": "object", "properties": {"a": field}}))
    }

    #[test]
    fn each_field_says_what_it_is() {
        let why = "Required value: must not be empty for specified object fields";
        assert_eq!(of_field(json!({"minimum": 1})), [format!("s.properties[a].type: {why}")]);
        let why = "Required value: must not be empty for specified array items";
        let field = json!({"type": "array", "items": {"minLength": 1}});
        assert_eq!(of_field(field), [format!("s.properties[a].items.type: {why}")]);
        let found = of_field(json!({"type": "array"}));
        assert_eq!(found, ["s.properties[a].items: Required value: must be specified"]);
        assert_eq!(said(&json!({})), ["s.type: Required value: must not be empty at the root"]);
        let found = said(&json!({"type": "string"}));
        assert_eq!(found, ["s.type: Invalid value: \"string\": must be object at the root"]);
        let found = of_field(json!({"type": "string", "pattern": "(a"}));
        assert!(found[0].contains("must be a valid regular expression, but isn't"), "{found:?}");
    }

    #[test]
    fn conditions_only_narrow_down() {
        let either = json!([{"type": "integer"}, {"type": "string"}]);
        for good in [
            json!({"x-kubernetes-int-or-string": true}),
            json!({"x-kubernetes-int-or-string": true, "anyOf": either, "pattern": "^[0-9]+%?$"}),
            json!({"x-kubernetes-int-or-string": true, "allOf": [{"anyOf": either}]}),
            json!({"x-kubernetes-preserve-unknown-fields": true}),
            json!({"type": "object", "additionalProperties": {"type": "string"}}),
            json!({"type": "object", "oneOf": [{"required": ["b"]}, {"required": ["c"]}]}),
        ] {
            assert_eq!(of_field(good), [""; 0]);
        }
        let found = of_field(json!({"type": "string", "oneOf": [{"type": "string"}]}));
        let why = "Forbidden: must be empty to be structural";
        assert_eq!(found, [format!("s.properties[a].oneOf[0].type: {why}")]);
    }

    #[test]
    fn metadata_is_known_without_a_schema() {
        let schema =
            |metadata: Json| json!({"type": "object", "properties": {"metadata": metadata}});
        let name =
            json!({"type": "object", "properties": {"name": {"type": "string", "maxLength": 9}}});
        assert_eq!(said(&schema(name)), [""; 0]);
        let labels = json!({"type": "object", "properties": {"labels": {"type": "object"}}});
        assert!(said(&schema(labels))[0].starts_with("s.properties[metadata]: Forbidden"));
    }
}
