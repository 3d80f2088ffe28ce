//! Single-node tests: the kubelet, runtime, proxy and a client against a fake API server.

#![expect(clippy::wildcard_enum_match_arm, reason = "other variants are irrelevant")]

mod commands;
mod harness;
mod hooks;
mod restarts;
mod starting;

use std::sync::Arc;

use harness::{KUBELET, MACHINE, NodeHarness, PROXY, make_pod, web_service};
use prova_api::pod::{Probe, RestartPolicy};
use prova_api::{
    ConditionStatus, Container, Kind, Node, Object, Pod, PodPhase, Quantity, well_known_constants,
};
use prova_kernel::Span;
use prova_wire::api::{ApiCall, ObjectPart, Patch};
use prova_wire::node_machine_messages::{AppModel, BehaviorChange, RuntimeFault};

/// The times, in milliseconds, of the log lines that contain `word`.
fn log_times(harness: &mut NodeHarness, word: &str) -> Vec<u64> {
    let lines = harness.take_log(&[word]);
    let millis = |line: &String| {
        let (secs, rest) = line.trim_start().split_once('.').unwrap();
        secs.parse::<u64>().unwrap() * 1000 + rest[..3].parse::<u64>().unwrap()
    };
    lines.iter().map(millis).collect()
}

fn without_times(lines: &[String]) -> Vec<&str> {
    lines.iter().map(|line| line.trim_start().split_once(' ').unwrap().1).collect()
}

fn one_second_probe() -> Probe {
    Probe { period_seconds: 1, ..Probe::default() }
}

fn key(name: &str) -> prova_api::ObjectKey {
    prova_api::ObjectKey::new("default", name)
}

#[test]
fn pod_lifecycle_events_match_upstream() {
    let mut harness = NodeHarness::new(0);
    harness.run_until(10);
    harness.create(make_pod("web", |_, _| {}));
    harness.run_until(20);
    harness.delete("web", None);
    harness.run_until(30);
    let expected = " 10.002 web is Pending [Initialized] ip= restarts=0
 10.304 web Pulling: Pulling image \"shop/web:1\"
 12.305 web Pulled: Successfully pulled image \"shop/web:1\" in 2s (2.001s including waiting). Image size: 80000000 bytes.
 12.366 web Created: Created container: app
 12.406 web Started: Started container app
 12.936 web is Running [PodReadyToStartContainers Initialized Ready] ip=10.244.1.2 restarts=0
 20.002 web Killing: Stopping container app
 20.604 web is Succeeded [Initialized] ip=10.244.1.2 restarts=0
 20.606 web removed";
    assert_eq!(harness.take_log(&["web"]).join("\n"), expected);
    assert_eq!(harness.api().status_writes, 3);
}

#[test]
fn second_pod_uses_the_cached_image() {
    let mut harness = NodeHarness::new(0);
    harness.create(make_pod("one", |_, _| {}));
    harness.run_until(10);
    harness.create(make_pod("two", |_, _| {}));
    harness.run_until(20);
    let lines = harness.take_log(&["two Pul"]);
    let expected = ["two Pulled: Container image \"shop/web:1\" already present on machine"];
    assert_eq!(without_times(&lines), expected);
}

#[test]
fn readiness_follows_probe_thresholds() {
    let mut harness = NodeHarness::new(0);
    harness.create(make_pod("web", |_, app| app.readiness_probe = Some(one_second_probe())));
    harness.run_until(10);
    assert!(harness.pod("web").unwrap().is_ready());
    harness.take_log(&[]);
    let change = BehaviorChange::NotReady(true);
    harness.inject_fault(RuntimeFault::Behave { pod: key("web"), change });
    harness.run_until(20);
    let expected = "Readiness probe failed: HTTP probe failed with statuscode: 503";
    let unhealthy = harness.take_log(&["Unhealthy", " is "]);
    assert_eq!(
        unhealthy.iter().filter(|line| line.contains(expected)).count(),
        10,
        "{unhealthy:?}"
    );
    let not_ready = unhealthy
        .iter()
        .find(|line| line.contains("is Running [PodReadyToStartContainers Initialized]"));
    assert!(not_ready.is_some_and(|line| line.starts_with(" 12.")), "{unhealthy:?}");
    harness.inject_fault(RuntimeFault::Behave {
        pod: key("web"),
        change: BehaviorChange::NotReady(false),
    });
    harness.run_until(22);
    assert!(harness.pod("web").unwrap().is_ready());
}

