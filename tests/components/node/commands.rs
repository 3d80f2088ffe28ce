//! Containers that do what their command says.

use prova::api::pod::ContainerStatus;
use prova::api::pod::RestartPolicy;
use prova::api::{Container, Pod, PodPhase, Str};
use prova::kernel::Span;

use super::harness::{Play, pod, web};
use super::moments;

/// A pod whose container runs a script.
fn scripted(name: &str, script: &str, policy: RestartPolicy) -> Pod {
    pod(name, |pod, container| {
        pod.spec.restart_policy = policy;
        container.command = ["sh", "-c", script].map(Str::from).to_vec();
    })
}

#[test]
fn a_pod_ends_when_and_how_its_command_says() {
    let mut play = Play::new(0);
    play.create(scripted("good", "echo x; sleep 5", RestartPolicy::Never));
    play.create(scripted("bad", "sleep 5; exit 3", RestartPolicy::Never));
    play.create(scripted("stays", "while true; do sleep 1; done", RestartPolicy::Never));
    play.run_until(30);
    let end = |name: &str| {
        let status = &play.pod(name).unwrap().status;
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
fn a_command_that_ends_is_started_again_with_growing_patience() {
    let mut play = Play::new(0);
    play.create(scripted("loop", "exit 0", RestartPolicy::Always));
    play.run_until(120);
    let status = play.pod("loop").unwrap().status.container_statuses[0].clone();
    assert_eq!(status.state.waiting.unwrap().reason, "CrashLoopBackOff");
    assert!((3..=5).contains(&status.restart_count), "{}", status.restart_count);
}

/// A pod that waits for the Service `web` before it starts.
fn waiting() -> Pod {
    pod("shop", |pod, container| {
        let mut waits = container.clone();
        waits.name = "waits".into();
        let script = "until nslookup web; do echo waiting; sleep 2; done";
        waits.command = ["sh", "-c", script].map(Str::from).to_vec();
        pod.spec.init_containers = [waits].into();
    })
}

#[test]
fn a_service_that_comes_while_a_container_is_made_is_found() {
    let mut play = Play::creating(0, Span::secs(5));
    play.create(waiting());
    play.run_until(4);
    let (service, slice) = web(&[]);
    play.create(service);
    play.create(slice);
    play.run_until(30);
    assert!(play.pod("shop").unwrap().is_ready());
}

#[test]
fn a_program_gives_up_when_its_port_is_taken() {
    let mut play = Play::new(0);
    play.create(pod("two", |pod, container| {
        container.image = "nginx:1.27".into();
        let mut other = container.clone();
        other.name = "other".into();
        pod.spec.init_containers =
            [Container { restart_policy: Some(RestartPolicy::Always), ..other }].into();
    }));
    play.run_until(30);
    let status = play.pod("two").unwrap().status.clone();
    let restarts = |all: &[ContainerStatus]| all[0].restart_count;
    assert_eq!(restarts(&status.init_container_statuses), 0);
    assert!(restarts(&status.container_statuses) > 0);
}

#[test]
fn an_init_container_waits_until_its_service_is_there() {
    let mut play = Play::new(0);
    play.create(waiting());
    play.run_until(60);
    assert_eq!(play.pod("shop").unwrap().status.phase, PodPhase::Pending);
    let (service, slice) = web(&[]);
    play.create(service);
    play.create(slice);
    play.run_until(75);
    assert!(play.pod("shop").unwrap().is_ready());
}

#[test]
fn a_liveness_probe_sees_the_file_that_the_program_removes() {
    let mut play = Play::new(0);
    play.create(pod("patient", |_, container| {
        let script = "touch /tmp/healthy; sleep 30; rm -f /tmp/healthy; sleep 600";
        container.args = ["/bin/sh", "-c", script].map(Str::from).to_vec();
        container.liveness_probe = serde_json::from_value(serde_json::json!({
            "exec": {"command": ["cat", "/tmp/healthy"]},
            "initialDelaySeconds": 5, "periodSeconds": 5, "timeoutSeconds": 1,
            "successThreshold": 1, "failureThreshold": 3,
        }))
        .unwrap();
    }));
    play.run_until(90);
    let failures = moments(&mut play, "Unhealthy: Liveness probe failed");
    assert!(failures[0] > 30_000 && failures[0] < 42_000, "{failures:?}");
    let status = play.pod("patient").unwrap().status.container_statuses[0].clone();
    // A shell without a handler for SIGTERM is killed when its grace is over.
    assert_eq!(status.last_state.terminated.unwrap().exit_code, 137);
    assert_eq!(status.restart_count, 1);
}

#[test]
fn a_restart_does_not_change_the_clock_of_a_probe() {
    let mut play = Play::new(0);
    play.create(pod("ill", |pod, container| {
        pod.spec.termination_grace_period_seconds = 1;
        container.args = ["/bin/sh", "-c", "rm -f /tmp/healthy; sleep 900"].map(Str::from).to_vec();
        container.liveness_probe = serde_json::from_value(serde_json::json!({
            "exec": {"command": ["cat", "/tmp/healthy"]}, "periodSeconds": 60,
            "timeoutSeconds": 1, "successThreshold": 1, "failureThreshold": 1,
        }))
        .unwrap();
    }));
    play.run_until(260);
    let failures = moments(&mut play, "Unhealthy: Liveness probe failed");
    let gaps: Vec<u64> = failures.windows(2).map(|pair| (pair[1] - pair[0] + 500) / 1000).collect();
    assert!(gaps.len() >= 2 && gaps.iter().all(|gap| *gap == 60), "{failures:?}");
}
