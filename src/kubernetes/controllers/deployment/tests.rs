//! Tests of complete rollouts, together with the ReplicaSet controller.

use proptest::prelude::*;

use crate::api::deployment::{RollingUpdate, StrategyType};
use crate::api::well_known_constants::{AVAILABLE, PROGRESSING};
use crate::api::{ConditionStatus, Deployment, IntOrString, Kind, Pod, ReplicaSet, Resource, Str};
use crate::kernel::Span;

use super::super::replicaset::ReplicaSetController;
use super::super::replicaset::deletion_order::is_active;
use super::super::test_harness::{
    Harness, default_namespace_key, mark_pod_ready, set_image, simulate_kubelet, web_deployment,
};
use super::super::work_queue_runner::Runner;
use super::replica_counts::{max_replicas, max_unavailable, min_available};
use super::revision_history::{ANNOTATION_REVISION_HISTORY, parse_revision_annotation};
use super::*;

fn new_harness() -> Harness {
    Harness::new(&[Runner::<DeploymentController>::ENTRY, Runner::<ReplicaSetController>::ENTRY])
}

fn get_deployment(harness: &Harness) -> Arc<Deployment> {
    harness.get::<Deployment>(&default_namespace_key("web")).unwrap()
}

/// Alternates between controllers and kubelets until both are idle.
fn run_until_converged(harness: &mut Harness) {
    for _ in 0..1_000 {
        harness.run_until_idle();
        if !simulate_kubelet(harness) {
            return;
        }
    }
    panic!("the cluster does not converge");
}

/// A harness in which `web` runs `replicas` pods of image `a`.
fn harness_with_running_deployment(replicas: i32) -> Harness {
    let mut harness = new_harness();
    harness.create(web_deployment(replicas, "a"));
    run_until_converged(&mut harness);
    harness
}

fn update_deployment(harness: &mut Harness, change: impl FnOnce(&mut Deployment)) {
    harness.modify::<Deployment>(&default_namespace_key("web"), |deployment| {
        change(deployment);
        deployment.metadata.generation += 1;
    });
}

fn condition_reason(harness: &Harness, condition: &str) -> (ConditionStatus, Str) {
    let existing = get_deployment(harness).status.conditions.get(condition).cloned().unwrap();
    (existing.status, existing.reason)
}

/// The active ReplicaSets as `(image, size)`.
fn active_replica_set_sizes(harness: &Harness) -> Vec<(Str, i32)> {
    let image = |rs: &ReplicaSet| rs.spec.template.spec.containers[0].image.clone();
    let sets = harness.list_objects::<ReplicaSet>();
    let active = sets.iter().filter(|rs| rs.spec.replicas > 0);
    active.map(|rs| (image(rs), rs.spec.replicas)).collect()
}

#[test]
fn new_deployment_creates_a_replica_set_and_pods() {
    let mut harness = new_harness();
    harness.create(web_deployment(3, "a"));
    harness.run_until_idle();
    let name = harness.list_objects::<ReplicaSet>()[0].metadata.name.clone();
    let events = harness.event_messages();
    let first = format!("ScalingReplicaSet: Scaled up replica set {name} from 0 to 3");
    assert_eq!(events[0], first);
    assert!(
        events[1].starts_with(&format!("SuccessfulCreate: Created pod: {name}-")),
        "{events:?}"
    );
    assert_eq!(events.len(), 4);
    let status = get_deployment(&harness).status.clone();
    assert_eq!(
        (status.observed_generation, status.replicas, status.unavailable_replicas),
        (1, 3, 3)
    );
    let minimum = (ConditionStatus::False, status::reason::MINIMUM_UNAVAILABLE);
    assert_eq!(condition_reason(&harness, &AVAILABLE), minimum);
    assert_eq!(parse_revision_annotation(&get_deployment(&harness).metadata.annotations), 1);

    run_until_converged(&mut harness);
    let available = (ConditionStatus::True, status::reason::MINIMUM_AVAILABLE);
    assert_eq!(condition_reason(&harness, &AVAILABLE), available);
    let complete = (ConditionStatus::True, status::reason::NEW_REPLICA_SET_AVAILABLE);
    assert_eq!(condition_reason(&harness, &PROGRESSING), complete);
    let message = format!("ReplicaSet \"{name}\" has successfully progressed.");
    let status = get_deployment(&harness).status.clone();
    assert_eq!(status.conditions.get(&PROGRESSING).unwrap().message, message);
}

