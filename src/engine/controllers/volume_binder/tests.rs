//! Tests of binding claims to volumes.

use super::super::test_harness::{Rig, key};
use super::*;
use serde_json::{Value, json};

fn made(kind: Kind, json: Value) -> Object {
    let mut object = Object::from_json(kind, json).expect("an object");
    object.complete();
    object
}

fn claim(name: &str, class: Option<&str>) -> Object {
    made(
        Kind::PersistentVolumeClaim,
        json!({
            "metadata": {"name": name, "namespace": "default"},
            "spec": {"accessModes": ["ReadWriteOnce"], "storageClassName": class,
                "resources": {"requests": {"storage": "2Gi"}}},
        }),
    )
}

fn volume(name: &str, size: &str) -> Object {
    let spec = json!({"capacity": {"storage": size}, "accessModes": ["ReadWriteOnce"],
        "hostPath": {"path": "/data"}});
    made(Kind::PersistentVolume, json!({"metadata": {"name": name}, "spec": spec}))
}

#[test]
fn a_claim_gets_the_smallest_volume_that_fits_and_leaves_it_released() {
    let mut rig = Rig::of::<VolumeBinderController>();
    for (name, size) in [("large", "9Gi"), ("small", "1Gi"), ("fits", "3Gi")] {
        rig.create(volume(name, size));
    }
    rig.settle();
    rig.create(claim("data", Some("")));
    rig.settle();
    let phase = |rig: &Rig, name: &str| {
        let volume = rig.get::<PersistentVolume>(&ObjectKey::new("", name)).expect("there");
        volume.status.phase.to_string()
    };
    let own = rig.get::<PersistentVolumeClaim>(&key("data")).expect("the claim");
    assert!(own.is_bound());
    assert_eq!((own.spec.volume_name.as_str(), phase(&rig, "fits").as_str()), ("fits", "Bound"));
    assert_eq!(phase(&rig, "large"), "Available");
    rig.remove(Kind::PersistentVolumeClaim, &key("data"));
    rig.settle();
    assert_eq!(phase(&rig, "fits"), "Released");
    // Nobody gets what another one has left behind.
    rig.create(claim("other", Some("")));
    rig.settle();
    let own = rig.get::<PersistentVolumeClaim>(&key("other")).expect("the claim");
    assert_eq!(own.spec.volume_name, "large");
}

#[test]
fn a_claim_in_vain_says_why() {
    let mut rig = Rig::of::<VolumeBinderController>();
    let class = |name: &str, provisioner: &str, mode: &str| {
        let json = json!({"metadata": {"name": name}, "provisioner": provisioner,
            "volumeBindingMode": mode});
        made(Kind::StorageClass, json)
    };
    rig.create(class("by-hand", "kubernetes.io/no-provisioner", "Immediate"));
    rig.create(class("waits", "disk.example.com", "WaitForFirstConsumer"));
    for (name, class) in
        [("a", Some("")), ("b", Some("none")), ("c", Some("by-hand")), ("d", Some("waits"))]
    {
        rig.create(claim(name, class));
    }
    rig.settle();
    let told = rig.told().join("\n");
    for part in [
        "FailedBinding: no persistent volumes available",
        "ProvisioningFailed: storageclass.storage.k8s.io \"none\" not found",
        "ProvisioningFailed: no volume plugin matched name: kubernetes.io/no-provisioner",
        "WaitForFirstConsumer: waiting for first consumer to be created before binding",
    ] {
        assert!(told.contains(part), "{part} is missing in\n{told}");
    }
}
