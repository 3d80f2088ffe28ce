//! Start times of CronJobs, and the order of their Jobs.

use prova::api::Job;
use prova::api::cron_schedule::Schedule;
use prova::api::time_zone::{TimeZone, UnixSeconds, days};
use prova::controllers::cronjob::{compare_by_start_time, schedule_times};
use prova::kernel::Span;
use serde_json::{Value, json};

use super::super::case::{same, text_or};
use super::super::fixtures::{list, text};
use super::{NOW, at};

/// `2016-05-19T10:00:00Z`.
fn moment(value: &Value) -> Option<UnixSeconds> {
    let text = value.as_str()?;
    let part = |range: std::ops::Range<usize>| text.get(range)?.parse::<i64>().ok();
    let day = days(part(0..4)?, part(5..7)?, part(8..10)?);
    Some(day * 86_400 + part(11..13)? * 3600 + part(14..16)? * 60 + part(17..19)?)
}

fn schedule(input: &Value) -> Result<(Schedule, UnixSeconds, UnixSeconds), String> {
    let schedule = Schedule::parse(text_or(input, "schedule", ""), TimeZone::default())?;
    let since = moment(&input["last_schedule"]).or_else(|| moment(&input["created"]));
    Ok((schedule, since.ok_or("no beginning")?, moment(&input["now"]).ok_or("no now")?))
}

pub(super) fn recent(input: &Value, expect: &Value) -> Result<(), String> {
    let (schedule, since, now) = schedule(input)?;
    let considered = input["deadline_considered"] != json!(false);
    let deadline = input["startingDeadlineSeconds"].as_i64().filter(|_| considered);
    let starts = schedule_times::due_schedules(&schedule, since, deadline, now);
    if expect["error"] == json!(true) || expect["error"].is_string() {
        return same("error", &starts.is_err(), &true);
    }
    let starts = starts?;
    if let Some(wanted) = expect["missed"].as_array() {
        // The last one is due; the older form lists all.
        same("recent", &starts.recent, &wanted.last().and_then(moment))?;
        return same(
            "several",
            &(starts.missed != schedule_times::MissedSchedules::None),
            &(wanted.len() > 1),
        );
    }
    if let Some(too_many) = expect["too_many"].as_bool() {
        return same(
            "too many",
            &(starts.missed == schedule_times::MissedSchedules::Many),
            &too_many,
        );
    }
    same("earliest", &Some(starts.earliest), &moment(&expect["earliest"]))?;
    same("recent", &starts.recent, &moment(&expect["most_recent"]))?;
    let missed = format!("{:?}", starts.missed).to_lowercase();
    same("missed", &missed.as_str(), &text_or(expect, "missed", "none"))
}

pub(super) fn next(input: &Value, expect: &Value) -> Result<(), String> {
    let (schedule, since, now) = schedule(input)?;
    let wait = schedule_times::next_schedule_time(&schedule, since, now).map(|next| next - now);
    same("wait", &wait, &expect["wait_s"].as_i64())?;
    let delta = expect["plus_delta_s"].as_f64().unwrap_or_default();
    same("delta", &schedule_times::NEXT_SCHEDULE_DELTA.as_secs_f64(), &delta)
}

pub(super) fn order(input: &Value, expect: &Value) -> Result<(), String> {
    let mut jobs: Vec<Job> = list(&input["jobs"])
        .map(|of| {
            let mut job = Job::default();
            job.metadata.name = text(&of[0]);
            let start = if of[1] == "later" { at(1, Span::secs(1)) } else { NOW };
            job.status.start_time = (of[1] != "null").then_some(start);
            job
        })
        .collect();
    jobs.sort_by(compare_by_start_time);
    let names: Vec<&str> = jobs.iter().map(|job| job.metadata.name.as_str()).collect();
    let wanted: Vec<&str> = list(&expect["sorted"]).filter_map(|of| of[0].as_str()).collect();
    same("sorted", &names, &wanted)
}
