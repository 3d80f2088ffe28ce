//! Validates ClusterTrustBundles.
//!
//! Simplified: certificates and keys are not decoded.
//! Source: kubernetes/kubernetes:pkg/apis/certificates/validation/validation.go; the fields' own comments in
//! kubernetes/api:certificates/v1/types.go.

use serde_json::Value;

use crate::api::Stored;

use super::certificate_signing_request::check_signer;
use super::object_meta::no_subdomain;
use super::{FieldError, text};

/// Checks that a bundle is called after its signer, and holds a certificate.
///
/// Source: `ValidateClusterTrustBundle`; pkg/apis/core/validation/names.go
/// `ValidateClusterTrustBundleName`.
pub(super) fn check_trust_bundle(own: &Stored, errors: &mut Vec<FieldError>) {
    let spec = own.at("/spec").unwrap_or(&Value::Null);
    let (name, signer) = (own.metadata.name.as_str(), text(spec, "signerName"));
    let mut prefix = String::new();
    if !signer.is_empty() {
        check_signer(signer, "spec.signerName", errors);
        prefix = format!("{}:", signer.replace('/', ":"));
    }
    match name.strip_prefix(&prefix) {
        Some(rest) if signer.is_empty() && rest.contains(':') => {
            let why = "ClusterTrustBundle without signer name must not have \":\" in its name";
            errors.push(FieldError::invalid_text("metadata.name", name, why));
        }
        Some(rest) => no_subdomain("metadata.name", rest, errors),
        None => {
            let why = format!(
                "ClusterTrustBundle for signerName {signer} must be named with prefix {prefix}"
            );
            errors.push(FieldError::invalid_text("metadata.name", name, &why));
        }
    }
    if !text(spec, "trustBundle").contains("-----BEGIN CERTIFICATE-----") {
        let why = "at least one trust anchor must be provided";
        errors.push(FieldError::invalid_text("spec.trustBundle", "<value omitted>", why));
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use crate::api::validation::create;
    use crate::api::{Kind, Object};

    #[test]
    fn a_bundle_is_called_after_its_signer() {
        let faults = |name: &str, signer: &str, bundle: &str| {
            let spec = json!({"signerName": signer, "trustBundle": bundle});
            let json = json!({"metadata": {"name": name}, "spec": spec});
            let object = Object::from_json(Kind::ClusterTrustBundle, json).expect("a bundle");
            create(&object).into_iter().map(|own| own.path).collect::<Vec<_>>()
        };
        let pem = "-----BEGIN CERTIFICATE-----\nAAAA\n-----END CERTIFICATE-----\n";
        assert_eq!(faults("example.com:mine:v1", "example.com/mine", pem), [""; 0]);
        assert_eq!(faults("roots", "", pem), [""; 0]);
        assert_eq!(faults("roots", "example.com/mine", pem), ["metadata.name"]);
        assert_eq!(faults("example.com:mine:v1", "", pem), ["metadata.name"]);
        assert_eq!(faults("roots", "", "text"), ["spec.trustBundle"]);
    }
}
