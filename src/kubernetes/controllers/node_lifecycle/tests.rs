//! Tests of node failures, step by step, together with the taint eviction controller.

use super::super::taint_eviction::TaintEvictionController;
use super::super::test_harness::{Harness, default_namespace_key};
use super::super::work_queue_runner::Runner;
use super::*;
use crate::api::conditions::Condition;
use crate::api::pod::Toleration;
use crate::api::well_known_constants::{
    LABEL_ZONE, NS_KUBE_NODE_LEASE, TAINT_NOT_READY, TAINT_UNREACHABLE,
};
use crate::api::{Lease, ObjectMeta, TaintEffect, Time};

fn new_harness() -> Harness {
    Harness::new(&[
        Runner::<NodeLifecycleController>::ENTRY,
        Runner::<TaintEvictionController>::ENTRY,
    ])
}

fn node_key(name: &str) -> ObjectKey {
    ObjectKey::new("", name)
}

fn add_node(harness: &mut Harness, name: &str, zone: &str) {
    let mut node = Node { metadata: ObjectMeta::named("", name), ..Node::default() };
    node.metadata.labels = [(LABEL_ZONE.as_str(), zone)].into_iter().collect();
    let mut ready = Condition::new(READY, true, "KubeletReady".into(), Str::new());
    ready.last_heartbeat_time = Some(Time(harness.now));
    node.status.conditions.0.push(ready);
    harness.create(node);
    let namespace = NS_KUBE_NODE_LEASE;
    harness.create(Lease { metadata: ObjectMeta::named(namespace, name), ..Lease::default() });
    harness.run_until_idle();
}

fn add_pod(harness: &mut Harness, name: &str, node: &str, tolerated: Option<i64>) {
    let mut pod = Pod { metadata: ObjectMeta::named("default", name), ..Pod::default() };
    pod.spec.node_name = node.into();
    let toleration = |key: &Str| Toleration {
        key: key.clone(),
        operator: "Exists".into(),
        effect: Some(TaintEffect::NoExecute),
        toleration_seconds: tolerated,
        ..Toleration::default()
    };
    if tolerated.is_some() {
        pod.spec.tolerations =
            [TAINT_NOT_READY, TAINT_UNREACHABLE].iter().map(toleration).collect();
    }
    pod.status.conditions.0.push(Condition::new(READY, true, Str::new(), Str::new()));
    harness.create(pod);
    harness.run_until_idle();
}

/// Ticks every 5 s for `secs`. The nodes in `alive` renew their Leases before each tick.
fn run_with_heartbeats(harness: &mut Harness, secs: u64, alive: &[&str]) {
    for _ in 0..secs / 5 {
        for name in alive {
            let now = Time(harness.now);
            let key = ObjectKey::new(NS_KUBE_NODE_LEASE, *name);
            harness.modify::<Lease>(&key, |lease| lease.spec.renew_time = Some(now));
        }
        harness.run_until_idle();
        harness.tick();
        harness.advance_clock(Span::secs(5));
    }
}

fn node_taints(harness: &Harness, name: &str) -> Vec<String> {
    let node = harness.get::<Node>(&node_key(name)).unwrap();
    let text = |taint: &crate::api::Taint| format!("{}:{}", taint.key, taint.effect.name());
    let mut texts: Vec<String> = node.spec.taints.iter().map(text).collect();
    texts.sort();
    texts
}

fn set_node_ready_status(harness: &mut Harness, name: &str, status: bool) {
    let now = Time(harness.now);
    harness.modify::<Node>(&node_key(name), |node| {
        let mut ready = Condition::new(READY, status, "Kubelet".into(), Str::new());
        ready.last_heartbeat_time = Some(now);
        node.status.conditions.set(ready, now);
    });
    harness.run_until_idle();
}

