//! The rules of the built-in signers, and the placeholder that they issue instead of a certificate.
//!
//! The simulation has no secret key. Its signer decides whether to issue a certificate and for how long, and
//! the HTTP server replaces the placeholder with a signed certificate in responses.
//!
//! Source: kubernetes/kubernetes:pkg/controller/certificates/signer/signer.go, pkg/apis/certificates/helpers.go.

#![expect(missing_docs, reason = "`prova` does not export these items")]

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use serde_json::Value;

use crate::api::Time;
use crate::kernel::SimTime;

use super::x509::{CertificateRequest, Der, Subject, decode_request};
use super::{KUBELET_SIGNER, NODES, NOT_AFTER};

/// The signer of users' client certificates.
pub const CLIENT_SIGNER: &str = "kubernetes.io/kube-apiserver-client";
const SERVING_SIGNER: &str = "kubernetes.io/kubelet-serving";
const PLACEHOLDER_PREFIX: &str = "[prova] only prova serve signs certificates: issued=";
const CREDENTIAL_PREFIX: &str = "x509:";

/// The key usages in the `spec` of a CertificateSigningRequest.
pub fn usages(spec: &Value) -> Vec<&str> {
    spec["usages"].as_array().into_iter().flatten().filter_map(Value::as_str).collect()
}

/// Checks a request against the rules of the signer in `spec`. The error is the reason for the rejection.
/// Returns `None` if the signer is not built in.
pub fn check_request(spec: &Value) -> Option<Result<(), String>> {
    let bytes = decode_request(spec)?;
    let (request, usages) = (CertificateRequest::parse(&bytes)?, usages(spec));
    Some(match spec["signerName"].as_str()? {
        CLIENT_SIGNER => check_client_usages(&usages),
        KUBELET_SIGNER => check_kubelet_request(&request, usages, "client auth"),
        SERVING_SIGNER => check_kubelet_request(&request, usages, "server auth"),
        _ => return None,
    })
}

fn check_client_usages(usages: &[&str]) -> Result<(), String> {
    let allowed = ["client auth", "digital signature", "key encipherment"];
    match usages.iter().find(|usage| !allowed.contains(usage)) {
        Some(usage) => Err(format!("invalid usage for client certificate: {usage}")),
        None if usages.contains(&"client auth") => Ok(()),
        None => Err("missing required usage for client certificate: client auth".to_owned()),
    }
}

fn check_kubelet_request(
    request: &CertificateRequest<'_>,
    mut usages: Vec<&str>,
    purpose: &str,
) -> Result<(), String> {
    let names = request.alternative_names.and_then(Der::items).unwrap_or_default();
    let [email, dns, uri, ip] =
        [0x81, 0x82, 0x86, 0x87].map(|tag| names.iter().any(|name| name.tag == tag));
    let is_client = purpose == "client auth";
    let mut expected = [purpose, "digital signature", "key encipherment"];
    expected.sort_unstable();
    // Key encipherment is optional.
    usages.push("key encipherment");
    usages.sort_unstable();
    usages.dedup();
    let mismatch = format!("usages did not match [{}]", expected.join(" "));
    let Subject { common_name, organizations } = &request.subject;
    let rules = [
        (*organizations != [NODES.as_str()], "subject organization is not system:nodes"),
        (!is_client && !dns && !ip, "DNS or IP subjectAltName is required"),
        (is_client && dns, "DNS subjectAltNames are not allowed"),
        (email, "Email subjectAltNames are not allowed"),
        (is_client && ip, "IP subjectAltNames are not allowed"),
        (uri, "URI subjectAltNames are not allowed"),
        (
            !common_name.starts_with("system:node:"),
            "subject common name does not begin with system:node:",
        ),
        (usages != expected, mismatch.as_str()),
    ];
    rules.iter().find(|(is_broken, _)| *is_broken).map_or(Ok(()), |(_, why)| Err((*why).to_owned()))
}

/// The placeholder that a simulated signer stores in `status.certificate`.
///
/// Invariant: the placeholder is not valid PEM, so the REST layer rejects it if a client writes one.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct CertificatePlaceholder {
    pub issued: Time,
    pub not_after: Time,
}

impl CertificatePlaceholder {
    pub fn encode(self) -> String {
        let [issued, not_after] = [self.issued, self.not_after].map(Time::rfc3339);
        STANDARD.encode(format!("{PLACEHOLDER_PREFIX}{issued}{NOT_AFTER}{not_after}"))
    }

    pub fn decode(field: &Value) -> Option<CertificatePlaceholder> {
        let text = String::from_utf8(STANDARD.decode(field.as_str()?).ok()?).ok()?;
        let (issued, not_after) = text.strip_prefix(PLACEHOLDER_PREFIX)?.split_once(NOT_AFTER)?;
        Some(CertificatePlaceholder {
            issued: Time::parse(issued)?,
            not_after: Time::parse(not_after)?,
        })
    }
}

/// Returns the expiry, in virtual time, of a certificate that `prova serve` signed. It is stored in
/// nanoseconds in the last eight bytes of the serial number, because `notAfter` must be in wall-clock time
/// for clients.
pub fn virtual_expiry(certificate: &[u8]) -> Option<SimTime> {
    let [body, _, _] = Der::first(certificate)?.fields()?;
    let serial = body.items()?.get(1)?.content;
    Some(SimTime::from_nanos(u64::from_be_bytes(*serial.last_chunk()?)))
}

/// Encodes a verified client certificate as text for the `token` field of a journaled request.
///
/// A saved session holds no key with which a replay could verify the certificate again.
pub fn encode_credential(subject: &Subject, not_after: SimTime) -> String {
    let fields =
        serde_json::json!([subject.common_name, subject.organizations, Time(not_after).rfc3339()]);
    format!("{CREDENTIAL_PREFIX}{fields}")
}

/// The inverse of [`encode_credential`].
pub fn decode_credential(token: &str) -> Option<(Subject, SimTime)> {
    let (common_name, organizations, not_after): (_, _, String) =
        serde_json::from_str(token.strip_prefix(CREDENTIAL_PREFIX)?).ok()?;
    Some((Subject { common_name, organizations }, Time::parse(&not_after)?.0))
}
