//! Tests the intervals of a node failure, a leader election and a scale-up against the bounds that Kubernetes'
//! default settings give, and that the manual shows the measured ranges.

use std::collections::BTreeMap;
use std::ops::RangeInclusive;
use std::path::Path;
use std::sync::Arc;

use prova_api::conditions::ConditionStatus;
use prova_api::well_known_constants::READY;
use prova_api::{
    Deployment, HorizontalPodAutoscaler, Lease, Node, ObjectKey, Pod, Resource, TaintEffect,
};
use prova_kernel::{SimTime, Span};
use prova_observe::CommittedState;
use prova_runner::{Run, RunOptions};
use prova_scenario::source::InMemorySources;
use prova_scenario::{Overrides, load};

const MANUAL_PAGE: &str = "book/manual/timing.md";
pub(crate) const SEEDS: u64 = 12;

/// The allowance for API requests and watch events, in seconds like the settings below.
const LATENCY: f64 = 0.5;
const NODE_GRACE_PERIOD: f64 = 50.0;
pub(crate) const NODE_MONITOR_PERIOD: f64 = 5.0;
/// A quarter of the node's Lease duration, plus 4% of jitter.
pub(crate) const HEARTBEAT_PERIOD: f64 = 10.4;
const POD_GC_PERIOD: f64 = 20.0;
const POD_GC_QUARANTINE: f64 = 40.0;
const LEASE_DURATION: f64 = 15.0;
const LEASE_RETRY_PERIOD: f64 = 2.0;
const HPA_SYNC_PERIOD: f64 = 15.0;
const IMMEDIATE: RangeInclusive<f64> = 0.0..=0.0;

/// One measurement. Its name is the first cell of a row in the manual.
struct Interval {
    name: &'static str,
    seconds: f64,
    /// The bounds without latency.
    bounds: RangeInclusive<f64>,
}

fn interval(
    name: &'static str,
    from: SimTime,
    to: SimTime,
    bounds: RangeInclusive<f64>,
) -> Interval {
    assert!(from <= to, "{name}: it ends at {to}, before it begins at {from}");
    let seconds = std::time::Duration::from_nanos(to.since(from).as_nanos()).as_secs_f64();
    Interval { name, seconds, bounds }
}

/// When the fault happens. Over the seeds, this covers every phase of the slowest periodic check.
fn fault_time(seed: u64) -> SimTime {
    SimTime::from_secs(60) + Span::millis(1700 * seed)
}

/// Plays a scenario up to its fault. Each step has its delay after the fault, in seconds.
fn start(seed: u64, cluster: &str, manifests: &str, steps: &[(u64, &str)]) -> Run {
    let mut step_list = String::new();
    for (delay, step) in steps {
        let millis = (fault_time(seed) + Span::secs(*delay)).as_nanos() / 1_000_000;
        step_list += &format!(r#"(at: "{millis}ms", do: {step}),"#);
    }
    let text = format!(
        r#"(title: "t", seed: {seed}, until: "12m", cluster: ({cluster}), apply: ["m.yaml"], steps: [{step_list}])"#
    );
    let sources = InMemorySources::new().with("s.ron", &text).with("m.yaml", manifests);
    let loaded = load(&["s.ron"], &Overrides::default(), &sources);
    let plan = loaded.value.unwrap_or_else(|| panic!("{:?}", loaded.diagnostics));
    let mut run = Run::new(Arc::new(plan), RunOptions::default()).expect("a checked plan is built");
    run.play_until(fault_time(seed));
    run
}

pub(crate) fn state(run: &Run) -> &CommittedState {
    &run.seen().expect("an observed run").model
}

/// Plays until a condition on the objects in etcd becomes true, and returns that time.
#[track_caller]
pub(crate) fn wait_for(run: &mut Run, condition: impl Fn(&CommittedState) -> bool) -> SimTime {
    assert!(!condition(state(run)), "the condition already holds at {}", run.now());
    while !condition(state(run)) {
        let revision = state(run).revision();
        while state(run).revision() == revision {
            assert!(run.step(), "the condition never holds");
        }
    }
    run.now()
}

pub(crate) fn named<'s, R: Resource>(state: &'s CommittedState, name: &str) -> &'s R {
    state.of::<R>().find(|object| object.meta().name == name).expect(name)
}

