//! Replaces server-generated values in text: hashes, name suffixes, UIDs, times and addresses.

use std::collections::BTreeMap;
use std::net::Ipv4Addr;

/// The placeholder for the random suffix of a generated name.
pub(crate) const SUFFIX: &str = "xxxxx";

/// Source: k8s.io/apimachinery/pkg/util/rand, `alphanums`
const SUFFIX_ALPHABET: &str = "bcdfghjklmnpqrstvwxz2456789";

pub(crate) struct NameNormalizer {
    namespace: String,
    /// Template and revision hashes, numbered in the order of their first appearance.
    hashes: BTreeMap<String, usize>,
}

impl NameNormalizer {
    pub(crate) fn new(namespace: &str) -> NameNormalizer {
        NameNormalizer { namespace: namespace.to_owned(), hashes: BTreeMap::new() }
    }

    pub(crate) fn register_hash(&mut self, hash: &str) {
        let number = self.hashes.len() + 1;
        self.hashes.entry(hash.to_owned()).or_insert(number);
    }

    pub(crate) fn normalize_text(&self, text: &str) -> String {
        if has_shape(text.get(..19).unwrap_or(""), "####-##-##T##:##:##") && text.ends_with('Z') {
            return "<time>".to_owned();
        }
        let text = text.replace(&self.namespace, "$NS");
        let is_separator = |c: char| !c.is_ascii_alphanumeric() && c != '-' && c != '.';
        let mut replaced = String::with_capacity(text.len());
        for piece in text.split_inclusive(is_separator) {
            let word = piece.trim_end_matches(is_separator).trim_end_matches('.');
            replaced.push_str(&self.replace_word(word));
            replaced.push_str(piece.strip_prefix(word).unwrap_or_default());
        }
        replaced
    }

    fn replace_word(&self, word: &str) -> String {
        if has_shape(word, "########-####-####-####-############") {
            return "<uid>".to_owned();
        }
        // Test cases only write addresses in 192.0.2.0/24; all others are allocated by the server.
        if word.parse::<Ipv4Addr>().is_ok() && !word.starts_with("192.0.2.") {
            return "<ip>".to_owned();
        }
        let part = |(index, part): (usize, &str)| match self.hashes.get(part) {
            Some(number) => format!("hash{number}"),
            None if index > 0 && is_suffix(part) => SUFFIX.to_owned(),
            None => part.to_owned(),
        };
        word.split('-').enumerate().map(part).collect::<Vec<_>>().join("-")
    }
}

fn is_suffix(part: &str) -> bool {
    part.len() == SUFFIX.len() && part.chars().all(|c| SUFFIX_ALPHABET.contains(c))
}

/// In `shape`, `#` stands for a hexadecimal digit.
fn has_shape(word: &str, shape: &str) -> bool {
    let fits = |(actual, expected): (u8, u8)| {
        actual == expected || (expected == b'#' && actual.is_ascii_hexdigit())
    };
    word.len() == shape.len() && word.bytes().zip(shape.bytes()).all(fits)
}
