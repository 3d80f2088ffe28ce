//! Tests of one ReplicaSet and its pods.

use crate::api::well_known_constants::REPLICA_FAILURE;
use crate::api::{Kind, PodPhase, ReplicationController};

use super::super::test_harness::{
    Harness, default_namespace_key, mark_pod_ready, replica_set, simulate_kubelet,
};
use super::*;

fn new_harness() -> Harness {
    Harness::with_controller::<ReplicaSetController<ReplicaSet>>()
}

fn get_replica_set(harness: &Harness) -> Arc<ReplicaSet> {
    harness.get::<ReplicaSet>(&default_namespace_key("web")).unwrap()
}

fn scale_replica_set(harness: &mut Harness, replicas: i32) {
    harness.modify::<ReplicaSet>(&default_namespace_key("web"), |rs| {
        rs.spec.replicas = replicas;
        rs.metadata.generation += 1;
    });
}

fn status_replica_counts(harness: &Harness) -> (i32, i32, i32) {
    let status = &get_replica_set(harness).status;
    (status.replicas, status.ready_replicas, status.available_replicas)
}

#[test]
fn slow_start_stops_at_the_first_failed_batch() {
    let mut harness = new_harness();
    let mut observed = None;
    harness.store.failing.push(("create", Kind::Pod, 1));
    harness.create(replica_set("web", 10));
    harness.run_until_idle_with(&mut |harness| {
        let failure = get_replica_set(harness).status.conditions.get(&REPLICA_FAILURE).cloned();
        observed = failure.map(|failure| (failure.reason, failure.message)).or(observed.take());
    });
    // Only one creation was attempted. The status update triggers the next attempt immediately.
    assert_eq!(harness.take_writes()[..3], ["create Pod", "update ReplicaSet", "create Pod"]);
    assert_eq!(harness.event_messages()[0], "FailedCreate: Error creating: exceeded quota");
    assert_eq!(observed, Some(("FailedCreate".into(), "exceeded quota".into())));
    harness.advance_clock(Span::secs(1));
    assert_eq!(harness.list_objects::<Pod>().len(), 10);
    assert!(get_replica_set(&harness).status.conditions.is_empty());
}

#[test]
fn one_sync_creates_at_most_500_pods() {
    let mut harness = new_harness();
    harness.create(replica_set("web", 700));
    harness.deliver_one_change();
    harness.watching = false;
    harness.run_until_idle();
    assert_eq!(harness.list_objects::<Pod>().len(), 500);
    harness.watching = true;
    harness.run_until_idle();
    assert_eq!(harness.list_objects::<Pod>().len(), 700);
}

#[test]
fn expectations_prevent_duplicate_pods_while_the_cache_lags() {
    let mut harness = new_harness();
    harness.create(replica_set("web", 3));
    harness.deliver_one_change();
    harness.watching = false;
    harness.run_until_idle();
    assert_eq!(harness.list_objects::<Pod>().len(), 3);
    scale_replica_set(&mut harness, 4);
    harness.watching = true;
    harness.deliver_one_change(); // the first pod
    harness.watching = false;
    harness.run_until_idle();
    assert_eq!(harness.list_objects::<Pod>().len(), 3);
    harness.watching = true;
    harness.run_until_idle();
    assert_eq!(harness.list_objects::<Pod>().len(), 4);
}

#[test]
fn scale_down_deletes_unready_pods_first() {
    let mut harness = new_harness();
    harness.create(replica_set("web", 3));
    harness.run_until_idle();
    let pods = harness.list_objects::<Pod>();
    mark_pod_ready(&mut harness, &pods[0].key());
    mark_pod_ready(&mut harness, &pods[2].key());
    scale_replica_set(&mut harness, 2);
    harness.run_until_idle();
    let remaining: Vec<_> = harness.list_objects::<Pod>().iter().map(|pod| pod.key()).collect();
    assert_eq!(remaining, [pods[0].key(), pods[2].key()]);
    assert_eq!(
        harness.event_messages().last().unwrap(),
        &format!("SuccessfulDelete: Deleted pod: {}", pods[1].metadata.name)
    );
}

#[test]
fn a_pod_counts_as_available_after_min_ready_seconds() {
    let mut harness = new_harness();
    let mut rs = replica_set("web", 2);
    rs.spec.min_ready_seconds = 10;
    harness.create(rs);
    harness.run_until_idle();
    let pods = harness.list_objects::<Pod>();
    mark_pod_ready(&mut harness, &pods[0].key());
    harness.advance_clock(Span::secs(4));
    mark_pod_ready(&mut harness, &pods[1].key());
    harness.run_until_idle();
    assert_eq!(status_replica_counts(&harness), (2, 2, 0));
    harness.advance_clock(Span::secs(6));
    assert_eq!(status_replica_counts(&harness), (2, 2, 1));
    harness.advance_clock(Span::secs(4));
    assert_eq!(status_replica_counts(&harness), (2, 2, 2));
}

