//! Standard base64, as used by Secrets, `binaryData` and YAML's `!!binary`.
//!
//! Source: RFC 4648.

use ::base64::Engine as _;
use ::base64::alphabet::STANDARD;
use ::base64::engine::{GeneralPurpose, GeneralPurposeConfig};

/// Requires padding and, like Go's `StdEncoding`, ignores the unused bits of the last character.
const CODEC: GeneralPurpose = GeneralPurpose::new(
    &STANDARD,
    GeneralPurposeConfig::new().with_decode_allow_trailing_bits(true),
);

/// Encodes with padding.
pub(crate) fn encode(bytes: &[u8]) -> String {
    CODEC.encode(bytes)
}

/// Decodes a single line of padded base64 text.
pub(crate) fn decode(text: &str) -> Option<Vec<u8>> {
    CODEC.decode(text).ok()
}

/// Decodes padded text that may have line breaks, such as the output of `base64` or `openssl`.
pub fn decode_wrapped(text: &str) -> Option<Vec<u8>> {
    decode(&text.replace(['\n', '\r'], ""))
}

/// Decodes text, ignoring whitespace and padding. Trailing bits are dropped.
pub(crate) fn decode_lenient(text: &str) -> Option<Vec<u8>> {
    let mut digits = text.replace(|c: char| c.is_ascii_whitespace() || c == '=', "");
    let length = digits.len() * 3 / 4;
    while !digits.len().is_multiple_of(4) {
        digits.push('A');
    }
    let mut bytes = decode(&digits)?;
    bytes.truncate(length);
    Some(bytes)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn encoding_is_padded_and_round_trips() {
        for (plain, encoded) in
            [("", ""), ("f", "Zg=="), ("fo", "Zm8="), ("foo", "Zm9v"), ("foob", "Zm9vYg==")]
        {
            assert_eq!(encode(plain.as_bytes()), encoded);
            assert_eq!(decode(encoded).as_deref(), Some(plain.as_bytes()));
        }
    }

    #[test]
    fn strict_wrapped_and_lenient_decoders_accept_only_their_supported_input() {
        let decoders = [decode, decode_wrapped, decode_lenient];
        for (text, plain, accepted) in [
            ("YR==", "a", [true, true, true]),
            ("YW\r\nJj\n", "abc", [false, true, true]),
            ("YW Jj", "abc", [false, false, true]),
            ("YQ", "a", [false, false, true]),
            ("Y===", "", [false, false, true]),
            ("YW=Jj===", "abc", [false, false, true]),
            ("YWJjY", "abc", [false, false, true]),
            ("YWJj!", "", [false, false, false]),
        ] {
            let expected = accepted.map(|ok| ok.then(|| plain.as_bytes().to_vec()));
            assert_eq!(decoders.map(|decoder| decoder(text)), expected, "{text}");
        }
    }
}
