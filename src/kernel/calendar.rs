//! Dates of the Gregorian calendar and RFC 3339 timestamps, computed by `jiff`.
//!
//! Two things are not left to `jiff`, because it would change results. Its years end with 9999, which a valid
//! timestamp passes in another zone, so dates are computed within the calendar's cycle of 400 years. And its
//! parser accepts text that Go refuses, such as a space for the `T`, so the layout is checked here.

use jiff::Timestamp;
use jiff::civil::{Date, DateTime, date};
use jiff::tz::Offset;

const DAY_SECONDS: i64 = 86_400;
const UNIX_EPOCH: Date = date(1970, 1, 1);
const CYCLE_YEARS: i64 = 400;
const CYCLE_DAYS: i64 = 146_097;

/// The period after which dates and weekdays repeat.
pub const CYCLE_SECONDS: i64 = CYCLE_DAYS * DAY_SECONDS;

/// A parsed RFC 3339 timestamp.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Rfc3339Time {
    /// Seconds since 1970-01-01T00:00:00Z.
    pub unix_seconds: i64,
    /// The fraction of the second, truncated to nanoseconds.
    pub nanos: u32,
    /// The written UTC offset, in seconds east of UTC.
    pub offset_seconds: i64,
}

/// The number of days from 1970-01-01 to a date, or `None` if there is no such date.
pub fn days_since_epoch(year: i64, month: i64, day: i64) -> Option<i64> {
    let year_of_cycle = i16::try_from(year.rem_euclid(CYCLE_YEARS)).ok()?;
    let date = Date::new(year_of_cycle, month.try_into().ok()?, day.try_into().ok()?).ok()?;
    let days = date.duration_since(UNIX_EPOCH).as_secs() / DAY_SECONDS;
    Some(days + year.div_euclid(CYCLE_YEARS) * CYCLE_DAYS)
}

/// Converts days since 1970-01-01 to (year, month, day).
pub fn date_from_days(days: i64) -> (i64, i64, i64) {
    let date = within_cycle(days.rem_euclid(CYCLE_DAYS) * DAY_SECONDS);
    let year = i64::from(date.year()) + days.div_euclid(CYCLE_DAYS) * CYCLE_YEARS;
    (year, date.month().into(), date.day().into())
}

/// The UTC date and time, moved by whole cycles into the 400 years from 1970.
fn within_cycle(unix_seconds: i64) -> DateTime {
    let time = Timestamp::from_second(unix_seconds.rem_euclid(CYCLE_SECONDS));
    Offset::UTC.to_datetime(time.unwrap_or(Timestamp::UNIX_EPOCH))
}

/// Formats a time as RFC 3339 with a UTC offset. `fraction` follows the seconds, and is empty or like `.500`.
pub fn format_rfc3339(unix_seconds: i64, fraction: &str, offset_seconds: i64) -> String {
    let local = unix_seconds + offset_seconds;
    let (year, month, day) = date_from_days(local.div_euclid(DAY_SECONDS));
    let clock = within_cycle(local).time();
    let text = format!("{year:04}-{month:02}-{day:02}T{clock}{fraction}");

    let sign = if offset_seconds < 0 { '-' } else { '+' };
    match offset_seconds.abs() / 60 {
        0 => text + "Z",
        minutes => format!("{text}{sign}{:02}:{:02}", minutes / 60, minutes % 60),
    }
}

/// Parses a timestamp as Go does, which also accepts a comma before the fraction.
///
/// Source: golang/go:src/time/format.go `parse`.
pub fn parse_rfc3339(text: &str) -> Option<Rfc3339Time> {
    const LAYOUT: &str = "9999-99-99T99:99:59";
    let (local, rest) = text.split_at_checked(LAYOUT.len())?;
    if !has_layout(local, LAYOUT) {
        return None;
    }
    let local: DateTime = local.parse().ok()?;

    let (fraction, zone) = rest.split_at(rest.find(['Z', '+', '-'])?);
    let offset_seconds = parse_offset(zone)?;
    Some(Rfc3339Time {
        unix_seconds: local.duration_since(UNIX_EPOCH.into()).as_secs() - offset_seconds,
        nanos: if fraction.is_empty() { 0 } else { parse_fraction(fraction)? },
        offset_seconds,
    })
}

/// Whether `text` equals `layout`, in which a digit stands for any digit up to itself.
fn has_layout(text: &str, layout: &str) -> bool {
    let fits = |(byte, max): (u8, u8)| byte == max || max <= b'9' && (b'0'..max).contains(&byte);
    text.len() == layout.len() && text.bytes().zip(layout.bytes()).all(fits)
}

/// Parses `.5` or `,5` into nanoseconds.
fn parse_fraction(text: &str) -> Option<u32> {
    let digits = text.strip_prefix(['.', ','])?;
    if digits.is_empty() || !digits.bytes().all(|byte| byte.is_ascii_digit()) {
        return None;
    }
    format!("{digits:0<9.9}").parse().ok()
}

/// Parses `Z` or `+02:00` into seconds. Go accepts up to 24 hours and 60 minutes.
fn parse_offset(text: &str) -> Option<i64> {
    if text == "Z" {
        return Some(0);
    }
    let size = text.strip_prefix(['+', '-']).filter(|size| has_layout(size, "99:99"))?;
    let hours: i64 = size[..2].parse().ok()?;
    let minutes: i64 = size[3..].parse().ok()?;
    let sign = if text.starts_with('-') { -1 } else { 1 };
    (hours <= 24 && minutes <= 60).then_some(sign * (hours * 3_600 + minutes * 60))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn dates_round_trip_beyond_the_years_of_jiff() {
        for days in [-5_000_000, -800_000, -1, 0, 59, 11_016, 20_454, 2_932_897, 9_000_000] {
            let (year, month, day) = date_from_days(days);
            assert_eq!(days_since_epoch(year, month, day), Some(days));
        }
        assert_eq!(date_from_days(20_454), (2026, 1, 1));
        assert_eq!(date_from_days(2_932_897), (10_000, 1, 1));
        assert_eq!(days_since_epoch(1900, 2, 29), None);
    }

    #[test]
    fn timestamps_are_parsed_as_by_go() {
        let parse = |text| parse_rfc3339(text).map(|time| (time.unix_seconds, time.nanos));
        assert_eq!(parse("1970-01-01T03:00:01,5+03:00"), Some((1, 500_000_000)));
        assert_eq!(parse("1970-01-01T00:00:00.1234567899Z"), Some((0, 123_456_789)));
        assert_eq!(parse("9999-12-31T23:59:59Z"), Some((253_402_300_799, 0)));
        for refused in [
            "2026-01-01 00:00:00Z",
            "2026-01-01t00:00:00z",
            "2026-01-01T00:00Z",
            "2026-01-01T00:00:00",
            "2026-01-01T00:00:00.Z",
            "2026-01-01T00:00:00+03",
            "2026-01-01T00:00:00Z[UTC]",
            "2016-12-31T23:59:60Z",
            "2026-02-29T00:00:00Z",
        ] {
            assert_eq!(parse(refused), None, "{refused}");
        }
    }

    #[test]
    fn timestamps_are_formatted_in_their_zone() {
        assert_eq!(format_rfc3339(-1, ".5", 0), "1969-12-31T23:59:59.5Z");
        assert_eq!(format_rfc3339(0, "", -12_600), "1969-12-31T20:30:00-03:30");
    }
}
