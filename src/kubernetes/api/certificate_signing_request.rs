//! CertificateSigningRequest: requesting, approving and signing a client certificate.
//!
//! Simplified: the requests and certificates of simulated kubelets are readable text, not base64-encoded PEM.
//!
//! Source: kubernetes/api:certificates/v1/types.go.

pub mod signers;
pub mod x509;

use std::sync::Arc;

use serde_json::{Value, json};

use crate::kernel::Span;

use super::{Kind, Object, Str, Time, Unstructured};

/// The signer of kubelet client certificates.
pub const KUBELET_SIGNER: &str = "kubernetes.io/kube-apiserver-client-kubelet";
/// How far a certificate is backdated to tolerate clock skew.
/// Source: kubernetes/kubernetes:pkg/controller/certificates/signer/signer.go `sign`.
pub const BACKDATE: Span = Span::mins(5);
/// The user group that all kubelets belong to.
pub const NODES: Str = arcstr::literal!("system:nodes");
/// The text that precedes the expiry time in a certificate.
const NOT_AFTER: &str = ",notAfter=";

/// The user name of a node's kubelet.
pub fn node_user_name(node: &str) -> Str {
    arcstr::format!("system:node:{node}")
}

fn certificate_subject(user: &str) -> String {
    format!("O={NODES},CN={user}")
}

/// Builds the client certificate request of a node's kubelet.
///
/// Source: kubernetes/kubernetes:pkg/kubelet/certificate/kubelet.go `NewKubeletClientCertificateManager`.
pub fn kubelet_client_csr(node: &str) -> Option<Object> {
    let spec = json!({
        "request": certificate_subject(&node_user_name(node)),
        "signerName": KUBELET_SIGNER,
        "usages": ["digital signature", "client auth"],
    });
    let json = json!({"metadata": {"generateName": "csr-"}, "spec": spec});
    Object::from_json(Kind::CertificateSigningRequest, json).ok()
}

/// Records the requesting user and groups in a new CSR. Ignores other kinds.
///
/// Source: kubernetes/kubernetes:pkg/registry/certificates/certificates/strategy.go `PrepareForCreate`.
pub fn set_requester(request: &mut Arc<Unstructured>, (user, groups): (&Str, &[Str])) {
    if request.kind != Kind::CertificateSigningRequest {
        return;
    }
    let mut spec = request.at("/spec").cloned().unwrap_or_default();
    if let Some(fields) = spec.as_object_mut() {
        fields.insert("username".to_owned(), json!(user));
        fields.insert("groups".to_owned(), json!(groups));
        Arc::make_mut(request).metadata.rest.set("spec", Some(spec));
    }
}

/// Whether a kubelet is requesting a client certificate for its own identity.
///
/// Source: kubernetes/kubernetes:pkg/controller/certificates/approver/sarapprove.go `isSelfNodeClientCert`,
/// pkg/apis/certificates/helpers.go `IsKubeletClientCSR`.
pub fn is_self_node_client_csr(request: &Unstructured) -> bool {
    let text = |pointer: &str| request.at(pointer).and_then(Value::as_str).unwrap_or_default();
    let user = text("/spec/username");
    text("/spec/signerName") == KUBELET_SIGNER
        && user.starts_with("system:node:")
        && text("/spec/request") == certificate_subject(user)
}

/// Whether the request has a true condition of type `kind`: `Approved`, `Denied` or `Failed`.
pub fn has_condition(request: &Unstructured, kind: &str) -> bool {
    let conditions = request.at("/status/conditions").and_then(Value::as_array);
    conditions
        .into_iter()
        .flatten()
        .any(|condition| condition["type"] == kind && condition["status"] == "True")
}

/// Returns a certificate for the request that expires at `end`.
pub fn issue_certificate(request: &Unstructured, end: Time) -> String {
    let subject = request.at("/spec/request").and_then(Value::as_str).unwrap_or_default();
    format!("{subject}{NOT_AFTER}{}", end.rfc3339())
}

/// Returns the expiry time of the issued certificate, or `None` if it is not signed yet.
pub fn certificate_expiry(request: &Unstructured) -> Option<Time> {
    let certificate = request.at("/status/certificate")?.as_str()?;
    Time::parse(certificate.split_once(NOT_AFTER)?.1)
}
