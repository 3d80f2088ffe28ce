//! API servers on simulated etcd members: failures, races, overload and watch consistency.

#![expect(clippy::wildcard_enum_match_arm, reason = "a test looks for one variant")]

mod content;
mod custom;
use crate::dialogue;
mod dialogues;
mod harness;
mod rbac;

use std::collections::BTreeMap;

use harness::{ApiServerHarness, format_watch_change};
use proptest::prelude::*;
use prova_api::{ConfigMap, Kind, Object, ObjectKey, ObjectMeta, Pod, Uid};
use prova_apiserver::Config;
use prova_kernel::{Slot, Span};
use prova_wire::Note;
use prova_wire::api::{
    ApiCall, ApiOk, ApiReply, DeleteOptions, FieldSelector, ListWatchScope, Patch, StatusReason,
    WatchChange, WatchRateLimit,
};
use prova_wire::apiserver_balancer_messages::BalancerIn;
use prova_wire::apiserver_messages::ApiServerIn;

const ADMIN: &str = "kubernetes-admin";

fn start_cluster(members: usize, servers: usize) -> ApiServerHarness {
    let mut harness = ApiServerHarness::new(members, servers, &Config::default());
    harness.wait_until_ready();
    for server in 0..servers {
        harness.connect_client(server, server);
    }
    harness
}

fn config_map(name: &str) -> Object {
    let metadata = ObjectMeta::named("default", name);
    ConfigMap { metadata, ..ConfigMap::default() }.into()
}

fn create_call(name: &str) -> ApiCall {
    ApiCall::Create { object: config_map(name) }
}

fn annotate_call(name: &str, value: &str) -> ApiCall {
    let changes = vec![("note".into(), Some(value.into()))];
    let patch = Box::new(Patch::Annotations(changes));
    ApiCall::Patch { kind: Kind::ConfigMap, key: ObjectKey::new("default", name), patch }
}

fn status_code(result: Option<Result<ApiOk, prova_wire::api::Status>>) -> u16 {
    match result {
        None => 0,
        Some(Ok(_)) => 200,
        Some(Err(status)) => status.reason.code(),
    }
}

fn list(harness: &mut ApiServerHarness, server: usize, kind: Kind) -> (Vec<Object>, u64) {
    let call = ApiCall::List { kind, scope: ListWatchScope::default() };
    match harness.call((server, server), ADMIN, call) {
        Some(Ok(ApiOk::List { items, version })) => (items.to_vec(), version),
        other => panic!("no list: {other:?}"),
    }
}

#[test]
fn concurrent_create_succeeds_on_exactly_one_server() {
    let mut harness = start_cluster(1, 2);
    let first = harness.send((0, 0), ADMIN, create_call("a"));
    let second = harness.send((1, 1), ADMIN, create_call("a"));
    let answer = |harness: &mut ApiServerHarness, client: usize, id: u64| {
        harness.wait_for_reply(client, |_, reply| match reply {
            ApiReply::Response(response) if response.id == id => Some(response.result.is_ok()),
            _ => None,
        })
    };
    let won = [answer(&mut harness, 0, first), answer(&mut harness, 1, second)];
    assert_eq!(won.iter().filter(|result| **result == Some(true)).count(), 1, "{won:?}");
    assert_eq!(status_code(harness.call((1, 1), ADMIN, annotate_call("a", "x"))), 200);
}

#[test]
fn user_reads_are_consistent_across_servers() {
    let mut harness = start_cluster(3, 2);
    for round in 0..20 {
        let name = format!("a{round}");
        assert_eq!(status_code(harness.call((0, 0), ADMIN, create_call(&name))), 200);
        let (items, _) = list(&mut harness, 1, Kind::ConfigMap);
        assert!(items.iter().any(|object| object.meta().name == name), "round {round}");
    }
}

#[test]
fn watch_survives_a_crash_of_the_preferred_member() {
    let mut harness = start_cluster(3, 1);
    let (_, version) = list(&mut harness, 0, Kind::ConfigMap);
    harness.watch((0, 0), ADMIN, (1, Kind::ConfigMap, version), ListWatchScope::default());
    assert_eq!(status_code(harness.call((0, 0), ADMIN, create_call("before"))), 200);
    harness.sim.crash(Slot(0));
    let mut created = 0;
    for round in 0..40 {
        let result = harness.call((0, 0), ADMIN, create_call(&format!("after-{round}")));
        created += usize::from(status_code(result) == 200);
        harness.run_with_keepalive(0, Span::millis(250));
    }
    assert!(created > 20, "the next members serve: {created}");
    let (items, _) = list(&mut harness, 0, Kind::ConfigMap);
    let events = harness.take_watch_events(0);
    let sequence: Vec<u32> = events.iter().map(|event| event.place).collect();
    assert!(
        sequence.iter().copied().eq((0..).take(items.len())),
        "no gap, nothing twice: {sequence:?}"
    );
}

