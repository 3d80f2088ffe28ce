//! Tests how a CronJob behaves as simulated time advances.

use std::sync::Arc;

use crate::api::Condition;
use crate::api::cron_job::ConcurrencyPolicy;
use crate::api::job::{COMPLETE, FAILED};
use crate::api::pod::RestartPolicy;

use super::super::test_harness::{Harness, default_namespace_key};
use super::*;

/// The harness starts at 1000 s, which is 00:16:40.
fn harness_with_cron_job(schedule: &str, change: impl FnOnce(&mut CronJob)) -> Harness {
    let mut cron = CronJob::default();
    cron.metadata.name = "nightly".into();
    cron.metadata.namespace = "default".into();
    cron.spec.schedule = schedule.into();
    cron.spec.job_template.spec.template.spec.restart_policy = RestartPolicy::Never;
    change(&mut cron);
    let mut harness = Harness::with_controller::<CronJobController>();
    harness.create(cron);
    harness.run_until_idle();
    harness
}

fn list_jobs(harness: &Harness) -> Vec<Arc<Job>> {
    harness.list_objects::<Job>()
}

fn finish_jobs(harness: &mut Harness, kind: &crate::api::Str) {
    let now = Time(harness.now);
    for job in list_jobs(harness).iter().filter(|job| !job.is_finished()) {
        harness.modify::<Job>(&crate::api::Resource::key(job.as_ref()), |job| {
            let condition = Condition::new(kind.clone(), true, "".into(), "".into());
            job.status.conditions.set(condition, now);
            job.status.start_time = Some(now);
            job.status.completion_time = Some(now);
        });
    }
    harness.run_until_idle();
}

#[test]
fn creates_jobs_on_schedule_and_prunes_history() {
    let mut harness = harness_with_cron_job("*/10 * * * *", |_| {});
    harness.advance_clock(Span::secs(199));
    assert_eq!(list_jobs(&harness).len(), 0);
    harness.advance_clock(Span::secs(2));
    let created = list_jobs(&harness);
    // The name suffix is 2026-01-01T00:20:00Z in minutes since the Unix epoch.
    assert_eq!(created[0].metadata.name, "nightly-29453780");
    let stamp = created[0].metadata.annotations.iter().next().unwrap().1.clone();
    assert_eq!(stamp, "2026-01-01T00:20:00Z");
    for _ in 0..6 {
        finish_jobs(&mut harness, &COMPLETE);
        harness.advance_clock(Span::mins(10));
    }
    assert_eq!(list_jobs(&harness).len(), 4);
    let events = harness.event_messages();
    assert!(events.contains(
        &"SawCompletedJob: Saw completed job: nightly-29453780, condition: Complete".to_owned()
    ));
    assert!(events.contains(&"SuccessfulDelete: Deleted job nightly-29453780".to_owned()));
}

#[test]
fn concurrency_policy_allows_forbids_or_replaces_jobs() {
    for (policy, count) in [
        (ConcurrencyPolicy::Allow, 3),
        (ConcurrencyPolicy::Forbid, 1),
        (ConcurrencyPolicy::Replace, 1),
    ] {
        let mut harness =
            harness_with_cron_job("*/10 * * * *", |cron| cron.spec.concurrency_policy = policy);
        harness.advance_clock(Span::mins(25));
        assert_eq!(list_jobs(&harness).len(), count, "{policy:?}");
        let first = list_jobs(&harness)[0].metadata.name == "nightly-29453780";
        assert_eq!(first, policy != ConcurrencyPolicy::Replace);
        assert_eq!(
            harness.get::<CronJob>(&default_namespace_key("nightly")).unwrap().status.active.len(),
            count
        );
    }
}

#[test]
fn schedule_respects_the_time_zone() {
    let mut harness = harness_with_cron_job("0 3 * * *", |cron| {
        cron.spec.time_zone = Some("Europe/Istanbul".into())
    });
    // Istanbul is UTC+3, so 03:00 there is midnight UTC, which has just passed.
    harness.advance_clock(Span::hours(23));
    assert_eq!(list_jobs(&harness).len(), 0);
    harness.advance_clock(Span::hours(1));
    assert_eq!(list_jobs(&harness).len(), 1);
}

#[test]
fn missed_schedule_runs_only_within_the_starting_deadline() {
    for (deadline, count) in
        [(None, 1), (Some(300), 0), (Some(2_000), 1), (Some(9_223_372_036), 1), (Some(i64::MAX), 0)]
    {
        let mut harness = harness_with_cron_job("0 * * * *", |cron| {
            cron.spec.suspend = true;
            cron.spec.starting_deadline_seconds = deadline;
        });
        harness.advance_clock(Span::mins(60));
        harness
            .modify::<CronJob>(&default_namespace_key("nightly"), |cron| cron.spec.suspend = false);
        harness.run_until_idle();
        assert_eq!(list_jobs(&harness).len(), count, "{deadline:?}");
    }
}

#[test]
fn failed_jobs_have_a_separate_history_limit() {
    let mut harness = harness_with_cron_job("*/10 * * * *", |_| {});
    for _ in 0..5 {
        harness.advance_clock(Span::mins(10));
        finish_jobs(&mut harness, &FAILED);
    }
    assert_eq!(list_jobs(&harness).len(), 1);
}

#[test]
fn deleted_job_leaves_the_active_list_while_a_manual_job_runs() {
    let mut harness = harness_with_cron_job("*/10 * * * *", |cron| {
        cron.spec.concurrency_policy = ConcurrencyPolicy::Forbid
    });
    harness.advance_clock(Span::mins(5));
    let mut manual = Job::clone(&list_jobs(&harness)[0]);
    let owner_references = manual.metadata.owner_references.clone();
    manual.metadata = crate::api::ObjectMeta {
        owner_references,
        ..crate::api::ObjectMeta::named("default", "manual")
    };
    harness.create(manual);
    harness.run_until_idle();
    harness.remove(crate::api::Kind::Job, &default_namespace_key("nightly-29453780"));
    harness.advance_clock(Span::mins(10));
    let cron = harness.get::<CronJob>(&default_namespace_key("nightly")).unwrap();
    let active: Vec<&str> = cron.status.active.iter().map(|job| job.name.as_str()).collect();
    assert_eq!(active, ["nightly-29453790"]);
}
