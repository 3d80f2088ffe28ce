//! Converts an object to CEL values: escapes field names that are not CEL identifiers, and turns
//! formatted strings into timestamps.
//!
//! Source: kubernetes/apiserver:pkg/cel/common/valuesunstructured.go, pkg/cel/escaping.go.

use std::sync::Arc;

use serde_json::Value as Json;

use crate::api::cel::{Key, Order, RESERVED, Value, with_format};

use super::normalization::{field, others};

/// A field's name in expressions: `foo-bar` is `foo__dash__bar`.
pub(super) fn escaped(name: &str) -> String {
    if RESERVED.contains(&name) {
        return format!("__{name}__");
    }
    let plain = name.replace("__", "__underscores__");
    plain.replace('.', "__dot__").replace('-', "__dash__").replace('/', "__slash__")
}

/// What tells the items of a list apart.
fn order(schema: Option<&Json>) -> Order {
    let says = |word: &str| schema.and_then(|own| own.get(word));
    match says("x-kubernetes-list-type").and_then(Json::as_str) {
        Some("set") => Order::Set,
        Some("map") => {
            let keys = says("x-kubernetes-list-map-keys").and_then(Json::as_array);
            let keys = keys.into_iter().flatten().filter_map(Json::as_str);
            Order::Keyed(keys.map(|name| Key::Text(escaped(name).into())).collect())
        }
        _ => Order::Listed,
    }
}

/// A value with its schema, if it has one.
pub(super) fn value(json: &Json, schema: Option<&Json>) -> Value {
    let says = |word: &str| schema.and_then(|own| own.get(word)).and_then(Json::as_str);
    match json {
        Json::Object(fields) => {
            let pair = |(name, inner): (&String, &Json)| {
                let known = schema.and_then(|own| field(own, name));
                // A field that is `null` counts as absent.
                if known.is_some() && inner.is_null() {
                    return None;
                }
                let name = if known.is_some() { escaped(name) } else { name.clone() };
                let own = known.or_else(|| others(schema?));
                Some((Key::Text(name.as_str().into()), value(inner, own)))
            };
            Value::Map(Arc::new(fields.iter().filter_map(pair).collect()))
        }
        Json::Array(items) => {
            let own = schema.and_then(|own| own.get("items"));
            Value::ordered(items.iter().map(|item| value(item, own)).collect(), order(schema))
        }
        Json::String(text) => match says("format") {
            Some(format) if says("type") == Some("string") => with_format(text, format),
            _ => Value::from(json),
        },
        // `1.0` may be written as `1`.
        Json::Number(number) if says("type") == Some("number") => {
            Value::Double(number.as_f64().unwrap_or_default())
        }
        Json::Null | Json::Bool(_) | Json::Number(_) => Value::from(json),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_schema_says_what_a_value_is() {
        let schema = serde_json::json!({"properties": {
            "key": {"type": "string", "format": "byte"},
            "none": {"type": "string", "nullable": true},
            "set": {"type": "array", "x-kubernetes-list-type": "set"}}});
        let seen = |json: Json| value(&json, Some(&schema));
        let found = seen(serde_json::json!({"key": "aGkh", "none": null}));
        assert_eq!(found.to_string(), "{key: hi!}");
        let Value::Map(fields) = &found else { panic!("{found}") };
        assert!(matches!(fields.get(&Key::Text("key".into())), Some(Value::Bytes(_))));
        let (one, other) = (serde_json::json!({"set": [1, 2]}), serde_json::json!({"set": [2, 1]}));
        assert_eq!(seen(one), seen(other));
    }

    #[test]
    fn a_name_that_means_something_in_cel_is_escaped() {
        for (name, wanted) in
            [("while", "__while__"), ("void", "__void__"), ("var", "__var__"), ("vars", "vars")]
        {
            assert_eq!(escaped(name), wanted);
        }
    }
}
