//! The FNV-1a hash, in 32 and 64 bits: the same on every platform and in every release.
//!
//! Invariant: names, UIDs, random streams and stored files depend on these values.

/// The 64-bit offset basis.
pub const OFFSET_64: u64 = 0xcbf2_9ce4_8422_2325;
/// The multiplier of the 64-bit hash.
pub const PRIME_64: u64 = 0x0100_0000_01b3;

const OFFSET_32: u32 = 0x811c_9dc5;
const PRIME_32: u32 = 0x0100_0193;

/// The 32-bit hash of `bytes`.
pub const fn hash_32(bytes: &[u8]) -> u32 {
    extend_32(OFFSET_32, bytes)
}

/// Continues a 32-bit hash with more bytes.
pub const fn extend_32(mut hash: u32, mut bytes: &[u8]) -> u32 {
    while let [byte, rest @ ..] = bytes {
        hash = (hash ^ *byte as u32).wrapping_mul(PRIME_32);
        bytes = rest;
    }
    hash
}

/// The 64-bit hash of `text`.
pub fn hash_64(text: &str) -> u64 {
    extend_64(OFFSET_64, text.as_bytes())
}

/// Continues a 64-bit hash with more bytes.
pub fn extend_64(hash: u64, bytes: &[u8]) -> u64 {
    bytes.iter().fold(hash, |hash, byte| (hash ^ u64::from(*byte)).wrapping_mul(PRIME_64))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn one_shot_and_incremental_hashes_match_reference_values() {
        assert_eq!(hash_32(b"foobar"), 0xbf9c_f968);
        assert_eq!(hash_64("foobar"), 0x8594_4171_f739_67e8);
        assert_eq!(extend_32(hash_32(b"foo"), b"bar"), hash_32(b"foobar"));
        assert_eq!(extend_64(hash_64("foo"), b"bar"), hash_64("foobar"));
    }
}
