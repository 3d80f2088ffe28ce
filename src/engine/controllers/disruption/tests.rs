//! Tests of PodDisruptionBudgets over the pods of real controllers.

use crate::api::{LabelSelector, ObjectMeta, ReplicaSet};
use crate::controllers::deployment::DeploymentController;
use crate::controllers::replicaset::ReplicaSetController;
use crate::controllers::test_harness::{Rig, key, play_kubelet, web};
use crate::controllers::work_queue_runner::Runner;
use crate::kernel::Span;

use super::*;

/// The status of a budget over a ready Deployment of so many replicas.
fn counted(replicas: i32, spec: serde_json::Value) -> (i32, i32, i32) {
    let mut rig = rig_of(replicas, spec);
    rig.settle();
    let status = rig.get::<PodDisruptionBudget>(&key("web")).expect("a budget").status.clone();
    (status.expected_pods, status.desired_healthy, status.disruptions_allowed)
}

fn rig_of(replicas: i32, spec: serde_json::Value) -> Rig {
    let mut rig = Rig::new(&[
        Runner::<DeploymentController>::ENTRY,
        Runner::<ReplicaSetController<ReplicaSet>>::ENTRY,
        Runner::<DisruptionController>::ENTRY,
    ]);
    rig.create(web(replicas, "web:1"));
    let mut budget = PodDisruptionBudget {
        metadata: ObjectMeta::named("default", "web"),
        spec: serde_json::from_value(spec).expect("a spec"),
        ..PodDisruptionBudget::default()
    };
    budget.spec.selector = Some(LabelSelector::of([("app", "web")].into_iter().collect()));
    rig.create(budget);
    rig.settle();
    while play_kubelet(&mut rig) {
        rig.settle();
    }
    rig
}

#[test]
fn shares_are_of_the_owners_replicas_and_round_up() {
    use serde_json::json;
    assert_eq!(counted(7, json!({"minAvailable": "50%"})), (7, 4, 3));
    assert_eq!(counted(7, json!({"maxUnavailable": "30%"})), (7, 4, 3));
    assert_eq!(counted(3, json!({"maxUnavailable": 1})), (3, 2, 1));
    assert_eq!(counted(1, json!({"minAvailable": 1})), (1, 1, 0));
    assert_eq!(counted(2, json!({"maxUnavailable": 5})), (2, 0, 2));
    assert_eq!(counted(0, json!({"minAvailable": 0})), (0, 0, 0));
}

#[test]
fn a_pod_that_may_go_counts_as_gone_for_two_minutes() {
    let mut rig = rig_of(3, serde_json::json!({"maxUnavailable": 1}));
    let pod = rig.all::<Pod>()[0].metadata.name.clone();
    let now = crate::api::Time(rig.now);
    rig.change::<PodDisruptionBudget>(&key("web"), |budget| {
        budget.status.disruptions_allowed = 0;
        budget.status.disrupted_pods.insert(pod, now);
    });
    rig.settle();
    let allowed = |rig: &Rig| {
        rig.get::<PodDisruptionBudget>(&key("web")).expect("it").status.disruptions_allowed
    };
    assert_eq!(allowed(&rig), 0);
    rig.pass(Span::mins(3));
    rig.settle();
    assert_eq!(allowed(&rig), 1);
}
