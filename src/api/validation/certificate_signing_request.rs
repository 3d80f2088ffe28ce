//! Validates CertificateSigningRequests and signer names.

use serde_json::Value;

use crate::api::Unstructured;
use crate::api::certificate_signing_request::x509::{CertificateRequest, decode_request};
use crate::api::certificate_signing_request::{NODES, signers};
use crate::api::name_syntax::{dns1123_label_errors, dns1123_subdomain_errors};

use super::FieldError;

const USAGES: &str = "any,cert sign,client auth,code signing,content commitment,crl sign,data encipherment,\
    decipher only,digital signature,email protection,encipher only,ipsec end system,ipsec tunnel,ipsec user,\
    key agreement,key encipherment,microsoft sgc,netscape sgc,ocsp signing,s/mime,server auth,signing,timestamping";

/// Simplified: only `prova serve` verifies the signature of `spec.request`.
/// Source: kubernetes/kubernetes:pkg/apis/certificates/validation/validation.go.
pub(super) fn check_certificate_request(object: &Unstructured, errors: &mut Vec<FieldError>) {
    let spec = object.at("/spec").unwrap_or(&Value::Null);
    let request = spec["request"].as_str().unwrap_or_default();
    let malformed = match decode_request(spec) {
        // The request of a simulated kubelet.
        None if request.starts_with(&format!("O={NODES},")) => None,
        None => Some("PEM block type must be CERTIFICATE REQUEST"),
        Some(bytes) => {
            CertificateRequest::parse(&bytes).is_none().then_some("asn1: structure error")
        }
    };
    errors
        .extend(malformed.map(|detail| FieldError::invalid_text("spec.request", request, detail)));
    let (usages, supported) = (signers::usages(spec), USAGES.split(',').collect::<Vec<_>>());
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
    check_signer(spec["signerName"].as_str().unwrap_or_default(), "spec.signerName", errors);
    if let Some(seconds) = spec["expirationSeconds"].as_i64().filter(|seconds| *seconds < 600) {
        let detail = "may not specify a duration less than 600 seconds (10 minutes)";
        errors.push(FieldError::invalid_json("spec.expirationSeconds", &seconds, detail));
    }
}

/// Validates a signer name such as `example.com/serving`.
///
/// Source: kubernetes/kubernetes:pkg/apis/core/validation/names.go `ValidateSignerName`.
pub(super) fn check_signer(signer: &str, path: &str, errors: &mut Vec<FieldError>) {
    if signer.is_empty() {
        return errors.push(FieldError::required(path, ""));
    }
    let Some((domain, name)) = signer.split_once('/').filter(|(_, name)| !name.contains('/'))
    else {
        let detail =
            "must be a fully qualified domain and path of the form 'example.com/signer-name'";
        return errors.push(FieldError::invalid_text(path, signer, detail));
    };
    for (part, validate) in [
        (domain, dns1123_label_errors as fn(&str) -> Vec<String>),
        (name, dns1123_subdomain_errors),
    ] {
        let invalid = part.split('.').find(|label| !validate(label).is_empty());
        for error in invalid.map(validate).unwrap_or_default() {
            let detail = format!("validating label {:?}: {error}", invalid.unwrap_or_default());
            errors.push(FieldError::invalid_text(path, part, &detail));
        }
    }
    if !domain.contains('.') {
        let detail = "should be a domain with at least two segments separated by dots";
        errors.push(FieldError::invalid_text(path, domain, detail));
    }
}
