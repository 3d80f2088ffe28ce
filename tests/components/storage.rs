//! Whole-cluster storage tests: volume binding, and attachment after a node failure.

use prova_api::{
    Event, Kind, Object, ObjectKey, PersistentVolume, PersistentVolumeClaim, Pod, Resource, Str,
    Taint, TaintEffect, VolumeAttachment,
};
use prova_cluster::{ActorRole, Cluster, ClusterSpec, build};
use prova_kernel::{Sim, Span};
use prova_wire::kubectl_messages::{KubectlCommand, KubectlIn};
use prova_wire::node_machine_messages::{RuntimeFault, RuntimeIn};
use serde_json::{Value, json};

fn parse_object(kind: Kind, json: Value) -> Object {
    Object::from_json(kind, json).unwrap()
}

fn make_storage_class(provisioner: &str, mode: &str) -> Object {
    let json = json!({"metadata": {"name": "own"}, "provisioner": provisioner,
        "volumeBindingMode": mode});
    parse_object(Kind::StorageClass, json)
}

/// A database with one pod and one claim.
fn make_database(class: Option<&str>) -> Object {
    let mounts = json!([{"name": "data", "mountPath": "/data"}]);
    let container = json!({"name": "db", "image": "db:1", "volumeMounts": mounts});
    let claim = json!({"storageClassName": class, "accessModes": ["ReadWriteOnce"],
        "resources": {"requests": {"storage": "1Gi"}}});
    let spec = json!({
        "serviceName": "db", "replicas": 1, "selector": {"matchLabels": {"app": "db"}},
        "template": {"metadata": {"labels": {"app": "db"}}, "spec": {"containers": [container]}},
        "volumeClaimTemplates": [{"metadata": {"name": "data"}, "spec": claim}],
    });
    let metadata = json!({"name": "db", "namespace": "default"});
    parse_object(Kind::StatefulSet, json!({"metadata": metadata, "spec": spec}))
}

fn run_kubectl(sim: &mut Sim<Cluster>, command: KubectlCommand) {
    let kubectl = sim.world().directory().slot(ActorRole::Kubectl);
    sim.inject(kubectl, KubectlIn::Do(Box::new(command)));
}

/// Starts a cluster, applies the objects and runs it for 40 seconds.
fn start_cluster_with(objects: Vec<Object>) -> Sim<Cluster> {
    let mut sim = build(&ClusterSpec::with_workers(3), 1).unwrap();
    sim.boot();
    sim.run_for(Span::secs(6));
    run_kubectl(&mut sim, KubectlCommand::Apply(objects));
    sim.run_for(Span::secs(40));
    sim
}

fn list<R: Resource>(sim: &Sim<Cluster>) -> Vec<R> {
    sim.world().stored(R::KIND).iter().filter_map(R::of).map(|object| R::clone(object)).collect()
}

/// The node of the database pod, if it is ready.
fn database_node(sim: &Sim<Cluster>) -> Option<Str> {
    let pods = list::<Pod>(sim).into_iter().filter(|pod| pod.metadata.name == "db-0");
    pods.filter(|pod| pod.is_ready()).map(|pod| pod.spec.node_name.clone()).next()
}

fn has_event(sim: &Sim<Cluster>, part: &str) -> bool {
    list::<Event>(sim).iter().any(|event| event.message.contains(part))
}

fn crash_node(sim: &mut Sim<Cluster>, node: &str) {
    let slots = sim.world().directory().machine(node).unwrap().slots.clone();
    slots.into_iter().for_each(|slot| sim.crash(slot));
}

#[test]
fn claim_without_a_class_gets_a_local_volume() {
    let sim = start_cluster_with(vec![make_database(None)]);
    let node = database_node(&sim).expect("the database runs");
    let claims = list::<PersistentVolumeClaim>(&sim);
    assert!(claims[0].is_bound());
    assert_eq!(claims[0].class(), "standard");
    let volumes = list::<PersistentVolume>(&sim);
    let near = |name: &str| {
        let labels = [("kubernetes.io/hostname", name)].into_iter().collect();
        volumes[0].is_near(name, &labels)
    };
    assert!(near(&node) && !near("another"));
}

