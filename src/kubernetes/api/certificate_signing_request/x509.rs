//! Splits PEM, DER, PKCS #10 requests and X.509 certificates into their fields, without cryptography.
//!
//! Source: RFC 2986 (requests), RFC 5280 (certificates), RFC 7468 (PEM).

#![expect(missing_docs, reason = "`prova` does not export these items")]

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use serde_json::Value;

const SEQUENCE: u8 = 0x30;
const BMP_STRING: u8 = 0x1e;
const COMMON_NAME: &[u8] = &[0x55, 4, 3];
const ORGANIZATION: &[u8] = &[0x55, 4, 10];
const SUBJECT_ALT_NAME: &[u8] = &[0x55, 29, 17];
const EXTENSION_REQUEST: &[u8] = &[0x2a, 0x86, 0x48, 0x86, 0xf7, 0x0d, 1, 9, 14];

/// One DER value.
#[derive(Clone, Copy, Debug)]
pub struct Der<'a> {
    pub tag: u8,
    pub content: &'a [u8],
    /// The tag, the length and the content.
    pub encoded: &'a [u8],
}

impl<'a> Der<'a> {
    /// Parses the DER value at the start of `bytes`.
    pub fn first(bytes: &'a [u8]) -> Option<Der<'a>> {
        let (start, length) = match *bytes {
            [_, length @ 0..=0x7f, ..] => (2, usize::from(length)),
            [_, 0x81, length, ..] => (3, usize::from(length)),
            [_, 0x82, high, low, ..] => (4, usize::from(u16::from_be_bytes([high, low]))),
            _ => return None,
        };
        let encoded = bytes.get(..start + length)?;
        Some(Der { tag: bytes[0], content: &encoded[start..], encoded })
    }

    /// Parses the DER values that are nested in this value.
    pub fn items(self) -> Option<Vec<Der<'a>>> {
        let (mut rest, mut items) = (self.content, Vec::new());
        while !rest.is_empty() {
            let item = Der::first(rest)?;
            rest = &rest[item.encoded.len()..];
            items.push(item);
        }
        Some(items)
    }

    /// The fields of a sequence, or `None` unless it has exactly `N` fields.
    pub fn fields<const N: usize>(self) -> Option<[Der<'a>; N]> {
        self.items().filter(|_| self.tag == SEQUENCE)?.try_into().ok()
    }

    /// Looks up the value for an object identifier in a list of attributes or extensions.
    pub fn find(self, identifier: &[u8]) -> Option<Der<'a>> {
        let mut entries = self.items()?.into_iter().filter_map(Der::items);
        entries.find(|entry| entry.first().is_some_and(|key| key.content == identifier))?.pop()
    }

    fn text(self) -> Option<String> {
        if self.tag != BMP_STRING {
            return String::from_utf8(self.content.to_vec()).ok();
        }
        let units = self.content.as_chunks::<2>().0.iter().map(|unit| u16::from_be_bytes(*unit));
        char::decode_utf16(units).collect::<Result<_, _>>().ok()
    }
}

/// The parts of a distinguished name that Kubernetes reads.
#[derive(Clone, Debug, Default)]
pub struct Subject {
    pub common_name: String,
    pub organizations: Vec<String>,
}

impl Subject {
    pub fn parse(name: Der<'_>) -> Option<Subject> {
        let mut subject = Subject::default();
        for set in name.items()? {
            for attribute in set.items()? {
                let [identifier, value] = attribute.fields()?;
                if identifier.content == COMMON_NAME {
                    subject.common_name = value.text()?;
                } else if identifier.content == ORGANIZATION {
                    subject.organizations.push(value.text()?);
                }
            }
        }
        Some(subject)
    }
}

/// A PKCS #10 certificate request.
#[derive(Clone, Debug)]
pub struct CertificateRequest<'a> {
    pub subject: Subject,
    /// The whole subject.
    pub name: Der<'a>,
    pub public_key: Der<'a>,
    pub alternative_names: Option<Der<'a>>,
    /// The signed data, the algorithm and the signature.
    pub signed: [Der<'a>; 3],
}

impl<'a> CertificateRequest<'a> {
    pub fn parse(bytes: &'a [u8]) -> Option<CertificateRequest<'a>> {
        let signed: [Der<'a>; 3] = Der::first(bytes)?.fields()?;
        let [_, name, public_key, attributes] = signed[0].fields()?;
        public_key.fields::<2>()?;
        let extensions = attributes.find(EXTENSION_REQUEST).and_then(|set| Der::first(set.content));
        let alternative_names =
            extensions.and_then(|list| Der::first(list.find(SUBJECT_ALT_NAME)?.content));
        Some(CertificateRequest {
            subject: Subject::parse(name)?,
            name,
            public_key,
            alternative_names,
            signed,
        })
    }
}

/// The content of the first PEM block in a base64-encoded field, if the block has this label.
pub fn decode_pem_field(field: &Value, label: &str) -> Option<Vec<u8>> {
    let decode =
        |text: &str| STANDARD.decode(text.split_ascii_whitespace().collect::<String>()).ok();
    let pem = decode(field.as_str()?)?;
    let pem = String::from_utf8_lossy(&pem);
    let block = pem.split_once("-----BEGIN ")?.1.strip_prefix(label)?.strip_prefix("-----")?;
    decode(block.split_once(&format!("-----END {label}-----"))?.0)
}

/// Decodes `spec.request` of a CertificateSigningRequest to DER bytes.
pub fn decode_request(spec: &Value) -> Option<Vec<u8>> {
    decode_pem_field(&spec["request"], "CERTIFICATE REQUEST")
}

pub fn encode_pem(label: &str, bytes: &[u8]) -> String {
    let lines: Vec<String> = bytes.chunks(48).map(|line| STANDARD.encode(line)).collect();
    format!("-----BEGIN {label}-----\n{}\n-----END {label}-----\n", lines.join("\n"))
}
