//! Tests of the autoscaler's decisions, and of the cloud provider in a small simulation.

use serde_json::json;

use super::clusterstate::is_starting;
use super::scheduling_simulation::{next_of, place};
use super::*;
use crate::api::{Object, ObjectKey, Pod};
use crate::client::testing::{BALANCER, Component, Stage, write};
use crate::kernel::Span;
use crate::scheduler::cluster_snapshot::Snapshot;
use crate::wire::Msg;
use crate::wire::cloud_provider_messages::MachineShown;

impl Component for Cloud {
    fn start(&mut self, cx: &mut Cx<'_>, start: Start) {
        Cloud::start(self, cx, start);
    }

    fn handle(&mut self, cx: &mut Cx<'_>, from: Slot, msg: Msg) {
        if let Msg::Cloud(msg) = msg {
            Cloud::handle(self, cx, from, msg);
        }
    }

    fn crash(&mut self) {
        Cloud::crash(self);
    }
}

fn node(name: &str) -> Arc<Node> {
    let has = json!({"cpu": "2", "memory": "4Gi", "pods": "10"});
    let node = json!({"metadata": {"name": name}, "status": {"allocatable": has}});
    let node = Object::from_json(Kind::Node, node).expect("a node");
    Arc::clone(node.as_kind::<Node>().expect("a node"))
}

fn autoscaler(min: u32) -> Autoscaler {
    let group = Group { name: "yedek".into(), min, max: 3, template: node("yedek1") };
    Autoscaler::new(Config::default(), Arc::new([group]), (BALANCER, Slot(2)))
}

#[test]
fn a_node_that_takes_the_pods_of_another_is_not_empty() {
    let (mut autoscaler, now) = (autoscaler(0), SimTime::from_secs(600));
    let (mut trial, spare) = (Snapshot::default(), node("yedek1"));
    trial.set_node(node("n1"));
    trial.set_node(Arc::clone(&spare));
    let mut places = trial.order().to_vec();
    let empty = (&mut trial.clone(), &mut places.clone());
    assert_eq!(autoscaler.is_unneeded(&spare, empty, now), Some(false));
    let pod = json!({"metadata": {"name": "web", "namespace": "shop", "ownerReferences": [
        {"kind": "ReplicaSet", "name": "x", "uid": Uid::new(7), "controller": true}]}, "spec": {}});
    let pod = Object::from_json(Kind::Pod, pod).expect("a pod");
    let pod = next_of(pod.as_kind::<Pod>().expect("a pod"));
    let home = trial.find("yedek1").expect("a node").id;
    assert!(place((&autoscaler.profile, &pod), &mut trial, &[home]).is_ok());
    let uid = pod.pod.metadata.uid;
    // Without another place all stays as it was.
    assert_eq!(autoscaler.is_unneeded(&spare, (&mut trial, &mut vec![home]), now), None);
    assert_eq!(trial.node_of(uid).map(Str::as_str), Some("yedek1"));
    assert_eq!(autoscaler.is_unneeded(&spare, (&mut trial, &mut places), now), Some(true));
    assert_eq!(trial.node_of(uid).map(Str::as_str), Some("n1"));
    assert!(!places.contains(&home));
}

#[test]
fn a_young_node_may_be_starting_an_old_one_has_broken_down() {
    let of = |ready: &str, made: &str| {
        let node = json!({"metadata": {"name": "yedek1", "creationTimestamp": made},
            "status": {"conditions": [{"type": "Ready", "status": ready}]}});
        let node = Object::from_json(Kind::Node, node).expect("a node");
        Arc::clone(node.as_kind::<Node>().expect("a node"))
    };
    let now = SimTime::from_secs(3_600);
    assert!(is_starting(&of("Unknown", "2026-01-01T00:46:00Z"), now));
    assert!(!is_starting(&of("True", "2026-01-01T00:46:00Z"), now));
    assert!(!is_starting(&of("Unknown", "2026-01-01T00:45:00Z"), now));
}

#[test]
fn a_machine_counts_before_it_is_there_until_it_is_late() {
    let machines = vec![MachineShown { name: "yedek1".into(), since: SimTime::ZERO }];
    let shown = [GroupShown { target: 1, machines, failed: 0 }];
    let (mut autoscaler, now) = (autoscaler(0), SimTime::from_secs(1_000));
    let count = |autoscaler: &Autoscaler| {
        let mut trial = Snapshot::default();
        autoscaler.add_upcoming(&mut trial, &shown, now);
        trial.present().count()
    };
    assert_eq!(count(&autoscaler), 1);
    autoscaler.look_for_unregistered(&shown, SimTime::ZERO);
    assert_eq!(count(&autoscaler), 0);
}

#[test]
fn a_machine_stays_for_a_while_after_its_node_was_deleted() {
    let machines = vec![MachineShown { name: "yedek1".into(), since: SimTime::ZERO }];
    let shown = [GroupShown { target: 1, machines, failed: 0 }];
    let (missed, late) = (SimTime::from_secs(7_200), SimTime::from_secs(8_200));
    for (min, goes) in [(0, 1), (1, 0)] {
        let mut autoscaler = autoscaler(min);
        autoscaler.look_for_unregistered(&shown, missed);
        assert!(autoscaler.overdue((0, &shown[0]), missed).is_empty());
        autoscaler.look_for_unregistered(&shown, late);
        assert_eq!(autoscaler.overdue((0, &shown[0]), late).len(), goes, "at least {min}");
    }
}

#[test]
fn a_machine_that_is_provisioned_again_does_not_find_its_old_node() {
    let machines = vec![("yedek1".into(), Vec::new(), false)];
    let (name, boots_in) = ("yedek".into(), Span::secs(60));
    let group = NodeGroup { name, boots_in, available: None, machines };
    let cloud = Cloud::new(Arc::new([group]), Vec::new(), BALANCER);
    let mut sim = Stage::run(1, vec![cloud], |reply| CloudIn::Api(reply).into());
    write(&mut sim, |store| drop(store.put(Node::clone(&node("yedek1")).into())));
    sim.run_for(Span::secs(1));
    let slot = sim.world().component(0);
    sim.inject(slot, CloudIn::Increase { group: 0, by: 1, pod: Arc::default() });
    sim.run_for(Span::secs(1));
    assert!(sim.world().store.get(Kind::Node, &ObjectKey::new("", "yedek1")).is_none());
}
