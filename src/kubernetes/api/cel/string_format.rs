//! CEL's string `format` function: `'%s has %d'.format([object.metadata.name, 3])`.
//!
//! Kubernetes uses version 2 of CEL's string library, which formats doubles in the English locale, with
//! commas as thousands separators.
//!
//! Source: google/cel-go:ext/formatting.go; kubernetes/apiserver:pkg/cel/environment/base.go.

use crate::kernel::StableSort as _;

use super::evaluate::EvalResult;
use super::functions::{MAX_STRING_LEN, cost_exceeded_error};
use super::numbers;
use super::opaque_values::OpaqueValue;
use super::runtime_cost::EXCEEDED;
use super::value::{MapKey, Value};

/// The maximum precision of a formatted number. Any further digits are not significant.
const MAX_PRECISION: usize = 1_000;

/// Substitutes `args` into a format string.
///
/// Errors: an argument is missing or has the wrong type for its clause.
pub(super) fn format(text: &str, args: &[Value]) -> EvalResult {
    let (mut out, mut rest, mut index) = (String::new(), text, 0);
    while let Some((before, after)) = rest.split_once('%') {
        out.push_str(before);
        if let Some(after) = after.strip_prefix('%') {
            out.push('%');
            rest = after;
            continue;
        }
        let Some(value) = args.get(index) else {
            return Err(format!("index {index} out of range"));
        };
        let parse_error = |error: &str| format!("could not parse formatting clause: {error}");
        let (precision, after) = parse_precision(after).map_err(|error| parse_error(&error))?;
        let Some(clause) = after.chars().next() else {
            return Err("unexpected end of string".to_owned());
        };
        if !"sdfebxXo".contains(clause) {
            return Err(parse_error(&format!("unrecognized formatting clause \"{clause}\"")));
        }
        match format_clause(clause, precision, value) {
            Ok(text) if out.len() + text.len() <= MAX_STRING_LEN => out.push_str(&text),
            Err(error) if error != EXCEEDED => {
                return Err(format!("error during formatting: {error}"));
            }
            Ok(_) | Err(_) => return cost_exceeded_error(),
        }
        (rest, index) = (&after[clause.len_utf8()..], index + 1);
    }
    out.push_str(rest);
    Ok(Value::text(&out))
}

/// Parses an optional precision such as `.2`.
fn parse_precision(text: &str) -> Result<(Option<usize>, &str), String> {
    let Some(after) = text.strip_prefix('.') else { return Ok((None, text)) };
    let Some(end) = after.find(|ch: char| !ch.is_ascii_digit()) else {
        return Err(
            "error while parsing precision: could not find end of precision specifier".to_owned()
        );
    };
    match after[..end].parse() {
        Ok(precision) if precision <= MAX_PRECISION => Ok((Some(precision), &after[end..])),
        Ok(precision) => Err(format!("precision {precision} is too large")),
        Err(error) => Err(format!("error while converting precision to integer: {error}")),
    }
}

fn format_clause(clause: char, precision: Option<usize>, value: &Value) -> Result<String, String> {
    let type_error = |message: &str| Err(format!("{message}, was given {}", value.type_name()));
    let integer = numbers::as_integer(value);
    let sign = if integer.is_some_and(|value| value < 0) { "-" } else { "" };
    let size = integer.map(i128::unsigned_abs);
    match clause {
        's' => format_string(value),
        'd' => match integer {
            Some(value) => Ok(value.to_string()),
            None => type_error("decimal clause can only be used on integers"),
        },
        'o' => match size {
            Some(size) => Ok(format!("{sign}{size:o}")),
            None => type_error("octal clause can only be used on integers"),
        },
        'b' => match (size, value.as_bool()) {
            (Some(size), _) => Ok(format!("{sign}{size:b}")),
            (None, Some(value)) => Ok(u8::from(value).to_string()),
            (None, None) => type_error("only integers and bools can be formatted as binary"),
        },
        'x' | 'X' => {
            let bytes = if let Value::Bytes(value) = value { Some(&**value) } else { None };
            let text = match (size, bytes.or(value.as_text().map(str::as_bytes))) {
                (Some(size), _) => format!("{sign}{size:x}"),
                (None, Some(bytes)) => bytes.iter().map(|byte| format!("{byte:02x}")).collect(),
                (None, None) => {
                    return type_error(
                        "only integers, byte buffers, and strings can be formatted as hex",
                    );
                }
            };
            Ok(if clause == 'X' { text.to_uppercase() } else { text })
        }
        _ => match (as_double(value), clause) {
            (Some(value), 'f') => Ok(format_fixed(value, precision.unwrap_or(6))),
            (Some(value), _) => Ok(format_scientific(value)),
            (None, 'f') => type_error("fixed-point clause can only be used on doubles"),
            (None, _) => type_error("scientific clause can only be used on doubles"),
        },
    }
}

