//! Validates PodCertificateRequests.
//!
//! Simplified: certificates and keys are not decoded.
//! Source: kubernetes/kubernetes:pkg/apis/certificates/validation/validation.go; the fields' own comments in
//! kubernetes/api:certificates/v1/types.go.

use serde_json::Value;

use crate::api::Stored;

use super::certificate_signing_request::check_signer;
use super::object_meta::no_subdomain;
use super::{FieldError, text};

/// How long the certificate of a pod may be asked for \[s\]: from an hour to 91 days.
const LIFETIMES: std::ops::RangeInclusive<i64> = 3600..=7_862_400;

/// Checks that a request says who signs, for which pod, and for how long.
pub(super) fn check_pod_request(own: &Stored, errors: &mut Vec<FieldError>) {
    let spec = own.at("/spec").unwrap_or(&Value::Null);
    check_signer(text(spec, "signerName"), "spec.signerName", errors);
    for field in ["podName", "serviceAccountName", "nodeName"] {
        no_subdomain(format!("spec.{field}"), text(spec, field), errors);
    }
    for field in ["podUID", "serviceAccountUID", "nodeUID", "stubPKCS10Request"] {
        if text(spec, field).is_empty() {
            errors.push(FieldError::required(format!("spec.{field}"), ""));
        }
    }
    let lifetime = spec.get("maxExpirationSeconds").and_then(Value::as_i64);
    if let Some(seconds) = lifetime.filter(|own| !LIFETIMES.contains(own)) {
        let why = format!("must be between {} and {}", LIFETIMES.start(), LIFETIMES.end());
        errors.push(FieldError::invalid("spec.maxExpirationSeconds", seconds.to_string(), &why));
    }
}