#[test]
fn unresponsive_node_is_marked_unknown_tainted_and_its_pods_evicted() {
    let mut harness = new_harness();
    ["n1", "n2", "n3"].iter().for_each(|name| add_node(&mut harness, name, "a"));
    add_pod(&mut harness, "p", "n1", Some(300));
    run_with_heartbeats(&mut harness, 10, &["n1", "n2", "n3"]);
    let registered = "RegisteredNode: Node n1 event: Registered Node n1 in Controller";
    assert!(
        harness.event_messages().contains(&registered.to_owned()),
        "{:?}",
        harness.event_messages()
    );
    harness.events.clear();
    harness.take_writes();
    // The last renewal was observed 5 s ago, so the grace period expires at the check in 45 s.
    run_with_heartbeats(&mut harness, 45, &["n2", "n3"]);
    assert_eq!(harness.take_writes(), [""; 0], "nothing changed, nothing is written");
    run_with_heartbeats(&mut harness, 5, &["n2", "n3"]);
    assert_eq!(harness.take_writes(), ["update Node", "patch Pod", "patch Node", "patch Node"]);
    assert_eq!(
        node_taints(&harness, "n1"),
        ["node.kubernetes.io/unreachable:NoExecute", "node.kubernetes.io/unreachable:NoSchedule"]
    );
    assert_eq!(
        harness.event_messages(),
        ["NodeNotReady: Node n1 status is now: NodeNotReady", "NodeNotReady: Node is not ready"]
    );
    let condition = harness.get::<Node>(&node_key("n1")).unwrap();
    let condition = condition.status.conditions.get(&READY).cloned().unwrap();
    assert_eq!(condition.message, "Kubelet stopped posting node status.");
    harness.events.clear();
    run_with_heartbeats(&mut harness, 290, &["n2", "n3"]);
    assert!(
        harness
            .get::<Pod>(&default_namespace_key("p"))
            .is_some_and(|pod| !pod.metadata.is_terminating())
    );
    run_with_heartbeats(&mut harness, 10, &["n2", "n3"]);
    assert_eq!(
        harness.event_messages(),
        ["TaintManagerEviction: Marking for deletion Pod default/p"]
    );
    assert_eq!(harness.take_writes(), ["patch Pod", "delete Pod"]);
}

#[test]
fn node_that_recovers_in_time_keeps_its_pods() {
    let mut harness = new_harness();
    ["n1", "n2"].iter().for_each(|name| add_node(&mut harness, name, "a"));
    add_pod(&mut harness, "p", "n1", Some(300));
    run_with_heartbeats(&mut harness, 5, &["n1", "n2"]);
    run_with_heartbeats(&mut harness, 100, &["n2"]);
    assert_eq!(node_taints(&harness, "n1").len(), 2);
    set_node_ready_status(&mut harness, "n1", true);
    assert_eq!(node_taints(&harness, "n1").len(), 1, "NoSchedule goes at once");
    harness.events.clear();
    run_with_heartbeats(&mut harness, 5, &["n1", "n2"]);
    assert_eq!(node_taints(&harness, "n1"), [""; 0], "NoExecute goes with the next look");
    assert_eq!(
        harness.event_messages(),
        ["TaintManagerEviction: Cancelling deletion of Pod default/p"]
    );
    run_with_heartbeats(&mut harness, 400, &["n1", "n2"]);
    assert!(
        harness
            .get::<Pod>(&default_namespace_key("p"))
            .is_some_and(|pod| !pod.metadata.is_terminating())
    );
}

#[test]
fn controller_taints_one_node_per_zone_every_ten_seconds() {
    let mut harness = new_harness();
    let names = ["n1", "n2", "n3", "n4", "n5"];
    names.iter().for_each(|name| add_node(&mut harness, name, "a"));
    run_with_heartbeats(&mut harness, 5, &names);
    // Two unready nodes never count as a partial disruption.
    run_with_heartbeats(&mut harness, 50, &names[2..]);
    let tainted_count = |harness: &Harness| {
        let has_taint = |name: &&&str| {
            node_taints(harness, name).iter().any(|taint| taint.ends_with("NoExecute"))
        };
        names.iter().filter(has_taint).count()
    };
    assert_eq!(tainted_count(&harness), 1);
    run_with_heartbeats(&mut harness, 10, &names[2..]);
    assert_eq!(tainted_count(&harness), 2);
}

#[test]
fn no_pod_is_evicted_when_all_zones_are_unreachable() {
    let mut harness = new_harness();
    add_node(&mut harness, "n1", "a");
    add_node(&mut harness, "n2", "b");
    add_pod(&mut harness, "p", "n1", Some(0));
    run_with_heartbeats(&mut harness, 5, &["n1", "n2"]);
    run_with_heartbeats(&mut harness, 600, &[]);
    assert_eq!(node_taints(&harness, "n1"), ["node.kubernetes.io/unreachable:NoSchedule"]);
    assert!(
        harness
            .get::<Pod>(&default_namespace_key("p"))
            .is_some_and(|pod| !pod.metadata.is_terminating())
    );
    assert!(harness.get::<Pod>(&default_namespace_key("p")).is_some_and(|pod| !pod.is_ready()));
}

#[test]
fn cordon_adds_and_uncordon_removes_the_unschedulable_taint() {
    let mut harness = new_harness();
    add_node(&mut harness, "n1", "a");
    harness.modify::<Node>(&node_key("n1"), |node| node.spec.unschedulable = true);
    harness.run_until_idle();
    assert_eq!(node_taints(&harness, "n1"), ["node.kubernetes.io/unschedulable:NoSchedule"]);
    harness.modify::<Node>(&node_key("n1"), |node| node.spec.unschedulable = false);
    harness.run_until_idle();
    assert_eq!(node_taints(&harness, "n1"), [""; 0]);
}

