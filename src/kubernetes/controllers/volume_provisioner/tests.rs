//! Tests of dynamic provisioning.

use super::super::test_harness::{Harness, default_namespace_key};
use super::super::volume_binder::VolumeBinderController;
use super::super::work_queue_runner::Runner;
use super::*;
use crate::api::Object;
use crate::api::storage_class::LOCAL_PATH;
use serde_json::{Value, json};

fn create_from_json(harness: &mut Harness, kind: Kind, json: Value) {
    let mut object = Object::from_json(kind, json).expect("an object");
    object.complete();
    harness.create(object);
}

/// A harness with one StorageClass and one claim that uses it.
fn harness_with_claim(provisioner: &str, mode: &str, access: &str) -> Harness {
    harness_with_claim_spec(provisioner, mode, &json!({"accessModes": [access]}))
}

/// Like `harness_with_claim`, but adds extra fields to the claim's `spec`.
fn harness_with_claim_spec(provisioner: &str, mode: &str, overrides: &Value) -> Harness {
    let mut harness = Harness::new(&[
        Runner::<VolumeBinderController>::ENTRY,
        Runner::<VolumeProvisioner>::ENTRY,
    ]);
    let labels = json!({"kubernetes.io/hostname": "n1", "topology.kubernetes.io/zone": "a"});
    create_from_json(
        &mut harness,
        Kind::Node,
        json!({"metadata": {"name": "n1", "labels": labels}}),
    );
    let class = json!({"metadata": {"name": "fast"}, "provisioner": provisioner,
        "volumeBindingMode": mode});
    create_from_json(&mut harness, Kind::StorageClass, class);
    let mut spec = json!({"accessModes": ["ReadWriteOnce"], "storageClassName": "fast",
        "resources": {"requests": {"storage": "2Gi"}}});
    for (field, value) in overrides.as_object().into_iter().flatten() {
        spec[field.as_str()] = value.clone();
    }
    let meta = json!({"name": "data", "namespace": "default"});
    create_from_json(
        &mut harness,
        Kind::PersistentVolumeClaim,
        json!({"metadata": meta, "spec": spec}),
    );
    harness.advance_clock(PROVISION_DURATION * 3);
    harness
}

fn node_affinity_json(harness: &Harness) -> String {
    let volumes = harness.list_objects::<PersistentVolume>();
    let affinity = volumes.first().and_then(|volume| volume.spec.node_affinity.clone());
    serde_json::to_string(&affinity).expect("JSON")
}

#[test]
fn volume_is_provisioned_on_the_selected_node_and_deleted_with_its_claim() {
    let mut harness = harness_with_claim(&LOCAL_PATH, "WaitForFirstConsumer", "ReadWriteOnce");
    assert!(harness.list_objects::<PersistentVolume>().is_empty(), "it waits for its pod");
    harness.modify::<PersistentVolumeClaim>(&default_namespace_key("data"), |claim| {
        claim.metadata.annotations = claim.metadata.annotations.with(SELECTED_NODE, "n1");
    });
    harness.advance_clock(PROVISION_DURATION * 3);
    assert!(
        harness
            .get::<PersistentVolumeClaim>(&default_namespace_key("data"))
            .is_some_and(|claim| claim.is_bound())
    );
    assert!(node_affinity_json(&harness).contains("hostname"), "{}", node_affinity_json(&harness));
    harness.remove(Kind::PersistentVolumeClaim, &default_namespace_key("data"));
    harness.advance_clock(PROVISION_DURATION * 3);
    assert!(harness.list_objects::<PersistentVolume>().is_empty());
}

#[test]
fn disk_volumes_are_limited_to_one_zone_and_node_unlike_nfs_volumes() {
    let disk = harness_with_claim("disk.example.com", "Immediate", "ReadWriteOnce");
    assert!(node_affinity_json(&disk).contains("zone"), "{}", node_affinity_json(&disk));
    let server = harness_with_claim("nfs.example.com", "Immediate", "ReadWriteMany");
    assert_eq!(
        (node_affinity_json(&server).as_str(), server.list_objects::<PersistentVolume>().len()),
        ("null", 1)
    );
    let shared = harness_with_claim("ebs.csi.aws.com", "Immediate", "ReadWriteMany");
    assert!(shared.list_objects::<PersistentVolume>().is_empty());
    assert!(shared.event_messages().iter().any(|event| event.starts_with("ProvisioningFailed")));
}

