//! Tests that the default RBAC roles are objects and govern the cluster's own components.

use std::sync::Arc;

use serde_json::{Value, json};

use super::application;
use crate::api::{Kind, Object, ObjectKey, Pod, PodPhase, Resource as _, Str, rbac};
use crate::cluster::{Cluster, ClusterSpec, Role, Snapshot, build};
use crate::kernel::{Detail, Event, Noted, Observer, OrderedSet, Sim, Span};
use crate::wire::kubectl_messages::{Command, KubectlIn};
use crate::wire::{Msg, Note};

/// Who was refused something.
#[derive(Default)]
struct Refused(OrderedSet<Str>);

impl Observer<Cluster> for Refused {
    fn before(&mut self, _event: &Event<Msg>) {}
    fn after(&mut self, _world: &Cluster, notes: &mut Vec<Noted<Note>>) {
        for noted in notes.drain(..) {
            if let Note::Denied(denial) = &noted.note {
                self.0.insert(denial.user.clone());
            }
        }
    }
}

fn begin() -> Sim<Cluster> {
    let mut sim = build(&ClusterSpec::with_workers(2), 1).expect("there are no settings");
    sim.observe(Detail::Full);
    sim.boot();
    sim.run_for(Span::secs(10));
    sim
}

/// Somebody types a command; who is refused something in the time after it.
fn types(sim: &mut Sim<Cluster>, command: Command, span: Span) -> OrderedSet<Str> {
    let kubectl = sim.world().directory().slot(Role::Kubectl);
    sim.inject(kubectl, KubectlIn::Do(Box::new(command)));
    let (until, mut refused) = (sim.now() + span, Refused::default());
    sim.run_until(until, &mut refused);
    refused.0
}

fn delete(kind: Kind, name: &'static str) -> Command {
    Command::Delete { kind, key: ObjectKey::new("", name), grace_period_seconds: None }
}

/// The pods in `default` that run.
fn running(sim: &Sim<Cluster>) -> usize {
    let pods = sim.world().stored(Kind::Pod);
    let own = pods.iter().filter_map(Pod::of).filter(|pod| pod.metadata.namespace == "default");
    own.filter(|pod| pod.status.phase == PodPhase::Running).count()
}

#[test]
fn a_cluster_begins_with_the_usual_roles() {
    for system_pods in ["true", "false"] {
        let settings = vec![("system-pods".into(), system_pods.into())];
        let spec = ClusterSpec { settings, ..ClusterSpec::with_workers(1) };
        let sim = build(&spec, 1).expect("the setting is real");
        for usual in rbac::bootstrap_objects().iter().chain(rbac::kubeadm_objects()) {
            let found = sim.world().find(usual.kind(), &usual.key());
            let found = found.unwrap_or_else(|| panic!("{} is missing", usual.key()));
            assert_eq!(found.meta().rest, usual.meta().rest);
            assert_eq!(found.meta().labels, usual.meta().labels);
            assert!(!found.meta().uid.is_unset() && found.meta().creation_timestamp.is_some());
        }
    }
}

#[test]
fn components_ask_for_nothing_that_their_roles_do_not_allow() {
    let mut sim = begin();
    // Something has changed: from now on the roles are looked at for each call.
    let unused = "system:controller:clusterrole-aggregation-controller";
    let mut refused = types(&mut sim, delete(Kind::ClusterRoleBinding, unused), Span::secs(2));
    let template = |policy: &str| {
        json!({"metadata": {"labels": {"app": "x"}}, "spec": {"restartPolicy": policy,
            "containers": [{"name": "c", "image": "web:1",
                "volumeMounts": [{"name": "data", "mountPath": "/data"}]}]}})
    };
    let claims = json!([{"metadata": {"name": "data"}, "spec": {"accessModes": ["ReadWriteOnce"],
        "resources": {"requests": {"storage": "1Gi"}}}}]);
    let mut job = template("Never");
    job["spec"]["volumes"] = json!([{"name": "data", "emptyDir": {}}]);
    let object = |kind: Kind, name: &str, spec: Value| {
        let json = json!({"metadata": {"name": name, "namespace": "default"}, "spec": spec});
        Object::from_json(kind, json).expect("an object")
    };
    let selector = json!({"matchLabels": {"app": "x"}});
    let objects = vec![
        application("a", 2),
        object(
            Kind::StatefulSet,
            "s",
            json!({"replicas": 2, "serviceName": "s", "selector": selector.clone(),
                "template": template("Always"), "volumeClaimTemplates": claims}),
        ),
        object(Kind::Job, "j", json!({"template": job.clone()})),
        object(
            Kind::CronJob,
            "c",
            json!({"schedule": "* * * * *", "jobTemplate": {"spec": {"template": job}}}),
        ),
        object(
            Kind::Service,
            "s",
            json!({"selector": {"app": "x"}, "ports": [{"port": 80}], "clusterIP": "None"}),
        ),
        object(Kind::PodDisruptionBudget, "b", json!({"minAvailable": 1, "selector": selector})),
    ];
    refused.extend(types(&mut sim, Command::Apply(objects), Span::secs(100)));
    assert!(running(&sim) >= 2, "{}", running(&sim));
    let away = ObjectKey::new("default", "s");
    let away = Command::Delete { kind: Kind::StatefulSet, key: away, grace_period_seconds: None };
    refused.extend(types(&mut sim, away, Span::secs(60)));
    assert_eq!(refused, OrderedSet::new());
}

