//! Adds and removes empty values as Go's JSON encoder does for the built-in types.

use serde_json::{Map, Value};

use super::builtin_type_table::{BuiltinType, StructField};

pub(super) fn normalize(shape: &BuiltinType, value: &mut Value) {
    match (shape, value) {
        (BuiltinType::List(element), Value::Array(items)) => {
            items.iter_mut().for_each(|child| normalize(element, child))
        }
        (BuiltinType::Map(element), Value::Object(map)) => {
            map.values_mut().for_each(|child| normalize(element, child))
        }
        (BuiltinType::Either(left, right), value) => {
            normalize(if value.is_object() { left } else { right }, value);
        }
        (BuiltinType::Struct(_), Value::Object(map)) => {
            for field in shape.as_struct().into_iter().flat_map(|def| &def.fields) {
                normalize_field(field, map);
            }
        }
        _ => {}
    }
}

/// Whether Go encodes the field even if it has its zero value.
pub(crate) fn is_always_encoded(field: &StructField) -> bool {
    // `omitempty` has no effect on a Go struct.
    let is_go_struct = matches!(
        field.shape,
        BuiltinType::Struct(_)
            | BuiltinType::Time(_)
            | BuiltinType::Quantity
            | BuiltinType::IntOrText
            | BuiltinType::Any
    );
    field.has_marker("always")
        || (is_go_struct && !field.is_pointer() && !field.has_marker("omitzero"))
}

fn normalize_field(field: &StructField, map: &mut Map<String, Value>) {
    let (is_value, is_printed) = (!field.is_pointer(), is_always_encoded(field));
    if is_printed && map.get(field.name).is_none_or(Value::is_null) {
        map.insert(
            field.name.to_owned(),
            if is_value { zero_value(&field.shape) } else { Value::Null },
        );
    }
    let Some(value) = map.get_mut(field.name) else { return };
    normalize(&field.shape, value);
    if !is_printed && (value.is_null() || (is_value && is_empty(value))) {
        map.remove(field.name);
    }
}

fn zero_value(shape: &BuiltinType) -> Value {
    match shape {
        BuiltinType::Text => "".into(),
        BuiltinType::Quantity => "0".into(),
        BuiltinType::Bool => false.into(),
        BuiltinType::Int32 | BuiltinType::Int64 | BuiltinType::Number | BuiltinType::IntOrText => {
            0.into()
        }
        BuiltinType::Struct(_) => Map::new().into(),
        BuiltinType::Bytes
        | BuiltinType::Time(_)
        | BuiltinType::Any
        | BuiltinType::List(_)
        | BuiltinType::Map(_)
        | BuiltinType::Either(..) => Value::Null,
    }
}

pub(crate) fn is_empty(value: &Value) -> bool {
    match value {
        Value::Null => true,
        Value::Bool(flag) => !flag,
        Value::Number(number) => number.as_i64() == Some(0),
        Value::String(text) => text.is_empty(),
        Value::Array(items) => items.is_empty(),
        Value::Object(map) => map.is_empty(),
    }
}