#[test]
fn hung_process_is_killed_and_restarted() {
    let mut harness = NodeHarness::new(0);
    harness.create(make_pod("web", |pod, app| {
        pod.spec.termination_grace_period_seconds = 5;
        app.liveness_probe = Some(one_second_probe());
    }));
    harness.run_until(10);
    harness.take_log(&[]);
    harness
        .inject_fault(RuntimeFault::Behave { pod: key("web"), change: BehaviorChange::Hang(true) });
    harness.run_until(40);
    let lines = harness.take_log(&["Killing", "restarts=1", "Started"]);
    let messages = without_times(&lines);
    assert_eq!(messages[0], "web Killing: Container app failed liveness probe, will be restarted");
    assert_eq!(messages[1], "web Started: Started container app");
    let status = harness.pod("web").unwrap().status.container_statuses[0].clone();
    assert_eq!((status.restart_count, status.ready), (1, true));
    assert_eq!(status.last_state.terminated.unwrap().exit_code, 137);
}

#[test]
fn startup_probe_delays_readiness() {
    let mut harness = NodeHarness::new(0);
    let model = AppModel { ready_after: Span::secs(20), ..AppModel::default() };
    harness.inject_fault(RuntimeFault::SetModel {
        image: "shop/web:1".into(),
        model: Arc::new(model),
    });
    harness.create(make_pod("web", |_, app| {
        app.startup_probe = Some(Probe { failure_threshold: 30, ..one_second_probe() });
        app.readiness_probe = Some(one_second_probe());
    }));
    harness.run_until(20);
    let started =
        |harness: &NodeHarness| harness.pod("web").unwrap().status.container_statuses[0].started;
    assert_eq!(started(&harness), Some(false));
    harness.run_until(25);
    assert_eq!(started(&harness), Some(true));
    assert!(harness.pod("web").unwrap().is_ready());
    assert_eq!(harness.pod("web").unwrap().status.container_statuses[0].restart_count, 0);
}

#[test]
fn crash_loop_backoff_doubles_from_ten_seconds() {
    let mut harness = NodeHarness::new(0);
    let model = AppModel { runs_for: Some(Span::secs(1)), exit_code: 1, ..AppModel::default() };
    harness.inject_fault(RuntimeFault::SetModel {
        image: "shop/web:1".into(),
        model: Arc::new(model),
    });
    harness.create(make_pod("web", |_, _| {}));
    harness.run_until(700);
    let reported = harness.pod("web").unwrap().status.clone();
    // Use status updates: the event spam filter drops most events after the first 25.
    let starts = log_times(&mut harness, "Ready] ip");
    // The interval between two container starts is 1 s of run time, up to 1 s until the kubelet's next
    // relist, and the back-off delay.
    let gap = |pair: &[u64]| (pair[1] - pair[0] - 1000) / 10_000 * 10;
    let gaps: Vec<u64> = starts.windows(2).map(gap).collect();
    assert_eq!(gaps, [0, 10, 20, 40, 80, 160, 300], "{starts:?}");
    let waiting = reported.container_statuses[0].state.waiting.clone().unwrap();
    assert_eq!(waiting.reason, "CrashLoopBackOff");
    assert!(
        waiting
            .message
            .starts_with("back-off 5m0s restarting failed container=app pod=web_default")
    );
    assert_eq!(reported.phase, PodPhase::Running);
}

