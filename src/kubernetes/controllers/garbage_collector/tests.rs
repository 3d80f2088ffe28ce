//! Tests of the garbage collector.

use serde_json::json;

use super::super::controller_ref_manager::owner_reference;
use super::super::test_harness::{Harness, default_namespace_key, replica_set};
use super::*;
use crate::api::{ConfigMap, Pod, ReplicaSet, Time};
use crate::kernel::Span;

fn replica_set_with_two_pods() -> (Harness, Uid) {
    let mut harness = Harness::with_controller::<GarbageCollector>();
    let owner = harness.create(replica_set("web", 2));
    for name in ["web-1", "web-2"] {
        let metadata = ObjectMeta::named("default", name);
        let mut pod = Pod { metadata, ..Pod::default() };
        pod.metadata.owner_references =
            vec![owner_reference(Kind::ReplicaSet, owner.meta())].into();
        harness.create(pod);
    }
    harness.run_until_idle();
    assert_eq!(harness.take_writes(), [""; 0]);
    (harness, owner.meta().uid)
}

fn start_deletion(harness: &mut Harness, finalizer: Str) {
    let now = Time(harness.now);
    harness.modify::<ReplicaSet>(&default_namespace_key("web"), |rs| {
        rs.metadata.deletion_timestamp = Some(now);
        rs.metadata.finalizers.push(finalizer);
    });
}

#[test]
fn background_deletion_removes_dependents_after_the_owner() {
    let (mut harness, _) = replica_set_with_two_pods();
    harness.remove(Kind::ReplicaSet, &default_namespace_key("web"));
    harness.run_until_idle();
    assert_eq!(harness.take_writes(), ["delete Pod", "delete Pod"]);
    assert!(harness.list_objects::<Pod>().is_empty());
}

#[test]
fn foreground_deletion_removes_dependents_first() {
    let (mut harness, _) = replica_set_with_two_pods();
    start_deletion(&mut harness, FINALIZER_FOREGROUND);
    harness.run_until_idle();
    assert_eq!(harness.take_writes(), ["delete Pod", "delete Pod", "patch ReplicaSet"]);
    assert!(harness.list_objects::<ReplicaSet>().is_empty());
}

#[test]
fn orphan_deletion_keeps_dependents() {
    let (mut harness, _) = replica_set_with_two_pods();
    start_deletion(&mut harness, FINALIZER_ORPHAN);
    harness.run_until_idle();
    assert!(harness.list_objects::<ReplicaSet>().is_empty());
    let pods = harness.list_objects::<Pod>();
    assert_eq!(pods.len(), 2);
    assert!(pods.iter().all(|pod| pod.metadata.owner_references.is_empty()));
}

#[test]
fn dependents_survive_when_the_owner_is_missing_only_from_the_cache() {
    let (mut harness, uid) = replica_set_with_two_pods();
    // Remove the owner from the cache but not from the API server.
    let owner = harness.get::<ReplicaSet>(&default_namespace_key("web")).unwrap();
    harness.inject_deletion(owner.into());
    harness.run_until_idle();
    assert_eq!(harness.take_writes(), [""; 0]);
    assert_eq!(harness.list_objects::<Pod>().len(), 2);
    assert!(!uid.is_unset());
}

#[test]
fn dependents_are_deleted_when_owner_is_recreated_with_a_new_uid() {
    let (mut harness, _) = replica_set_with_two_pods();
    harness.remove(Kind::ReplicaSet, &default_namespace_key("web"));
    harness.create(replica_set("web", 2));
    harness.run_until_idle();
    assert!(harness.list_objects::<Pod>().is_empty());
    assert_eq!(harness.list_objects::<ReplicaSet>().len(), 1);
}

#[test]
fn dependent_survives_until_its_last_owner_is_deleted() {
    let (mut harness, _) = replica_set_with_two_pods();
    let second = harness.create(replica_set("other", 0));
    let mut reference = owner_reference(Kind::ReplicaSet, second.meta());
    reference.controller = false;
    harness.modify::<Pod>(&default_namespace_key("web-1"), |pod| {
        pod.metadata.owner_references.push(reference)
    });
    harness.remove(Kind::ReplicaSet, &default_namespace_key("web"));
    harness.run_until_idle();
    let pods = harness.list_objects::<Pod>();
    assert_eq!(pods.len(), 1);
    assert_eq!(pods[0].metadata.owner_references.len(), 1);
    harness.remove(Kind::ReplicaSet, &default_namespace_key("other"));
    harness.run_until_idle();
    assert!(harness.list_objects::<Pod>().is_empty());
}