#[test]
fn not_ready_status_replaces_the_unreachable_taints() {
    let mut harness = new_harness();
    ["n1", "n2"].iter().for_each(|name| add_node(&mut harness, name, "a"));
    run_with_heartbeats(&mut harness, 5, &["n1", "n2"]);
    run_with_heartbeats(&mut harness, 60, &["n2"]);
    set_node_ready_status(&mut harness, "n1", false);
    run_with_heartbeats(&mut harness, 5, &["n1", "n2"]);
    assert_eq!(
        node_taints(&harness, "n1"),
        ["node.kubernetes.io/not-ready:NoExecute", "node.kubernetes.io/not-ready:NoSchedule"]
    );
}

#[test]
fn node_is_tainted_without_rate_limit_delay_once_stale_cache_syncs() {
    let mut harness = new_harness();
    ["n1", "n2"].iter().for_each(|name| add_node(&mut harness, name, "a"));
    run_with_heartbeats(&mut harness, 5, &["n1", "n2"]);
    run_with_heartbeats(&mut harness, 45, &["n2"]);
    let now = Time(harness.now);
    let key = ObjectKey::new(NS_KUBE_NODE_LEASE, "n2");
    harness.modify::<Lease>(&key, |lease| lease.spec.renew_time = Some(now));
    harness.run_until_idle();
    harness.watching = false;
    harness.tick();
    harness.advance_clock(Span::millis(50));
    assert_eq!(node_taints(&harness, "n1"), [""; 0]);
    harness.watching = true;
    harness.run_until_idle();
    assert_eq!(node_taints(&harness, "n1").len(), 2);
}

/// Creates a harness in which pod `p`, with a 300 s toleration, runs on node `n1`, which has been unreachable
/// for about 45 s.
fn pod_on_unreachable_node() -> Harness {
    let mut harness = new_harness();
    ["n1", "n2"].iter().for_each(|name| add_node(&mut harness, name, "a"));
    add_pod(&mut harness, "p", "n1", Some(300));
    run_with_heartbeats(&mut harness, 5, &["n1", "n2"]);
    run_with_heartbeats(&mut harness, 100, &["n2"]);
    assert_eq!(node_taints(&harness, "n1").len(), 2);
    harness.events.clear();
    harness
}

const CANCELLING: &str = "TaintManagerEviction: Cancelling deletion of Pod default/p";
const MARKING: &str = "TaintManagerEviction: Marking for deletion Pod default/p";

#[test]
fn deleting_a_pod_cancels_its_pending_eviction() {
    let mut harness = pod_on_unreachable_node();
    harness.remove(Kind::Pod, &default_namespace_key("p"));
    harness.run_until_idle();
    assert_eq!(harness.event_messages(), [CANCELLING]);
    run_with_heartbeats(&mut harness, 400, &["n2"]);
    assert_eq!(harness.event_messages(), [CANCELLING], "nothing is left to be ended");
}

#[test]
fn removing_the_toleration_evicts_the_pod_immediately() {
    let mut harness = pod_on_unreachable_node();
    harness.modify::<Pod>(&default_namespace_key("p"), |pod| pod.spec.tolerations = [].into());
    harness.run_until_idle();
    assert_eq!(harness.event_messages(), [CANCELLING, MARKING]);
}

#[test]
fn longer_toleration_does_not_extend_a_running_timer() {
    let mut harness = pod_on_unreachable_node();
    harness.modify::<Pod>(&default_namespace_key("p"), |pod| {
        let longer = |toleration: &Toleration| Toleration {
            toleration_seconds: Some(3_000),
            ..toleration.clone()
        };
        pod.spec.tolerations = pod.spec.tolerations.iter().map(longer).collect();
    });
    run_with_heartbeats(&mut harness, 300, &["n2"]);
    assert_eq!(harness.event_messages(), [MARKING]);
}

#[test]
fn terminating_pod_gets_no_second_eviction_timer() {
    let mut harness = pod_on_unreachable_node();
    run_with_heartbeats(&mut harness, 300, &["n2"]);
    assert!(
        harness
            .get::<Pod>(&default_namespace_key("p"))
            .is_some_and(|pod| pod.metadata.is_terminating())
    );
    set_node_ready_status(&mut harness, "n1", false);
    run_with_heartbeats(&mut harness, 10, &["n1", "n2"]);
    assert_eq!(
        node_taints(&harness, "n1").first().unwrap(),
        "node.kubernetes.io/not-ready:NoExecute"
    );
    harness.remove(Kind::Pod, &default_namespace_key("p"));
    harness.run_until_idle();
    assert_eq!(
        harness.event_messages().iter().filter(|event| event.starts_with("Taint")).count(),
        1,
        "{MARKING}"
    );
}
