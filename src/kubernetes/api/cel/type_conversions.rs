//! CEL's type conversion functions, such as `int('7')`.
//!
//! Source: google/cel-go:common/stdlib/standard.go (which types each takes), common/types.

use super::evaluate::{EvalResult, no_overload_error};
use super::numbers;
use super::opaque_values::OpaqueValue;
use super::value::Value;

/// Converts a value to the type named `to`.
///
/// Errors: the type has no such conversion, or the value is invalid or out of range.
pub(super) fn convert(to: &str, value: &Value) -> EvalResult {
    let accepted = match to {
        "bool" => &["bool", "string"][..],
        "bytes" => &["bytes", "string"],
        "double" | "uint" => &["double", "int", "string", "uint"],
        "int" => &[
            "double",
            "google.protobuf.Duration",
            "google.protobuf.Timestamp",
            "int",
            "string",
            "uint",
        ],
        _ => &[
            "bool",
            "bytes",
            "double",
            "google.protobuf.Duration",
            "google.protobuf.Timestamp",
            "int",
            "net.CIDR",
            "net.IP",
            "string",
            "uint",
        ],
    };
    if !accepted.contains(&value.type_name()) {
        return no_overload_error();
    }
    match to {
        "string" => convert_to_string(value),
        "bytes" => Ok(value
            .as_text()
            .map_or_else(|| value.clone(), |text| Value::Bytes(text.as_bytes().into()))),
        _ => match value.as_text() {
            Some(text) => convert_from_string(to, text)
                .ok_or_else(|| format!("type conversion error from 'string' to '{to}'")),
            None => convert_number(to, value),
        },
    }
}

fn convert_to_string(value: &Value) -> EvalResult {
    if let Value::Double(value) = value {
        return Ok(Value::text(&numbers::format_double(*value)));
    }
    let Value::Bytes(bytes) = value else { return Ok(Value::text(&value.to_string())) };
    match std::str::from_utf8(bytes) {
        Ok(text) => Ok(Value::text(text)),
        Err(_) => Err("invalid UTF-8 in bytes, cannot convert to string".to_owned()),
    }
}

fn convert_from_string(to: &str, text: &str) -> Option<Value> {
    match to {
        "bool" => match text {
            "true" | "True" | "TRUE" | "t" | "T" | "1" => Some(Value::Bool(true)),
            "false" | "False" | "FALSE" | "f" | "F" | "0" => Some(Value::Bool(false)),
            _ => None,
        },
        "double" => text.parse().ok().map(Value::Double),
        "uint" if text.starts_with('+') => None,
        "uint" => text.parse().ok().map(Value::Uint),
        _ => text.parse().ok().map(Value::Int),
    }
}

/// Converts a value to a numeric type. Timestamps are converted to seconds, and durations to nanoseconds.
fn convert_number(to: &str, value: &Value) -> EvalResult {
    if let Value::Special(value) = value {
        let number = if let OpaqueValue::Timestamp(nanos, _) = **value {
            nanos.div_euclid(1_000_000_000)
        } else if let OpaqueValue::Duration(nanos) = **value {
            nanos
        } else {
            return no_overload_error();
        };
        return i64::try_from(number).map(Value::Int).map_err(|_| "integer overflow".to_owned());
    }
    match to {
        "double" => numbers::to_double(value).map(Value::Double).map_or_else(no_overload_error, Ok),
        "uint" => {
            let number =
                numbers::truncate_to_integer(value).and_then(|value| u64::try_from(value).ok());
            number.map(Value::Uint).ok_or_else(|| "unsigned integer overflow".to_owned())
        }
        "int" => {
            let number =
                numbers::truncate_to_integer(value).and_then(|value| i64::try_from(value).ok());
            number.map(Value::Int).ok_or_else(|| "integer overflow".to_owned())
        }
        _ => Ok(value.clone()),
    }
}
