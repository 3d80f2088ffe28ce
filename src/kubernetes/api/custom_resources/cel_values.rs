//! Converts an object to CEL values: escapes field names that are not CEL identifiers, and turns
//! formatted strings into timestamps.
//!
//! Source: kubernetes/apiserver:pkg/cel/common/valuesunstructured.go, pkg/cel/escaping.go.

use std::sync::Arc;

use serde_json::Value as Json;

use crate::api::cel::{ListSemantics, MapKey, RESERVED, Value, parse_formatted_string};

use super::normalization::{additional_properties, property_schema};

/// Escapes a field name for CEL: `foo-bar` becomes `foo__dash__bar`.
pub(super) fn escape_field_name(name: &str) -> String {
    if RESERVED.contains(&name) {
        return format!("__{name}__");
    }
    let escaped = name.replace("__", "__underscores__");
    escaped.replace('.', "__dot__").replace('-', "__dash__").replace('/', "__slash__")
}

fn list_semantics(schema: Option<&Json>) -> ListSemantics {
    let keyword = |name: &str| schema.and_then(|schema| schema.get(name));
    match keyword("x-kubernetes-list-type").and_then(Json::as_str) {
        Some("set") => ListSemantics::Set,
        Some("map") => {
            let keys = keyword("x-kubernetes-list-map-keys").and_then(Json::as_array);
            let keys = keys.into_iter().flatten().filter_map(Json::as_str);
            ListSemantics::Keyed(
                keys.map(|name| MapKey::Text(escape_field_name(name).into())).collect(),
            )
        }
        _ => ListSemantics::Listed,
    }
}

/// Converts JSON to a CEL value, guided by the schema if there is one.
pub(super) fn to_cel_value(json: &Json, schema: Option<&Json>) -> Value {
    let keyword = |name: &str| schema.and_then(|schema| schema.get(name)).and_then(Json::as_str);
    match json {
        Json::Object(fields) => {
            let pair = |(name, inner): (&String, &Json)| {
                let property = schema.and_then(|schema| property_schema(schema, name));
                // A field that is `null` counts as absent.
                if property.is_some() && inner.is_null() {
                    return None;
                }
                let name = if property.is_some() { escape_field_name(name) } else { name.clone() };
                let child = property.or_else(|| additional_properties(schema?));
                Some((MapKey::Text(name.as_str().into()), to_cel_value(inner, child)))
            };
            Value::Map(Arc::new(fields.iter().filter_map(pair).collect()))
        }
        Json::Array(items) => {
            let item_schema = schema.and_then(|schema| schema.get("items"));
            Value::ordered(
                items.iter().map(|item| to_cel_value(item, item_schema)).collect(),
                list_semantics(schema),
            )
        }
        Json::String(text) => match keyword("format") {
            Some(format) if keyword("type") == Some("string") => {
                parse_formatted_string(text, format)
            }
            _ => Value::from(json),
        },
        // `1.0` may be written as `1`.
        Json::Number(number) if keyword("type") == Some("number") => {
            Value::Double(number.as_f64().unwrap_or_default())
        }
        Json::Null | Json::Bool(_) | Json::Number(_) => Value::from(json),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn schema_determines_value_conversion() {
        let schema = serde_json::json!({"properties": {
            "key": {"type": "string", "format": "byte"},
            "none": {"type": "string", "nullable": true},
            "set": {"type": "array", "x-kubernetes-list-type": "set"}}});
        let convert = |json: Json| to_cel_value(&json, Some(&schema));
        let found = convert(serde_json::json!({"key": "aGkh", "none": null}));
        assert_eq!(found.to_string(), "{key: hi!}");
        let Value::Map(fields) = &found else { panic!("{found}") };
        assert!(matches!(fields.get(&MapKey::Text("key".into())), Some(Value::Bytes(_))));
        let (first, second) =
            (serde_json::json!({"set": [1, 2]}), serde_json::json!({"set": [2, 1]}));
        assert_eq!(convert(first), convert(second));
    }

    #[test]
    fn reserved_words_are_escaped() {
        for (name, expected) in
            [("while", "__while__"), ("void", "__void__"), ("var", "__var__"), ("vars", "vars")]
        {
            assert_eq!(escape_field_name(name), expected);
        }
    }
}
