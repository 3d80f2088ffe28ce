//! Tests the DaemonSet controller with a single DaemonSet in a small cluster.

use crate::api::daemon_set::RollingUpdateDaemonSet;
use crate::api::stateful_set::UpdateStrategyType;
use crate::api::{IntOrString, PodPhase, Taint, TaintEffect};

use super::super::test_harness::{Harness, default_namespace_key, mark_pod_ready, set_image};
use super::node_eligibility::target_node;
use super::*;

fn daemon_set() -> DaemonSet {
    let mut set = DaemonSet::default();
    set.metadata.name = "log".into();
    set.metadata.namespace = "default".into();
    set.spec.selector.match_labels = [("app", "log")].into_iter().collect();
    set.spec.template.metadata.labels = [("app", "log")].into_iter().collect();
    set.spec.update_strategy.rolling_update = Some(RollingUpdateDaemonSet::default());
    set_image(&mut set, "v1");
    set
}

fn add_node(harness: &mut Harness, name: &str) {
    let mut node = Node::default();
    node.metadata.name = name.into();
    harness.create(node);
}

fn harness_with_daemon_set(nodes: &[&str], set: DaemonSet) -> Harness {
    let mut harness = Harness::with_controller::<DaemonSetController>();
    nodes.iter().for_each(|name| add_node(&mut harness, name));
    harness.create(set);
    harness.run_until_idle();
    harness
}

/// Formats the pods as `node:image`, sorted by node. `!` marks a terminating pod.
fn pod_summary(harness: &Harness) -> String {
    let describe = |pod: &Arc<Pod>| {
        let mark = if pod.metadata.is_terminating() { "!" } else { "" };
        let node = target_node(pod).unwrap();
        format!("{node}:{}{mark}", pod.spec.containers[0].image)
    };
    let mut entries: Vec<String> = harness.list_objects::<Pod>().iter().map(describe).collect();
    entries.sort();
    entries.join(" ")
}

/// Acts as scheduler and kubelet: binds pods, marks them ready, and removes terminating ones.
fn simulate_node_step(harness: &mut Harness, broken: &str) -> bool {
    let mut acted = false;
    for pod in harness.list_objects::<Pod>() {
        if pod.metadata.is_terminating() {
            harness.remove(Kind::Pod, &pod.key());
            acted = true;
        } else if !pod.is_ready() && pod.spec.containers[0].image != *broken {
            let node = target_node(&pod).unwrap().clone();
            mark_pod_ready(harness, &pod.key());
            harness.modify::<Pod>(&pod.key(), |pod| pod.spec.node_name = node);
            acted = true;
        }
    }
    harness.run_until_idle();
    acted
}

fn run_until_converged(harness: &mut Harness, broken: &str) {
    for _ in 0..100 {
        if !simulate_node_step(harness, broken) {
            return;
        }
    }
    panic!("it never ends");
}

fn update_daemon_set(harness: &mut Harness, change: impl FnOnce(&mut DaemonSet)) {
    harness.modify::<DaemonSet>(&default_namespace_key("log"), |set| {
        change(set);
        set.metadata.generation += 1;
    });
    harness.run_until_idle();
}

fn status_counts(harness: &Harness) -> [i32; 6] {
    let status = &harness.get::<DaemonSet>(&default_namespace_key("log")).unwrap().status;
    [
        status.desired_number_scheduled,
        status.current_number_scheduled,
        status.number_ready,
        status.updated_number_scheduled,
        status.number_available,
        status.number_misscheduled,
    ]
}

#[test]
fn existing_and_new_nodes_get_a_pod() {
    let mut harness = harness_with_daemon_set(&["n1", "n2"], daemon_set());
    assert_eq!(pod_summary(&harness), "n1:v1 n2:v1");
    assert_eq!(status_counts(&harness), [2, 2, 0, 2, 0, 0]);
    add_node(&mut harness, "n3");
    run_until_converged(&mut harness, "");
    harness.run_until_idle();
    run_until_converged(&mut harness, "");
    assert_eq!(pod_summary(&harness), "n1:v1 n2:v1 n3:v1");
    assert_eq!(status_counts(&harness), [3, 3, 3, 3, 3, 0]);
    assert!(harness.event_messages()[0].starts_with("SuccessfulCreate: Created pod: log-"));
}

#[test]
fn cordon_keeps_pods_and_untolerated_no_execute_taint_evicts_them() {
    let mut harness = harness_with_daemon_set(&["n1", "n2"], daemon_set());
    run_until_converged(&mut harness, "");
    let taint = |harness: &mut Harness, key: &str, effect| {
        let taint = Taint { key: key.into(), effect, ..Taint::default() };
        let name = crate::api::ObjectKey::new("", "n1");
        harness.modify::<Node>(&name, |node| node.spec.taints = vec![taint]);
        run_until_converged(harness, "");
        harness.run_until_idle();
        run_until_converged(harness, "");
    };
    taint(&mut harness, "node.kubernetes.io/unschedulable", TaintEffect::NoSchedule);
    assert_eq!((pod_summary(&harness).as_str(), status_counts(&harness)[0]), ("n1:v1 n2:v1", 2));
    taint(&mut harness, "gpu", TaintEffect::NoSchedule);
    assert_eq!(pod_summary(&harness), "n1:v1 n2:v1");
    assert_eq!(status_counts(&harness), [1, 1, 1, 1, 1, 1]);
    taint(&mut harness, "gpu", TaintEffect::NoExecute);
    assert_eq!((pod_summary(&harness).as_str(), status_counts(&harness)[5]), ("n2:v1", 0));
}