/// A Deployment whose only pod runs on n2, and its Service.
const WEB: &str = "
apiVersion: apps/v1
kind: Deployment
metadata: {name: web}
spec:
  progressDeadlineSeconds: 30
  selector: {matchLabels: {app: web}}
  template:
    metadata: {labels: {app: web}}
    spec:
      nodeSelector: {kubernetes.io/hostname: n2}
      tolerations: [{key: node.kubernetes.io/unreachable, operator: Exists, effect: NoExecute, tolerationSeconds: 20}]
      containers: [{name: web, image: nginx}]
---
{apiVersion: v1, kind: Service, metadata: {name: web}, spec: {selector: {app: web}, ports: [{port: 80}]}}
";
const CRASH: &str = r#"crash(node("n2"))"#;

fn web_pods(state: &CommittedState) -> impl Iterator<Item = &Pod> {
    state.of::<Pod>().filter(|pod| pod.metadata.namespace == "default")
}

pub(crate) fn is_node_ready(state: &CommittedState) -> bool {
    named::<Node>(state, "n2").status.conditions.is_true(&READY)
}

pub(crate) fn is_tainted(state: &CommittedState, effect: TaintEffect) -> bool {
    named::<Node>(state, "n2").spec.taints.iter().any(|taint| taint.effect == effect)
}

