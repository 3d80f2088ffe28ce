//! Validates the objects that storage and device drivers publish, and the classes that select them.
//!
//! Source: kubernetes/kubernetes:pkg/apis/{storage,resource}/validation/validation.go.

use serde::Deserialize as _;
use serde_json::Value;

use crate::api::name_syntax::is_qualified_name;
use crate::api::{Quantity, Stored};

use super::object_meta::{check_key, no_label, no_subdomain};
use super::{FieldError, items, text};

/// The fields of which exactly one says which machines reach the devices of a slice.
const REACH: [&str; 4] = ["nodeName", "nodeSelector", "allNodes", "perDeviceNodeSelection"];

fn word<'a>(own: &'a Stored, pointer: &str) -> &'a str {
    own.at(pointer).and_then(Value::as_str).unwrap_or_default()
}

/// Source: `ValidateCSIDriver`.
pub(super) fn check_csi_driver(own: &Stored, errors: &mut Vec<FieldError>) {
    let known = ["Persistent", "Ephemeral"];
    let modes = items(own.at("/spec/volumeLifecycleModes")).filter_map(|(_, mode)| mode.as_str());
    for mode in modes.filter(|mode| !known.contains(mode)) {
        errors.push(FieldError::not_supported("spec.volumeLifecycleModes", mode, &known));
    }
}

/// Source: `ValidateCSIStorageCapacity`.
pub(super) fn check_capacity(own: &Stored, errors: &mut Vec<FieldError>) {
    no_subdomain("storageClassName", word(own, "/storageClassName"), errors);
    let capacity = own.at("/capacity").and_then(|own| Quantity::deserialize(own).ok());
    if let Some(capacity) = capacity.filter(|own| own.nano < 0) {
        let why = "must be greater than or equal to 0";
        errors.push(FieldError::invalid_text("capacity", &capacity.to_string(), why));
    }
}

/// Source: `ValidateVolumeAttributesClass`.
pub(super) fn check_attributes_class(own: &Stored, errors: &mut Vec<FieldError>) {
    match word(own, "/driverName") {
        "" => errors.push(FieldError::required("driverName", "")),
        name => check_key(&name.to_ascii_lowercase(), "driverName", errors),
    }
    if own.at("/parameters").and_then(Value::as_object).is_none_or(serde_json::Map::is_empty) {
        errors.push(FieldError::required("parameters", "must contain at least one key/value pair"));
    }
}

/// Source: `ValidateDeviceClass`.
pub(super) fn check_device_class(own: &Stored, errors: &mut Vec<FieldError>) {
    let Some(name) = own.at("/spec/extendedResourceName").and_then(Value::as_str) else { return };
    if !name.contains('/') || name.contains("kubernetes.io/") || !is_qualified_name(name) {
        let why = "must be a valid extended resource name";
        errors.push(FieldError::invalid_text("spec.extendedResourceName", name, why));
    }
}

/// Source: `ValidateResourceSlice`.
pub(super) fn check_device_slice(own: &Stored, errors: &mut Vec<FieldError>) {
    let spec = own.at("/spec").unwrap_or(&Value::Null);
    for (field, pointer) in [("driver", "/spec/driver"), ("pool.name", "/spec/pool/name")] {
        if word(own, pointer).is_empty() {
            errors.push(FieldError::required(format!("spec.{field}"), ""));
        }
    }
    let count = own.at("/spec/pool/resourceSliceCount").and_then(Value::as_i64).unwrap_or(0);
    if count <= 0 {
        let (path, why) = ("spec.pool.resourceSliceCount", "must be greater than zero");
        errors.push(FieldError::invalid(path, count.to_string(), why));
    }
    if REACH.into_iter().filter(|field| spec.get(field).is_some()).count() != 1 {
        let why = "exactly one of `nodeName`, `nodeSelector`, `allNodes`, `perDeviceNodeSelection` \
                   is required";
        errors.push(FieldError::invalid("spec", "", why));
    }
    let mut names = Vec::new();
    for (place, device) in items(spec.get("devices")) {
        let (name, path) = (text(device, "name"), format!("spec.devices[{place}].name"));
        no_label(&path, name, errors);
        if names.contains(&name) {
            errors.push(FieldError::duplicate(path, name));
        }
        names.push(name);
    }
}

/// Checks that a migration says what it writes anew.
///
/// Source: kubernetes/kubernetes:pkg/apis/storagemigration/validation/validation.go.
pub(super) fn check_migration(own: &Stored, errors: &mut Vec<FieldError>) {
    if word(own, "/spec/resource/resource").is_empty() {
        errors.push(FieldError::required("spec.resource.resource", "resource is required"));
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use crate::api::Kind;
    use crate::api::validation::said;

    #[test]
    fn what_drivers_say_is_held_to_its_rules() {
        let pool = json!({"name": "n1", "resourceSliceCount": 1});
        let slice = |devices| json!({"spec": {"driver": "a.b", "pool": pool, "nodeName": "n1", "devices": devices}});
        let class = |name: &str| json!({"spec": {"extendedResourceName": name}});
        let modes = |mode: &str| json!({"spec": {"volumeLifecycleModes": [mode]}});
        let room = |size: &str| json!({"storageClassName": "fast", "capacity": size});
        let tuned = |parameters| json!({"driverName": "a.b", "parameters": parameters});
        for (kind, good, bad, path) in [
            (Kind::CSIDriver, modes("Ephemeral"), modes("Inline"), "spec.volumeLifecycleModes"),
            (Kind::CSIStorageCapacity, room("1Gi"), room("-1Gi"), "capacity"),
            (Kind::VolumeAttributesClass, tuned(json!({"a": "b"})), tuned(json!({})), "parameters"),
            (Kind::DeviceClass, class("a.b/gpu"), class("gpu"), "spec.extendedResourceName"),
            (
                Kind::ResourceSlice,
                slice(json!([{"name": "a"}])),
                slice(json!([{"name": "a"}, {"name": "a"}])),
                "spec.devices[1].name",
            ),
        ] {
            assert_eq!(said(kind, good), [""; 0], "{kind}");
            let told = said(kind, bad);
            assert!(told.len() == 1 && told[0].starts_with(path), "{kind}: {told:?}");
        }
    }
}
