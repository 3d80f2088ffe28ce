//! Tests of CPU sharing on one machine, under steady loads.

use std::sync::Arc;

use serde_json::json;

use super::*;
use crate::api::{Kind, Object, Pod};
use crate::kernel::{
    Event, Links, NoopObserver, Purpose, Sim, Slot, Span, StartReason, Stream, World,
};
use crate::runtime::{Config, MachineSpec, NodeResourceLimits, PodNetworkRoutes};
use crate::wire::network_policy_table::ConnectionSource;
use crate::wire::node_machine_messages::{AppModel, ServeRequest, TargetEndpoint};
use crate::wire::{Msg, Note};

const MACHINE: Slot = Slot(0);
const PERIOD: Span = Span::millis(100);
const WARM_UP: Span = Span::secs(3);
const WINDOW: Span = Span::secs(20);
/// CPU requests in millicores, each with the `cpu.weight` that the kubelet writes for it.
const WEIGHTS: [(u64, u64); 6] = [(0, 1), (10, 1), (50, 2), (100, 4), (250, 10), (1000, 39)];

/// A runtime whose messages to other actors are dropped.
#[derive(Clone)]
struct Machine(Runtime);

impl World for Machine {
    type Msg = Msg;
    type Note = Note;

    fn deliver(&mut self, cx: &mut Cx<'_>, event: Event<Msg>) {
        if let Msg::Runtime(message) = event.msg {
            self.0.handle(cx, MACHINE, message);
        }
    }

    fn start(&mut self, cx: &mut Cx<'_>, _slot: Slot, start: StartReason) {
        self.0.start(cx, start);
    }

    fn crash(&mut self, _slot: Slot) {
        self.0.crash();
    }

    fn refused(&mut self, _cx: &mut Cx<'_>, _event: &Event<Msg>) {}
}

/// One container and its load. The amounts are millicores, and a request or limit of 0 is unset.
#[derive(Clone, Copy, Debug, Default)]
struct Load {
    request: u64,
    limit: u64,
    background: u64,
    /// The CPU that its clients' requests need.
    traffic: u64,
    cpu_per_request: Span,
    /// The start of the container, and so of its first quota period.
    started_at: SimTime,
}

impl Load {
    fn need(&self) -> u64 {
        self.background + self.traffic
    }

    fn weight(&self) -> u64 {
        WEIGHTS.iter().find(|(request, _)| *request == self.request).expect("a listed request").1
    }

