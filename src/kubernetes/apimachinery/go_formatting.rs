//! Go-compatible value formatting, for output and messages that must match Kubernetes.

use serde_json::{Number, Value};

/// Compact JSON as `encoding/json` writes it, with HTML characters escaped.
pub fn to_json(value: &Value) -> String {
    let mut text = String::new();
    for ch in value.to_string().chars() {
        match ch {
            '<' | '>' | '&' | '\u{2028}' | '\u{2029}' => {
                text.push_str(&format!("\\u{:04x}", u32::from(ch)));
            }
            _ => text.push(ch),
        }
    }
    text
}

/// Quotes a string like Go's `%q`.
pub fn quote(text: &str) -> String {
    let mut quoted = String::from('"');
    for c in text.chars() {
        match c {
            '"' | '\\' => quoted.extend(['\\', c]),
            '\n' => quoted.push_str("\\n"),
            '\t' => quoted.push_str("\\t"),
            '\r' => quoted.push_str("\\r"),
            _ if c.is_ascii_control() => quoted.push_str(&format!("\\x{:02x}", u32::from(c))),
            _ => quoted.push(c),
        }
    }
    quoted + "\""
}

/// Formats a value like Go's `%v`.
pub fn format_value(value: &Value) -> String {
    match value {
        Value::Null => "<nil>".to_owned(),
        Value::Bool(flag) => flag.to_string(),
        Value::Number(num) => format_number(num),
        Value::String(text) => text.clone(),
        Value::Array(items) => format_list(items),
        Value::Object(map) => {
            let entries: Vec<_> =
                map.iter().map(|(key, value)| format!("{key}:{}", format_value(value))).collect();
            format!("map[{}]", entries.join(" "))
        }
    }
}

/// Formats a slice like Go's `%v`.
pub(crate) fn format_list(items: &[Value]) -> String {
    format!("[{}]", items.iter().map(format_value).collect::<Vec<_>>().join(" "))
}

/// Formats a number as after a Go JSON round trip, which turns an integral float into an integer.
pub(crate) fn format_number(number: &Number) -> String {
    let float = number.as_f64().filter(|_| number.is_f64());
    let Some(float) = float else { return number.to_string() };
    let scientific = format!("{float:e}");
    let (digits, exponent) = scientific.split_once('e').unwrap_or_default();
    let exponent: i32 = exponent.parse().unwrap_or_default();
    if (-4..6).contains(&exponent) || (float.fract() == 0.0 && float.abs() < 9.2e18) {
        return float.to_string();
    }
    format!("{digits}e{exponent:+03}")
}

/// The Go type name (`%T`) of a decoded JSON value.
pub(crate) fn type_name(value: &Value) -> &'static str {
    match value {
        Value::Null => "<nil>",
        Value::Bool(_) => "bool",
        Value::Number(num) if num.is_f64() => "float64",
        Value::Number(_) => "int64",
        Value::String(_) => "string",
        Value::Array(_) => "[]interface {}",
        Value::Object(_) => "map[string]interface {}",
    }
}
