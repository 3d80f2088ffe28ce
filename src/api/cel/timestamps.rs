//! CEL's timestamps and durations.
//!
//! Source: google/cel-spec:doc/langdef.md "Timestamps"; google/cel-go:common/types/{timestamp,duration}.go.

use crate::api::time_zone::{Zone, date, days};
use crate::kernel::go_duration;

use super::evaluate::Outcome;
use super::opaque_values::Special;
use super::value::Value;

const SECOND: i128 = 1_000_000_000;
const DAY_SECONDS: i64 = 86_400;

/// The first and the last moment that there can be: the beginning of year 1 and the end of year 9999
/// \[s since 1970\].
const MOMENTS: std::ops::RangeInclusive<i128> = -62_135_596_800..=253_402_300_799;

/// The beginning of year 1 \[ns since 1970\].
pub(super) const FIRST: i128 = *MOMENTS.start() * SECOND;

/// A moment within [`MOMENTS`].
fn within(nanos: i128, ahead: i64) -> Outcome {
    if MOMENTS.contains(&nanos.div_euclid(SECOND)) {
        Ok(Special::Timestamp(nanos, ahead).into())
    } else {
        Err("timestamp overflow".to_owned())
    }
}

/// A time that fits into 64 bits.
fn lasting(nanos: i128) -> Outcome {
    match i64::try_from(nanos) {
        Ok(_) => Ok(Special::Duration(nanos).into()),
        Err(_) => Err("integer overflow".to_owned()),
    }
}

/// Reads a moment as Go does: nanoseconds since 1970, and how far the clock is ahead of UTC \[s\].
///
/// That is RFC 3339, and a little more: an hour may have one digit, and a comma may stand for the point.
/// Source: golang/go:src/time/format.go `parse`.
fn timestamp(text: &str) -> Option<(i128, i64)> {
    let (day, clock) = text.split_once('T')?;
    let (year, month, day) = (digits(day.get(..4)?)?, day.get(4..7)?, day.get(7..)?);
    let two =
        |text: &str, mark: char| digits(text.strip_prefix(mark).filter(|own| own.len() == 2)?);
    let (month, day) = (two(month, '-')?, two(day, '-')?);
    let (hour, clock) = clock.split_once(':')?;
    let (minute, second, rest) = (clock.get(..2)?, clock.get(2..5)?, clock.get(5..)?);
    let (minute, second) = (digits(minute)?, two(second, ':')?);
    let hour = digits(hour).filter(|_| hour.len() <= 2)?;
    if date(days(year, month, day)) != (year, month, day) || hour > 23 || minute > 59 || second > 59
    {
        return None;
    }
    let end = rest.find(['Z', '+', '-'])?;
    let fraction = match rest[..end].strip_prefix(['.', ',']) {
        // What is finer than a nanosecond is cut off.
        Some(all) if digits(all).is_some() => {
            let kept = &all[..all.len().min(9)];
            kept.parse::<i128>().ok()? * 10_i128.pow(9 - u32::try_from(kept.len()).ok()?)
        }
        Some(_) => return None,
        None if end == 0 => 0,
        None => return None,
    };
    let offset = offset(&rest[end..])?;
    let seconds = days(year, month, day) * DAY_SECONDS + hour * 3_600 + minute * 60 + second;
    Some((i128::from(seconds - offset) * SECOND + fraction, offset))
}

/// A number that is written with nothing but digits; a very long one is not told exactly.
fn digits(text: &str) -> Option<i64> {
    let is_number = !text.is_empty() && text.bytes().all(|own| own.is_ascii_digit());
    is_number.then(|| text.parse().unwrap_or(i64::MAX))
}

/// `Z`, `+02:00`: how far a clock is ahead of UTC \[s\]. Go lets 24 hours and 60 minutes pass.
fn offset(text: &str) -> Option<i64> {
    if text == "Z" {
        return Some(0);
    }
    let sign = if text.starts_with('-') { -1 } else { 1 };
    let (hours, minutes) = text.strip_prefix(['+', '-'])?.split_once(':')?;
    if hours.len() != 2 || minutes.len() != 2 {
        return None;
    }
    let hours = digits(hours).filter(|own| *own <= 24)?;
    let minutes = digits(minutes).filter(|own| *own <= 60)?;
    Some(sign * (hours * 3_600 + minutes * 60))
}