fn node_failure(seed: u64) -> Vec<Interval> {
    use TaintEffect::{NoExecute, NoSchedule};
    let mut run = start(seed, "", WEB, &[(0, CRASH), (90, r#"recover(node("n2"))"#)]);
    let unknown = wait_for(&mut run, |state| !is_node_ready(state));
    let heartbeat = named::<Lease>(state(&run), "n2").spec.renew_time.expect("a renewal").0;
    // These happen in any order, so each is awaited in a copy of the run.
    let pod_unready = wait_for(&mut run.clone(), |state| !web_pods(state).any(Pod::is_ready));
    let service = ObjectKey::new("default", "web");
    let endpoint_unready = wait_for(&mut run.clone(), |state| state.ready_endpoints(&service) == 0);
    let no_schedule = wait_for(&mut run.clone(), |state| is_tainted(state, NoSchedule));
    let no_execute = wait_for(&mut run, |state| is_tainted(state, NoExecute));
    let is_terminating = |pod: &Pod| pod.metadata.deletion_timestamp.is_some();
    let eviction = wait_for(&mut run, |state| web_pods(state).any(is_terminating));
    let replacement = wait_for(&mut run, |state| web_pods(state).count() == 2);
    let ready = wait_for(&mut run, is_node_ready);
    let schedulable = wait_for(&mut run.clone(), |state| !is_tainted(state, NoSchedule));
    let untainted = wait_for(&mut run, |state| !is_tainted(state, NoExecute));
    let earliest = NODE_GRACE_PERIOD - HEARTBEAT_PERIOD;
    let latest = NODE_GRACE_PERIOD + NODE_MONITOR_PERIOD;
    vec![
        interval("Last heartbeat → `Unknown`", heartbeat, unknown, NODE_GRACE_PERIOD..=latest),
        interval("Crash → `Unknown`", fault_time(seed), unknown, earliest..=latest),
        interval("`Unknown` → pod not ready", unknown, pod_unready, IMMEDIATE),
        interval("`Unknown` → endpoint not ready", unknown, endpoint_unready, IMMEDIATE),
        interval("`Unknown` → `NoSchedule` taint", unknown, no_schedule, IMMEDIATE),
        interval("`Unknown` → `NoExecute` taint", unknown, no_execute, IMMEDIATE),
        interval("`NoExecute` taint → eviction", no_execute, eviction, 20.0..=20.0),
        interval("Eviction → replacement created", eviction, replacement, IMMEDIATE),
        interval("`Ready` → `NoSchedule` removed", ready, schedulable, IMMEDIATE),
        interval("`Ready` → `NoExecute` removed", ready, untainted, 0.0..=NODE_MONITOR_PERIOD),
    ]
}

fn node_deletion(seed: u64) -> Interval {
    let mut run = start(seed, "", WEB, &[(0, CRASH), (1, r#"delete("node/n2")"#)]);
    let deleted =
        wait_for(&mut run, |state| state.of::<Node>().all(|node| node.metadata.name != "n2"));
    let gone = wait_for(&mut run, |state| web_pods(state).all(|pod| pod.spec.node_name != "n2"));
    let bounds = POD_GC_QUARANTINE..=POD_GC_QUARANTINE + POD_GC_PERIOD;
    interval("Node deleted → its pod gone", deleted, gone, bounds)
}

fn progress_deadline(seed: u64) -> Interval {
    let apply = format!("apply(inline({WEB:?}))");
    let namespace = "{apiVersion: v1, kind: Namespace, metadata: {name: unused}}";
    let mut run = start(seed, "", namespace, &[(0, r#"cordon("n2")"#), (1, &apply)]);
    let created = wait_for(&mut run, |state| {
        state.of::<Deployment>().any(|deployment| deployment.metadata.name == "web")
    });
    let exceeded = wait_for(&mut run, |state| {
        let conditions = &named::<Deployment>(state, "web").status.conditions;
        conditions.status("Progressing") == Some(ConditionStatus::False)
    });
    // The controller checks again one second after the deadline.
    interval("Deployment created → progress deadline exceeded", created, exceeded, 30.0..=31.0)
}

fn scheduler_takeover(seed: u64) -> Interval {
    let mut run = start(seed, "control_planes: 2", WEB, &[(0, "crash(leader(scheduler))")]);
    let holder = |state: &CommittedState| {
        named::<Lease>(state, "kube-scheduler").spec.holder_identity.clone()
    };
    let leader = holder(state(&run));
    let takeover = wait_for(&mut run, |state| holder(state) != leader);
    // The standby polls at most 2.2 retry periods apart. It can see both the last renewal and the expiry that much
    // later, which adds up to 4.4 periods.
    let bounds = LEASE_DURATION - LEASE_RETRY_PERIOD..=LEASE_DURATION + 4.4 * LEASE_RETRY_PERIOD;
    interval("Scheduler killed → standby leads", fault_time(seed), takeover, bounds)
}

/// A run in which an autoscaler's metric asks for 12 replicas, and after 150 s for one.
fn autoscaled(seed: u64, behavior: &str) -> Run {
    let manifests = format!(
        "{WEB}---
apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
metadata: {{name: web}}
spec:
  scaleTargetRef: {{apiVersion: apps/v1, kind: Deployment, name: web}}
  maxReplicas: 12
  metrics: [{{type: External, external: {{metric: {{name: queue}}, target: {{type: AverageValue, averageValue: 10}}}}}}]
  {behavior}"
    );
    let steps = [(0, r#"set_metric("queue", 120)"#), (150, r#"set_metric("queue", 10)"#)];
    start(seed, "addons: [metrics_server]", &manifests, &steps)
}

fn wait_for_rescale(run: &mut Run) -> SimTime {
    let replicas = |state: &CommittedState| named::<Deployment>(state, "web").spec.replicas;
    let before = replicas(state(run));
    wait_for(run, |state| replicas(state) != before)
}

fn scale_up(name: &'static str, seed: u64, behavior: &str, period: f64) -> [Interval; 2] {
    let mut run = autoscaled(seed, behavior);
    let times = [(); 3].map(|()| wait_for_rescale(&mut run));
    [0, 1].map(|step| interval(name, times[step], times[step + 1], period..=period))
}

fn scale_down(name: &'static str, seed: u64, behavior: &str, window: f64) -> Interval {
    let mut run = autoscaled(seed, behavior);
    run.play_on(Span::secs(150));
    let low_reading = wait_for(&mut run, |state| {
        let conditions = &named::<HorizontalPodAutoscaler>(state, "web").status.conditions;
        conditions
            .get("AbleToScale")
            .is_some_and(|condition| condition.reason == "ScaleDownStabilized")
    });
    // The window counts from the last high reading, which came one sync earlier.
    let wait = window - HPA_SYNC_PERIOD;
    interval(name, low_reading, wait_for_rescale(&mut run), wait..=wait)
}

fn measure(seed: u64) -> Vec<Interval> {
    let window = "behavior: {scaleDown: {stabilizationWindowSeconds: 60}}";
    let policy = "behavior: {scaleUp: {policies: [{type: Pods, value: 1, periodSeconds: 60}]}}";
    let mut intervals = node_failure(seed);
    intervals.extend([node_deletion(seed), progress_deadline(seed), scheduler_takeover(seed)]);
    intervals.extend(scale_up("Step → next step, default policy", seed, window, 15.0));
    intervals.extend(scale_up("Step → next step, policy of 60 s", seed, policy, 60.0));
    intervals.push(scale_down("First low reading → scale-down, by default", seed, "", 300.0));
    intervals.push(scale_down(
        "First low reading → scale-down, window of 60 s",
        seed,
        window,
        60.0,
    ));
    intervals
}

#[test]
fn intervals_stay_within_the_bounds_of_their_settings() {
    let seeds: Vec<u64> = (1..=SEEDS).collect();
    let measured = crate::side_by_side::parallel_map(&seeds, |seed| measure(*seed));
    let mut samples: BTreeMap<&str, Vec<f64>> = BTreeMap::new();
    let mut failures = Vec::new();
    for (seed, intervals) in seeds.iter().zip(measured) {
        for Interval { name, seconds, bounds } in intervals {
            if seconds < bounds.start() - LATENCY || seconds > bounds.end() + LATENCY {
                failures.push(format!("seed {seed}: {name}: {seconds} s is outside {bounds:?}"));
            }
            samples.entry(name).or_default().push(seconds);
        }
    }
    assert!(failures.is_empty(), "\n{}", failures.join("\n"));

    // One test writes the whole page, because two would overwrite each other's figures.
    let page = crate::power_cut::with_current_table(&manual_page_with(samples));
    crate::determinism::compare_with_file(MANUAL_PAGE, &page);
}

/// The manual's page, with the range of each interval's samples in the last cell of its row.
fn manual_page_with(mut samples: BTreeMap<&str, Vec<f64>>) -> String {
    let path = Path::new(env!("CARGO_MANIFEST_DIR")).join(MANUAL_PAGE);
    let text = std::fs::read_to_string(path).expect("the manual's page");
    // The table of the power cut comes first, and has rows with the same names.
    let (power_cut, tables) = text.split_at(text.find("## A node fails").expect("the heading"));

    let mut page = power_cut.to_owned();
    for line in tables.lines() {
        let mut cells: Vec<String> = line.split(" | ").map(String::from).collect();
        if let Some(mut seconds) = samples.remove(cells[0].trim_start_matches("| ")) {
            seconds.sort_by(f64::total_cmp);
            cells.pop();
            cells.push(format!("{:.2}–{:.2} |", seconds[0], seconds[seconds.len() - 1]));
        }
        page += &(cells.join(" | ") + "\n");
    }
    assert!(samples.is_empty(), "{MANUAL_PAGE} lacks the rows {:?}", samples.keys());
    page
}
