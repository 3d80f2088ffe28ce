//! Validates that each pod volume has exactly one source and its required fields.
//!
//! Source: kubernetes/kubernetes:pkg/apis/core/validation/validation.go `validateVolumeSource` and
//! what it calls.

use serde_json::{Value, json};

use crate::api::name_syntax::dns1123_subdomain_errors;
use crate::api::pod_volumes::{KeyToPath, ProjectedVolumeSource, Volume};
use crate::api::{Kind, Object, Pod, Quantity};
use crate::kernel::OrderedSet;

use super::env::{FILE_FIELDS, check_field_ref, check_resource_ref};
use super::vendor_volume_sources::check_vendor_source;
use crate::validation::certificate_signing_request::check_signer;
use crate::validation::field_rules_by_kind::check_template_object_meta;
use crate::validation::persistent_storage::check_claim_spec;
use crate::validation::selector::check_json_selector;
use crate::validation::{FieldError, indexed_items, str_field};

const MULTIPLE_VOLUME_TYPES: &str = "may not specify more than 1 volume type";
const INVALID_FILE_MODE: &str = "must be a number between 0 and 0777 (octal), both inclusive";
const MIN_TOKEN_LIFETIME_SECS: i64 = 600;
const MIN_CERT_LIFETIME_SECS: i64 = 3_600;
const KEY_TYPES: [&str; 6] =
    ["RSA3072", "RSA4096", "ECDSAP256", "ECDSAP384", "ECDSAP521", "ED25519"];
const MAX_TOKEN_LIFETIME_SECS: i64 = 1 << 32;

/// Validates a volume. `untyped` holds the fields that `Volume` does not model.
pub(crate) fn check_volume(
    volume: &Volume,
    untyped: Option<&Value>,
    at: &dyn Fn() -> String,
    errors: &mut Vec<FieldError>,
) {
    let typed = [
        ("emptyDir", volume.empty_dir.is_some()),
        ("secret", volume.secret.is_some()),
        ("persistentVolumeClaim", volume.persistent_volume_claim.is_some()),
        ("configMap", volume.config_map.is_some()),
        ("projected", volume.projected.is_some()),
        ("ephemeral", !volume.ephemeral.is_none()),
    ];
    let others = untyped.and_then(Value::as_object).into_iter().flatten();
    let others = others.filter(|(name, _)| typed.iter().all(|(field, _)| field != name));
    let typed_names = typed.iter().filter(|(_, is_set)| *is_set).map(|(name, _)| *name);
    let names = typed_names.chain(others.clone().map(|(name, _)| name.as_str()));
    errors.extend(
        names
            .skip(1)
            .map(|name| FieldError::forbidden(format!("{}.{name}", at()), MULTIPLE_VOLUME_TYPES)),
    );
    check_typed_sources(volume, at, errors);
    for (name, source) in others {
        check_vendor_source(name, source, &format!("{}.{name}", at()), errors);
    }
    if let Some(projected) = &volume.projected {
        let untyped = untyped.and_then(|value| value.pointer("/projected/sources"));
        check_projected_volume(projected, untyped, &|| format!("{}.projected", at()), errors);
    }
}

fn check_typed_sources(volume: &Volume, at: &dyn Fn() -> String, errors: &mut Vec<FieldError>) {
    let path = |field: &str| format!("{}.{field}", at());
    if volume
        .empty_dir
        .as_ref()
        .is_some_and(|dir| dir.size_limit.is_some_and(|limit| limit.nano < 0))
    {
        let detail = "SizeLimit field must be a valid resource quantity";
        errors.push(FieldError::forbidden(path("emptyDir.sizeLimit"), detail));
    }
    if let Some(source) = &volume.secret {
        check_required(&source.secret_name, &|| path("secret.secretName"), errors);
        check_key_to_path_items((&source.items, source.default_mode), &|| path("secret"), errors);
    }
    if let Some(source) = &volume.config_map {
        check_required(&source.name, &|| path("configMap.name"), errors);
        check_key_to_path_items(
            (&source.items, source.default_mode),
            &|| path("configMap"),
            errors,
        );
    }
    if let Some(source) = &volume.persistent_volume_claim {
        check_required(&source.claim_name, &|| path("persistentVolumeClaim.claimName"), errors);
    }
    if let Some(source) = volume.ephemeral.get() {
        let path = path("ephemeral.volumeClaimTemplate");
        check_claim_template(&source.volume_claim_template, &path, errors);
    }
}

