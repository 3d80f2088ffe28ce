//! Validates ClusterTrustBundles.
//!
//! Simplified: certificates and keys are not decoded.
//! Source: kubernetes/kubernetes:pkg/apis/certificates/validation/validation.go; the fields' own comments in
//! kubernetes/api:certificates/v1/types.go.

use serde_json::Value;

use crate::api::Unstructured;

use super::certificate_signing_request::check_signer;
use super::object_meta::check_dns_subdomain;
use super::{FieldError, str_field};

/// Checks that a bundle's name starts with its signer name and that it contains a certificate.
///
/// Source: `ValidateClusterTrustBundle`; pkg/apis/core/validation/names.go
/// `ValidateClusterTrustBundleName`.
pub(super) fn check_trust_bundle(bundle: &Unstructured, errors: &mut Vec<FieldError>) {
    let spec = bundle.at("/spec").unwrap_or(&Value::Null);
    let (name, signer) = (bundle.metadata.name.as_str(), str_field(spec, "signerName"));
    let mut prefix = String::new();
    if !signer.is_empty() {
        check_signer(signer, "spec.signerName", errors);
        prefix = format!("{}:", signer.replace('/', ":"));
    }
    match name.strip_prefix(&prefix) {
        Some(rest) if signer.is_empty() && rest.contains(':') => {
            let detail = "ClusterTrustBundle without signer name must not have \":\" in its name";
            errors.push(FieldError::invalid_text("metadata.name", name, detail));
        }
        Some(rest) => check_dns_subdomain("metadata.name", rest, errors),
        None => {
            let detail = format!(
                "ClusterTrustBundle for signerName {signer} must be named with prefix {prefix}"
            );
            errors.push(FieldError::invalid_text("metadata.name", name, &detail));
        }
    }
    if !str_field(spec, "trustBundle").contains("-----BEGIN CERTIFICATE-----") {
        let detail = "at least one trust anchor must be provided";
        errors.push(FieldError::invalid_text("spec.trustBundle", "<value omitted>", detail));
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use crate::api::validation::validate_create;
    use crate::api::{Kind, Object};

    #[test]
    fn trust_bundle_name_must_start_with_its_signer() {
        let error_paths = |name: &str, signer: &str, bundle: &str| {
            let spec = json!({"signerName": signer, "trustBundle": bundle});
            let json = json!({"metadata": {"name": name}, "spec": spec});
            let object = Object::from_json(Kind::ClusterTrustBundle, json).expect("a bundle");
            validate_create(&object).into_iter().map(|error| error.path).collect::<Vec<_>>()
        };
        let pem = "-----BEGIN CERTIFICATE-----\nAAAA\n-----END CERTIFICATE-----\n";
        assert_eq!(error_paths("example.com:mine:v1", "example.com/mine", pem), [""; 0]);
        assert_eq!(error_paths("roots", "", pem), [""; 0]);
        assert_eq!(error_paths("roots", "example.com/mine", pem), ["metadata.name"]);
        assert_eq!(error_paths("example.com:mine:v1", "", pem), ["metadata.name"]);
        assert_eq!(error_paths("roots", "", "text"), ["spec.trustBundle"]);
    }
}