#[test]
fn failed_image_pull_backs_off_and_recovers() {
    let mut harness = NodeHarness::new(0);
    harness.inject_fault(RuntimeFault::PullFails { image: None, fails: true });
    harness.create(make_pod("web", |_, _| {}));
    harness.run_until(5);
    let lines = harness.take_log(&["web Pul", "web Fail", "web Back"]);
    let reasons: Vec<&str> =
        without_times(&lines).iter().map(|line| line.split(": ").next().unwrap()).collect();
    assert_eq!(reasons, ["web Pulling", "web Failed", "web Failed", "web BackOff", "web Failed"]);
    let state = harness.pod("web").unwrap().status.container_statuses[0].state.clone();
    assert_eq!(state.waiting.unwrap().reason, "ImagePullBackOff");
    harness.inject_fault(RuntimeFault::PullFails { image: None, fails: false });
    harness.run_until(30);
    assert!(harness.pod("web").unwrap().is_ready());
}

#[test]
fn kubelet_restart_does_not_affect_running_pods() {
    let mut harness = NodeHarness::new(0);
    harness.create(make_pod("web", |_, app| app.readiness_probe = Some(one_second_probe())));
    harness.run_until(10);
    let before = harness.pod("web").unwrap();
    harness.take_log(&[]);
    harness.sim.crash(KUBELET);
    harness.run_until(15);
    harness.sim.restart(KUBELET);
    harness.run_until(30);
    assert_eq!(harness.take_log(&["web"]), Vec::<String>::new());
    assert_eq!(harness.pod("web").unwrap().status, before.status);
    // The kubelet still manages the pod.
    harness.delete("web", None);
    harness.run_until(40);
    assert!(harness.pod("web").is_none());
}

#[test]
fn pods_restart_after_node_power_loss() {
    let mut harness = NodeHarness::new(0);
    harness.create(make_pod("web", |_, _| {}));
    harness.run_until(10);
    for slot in [KUBELET, MACHINE, PROXY] {
        harness.sim.crash(slot);
    }
    harness.run_until(20);
    harness.take_log(&[]);
    for slot in [MACHINE, KUBELET, PROXY] {
        harness.sim.restart(slot);
    }
    harness.run_until(30);
    let lines = harness.take_log(&["web SandboxChanged", "web Started", "web Pulled"]);
    assert_eq!(lines.len(), 3, "{lines:?}");
    assert!(lines[1].contains("already present"), "images stay on the disk: {lines:?}");
    let status = harness.pod("web").unwrap().status.clone();
    let container = &status.container_statuses[0];
    assert_eq!((container.restart_count, container.ready), (1, true));
    let exit = container.last_state.terminated.as_ref().unwrap();
    assert_eq!((exit.reason.as_str(), exit.exit_code), ("Unknown", 255));
    assert_eq!(exit.finished_at.0.as_secs(), 20, "the runtime dates the exit to the boot");
}

#[test]
fn kubelet_restarts_lost_containers() {
    let mut harness = NodeHarness::new(0);
    harness.create(make_pod("web", |_, _| {}));
    harness.run_until(10);
    harness.sim.crash(MACHINE);
    harness.create(make_pod("two", |_, _| {}));
    harness.run_until(20);
    harness.sim.restart(MACHINE);
    harness.run_until(30);
    for (name, restarts) in [("web", 1), ("two", 0)] {
        let pod = harness.pod(name).unwrap();
        let container = &pod.status.container_statuses[0];
        assert_eq!((container.restart_count, container.ready), (restarts, true), "{name}");
    }
    assert_eq!(harness.sim.world().machine.running(), 2);
}