/// The offset that stands for a zone, which may be shorter: `+2:00` \[s\].
///
/// Source: google/cel-go:common/types/timestamp.go `timeZone`.
fn zone_offset(text: &str) -> Option<i64> {
    let sign = if text.starts_with('-') { -1 } else { 1 };
    let (hours, minutes) = text.split_once(':')?;
    let hours = digits(hours.strip_prefix(['+', '-']).unwrap_or(hours)).filter(|own| *own < 100)?;
    let minutes = digits(minutes).filter(|own| *own <= 59)?;
    Some(sign * (hours * 3_600 + minutes * 60))
}

/// Reads `1h30m` as Go does.
fn duration(text: &str) -> Option<i128> {
    let (sign, rest) = match text.strip_prefix('-') {
        Some(rest) => (-1, rest),
        None => (1, text.strip_prefix('+').unwrap_or(text)),
    };
    let mut sum = 0_i128;
    // Go accepts the Greek mu as well as the micro sign.
    for term in go_duration::terms(&rest.replace('\u{3bc}', "µ")) {
        let nanos = term.scaled(term.unit_nanos()?).filter(|_| term.fraction.len() <= 18)?;
        sum = sum.checked_add(nanos)?;
    }
    (!text.is_empty() && sum <= i128::from(i64::MAX)).then_some(sign * sum)
}

/// A moment as RFC 3339 writes it, by a clock that is so far ahead of UTC.
pub(super) fn written(nanos: i128, ahead: i64) -> String {
    let (seconds, rest) = (nanos.div_euclid(SECOND), nanos.rem_euclid(SECOND));
    let seconds = i64::try_from(seconds).unwrap_or_default() + ahead;
    let (year, month, day) = date(seconds.div_euclid(DAY_SECONDS));
    let clock = seconds.rem_euclid(DAY_SECONDS);
    let (hour, minute, second) = (clock / 3_600, clock / 60 % 60, clock % 60);
    let fraction = if rest == 0 { String::new() } else { format!(".{rest:09}") };
    let fraction = fraction.trim_end_matches('0');
    let sign = if ahead < 0 { '-' } else { '+' };
    let zone = match ahead.abs() / 60 {
        0 => "Z".to_owned(),
        minutes => format!("{sign}{:02}:{:02}", minutes / 60, minutes % 60),
    };
    format!("{year:04}-{month:02}-{day:02}T{hour:02}:{minute:02}:{second:02}{fraction}{zone}")
}

/// Whether a text is a day: `2026-01-31`.
pub(super) fn is_date(text: &str) -> bool {
    text.len() == 10 && timestamp(&format!("{text}T00:00:00Z")).is_some()
}

/// Whether a text is a moment as formats understand that, which let `t` and `z` pass.
///
/// Source: go-openapi/strfmt:time.go `IsDateTime`.
pub(super) fn is_date_time(text: &str) -> bool {
    let lower = text.to_ascii_lowercase();
    let Some((date, clock)) = lower.split_once('t') else { return false };
    let fits = |clock: &str| timestamp(&format!("2000-01-01T{clock}")).is_some();
    let is_full = clock.as_bytes().get(2) == Some(&b':') && !clock.contains(',');
    is_date(date) && is_full && fits(&clock.to_ascii_uppercase())
}

/// Whether a text is a moment.
pub(super) fn is_moment(text: &str) -> bool {
    timestamp(text).is_some()
}

/// Whether there is a moment so many seconds after 1970.
pub(super) fn is_second(seconds: i64) -> bool {
    MOMENTS.contains(&i128::from(seconds))
}

/// Whether a text is a duration.
pub(super) fn is_duration(text: &str) -> bool {
    duration(text).is_some()
}

/// A duration as `string(x)` gives it: `5400s`.
pub(super) fn seconds(nanos: i128) -> String {
    let sign = if nanos < 0 { "-" } else { "" };
    let (whole, rest) = (nanos.abs() / SECOND, nanos.abs() % SECOND);
    let fraction = if rest == 0 { String::new() } else { format!(".{rest:09}") };
    format!("{sign}{whole}{}s", fraction.trim_end_matches('0'))
}