#[test]
fn failed_and_deleted_pods_are_replaced() {
    let mut harness = new_harness();
    harness.create(replica_set("web", 2));
    harness.run_until_idle();
    simulate_kubelet(&mut harness);
    harness.run_until_idle();
    let pods = harness.list_objects::<Pod>();
    harness.modify::<Pod>(&pods[0].key(), |pod| pod.status.phase = PodPhase::Failed);
    harness.remove(Kind::Pod, &pods[1].key());
    harness.run_until_idle();
    assert_eq!(harness.list_objects::<Pod>().len(), 3);
    assert_eq!(status_replica_counts(&harness), (2, 0, 0));
}

#[test]
fn matching_orphans_are_adopted_and_relabeled_pods_released() {
    let mut harness = new_harness();
    harness.create(replica_set("web", 1));
    harness.run_until_idle();
    let pod_key = harness.list_objects::<Pod>()[0].key();
    harness.modify::<Pod>(&pod_key, |pod| {
        pod.metadata.labels = pod.metadata.labels.with("app", "debug")
    });
    harness.run_until_idle();
    // The pod is released and replaced.
    assert!(harness.get::<Pod>(&pod_key).unwrap().metadata.owner_references.is_empty());
    assert_eq!(harness.list_objects::<Pod>().len(), 2);
    harness.modify::<Pod>(&pod_key, |pod| {
        pod.metadata.labels = pod.metadata.labels.with("app", "web")
    });
    harness.run_until_idle();
    // The pod is adopted again, so one pod is deleted.
    assert_eq!(harness.list_objects::<Pod>().len(), 1);
}

#[test]
fn terminating_replica_set_creates_no_pods() {
    let mut harness = new_harness();
    let mut rs = replica_set("web", 2);
    rs.metadata.finalizers.push("test/keep".into());
    harness.create(rs);
    harness.run_until_idle();
    let now = crate::api::Time(harness.now);
    harness.modify::<ReplicaSet>(&default_namespace_key("web"), |rs| {
        rs.metadata.deletion_timestamp = Some(now)
    });
    let pods = harness.list_objects::<Pod>();
    harness.remove(Kind::Pod, &pods[0].key());
    harness.run_until_idle();
    assert_eq!(harness.list_objects::<Pod>().len(), 1);
}

#[test]
fn replication_controller_behaves_like_a_replica_set() {
    let mut harness = Harness::with_controller::<ReplicaSetController<ReplicationController>>();
    let mut rc = ReplicationController::default();
    rc.metadata.name = "web".into();
    rc.metadata.namespace = "default".into();
    rc.spec.replicas = 2;
    rc.spec.selector = [("app", "web")].into_iter().collect();
    rc.spec.template.metadata.labels = rc.spec.selector.clone();
    harness.create(rc);
    harness.run_until_idle();
    simulate_kubelet(&mut harness);
    harness.run_until_idle();
    let pods = harness.list_objects::<Pod>();
    let owner = pods[0].metadata.controller().unwrap();
    assert_eq!((pods.len(), owner.kind), (2, Kind::ReplicationController));
    let updated = harness.get::<ReplicationController>(&default_namespace_key("web")).unwrap();
    assert_eq!((updated.status.replicas, updated.status.ready_replicas), (2, 2));
    assert_eq!(updated.spec.selector.get("app").unwrap(), "web");
}

#[test]
fn non_transitive_deletion_order_does_not_panic() {
    use super::deletion_order::{DeletionOrder, pods_to_delete};
    use crate::api::pod::ContainerStatus;
    use crate::api::{Time, Uid};
    use crate::kernel::SimTime;
    // The pods have three creation times within one age bucket, and sorting by restart count disagrees with
    // sorting by UID.
    let pods: Vec<Arc<Pod>> = (0..90_u64)
        .map(|n| {
            let mut pod = Pod::default();
            pod.metadata.uid = Uid::new(1 + n * 37 % 90);
            pod.metadata.creation_timestamp = Some(Time(SimTime::from_secs(1_000 + n % 3)));
            let restart_count = i32::try_from(n * 53 % 7).unwrap();
            pod.status.container_statuses =
                vec![ContainerStatus { restart_count, ..Default::default() }].into();
            Arc::new(pod)
        })
        .collect();
    let ranking = DeletionOrder::at(Time(SimTime::from_secs(1_100)));
    assert_eq!(pods_to_delete(&pods, pods.iter(), 80, ranking).len(), 80);
}