/// Creates an object of a kind that has no controller.
fn create_unstructured(harness: &mut Harness, version: &str, kind: &str, name: &str) -> Object {
    let json = json!({"apiVersion": version, "kind": kind,
        "metadata": {"name": name, "namespace": "default"}, "spec": {"size": 1}});
    let mut object: Object = serde_json::from_value(json).expect("any object");
    let served = harness.caches.served(object.kind());
    if let (Object::Stored(inner), Some(kind)) = (&mut object, served) {
        std::sync::Arc::make_mut(inner).kind = kind;
    }
    harness.create(object)
}

/// Creates a CRD for `Policy`, which has an irregular plural.
fn create_policy_crd(harness: &mut Harness) {
    let json = json!({"apiVersion": "apiextensions.k8s.io/v1", "kind": "CustomResourceDefinition",
        "metadata": {"name": "policies.example.com"},
        "spec": {"group": "example.com", "scope": "Namespaced", "versions": [{"name": "v1"}],
            "names": {"kind": "Policy", "plural": "policies"}}});
    harness.create(serde_json::from_value::<Object>(json).expect("a definition"));
    harness.run_until_idle();
}

fn set_owner(harness: &mut Harness, dependent: Object, owner: &Object) -> Object {
    let mut dependent = dependent;
    let reference = owner_reference(owner.kind(), owner.meta());
    dependent.meta_mut().owner_references = vec![reference].into();
    harness.store.replace(dependent)
}

fn count_objects(harness: &Harness, kind: &str) -> usize {
    harness.store.objects.keys().filter(|(stored_kind, _)| stored_kind.name() == kind).count()
}

#[test]
fn dependents_of_any_kind_are_collected() {
    let mut harness = Harness::with_controller::<GarbageCollector>();
    create_policy_crd(&mut harness);
    let owner = create_unstructured(&mut harness, "apps/v1", "StatefulSet", "db");
    let claim = create_unstructured(&mut harness, "v1", "PersistentVolumeClaim", "data");
    let policy = create_unstructured(&mut harness, "example.com/v1", "Policy", "strict");
    set_owner(&mut harness, claim, &owner);
    let policy = set_owner(&mut harness, policy, &owner);
    let config = ConfigMap { metadata: ObjectMeta::named("default", "c"), ..Default::default() };
    let config = harness.create(config);
    set_owner(&mut harness, config, &policy);
    harness.run_until_idle();
    assert_eq!(harness.take_writes(), [""; 0]);
    harness.remove(Kind::StatefulSet, &default_namespace_key("db"));
    harness.run_until_idle();
    assert_eq!(
        ["PersistentVolumeClaim", "Policy", "ConfigMap"].map(|kind| count_objects(&harness, kind)),
        [0; 3]
    );
}

#[test]
fn custom_resource_supports_foreground_and_orphan_deletion() {
    for (finalizer, left) in [(FINALIZER_FOREGROUND, 0), (FINALIZER_ORPHAN, 1)] {
        let mut harness = Harness::with_controller::<GarbageCollector>();
        create_policy_crd(&mut harness);
        let mut owner = create_unstructured(&mut harness, "example.com/v1", "Policy", "strict");
        let claim = create_unstructured(&mut harness, "v1", "PersistentVolumeClaim", "data");
        set_owner(&mut harness, claim, &owner);
        owner.meta_mut().deletion_timestamp = Some(Time(harness.now));
        owner.meta_mut().finalizers.push(finalizer);
        harness.store.replace(owner);
        harness.run_until_idle();
        assert_eq!(
            (count_objects(&harness, "Policy"), count_objects(&harness, "PersistentVolumeClaim")),
            (0, left)
        );
    }
}

