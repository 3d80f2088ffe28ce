//! Adds the volumes and storage classes that a dump omits but its claims reference.

use serde_json::{Value as Json, json};

use crate::api::persistent_volume::PROVISIONED_BY;
use crate::api::persistent_volume_claim::{PROVISIONER, SELECTED_NODE, class_of_template};
use crate::api::storage_capacity::tracks_capacity;
use crate::api::volume_source::is_file_server_driver;
use crate::api::well_known_constants::LABEL_ZONE;
use crate::api::{
    Kind, Node, Object, PersistentVolume, PersistentVolumeClaim, Resource as _, StatefulSet,
    StorageClass, Str,
};
use crate::kernel::OrderedMap;

/// Who has made volumes of which nothing is known.
const UNKNOWN: &str = "nfs.example.com";

/// The volumes of bound claims, and the classes of claims, volumes and sets, as far as they are not
/// among the objects.
pub(super) fn missing(objects: &[&Object]) -> Vec<Object> {
    let is_there = |kind: Kind, name: &str| {
        objects.iter().any(|own| own.kind() == kind && own.meta().name == name)
    };
    let mut made = Vec::new();
    let mut make = |kind: Kind, json: Json| made.extend(Object::from_json(kind, json));
    let mut classes: OrderedMap<Str, (Str, bool)> = OrderedMap::new();
    let mut default = None;
    for claim in objects.iter().filter_map(|own| PersistentVolumeClaim::of(own)) {
        let annotations = &claim.metadata.annotations;
        let driver = annotations.get(&PROVISIONER).cloned().unwrap_or_else(|| UNKNOWN.into());
        let node = annotations.get(&SELECTED_NODE);
        if claim.is_bound() && !is_there(Kind::PersistentVolume, &claim.spec.volume_name) {
            let zone = node
                .filter(|_| !is_file_server_driver(&driver))
                .and_then(|name| zone(objects, name));
            make(Kind::PersistentVolume, volume(claim, &driver, zone));
        }
        if !claim.class().is_empty() {
            let known = classes.entry(claim.class().into()).or_insert((driver, false));
            known.1 |= node.is_some();
            if has_no_class_in_its_set(objects, claim) {
                default = Some(Str::from(claim.class()));
            }
        }
    }
    for volume in objects.iter().filter_map(|own| PersistentVolume::of(own)) {
        let class = Str::from(volume.class());
        if let Some(driver) = volume.metadata.annotations.get(&PROVISIONED_BY)
            && !class.is_empty()
        {
            classes.entry(class).or_default().0 = driver.clone();
        }
    }
    for (name, (driver, waits)) in classes {
        if !is_there(Kind::StorageClass, &name) {
            let mode = if waits { "WaitForFirstConsumer" } else { "Immediate" };
            let is_default = (default.as_ref() == Some(&name)).to_string();
            make(
                Kind::StorageClass,
                json!({
                    "metadata": {"name": name.as_str(), "annotations":
                        {"storageclass.kubernetes.io/is-default-class": is_default}},
                    "provisioner": driver.as_str(), "volumeBindingMode": mode,
                }),
            );
        }
    }
    let rooms: Vec<Object> = unpublished(objects, &made).collect();
    made.extend(rooms);
    made
}

/// Room without end for the classes of drivers that publish theirs, where the dump has left all of that out.
fn unpublished<'o>(objects: &'o [&'o Object], made: &'o [Object]) -> impl Iterator<Item = Object> {
    let is_left_out = objects.iter().all(|own| own.kind() != Kind::CSIStorageCapacity);
    let classes = objects.iter().copied().chain(made).filter_map(StorageClass::of);
    let tracked = classes.filter(move |class| {
        let mut drivers = objects.iter().filter(|own| own.kind() == Kind::CSIDriver);
        is_left_out && drivers.any(|own| own.meta().name == class.driver() && tracks_capacity(own))
    });
    tracked.filter_map(|class| {
        let name = class.metadata.name.as_str();
        let json = json!({"metadata": {"name": name, "namespace": "kube-system"},
            "storageClassName": name, "nodeTopology": {}, "maximumVolumeSize": "1Ei"});
        Object::from_json(Kind::CSIStorageCapacity, json).ok()
    })
}

fn zone(objects: &[&Object], node: &str) -> Option<Str> {
    let mut nodes = objects.iter().filter_map(|own| Node::of(own));
    nodes.find(|own| own.metadata.name == node)?.metadata.labels.get(&LABEL_ZONE).cloned()
}

/// Whether the claim was made from a template without a class: it got the default one.
fn has_no_class_in_its_set(objects: &[&Object], claim: &PersistentVolumeClaim) -> bool {
    let mut sets = objects.iter().filter_map(|own| StatefulSet::of(own));
    sets.any(|set| {
        set.metadata.namespace == claim.metadata.namespace
            && set.spec.volume_claim_templates.iter().any(|own| {
                let name = own.pointer("/metadata/name").and_then(Json::as_str).unwrap_or_default();
                class_of_template(own).is_none()
                    && claim.metadata.name.starts_with(&format!("{name}-{}-", set.metadata.name))
            })
    })
}

/// A bound volume as its claim tells of it.
fn volume(claim: &PersistentVolumeClaim, driver: &str, zone: Option<Str>) -> Json {
    let (meta, name) = (&claim.metadata, claim.spec.volume_name.as_str());
    let mut json = json!({
        "metadata": {"name": name},
        "spec": {
            "accessModes": claim.status.access_modes, "capacity": claim.status.capacity,
            "storageClassName": claim.class(), "persistentVolumeReclaimPolicy": "Retain",
            "csi": {"driver": driver, "volumeHandle": name},
            "claimRef": {"namespace": meta.namespace.as_str(), "name": meta.name.as_str(),
                "uid": meta.uid.to_string()},
        },
        "status": {"phase": "Bound"},
    });
    if let Some(zone) = zone {
        let here = json!({"key": LABEL_ZONE.as_str(), "operator": "In", "values": [zone.as_str()]});
        let terms = json!([{"matchExpressions": [here]}]);
        json["spec"]["nodeAffinity"] = json!({"required": {"nodeSelectorTerms": terms}});
    }
    json
}
