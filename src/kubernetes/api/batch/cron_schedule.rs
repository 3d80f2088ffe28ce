//! Cron schedules: `30 2 * * 1-5`, `@daily`, `@every 90m`.
//!
//! Source: robfig/cron:v3 `parser.go`, `spec.go`, `constantdelay.go`, which Kubernetes uses.

use crate::api::time_zone::{TimeZone, UnixSeconds, weekday_from_days};
use crate::kernel::Span;
use crate::kernel::calendar::{date_from_days, days_since_epoch};

const NANOS_PER_SECOND: i64 = 1_000_000_000;
const HOUR: i64 = 3600;
const DAY: i64 = 86_400;

/// A parsed cron schedule.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Schedule {
    /// Fires at the times that match the cron fields.
    Clock(CronFields),
    /// Fires at a fixed interval, in seconds.
    Every(i64),
}

/// The five cron fields as bit sets, and their time zone.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct CronFields {
    minutes: u64,
    hours: u64,
    days: u64,
    months: u64,
    weekdays: u64,
    zone: TimeZone,
}

/// The bit that is set when a cron field is `*`. If neither of the two day fields is `*`, a date only has to
/// match one of them.
const STAR: u64 = 1 << 63;

/// The minimum, maximum and value names of a cron field.
type FieldBounds = (u64, u64, &'static [&'static str]);

const MONTHS: &[&str] =
    &["", "jan", "feb", "mar", "apr", "may", "jun", "jul", "aug", "sep", "oct", "nov", "dec"];
const WEEKDAYS: &[&str] = &["sun", "mon", "tue", "wed", "thu", "fri", "sat"];
const FIELDS: [FieldBounds; 5] =
    [(0, 59, &[]), (0, 23, &[]), (1, 31, &[]), (1, 12, MONTHS), (0, 6, WEEKDAYS)];

/// Splits a legacy schedule such as `TZ=UTC 0 * * * *` into its fields and time zone.
///
/// Errors: the prefix is invalid. The messages match those of Kubernetes, including the one it reports when
/// its parser panics.
fn parse_zone_prefix(text: &str) -> Option<Result<(&str, TimeZone), String>> {
    let suffix = text.strip_prefix("CRON_TZ=").or_else(|| text.strip_prefix("TZ="))?;
    let Some((name, rest)) = suffix.split_once(' ') else {
        let message = "invalid schedule format: runtime error: slice bounds out of range [:-1]";
        return Some(Err(message.to_owned()));
    };
    let zone = TimeZone::named(name)
        .ok_or_else(|| format!("provided bad location {name}: unknown time zone {name}"));
    Some(zone.map(|zone| (rest.trim(), zone)))
}

impl Schedule {
    /// Parses a schedule whose times are in `zone`.
    ///
    /// Errors: the schedule is invalid. The message matches Kubernetes.
    pub fn parse(text: &str, zone: TimeZone) -> Result<Schedule, String> {
        if text.is_empty() {
            return Err("empty spec string".to_owned());
        }
        let (text, zone) = match parse_zone_prefix(text) {
            Some(parsed) => parsed?,
            None => (text, zone),
        };
        let fields = match text {
            "@yearly" | "@annually" => "0 0 1 1 *",
            "@monthly" => "0 0 1 * *",
            "@weekly" => "0 0 * * 0",
            "@daily" | "@midnight" => "0 0 * * *",
            "@hourly" => "0 * * * *",
            _ => match text.strip_prefix("@every ") {
                Some(span) => return parse_every_interval(text, span),
                None if text.starts_with('@') => {
                    return Err(format!("unrecognized descriptor: {text}"));
                }
                None => text,
            },
        };
        let fields: Vec<&str> = fields.split_whitespace().collect();
        if fields.len() != 5 {
            let (count, joined) = (fields.len(), fields.join(" "));
            return Err(format!("expected exactly 5 fields, found {count}: [{joined}]"));
        }
        let mut sets = [0; 5];
        for ((set, text), field) in sets.iter_mut().zip(fields).zip(FIELDS) {
            for part in text.split(',').filter(|part| !part.is_empty()) {
                *set |= parse_range(part, field)?;
            }
        }
        let [minutes, hours, days, months, weekdays] = sets;
        Ok(Schedule::Clock(CronFields { minutes, hours, days, months, weekdays, zone }))
    }

    /// Returns the first scheduled time after `time`, or `None` if there is none within five years.
    pub fn next(&self, time: UnixSeconds) -> Option<UnixSeconds> {
        match self {
            Schedule::Every(seconds) => Some(time + seconds),
            Schedule::Clock(clock) => clock.next_fire_time_after(time),
        }
    }
}

