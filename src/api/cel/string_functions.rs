//! CEL's string functions.
//!
//! Source: google/cel-go:ext/strings.go.

use super::evaluate::{Outcome, no_overload};
use super::functions::{LENGTH_MAX, too_dear};
use super::string_format;
use super::value::Value;

/// Calls a function on text; none when there is none for these values.
pub(super) fn call(name: &str, args: &[Value]) -> Option<Outcome> {
    let [Value::Text(own), rest @ ..] = args else {
        return if let ("join", [Value::List(all), rest @ ..]) = (name, args) {
            Some(join(all, rest))
        } else {
            None
        };
    };
    let text = |text: &str| Ok(Value::text(text));
    Some(match (name, rest) {
        ("contains", [Value::Text(it)]) => Ok(Value::Bool(own.contains(&**it))),
        ("startsWith", [Value::Text(it)]) => Ok(Value::Bool(own.starts_with(&**it))),
        ("endsWith", [Value::Text(it)]) => Ok(Value::Bool(own.ends_with(&**it))),
        ("lowerAscii", []) => text(&own.to_ascii_lowercase()),
        ("upperAscii", []) => text(&own.to_ascii_uppercase()),
        ("trim", []) => text(own.trim()),
        ("reverse", []) => text(&own.chars().rev().collect::<String>()),
        ("replace", [Value::Text(from), Value::Text(to), ..])
            if own.len() + own.matches(&**from).count().saturating_mul(to.len()) > LENGTH_MAX =>
        {
            too_dear()
        }
        ("replace", [Value::Text(from), Value::Text(to)]) => text(&own.replace(&**from, to)),
        // Below 0 there is no end, here and where a text is split.
        ("replace", [Value::Text(from), Value::Text(to), Value::Int(most)]) => {
            let most = usize::try_from(*most).unwrap_or(usize::MAX);
            text(&own.replacen(&**from, to, most))
        }
        ("split", [Value::Text(by)]) => Ok(split(own, by, usize::MAX)),
        ("split", [Value::Text(by), Value::Int(most)]) => {
            Ok(split(own, by, usize::try_from(*most).unwrap_or(usize::MAX)))
        }
        ("strings.quote", []) => text(&quoted(own)),
        ("indexOf", [Value::Text(it)]) => first_place(own, it, 0),
        ("indexOf", [Value::Text(it), Value::Int(from)]) => first_place(own, it, *from),
        ("lastIndexOf", [Value::Text(it)]) if it.is_empty() => Ok(place(own, Some(own.len()))),
        ("lastIndexOf", [Value::Text(it)]) => Ok(place(own, own.rfind(&**it))),
        ("lastIndexOf", [Value::Text(it), Value::Int(to)]) => last_place(own, it, *to),
        ("charAt", [Value::Int(at)]) => char_at(own, *at),
        ("substring", [Value::Int(from)]) => part(own, *from, None),
        ("substring", [Value::Int(from), Value::Int(to)]) => part(own, *from, Some(*to)),
        ("format", [Value::List(all)]) => string_format::format(own, all),
        ("jsonpatch.escapeKey", []) => text(&own.replace('~', "~0").replace('/', "~1")),
        _ => return None,
    })
}

fn join(all: &[Value], rest: &[Value]) -> Outcome {
    let between: &str = match rest {
        [] => "",
        [Value::Text(between)] => between,
        _ => return no_overload(),
    };
    let mut texts = Vec::with_capacity(all.len());
    for own in all {
        let Some(text) = own.as_text() else { return Err(format!("join: invalid input: {own}")) };
        texts.push(text);
    }
    if texts.iter().map(|text| text.len() + between.len()).sum::<usize>() > LENGTH_MAX {
        return too_dear();
    }
    Ok(Value::text(&texts.join(between)))
}

/// At most so many parts; the last one has all the rest. By nothing it is split into letters.
fn split(text: &str, by: &str, most: usize) -> Value {
    let mut parts: Vec<Value> = if by.is_empty() {
        let starts = text.char_indices().take(most).map(|(byte, _)| byte);
        let starts: Vec<usize> = starts.collect();
        let ends = starts.iter().copied().skip(1).chain([text.len()]);
        starts.iter().zip(ends).map(|(from, to)| Value::text(&text[*from..to])).collect()
    } else {
        text.splitn(most, by).map(Value::text).collect()
    };
    parts.truncate(most);
    Value::list(parts)
}

/// In quotes, with everything escaped that CEL would not print.
fn quoted(text: &str) -> String {
    let mut out = String::from('"');
    for letter in text.chars() {
        let escaped = match letter {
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
                out.push(letter);
                continue;
            }
        };
        out.push_str(escaped);
    }
    out.push('"');
    out
}

fn out_of_range<T>(place: i64) -> Result<T, String> {
    Err(format!("index out of range: {place}"))
}

/// Places are counted in characters.
fn place(text: &str, byte: Option<usize>) -> Value {
    let before = byte.map(|byte| text[..byte].chars().count());
    Value::Int(before.and_then(|own| i64::try_from(own).ok()).unwrap_or(-1))
}

/// Where a character begins; none behind the last one.
fn byte_of(text: &str, character: usize) -> Option<usize> {
    text.char_indices().nth(character).map(|(byte, _)| byte)
}

/// The first place from a character on. What is empty is found there, or at the end.
fn first_place(text: &str, it: &str, from: i64) -> Outcome {
    let Ok(start) = usize::try_from(from) else { return out_of_range(from) };
    let Some(start) = byte_of(text, start) else {
        return Ok(place(text, it.is_empty().then_some(text.len())));
    };
    Ok(place(text, text[start..].find(it).map(|found| start + found)))
}

/// The last place up to a character.
fn last_place(text: &str, it: &str, to: i64) -> Outcome {
    let Ok(end) = usize::try_from(to) else { return out_of_range(to) };
    let Some(end) = byte_of(text, end) else {
        return Ok(place(text, it.is_empty().then_some(text.len())));
    };
    let mut starts = text.char_indices().map(|(byte, _)| byte).rev();
    Ok(place(text, starts.find(|byte| *byte <= end && text[*byte..].starts_with(it))))
}

/// One character; behind the last one there is an empty text.
fn char_at(text: &str, at: i64) -> Outcome {
    let Some(place) = usize::try_from(at).ok().filter(|own| *own <= text.chars().count()) else {
        return out_of_range(at);
    };
    Ok(Value::text(&text.chars().skip(place).take(1).collect::<String>()))
}

fn part(text: &str, from: i64, to: Option<i64>) -> Outcome {
    let count = text.chars().count();
    let end = |own: i64| match usize::try_from(own) {
        Ok(place) if place <= count => Ok(place),
        _ => out_of_range(own),
    };
    if let Some(to) = to.filter(|to| from > *to) {
        return Err(format!("invalid substring range. start: {from}, end: {to}"));
    }
    let (from, to) = (end(from)?, to.map_or(Ok(count), end)?);
    Ok(Value::text(&text.chars().skip(from).take(to - from).collect::<String>()))
}
