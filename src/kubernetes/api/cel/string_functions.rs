//! CEL's string functions.
//!
//! Source: google/cel-go:ext/strings.go.

use super::evaluate::{EvalResult, no_overload_error};
use super::functions::{MAX_STRING_LEN, cost_exceeded_error};
use super::string_format;
use super::value::Value;

/// Calls a string function. Returns `None` if no overload matches.
pub(super) fn call_function(name: &str, args: &[Value]) -> Option<EvalResult> {
    let [Value::Text(input), rest @ ..] = args else {
        return if let ("join", [Value::List(items), rest @ ..]) = (name, args) {
            Some(join_strings(items, rest))
        } else {
            None
        };
    };
    let text = |text: &str| Ok(Value::text(text));
    Some(match (name, rest) {
        ("contains", [Value::Text(needle)]) => Ok(Value::Bool(input.contains(&**needle))),
        ("startsWith", [Value::Text(needle)]) => Ok(Value::Bool(input.starts_with(&**needle))),
        ("endsWith", [Value::Text(needle)]) => Ok(Value::Bool(input.ends_with(&**needle))),
        ("lowerAscii", []) => text(&input.to_ascii_lowercase()),
        ("upperAscii", []) => text(&input.to_ascii_uppercase()),
        ("trim", []) => text(input.trim()),
        ("reverse", []) => text(&input.chars().rev().collect::<String>()),
        ("replace", [Value::Text(from), Value::Text(to), ..])
            if input.len() + input.matches(&**from).count().saturating_mul(to.len())
                > MAX_STRING_LEN =>
        {
            cost_exceeded_error()
        }
        ("replace", [Value::Text(from), Value::Text(to)]) => text(&input.replace(&**from, to)),
        // For both `replace` and `split`, a negative limit means unlimited.
        ("replace", [Value::Text(from), Value::Text(to), Value::Int(max)]) => {
            let max = usize::try_from(*max).unwrap_or(usize::MAX);
            text(&input.replacen(&**from, to, max))
        }
        ("split", [Value::Text(separator)]) => Ok(split_string(input, separator, usize::MAX)),
        ("split", [Value::Text(separator), Value::Int(max)]) => {
            Ok(split_string(input, separator, usize::try_from(*max).unwrap_or(usize::MAX)))
        }
        ("strings.quote", []) => text(&quote_string(input)),
        ("indexOf", [Value::Text(needle)]) => index_of(input, needle, 0),
        ("indexOf", [Value::Text(needle), Value::Int(from)]) => index_of(input, needle, *from),
        ("lastIndexOf", [Value::Text(needle)]) if needle.is_empty() => {
            Ok(char_index(input, Some(input.len())))
        }
        ("lastIndexOf", [Value::Text(needle)]) => Ok(char_index(input, input.rfind(&**needle))),
        ("lastIndexOf", [Value::Text(needle), Value::Int(to)]) => last_index_of(input, needle, *to),
        ("charAt", [Value::Int(at)]) => char_at(input, *at),
        ("substring", [Value::Int(from)]) => substring(input, *from, None),
        ("substring", [Value::Int(from), Value::Int(to)]) => substring(input, *from, Some(*to)),
        ("format", [Value::List(items)]) => string_format::format(input, items),
        ("jsonpatch.escapeKey", []) => text(&input.replace('~', "~0").replace('/', "~1")),
        _ => return None,
    })
}

fn join_strings(items: &[Value], rest: &[Value]) -> EvalResult {
    let separator: &str = match rest {
        [] => "",
        [Value::Text(separator)] => separator,
        _ => return no_overload_error(),
    };
    let mut texts = Vec::with_capacity(items.len());
    for item in items {
        let Some(text) = item.as_text() else { return Err(format!("join: invalid input: {item}")) };
        texts.push(text);
    }
    if texts.iter().map(|text| text.len() + separator.len()).sum::<usize>() > MAX_STRING_LEN {
        return cost_exceeded_error();
    }
    Ok(Value::text(&texts.join(separator)))
}

