//! RFC 3339 timestamps, and ages as kubectl prints them.

use prova_api::printer_columns::human_seconds;
use prova_kernel::calendar;

const DAY: i64 = 86_400;

/// Formats a UTC timestamp as a Kubernetes `Time`, or as a `MicroTime` if `micros` is given.
pub fn format(unix_seconds: i64, micros: Option<u32>) -> String {
    let (year, month, day) = calendar::date_from_days(unix_seconds.div_euclid(DAY));
    let rest = unix_seconds.rem_euclid(DAY);
    let (hour, minute, second) = (rest / 3600, rest / 60 % 60, rest % 60);
    let fraction = micros.map(|micros| format!(".{micros:06}")).unwrap_or_default();
    format!("{year:04}-{month:02}-{day:02}T{hour:02}:{minute:02}:{second:02}{fraction}Z")
}

/// Parses a time in any zone into Unix seconds and nanoseconds.
pub fn parse(rfc3339: &str) -> Option<(i64, u32)> {
    let (date, rest) = rfc3339.split_once('T')?;
    let [year, month, day] = parse_fixed_width_numbers(date, '-', [4, 2, 2])?;
    let (clock, rest) = rest.split_at_checked(8)?;
    let [hour, minute, second] = parse_fixed_width_numbers(clock, ':', [2, 2, 2])?;
    let (fraction, zone) = rest.split_at(rest.find(['Z', '+', '-'])?);
    let nanos = match fraction.strip_prefix(['.', ',']) {
        Some(digits) if is_digits(digits) => format!("{digits:0<9}").get(..9)?.parse().ok()?,
        None if fraction.is_empty() => 0,
        _ => return None,
    };
    let offset = if zone == "Z" {
        0
    } else {
        let [hours, minutes] =
            parse_fixed_width_numbers(zone.strip_prefix(['+', '-'])?, ':', [2, 2])?;
        let size = (hours <= 24 && minutes <= 60).then_some(hours * 3600 + minutes * 60)?;
        if zone.starts_with('-') { -size } else { size }
    };
    let days = days_since_epoch(year, month, day)?;
    (hour < 24 && minute < 60 && second < 60)
        .then_some((days * DAY + hour * 3600 + minute * 60 + second - offset, nanos))
}

/// Returns whether a timestamp has exactly six fractional digits, as required in Leases and Events.
///
/// Source: kubernetes/apimachinery:pkg/apis/meta/v1/micro_time.go `RFC3339Micro`.
pub fn has_microseconds(time: &str) -> bool {
    let fraction = time.split_once(['.', ',']).map_or("", |(_, fraction)| fraction);
    fraction.bytes().take_while(u8::is_ascii_digit).count() == 6
}

/// An age with two or three significant digits, as in the column `AGE`.
///
/// Source: kubernetes/apimachinery:pkg/util/duration/duration.go `HumanDuration`.
pub fn human_duration(seconds: i64) -> String {
    if seconds < -1 { "<invalid>".to_owned() } else { human_seconds(seconds.max(0).unsigned_abs()) }
}

/// Whether a text is one or more decimal digits.
pub(crate) fn is_digits(text: &str) -> bool {
    !text.is_empty() && text.bytes().all(|byte| byte.is_ascii_digit())
}

fn parse_fixed_width_numbers<const N: usize>(
    text: &str,
    separator: char,
    widths: [usize; N],
) -> Option<[i64; N]> {
    let (mut parts, mut numbers) = (text.split(separator), [0; N]);
    for (number, width) in numbers.iter_mut().zip(widths) {
        *number =
            parts.next().filter(|part| part.len() == width && is_digits(part))?.parse().ok()?;
    }
    parts.next().is_none().then_some(numbers)
}

/// Returns the number of days from the start of 1970 to a date with a four-digit year, or `None` if the date
/// is invalid.
pub(crate) fn days_since_epoch(year: i64, month: i64, day: i64) -> Option<i64> {
    Some(calendar::days_since_epoch(year, month, day))
        .filter(|days| calendar::date_from_days(*days) == (year, month, day))
}
