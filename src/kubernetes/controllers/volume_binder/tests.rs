//! Tests of binding claims to volumes.

use super::super::test_harness::{Harness, default_namespace_key};
use super::*;
use serde_json::{Value, json};

fn object_from_json(kind: Kind, json: Value) -> Object {
    let mut object = Object::from_json(kind, json).expect("an object");
    object.complete();
    object
}

fn make_claim(name: &str, class: Option<&str>) -> Object {
    object_from_json(
        Kind::PersistentVolumeClaim,
        json!({
            "metadata": {"name": name, "namespace": "default"},
            "spec": {"accessModes": ["ReadWriteOnce"], "storageClassName": class,
                "resources": {"requests": {"storage": "2Gi"}}},
        }),
    )
}

fn make_volume(name: &str, size: &str) -> Object {
    let spec = json!({"capacity": {"storage": size}, "accessModes": ["ReadWriteOnce"],
        "hostPath": {"path": "/data"}});
    object_from_json(Kind::PersistentVolume, json!({"metadata": {"name": name}, "spec": spec}))
}

#[test]
fn claim_binds_the_smallest_matching_volume_and_releases_it_on_deletion() {
    let mut harness = Harness::with_controller::<VolumeBinderController>();
    for (name, size) in [("large", "9Gi"), ("small", "1Gi"), ("fits", "3Gi")] {
        harness.create(make_volume(name, size));
    }
    harness.run_until_idle();
    harness.create(make_claim("data", Some("")));
    harness.run_until_idle();
    let phase = |harness: &Harness, name: &str| {
        let volume = harness.get::<PersistentVolume>(&ObjectKey::new("", name)).expect("there");
        volume.status.phase.to_string()
    };
    let bound =
        harness.get::<PersistentVolumeClaim>(&default_namespace_key("data")).expect("the claim");
    assert!(bound.is_bound());
    assert_eq!(
        (bound.spec.volume_name.as_str(), phase(&harness, "fits").as_str()),
        ("fits", "Bound")
    );
    assert_eq!(phase(&harness, "large"), "Available");
    harness.remove(Kind::PersistentVolumeClaim, &default_namespace_key("data"));
    harness.run_until_idle();
    assert_eq!(phase(&harness, "fits"), "Released");
    // A Released volume is not bound again.
    harness.create(make_claim("other", Some("")));
    harness.run_until_idle();
    let bound =
        harness.get::<PersistentVolumeClaim>(&default_namespace_key("other")).expect("the claim");
    assert_eq!(bound.spec.volume_name, "large");
}

#[test]
fn unbound_claim_records_the_reason_in_an_event() {
    let mut harness = Harness::with_controller::<VolumeBinderController>();
    let class = |name: &str, provisioner: &str, mode: &str| {
        let json = json!({"metadata": {"name": name}, "provisioner": provisioner,
            "volumeBindingMode": mode});
        object_from_json(Kind::StorageClass, json)
    };
    harness.create(class("by-hand", "kubernetes.io/no-provisioner", "Immediate"));
    harness.create(class("waits", "disk.example.com", "WaitForFirstConsumer"));
    for (name, class) in
        [("a", Some("")), ("b", Some("none")), ("c", Some("by-hand")), ("d", Some("waits"))]
    {
        harness.create(make_claim(name, class));
    }
    harness.run_until_idle();
    let events = harness.event_messages().join("\n");
    for part in [
        "FailedBinding: no persistent volumes available",
        "ProvisioningFailed: storageclass.storage.k8s.io \"none\" not found",
        "ProvisioningFailed: no volume plugin matched name: kubernetes.io/no-provisioner",
        "WaitForFirstConsumer: waiting for first consumer to be created before binding",
    ] {
        assert!(events.contains(part), "{part} is missing in\n{events}");
    }
}
