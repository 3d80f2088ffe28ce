//! Validates CertificateSigningRequests and signer names.

use serde_json::Value;

use crate::api::Stored;
use crate::api::name_syntax::{dns1123_label_faults, dns1123_subdomain_faults};

use super::{FieldError, items};

/// Checks what a certificate is asked for.
///
/// Simplified: the request itself is not read.
/// Source: kubernetes/kubernetes:pkg/apis/certificates/validation/validation.go.
pub(super) fn check_certificate_request(own: &Stored, errors: &mut Vec<FieldError>) {
    if items(own.at("/spec/usages")).next().is_none() {
        errors.push(FieldError::required("spec.usages", "usages must be provided"));
    }
    let signer = own.at("/spec/signerName").and_then(Value::as_str).unwrap_or("");
    check_signer(signer, "spec.signerName", errors);
}

/// Checks the name of somebody who signs certificates: `example.com/serving`.
///
/// Source: kubernetes/kubernetes:pkg/apis/core/validation/names.go `ValidateSignerName`.
pub(super) fn check_signer(signer: &str, path: &str, errors: &mut Vec<FieldError>) {
    if signer.is_empty() {
        return errors.push(FieldError::required(path, ""));
    }
    let Some((domain, name)) = signer.split_once('/').filter(|(_, name)| !name.contains('/'))
    else {
        let why = "must be a fully qualified domain and path of the form 'example.com/signer-name'";
        return errors.push(FieldError::invalid_text(path, signer, why));
    };
    for (part, faults_of) in [
        (domain, dns1123_label_faults as fn(&str) -> Vec<String>),
        (name, dns1123_subdomain_faults),
    ] {
        let wrong = part.split('.').find(|label| !faults_of(label).is_empty());
        for fault in wrong.map(faults_of).unwrap_or_default() {
            let why = format!("validating label {:?}: {fault}", wrong.unwrap_or_default());
            errors.push(FieldError::invalid_text(path, part, &why));
        }
    }
    if !domain.contains('.') {
        let why = "should be a domain with at least two segments separated by dots";
        errors.push(FieldError::invalid_text(path, domain, why));
    }
}