/// Validates a projected volume. `untyped` holds the source fields that the Rust type does not model.
///
/// Source: the same file, `validateProjectionSources`.
fn check_projected_volume(
    projected: &ProjectedVolumeSource,
    untyped: Option<&Value>,
    at: &dyn Fn() -> String,
    errors: &mut Vec<FieldError>,
) {
    check_key_to_path_items((&[], projected.default_mode), at, errors);
    let mut used_paths = OrderedSet::new();
    for (index, source) in projected.sources.iter().enumerate() {
        let path = |field: &str| format!("{}.sources[{index}].{field}", at());
        let other = |field: &str| untyped?.get(index)?.get(field).filter(|value| !value.is_null());
        let mut files = Vec::new();
        let mut count = 0;
        for (field, projection) in [("secret", &source.secret), ("configMap", &source.config_map)] {
            let Some(projection) = projection else { continue };
            count += 1;
            check_required(&projection.name, &|| path(&format!("{field}.name")), errors);
            check_key_to_path_items((&projection.items, None), &|| path(field), errors);
            files.extend(
                projection.items.iter().map(|item| (item.path.as_str(), projection.name.as_str())),
            );
        }
        if let Some(token) = &source.service_account_token {
            count += 1;
            let seconds = token.expiration_seconds;
            check_token_expiration(seconds, &path("serviceAccountToken"), errors);
            check_local_path(&token.path, &|| format!("{}.path", at()), errors);
        }
        if let Some(fields) = other("downwardAPI") {
            count += 1;
            check_downward_api(Some(fields), &|| path("downwardAPI"), errors);
            let names = indexed_items(fields.get("items")).map(|(_, item)| str_field(item, "path"));
            files.extend(names.map(|name| (name, name)));
        }
        if let Some(bundle) = other("clusterTrustBundle") {
            count += 1;
            check_trust_bundle(bundle, &path("clusterTrustBundle"), errors);
            files.push((str_field(bundle, "path"), str_field(bundle, "path")));
        }
        if let Some(certificate) = other("podCertificate") {
            count += 1;
            let names = check_certificate(certificate, &path("podCertificate"), errors);
            files.extend(names.map(|name| (name, name)));
        }
        if count > 1 {
            let detail = "may not specify more than 1 volume type per source";
            errors.push(FieldError::forbidden(format!("{}.sources[{index}]", at()), detail));
        }
        for (file, value) in files {
            if !file.is_empty() && !used_paths.insert(file) {
                errors.push(FieldError::invalid_text(at(), value, "conflicting duplicate paths"));
            }
        }
    }
}

fn check_token_expiration(seconds: Option<i64>, path: &str, errors: &mut Vec<FieldError>) {
    let detail = match seconds {
        Some(seconds) if seconds < MIN_TOKEN_LIFETIME_SECS => {
            "may not specify a duration less than 10 minutes"
        }
        Some(seconds) if seconds > MAX_TOKEN_LIFETIME_SECS => {
            "may not specify a duration larger than 2^32 seconds"
        }
        _ => return,
    };
    let value = seconds.unwrap_or(0).to_string();
    errors.push(FieldError::invalid(format!("{path}.expirationSeconds"), value, detail));
}

/// Validates a `podCertificate` projection and returns its file paths.
fn check_certificate<'a>(
    certificate: &'a Value,
    path: &str,
    errors: &mut Vec<FieldError>,
) -> impl Iterator<Item = &'a str> + use<'a> {
    let at = |field: &str| format!("{path}.{field}");
    check_signer(str_field(certificate, "signerName"), &at("signerName"), errors);
    let (kind, supported) = (str_field(certificate, "keyType"), KEY_TYPES);
    if !supported.contains(&kind) {
        errors.push(FieldError::not_supported(at("keyType"), kind, &supported));
    }
    let seconds = certificate.get("maxExpirationSeconds").and_then(Value::as_i64);
    if let Some(seconds) = seconds.filter(|seconds| *seconds < MIN_CERT_LIFETIME_SECS) {
        let detail = "if provided, maxExpirationSeconds must be >= 3600";
        errors.push(FieldError::invalid(at("maxExpirationSeconds"), seconds.to_string(), detail));
    }
    let fields = ["credentialBundlePath", "keyPath", "certificateChainPath"];
    let files = fields.map(|field| str_field(certificate, field));
    for (field, file) in fields.iter().zip(files).filter(|(_, file)| !file.is_empty()) {
        check_local_path(file, &|| at(field), errors);
    }
    if files.iter().all(|file| file.is_empty()) {
        let detail =
            "specify at least one of credentialBundlePath, keyPath, and certificateChainPath";
        errors.push(FieldError::required(path, detail));
    }
    files.into_iter()
}

