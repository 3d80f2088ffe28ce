//! Adds the volumes and storage classes that a dump omits but its claims reference.

use serde_json::{Value as Json, json};

use crate::api::persistent_volume::PROVISIONED_BY;
use crate::api::persistent_volume_claim::{PROVISIONER, SELECTED_NODE, template_storage_class};
use crate::api::storage_capacity::is_capacity_tracking_enabled;
use crate::api::volume_source::is_file_server_driver;
use crate::api::well_known_constants::LABEL_ZONE;
use crate::api::{
    Kind, Node, Object, PersistentVolume, PersistentVolumeClaim, Resource as _, StatefulSet,
    StorageClass, Str,
};
use crate::kernel::OrderedMap;

const UNKNOWN_PROVISIONER: &str = "nfs.example.com";

/// Generates the PersistentVolumes and StorageClasses that `objects` reference but do not contain.
pub(super) fn generate_missing_storage(objects: &[&Object]) -> Vec<Object> {
    let exists = |kind: Kind, name: &str| {
        objects.iter().any(|object| object.kind() == kind && object.meta().name == name)
    };
    let mut generated = Vec::new();
    let mut add = |kind: Kind, json: Json| generated.extend(Object::from_json(kind, json));
    let mut classes: OrderedMap<Str, (Str, bool)> = OrderedMap::new();
    let mut default = None;
    for claim in objects.iter().filter_map(|object| PersistentVolumeClaim::of(object)) {
        let annotations = &claim.metadata.annotations;
        let driver =
            annotations.get(&PROVISIONER).cloned().unwrap_or_else(|| UNKNOWN_PROVISIONER.into());
        let node = annotations.get(&SELECTED_NODE);
        if claim.is_bound() && !exists(Kind::PersistentVolume, &claim.spec.volume_name) {
            let zone = node
                .filter(|_| !is_file_server_driver(&driver))
                .and_then(|name| node_zone(objects, name));
            add(Kind::PersistentVolume, volume_for_claim(claim, &driver, zone));
        }
        if !claim.class().is_empty() {
            let entry = classes.entry(claim.class().into()).or_insert((driver, false));
            entry.1 |= node.is_some();
            if uses_default_class(objects, claim) {
                default = Some(Str::from(claim.class()));
            }
        }
    }
    for volume in objects.iter().filter_map(|object| PersistentVolume::of(object)) {
        let class = Str::from(volume.class());
        if let Some(driver) = volume.metadata.annotations.get(&PROVISIONED_BY)
            && !class.is_empty()
        {
            classes.entry(class).or_default().0 = driver.clone();
        }
    }
    for (name, (driver, waits)) in classes {
        if !exists(Kind::StorageClass, &name) {
            let mode = if waits { "WaitForFirstConsumer" } else { "Immediate" };
            let is_default = (default.as_ref() == Some(&name)).to_string();
            add(
                Kind::StorageClass,
                json!({
                    "metadata": {"name": name.as_str(), "annotations":
                        {"storageclass.kubernetes.io/is-default-class": is_default}},
                    "provisioner": driver.as_str(), "volumeBindingMode": mode,
                }),
            );
        }
    }
    let capacities: Vec<Object> = generate_missing_capacities(objects, &generated).collect();
    generated.extend(capacities);
    generated
}

/// Generates unlimited capacity for drivers with capacity tracking, if the dump has no CSIStorageCapacity
/// objects.
fn generate_missing_capacities<'o>(
    objects: &'o [&'o Object],
    generated: &'o [Object],
) -> impl Iterator<Item = Object> {
    let is_left_out = objects.iter().all(|object| object.kind() != Kind::CSIStorageCapacity);
    let classes = objects.iter().copied().chain(generated).filter_map(StorageClass::of);
    let tracked = classes.filter(move |class| {
        let mut drivers = objects.iter().filter(|object| object.kind() == Kind::CSIDriver);
        is_left_out
            && drivers.any(|object| {
                object.meta().name == class.driver() && is_capacity_tracking_enabled(object)
            })
    });
    tracked.filter_map(|class| {
        let name = class.metadata.name.as_str();
        let json = json!({"metadata": {"name": name, "namespace": "kube-system"},
            "storageClassName": name, "nodeTopology": {}, "maximumVolumeSize": "1Ei"});
        Object::from_json(Kind::CSIStorageCapacity, json).ok()
    })
}

fn node_zone(objects: &[&Object], node: &str) -> Option<Str> {
    let mut nodes = objects.iter().filter_map(|object| Node::of(object));
    nodes.find(|object| object.metadata.name == node)?.metadata.labels.get(&LABEL_ZONE).cloned()
}

/// Whether the claim comes from a StatefulSet template that sets no class.
fn uses_default_class(objects: &[&Object], claim: &PersistentVolumeClaim) -> bool {
    let mut sets = objects.iter().filter_map(|object| StatefulSet::of(object));
    sets.any(|set| {
        set.metadata.namespace == claim.metadata.namespace
            && set.spec.volume_claim_templates.iter().any(|template| {
                let name =
                    template.pointer("/metadata/name").and_then(Json::as_str).unwrap_or_default();
                template_storage_class(template).is_none()
                    && claim.metadata.name.starts_with(&format!("{name}-{}-", set.metadata.name))
            })
    })
}

fn volume_for_claim(claim: &PersistentVolumeClaim, driver: &str, zone: Option<Str>) -> Json {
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
        let requirement =
            json!({"key": LABEL_ZONE.as_str(), "operator": "In", "values": [zone.as_str()]});
        let terms = json!([{"matchExpressions": [requirement]}]);
        json["spec"]["nodeAffinity"] = json!({"required": {"nodeSelectorTerms": terms}});
    }
    json
}