#[test]
fn converged_deployment_causes_no_extra_writes() {
    let mut harness = harness_with_running_deployment(3);
    harness.take_writes();
    update_deployment(&mut harness, |deployment| {
        deployment.metadata.labels = deployment.metadata.labels.with("team", "shop");
    });
    harness.run_until_idle();
    // Only `observedGeneration` changed.
    assert_eq!(harness.take_writes(), ["update Deployment"]);
    harness.advance_clock(Span::hours(2));
    assert_eq!(harness.take_writes(), [""; 0]);
}

#[test]
fn rollback_reuses_the_old_replica_set_with_a_new_revision() {
    let mut harness = harness_with_running_deployment(2);
    update_deployment(&mut harness, |deployment| set_image(deployment, "b"));
    run_until_converged(&mut harness);
    assert_eq!(active_replica_set_sizes(&harness), [("b".into(), 2)]);
    update_deployment(&mut harness, |deployment| set_image(deployment, "a"));
    run_until_converged(&mut harness);
    assert_eq!(active_replica_set_sizes(&harness), [("a".into(), 2)]);
    assert_eq!(harness.list_objects::<ReplicaSet>().len(), 2);
    let sets = harness.list_objects::<ReplicaSet>();
    let active = sets.iter().find(|rs| rs.spec.replicas > 0).unwrap();
    assert_eq!(parse_revision_annotation(&active.metadata.annotations), 3);
    assert_eq!(active.metadata.annotations.get(&ANNOTATION_REVISION_HISTORY).unwrap(), "1");
    assert_eq!(parse_revision_annotation(&get_deployment(&harness).metadata.annotations), 3);
}

#[test]
fn replica_sets_beyond_the_history_limit_are_deleted() {
    let mut harness = harness_with_running_deployment(1);
    update_deployment(&mut harness, |deployment| deployment.spec.revision_history_limit = 2);
    for image in ["b", "c", "d", "e"] {
        update_deployment(&mut harness, |deployment| set_image(deployment, image));
        run_until_converged(&mut harness);
    }
    let revisions: Vec<i64> = harness
        .list_objects::<ReplicaSet>()
        .iter()
        .map(|rs| parse_revision_annotation(&rs.metadata.annotations))
        .collect();
    assert_eq!(revisions.len(), 3);
    assert!(revisions.iter().all(|revision| *revision >= 3), "{revisions:?}");
}

#[test]
fn paused_deployment_scales_but_does_not_start_a_rollout() {
    let mut harness = harness_with_running_deployment(4);
    update_deployment(&mut harness, |deployment| deployment.spec.paused = true);
    update_deployment(&mut harness, |deployment| set_image(deployment, "b"));
    update_deployment(&mut harness, |deployment| deployment.spec.replicas = 6);
    run_until_converged(&mut harness);
    assert_eq!(active_replica_set_sizes(&harness), [("a".into(), 6)]);
    assert_eq!(condition_reason(&harness, &PROGRESSING).1, status::reason::PAUSED);
    update_deployment(&mut harness, |deployment| deployment.spec.paused = false);
    run_until_converged(&mut harness);
    assert_eq!(active_replica_set_sizes(&harness), [("b".into(), 6)]);
}

#[test]
fn paused_rollout_scales_proportionally_and_suspends_the_deadline() {
    let mut harness = harness_with_running_deployment(10);
    update_deployment(&mut harness, |deployment| set_image(deployment, "broken"));
    harness.run_until_idle();
    let sorted = |harness: &Harness| {
        let mut active_sizes = active_replica_set_sizes(harness);
        active_sizes.sort();
        active_sizes
    };
    assert_eq!(sorted(&harness), [("a".into(), 8), ("broken".into(), 5)]);
    update_deployment(&mut harness, |deployment| deployment.spec.paused = true);
    update_deployment(&mut harness, |deployment| deployment.spec.replicas = 20);
    harness.run_until_idle();
    assert_eq!(sorted(&harness), [("a".into(), 15), ("broken".into(), 10)]);
    harness.advance_clock(Span::hours(1));
    let paused = (ConditionStatus::Unknown, status::reason::PAUSED);
    assert_eq!(condition_reason(&harness, &PROGRESSING), paused);
    update_deployment(&mut harness, |deployment| deployment.spec.paused = false);
    harness.advance_clock(Span::secs(590));
    assert_ne!(condition_reason(&harness, &PROGRESSING).1, status::reason::TIMED_OUT);
    harness.advance_clock(Span::secs(20));
    assert_eq!(condition_reason(&harness, &PROGRESSING).1, status::reason::TIMED_OUT);
}

