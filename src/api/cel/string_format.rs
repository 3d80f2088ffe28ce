//! CEL's string `format` function: `'%s has %d'.format([object.metadata.name, 3])`.
//!
//! Kubernetes uses the second version of CEL's functions on text: fractions are written as English
//! has them, with a comma after each thousand.
//!
//! Source: google/cel-go:ext/formatting.go; kubernetes/apiserver:pkg/cel/environment/base.go.

use super::evaluate::Outcome;
use super::functions::{LENGTH_MAX, too_dear};
use super::numbers;
use super::opaque_values::Special;
use super::runtime_cost::EXCEEDED;
use super::value::{Key, Value};

/// No number has more digits that mean anything.
const PRECISION_MAX: usize = 1_000;

/// Puts values into a text.
///
/// Errors: there are fewer than wanted, or one is of a type that its place does not take.
pub(super) fn format(text: &str, args: &[Value]) -> Outcome {
    let (mut out, mut rest, mut place) = (String::new(), text, 0);
    while let Some((before, after)) = rest.split_once('%') {
        out.push_str(before);
        if let Some(after) = after.strip_prefix('%') {
            out.push('%');
            rest = after;
            continue;
        }
        let Some(own) = args.get(place) else { return Err(format!("index {place} out of range")) };
        let parse = |why: &str| format!("could not parse formatting clause: {why}");
        let (precision, after) = precision(after).map_err(|why| parse(&why))?;
        let Some(clause) = after.chars().next() else {
            return Err("unexpected end of string".to_owned());
        };
        if !"sdfebxXo".contains(clause) {
            return Err(parse(&format!("unrecognized formatting clause \"{clause}\"")));
        }
        match formatted(clause, precision, own) {
            Ok(text) if out.len() + text.len() <= LENGTH_MAX => out.push_str(&text),
            Err(why) if why != EXCEEDED => return Err(format!("error during formatting: {why}")),
            Ok(_) | Err(_) => return too_dear(),
        }
        (rest, place) = (&after[clause.len_utf8()..], place + 1);
    }
    out.push_str(rest);
    Ok(Value::text(&out))
}

/// How many digits are wanted behind the point, if that is said: `.2`.
fn precision(text: &str) -> Result<(Option<usize>, &str), String> {
    let Some(after) = text.strip_prefix('.') else { return Ok((None, text)) };
    let Some(end) = after.find(|own: char| !own.is_ascii_digit()) else {
        return Err(
            "error while parsing precision: could not find end of precision specifier".to_owned()
        );
    };
    match after[..end].parse() {
        Ok(precision) if precision <= PRECISION_MAX => Ok((Some(precision), &after[end..])),
        Ok(precision) => Err(format!("precision {precision} is too large")),
        Err(why) => Err(format!("error while converting precision to integer: {why}")),
    }
}

fn formatted(clause: char, precision: Option<usize>, own: &Value) -> Result<String, String> {
    let refused = |what: &str| Err(format!("{what}, was given {}", own.type_name()));
    let whole = numbers::exact(own);
    let sign = if whole.is_some_and(|own| own < 0) { "-" } else { "" };
    let size = whole.map(i128::unsigned_abs);
    match clause {
        's' => string(own),
        'd' => match whole {
            Some(own) => Ok(own.to_string()),
            None => refused("decimal clause can only be used on integers"),
        },
        'o' => match size {
            Some(size) => Ok(format!("{sign}{size:o}")),
            None => refused("octal clause can only be used on integers"),
        },
        'b' => match (size, own.as_bool()) {
            (Some(size), _) => Ok(format!("{sign}{size:b}")),
            (None, Some(own)) => Ok(u8::from(own).to_string()),
            (None, None) => refused("only integers and bools can be formatted as binary"),
        },
        'x' | 'X' => {
            let bytes = if let Value::Bytes(own) = own { Some(&**own) } else { None };
            let text = match (size, bytes.or(own.as_text().map(str::as_bytes))) {
                (Some(size), _) => format!("{sign}{size:x}"),
                (None, Some(all)) => all.iter().map(|own| format!("{own:02x}")).collect(),
                (None, None) => {
                    return refused(
                        "only integers, byte buffers, and strings can be formatted as hex",
                    );
                }
            };
            Ok(if clause == 'X' { text.to_uppercase() } else { text })
        }
        _ => match (double(own), clause) {
            (Some(own), 'f') => Ok(fixed(own, precision.unwrap_or(6))),
            (Some(own), _) => Ok(scientific(own)),
            (None, 'f') => refused("fixed-point clause can only be used on doubles"),
            (None, _) => refused("scientific clause can only be used on doubles"),
        },
    }
}

