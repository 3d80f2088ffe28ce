//! Validates writes to a CertificateSigningRequest and its `approval` and `status` subresources.
//!
//! Source: kubernetes/kubernetes:pkg/registry/certificates/certificates/strategy.go,
//! pkg/apis/certificates/validation/validation.go.

use prova_api::certificate_signing_request::signers::{
    CertificatePlaceholder, usages, virtual_expiry,
};
use prova_api::certificate_signing_request::x509::{
    CertificateRequest, decode_pem_field, decode_request,
};
use prova_api::validation::FieldError;
use prova_api::{Kind, Object};
use prova_wire::api::Status;
use serde_json::{Value, json};

use crate::resource_routing::ResourceRoute;
use crate::status_responses::reject_field_errors;

const LEGACY_SIGNER: &str = "kubernetes.io/legacy-unknown";
const CONDITIONS: &str = "status.conditions";
const CERTIFICATE: &str = "status.certificate";
const USAGES: &str = "any,cert sign,client auth,code signing,content commitment,crl sign,data encipherment,\
    decipher only,digital signature,email protection,encipher only,ipsec end system,ipsec tunnel,ipsec user,\
    key agreement,key encipherment,microsoft sgc,netscape sgc,ocsp signing,s/mime,server auth,signing,timestamping";

/// Validates a client's `spec` before it is journaled. Scenarios and stored sessions are exempt, because
/// their `request` may be a placeholder. Ignores other kinds.
pub(super) fn check_spec(route: &ResourceRoute, json: &Value) -> Result<(), Status> {
    if route.resource.kind != Kind::CertificateSigningRequest || !route.subresource.is_empty() {
        return Ok(());
    }
    let Some(spec) = json.get("spec") else { return Ok(()) };
    let mut errors = Vec::new();
    let request = spec["request"].as_str().unwrap_or_default();
    let malformed = match decode_request(spec) {
        None => Some("PEM block type must be CERTIFICATE REQUEST"),
        Some(bytes) => {
            CertificateRequest::parse(&bytes).is_none().then_some("asn1: structure error")
        }
    };
    errors
        .extend(malformed.map(|detail| FieldError::invalid_text("spec.request", request, detail)));
    let (usages, supported) = (usages(spec), USAGES.split(',').collect::<Vec<_>>());
    if usages.is_empty() {
        errors.push(FieldError::required("spec.usages", ""));
    }
    for (index, usage) in usages.iter().enumerate() {
        let path = format!("spec.usages[{index}]");
        if !supported.contains(usage) {
            errors.push(FieldError::not_supported(path, usage, &supported));
        } else if usages[..index].contains(usage) {
            errors.push(FieldError::duplicate(path, usage));
        }
    }
    if let Some(seconds) = spec["expirationSeconds"].as_i64().filter(|seconds| *seconds < 600) {
        let detail = "may not specify a duration less than 600 seconds (10 minutes)";
        errors.push(FieldError::invalid_json("spec.expirationSeconds", &seconds, detail));
    }
    let name = json["metadata"]["name"].as_str().unwrap_or_default();
    reject_field_errors(route.resource.kind, name, &errors)
}

/// Resets the fields that this write cannot change, and validates the others. Ignores other kinds.
pub(super) fn prepare(
    route: &ResourceRoute,
    json: &mut Value,
    current: Option<&Object>,
) -> Result<(), Status> {
    if route.resource.kind != Kind::CertificateSigningRequest || !json.is_object() {
        return Ok(());
    }
    let mut errors = Vec::new();
    if let Some(old) = current.map(Object::to_json) {
        json["spec"] = old["spec"].clone();
        if !route.subresource.is_empty() {
            let (new, old) = (&json["status"], &old["status"]);
            let is_approval = route.subresource == "approval";
            let conditions = updated_conditions(new, old, is_approval, &mut errors);
            let written = if is_approval { old } else { new };
            let certificate =
                updated_certificate(&written["certificate"], &old["certificate"], &mut errors);
            json["status"] = json!({"conditions": conditions, "certificate": certificate});
        }
    } else {
        json["status"] = json!({});
        if json["spec"]["signerName"] == LEGACY_SIGNER {
            let detail = "the legacy signerName is not allowed via this API version";
            errors.push(FieldError::invalid_text("spec.signerName", LEGACY_SIGNER, detail));
        }
    }
    reject_field_errors(
        route.resource.kind,
        json["metadata"]["name"].as_str().unwrap_or_default(),
        &errors,
    )
}

