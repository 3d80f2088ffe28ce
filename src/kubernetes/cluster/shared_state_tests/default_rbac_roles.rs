//! Tests that the default RBAC roles are stored as API objects and are enforced for the cluster's own
//! components.

use std::sync::Arc;

use serde_json::{Value, json};

use super::make_deployment;
use crate::api::{Kind, Object, ObjectKey, Pod, PodPhase, Resource as _, Str, rbac};
use crate::kernel::{Event, NoteDetailLevel, NoteRecord, Observer, OrderedSet, Sim, Span};
use crate::wire::kubectl_messages::{KubectlCommand, KubectlIn};
use crate::wire::{Msg, Note};
use crate::{ActorRole, Cluster, ClusterSpec, InitialSnapshot, build};

#[derive(Default)]
struct DeniedUsers(OrderedSet<Str>);

impl Observer<Cluster> for DeniedUsers {
    fn before(&mut self, _event: &Event<Msg>) {}
    fn after(&mut self, _world: &Cluster, notes: &mut Vec<NoteRecord<Note>>) {
        for entry in notes.drain(..) {
            if let Note::Denied(denial) = &entry.note {
                self.0.insert(denial.user.clone());
            }
        }
    }
}

fn boot_cluster() -> Sim<Cluster> {
    let mut sim = build(&ClusterSpec::with_workers(2), 1).expect("there are no settings");
    sim.observe(NoteDetailLevel::Full);
    sim.boot();
    sim.run_for(Span::secs(10));
    sim
}

/// Runs a kubectl command and returns the users that are denied within `span`.
fn run_command(sim: &mut Sim<Cluster>, command: KubectlCommand, span: Span) -> OrderedSet<Str> {
    let kubectl = sim.world().directory().slot(ActorRole::Kubectl);
    sim.inject(kubectl, KubectlIn::Do(Box::new(command)));
    let (until, mut denied) = (sim.now() + span, DeniedUsers::default());
    sim.run_until(until, &mut denied);
    denied.0
}

fn delete_command(kind: Kind, name: &'static str) -> KubectlCommand {
    KubectlCommand::Delete { kind, key: ObjectKey::new("", name), grace_period_seconds: None }
}

/// Counts the running pods in `default`.
fn count_running_pods(sim: &Sim<Cluster>) -> usize {
    let pods = sim.world().stored(Kind::Pod);
    let in_default =
        pods.iter().filter_map(Pod::of).filter(|pod| pod.metadata.namespace == "default");
    in_default.filter(|pod| pod.status.phase == PodPhase::Running).count()
}

#[test]
fn new_cluster_has_the_bootstrap_roles() {
    for system_pods in ["true", "false"] {
        let settings = vec![("system-pods".into(), system_pods.into())];
        let spec = ClusterSpec { settings, ..ClusterSpec::with_workers(1) };
        let sim = build(&spec, 1).expect("the setting is real");
        for expected in rbac::bootstrap_objects().iter().chain(rbac::kubeadm_objects()) {
            let found = sim.world().find(expected.kind(), &expected.key());
            let found = found.unwrap_or_else(|| panic!("{} is missing", expected.key()));
            assert_eq!(found.meta().rest, expected.meta().rest);
            assert_eq!(found.meta().labels, expected.meta().labels);
            assert!(!found.meta().uid.is_unset() && found.meta().creation_timestamp.is_some());
        }
    }
}

#[test]
fn bootstrap_roles_allow_all_component_requests() {
    let mut sim = boot_cluster();
    // Delete an unused binding, so that RBAC is evaluated for every later request.
    let unused = "system:controller:clusterrole-aggregation-controller";
    let mut denied =
        run_command(&mut sim, delete_command(Kind::ClusterRoleBinding, unused), Span::secs(2));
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
        make_deployment("a", 2),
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
    denied.extend(run_command(&mut sim, KubectlCommand::Apply(objects), Span::secs(100)));
    assert!(count_running_pods(&sim) >= 2, "{}", count_running_pods(&sim));
    let key = ObjectKey::new("default", "s");
    let command =
        KubectlCommand::Delete { kind: Kind::StatefulSet, key, grace_period_seconds: None };
    denied.extend(run_command(&mut sim, command, Span::secs(60)));
    assert_eq!(denied, OrderedSet::new());
}

