//! Simulation tests of the scheduler's API writes, messages and leader election.

use crate::api::persistent_volume_claim::SELECTED_NODE;
use crate::api::pod::{Container, ResourceRequirements};
use crate::api::well_known_constants::{LABEL_ZONE, POD_SCHEDULED, TAINT_UNREACHABLE};
use crate::api::{
    Event, Kind, Node, Object, ObjectKey, ObjectMeta, PersistentVolumeClaim, Pod, Quantity,
    ResourceList, Str, Taint, TaintEffect,
};
use crate::client::testing::{ClientHarness, TestComponent, modify_store, partition_component};
use crate::kernel::{Sim, Slot, Span, StartReason};
use crate::wire::scheduler_messages::SchedulerIn;
use crate::wire::{Cx, Msg};
use crate::{Config, Scheduler};
use serde_json::{Value, json};

impl TestComponent for Scheduler {
    fn start(&mut self, cx: &mut Cx<'_>, start: StartReason) {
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

type TestSim = Sim<ClientHarness<Scheduler>>;

fn start_sim(schedulers: usize) -> TestSim {
    let scheduler = |number| {
        Scheduler::new(Config::default(), crate::client::testing::BALANCER, format!("m{number}"))
    };
    ClientHarness::start_simulation(1, (0..schedulers).map(scheduler).collect(), |reply| {
        SchedulerIn::Api(reply).into()
    })
}

fn resource_list(cpu: i64, pods: i64) -> ResourceList {
    let mut list = ResourceList::new();
    list.insert("cpu".into(), Quantity::from_milli(cpu));
    list.insert("pods".into(), Quantity::from_milli(pods * 1000));
    list
}

fn make_node(name: &str, cpu: i64, taints: &[(&str, TaintEffect)]) -> Object {
    let mut node = Node { metadata: ObjectMeta::named("", name), ..Node::default() };
    node.metadata.labels = [(LABEL_ZONE, "z")].into_iter().collect();
    node.status.allocatable = resource_list(cpu, 110);
    node.spec.taints = taints
        .iter()
        .map(|(key, effect)| Taint { key: (*key).into(), effect: *effect, ..Taint::default() })
        .collect();
    node.into()
}

fn make_pod(name: &str, cpu: i64) -> Object {
    let requests = [("cpu".into(), Quantity::from_milli(cpu))].into();
    let resources = ResourceRequirements { requests, ..ResourceRequirements::default() };
    let container = Container { resources, ..Container::default() };
    let mut pod = Pod { metadata: ObjectMeta::named("default", name), ..Pod::default() };
    pod.spec.containers = [container].into();
    pod.into()
}

fn stored_pod(run: &TestSim, name: &str) -> Pod {
    let key = ObjectKey::new("default", name);
    let object = run.world().store.get(Kind::Pod, &key).expect("the pod is there");
    Pod::clone(object.as_kind::<Pod>().expect("a pod"))
}

/// Formats every Event as `reason: message (count)`.
fn event_messages(run: &TestSim) -> Vec<String> {
    let all = run.world().store.list(Kind::Event).filter_map(Object::as_kind::<Event>);
    all.map(|event| format!("{}: {}", event.reason, event.message)).collect()
}

#[test]
fn pod_is_bound_to_the_least_allocated_node_with_an_event() {
    let mut run = start_sim(1);
    modify_store(&mut run, |store| {
        store.put(make_node("n1", 1000, &[]));
        store.put(make_node("n2", 4000, &[]));
        store.put(make_pod("web", 500));
    });
    run.run_for(Span::secs(5));
    assert_eq!(stored_pod(&run, "web").spec.node_name, "n2");
    assert_eq!(event_messages(&run), ["Scheduled: Successfully assigned default/web to n2"]);
    assert_eq!(run.world().components[0].queue().sizes(), Default::default());
}

#[test]
fn unschedulable_pod_gets_the_upstream_message_and_is_retried_when_space_frees() {
    let mut run = start_sim(1);
    modify_store(&mut run, |store| {
        store.put(make_node("n1", 1000, &[]));
        store.put(make_node("n2", 2000, &[]));
        store.put(make_node("n3", 4000, &[(TAINT_UNREACHABLE.as_str(), TaintEffect::NoSchedule)]));
        store.put(make_pod("first", 1500));
    });
    run.run_for(Span::secs(5));
    assert_eq!(stored_pod(&run, "first").spec.node_name, "n2");
    modify_store(&mut run, |store| {
        store.put(make_pod("second", 1500));
    });
    run.run_for(Span::secs(60));
    let message = "0/3 nodes are available: 1 node(s) had untolerated taint \
        {node.kubernetes.io/unreachable: }, 2 Insufficient cpu. preemption: 0/3 nodes are \
        available: 1 No preemption victims found for incoming pod, 2 Preemption is not helpful \
        for scheduling.";
    let conditions = stored_pod(&run, "second").status.conditions;
    let condition = conditions.get(&POD_SCHEDULED).expect("the condition was written");
    assert_eq!((condition.reason.as_str(), condition.message.as_str()), ("Unschedulable", message));
    assert_eq!(event_messages(&run)[1..], [format!("FailedScheduling: {message}")]);
    assert_eq!(run.world().components[0].queue().sizes().unschedulable, 1);

    modify_store(&mut run, |store| {
        store.remove(Kind::Pod, &ObjectKey::new("default", "first"));
    });
    run.run_for(Span::secs(2));
    assert_eq!(stored_pod(&run, "second").spec.node_name, "n2");
}

#[test]
fn empty_cluster_reports_no_nodes_available() {
    let mut run = start_sim(1);
    modify_store(&mut run, |store| {
        store.put(make_pod("web", 500));
    });
    run.run_for(Span::secs(3));
    let conditions = stored_pod(&run, "web").status.conditions;
    let message = conditions.get(&POD_SCHEDULED).map(|condition| condition.message.to_string());
    assert_eq!(message.as_deref(), Some("no nodes available to schedule pods"));
    modify_store(&mut run, |store| {
        store.put(make_node("n1", 1000, &[]));
    });
    run.run_for(Span::secs(11));
    assert_eq!(stored_pod(&run, "web").spec.node_name, "n1");
}

#[test]
fn standby_scheduler_takes_over_from_a_partitioned_leader() {
    let mut run = start_sim(2);
    modify_store(&mut run, |store| {
        store.put(make_node("n1", 10_000, &[]));
    });
    run.run_for(Span::secs(10));
    let leads: Vec<bool> = run.world().components.iter().map(Scheduler::is_leader).collect();
    assert_eq!(leads.iter().filter(|leads| **leads).count(), 1, "one leads");
    let leader = leads.iter().position(|leads| *leads).expect("one leads");
    partition_component(&mut run, leader);
    modify_store(&mut run, |store| {
        store.put(make_pod("web", 500));
    });
    run.run_for(Span::secs(25));
    assert_eq!(stored_pod(&run, "web").spec.node_name, "n1");
    assert!(!run.world().components[leader].is_leader(), "failed renewal steps down");
}

#[test]
fn restarted_scheduler_accounts_for_existing_pods() {
    let mut run = start_sim(1);
    modify_store(&mut run, |store| {
        store.put(make_node("n1", 1000, &[]));
        store.put(make_pod("one", 600));
    });
    run.run_for(Span::secs(5));
    let slot = run.world().component_slot(0);
    run.crash(slot);
    modify_store(&mut run, |store| {
        store.put(make_pod("two", 600));
    });
    run.run_for(Span::secs(5));
    run.restart(slot);
    run.run_for(Span::secs(30));
    assert_eq!(stored_pod(&run, "one").spec.node_name, "n1");
    assert_eq!(stored_pod(&run, "two").spec.node_name, "", "there is no room for two");
}

#[test]
fn concurrent_bindings_do_not_overcommit_nodes() {
    let mut run = start_sim(1);
    modify_store(&mut run, |store| {
        for number in 0..10 {
            store.put(make_node(&format!("n{number}"), 2000, &[]));
        }
        for number in 0..100 {
            store.put(make_pod(&format!("p{number}"), 200));
        }
    });
    run.run_for(Span::secs(20));
    let store = &run.world().store;
    let mut used = crate::kernel::OrderedMap::new();
    for pod in store.list(Kind::Pod).filter_map(Object::as_kind::<Pod>) {
        *used.entry(pod.spec.node_name.clone()).or_insert(0) += 1;
    }
    assert_eq!(used.values().copied().collect::<Vec<_>>(), [10; 10], "each node is full");
}

fn pod_with_affinity(name: &str, app: &str, rules: &serde_json::Value) -> Object {
    let json = serde_json::json!({
        "metadata": {"name": name, "namespace": "default", "labels": {"app": app}},
        "spec": {"containers": [{"name": "c", "image": "x"}], "affinity": rules},
    });
    Object::from_json(Kind::Pod, json).expect("a pod")
}

#[test]
fn required_pod_affinity_and_anti_affinity_are_enforced() {
    let term = |app: &str| {
        serde_json::json!({"requiredDuringSchedulingIgnoredDuringExecution": [{
            "labelSelector": {"matchLabels": {"app": app}}, "topologyKey": "name",
        }]})
    };
    let mut run = start_sim(1);
    modify_store(&mut run, |store| {
        for name in ["n1", "n2"] {
            let mut node = make_node(name, 4000, &[]);
            let labels = &node.meta().labels;
            node.meta_mut().labels = labels.with("name", name);
            store.put(node);
        }
        let apart = serde_json::json!({"podAntiAffinity": term("kite")});
        for name in ["a", "b", "c"] {
            store.put(pod_with_affinity(name, "kite", &apart));
        }
        let near = serde_json::json!({"podAffinity": term("nobody")});
        store.put(pod_with_affinity("lonely", "shy", &near));
        // A pod that matches its own affinity term may be the first of its group.
        let together = serde_json::json!({"podAffinity": term("herd")});
        store.put(pod_with_affinity("first", "herd", &together));
        store.put(pod_with_affinity("second", "herd", &together));
    });
    run.run_for(Span::secs(5));
    let node_of = |name: &str| stored_pod(&run, name).spec.node_name.to_string();
    let mut kites = [node_of("a"), node_of("b"), node_of("c")];
    kites.sort();
    assert_eq!(kites, ["", "n1", "n2"]);
    assert_eq!(node_of("lonely"), "");
    assert!(!node_of("first").is_empty() && node_of("first") == node_of("second"));
    let text = event_messages(&run).join("\n");
    assert!(text.contains("2 node(s) didn't match pod anti-affinity rules"), "{text}");
    assert!(text.contains("2 node(s) didn't match pod affinity rules"), "{text}");
}

#[test]
fn gated_pod_is_not_scheduled() {
    let mut run = start_sim(1);
    modify_store(&mut run, |store| {
        store.put(make_node("n1", 4000, &[]));
        let json = serde_json::json!({
            "metadata": {"name": "gated", "namespace": "default"},
            "spec": {"containers": [{"name": "c"}], "schedulingGates": [{"name": "a.b/c"}]},
        });
        store.put(Object::from_json(Kind::Pod, json).expect("a pod"));
    });
    run.run_for(Span::secs(5));
    assert_eq!(
        (stored_pod(&run, "gated").spec.node_name.as_str(), event_messages(&run).len()),
        ("", 0)
    );
}

/// Two nodes and a pod with a `WaitForFirstConsumer` claim.
fn cluster_with_claim() -> TestSim {
    let mut run = start_sim(1);
    let object = |kind: Kind, json: Value| Object::from_json(kind, json).expect("an object");
    modify_store(&mut run, |store| {
        store.put(make_node("n1", 1000, &[]));
        store.put(make_node("n2", 1000, &[]));
        let class = json!({"metadata": {"name": "fast"}, "provisioner": "disk.example.com",
            "volumeBindingMode": "WaitForFirstConsumer"});
        store.put(object(Kind::StorageClass, class));
        let claim = json!({"metadata": {"name": "data", "namespace": "default"},
            "spec": {"storageClassName": "fast", "accessModes": ["ReadWriteOnce"]}});
        store.put(object(Kind::PersistentVolumeClaim, claim));
        let volumes = json!([{"name": "v", "persistentVolumeClaim": {"claimName": "data"}}]);
        let pod = json!({"metadata": {"name": "db", "namespace": "default"},
            "spec": {"containers": [{"name": "c"}], "volumes": volumes}});
        store.put(object(Kind::Pod, pod));
    });
    run.run_for(Span::secs(2));
    run
}

fn change_claim(run: &mut TestSim, change: impl FnOnce(&mut PersistentVolumeClaim)) {
    let mut claim = stored_claim(run);
    change(&mut claim);
    modify_store(run, |store| {
        store.put(claim.into());
    });
}

fn stored_claim(run: &TestSim) -> PersistentVolumeClaim {
    let key = ObjectKey::new("default", "data");
    let object = run.world().store.get(Kind::PersistentVolumeClaim, &key);
    let claim = object.and_then(Object::as_kind::<PersistentVolumeClaim>);
    PersistentVolumeClaim::clone(claim.expect("the claim is there"))
}

fn claim_selected_node(run: &TestSim) -> Option<Str> {
    stored_claim(run).metadata.annotations.get(&SELECTED_NODE).cloned()
}

#[test]
fn pod_is_retried_after_provisioning_fails_and_bound_once_it_succeeds() {
    let mut run = cluster_with_claim();
    assert!(claim_selected_node(&run).is_some());
    assert_eq!(stored_pod(&run, "db").spec.node_name, "", "its volume is not there yet");
    change_claim(&mut run, |claim| claim.metadata.annotations = Default::default());
    run.run_for(Span::millis(500));
    let text = "running PreBind plugin \"VolumeBinding\": binding volumes: provisioning failed for PVC \"data\"";
    assert!(
        event_messages(&run).iter().any(|event| event.ends_with(text)),
        "{:?}",
        event_messages(&run)
    );
    assert_eq!(claim_selected_node(&run), None);
    run.run_for(Span::secs(5));
    let node = claim_selected_node(&run).expect("it is tried again");
    change_claim(&mut run, |claim| {
        claim.spec.volume_name = "disk".into();
        claim.status.phase = "Bound".into();
    });
    run.run_for(Span::secs(1));
    assert_eq!(stored_pod(&run, "db").spec.node_name, node);
}

#[test]
fn volume_binding_times_out_after_ten_minutes() {
    let mut run = cluster_with_claim();
    let timed_out = |run: &TestSim| {
        event_messages(run).iter().any(|event| event.ends_with("context deadline exceeded"))
    };
    run.run_for(Span::secs(595));
    assert!(!timed_out(&run));
    run.run_for(Span::secs(10));
    assert!(timed_out(&run), "{:?}", event_messages(&run));
}

/// A cluster of `nodes` nodes, each filled by four low-priority pods.
fn full_cluster(nodes: usize) -> TestSim {
    let mut run = start_sim(1);
    modify_store(&mut run, |store| {
        for number in 0..nodes {
            store.put(make_node(&format!("n{number}"), 2000, &[]));
        }
        for number in 0..nodes * 4 {
            store.put(make_pod(&format!("small-{number}"), 500));
        }
    });
    run.run_for(Span::secs(60));
    run
}

fn high_priority_pod(name: &str, cpu: i64) -> Object {
    let mut object = make_pod(name, cpu);
    if let Object::Pod(pod) = &mut object {
        std::sync::Arc::make_mut(pod).spec.priority = 1000;
    }
    object
}

#[test]
fn preemption_proceeds_at_the_client_rate_limit() {
    let mut run = full_cluster(20);
    modify_store(&mut run, |store| {
        for number in 0..40 {
            store.put(high_priority_pod(&format!("big-{number}"), 1000));
        }
    });
    // 80 victims and 40 bindings take at least 200 calls, at 50 per second.
    run.run_for(Span::secs(15));
    let placed =
        (0..40).filter(|n| !stored_pod(&run, &format!("big-{n}")).spec.node_name.is_empty());
    assert_eq!(placed.count(), 40);
    let left = (0..80).filter(|n| {
        let key = ObjectKey::new("default", format!("small-{n}"));
        run.world().store.get(Kind::Pod, &key).is_some()
    });
    assert_eq!(left.count(), 0, "exactly as many as needed");
}

#[test]
fn preemptor_is_bound_to_its_nominated_node() {
    let mut run = full_cluster(3);
    modify_store(&mut run, |store| {
        store.put(high_priority_pod("big", 1000));
    });
    run.run_for(Span::millis(30));
    let nominated = stored_pod(&run, "big").status.nominated_node_name;
    assert!(!nominated.is_empty());
    run.run_for(Span::secs(15));
    assert_eq!(stored_pod(&run, "big").spec.node_name, nominated);
}
