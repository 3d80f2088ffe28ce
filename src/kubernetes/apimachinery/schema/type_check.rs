//! Checks a value against a built-in type, with the messages of Go's JSON decoder.
//!
//! Simplified: reports the first error in field name order, not in document order.

use prova_api::quantity::{Quantity, QuantityError, QuantityParts};
use serde_json::Value;

use super::builtin_type_table::BuiltinType;
use crate::time;

pub(super) fn check_value_type(shape: &BuiltinType, value: &Value) -> Result<(), String> {
    check_type_at_path(shape, value, "", &mut Vec::new())
}

/// Checks the type of a value. `owner` is the innermost enclosing struct, and `path` lists the fields that
/// lead from the root to the value.
fn check_type_at_path(
    shape: &BuiltinType,
    value: &Value,
    owner: &str,
    path: &mut Vec<&'static str>,
) -> Result<(), String> {
    let is_int32 = || value.as_i64().is_some_and(|number| i32::try_from(number).is_ok());
    match (shape, value) {
        (_, Value::Null)
        | (BuiltinType::Any, _)
        | (BuiltinType::Text | BuiltinType::IntOrText, Value::String(_))
        | (BuiltinType::Bool, Value::Bool(_))
        | (BuiltinType::Number | BuiltinType::Quantity, Value::Number(_)) => Ok(()),
        (BuiltinType::Int32 | BuiltinType::IntOrText, _) if is_int32() => Ok(()),
        (BuiltinType::Int64, _) if value.is_i64() => Ok(()),
        (BuiltinType::Quantity, _) => check_quantity(value.as_str().unwrap_or_default()),
        (BuiltinType::Bytes, Value::String(text)) => check_base64(text),
        (BuiltinType::Time(name), Value::String(text)) => check_time(text, *name != "Time"),
        (BuiltinType::Either(left, right), _) => {
            check_type_at_path(if value.is_object() { left } else { right }, value, owner, path)
        }
        (BuiltinType::List(element), Value::Array(items)) => {
            items.iter().try_for_each(|child| check_type_at_path(element, child, owner, path))
        }
        (BuiltinType::Map(element), Value::Object(map)) => {
            map.values().try_for_each(|child| check_type_at_path(element, child, owner, path))
        }
        (BuiltinType::Struct(_), Value::Object(map)) => map.iter().try_for_each(|(key, child)| {
            let Some(field) = shape.as_struct().and_then(|all| all.field(key)) else {
                return Ok(());
            };
            path.push(field.name);
            check_type_at_path(&field.shape, child, shape.name(), path)?;
            path.pop();
            Ok(())
        }),
        _ => {
            let location = match path.join(".") {
                path if path.is_empty() => "value".to_owned(),
                path => format!("struct field {owner}.{path}"),
            };
            let (found, expected) = (describe_value(shape, value), go_type(shape));
            Err(format!("json: cannot unmarshal {found} into Go {location} of type {expected}"))
        }
    }
}

fn describe_value(shape: &BuiltinType, value: &Value) -> String {
    let is_integer =
        matches!(shape, BuiltinType::Int32 | BuiltinType::Int64 | BuiltinType::IntOrText);
    match value {
        Value::Number(number) if is_integer => return format!("number {number}"),
        Value::Number(_) => "number",
        Value::Null => "null",
        Value::Bool(_) => "bool",
        Value::String(_) => "string",
        Value::Array(_) => "array",
        Value::Object(_) => "object",
    }
    .to_owned()
}

/// Simplified: named Go types such as `v1.Protocol` and `v1.ResourceList` appear as their underlying types.
fn go_type(shape: &BuiltinType) -> String {
    match shape {
        BuiltinType::Text | BuiltinType::Time(_) => "string",
        BuiltinType::Bool => "bool",
        BuiltinType::Int32 | BuiltinType::IntOrText => "int32",
        BuiltinType::Int64 => "int64",
        BuiltinType::Number => "float64",
        BuiltinType::Bytes => "[]uint8",
        BuiltinType::Quantity => "resource.Quantity",
        BuiltinType::Any => "interface {}",
        BuiltinType::Struct(name) => name.split_once('.').map_or(*name, |(_, rest)| rest),
        BuiltinType::Either(left, _) => return go_type(left),
        BuiltinType::List(element) => return format!("[]{}", go_type(element)),
        BuiltinType::Map(element) => return format!("map[string]{}", go_type(element)),
    }
    .to_owned()
}

/// Source: kubernetes/apimachinery:pkg/api/resource/quantity.go `parseQuantityString`.
fn check_quantity(text: &str) -> Result<(), String> {
    let text = text.trim();
    let parts = QuantityParts::split(text).ok().filter(|_| !text.is_empty());
    let suffix = parts.ok_or_else(|| QuantityError.to_string())?.suffix;
    let is_known = text.parse::<Quantity>().is_ok()
        || suffix.strip_prefix(['e', 'E']).is_some_and(|digits| digits.parse::<i64>().is_ok());
    if is_known { Ok(()) } else { Err("unable to parse quantity's suffix".to_owned()) }
}

fn check_base64(text: &str) -> Result<(), String> {
    let fail = |offset: usize| Err(format!("illegal base64 data at input byte {offset}"));
    let (mut count, mut is_padded) = (0, false);
    for (offset, byte) in text.bytes().enumerate().filter(|(_, byte)| !b"\r\n".contains(byte)) {
        let is_digit = byte.is_ascii_alphanumeric() || b"+/".contains(&byte);
        let is_padding = byte == b'=' && count % 4 >= 2;
        if !is_padding && (is_padded || !is_digit) {
            return fail(offset);
        }
        (count, is_padded) = (count + 1, is_padding);
    }
    match count % 4 {
        0 => Ok(()),
        _ if is_padded => fail(text.len()),
        rest => fail(text.len() - rest),
    }
}

fn check_time(text: &str, is_micro: bool) -> Result<(), String> {
    if time::parse(text).is_some() && (!is_micro || time::has_microseconds(text)) {
        return Ok(());
    }
    let micros = if is_micro { ".000000" } else { "" };
    let parts = ["2006", "-", "01", "-", "02", "T", "15", ":", "04", ":", "05", micros];
    let (mut rest, mut failed) = (text, "Z07:00");
    for part in parts {
        let fits = |(a, b): (u8, u8)| a == b || (a.is_ascii_digit() && b.is_ascii_digit());
        match rest.split_at_checked(part.len()) {
            Some((head, after)) if head.bytes().zip(part.bytes()).all(fits) => rest = after,
            _ => {
                failed = part;
                break;
            }
        }
    }
    let layout = parts.concat();
    Err(format!("parsing time {text:?} as \"{layout}Z07:00\": cannot parse {rest:?} as {failed:?}"))
}
