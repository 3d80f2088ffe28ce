//! Tests of the scheduler in a small simulation: its writes, its messages, and which of two
//! instances writes.

use crate::api::persistent_volume_claim::SELECTED_NODE;
use crate::api::pod::{Container, ResourceRequirements};
use crate::api::well_known_constants::{LABEL_ZONE, POD_SCHEDULED, TAINT_UNREACHABLE};
use crate::api::{
    Event, Kind, Node, Object, ObjectKey, ObjectMeta, PersistentVolumeClaim, Pod, Quantity,
    ResourceList, Str, Taint, TaintEffect,
};
use crate::client::testing::{Component, Stage, cut_off, write};
use crate::kernel::{Sim, Slot, Span, Start};
use crate::scheduler::{Config, Scheduler};
use crate::wire::Cx;
use crate::wire::Msg;
use crate::wire::scheduler_messages::SchedulerIn;
use serde_json::{Value, json};

impl Component for Scheduler {
    fn start(&mut self, cx: &mut Cx<'_>, start: Start) {
        Scheduler::start(self, cx, start);
    }

    fn handle(&mut self, cx: &mut Cx<'_>, from: Slot, msg: Msg) {
        if let Msg::Scheduler(msg) = msg {
            Scheduler::handle(self, cx, from, msg);
        }
    }

    fn crash(&mut self) {
        Scheduler::crash(self);
    }
}

type Run = Sim<Stage<Scheduler>>;

fn run(schedulers: usize) -> Run {
    let one = |number| {
        Scheduler::new(Config::default(), crate::client::testing::BALANCER, format!("m{number}"))
    };
    Stage::run(1, (0..schedulers).map(one).collect(), |reply| SchedulerIn::Api(reply).into())
}

fn amounts(cpu: i64, pods: i64) -> ResourceList {
    let mut list = ResourceList::new();
    list.insert("cpu".into(), Quantity::from_milli(cpu));
    list.insert("pods".into(), Quantity::from_milli(pods * 1000));
    list
}

fn node(name: &str, cpu: i64, taints: &[(&str, TaintEffect)]) -> Object {
    let mut node = Node { metadata: ObjectMeta::named("", name), ..Node::default() };
    node.metadata.labels = [(LABEL_ZONE, "z")].into_iter().collect();
    node.status.allocatable = amounts(cpu, 110);
    node.spec.taints = taints
        .iter()
        .map(|(key, effect)| Taint { key: (*key).into(), effect: *effect, ..Taint::default() })
        .collect();
    node.into()
}

fn pod(name: &str, cpu: i64) -> Object {
    let requests = [("cpu".into(), Quantity::from_milli(cpu))].into();
    let resources = ResourceRequirements { requests, ..ResourceRequirements::default() };
    let container = Container { resources, ..Container::default() };
    let mut pod = Pod { metadata: ObjectMeta::named("default", name), ..Pod::default() };
    pod.spec.containers = [container].into();
    pod.into()
}

fn stored(run: &Run, name: &str) -> Pod {
    let key = ObjectKey::new("default", name);
    let object = run.world().store.get(Kind::Pod, &key).expect("the pod is there");
    Pod::clone(object.as_kind::<Pod>().expect("a pod"))
}

/// `reason: message (times)` of every Event.
fn events(run: &Run) -> Vec<String> {
    let all = run.world().store.all(Kind::Event).filter_map(Object::as_kind::<Event>);
    all.map(|event| format!("{}: {}", event.reason, event.message)).collect()
}

#[test]
fn a_pod_gets_the_emptier_node_and_an_event_says_so() {
    let mut run = run(1);
    write(&mut run, |store| {
        store.put(node("n1", 1000, &[]));
        store.put(node("n2", 4000, &[]));
        store.put(pod("web", 500));
    });
    run.run_for(Span::secs(5));
    assert_eq!(stored(&run, "web").spec.node_name, "n2");
    assert_eq!(events(&run), ["Scheduled: Successfully assigned default/web to n2"]);
    assert_eq!(run.world().components[0].queue().sizes(), Default::default());
}