/// Parses `@every 1h30m` into whole seconds, at least one. A sign is allowed.
///
/// Source: golang/go:src/time/format.go, `ParseDuration`, which rejects durations that overflow 63 bits of
/// nanoseconds (292 years).
fn parse_every_interval(text: &str, span: &str) -> Result<Schedule, String> {
    let invalid = || format!("failed to parse duration {text}: time: invalid duration {span:?}");
    let length = span.strip_prefix(['-', '+']).unwrap_or(span);
    let length = length.parse::<Span>().map_err(|_| invalid())?;
    let nanos = i64::try_from(length.as_nanos()).map_err(|_| invalid())?;
    let seconds = if span.starts_with('-') { 1 } else { nanos / NANOS_PER_SECOND };
    Ok(Schedule::Every(seconds.max(1)))
}

/// Converts `seconds` to a Go `time.Duration` and back. The value overflows at 292 years, so a very distant
/// deadline may appear to have passed.
///
/// Source: kubernetes/kubernetes:pkg/controller/job/job_controller.go (`pastActiveDeadline`),
/// pkg/controller/cronjob/utils.go (`mostRecentScheduleTime`).
pub const fn wrap_like_go_duration(seconds: i64) -> i64 {
    seconds.wrapping_mul(NANOS_PER_SECOND).div_euclid(NANOS_PER_SECOND)
}

/// Parses `*`, `5`, `1-5`, `*/15` or `6-16/4` into a bit set.
fn parse_range(text: &str, (min, max, names): FieldBounds) -> Result<u64, String> {
    let number = |text: &str| -> Result<u64, String> {
        let lower = text.to_ascii_lowercase();
        let position = names.iter().position(|name| !name.is_empty() && *name == lower);
        let value = position.and_then(|index| u64::try_from(index).ok());
        let invalid = || {
            format!(
                "failed to parse int from {text}: strconv.Atoi: parsing {text:?}: invalid syntax"
            )
        };
        value.map_or_else(|| text.parse().map_err(|_| invalid()), Ok)
    };
    let mut parts = text.split('/');
    let (span, step) = (parts.next().unwrap_or_default(), parts.next());
    if parts.next().is_some() {
        return Err(format!("too many slashes: {text}"));
    }
    let bounds: Vec<&str> = span.split('-').collect();
    let (first, mut last, star) = match bounds.as_slice() {
        ["*" | "?", ..] => (min, max, true),
        [single] => (number(single)?, number(single)?, false),
        [first, last] => (number(first)?, number(last)?, false),
        _ => return Err(format!("too many hyphens: {text}")),
    };
    let step = match step {
        None => 1,
        Some(step) => {
            if bounds.len() == 1 {
                last = max;
            }
            number(step)?
        }
    };
    if first < min {
        return Err(format!("beginning of range ({first}) below minimum ({min}): {text}"));
    }
    if last > max {
        return Err(format!("end of range ({last}) above maximum ({max}): {text}"));
    }
    if first > last {
        return Err(format!("beginning of range ({first}) beyond end of range ({last}): {text}"));
    }
    if step == 0 {
        return Err(format!("step of range should be a positive number: {text}"));
    }
    let values = (first..=last).filter(|value| (value - first) % step == 0);
    let bits = values.fold(0, |set, value| set | 1 << value);
    Ok(if star && step == 1 { bits | STAR } else { bits })
}

const fn has_bit(set: u64, value: i64) -> bool {
    set >> value & 1 == 1
}

impl CronFields {
    fn matches_day(&self, day: i64) -> bool {
        let (_, _, of_month) = date_from_days(day);
        let (of_month, of_week) =
            (has_bit(self.days, of_month), has_bit(self.weekdays, weekday_from_days(day)));
        if (self.days | self.weekdays) & STAR > 0 {
            of_month && of_week
        } else {
            of_month || of_week
        }
    }

    /// Finds the next matching time. Starts at the next second and advances one field at a time, largest unit
    /// first. When a field wraps around, the larger units are checked again.
    fn next_fire_time_after(&self, time: UnixSeconds) -> Option<UnixSeconds> {
        let zone = &self.zone;
        let mut at = time + 1;
        let (first_year, _, _) = date_from_days(zone.local(at).div_euclid(DAY));
        'wrap: loop {
            let (mut year, mut month, _) = date_from_days(zone.local(at).div_euclid(DAY));
            if year > first_year + 5 {
                return None;
            }
            while !has_bit(self.months, month) {
                (year, month) = if month == 12 { (year + 1, 1) } else { (year, month + 1) };
                at = zone.moment(days_since_epoch(year, month, 1)? * DAY);
                if month == 1 {
                    continue 'wrap;
                }
            }
            let mut day = zone.local(at).div_euclid(DAY);
            while !self.matches_day(day) {
                day += 1;
                at = start_of_local_day(zone, day);
                if date_from_days(day).2 == 1 {
                    continue 'wrap;
                }
            }
            while !has_bit(self.hours, zone.local(at).rem_euclid(DAY) / HOUR) {
                // Advance by elapsed time, not local time, to step over an hour that DST skips.
                at = at - zone.local(at).rem_euclid(HOUR) + HOUR;
                if zone.local(at).rem_euclid(DAY) / HOUR == 0 {
                    continue 'wrap;
                }
            }
            while !has_bit(self.minutes, zone.local(at).rem_euclid(HOUR) / 60) {
                at = at - at.rem_euclid(60) + 60;
                if zone.local(at).rem_euclid(HOUR) / 60 == 0 {
                    continue 'wrap;
                }
            }
            if at.rem_euclid(60) == 0 {
                return Some(at);
            }
            at = at - at.rem_euclid(60) + 60;
        }
    }
}

