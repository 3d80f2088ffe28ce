//! Authentication by client certificate.
//!
//! As in kube-apiserver, the handshake accepts any certificate, so that a certificate from another CA gets
//! 401 rather than a TLS alert. The simulated API server checks the expiry against the virtual clock.
//!
//! Source: kubernetes/apiserver:pkg/server/secure_serving.go, pkg/authentication/request/x509/x509.go.

use prova_api::certificate_signing_request::signers;
use prova_api::certificate_signing_request::x509::{Der, Subject};
use prova_apimachinery::message::Credential;
use ring::signature::{ECDSA_P256_SHA256_ASN1, UnparsedPublicKey};
use rustls::client::danger::HandshakeSignatureValid;
use rustls::crypto::{self, WebPkiSupportedAlgorithms};
use rustls::pki_types::{CertificateDer, UnixTime};
use rustls::server::danger::{ClientCertVerified, ClientCertVerifier};
use rustls::{DigitallySignedStruct, DistinguishedName, Error, SignatureScheme};

use crate::certificate_signer::CLIENT_AUTH;

const EXTENDED_KEY_USAGE: &[u8] = &[0x55, 29, 37];

/// Verifies the client certificates of one authority.
#[derive(Debug)]
pub(crate) struct ClientVerifier {
    /// The authority's public key.
    pub(crate) authority: Vec<u8>,
    pub(crate) algorithms: WebPkiSupportedAlgorithms,
}

impl ClientVerifier {
    /// The credential of a certificate, or `None` if it is not a client certificate of this authority.
    ///
    /// Invariant: if this returns a credential, the TLS handshake has proved that the client has the private
    /// key.
    pub(crate) fn authenticate(&self, certificate: &[u8]) -> Option<Credential> {
        let [body, _, signature] = Der::first(certificate)?.fields()?;
        let authority = UnparsedPublicKey::new(&ECDSA_P256_SHA256_ASN1, &self.authority);
        authority.verify(body.encoded, signature.content.get(1..)?).ok()?;
        let [_, _, _, _, _, name, _, extensions] = body.fields()?;
        Der::first(extensions.content)?
            .find(EXTENDED_KEY_USAGE)
            .filter(|usage| usage.content == CLIENT_AUTH)?;
        let subject = Subject::parse(name)?;
        if subject.common_name.is_empty() {
            return Some(Credential::Anonymous);
        }
        Some(Credential::Token(signers::encode_credential(
            &subject,
            signers::virtual_expiry(certificate)?,
        )))
    }

    /// Ignores a handshake signature error if the certificate is from another CA. This is safe because such a
    /// certificate authenticates nobody. It is needed because rustls cannot parse the version 1 certificates
    /// of `openssl x509 -req`.
    fn ignore_if_foreign(
        &self,
        certificate: &[u8],
        error: Error,
    ) -> Result<HandshakeSignatureValid, Error> {
        self.authenticate(certificate)
            .map_or(Ok(HandshakeSignatureValid::assertion()), |_| Err(error))
    }
}

/// Combines the results of certificate and token authentication, where `None` is a failure. The first method
/// that identifies a user is used. A request is anonymous only if neither method failed.
///
/// Source: kubernetes/apiserver:pkg/authentication/request/union/union.go.
pub(crate) fn first_credential(
    certificate: Option<Credential>,
    token: Option<Credential>,
) -> Option<Credential> {
    match certificate {
        Some(Credential::Anonymous) => token,
        Some(user) => Some(user),
        None => token.filter(|token| *token != Credential::Anonymous),
    }
}

impl ClientCertVerifier for ClientVerifier {
    fn client_auth_mandatory(&self) -> bool {
        false
    }

    fn root_hint_subjects(&self) -> &[DistinguishedName] {
        &[]
    }

    fn verify_client_cert(
        &self,
        _: &CertificateDer<'_>,
        _: &[CertificateDer<'_>],
        _: UnixTime,
    ) -> Result<ClientCertVerified, Error> {
        Ok(ClientCertVerified::assertion())
    }

    fn verify_tls12_signature(
        &self,
        message: &[u8],
        certificate: &CertificateDer<'_>,
        signature: &DigitallySignedStruct,
    ) -> Result<HandshakeSignatureValid, Error> {
        crypto::verify_tls12_signature(message, certificate, signature, &self.algorithms)
            .or_else(|error| self.ignore_if_foreign(certificate, error))
    }

    fn verify_tls13_signature(
        &self,
        message: &[u8],
        certificate: &CertificateDer<'_>,
        signature: &DigitallySignedStruct,
    ) -> Result<HandshakeSignatureValid, Error> {
        crypto::verify_tls13_signature(message, certificate, signature, &self.algorithms)
            .or_else(|error| self.ignore_if_foreign(certificate, error))
    }

    fn supported_verify_schemes(&self) -> Vec<SignatureScheme> {
        self.algorithms.supported_schemes()
    }
}
