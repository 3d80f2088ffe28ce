//! Lifecycle hooks: postStart delays the running state, and preStop counts against the grace period.

use prova_api::{Container, Pod};
use serde_json::{Value, json};

use super::harness::{NodeHarness, make_pod};
use super::{log_times, without_times};

fn pod_with_hooks(name: &str, lifecycle: Value, grace: i64) -> Pod {
    make_pod(name, |pod, container| {
        pod.spec.termination_grace_period_seconds = grace;
        let value = serde_json::to_value(&*container).unwrap();
        let mut fields = value.as_object().unwrap().clone();
        fields.insert("lifecycle".into(), lifecycle);
        *container = serde_json::from_value::<Container>(fields.into()).unwrap();
    })
}

/// The milliseconds from deletion to removal of a pod with `lifecycle`, and the event log.
fn termination_time(lifecycle: Value, grace: i64) -> (u64, Vec<String>) {
    let mut harness = NodeHarness::new(0);
    harness.create(pod_with_hooks("web", lifecycle, grace));
    harness.run_until(20);
    harness.take_log(&[]);
    harness.delete("web", None);
    harness.run_until(100);
    let log = harness.take_log(&["Hook", "removed"]);
    let end = log.last().and_then(|line| line.trim_start().split_once(' ')).unwrap().0;
    let millis: u64 = end.replace('.', "").parse().unwrap();
    (millis - 20_000, log)
}

#[test]
fn prestop_hook_runs_before_sigterm_within_the_grace_period() {
    let plain = termination_time(json!({}), 30).0;
    let after = |lifecycle: Value, grace| termination_time(lifecycle, grace).0 - plain;
    let sleep = json!({"preStop": {"sleep": {"seconds": 5}}});
    assert!((5000..5100).contains(&after(sleep, 30)));
    let exec = json!({"preStop": {"exec": {"command": ["sh", "-c", "sleep 7"]}}});
    assert!((7000..7100).contains(&after(exec, 30)));
    let longer = json!({"preStop": {"sleep": {"seconds": 60}}});
    assert!(
        (10_000..10_100).contains(&after(longer, 10)),
        "the hook is cut, the program ends well"
    );
}

#[test]
fn failed_prestop_hook_is_reported_and_the_container_still_stops() {
    let get = json!({"preStop": {"httpGet": {"path": "/bye", "port": 8080}}});
    assert_eq!(termination_time(get, 30).1.len(), 1, "any answer is good");
    let fails = json!({"preStop": {"exec": {"command": ["false"]}}});
    let (_, log) = termination_time(fails, 30);
    let expected = "web FailedPreStopHook: PreStopHook failed";
    assert_eq!(without_times(&log), [expected, "web removed"]);
}

#[test]
fn container_is_running_only_after_its_poststart_hook() {
    let mut harness = NodeHarness::new(0);
    harness.create(pod_with_hooks(
        "web",
        json!({"postStart": {"exec": {"command": ["sleep", "8"]}}}),
        30,
    ));
    harness.run_until(8);
    let status = harness.pod("web").unwrap().status.container_statuses[0].clone();
    assert!(status.state.running.is_none() && !status.ready, "{status:?}");
    harness.run_until(14);
    assert!(harness.pod("web").unwrap().is_ready());
    let started = log_times(&mut harness, "web Started")[0];
    let state = harness.pod("web").unwrap().status.container_statuses[0].state.clone();
    let since = state.running.unwrap().started_at.0.as_nanos() / 1_000_000;
    assert!(since.abs_diff(started) < 10, "it runs since its start, not since its hook");
}

#[test]
fn failed_poststart_hook_kills_the_container() {
    let mut harness = NodeHarness::new(0);
    // The program does not listen yet.
    harness.create(pod_with_hooks("web", json!({"postStart": {"httpGet": {"port": 8080}}}), 30));
    harness.run_until(60);
    let log = harness.take_log(&["Hook", "BackOff"]);
    let messages = without_times(&log);
    assert_eq!(messages[0], "web FailedPostStartHook: PostStartHook failed");
    assert_eq!(messages[1], "web Killing: FailedPostStartHook");
    assert!(messages.iter().any(|line| line.contains("BackOff")), "{messages:?}");
    assert!(harness.pod("web").unwrap().status.container_statuses[0].restart_count >= 2);
    assert!(!harness.pod("web").unwrap().is_ready());
}
