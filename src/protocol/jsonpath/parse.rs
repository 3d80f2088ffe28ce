//! Parses JSONPath templates.
//!
//! Source: kubernetes/client-go:util/jsonpath/parser.go.

use serde_json::Value;

/// How deep filters and unions may nest.
const DEPTH_MAX: usize = 16;

/// One step from a list of values to the next.
pub(super) enum Step {
    /// Text outside braces or in quotes.
    Text(Value),
    /// A number or a Boolean.
    Constant(Value),
    Identifier(String),
    Field(String),
    Wildcard,
    Recursive,
    Index(i64),
    /// Start, end and stride.
    Slice(Option<i64>, Option<i64>, Option<i64>),
    Union(Vec<Vec<Step>>),
    /// Without an operator, it tests whether the left side exists.
    Filter(Vec<Step>, String, Vec<Step>),
}

/// The actions of a template; text between them is an action, too.
pub(super) fn template(mut rest: &str) -> Result<Vec<Vec<Step>>, String> {
    let mut actions = Vec::new();
    while !rest.is_empty() {
        if let Some(inside) = rest.strip_prefix('{') {
            rest = inside;
            actions.push(action(&mut rest, 0)?);
        } else {
            let (text, after) = rest.split_at(rest.find('{').unwrap_or(rest.len()));
            actions.push(vec![Step::Text(text.into())]);
            rest = after;
        }
    }
    Ok(actions)
}

fn nested(text: &str, depth: usize) -> Result<Vec<Step>, String> {
    if depth >= DEPTH_MAX {
        return Err("expression is nested too deeply".to_owned());
    }
    action(&mut format!("{text}}}").as_str(), depth + 1)
}

fn action(rest: &mut &str, depth: usize) -> Result<Vec<Step>, String> {
    let mut steps = Vec::new();
    loop {
        let before = *rest;
        let letter = before.chars().next().filter(|own| !"\r\n".contains(*own));
        let letter = letter.ok_or("unclosed action")?;
        *rest = &before[letter.len_utf8()..];
        match letter {
            '}' => return Ok(steps),
            ' ' | '@' | '$' => {}
            '[' if rest.starts_with("?(") => steps.push(filter(rest, depth)?),
            '[' => {
                let (inside, after) = rest.split_once(']').ok_or("unterminated array")?;
                steps.extend(subscript(inside, depth)?);
                *rest = after;
            }
            '.' if rest.starts_with('.') => {
                if matches!(steps.last(), Some(Step::Recursive)) {
                    return Err("invalid multiple recursive descent".to_owned());
                }
                steps.push(Step::Recursive);
                *rest = &rest[1..];
                if rest.starts_with(is_word) {
                    steps.push(field(rest));
                }
            }
            '.' => steps.push(field(rest)),
            '"' | '\'' => steps.push(Step::Text(quoted(rest, letter)?.into())),
            '+' | '-' | '0'..='9' => {
                let digits = take(rest, |own| own != '.' && !own.is_ascii_digit());
                let text = format!("{letter}{digits}");
                let number = text.parse::<i64>().map(Value::from);
                let number = number.or_else(|_| text.parse::<f64>().map(Value::from));
                steps.push(Step::Constant(
                    number.map_err(|_| format!("cannot parse number {text}"))?,
                ));
            }
            _ if is_word(letter) => {
                let word = format!("{letter}{}", take(rest, is_terminator));
                let constant = word.parse::<bool>().map(|own| Step::Constant(own.into()));
                steps.push(constant.unwrap_or(Step::Identifier(word)));
            }
            _ => {
                let code = u32::from(letter);
                return Err(format!("unrecognized character in action: U+{code:04X} '{letter}'"));
            }
        }
    }
}

fn is_word(letter: char) -> bool {
    letter == '_' || letter.is_alphanumeric()
}

fn is_terminator(letter: char) -> bool {
    " \t\r\n.,[]$@{}".contains(letter)
}

fn take<'a>(rest: &mut &'a str, is_end: impl FnMut(char) -> bool) -> &'a str {
    let (taken, after) = rest.split_at(rest.find(is_end).unwrap_or(rest.len()));
    *rest = after;
    taken
}

/// Takes the text up to an end that no backslash escapes.
fn take_escaped<'a>(rest: &mut &'a str, is_end: impl Fn(char) -> bool) -> &'a str {
    let mut is_escaped = false;
    take(rest, |letter| {
        let ends = !is_escaped && is_end(letter);
        is_escaped = !is_escaped && letter == '\\';
        ends
    })
}

fn field(rest: &mut &str) -> Step {
    match take_escaped(rest, is_terminator) {
        "*" => Step::Wildcard,
        name => Step::Field(name.replace('\\', "")),
    }
}

fn quoted(rest: &mut &str, quote: char) -> Result<String, String> {
    let raw = take_escaped(rest, |letter| letter == quote || letter == '\n');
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

fn subscript(inside: &str, depth: usize) -> Result<Vec<Step>, String> {
    if inside.contains(',') {
        let parts = inside.split(',').map(|part| subscript(part.trim_matches(' '), depth));
        return Ok(vec![Step::Union(parts.collect::<Result<_, _>>()?)]);
    }
    if let Some(key) = inside.strip_prefix('\'').and_then(|own| own.strip_suffix('\'')) {
        return nested(&format!(".{key}"), depth);
    }
    let bound = |part: &str| if part.is_empty() { Some(None) } else { part.parse().ok().map(Some) };
    let bounds: Option<Vec<_>> =
        if inside == "*" { Some(vec![None, None]) } else { inside.split(':').map(bound).collect() };
    Ok(vec![match bounds.as_deref() {
        Some(&[index]) => Step::Index(index.unwrap_or(0)),
        Some(&[start, end]) => Step::Slice(start, end, None),
        Some(&[start, end, stride]) => Step::Slice(start, end, stride),
        _ => return Err(format!("invalid array index {inside}")),
    }])
}

fn filter(rest: &mut &str, depth: usize) -> Result<Step, String> {
    *rest = &rest[2..];
    let (mut quote, mut previous) = (None, ' ');
    let mut inside = take(rest, |letter| {
        match quote {
            None if "\"'".contains(letter) => quote = Some(letter),
            Some(open) if open == letter && previous != '\\' => quote = None,
            _ => {}
        }
        previous = letter;
        letter == ')' && quote.is_none()
    });
    let after = rest.strip_prefix(')').ok_or("unterminated filter")?;
    *rest = after.strip_prefix(']').ok_or("unclosed array expect ]")?;
    let left = take(&mut inside, |own| "!<>=".contains(own));
    let operator = take(&mut inside, |own| !"!<>=".contains(own));
    Ok(Step::Filter(nested(left, depth)?, operator.to_owned(), nested(inside, depth)?))
}