#[test]
fn a_pod_without_a_node_is_told_of_in_kubernetes_words_and_waits_for_what_it_needs() {
    let mut run = run(1);
    write(&mut run, |store| {
        store.put(node("n1", 1000, &[]));
        store.put(node("n2", 2000, &[]));
        store.put(node("n3", 4000, &[(TAINT_UNREACHABLE.as_str(), TaintEffect::NoSchedule)]));
        store.put(pod("first", 1500));
    });
    run.run_for(Span::secs(5));
    assert_eq!(stored(&run, "first").spec.node_name, "n2");
    write(&mut run, |store| {
        store.put(pod("second", 1500));
    });
    run.run_for(Span::secs(60));
    let message = "0/3 nodes are available: 1 node(s) had untolerated taint \
        {node.kubernetes.io/unreachable: }, 2 Insufficient cpu. preemption: 0/3 nodes are \
        available: 1 No preemption victims found for incoming pod, 2 Preemption is not helpful \
        for scheduling.";
    let conditions = stored(&run, "second").status.conditions;
    let condition = conditions.get(&POD_SCHEDULED).expect("the condition was written");
    assert_eq!((condition.reason.as_str(), condition.message.as_str()), ("Unschedulable", message));
    assert_eq!(events(&run)[1..], [format!("FailedScheduling: {message}")]);
    assert_eq!(run.world().components[0].queue().sizes().unschedulable, 1);

    write(&mut run, |store| {
        store.remove(Kind::Pod, &ObjectKey::new("default", "first"));
    });
    run.run_for(Span::secs(2));
    assert_eq!(stored(&run, "second").spec.node_name, "n2");
}

#[test]
fn without_any_node_the_message_says_so() {
    let mut run = run(1);
    write(&mut run, |store| {
        store.put(pod("web", 500));
    });
    run.run_for(Span::secs(3));
    let conditions = stored(&run, "web").status.conditions;
    let message = conditions.get(&POD_SCHEDULED).map(|condition| condition.message.to_string());
    assert_eq!(message.as_deref(), Some("no nodes available to schedule pods"));
    write(&mut run, |store| {
        store.put(node("n1", 1000, &[]));
    });
    run.run_for(Span::secs(11));
    assert_eq!(stored(&run, "web").spec.node_name, "n1");
}

#[test]
fn of_two_schedulers_one_works_and_the_other_takes_over() {
    let mut run = run(2);
    write(&mut run, |store| {
        store.put(node("n1", 10_000, &[]));
    });
    run.run_for(Span::secs(10));
    let leads: Vec<bool> = run.world().components.iter().map(Scheduler::is_leader).collect();
    assert_eq!(leads.iter().filter(|leads| **leads).count(), 1, "one leads");
    let leader = leads.iter().position(|leads| *leads).expect("one leads");
    cut_off(&mut run, leader);
    write(&mut run, |store| {
        store.put(pod("web", 500));
    });
    run.run_for(Span::secs(25));
    assert_eq!(stored(&run, "web").spec.node_name, "n1");
    assert!(!run.world().components[leader].is_leader(), "who cannot renew gives up");
}

#[test]
fn a_restarted_scheduler_counts_what_is_there_and_goes_on() {
    let mut run = run(1);
    write(&mut run, |store| {
        store.put(node("n1", 1000, &[]));
        store.put(pod("one", 600));
    });
    run.run_for(Span::secs(5));
    let slot = run.world().component(0);
    run.crash(slot);
    write(&mut run, |store| {
        store.put(pod("two", 600));
    });
    run.run_for(Span::secs(5));
    run.restart(slot);
    run.run_for(Span::secs(30));
    assert_eq!(stored(&run, "one").spec.node_name, "n1");
    assert_eq!(stored(&run, "two").spec.node_name, "", "there is no room for two");
}

#[test]
fn many_pods_are_bound_while_others_are_decided_on() {
    let mut run = run(1);
    write(&mut run, |store| {
        for number in 0..10 {
            store.put(node(&format!("n{number}"), 2000, &[]));
        }
        for number in 0..100 {
            store.put(pod(&format!("p{number}"), 200));
        }
    });
    run.run_for(Span::secs(20));
    let store = &run.world().store;
    let mut used = crate::kernel::OrderedMap::new();
    for pod in store.all(Kind::Pod).filter_map(Object::as_kind::<Pod>) {
        *used.entry(pod.spec.node_name.clone()).or_insert(0) += 1;
    }
    assert_eq!(used.values().copied().collect::<Vec<_>>(), [10; 10], "each node is full");
}

