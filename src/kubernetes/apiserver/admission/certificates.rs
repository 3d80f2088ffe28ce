//! The `CertificateApproval`, `CertificateSigning` and `CertificateSubjectRestriction` admission plugins.
//!
//! Simplified: a change to the `Approved` or `Denied` condition is treated as approval, and any other status
//! change as signing, regardless of which subresource is written.
//! Source: kubernetes/kubernetes:plugin/pkg/admission/certificates/*/admission.go.

use serde_json::Value;

use crate::api::certificate_signing_request::has_condition;
use crate::api::certificate_signing_request::signers::CLIENT_SIGNER;
use crate::api::certificate_signing_request::x509::{CertificateRequest, decode_request};
use crate::api::rbac::RbacPolicy;
use crate::api::{Kind, Object, Unstructured};

use super::super::auth::authenticate::UserClass;
use super::super::auth::authorize::{AuthzAttributes, AuthzContext, AuthzResource, authorize};
use super::super::status_errors::forbidden;
use super::{AdmissionStop, Attributes, Plugin};

/// A plugin that requires the user to be authorized for this verb (`approve` or `sign`) on the CSR's signer.
pub(super) struct SignerPermission(pub(super) &'static str);

/// Refuses client certificates for the group `system:masters`.
pub(super) struct SubjectRestriction;

fn signing_request(object: Option<&Object>) -> Option<&Unstructured> {
    let Object::Stored(request) = object? else { return None };
    (request.kind == Kind::CertificateSigningRequest).then_some(&**request)
}

impl Plugin for SignerPermission {
    fn handles_kind(&self, kind: Kind) -> bool {
        kind == Kind::CertificateSigningRequest
    }

    fn validate(
        &self,
        call: &Attributes<'_>,
        object: Option<&Object>,
    ) -> Result<(), AdmissionStop> {
        let Some((new, old)) = signing_request(object).zip(signing_request(call.old)) else {
            return Ok(());
        };
        let is_decided = ["Approved", "Denied"]
            .into_iter()
            .any(|name| has_condition(new, name) != has_condition(old, name));
        let verb = if is_decided { "approve" } else { "sign" };
        let is_changed = ["/status/conditions", "/status/certificate"]
            .into_iter()
            .any(|field| new.at(field) != old.at(field));
        let signer = old.at("/spec/signerName").and_then(Value::as_str).unwrap_or_default();
        if call.subresource.is_empty()
            || verb != self.0
            || !is_changed
            || is_permitted(call, verb, signer)
        {
            return Ok(());
        }
        let reason = format!("user not permitted to {verb} requests with signerName {signer:?}");
        Err(forbidden(call.kind, &call.key.name, &reason).into())
    }
}

fn is_permitted(call: &Attributes<'_>, verb: &str, signer: &str) -> bool {
    let user = call.user.filter(|user| user.class != UserClass::Component);
    let Some((user, authorizer)) = user.zip(call.context.authorizer) else { return true };
    // Rebuild the RBAC policy if it is not cached. The cache is cleared if a role changes while the request
    // waits for etcd.
    let rebuilt = authorizer.policy.is_none().then(|| {
        let kinds = [Kind::ClusterRole, Kind::ClusterRoleBinding].into_iter();
        RbacPolicy::of(kinds.flat_map(|kind| authorizer.caches[kind.index()].all()))
    });
    let authorizer = AuthzContext { policy: authorizer.policy.or(rebuilt.as_ref()), ..authorizer };
    let domain = format!("{}/*", signer.split('/').next().unwrap_or_default());
    [signer, domain.as_str()].into_iter().any(|name| {
        let resource = AuthzResource { kind: None, group: call.kind.group(), plural: "signers" };
        let request =
            AuthzAttributes { verb, resource, subresource: "", namespace: "", name, scope: None };
        authorize(user, &request, &authorizer).is_ok()
    })
}

impl Plugin for SubjectRestriction {
    fn handles_kind(&self, kind: Kind) -> bool {
        kind == Kind::CertificateSigningRequest
    }

    fn validate(
        &self,
        call: &Attributes<'_>,
        object: Option<&Object>,
    ) -> Result<(), AdmissionStop> {
        let spec = signing_request(object).and_then(|request| request.at("/spec"));
        let spec =
            spec.filter(|spec| call.is_object_creation() && spec["signerName"] == CLIENT_SIGNER);
        let bytes = spec.and_then(decode_request).unwrap_or_default();
        let groups = CertificateRequest::parse(&bytes).map(|request| request.subject.organizations);
        if groups.iter().flatten().all(|group| group != "system:masters") {
            return Ok(());
        }
        let reason =
            format!("use of {CLIENT_SIGNER} signer with system:masters group is not allowed");
        Err(forbidden(call.kind, &call.key.name, &reason).into())
    }
}
