//! Validates vendor-specific volume sources (disks and file shares), none of which is simulated.
//!
//! Source: kubernetes/kubernetes:pkg/apis/core/validation/validation.go `validateISCSIVolumeSource`
//! `validateFCVolumeSource` `validateAzureDisk` and their neighbours.

use serde_json::Value;

use crate::api::name_syntax::{dns1123_subdomain_faults, is_dns1123_label, is_dns1123_subdomain};

use super::object_meta::{no_label, no_subdomain};
use super::pod_volumes::{check_below, check_fields, check_steps};
use super::{FieldError, items, text};

const HOST_PATH_TYPES: [&str; 8] = [
    "",
    "BlockDevice",
    "CharDevice",
    "Directory",
    "DirectoryOrCreate",
    "File",
    "FileOrCreate",
    "Socket",
];
/// What a source must say.
const NEEDS: [(&str, &[&str]); 23] = [
    ("awsElasticBlockStore", &["volumeID"]),
    ("azureDisk", &["diskName", "diskURI"]),
    ("azureFile", &["secretName", "shareName"]),
    ("cephfs", &["monitors"]),
    ("cinder", &["volumeID"]),
    ("csi", &["driver"]),
    ("flexVolume", &["driver"]),
    ("gcePersistentDisk", &["pdName"]),
    ("gitRepo", &["repository"]),
    ("glusterfs", &["endpoints", "path"]),
    ("hostPath", &["path"]),
    ("iscsi", &["targetPortal", "iqn"]),
    ("local", &["path"]),
    ("nfs", &["server", "path"]),
    ("photonPersistentDisk", &["pdID"]),
    ("portworxVolume", &["volumeID"]),
    ("quobyte", &["volume"]),
    ("rbd", &["monitors", "image"]),
    ("scaleIO", &["gateway", "system", "volumeName"]),
    ("storageos", &["volumeName"]),
    ("vsphereVolume", &["volumePath"]),
    ("downwardAPI", &[]),
    ("image", &[]),
];
/// Longest name of a driver \[bytes\].
const DRIVER_LENGTH_MAX: usize = 63;
/// Parts of a disk, and units behind a port, are numbered with one byte.
const LAST_PART: i64 = 255;

/// Checks a source that nobody simulates.
pub(super) fn check_other(name: &str, source: &Value, path: &str, errors: &mut Vec<FieldError>) {
    // Upstream calls this one otherwise.
    let path = path.replace("gcePersistentDisk", "persistentDisk");
    let at = |field: &str| format!("{path}.{field}");
    let given = |field: &str| text(source, field);
    let is_empty =
        |field: &&&str| given(field).is_empty() && items(source.get(field)).next().is_none();
    let needs = NEEDS.iter().find(|(own, _)| *own == name).map_or(&[][..], |(_, fields)| fields);
    errors.extend(needs.iter().filter(is_empty).map(|field| FieldError::required(at(field), "")));
    match name {
        "hostPath" => {
            check_steps(given("path"), &|| at("path"), errors);
            if !HOST_PATH_TYPES.contains(&given("type")) {
                let known = &HOST_PATH_TYPES;
                errors.push(FieldError::not_supported(at("type"), given("type"), known));
            }
        }
        "local" => check_steps(given("path"), &|| at("path"), errors),
        "gitRepo" => check_below(given("directory"), &|| at("directory"), errors),
        "nfs" if !given("path").starts_with('/') => {
            let why = "must be an absolute path";
            errors.push(FieldError::invalid_text(at("path"), given("path"), why));
        }
        "awsElasticBlockStore" | "gcePersistentDisk" => {
            let part = source.get("partition").and_then(Value::as_i64).unwrap_or(0);
            if !(0..=LAST_PART).contains(&part) {
                let why = "must be between 1 and 255, inclusive";
                errors.push(FieldError::invalid(at("partition"), part.to_string(), why));
            }
        }
        "azureDisk" => check_azure(source, &path, errors),
        "csi" => check_csi(source, &path, errors),
        "downwardAPI" => check_fields(Some(source), &|| path.clone(), errors),
        "fc" => check_fibre(source, &path, errors),
        "flexVolume" => check_options(source.get("options"), &path, errors),
        "flocker" => check_flocker(source, &path, errors),
        "image" => {
            let (policy, known) = (given("pullPolicy"), ["Always", "IfNotPresent", "Never"]);
            if !policy.is_empty() && !known.contains(&policy) {
                errors.push(FieldError::not_supported(at("pullPolicy"), policy, &known));
            }
        }
        "iscsi" => check_iscsi(source, &path, errors),
        "quobyte" => check_quobyte(source, &path, errors),
        "storageos" => {
            for field in ["volumeName", "volumeNamespace"] {
                if !given(field).is_empty() && !is_dns1123_label(given(field)) {
                    no_label(at(field), given(field), errors);
                }
            }
        }
        _ => {}
    }
    if source.get("endpointsNamespace") == Some(&"".into()) {
        let why = "if the endpointnamespace is set, it must be a valid namespace name";
        errors.push(FieldError::invalid_text(at("endpointsNamespace"), "", why));
    }
    let secret = source.get("secretRef").filter(|_| ["cinder", "storageos"].contains(&name));
    if secret.is_some_and(|own| text(own, "name").is_empty()) {
        errors.push(FieldError::required(at("secretRef.name"), ""));
    }
}