#[test]
fn a_scheduler_without_its_binding_places_nothing_until_a_server_makes_it_again() {
    let mut sim = begin();
    types(&mut sim, delete(Kind::ClusterRoleBinding, "system:kube-scheduler"), Span::secs(2));
    let refused = types(&mut sim, Command::Apply(vec![application("a", 2)]), Span::secs(30));
    assert!(refused.contains("system:kube-scheduler"), "{refused:?}");
    assert_eq!(running(&sim), 0);
    let server = sim.world().directory().slot(Role::ApiServer(0));
    sim.crash(server);
    sim.run_for(Span::secs(2));
    sim.restart(server);
    sim.run_for(Span::mins(6));
    assert_eq!(running(&sim), 2);
}

#[test]
fn a_controller_without_its_binding_makes_no_pods_though_other_controllers_may() {
    let mut sim = begin();
    let own = "system:controller:replicaset-controller";
    types(&mut sim, delete(Kind::ClusterRoleBinding, own), Span::secs(2));
    let refused = types(&mut sim, Command::Apply(vec![application("a", 2)]), Span::secs(30));
    let account = "system:serviceaccount:kube-system:replicaset-controller";
    assert!(refused.contains(account), "{refused:?}");
    let sets = sim.world().stored(Kind::ReplicaSet);
    assert!(sets.iter().any(|own| own.meta().namespace == "default"));
    assert_eq!(running(&sim), 0);
}

#[test]
fn in_a_cluster_that_was_there_before_a_lost_binding_counts_too() {
    let old = begin();
    let kinds = [Kind::Namespace, Kind::Node, Kind::ClusterRole, Kind::ClusterRoleBinding];
    let objects = kinds.into_iter().flat_map(|kind| old.world().stored(kind)).collect();
    let snapshot = Some(Arc::new(Snapshot { objects, ..Snapshot::default() }));
    let spec = ClusterSpec { snapshot, ..ClusterSpec::with_workers(2) };
    let mut sim = build(&spec, 1).expect("there are no settings");
    sim.observe(Detail::Full);
    sim.boot();
    sim.run_for(Span::secs(10));
    let refused = types(&mut sim, Command::Apply(vec![application("a", 2)]), Span::secs(30));
    assert_eq!((refused, running(&sim)), (OrderedSet::new(), 2));
    let lost = delete(Kind::ClusterRoleBinding, "system:kube-scheduler");
    let mut refused = types(&mut sim, lost, Span::secs(2));
    refused.extend(types(&mut sim, Command::Apply(vec![application("b", 2)]), Span::secs(30)));
    assert!(refused.contains("system:kube-scheduler"), "{refused:?}");
    assert_eq!(running(&sim), 2);
}

#[test]
fn a_component_that_is_still_refused_is_told_again_when_roles_change() {
    let mut sim = begin();
    let changes = [
        ("a", delete(Kind::ClusterRoleBinding, "system:kube-scheduler")),
        ("b", delete(Kind::ClusterRole, "system:heapster")),
    ];
    for (name, change) in changes {
        let mut refused = types(&mut sim, change, Span::secs(2));
        let apply = Command::Apply(vec![application(name, 2)]);
        refused.extend(types(&mut sim, apply, Span::secs(30)));
        assert!(refused.contains("system:kube-scheduler"), "{name}: {refused:?}");
    }
}