/// A double, or the word for one that has no digits.
fn double(own: &Value) -> Option<f64> {
    if let Value::Double(own) = own {
        return Some(*own);
    }
    match own.as_text()? {
        "NaN" => Some(f64::NAN),
        "Infinity" => Some(f64::INFINITY),
        "-Infinity" => Some(f64::NEG_INFINITY),
        _ => None,
    }
}

fn endless(own: f64) -> Option<&'static str> {
    if own.is_nan() {
        Some("NaN")
    } else if own.is_infinite() {
        Some(if own < 0.0 { "-∞" } else { "∞" })
    } else {
        None
    }
}

/// `1,234.500000`
fn fixed(own: f64, precision: usize) -> String {
    if let Some(word) = endless(own) {
        return word.to_owned();
    }
    let text = format!("{:.precision$}", own.abs());
    let (whole, fraction) = text.split_at(text.find('.').unwrap_or(text.len()));
    let mut out = if own < 0.0 { String::from('-') } else { String::new() };
    for (place, digit) in whole.chars().enumerate() {
        if place > 0 && (whole.len() - place) % 3 == 0 {
            out.push(',');
        }
        out.push(digit);
    }
    out + fraction
}

/// `3.140000×10⁰⁰`. How many digits are wanted is read as a width, so there are always six.
fn scientific(own: f64) -> String {
    if let Some(word) = endless(own) {
        return word.to_owned();
    }
    let text = format!("{own:.6e}");
    let (digits, power) = text.split_once('e').unwrap_or((&text, "0"));
    let (sign, power) = match power.strip_prefix('-') {
        Some(power) => ("⁻", power),
        None => ("", power),
    };
    let raised = |digit: char| "⁰¹²³⁴⁵⁶⁷⁸⁹".chars().nth(digit.to_digit(10).unwrap_or(0) as usize);
    let power: String = format!("{power:0>2}").chars().filter_map(raised).collect();
    format!("{digits}×10{sign}{power}")
}

/// What `%s` makes of a value.
fn string(own: &Value) -> Result<String, String> {
    match own {
        Value::Double(own) => Ok(numbers::shortest(*own)),
        Value::List(_) | Value::Map(_) => literal(own, &mut { LENGTH_MAX }),
        Value::Null
        | Value::Bool(_)
        | Value::Int(_)
        | Value::Uint(_)
        | Value::Text(_)
        | Value::Bytes(_)
        | Value::Type(_) => Ok(own.to_string()),
        Value::Special(special)
            if matches!(**special, Special::Timestamp(..) | Special::Duration(_)) =>
        {
            Ok(own.to_string())
        }
        Value::Special(_) | Value::Quantity(_) | Value::Optional(_) => Err(format!(
            "string clause can only be used on strings, bools, bytes, ints, doubles, maps, lists, \
             types, durations, and timestamps, was given {}",
            own.type_name()
        )),
    }
}

/// A value within a list or map, as one would write it in an expression. `room` is left for letters:
/// lists in lists may hold one and the same thing very often.
fn literal(own: &Value, room: &mut usize) -> Result<String, String> {
    let text = match own {
        Value::Text(own) => format!("{own:?}"),
        Value::Bytes(_) => format!("b{:?}", own.to_string()),
        Value::Double(own) => format!("{own:.6}"),
        Value::List(all) => {
            take(room, "[]".len())?;
            let all: Result<Vec<String>, String> =
                all.iter().map(|own| literal(own, room)).collect();
            return Ok(format!("[{}]", all?.join(", ")));
        }
        Value::Map(all) => {
            take(room, "{}".len())?;
            let mut pairs = Vec::with_capacity(all.len());
            for (key, value) in all.iter() {
                let is_text = matches!(key, Key::Text(_));
                let key = if is_text { format!("{:?}", key.to_string()) } else { key.to_string() };
                pairs.push(format!("{key}:{}", literal(value, room)?));
            }
            pairs.sort();
            return Ok(format!("{{{}}}", pairs.join(", ")));
        }
        Value::Special(special) if matches!(**special, Special::Timestamp(..)) => {
            format!("timestamp(\"{own}\")")
        }
        Value::Special(special) if matches!(**special, Special::Duration(_)) => {
            format!("duration(\"{own}\")")
        }
        Value::Null | Value::Bool(_) | Value::Int(_) | Value::Uint(_) | Value::Type(_) => {
            own.to_string()
        }
        Value::Special(_) | Value::Quantity(_) | Value::Optional(_) => {
            return Err(format!("no formatting function for {}", own.type_name()));
        }
    };
    take(room, text.len())?;
    Ok(text)
}

/// Errors: there is no room left for so many letters.
fn take(room: &mut usize, length: usize) -> Result<(), String> {
    *room = room.checked_sub(length).map_or_else(too_dear, Ok)?;
    Ok(())
}