fn updated_conditions(
    new: &Value,
    old: &Value,
    is_approval: bool,
    errors: &mut Vec<FieldError>,
) -> Vec<Value> {
    let [mut new, old] =
        [new, old].map(|status| status["conditions"].as_array().cloned().unwrap_or_default());
    check_conditions(&new, errors);
    for name in ["Approved", "Denied", "Failed"] {
        let before = old.iter().find(|condition| condition["type"] == name);
        let is_writable = is_approval || name == "Failed";
        let mut forbid = |verb: &str| {
            errors.push(FieldError::forbidden(
                CONDITIONS,
                &format!("updates may not {verb} a condition of type {name:?}"),
            ));
        };
        match (before, new.iter_mut().find(|condition| condition["type"] == name)) {
            (Some(_), None) => forbid("remove"),
            (None, Some(_)) if !is_writable => forbid("add"),
            (Some(before), Some(after)) if !is_writable => after.clone_from(before),
            (_, Some(_)) | (None, None) => {}
        }
    }
    // Simplified: `lastTransitionTime` defaults to `lastUpdateTime`. Upstream, both default to the current
    // time.
    for condition in new.iter_mut().filter(|condition| condition.is_object()) {
        if condition["lastTransitionTime"].is_null() {
            condition["lastTransitionTime"] = condition["lastUpdateTime"].clone();
        }
    }
    new
}

fn check_conditions(conditions: &[Value], errors: &mut Vec<FieldError>) {
    let mut seen = std::collections::BTreeSet::new();
    for (index, condition) in conditions.iter().enumerate() {
        let path = |field: &str| format!("{CONDITIONS}[{index}].{field}");
        let [name, status] =
            ["type", "status"].map(|field| condition[field].as_str().unwrap_or_default());
        if name.is_empty() {
            errors.push(FieldError::required(path("type"), ""));
        }
        let is_decision = matches!(name, "Approved" | "Denied");
        let allowed: &[&str] =
            if is_decision || name == "Failed" { &["True"] } else { &["False", "True", "Unknown"] };
        if status.is_empty() {
            errors.push(FieldError::required(path("status"), ""));
        } else if !allowed.contains(&status) {
            errors.push(FieldError::not_supported(path("status"), status, allowed));
        }
        if !seen.insert(name) {
            errors.push(FieldError::duplicate(path("type"), name));
        } else if is_decision && seen.contains("Approved") && seen.contains("Denied") {
            let detail = "Approved and Denied conditions are mutually exclusive";
            errors.push(FieldError::invalid_text(CONDITIONS, name, detail));
        }
    }
}

fn updated_certificate(new: &Value, old: &Value, errors: &mut Vec<FieldError>) -> Value {
    let [new_text, old_text] = [new, old].map(|field| field.as_str().unwrap_or_default());
    let certificate = decode_pem_field(new, "CERTIFICATE");
    // A client may write back the signed certificate that it received instead of the stored placeholder.
    // Treat that as unchanged.
    let expiry = certificate.as_deref().and_then(virtual_expiry);
    let is_served = CertificatePlaceholder::decode(old)
        .is_some_and(|stored| expiry == Some(stored.not_after.0));
    if is_served || new_text == old_text {
        return old.clone();
    }
    if !old_text.is_empty() {
        errors.push(FieldError::forbidden(
            CERTIFICATE,
            "updates may not modify existing certificate content",
        ));
    } else if certificate.is_none() || CertificatePlaceholder::decode(new).is_some() {
        let detail = "must contain at least one CERTIFICATE PEM block";
        errors.push(FieldError::invalid_text(CERTIFICATE, "<certificate data>", detail));
    }
    new.clone()
}
