//! Validates PodCertificateRequests.
//!
//! Simplified: certificates and keys are not decoded.
//! Source: kubernetes/kubernetes:pkg/apis/certificates/validation/validation.go; the fields' own comments in
//! kubernetes/api:certificates/v1/types.go.

use serde_json::Value;

use crate::api::Unstructured;

use super::certificate_signing_request::check_signer;
use super::object_meta::check_dns_subdomain;
use super::{FieldError, str_field};

/// The allowed lifetime of a pod certificate: from one hour to 91 days.
const LIFETIME_SECONDS: std::ops::RangeInclusive<i64> = 3600..=7_862_400;

/// Validates the signer, the pod identity and the lifetime of a PodCertificateRequest.
pub(super) fn check_pod_certificate_request(request: &Unstructured, errors: &mut Vec<FieldError>) {
    let spec = request.at("/spec").unwrap_or(&Value::Null);
    check_signer(str_field(spec, "signerName"), "spec.signerName", errors);
    for field in ["podName", "serviceAccountName", "nodeName"] {
        check_dns_subdomain(format!("spec.{field}"), str_field(spec, field), errors);
    }
    for field in ["podUID", "serviceAccountUID", "nodeUID", "stubPKCS10Request"] {
        if str_field(spec, field).is_empty() {
            errors.push(FieldError::required(format!("spec.{field}"), ""));
        }
    }
    let lifetime = spec.get("maxExpirationSeconds").and_then(Value::as_i64);
    if let Some(seconds) = lifetime.filter(|seconds| !LIFETIME_SECONDS.contains(seconds)) {
        let detail =
            format!("must be between {} and {}", LIFETIME_SECONDS.start(), LIFETIME_SECONDS.end());
        errors.push(FieldError::invalid("spec.maxExpirationSeconds", seconds.to_string(), &detail));
    }
}