#[test]
fn dependent_is_kept_until_the_owner_kind_is_served() {
    let mut harness = Harness::with_controller::<GarbageCollector>();
    let mut owner: Object = serde_json::from_value(json!({"apiVersion": "example.com/v1",
        "kind": "Policy", "metadata": {"name": "strict"}}))
    .expect("any object");
    owner.meta_mut().uid = Uid::new(77);
    let config = ConfigMap { metadata: ObjectMeta::named("default", "c"), ..Default::default() };
    let config = harness.create(config);
    set_owner(&mut harness, config, &owner);
    harness.advance_clock(Span::mins(5));
    assert_eq!(count_objects(&harness, "ConfigMap"), 1);
    // Once the kind is served, the owner is found to be absent.
    create_policy_crd(&mut harness);
    harness.advance_clock(Span::mins(10));
    assert_eq!(count_objects(&harness, "ConfigMap"), 0);
}

#[test]
fn cross_namespace_owner_counts_as_absent() {
    let mut harness = Harness::with_controller::<GarbageCollector>();
    let owner = harness.create(replica_set("web", 0));
    for (namespace, name) in [("other", "far"), ("default", "near")] {
        let metadata = ObjectMeta::named(namespace, name);
        let config = harness.create(ConfigMap { metadata, ..Default::default() });
        set_owner(&mut harness, config, &owner);
        harness.run_until_idle();
    }
    // The owner is absent in one namespace but present in the other.
    assert!(harness.get::<ConfigMap>(&default_namespace_key("near")).is_some());
    assert_eq!(count_objects(&harness, "ConfigMap"), 1);
    let events = harness.event_messages();
    assert!(
        events[0].starts_with("OwnerRefInvalidNamespace: ownerRef [apps/v1/ReplicaSet"),
        "{events:?}"
    );
}

#[test]
fn cluster_scoped_object_with_a_namespaced_owner_is_kept() {
    let mut harness = Harness::with_controller::<GarbageCollector>();
    let owner = harness.create(replica_set("web", 0));
    let volume = serde_json::from_value::<Object>(json!({"apiVersion": "v1",
        "kind": "PersistentVolume", "metadata": {"name": "disk"}}));
    let volume = harness.create(volume.expect("a volume"));
    set_owner(&mut harness, volume, &owner);
    harness.remove(Kind::ReplicaSet, &default_namespace_key("web"));
    harness.advance_clock(Span::mins(5));
    assert_eq!(count_objects(&harness, "PersistentVolume"), 1);
}

#[test]
fn ownership_cycle_does_not_block_foreground_deletion() {
    let mut harness = Harness::with_controller::<GarbageCollector>();
    let first = harness.create(replica_set("one", 0));
    let second = harness.create(replica_set("two", 0));
    let second = set_owner(&mut harness, second, &first);
    let first = set_owner(&mut harness, first, &second);
    harness.run_until_idle();
    let mut first = first;
    first.meta_mut().deletion_timestamp = Some(Time(harness.now));
    first.meta_mut().finalizers.push(FINALIZER_FOREGROUND);
    harness.store.replace(first);
    harness.run_until_idle();
    assert_eq!(count_objects(&harness, "ReplicaSet"), 0);
}

#[test]
fn new_dependent_does_not_block_foreground_deletion() {
    let (mut harness, _) = replica_set_with_two_pods();
    harness.watching = false;
    start_deletion(&mut harness, FINALIZER_FOREGROUND);
    let owner = harness.get::<ReplicaSet>(&default_namespace_key("web")).expect("it waits");
    harness.watching = true;
    harness.deliver_one_change();
    let metadata = ObjectMeta::named("default", "late");
    let late = harness.create(Pod { metadata, ..Pod::default() });
    set_owner(&mut harness, late, &owner.into());
    harness.run_until_idle();
    assert!(
        harness.list_objects::<ReplicaSet>().is_empty() && harness.list_objects::<Pod>().is_empty()
    );
}

#[test]
fn custom_resources_are_deleted_with_their_crd() {
    let mut harness = Harness::with_controller::<GarbageCollector>();
    create_policy_crd(&mut harness);
    create_unstructured(&mut harness, "example.com/v1", "Policy", "strict");
    create_unstructured(&mut harness, "v1", "PersistentVolumeClaim", "data");
    harness.run_until_idle();
    harness.remove(Kind::CustomResourceDefinition, &ObjectKey::new("", "policies.example.com"));
    harness.run_until_idle();
    assert_eq!(
        (count_objects(&harness, "Policy"), count_objects(&harness, "PersistentVolumeClaim")),
        (0, 1)
    );
}