#[test]
fn legacy_provisioners_create_csi_or_nfs_volumes_unless_unsupported() {
    let rows = [
        ("kubernetes.io/aws-ebs", r#""driver":"ebs.csi.aws.com""#),
        ("kubernetes.io/azure-file", r#""driver":"file.csi.azure.com""#),
        ("kubernetes.io/gce-pd", r#""driver":"pd.csi.storage.gke.io""#),
        ("kubernetes.io/portworx-volume", r#""driver":"pxd.portworx.com""#),
        ("k8s-sigs.io/nfs-subdir-external-provisioner", r#""server":"k8s-sigs.io""#),
        ("ceph.com/rbd", r#""server":"ceph.com""#),
        ("kubernetes.io/glusterfs", ""),
    ];
    for (provisioner, source) in rows {
        let harness = harness_with_claim(provisioner, "Immediate", "ReadWriteOnce");
        let volumes = harness.list_objects::<PersistentVolume>();
        let Some(volume) = volumes.first() else {
            let message = format!("no volume plugin matched name: {provisioner}");
            assert!(
                source.is_empty()
                    && harness.event_messages().iter().any(|event| event.contains(&message))
            );
            continue;
        };
        let json = Object::from(PersistentVolume::clone(volume));
        let errors = crate::api::validation::validate_create(&json);
        assert!(errors.is_empty(), "{provisioner}: {errors:?}");
        let json = json.to_json().to_string();
        assert!(!source.is_empty() && json.contains(source), "{provisioner}: {json}");
    }
    let shared = harness_with_claim("kubernetes.io/aws-ebs", "Immediate", "ReadWriteMany");
    assert!(shared.list_objects::<PersistentVolume>().is_empty());
}

#[test]
fn drivers_reject_unsupported_claims() {
    let (local, minikube) = ("rancher.io/local-path", "k8s.io/minikube-hostpath");
    let (disk, server) = ("disk.example.com", "nfs.example.com");
    let plain = json!({});
    let block = json!({"volumeMode": "Block"});
    let selects = json!({"selector": {"matchLabels": {"disk": "ssd"}}});
    let rows = [
        (local, &plain, "configuration error, no node was specified"),
        (local, &block, "rancher.io/local-path does not support block volume provisioning"),
        (local, &selects, "claim.Spec.Selector is not supported"),
        (minikube, &plain, ""),
        (minikube, &block, "does not support block"),
        (minikube, &selects, ""),
        (disk, &block, ""),
        (disk, &selects, "claim Selector is not supported"),
        (server, &plain, ""),
        (server, &block, "block volume capability not supported"),
    ];
    for (driver, overrides, expected) in rows {
        let harness = harness_with_claim_spec(driver, "Immediate", overrides);
        let mut events = harness.event_messages().into_iter();
        let failure =
            events.find(|event| event.starts_with("ProvisioningFailed")).unwrap_or_default();
        let provisioned = !harness.list_objects::<PersistentVolume>().is_empty();
        assert_eq!(provisioned, expected.is_empty(), "{driver} {overrides}");
        assert!(
            failure.contains(expected) && failure.is_empty() == provisioned,
            "{driver} {overrides}: {failure}"
        );
    }
}

#[test]
fn failed_provisioning_is_retried_with_backoff() {
    let mut shared = harness_with_claim("ebs.csi.aws.com", "Immediate", "ReadWriteMany");
    let mut failures = |after: Span| -> usize {
        shared.advance_clock(after);
        shared
            .event_messages()
            .iter()
            .filter(|event| event.starts_with("ProvisioningFailed"))
            .count()
    };
    let soon = failures(Span::mins(2));
    assert!((5..=7).contains(&soon), "{soon}");
    let later = failures(Span::hours(1)) - soon;
    assert!((10..=16).contains(&later), "{later}");
}

#[test]
fn volume_is_expanded_when_its_claim_grows() {
    let mut harness = harness_with_claim("disk.example.com", "Immediate", "ReadWriteOnce");
    harness.modify::<PersistentVolumeClaim>(&default_namespace_key("data"), |claim| {
        let size = "5Gi".parse().expect("a size");
        claim.spec.resources.requests.insert(arcstr::literal!("storage"), size);
    });
    harness.advance_clock(PROVISION_DURATION * 3);
    let claim =
        harness.get::<PersistentVolumeClaim>(&default_namespace_key("data")).expect("the claim");
    assert_eq!(claim.status.capacity.get("storage").map(ToString::to_string), Some("5Gi".into()));
}