/// Splits into at most `max` parts, with the remainder in the last. An empty separator splits into
/// characters.
fn split_string(text: &str, separator: &str, max: usize) -> Value {
    let mut parts: Vec<Value> = if separator.is_empty() {
        let starts = text.char_indices().take(max).map(|(byte, _)| byte);
        let starts: Vec<usize> = starts.collect();
        let ends = starts.iter().copied().skip(1).chain([text.len()]);
        starts.iter().zip(ends).map(|(from, to)| Value::text(&text[*from..to])).collect()
    } else {
        text.splitn(max, separator).map(Value::text).collect()
    };
    parts.truncate(max);
    Value::list(parts)
}

/// Quotes and escapes a string like `strings.quote`.
fn quote_string(text: &str) -> String {
    let mut out = String::from('"');
    for ch in text.chars() {
        let escaped = match ch {
            '\x07' => "\\a",
            '\x08' => "\\b",
            '\x0c' => "\\f",
            '\n' => "\\n",
            '\r' => "\\r",
            '\t' => "\\t",
            '\x0b' => "\\v",
            '\\' => "\\\\",
            '"' => "\\\"",
            _ => {
                out.push(ch);
                continue;
            }
        };
        out.push_str(escaped);
    }
    out.push('"');
    out
}

fn index_out_of_range_error<T>(index: i64) -> Result<T, String> {
    Err(format!("index out of range: {index}"))
}

/// Converts a byte offset to a character index. Returns -1 if the offset is `None`.
fn char_index(text: &str, byte: Option<usize>) -> Value {
    let before = byte.map(|byte| text[..byte].chars().count());
    Value::Int(before.and_then(|count| i64::try_from(count).ok()).unwrap_or(-1))
}

/// Returns the byte offset of a character index, or `None` past the end.
fn byte_offset(text: &str, character: usize) -> Option<usize> {
    text.char_indices().nth(character).map(|(byte, _)| byte)
}

/// Finds the first match at or after `from`. An empty needle matches at `from` or at the end.
fn index_of(text: &str, needle: &str, from: i64) -> EvalResult {
    let Ok(start) = usize::try_from(from) else { return index_out_of_range_error(from) };
    let Some(start) = byte_offset(text, start) else {
        return Ok(char_index(text, needle.is_empty().then_some(text.len())));
    };
    Ok(char_index(text, text[start..].find(needle).map(|found| start + found)))
}

/// Finds the last match that starts at or before `to`.
fn last_index_of(text: &str, needle: &str, to: i64) -> EvalResult {
    let Ok(end) = usize::try_from(to) else { return index_out_of_range_error(to) };
    let Some(end) = byte_offset(text, end) else {
        return Ok(char_index(text, needle.is_empty().then_some(text.len())));
    };
    let mut starts = text.char_indices().map(|(byte, _)| byte).rev();
    Ok(char_index(text, starts.find(|byte| *byte <= end && text[*byte..].starts_with(needle))))
}

/// Returns an empty string if `at` equals the length.
fn char_at(text: &str, at: i64) -> EvalResult {
    let Some(index) = usize::try_from(at).ok().filter(|index| *index <= text.chars().count())
    else {
        return index_out_of_range_error(at);
    };
    Ok(Value::text(&text.chars().skip(index).take(1).collect::<String>()))
}

fn substring(text: &str, from: i64, to: Option<i64>) -> EvalResult {
    let count = text.chars().count();
    let end = |bound: i64| match usize::try_from(bound) {
        Ok(index) if index <= count => Ok(index),
        _ => index_out_of_range_error(bound),
    };
    if let Some(to) = to.filter(|to| from > *to) {
        return Err(format!("invalid substring range. start: {from}, end: {to}"));
    }
    let (from, to) = (end(from)?, to.map_or(Ok(count), end)?);
    Ok(Value::text(&text.chars().skip(from).take(to - from).collect::<String>()))
}
