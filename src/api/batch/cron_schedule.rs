//! Cron schedules: `30 2 * * 1-5`, `@daily`, `@every 90m`.
//!
//! Source: robfig/cron:v3 `parser.go`, `spec.go`, `constantdelay.go`, which Kubernetes uses.

use crate::api::time_zone::{Unix, Zone, date, days, weekday};
use crate::kernel::Span;

/// Nanoseconds of a second.
const SECOND: i64 = 1_000_000_000;
const HOUR: i64 = 3600;
const DAY: i64 = 86_400;

/// When something happens.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Schedule {
    /// Whenever a clock shows one of these times.
    Clock(Clock),
    /// After so many seconds each time.
    Every(i64),
}

/// Minutes, hours, days, months and days of the week, a bit for each.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Clock {
    minutes: u64,
    hours: u64,
    days: u64,
    months: u64,
    weekdays: u64,
    zone: Zone,
}

/// Marks a field that was `*`: when both kinds of days are stated, either is enough.
const STAR: u64 = 1 << 63;

/// A field: its least and greatest value, and names for values.
type Field = (u64, u64, &'static [&'static str]);

const MONTHS: &[&str] =
    &["", "jan", "feb", "mar", "apr", "may", "jun", "jul", "aug", "sep", "oct", "nov", "dec"];
const WEEKDAYS: &[&str] = &["sun", "mon", "tue", "wed", "thu", "fri", "sat"];
const FIELDS: [Field; 5] =
    [(0, 59, &[]), (0, 23, &[]), (1, 31, &[]), (1, 12, MONTHS), (0, 6, WEEKDAYS)];

/// The zone that stands before an old schedule, with the rest: `TZ=UTC 0 * * * *`.
///
/// Errors: as Kubernetes says it, which shows how its parser fails.
fn zone_of(text: &str) -> Option<Result<(&str, Zone), String>> {
    let named = text.strip_prefix("CRON_TZ=").or_else(|| text.strip_prefix("TZ="))?;
    let Some((name, rest)) = named.split_once(' ') else {
        let why = "invalid schedule format: runtime error: slice bounds out of range [:-1]";
        return Some(Err(why.to_owned()));
    };
    let zone = Zone::named(name)
        .ok_or_else(|| format!("provided bad location {name}: unknown time zone {name}"));
    Some(zone.map(|zone| (rest.trim(), zone)))
}

impl Schedule {
    /// Reads a schedule; its times are those of `zone`.
    ///
    /// Errors: what is wrong with it, as Kubernetes says it.
    pub fn parse(text: &str, zone: Zone) -> Result<Schedule, String> {
        if text.is_empty() {
            return Err("empty spec string".to_owned());
        }
        let (text, zone) = match zone_of(text) {
            Some(found) => found?,
            None => (text, zone),
        };
        let fields = match text {
            "@yearly" | "@annually" => "0 0 1 1 *",
            "@monthly" => "0 0 1 * *",
            "@weekly" => "0 0 * * 0",
            "@daily" | "@midnight" => "0 0 * * *",
            "@hourly" => "0 * * * *",
            _ => match text.strip_prefix("@every ") {
                Some(span) => return every(text, span),
                None if text.starts_with('@') => {
                    return Err(format!("unrecognized descriptor: {text}"));
                }
                None => text,
            },
        };
        let fields: Vec<&str> = fields.split_whitespace().collect();
        if fields.len() != 5 {
            let (count, shown) = (fields.len(), fields.join(" "));
            return Err(format!("expected exactly 5 fields, found {count}: [{shown}]"));
        }
        let mut sets = [0; 5];
        for ((set, text), field) in sets.iter_mut().zip(fields).zip(FIELDS) {
            for part in text.split(',').filter(|part| !part.is_empty()) {
                *set |= range(part, field)?;
            }
        }
        let [minutes, hours, days, months, weekdays] = sets;
        Ok(Schedule::Clock(Clock { minutes, hours, days, months, weekdays, zone }))
    }

    /// The first time after `moment`; none when there is none in the next five years.
    #[must_use]
    pub fn next(&self, moment: Unix) -> Option<Unix> {
        match self {
            Schedule::Every(seconds) => Some(moment + seconds),
            Schedule::Clock(clock) => clock.next(moment),
        }
    }
}