/// Accepts a double or one of the strings `NaN`, `Infinity` and `-Infinity`.
fn as_double(value: &Value) -> Option<f64> {
    if let Value::Double(value) = value {
        return Some(*value);
    }
    match value.as_text()? {
        "NaN" => Some(f64::NAN),
        "Infinity" => Some(f64::INFINITY),
        "-Infinity" => Some(f64::NEG_INFINITY),
        _ => None,
    }
}

fn format_non_finite(value: f64) -> Option<&'static str> {
    if value.is_nan() {
        Some("NaN")
    } else if value.is_infinite() {
        Some(if value < 0.0 { "-∞" } else { "∞" })
    } else {
        None
    }
}

/// Formats a double like `1,234.500000`.
fn format_fixed(value: f64, precision: usize) -> String {
    if let Some(symbol) = format_non_finite(value) {
        return symbol.to_owned();
    }
    let text = format!("{:.precision$}", value.abs());
    let (integer, fraction) = text.split_at(text.find('.').unwrap_or(text.len()));
    let mut out = if value < 0.0 { String::from('-') } else { String::new() };
    for (index, digit) in integer.chars().enumerate() {
        if index > 0 && (integer.len() - index) % 3 == 0 {
            out.push(',');
        }
        out.push(digit);
    }
    out + fraction
}

/// Formats a double like `3.140000×10⁰⁰`. Upstream treats the precision as a width, so there are always six
/// decimals.
fn format_scientific(value: f64) -> String {
    if let Some(symbol) = format_non_finite(value) {
        return symbol.to_owned();
    }
    let text = format!("{value:.6e}");
    let (digits, exponent) = text.split_once('e').unwrap_or((&text, "0"));
    let (sign, exponent) = match exponent.strip_prefix('-') {
        Some(exponent) => ("⁻", exponent),
        None => ("", exponent),
    };
    let superscript =
        |digit: char| "⁰¹²³⁴⁵⁶⁷⁸⁹".chars().nth(digit.to_digit(10).unwrap_or(0) as usize);
    let exponent: String = format!("{exponent:0>2}").chars().filter_map(superscript).collect();
    format!("{digits}×10{sign}{exponent}")
}

/// Formats a value for `%s`.
fn format_string(value: &Value) -> Result<String, String> {
    match value {
        Value::Double(value) => Ok(numbers::format_double(*value)),
        Value::List(_) | Value::Map(_) => format_literal(value, &mut { MAX_STRING_LEN }),
        Value::Null
        | Value::Bool(_)
        | Value::Int(_)
        | Value::Uint(_)
        | Value::Text(_)
        | Value::Bytes(_)
        | Value::Type(_) => Ok(value.to_string()),
        Value::Special(special)
            if matches!(**special, OpaqueValue::Timestamp(..) | OpaqueValue::Duration(_)) =>
        {
            Ok(value.to_string())
        }
        Value::Special(_) | Value::Quantity(_) | Value::Optional(_) => Err(format!(
            "string clause can only be used on strings, bools, bytes, ints, doubles, maps, lists, \
             types, durations, and timestamps, was given {}",
            value.type_name()
        )),
    }
}

/// Formats an element of a list or map as a CEL literal. `budget` limits the output length, since nested
/// lists can repeat a shared value many times.
fn format_literal(value: &Value, budget: &mut usize) -> Result<String, String> {
    let text = match value {
        Value::Text(value) => format!("{value:?}"),
        Value::Bytes(_) => format!("b{:?}", value.to_string()),
        Value::Double(value) => format!("{value:.6}"),
        Value::List(items) => {
            consume_budget(budget, "[]".len())?;
            let items: Result<Vec<String>, String> =
                items.iter().map(|value| format_literal(value, budget)).collect();
            return Ok(format!("[{}]", items?.join(", ")));
        }
        Value::Map(map) => {
            consume_budget(budget, "{}".len())?;
            let mut pairs = Vec::with_capacity(map.len());
            for (key, value) in map.iter() {
                let is_text = matches!(key, MapKey::Text(_));
                let key = if is_text { format!("{:?}", key.to_string()) } else { key.to_string() };
                pairs.push(format!("{key}:{}", format_literal(value, budget)?));
            }
            pairs.stable_sort();
            return Ok(format!("{{{}}}", pairs.join(", ")));
        }
        Value::Special(special) if matches!(**special, OpaqueValue::Timestamp(..)) => {
            format!("timestamp(\"{value}\")")
        }
        Value::Special(special) if matches!(**special, OpaqueValue::Duration(_)) => {
            format!("duration(\"{value}\")")
        }
        Value::Null | Value::Bool(_) | Value::Int(_) | Value::Uint(_) | Value::Type(_) => {
            value.to_string()
        }
        Value::Special(_) | Value::Quantity(_) | Value::Optional(_) => {
            return Err(format!("no formatting function for {}", value.type_name()));
        }
    };
    consume_budget(budget, text.len())?;
    Ok(text)
}

/// Fails if fewer than `length` bytes are left.
fn consume_budget(budget: &mut usize, length: usize) -> Result<(), String> {
    *budget = budget.checked_sub(length).map_or_else(cost_exceeded_error, Ok)?;
    Ok(())
}
