//! CEL's timestamps and durations.
//!
//! Source: google/cel-spec:doc/langdef.md "Timestamps"; google/cel-go:common/types/{timestamp,duration}.go.

use crate::api::time_zone::TimeZone;
use crate::kernel::calendar::{self, date_from_days, days_since_epoch};
use crate::kernel::go_duration;

use super::evaluate::EvalResult;
use super::opaque_values::OpaqueValue;
use super::value::Value;

const SECOND: i128 = 1_000_000_000;
const DAY_SECONDS: i64 = 86_400;

/// The valid timestamps in Unix seconds, from the start of year 1 to the end of year 9999.
const TIMESTAMP_RANGE: std::ops::RangeInclusive<i128> = -62_135_596_800..=253_402_300_799;

/// The start of year 1 in Unix nanoseconds.
pub(super) const MIN_TIMESTAMP: i128 = *TIMESTAMP_RANGE.start() * SECOND;

fn checked_timestamp(nanos: i128, offset: i64) -> EvalResult {
    if TIMESTAMP_RANGE.contains(&nanos.div_euclid(SECOND)) {
        Ok(OpaqueValue::Timestamp(nanos, offset).into())
    } else {
        Err("timestamp overflow".to_owned())
    }
}

/// Fails if the duration does not fit in 64 bits.
fn checked_duration(nanos: i128) -> EvalResult {
    match i64::try_from(nanos) {
        Ok(_) => Ok(OpaqueValue::Duration(nanos).into()),
        Err(_) => Err("integer overflow".to_owned()),
    }
}

/// Parses a timestamp like Go. Returns Unix nanoseconds and the UTC offset in seconds.
///
/// In addition to RFC 3339 syntax, Go accepts a single-digit hour.
/// Source: golang/go:src/time/format.go `parse`.
fn parse_timestamp(text: &str) -> Option<(i128, i64)> {
    let (day, clock) = text.split_once('T')?;
    let padding = if clock.find(':') == Some(1) { "0" } else { "" };
    let time = calendar::parse_rfc3339(&format!("{day}T{padding}{clock}"))?;
    Some((i128::from(time.unix_seconds) * SECOND + i128::from(time.nanos), time.offset_seconds))
}

/// Parses a string of ASCII digits, saturating on overflow.
fn parse_digits(text: &str) -> Option<i64> {
    let is_number = !text.is_empty() && text.bytes().all(|byte| byte.is_ascii_digit());
    is_number.then(|| text.parse().unwrap_or(i64::MAX))
}

/// Parses a time zone written as a UTC offset and returns the offset in seconds. Short forms such as `+2:00`
/// are allowed.
///
/// Source: google/cel-go:common/types/timestamp.go `timeZone`.
fn parse_zone_offset(text: &str) -> Option<i64> {
    let sign = if text.starts_with('-') { -1 } else { 1 };
    let (hours, minutes) = text.split_once(':')?;
    let hours = parse_digits(hours.strip_prefix(['+', '-']).unwrap_or(hours))
        .filter(|hours| *hours < 100)?;
    let minutes = parse_digits(minutes).filter(|minutes| *minutes <= 59)?;
    Some(sign * (hours * 3_600 + minutes * 60))
}

/// Parses a Go duration such as `1h30m`.
fn parse_duration(text: &str) -> Option<i128> {
    let (sign, rest) = match text.strip_prefix('-') {
        Some(rest) => (-1, rest),
        None => (1, text.strip_prefix('+').unwrap_or(text)),
    };
    let mut sum = 0_i128;
    // Go accepts the Greek mu as well as the micro sign.
    for term in go_duration::split_terms(&rest.replace('\u{3bc}', "µ")) {
        let nanos = term.scaled(term.unit_nanos()?).filter(|_| term.fraction.len() <= 18)?;
        sum = sum.checked_add(nanos)?;
    }
    (!text.is_empty() && sum <= i128::from(i64::MAX)).then_some(sign * sum)
}

