//! Validates a pod's volumes: exactly one source each, with its required fields.
//!
//! Source: kubernetes/kubernetes:pkg/apis/core/validation/validation.go `validateVolumeSource` and
//! what it calls.

use serde_json::{Value, json};

use crate::api::name_syntax::dns1123_subdomain_faults;
use crate::api::pod_volumes::{KeyToPath, ProjectedVolumeSource, Volume};
use crate::api::{Kind, Object, Pod, Quantity};
use crate::kernel::OrderedSet;

use super::certificate_signing_request::check_signer;
use super::env::{FILE_FIELDS, check_field, check_resource};
use super::field_rules_by_kind::check_only_marks;
use super::persistent_storage::check_claimed;
use super::selector::check_written_selector;
use super::vendor_volume_sources::check_other;
use super::{FieldError, items, text};

const TWO: &str = "may not specify more than 1 volume type";
const MODE: &str = "must be a number between 0 and 0777 (octal), both inclusive";
/// Shortest life of a token \[s\].
const TOKEN_SECONDS_MIN: i64 = 600;
/// Shortest life of a certificate \[s\].
const CERTIFICATE_SECONDS_MIN: i64 = 3_600;
const KEY_TYPES: [&str; 6] =
    ["RSA3072", "RSA4096", "ECDSAP256", "ECDSAP384", "ECDSAP521", "ED25519"];
/// Longest life of a token \[s\].
const TOKEN_SECONDS_MAX: i64 = 1 << 32;

/// Checks a volume; `left` is what its type has no place for.
pub(super) fn check_volume(
    volume: &Volume,
    left: Option<&Value>,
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
    let others = left.and_then(Value::as_object).into_iter().flatten();
    let others = others.filter(|(name, _)| typed.iter().all(|(own, _)| own != name));
    let mine = typed.iter().filter(|(_, there)| *there).map(|(name, _)| *name);
    let all = mine.chain(others.clone().map(|(name, _)| name.as_str()));
    errors.extend(all.skip(1).map(|name| FieldError::forbidden(format!("{}.{name}", at()), TWO)));
    check_typed(volume, at, errors);
    for (name, source) in others {
        check_other(name, source, &format!("{}.{name}", at()), errors);
    }
    if let Some(projected) = &volume.projected {
        let left = left.and_then(|own| own.pointer("/projected/sources"));
        check_projected(projected, left, &|| format!("{}.projected", at()), errors);
    }
}

fn check_typed(volume: &Volume, at: &dyn Fn() -> String, errors: &mut Vec<FieldError>) {
    let path = |field: &str| format!("{}.{field}", at());
    if volume.empty_dir.as_ref().is_some_and(|own| own.size_limit.is_some_and(|it| it.nano < 0)) {
        let why = "SizeLimit field must be a valid resource quantity";
        errors.push(FieldError::forbidden(path("emptyDir.sizeLimit"), why));
    }
    if let Some(own) = &volume.secret {
        check_named(&own.secret_name, &|| path("secret.secretName"), errors);
        check_items((&own.items, own.default_mode), &|| path("secret"), errors);
    }
    if let Some(own) = &volume.config_map {
        check_named(&own.name, &|| path("configMap.name"), errors);
        check_items((&own.items, own.default_mode), &|| path("configMap"), errors);
    }
    if let Some(own) = &volume.persistent_volume_claim {
        check_named(&own.claim_name, &|| path("persistentVolumeClaim.claimName"), errors);
    }
    if let Some(own) = volume.ephemeral.get() {
        let path = path("ephemeral.volumeClaimTemplate");
        check_template(&own.volume_claim_template, &path, errors);
    }
}