/// `@every 1h30m`, in whole seconds, at least one; a sign is allowed.
///
/// Source: golang/go:src/time/format.go, `ParseDuration`: what 63 bits of nanoseconds do not hold
/// (292 years) is no duration.
fn every(text: &str, span: &str) -> Result<Schedule, String> {
    let bad = || format!("failed to parse duration {text}: time: invalid duration {span:?}");
    let length = span.strip_prefix(['-', '+']).unwrap_or(span);
    let length = length.parse::<Span>().map_err(|_| bad())?;
    let nanos = i64::try_from(length.as_nanos()).map_err(|_| bad())?;
    let seconds = if span.starts_with('-') { 1 } else { nanos / SECOND };
    Ok(Schedule::Every(seconds.max(1)))
}

/// The seconds that are left when Go holds `seconds` as nanoseconds: from 292 years on it wraps
/// around, so that a deadline meant to be far off may have passed already.
///
/// Source: kubernetes/kubernetes:pkg/controller/job/job_controller.go (`pastActiveDeadline`),
/// pkg/controller/cronjob/utils.go (`mostRecentScheduleTime`).
#[must_use]
pub const fn as_go_holds(seconds: i64) -> i64 {
    seconds.wrapping_mul(SECOND).div_euclid(SECOND)
}

/// `*`, `5`, `1-5`, `*/15`, `6-16/4`.
fn range(text: &str, (least, most, names): Field) -> Result<u64, String> {
    let number = |text: &str| -> Result<u64, String> {
        let lower = text.to_ascii_lowercase();
        let named = names.iter().position(|name| !name.is_empty() && *name == lower);
        let value = named.and_then(|place| u64::try_from(place).ok());
        let wrong = || {
            format!(
                "failed to parse int from {text}: strconv.Atoi: parsing {text:?}: invalid syntax"
            )
        };
        value.map_or_else(|| text.parse().map_err(|_| wrong()), Ok)
    };
    let mut parts = text.split('/');
    let (span, step) = (parts.next().unwrap_or_default(), parts.next());
    if parts.next().is_some() {
        return Err(format!("too many slashes: {text}"));
    }
    let ends: Vec<&str> = span.split('-').collect();
    let (first, mut last, star) = match ends.as_slice() {
        ["*" | "?", ..] => (least, most, true),
        [one] => (number(one)?, number(one)?, false),
        [first, last] => (number(first)?, number(last)?, false),
        _ => return Err(format!("too many hyphens: {text}")),
    };
    let step = match step {
        None => 1,
        Some(step) => {
            if ends.len() == 1 {
                last = most;
            }
            number(step)?
        }
    };
    if first < least {
        return Err(format!("beginning of range ({first}) below minimum ({least}): {text}"));
    }
    if last > most {
        return Err(format!("end of range ({last}) above maximum ({most}): {text}"));
    }
    if first > last {
        return Err(format!("beginning of range ({first}) beyond end of range ({last}): {text}"));
    }
    if step == 0 {
        return Err(format!("step of range should be a positive number: {text}"));
    }
    let all = (first..=last).filter(|value| (value - first) % step == 0);
    let bits = all.fold(0, |set, value| set | 1 << value);
    Ok(if star && step == 1 { bits | STAR } else { bits })
}

const fn has(set: u64, value: i64) -> bool {
    set >> value & 1 == 1
}

impl Clock {
    fn fits_day(&self, day: i64) -> bool {
        let (_, _, of_month) = date(day);
        let (of_month, of_week) = (has(self.days, of_month), has(self.weekdays, weekday(day)));
        if (self.days | self.weekdays) & STAR > 0 {
            of_month && of_week
        } else {
            of_month || of_week
        }
    }