    fn need_within_limit(&self) -> u64 {
        if self.limit == 0 { self.need() } else { self.need().min(self.limit) }
    }
}

fn endpoint(index: usize) -> TargetEndpoint {
    TargetEndpoint {
        address: arcstr::format!("10.244.1.{}", index + 2),
        port: 80,
        protocol: "TCP".into(),
        pod: crate::api::ObjectKey::new("default", "web"),
    }
}

fn running_pod(index: usize, load: &Load) -> Arc<Pod> {
    let cpu = |milli: u64| json!({"cpu": format!("{milli}m")});
    let container = json!({"name": "main", "image": "shop/api:1",
        "resources": {"requests": cpu(load.request), "limits": cpu(load.limit)}});
    let status = json!({"name": "main", "ready": true,
        "state": {"running": {"startedAt": "2025-12-01T00:00:00Z"}}});
    let pod = json!({"metadata": {"name": "web"}, "spec": {"containers": [container]},
        "status": {"podIP": endpoint(index).address.as_str(), "containerStatuses": [status]}});
    let Ok(Object::Pod(pod)) = Object::from_json(Kind::Pod, pod) else { panic!("not a pod") };
    pod
}

fn boot(cpu_milli: u64, loads: &[Load]) -> Sim<Machine> {
    let spec = MachineSpec {
        node: "n1".into(),
        zone: "".into(),
        kubelet: MACHINE,
        proxy: MACHINE,
        proxy_is_pod: false,
        address: "10.0.0.1".into(),
        pod_prefix: "10.244.1.".into(),
        cpu_milli,
        stock: NodeResourceLimits::default(),
        routes: Arc::new(PodNetworkRoutes::to([("n1".into(), MACHINE)])),
    };
    let mut runtime = Runtime::new(Arc::new(Config::default()), spec);
    for (index, load) in loads.iter().enumerate() {
        let (_, id) = runtime.take_over(&running_pod(index, load))[0];
        let model = AppModel {
            listens_after: Span::ZERO,
            idle_cpu_milli: load.background,
            cpu_per_request: load.cpu_per_request,
            ..AppModel::default()
        };
        let process = runtime.containers.get_mut(&id).expect("a container");
        process.replace_model(SimTime::ZERO, model);
        process.mark_running(load.started_at);
    }
    let mut links = Links::default();
    let site = links.add_site(None);
    links.place(MACHINE, site);
    let mut sim = Sim::new(Machine(runtime), 1, links, 1);
    sim.boot();
    sim.run_for(PERIOD);
    sim
}

/// The CPU time that each container has used so far, in millicore-nanoseconds.
fn used(sim: &Sim<Machine>) -> Vec<u128> {
    let processes = sim.world().0.containers.values();
    processes.map(|process| process.cpu().at(sim.now()).used()).collect()
}

/// The average millicores of a container between two readings of `used`.
fn average_milli(before: u128, after: u128, span: Span) -> u64 {
    u64::try_from((after - before) / u128::from(span.as_nanos())).expect("a rate")
}

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Step {
    Arrival,
    PeriodEnd,
}

/// The readings of `used` at the end of one container's quota period.
struct Reading {
    at: SimTime,
    container: usize,
    used: Vec<u128>,
}

/// Sends the loads for `span`. Each request arrives at a random time within its own interval, so that the total
/// load is exact.
fn apply_loads(
    sim: &mut Sim<Machine>,
    loads: &[Load],
    span: Span,
    rng: &mut Stream,
) -> Vec<Reading> {
    let end = sim.now() + span;
    let mut steps = Vec::new();
    for (index, load) in loads.iter().enumerate() {
        let period_ends = std::iter::successors(Some(load.started_at), |at| Some(*at + PERIOD));
        let period_ends = period_ends.take_while(|at| *at <= end).filter(|at| *at >= sim.now());
        steps.extend(period_ends.map(|at| (at, Step::PeriodEnd, index)));
        if load.traffic == 0 {
            continue;
        }
        let gap = load.cpu_per_request.scaled(1000, load.traffic);
        let mut start = sim.now();
        while start + gap <= end {
            steps.push((start + Span::nanos(rng.below(gap.as_nanos())), Step::Arrival, index));
            start += gap;
        }
    }
    steps.sort_unstable();

    let mut readings = Vec::new();
    for (at, step, container) in steps {
        sim.run_until(at, &mut NoopObserver);
        match step {
            Step::Arrival => send_request(sim, container),
            Step::PeriodEnd => readings.push(Reading { at, container, used: used(sim) }),
        }
    }
    sim.run_until(end, &mut NoopObserver);
    readings
}

fn send_request(sim: &mut Sim<Machine>, index: usize) {
    let from = ConnectionSource::Somebody;
    let request =
        ServeRequest { client: MACHINE, request: 0, target: endpoint(index), from, url: None };
    sim.inject(MACHINE, RuntimeIn::Serve(Box::new(request)));
}

fn stream(seed: u64) -> Stream {
    Stream::new(seed, MACHINE, Purpose::named("scenario"))
}

fn random_load(rng: &mut Stream, node_milli: u64) -> Load {
    let (request, _) = WEIGHTS[rng.index(WEIGHTS.len())];
    let limit = if rng.below(3) == 0 { request + rng.between(50, node_milli) } else { 0 };
    let percent = [5, 20, 50, 200][rng.index(4)];
    let need = rng.between(20, node_milli * percent / 100);
    let background = [1, 1, need / 2, need][rng.index(4)];
    let traffic = need - background;
    let cpu_per_request = Span::millis(traffic).scaled(1, rng.between(2, 20));
    let started_at = SimTime::from_nanos(rng.below(PERIOD.as_nanos()));
    Load { request, limit, background, traffic, cpu_per_request, started_at }
}

/// What the containers of a random node used during `WINDOW`.
struct Sample {
    node_milli: u64,
    loads: Vec<Load>,
    readings: Vec<Reading>,
    average_milli: Vec<u64>,
}

/// `greedy` containers have no limit, and need several times the whole node.
fn sample(seed: u64, greedy: usize, shares_cpu: bool) -> Sample {
    let mut rng = stream(seed);
    let node_milli = [500, 1000, 2000, 8000][rng.index(4)];
    let count = greedy + 1 + rng.index(8);
    let mut loads: Vec<Load> = (0..count).map(|_| random_load(&mut rng, node_milli)).collect();
    for load in &mut loads[..greedy] {
        let (background, traffic) = [(3 * node_milli, 0), (1, 3 * node_milli)][rng.index(2)];
        let cpu_per_request = Span::millis(traffic / 10);
        *load = Load { limit: 0, background, traffic, cpu_per_request, ..*load };
    }

    let mut sim = boot(node_milli, &loads);
    if !shares_cpu {
        sim.world_mut().0.disable_cpu_sharing();
    }
    apply_loads(&mut sim, &loads, WARM_UP, &mut rng);
    let before = used(&sim);
    let readings = apply_loads(&mut sim, &loads, WINDOW, &mut rng);
    let totals = before.into_iter().zip(used(&sim));
    let average_milli =
        totals.map(|(before, after)| average_milli(before, after, WINDOW)).collect();
    Sample { node_milli, loads, readings, average_milli }
}

impl Sample {
    /// The highest usage of the whole node between two readings, in millicores.
    fn peak_milli(&self) -> u64 {
        let pairs = self.readings.windows(2).filter(|pair| pair[0].at < pair[1].at);
        let rates = pairs.map(|pair| {
            let [before, after] = [&pair[0], &pair[1]].map(|reading| reading.used.iter().sum());
            average_milli(before, after, pair[1].at.since(pair[0].at))
        });
        rates.max().expect("several readings")
    }

