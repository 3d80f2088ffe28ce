//! Tests of one StatefulSet and its pods.

use std::sync::Arc;

use serde_json::json;

use crate::api::stateful_set::{
    ClaimRetention, PodManagementPolicy, RollingUpdateStatefulSet, UpdateStrategyType,
};
use crate::api::{ControllerRevision, IntOrString, Resource, Str};
use crate::kernel::Span;

use super::super::test_harness::{
    Harness, default_namespace_key, mark_pod_ready, set_image, simulate_kubelet,
};
use super::plan_pod_changes::StatefulSetSnapshot;
use super::pod_identity::{LABEL_POD_INDEX, TemplateRevision, pod_revision_label};
use super::*;

fn stateful_set(replicas: i32) -> StatefulSet {
    let mut set = StatefulSet::default();
    set.metadata.name = "db".into();
    set.metadata.namespace = "default".into();
    set.spec.replicas = replicas;
    set.spec.service_name = "db".into();
    set.spec.selector.match_labels = [("app", "db")].into_iter().collect();
    set.spec.template.metadata.labels = [("app", "db")].into_iter().collect();
    set.spec.update_strategy.rolling_update = Some(RollingUpdateStatefulSet::default());
    set_image(&mut set, "v1");
    set
}

fn harness_with_stateful_set(set: StatefulSet) -> Harness {
    let mut harness = Harness::with_controller::<StatefulSetController>();
    harness.create(set);
    harness.run_until_idle();
    harness
}

fn pod_names(harness: &Harness) -> Vec<Str> {
    harness.list_objects::<Pod>().iter().map(|pod| pod.metadata.name.clone()).collect()
}

/// The pods' images in order. `!` marks a terminating pod.
fn format_pod_images(harness: &Harness) -> String {
    let describe = |pod: &Arc<Pod>| {
        let mark = if pod.metadata.is_terminating() { "!" } else { "" };
        format!("{}{mark}", pod.spec.containers[0].image)
    };
    harness.list_objects::<Pod>().iter().map(describe).collect::<Vec<_>>().join(" ")
}

/// Runs the kubelets and the controller until nothing changes. Pods with the `broken` image never become
/// ready.
fn run_until_converged(harness: &mut Harness, broken: &str) {
    for _ in 0..200 {
        harness.run_until_idle();
        let mut acted = false;
        for pod in harness.list_objects::<Pod>() {
            if pod.metadata.is_terminating() {
                harness.remove(Kind::Pod, &pod.key());
                acted = true;
            } else if !pod.is_ready() && pod.spec.containers[0].image != *broken {
                mark_pod_ready(harness, &pod.key());
                acted = true;
            }
        }
        if !acted {
            return;
        }
    }
    panic!("it never ends");
}

fn update_stateful_set(harness: &mut Harness, change: impl FnOnce(&mut StatefulSet)) {
    harness.modify::<StatefulSet>(&default_namespace_key("db"), |set| {
        change(set);
        set.metadata.generation += 1;
    });
}

#[test]
fn ordered_pod_is_created_after_its_predecessor_is_ready() {
    let mut harness = harness_with_stateful_set(stateful_set(3));
    assert_eq!(pod_names(&harness), ["db-0"]);
    let first = harness.get::<Pod>(&default_namespace_key("db-0")).unwrap();
    assert_eq!(first.metadata.labels.get(&LABEL_POD_INDEX).unwrap(), "0");
    assert_eq!(first.spec.rest.get("subdomain").unwrap(), "db");
    assert_eq!(
        harness.event_messages(),
        ["SuccessfulCreate: create Pod db-0 in StatefulSet db successful"]
    );
    mark_pod_ready(&mut harness, &default_namespace_key("db-0"));
    harness.run_until_idle();
    assert_eq!(pod_names(&harness), ["db-0", "db-1"]);
    run_until_converged(&mut harness, "");
    let status = harness.get::<StatefulSet>(&default_namespace_key("db")).unwrap().status.clone();
    assert_eq!((status.replicas, status.ready_replicas, status.current_replicas), (3, 3, 3));
    assert_eq!(status.current_revision, status.update_revision);
}

