//! Validates a container's volume mounts and volume devices.
//!
//! Source: kubernetes/kubernetes:pkg/apis/core/validation/validation.go `validateMountPropagation`
//! `ValidateVolumeDevices`.

use serde_json::Value;

use crate::api::pod_volumes::Volume;
use crate::api::{Container, PodSpec};

use super::pod_volumes::check_below;
use super::{FieldError, items, text};

/// How mounts inside a mount are passed on.
const PROPAGATIONS: [&str; 3] = ["Bidirectional", "HostToContainer", "None"];

/// Checks how a volume is mounted. Upstream leaves the place of the mount out of most ways.
pub(super) fn check_mount(
    (container, mount): (&Container, &Value),
    left: &Value,
    (at, place): (&dyn Fn() -> String, usize),
    errors: &mut Vec<FieldError>,
) {
    let path = |field: &str| format!("{}.volumeMounts.{field}", at());
    let typed = container.volume_mounts.get(place);
    let (propagation, recursive) =
        (text(mount, "mountPropagation"), text(mount, "recursiveReadOnly"));
    let expression = text(mount, "subPathExpr");
    if !expression.is_empty() {
        if typed.is_some_and(|own| !own.sub_path.is_empty()) {
            let why = "subPathExpr and subPath are mutually exclusive";
            let path = format!("{}.volumeMounts[{place}].subPathExpr", at());
            errors.push(FieldError::invalid_text(path, expression, why));
        }
        check_below(expression, &|| path("subPathExpr"), errors);
    }
    let is_privileged =
        left.pointer("/securityContext/privileged").and_then(Value::as_bool) == Some(true);
    if mount.get("mountPropagation").is_some() && !PROPAGATIONS.contains(&propagation) {
        let path = path("mountPropagation");
        errors.push(FieldError::not_supported(path, propagation, &PROPAGATIONS));
    } else if propagation == "Bidirectional" && !is_privileged {
        let why = "Bidirectional mount propagation is available only to privileged containers";
        errors.push(FieldError::forbidden(path("mountPropagation"), why));
    }
    let path = || path("recursiveReadOnly");
    match recursive {
        "" if mount.get("recursiveReadOnly").is_none() => {}
        "Disabled" => {}
        "Enabled" | "IfPossible" => {
            if !typed.is_some_and(|own| own.read_only) {
                let why = "may only be specified when readOnly is true";
                errors.push(FieldError::forbidden(path(), why));
            }
            if !["", "None"].contains(&propagation) {
                let why = "may only be specified when mountPropagation is None or not specified";
                errors.push(FieldError::forbidden(path(), why));
            }
        }
        _ => {
            let known = ["Disabled", "Enabled", "IfPossible"];
            errors.push(FieldError::not_supported(path(), recursive, &known));
        }
    }
}

/// Disks that a container gets as devices, and not as folders.
pub(super) fn check_devices(
    (container, spec): (&Container, &PodSpec),
    left: &Value,
    at: &dyn Fn() -> String,
    errors: &mut Vec<FieldError>,
) {
    let devices = || items(left.get("volumeDevices"));
    for (place, device) in devices() {
        let (name, device_path) = (text(device, "name"), text(device, "devicePath"));
        let earlier = |field: &str| {
            let value = text(device, field);
            !value.is_empty() && devices().take(place).any(|(_, own)| text(own, field) == value)
        };
        let mut say = |field: &str, value: &str, wrong: bool, why: &str| {
            if wrong {
                let path = format!("{}.volumeDevices[{place}].{field}", at());
                errors.push(FieldError::invalid_text(path, value, why));
            }
        };
        let volume = spec.volumes.iter().find(|own| own.name == name);
        let is_disk =
            |own: &Volume| own.persistent_volume_claim.is_some() || !own.ephemeral.is_none();
        let block =
            "can only use volume source type of PersistentVolumeClaim or Ephemeral for block mode";
        let climbs = device_path.split('/').any(|step| step == "..");
        let mounts = &container.volume_mounts;
        let named = mounts.iter().any(|own| own.name == name);
        let placed = mounts.iter().any(|own| own.mount_path == device_path);
        say("name", name, earlier("name"), "must be unique");
        say("name", name, volume.is_some_and(|own| !is_disk(own)), block);
        say("name", name, named, "must not already exist in volumeMounts");
        say("devicePath", device_path, earlier("devicePath"), "must be unique");
        say("devicePath", device_path, climbs, "can not contain backsteps ('..')");
        let why = "must not already exist as a path in volumeMounts";
        say("devicePath", device_path, placed && !device_path.is_empty(), why);
        let path = |field: &str| format!("{}.volumeDevices[{place}].{field}", at());
        if name.is_empty() {
            errors.push(FieldError::required(path("name"), ""));
        } else if volume.is_none() {
            errors.push(FieldError::not_found(path("name"), name));
        }
        if device_path.is_empty() {
            errors.push(FieldError::required(path("devicePath"), ""));
        }
    }
    for (place, mount) in container.volume_mounts.iter().enumerate() {
        for (field, value, other, why) in [
            ("name", &mount.name, "name", "must not already exist in volumeDevices"),
            (
                "mountPath",
                &mount.mount_path,
                "devicePath",
                "must not already exist as a path in volumeDevices",
            ),
        ] {
            if !value.is_empty() && devices().any(|(_, own)| text(own, other) == value.as_str()) {
                let path = format!("{}.volumeMounts[{place}].{field}", at());
                errors.push(FieldError::invalid_text(path, value, why));
            }
        }
    }
}
