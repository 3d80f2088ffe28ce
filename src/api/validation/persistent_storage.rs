//! Validates PersistentVolumes and PersistentVolumeClaims: sources, sizes and modes.
//!
//! Source: kubernetes/kubernetes:pkg/apis/core/validation/validation.go
//! `ValidatePersistentVolumeSpec` `ValidatePersistentVolumeClaimSpec`.

use serde_json::{Map, Value};

use crate::api::{
    Kind, Object, PersistentVolume, PersistentVolumeClaim, Resource as _, ResourceList, Str,
};

use super::field_rule_engine::Rule::{Optional, Subdomain};
use super::field_rule_engine::{NEEDED, Row, hold};
use super::object_meta::no_subdomain;
use super::selector::check_selector;
use super::vendor_volume_sources::check_other;
use super::{FieldError, text};

const MODES: [&str; 4] = ["ReadOnlyMany", "ReadWriteMany", "ReadWriteOnce", "ReadWriteOncePod"];
/// Fields of a volume beside its source.
const OTHERS: [&str; 9] = [
    "accessModes",
    "capacity",
    "claimRef",
    "mountOptions",
    "nodeAffinity",
    "persistentVolumeReclaimPolicy",
    "storageClassName",
    "volumeAttributesClassName",
    "volumeMode",
];

fn check_modes(modes: &[Str], errors: &mut Vec<FieldError>) {
    for mode in modes.iter().filter(|mode| !MODES.contains(&mode.as_str())) {
        errors.push(FieldError::not_supported("spec.accessModes", mode, &MODES));
    }
    if modes.len() > 1 && modes.iter().any(|mode| mode == "ReadWriteOncePod") {
        let why = "may not use ReadWriteOncePod with other access modes";
        errors.push(FieldError::forbidden("spec.accessModes", why));
    }
}

fn check_size(list: &ResourceList, path: &str, errors: &mut Vec<FieldError>) {
    if let Some(size) = list.get("storage").filter(|size| size.nano <= 0) {
        let why = "must be greater than zero";
        errors.push(FieldError::invalid_text(path, &size.to_string(), why));
    }
}

/// Names of classes, and how the data is seen.
fn check_class_and_mode(class: &str, mode: &str, errors: &mut Vec<FieldError>) {
    if !class.is_empty() {
        no_subdomain("spec.storageClassName", class, errors);
    }
    let known = ["Block", "Filesystem"];
    if !mode.is_empty() && !known.contains(&mode) {
        errors.push(FieldError::not_supported("spec.volumeMode", mode, &known));
    }
}

/// Checks a volume or a claim; other objects are nobody's concern here.
pub(super) fn check(object: &Object, errors: &mut Vec<FieldError>) {
    check_claimed(object, false, errors);
    if let Some(volume) = PersistentVolume::of(object) {
        check_volume(object, volume, errors);
    }
}

/// Checks what a claim, or the template of one, asks for.
pub(super) fn check_claimed(object: &Object, is_template: bool, errors: &mut Vec<FieldError>) {
    let Some(claim) = PersistentVolumeClaim::of(object) else { return };
    check_modes(&claim.spec.access_modes, errors);
    check_size(&claim.spec.resources.requests, "spec.resources[storage]", errors);
    let class = claim.spec.storage_class_name.as_deref().unwrap_or("");
    check_class_and_mode(class, &claim.spec.volume_mode, errors);
    if let Some(selector) = &claim.spec.selector {
        check_selector(selector, "spec.selector", errors);
    }
    let Some(spec) = claim.metadata.rest.get("spec") else { return };
    hold(spec, "spec", &[("volumeAttributesClassName", &[Optional, Subdomain])], errors);
    let (older, newer) = (spec.get("dataSource"), spec.get("dataSourceRef"));
    // A claim loses a source that stands in the older field alone, unless it is of a kind that was known
    // there. Source: pkg/api/persistentvolumeclaim/util.go `EnforceDataSourceBackwardsCompatibility`.
    let known = [("", "PersistentVolumeClaim"), ("snapshot.storage.k8s.io", "VolumeSnapshot")];
    let is_known = |own: &Value| known.contains(&(text(own, "apiGroup"), text(own, "kind")));
    let older = older.filter(|own| is_template || newer.is_some() || is_known(own));
    for (path, source) in [("spec.dataSource", older), ("spec.dataSourceRef", newer)] {
        source.into_iter().for_each(|own| check_origin(own, path, errors));
    }
    if let (Some(older), Some(newer)) = (older, newer)
        && ["apiGroup", "kind", "name"].iter().any(|own| older.get(own) != newer.get(own))
    {
        errors.push(FieldError::invalid_json("spec.dataSource", older, "must match dataSourceRef"));
    }
}

