//! Tests of the client under faults, with a component that mirrors pods and records what it
//! receives.

use crate::api::{Kind, Node, Object, ObjectKey, Pod, Resource};
use crate::kernel::{
    NoopObserver, OrderedMap, Purpose, Sim, SimTime, Slot, Span, StartReason, Stream,
};
use crate::wire::api::{ApiCall, ApiOk, ApiReply, ClientTimer, Status, StatusReason};
use crate::wire::apiserver_balancer_messages::BalancerIn;
use crate::wire::scheduler_messages::SchedulerIn;
use crate::wire::{Cx, Msg};

use super::testing::{
    BALANCER, ClientHarness, MessageCounts, TestComponent, modify_store, partition_component,
};
use super::{ApiClient, ClientConfig, Delta, Incoming, IndexId, IndexKey, Informer, InformerId};

const PODS: InformerId = InformerId(0);
const NODES: InformerId = InformerId(1);
const BY_NODE: IndexId = IndexId(0);

/// A component that rebuilds the set of pods from deltas alone, and validates each delta.
#[derive(Clone, Debug)]
struct PodWatcher {
    client: ApiClient<u32>,
    pods: Informer<Pod>,
    nodes: Informer<Node>,
    mirror: OrderedMap<ObjectKey, u64>,
    deltas: usize,
    responses: Vec<(SimTime, u32, Result<(), StatusReason>)>,
}

fn node_index_key(pod: &Pod) -> Option<IndexKey> {
    (!pod.spec.node_name.is_empty()).then(|| IndexKey::Name(pod.spec.node_name.clone()))
}

impl PodWatcher {
    fn new() -> Self {
        let wrap = |timer: ClientTimer| Msg::from(SchedulerIn::Client(timer));
        PodWatcher {
            client: ApiClient::new(ClientConfig::new("mirror"), BALANCER, wrap),
            pods: Informer::new(PODS).index(node_index_key),
            nodes: Informer::new(NODES),
            mirror: OrderedMap::new(),
            deltas: 0,
            responses: Vec::new(),
        }
    }

    fn apply_delta(&mut self, delta: &Delta<Pod>) {
        self.deltas += 1;
        let version = |pod: &Pod| pod.metadata.resource_version;
        let old = delta.old.as_deref().map(version);
        assert_eq!(self.mirror.get(&delta.key()).copied(), old, "no delta is lost or doubled");
        match delta.new.as_deref() {
            Some(new) => self.mirror.insert(new.key(), version(new)),
            None => self.mirror.remove(&delta.key()),
        };
    }

    fn process_client_output(&mut self, now: SimTime) {
        while let Some(incoming) = self.client.next() {
            match incoming {
                Incoming::Answer { tag, result } => {
                    let result: Result<ApiOk, Status> = result;
                    self.responses.push((now, tag, result.map(drop).map_err(|e| e.reason)));
                }
                Incoming::Feed(PODS, feed) => {
                    for delta in self.pods.apply(feed) {
                        self.apply_delta(&delta);
                    }
                }
                Incoming::Feed(_, feed) => drop(self.nodes.apply(feed)),
                Incoming::Leader(_) | Incoming::Events(_) => {}
            }
        }
    }
}

impl TestComponent for PodWatcher {
    fn start(&mut self, cx: &mut Cx<'_>, _: StartReason) {
        self.client.start(cx);
        self.client.inform(cx, &self.pods);
        self.client.inform(cx, &self.nodes);
    }

    fn handle(&mut self, cx: &mut Cx<'_>, from: Slot, msg: Msg) {
        if let Msg::Scheduler(SchedulerIn::Api(reply)) = msg {
            self.client.handle(cx, from, reply);
        } else if let Msg::Scheduler(SchedulerIn::Client(timer)) = msg {
            self.client.timer(cx, timer);
        } else {
            // Any other message triggers an API call.
            let key = ObjectKey::new("default", "web-1");
            let tag = u32::try_from(self.responses.len()).unwrap();
            self.client.call(cx, tag, ApiCall::Get { kind: Kind::Pod, key });
        }
        self.process_client_output(cx.now());
    }

    fn crash(&mut self) {
        self.client.crash();
        self.pods.crash();
        self.nodes.crash();
        self.mirror.clear();
    }
}

fn build_mirror_sim(servers: usize) -> Sim<ClientHarness<PodWatcher>> {
    let reply = |reply: ApiReply| Msg::from(SchedulerIn::Api(reply));
    let mut sim = ClientHarness::start_simulation(servers, vec![PodWatcher::new()], reply);
    for n in 0..5 {
        put_pod(&mut sim, n, "n1");
    }
    sim.run_for(Span::secs(1));
    sim
}

fn put_pod(sim: &mut Sim<ClientHarness<PodWatcher>>, n: usize, node: &'static str) {
    let mut pod = Pod::default();
    pod.metadata.name = format!("web-{n}").into();
    pod.metadata.namespace = "default".into();
    pod.spec.node_name = node.into();
    modify_store(sim, |store| drop(store.put(Object::from(pod))));
}

