//! Restarts after a failed probe, a new image and a reboot, and the final status of a pod that never initialized.

use std::sync::Arc;

use prova_api::pod::{ContainerStatus, Probe, RestartPolicy};
use prova_api::pod_probes::HttpGetAction;
use prova_api::{Container, IntOrString, Pod, PodPhase, Str};
use prova_wire::api::{ApiCall, ObjectPart};

use super::harness::{KUBELET, MACHINE, NodeHarness, PROXY, make_pod};
use super::{one_second_probe, without_times};

fn script(text: &str) -> Vec<Str> {
    ["sh", "-c", text].map(Str::from).to_vec()
}

fn probe_on(port: IntOrString) -> Probe {
    let http_get = HttpGetAction { port, ..HttpGetAction::default() };
    Probe { http_get: Some(Arc::new(http_get)), ..one_second_probe() }
}

/// A pod whose liveness probe always fails, and whose program exits with 0 at SIGTERM.
fn unhealthy_pod(policy: RestartPolicy) -> Pod {
    make_pod("web", |pod, app| {
        pod.spec.restart_policy = policy;
        app.image = "nginx:1.27".into();
        app.liveness_probe = Some(Probe { period_seconds: 5, ..probe_on(IntOrString::Int(81)) });
    })
}

fn app_status(harness: &NodeHarness) -> ContainerStatus {
    harness.pod("web").unwrap().status.container_statuses[0].clone()
}

fn reboot(harness: &mut NodeHarness, boot_at: u64) {
    for slot in [KUBELET, MACHINE, PROXY] {
        harness.sim.crash(slot);
    }
    harness.run_until(boot_at);
    for slot in [MACHINE, KUBELET, PROXY] {
        harness.sim.restart(slot);
    }
}

#[test]
fn container_killed_by_a_probe_restarts_although_it_exits_with_0() {
    let mut harness = NodeHarness::new(0);
    harness.create(unhealthy_pod(RestartPolicy::OnFailure));
    harness.run_until(25);

    let status = app_status(&harness);
    assert_eq!(harness.pod("web").unwrap().status.phase, PodPhase::Running);
    assert_eq!(status.restart_count, 1);
    assert_eq!(status.last_state.terminated.unwrap().exit_code, 0);
}

#[test]
fn backoff_after_a_kill_counts_from_the_previous_exit() {
    let mut harness = NodeHarness::new(0);
    harness.create(unhealthy_pod(RestartPolicy::Always));
    harness.run_until(50);

    // Each run lasts 15 s, which is longer than the first back-off.
    assert_eq!(app_status(&harness).restart_count, 3);
    assert_eq!(harness.take_log(&["BackOff"]), Vec::<String>::new());
}

#[test]
fn probe_restarts_nothing_under_the_policy_never() {
    let mut harness = NodeHarness::new(0);
    harness.create(unhealthy_pod(RestartPolicy::Never));
    harness.run_until(40);

    assert_eq!(app_status(&harness).restart_count, 0);
    assert!(harness.pod("web").unwrap().is_terminal());
    let lines = harness.take_log(&["Killing"]);
    assert_eq!(without_times(&lines), ["web Killing: Stopping container app"]);
}

#[test]
fn probe_on_an_undeclared_port_name_is_an_error_and_kills_nothing() {
    let mut harness = NodeHarness::new(0);
    harness.create(make_pod("web", |_, app| {
        app.liveness_probe = Some(probe_on(IntOrString::String("missing".into())));
    }));
    harness.run_until(20);

    assert_eq!(app_status(&harness).restart_count, 0);
    let lines = harness.take_log(&["Unhealthy", "Killing"]);
    let error = "errored and resulted in unknown state: port \"missing\" not found";
    assert!(!lines.is_empty() && lines.iter().all(|line| line.ends_with(error)), "{lines:?}");
}

