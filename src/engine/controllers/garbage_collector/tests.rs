//! Tests of the garbage collector.

use serde_json::json;

use super::super::controller_ref_manager::owner_reference;
use super::super::test_harness::{Rig, key, replica_set};
use super::*;
use crate::api::{ConfigMap, Pod, ReplicaSet, Time};
use crate::kernel::Span;

/// A ReplicaSet with two pods.
fn family() -> (Rig, Uid) {
    let mut rig = Rig::of::<GarbageCollector>();
    let owner = rig.create(replica_set("web", 2));
    for name in ["web-1", "web-2"] {
        let metadata = ObjectMeta::named("default", name);
        let mut pod = Pod { metadata, ..Pod::default() };
        pod.metadata.owner_references =
            vec![owner_reference(Kind::ReplicaSet, owner.meta())].into();
        rig.create(pod);
    }
    rig.settle();
    assert_eq!(rig.take_writes(), [""; 0]);
    (rig, owner.meta().uid)
}

fn mark(rig: &mut Rig, finalizer: Str) {
    let now = Time(rig.now);
    rig.change::<ReplicaSet>(&key("web"), |rs| {
        rs.metadata.deletion_timestamp = Some(now);
        rs.metadata.finalizers.push(finalizer);
    });
}

#[test]
fn dependents_go_after_their_owner() {
    let (mut rig, _) = family();
    rig.remove(Kind::ReplicaSet, &key("web"));
    rig.settle();
    assert_eq!(rig.take_writes(), ["delete Pod", "delete Pod"]);
    assert!(rig.all::<Pod>().is_empty());
}

#[test]
fn in_the_foreground_dependents_go_first() {
    let (mut rig, _) = family();
    mark(&mut rig, FINALIZER_FOREGROUND);
    rig.settle();
    assert_eq!(rig.take_writes(), ["delete Pod", "delete Pod", "patch ReplicaSet"]);
    assert!(rig.all::<ReplicaSet>().is_empty());
}

#[test]
fn orphans_stay_without_their_owner() {
    let (mut rig, _) = family();
    mark(&mut rig, FINALIZER_ORPHAN);
    rig.settle();
    assert!(rig.all::<ReplicaSet>().is_empty());
    let pods = rig.all::<Pod>();
    assert_eq!(pods.len(), 2);
    assert!(pods.iter().all(|pod| pod.metadata.owner_references.is_empty()));
}

#[test]
fn an_owner_that_only_the_cache_misses_keeps_its_dependents() {
    let (mut rig, uid) = family();
    // The cache is told that the owner is gone; the API server knows better.
    let owner = rig.get::<ReplicaSet>(&key("web")).unwrap();
    rig.tell_of_deletion(owner.into());
    rig.settle();
    assert_eq!(rig.take_writes(), [""; 0]);
    assert_eq!(rig.all::<Pod>().len(), 2);
    assert!(!uid.is_unset());
}

#[test]
fn a_newcomer_of_the_same_name_is_no_owner() {
    let (mut rig, _) = family();
    rig.remove(Kind::ReplicaSet, &key("web"));
    rig.create(replica_set("web", 2));
    rig.settle();
    assert!(rig.all::<Pod>().is_empty());
    assert_eq!(rig.all::<ReplicaSet>().len(), 1);
}

#[test]
fn one_owner_of_two_is_enough() {
    let (mut rig, _) = family();
    let second = rig.create(replica_set("other", 0));
    let mut reference = owner_reference(Kind::ReplicaSet, second.meta());
    reference.controller = false;
    rig.change::<Pod>(&key("web-1"), |pod| pod.metadata.owner_references.push(reference));
    rig.remove(Kind::ReplicaSet, &key("web"));
    rig.settle();
    let pods = rig.all::<Pod>();
    assert_eq!(pods.len(), 1);
    assert_eq!(pods[0].metadata.owner_references.len(), 1);
    rig.remove(Kind::ReplicaSet, &key("other"));
    rig.settle();
    assert!(rig.all::<Pod>().is_empty());
}