/// Validates the claim template of an ephemeral volume.
///
/// Source: the same file, `validateEphemeralVolumeSource`, `ValidatePersistentVolumeClaimTemplate`.
fn check_claim_template(template: &Value, path: &str, errors: &mut Vec<FieldError>) {
    if !template.is_object() {
        errors.push(FieldError::required(path, ""));
        return;
    }
    check_template_object_meta(&template["metadata"], &format!("{path}.metadata"), errors);
    check_claim_template_spec(template, path, errors);
}

/// Source: the same file, `ValidatePersistentVolumeClaimSpec`.
pub(crate) fn check_claim_template_spec(
    template: &Value,
    path: &str,
    errors: &mut Vec<FieldError>,
) {
    let mut claim_errors = Vec::new();
    let spec = template.get("spec").cloned().unwrap_or_else(|| json!({}));
    match Object::from_json(Kind::PersistentVolumeClaim, json!({"spec": spec})) {
        Ok(claim) => {
            claim.check(&mut claim_errors);
            check_claim_spec(&claim, true, &mut claim_errors);
        }
        Err(error) => claim_errors.push(FieldError::invalid("spec", "", &error.to_string())),
    }
    errors.extend(
        claim_errors
            .into_iter()
            .map(|error| FieldError { path: format!("{path}.{}", error.path), ..error }),
    );
}

/// Checks that a `fieldRef` uses `v1`, the only pod API version.
pub(crate) fn check_field_ref_version(
    version: &str,
    at: &dyn Fn() -> String,
    errors: &mut Vec<FieldError>,
) {
    if !["", "v1"].contains(&version) {
        let detail = format!("error converting fieldPath: unsupported pod version: {version}");
        errors.push(FieldError::invalid(format!("{}.fieldRef.fieldPath", at()), "", &detail));
    }
}

/// Validates the names of the PVCs that are created for ephemeral volumes.
///
/// Source: the same file, `validateVolumeSource` `ValidateVolumes`.
pub(crate) fn check_ephemeral_claim_names(pod: &Pod, errors: &mut Vec<FieldError>) {
    let name = &pod.metadata.name;
    let ephemeral = || pod.spec.volumes.iter().filter(|volume| volume.ephemeral.get().is_some());
    for (index, volume) in pod.spec.volumes.iter().enumerate() {
        let claim = volume.claim_of(name).unwrap_or_default();
        if volume.ephemeral.get().is_some() && !name.is_empty() {
            for problem in dns1123_subdomain_errors(&claim) {
                let path = format!("spec.volumes[{index}].name");
                let detail = format!("PVC name {claim:?}: {problem}");
                errors.push(FieldError::invalid_text(path, &volume.name, &detail));
            }
        }
        if volume.persistent_volume_claim.is_some()
            && ephemeral().any(|other| other.claim_of(name).as_ref() == Some(&claim))
        {
            let path = format!("spec.volumes[{index}].persistentVolumeClaim.claimName");
            let detail = "must not reference a PVC that gets created for an ephemeral volume";
            errors.push(FieldError::invalid_text(path, &claim, detail));
        }
    }
}

fn check_required(name: &str, at: &dyn Fn() -> String, errors: &mut Vec<FieldError>) {
    if name.is_empty() {
        errors.push(FieldError::required(at(), ""));
    }
}

fn check_file_mode(mode: Option<i64>, at: &dyn Fn() -> String, errors: &mut Vec<FieldError>) {
    if let Some(mode) = mode.filter(|mode| !(0..=0o777).contains(mode)) {
        errors.push(FieldError::invalid(at(), mode.to_string(), INVALID_FILE_MODE));
    }
}

fn check_key_to_path_items(
    (items, mode): (&[KeyToPath], Option<i32>),
    at: &dyn Fn() -> String,
    errors: &mut Vec<FieldError>,
) {
    check_file_mode(mode.map(i64::from), &|| format!("{}.defaultMode", at()), errors);
    for (index, item) in items.iter().enumerate() {
        let path = |field: &str| format!("{}.items[{index}].{field}", at());
        check_required(&item.key, &|| path("key"), errors);
        check_local_path(&item.path, &|| path("path"), errors);
        check_file_mode(item.mode.map(i64::from), &|| path("mode"), errors);
    }
}

