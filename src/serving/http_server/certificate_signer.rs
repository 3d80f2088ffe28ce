//! Replaces the placeholder certificates that the simulated signers issue with real, signed certificates.
//!
//! The DER is written with yasna, because rcgen's names cannot repeat an attribute such as `O`.
//!
//! Source: kubernetes/kubernetes:pkg/controller/certificates/authority/{authority,policies}.go.

use std::collections::BTreeMap;
use std::fmt;

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use prova_api::certificate_signing_request::BACKDATE;
use prova_api::certificate_signing_request::signers::{self, CertificatePlaceholder};
use prova_api::certificate_signing_request::x509::{self, CertificateRequest, Der};
use prova_api::meta::EPOCH_UNIX_SECS;
use prova_apimachinery::message::{Request, Response};
use rcgen::{KeyPair, SigningKey as _};
use rustls::pki_types::alg_id;
use serde_json::{Value, json};
use yasna::models::{ObjectIdentifier, TaggedDerValue};
use yasna::tags::{TAG_GENERALIZEDTIME, TAG_UTCTIME};
use yasna::{DERWriter, Tag, construct_der};

use crate::bearer_tokens::decoded_path;
use crate::tls_certificates::crypto_provider;

/// The maximum number of cached certificates. They are cached so that every read returns the same bytes. When
/// the cache is full, one entry is evicted.
const MAX_REMEMBERED: usize = 1024;
const SUBJECT_KEY_IDENTIFIER: &[u8] = &[0x55, 29, 14];
/// The DER encodings of the extended key usage extension for `clientAuth` only and for `serverAuth` only.
pub(crate) const CLIENT_AUTH: &[u8] = &[0x30, 10, 6, 8, 0x2b, 6, 1, 5, 5, 7, 3, 2];
const SERVER_AUTH: &[u8] = &[0x30, 10, 6, 8, 0x2b, 6, 1, 5, 5, 7, 3, 1];

/// The certificate authority of one server.
///
/// Invariant: its key exists only here, in memory.
pub(crate) struct CertificateSigner {
    key: KeyPair,
    /// The authority's own certificate, in DER.
    pub(crate) root: Vec<u8>,
    /// How far the clients' clock is ahead of the virtual one, in seconds.
    pub(crate) time_offset: i64,
    by_serial: BTreeMap<Vec<u8>, String>,
}

impl fmt::Debug for CertificateSigner {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("CertificateSigner").finish_non_exhaustive()
    }
}

/// Whether a request is for CertificateSigningRequests. Only responses to these requests are searched for
/// placeholder certificates.
pub(crate) fn is_about_signing_requests(request: &Request) -> bool {
    let path = decoded_path(&request.target);
    let resource = path.strip_prefix("/apis/certificates.k8s.io/v1/").unwrap_or_default();
    resource.trim_start_matches("watch/").split('/').next() == Some("certificatesigningrequests")
}

impl CertificateSigner {
    pub(crate) fn new(key: KeyPair, root: Vec<u8>) -> CertificateSigner {
        CertificateSigner { key, root, time_offset: 0, by_serial: BTreeMap::new() }
    }

    /// Replaces the placeholder certificates in an object, a list, a Table or watch events with signed ones.
    pub(crate) fn sign_body(&mut self, body: &mut Vec<u8>) {
        let documents = serde_json::Deserializer::from_slice(body).into_iter();
        let Ok(documents) = documents.collect::<Result<Vec<Value>, _>>() else { return };
        body.clear();
        for mut document in documents {
            self.sign_nested(&mut document);
            body.extend(format!("{document}\n").bytes());
        }
    }

    fn sign_nested(&mut self, json: &mut Value) {
        if let Some(certificate) = self.certificate_for(json) {
            json["status"]["certificate"] = certificate.into();
        } else if let Some(items) = json.as_array_mut() {
            items.iter_mut().for_each(|item| self.sign_nested(item));
        } else if json["spec"].is_null() {
            for field in ["items", "rows", "object"] {
                json.get_mut(field).into_iter().for_each(|inner| self.sign_nested(inner));
            }
        }
    }