#[test]
fn init_containers_run_in_order_and_sidecars_stop_last() {
    let mut harness = NodeHarness::new(0);
    harness.create(make_pod("web", |pod, _| {
        let named = |name: &str| Container {
            name: name.into(),
            image: "shop/tool:1".into(),
            ..Container::default()
        };
        let sidecar = Container { restart_policy: Some(RestartPolicy::Always), ..named("log") };
        pod.spec.init_containers = vec![named("first"), sidecar, named("second")].into();
    }));
    harness.run_until(20);
    let lines = harness.take_log(&["web Started"]);
    let started: Vec<&str> = without_times(&lines);
    let order = ["first", "log", "second", "app"];
    assert_eq!(started, order.map(|name| format!("web Started: Started container {name}")));
    assert!(harness.pod("web").unwrap().is_ready());
    harness.delete("web", None);
    harness.run_until(30);
    let lines = harness.take_log(&["web Killing", "removed"]);
    let expected = [
        "web Killing: Stopping container app",
        "web Killing: Stopping container log",
        "web removed",
    ];
    assert_eq!(without_times(&lines), expected);
}

#[test]
fn sidecar_stops_after_the_main_containers_exit() {
    let mut harness = NodeHarness::new(0);
    let model = AppModel { runs_for: Some(Span::secs(2)), ..AppModel::default() };
    harness.inject_fault(RuntimeFault::SetModel {
        image: "shop/web:1".into(),
        model: Arc::new(model),
    });
    harness.create(make_pod("once", |pod, _| {
        pod.spec.restart_policy = RestartPolicy::Never;
        pod.spec.init_containers = vec![Container {
            name: "log".into(),
            image: "shop/tool:1".into(),
            restart_policy: Some(RestartPolicy::Always),
            ..Container::default()
        }]
        .into();
    }));
    harness.run_until(60);
    assert_eq!(harness.pod("once").unwrap().status.phase, PodPhase::Succeeded);
    assert_eq!(harness.sim.world().machine.running(), 0);
}

#[test]
fn restart_never_pod_terminates_when_its_containers_exit() {
    for (code, phase) in [(0, PodPhase::Succeeded), (3, PodPhase::Failed)] {
        let mut harness = NodeHarness::new(0);
        let model =
            AppModel { runs_for: Some(Span::secs(2)), exit_code: code, ..AppModel::default() };
        harness.inject_fault(RuntimeFault::SetModel {
            image: "shop/web:1".into(),
            model: Arc::new(model),
        });
        harness.create(make_pod("once", |pod, _| pod.spec.restart_policy = RestartPolicy::Never));
        harness.run_until(20);
        let status = harness.pod("once").unwrap().status.clone();
        assert_eq!(status.phase, phase);
        assert_eq!(status.container_statuses[0].state.terminated.as_ref().unwrap().exit_code, code);
        assert_eq!(harness.sim.world().machine.running(), 0);
    }
}

#[test]
fn process_ignoring_sigterm_is_killed_after_the_grace_period() {
    let mut harness = NodeHarness::new(0);
    let model = AppModel { ignores_sigterm: true, ..AppModel::default() };
    harness.inject_fault(RuntimeFault::SetModel {
        image: "shop/web:1".into(),
        model: Arc::new(model),
    });
    harness.create(make_pod("web", |pod, _| pod.spec.termination_grace_period_seconds = 7));
    harness.run_until(10);
    harness.delete("web", None);
    harness.run_until(30);
    assert!(log_times(&mut harness, "removed")[0] / 1000 == 17);
    // A force-deleted pod is removed immediately; its processes stop later.
    harness.create(make_pod("two", |_, _| {}));
    harness.run_until(40);
    harness.delete("two", Some(0));
    harness.run_until(41);
    assert!(harness.pod("two").is_none());
    assert_eq!(harness.sim.world().machine.running(), 1);
    harness.run_until(43);
    assert_eq!(harness.sim.world().machine.running(), 0);
}