#[test]
fn parallel_pods_are_created_together_from_the_start_ordinal() {
    let mut set = stateful_set(3);
    set.spec.pod_management_policy = PodManagementPolicy::Parallel;
    set.spec.ordinals = Some(crate::api::stateful_set::StatefulSetOrdinals { start: 5 });
    let mut harness = harness_with_stateful_set(set);
    assert_eq!(pod_names(&harness), ["db-5", "db-6", "db-7"]);
    update_stateful_set(&mut harness, |set| set.spec.ordinals = None);
    harness.run_until_idle();
    assert_eq!(pod_names(&harness).len(), 3, "{:?}", pod_names(&harness));
    run_until_converged(&mut harness, "");
    assert_eq!(pod_names(&harness), ["db-0", "db-1", "db-2"]);
}

#[test]
fn sync_cost_does_not_depend_on_the_replica_count() {
    let mut ordered = harness_with_stateful_set(stateful_set(i32::MAX));
    mark_pod_ready(&mut ordered, &default_namespace_key("db-0"));
    ordered.run_until_idle();
    assert_eq!(pod_names(&ordered), ["db-0", "db-1"]);
    let mut parallel = stateful_set(i32::MAX);
    parallel.spec.pod_management_policy = PodManagementPolicy::Parallel;
    parallel.spec.ordinals = Some(crate::api::stateful_set::StatefulSetOrdinals { start: 7 });
    let version =
        TemplateRevision { revision: "1".into(), template: parallel.spec.template.clone() };
    let next = |set: &StatefulSet, pods: &[Arc<Pod>]| {
        plan_pod_changes::plan_operations(&StatefulSetSnapshot {
            set,
            versions: (&version, &version),
            pods,
            claim: &|_| None,
            now: crate::api::Time::default(),
            max_unavailable: false,
        })
    };
    let phases = next(&parallel, &[]);
    assert_eq!(phases.iter().map(Vec::len).collect::<Vec<_>>(), [plan_pod_changes::MAX_BATCH_SIZE]);
    // Ordinals stop at `i32::MAX`.
    parallel.spec.ordinals =
        Some(crate::api::stateful_set::StatefulSetOrdinals { start: i32::MAX - 1 });
    let created = |phases: plan_pod_changes::OperationPhases| {
        let operations = phases.into_iter().flatten();
        operations.map(|operation| operation.pod.metadata.name.clone()).collect::<Vec<_>>()
    };
    assert_eq!(created(next(&parallel, &[])), ["db-2147483646", "db-2147483647"]);
}

#[test]
fn parallel_policy_creates_all_pods_when_replicas_exceed_batch_size() {
    let mut set = stateful_set(1_100);
    set.spec.pod_management_policy = PodManagementPolicy::Parallel;
    let harness = harness_with_stateful_set(set);
    assert_eq!(pod_names(&harness).len(), 1_100);
}

#[test]
fn scale_down_deletes_pods_one_by_one_in_reverse_order() {
    let mut harness = harness_with_stateful_set(stateful_set(3));
    run_until_converged(&mut harness, "");
    update_stateful_set(&mut harness, |set| set.spec.replicas = 1);
    harness.run_until_idle();
    assert_eq!(format_pod_images(&harness), "v1 v1 v1!");
    run_until_converged(&mut harness, "");
    assert_eq!(pod_names(&harness), ["db-0"]);
}

#[test]
fn rolling_update_proceeds_in_reverse_ordinal_order() {
    let mut harness = harness_with_stateful_set(stateful_set(3));
    run_until_converged(&mut harness, "");
    update_stateful_set(&mut harness, |set| set_image(set, "v2"));
    harness.run_until_idle();
    assert_eq!(format_pod_images(&harness), "v1 v1 v1!");
    harness.remove(Kind::Pod, &default_namespace_key("db-2"));
    harness.run_until_idle();
    assert_eq!(format_pod_images(&harness), "v1 v1 v2");
    mark_pod_ready(&mut harness, &default_namespace_key("db-2"));
    harness.run_until_idle();
    assert_eq!(format_pod_images(&harness), "v1 v1! v2");
    run_until_converged(&mut harness, "");
    assert_eq!(format_pod_images(&harness), "v2 v2 v2");
    let status = harness.get::<StatefulSet>(&default_namespace_key("db")).unwrap().status.clone();
    assert_eq!((status.updated_replicas, status.current_replicas), (3, 3));
    assert_eq!(status.current_revision, status.update_revision);
    assert_eq!(harness.list_objects::<ControllerRevision>().len(), 2);
}