/// Formats a timestamp as RFC 3339 with the given UTC offset.
pub(super) fn format_timestamp(nanos: i128, offset: i64) -> String {
    let (seconds, rest) = (nanos.div_euclid(SECOND), nanos.rem_euclid(SECOND));
    let seconds = i64::try_from(seconds).unwrap_or_default();
    let fraction = if rest == 0 { String::new() } else { format!(".{rest:09}") };
    calendar::format_rfc3339(seconds, fraction.trim_end_matches('0'), offset)
}

/// Whether `text` is a date such as `2026-01-31`.
pub(super) fn is_date(text: &str) -> bool {
    text.len() == 10 && parse_timestamp(&format!("{text}T00:00:00Z")).is_some()
}

/// Whether `text` matches the `date-time` format, which allows lowercase `t` and `z`.
///
/// Source: go-openapi/strfmt:time.go `IsDateTime`.
pub(super) fn is_date_time(text: &str) -> bool {
    let lower = text.to_ascii_lowercase();
    let Some((date, clock)) = lower.split_once('t') else { return false };
    let is_valid = |clock: &str| parse_timestamp(&format!("2000-01-01T{clock}")).is_some();
    let is_full = clock.as_bytes().get(2) == Some(&b':') && !clock.contains(',');
    is_date(date) && is_full && is_valid(&clock.to_ascii_uppercase())
}

pub(super) fn is_timestamp(text: &str) -> bool {
    parse_timestamp(text).is_some()
}

pub(super) fn is_in_timestamp_range(seconds: i64) -> bool {
    TIMESTAMP_RANGE.contains(&i128::from(seconds))
}

pub(super) fn is_duration(text: &str) -> bool {
    parse_duration(text).is_some()
}

/// Formats a duration like `string(x)`, for example `5400s`.
pub(super) fn format_duration(nanos: i128) -> String {
    let sign = if nanos < 0 { "-" } else { "" };
    let (seconds, rest) = (nanos.abs() / SECOND, nanos.abs() % SECOND);
    let fraction = if rest == 0 { String::new() } else { format!(".{rest:09}") };
    format!("{sign}{seconds}{}s", fraction.trim_end_matches('0'))
}

/// Calls a timestamp or duration function. Returns `None` if no overload matches.
pub(super) fn call_function(name: &str, args: &[Value]) -> Option<EvalResult> {
    let conversion_error =
        |target: &str| Err(format!("type conversion error from 'string' to '{target}'"));
    match (name, args) {
        ("timestamp", [Value::Text(text)]) => Some(match parse_timestamp(text) {
            Some((nanos, offset)) => checked_timestamp(nanos, offset),
            None => conversion_error("google.protobuf.Timestamp"),
        }),
        ("timestamp", [Value::Int(secs)]) => Some(checked_timestamp(i128::from(*secs) * SECOND, 0)),
        ("duration", [Value::Text(text)]) => Some(match parse_duration(text) {
            Some(nanos) => checked_duration(nanos),
            None => conversion_error("google.protobuf.Duration"),
        }),
        (_, [Value::Special(opaque), rest @ ..]) => match (&**opaque, rest) {
            (OpaqueValue::Timestamp(..), []) if name == "timestamp" => Some(Ok(args[0].clone())),
            (OpaqueValue::Duration(_), []) if name == "duration" => Some(Ok(args[0].clone())),
            (OpaqueValue::Timestamp(nanos, _), []) => timestamp_component(name, *nanos, Some(0)),
            (OpaqueValue::Timestamp(nanos, _), [Value::Text(zone)]) => {
                timestamp_component(name, *nanos, utc_offset_at(zone, *nanos))
            }
            (OpaqueValue::Duration(nanos), []) => duration_in_unit(name, *nanos),
            _ => None,
        },
        _ => None,
    }
}