#[test]
fn server_switches_etcd_member_after_one_timeout() {
    let mut harness = start_cluster(3, 1);
    let (member, server) = (harness.sites[0], harness.sites[3]);
    harness.sim.links_mut().cut(&[member], &[server], true);
    let sent_at = harness.sim.now();
    assert_eq!(status_code(harness.call((0, 0), ADMIN, create_call("a"))), 504);
    assert!(harness.sim.now().since(sent_at) < Span::secs(36));
    harness.advance_by(Span::secs(1));
    let result = status_code(harness.call((0, 0), ADMIN, create_call("a")));
    assert!(result == 200 || result == 409, "the write itself may have happened: {result}");
    let (items, _) = list(&mut harness, 0, Kind::ConfigMap);
    assert_eq!(items.len(), 1);
}

/// Counts the ConfigMaps in the watch cache, from which components read.
fn cached_count(harness: &mut ApiServerHarness, server: usize) -> usize {
    let call = ApiCall::List { kind: Kind::ConfigMap, scope: ListWatchScope::default() };
    match harness.call((server, server), "system:kube-controller-manager", call) {
        Some(Ok(ApiOk::List { items, .. })) => items.len(),
        other => panic!("no list: {other:?}"),
    }
}

#[test]
fn cache_catches_up_after_a_partition() {
    let mut harness = start_cluster(3, 2);
    let (member, server) = (harness.sites[0], harness.sites[3]);
    for (round, seconds) in [1, 3, 8, 20].into_iter().enumerate() {
        harness.sim.links_mut().cut(&[member], &[server], true);
        for n in 0..5 {
            let name = format!("m{round}-{n}");
            assert_eq!(status_code(harness.call((1, 1), ADMIN, create_call(&name))), 200);
            harness.advance_by(Span::millis(200));
        }
        harness.run_with_keepalive(0, Span::secs(seconds));
        harness.sim.links_mut().heal_all();
        harness.call((1, 1), ADMIN, create_call(&format!("late-{round}")));
        harness.run_with_keepalive(0, Span::secs(20));
        harness.connect_client(0, 0);
        harness.connect_client(1, 1);
        assert_eq!(cached_count(&mut harness, 0), 6 * (round + 1), "round {round}");
    }
}

#[test]
fn watch_cache_stays_current_after_an_undetected_etcd_restart() {
    let mut harness = start_cluster(3, 2);
    harness.sim.crash(Slot(0));
    harness.sim.restart(Slot(0));
    for n in 0..5 {
        assert_eq!(status_code(harness.call((1, 1), ADMIN, create_call(&format!("m{n}")))), 200);
    }
    harness.advance_by(Span::secs(10));
    assert_eq!(cached_count(&mut harness, 0), 5);
}

#[test]
fn retries_to_a_crashed_member_are_rate_limited() {
    let mut harness = start_cluster(1, 1);
    harness.sim.crash(Slot(0));
    let before = harness.sim.delivered();
    harness.run_with_keepalive(0, Span::secs(30));
    let delivered = harness.sim.delivered() - before;
    assert!(delivered < 4_500, "{delivered} deliveries in 30 s");
    harness.sim.restart(Slot(0));
    harness.run_with_keepalive(0, Span::secs(10));
    assert_eq!(status_code(harness.call((0, 0), ADMIN, create_call("a"))), 200);
    harness.advance_by(Span::millis(50));
    assert_eq!(cached_count(&mut harness, 0), 1);
}