    /// Goes on from the next second, field by field, the largest first. Whenever a field runs over,
    /// the larger ones are looked at again.
    fn next(&self, moment: Unix) -> Option<Unix> {
        let zone = &self.zone;
        let mut at = moment + 1;
        let (first_year, _, _) = date(zone.local(at).div_euclid(DAY));
        'wrap: loop {
            let (mut year, mut month, _) = date(zone.local(at).div_euclid(DAY));
            if year > first_year + 5 {
                return None;
            }
            while !has(self.months, month) {
                (year, month) = if month == 12 { (year + 1, 1) } else { (year, month + 1) };
                at = zone.moment(days(year, month, 1) * DAY);
                if month == 1 {
                    continue 'wrap;
                }
            }
            let mut day = zone.local(at).div_euclid(DAY);
            while !self.fits_day(day) {
                day += 1;
                at = midnight(zone, day);
                if date(day).2 == 1 {
                    continue 'wrap;
                }
            }
            while !has(self.hours, zone.local(at).rem_euclid(DAY) / HOUR) {
                // By the length of an hour, not by the clock: one that is skipped is passed over.
                at = at - zone.local(at).rem_euclid(HOUR) + HOUR;
                if zone.local(at).rem_euclid(DAY) / HOUR == 0 {
                    continue 'wrap;
                }
            }
            while !has(self.minutes, zone.local(at).rem_euclid(HOUR) / 60) {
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

/// The beginning of a local day; where clocks jump over midnight, the nearest moment to it.
fn midnight(zone: &Zone, day: i64) -> Unix {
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

    /// The next times after one in a zone, written `MM-DD hh:mm` in local time.
    fn next(text: &str, zone: &str, (month, day, hour): (i64, i64, i64)) -> String {
        let zone = Zone::named(zone).expect("a zone");
        let schedule = Schedule::parse(text, zone.clone()).expect("a schedule");
        let mut at = zone.moment(days(2026, month, day) * DAY + hour * HOUR);
        let mut all = Vec::new();
        for _ in 0..3 {
            at = schedule.next(at).expect("a time");
            let local = zone.local(at);
            let (_, month, day) = date(local.div_euclid(DAY));
            let minutes = local.rem_euclid(DAY) / 60;
            all.push(format!("{month:02}-{day:02} {:02}:{:02}", minutes / 60, minutes % 60));
        }
        all.join(", ")
    }

    #[test]
    fn times_follow_from_the_fields() {
        let check =
            |text: &str, want: &str| assert_eq!(next(text, "UTC", (1, 1, 12)), want, "{text}");
        check("*/20 * * * *", "01-01 12:20, 01-01 12:40, 01-01 13:00");
        check("30 2 * * 1-5", "01-02 02:30, 01-05 02:30, 01-06 02:30");
        check("0 0 13 * 5", "01-02 00:00, 01-09 00:00, 01-13 00:00");
        check("15 6 1 mar,dec *", "03-01 06:15, 12-01 06:15, 03-01 06:15");
        check("@every 90m", "01-01 13:30, 01-01 15:00, 01-01 16:30");
        check("@weekly", "01-04 00:00, 01-11 00:00, 01-18 00:00");
    }

    #[test]
    fn clocks_that_jump_skip_or_repeat() {
        // In the night of 29 March there is no 02:30 in Berlin.
        let spring = next("30 2 * * *", "Europe/Berlin", (3, 28, 12));
        assert_eq!(spring, "03-30 02:30, 03-31 02:30, 04-01 02:30");
        let autumn = next("30 2 * * *", "Europe/Berlin", (10, 24, 12));
        assert_eq!(autumn, "10-25 02:30, 10-25 02:30, 10-26 02:30");
    }

    #[test]
    fn a_span_is_as_long_as_go_can_hold() {
        let parse = |text: &str| Schedule::parse(text, Zone::default());
        assert_eq!(parse("@every 9223372036s"), Ok(Schedule::Every(9_223_372_036)));
        assert_eq!(parse("@every 1h0.5s"), Ok(Schedule::Every(3600)));
        assert_eq!(parse("@every -1h"), Ok(Schedule::Every(1)));
        for text in ["9223372037s", "99999999999999999999h", "2562048h", "h", "", "5"] {
            let want =
                format!("failed to parse duration @every {text}: time: invalid duration {text:?}");
            assert_eq!(parse(&format!("@every {text}")), Err(want));
        }
        assert_eq!([60, i64::MAX, 9_223_372_037].map(as_go_holds), [60, -1, -9_223_372_037]);
    }

    #[test]
    fn what_is_no_schedule_is_named() {
        let wrong = |text: &str| Schedule::parse(text, Zone::default()).expect_err("an error");
        assert_eq!(wrong("every day"), "expected exactly 5 fields, found 2: [every day]");
        assert_eq!(wrong("0 24 * * *"), "end of range (24) above maximum (23): 24");
        assert_eq!(wrong("0 0 * * 7"), "end of range (7) above maximum (6): 7");
        assert!(wrong("x * * * *").starts_with("failed to parse int from x"));
        assert_eq!(wrong("@often"), "unrecognized descriptor: @often");
        let never = Schedule::parse("0 0 31 2 *", Zone::default()).expect("well formed");
        assert_eq!(never.next(0), None);
    }
}