#[test]
fn readiness_probe_fails_while_a_new_image_is_pulled() {
    let mut harness = NodeHarness::new(0);
    harness.create(make_pod("web", |_, app| {
        app.readiness_probe = Some(Probe { failure_threshold: 1, ..one_second_probe() });
    }));
    harness.run_until(10);
    assert!(app_status(&harness).ready);

    let mut pod = Pod::clone(&harness.pod("web").unwrap());
    let app = Container { image: "shop/web:2".into(), ..pod.spec.containers[0].clone() };
    pod.spec.containers = [app].into();
    harness.call(ApiCall::Update { object: pod.into(), part: ObjectPart::Main });
    harness.run_until(12);

    // The old container has exited, but the status that says so is never written.
    let status = app_status(&harness);
    assert!(status.state.running.is_some() && !status.ready, "{status:?}");
    assert_eq!(status.restart_count, 0);
    harness.run_until(20);
    let status = app_status(&harness);
    assert_eq!((status.restart_count, status.ready), (1, true));
}

#[test]
fn reboot_repeats_init_containers_and_leaves_them_no_last_state() {
    let mut harness = NodeHarness::new(0);
    harness.create(make_pod("web", |pod, app| {
        let init = Container { name: "init".into(), command: script("sleep 1"), ..app.clone() };
        pod.spec.init_containers = [init].into();
    }));
    harness.run_until(15);
    reboot(&mut harness, 20);
    harness.run_until(40);

    let init = harness.pod("web").unwrap().status.init_container_statuses[0].clone();
    assert_eq!((init.restart_count, init.last_state.terminated), (1, None));
    assert!(init.state.terminated.unwrap().started_at.0.as_secs() >= 20);
    assert!(app_status(&harness).ready);
}

#[test]
fn only_a_reboot_gives_exit_code_255_the_reason_unknown() {
    let mut harness = NodeHarness::new(0);
    harness.create(make_pod("web", |_, app| app.command = script("sleep 20; exit 255")));
    let last_reason =
        |harness: &NodeHarness| app_status(harness).last_state.terminated.unwrap().reason;
    harness.run_until(10);
    reboot(&mut harness, 15);
    harness.run_until(25);
    assert_eq!(last_reason(&harness), "Unknown");

    // A restarted kubelet learns the reason from the runtime again.
    harness.sim.crash(KUBELET);
    harness.sim.restart(KUBELET);
    harness.run_until(30);
    assert_eq!(last_reason(&harness), "Unknown");

    harness.run_until(50);
    assert_eq!(last_reason(&harness), "Error");
}

#[test]
fn completed_container_does_not_run_again_after_a_reboot() {
    let mut harness = NodeHarness::new(0);
    let mut pod = make_pod("web", |pod, app| {
        pod.spec.restart_policy = RestartPolicy::OnFailure;
        app.command = script("true");
    });
    let app = pod.spec.containers[0].clone();
    let other = Container { name: "other".into(), command: script("sleep 600"), ..app.clone() };
    pod.spec.containers = [app, other].into();
    harness.create(pod);
    harness.run_until(10);
    reboot(&mut harness, 15);
    harness.run_until(30);

    let pod = harness.pod("web").unwrap();
    let statuses = pod.status.container_statuses.iter();
    assert_eq!(statuses.map(|status| status.restart_count).collect::<Vec<_>>(), [0, 1]);
}

#[test]
fn regular_containers_stay_waiting_if_an_init_container_fails() {
    let mut harness = NodeHarness::new(0);
    harness.create(make_pod("web", |pod, app| {
        pod.spec.restart_policy = RestartPolicy::Never;
        let init = Container { name: "init".into(), command: script("exit 3"), ..app.clone() };
        pod.spec.init_containers = [init].into();
    }));
    harness.run_until(20);

    assert_eq!(harness.pod("web").unwrap().status.phase, PodPhase::Failed);
    assert_eq!(app_status(&harness).state.waiting.unwrap().reason, "PodInitializing");
}