#[test]
fn quorum_loss_fails_writes_and_leaves_no_healthy_backend() {
    let mut harness = start_cluster(3, 1);
    harness.run_with_keepalive(0, Span::secs(3));
    let balancer = harness.sim.world().balancer_slot();
    harness.send_message(1, balancer, BalancerIn::Connect);
    let connected = |harness: &mut ApiServerHarness| {
        harness.wait_for_reply(1, |_, reply| match reply {
            ApiReply::Connected(server) => Some(*server),
            _ => None,
        })
    };
    assert_eq!(connected(&mut harness), Some(Some(harness.sim.world().server_slot(0))));
    harness.sim.crash(Slot(1));
    harness.sim.crash(Slot(2));
    let sent_at = harness.sim.now();
    let result = status_code(harness.call((0, 0), ADMIN, create_call("a")));
    assert!([500, 503, 504].contains(&result), "{result}");
    assert!(harness.sim.now().since(sent_at) <= Span::secs(61));
    harness.send((0, 0), ADMIN, create_call("b"));
    harness.run_with_keepalive(0, Span::secs(15));
    harness.send_message(1, balancer, BalancerIn::Connect);
    assert_eq!(connected(&mut harness), Some(None));
    harness.sim.restart(Slot(1));
    harness.run_with_keepalive(0, Span::secs(60));
    assert_eq!(status_code(harness.call((0, 0), ADMIN, create_call("c"))), 200);
}

#[test]
fn restarted_server_keeps_objects_but_drops_connections() {
    let mut harness = start_cluster(1, 1);
    assert_eq!(status_code(harness.call((0, 0), ADMIN, create_call("a"))), 200);
    let server = harness.sim.world().server_slot(0);
    harness.sim.crash(server);
    harness.advance_by(Span::secs(1));
    harness.sim.restart(server);
    harness.wait_until_ready();
    harness.send((0, 0), ADMIN, create_call("b"));
    let refused = harness.wait_for_reply(0, |_, reply| match reply {
        ApiReply::Refused(slot) => Some(*slot),
        _ => None,
    });
    assert_eq!(refused, Some(server));
    harness.connect_client(0, 0);
    let (items, version) = list(&mut harness, 0, Kind::ConfigMap);
    assert_eq!(items.len(), 1);
    // The restarted server's watch history begins at its first list.
    harness.watch((0, 0), ADMIN, (1, Kind::ConfigMap, 1), ListWatchScope::default());
    harness.watch((0, 0), ADMIN, (2, Kind::ConfigMap, version), ListWatchScope::default());
    let events: Vec<String> = harness
        .take_watch_events(0)
        .iter()
        .map(|event| format_watch_change(&event.change))
        .collect();
    assert_eq!(events, ["EXPIRED"]);
}

#[test]
fn pod_change_is_sent_only_to_its_kubelet() {
    let mut harness = start_cluster(1, 1);
    for node in 0..200 {
        let user = format!("system:node:n{node}");
        let field = Some(FieldSelector::NodeName(format!("n{node}").into()));
        let scope = ListWatchScope { field, ..ListWatchScope::default() };
        harness.watch((0, 0), &user, (node, Kind::Pod, 10), scope);
    }
    let json = serde_json::json!({"metadata": {"name": "web", "namespace": "default"},
        "spec": {"containers": [{"name": "c", "image": "nginx"}]}});
    let pod: Pod = serde_json::from_value(json).expect("a pod");
    for _ in 0..5 {
        harness.call((0, 0), ADMIN, create_call("filler"));
        harness.call(
            (0, 0),
            ADMIN,
            ApiCall::Delete {
                kind: Kind::ConfigMap,
                key: ObjectKey::new("default", "filler"),
                options: DeleteOptions::default(),
            },
        );
    }
    assert_eq!(
        status_code(harness.call((0, 0), ADMIN, ApiCall::Create { object: pod.into() })),
        200
    );
    let key = ObjectKey::new("default", "web");
    let bind = ApiCall::Bind { pod: key, uid: Uid::default(), node: "n7".into() };
    assert_eq!(status_code(harness.call((0, 0), ADMIN, bind)), 200);
    harness.advance_by(Span::millis(100));
    let events = harness.take_watch_events(0);
    assert_eq!(events.len(), 1);
    assert!(events[0].watch == 7 && matches!(events[0].change, WatchChange::Added(_)));
}

#[test]
fn rate_limited_watch_batches_changes_without_loss() {
    let mut harness = start_cluster(1, 1);
    let (_, version) = list(&mut harness, 0, Kind::ConfigMap);
    harness.pace = Some(WatchRateLimit { period: Span::secs(1), burst: 2 });
    harness.watch((0, 0), ADMIN, (1, Kind::ConfigMap, version), ListWatchScope::default());
    for name in ["a", "b", "c", "d"] {
        harness.call((0, 0), ADMIN, create_call(name));
    }
    // A watch that starts while changes are pending receives them immediately, and only once.
    harness.watch((0, 0), ADMIN, (2, Kind::ConfigMap, version), ListWatchScope::default());
    harness.call((0, 0), ADMIN, create_call("e"));
    harness.advance_by(Span::secs(2));
    let events = harness.take_watch_events(0);
    let events_for = |watch: u32| {
        let matching = events.iter().filter(move |event| event.watch == watch);
        matching
            .map(|event| match &event.change {
                WatchChange::Several(all) => all.len(),
                _ => 1,
            })
            .collect::<Vec<_>>()
    };
    assert_eq!((events_for(1), events_for(2)), (vec![1, 1, 3], vec![1; 5]));
}

