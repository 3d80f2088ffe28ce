//! Computes a CronJob's most recent scheduled time, the number of missed starts, and the time until the next
//! start.
//!
//! Source: kubernetes/kubernetes:pkg/controller/cronjob/utils.go (`mostRecentScheduleTime`,
//! `nextScheduleTimeDuration`).

use crate::api::cron_schedule::{Schedule, wrap_like_go_duration};
use crate::api::time_zone::UnixSeconds;
use crate::kernel::Span;

/// The margin for clock skew added to the requeue delay.
///
/// Source: kubernetes/kubernetes:pkg/controller/cronjob/cronjob_controllerv2.go `nextScheduleDelta`.
pub const NEXT_SCHEDULE_DELTA: Span = Span::millis(100);

/// The schedule times between the last start and now.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct DueSchedules {
    /// The start of the search window.
    pub earliest: UnixSeconds,
    /// The most recent schedule time in the window, if any.
    pub recent: Option<UnixSeconds>,
    pub missed: MissedSchedules,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum MissedSchedules {
    /// No schedule was missed, other than the one that is due now.
    #[default]
    None,
    /// At most 100 scheduled start times were missed.
    Few,
    /// More than 100 scheduled start times were missed.
    Many,
}

/// Computes the schedule times between `since` and `now`. `deadline` is `startingDeadlineSeconds`.
///
/// Errors: the schedule never matches.
pub fn due_schedules(
    schedule: &Schedule,
    since: UnixSeconds,
    deadline: Option<i64>,
    now: UnixSeconds,
) -> Result<DueSchedules, String> {
    let earliest =
        deadline.map_or(since, |seconds| since.max(now - wrap_like_go_duration(seconds)));
    let no_match_error =
        || "time difference between two schedules is less than 1 second".to_owned();
    let first = schedule.next(earliest).ok_or_else(no_match_error)?;
    let second = schedule.next(first).ok_or_else(no_match_error)?;
    if now < second {
        let recent = (now >= first).then_some(first);
        return Ok(DueSchedules { earliest, recent, missed: MissedSchedules::None });
    }
    let interval = second - first;
    let count = (now - first) / interval + 1;
    // Go back one extra interval, because schedules can be irregular. For some schedules that is not enough
    // and no time is found, as in upstream.
    let mut recent = None;
    let mut next = schedule.next(first + (count - 2) * interval);
    while let Some(at) = next.filter(|at| *at <= now) {
        recent = Some(at);
        next = schedule.next(at);
    }
    let missed = if count > 100 { MissedSchedules::Many } else { MissedSchedules::Few };
    Ok(DueSchedules { earliest, recent, missed })
}

pub fn next_schedule_time(
    schedule: &Schedule,
    since: UnixSeconds,
    now: UnixSeconds,
) -> Option<UnixSeconds> {
    let from = match due_schedules(schedule, since, None, now) {
        Ok(DueSchedules { recent: Some(recent), .. }) => recent,
        Ok(DueSchedules { earliest, missed: MissedSchedules::None, .. }) => earliest,
        Ok(_) | Err(_) => now,
    };
    schedule.next(from)
}