/// A pod with rules about its neighbours by host name, as JSON.
fn neighbourly(name: &str, app: &str, rules: &serde_json::Value) -> Object {
    let json = serde_json::json!({
        "metadata": {"name": name, "namespace": "default", "labels": {"app": app}},
        "spec": {"containers": [{"name": "c", "image": "x"}], "affinity": rules},
    });
    Object::from_json(Kind::Pod, json).expect("a pod")
}

#[test]
fn neighbours_are_sought_and_avoided() {
    let term = |app: &str| {
        serde_json::json!({"requiredDuringSchedulingIgnoredDuringExecution": [{
            "labelSelector": {"matchLabels": {"app": app}}, "topologyKey": "name",
        }]})
    };
    let mut run = run(1);
    write(&mut run, |store| {
        for name in ["n1", "n2"] {
            let mut node = node(name, 4000, &[]);
            let labels = &node.meta().labels;
            node.meta_mut().labels = labels.with("name", name);
            store.put(node);
        }
        let apart = serde_json::json!({"podAntiAffinity": term("kite")});
        for name in ["a", "b", "c"] {
            store.put(neighbourly(name, "kite", &apart));
        }
        let near = serde_json::json!({"podAffinity": term("nobody")});
        store.put(neighbourly("lonely", "shy", &near));
        // The first of its kind may begin a group.
        let own = serde_json::json!({"podAffinity": term("herd")});
        store.put(neighbourly("first", "herd", &own));
        store.put(neighbourly("second", "herd", &own));
    });
    run.run_for(Span::secs(5));
    let place = |name: &str| stored(&run, name).spec.node_name.to_string();
    let mut kites = [place("a"), place("b"), place("c")];
    kites.sort();
    assert_eq!(kites, ["", "n1", "n2"]);
    assert_eq!(place("lonely"), "");
    assert!(!place("first").is_empty() && place("first") == place("second"));
    let told = events(&run).join("\n");
    assert!(told.contains("2 node(s) didn't match pod anti-affinity rules"), "{told}");
    assert!(told.contains("2 node(s) didn't match pod affinity rules"), "{told}");
}

#[test]
fn a_gate_keeps_a_pod_from_the_scheduler() {
    let mut run = run(1);
    write(&mut run, |store| {
        store.put(node("n1", 4000, &[]));
        let json = serde_json::json!({
            "metadata": {"name": "gated", "namespace": "default"},
            "spec": {"containers": [{"name": "c"}], "schedulingGates": [{"name": "a.b/c"}]},
        });
        store.put(Object::from_json(Kind::Pod, json).expect("a pod"));
    });
    run.run_for(Span::secs(5));
    assert_eq!((stored(&run, "gated").spec.node_name.as_str(), events(&run).len()), ("", 0));
}

/// Two nodes, and a pod whose claim gets its volume where the pod will run.
fn with_claim() -> Run {
    let mut run = run(1);
    let made = |kind: Kind, json: Value| Object::from_json(kind, json).expect("an object");
    write(&mut run, |store| {
        store.put(node("n1", 1000, &[]));
        store.put(node("n2", 1000, &[]));
        let class = json!({"metadata": {"name": "fast"}, "provisioner": "disk.example.com",
            "volumeBindingMode": "WaitForFirstConsumer"});
        store.put(made(Kind::StorageClass, class));
        let claim = json!({"metadata": {"name": "data", "namespace": "default"},
            "spec": {"storageClassName": "fast", "accessModes": ["ReadWriteOnce"]}});
        store.put(made(Kind::PersistentVolumeClaim, claim));
        let volumes = json!([{"name": "v", "persistentVolumeClaim": {"claimName": "data"}}]);
        let pod = json!({"metadata": {"name": "db", "namespace": "default"},
            "spec": {"containers": [{"name": "c"}], "volumes": volumes}});
        store.put(made(Kind::Pod, pod));
    });
    run.run_for(Span::secs(2));
    run
}

