//! RFC 3339 timestamps, and ages as kubectl prints them.

const DAY: i64 = 86_400;

/// Formats a time in UTC: a `Time`, or with `micros` a `MicroTime`.
#[must_use]
pub fn format(unix_seconds: i64, micros: Option<u32>) -> String {
    let (year, month, day) = date_of(unix_seconds.div_euclid(DAY));
    let rest = unix_seconds.rem_euclid(DAY);
    let (hour, minute, second) = (rest / 3600, rest / 60 % 60, rest % 60);
    let fraction = micros.map(|micros| format!(".{micros:06}")).unwrap_or_default();
    format!("{year:04}-{month:02}-{day:02}T{hour:02}:{minute:02}:{second:02}{fraction}Z")
}

/// Parses a time in any zone into Unix seconds and nanoseconds.
#[must_use]
pub fn parse(rfc3339: &str) -> Option<(i64, u32)> {
    let (date, rest) = rfc3339.split_once('T')?;
    let [year, month, day] = numbers(date, '-', [4, 2, 2])?;
    let (clock, rest) = rest.split_at_checked(8)?;
    let [hour, minute, second] = numbers(clock, ':', [2, 2, 2])?;
    let (fraction, zone) = rest.split_at(rest.find(['Z', '+', '-'])?);
    let nanos = match fraction.strip_prefix(['.', ',']) {
        Some(digits) if is_digits(digits) => format!("{digits:0<9}").get(..9)?.parse().ok()?,
        None if fraction.is_empty() => 0,
        _ => return None,
    };
    let offset = if zone == "Z" {
        0
    } else {
        let [hours, minutes] = numbers(zone.strip_prefix(['+', '-'])?, ':', [2, 2])?;
        let size = (hours <= 24 && minutes <= 60).then_some(hours * 3600 + minutes * 60)?;
        if zone.starts_with('-') { -size } else { size }
    };
    let days = days_of(year, month, day)?;
    (hour < 24 && minute < 60 && second < 60)
        .then_some((days * DAY + hour * 3600 + minute * 60 + second - offset, nanos))
}

/// An age with two or three significant digits, as in the column `AGE`.
///
/// Source: kubernetes/apimachinery:pkg/util/duration/duration.go `HumanDuration`.
#[must_use]
pub fn human_duration(seconds: i64) -> String {
    let (minutes, hours, days) = (seconds / 60, seconds / 3600, seconds / DAY);
    let two = |large: i64, unit: char, small: i64, small_unit: char| match small {
        0 => format!("{large}{unit}"),
        _ => format!("{large}{unit}{small}{small_unit}"),
    };
    match seconds {
        ..-1 => "<invalid>".to_owned(),
        -1..120 => format!("{}s", seconds.max(0)),
        _ if minutes < 10 => two(minutes, 'm', seconds % 60, 's'),
        _ if hours < 3 => format!("{minutes}m"),
        _ if hours < 8 => two(hours, 'h', minutes % 60, 'm'),
        _ if hours < 48 => format!("{hours}h"),
        _ if days < 8 => two(days, 'd', hours % 24, 'h'),
        _ if days < 2 * 365 => format!("{days}d"),
        _ if days < 8 * 365 => two(days / 365, 'y', days % 365, 'd'),
        _ => format!("{}y", days / 365),
    }
}

/// Whether a text is one or more decimal digits.
pub(crate) fn is_digits(text: &str) -> bool {
    !text.is_empty() && text.bytes().all(|byte| byte.is_ascii_digit())
}

fn numbers<const N: usize>(text: &str, separator: char, widths: [usize; N]) -> Option<[i64; N]> {
    let (mut parts, mut numbers) = (text.split(separator), [0; N]);
    for (number, width) in numbers.iter_mut().zip(widths) {
        *number = parts.next().filter(|own| own.len() == width && is_digits(own))?.parse().ok()?;
    }
    parts.next().is_none().then_some(numbers)
}

/// The days from 1970 to a date of a four-digit year, if the date exists.
///
/// Years are counted from March, so that a leap day comes last; 400 years have 146,097 days.
pub(crate) fn days_of(year: i64, month: i64, day: i64) -> Option<i64> {
    let shifted = year - i64::from(month <= 2);
    let (era, in_era) = (shifted.div_euclid(400), shifted.rem_euclid(400));
    let in_year = (153 * ((month + 9) % 12) + 2) / 5 + day - 1;
    let days = era * 146_097 + in_era * 365 + in_era / 4 - in_era / 100 + in_year - 719_468;
    (date_of(days) == (year, month, day)).then_some(days)
}

fn date_of(days: i64) -> (i64, i64, i64) {
    let (era, in_era) =
        ((days + 719_468).div_euclid(146_097), (days + 719_468).rem_euclid(146_097));
    let year = (in_era - in_era / 1460 + in_era / 36_524 - in_era / 146_096) / 365;
    let in_year = in_era - (365 * year + year / 4 - year / 100);
    let from_march = (5 * in_year + 2) / 153;
    let month = (from_march + 2) % 12 + 1;
    (era * 400 + year + i64::from(month <= 2), month, in_year - (153 * from_march + 2) / 5 + 1)
}