#[test]
fn excess_writes_are_queued_then_rejected() {
    let mut harness = start_cluster(1, 1);
    let server = harness.sim.world().server_slot(0);
    let total = 7_000;
    for n in 0..total {
        harness.send((0, 0), ADMIN, create_call(&format!("m{n}")));
    }
    harness.advance_by(Span::secs(20));
    let mut codes: BTreeMap<u16, usize> = BTreeMap::new();
    while let Some(code) = harness.wait_for_reply(0, |_, reply| match reply {
        ApiReply::Response(response) => {
            Some(response.result.as_ref().err().map_or(200, |status| status.reason.code()))
        }
        _ => None,
    }) {
        *codes.entry(code).or_default() += 1;
        if codes.values().sum::<usize>() == total {
            break;
        }
    }
    assert_eq!(codes.values().sum::<usize>(), total, "{codes:?}");
    assert!(codes.contains_key(&200) && codes.len() <= 2, "{codes:?}");
    harness.send_message(0, server, ApiServerIn::Ping);
    let tally = harness.wait_for_reply(0, |_, reply| match reply {
        ApiReply::Pong(tally) => Some(*tally),
        _ => None,
    });
    assert_eq!(tally.map(|tally| tally.received), Some(7_000));
}

#[test]
fn observer_records_each_stage_of_an_api_request() {
    let mut harness = start_cluster(1, 1);
    harness.recorder.0.clear();
    harness.call((0, 0), ADMIN, create_call("a"));
    harness.call((0, 0), "system:anonymous", create_call("b"));
    let calls: Vec<_> = harness
        .recorder
        .0
        .iter()
        .filter_map(|record| if let Note::Call(call) = &record.note { Some(call) } else { None })
        .collect();
    let names: Vec<_> = calls[0].stages.iter().map(|(name, _)| *name).collect();
    assert_eq!(names, ["authenticate", "authorize", "admission", "validation", "storage"]);
    let sum: Span = calls[0].stages.iter().map(|(_, span)| *span).sum();
    assert_eq!(sum, calls[0].took);
    assert!(calls[0].version > 0 && calls[0].refused.is_none());
    assert_eq!(calls[1].refused.as_ref().map(|refusal| refusal.0), Some(StatusReason::Forbidden));
}

#[test]
fn etcd_compaction_preserves_objects() {
    let mut harness = start_cluster(1, 2);
    for n in 0..20 {
        harness.call((0, 0), ADMIN, create_call(&format!("m{n}")));
    }
    harness.run_with_keepalive(0, Span::mins(16));
    assert!(harness.sim.world().members[0].store().compacted() >= 20);
    harness.connect_client(0, 0);
    let (items, _) = list(&mut harness, 0, Kind::ConfigMap);
    assert_eq!(items.len(), 20);
}

/// An operation in the property test below.
#[derive(Clone, Debug)]
enum WatchTestOp {
    Create(u8),
    Change(u8, u8),
    Delete(u8),
    CrashMember(u8),
    Restart,
    Cut(u8, u8, bool),
    Heal,
    Wait(u16),
}

fn operations_strategy() -> impl Strategy<Value = Vec<WatchTestOp>> {
    let operation = prop_oneof![
        4 => (0..6_u8).prop_map(WatchTestOp::Create),
        6 => (0..6_u8, any::<u8>()).prop_map(|(name, value)| WatchTestOp::Change(name, value)),
        3 => (0..6_u8).prop_map(WatchTestOp::Delete),
        1 => (0..3_u8).prop_map(WatchTestOp::CrashMember),
        1 => Just(WatchTestOp::Restart),
        1 => (0..3_u8, 3..5_u8, any::<bool>()).prop_map(|(from, to, both)| WatchTestOp::Cut(from, to, both)),
        1 => Just(WatchTestOp::Heal),
        2 => (0..3_000_u16).prop_map(WatchTestOp::Wait),
    ];
    prop::collection::vec(operation, 1..60)
}

/// Lists and watches like an informer.
#[derive(Default)]
struct TestInformer {
    versions: BTreeMap<ObjectKey, u64>,
    next: u32,
    number: u32,
}

