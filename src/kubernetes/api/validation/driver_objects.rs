//! Validates the objects that storage and device drivers publish, and the classes that select them.
//!
//! Source: kubernetes/kubernetes:pkg/apis/{storage,resource}/validation/validation.go.

use serde::Deserialize as _;
use serde_json::Value;

use crate::api::name_syntax::is_qualified_name;
use crate::api::{Quantity, Unstructured};

use super::object_meta::{check_dns_label, check_dns_subdomain, check_label_key};
use super::{FieldError, indexed_items, str_field};

/// A ResourceSlice must set exactly one of these fields.
const NODE_SELECTION_FIELDS: [&str; 4] =
    ["nodeName", "nodeSelector", "allNodes", "perDeviceNodeSelection"];

fn string_at<'a>(object: &'a Unstructured, pointer: &str) -> &'a str {
    object.at(pointer).and_then(Value::as_str).unwrap_or_default()
}

/// Source: `ValidateCSIDriver`.
pub(super) fn check_csi_driver(object: &Unstructured, errors: &mut Vec<FieldError>) {
    let allowed = ["Persistent", "Ephemeral"];
    let modes = indexed_items(object.at("/spec/volumeLifecycleModes"))
        .filter_map(|(_, mode)| mode.as_str());
    for mode in modes.filter(|mode| !allowed.contains(mode)) {
        errors.push(FieldError::not_supported("spec.volumeLifecycleModes", mode, &allowed));
    }
}

/// Source: `ValidateCSIStorageCapacity`.
pub(super) fn check_capacity(object: &Unstructured, errors: &mut Vec<FieldError>) {
    check_dns_subdomain("storageClassName", string_at(object, "/storageClassName"), errors);
    let capacity = object.at("/capacity").and_then(|json| Quantity::deserialize(json).ok());
    if let Some(capacity) = capacity.filter(|amount| amount.nano < 0) {
        let detail = "must be greater than or equal to 0";
        errors.push(FieldError::invalid_text("capacity", &capacity.to_string(), detail));
    }
}

/// Source: `ValidateVolumeAttributesClass`.
pub(super) fn check_attributes_class(object: &Unstructured, errors: &mut Vec<FieldError>) {
    match string_at(object, "/driverName") {
        "" => errors.push(FieldError::required("driverName", "")),
        name => check_label_key(&name.to_ascii_lowercase(), "driverName", errors),
    }
    if object.at("/parameters").and_then(Value::as_object).is_none_or(serde_json::Map::is_empty) {
        errors.push(FieldError::required("parameters", "must contain at least one key/value pair"));
    }
}

/// Source: `ValidateDeviceClass`.
pub(super) fn check_device_class(object: &Unstructured, errors: &mut Vec<FieldError>) {
    let Some(name) = object.at("/spec/extendedResourceName").and_then(Value::as_str) else {
        return;
    };
    if !name.contains('/') || name.contains("kubernetes.io/") || !is_qualified_name(name) {
        let detail = "must be a valid extended resource name";
        errors.push(FieldError::invalid_text("spec.extendedResourceName", name, detail));
    }
}

/// Source: `ValidateResourceSlice`.
pub(super) fn check_device_slice(object: &Unstructured, errors: &mut Vec<FieldError>) {
    let spec = object.at("/spec").unwrap_or(&Value::Null);
    for (field, pointer) in [("driver", "/spec/driver"), ("pool.name", "/spec/pool/name")] {
        if string_at(object, pointer).is_empty() {
            errors.push(FieldError::required(format!("spec.{field}"), ""));
        }
    }
    let count = object.at("/spec/pool/resourceSliceCount").and_then(Value::as_i64).unwrap_or(0);
    if count <= 0 {
        let (path, detail) = ("spec.pool.resourceSliceCount", "must be greater than zero");
        errors.push(FieldError::invalid(path, count.to_string(), detail));
    }
    if NODE_SELECTION_FIELDS.into_iter().filter(|field| spec.get(field).is_some()).count() != 1 {
        let detail = "exactly one of `nodeName`, `nodeSelector`, `allNodes`, `perDeviceNodeSelection` \
                   is required";
        errors.push(FieldError::invalid("spec", "", detail));
    }
    let mut names = Vec::new();
    for (index, device) in indexed_items(spec.get("devices")) {
        let (name, path) = (str_field(device, "name"), format!("spec.devices[{index}].name"));
        check_dns_label(&path, name, errors);
        if names.contains(&name) {
            errors.push(FieldError::duplicate(path, name));
        }
        names.push(name);
    }
}

/// Checks that a StorageVersionMigration names a resource.
///
/// Source: kubernetes/kubernetes:pkg/apis/storagemigration/validation/validation.go.
pub(super) fn check_migration(object: &Unstructured, errors: &mut Vec<FieldError>) {
    if string_at(object, "/spec/resource/resource").is_empty() {
        errors.push(FieldError::required("spec.resource.resource", "resource is required"));
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use crate::api::Kind;
    use crate::api::validation::validation_errors_on_create;

    #[test]
    fn validates_csi_and_device_driver_objects() {
        let pool = json!({"name": "n1", "resourceSliceCount": 1});
        let slice = |devices| json!({"spec": {"driver": "a.b", "pool": pool, "nodeName": "n1", "devices": devices}});
        let class = |name: &str| json!({"spec": {"extendedResourceName": name}});
        let modes = |mode: &str| json!({"spec": {"volumeLifecycleModes": [mode]}});
        let capacity = |size: &str| json!({"storageClassName": "fast", "capacity": size});
        let attributes = |parameters| json!({"driverName": "a.b", "parameters": parameters});
        for (kind, valid, invalid, path) in [
            (Kind::CSIDriver, modes("Ephemeral"), modes("Inline"), "spec.volumeLifecycleModes"),
            (Kind::CSIStorageCapacity, capacity("1Gi"), capacity("-1Gi"), "capacity"),
            (
                Kind::VolumeAttributesClass,
                attributes(json!({"a": "b"})),
                attributes(json!({})),
                "parameters",
            ),
            (Kind::DeviceClass, class("a.b/gpu"), class("gpu"), "spec.extendedResourceName"),
            (
                Kind::ResourceSlice,
                slice(json!([{"name": "a"}])),
                slice(json!([{"name": "a"}, {"name": "a"}])),
                "spec.devices[1].name",
            ),
        ] {
            assert_eq!(validation_errors_on_create(kind, valid), [""; 0], "{kind}");
            let errors = validation_errors_on_create(kind, invalid);
            assert!(errors.len() == 1 && errors[0].starts_with(path), "{kind}: {errors:?}");
        }
    }
}