    fn certificate_for(&mut self, object: &Value) -> Option<String> {
        let spec = &object["spec"];
        let placeholder = CertificatePlaceholder::decode(&object["status"]["certificate"])?;
        let identity = format!("{}{spec}", object["metadata"]["uid"]);
        let hash = ring::digest::digest(&ring::digest::SHA256, identity.as_bytes());
        let expiry = placeholder.not_after.0.as_nanos().to_be_bytes();
        let serial = [&[1], &hash.as_ref()[..11], &expiry].concat();
        if !self.by_serial.contains_key(&serial) {
            signers::check_request(spec)?.ok()?;
            let pem = x509::encode_pem("CERTIFICATE", &self.sign(spec, placeholder, &serial)?);
            if self.by_serial.len() >= MAX_REMEMBERED {
                self.by_serial.pop_first();
            }
            self.by_serial.insert(serial.clone(), STANDARD.encode(pem));
        }
        self.by_serial.get(&serial).cloned()
    }

    fn sign(&self, spec: &Value, times: CertificatePlaceholder, serial: &[u8]) -> Option<Vec<u8>> {
        let bytes = x509::decode_request(spec)?;
        let request = CertificateRequest::parse(&bytes)?;
        let [root, algorithm, _] = Der::first(&self.root)?.fields()?;
        let [version, _, _, issuer, _, _, _, extensions] = root.fields()?;
        let key_id =
            Der::first(Der::first(extensions.content)?.find(SUBJECT_KEY_IDENTIFIER)?.content)?;
        let [issued, not_after] = [times.issued, times.not_after]
            .map(|time| (EPOCH_UNIX_SECS + time.0.as_secs()).cast_signed() + self.time_offset);
        let validity = [issued - BACKDATE.as_secs().cast_signed(), not_after].map(encode_time);
        let extensions = encode_extensions(&request, &signers::usages(spec), key_id.content);
        let body = sequence(&[
            version.encoded,
            &construct_der(|writer| writer.write_bigint_bytes(serial, true)),
            algorithm.encoded,
            issuer.encoded,
            &sequence(&[&validity.concat()]),
            request.name.encoded,
            request.public_key.encoded,
            &construct_der(|writer| {
                writer.write_tagged(Tag::context(3), |inner| inner.write_der(&extensions))
            }),
        ]);
        let signature = self.key.sign(&body).ok()?;
        let signature =
            construct_der(|writer| writer.write_bitvec_bytes(&signature, 8 * signature.len()));
        Some(sequence(&[&body, algorithm.encoded, &signature]))
    }
}

fn sequence(fields: &[&[u8]]) -> Vec<u8> {
    construct_der(|writer| writer.write_sequence(|inner| inner.next().write_der(&fields.concat())))
}

fn primitive(tag: Tag, content: &[u8]) -> Vec<u8> {
    construct_der(|writer| {
        writer.write_tagged_der(&TaggedDerValue::from_tag_and_bytes(tag, content.to_vec()))
    })
}

/// Source: RFC 5280, section 4.1.2.5.
fn encode_time(unix_seconds: i64) -> Vec<u8> {
    let text = prova_apimachinery::time::format(unix_seconds, None).replace(['-', ':', 'T'], "");
    let (tag, start) =
        if text.as_str() < "2050" { (TAG_UTCTIME, 2) } else { (TAG_GENERALIZEDTIME, 0) };
    primitive(tag, &text.as_bytes()[start..])
}