impl TestInformer {
    fn list_and_watch(&mut self, harness: &mut ApiServerHarness, server: usize) {
        let (items, version) = list(harness, server, Kind::ConfigMap);
        self.versions =
            items.iter().map(|object| (object.key(), object.meta().resource_version)).collect();
        self.number += 1;
        self.next = 0;
        let watch = (self.number, Kind::ConfigMap, version);
        harness.watch((server, server), ADMIN, watch, ListWatchScope::default());
    }

    /// Applies the received events. Returns false if the watch has ended.
    fn process_events(&mut self, harness: &mut ApiServerHarness, server: usize) -> bool {
        for event in harness.take_watch_events(server) {
            if event.watch != self.number {
                continue;
            }
            assert_eq!(event.place, self.next, "a watch has no gap");
            self.next += 1;
            if !self.apply_change(event.change) {
                return false;
            }
        }
        true
    }

    fn apply_change(&mut self, change: WatchChange) -> bool {
        match change {
            WatchChange::Added(object) => {
                assert_eq!(
                    self.versions.insert(object.key(), object.meta().resource_version),
                    None
                );
            }
            WatchChange::Modified(object) => {
                let before = self.versions.insert(object.key(), object.meta().resource_version);
                assert!(before.is_some_and(|before| before < object.meta().resource_version));
            }
            WatchChange::Deleted(object) => {
                assert!(self.versions.remove(&object.key()).is_some());
            }
            WatchChange::Several(all) => {
                return all.iter().all(|change| self.apply_change(change.clone()));
            }
            WatchChange::Bookmark(_) => {}
            WatchChange::Expired | WatchChange::Closed => return false,
        }
        true
    }
}

fn execute(harness: &mut ApiServerHarness, operation: &WatchTestOp, server: usize) {
    let name = |number: &u8| format!("m{number}");
    let mut call = |call: ApiCall| drop(harness.call((server, server), ADMIN, call));
    match operation {
        WatchTestOp::Create(number) => call(create_call(&name(number))),
        WatchTestOp::Change(number, value) => {
            call(annotate_call(&name(number), &value.to_string()))
        }
        WatchTestOp::Delete(number) => call(ApiCall::Delete {
            kind: Kind::ConfigMap,
            key: ObjectKey::new("default", name(number)),
            options: DeleteOptions::default(),
        }),
        WatchTestOp::CrashMember(number) => {
            harness.sim.crash(Slot(u32::from(*number)));
        }
        WatchTestOp::Cut(from, to, both) => {
            let (from, to) = (harness.sites[usize::from(*from)], harness.sites[usize::from(*to)]);
            harness.sim.links_mut().cut(&[from], &[to], *both);
        }
        WatchTestOp::Heal => harness.sim.links_mut().heal_all(),
        WatchTestOp::Restart => (0..3).for_each(|member| harness.sim.restart(Slot(member))),
        WatchTestOp::Wait(millis) => harness.advance_by(Span::millis(u64::from(*millis))),
    }
}

proptest! {
    #![proptest_config(crate::size::proptest_config(8, 24))]

    /// Under any etcd fault, a watcher's state eventually equals a fresh list.
    #[test]
    fn list_and_watch_converges_to_a_fresh_list(operations in operations_strategy()) {
        let mut harness = start_cluster(3, 2);
        let mut informers = [TestInformer::default(), TestInformer::default()];
        for (server, informer) in informers.iter_mut().enumerate() {
            // The second watch is rate-limited, like kube-proxy's.
            harness.pace = (server == 1).then_some(WatchRateLimit { period: Span::secs(1), burst: 2 });
            informer.list_and_watch(&mut harness, server);
        }
        for (turn, operation) in operations.iter().enumerate() {
            execute(&mut harness, operation, turn % 2);
        }
        (0..3).for_each(|member| harness.sim.restart(Slot(member)));
        harness.sim.links_mut().heal_all();
        harness.advance_by(Span::secs(60));
        for (server, informer) in informers.iter_mut().enumerate() {
            // The connection may have been closed as idle.
            let follows = informer.process_events(&mut harness, server);
            harness.connect_client(server, server);
            if follows {
                let (items, _) = list(&mut harness, server, Kind::ConfigMap);
                let seen: BTreeMap<_, _> =
                    items.iter().map(|object| (object.key(), object.meta().resource_version)).collect();
                prop_assert_eq!(&seen, &informer.versions);
            }
        }
    }
}