#[test]
fn rolling_update_replaces_one_pod_at_a_time() {
    let mut harness = harness_with_daemon_set(&["n1", "n2", "n3"], daemon_set());
    run_until_converged(&mut harness, "");
    update_daemon_set(&mut harness, |set| set_image(set, "v2"));
    assert_eq!(pod_summary(&harness), "n1:v1! n2:v1 n3:v1");
    simulate_node_step(&mut harness, "");
    assert_eq!(pod_summary(&harness), "n1:v2 n2:v1 n3:v1");
    run_until_converged(&mut harness, "");
    assert_eq!(pod_summary(&harness), "n1:v2 n2:v2 n3:v2");
    assert_eq!(status_counts(&harness), [3, 3, 3, 3, 3, 0]);
}

#[test]
fn rolling_update_stops_at_the_first_node_when_the_image_is_broken() {
    let mut harness = harness_with_daemon_set(&["n1", "n2", "n3"], daemon_set());
    run_until_converged(&mut harness, "");
    update_daemon_set(&mut harness, |set| set_image(set, "bad"));
    run_until_converged(&mut harness, "bad");
    assert_eq!(pod_summary(&harness), "n1:bad n2:v1 n3:v1");
    // After a rollback, the DaemonSet recovers without manual intervention.
    update_daemon_set(&mut harness, |set| set_image(set, "v1"));
    run_until_converged(&mut harness, "bad");
    assert_eq!(pod_summary(&harness), "n1:v1 n2:v1 n3:v1");
}

#[test]
fn surge_starts_the_new_pod_before_deleting_the_old_one() {
    let mut set = daemon_set();
    let bounds = RollingUpdateDaemonSet {
        max_unavailable: IntOrString::Int(0),
        max_surge: IntOrString::Int(1),
    };
    set.spec.update_strategy.rolling_update = Some(bounds);
    let mut harness = harness_with_daemon_set(&["n1", "n2"], set);
    run_until_converged(&mut harness, "");
    update_daemon_set(&mut harness, |set| set_image(set, "v2"));
    assert_eq!(pod_summary(&harness), "n1:v1 n1:v2 n2:v1");
    simulate_node_step(&mut harness, "");
    assert_eq!(pod_summary(&harness), "n1:v1! n1:v2 n2:v1 n2:v2");
    run_until_converged(&mut harness, "");
    assert_eq!(pod_summary(&harness), "n1:v2 n2:v2");
}

#[test]
fn on_delete_strategy_replaces_only_deleted_pods() {
    let mut set = daemon_set();
    set.spec.update_strategy.kind = UpdateStrategyType::OnDelete;
    let mut harness = harness_with_daemon_set(&["n1", "n2"], set);
    run_until_converged(&mut harness, "");
    update_daemon_set(&mut harness, |set| set_image(set, "v2"));
    run_until_converged(&mut harness, "");
    assert_eq!(pod_summary(&harness), "n1:v1 n2:v1");
    let first =
        harness.list_objects::<Pod>().iter().find(|pod| pod.spec.node_name == "n1").unwrap().key();
    harness.remove(Kind::Pod, &first);
    harness.run_until_idle();
    assert_eq!(pod_summary(&harness), "n1:v2 n2:v1");
}

#[test]
fn failed_pod_is_replaced_with_backoff() {
    let mut harness = harness_with_daemon_set(&["n1"], daemon_set());
    let fail = |harness: &mut Harness| {
        let pod = harness.list_objects::<Pod>()[0].clone();
        harness.modify::<Pod>(&pod.key(), |pod| {
            pod.spec.node_name = "n1".into();
            pod.status.phase = PodPhase::Failed;
        });
        harness.run_until_idle();
        let pods = harness.list_objects::<Pod>();
        let marked =
            pods.iter().any(|other| other.key() == pod.key() && other.metadata.is_terminating());
        marked || !pods.iter().any(|other| other.key() == pod.key())
    };
    assert!(fail(&mut harness));
    simulate_node_step(&mut harness, "v1");
    assert!(!fail(&mut harness));
    harness.advance_clock(Span::secs(2));
    assert!(harness.list_objects::<Pod>()[0].metadata.is_terminating());
    let events = harness.event_messages();
    let failures: Vec<&String> =
        events.iter().filter(|event| event.starts_with("FailedDaemonPod")).collect();
    assert_eq!(failures.len(), 2, "{events:?}");
}

#[test]
fn pending_pod_of_a_removed_node_is_deleted() {
    let mut harness = harness_with_daemon_set(&["n1", "n2"], daemon_set());
    harness.remove(Kind::Node, &crate::api::ObjectKey::new("", "n2"));
    harness.run_until_idle();
    assert_eq!(pod_summary(&harness), "n1:v1");
}
