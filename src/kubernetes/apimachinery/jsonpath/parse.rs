//! Parses JSONPath templates.
//!
//! Source: kubernetes/client-go:util/jsonpath/parser.go.

use serde_json::Value;

/// The nesting limit for filters and unions.
const MAX_DEPTH: usize = 16;

/// A path operation that maps a list of values to a new list.
pub(super) enum JsonPathStep {
    /// Text outside braces or in quotes.
    Text(Value),
    /// A number or a Boolean.
    Constant(Value),
    Identifier(String),
    Field(String),
    Wildcard,
    Recursive,
    Index(i64),
    /// An array slice with an optional start index, end index and step.
    Slice(Option<i64>, Option<i64>, Option<i64>),
    Union(Vec<Vec<JsonPathStep>>),
    /// A filter with a left operand, an operator and a right operand. If the operator is empty, it tests
    /// whether the left operand exists.
    Filter(Vec<JsonPathStep>, String, Vec<JsonPathStep>),
}

/// Parses a template into actions. Literal text also becomes an action.
pub(super) fn parse_template(mut rest: &str) -> Result<Vec<Vec<JsonPathStep>>, String> {
    let mut actions = Vec::new();
    while !rest.is_empty() {
        if let Some(inner) = rest.strip_prefix('{') {
            rest = inner;
            actions.push(parse_action(&mut rest, 0)?);
        } else {
            let (text, after) = rest.split_at(rest.find('{').unwrap_or(rest.len()));
            actions.push(vec![JsonPathStep::Text(text.into())]);
            rest = after;
        }
    }
    Ok(actions)
}

fn parse_nested(text: &str, depth: usize) -> Result<Vec<JsonPathStep>, String> {
    if depth >= MAX_DEPTH {
        return Err("expression is nested too deeply".to_owned());
    }
    parse_action(&mut format!("{text}}}").as_str(), depth + 1)
}

fn parse_action(rest: &mut &str, depth: usize) -> Result<Vec<JsonPathStep>, String> {
    let mut steps = Vec::new();
    loop {
        let before = *rest;
        let ch = before.chars().next().filter(|ch| !"\r\n".contains(*ch));
        let ch = ch.ok_or("unclosed action")?;
        *rest = &before[ch.len_utf8()..];
        match ch {
            '}' => return Ok(steps),
            ' ' | '@' | '$' => {}
            '[' if rest.starts_with("?(") => steps.push(parse_filter(rest, depth)?),
            '[' => {
                let (inner, after) = rest.split_once(']').ok_or("unterminated array")?;
                steps.extend(parse_subscript(inner, depth)?);
                *rest = after;
            }
            '.' if rest.starts_with('.') => {
                if matches!(steps.last(), Some(JsonPathStep::Recursive)) {
                    return Err("invalid multiple recursive descent".to_owned());
                }
                steps.push(JsonPathStep::Recursive);
                *rest = &rest[1..];
                if rest.starts_with(is_word_char) {
                    steps.push(parse_field(rest));
                }
            }
            '.' => steps.push(parse_field(rest)),
            '"' | '\'' => steps.push(JsonPathStep::Text(parse_quoted(rest, ch)?.into())),
            '+' | '-' | '0'..='9' => {
                let digits = take_until(rest, |ch| ch != '.' && !ch.is_ascii_digit());
                let text = format!("{ch}{digits}");
                let number = text.parse::<i64>().map(Value::from);
                let number = number.or_else(|_| text.parse::<f64>().map(Value::from));
                steps.push(JsonPathStep::Constant(
                    number.map_err(|_| format!("cannot parse number {text}"))?,
                ));
            }
            _ if is_word_char(ch) => {
                let word = format!("{ch}{}", take_until(rest, is_terminator));
                let constant = word.parse::<bool>().map(|flag| JsonPathStep::Constant(flag.into()));
                steps.push(constant.unwrap_or(JsonPathStep::Identifier(word)));
            }
            _ => {
                let code = u32::from(ch);
                return Err(format!("unrecognized character in action: U+{code:04X} '{ch}'"));
            }
        }
    }
}

fn is_word_char(ch: char) -> bool {
    ch == '_' || ch.is_alphanumeric()
}

