//! A certificate authority and a serving certificate, generated for one server.

use std::io;
use std::sync::Arc;

use rcgen::{
    BasicConstraints, CertificateParams, DnType, ExtendedKeyUsagePurpose, IsCa, Issuer, KeyPair,
    KeyUsagePurpose,
};
use rustls::ServerConfig;
use rustls::crypto::CryptoProvider;
use rustls::pki_types::{CertificateDer, PrivatePkcs8KeyDer};
use tokio_rustls::TlsAcceptor;

use crate::certificate_signer::CertificateSigner;
use crate::client_certificates::ClientVerifier;

/// The TLS state that a listening port needs.
#[derive(Clone)]
pub(crate) struct ServerTls {
    pub(crate) acceptor: TlsAcceptor,
    pub(crate) clients: Arc<ClientVerifier>,
}

/// The server's TLS configuration and its certificate authority.
pub(crate) fn generate_tls_config() -> io::Result<(ServerTls, CertificateSigner)> {
    // `ClientVerifier` expects this algorithm.
    let authority =
        KeyPair::generate_for(&rcgen::PKCS_ECDSA_P256_SHA256).map_err(io::Error::other)?;
    let (root, serving, key) = generate_certificates(&authority).map_err(io::Error::other)?;
    let provider = crypto_provider();
    let clients = Arc::new(ClientVerifier {
        authority: authority.public_key_raw().to_vec(),
        algorithms: provider.signature_verification_algorithms,
    });
    let mut config = ServerConfig::builder_with_provider(provider)
        .with_safe_default_protocol_versions()
        .and_then(|builder| {
            builder
                .with_client_cert_verifier(clients.clone())
                .with_single_cert(vec![serving], key.into())
        })
        .map_err(io::Error::other)?;
    config.alpn_protocols = vec![b"http/1.1".to_vec()];
    let tls = ServerTls { acceptor: Arc::new(config).into(), clients };
    Ok((tls, CertificateSigner::new(authority, root.to_vec())))
}

#[expect(
    deprecated,
    reason = "ring has no post-quantum key exchange, which loopback does not need"
)]
pub(crate) fn crypto_provider() -> Arc<CryptoProvider> {
    Arc::new(rustls::crypto::ring::default_provider())
}

type Certificates = (CertificateDer<'static>, CertificateDer<'static>, PrivatePkcs8KeyDer<'static>);

/// Python verifies with `VERIFY_X509_STRICT`, which requires the key usages and key identifiers.
fn generate_certificates(authority_key: &KeyPair) -> Result<Certificates, rcgen::Error> {
    let mut authority = CertificateParams::default();
    authority.distinguished_name.push(DnType::CommonName, "prova-ca");
    authority.is_ca = IsCa::Ca(BasicConstraints::Constrained(0));
    authority.key_usages = vec![KeyUsagePurpose::KeyCertSign, KeyUsagePurpose::DigitalSignature];
    let root = authority.self_signed(authority_key)?;

    let mut serving = CertificateParams::new(["127.0.0.1".to_owned(), "localhost".to_owned()])?;
    serving.distinguished_name.push(DnType::CommonName, "kube-apiserver");
    serving.is_ca = IsCa::ExplicitNoCa;
    serving.key_usages = vec![KeyUsagePurpose::DigitalSignature];
    serving.extended_key_usages = vec![ExtendedKeyUsagePurpose::ServerAuth];
    serving.use_authority_key_identifier_extension = true;
    let key = KeyPair::generate()?;
    let leaf = serving.signed_by(&key, &Issuer::new(authority, authority_key))?;
    Ok((root.der().clone(), leaf.der().clone(), key.serialize_der().into()))
}
