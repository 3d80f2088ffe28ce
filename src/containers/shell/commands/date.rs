//! `date`: prints the virtual time in UTC.

use super::support::*;
use crate::kernel::calendar::{date_from_days, days_since_epoch};

const DAY_SECONDS: i64 = 86_400;
/// The Unix time of the last second of the year 9999.
const MAX_SECONDS: i64 = 253_402_300_799;
const WEEKDAYS: &str = "Sunday Monday Tuesday Wednesday Thursday Friday Saturday";
const MONTHS: &str =
    "January February March April May June July August September October November December";

pub(super) fn start(cx: &mut Context, args: &[String]) -> Outcome {
    let options =
        Options::parse(cx, args, "u|utc|universal d|date= I|iso-8601? R|rfc-2822|rfc-email")?;
    let zone = cx.env("TZ").filter(|_| !options.has("u")).unwrap_or("");
    if !["", "UTC", "UTC0", "Etc/UTC"].contains(&zone) {
        return Err(cx.unsupported(format!("TZ={zone}")));
    }
    let format = match (&options.operands[..], options.value("I")) {
        ([format], None) if format.starts_with('+') => &format[1..],
        // Real `date` parses an operand without a leading `+` as the date to set. A word of only letters is
        // therefore rejected as an invalid date.
        ([word], None) if word.bytes().all(|byte| byte.is_ascii_alphabetic()) => {
            return Err(failure(format!("invalid date '{word}'")));
        }
        ([], None) if options.has("R") => "%a, %d %b %Y %T %z",
        ([], None) => "%a %b %e %T %Z %Y",
        ([], Some(unit)) if "date".starts_with(unit) => "%F",
        ([], Some(unit)) if "minutes".starts_with(unit) => "%FT%R+00:00",
        ([], Some(unit)) if "seconds".starts_with(unit) => "%FT%T+00:00",
        _ => return Err(cx.unsupported(args.join(" "))),
    };
    if cx.table.hides_calendar && !format.contains("%s") && !options.has("d") {
        return Err(crate::NotSimulated::Program(cx.current().argv.to_vec()).into());
    }
    let (seconds, nanos) = chosen_time(cx, &options)?;
    let text =
        format_time(format, seconds, nanos).ok_or_else(|| cx.unsupported(format!("+{format}")))?;
    print_line(cx, text);
    exit(true)
}

/// Returns the time given with `-d`, or the current time if the option is absent.
pub(super) fn chosen_time(cx: &mut Context, options: &Options) -> Result<(i64, u32), Stop> {
    let Some(text) = options.value("d") else { return Ok(cx.unix_time()) };
    let seconds = parse_time(text).filter(|seconds| (0..=MAX_SECONDS).contains(seconds));
    Ok((seconds.ok_or_else(|| cx.unsupported(format!("-d {text}")))?, 0))
}

/// Parses `@SECONDS` and `YYYY-MM-DD[ hh:mm[:ss]]`.
fn parse_time(text: &str) -> Option<i64> {
    if let Some(seconds) = text.strip_prefix('@') {
        return seconds.parse().ok();
    }
    let text = text.trim_end_matches('Z').replace('T', " ");
    let mut fields =
        text.split(['-', ' ', ':']).map(|field| field.parse::<u16>().map_or(0, i64::from));
    let [year, month, day, hour, minute, second] = [(); 6].map(|()| fields.next().unwrap_or(0));
    let seconds =
        days_since_epoch(year, month, day)? * DAY_SECONDS + hour * 3600 + minute * 60 + second;
    format_time("%F %T", seconds, 0)?.starts_with(&text).then_some(seconds)
}

/// Formats a time like `strftime` in the C locale. Returns `None` for an unknown conversion specifier.
pub(super) fn format_time(format: &str, seconds: i64, nanos: u32) -> Option<String> {
    let seconds = seconds.clamp(0, MAX_SECONDS);
    let (days, hour) = (seconds / DAY_SECONDS, seconds / 3600 % 24);
    let ((year, month, day), weekday) = (date_from_days(days), (days + 4) % 7);
    let name = |names: &'static str, index: i64| names.split(' ').nth(index.try_into().ok()?);
    let (mut result, mut rest) = (String::new(), format);
    while let Some((literal, after)) = rest.split_once('%') {
        let (flag, after) =
            after.split_at(usize::from(after.starts_with(['-', ':', '3', '6', '9'])));
        let conversion;
        (conversion, rest) = after.split_at_checked(1)?;
        let number =
            |value: i64, width: usize| format!("{value:00$}", if flag == "-" { 0 } else { width });
        result += literal;
        result += &match conversion {
            "N" => format!("{nanos:09}")[..flag.parse().unwrap_or(9)].to_owned(),
            "z" => if flag == ":" { "+00:00" } else { "+0000" }.to_owned(),
            _ if !matches!(flag, "" | "-") => return None,
            "Y" => number(year, 4),
            "y" => number(year % 100, 2),
            "m" => number(month, 2),
            "e" if flag.is_empty() => format!("{day:2}"),
            "d" | "e" => number(day, 2),
            "j" => number(days - days_since_epoch(year, 1, 1)? + 1, 3),
            "H" => number(hour, 2),
            "I" => number((hour + 11) % 12 + 1, 2),
            "M" => number(seconds / 60 % 60, 2),
            "S" => number(seconds % 60, 2),
            "s" => number(seconds, 1),
            "u" => number((weekday + 6) % 7 + 1, 1),
            "w" => number(weekday, 1),
            "A" => name(WEEKDAYS, weekday)?.to_owned(),
            "a" => name(WEEKDAYS, weekday)?[..3].to_owned(),
            "B" => name(MONTHS, month - 1)?.to_owned(),
            "b" | "h" => name(MONTHS, month - 1)?[..3].to_owned(),
            "p" => name("AM PM", hour / 12)?.to_owned(),
            "F" => format_time("%Y-%m-%d", seconds, 0)?,
            "T" | "X" => format_time("%H:%M:%S", seconds, 0)?,
            "D" | "x" => format_time("%m/%d/%y", seconds, 0)?,
            "R" => format_time("%H:%M", seconds, 0)?,
            "r" => format_time("%I:%M:%S %p", seconds, 0)?,
            "c" => format_time("%a %b %e %T %Y", seconds, 0)?,
            "Z" => "UTC".to_owned(),
            "n" | "t" | "%" => conversion.chars().map(escaped).collect(),
            _ => return None,
        };
    }
    Some(result + rest)
}
