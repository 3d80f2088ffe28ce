//! Lifecycle hooks: postStart holds a container back, preStop takes its time from the grace.

use prova::api::{Container, Pod};
use serde_json::{Value, json};

use super::harness::{Play, pod};
use super::{moments, without_times};

fn with(name: &str, lifecycle: Value, grace: i64) -> Pod {
    pod(name, |pod, container| {
        pod.spec.termination_grace_period_seconds = grace;
        let known = serde_json::to_value(&*container).unwrap();
        let mut whole = known.as_object().unwrap().clone();
        whole.insert("lifecycle".into(), lifecycle);
        *container = serde_json::from_value::<Container>(whole.into()).unwrap();
    })
}

/// How long after its deletion a pod was gone \[ms\]; the pod starts with `lifecycle`.
fn time_to_die(lifecycle: Value, grace: i64) -> (u64, Vec<String>) {
    let mut play = Play::new(0);
    play.create(with("web", lifecycle, grace));
    play.run_until(20);
    play.told(&[]);
    play.delete("web", None);
    play.run_until(100);
    let log = play.told(&["Hook", "removed"]);
    let end = log.last().and_then(|line| line.trim_start().split_once(' ')).unwrap().0;
    let millis: u64 = end.replace('.', "").parse().unwrap();
    (millis - 20_000, log)
}

#[test]
fn a_prestop_hook_comes_before_the_signal_within_the_grace_period() {
    let plain = time_to_die(json!({}), 30).0;
    let after = |lifecycle: Value, grace| time_to_die(lifecycle, grace).0 - plain;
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
fn a_prestop_hook_that_fails_is_told_and_the_container_ends_all_the_same() {
    let get = json!({"preStop": {"httpGet": {"path": "/bye", "port": 8080}}});
    assert_eq!(time_to_die(get, 30).1.len(), 1, "any answer is good");
    let fails = json!({"preStop": {"exec": {"command": ["false"]}}});
    let (_, log) = time_to_die(fails, 30);
    let told = "web FailedPreStopHook: PreStopHook failed";
    assert_eq!(without_times(&log), [told, "web removed"]);
}

#[test]
fn a_container_runs_only_when_its_poststart_hook_is_over() {
    let mut play = Play::new(0);
    play.create(with("web", json!({"postStart": {"exec": {"command": ["sleep", "8"]}}}), 30));
    play.run_until(8);
    let status = play.pod("web").unwrap().status.container_statuses[0].clone();
    assert!(status.state.running.is_none() && !status.ready, "{status:?}");
    play.run_until(14);
    assert!(play.pod("web").unwrap().is_ready());
    let started = moments(&mut play, "web Started")[0];
    let state = play.pod("web").unwrap().status.container_statuses[0].state.clone();
    let since = state.running.unwrap().started_at.0.as_nanos() / 1_000_000;
    assert!(since.abs_diff(started) < 10, "it runs since its start, not since its hook");
}

#[test]
fn a_poststart_hook_that_fails_costs_the_container_its_life() {
    let mut play = Play::new(0);
    // The program does not listen yet.
    play.create(with("web", json!({"postStart": {"httpGet": {"port": 8080}}}), 30));
    play.run_until(60);
    let log = play.told(&["Hook", "BackOff"]);
    let words = without_times(&log);
    assert_eq!(words[0], "web FailedPostStartHook: PostStartHook failed");
    assert_eq!(words[1], "web Killing: FailedPostStartHook");
    assert!(words.iter().any(|line| line.contains("BackOff")), "{words:?}");
    assert!(play.pod("web").unwrap().status.container_statuses[0].restart_count >= 2);
    assert!(!play.pod("web").unwrap().is_ready());
}
