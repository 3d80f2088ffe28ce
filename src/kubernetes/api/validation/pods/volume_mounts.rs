//! Validates a container's volume mounts and volume devices.
//!
//! Source: kubernetes/kubernetes:pkg/apis/core/validation/validation.go `validateMountPropagation`
//! `ValidateVolumeDevices`.

use serde_json::Value;

use crate::api::pod_volumes::Volume;
use crate::api::{Container, PodSpec};

use super::pod_volumes::check_descending_path;
use crate::validation::{FieldError, indexed_items, str_field};

const PROPAGATION_MODES: [&str; 3] = ["Bidirectional", "HostToContainer", "None"];

/// Validates a volume mount. Upstream omits the mount's index from most error paths.
pub(crate) fn check_mount(
    container: &Container,
    mount: &Value,
    raw: &Value,
    at: &dyn Fn() -> String,
    index: usize,
    errors: &mut Vec<FieldError>,
) {
    let path = |field: &str| format!("{}.volumeMounts.{field}", at());
    let typed = container.volume_mounts.get(index);
    let (propagation, recursive) =
        (str_field(mount, "mountPropagation"), str_field(mount, "recursiveReadOnly"));
    let expression = str_field(mount, "subPathExpr");
    if !expression.is_empty() {
        if typed.is_some_and(|mount| !mount.sub_path.is_empty()) {
            let message = "subPathExpr and subPath are mutually exclusive";
            let path = format!("{}.volumeMounts[{index}].subPathExpr", at());
            errors.push(FieldError::invalid_text(path, expression, message));
        }
        check_descending_path(expression, &|| path("subPathExpr"), errors);
    }
    let is_privileged =
        raw.pointer("/securityContext/privileged").and_then(Value::as_bool) == Some(true);
    if mount.get("mountPropagation").is_some() && !PROPAGATION_MODES.contains(&propagation) {
        let path = path("mountPropagation");
        errors.push(FieldError::not_supported(path, propagation, &PROPAGATION_MODES));
    } else if propagation == "Bidirectional" && !is_privileged {
        let message = "Bidirectional mount propagation is available only to privileged containers";
        errors.push(FieldError::forbidden(path("mountPropagation"), message));
    }
    let path = || path("recursiveReadOnly");
    match recursive {
        "" if mount.get("recursiveReadOnly").is_none() => {}
        "Disabled" => {}
        "Enabled" | "IfPossible" => {
            if !typed.is_some_and(|mount| mount.read_only) {
                let message = "may only be specified when readOnly is true";
                errors.push(FieldError::forbidden(path(), message));
            }
            if !["", "None"].contains(&propagation) {
                let message =
                    "may only be specified when mountPropagation is None or not specified";
                errors.push(FieldError::forbidden(path(), message));
            }
        }
        _ => {
            let allowed = ["Disabled", "Enabled", "IfPossible"];
            errors.push(FieldError::not_supported(path(), recursive, &allowed));
        }
    }
}

/// Validates the volumes that a container uses as raw block devices.
pub(crate) fn check_volume_devices(
    (container, spec): (&Container, &PodSpec),
    raw: &Value,
    at: &dyn Fn() -> String,
    errors: &mut Vec<FieldError>,
) {
    let devices = || indexed_items(raw.get("volumeDevices"));
    for (index, device) in devices() {
        let (name, device_path) = (str_field(device, "name"), str_field(device, "devicePath"));
        let earlier = |field: &str| {
            let value = str_field(device, field);
            !value.is_empty()
                && devices().take(index).any(|(_, device)| str_field(device, field) == value)
        };
        let mut report = |field: &str, value: &str, failed: bool, message: &str| {
            if failed {
                let path = format!("{}.volumeDevices[{index}].{field}", at());
                errors.push(FieldError::invalid_text(path, value, message));
            }
        };
        let volume = spec.volumes.iter().find(|volume| volume.name == name);
        let is_claim = |volume: &Volume| {
            volume.persistent_volume_claim.is_some() || !volume.ephemeral.is_none()
        };
        let block =
            "can only use volume source type of PersistentVolumeClaim or Ephemeral for block mode";
        let has_backstep = device_path.split('/').any(|step| step == "..");
        let mounts = &container.volume_mounts;
        let name_taken = mounts.iter().any(|mount| mount.name == name);
        let path_taken = mounts.iter().any(|mount| mount.mount_path == device_path);
        report("name", name, earlier("name"), "must be unique");
        report("name", name, volume.is_some_and(|volume| !is_claim(volume)), block);
        report("name", name, name_taken, "must not already exist in volumeMounts");
        report("devicePath", device_path, earlier("devicePath"), "must be unique");
        report("devicePath", device_path, has_backstep, "can not contain backsteps ('..')");
        let message = "must not already exist as a path in volumeMounts";
        report("devicePath", device_path, path_taken && !device_path.is_empty(), message);
        let path = |field: &str| format!("{}.volumeDevices[{index}].{field}", at());
        if name.is_empty() {
            errors.push(FieldError::required(path("name"), ""));
        } else if volume.is_none() {
            errors.push(FieldError::not_found(path("name"), name));
        }
        if device_path.is_empty() {
            errors.push(FieldError::required(path("devicePath"), ""));
        }
    }
    for (index, mount) in container.volume_mounts.iter().enumerate() {
        for (field, value, other, message) in [
            ("name", &mount.name, "name", "must not already exist in volumeDevices"),
            (
                "mountPath",
                &mount.mount_path,
                "devicePath",
                "must not already exist as a path in volumeDevices",
            ),
        ] {
            if !value.is_empty()
                && devices().any(|(_, device)| str_field(device, other) == value.as_str())
            {
                let path = format!("{}.volumeMounts[{index}].{field}", at());
                errors.push(FieldError::invalid_text(path, value, message));
            }
        }
    }
}
