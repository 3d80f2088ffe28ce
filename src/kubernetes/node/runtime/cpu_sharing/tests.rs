//! Tests of CPU sharing on one machine, under steady loads.

use serde_json::json;

use super::*;
use crate::api::{Kind, Object};
use crate::kernel::{Event, Links, NoopObserver, Purpose, Sim, Slot, StartReason, Stream, World};
use crate::runtime::{Config, MachineSpec, NodeResourceLimits, PodNetworkRoutes};
use crate::wire::network_policy_table::ConnectionSource;
use crate::wire::node_machine_messages::{AppModel, ServeRequest, TargetEndpoint};
use crate::wire::{Msg, Note};

const MACHINE: Slot = Slot(0);
const WARM_UP: Span = Span::secs(10);
const WINDOW: Span = Span::secs(60);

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
}

impl Load {
    fn need(&self) -> u64 {
        self.background + self.traffic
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
        process.measure_cpu(SimTime::ZERO);
    }
    let mut links = Links::default();
    let site = links.add_site(None);
    links.place(MACHINE, site);
    let mut sim = Sim::new(Machine(runtime), 1, links, 1);
    sim.boot();
    sim
}

/// Sends the loads for `period`, and returns the millicores that each container used meanwhile. Each request
/// arrives at a random time within its own interval, so that the total load is exact.
fn apply_loads(sim: &mut Sim<Machine>, loads: &[Load], period: Span, rng: &mut Stream) -> Vec<u64> {
    let end = sim.now() + period;
    let mut arrivals = Vec::new();
    for (index, load) in loads.iter().enumerate().filter(|(_, load)| load.traffic > 0) {
        let gap = load.cpu_per_request.scaled(1000, load.traffic);
        let mut start = sim.now();
        while start + gap <= end {
            arrivals.push((start + Span::nanos(rng.below(gap.as_nanos())), index));
            start += gap;
        }
    }
    arrivals.sort_unstable();
    for (at, index) in arrivals {
        sim.run_until(at, &mut NoopObserver);
        send_request(sim, index);
    }
    sim.run_until(end, &mut NoopObserver);
    let processes = sim.world_mut().0.containers.values_mut();
    processes
        .map(|process| process.measure_cpu(end).0.as_nanos() * 1000 / period.as_nanos())
        .collect()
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
    let request = [0, 10, 50, 100, 250, 1000][rng.index(6)];
    let limit = if rng.below(3) == 0 { request + rng.between(50, node_milli) } else { 0 };
    let max = node_milli * [5, 20, 50, 200][rng.index(4)] / 100;
    let need = rng.between(20, max);
    let background = [1, 1, need / 2, need][rng.index(4)];
    let traffic = need - background;
    let cpu_per_request = Span::millis(traffic).scaled(1, rng.between(1, 12));
    Load { request, limit, background, traffic, cpu_per_request }
}

/// Runs a random node, and returns the properties that it violates.
fn violations(seed: u64, shares_cpu: bool) -> Vec<String> {
    let mut rng = stream(seed);
    let node_milli = [500, 1000, 2000, 8000][rng.index(4)];
    let loads: Vec<Load> =
        (0..rng.between(1, 14)).map(|_| random_load(&mut rng, node_milli)).collect();
    let mut sim = boot(node_milli, &loads);
    if !shares_cpu {
        sim.world_mut().0.disable_cpu_sharing();
    }
    apply_loads(&mut sim, &loads, WARM_UP, &mut rng);
    let usage = apply_loads(&mut sim, &loads, WINDOW, &mut rng);

    let mut found = Vec::new();
    let total: u64 = usage.iter().sum();
    if total * WINDOW.as_nanos() > node_milli * (WINDOW + MAX_CREDIT).as_nanos() {
        found.push(format!("too much work: {total}m on {node_milli}m"));
    }
    let possible = loads.iter().map(Load::need_within_limit).sum::<u64>().min(node_milli);
    if total * 10 < possible * 9 {
        found.push(format!("unused CPU: {total}m of {possible}m"));
    }
    let weights: u64 = loads.iter().map(|load| load.request.max(2)).sum();
    for (load, used) in loads.iter().zip(usage) {
        let share = node_milli * load.request.max(2) / weights;
        let is_modest = load.need() < share && load.need() == load.need_within_limit();
        if is_modest && used.abs_diff(load.need()) * 10 > load.need() {
            found.push(format!("unmet need: {used}m for {load:?}"));
        }
        // The measurement is rounded down, which matters for a share of a few millicores.
        if (used + 1) * 10 < share.min(load.need_within_limit()) * 9 {
            found.push(format!("less than the share of {share}m: {used}m for {load:?}"));
        }
    }
    found
}

#[test]
fn node_does_no_more_than_its_cores_allow_and_every_container_gets_its_share() {
    let results = (0..100).map(|seed| (seed, violations(seed, true)));
    let failures: Vec<_> = results.filter(|(_, found)| !found.is_empty()).collect();
    assert!(failures.is_empty(), "{failures:#?}");
}

#[test]
fn without_sharing_most_random_nodes_do_too_much_work() {
    let found = (0..20).flat_map(|seed| violations(seed, false));
    assert!(found.filter(|text| text.starts_with("too much work")).count() > 10);
}

#[test]
fn node_within_its_capacity_runs_as_without_sharing() {
    let loads = [Load { traffic: 150, cpu_per_request: Span::millis(40), ..Load::default() }; 6];
    let mut shared = boot(1000, &loads);
    let mut unshared = shared.clone();
    unshared.world_mut().0.disable_cpu_sharing();
    for sim in [&mut shared, &mut unshared] {
        assert!(apply_loads(sim, &loads, WINDOW, &mut stream(1))[0] > 140);
    }
    assert_eq!(shared.digest(), unshared.digest());
}

#[test]
fn long_requests_share_the_node_and_leave_no_timer_behind() {
    let loads = [Load { cpu_per_request: Span::secs(20), ..Load::default() }; 4];
    let mut sim = boot(1000, &loads);
    (0..loads.len()).for_each(|index| send_request(&mut sim, index));
    let total: u64 = apply_loads(&mut sim, &loads, WINDOW, &mut stream(1)).iter().sum();
    assert!((1000..=1050).contains(&total), "{total}m");
    sim.run_for(WINDOW);
    assert_eq!(sim.pending(), 0);
    assert!(!sim.world().0.running_processes().any(ContainerProcess::is_throttled));
}