#[test]
fn scheduler_is_denied_until_a_restart_restores_its_binding() {
    let mut sim = boot_cluster();
    run_command(
        &mut sim,
        delete_command(Kind::ClusterRoleBinding, "system:kube-scheduler"),
        Span::secs(2),
    );
    let denied =
        run_command(&mut sim, KubectlCommand::Apply(vec![make_deployment("a", 2)]), Span::secs(30));
    assert!(denied.contains("system:kube-scheduler"), "{denied:?}");
    assert_eq!(count_running_pods(&sim), 0);
    let server = sim.world().directory().slot(ActorRole::ApiServer(0));
    sim.crash(server);
    sim.run_for(Span::secs(2));
    sim.restart(server);
    sim.run_for(Span::mins(6));
    assert_eq!(count_running_pods(&sim), 2);
}

#[test]
fn deleting_a_controller_binding_blocks_only_that_controller() {
    let mut sim = boot_cluster();
    let binding = "system:controller:replicaset-controller";
    run_command(&mut sim, delete_command(Kind::ClusterRoleBinding, binding), Span::secs(2));
    let denied =
        run_command(&mut sim, KubectlCommand::Apply(vec![make_deployment("a", 2)]), Span::secs(30));
    let account = "system:serviceaccount:kube-system:replicaset-controller";
    assert!(denied.contains(account), "{denied:?}");
    let sets = sim.world().stored(Kind::ReplicaSet);
    assert!(sets.iter().any(|set| set.meta().namespace == "default"));
    assert_eq!(count_running_pods(&sim), 0);
}

#[test]
fn deleting_role_binding_denies_scheduler_in_cluster_loaded_from_snapshot() {
    let old = boot_cluster();
    let kinds = [Kind::Namespace, Kind::Node, Kind::ClusterRole, Kind::ClusterRoleBinding];
    let objects = kinds.into_iter().flat_map(|kind| old.world().stored(kind)).collect();
    let snapshot = Some(Arc::new(InitialSnapshot { objects, ..InitialSnapshot::default() }));
    let spec = ClusterSpec { snapshot, ..ClusterSpec::with_workers(2) };
    let mut sim = build(&spec, 1).expect("there are no settings");
    sim.observe(NoteDetailLevel::Full);
    sim.boot();
    sim.run_for(Span::secs(10));
    let denied =
        run_command(&mut sim, KubectlCommand::Apply(vec![make_deployment("a", 2)]), Span::secs(30));
    assert_eq!((denied, count_running_pods(&sim)), (OrderedSet::new(), 2));
    let command = delete_command(Kind::ClusterRoleBinding, "system:kube-scheduler");
    let mut denied = run_command(&mut sim, command, Span::secs(2));
    denied.extend(run_command(
        &mut sim,
        KubectlCommand::Apply(vec![make_deployment("b", 2)]),
        Span::secs(30),
    ));
    assert!(denied.contains("system:kube-scheduler"), "{denied:?}");
    assert_eq!(count_running_pods(&sim), 2);
}

#[test]
fn rbac_denial_is_reported_again_after_roles_change() {
    let mut sim = boot_cluster();
    let changes = [
        ("a", delete_command(Kind::ClusterRoleBinding, "system:kube-scheduler")),
        ("b", delete_command(Kind::ClusterRole, "system:heapster")),
    ];
    for (name, change) in changes {
        let mut denied = run_command(&mut sim, change, Span::secs(2));
        let apply = KubectlCommand::Apply(vec![make_deployment(name, 2)]);
        denied.extend(run_command(&mut sim, apply, Span::secs(30)));
        assert!(denied.contains("system:kube-scheduler"), "{name}: {denied:?}");
    }
}