/// Checks a volume that several sources fill; `left` is what their type has no place for.
///
/// Source: the same file, `validateProjectionSources`.
fn check_projected(
    projected: &ProjectedVolumeSource,
    left: Option<&Value>,
    at: &dyn Fn() -> String,
    errors: &mut Vec<FieldError>,
) {
    check_items((&[], projected.default_mode), at, errors);
    let mut taken = OrderedSet::new();
    for (place, source) in projected.sources.iter().enumerate() {
        let path = |field: &str| format!("{}.sources[{place}].{field}", at());
        let other = |field: &str| left?.get(place)?.get(field).filter(|own| !own.is_null());
        let mut files = Vec::new();
        let mut count = 0;
        for (field, own) in [("secret", &source.secret), ("configMap", &source.config_map)] {
            let Some(own) = own else { continue };
            count += 1;
            check_named(&own.name, &|| path(&format!("{field}.name")), errors);
            check_items((&own.items, None), &|| path(field), errors);
            files.extend(own.items.iter().map(|item| (item.path.as_str(), own.name.as_str())));
        }
        if let Some(token) = &source.service_account_token {
            count += 1;
            let seconds = token.expiration_seconds;
            check_token(seconds, &path("serviceAccountToken"), errors);
            check_local(&token.path, &|| format!("{}.path", at()), errors);
        }
        if let Some(fields) = other("downwardAPI") {
            count += 1;
            check_fields(Some(fields), &|| path("downwardAPI"), errors);
            let names = items(fields.get("items")).map(|(_, item)| text(item, "path"));
            files.extend(names.map(|name| (name, name)));
        }
        if let Some(bundle) = other("clusterTrustBundle") {
            count += 1;
            check_bundle(bundle, &path("clusterTrustBundle"), errors);
            files.push((text(bundle, "path"), text(bundle, "path")));
        }
        if let Some(certificate) = other("podCertificate") {
            count += 1;
            let names = check_certificate(certificate, &path("podCertificate"), errors);
            files.extend(names.map(|name| (name, name)));
        }
        if count > 1 {
            let why = "may not specify more than 1 volume type per source";
            errors.push(FieldError::forbidden(format!("{}.sources[{place}]", at()), why));
        }
        for (file, shown) in files {
            if !file.is_empty() && !taken.insert(file) {
                errors.push(FieldError::invalid_text(at(), shown, "conflicting duplicate paths"));
            }
        }
    }
}

fn check_token(seconds: Option<i64>, path: &str, errors: &mut Vec<FieldError>) {
    let why = match seconds {
        Some(seconds) if seconds < TOKEN_SECONDS_MIN => {
            "may not specify a duration less than 10 minutes"
        }
        Some(seconds) if seconds > TOKEN_SECONDS_MAX => {
            "may not specify a duration larger than 2^32 seconds"
        }
        _ => return,
    };
    let shown = seconds.unwrap_or(0).to_string();
    errors.push(FieldError::invalid(format!("{path}.expirationSeconds"), shown, why));
}

/// Checks a certificate that the kubelet asks for; returns the files that it becomes.
fn check_certificate<'a>(
    certificate: &'a Value,
    path: &str,
    errors: &mut Vec<FieldError>,
) -> impl Iterator<Item = &'a str> + use<'a> {
    let at = |field: &str| format!("{path}.{field}");
    check_signer(text(certificate, "signerName"), &at("signerName"), errors);
    let (kind, known) = (text(certificate, "keyType"), KEY_TYPES);
    if !known.contains(&kind) {
        errors.push(FieldError::not_supported(at("keyType"), kind, &known));
    }
    let seconds = certificate.get("maxExpirationSeconds").and_then(Value::as_i64);
    if let Some(seconds) = seconds.filter(|own| *own < CERTIFICATE_SECONDS_MIN) {
        let why = "if provided, maxExpirationSeconds must be >= 3600";
        errors.push(FieldError::invalid(at("maxExpirationSeconds"), seconds.to_string(), why));
    }
    let fields = ["credentialBundlePath", "keyPath", "certificateChainPath"];
    let files = fields.map(|field| text(certificate, field));
    for (field, file) in fields.iter().zip(files).filter(|(_, file)| !file.is_empty()) {
        check_local(file, &|| at(field), errors);
    }
    if files.iter().all(|file| file.is_empty()) {
        let why = "specify at least one of credentialBundlePath, keyPath, and certificateChainPath";
        errors.push(FieldError::required(path, why));
    }
    files.into_iter()
}

/// Checks the template of a claim that is made with a pod.
///
/// Source: the same file, `validateEphemeralVolumeSource`, `ValidatePersistentVolumeClaimTemplate`.
fn check_template(template: &Value, path: &str, errors: &mut Vec<FieldError>) {
    if !template.is_object() {
        errors.push(FieldError::required(path, ""));
        return;
    }
    check_only_marks(&template["metadata"], &format!("{path}.metadata"), errors);
    check_claim(template, path, errors);
}

