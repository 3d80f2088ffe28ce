//! Validates CertificateSigningRequests and signer names.

use serde_json::Value;

use crate::api::Unstructured;
use crate::api::name_syntax::{dns1123_label_errors, dns1123_subdomain_errors};

use super::{FieldError, indexed_items};

/// Simplified: `spec.request` is not parsed here. The REST layer parses it, and only for client requests.
/// Source: kubernetes/kubernetes:pkg/apis/certificates/validation/validation.go.
pub(super) fn check_certificate_request(object: &Unstructured, errors: &mut Vec<FieldError>) {
    if indexed_items(object.at("/spec/usages")).next().is_none() {
        errors.push(FieldError::required("spec.usages", "usages must be provided"));
    }
    let signer = object.at("/spec/signerName").and_then(Value::as_str).unwrap_or("");
    check_signer(signer, "spec.signerName", errors);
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