fn check_azure(source: &Value, path: &str, errors: &mut Vec<FieldError>) {
    let at = |field: &str| format!("{path}.{field}");
    let known: [(&str, &[&str]); 2] = [
        ("cachingMode", &["None", "ReadOnly", "ReadWrite"]),
        ("kind", &["Dedicated", "Managed", "Shared"]),
    ];
    for (field, known) in known {
        let value = source.get(field).and_then(Value::as_str);
        if let Some(value) = value.filter(|own| !known.contains(own)) {
            errors.push(FieldError::not_supported(at(field), value, known));
        }
    }
    let disk = text(source, "diskURI");
    let (start, form) = match source.get("kind").and_then(Value::as_str) {
        Some("Managed") => (
            "/subscriptions/",
            "/subscriptions/{sub-id}/resourcegroups/{group-name}/providers/microsoft.compute/disks/{disk-id}",
        ),
        // The default is `Shared`.
        Some(_) | None => (
            "https://",
            "https://{account-name}.blob.core.windows.net/{container-name}/{disk-name}.vhd",
        ),
    };
    if !disk.starts_with(start) {
        errors.push(FieldError::not_supported(at("diskURI"), disk, &[form]));
    }
}

fn check_csi(source: &Value, path: &str, errors: &mut Vec<FieldError>) {
    let driver = text(source, "driver");
    if driver.len() > DRIVER_LENGTH_MAX {
        errors.push(FieldError::too_long(format!("{path}.driver"), DRIVER_LENGTH_MAX));
    }
    let faults = dns1123_subdomain_faults(&driver.to_lowercase());
    let error = |why: &String| FieldError::invalid_text(format!("{path}.driver"), driver, why);
    errors.extend(faults.iter().map(error));
    // Volumes of pods look for their secrets next to the pod; the others say where they are.
    let is_own = path.contains(".volumes[");
    for (field, secret) in source.as_object().into_iter().flatten() {
        // Upstream has no rule for the secret with which a volume is staged.
        if !field.ends_with("SecretRef") || field == "nodeStageSecretRef" || secret.is_null() {
            continue;
        }
        let at = |part: &str| format!("{path}.{field}.{part}");
        for part in ["name", "namespace"].into_iter().take(if is_own { 1 } else { 2 }) {
            let value = text(secret, part);
            if value.is_empty() {
                errors.push(FieldError::required(at(part), ""));
            } else if part == "namespace" && !is_dns1123_label(value) {
                no_label(at(part), value, errors);
            } else if !is_dns1123_subdomain(value) {
                let path = if is_own { format!("{path}.name") } else { at(part) };
                no_subdomain(path, value, errors);
            }
        }
    }
}

fn check_fibre(source: &Value, path: &str, errors: &mut Vec<FieldError>) {
    let at = |field: &str| format!("{path}.{field}");
    let there = |field: &str| items(source.get(field)).next().is_some();
    match (there("targetWWNs"), there("wwids")) {
        (false, false) => {
            let why = "must specify either targetWWNs or wwids, but not both";
            errors.push(FieldError::required(at("targetWWNs"), why));
        }
        (true, true) => {
            let why = "targetWWNs and wwids can not be specified simultaneously";
            let names = source.get("targetWWNs");
            errors.push(FieldError::invalid_json(at("targetWWNs"), &names, why));
        }
        _ => {}
    }
    if there("targetWWNs") {
        match source.get("lun").and_then(Value::as_i64) {
            Some(unit) => check_unit(unit, at("lun"), errors),
            None => {
                let why = "lun is required if targetWWNs is specified";
                errors.push(FieldError::required(at("lun"), why));
            }
        }
    }
}

fn check_unit(unit: i64, path: String, errors: &mut Vec<FieldError>) {
    if !(0..=LAST_PART).contains(&unit) {
        let why = "must be between 0 and 255, inclusive";
        errors.push(FieldError::invalid(path, unit.to_string(), why));
    }
}

/// Options of a driver do not speak in the name of Kubernetes.
fn check_options(options: Option<&Value>, path: &str, errors: &mut Vec<FieldError>) {
    for (key, _) in options.and_then(Value::as_object).into_iter().flatten() {
        let owner = key.split_once('/').map_or(key.as_str(), |(owner, _)| owner);
        let owner = format!(".{}", owner.to_lowercase());
        if owner.ends_with(".kubernetes.io") || owner.ends_with(".k8s.io") {
            let why = "kubernetes.io and k8s.io namespaces are reserved";
            errors.push(FieldError::invalid_text(format!("{path}.options[{key}]"), key, why));
        }
    }
}