/// Checks what a new volume is filled from. Source: `validateDataSource`.
fn check_origin(source: &Value, path: &str, errors: &mut Vec<FieldError>) {
    const ROWS: &[Row] =
        &[("name", &[NEEDED]), ("kind", &[NEEDED]), ("apiGroup", &[Optional, Subdomain])];
    hold(source, path, ROWS, errors);
    let kind = text(source, "kind");
    if text(source, "apiGroup").is_empty() && kind != "PersistentVolumeClaim" {
        let why = "must be 'PersistentVolumeClaim' when referencing the default apiGroup";
        errors.push(FieldError::invalid_text(path, kind, why));
    }
}

fn check_volume(object: &Object, volume: &PersistentVolume, errors: &mut Vec<FieldError>) {
    let spec = &volume.spec;
    check_modes(&spec.access_modes, errors);
    check_size(&spec.capacity, "spec.capacity[storage]", errors);
    check_class_and_mode(&spec.storage_class_name, &spec.volume_mode, errors);
    // Volumes are few: their sources are looked at as they were written.
    let json = object.to_json();
    let written = json.get("spec").and_then(Value::as_object);
    let text = |field: &str| written.and_then(|own| own.get(field)?.as_str()).unwrap_or("");
    let (policy, known) = (text("persistentVolumeReclaimPolicy"), ["Delete", "Recycle", "Retain"]);
    if !policy.is_empty() && !known.contains(&policy) {
        let path = "spec.persistentVolumeReclaimPolicy";
        errors.push(FieldError::not_supported(path, policy, &known));
    }
    let affinity = written.and_then(|own| own.get("nodeAffinity"));
    if affinity.is_some_and(|own| own.get("required").is_none()) {
        let why = "must specify required node constraints";
        errors.push(FieldError::required("spec.nodeAffinity.required", why));
    }
    let folder = json.pointer("/spec/hostPath/path").and_then(Value::as_str).unwrap_or("");
    if policy == "Recycle" && folder.starts_with('/') && is_root(folder) {
        let why = "may not be 'recycle' for a hostPath mount of '/'";
        errors.push(FieldError::forbidden("spec.persistentVolumeReclaimPolicy", why));
    }
    let sources = sources(&json);
    if sources.is_empty() {
        errors.push(FieldError::required("spec", "must specify a volume type"));
    }
    for name in sources.keys().skip(1) {
        let why = "may not specify more than 1 volume type";
        errors.push(FieldError::forbidden(format!("spec.{name}"), why));
    }
    for (name, source) in &sources {
        check_other(name, source, &format!("spec.{name}"), errors);
    }
    // Those of pods have none: they are made with the pod.
    let handle = |csi: &Value| csi.get("volumeHandle")?.as_str().map(str::to_owned);
    if sources.get("csi").is_some_and(|csi| handle(csi).unwrap_or_default().is_empty()) {
        errors.push(FieldError::required("spec.csi.volumeHandle", ""));
    }
}

/// Whether a path leads to the root of the machine's files, whatever way it takes.
fn is_root(path: &str) -> bool {
    let steps = path.split('/').filter(|step| !["", "."].contains(step));
    steps
        .fold(0_usize, |depth, step| if step == ".." { depth.saturating_sub(1) } else { depth + 1 })
        == 0
}

/// What of a volume's JSON says where its data lies.
fn sources(volume: &Value) -> Map<String, Value> {
    let spec = volume.get("spec").and_then(Value::as_object).into_iter().flatten();
    let sources = spec.filter(|(name, _)| !OTHERS.contains(&name.as_str()));
    sources.map(|(name, source)| (name.clone(), source.clone())).collect()
}

