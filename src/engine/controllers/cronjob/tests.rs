//! Tests of one CronJob over time.

use std::sync::Arc;

use crate::api::Condition;
use crate::api::cron_job::ConcurrencyPolicy;
use crate::api::job::{COMPLETE, FAILED};
use crate::api::pod::RestartPolicy;

use super::super::test_harness::{Rig, key};
use super::*;

/// The rig begins at 1000 s, which is 00:16:40.
fn rig(schedule: &str, change: impl FnOnce(&mut CronJob)) -> Rig {
    let mut cron = CronJob::default();
    cron.metadata.name = "nightly".into();
    cron.metadata.namespace = "default".into();
    cron.spec.schedule = schedule.into();
    cron.spec.job_template.spec.template.spec.restart_policy = RestartPolicy::Never;
    change(&mut cron);
    let mut rig = Rig::of::<CronJobController>();
    rig.create(cron);
    rig.settle();
    rig
}

fn jobs(rig: &Rig) -> Vec<Arc<Job>> {
    rig.all::<Job>()
}

fn end(rig: &mut Rig, how: &crate::api::Str) {
    let now = Time(rig.now);
    for job in jobs(rig).iter().filter(|job| !job.is_finished()) {
        rig.change::<Job>(&crate::api::Resource::key(job.as_ref()), |job| {
            let over = Condition::new(how.clone(), true, "".into(), "".into());
            job.status.conditions.set(over, now);
            job.status.start_time = Some(now);
            job.status.completion_time = Some(now);
        });
    }
    rig.settle();
}

#[test]
fn a_job_is_made_when_its_time_has_come_and_old_ones_go() {
    let mut rig = rig("*/10 * * * *", |_| {});
    rig.pass(Span::secs(199));
    assert_eq!(jobs(&rig).len(), 0);
    rig.pass(Span::secs(2));
    let made = jobs(&rig);
    // 2026-01-01T00:20:00Z in minutes.
    assert_eq!(made[0].metadata.name, "nightly-29453780");
    let stamp = made[0].metadata.annotations.iter().next().unwrap().1.clone();
    assert_eq!(stamp, "2026-01-01T00:20:00Z");
    for _ in 0..6 {
        end(&mut rig, &COMPLETE);
        rig.pass(Span::mins(10));
    }
    assert_eq!(jobs(&rig).len(), 4);
    let said = rig.told();
    assert!(said.contains(
        &"SawCompletedJob: Saw completed job: nightly-29453780, condition: Complete".to_owned()
    ));
    assert!(said.contains(&"SuccessfulDelete: Deleted job nightly-29453780".to_owned()));
}

#[test]
fn a_job_that_still_runs_is_joined_waited_for_or_replaced() {
    for (policy, count) in [
        (ConcurrencyPolicy::Allow, 3),
        (ConcurrencyPolicy::Forbid, 1),
        (ConcurrencyPolicy::Replace, 1),
    ] {
        let mut rig = rig("*/10 * * * *", |cron| cron.spec.concurrency_policy = policy);
        rig.pass(Span::mins(25));
        assert_eq!(jobs(&rig).len(), count, "{policy:?}");
        let first = jobs(&rig)[0].metadata.name == "nightly-29453780";
        assert_eq!(first, policy != ConcurrencyPolicy::Replace);
        assert_eq!(rig.get::<CronJob>(&key("nightly")).unwrap().status.active.len(), count);
    }
}

#[test]
fn the_clock_on_the_wall_and_the_zone_decide() {
    let mut rig = rig("0 3 * * *", |cron| cron.spec.time_zone = Some("Europe/Istanbul".into()));
    // Istanbul is three hours ahead: its 03:00 is midnight in UTC, which has just passed.
    rig.pass(Span::hours(23));
    assert_eq!(jobs(&rig).len(), 0);
    rig.pass(Span::hours(1));
    assert_eq!(jobs(&rig).len(), 1);
}

#[test]
fn a_start_that_was_missed_is_made_up_for_unless_it_is_too_late() {
    for (deadline, count) in
        [(None, 1), (Some(300), 0), (Some(2_000), 1), (Some(9_223_372_036), 1), (Some(i64::MAX), 0)]
    {
        let mut rig = rig("0 * * * *", |cron| {
            cron.spec.suspend = true;
            cron.spec.starting_deadline_seconds = deadline;
        });
        rig.pass(Span::mins(60));
        rig.change::<CronJob>(&key("nightly"), |cron| cron.spec.suspend = false);
        rig.settle();
        assert_eq!(jobs(&rig).len(), count, "{deadline:?}");
    }
}

#[test]
fn failed_jobs_are_kept_by_their_own_number() {
    let mut rig = rig("*/10 * * * *", |_| {});
    for _ in 0..5 {
        rig.pass(Span::mins(10));
        end(&mut rig, &FAILED);
    }
    assert_eq!(jobs(&rig).len(), 1);
}