/// What a template of a claim must say. Source: the same file, `ValidatePersistentVolumeClaimSpec`.
pub(crate) fn check_claim(template: &Value, path: &str, errors: &mut Vec<FieldError>) {
    let mut own = Vec::new();
    let spec = template.get("spec").cloned().unwrap_or_else(|| json!({}));
    match Object::from_json(Kind::PersistentVolumeClaim, json!({"spec": spec})) {
        Ok(claim) => {
            claim.check(&mut own);
            check_claimed(&claim, true, &mut own);
        }
        Err(why) => own.push(FieldError::invalid("spec", "", &why.to_string())),
    }
    errors.extend(
        own.into_iter().map(|own| FieldError { path: format!("{path}.{}", own.path), ..own }),
    );
}

/// Checks that the field of a pod is named in the only version that pods have.
pub(super) fn check_version(version: &str, at: &dyn Fn() -> String, errors: &mut Vec<FieldError>) {
    if !["", "v1"].contains(&version) {
        let why = format!("error converting fieldPath: unsupported pod version: {version}");
        errors.push(FieldError::invalid(format!("{}.fieldRef.fieldPath", at()), "", &why));
    }
}

/// Checks the names of the claims that are made with a pod.
///
/// Source: the same file, `validateVolumeSource` `ValidateVolumes`.
pub(super) fn check_made_claims(pod: &Pod, errors: &mut Vec<FieldError>) {
    let name = &pod.metadata.name;
    let made = || pod.spec.volumes.iter().filter(|own| own.ephemeral.get().is_some());
    for (place, volume) in pod.spec.volumes.iter().enumerate() {
        let own = volume.claim_of(name).unwrap_or_default();
        if volume.ephemeral.get().is_some() && !name.is_empty() {
            for fault in dns1123_subdomain_faults(&own) {
                let path = format!("spec.volumes[{place}].name");
                let why = format!("PVC name {own:?}: {fault}");
                errors.push(FieldError::invalid_text(path, &volume.name, &why));
            }
        }
        if volume.persistent_volume_claim.is_some()
            && made().any(|other| other.claim_of(name).as_ref() == Some(&own))
        {
            let path = format!("spec.volumes[{place}].persistentVolumeClaim.claimName");
            let why = "must not reference a PVC that gets created for an ephemeral volume";
            errors.push(FieldError::invalid_text(path, &own, why));
        }
    }
}

fn check_named(name: &str, at: &dyn Fn() -> String, errors: &mut Vec<FieldError>) {
    if name.is_empty() {
        errors.push(FieldError::required(at(), ""));
    }
}

fn check_mode(mode: Option<i64>, at: &dyn Fn() -> String, errors: &mut Vec<FieldError>) {
    if let Some(mode) = mode.filter(|mode| !(0..=0o777).contains(mode)) {
        errors.push(FieldError::invalid(at(), mode.to_string(), MODE));
    }
}

fn check_items(
    (items, mode): (&[KeyToPath], Option<i32>),
    at: &dyn Fn() -> String,
    errors: &mut Vec<FieldError>,
) {
    check_mode(mode.map(i64::from), &|| format!("{}.defaultMode", at()), errors);
    for (place, item) in items.iter().enumerate() {
        let path = |field: &str| format!("{}.items[{place}].{field}", at());
        check_named(&item.key, &|| path("key"), errors);
        check_local(&item.path, &|| path("path"), errors);
        check_mode(item.mode.map(i64::from), &|| path("mode"), errors);
    }
}