/// Validates a `clusterTrustBundle` projection, which selects bundles by name or by signer.
///
/// Source: the same file, `validateProjectionSources`.
fn check_trust_bundle(bundle: &Value, path: &str, errors: &mut Vec<FieldError>) {
    let at = |field: &str| format!("{path}.{field}");
    let get_str = |field: &str| bundle.get(field).and_then(Value::as_str);
    match (get_str("name"), get_str("signerName")) {
        (Some(_), Some(_)) => {
            let detail = "only one of name and signerName may be used";
            errors.push(FieldError::invalid(path, bundle.to_string(), detail));
        }
        (Some(name), None) => {
            if name.is_empty() {
                errors.push(FieldError::required(at("name"), "must be a valid object name"));
            }
            // The name of a signer's bundle is prefixed with the signer name.
            for problem in dns1123_subdomain_errors(name.rsplit(':').next().unwrap_or(name)) {
                let detail = format!("not a valid clustertrustbundlename: {problem}");
                errors.push(FieldError::invalid_text(at("name"), name, &detail));
            }
            if let Some(selector) = bundle.get("labelSelector") {
                let detail = "labelSelector must be unset if name is specified";
                let value = selector.to_string();
                errors.push(FieldError::invalid(at("labelSelector"), value, detail));
            }
        }
        (None, Some(signer)) => {
            if signer.is_empty() {
                errors.push(FieldError::required(at("signerName"), "must be a valid signer name"));
            }
            check_signer(signer, &at("signerName"), errors);
            check_json_selector(&bundle["labelSelector"], &at("labelSelector"), errors);
        }
        (None, None) => {
            let detail = "either name or signerName must be specified";
            errors.push(FieldError::required(path, detail));
        }
    }
    check_local_path(get_str("path").unwrap_or(""), &|| at("path"), errors);
}

/// Checks that a path stays inside its volume.
pub(crate) fn check_local_path(path: &str, at: &dyn Fn() -> String, errors: &mut Vec<FieldError>) {
    if path.is_empty() {
        return errors.push(FieldError::required(at(), ""));
    }
    check_descending_path(path, at, errors);
    if path.starts_with("..") && !path.starts_with("../") {
        errors.push(FieldError::invalid_text(at(), path, "must not start with '..'"));
    }
}

/// Checks that a path is relative and has no `..` segment.
///
/// Source: the same file, `validateLocalDescendingPath`.
pub(crate) fn check_descending_path(
    path: &str,
    at: &dyn Fn() -> String,
    errors: &mut Vec<FieldError>,
) {
    if path.starts_with('/') {
        errors.push(FieldError::invalid_text(at(), path, "must be a relative path"));
    }
    check_no_backsteps(path, at, errors);
}

pub(crate) fn check_no_backsteps(
    path: &str,
    at: &dyn Fn() -> String,
    errors: &mut Vec<FieldError>,
) {
    if path.split('/').any(|segment| segment == "..") {
        errors.push(FieldError::invalid_text(at(), path, "must not contain '..'"));
    }
}

/// Validates downward API items. Upstream omits the list index from the error path.
pub(crate) fn check_downward_api(
    source: Option<&Value>,
    at: &dyn Fn() -> String,
    errors: &mut Vec<FieldError>,
) {
    let Some(source) = source else { return };
    let mode = |value: &Value, field: &str| value.get(field).and_then(Value::as_i64);
    check_file_mode(mode(source, "defaultMode"), &|| format!("{}.defaultMode", at()), errors);
    for (_, item) in indexed_items(source.get("items")) {
        let path = |field: &str| format!("{}{field}", at());
        let text = |pointer: &str| item.pointer(pointer).and_then(Value::as_str).unwrap_or("");
        check_field_ref_version(text("/fieldRef/apiVersion"), at, errors);
        check_local_path(text("/path"), &|| path(".path"), errors);
        check_file_mode(mode(item, "mode"), &|| path(".mode"), errors);
        match (item.get("fieldRef"), item.get("resourceFieldRef")) {
            (Some(_), None) => {
                check_field_ref(
                    text("/fieldRef/fieldPath"),
                    &FILE_FIELDS,
                    &path(".fieldRef"),
                    errors,
                );
            }
            (None, Some(_)) => {
                let ref_path = path(".resourceFieldRef");
                check_required(
                    text("/resourceFieldRef/containerName"),
                    &|| format!("{ref_path}.containerName"),
                    errors,
                );
                let divisor = item.pointer("/resourceFieldRef/divisor").and_then(|value| {
                    let text = value.as_str().map_or_else(|| value.to_string(), str::to_owned);
                    text.parse().ok().map(|divisor: Quantity| divisor.to_string())
                });
                let resource = text("/resourceFieldRef/resource");
                check_resource_ref(resource, divisor.as_deref(), &ref_path, errors);
            }
            (None, None) => {
                let detail = "one of fieldRef and resourceFieldRef is required";
                errors.push(FieldError::required(path(""), detail));
            }
            (Some(_), Some(_)) => {
                let detail = "fieldRef and resourceFieldRef can not be specified simultaneously";
                errors.push(FieldError::invalid_text(path(""), "resource", detail));
            }
        }
    }
}
