//! CEL's type conversion functions, such as `int('7')`.
//!
//! Source: google/cel-go:common/stdlib/standard.go (which types each takes), common/types.

use super::evaluate::{Outcome, no_overload};
use super::numbers;
use super::opaque_values::Special;
use super::value::Value;

/// Makes a value of another type of it.
///
/// Errors: it is none that can become one, or not this one.
pub(super) fn convert(to: &str, own: &Value) -> Outcome {
    let takes = match to {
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
    if !takes.contains(&own.type_name()) {
        return no_overload();
    }
    match to {
        "string" => string(own),
        "bytes" => Ok(own
            .as_text()
            .map_or_else(|| own.clone(), |text| Value::Bytes(text.as_bytes().into()))),
        _ => match own.as_text() {
            Some(text) => read(to, text)
                .ok_or_else(|| format!("type conversion error from 'string' to '{to}'")),
            None => number(to, own),
        },
    }
}

fn string(own: &Value) -> Outcome {
    if let Value::Double(own) = own {
        return Ok(Value::text(&numbers::shortest(*own)));
    }
    let Value::Bytes(bytes) = own else { return Ok(Value::text(&own.to_string())) };
    match std::str::from_utf8(bytes) {
        Ok(text) => Ok(Value::text(text)),
        Err(_) => Err("invalid UTF-8 in bytes, cannot convert to string".to_owned()),
    }
}

/// What a text means.
fn read(to: &str, text: &str) -> Option<Value> {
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

/// Another number of one; a moment in seconds, a duration in nanoseconds.
fn number(to: &str, own: &Value) -> Outcome {
    if let Value::Special(own) = own {
        let found = if let Special::Timestamp(nanos, _) = **own {
            nanos.div_euclid(1_000_000_000)
        } else if let Special::Duration(nanos) = **own {
            nanos
        } else {
            return no_overload();
        };
        return i64::try_from(found).map(Value::Int).map_err(|_| "integer overflow".to_owned());
    }
    match to {
        "double" => numbers::double(own).map(Value::Double).map_or_else(no_overload, Ok),
        "uint" => {
            let found = numbers::truncated(own).and_then(|own| u64::try_from(own).ok());
            found.map(Value::Uint).ok_or_else(|| "unsigned integer overflow".to_owned())
        }
        "int" => {
            let found = numbers::truncated(own).and_then(|own| i64::try_from(own).ok());
            found.map(Value::Int).ok_or_else(|| "integer overflow".to_owned())
        }
        _ => Ok(own.clone()),
    }
}
