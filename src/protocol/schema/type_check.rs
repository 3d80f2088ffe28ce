//! Checks a value against a built-in type, with the messages of Go's JSON decoder.
//!
//! Simplified: of several errors the first by field name is reported, not the first in the text.

use prova_api::quantity::{Quantity, QuantityError, QuantityParts};
use serde_json::Value;

use super::builtin_type_table::Type;
use crate::time;

pub(super) fn check(shape: &Type, value: &Value) -> Result<(), String> {
    visit(shape, value, "", &mut Vec::new())
}

/// `owner` is the innermost struct, and `path` has the fields from the root.
fn visit(
    shape: &Type,
    value: &Value,
    owner: &str,
    path: &mut Vec<&'static str>,
) -> Result<(), String> {
    let is_int32 = || value.as_i64().is_some_and(|own| i32::try_from(own).is_ok());
    match (shape, value) {
        (_, Value::Null)
        | (Type::Any, _)
        | (Type::Text | Type::IntOrText, Value::String(_))
        | (Type::Bool, Value::Bool(_))
        | (Type::Number | Type::Quantity, Value::Number(_)) => Ok(()),
        (Type::Int32 | Type::IntOrText, _) if is_int32() => Ok(()),
        (Type::Int64, _) if value.is_i64() => Ok(()),
        (Type::Quantity, _) => check_quantity(value.as_str().unwrap_or_default()),
        (Type::Bytes, Value::String(text)) => check_base64(text),
        (Type::Time(name), Value::String(text)) => check_time(text, *name != "Time"),
        (Type::Either(one, other), _) => {
            visit(if value.is_object() { one } else { other }, value, owner, path)
        }
        (Type::List(of), Value::Array(items)) => {
            items.iter().try_for_each(|own| visit(of, own, owner, path))
        }
        (Type::Map(of), Value::Object(map)) => {
            map.values().try_for_each(|own| visit(of, own, owner, path))
        }
        (Type::Struct(_), Value::Object(map)) => map.iter().try_for_each(|(key, own)| {
            let Some(field) = shape.as_struct().and_then(|all| all.field(key)) else {
                return Ok(());
            };
            path.push(field.name);
            visit(&field.shape, own, shape.name(), path)?;
            path.pop();
            Ok(())
        }),
        _ => {
            let place = match path.join(".") {
                path if path.is_empty() => "value".to_owned(),
                path => format!("struct field {owner}.{path}"),
            };
            let (found, wanted) = (describe(shape, value), go_type(shape));
            Err(format!("json: cannot unmarshal {found} into Go {place} of type {wanted}"))
        }
    }
}

fn describe(shape: &Type, value: &Value) -> String {
    let is_integer = matches!(shape, Type::Int32 | Type::Int64 | Type::IntOrText);
    match value {
        Value::Number(own) if is_integer => return format!("number {own}"),
        Value::Number(_) => "number",
        Value::Null => "null",
        Value::Bool(_) => "bool",
        Value::String(_) => "string",
        Value::Array(_) => "array",
        Value::Object(_) => "object",
    }
    .to_owned()
}

/// Simplified: named Go types such as `v1.Protocol` and `v1.ResourceList` appear as what they wrap.
fn go_type(shape: &Type) -> String {
    match shape {
        Type::Text | Type::Time(_) => "string",
        Type::Bool => "bool",
        Type::Int32 | Type::IntOrText => "int32",
        Type::Int64 => "int64",
        Type::Number => "float64",
        Type::Bytes => "[]uint8",
        Type::Quantity => "resource.Quantity",
        Type::Any => "interface {}",
        Type::Struct(name) => name.split_once('.').map_or(*name, |(_, rest)| rest),
        Type::Either(one, _) => return go_type(one),
        Type::List(of) => return format!("[]{}", go_type(of)),
        Type::Map(of) => return format!("map[string]{}", go_type(of)),
    }
    .to_owned()
}

/// Source: kubernetes/apimachinery:pkg/api/resource/quantity.go `parseQuantityString`.
fn check_quantity(text: &str) -> Result<(), String> {
    let text = text.trim();
    let parts = QuantityParts::split(text).ok().filter(|_| !text.is_empty());
    let suffix = parts.ok_or_else(|| QuantityError.to_string())?.suffix;
    let is_known = text.parse::<Quantity>().is_ok()
        || suffix.strip_prefix(['e', 'E']).is_some_and(|own| own.parse::<i64>().is_ok());
    if is_known { Ok(()) } else { Err("unable to parse quantity's suffix".to_owned()) }
}

fn check_base64(text: &str) -> Result<(), String> {
    let fail = |at: usize| Err(format!("illegal base64 data at input byte {at}"));
    let (mut count, mut is_padded) = (0, false);
    for (at, byte) in text.bytes().enumerate().filter(|(_, byte)| !b"\r\n".contains(byte)) {
        let is_digit = byte.is_ascii_alphanumeric() || b"+/".contains(&byte);
        let is_padding = byte == b'=' && count % 4 >= 2;
        if !is_padding && (is_padded || !is_digit) {
            return fail(at);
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
    let fraction = text.split_once(['.', ',']).map_or("", |(_, fraction)| fraction);
    let has_micros = fraction.bytes().take_while(u8::is_ascii_digit).count() == 6;
    if time::parse(text).is_some() && (has_micros || !is_micro) {
        return Ok(());
    }
    let micros = if is_micro { ".000000" } else { "" };
    let parts = ["2006", "-", "01", "-", "02", "T", "15", ":", "04", ":", "05", micros];
    let (mut rest, mut failed) = (text, "Z07:00");
    for part in parts {
        let fits = |(a, b): (u8, u8)| a == b || (a.is_ascii_digit() && b.is_ascii_digit());
        match rest.split_at_checked(part.len()) {
            Some((own, after)) if own.bytes().zip(part.bytes()).all(fits) => rest = after,
            _ => {
                failed = part;
                break;
            }
        }
    }
    let layout = parts.concat();
    Err(format!("parsing time {text:?} as \"{layout}Z07:00\": cannot parse {rest:?} as {failed:?}"))
}
