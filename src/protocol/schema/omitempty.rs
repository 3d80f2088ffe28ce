//! Adds and removes empty values as Go's JSON encoder does for the built-in types.

use serde_json::{Map, Value};

use super::builtin_type_table::{Field, Type};

pub(super) fn normalize(shape: &Type, value: &mut Value) {
    match (shape, value) {
        (Type::List(of), Value::Array(items)) => {
            items.iter_mut().for_each(|own| normalize(of, own))
        }
        (Type::Map(of), Value::Object(map)) => map.values_mut().for_each(|own| normalize(of, own)),
        (Type::Either(one, other), value) => {
            normalize(if value.is_object() { one } else { other }, value);
        }
        (Type::Struct(_), Value::Object(map)) => {
            for field in shape.as_struct().into_iter().flat_map(|own| &own.fields) {
                normalize_field(field, map);
            }
        }
        _ => {}
    }
}

fn normalize_field(field: &Field, map: &mut Map<String, Value>) {
    // Without a protobuf number, the Go declaration is unknown.
    let is_declared = !field.numbers.is_empty();
    let is_value = is_declared && !field.is("pointer");
    // `omitempty` has no effect on a Go struct.
    let is_go_struct = matches!(
        field.shape,
        Type::Struct(_) | Type::Time(_) | Type::Quantity | Type::IntOrText | Type::Any
    );
    let is_printed = field.is("always") || (is_value && is_go_struct && !field.is("omitzero"));
    if is_printed && map.get(field.name).is_none_or(Value::is_null) {
        map.insert(field.name.to_owned(), if is_value { zero(&field.shape) } else { Value::Null });
    }
    let Some(value) = map.get_mut(field.name) else { return };
    normalize(&field.shape, value);
    if !is_printed && (value.is_null() || (is_value && is_empty(value))) {
        map.remove(field.name);
    }
}

fn zero(shape: &Type) -> Value {
    match shape {
        Type::Text => "".into(),
        Type::Quantity => "0".into(),
        Type::Bool => false.into(),
        Type::Int32 | Type::Int64 | Type::Number | Type::IntOrText => 0.into(),
        Type::Struct(_) => Map::new().into(),
        Type::Bytes
        | Type::Time(_)
        | Type::Any
        | Type::List(_)
        | Type::Map(_)
        | Type::Either(..) => Value::Null,
    }
}

fn is_empty(value: &Value) -> bool {
    match value {
        Value::Null => true,
        Value::Bool(own) => !own,
        Value::Number(own) => own.as_i64() == Some(0),
        Value::String(own) => own.is_empty(),
        Value::Array(own) => own.is_empty(),
        Value::Object(own) => own.is_empty(),
    }
}
