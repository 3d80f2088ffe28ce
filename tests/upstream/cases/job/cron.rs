//! Start times of CronJobs, and the order of their Jobs.

use prova_api::Job;
use prova_api::cron_schedule::Schedule;
use prova_api::time_zone::{TimeZone, UnixSeconds};
use prova_controllers::cronjob::{compare_by_start_time, schedule_times};
use prova_kernel::Span;
use prova_kernel::calendar::days_since_epoch;
use serde_json::{Value, json};

use super::super::case::{check_eq, text_or};
use super::super::fixtures::{array_elements, string_or_empty};
use super::{NOW, time_at};

/// Parses a timestamp such as `2016-05-19T10:00:00Z`.
fn parse_time(value: &Value) -> Option<UnixSeconds> {
    let text = value.as_str()?;
    let part = |range: std::ops::Range<usize>| text.get(range)?.parse::<i64>().ok();
    let day = days_since_epoch(part(0..4)?, part(5..7)?, part(8..10)?)?;
    Some(day * 86_400 + part(11..13)? * 3600 + part(14..16)? * 60 + part(17..19)?)
}

fn parse_schedule_and_times(input: &Value) -> Result<(Schedule, UnixSeconds, UnixSeconds), String> {
    let schedule = Schedule::parse(text_or(input, "schedule", ""), TimeZone::default())?;
    let since = parse_time(&input["last_schedule"]).or_else(|| parse_time(&input["created"]));
    Ok((schedule, since.ok_or("no beginning")?, parse_time(&input["now"]).ok_or("no now")?))
}

pub(super) fn check_most_recent(input: &Value, expect: &Value) -> Result<(), String> {
    let (schedule, since, now) = parse_schedule_and_times(input)?;
    let considered = input["deadline_considered"] != json!(false);
    let deadline = input["startingDeadlineSeconds"].as_i64().filter(|_| considered);
    let starts = schedule_times::due_schedules(&schedule, since, deadline, now);
    if expect["error"] == json!(true) || expect["error"].is_string() {
        return check_eq("error", &starts.is_err(), &true);
    }
    let starts = starts?;
    if let Some(expected) = expect["missed"].as_array() {
        // The older test case format lists all missed start times. Only the last one is due to run.
        check_eq("recent", &starts.recent, &expected.last().and_then(parse_time))?;
        return check_eq(
            "several",
            &(starts.missed != schedule_times::MissedSchedules::None),
            &(expected.len() > 1),
        );
    }
    if let Some(too_many) = expect["too_many"].as_bool() {
        return check_eq(
            "too many",
            &(starts.missed == schedule_times::MissedSchedules::Many),
            &too_many,
        );
    }
    check_eq("earliest", &Some(starts.earliest), &parse_time(&expect["earliest"]))?;
    check_eq("recent", &starts.recent, &parse_time(&expect["most_recent"]))?;
    let missed = format!("{:?}", starts.missed).to_lowercase();
    check_eq("missed", &missed.as_str(), &text_or(expect, "missed", "none"))
}

pub(super) fn check_next_schedule(input: &Value, expect: &Value) -> Result<(), String> {
    let (schedule, since, now) = parse_schedule_and_times(input)?;
    let wait = schedule_times::next_schedule_time(&schedule, since, now).map(|next| next - now);
    check_eq("wait", &wait, &expect["wait_s"].as_i64())?;
    let delta = expect["plus_delta_s"].as_f64().unwrap_or_default();
    check_eq("delta", &schedule_times::NEXT_SCHEDULE_DELTA.as_secs_f64(), &delta)
}

pub(super) fn check_job_order(input: &Value, expect: &Value) -> Result<(), String> {
    let mut jobs: Vec<Job> = array_elements(&input["jobs"])
        .map(|raw| {
            let mut job = Job::default();
            job.metadata.name = string_or_empty(&raw[0]);
            let start = if raw[1] == "later" { time_at(1, Span::secs(1)) } else { NOW };
            job.status.start_time = (raw[1] != "null").then_some(start);
            job
        })
        .collect();
    jobs.sort_by(compare_by_start_time);
    let names: Vec<&str> = jobs.iter().map(|job| job.metadata.name.as_str()).collect();
    let expected: Vec<&str> =
        array_elements(&expect["sorted"]).filter_map(|raw| raw[0].as_str()).collect();
    check_eq("sorted", &names, &expected)
}