/// Checks whose certificates become a file: one bundle by its name, or all of a signer.
///
/// Source: the same file, `validateProjectionSources`.
fn check_bundle(bundle: &Value, path: &str, errors: &mut Vec<FieldError>) {
    let at = |field: &str| format!("{path}.{field}");
    let given = |field: &str| bundle.get(field).and_then(Value::as_str);
    match (given("name"), given("signerName")) {
        (Some(_), Some(_)) => {
            let why = "only one of name and signerName may be used";
            errors.push(FieldError::invalid(path, bundle.to_string(), why));
        }
        (Some(name), None) => {
            if name.is_empty() {
                errors.push(FieldError::required(at("name"), "must be a valid object name"));
            }
            // Those of a signer are called after him.
            for fault in dns1123_subdomain_faults(name.rsplit(':').next().unwrap_or(name)) {
                let why = format!("not a valid clustertrustbundlename: {fault}");
                errors.push(FieldError::invalid_text(at("name"), name, &why));
            }
            if let Some(selector) = bundle.get("labelSelector") {
                let why = "labelSelector must be unset if name is specified";
                let shown = selector.to_string();
                errors.push(FieldError::invalid(at("labelSelector"), shown, why));
            }
        }
        (None, Some(signer)) => {
            if signer.is_empty() {
                errors.push(FieldError::required(at("signerName"), "must be a valid signer name"));
            }
            check_signer(signer, &at("signerName"), errors);
            check_written_selector(&bundle["labelSelector"], &at("labelSelector"), errors);
        }
        (None, None) => {
            let why = "either name or signerName must be specified";
            errors.push(FieldError::required(path, why));
        }
    }
    check_local(given("path").unwrap_or(""), &|| at("path"), errors);
}

/// Checks a path in a volume: it leads nowhere else.
pub(super) fn check_local(path: &str, at: &dyn Fn() -> String, errors: &mut Vec<FieldError>) {
    if path.is_empty() {
        return errors.push(FieldError::required(at(), ""));
    }
    check_below(path, at, errors);
    if path.starts_with("..") && !path.starts_with("../") {
        errors.push(FieldError::invalid_text(at(), path, "must not start with '..'"));
    }
}

/// Checks that a path leads down.
///
/// Source: the same file, `validateLocalDescendingPath`.
pub(super) fn check_below(path: &str, at: &dyn Fn() -> String, errors: &mut Vec<FieldError>) {
    if path.starts_with('/') {
        errors.push(FieldError::invalid_text(at(), path, "must be a relative path"));
    }
    check_steps(path, at, errors);
}

pub(super) fn check_steps(path: &str, at: &dyn Fn() -> String, errors: &mut Vec<FieldError>) {
    if path.split('/').any(|step| step == "..") {
        errors.push(FieldError::invalid_text(at(), path, "must not contain '..'"));
    }
}

/// Checks fields of the pod that become files. Upstream leaves the place in the list out.
pub(super) fn check_fields(
    source: Option<&Value>,
    at: &dyn Fn() -> String,
    errors: &mut Vec<FieldError>,
) {
    let Some(source) = source else { return };
    let mode = |own: &Value, field: &str| own.get(field).and_then(Value::as_i64);
    check_mode(mode(source, "defaultMode"), &|| format!("{}.defaultMode", at()), errors);
    for (_, item) in items(source.get("items")) {
        let path = |field: &str| format!("{}{field}", at());
        let text = |pointer: &str| item.pointer(pointer).and_then(Value::as_str).unwrap_or("");
        check_version(text("/fieldRef/apiVersion"), at, errors);
        check_local(text("/path"), &|| path(".path"), errors);
        check_mode(mode(item, "mode"), &|| path(".mode"), errors);
        match (item.get("fieldRef"), item.get("resourceFieldRef")) {
            (Some(_), None) => {
                check_field(text("/fieldRef/fieldPath"), &FILE_FIELDS, &path(".fieldRef"), errors);
            }
            (None, Some(_)) => {
                let place = path(".resourceFieldRef");
                check_named(
                    text("/resourceFieldRef/containerName"),
                    &|| format!("{place}.containerName"),
                    errors,
                );
                let divisor = item.pointer("/resourceFieldRef/divisor").and_then(|it| {
                    let text = it.as_str().map_or_else(|| it.to_string(), str::to_owned);
                    text.parse().ok().map(|it: Quantity| it.to_string())
                });
                let resource = text("/resourceFieldRef/resource");
                check_resource(resource, divisor.as_deref(), &place, errors);
            }
            (None, None) => {
                let why = "one of fieldRef and resourceFieldRef is required";
                errors.push(FieldError::required(path(""), why));
            }
            (Some(_), Some(_)) => {
                let why = "fieldRef and resourceFieldRef can not be specified simultaneously";
                errors.push(FieldError::invalid_text(path(""), "resource", why));
            }
        }
    }
}