#[test]
fn kubelet_rejects_a_pod_that_does_not_fit() {
    let mut harness = NodeHarness::new(0);
    harness.create(make_pod("big", |_, app| {
        app.resources.requests.insert(well_known_constants::CPU, Quantity::from_milli(3000));
    }));
    harness.run_until(5);
    let status = harness.pod("big").unwrap().status.clone();
    assert_eq!((status.phase, status.reason.as_str()), (PodPhase::Failed, "OutOfcpu"));
    let expected = "Pod was rejected: Node didn't have enough resource: cpu, requested: 3000, used: 0, capacity: 2000";
    assert_eq!(status.message, expected);
}

fn node(harness: &NodeHarness) -> Arc<Node> {
    let key = (Kind::Node, prova_api::ObjectKey::new("", "n1"));
    let Some(Object::Node(node)) = harness.api().objects.get(&key) else { panic!("no node") };
    node.clone()
}

#[test]
fn idle_node_renews_its_lease_every_ten_seconds() {
    let mut harness = NodeHarness::new(0);
    harness.run_until(60);
    let delivered = harness.sim.delivered();
    harness.run_until(360);
    let writes = &harness.api().lease_writes;
    let gaps: Vec<u64> =
        writes.windows(2).skip(1).map(|pair| pair[1].since(pair[0]).as_millis()).collect();
    assert!(gaps.iter().all(|gap| (10_000..10_500).contains(gap)), "{gaps:?}");
    assert!(node(&harness).status.conditions.is_true("Ready"));
    // In five idle minutes, the only events come from 30 Lease renewals (three events each), pings and the
    // idle client.
    let idle = harness.sim.delivered() - delivered - 300;
    assert!(idle < 200, "{idle}");
}

#[test]
fn node_marked_unknown_reports_ready_within_ten_seconds() {
    let mut harness = NodeHarness::new(0);
    harness.run_until(60);
    let mut reported = Node::clone(&node(&harness));
    for condition in &mut reported.status.conditions.0 {
        condition.status = ConditionStatus::Unknown;
        condition.reason = "NodeStatusUnknown".into();
    }
    let key = prova_api::ObjectKey::new("", "n1");
    let patch = Box::new(Patch::Status(reported.into()));
    harness.call(ApiCall::Patch { kind: Kind::Node, key, patch });
    harness.run_until(61);
    assert_eq!(node(&harness).status.conditions.status("Ready"), Some(ConditionStatus::Unknown));
    harness.run_until(71);
    let ready = node(&harness).status.conditions.get("Ready").cloned().unwrap();
    assert_eq!(ready.status, ConditionStatus::True);
    let since = ready.last_transition_time.unwrap().0.as_nanos() / 1_000_000_000;
    assert!((60..=71).contains(&since), "the transition is new: {since} s");
    assert_eq!(harness.take_log(&["NodeReady"]).len(), 1);
}

#[test]
fn failed_lease_renewal_has_bounded_retries() {
    let mut harness = NodeHarness::new(0);
    harness.run_until(60);
    harness.sim.world_mut().api.full = true;
    let before = harness.api().lease_writes.len();
    harness.run_until(260);
    let tries = harness.api().lease_writes.len() - before;
    assert!((150..=200).contains(&tries), "{tries}");
    harness.sim.world_mut().api.full = false;
    harness.run_until(300);
    let writes = harness.api().lease_writes.len() - before - tries;
    assert!((3..=5).contains(&writes), "{writes}");
}

#[test]
fn containerd_crash_marks_the_node_not_ready_but_keeps_pods() {
    let mut harness = NodeHarness::new(0);
    harness.create(make_pod("web", |_, _| {}));
    harness.run_until(10);
    harness.inject_fault(RuntimeFault::Daemon { up: false });
    harness.run_until(45);
    assert!(!node(&harness).status.conditions.is_true("Ready"));
    assert_eq!(harness.sim.world().machine.running(), 1);
    harness.delete("web", None);
    harness.run_until(60);
    assert!(harness.pod("web").is_some(), "nobody can stop it");
    harness.inject_fault(RuntimeFault::Daemon { up: true });
    harness.run_until(90);
    assert!(node(&harness).status.conditions.is_true("Ready"));
    assert!(harness.pod("web").is_none());
}