#[test]
fn missing_storage_class_leaves_the_pod_pending() {
    let sim = start_cluster_with(vec![make_database(Some("gp2"))]);
    assert_eq!(database_node(&sim), None);
    assert!(has_event(&sim, "storageclass.storage.k8s.io \"gp2\" not found"));
    assert!(has_event(&sim, "pod has unbound immediate PersistentVolumeClaims"));
}

#[test]
fn volume_detaches_after_six_minutes_or_an_out_of_service_taint() {
    let disk = || {
        vec![
            make_storage_class("disk.example.com", "WaitForFirstConsumer"),
            make_database(Some("own")),
        ]
    };
    let mut sim = start_cluster_with(disk());
    let first = database_node(&sim).expect("the database runs");
    crash_node(&mut sim, &first);
    sim.run_for(Span::mins(2));
    let key = ObjectKey::new("default", "db-0");
    run_kubectl(
        &mut sim,
        KubectlCommand::Delete { kind: Kind::Pod, key, grace_period_seconds: Some(0) },
    );
    sim.run_for(Span::secs(345));
    assert_eq!(database_node(&sim), None);
    assert!(has_event(&sim, "Multi-Attach error for volume"));
    sim.run_for(Span::secs(180));
    let second = database_node(&sim).expect("the disk has come");
    assert_ne!(second, first);
    let attached = list::<VolumeAttachment>(&sim);
    assert_eq!((attached.len(), &attached[0].spec.node_name), (1, &second));

    crash_node(&mut sim, &second);
    sim.run_for(Span::mins(2));
    let taint = Taint {
        key: "node.kubernetes.io/out-of-service".into(),
        value: "nodeshutdown".into(),
        effect: TaintEffect::NoExecute,
        time_added: None,
    };
    run_kubectl(&mut sim, KubectlCommand::Taint { node: second, taint, on: true });
    sim.run_for(Span::secs(60));
    assert!(database_node(&sim).is_some(), "nobody waits for a machine that is out of service");
}

/// The restart count of a container that writes 1 GiB to a memory-backed emptyDir.
fn restart_count_with_size_limit(size_limit: Option<&str>) -> i32 {
    let cache = json!({"name": "cache", "emptyDir": {"medium": "Memory", "sizeLimit": size_limit}});
    let container = json!({"name": "web", "image": "web:1",
        "resources": {"limits": {"memory": "1Gi"}},
        "volumeMounts": [{"name": "cache", "mountPath": "/cache"}]});
    let spec = json!({"containers": [container], "volumes": [cache]});
    let metadata = json!({"name": "web", "namespace": "default"});
    let mut sim = start_cluster_with(vec![parse_object(
        Kind::Pod,
        json!({"metadata": metadata, "spec": spec}),
    )]);
    let web = |sim: &Sim<Cluster>| {
        let mut pods = list::<Pod>(sim).into_iter();
        pods.rfind(|pod| pod.metadata.name == "web").expect("the pod is there")
    };
    let runtime = sim.world().runtime_of(&web(&sim).spec.node_name).expect("it runs");
    let pod = ObjectKey::new("default", "web");
    let fault = RuntimeFault::Fill { pod, volume: Some("cache".into()), bytes: 1 << 30 };
    sim.inject(runtime, RuntimeIn::Fault(Box::new(fault)));
    sim.run_for(Span::mins(5));
    web(&sim).status.container_statuses[0].restart_count
}

#[test]
fn memory_empty_dir_causes_oom_restarts_without_a_size_limit() {
    assert!(restart_count_with_size_limit(None) >= 3);
    assert_eq!(restart_count_with_size_limit(Some("64Mi")), 0);
}