fn is_terminator(ch: char) -> bool {
    " \t\r\n.,[]$@{}".contains(ch)
}

fn take_until<'a>(rest: &mut &'a str, is_end: impl FnMut(char) -> bool) -> &'a str {
    let (taken, after) = rest.split_at(rest.find(is_end).unwrap_or(rest.len()));
    *rest = after;
    taken
}

/// Consumes text up to the first unescaped terminator.
fn take_until_unescaped<'a>(rest: &mut &'a str, is_end: impl Fn(char) -> bool) -> &'a str {
    let mut is_escaped = false;
    take_until(rest, |ch| {
        let ends = !is_escaped && is_end(ch);
        is_escaped = !is_escaped && ch == '\\';
        ends
    })
}

fn parse_field(rest: &mut &str) -> JsonPathStep {
    match take_until_unescaped(rest, is_terminator) {
        "*" => JsonPathStep::Wildcard,
        name => JsonPathStep::Field(name.replace('\\', "")),
    }
}

fn parse_quoted(rest: &mut &str, quote: char) -> Result<String, String> {
    let raw = take_until_unescaped(rest, |ch| ch == quote || ch == '\n');
    *rest = rest.strip_prefix(quote).ok_or("unterminated quoted string")?;
    unescape(raw).ok_or_else(|| format!("unquote string {quote}{raw}{quote} error invalid syntax"))
}

fn unescape(mut rest: &str) -> Option<String> {
    let mut text = String::new();
    while let Some((before, after)) = rest.split_once('\\') {
        let (start, end, radix) = match after.chars().next()? {
            'x' => (1, 3, 16),
            'u' => (1, 5, 16),
            'U' => (1, 9, 16),
            '0'..='3' => (0, 3, 8),
            _ => (0, 1, 0),
        };
        let code = after.get(start..end)?;
        text.push_str(before);
        text.push(match radix {
            0 => "\x07\x08\x0c\n\r\t\x0b\\\"'".chars().nth("abfnrtv\\\"'".find(code)?)?,
            _ => char::from_u32(u32::from_str_radix(code, radix).ok()?)?,
        });
        rest = after.get(end..)?;
    }
    Some(text + rest)
}

fn parse_subscript(inner: &str, depth: usize) -> Result<Vec<JsonPathStep>, String> {
    if inner.contains(',') {
        let parts = inner.split(',').map(|part| parse_subscript(part.trim_matches(' '), depth));
        return Ok(vec![JsonPathStep::Union(parts.collect::<Result<_, _>>()?)]);
    }
    if let Some(key) = inner.strip_prefix('\'').and_then(|key| key.strip_suffix('\'')) {
        return parse_nested(&format!(".{key}"), depth);
    }
    let bound = |part: &str| if part.is_empty() { Some(None) } else { part.parse().ok().map(Some) };
    let bounds: Option<Vec<_>> =
        if inner == "*" { Some(vec![None, None]) } else { inner.split(':').map(bound).collect() };
    Ok(vec![match bounds.as_deref() {
        Some(&[index]) => JsonPathStep::Index(index.unwrap_or(0)),
        Some(&[start, end]) => JsonPathStep::Slice(start, end, None),
        Some(&[start, end, stride]) => JsonPathStep::Slice(start, end, stride),
        _ => return Err(format!("invalid array index {inner}")),
    }])
}

fn parse_filter(rest: &mut &str, depth: usize) -> Result<JsonPathStep, String> {
    *rest = &rest[2..];
    let (mut quote, mut previous) = (None, ' ');
    let mut inner = take_until(rest, |ch| {
        match quote {
            None if "\"'".contains(ch) => quote = Some(ch),
            Some(open) if open == ch && previous != '\\' => quote = None,
            _ => {}
        }
        previous = ch;
        ch == ')' && quote.is_none()
    });
    let after = rest.strip_prefix(')').ok_or("unterminated filter")?;
    *rest = after.strip_prefix(']').ok_or("unclosed array expect ]")?;
    let left = take_until(&mut inner, |ch| "!<>=".contains(ch));
    let operator = take_until(&mut inner, |ch| !"!<>=".contains(ch));
    Ok(JsonPathStep::Filter(
        parse_nested(left, depth)?,
        operator.to_owned(),
        parse_nested(inner, depth)?,
    ))
}