/// Returns the start of a local day, or the nearest time if DST skips midnight.
fn start_of_local_day(zone: &TimeZone, day: i64) -> UnixSeconds {
    let at = zone.moment(day * DAY);
    let hour = zone.local(at).rem_euclid(DAY) / HOUR;
    match hour {
        0 => at,
        13.. => at + (24 - hour) * HOUR,
        _ => at - hour * HOUR,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Formats the times as `MM-DD hh:mm` in local time.
    fn next_three_times(text: &str, zone: &str, (month, day, hour): (i64, i64, i64)) -> String {
        let zone = TimeZone::named(zone).expect("a zone");
        let schedule = Schedule::parse(text, zone.clone()).expect("a schedule");
        let mut at =
            zone.moment(days_since_epoch(2026, month, day).expect("a date") * DAY + hour * HOUR);
        let mut times = Vec::new();
        for _ in 0..3 {
            at = schedule.next(at).expect("a time");
            let local = zone.local(at);
            let (_, month, day) = date_from_days(local.div_euclid(DAY));
            let minutes = local.rem_euclid(DAY) / 60;
            times.push(format!("{month:02}-{day:02} {:02}:{:02}", minutes / 60, minutes % 60));
        }
        times.join(", ")
    }

    #[test]
    fn next_times_match_the_cron_fields() {
        let check = |text: &str, want: &str| {
            assert_eq!(next_three_times(text, "UTC", (1, 1, 12)), want, "{text}")
        };
        check("*/20 * * * *", "01-01 12:20, 01-01 12:40, 01-01 13:00");
        check("30 2 * * 1-5", "01-02 02:30, 01-05 02:30, 01-06 02:30");
        check("0 0 13 * 5", "01-02 00:00, 01-09 00:00, 01-13 00:00");
        check("15 6 1 mar,dec *", "03-01 06:15, 12-01 06:15, 03-01 06:15");
        check("@every 90m", "01-01 13:30, 01-01 15:00, 01-01 16:30");
        check("@weekly", "01-04 00:00, 01-11 00:00, 01-18 00:00");
    }

    #[test]
    fn dst_transitions_skip_or_repeat_a_run() {
        // In Berlin, 02:30 is skipped on 29 March because daylight saving time starts.
        let spring = next_three_times("30 2 * * *", "Europe/Berlin", (3, 28, 12));
        assert_eq!(spring, "03-30 02:30, 03-31 02:30, 04-01 02:30");
        let autumn = next_three_times("30 2 * * *", "Europe/Berlin", (10, 24, 12));
        assert_eq!(autumn, "10-25 02:30, 10-25 02:30, 10-26 02:30");
    }

    #[test]
    fn every_interval_is_limited_to_go_duration_range() {
        let parse = |text: &str| Schedule::parse(text, TimeZone::default());
        assert_eq!(parse("@every 9223372036s"), Ok(Schedule::Every(9_223_372_036)));
        assert_eq!(parse("@every 1h0.5s"), Ok(Schedule::Every(3600)));
        assert_eq!(parse("@every -1h"), Ok(Schedule::Every(1)));
        for text in ["9223372037s", "99999999999999999999h", "2562048h", "h", "", "5"] {
            let want =
                format!("failed to parse duration @every {text}: time: invalid duration {text:?}");
            assert_eq!(parse(&format!("@every {text}")), Err(want));
        }
        assert_eq!(
            [60, i64::MAX, 9_223_372_037].map(wrap_like_go_duration),
            [60, -1, -9_223_372_037]
        );
    }

    #[test]
    fn invalid_schedules_return_upstream_errors() {
        let parse_error =
            |text: &str| Schedule::parse(text, TimeZone::default()).expect_err("an error");
        assert_eq!(parse_error("every day"), "expected exactly 5 fields, found 2: [every day]");
        assert_eq!(parse_error("0 24 * * *"), "end of range (24) above maximum (23): 24");
        assert_eq!(parse_error("0 0 * * 7"), "end of range (7) above maximum (6): 7");
        assert!(parse_error("x * * * *").starts_with("failed to parse int from x"));
        assert_eq!(parse_error("@often"), "unrecognized descriptor: @often");
        let never = Schedule::parse("0 0 31 2 *", TimeZone::default()).expect("well formed");
        assert_eq!(never.next(0), None);
    }
}
