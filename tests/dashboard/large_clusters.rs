//! The map shows problems even in large clusters.

use prova_api::{
    Condition, ConditionStatus, Kind, Object, ObjectMeta, OwnerReference, Pod, ReplicaSet, Str,
    Time, Uid, well_known_constants,
};
use prova_dashboard::app::DisplayOptions;
use prova_kernel::SimTime;
use prova_observe::CommittedState;
use prova_wire::etcd::Value;
use prova_wire::observer_notes::AppliedRevision;

use crate::stage::{keys, open_text, screen_text};

fn put(model: &mut CommittedState, key: &str, object: Option<Object>) {
    let changes = vec![(Str::from(key), object.map(Value::Object))];
    let applied = AppliedRevision { member: 1, revision: model.revision() + 1, changes };
    let _ = model.apply(SimTime::ZERO, &applied);
}

fn pod(name: &str, created: u64) -> Pod {
    let mut pod = Pod { metadata: ObjectMeta::named("default", name), ..Pod::default() };
    pod.metadata.creation_timestamp = Some(Time(SimTime::from_secs(created)));
    pod
}

#[test]
fn backlog_lists_unschedulable_then_oldest_pods_first() {
    let mut model = CommittedState::new(true);
    for number in 0..2_000 {
        let name = format!("pod-{number:04}");
        put(&mut model, &name, Some(pod(&name, 5_000 - number).into()));
    }
    let first =
        |model: &CommittedState| model.backlog().waiting().next().expect("a pod").name.to_string();
    assert_eq!(first(&model), "pod-1999");
    let mut refused = pod("pod-1000", 4_000);
    let condition = Condition {
        kind: well_known_constants::POD_SCHEDULED,
        status: ConditionStatus::False,
        last_transition_time: None,
        last_heartbeat_time: None,
        reason: Str::default(),
        message: Str::default(),
    };
    refused.status.conditions.set(condition, Time(SimTime::ZERO));
    put(&mut model, "pod-1000", Some(refused.clone().into()));
    assert_eq!(first(&model), "pod-1000");
    refused.spec.node_name = "n1".into();
    put(&mut model, "pod-1000", Some(refused.into()));
    put(&mut model, "pod-1999", None);
    assert_eq!(first(&model), "pod-1998");
    assert_eq!(model.backlog().waiting().count(), 1_998);
}

#[test]
fn backlog_tracks_rollouts_and_unowned_replica_sets() {
    let set = |name: &str, owner: Option<&str>, replicas: i32| -> Option<Object> {
        let mut set =
            ReplicaSet { metadata: ObjectMeta::named("default", name), ..ReplicaSet::default() };
        set.spec.replicas = replicas;
        let reference = |name: &str| OwnerReference {
            kind: Kind::Deployment,
            name: name.into(),
            uid: Uid::new(1),
            controller: true,
            block_owner_deletion: true,
        };
        set.metadata.owner_references = owner.map(reference).into_iter().collect();
        Some(set.into())
    };
    let mut model = CommittedState::new(true);
    for number in 0..2_500 {
        let name = format!("app-{number:04}");
        put(&mut model, &name, set(&name, Some(&name), 1));
    }
    let rolling = |model: &CommittedState| -> Vec<String> {
        model.backlog().rolling().map(|(owner, _)| owner.name.to_string()).collect()
    };
    assert!(rolling(&model).is_empty());
    put(&mut model, "new", set("new", Some("app-2499"), 1));
    put(&mut model, "bare", set("bare", None, 3));
    assert_eq!(rolling(&model), ["app-2499"]);
    assert_eq!(model.backlog().bare_sets().count(), 1);
    put(&mut model, "app-2499", set("app-2499", Some("app-2499"), 0));
    put(&mut model, "bare", None);
    assert!(rolling(&model).is_empty());
    assert_eq!(model.backlog().bare_sets().count(), 0);
}

/// Too many nodes to draw a card for each.
const MANY: &str = r#"(
    title: "Kalabalık",
    until: "2m",
    cluster: (
        nodes: [(name: "n", count: 61)],
        addons: [],
        images: {"shop/frontend": (size: "60Mi", start: "1s", ready: "2s")},
    ),
    apply: ["scenarios/manifests/shop/frontend.yaml"],
    steps: [(at: "30s", do: container_crash(of: "deployment/frontend", times: 9))],
)"#;

#[test]
fn large_cluster_summary_reports_unready_pods() {
    let mut app = open_text(MANY, DisplayOptions::default());
    keys(&mut app, "g 25s enter");
    assert!(screen_text(&mut app).contains("Görünen bir sorun yok"));
    keys(&mut app, "g 55s enter");
    let text = screen_text(&mut app);
    assert!(
        text.contains("frontend podu hazır değil") && text.contains("1 koduyla çıktı"),
        "{text}"
    );
}