fn remove_pod(sim: &mut Sim<ClientHarness<PodWatcher>>, n: usize) {
    modify_store(sim, |store| {
        store.remove(Kind::Pod, &ObjectKey::new("default", format!("web-{n}"))).unwrap();
    });
}

fn pod_watcher(sim: &Sim<ClientHarness<PodWatcher>>) -> &PodWatcher {
    &sim.world().components[0]
}

/// Whether the pods rebuilt from deltas, the informer's cache and the servers' store are all equal.
fn is_in_sync(sim: &Sim<ClientHarness<PodWatcher>>) -> bool {
    let component = pod_watcher(sim);
    let expected: OrderedMap<ObjectKey, u64> = sim
        .world()
        .store
        .list(Kind::Pod)
        .map(|pod| (pod.key(), pod.meta().resource_version))
        .collect();
    let listed = component.pods.lister().iter().map(|pod| (pod.key(), pod.meta().resource_version));
    component.mirror == expected && listed.collect::<OrderedMap<_, _>>() == expected
}

fn trigger_call(sim: &mut Sim<ClientHarness<PodWatcher>>) {
    let slot = sim.world().component_slot(0);
    sim.inject(slot, BalancerIn::Connect);
}

#[test]
fn informer_lists_then_applies_watch_events() {
    let mut sim = build_mirror_sim(1);
    assert!(
        is_in_sync(&sim)
            && pod_watcher(&sim).pods.has_synced()
            && pod_watcher(&sim).nodes.has_synced()
    );
    put_pod(&mut sim, 7, "n2");
    remove_pod(&mut sim, 0);
    put_pod(&mut sim, 1, "n2");
    sim.run_for(Span::millis(10));
    assert!(is_in_sync(&sim));
    let lister = pod_watcher(&sim).pods.lister();
    let pods_on = |node: &'static str| {
        let key = IndexKey::Name(node.into());
        lister.by(BY_NODE, &key).map(|pod| pod.metadata.name.to_string()).collect::<Vec<_>>()
    };
    assert_eq!(pods_on("n2"), ["web-1", "web-7"]);
    assert_eq!(pods_on("n1"), ["web-2", "web-3", "web-4"]);
    assert_eq!(lister.in_namespace("default").count(), 5);
    assert_eq!(lister.in_namespace("defaul").count(), 0);
    assert_eq!(pod_watcher(&sim).deltas, 8, "one delta for each difference");
}

#[test]
fn informer_recovers_from_a_partition_without_lost_or_duplicate_deltas() {
    for seconds in [5, 20, 40, 60, 300] {
        let mut sim = build_mirror_sim(2);
        partition_component(&mut sim, 0);
        put_pod(&mut sim, 8, "n1");
        remove_pod(&mut sim, 2);
        sim.run_for(Span::secs(seconds / 2));
        put_pod(&mut sim, 3, "n3");
        sim.run_for(Span::secs(seconds / 2));
        assert!(!is_in_sync(&sim));
        sim.links_mut().heal_all();
        sim.run_for(Span::secs(50));
        assert!(is_in_sync(&sim), "in step again after {seconds} s");
        put_pod(&mut sim, 9, "n3");
        sim.run_for(Span::millis(10));
        assert!(is_in_sync(&sim), "and still following after {seconds} s");
    }
}

#[test]
fn unresponsive_connection_is_dropped_after_45_seconds() {
    let mut sim = build_mirror_sim(2);
    let before = pod_watcher(&sim).client.server();
    partition_component(&mut sim, 0);
    sim.run_for(Span::secs(44));
    assert_eq!(pod_watcher(&sim).client.server(), before);
    sim.run_for(Span::secs(2));
    assert_eq!(pod_watcher(&sim).client.server(), None);
}

#[test]
fn client_fails_over_when_its_server_crashes() {
    let mut sim = build_mirror_sim(2);
    let first = pod_watcher(&sim).client.server().unwrap();
    sim.world_mut().healthy[first.index() - 1] = false;
    sim.crash(first);
    put_pod(&mut sim, 6, "n1");
    trigger_call(&mut sim);
    sim.run_for(Span::secs(1));
    let second = pod_watcher(&sim).client.server().unwrap();
    assert_ne!(first, second);
    assert!(is_in_sync(&sim), "it learned of the crash by its call, and watches again");
    assert_eq!(pod_watcher(&sim).responses[0].2, Err(StatusReason::ConnectionLost));
}

#[test]
fn ping_detects_a_server_restart() {
    let mut sim = build_mirror_sim(1);
    let server = pod_watcher(&sim).client.server().unwrap();
    sim.crash(server);
    sim.restart(server);
    put_pod(&mut sim, 6, "n1");
    sim.run_for(Span::secs(1));
    assert!(!is_in_sync(&sim), "the watch was dropped silently");
    sim.run_for(Span::secs(32));
    assert!(is_in_sync(&sim), "a ping on an unknown connection is refused");
}