fn check_flocker(source: &Value, path: &str, errors: &mut Vec<FieldError>) {
    let name = text(source, "datasetName");
    match (name.is_empty(), text(source, "datasetUUID").is_empty()) {
        (true, true) => {
            let why = "one of datasetName and datasetUUID is required";
            errors.push(FieldError::required(path, why));
        }
        (false, false) => {
            let why = "datasetName and datasetUUID can not be specified simultaneously";
            errors.push(FieldError::invalid_text(path, "resource", why));
        }
        _ => {}
    }
    if name.contains('/') {
        let path = format!("{path}.datasetName");
        errors.push(FieldError::invalid_text(path, name, "must not contain '/'"));
    }
}

fn check_iscsi(source: &Value, path: &str, errors: &mut Vec<FieldError>) {
    let at = |field: &str| format!("{path}.{field}");
    for (field, told) in [("iqn", "iqn"), ("initiatorName", "initiatorname")] {
        let name = source.get(field).and_then(Value::as_str);
        let why = match name {
            None => continue,
            Some("") if field == "iqn" => continue,
            Some(name) if ["iqn", "eui", "naa"].iter().all(|own| !name.starts_with(own)) => {
                "must be valid format starting with iqn, eui, or naa"
            }
            Some(name) if !is_iscsi_name(name) => "must be valid format",
            Some(_) => continue,
        };
        errors.push(FieldError::invalid_text(at(told), name.unwrap_or(""), why));
    }
    check_unit(source.get("lun").and_then(Value::as_i64).unwrap_or(0), at("lun"), errors);
    let asks = |field: &str| source.get(field) == Some(&true.into());
    if (asks("chapAuthDiscovery") || asks("chapAuthSession")) && source.get("secretRef").is_none() {
        errors.push(FieldError::required(at("secretRef"), ""));
    }
}

/// Source: as above, `iscsiInitiatorIqnRegex` `iscsiInitiatorEuiRegex` `iscsiInitiatorNaaRegex`.
fn is_iscsi_name(name: &str) -> bool {
    let letters = |text: &str, count: usize| {
        text.len() == count + 1 && text.bytes().skip(1).all(|own| own.is_ascii_alphanumeric())
    };
    if let Some(rest) = name.strip_prefix("eui") {
        return letters(rest, 16);
    }
    if let Some(rest) = name.strip_prefix("naa") {
        return letters(rest, 32);
    }
    // `iqn.`, year and month, domain, `:`, name.
    let Some((date, rest)) = name.strip_prefix("iqn.").and_then(|own| own.split_once('.')) else {
        return false;
    };
    let Some((domain, own)) = rest.split_once(':') else { return false };
    let is_date = date.len() == 7
        && date.bytes().enumerate().all(|(place, letter)| match place {
            4 => letter == b'-',
            _ => letter.is_ascii_digit(),
        });
    let of_domain = |letter: u8| letter.is_ascii_alphanumeric() || b"-.".contains(&letter);
    let of_name = |letter: char| !",;*&$|".contains(letter) && !letter.is_ascii_whitespace();
    is_date
        && !domain.is_empty()
        && domain.bytes().all(of_domain)
        && !own.is_empty()
        && own.chars().all(of_name)
}

fn check_quobyte(source: &Value, path: &str, errors: &mut Vec<FieldError>) {
    let registry = text(source, "registry");
    let why = "must be a host:port pair or multiple pairs separated by commas";
    if registry.is_empty() {
        errors.push(FieldError::required(format!("{path}.registry"), why));
    } else if text(source, "tenant").len() > 64 {
        let why = "must be a UUID and may not exceed a length of 64 characters";
        errors.push(FieldError::required(format!("{path}.tenant"), why));
    } else {
        for _ in registry.split(',').filter(|pair| pair.matches(':').count() != 1) {
            errors.push(FieldError::invalid_text(format!("{path}.registry"), registry, why));
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn names_of_iscsi_have_three_forms() {
        for name in [
            "iqn.2015-02.example.com:test",
            "iqn.2015-02.example.com:disk:1",
            "eui.0123456789ABCDEF",
            "naa.62004567BA64678D0123456789ABCDEF",
        ] {
            assert!(is_iscsi_name(name), "{name}");
        }
        for name in [
            "iqn.2015-02.example.com",
            "iqn.2015-2.example.com:test",
            "iqn.2015-02.example.com:te st",
            "eui.0123456789ABCDEFGHIJ",
            "naa.62004567BA_4-78D.123456789ABCDEF",
        ] {
            assert!(!is_iscsi_name(name), "{name}");
        }
    }
}