#[test]
fn stalled_rollout_exceeds_the_progress_deadline() {
    let mut harness = harness_with_running_deployment(2);
    update_deployment(&mut harness, |deployment| set_image(deployment, "broken"));
    harness.advance_clock(Span::secs(590));
    assert_eq!(condition_reason(&harness, &PROGRESSING).1, status::reason::REPLICA_SET_UPDATED);
    harness.advance_clock(Span::secs(20));
    let late = (ConditionStatus::False, status::reason::TIMED_OUT);
    assert_eq!(condition_reason(&harness, &PROGRESSING), late);
    harness.take_writes();
    harness.advance_clock(Span::hours(1));
    assert_eq!(harness.take_writes(), [""; 0]);
    // The rollout is not abandoned: it continues once the pods become ready.
    run_until_converged(&mut harness);
    assert_eq!(
        condition_reason(&harness, &PROGRESSING).1,
        status::reason::NEW_REPLICA_SET_AVAILABLE
    );
}

#[test]
fn recreate_strategy_waits_until_all_old_pods_are_deleted() {
    let mut harness = new_harness();
    let mut recreate = web_deployment(2, "a");
    recreate.spec.strategy.kind = StrategyType::Recreate;
    harness.create(recreate);
    run_until_converged(&mut harness);
    update_deployment(&mut harness, |deployment| set_image(deployment, "b"));
    harness.run_until_idle();
    // The old pods are still terminating.
    assert_eq!(active_replica_set_sizes(&harness), []);
    assert_eq!(harness.list_objects::<Pod>().len(), 2);
    run_until_converged(&mut harness);
    assert_eq!(active_replica_set_sizes(&harness), [("b".into(), 2)]);
}

#[test]
fn hash_collision_increments_the_collision_count() {
    let mut harness = new_harness();
    let colliding = {
        let mut other = super::super::test_harness::replica_set("x", 0);
        let hash = template_hash::compute_hash(&web_deployment(1, "a").spec.template, None);
        other.metadata.name = format!("web-{hash}").into();
        other
    };
    harness.create(colliding);
    harness.create(web_deployment(1, "a"));
    harness.advance_clock(Span::secs(1));
    assert_eq!(get_deployment(&harness).status.collision_count, Some(1));
    assert_eq!(active_replica_set_sizes(&harness), [("a".into(), 1)]);
}

#[test]
fn failing_deployment_is_dropped_from_the_queue_after_fifteen_retries() {
    let mut harness = new_harness();
    harness.store.failing.push(("create", Kind::ReplicaSet, 1_000));
    harness.create(web_deployment(1, "a"));
    harness.advance_clock(Span::hours(1));
    let creations =
        harness.take_writes().iter().filter(|write| *write == "create ReplicaSet").count();
    // Expect the initial attempt, one attempt triggered by the status update, and fifteen retries.
    assert!((16..=17).contains(&creations), "{creations}");
    assert!(
        harness.event_messages()[0]
            .starts_with("ReplicaSetCreateError: Failed to create new replica set")
    );
}

#[test]
fn an_orphaned_replica_set_is_adopted() {
    let mut harness = harness_with_running_deployment(2);
    let name = harness.list_objects::<ReplicaSet>()[0].key();
    harness.modify::<ReplicaSet>(&name, |rs| rs.metadata.owner_references.clear());
    harness.run_until_idle();
    let rs = harness.get::<ReplicaSet>(&name).unwrap();
    let owner = rs.metadata.controller().unwrap();
    assert_eq!(owner.uid, get_deployment(&harness).metadata.uid);
}

/// Asserts that the rollout respects `maxSurge` and `maxUnavailable`. Assumes that pods never fail.
fn assert_within_bounds(harness: &Harness) {
    let deployment = get_deployment(harness);
    let sets = harness.list_objects::<ReplicaSet>();
    let desired: i32 = sets.iter().map(|rs| rs.spec.replicas).sum();
    assert!(desired <= max_replicas(&deployment), "{desired} pods are too many");
    let pods = harness.list_objects::<Pod>();
    let available = pods.iter().filter(|pod| is_active(pod) && pod.is_ready()).count();
    let min = min_available(&deployment);
    assert!(i32::try_from(available).unwrap() >= min, "{available} < {min} available");
}