/// An object of a kind that no controller acts on.
fn stored(rig: &mut Rig, version: &str, kind: &str, name: &str) -> Object {
    let json = json!({"apiVersion": version, "kind": kind,
        "metadata": {"name": name, "namespace": "default"}, "spec": {"size": 1}});
    let mut object: Object = serde_json::from_value(json).expect("any object");
    let served = rig.caches.served(object.kind());
    if let (Object::Stored(it), Some(kind)) = (&mut object, served) {
        std::sync::Arc::make_mut(it).kind = kind;
    }
    rig.create(object)
}

/// Brings the custom kind `Policy`, whose plural cannot be guessed.
fn define_policies(rig: &mut Rig) {
    let json = json!({"apiVersion": "apiextensions.k8s.io/v1", "kind": "CustomResourceDefinition",
        "metadata": {"name": "policies.example.com"},
        "spec": {"group": "example.com", "scope": "Namespaced", "versions": [{"name": "v1"}],
            "names": {"kind": "Policy", "plural": "policies"}}});
    rig.create(serde_json::from_value::<Object>(json).expect("a definition"));
    rig.settle();
}

fn own(rig: &mut Rig, dependent: Object, owner: &Object) -> Object {
    let mut dependent = dependent;
    let reference = owner_reference(owner.kind(), owner.meta());
    dependent.meta_mut().owner_references = vec![reference].into();
    rig.store.replace(dependent)
}

/// How many objects of a kind there are.
fn count(rig: &Rig, kind: &str) -> usize {
    rig.store.objects.keys().filter(|(of, _)| of.name() == kind).count()
}

#[test]
fn objects_of_every_kind_go_after_their_owner() {
    let mut rig = Rig::of::<GarbageCollector>();
    define_policies(&mut rig);
    let owner = stored(&mut rig, "apps/v1", "StatefulSet", "db");
    let claim = stored(&mut rig, "v1", "PersistentVolumeClaim", "data");
    let policy = stored(&mut rig, "example.com/v1", "Policy", "strict");
    own(&mut rig, claim, &owner);
    let policy = own(&mut rig, policy, &owner);
    let config = ConfigMap { metadata: ObjectMeta::named("default", "c"), ..Default::default() };
    let config = rig.create(config);
    own(&mut rig, config, &policy);
    rig.settle();
    assert_eq!(rig.take_writes(), [""; 0]);
    rig.remove(Kind::StatefulSet, &key("db"));
    rig.settle();
    assert_eq!(["PersistentVolumeClaim", "Policy", "ConfigMap"].map(|it| count(&rig, it)), [0; 3]);
}

#[test]
fn a_custom_owner_waits_for_its_dependents_or_lets_them_go() {
    for (finalizer, left) in [(FINALIZER_FOREGROUND, 0), (FINALIZER_ORPHAN, 1)] {
        let mut rig = Rig::of::<GarbageCollector>();
        define_policies(&mut rig);
        let mut owner = stored(&mut rig, "example.com/v1", "Policy", "strict");
        let claim = stored(&mut rig, "v1", "PersistentVolumeClaim", "data");
        own(&mut rig, claim, &owner);
        owner.meta_mut().deletion_timestamp = Some(Time(rig.now));
        owner.meta_mut().finalizers.push(finalizer);
        rig.store.replace(owner);
        rig.settle();
        assert_eq!((count(&rig, "Policy"), count(&rig, "PersistentVolumeClaim")), (0, left));
    }
}

