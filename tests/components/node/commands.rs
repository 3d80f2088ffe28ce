//! Container behavior derived from the container's command.

use prova_api::pod::{ContainerStatus, RestartPolicy};
use prova_api::{Container, Pod, PodPhase, Str};

use super::harness::{NodeHarness, make_pod};
use super::log_times;

fn pod_with_script(name: &str, script: &str, policy: RestartPolicy) -> Pod {
    make_pod(name, |pod, container| {
        pod.spec.restart_policy = policy;
        container.command = ["sh", "-c", script].map(Str::from).to_vec();
    })
}

#[test]
fn command_determines_run_time_and_exit_code() {
    let mut harness = NodeHarness::new(0);
    harness.create(pod_with_script("good", "echo x; sleep 5", RestartPolicy::Never));
    harness.create(pod_with_script("bad", "sleep 5; exit 3", RestartPolicy::Never));
    harness.create(pod_with_script("stays", "while true; do sleep 1; done", RestartPolicy::Never));
    harness.run_until(30);
    let end = |name: &str| {
        let status = &harness.pod(name).unwrap().status;
        let end = status.container_statuses[0].state.terminated.clone();
        let ran = end.map(|end| {
            let (from, until) = (end.started_at.0, end.finished_at.0);
            (end.exit_code, until.since(from).as_secs())
        });
        (status.phase, ran)
    };
    assert_eq!(end("good"), (PodPhase::Succeeded, Some((0, 5))));
    assert_eq!(end("bad"), (PodPhase::Failed, Some((3, 5))));
    assert_eq!(end("stays"), (PodPhase::Running, None));
}

#[test]
fn exiting_container_is_restarted_with_backoff() {
    let mut harness = NodeHarness::new(0);
    harness.create(pod_with_script("loop", "exit 0", RestartPolicy::Always));
    harness.run_until(120);
    let status = harness.pod("loop").unwrap().status.container_statuses[0].clone();
    assert_eq!(status.state.waiting.unwrap().reason, "CrashLoopBackOff");
    assert!((3..=5).contains(&status.restart_count), "{}", status.restart_count);
}

#[test]
fn program_exits_if_its_port_is_in_use() {
    let mut harness = NodeHarness::new(0);
    harness.create(make_pod("two", |pod, container| {
        container.image = "nginx:1.27".into();
        let mut other = container.clone();
        other.name = "other".into();
        pod.spec.init_containers =
            [Container { restart_policy: Some(RestartPolicy::Always), ..other }].into();
    }));
    harness.run_until(30);
    let status = harness.pod("two").unwrap().status.clone();
    let restarts = |all: &[ContainerStatus]| all[0].restart_count;
    assert_eq!(restarts(&status.init_container_statuses), 0);
    assert!(restarts(&status.container_statuses) > 0);
}

#[test]
fn liveness_probe_fails_after_its_file_is_removed() {
    let mut harness = NodeHarness::new(0);
    harness.create(make_pod("patient", |_, container| {
        let script = "touch /tmp/healthy; sleep 30; rm -f /tmp/healthy; sleep 600";
        container.args = ["/bin/sh", "-c", script].map(Str::from).to_vec();
        container.liveness_probe = serde_json::from_value(serde_json::json!({
            "exec": {"command": ["cat", "/tmp/healthy"]},
            "initialDelaySeconds": 5, "periodSeconds": 5, "timeoutSeconds": 1,
            "successThreshold": 1, "failureThreshold": 3,
        }))
        .unwrap();
    }));
    harness.run_until(90);
    let failures = log_times(&mut harness, "Unhealthy: Liveness probe failed");
    assert!(failures[0] > 30_000 && failures[0] < 42_000, "{failures:?}");
    let status = harness.pod("patient").unwrap().status.container_statuses[0].clone();
    // A shell without a SIGTERM handler is killed when the grace period ends.
    assert_eq!(status.last_state.terminated.unwrap().exit_code, 137);
    assert_eq!(status.restart_count, 1);
}

#[test]
fn restart_does_not_reset_the_probe_timer() {
    let mut harness = NodeHarness::new(0);
    harness.create(make_pod("ill", |pod, container| {
        pod.spec.termination_grace_period_seconds = 1;
        container.args = ["/bin/sh", "-c", "rm -f /tmp/healthy; sleep 900"].map(Str::from).to_vec();
        container.liveness_probe = serde_json::from_value(serde_json::json!({
            "exec": {"command": ["cat", "/tmp/healthy"]}, "periodSeconds": 60,
            "timeoutSeconds": 1, "successThreshold": 1, "failureThreshold": 1,
        }))
        .unwrap();
    }));
    harness.run_until(260);
    let failures = log_times(&mut harness, "Unhealthy: Liveness probe failed");
    let gaps: Vec<u64> = failures.windows(2).map(|pair| (pair[1] - pair[0] + 500) / 1000).collect();
    assert!(gaps.len() >= 2 && gaps.iter().all(|gap| *gap == 60), "{failures:?}");
}
