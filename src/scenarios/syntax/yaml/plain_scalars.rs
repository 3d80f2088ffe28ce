//! Resolves plain (unquoted) YAML scalars as Kubernetes does.
//!
//! `kubectl` and the API server use a YAML 1.1 parser, so `yes` is a boolean and `0644` is octal. Any other
//! interpretation would hide these classic mistakes.
//!
//! Source: kubernetes-sigs/yaml:goyaml.v2/resolve.go

use std::borrow::Cow;

use crate::syntax_tree::Value;

/// Returns the value of an unquoted scalar, or `None` for a number that JSON cannot represent.
pub(super) fn resolve_plain_scalar(text: &str) -> Option<Value> {
    Some(match text {
        "" | "~" | "null" | "Null" | "NULL" => Value::Null,
        "true" | "True" | "TRUE" | "yes" | "Yes" | "YES" | "on" | "On" | "ON" | "y" | "Y" => {
            Value::Bool(true)
        }
        "false" | "False" | "FALSE" | "no" | "No" | "NO" | "off" | "Off" | "OFF" | "n" | "N" => {
            Value::Bool(false)
        }
        ".nan" | ".NaN" | ".NAN" | ".inf" | ".Inf" | ".INF" | "+.inf" | "+.Inf" | "+.INF"
        | "-.inf" | "-.Inf" | "-.INF" => return None,
        _ => parse_number(text).unwrap_or_else(|| Value::Str(text.to_owned())),
    })
}

/// Converts a value to a JSON object key. Returns `None` for lists, mappings and null.
///
/// Source: kubernetes-sigs/yaml:yaml.go `convertToJSONableObject`.
pub(super) fn to_json_key(value: &Value) -> Option<String> {
    match value {
        Value::Str(text) => Some(text.clone()),
        Value::Bool(flag) => Some(flag.to_string()),
        Value::Int(number) => Some(number.to_string()),
        Value::Float(number) => format_float_key(*number),
        Value::Null
        | Value::Seq(_)
        | Value::Map(_)
        | Value::Word(_)
        | Value::Tuple(..)
        | Value::Fields(..) => None,
    }
}

/// Formats like Go's `g` format with 32-bit precision.
fn format_float_key(number: f64) -> Option<String> {
    let short: f32 = number.to_string().parse().ok()?;
    let scientific = format!("{short:e}");
    let (digits, power) = scientific.split_once('e').unwrap_or((&scientific, "0"));
    let power: i32 = power.parse().ok()?;
    Some(if (-4..6).contains(&power) { short.to_string() } else { format!("{digits}e{power:+03}") })
}

/// An integer that overflows 64 bits becomes a float; one that overflows a float stays a string.
fn parse_number(text: &str) -> Option<Value> {
    let first = text.bytes().next()?;
    if !first.is_ascii_digit() && !matches!(first, b'+' | b'-' | b'.') || text.starts_with("._") {
        return None;
    }
    // Fast path: text that ends with `Z`, such as a timestamp, cannot be a number.
    if text.ends_with('Z') {
        return None;
    }
    // Rejects UIDs early: no number has more dots and dashes than `-1.5e-3`.
    if text.bytes().filter(|byte| matches!(byte, b'.' | b'-')).nth(3).is_some() {
        return None;
    }
    let plain: Cow<'_, str> =
        if text.contains('_') { text.replace('_', "").into() } else { text.into() };
    let (sign, digits) = match plain.strip_prefix('-') {
        Some(rest) => (-1, rest),
        None => (1, plain.strip_prefix('+').unwrap_or(&plain)),
    };
    if let Some(int) = parse_integer(digits).map(|number| sign * number).filter(fits_in_64_bits) {
        return Some(Value::Int(int));
    }
    // Rust parses the same floats as YAML, plus `inf` and `nan`, which are filtered out.
    let float = plain.parse::<f64>().ok().filter(|number| number.is_finite())?;
    // `kubectl` sends `1e3` as `1000`, which a schema takes as an integer.
    let int = float.to_string().parse::<i64>().ok().filter(|_| plain.contains(['e', 'E']));
    Some(int.map_or(Value::Float(float), |int| Value::Int(int.into())))
}

fn fits_in_64_bits(number: &i128) -> bool {
    *number >= i128::from(i64::MIN) && *number <= i128::from(u64::MAX)
}

fn parse_integer(digits: &str) -> Option<i128> {
    let radixes = [("0x", 16), ("0X", 16), ("0b", 2), ("0B", 2), ("0o", 8), ("0O", 8)];
    let prefixed =
        radixes.into_iter().find_map(|(prefix, radix)| Some((digits.strip_prefix(prefix)?, radix)));
    let (digits, radix) = match prefixed {
        Some(pair) => pair,
        None if digits.len() > 1 && digits.starts_with('0') => (&digits[1..], 8),
        None => (digits, 10),
    };
    let all_digits = digits.chars().all(|digit| digit.is_digit(radix));
    i128::from_str_radix(digits, radix).ok().filter(|_| all_digits)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn plain_scalars_resolve_as_in_kubectl() {
        let cases = [
            ("", Some(Value::Null)),
            ("~", Some(Value::Null)),
            ("yes", Some(Value::Bool(true))),
            ("Off", Some(Value::Bool(false))),
            ("8080", Some(Value::Int(8080))),
            ("-1", Some(Value::Int(-1))),
            ("0644", Some(Value::Int(420))),
            ("0o644", Some(Value::Int(420))),
            ("0x1F", Some(Value::Int(31))),
            ("1_000", Some(Value::Int(1000))),
            ("0899", Some(Value::Float(899.0))),
            ("1.5", Some(Value::Float(1.5))),
            (".5", Some(Value::Float(0.5))),
            ("1e+3", Some(Value::Int(1000))),
            ("1e3", Some(Value::Int(1000))),
            ("12e34", Some(Value::Float(12e34))),
            ("1.", Some(Value::Float(1.0))),
            ("-inf", Some(Value::Str("-inf".to_owned()))),
            ("1.33.0", Some(Value::Str("1.33.0".to_owned()))),
            ("100m", Some(Value::Str("100m".to_owned()))),
            ("-", Some(Value::Str("-".to_owned()))),
            (".inf", None),
            ("99999999999999999999", Some(Value::Float(1e20))),
            ("1e+999", Some(Value::Str("1e+999".to_owned()))),
        ];
        for (text, expected) in cases {
            assert_eq!(resolve_plain_scalar(text), expected, "{text}");
        }
    }
}