proptest! {
    #![proptest_config(ProptestConfig { cases: 48, ..ProptestConfig::default() })]

    /// Pods become ready one at a time in any order, and watches may lag. The bounds must always hold, and
    /// the rollout must complete.
    #[test]
    fn rolling_update_stays_within_bounds_and_completes(
        replicas in 1..12i32,
        bounds in (0..5i32, 0..5i32),
        choices in proptest::collection::vec(any::<u16>(), 1..64),
    ) {
        let mut harness = new_harness();
        let mut first = web_deployment(replicas, "a");
        let (surge, unavailable) = (IntOrString::Int(bounds.0), IntOrString::Int(bounds.1));
        first.spec.strategy.rolling_update =
            Some(RollingUpdate { max_surge: surge, max_unavailable: unavailable });
        harness.create(first);
        run_until_converged(&mut harness);
        update_deployment(&mut harness, |deployment| set_image(deployment, "b"));
        let mut turns = choices.iter().cycle();
        for turn in 0..2_000 {
            let choice = usize::from(*turns.next().unwrap());
            harness.watching = turn >= 1_000 || !choice.is_multiple_of(5);
            harness.run_until_idle_with(&mut assert_within_bounds);
            let pods = harness.list_objects::<Pod>();
            let idle: Vec<_> =
                pods.iter().filter(|pod| pod.metadata.is_terminating() || !pod.is_ready()).collect();
            match idle.get(choice % idle.len().max(1)) {
                Some(pod) if pod.metadata.is_terminating() => harness.remove(Kind::Pod, &pod.key()),
                Some(pod) => mark_pod_ready(&mut harness, &pod.key()),
                None if harness.watching && turn > 1_000 => break,
                None => {}
            }
        }
        run_until_converged(&mut harness);
        prop_assert_eq!(active_replica_set_sizes(&harness), [(Str::from("b"), replicas)]);
        let deployment = get_deployment(&harness);
        prop_assert!(status::is_complete(&deployment, &deployment.status));
        prop_assert!(max_unavailable(&deployment) <= replicas);
        harness.take_writes();
        harness.advance_clock(Span::hours(1));
        prop_assert_eq!(harness.take_writes(), Vec::<String>::new());
    }

    #[test]
    fn any_sequence_of_changes_converges_to_the_desired_state(
        actions in proptest::collection::vec((0..6u8, 0..9i32, 0..4u8), 1..20),
    ) {
        let mut harness = harness_with_running_deployment(3);
        for (action, number, turns) in actions {
            match action {
                0 => update_deployment(&mut harness, |deployment| deployment.spec.replicas = number),
                1 => update_deployment(&mut harness, |deployment| {
                    set_image(deployment, ["a", "b", "c"][usize::try_from(number % 3).unwrap()]);
                }),
                2 => update_deployment(&mut harness, |deployment| deployment.spec.paused = number % 2 == 0),
                3 => harness.store.failing.push(("create", Kind::Pod, 3)),
                4 => {
                    let pods = harness.list_objects::<Pod>();
                    if let Some(pod) = pods.first() {
                        harness.remove(Kind::Pod, &pod.key());
                    }
                }
                _ => harness.advance_clock(Span::secs(30)),
            }
            for _ in 0..turns {
                harness.run_until_idle();
                simulate_kubelet(&mut harness);
            }
        }
        update_deployment(&mut harness, |deployment| deployment.spec.paused = false);
        harness.store.failing.clear();
        harness.advance_clock(Span::hours(1));
        run_until_converged(&mut harness);
        harness.advance_clock(Span::hours(1));
        let deployment = get_deployment(&harness);
        let replicas = deployment.spec.replicas;
        let image = deployment.spec.template.spec.containers[0].image.clone();
        let desired = if replicas > 0 { vec![(image, replicas)] } else { Vec::new() };
        prop_assert_eq!(active_replica_set_sizes(&harness), desired);
        prop_assert_eq!(i32::try_from(harness.list_objects::<Pod>().len()).unwrap(), replicas);
    }
}
