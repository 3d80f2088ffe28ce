//! Tests of a process's CPU time, queue and probes.

use super::*;
use crate::api::Quantity;

fn process_with_cpu_limit(limit_milli: i64) -> ContainerProcess {
    let mut spec = Container::default();
    spec.resources.limits.insert(well_known_constants::CPU, Quantity::from_milli(limit_milli));
    let model =
        AppModel { cpu_per_request: Span::millis(10), idle_cpu_milli: 0, ..AppModel::default() };
    let location =
        ContainerLocation { pod: Uid::new(1), sandbox: SandboxId(1), index: ContainerIndex(0) };
    let mut process =
        ContainerProcess::new(location, 0, Arc::new(model), &spec, 4000, Catalog::built_in());
    process.mark_running(SimTime::ZERO);
    process
}

/// Sends `process` a request every `gap` for one second.
fn send_requests(process: &mut ContainerProcess, gap: Span) {
    let mut now = SimTime::from_secs(2);
    while now < SimTime::from_secs(3) {
        process.enqueue_request(now, Slot(9), 0, Span::ZERO);
        now += gap;
    }
}

#[test]
fn cpu_usage_reflects_the_requests_served() {
    let mut process = process_with_cpu_limit(1000);
    process.measure_cpu(SimTime::from_secs(2));
    send_requests(&mut process, Span::millis(20)); // 50 requests of 10 ms
    let (used, elapsed) = process.measure_cpu(SimTime::from_secs(3));
    assert_eq!((used, elapsed), (Span::millis(500), Span::secs(1)));
}

#[test]
fn requests_wait_when_the_cpu_limit_is_reached() {
    let mut process = process_with_cpu_limit(100); // 10 requests per second at most
    process.measure_cpu(SimTime::from_secs(2));
    send_requests(&mut process, Span::millis(50)); // 20 per second
    let now = SimTime::from_secs(3);
    let (used, _) = process.measure_cpu(now);
    assert_eq!(used, Span::millis(100));
    let last = process.queue.back().expect("it was given requests");
    assert!(last.done_at > now + Span::millis(900), "{:?}", last.done_at);
    let probe = process.probe(now, ProbeKind::Liveness, Span::millis(500), Span::ZERO, false);
    assert_eq!(probe.1, ProbeOutcome::TimedOut);
}

#[test]
fn raising_the_cpu_limit_speeds_up_queued_requests() {
    let mut process = process_with_cpu_limit(100);
    send_requests(&mut process, Span::millis(50));
    let now = SimTime::from_secs(3);
    let last =
        |process: &ContainerProcess| process.queue.back().expect("a request").done_at.since(now);
    let (before, delay) = (last(&process), process.queueing_delay(now));
    let mut spec = Container::default();
    spec.resources.limits.insert(well_known_constants::CPU, Quantity::from_milli(1000));
    process.set_limits(now, &spec, 4000);
    assert_eq!(last(&process), before.scaled(100, 1000));
    assert_eq!(process.queueing_delay(now), delay.scaled(100, 1000));
}

#[test]
fn a_smaller_share_prolongs_only_the_cpu_work_of_a_request() {
    let mut process = process_with_cpu_limit(4000);
    let (now, slow) = (SimTime::from_secs(2), Span::millis(300));
    process.enqueue_request(now, Slot(9), 0, slow);
    assert!(process.set_cpu_share(now, 100, slow));
    let wait = process.model.wait_per_request + slow;
    assert_eq!(process.queue[0].done_at, now + Span::millis(100) + wait);
}

#[test]
fn process_listens_before_it_becomes_ready() {
    let process = process_with_cpu_limit(1000);
    let outcome_at = |at, probe| {
        process.probe(SimTime::ZERO + Span::millis(at), probe, Span::secs(1), Span::ZERO, false).1
    };
    assert_eq!(outcome_at(499, ProbeKind::Liveness), ProbeOutcome::Refused);
    assert_eq!(outcome_at(500, ProbeKind::Liveness), ProbeOutcome::Success);
    assert_eq!(outcome_at(999, ProbeKind::Readiness), ProbeOutcome::Unhealthy);
    assert_eq!(outcome_at(1000, ProbeKind::Readiness), ProbeOutcome::Success);
}
