//! Validates vendor-specific volume sources (disks and file shares), none of which is simulated.
//!
//! Source: kubernetes/kubernetes:pkg/apis/core/validation/validation.go `validateISCSIVolumeSource`
//! `validateFCVolumeSource` `validateAzureDisk` and their neighbours.

use serde_json::Value;

use crate::api::name_syntax::{dns1123_subdomain_errors, is_dns1123_label, is_dns1123_subdomain};

use super::pod_volumes::{check_descending_path, check_downward_api, check_no_backsteps};
use crate::validation::object_meta::{check_dns_label, check_dns_subdomain};
use crate::validation::{FieldError, indexed_items, str_field};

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
/// The required fields of each volume source.
const REQUIRED_FIELDS: [(&str, &[&str]); 23] = [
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
/// The maximum length of a CSI driver name, in bytes.
const DRIVER_LENGTH_MAX: usize = 63;
/// Partition numbers and LUNs fit in one byte.
const MAX_PARTITION_OR_LUN: i64 = 255;

/// Validates a volume source that is not simulated.
pub(crate) fn check_vendor_source(
    name: &str,
    source: &Value,
    path: &str,
    errors: &mut Vec<FieldError>,
) {
    // Upstream uses a different name for this source in error paths.
    let path = path.replace("gcePersistentDisk", "persistentDisk");
    let at = |field: &str| format!("{path}.{field}");
    let get_str = |field: &str| str_field(source, field);
    let is_empty = |field: &&&str| {
        get_str(field).is_empty() && indexed_items(source.get(field)).next().is_none()
    };
    let required = REQUIRED_FIELDS
        .iter()
        .find(|(kind, _)| *kind == name)
        .map_or(&[][..], |(_, fields)| fields);
    errors
        .extend(required.iter().filter(is_empty).map(|field| FieldError::required(at(field), "")));
    match name {
        "hostPath" => {
            check_no_backsteps(get_str("path"), &|| at("path"), errors);
            if !HOST_PATH_TYPES.contains(&get_str("type")) {
                let supported = &HOST_PATH_TYPES;
                errors.push(FieldError::not_supported(at("type"), get_str("type"), supported));
            }
        }
        "local" => check_no_backsteps(get_str("path"), &|| at("path"), errors),
        "gitRepo" => check_descending_path(get_str("directory"), &|| at("directory"), errors),
        "nfs" if !get_str("path").starts_with('/') => {
            let detail = "must be an absolute path";
            errors.push(FieldError::invalid_text(at("path"), get_str("path"), detail));
        }
        "awsElasticBlockStore" | "gcePersistentDisk" => {
            let partition = source.get("partition").and_then(Value::as_i64).unwrap_or(0);
            if !(0..=MAX_PARTITION_OR_LUN).contains(&partition) {
                let detail = "must be between 1 and 255, inclusive";
                errors.push(FieldError::invalid(at("partition"), partition.to_string(), detail));
            }
        }
        "azureDisk" => check_azure(source, &path, errors),
        "csi" => check_csi(source, &path, errors),
        "downwardAPI" => check_downward_api(Some(source), &|| path.clone(), errors),
        "fc" => check_fibre_channel(source, &path, errors),
        "flexVolume" => check_flex_options(source.get("options"), &path, errors),
        "flocker" => check_flocker(source, &path, errors),
        "image" => {
            let (policy, supported) = (get_str("pullPolicy"), ["Always", "IfNotPresent", "Never"]);
            if !policy.is_empty() && !supported.contains(&policy) {
                errors.push(FieldError::not_supported(at("pullPolicy"), policy, &supported));
            }
        }
        "iscsi" => check_iscsi(source, &path, errors),
        "quobyte" => check_quobyte(source, &path, errors),
        "storageos" => {
            for field in ["volumeName", "volumeNamespace"] {
                if !get_str(field).is_empty() && !is_dns1123_label(get_str(field)) {
                    check_dns_label(at(field), get_str(field), errors);
                }
            }
        }
        _ => {}
    }
    if source.get("endpointsNamespace") == Some(&"".into()) {
        let detail = "if the endpointnamespace is set, it must be a valid namespace name";
        errors.push(FieldError::invalid_text(at("endpointsNamespace"), "", detail));
    }
    let secret = source.get("secretRef").filter(|_| ["cinder", "storageos"].contains(&name));
    if secret.is_some_and(|secret| str_field(secret, "name").is_empty()) {
        errors.push(FieldError::required(at("secretRef.name"), ""));
    }
}

fn check_azure(source: &Value, path: &str, errors: &mut Vec<FieldError>) {
    let at = |field: &str| format!("{path}.{field}");
    let supported: [(&str, &[&str]); 2] = [
        ("cachingMode", &["None", "ReadOnly", "ReadWrite"]),
        ("kind", &["Dedicated", "Managed", "Shared"]),
    ];
    for (field, supported) in supported {
        let value = source.get(field).and_then(Value::as_str);
        if let Some(value) = value.filter(|value| !supported.contains(value)) {
            errors.push(FieldError::not_supported(at(field), value, supported));
        }
    }
    let disk = str_field(source, "diskURI");
    let (prefix, pattern) = match source.get("kind").and_then(Value::as_str) {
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
    if !disk.starts_with(prefix) {
        errors.push(FieldError::not_supported(at("diskURI"), disk, &[pattern]));
    }
}

fn check_csi(source: &Value, path: &str, errors: &mut Vec<FieldError>) {
    let driver = str_field(source, "driver");
    if driver.len() > DRIVER_LENGTH_MAX {
        errors.push(FieldError::too_long(format!("{path}.driver"), DRIVER_LENGTH_MAX));
    }
    let problems = dns1123_subdomain_errors(&driver.to_lowercase());
    let error =
        |detail: &String| FieldError::invalid_text(format!("{path}.driver"), driver, detail);
    errors.extend(problems.iter().map(error));
    // Inline volumes use secrets in the pod's namespace. Persistent volumes must specify the namespace.
    let is_inline = path.contains(".volumes[");
    for (field, secret) in source.as_object().into_iter().flatten() {
        // Upstream does not validate `nodeStageSecretRef`.
        if !field.ends_with("SecretRef") || field == "nodeStageSecretRef" || secret.is_null() {
            continue;
        }
        let at = |part: &str| format!("{path}.{field}.{part}");
        for part in ["name", "namespace"].into_iter().take(if is_inline { 1 } else { 2 }) {
            let value = str_field(secret, part);
            if value.is_empty() {
                errors.push(FieldError::required(at(part), ""));
            } else if part == "namespace" && !is_dns1123_label(value) {
                check_dns_label(at(part), value, errors);
            } else if !is_dns1123_subdomain(value) {
                let path = if is_inline { format!("{path}.name") } else { at(part) };
                check_dns_subdomain(path, value, errors);
            }
        }
    }
}

fn check_fibre_channel(source: &Value, path: &str, errors: &mut Vec<FieldError>) {
    let at = |field: &str| format!("{path}.{field}");
    let is_set = |field: &str| indexed_items(source.get(field)).next().is_some();
    match (is_set("targetWWNs"), is_set("wwids")) {
        (false, false) => {
            let detail = "must specify either targetWWNs or wwids, but not both";
            errors.push(FieldError::required(at("targetWWNs"), detail));
        }
        (true, true) => {
            let detail = "targetWWNs and wwids can not be specified simultaneously";
            let names = source.get("targetWWNs");
            errors.push(FieldError::invalid_json(at("targetWWNs"), &names, detail));
        }
        _ => {}
    }
    if is_set("targetWWNs") {
        match source.get("lun").and_then(Value::as_i64) {
            Some(lun) => check_lun(lun, at("lun"), errors),
            None => {
                let detail = "lun is required if targetWWNs is specified";
                errors.push(FieldError::required(at("lun"), detail));
            }
        }
    }
}

fn check_lun(lun: i64, path: String, errors: &mut Vec<FieldError>) {
    if !(0..=MAX_PARTITION_OR_LUN).contains(&lun) {
        let detail = "must be between 0 and 255, inclusive";
        errors.push(FieldError::invalid(path, lun.to_string(), detail));
    }
}

/// Driver options must not use the reserved Kubernetes prefixes.
fn check_flex_options(options: Option<&Value>, path: &str, errors: &mut Vec<FieldError>) {
    for (key, _) in options.and_then(Value::as_object).into_iter().flatten() {
        let owner = key.split_once('/').map_or(key.as_str(), |(owner, _)| owner);
        let owner = format!(".{}", owner.to_lowercase());
        if owner.ends_with(".kubernetes.io") || owner.ends_with(".k8s.io") {
            let detail = "kubernetes.io and k8s.io namespaces are reserved";
            errors.push(FieldError::invalid_text(format!("{path}.options[{key}]"), key, detail));
        }
    }
}

fn check_flocker(source: &Value, path: &str, errors: &mut Vec<FieldError>) {
    let name = str_field(source, "datasetName");
    match (name.is_empty(), str_field(source, "datasetUUID").is_empty()) {
        (true, true) => {
            let detail = "one of datasetName and datasetUUID is required";
            errors.push(FieldError::required(path, detail));
        }
        (false, false) => {
            let detail = "datasetName and datasetUUID can not be specified simultaneously";
            errors.push(FieldError::invalid_text(path, "resource", detail));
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
    for (field, error_field) in [("iqn", "iqn"), ("initiatorName", "initiatorname")] {
        let name = source.get(field).and_then(Value::as_str);
        let detail = match name {
            None => continue,
            Some("") if field == "iqn" => continue,
            Some(name) if ["iqn", "eui", "naa"].iter().all(|prefix| !name.starts_with(prefix)) => {
                "must be valid format starting with iqn, eui, or naa"
            }
            Some(name) if !is_iscsi_name(name) => "must be valid format",
            Some(_) => continue,
        };
        errors.push(FieldError::invalid_text(at(error_field), name.unwrap_or(""), detail));
    }
    check_lun(source.get("lun").and_then(Value::as_i64).unwrap_or(0), at("lun"), errors);
    let is_enabled = |field: &str| source.get(field) == Some(&true.into());
    if (is_enabled("chapAuthDiscovery") || is_enabled("chapAuthSession"))
        && source.get("secretRef").is_none()
    {
        errors.push(FieldError::required(at("secretRef"), ""));
    }
}

/// Source: as above, `iscsiInitiatorIqnRegex` `iscsiInitiatorEuiRegex` `iscsiInitiatorNaaRegex`.
fn is_iscsi_name(name: &str) -> bool {
    let is_identifier = |text: &str, count: usize| {
        text.len() == count + 1 && text.bytes().skip(1).all(|byte| byte.is_ascii_alphanumeric())
    };
    if let Some(rest) = name.strip_prefix("eui") {
        return is_identifier(rest, 16);
    }
    if let Some(rest) = name.strip_prefix("naa") {
        return is_identifier(rest, 32);
    }
    // The format is `iqn.YYYY-MM.domain:name`.
    let Some((date, rest)) = name.strip_prefix("iqn.").and_then(|rest| rest.split_once('.')) else {
        return false;
    };
    let Some((domain, target)) = rest.split_once(':') else { return false };
    let is_date = date.len() == 7
        && date.bytes().enumerate().all(|(index, ch)| match index {
            4 => ch == b'-',
            _ => ch.is_ascii_digit(),
        });
    let is_domain_char = |ch: u8| ch.is_ascii_alphanumeric() || b"-.".contains(&ch);
    let is_name_char = |ch: char| !",;*&$|".contains(ch) && !ch.is_ascii_whitespace();
    is_date
        && !domain.is_empty()
        && domain.bytes().all(is_domain_char)
        && !target.is_empty()
        && target.chars().all(is_name_char)
}

fn check_quobyte(source: &Value, path: &str, errors: &mut Vec<FieldError>) {
    let registry = str_field(source, "registry");
    let detail = "must be a host:port pair or multiple pairs separated by commas";
    if registry.is_empty() {
        errors.push(FieldError::required(format!("{path}.registry"), detail));
    } else if str_field(source, "tenant").len() > 64 {
        let detail = "must be a UUID and may not exceed a length of 64 characters";
        errors.push(FieldError::required(format!("{path}.tenant"), detail));
    } else {
        for _ in registry.split(',').filter(|pair| pair.matches(':').count() != 1) {
            errors.push(FieldError::invalid_text(format!("{path}.registry"), registry, detail));
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn iscsi_names_must_be_iqn_eui_or_naa() {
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