#[test]
fn who_belongs_to_a_kind_that_nobody_serves_is_left_alone() {
    let mut rig = Rig::of::<GarbageCollector>();
    let mut owner: Object = serde_json::from_value(json!({"apiVersion": "example.com/v1",
        "kind": "Policy", "metadata": {"name": "strict"}}))
    .expect("any object");
    owner.meta_mut().uid = Uid::new(77);
    let config = ConfigMap { metadata: ObjectMeta::named("default", "c"), ..Default::default() };
    let config = rig.create(config);
    own(&mut rig, config, &owner);
    rig.pass(Span::mins(5));
    assert_eq!(count(&rig, "ConfigMap"), 1);
    // The kind comes, and the owner is not there.
    define_policies(&mut rig);
    rig.pass(Span::mins(10));
    assert_eq!(count(&rig, "ConfigMap"), 0);
}

#[test]
fn an_owner_in_another_namespace_is_none() {
    let mut rig = Rig::of::<GarbageCollector>();
    let owner = rig.create(replica_set("web", 0));
    for (namespace, name) in [("other", "far"), ("default", "near")] {
        let metadata = ObjectMeta::named(namespace, name);
        let config = rig.create(ConfigMap { metadata, ..Default::default() });
        own(&mut rig, config, &owner);
        rig.settle();
    }
    // What was not found in one namespace is there in the other.
    assert!(rig.get::<ConfigMap>(&key("near")).is_some());
    assert_eq!(count(&rig, "ConfigMap"), 1);
    let told = rig.told();
    assert!(
        told[0].starts_with("OwnerRefInvalidNamespace: ownerRef [apps/v1/ReplicaSet"),
        "{told:?}"
    );
}

#[test]
fn an_object_of_the_whole_cluster_belongs_to_none_in_a_namespace() {
    let mut rig = Rig::of::<GarbageCollector>();
    let owner = rig.create(replica_set("web", 0));
    let volume = serde_json::from_value::<Object>(json!({"apiVersion": "v1",
        "kind": "PersistentVolume", "metadata": {"name": "disk"}}));
    let volume = rig.create(volume.expect("a volume"));
    own(&mut rig, volume, &owner);
    rig.remove(Kind::ReplicaSet, &key("web"));
    rig.pass(Span::mins(5));
    assert_eq!(count(&rig, "PersistentVolume"), 1);
}

#[test]
fn a_circle_of_owners_does_not_wait_for_itself() {
    let mut rig = Rig::of::<GarbageCollector>();
    let one = rig.create(replica_set("one", 0));
    let two = rig.create(replica_set("two", 0));
    let two = own(&mut rig, two, &one);
    let one = own(&mut rig, one, &two);
    rig.settle();
    let mut one = one;
    one.meta_mut().deletion_timestamp = Some(Time(rig.now));
    one.meta_mut().finalizers.push(FINALIZER_FOREGROUND);
    rig.store.replace(one);
    rig.settle();
    assert_eq!(count(&rig, "ReplicaSet"), 0);
}

#[test]
fn a_newcomer_does_not_hold_up_an_owner_that_goes() {
    let (mut rig, _) = family();
    rig.watching = false;
    mark(&mut rig, FINALIZER_FOREGROUND);
    let owner = rig.get::<ReplicaSet>(&key("web")).expect("it waits");
    rig.watching = true;
    rig.hear_one();
    let metadata = ObjectMeta::named("default", "late");
    let late = rig.create(Pod { metadata, ..Pod::default() });
    own(&mut rig, late, &owner.into());
    rig.settle();
    assert!(rig.all::<ReplicaSet>().is_empty() && rig.all::<Pod>().is_empty());
}

#[test]
fn objects_of_a_custom_kind_go_with_its_definition() {
    let mut rig = Rig::of::<GarbageCollector>();
    define_policies(&mut rig);
    stored(&mut rig, "example.com/v1", "Policy", "strict");
    stored(&mut rig, "v1", "PersistentVolumeClaim", "data");
    rig.settle();
    rig.remove(Kind::CustomResourceDefinition, &ObjectKey::new("", "policies.example.com"));
    rig.settle();
    assert_eq!((count(&rig, "Policy"), count(&rig, "PersistentVolumeClaim")), (0, 1));
}
