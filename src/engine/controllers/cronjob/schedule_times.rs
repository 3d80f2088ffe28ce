//! Computes the most recent schedule time, the number of missed starts, and the time to the next.
//!
//! Source: kubernetes/kubernetes:pkg/controller/cronjob/utils.go (`mostRecentScheduleTime`,
//! `nextScheduleTimeDuration`).

use crate::api::cron_schedule::{Schedule, wrap_like_go_duration};
use crate::api::time_zone::UnixSeconds;
use crate::kernel::Span;

/// So much later than a start is due the controller looks, since clocks differ.
///
/// Source: kubernetes/kubernetes:pkg/controller/cronjob/cronjob_controllerv2.go `nextScheduleDelta`.
pub const DELTA: Span = Span::millis(100);

/// Starts between the last one and now.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Starts {
    /// From when on starts are looked for.
    pub earliest: UnixSeconds,
    /// The last one that should have been; none when there was none.
    pub recent: Option<UnixSeconds>,
    /// How many were missed.
    pub missed: Missed,
}

/// How many starts were missed.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Missed {
    /// None, or only the one that is due.
    #[default]
    None,
    /// Some.
    Few,
    /// More than a hundred.
    Many,
}

/// What a CronJob that began to count at `since` should have started until `now`. `deadline` is how
/// late a start may be \[s\].
///
/// Errors: the schedule names no time at all.
pub fn starts(
    schedule: &Schedule,
    since: UnixSeconds,
    deadline: Option<i64>,
    now: UnixSeconds,
) -> Result<Starts, String> {
    let earliest =
        deadline.map_or(since, |seconds| since.max(now - wrap_like_go_duration(seconds)));
    let never = || "time difference between two schedules is less than 1 second".to_owned();
    let first = schedule.next(earliest).ok_or_else(never)?;
    let second = schedule.next(first).ok_or_else(never)?;
    if now < second {
        let recent = (now >= first).then_some(first);
        return Ok(Starts { earliest, recent, missed: Missed::None });
    }
    let between = second - first;
    let count = (now - first) / between + 1;
    // One step further back than the steps suggest: schedules are not always regular. With some it
    // is not far enough, and no start is found; upstream has that, too.
    let mut recent = None;
    let mut next = schedule.next(first + (count - 2) * between);
    while let Some(at) = next.filter(|at| *at <= now) {
        recent = Some(at);
        next = schedule.next(at);
    }
    let missed = if count > 100 { Missed::Many } else { Missed::Few };
    Ok(Starts { earliest, recent, missed })
}

/// The next start after now.
#[must_use]
pub fn next(schedule: &Schedule, since: UnixSeconds, now: UnixSeconds) -> Option<UnixSeconds> {
    let from = match starts(schedule, since, None, now) {
        Ok(Starts { recent: Some(recent), .. }) => recent,
        Ok(Starts { earliest, missed: Missed::None, .. }) => earliest,
        Ok(_) | Err(_) => now,
    };
    schedule.next(from)
}