/// A node whose pod `web` serves the Service `web`.
fn node_with_traffic(rate: u64) -> NodeHarness {
    let mut harness = NodeHarness::new(0);
    harness.create(make_pod("web", |_, app| {
        app.resources.limits.insert(well_known_constants::CPU, Quantity::from_milli(500));
    }));
    harness.run_until(10);
    let (service, slice) = web_service(&[&*harness.pod("web").unwrap()]);
    harness.create(service);
    harness.create(slice);
    harness.run_until(12);
    harness.set_rate(rate);
    harness
}

#[test]
fn proxy_rules_route_client_requests() {
    let mut harness = node_with_traffic(10);
    harness.run_until(22);
    let stats = harness.sim.world().traffic.stats().clone();
    assert_eq!((stats.lost(), stats.served / 10), (0, 9), "{stats:?}");
    // 5 ms of CPU time takes 10 ms at half a CPU, plus 5 ms of waiting.
    assert!(stats.latency(500).is_some_and(|latency| latency.as_millis() < 20));
}

#[test]
fn rules_persist_and_become_stale_after_a_proxy_crash() {
    let mut harness = node_with_traffic(10);
    harness.run_until(15);
    harness.sim.crash(PROXY);
    harness.run_until(20);
    assert_eq!(harness.sim.world().traffic.stats().lost(), 0);
    harness.delete("web", None);
    let (_, empty) = web_service(&[]);
    harness.call(ApiCall::Update { object: empty.into(), part: ObjectPart::Main });
    harness.run_until(25);
    let stats = harness.sim.world().traffic.stats().clone();
    assert!(stats.refused > 40 && stats.no_endpoint == 0, "{stats:?}");
    harness.sim.restart(PROXY);
    harness.run_until(30);
    let stats_after = harness.sim.world().traffic.stats();
    assert!(stats_after.no_endpoint > 30, "{stats_after:?}");
}

#[test]
fn requests_wait_and_time_out_when_the_cpu_limit_is_reached() {
    // Half a CPU serves 100 requests per second. The process keeps working on timed-out requests.
    let mut harness = node_with_traffic(150);
    harness.run_until(32);
    let stats = harness.sim.world().traffic.stats().clone();
    assert!(stats.timed_out > 1000 && stats.served > 300, "{stats:?}");
}

#[test]
fn requests_to_a_crashed_machine_time_out() {
    let mut harness = node_with_traffic(10);
    harness.run_until(15);
    harness.sim.crash(KUBELET);
    harness.sim.crash(MACHINE);
    harness.run_until(25);
    let stats = harness.sim.world().traffic.stats().clone();
    assert!(stats.timed_out > 70 && stats.refused <= 1, "{stats:?}");
}

#[test]
fn runs_and_clones_are_deterministic() {
    let run = || {
        let mut harness = node_with_traffic(20);
        let half = harness.sim.clone();
        harness.run_until(40);
        (harness.sim.digest(), half)
    };
    let (first, mut half) = run();
    let (second, _) = run();
    assert_eq!(first, second);
    half.run_for(Span::secs(28));
    assert_eq!(first, half.digest());
}

#[test]
fn oom_killed_container_reports_exit_code_and_reason() {
    let mut harness = NodeHarness::new(0);
    harness.create(make_pod("web", |_, app| {
        app.resources.limits.insert(well_known_constants::MEMORY, "64Mi".parse().unwrap());
    }));
    harness.run_until(10);
    let change = BehaviorChange::Memory(100 << 20);
    harness.inject_fault(RuntimeFault::Behave { pod: key("web"), change });
    harness.run_until(15);
    let end = |pod: &Pod| pod.status.container_statuses[0].last_state.terminated.clone().unwrap();
    let pod = harness.pod("web").unwrap();
    assert_eq!((end(&pod).exit_code, end(&pod).reason.as_str()), (137, "OOMKilled"));
    assert!(pod.is_ready());
}