fn change_claim(run: &mut Run, change: impl FnOnce(&mut PersistentVolumeClaim)) {
    let mut claim = claim(run);
    change(&mut claim);
    write(run, |store| {
        store.put(claim.into());
    });
}

fn claim(run: &Run) -> PersistentVolumeClaim {
    let key = ObjectKey::new("default", "data");
    let object = run.world().store.get(Kind::PersistentVolumeClaim, &key);
    let claim = object.and_then(Object::as_kind::<PersistentVolumeClaim>);
    PersistentVolumeClaim::clone(claim.expect("the claim is there"))
}

fn node_of_claim(run: &Run) -> Option<Str> {
    claim(run).metadata.annotations.get(&SELECTED_NODE).cloned()
}

#[test]
fn a_pod_is_bound_when_its_volume_is_there_and_tried_again_when_it_cannot_be_made() {
    let mut run = with_claim();
    assert!(node_of_claim(&run).is_some());
    assert_eq!(stored(&run, "db").spec.node_name, "", "its volume is not there yet");
    change_claim(&mut run, |own| own.metadata.annotations = Default::default());
    run.run_for(Span::millis(500));
    let told = "running PreBind plugin \"VolumeBinding\": binding volumes: provisioning failed for PVC \"data\"";
    assert!(events(&run).iter().any(|own| own.ends_with(told)), "{:?}", events(&run));
    assert_eq!(node_of_claim(&run), None);
    run.run_for(Span::secs(5));
    let node = node_of_claim(&run).expect("it is tried again");
    change_claim(&mut run, |own| {
        own.spec.volume_name = "disk".into();
        own.status.phase = "Bound".into();
    });
    run.run_for(Span::secs(1));
    assert_eq!(stored(&run, "db").spec.node_name, node);
}

#[test]
fn a_pod_waits_ten_minutes_for_its_volume() {
    let mut run = with_claim();
    let late = |run: &Run| events(run).iter().any(|own| own.ends_with("context deadline exceeded"));
    run.run_for(Span::secs(595));
    assert!(!late(&run));
    run.run_for(Span::secs(10));
    assert!(late(&run), "{:?}", events(&run));
}

/// A cluster as full as can be: so many nodes for four pods each, all taken by unimportant ones.
fn full(nodes: usize) -> Run {
    let mut run = run(1);
    write(&mut run, |store| {
        for number in 0..nodes {
            store.put(node(&format!("n{number}"), 2000, &[]));
        }
        for number in 0..nodes * 4 {
            store.put(pod(&format!("small-{number}"), 500));
        }
    });
    run.run_for(Span::secs(60));
    run
}

fn important(name: &str, cpu: i64) -> Object {
    let mut object = pod(name, cpu);
    if let Object::Pod(pod) = &mut object {
        std::sync::Arc::make_mut(pod).spec.priority = 1000;
    }
    object
}

#[test]
fn many_important_pods_make_their_room_as_fast_as_the_client_may_call() {
    let mut run = full(20);
    write(&mut run, |store| {
        for number in 0..40 {
            store.put(important(&format!("big-{number}"), 1000));
        }
    });
    // 80 victims and 40 bindings are 200 calls and more; 50 a second are allowed.
    run.run_for(Span::secs(15));
    let placed = (0..40).filter(|n| !stored(&run, &format!("big-{n}")).spec.node_name.is_empty());
    assert_eq!(placed.count(), 40);
    let left = (0..80).filter(|n| {
        let key = ObjectKey::new("default", format!("small-{n}"));
        run.world().store.get(Kind::Pod, &key).is_some()
    });
    assert_eq!(left.count(), 0, "nobody more than needed, nobody less");
}

#[test]
fn a_pod_waits_for_its_victims_on_the_node_that_it_was_promised() {
    let mut run = full(3);
    write(&mut run, |store| {
        store.put(important("big", 1000));
    });
    run.run_for(Span::millis(30));
    let promised = stored(&run, "big").status.nominated_node_name;
    assert!(!promised.is_empty());
    run.run_for(Span::secs(15));
    assert_eq!(stored(&run, "big").spec.node_name, promised);
}