#[test]
fn expired_watch_relists_and_detects_missed_deletions() {
    let mut sim = build_mirror_sim(1);
    partition_component(&mut sim, 0);
    remove_pod(&mut sim, 0);
    remove_pod(&mut sim, 4);
    put_pod(&mut sim, 5, "n1");
    put_pod(&mut sim, 1, "n2");
    sim.world_mut().store.compact();
    sim.run_for(Span::secs(60));
    sim.links_mut().heal_all();
    sim.run_for(Span::secs(20));
    assert!(is_in_sync(&sim));
    assert_eq!(pod_watcher(&sim).deltas, 5 + 4, "two gone, one new, one changed, and no more");
}

#[test]
fn request_times_out_when_the_server_does_not_respond() {
    let mut sim = build_mirror_sim(1);
    sim.world_mut().servers[0].unresponsive = true;
    trigger_call(&mut sim);
    sim.run_for(Span::secs(59));
    assert!(pod_watcher(&sim).responses.is_empty());
    sim.run_for(Span::secs(2));
    assert_eq!(pod_watcher(&sim).responses.len(), 1);
    let (at, _, result) = pod_watcher(&sim).responses[0];
    assert_eq!(result, Err(StatusReason::ConnectionLost));
    assert_eq!(at, SimTime::from_secs(61));
    assert!(pod_watcher(&sim).client.server().is_some(), "the connection is healthy");
}

#[test]
fn requests_fail_and_client_keeps_reconnecting_when_all_servers_are_down() {
    let mut sim = build_mirror_sim(2);
    for n in 0..2 {
        sim.crash(ClientHarness::<PodWatcher>::server_slot(n));
        sim.world_mut().healthy[n] = false;
    }
    trigger_call(&mut sim);
    sim.run_for(Span::secs(1));
    trigger_call(&mut sim);
    sim.run_for(Span::secs(30));
    let failed: Vec<_> = pod_watcher(&sim).responses.iter().map(|(_, _, result)| *result).collect();
    assert_eq!(failed, [Err(StatusReason::ConnectionLost); 2]);
    sim.restart(ClientHarness::<PodWatcher>::server_slot(1));
    sim.world_mut().healthy[1] = true;
    put_pod(&mut sim, 3, "n9");
    sim.run_for(Span::secs(12));
    assert!(is_in_sync(&sim));
}

#[test]
fn calls_are_limited_to_the_burst_and_qps() {
    let mut sim = build_mirror_sim(1);
    for _ in 0..30 {
        trigger_call(&mut sim);
    }
    let begin = sim.now();
    sim.run_for(Span::secs(10));
    let times: Vec<u64> =
        pod_watcher(&sim).responses.iter().map(|(at, _, _)| at.since(begin).as_millis()).collect();
    assert_eq!(times.len(), 30);
    assert_eq!(times.iter().filter(|at| **at < 100).count(), 10, "the burst");
    assert!((3900..=4100).contains(times.last().unwrap()), "20 more at 5 a second: {times:?}");
}

#[test]
fn restarted_component_resyncs_its_informers() {
    let mut sim = build_mirror_sim(1);
    let me = sim.world().component_slot(0);
    sim.crash(me);
    remove_pod(&mut sim, 2);
    sim.restart(me);
    sim.run_for(Span::secs(1));
    assert!(is_in_sync(&sim));
}

#[test]
fn idle_client_uses_few_pings_and_timers() {
    let mut sim = build_mirror_sim(1);
    let mut counts = MessageCounts::default();
    let until = sim.now() + Span::hours(1);
    sim.run_until(until, &mut counts);
    assert_eq!(counts.0.get("Ping"), counts.0.get("Pong"));
    assert!(counts.0["Ping"] <= 120 && counts.0["ClientTimer"] <= 250, "{counts:?}");
}

#[test]
fn informer_converges_after_random_faults() {
    for seed in 0..40u64 {
        let mut sim = build_mirror_sim(3);
        let mut rng = Stream::new(seed, Slot(99), Purpose::named("storm"));
        for _ in 0..60 {
            let server = ClientHarness::<PodWatcher>::server_slot(rng.index(3));
            let pod = rng.index(12);
            match rng.below(9) {
                0 => sim.crash(server),
                1 | 2 => sim.restart(server),
                3 => partition_component(&mut sim, 0),
                4 => sim.links_mut().heal_all(),
                5 => sim.world_mut().store.compact(),
                6 if sim.world().store.get(Kind::Pod, &pod_key(pod)).is_some() => {
                    remove_pod(&mut sim, pod);
                }
                _ => put_pod(&mut sim, pod, "n1"),
            }
            let pause = Span::millis(rng.below(8000));
            let until = sim.now() + pause;
            sim.run_until(until, &mut NoopObserver);
        }
        sim.links_mut().heal_all();
        for n in 0..3 {
            sim.restart(ClientHarness::<PodWatcher>::server_slot(n));
        }
        sim.run_for(Span::secs(120));
        assert!(is_in_sync(&sim), "seed {seed}");
    }
}

fn pod_key(n: usize) -> ObjectKey {
    ObjectKey::new("default", format!("web-{n}"))
}
