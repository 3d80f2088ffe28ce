//! Tests PodDisruptionBudgets that select pods managed by the actual workload controllers.

use crate::api::{LabelSelector, ObjectMeta, ReplicaSet};
use crate::deployment::DeploymentController;
use crate::kernel::Span;
use crate::replicaset::ReplicaSetController;
use crate::test_harness::{Harness, default_namespace_key, simulate_kubelet, web_deployment};
use crate::work_queue_runner::Runner;

use super::*;

/// Returns the expected pods, desired healthy pods and allowed disruptions of a budget that selects a ready
/// Deployment.
fn budget_counts(replicas: i32, spec: serde_json::Value) -> (i32, i32, i32) {
    let mut harness = harness_with_budget(replicas, spec);
    harness.run_until_idle();
    let status = harness
        .get::<PodDisruptionBudget>(&default_namespace_key("web"))
        .expect("a budget")
        .status
        .clone();
    (status.expected_pods, status.desired_healthy, status.disruptions_allowed)
}

fn harness_with_budget(replicas: i32, spec: serde_json::Value) -> Harness {
    let mut harness = Harness::new(&[
        Runner::<DeploymentController>::ENTRY,
        Runner::<ReplicaSetController<ReplicaSet>>::ENTRY,
        Runner::<DisruptionController>::ENTRY,
    ]);
    harness.create(web_deployment(replicas, "web:1"));
    let mut budget = PodDisruptionBudget {
        metadata: ObjectMeta::named("default", "web"),
        spec: serde_json::from_value(spec).expect("a spec"),
        ..PodDisruptionBudget::default()
    };
    budget.spec.selector = Some(LabelSelector::of([("app", "web")].into_iter().collect()));
    harness.create(budget);
    harness.run_until_idle();
    while simulate_kubelet(&mut harness) {
        harness.run_until_idle();
    }
    harness
}

#[test]
fn percentages_use_the_owner_replica_count_and_round_up() {
    use serde_json::json;
    assert_eq!(budget_counts(7, json!({"minAvailable": "50%"})), (7, 4, 3));
    assert_eq!(budget_counts(7, json!({"maxUnavailable": "30%"})), (7, 4, 3));
    assert_eq!(budget_counts(3, json!({"maxUnavailable": 1})), (3, 2, 1));
    assert_eq!(budget_counts(1, json!({"minAvailable": 1})), (1, 1, 0));
    assert_eq!(budget_counts(2, json!({"maxUnavailable": 5})), (2, 0, 2));
    assert_eq!(budget_counts(0, json!({"minAvailable": 0})), (0, 0, 0));
}

#[test]
fn disrupted_pod_entry_expires_after_two_minutes() {
    let mut harness = harness_with_budget(3, serde_json::json!({"maxUnavailable": 1}));
    let pod = harness.list_objects::<Pod>()[0].metadata.name.clone();
    let now = crate::api::Time(harness.now);
    harness.modify::<PodDisruptionBudget>(&default_namespace_key("web"), |budget| {
        budget.status.disruptions_allowed = 0;
        budget.status.disrupted_pods.insert(pod, now);
    });
    harness.run_until_idle();
    let allowed = |harness: &Harness| {
        harness
            .get::<PodDisruptionBudget>(&default_namespace_key("web"))
            .expect("it")
            .status
            .disruptions_allowed
    };
    assert_eq!(allowed(&harness), 0);
    harness.advance_clock(Span::mins(3));
    harness.run_until_idle();
    assert_eq!(allowed(&harness), 1);
}
