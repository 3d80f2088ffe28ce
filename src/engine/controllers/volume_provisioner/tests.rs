//! Tests of dynamic provisioning.

use super::super::test_harness::{Rig, key};
use super::super::volume_binder::VolumeBinderController;
use super::super::work_queue_runner::Runner;
use super::*;
use crate::api::Object;
use crate::api::storage_class::LOCAL_PATH;
use serde_json::{Value, json};

fn make(rig: &mut Rig, kind: Kind, json: Value) {
    let mut object = Object::from_json(kind, json).expect("an object");
    object.complete();
    rig.create(object);
}

/// A cluster with a class, and a claim of it.
fn rig(provisioner: &str, mode: &str, access: &str) -> Rig {
    rig_with(provisioner, mode, &json!({"accessModes": [access]}))
}

/// The same, with further fields in the `spec` of the claim.
fn rig_with(provisioner: &str, mode: &str, wanted: &Value) -> Rig {
    let mut rig =
        Rig::new(&[Runner::<VolumeBinderController>::ENTRY, Runner::<VolumeProvisioner>::ENTRY]);
    let labels = json!({"kubernetes.io/hostname": "n1", "topology.kubernetes.io/zone": "a"});
    make(&mut rig, Kind::Node, json!({"metadata": {"name": "n1", "labels": labels}}));
    let class = json!({"metadata": {"name": "fast"}, "provisioner": provisioner,
        "volumeBindingMode": mode});
    make(&mut rig, Kind::StorageClass, class);
    let mut spec = json!({"accessModes": ["ReadWriteOnce"], "storageClassName": "fast",
        "resources": {"requests": {"storage": "2Gi"}}});
    for (field, value) in wanted.as_object().into_iter().flatten() {
        spec[field.as_str()] = value.clone();
    }
    let meta = json!({"name": "data", "namespace": "default"});
    make(&mut rig, Kind::PersistentVolumeClaim, json!({"metadata": meta, "spec": spec}));
    rig.pass(WORK_TIME * 3);
    rig
}

fn near(rig: &Rig) -> String {
    let all = rig.all::<PersistentVolume>();
    let near = all.first().and_then(|own| own.spec.node_affinity.clone());
    serde_json::to_string(&near).expect("JSON")
}

#[test]
fn a_volume_is_made_near_the_pod_and_goes_with_its_claim() {
    let mut rig = rig(&LOCAL_PATH, "WaitForFirstConsumer", "ReadWriteOnce");
    assert!(rig.all::<PersistentVolume>().is_empty(), "it waits for its pod");
    rig.change::<PersistentVolumeClaim>(&key("data"), |own| {
        own.metadata.annotations = own.metadata.annotations.with(SELECTED_NODE, "n1");
    });
    rig.pass(WORK_TIME * 3);
    assert!(rig.get::<PersistentVolumeClaim>(&key("data")).is_some_and(|own| own.is_bound()));
    assert!(near(&rig).contains("hostname"), "{}", near(&rig));
    rig.remove(Kind::PersistentVolumeClaim, &key("data"));
    rig.pass(WORK_TIME * 3);
    assert!(rig.all::<PersistentVolume>().is_empty());
}

#[test]
fn a_disk_belongs_to_a_zone_a_server_to_none_and_a_folder_to_one_machine() {
    let disk = rig("disk.example.com", "Immediate", "ReadWriteOnce");
    assert!(near(&disk).contains("zone"), "{}", near(&disk));
    let server = rig("nfs.example.com", "Immediate", "ReadWriteMany");
    assert_eq!((near(&server).as_str(), server.all::<PersistentVolume>().len()), ("null", 1));
    let shared = rig("ebs.csi.aws.com", "Immediate", "ReadWriteMany");
    assert!(shared.all::<PersistentVolume>().is_empty());
    assert!(shared.told().iter().any(|told| told.starts_with("ProvisioningFailed")));
}

#[test]
fn provisioners_with_a_slash_make_volumes_of_other_kinds_or_are_gone() {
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
        let rig = rig(provisioner, "Immediate", "ReadWriteOnce");
        let volumes = rig.all::<PersistentVolume>();
        let Some(volume) = volumes.first() else {
            let gone = format!("no volume plugin matched name: {provisioner}");
            assert!(source.is_empty() && rig.told().iter().any(|own| own.contains(&gone)));
            continue;
        };
        let json = Object::from(PersistentVolume::clone(volume));
        let errors = crate::api::validation::validate_create(&json);
        assert!(errors.is_empty(), "{provisioner}: {errors:?}");
        let json = json.to_json().to_string();
        assert!(!source.is_empty() && json.contains(source), "{provisioner}: {json}");
    }
    let shared = rig("kubernetes.io/aws-ebs", "Immediate", "ReadWriteMany");
    assert!(shared.all::<PersistentVolume>().is_empty());
}

#[test]
fn drivers_make_only_what_they_can() {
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
    for (driver, wanted, why) in rows {
        let rig = rig_with(driver, "Immediate", wanted);
        let mut told = rig.told().into_iter();
        let found = told.find(|own| own.starts_with("ProvisioningFailed")).unwrap_or_default();
        let is_made = !rig.all::<PersistentVolume>().is_empty();
        assert_eq!(is_made, why.is_empty(), "{driver} {wanted}");
        assert!(found.contains(why) && found.is_empty() == is_made, "{driver} {wanted}: {found}");
    }
}

#[test]
fn who_fails_waits_longer_each_time() {
    let mut shared = rig("ebs.csi.aws.com", "Immediate", "ReadWriteMany");
    let mut failures = |after: Span| -> usize {
        shared.pass(after);
        shared.told().iter().filter(|told| told.starts_with("ProvisioningFailed")).count()
    };
    let soon = failures(Span::mins(2));
    assert!((5..=7).contains(&soon), "{soon}");
    let later = failures(Span::hours(1)) - soon;
    assert!((10..=16).contains(&later), "{later}");
}

#[test]
fn a_volume_grows_with_its_claim() {
    let mut rig = rig("disk.example.com", "Immediate", "ReadWriteOnce");
    rig.change::<PersistentVolumeClaim>(&key("data"), |own| {
        let size = "5Gi".parse().expect("a size");
        own.spec.resources.requests.insert(arcstr::literal!("storage"), size);
    });
    rig.pass(WORK_TIME * 3);
    let claim = rig.get::<PersistentVolumeClaim>(&key("data")).expect("the claim");
    assert_eq!(claim.status.capacity.get("storage").map(ToString::to_string), Some("5Gi".into()));
}