/// Returns a zone's UTC offset in seconds at the given time.
fn utc_offset_at(zone: &str, nanos: i128) -> Option<i64> {
    let time = i64::try_from(nanos.div_euclid(SECOND)).ok()?;
    match TimeZone::named(zone) {
        Some(zone) => Some(zone.offset_seconds(time)),
        None => parse_zone_offset(zone),
    }
}

/// Returns one component of a timestamp. Months and days are zero-based, except for `getDate`.
fn timestamp_component(name: &str, nanos: i128, offset: Option<i64>) -> Option<EvalResult> {
    let Some(offset) = offset else { return Some(Err("unknown time zone".to_owned())) };
    let seconds = i64::try_from(nanos.div_euclid(SECOND)).ok()? + offset;
    let (day_number, clock) = (seconds.div_euclid(DAY_SECONDS), seconds.rem_euclid(DAY_SECONDS));
    let (year, month, day) = date_from_days(day_number);
    Some(Ok(Value::Int(match name {
        "getFullYear" => year,
        "getMonth" => month - 1,
        "getDate" => day,
        "getDayOfMonth" => day - 1,
        "getDayOfYear" => day_number - days_since_epoch(year, 1, 1)?,
        // The first of January 1970 was a Thursday.
        "getDayOfWeek" => (day_number + 4).rem_euclid(7),
        "getHours" => clock / 3_600,
        "getMinutes" => clock / 60 % 60,
        "getSeconds" => clock % 60,
        "getMilliseconds" => i64::try_from(nanos.rem_euclid(SECOND) / 1_000_000).ok()?,
        _ => return None,
    })))
}

fn duration_in_unit(name: &str, nanos: i128) -> Option<EvalResult> {
    let unit = match name {
        "getHours" => 3_600 * SECOND,
        "getMinutes" => 60 * SECOND,
        "getSeconds" => SECOND,
        "getMilliseconds" => SECOND / 1_000,
        _ => return None,
    };
    Some(Ok(Value::Int(i64::try_from(nanos / unit).ok()?)))
}

/// Adds or subtracts timestamps and durations. Returns `None` for other operand types.
pub(super) fn apply_arithmetic(operator: char, a: &Value, b: &Value) -> Option<EvalResult> {
    use OpaqueValue::{Duration, Timestamp};
    let (Value::Special(a), Value::Special(b)) = (a, b) else { return None };
    Some(match (operator, &**a, &**b) {
        ('+', Timestamp(a, offset), Duration(b)) | ('+', Duration(b), Timestamp(a, offset)) => {
            checked_timestamp(a + b, *offset)
        }
        ('+', Duration(a), Duration(b)) => checked_duration(a + b),
        ('-', Timestamp(a, _), Timestamp(b, _)) | ('-', Duration(a), Duration(b)) => {
            checked_duration(a - b)
        }
        ('-', Timestamp(a, offset), Duration(b)) => checked_timestamp(a - b, *offset),
        _ => return None,
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The cases follow Go's `time.Parse(time.RFC3339, …)`.
    #[test]
    fn timestamps_parse_like_go() {
        for text in [
            "2026-03-01T10:00:00Z",
            "2026-03-01T10:00:00.123456789123+02:00",
            "2026-03-01T10:00:00,5-11:30",
            "2026-03-01T9:00:00Z",
        ] {
            assert!(is_timestamp(text), "{text}");
        }
        for text in [
            "2026-03-01T10:00:00+2:00",
            "2026-03-01T10:00:00+02:0",
            "2026-03-01T10:00:00+0200",
            "2026-03-01T10:00:00++2:00",
            "2026-03-01T10:00:00",
            "2026-03-01T10:00:00.Z",
            "2026-03-01 10:00:00Z",
            "2026-3-01T10:00:00Z",
            "2026-02-30T10:00:00Z",
            "2026-03-01T24:00:00Z",
        ] {
            assert!(!is_timestamp(text), "{text}");
        }
        assert!(is_date_time("2026-03-01t10:00:00z") && !is_date_time("2026-03-01T9:00:00Z"));
        assert_eq!(parse_zone_offset("+2:00"), Some(7_200));
    }
}