/// The source of a volume stays; only a secret to make it larger with can still be added.
///
/// Simplified: upstream shows the difference, too.
/// Source: kubernetes/kubernetes:pkg/apis/core/validation/validation.go
/// `ValidatePersistentVolumeUpdate`.
pub(super) fn check_update(object: &Object, stored: &Object, errors: &mut Vec<FieldError>) {
    if object.kind() != Kind::PersistentVolume {
        return;
    }
    const SECRET: &str = "controllerExpandSecretRef";
    let (mut own, before) = (sources(&object.to_json()), sources(&stored.to_json()));
    let has_secret = before.get("csi").is_some_and(|csi| csi.get(SECRET).is_some());
    if let Some(csi) = own.get_mut("csi").and_then(Value::as_object_mut).filter(|_| !has_secret) {
        csi.remove(SECRET);
    }
    if own != before {
        let why = "spec.persistentvolumesource is immutable after creation";
        errors.push(FieldError::forbidden("spec.persistentvolumesource", why));
    }
}

#[cfg(test)]
mod tests {
    use serde_json::{Value, json};

    use crate::api::validation::{create, update};
    use crate::api::{Kind, Object};

    fn volume(changes: &[(&str, Value)]) -> Object {
        let mut spec = json!({"capacity": {"storage": "1Gi"}, "accessModes": ["ReadWriteOnce"],
            "csi": {"driver": "d.example", "volumeHandle": "one"}, "volumeMode": "Filesystem"});
        for (field, value) in changes {
            spec[field] = value.clone();
        }
        let json = json!({"metadata": {"name": "disk"}, "spec": spec});
        Object::from_json(Kind::PersistentVolume, json).expect("a volume")
    }

    #[test]
    fn a_disk_of_a_driver_has_a_handle() {
        assert_eq!(create(&volume(&[])), []);
        let errors = create(&volume(&[("csi", json!({"driver": "d.example"}))]));
        assert_eq!(errors[0].to_string(), "spec.csi.volumeHandle: Required value");
        assert_eq!(errors.len(), 1);
    }

    #[test]
    fn a_volume_stays_what_it_is() {
        let place = |zone: &str| {
            json!({"required": {"nodeSelectorTerms": [{"matchExpressions": [
                {"key": "zone", "operator": "In", "values": [zone]}]}]}})
        };
        let driver = |own: Value| {
            let mut csi = json!({"driver": "d.example", "volumeHandle": "one"});
            for (field, value) in own.as_object().expect("fields") {
                csi[field] = value.clone();
            }
            ("csi", csi)
        };
        let secret = json!({"controllerExpandSecretRef": {"name": "s", "namespace": "n"}});
        let errors = |new: &[(&str, Value)], old: &[(&str, Value)]| -> Vec<String> {
            update(&volume(new), &volume(old)).iter().map(ToString::to_string).collect()
        };
        let source = ["spec.persistentvolumesource: Forbidden: spec.persistentvolumesource is \
                       immutable after creation"];
        let claim = ("claimRef", json!({"name": "data", "namespace": "shop"}));
        assert_eq!(errors(&[claim, ("nodeAffinity", place("a"))], &[]), [""; 0]);
        assert_eq!(errors(&[driver(secret.clone())], &[]), [""; 0]);
        assert_eq!(errors(&[], &[driver(secret)]), source);
        assert_eq!(errors(&[driver(json!({"volumeHandle": "two"}))], &[]), source);
        assert_eq!(errors(&[driver(json!({"fsType": "xfs"}))], &[]), source);
        let mode = errors(&[("volumeMode", "Block".into())], &[]);
        assert_eq!(mode, ["volumeMode: Invalid value: \"Block\": field is immutable"]);
        let moved = errors(&[("nodeAffinity", place("b"))], &[("nodeAffinity", place("a"))]);
        assert!(moved.len() == 1 && moved[0].starts_with("nodeAffinity: Invalid"), "{moved:?}");
    }
}
