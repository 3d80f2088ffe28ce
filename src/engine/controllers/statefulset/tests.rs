//! Tests of one StatefulSet and its pods.

use std::sync::Arc;

use serde_json::json;

use crate::api::stateful_set::{
    ClaimRetention, PodManagementPolicy, RollingUpdateStatefulSet, UpdateStrategyType,
};
use crate::api::{ControllerRevision, IntOrString, Resource, Str};
use crate::kernel::Span;

use super::super::test_harness::{Rig, key, make_ready, play_kubelet, set_image};
use super::plan_pod_changes::Situation;
use super::pod_identity::{LABEL_POD_INDEX, Version, revision_of};
use super::*;

fn set(replicas: i32) -> StatefulSet {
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

fn rig(set: StatefulSet) -> Rig {
    let mut rig = Rig::of::<StatefulSetController>();
    rig.create(set);
    rig.settle();
    rig
}

fn names(rig: &Rig) -> Vec<Str> {
    rig.all::<Pod>().iter().map(|pod| pod.metadata.name.clone()).collect()
}

/// The images of the pods, the first pod first; `!` marks one that is being deleted.
fn images(rig: &Rig) -> String {
    let one = |pod: &Arc<Pod>| {
        let mark = if pod.metadata.is_terminating() { "!" } else { "" };
        format!("{}{mark}", pod.spec.containers[0].image)
    };
    rig.all::<Pod>().iter().map(one).collect::<Vec<_>>().join(" ")
}

/// Lets kubelets and controller play until nothing changes; each of the `broken` images never runs.
fn play(rig: &mut Rig, broken: &str) {
    for _ in 0..200 {
        rig.settle();
        let mut acted = false;
        for pod in rig.all::<Pod>() {
            if pod.metadata.is_terminating() {
                rig.remove(Kind::Pod, &pod.key());
                acted = true;
            } else if !pod.is_ready() && pod.spec.containers[0].image != *broken {
                make_ready(rig, &pod.key());
                acted = true;
            }
        }
        if !acted {
            return;
        }
    }
    panic!("it never ends");
}

fn change(rig: &mut Rig, change: impl FnOnce(&mut StatefulSet)) {
    rig.change::<StatefulSet>(&key("db"), |set| {
        change(set);
        set.metadata.generation += 1;
    });
}

#[test]
fn a_pod_is_made_when_the_one_before_it_is_ready() {
    let mut rig = rig(set(3));
    assert_eq!(names(&rig), ["db-0"]);
    let first = rig.get::<Pod>(&key("db-0")).unwrap();
    assert_eq!(first.metadata.labels.get(&LABEL_POD_INDEX).unwrap(), "0");
    assert_eq!(first.spec.rest.get("subdomain").unwrap(), "db");
    assert_eq!(rig.told(), ["SuccessfulCreate: create Pod db-0 in StatefulSet db successful"]);
    make_ready(&mut rig, &key("db-0"));
    rig.settle();
    assert_eq!(names(&rig), ["db-0", "db-1"]);
    play(&mut rig, "");
    let status = rig.get::<StatefulSet>(&key("db")).unwrap().status.clone();
    assert_eq!((status.replicas, status.ready_replicas, status.current_replicas), (3, 3, 3));
    assert_eq!(status.current_revision, status.update_revision);
}

#[test]
fn pods_begin_at_the_start_ordinal_and_parallel_ones_wait_for_nobody() {
    let mut set = set(3);
    set.spec.pod_management_policy = PodManagementPolicy::Parallel;
    set.spec.ordinals = Some(crate::api::stateful_set::StatefulSetOrdinals { start: 5 });
    let mut rig = rig(set);
    assert_eq!(names(&rig), ["db-5", "db-6", "db-7"]);
    change(&mut rig, |set| set.spec.ordinals = None);
    rig.settle();
    assert_eq!(names(&rig).len(), 3, "{:?}", names(&rig));
    play(&mut rig, "");
    assert_eq!(names(&rig), ["db-0", "db-1", "db-2"]);
}

#[test]
fn a_look_costs_no_more_than_the_pods_that_are_there() {
    let mut ordered = rig(set(i32::MAX));
    make_ready(&mut ordered, &key("db-0"));
    ordered.settle();
    assert_eq!(names(&ordered), ["db-0", "db-1"]);
    let mut parallel = set(i32::MAX);
    parallel.spec.pod_management_policy = PodManagementPolicy::Parallel;
    parallel.spec.ordinals = Some(crate::api::stateful_set::StatefulSetOrdinals { start: 7 });
    let version = Version { revision: "1".into(), template: parallel.spec.template.clone() };
    let next = |set: &StatefulSet, pods: &[Arc<Pod>]| {
        plan_pod_changes::next(&Situation {
            set,
            versions: (&version, &version),
            pods,
            claim: &|_| None,
            now: crate::api::Time::default(),
            max_unavailable: false,
        })
    };
    let phases = next(&parallel, &[]);
    assert_eq!(phases.iter().map(Vec::len).collect::<Vec<_>>(), [plan_pod_changes::BATCH_SIZE_MAX]);
    // Behind the highest number there are no more pods.
    parallel.spec.ordinals =
        Some(crate::api::stateful_set::StatefulSetOrdinals { start: i32::MAX - 1 });
    let made = |phases: plan_pod_changes::Phases| {
        let deeds = phases.into_iter().flatten();
        deeds.map(|deed| deed.pod.metadata.name.clone()).collect::<Vec<_>>()
    };
    assert_eq!(made(next(&parallel, &[])), ["db-2147483646", "db-2147483647"]);
}

#[test]
fn more_parallel_pods_than_one_look_makes_all_come() {
    let mut set = set(1_100);
    set.spec.pod_management_policy = PodManagementPolicy::Parallel;
    let rig = rig(set);
    assert_eq!(names(&rig).len(), 1_100);
}

#[test]
fn the_last_pod_goes_first_and_the_next_waits_for_its_end() {
    let mut rig = rig(set(3));
    play(&mut rig, "");
    change(&mut rig, |set| set.spec.replicas = 1);
    rig.settle();
    assert_eq!(images(&rig), "v1 v1 v1!");
    play(&mut rig, "");
    assert_eq!(names(&rig), ["db-0"]);
}

#[test]
fn an_update_goes_from_the_last_pod_to_the_first() {
    let mut rig = rig(set(3));
    play(&mut rig, "");
    change(&mut rig, |set| set_image(set, "v2"));
    rig.settle();
    assert_eq!(images(&rig), "v1 v1 v1!");
    rig.remove(Kind::Pod, &key("db-2"));
    rig.settle();
    assert_eq!(images(&rig), "v1 v1 v2");
    make_ready(&mut rig, &key("db-2"));
    rig.settle();
    assert_eq!(images(&rig), "v1 v1! v2");
    play(&mut rig, "");
    assert_eq!(images(&rig), "v2 v2 v2");
    let status = rig.get::<StatefulSet>(&key("db")).unwrap().status.clone();
    assert_eq!((status.updated_replicas, status.current_replicas), (3, 3));
    assert_eq!(status.current_revision, status.update_revision);
    assert_eq!(rig.all::<ControllerRevision>().len(), 2);
}

#[test]
fn an_update_with_a_bad_image_stands_still_even_when_it_is_taken_back() {
    let mut rig = rig(set(3));
    play(&mut rig, "");
    change(&mut rig, |set| set_image(set, "bad"));
    play(&mut rig, "bad");
    assert_eq!(images(&rig), "v1 v1 bad");
    change(&mut rig, |set| set_image(set, "v1"));
    play(&mut rig, "bad");
    assert_eq!(images(&rig), "v1 v1 bad");
    // Somebody must delete the broken pod.
    rig.remove(Kind::Pod, &key("db-2"));
    play(&mut rig, "bad");
    assert_eq!(images(&rig), "v1 v1 v1");
    // The old template has a new number, not a new revision.
    let revisions = rig.all::<ControllerRevision>();
    assert_eq!(revisions.iter().map(|it| it.revision).max(), Some(3));
    assert_eq!(revisions.len(), 2);
}

#[test]
fn a_pod_that_cannot_end_is_not_replaced() {
    let mut rig = rig(set(2));
    play(&mut rig, "");
    let now = crate::api::Time(rig.now);
    rig.change::<Pod>(&key("db-0"), |pod| pod.metadata.deletion_timestamp = Some(now));
    rig.pass(Span::mins(60));
    assert_eq!(images(&rig), "v1! v1");
    rig.remove(Kind::Pod, &key("db-0"));
    rig.settle();
    assert_eq!(images(&rig), "v1 v1");
}

#[test]
fn a_partition_keeps_the_first_pods_and_on_delete_all_of_them() {
    let mut rig = rig(set(3));
    play(&mut rig, "");
    change(&mut rig, |set| {
        set_image(set, "v2");
        let bounds = RollingUpdateStatefulSet { partition: 2, max_unavailable: None };
        set.spec.update_strategy.rolling_update = Some(bounds);
    });
    play(&mut rig, "");
    assert_eq!(images(&rig), "v1 v1 v2");
    rig.remove(Kind::Pod, &key("db-0"));
    play(&mut rig, "");
    assert_eq!(images(&rig), "v1 v1 v2");
    change(&mut rig, |set| {
        set.spec.update_strategy.kind = UpdateStrategyType::OnDelete;
        set.spec.update_strategy.rolling_update = None;
    });
    play(&mut rig, "");
    assert_eq!(images(&rig), "v1 v1 v2");
    rig.remove(Kind::Pod, &key("db-0"));
    play(&mut rig, "");
    assert_eq!(images(&rig), "v2 v1 v2");
}

#[test]
fn as_many_pods_are_replaced_at_once_as_may_be_missing() {
    let mut set = set(5);
    set.spec.pod_management_policy = PodManagementPolicy::Parallel;
    let two = IntOrString::Int(2);
    let bounds = RollingUpdateStatefulSet { partition: 0, max_unavailable: Some(two) };
    set.spec.update_strategy.rolling_update = Some(bounds);
    let mut rig = rig(set);
    play(&mut rig, "");
    // Without the feature gate the number says nothing.
    rig.config.max_unavailable_stateful_set = false;
    change(&mut rig, |set| set_image(set, "v2"));
    rig.settle();
    assert_eq!(images(&rig), "v1 v1 v1 v1 v1!");
    play(&mut rig, "");
    rig.config.max_unavailable_stateful_set = true;
    change(&mut rig, |set| set_image(set, "v3"));
    rig.settle();
    assert_eq!(images(&rig), "v2 v2 v2 v2! v2!");
    play(&mut rig, "");
    assert_eq!(images(&rig), "v3 v3 v3 v3 v3");
}

#[test]
fn claims_are_made_before_their_pod_and_go_with_whom_the_policy_says() {
    let mut set = set(2);
    let spec = json!({"accessModes": ["ReadWriteOnce"]});
    set.spec.volume_claim_templates = vec![json!({"metadata": {"name": "data"}, "spec": spec})];
    set.spec.persistent_volume_claim_retention_policy.when_scaled = ClaimRetention::Delete;
    let mut rig = rig(set);
    play(&mut rig, "");
    let claim = rig.get::<PersistentVolumeClaim>(&key("data-db-1")).unwrap();
    assert_eq!(claim.metadata.labels.get("app").unwrap(), "db");
    assert_eq!(claim.spec.access_modes, ["ReadWriteOnce"]);
    assert!(claim.metadata.owner_references.is_empty());
    let pod = rig.get::<Pod>(&key("db-1")).unwrap();
    let volume = pod.spec.volumes[0].persistent_volume_claim.clone().unwrap();
    assert_eq!(volume.claim_name, "data-db-1");
    change(&mut rig, |set| set.spec.replicas = 1);
    rig.settle();
    let claim = rig.get::<PersistentVolumeClaim>(&key("data-db-1")).unwrap();
    assert_eq!(claim.metadata.owner_references[0].uid, pod.metadata.uid);
    // While the old claim is about to go, its pod is not made again.
    rig.remove(Kind::Pod, &key("db-1"));
    change(&mut rig, |set| set.spec.replicas = 2);
    rig.settle();
    assert_eq!(names(&rig), ["db-0"]);
    rig.remove(Kind::PersistentVolumeClaim, &key("data-db-1"));
    rig.settle();
    assert_eq!(names(&rig), ["db-0", "db-1"]);
}

#[test]
fn old_revisions_beyond_the_limit_go() {
    let mut set = set(1);
    set.spec.revision_history_limit = 2;
    let mut rig = rig(set);
    for version in 2..8 {
        change(&mut rig, |set| set_image(set, &format!("v{version}")));
        play(&mut rig, "");
    }
    let mut revisions: Vec<i64> =
        rig.all::<ControllerRevision>().iter().map(|it| it.revision).collect();
    revisions.sort_unstable();
    assert!(revisions.len() <= 4 && revisions.last() == Some(&7), "{revisions:?}");
    let pod = rig.get::<Pod>(&key("db-0")).unwrap();
    assert!(rig.all::<ControllerRevision>().iter().any(|it| it.metadata.name == revision_of(&pod)));
}

#[test]
fn an_ended_pod_is_made_again_and_a_foreign_one_is_left_alone() {
    let mut rig = rig(set(1));
    play(&mut rig, "");
    let mut stranger = Pod::default();
    stranger.metadata.name = "other-7".into();
    stranger.metadata.namespace = "default".into();
    stranger.metadata.labels = [("app", "db")].into_iter().collect();
    rig.create(stranger);
    let uid = rig.get::<Pod>(&key("db-0")).unwrap().metadata.uid;
    rig.change::<Pod>(&key("db-0"), |pod| pod.status.phase = crate::api::PodPhase::Failed);
    for _ in 0..3 {
        rig.settle();
        play_kubelet(&mut rig);
    }
    assert!(rig.get::<Pod>(&key("db-0")).unwrap().metadata.uid != uid);
    assert!(rig.get::<Pod>(&key("other-7")).unwrap().metadata.owner_references.is_empty());
}