#[test]
fn update_with_a_bad_image_stays_stuck_after_rollback() {
    let mut harness = harness_with_stateful_set(stateful_set(3));
    run_until_converged(&mut harness, "");
    update_stateful_set(&mut harness, |set| set_image(set, "bad"));
    run_until_converged(&mut harness, "bad");
    assert_eq!(format_pod_images(&harness), "v1 v1 bad");
    update_stateful_set(&mut harness, |set| set_image(set, "v1"));
    run_until_converged(&mut harness, "bad");
    assert_eq!(format_pod_images(&harness), "v1 v1 bad");
    // The broken pod must be deleted manually.
    harness.remove(Kind::Pod, &default_namespace_key("db-2"));
    run_until_converged(&mut harness, "bad");
    assert_eq!(format_pod_images(&harness), "v1 v1 v1");
    // The old ControllerRevision is renumbered, not recreated.
    let revisions = harness.list_objects::<ControllerRevision>();
    assert_eq!(revisions.iter().map(|revision| revision.revision).max(), Some(3));
    assert_eq!(revisions.len(), 2);
}

#[test]
fn pod_stuck_terminating_is_not_replaced() {
    let mut harness = harness_with_stateful_set(stateful_set(2));
    run_until_converged(&mut harness, "");
    let now = crate::api::Time(harness.now);
    harness.modify::<Pod>(&default_namespace_key("db-0"), |pod| {
        pod.metadata.deletion_timestamp = Some(now)
    });
    harness.advance_clock(Span::mins(60));
    assert_eq!(format_pod_images(&harness), "v1! v1");
    harness.remove(Kind::Pod, &default_namespace_key("db-0"));
    harness.run_until_idle();
    assert_eq!(format_pod_images(&harness), "v1 v1");
}

#[test]
fn partition_and_on_delete_limit_which_pods_are_updated() {
    let mut harness = harness_with_stateful_set(stateful_set(3));
    run_until_converged(&mut harness, "");
    update_stateful_set(&mut harness, |set| {
        set_image(set, "v2");
        let bounds = RollingUpdateStatefulSet { partition: 2, max_unavailable: None };
        set.spec.update_strategy.rolling_update = Some(bounds);
    });
    run_until_converged(&mut harness, "");
    assert_eq!(format_pod_images(&harness), "v1 v1 v2");
    harness.remove(Kind::Pod, &default_namespace_key("db-0"));
    run_until_converged(&mut harness, "");
    assert_eq!(format_pod_images(&harness), "v1 v1 v2");
    update_stateful_set(&mut harness, |set| {
        set.spec.update_strategy.kind = UpdateStrategyType::OnDelete;
        set.spec.update_strategy.rolling_update = None;
    });
    run_until_converged(&mut harness, "");
    assert_eq!(format_pod_images(&harness), "v1 v1 v2");
    harness.remove(Kind::Pod, &default_namespace_key("db-0"));
    run_until_converged(&mut harness, "");
    assert_eq!(format_pod_images(&harness), "v2 v1 v2");
}

#[test]
fn rolling_update_honors_max_unavailable() {
    let mut set = stateful_set(5);
    set.spec.pod_management_policy = PodManagementPolicy::Parallel;
    let two = IntOrString::Int(2);
    let bounds = RollingUpdateStatefulSet { partition: 0, max_unavailable: Some(two) };
    set.spec.update_strategy.rolling_update = Some(bounds);
    let mut harness = harness_with_stateful_set(set);
    run_until_converged(&mut harness, "");
    // Without the feature gate, `maxUnavailable` is ignored.
    harness.config.max_unavailable_stateful_set = false;
    update_stateful_set(&mut harness, |set| set_image(set, "v2"));
    harness.run_until_idle();
    assert_eq!(format_pod_images(&harness), "v1 v1 v1 v1 v1!");
    run_until_converged(&mut harness, "");
    harness.config.max_unavailable_stateful_set = true;
    update_stateful_set(&mut harness, |set| set_image(set, "v3"));
    harness.run_until_idle();
    assert_eq!(format_pod_images(&harness), "v2 v2 v2 v2! v2!");
    run_until_converged(&mut harness, "");
    assert_eq!(format_pod_images(&harness), "v3 v3 v3 v3 v3");
}