/// Calls a function about time; none when there is none for these values.
pub(super) fn call(name: &str, args: &[Value]) -> Option<Outcome> {
    let none = |what: &str| Err(format!("type conversion error from 'string' to '{what}'"));
    match (name, args) {
        ("timestamp", [Value::Text(text)]) => Some(match timestamp(text) {
            Some((nanos, ahead)) => within(nanos, ahead),
            None => none("google.protobuf.Timestamp"),
        }),
        ("timestamp", [Value::Int(own)]) => Some(within(i128::from(*own) * SECOND, 0)),
        ("duration", [Value::Text(text)]) => Some(match duration(text) {
            Some(nanos) => lasting(nanos),
            None => none("google.protobuf.Duration"),
        }),
        (_, [Value::Special(own), rest @ ..]) => match (&**own, rest) {
            (Special::Timestamp(..), []) if name == "timestamp" => Some(Ok(args[0].clone())),
            (Special::Duration(_), []) if name == "duration" => Some(Ok(args[0].clone())),
            (Special::Timestamp(own, _), []) => part(name, *own, Some(0)),
            (Special::Timestamp(own, _), [Value::Text(zone)]) => {
                part(name, *own, ahead(zone, *own))
            }
            (Special::Duration(own), []) => length(name, *own),
            _ => None,
        },
        _ => None,
    }
}

/// How far the clocks of a zone are ahead of UTC at a moment \[s\].
fn ahead(zone: &str, nanos: i128) -> Option<i64> {
    let moment = i64::try_from(nanos.div_euclid(SECOND)).ok()?;
    match Zone::named(zone) {
        Some(own) => Some(own.local(moment) - moment),
        None => zone_offset(zone),
    }
}

/// A part of a date: months and days of the month count from 0, but for `getDate`.
fn part(name: &str, nanos: i128, ahead: Option<i64>) -> Option<Outcome> {
    let Some(ahead) = ahead else { return Some(Err("unknown time zone".to_owned())) };
    let seconds = i64::try_from(nanos.div_euclid(SECOND)).ok()? + ahead;
    let (day_number, clock) = (seconds.div_euclid(DAY_SECONDS), seconds.rem_euclid(DAY_SECONDS));
    let (year, month, day) = date(day_number);
    Some(Ok(Value::Int(match name {
        "getFullYear" => year,
        "getMonth" => month - 1,
        "getDate" => day,
        "getDayOfMonth" => day - 1,
        "getDayOfYear" => day_number - days(year, 1, 1),
        // The first of January 1970 was a Thursday.
        "getDayOfWeek" => (day_number + 4).rem_euclid(7),
        "getHours" => clock / 3_600,
        "getMinutes" => clock / 60 % 60,
        "getSeconds" => clock % 60,
        "getMilliseconds" => i64::try_from(nanos.rem_euclid(SECOND) / 1_000_000).ok()?,
        _ => return None,
    })))
}

/// A whole duration in one unit.
fn length(name: &str, nanos: i128) -> Option<Outcome> {
    let unit = match name {
        "getHours" => 3_600 * SECOND,
        "getMinutes" => 60 * SECOND,
        "getSeconds" => SECOND,
        "getMilliseconds" => SECOND / 1_000,
        _ => return None,
    };
    Some(Ok(Value::Int(i64::try_from(nanos / unit).ok()?)))
}

/// `+` and `-` with moments and durations; none when they do not fit.
pub(super) fn calculate(operator: char, a: &Value, b: &Value) -> Option<Outcome> {
    use Special::{Duration, Timestamp};
    let (Value::Special(a), Value::Special(b)) = (a, b) else { return None };
    Some(match (operator, &**a, &**b) {
        ('+', Timestamp(a, ahead), Duration(b)) | ('+', Duration(b), Timestamp(a, ahead)) => {
            within(a + b, *ahead)
        }
        ('+', Duration(a), Duration(b)) => lasting(a + b),
        ('-', Timestamp(a, _), Timestamp(b, _)) | ('-', Duration(a), Duration(b)) => lasting(a - b),
        ('-', Timestamp(a, ahead), Duration(b)) => within(a - b, *ahead),
        _ => return None,
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    /// What Go's `time.Parse(time.RFC3339, …)` takes and refuses.
    #[test]
    fn moments_are_read_as_go_reads_them() {
        for text in [
            "2026-03-01T10:00:00Z",
            "2026-03-01T10:00:00.123456789123+02:00",
            "2026-03-01T10:00:00,5-11:30",
            "2026-03-01T9:00:00Z",
        ] {
            assert!(is_moment(text), "{text}");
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
            assert!(!is_moment(text), "{text}");
        }
        assert!(is_date_time("2026-03-01t10:00:00z") && !is_date_time("2026-03-01T9:00:00Z"));
        assert_eq!(zone_offset("+2:00"), Some(7_200));
    }
}