    /// The node's CPU and the light background loads, which are granted without sharing.
    fn allowed_milli(&self) -> u64 {
        let backgrounds = self.loads.iter().map(|load| load.background);
        self.node_milli + backgrounds.filter(|milli| *milli <= 10).sum::<u64>()
    }
}

#[test]
fn node_never_does_more_work_than_its_cores() {
    for seed in 0..40 {
        let sample = sample(seed, 0, true);
        assert!(
            sample.peak_milli() <= sample.allowed_milli(),
            "seed {seed}: {}m",
            sample.peak_milli()
        );
    }
}

#[test]
fn without_sharing_most_random_nodes_do_too_much_work() {
    let samples = (0..10).map(|seed| sample(seed, 0, false));
    assert!(samples.filter(|sample| sample.peak_milli() > sample.allowed_milli()).count() > 5);
}

#[test]
fn container_stays_within_its_quota_in_every_period() {
    let mut full_periods = 0;
    for seed in 40..80 {
        let Sample { loads, readings, .. } = sample(seed, 0, true);
        for (index, load) in loads.iter().enumerate().filter(|(_, load)| load.limit > 0) {
            let own = readings.iter().filter(|reading| reading.container == index);
            let totals: Vec<u128> = own.map(|reading| reading.used[index]).collect();
            // Requests keep a twentieth of the quota, even if the background load has used all of it.
            let has_reserve = load.traffic > 0 && load.background > load.limit - load.limit / 20;
            let allowed = load.limit + if has_reserve { load.limit / 20 } else { 0 };
            for pair in totals.windows(2) {
                let milli = average_milli(pair[0], pair[1], PERIOD);
                assert!(milli <= allowed, "seed {seed}: {milli}m for {load:?}");
                full_periods += usize::from(load.traffic > 0 && milli >= load.limit);
            }
        }
    }
    assert!(full_periods > 100, "only {full_periods} periods reached a limit");
}

#[test]
fn containers_that_get_less_than_they_demand_share_by_weight() {
    for seed in 80..120 {
        let Sample { node_milli, loads, average_milli, .. } = sample(seed, 3, true);
        let total: u64 = average_milli.iter().sum();
        assert!(total + 2 * loads.len() as u64 >= node_milli, "seed {seed}: only {total}m is used");
        for (left, right) in [(0, 1), (1, 2), (0, 2)] {
            let (left_weight, right_weight) = (loads[left].weight(), loads[right].weight());
            let difference =
                (average_milli[left] * right_weight).abs_diff(average_milli[right] * left_weight);
            // A share and its measurement are each rounded down to whole millicores.
            let rounding = 2 * left_weight.max(right_weight);
            assert!(difference <= rounding, "seed {seed}: {average_milli:?} for {loads:?}");
        }
    }
}

#[test]
fn every_container_gets_its_share_or_its_need() {
    for seed in 120..160 {
        let Sample { node_milli, loads, average_milli, .. } = sample(seed, 0, true);
        let weights: u64 = loads.iter().map(Load::weight).sum();
        for (load, used) in loads.iter().zip(average_milli) {
            let due = (node_milli * load.weight() / weights).min(load.need_within_limit());
            assert!((used + 2) * 10 >= due * 9, "seed {seed}: {used}m of {due}m for {load:?}");
            assert!(used * 10 <= load.need() * 11, "seed {seed}: {used}m for {load:?}");
        }
    }
}

fn first_container(sim: &Sim<Machine>) -> (ContainerId, &ContainerProcess) {
    let (id, process) = sim.world().0.containers.iter().next().expect("a container");
    (*id, process)
}

/// Sends `count` requests to each container at once.
fn burst(node_milli: u64, loads: &[Load], count: usize) -> Sim<Machine> {
    let mut sim = boot(node_milli, loads);
    for index in 0..loads.len() * count {
        send_request(&mut sim, index % loads.len());
    }
    sim.run_for(Span::ZERO);
    sim
}

#[test]
fn limit_delays_only_the_work_that_exceeds_the_quota_of_a_period() {
    let delay = |cost_millis: u64| {
        let load =
            Load { limit: 100, cpu_per_request: Span::millis(cost_millis), ..Load::default() };
        let sim = burst(1000, &[load], 1);
        sim.world().0.queueing_delay(first_container(&sim).0, sim.now())
    };
    assert_eq!([delay(4), delay(10), delay(25)], [4, 10, 205].map(Span::millis));
}

#[test]
fn forecast_is_the_time_that_the_backlog_really_takes() {
    for seed in 0..40 {
        let mut rng = stream(seed);
        let mut load = |limit: u64| Load {
            request: WEIGHTS[rng.index(WEIGHTS.len())].0,
            limit,
            cpu_per_request: Span::millis(rng.between(5, 50)),
            ..Load::default()
        };
        let mut sim = burst(1000, &[load(0), load(0), load(300)], 2);
        let forecast = sim.world().0.queueing_delay(first_container(&sim).0, sim.now());
        let bound = first_container(&sim).1.cpu().at(sim.now()).max_queueing_delay();
        assert!(forecast <= bound, "seed {seed}");

        let has_backlog =
            |sim: &Sim<Machine>| first_container(sim).1.cpu().at(sim.now()).has_backlog();
        sim.run_for(forecast.saturating_sub(Span::micros(1)));
        assert!(has_backlog(&sim), "seed {seed}");
        sim.run_for(Span::micros(2));
        assert!(!has_backlog(&sim), "seed {seed}");
    }
}

#[test]
fn wait_is_put_down_to_the_limit_only_if_the_quota_runs_out() {
    for (limit, is_throttled) in [(0, false), (600, false), (450, true), (100, true)] {
        let load = Load { limit, cpu_per_request: Span::millis(100), ..Load::default() };
        let mut sim = burst(1000, &[load; 2], 50);
        sim.run_for(Span::millis(2050));
        let stall = first_container(&sim).1.longest_stall(sim.now()).expect("a backlog");
        assert_eq!(
            (stall.duration, stall.is_throttled),
            (Span::millis(1950), is_throttled),
            "{limit}m"
        );
    }
}

#[test]
fn long_requests_share_the_node_and_leave_no_timer_behind() {
    let loads = [Load { cpu_per_request: Span::secs(20), ..Load::default() }; 4];
    let mut sim = burst(1000, &loads, 1);
    let minute = Span::secs(60);
    sim.run_for(minute);
    assert!(used(&sim).into_iter().all(|work| average_milli(0, work, minute) == 250));
    sim.run_for(minute);
    assert_eq!(sim.pending(), 0);
}
