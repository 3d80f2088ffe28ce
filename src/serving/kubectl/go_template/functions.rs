//! The functions of Go templates.
//!
//! Source: golang/go:src/text/template/funcs.go, kubernetes/cli-runtime:pkg/printers/template.go.

use std::cmp::Ordering;

use base64::Engine;
use base64::prelude::BASE64_STANDARD;
use prova_apimachinery::go_formatting::format_value;
use serde_json::Value;

use crate::error::{Error, fail, not_built_in};
use crate::go_formatting::{join, quote};

pub(super) const FUNCTIONS: &str =
    "and base64decode eq exists ge gt index le len lt ne not or print printf println";

pub(super) fn is_truthy(value: &Value) -> bool {
    !value.is_null() && *value != false && *value != 0.0 && length(value) != Some(0)
}

fn length(value: &Value) -> Option<usize> {
    let items = value.as_array().map(Vec::len).or(value.as_object().map(serde_json::Map::len));
    items.or(value.as_str().map(str::len))
}

pub(super) fn call(name: &str, arguments: &[Value]) -> Result<Value, Error> {
    Ok(match (name, arguments) {
        // The caller evaluates the arguments with short-circuiting, so the last one is the result.
        ("and" | "or", [.., last]) => last.clone(),
        ("not", [value]) => (!is_truthy(value)).into(),
        ("len", [value]) => length(value).ok_or("the value has no length")?.into(),
        ("index", [value, keys @ ..]) => keys.iter().try_fold(value, index)?.clone(),
        ("exists", [value, keys @ ..]) => {
            keys.iter().try_fold(value, index).is_ok_and(|found| !found.is_null()).into()
        }
        ("eq", [value, others @ ..]) if !others.is_empty() => {
            others.iter().any(|other| is_equal(value, other)).into()
        }
        ("ne", [left, right]) => (!is_equal(left, right)).into(),
        ("lt", [left, right]) => compare(left, right)?.is_lt().into(),
        ("le", [left, right]) => compare(left, right)?.is_le().into(),
        ("gt", [left, right]) => compare(left, right)?.is_gt().into(),
        ("ge", [left, right]) => compare(left, right)?.is_ge().into(),
        ("base64decode", [Value::String(text)]) => String::from_utf8_lossy(
            &BASE64_STANDARD.decode(text).map_err(|_| "base64 decode failed")?,
        )
        .into(),
        ("print", _) => {
            let spaced = arguments.chunk_by(|left, right| !left.is_string() && !right.is_string());
            join(spaced.map(|values| join(values.iter().map(format_value), " ")), "").into()
        }
        ("println", _) => (join(arguments.iter().map(format_value), " ") + "\n").into(),
        ("printf", [Value::String(format), values @ ..]) => printf(format, values)?.into(),
        _ => return fail("wrong number or type of arguments"),
    })
}

fn index<'a>(value: &'a Value, key: &Value) -> Result<&'a Value, Error> {
    if let Value::Array(items) = value {
        let position = key.as_u64().and_then(|position| usize::try_from(position).ok());
        return position
            .and_then(|position| items.get(position))
            .ok_or_else(|| format!("index out of range: {key}").into());
    }
    let name = key.as_str().filter(|_| value.is_object());
    name.map(|name| &value[name]).ok_or_else(|| format!("can't index the value with {key}").into())
}

fn is_equal(left: &Value, right: &Value) -> bool {
    left == right || compare(left, right) == Ok(Ordering::Equal)
}

fn compare(left: &Value, right: &Value) -> Result<Ordering, &'static str> {
    let numbers = left.as_f64().zip(right.as_f64()).map(|(left, right)| left.total_cmp(&right));
    let texts = left.as_str().zip(right.as_str()).map(|(left, right)| left.cmp(right));
    numbers.or(texts).ok_or("incompatible types for comparison")
}

/// Supports `%v`, `%s`, `%d`, `%t` and `%q`, with a width.
fn printf(mut format: &str, values: &[Value]) -> Result<String, Error> {
    let (mut output, mut values) = (String::new(), values.iter().map(format_value));
    while let Some((text, rest)) = format.split_once('%') {
        let (flags, rest) = rest
            .split_at(rest.find(|ch: char| ch.is_alphabetic() || ch == '%').ok_or("missing verb")?);
        let verb = rest.chars().next().unwrap_or('%');
        let width = format!("0{}", flags.trim_start_matches('-')).parse::<u8>().ok();
        let width = width.filter(|_| "%vsdtq".contains(verb)).map(usize::from);
        let width = width.ok_or_else(|| not_built_in(&format!("the format %{flags}{verb}")))?;
        let value = match verb {
            '%' => Some("%".to_owned()),
            'q' => values.next().map(|text| quote(&text)),
            _ => values.next(),
        };
        let value = value.unwrap_or(format!("%!{verb}(MISSING)"));
        output += &match flags.get(..1).unwrap_or_default() {
            "-" => format!("{text}{value:<width$}"),
            "0" => format!("{text}{value:0>width$}"),
            _ => format!("{text}{value:>width$}"),
        };
        format = &rest[1..];
    }
    Ok(output + format)
}
