//! Go-compatible formatting and parsing of strings, durations and times.

use percent_encoding::{AsciiSet, NON_ALPHANUMERIC, utf8_percent_encode};
use prova_apimachinery::time;
use prova_kernel::{Span, go_duration};

pub(crate) const SECOND_NANOS: i64 = 1_000_000_000;

pub(crate) use prova_apimachinery::go_formatting::quote;

/// Escapes terminal control characters, so that object data cannot manipulate the terminal.
pub(crate) fn escape_terminal(text: &str) -> String {
    text.replace('\x1b', "^[").replace('\r', "\\r")
}

pub(crate) fn non_empty_or<'a>(text: &'a str, fallback: &'a str) -> &'a str {
    if text.is_empty() { fallback } else { text }
}

pub(crate) fn join(parts: impl IntoIterator<Item = impl AsRef<str>>, separator: &str) -> String {
    let parts: Vec<_> = parts.into_iter().collect();
    parts.iter().map(AsRef::as_ref).collect::<Vec<_>>().join(separator)
}

/// Percent-encodes one segment of a path or one value of a query.
pub(crate) fn url_encode(text: &str) -> String {
    const ESCAPES: &AsciiSet =
        &NON_ALPHANUMERIC.remove(b'-').remove(b'.').remove(b'_').remove(b'~').remove(b':');
    utf8_percent_encode(text, ESCAPES).to_string()
}

/// Parses a Go duration such as `1m30s` into nanoseconds.
pub(crate) fn parse_duration(text: &str) -> Result<i64, String> {
    let invalid = || format!("time: invalid duration {}", quote(text));
    let unsigned = text.strip_prefix(['-', '+']).unwrap_or(text);
    if unsigned.is_empty() {
        return Err(invalid());
    }
    let mut total = 0_i128;
    for term in go_duration::split_terms(unsigned) {
        // Go reports a malformed number before a wrong unit.
        term.scaled(1).ok_or_else(invalid)?;
        let unit_nanos = term.unit_nanos().ok_or_else(|| match term.unit {
            "" => format!("time: missing unit in duration {}", quote(text)),
            unit => format!("time: unknown unit {} in duration {}", quote(unit), quote(text)),
        })?;
        total = total.saturating_add(term.scaled(unit_nanos).ok_or_else(invalid)?);
    }
    let total = i64::try_from(total).map_err(|_| invalid())?;
    Ok(if text.starts_with('-') { -total } else { total })
}

/// Formats a duration as Go does, with millisecond precision.
pub(crate) fn format_duration(nanos: i64) -> String {
    let sign = if nanos <= -1_000_000 { "-" } else { "" };
    format!("{sign}{}", Span::nanos(nanos.unsigned_abs()).to_go_string())
}

/// Formats the time elapsed since an RFC 3339 timestamp, as shown in the `AGE` column.
pub(crate) fn format_age(timestamp: &str, now_nanos: i64) -> String {
    let Some((seconds, nanos)) = time::parse(timestamp) else { return "<unknown>".to_owned() };
    let timestamp_nanos = seconds.saturating_mul(SECOND_NANOS).saturating_add(nanos.into());
    time::human_duration(now_nanos.saturating_sub(timestamp_nanos) / SECOND_NANOS)
}
