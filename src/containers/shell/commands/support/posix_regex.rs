//! Translates POSIX regular expressions for `regex_lite`.
//!
//! Simplified: if several alternatives match, the first is used, whereas POSIX uses the longest.

use regex_lite::{Regex, RegexBuilder};

use super::{Context, Stop};

/// The size limit of a compiled expression, which bounds the matching time per input byte.
const MAX_COMPILED_BYTES: usize = 256 << 10;

/// Translates a basic or extended POSIX expression, including GNU's escapes, to `regex_lite` syntax.
pub(crate) fn translate(cx: &Context, pattern: &str, is_extended: bool) -> Result<String, Stop> {
    let (mut result, mut chars, mut is_start) = (String::new(), pattern.chars(), true);
    while let Some(first) = chars.next() {
        let is_escaped = first == '\\';
        let ch = if is_escaped { chars.next().unwrap_or(first) } else { first };
        let rest = chars.as_str();
        let is_operator = match ch {
            '1'..='9' if is_escaped => return Err(cx.unsupported(format!("\\{ch}"))),
            'w' | 'W' | 's' | 'S' | 'b' | 'B' | '<' | '>' | 'n' | 't' | 'r' if is_escaped => {
                result.push('\\');
                true
            }
            '(' | ')' | '|' | '}' => is_extended != is_escaped,
            '+' | '?' => is_extended != is_escaped && !is_start,
            '{' => {
                is_extended != is_escaped
                    && rest.starts_with(|ch: char| ch.is_ascii_digit() || ch == ',')
            }
            _ if is_escaped => false,
            '*' => !is_start,
            '^' => is_extended || is_start,
            '$' => {
                is_extended || rest.is_empty() || rest.starts_with("\\)") || rest.starts_with("\\|")
            }
            _ => matches!(ch, '.' | '['),
        };
        is_start = is_operator && "(|^".contains(ch);
        match ch {
            _ if !is_operator => result += &regex_lite::escape(&ch.to_string()),
            '[' => chars = translate_bracket(rest, &mut result).chars(),
            '{' if rest.starts_with(',') => result += "{0",
            // POSIX has no lazy quantifier, so drop the `?` of `*?`.
            '?' if result.ends_with('*') && !result.ends_with("\\*") => {}
            _ => result.push(ch),
        }
    }
    Ok(result)
}

/// Translates a bracket expression and appends it to `result`. `text` starts after the opening `[`. Returns
/// the text after the closing `]`.
pub(crate) fn translate_bracket<'t>(text: &'t str, result: &mut String) -> &'t str {
    let body = text.strip_prefix('^').unwrap_or(text);
    result.push_str(if body.len() < text.len() { "[^" } else { "[" });
    let mut rest = body;
    while let Some(ch) = rest.chars().next() {
        let class_size =
            rest.strip_prefix("[:").and_then(|name| name.find(":]")).map(|size| size + 4);
        let is_control = ["\\t", "\\n", "\\r"].iter().any(|escape| rest.starts_with(escape));
        let is_end = ch == ']' && rest.len() < body.len();
        let part;
        (part, rest) =
            rest.split_at(class_size.unwrap_or(if is_control { 2 } else { ch.len_utf8() }));
        if part.len() == 1 && !is_end && "[]\\&~".contains(ch) {
            result.push('\\');
        }
        result.push_str(part);
        if is_end {
            break;
        }
    }
    rest
}

/// Compiles a translated expression.
pub(crate) fn compile(cx: &Context, pattern: &str, ignore_case: bool) -> Result<Regex, Stop> {
    let mut builder = RegexBuilder::new(pattern);
    builder.case_insensitive(ignore_case).dot_matches_new_line(true).size_limit(MAX_COMPILED_BYTES);
    builder.build().map_err(|error| {
        if ["limit", "supported", "nest"].iter().any(|word| error.to_string().contains(word)) {
            return cx.unsupported(pattern);
        }
        Stop::Failed(1 + i32::from(cx.name().ends_with("grep")), format!("bad regex '{pattern}'"))
    })
}
