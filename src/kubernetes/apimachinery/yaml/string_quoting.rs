//! Chooses how a YAML string is quoted.
//!
//! Source: yaml/go-yaml (v2):encode.go `stringv`, resolve.go, emitterc.go `yaml_emitter_analyze_scalar`.

use crate::time;

/// Plain scalars that YAML 1.1 reads as a Boolean, null or a special float.
const KEYWORDS: &str = "y Y yes Yes YES n N no No NO true True TRUE false False FALSE on On ON \
    off Off OFF ~ null Null NULL .nan .NaN .NAN .inf .Inf .INF +.inf +.Inf +.INF -.inf -.Inf -.INF";

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum QuoteStyle {
    Plain,
    SingleQuoted,
    DoubleQuoted,
    Literal,
}

impl QuoteStyle {
    pub(super) fn for_text(text: &str) -> QuoteStyle {
        let pairs = || text.chars().zip(text.chars().skip(1));
        if !text.chars().all(is_printable) || pairs().any(|(a, b)| a == ' ' && is_line_break(b)) {
            return QuoteStyle::DoubleQuoted;
        }
        if text.contains('\n') {
            return if text.ends_with(' ') {
                QuoteStyle::DoubleQuoted
            } else {
                QuoteStyle::Literal
            };
        }
        if resolves_to_non_string(text) || pairs().any(|(a, b)| is_line_break(a) && b == ' ') {
            return QuoteStyle::DoubleQuoted;
        }
        let has_indicator = text.starts_with(|ch| " #,[]{}&*!|>'\"%@`".contains(ch))
            || ["---", "...", "- ", "? "].iter().any(|prefix| text.starts_with(prefix))
            || ["-", "?"].contains(&text)
            || text.ends_with([' ', ':'])
            || text.contains(": ")
            || text.contains(" #");
        if has_indicator || text.contains(is_line_break) {
            QuoteStyle::SingleQuoted
        } else {
            QuoteStyle::Plain
        }
    }
}

pub(super) fn is_line_break(ch: char) -> bool {
    matches!(ch, '\n' | '\r' | '\u{85}' | '\u{2028}' | '\u{2029}')
}

pub(super) fn is_printable(ch: char) -> bool {
    matches!(ch, '\n' | ' '..='~' | '\u{a0}'..='\u{fffd}') && ch != '\u{feff}'
}

/// Whether the text would not be read as a string without quotes.
fn resolves_to_non_string(text: &str) -> bool {
    if text.is_empty() || (text.len() <= 5 && KEYWORDS.split(' ').any(|keyword| keyword == text)) {
        return true;
    }
    if !text.starts_with(|ch: char| ch.is_ascii_digit() || "+-.".contains(ch)) {
        return false;
    }
    let plain = text.replace('_', "");
    let unsigned = plain.strip_prefix(['+', '-']).unwrap_or(&plain).to_ascii_lowercase();
    let has_radix = |(prefix, radix)| {
        let digits = unsigned.strip_prefix(prefix).filter(|digits| !digits.starts_with('+'));
        digits.is_some_and(|digits| u64::from_str_radix(digits, radix).is_ok())
    };
    plain.parse().is_ok_and(f64::is_finite)
        || [("0x", 16), ("0o", 8), ("0b", 2)].into_iter().any(has_radix)
        || is_sexagesimal(text)
        || is_timestamp(text)
}

/// Whether the text is a YAML 1.1 base-60 number, such as `12:30:45.5`.
fn is_sexagesimal(text: &str) -> bool {
    let text = text.strip_prefix(['+', '-']).unwrap_or(text);
    let (integer, fraction) = text.split_once('.').unwrap_or((text, ""));
    let Some((first, rest)) = integer.split_once(':') else { return false };
    first.starts_with(|ch: char| ch.is_ascii_digit())
        && first.chars().chain(fraction.chars()).all(|ch| ch.is_ascii_digit() || ch == '_')
        && rest
            .split(':')
            .all(|part| parse_two_digit_number(part).is_some_and(|number| number < 60))
}

fn is_digits(text: &str) -> bool {
    !text.is_empty() && text.bytes().all(|byte| byte.is_ascii_digit())
}

fn parse_two_digit_number(text: &str) -> Option<i64> {
    text.parse().ok().filter(|_| text.len() <= 2 && is_digits(text))
}

/// Whether the text is a date with an optional time. Every component except the year may be a single digit.
fn is_timestamp(text: &str) -> bool {
    let (date, clock) = text.split_once(['T', 't', ' ']).unwrap_or((text, "0:0:0Z"));
    let (clock, rest) =
        clock.split_at(clock.find(['.', ',', 'Z', '+', '-']).unwrap_or(clock.len()));
    let Some((year, date)) = date.split_once('-') else { return false };
    let parts: Option<Vec<_>> =
        date.split('-').chain(clock.split(':')).map(parse_two_digit_number).collect();
    let Some([month, day, hour, minute, second]) = parts.as_deref() else { return false };
    let zone = if text.contains(' ') { "Z" } else { "" };
    let full = format!("{year}-{month:02}-{day:02}T{hour:02}:{minute:02}:{second:02}{rest}{zone}");
    time::parse(&full).is_some()
}
