//! Tests of one DaemonSet on a few nodes.

use crate::api::daemon_set::RollingUpdateDaemonSet;
use crate::api::stateful_set::UpdateStrategyType;
use crate::api::{IntOrString, PodPhase, Taint, TaintEffect};

use super::super::test_harness::{Rig, key, make_ready, set_image};
use super::node_eligibility::target_node;
use super::*;

fn set() -> DaemonSet {
    let mut set = DaemonSet::default();
    set.metadata.name = "log".into();
    set.metadata.namespace = "default".into();
    set.spec.selector.match_labels = [("app", "log")].into_iter().collect();
    set.spec.template.metadata.labels = [("app", "log")].into_iter().collect();
    set.spec.update_strategy.rolling_update = Some(RollingUpdateDaemonSet::default());
    set_image(&mut set, "v1");
    set
}

fn node(rig: &mut Rig, name: &str) {
    let mut node = Node::default();
    node.metadata.name = name.into();
    rig.create(node);
}

fn rig(nodes: &[&str], set: DaemonSet) -> Rig {
    let mut rig = Rig::of::<DaemonSetController>();
    nodes.iter().for_each(|name| node(&mut rig, name));
    rig.create(set);
    rig.settle();
    rig
}

/// `node:image` of each pod, by node; `!` marks one that is being deleted.
fn places(rig: &Rig) -> String {
    let one = |pod: &Arc<Pod>| {
        let mark = if pod.metadata.is_terminating() { "!" } else { "" };
        let node = target_node(pod).unwrap();
        format!("{node}:{}{mark}", pod.spec.containers[0].image)
    };
    let mut all: Vec<String> = rig.all::<Pod>().iter().map(one).collect();
    all.sort();
    all.join(" ")
}

/// The scheduler binds each pod to its node, and the kubelet makes it ready or ends it.
fn step(rig: &mut Rig, broken: &str) -> bool {
    let mut acted = false;
    for pod in rig.all::<Pod>() {
        if pod.metadata.is_terminating() {
            rig.remove(Kind::Pod, &pod.key());
            acted = true;
        } else if !pod.is_ready() && pod.spec.containers[0].image != *broken {
            let node = target_node(&pod).unwrap().clone();
            make_ready(rig, &pod.key());
            rig.change::<Pod>(&pod.key(), |pod| pod.spec.node_name = node);
            acted = true;
        }
    }
    rig.settle();
    acted
}

fn play(rig: &mut Rig, broken: &str) {
    for _ in 0..100 {
        if !step(rig, broken) {
            return;
        }
    }
    panic!("it never ends");
}

fn change(rig: &mut Rig, change: impl FnOnce(&mut DaemonSet)) {
    rig.change::<DaemonSet>(&key("log"), |set| {
        change(set);
        set.metadata.generation += 1;
    });
    rig.settle();
}