#[test]
fn claims_are_created_first_and_follow_the_retention_policy() {
    let mut set = stateful_set(2);
    let spec = json!({"accessModes": ["ReadWriteOnce"]});
    set.spec.volume_claim_templates = vec![json!({"metadata": {"name": "data"}, "spec": spec})];
    set.spec.persistent_volume_claim_retention_policy.when_scaled = ClaimRetention::Delete;
    let mut harness = harness_with_stateful_set(set);
    run_until_converged(&mut harness, "");
    let claim = harness.get::<PersistentVolumeClaim>(&default_namespace_key("data-db-1")).unwrap();
    assert_eq!(claim.metadata.labels.get("app").unwrap(), "db");
    assert_eq!(claim.spec.access_modes, ["ReadWriteOnce"]);
    assert!(claim.metadata.owner_references.is_empty());
    let pod = harness.get::<Pod>(&default_namespace_key("db-1")).unwrap();
    let volume = pod.spec.volumes[0].persistent_volume_claim.clone().unwrap();
    assert_eq!(volume.claim_name, "data-db-1");
    update_stateful_set(&mut harness, |set| set.spec.replicas = 1);
    harness.run_until_idle();
    let claim = harness.get::<PersistentVolumeClaim>(&default_namespace_key("data-db-1")).unwrap();
    assert_eq!(claim.metadata.owner_references[0].uid, pod.metadata.uid);
    // The pod is not recreated until its old claim is deleted.
    harness.remove(Kind::Pod, &default_namespace_key("db-1"));
    update_stateful_set(&mut harness, |set| set.spec.replicas = 2);
    harness.run_until_idle();
    assert_eq!(pod_names(&harness), ["db-0"]);
    harness.remove(Kind::PersistentVolumeClaim, &default_namespace_key("data-db-1"));
    harness.run_until_idle();
    assert_eq!(pod_names(&harness), ["db-0", "db-1"]);
}

#[test]
fn revisions_beyond_the_history_limit_are_deleted() {
    let mut set = stateful_set(1);
    set.spec.revision_history_limit = 2;
    let mut harness = harness_with_stateful_set(set);
    for version in 2..8 {
        update_stateful_set(&mut harness, |set| set_image(set, &format!("v{version}")));
        run_until_converged(&mut harness, "");
    }
    let mut revisions: Vec<i64> = harness
        .list_objects::<ControllerRevision>()
        .iter()
        .map(|revision| revision.revision)
        .collect();
    revisions.sort_unstable();
    assert!(revisions.len() <= 4 && revisions.last() == Some(&7), "{revisions:?}");
    let pod = harness.get::<Pod>(&default_namespace_key("db-0")).unwrap();
    assert!(
        harness
            .list_objects::<ControllerRevision>()
            .iter()
            .any(|revision| revision.metadata.name == pod_revision_label(&pod))
    );
}

#[test]
fn failed_pod_is_recreated_and_unrelated_pod_is_not_adopted() {
    let mut harness = harness_with_stateful_set(stateful_set(1));
    run_until_converged(&mut harness, "");
    let mut unrelated = Pod::default();
    unrelated.metadata.name = "other-7".into();
    unrelated.metadata.namespace = "default".into();
    unrelated.metadata.labels = [("app", "db")].into_iter().collect();
    harness.create(unrelated);
    let uid = harness.get::<Pod>(&default_namespace_key("db-0")).unwrap().metadata.uid;
    harness.modify::<Pod>(&default_namespace_key("db-0"), |pod| {
        pod.status.phase = crate::api::PodPhase::Failed
    });
    for _ in 0..3 {
        harness.run_until_idle();
        simulate_kubelet(&mut harness);
    }
    assert!(harness.get::<Pod>(&default_namespace_key("db-0")).unwrap().metadata.uid != uid);
    assert!(
        harness
            .get::<Pod>(&default_namespace_key("other-7"))
            .unwrap()
            .metadata
            .owner_references
            .is_empty()
    );
}
