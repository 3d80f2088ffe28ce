//! The digest of a run: a 64-bit hash of every delivery.
//!
//! Two runs are equal iff their digests are (with collision probability 2^-64). The hash is not
//! cryptographic: it detects only accidental differences.

use std::fmt;
use std::hash::{Hash, Hasher};

/// A rolling 64-bit fingerprint.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Digest(u64);

/// The hash multiplier, taken from the fractional part of the golden ratio. It is odd and has a balanced bit
/// pattern.
const MULTIPLIER: u64 = 0x9e37_79b9_7f4a_7c15;

impl Default for Digest {
    fn default() -> Self {
        Digest(0x70726f_76610a)
    }
}

impl Digest {
    /// Hashes one number. The order of calls matters.
    #[inline]
    pub fn fold(&mut self, value: u64) {
        let mixed = (self.0 ^ value).wrapping_mul(MULTIPLIER);
        self.0 = mixed.rotate_left(29) ^ (mixed >> 32);
    }

    /// Hashes a string and its length, so that `ab`+`c` differs from `a`+`bc`.
    pub fn fold_str(&mut self, text: &str) {
        self.fold(text.len() as u64);
        self.fold_bytes(text.as_bytes(), 0);
    }

    /// Hashes eight bytes at a time, filling the last word with `padding`.
    #[inline]
    fn fold_bytes(&mut self, bytes: &[u8], padding: u8) {
        let (words, rest) = bytes.as_chunks::<8>();
        words.iter().for_each(|word| self.fold(u64::from_le_bytes(*word)));
        if rest.is_empty() {
            return;
        }
        let last = match bytes.last_chunk::<8>() {
            Some(last) => u64::from_le_bytes(*last) >> (64 - 8 * rest.len()),
            None => rest.iter().rev().fold(0, |word, byte| word << 8 | u64::from(*byte)),
        };
        self.fold(last | u64::from_le_bytes([padding; 8]) << (8 * rest.len()));
    }

    /// Hashes a value through its `Hash` implementation.
    ///
    /// The result is platform-independent: lengths are 64 bits and bytes are little-endian.
    pub fn fold_content(&mut self, content: &impl Hash) {
        content.hash(&mut DigestHasher(self));
    }

    /// The digest as an integer.
    pub const fn value(self) -> u64 {
        self.0
    }
}

struct DigestHasher<'a>(&'a mut Digest);

impl Hasher for DigestHasher<'_> {
    fn finish(&self) -> u64 {
        self.0.0
    }

    fn write(&mut self, bytes: &[u8]) {
        // The padding encodes the length with a byte that is invalid in UTF-8, so that trailing zeros change
        // the hash.
        self.0.fold_bytes(bytes, 0xf8 | bytes.len().to_le_bytes()[0]);
    }

    #[inline]
    fn write_u8(&mut self, value: u8) {
        self.0.fold(u64::from(value));
    }

    #[inline]
    fn write_u32(&mut self, value: u32) {
        self.0.fold(u64::from(value));
    }

    #[inline]
    fn write_u64(&mut self, value: u64) {
        self.0.fold(value);
    }

    fn write_u128(&mut self, value: u128) {
        self.write(&value.to_le_bytes());
    }

    #[inline]
    fn write_usize(&mut self, value: usize) {
        self.0.fold(value as u64);
    }

    #[inline]
    fn write_isize(&mut self, value: isize) {
        self.0.fold(value as i64 as u64);
    }
}

impl fmt::Display for Digest {
    /// Formats the digest as sixteen hexadecimal digits.
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{:016x}", self.0)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn any_content_change_changes_the_digest() {
        let hash = |content: &dyn Fn(&mut Digest)| {
            let mut digest = Digest::default();
            content(&mut digest);
            digest
        };
        let base = hash(&|digest| digest.fold_content(&("ab", vec![1u16, 2], -1i64, Some(3u128))));
        assert_eq!(
            base,
            hash(&|digest| digest.fold_content(&("ab", vec![1u16, 2], -1i64, Some(3u128))))
        );
        assert_ne!(
            base,
            hash(&|digest| digest.fold_content(&("ab", vec![2u16, 1], -1i64, Some(3u128))))
        );
        assert_ne!(
            base,
            hash(&|digest| digest.fold_content(&("abc", vec![1u16, 2], -1i64, Some(3u128))))
        );
        for (a, b) in [("a", "a\0"), ("", "\0"), ("abcdefg", "abcdefg\0")] {
            assert_ne!(
                hash(&|digest| digest.fold_content(&a)),
                hash(&|digest| digest.fold_content(&b))
            );
        }
    }

    #[test]
    fn digest_depends_on_string_order_and_boundaries() {
        let hash = |parts: &[&str]| {
            let mut digest = Digest::default();
            parts.iter().for_each(|part| digest.fold_str(part));
            digest
        };
        assert_ne!(hash(&["ab", "c"]), hash(&["a", "bc"]));
        assert_ne!(hash(&["a", "b"]), hash(&["b", "a"]));
        assert_eq!(hash(&["a", "b"]), hash(&["a", "b"]));
    }
}
