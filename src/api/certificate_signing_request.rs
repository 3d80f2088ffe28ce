//! CertificateSigningRequest: requesting, approving and signing a client certificate.
//!
//! Simplified: the request and the certificate are a line that people can read, and not base64 of PEM; keys
//! and signatures do not exist.
//!
//! Source: kubernetes/api:certificates/v1/types.go.

use std::sync::Arc;

use serde_json::{Value, json};

use crate::kernel::Span;

use super::{Kind, Object, Stored, Str, Time};

/// Who signs the certificates by which kubelets call the API server.
pub const KUBELET_SIGNER: &str = "kubernetes.io/kube-apiserver-client-kubelet";
/// A certificate holds since so long before it was signed: clocks differ.
/// Source: kubernetes/kubernetes:pkg/controller/certificates/signer/signer.go `sign`.
pub const BACKDATE: Span = Span::mins(5);
/// The group of all kubelets.
pub const NODES: Str = arcstr::literal!("system:nodes");
/// What stands before the moment until which a certificate holds.
const NOT_AFTER: &str = ",notAfter=";

/// The user name of a node's kubelet.
#[must_use]
pub fn user_of(node: &str) -> Str {
    arcstr::format!("system:node:{node}")
}

fn subject(user: &str) -> String {
    format!("O={NODES},CN={user}")
}

/// What the kubelet of a node asks for.
///
/// Source: kubernetes/kubernetes:pkg/kubelet/certificate/kubelet.go `NewKubeletClientCertificateManager`.
#[must_use]
pub fn request(node: &str) -> Option<Object> {
    let spec = json!({
        "request": subject(&user_of(node)),
        "signerName": KUBELET_SIGNER,
        "usages": ["digital signature", "client auth"],
    });
    let json = json!({"metadata": {"generateName": "csr-"}, "spec": spec});
    Object::from_json(Kind::CertificateSigningRequest, json).ok()
}

/// Writes into a new request who asks; nothing for other kinds.
///
/// Source: kubernetes/kubernetes:pkg/registry/certificates/certificates/strategy.go `PrepareForCreate`.
pub fn sign_request(request: &mut Arc<Stored>, (user, groups): (&Str, &[Str])) {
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

/// Whether a kubelet asks for itself: who calls is whom the certificate is for.
///
/// Source: kubernetes/kubernetes:pkg/controller/certificates/approver/sarapprove.go `isSelfNodeClientCert`,
/// pkg/apis/certificates/helpers.go `IsKubeletClientCSR`.
#[must_use]
pub fn is_of_kubelet(request: &Stored) -> bool {
    let text = |pointer: &str| request.at(pointer).and_then(Value::as_str).unwrap_or_default();
    let user = text("/spec/username");
    text("/spec/signerName") == KUBELET_SIGNER
        && user.starts_with("system:node:")
        && text("/spec/request") == subject(user)
}

/// Whether somebody has said yes (`Approved`), no (`Denied`), or that it cannot be done (`Failed`).
#[must_use]
pub fn has_condition(request: &Stored, kind: &str) -> bool {
    let all = request.at("/status/conditions").and_then(Value::as_array);
    all.into_iter().flatten().any(|own| own["type"] == kind && own["status"] == "True")
}

/// The certificate for a request that holds until `end`.
#[must_use]
pub fn signed(request: &Stored, end: Time) -> String {
    let subject = request.at("/spec/request").and_then(Value::as_str).unwrap_or_default();
    format!("{subject}{NOT_AFTER}{}", end.rfc3339())
}

/// Until when the certificate holds that a request has brought; none as long as nobody has signed it.
#[must_use]
pub fn end(request: &Stored) -> Option<Time> {
    let certificate = request.at("/status/certificate")?.as_str()?;
    Time::parse(certificate.split_once(NOT_AFTER)?.1)
}