/// Encodes a certificate's extensions. Of the requested extensions, only the subject alternative names are
/// copied.
///
/// Source: RFC 5280, section 4.2.1.
fn encode_extensions(request: &CertificateRequest<'_>, usages: &[&str], key_id: &[u8]) -> Vec<u8> {
    const KEY_USAGE: u64 = 15;
    const SUBJECT_ALT_NAME: u64 = 17;
    const BASIC_CONSTRAINTS: u64 = 19;
    const AUTHORITY_KEY_IDENTIFIER: u64 = 35;
    const EXTENDED_KEY_USAGE: u64 = 37;
    let mut list = Vec::new();
    let mut add = |number: u64, value: &[u8]| {
        list.extend(construct_der(|writer: DERWriter<'_>| {
            writer.write_sequence(|fields| {
                fields.next().write_oid(&ObjectIdentifier::from_slice(&[2, 5, 29, number]));
                let is_critical = matches!(number, KEY_USAGE | BASIC_CONSTRAINTS);
                if is_critical {
                    fields.next().write_bool(true);
                }
                fields.next().write_bytes(value);
            });
        }));
    };
    let bit = |usage: &str, mask: u8| if usages.contains(&usage) { mask } else { 0 };
    let bits = bit("digital signature", 0x80) | bit("key encipherment", 0x20);
    if bits != 0 {
        let length = 8 - bits.trailing_zeros() as usize;
        add(KEY_USAGE, &construct_der(|writer| writer.write_bitvec_bytes(&[bits], length)));
    }
    add(
        EXTENDED_KEY_USAGE,
        if usages.contains(&"client auth") { CLIENT_AUTH } else { SERVER_AUTH },
    );
    add(BASIC_CONSTRAINTS, &sequence(&[]));
    add(AUTHORITY_KEY_IDENTIFIER, &sequence(&[&primitive(Tag::context(0), key_id)]));
    if let Some(names) = request.alternative_names {
        add(SUBJECT_ALT_NAME, names.encoded);
    }
    sequence(&[&list])
}

/// Verifies the self-signature of the CSR in a request body. The simulation cannot verify signatures itself.
///
/// Simplified: this precedes authorization. YAML bodies and algorithms that ring lacks are not checked.
/// Errors: 422.
pub(crate) fn check_request_signature(request: &Request) -> Result<(), Response> {
    let object = serde_json::from_slice::<Value>(&request.body);
    let object =
        object.or_else(|_| prova_apimachinery::protobuf::decode(&request.body)).unwrap_or_default();
    let Some(detail) = signature_error(&object["spec"]) else { return Ok(()) };
    let (kind, name) = ("CertificateSigningRequest", &object["metadata"]["name"]);
    let message = format!("Invalid value: {}: {detail}", object["spec"]["request"]);
    let cause = json!({"reason": "FieldValueInvalid", "message": message, "field": "spec.request"});
    let status = json!({
        "kind": "Status", "apiVersion": "v1", "metadata": {}, "status": "Failure",
        "message": format!("{kind}.certificates.k8s.io {name} is invalid: spec.request: {message}"),
        "details": {"name": name, "group": "certificates.k8s.io", "kind": kind, "causes": [cause]},
        "reason": "Invalid", "code": 422,
    });
    Err(Response::json(422, &status))
}

fn signature_error(spec: &Value) -> Option<&'static str> {
    let bytes = x509::decode_request(spec)?;
    let request = CertificateRequest::parse(&bytes)?;
    let ([body, algorithm, signature], [key_type, key]) =
        (request.signed, request.public_key.fields()?);
    let verifier =
        crypto_provider().signature_verification_algorithms.all.iter().find(|known| {
            *known.public_key_alg_id() == *key_type.content
                && *known.signature_alg_id() == *algorithm.content
        })?;
    verifier
        .verify_signature(key.content.get(1..)?, body.encoded, signature.content.get(1..)?)
        .err()?;
    if *key_type.content == *alg_id::RSA_ENCRYPTION {
        // Report the failure only for keys of 2,048 to 8,192 bits, because ring supports no other sizes.
        (256..=1040).contains(&key.content.len()).then_some("crypto/rsa: verification error")
    } else if *key_type.content == *alg_id::ED25519 {
        Some("x509: Ed25519 verification failure")
    } else {
        Some("x509: ECDSA verification failure")
    }
}