fn status(rig: &Rig) -> [i32; 6] {
    let status = &rig.get::<DaemonSet>(&key("log")).unwrap().status;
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
fn every_node_gets_a_pod_and_a_new_one_too() {
    let mut rig = rig(&["n1", "n2"], set());
    assert_eq!(places(&rig), "n1:v1 n2:v1");
    assert_eq!(status(&rig), [2, 2, 0, 2, 0, 0]);
    node(&mut rig, "n3");
    play(&mut rig, "");
    rig.settle();
    play(&mut rig, "");
    assert_eq!(places(&rig), "n1:v1 n2:v1 n3:v1");
    assert_eq!(status(&rig), [3, 3, 3, 3, 3, 0]);
    assert!(rig.told()[0].starts_with("SuccessfulCreate: Created pod: log-"));
}

#[test]
fn a_cordon_changes_nothing_and_a_foreign_taint_drives_pods_away() {
    let mut rig = rig(&["n1", "n2"], set());
    play(&mut rig, "");
    let taint = |rig: &mut Rig, key: &str, effect| {
        let taint = Taint { key: key.into(), effect, ..Taint::default() };
        let name = crate::api::ObjectKey::new("", "n1");
        rig.change::<Node>(&name, |node| node.spec.taints = vec![taint]);
        play(rig, "");
        rig.settle();
        play(rig, "");
    };
    taint(&mut rig, "node.kubernetes.io/unschedulable", TaintEffect::NoSchedule);
    assert_eq!((places(&rig).as_str(), status(&rig)[0]), ("n1:v1 n2:v1", 2));
    taint(&mut rig, "gpu", TaintEffect::NoSchedule);
    assert_eq!(places(&rig), "n1:v1 n2:v1");
    assert_eq!(status(&rig), [1, 1, 1, 1, 1, 1]);
    taint(&mut rig, "gpu", TaintEffect::NoExecute);
    assert_eq!((places(&rig).as_str(), status(&rig)[5]), ("n2:v1", 0));
}

#[test]
fn an_update_replaces_one_node_after_the_other() {
    let mut rig = rig(&["n1", "n2", "n3"], set());
    play(&mut rig, "");
    change(&mut rig, |set| set_image(set, "v2"));
    assert_eq!(places(&rig), "n1:v1! n2:v1 n3:v1");
    step(&mut rig, "");
    assert_eq!(places(&rig), "n1:v2 n2:v1 n3:v1");
    play(&mut rig, "");
    assert_eq!(places(&rig), "n1:v2 n2:v2 n3:v2");
    assert_eq!(status(&rig), [3, 3, 3, 3, 3, 0]);
}

#[test]
fn a_bad_update_stops_at_the_first_node() {
    let mut rig = rig(&["n1", "n2", "n3"], set());
    play(&mut rig, "");
    change(&mut rig, |set| set_image(set, "bad"));
    play(&mut rig, "bad");
    assert_eq!(places(&rig), "n1:bad n2:v1 n3:v1");
    // Taken back, it mends itself.
    change(&mut rig, |set| set_image(set, "v1"));
    play(&mut rig, "bad");
    assert_eq!(places(&rig), "n1:v1 n2:v1 n3:v1");
}

#[test]
fn with_a_surge_the_new_pod_runs_before_the_old_one_goes() {
    let mut set = set();
    let bounds = RollingUpdateDaemonSet {
        max_unavailable: IntOrString::Int(0),
        max_surge: IntOrString::Int(1),
    };
    set.spec.update_strategy.rolling_update = Some(bounds);
    let mut rig = rig(&["n1", "n2"], set);
    play(&mut rig, "");
    change(&mut rig, |set| set_image(set, "v2"));
    assert_eq!(places(&rig), "n1:v1 n1:v2 n2:v1");
    step(&mut rig, "");
    assert_eq!(places(&rig), "n1:v1! n1:v2 n2:v1 n2:v2");
    play(&mut rig, "");
    assert_eq!(places(&rig), "n1:v2 n2:v2");
}

#[test]
fn on_delete_leaves_the_replacing_to_others() {
    let mut set = set();
    set.spec.update_strategy.kind = UpdateStrategyType::OnDelete;
    let mut rig = rig(&["n1", "n2"], set);
    play(&mut rig, "");
    change(&mut rig, |set| set_image(set, "v2"));
    play(&mut rig, "");
    assert_eq!(places(&rig), "n1:v1 n2:v1");
    let first = rig.all::<Pod>().iter().find(|pod| pod.spec.node_name == "n1").unwrap().key();
    rig.remove(Kind::Pod, &first);
    rig.settle();
    assert_eq!(places(&rig), "n1:v2 n2:v1");
}

#[test]
fn a_failed_pod_is_replaced_later_each_time() {
    let mut rig = rig(&["n1"], set());
    let fail = |rig: &mut Rig| {
        let pod = rig.all::<Pod>()[0].clone();
        rig.change::<Pod>(&pod.key(), |pod| {
            pod.spec.node_name = "n1".into();
            pod.status.phase = PodPhase::Failed;
        });
        rig.settle();
        let now = rig.all::<Pod>();
        let marked = now.iter().any(|it| it.key() == pod.key() && it.metadata.is_terminating());
        marked || !now.iter().any(|it| it.key() == pod.key())
    };
    assert!(fail(&mut rig));
    step(&mut rig, "v1");
    assert!(!fail(&mut rig));
    rig.pass(Span::secs(2));
    assert!(rig.all::<Pod>()[0].metadata.is_terminating());
    let said = rig.told();
    let about: Vec<&String> = said.iter().filter(|it| it.starts_with("FailedDaemonPod")).collect();
    assert_eq!(about.len(), 2, "{said:?}");
}

#[test]
fn a_pod_that_waits_for_a_lost_node_is_deleted() {
    let mut rig = rig(&["n1", "n2"], set());
    rig.remove(Kind::Node, &crate::api::ObjectKey::new("", "n2"));
    rig.settle();
    assert_eq!(places(&rig), "n1:v1");
}
