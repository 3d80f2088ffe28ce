//! Validates image references.
//!
//! Source: distribution/reference:{normalize,regexp,reference}.go; opencontainers/go-digest:{digest,
//! algorithm}.go.

const DEFAULT_DOMAIN: &str = "docker.io";
const LEGACY_DOMAIN: &str = "index.docker.io";
/// The maximum length of an image name, excluding the registry, tag and digest. Source:
/// distribution/reference, `RepositoryNameTotalLengthMax`.
const MAX_NAME_LEN: usize = 255;
const MAX_TAG_LEN: usize = 128;
/// The shortest digest, in hexadecimal digits.
const MIN_DIGEST_LEN: usize = 32;
/// Digest algorithms and their lengths in hex digits.
const ALGORITHMS: [(&str, usize); 3] = [("sha256", 64), ("sha384", 96), ("sha512", 128)];

/// Validates an image reference with an optional tag and digest.
///
/// Errors: the upstream library's error message.
pub fn validate_reference(image: &str) -> Result<(), String> {
    let is_hex = |text: &str| text.bytes().all(|byte| matches!(byte, b'0'..=b'9' | b'a'..=b'f'));
    if image.len() == 64 && is_hex(image) {
        return Err(format!(
            "invalid repository name ({image}), cannot specify 64-byte hexadecimal strings"
        ));
    }
    let (domain, rest) = split_domain(image);
    let official = domain == DEFAULT_DOMAIN && !rest.contains('/');
    let rest = if official { format!("library/{rest}") } else { rest.to_owned() };
    let path = rest.split(':').next().unwrap_or_default();
    if has_ascii_uppercase(path) {
        return Err(format!(
            "invalid reference format: repository name ({path}) must be lowercase"
        ));
    }
    let (tagged_name, digest) = match rest.split_once('@') {
        Some((tagged_name, digest)) => (tagged_name, Some(digest)),
        None => (rest.as_str(), None),
    };
    let (path, tag) = match tagged_name.split_once(':') {
        Some((path, tag)) => (path, Some(tag)),
        None => (tagged_name, None),
    };
    let is_valid = is_domain(domain)
        && path.split('/').all(is_valid_path_component)
        && tag.is_none_or(is_tag)
        && digest.is_none_or(is_digest);
    if !is_valid {
        return Err("invalid reference format".to_owned());
    }
    if path.len() > MAX_NAME_LEN {
        return Err(format!("repository name must not be more than {MAX_NAME_LEN} characters"));
    }
    digest.map_or(Ok(()), check_digest)
}

fn has_ascii_uppercase(text: &str) -> bool {
    text.bytes().any(|byte| byte.is_ascii_uppercase())
}

fn check_digest(digest: &str) -> Result<(), String> {
    let (algorithm, hex) = digest.split_once(':').unwrap_or((digest, ""));
    let length = ALGORITHMS.iter().find(|(name, _)| *name == algorithm).map(|(_, length)| *length);
    let message = match length {
        None if !has_ascii_uppercase(algorithm) => "unsupported digest algorithm",
        Some(length) if hex.len() != length => "invalid checksum digest length",
        Some(_) if !has_ascii_uppercase(hex) => return Ok(()),
        Some(_) | None => "invalid checksum digest format",
    };
    Err(message.to_owned())
}

/// Splits a reference into the registry and the remainder.
fn split_domain(image: &str) -> (&str, &str) {
    let is_domain = |first: &str| super::is_registry_host(first) || has_ascii_uppercase(first);
    match image.split_once('/') {
        Some((LEGACY_DOMAIN, rest)) => (DEFAULT_DOMAIN, rest),
        Some((first, rest)) if is_domain(first) => (first, rest),
        Some(_) | None => (DEFAULT_DOMAIN, image),
    }
}

fn is_domain(domain: &str) -> bool {
    let (host, port) = match domain.rsplit_once(':') {
        Some((host, port)) if !port.ends_with(']') => (host, Some(port)),
        Some(_) | None => (domain, None),
    };
    let is_address = |inner: &str| {
        !inner.is_empty() && inner.bytes().all(|byte| byte.is_ascii_hexdigit() || byte == b':')
    };
    let is_label = |label: &str| {
        let edge = |byte: Option<&u8>| byte.is_some_and(u8::is_ascii_alphanumeric);
        edge(label.as_bytes().first())
            && edge(label.as_bytes().last())
            && label.bytes().all(|byte| byte.is_ascii_alphanumeric() || byte == b'-')
    };
    let address = host.strip_prefix('[').and_then(|rest| rest.strip_suffix(']'));
    address.map_or_else(|| host.split('.').all(is_label), is_address)
        && port
            .is_none_or(|port| !port.is_empty() && port.bytes().all(|byte| byte.is_ascii_digit()))
}

/// Whether the text is a valid path component: lowercase letters and digits, separated by one dot, one or two
/// underscores, or any number of hyphens.
fn is_valid_path_component(text: &str) -> bool {
    let is_letter = |byte: &u8| matches!(byte, b'a'..=b'z' | b'0'..=b'9');
    let edges = [text.as_bytes().first(), text.as_bytes().last()];
    let separators = text.split(|ch: char| matches!(ch, 'a'..='z' | '0'..='9'));
    edges.iter().all(|edge| edge.is_some_and(is_letter))
        && separators
            .filter(|part| !part.is_empty())
            .all(|part| matches!(part, "." | "_" | "__") || part.bytes().all(|byte| byte == b'-'))
}

fn is_tag(tag: &str) -> bool {
    let is_word = |byte: u8| byte.is_ascii_alphanumeric() || byte == b'_';
    tag.len() <= MAX_TAG_LEN
        && tag.bytes().next().is_some_and(is_word)
        && tag.bytes().all(|byte| is_word(byte) || matches!(byte, b'.' | b'-'))
}

fn is_digest(digest: &str) -> bool {
    let Some((algorithm, hex)) = digest.split_once(':') else { return false };
    let is_algorithm_part = |part: &str| {
        part.bytes().next().is_some_and(|byte| byte.is_ascii_alphabetic())
            && part.bytes().all(|byte| byte.is_ascii_alphanumeric())
    };
    algorithm.split(['-', '_', '+', '.']).all(is_algorithm_part)
        && hex.len() >= MIN_DIGEST_LEN
        && hex.bytes().all(|byte| byte.is_ascii_hexdigit())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn accepts_valid_references() {
        let digest = "a".repeat(64);
        for image in [
            "nginx",
            "nginx:1.27",
            "shop/web:v1.2-rc_3",
            "registry.k8s.io/kube-proxy:v1.33.0",
            "localhost/web",
            "registry:5000/a/b__c/d--e:latest",
            "[2001:db8::1]:5000/web",
            &format!("quay.io/x/y:1@sha256:{digest}"),
            &format!("web@sha512:{digest}{digest}"),
            // The registry does not count toward the length limit.
            &format!("registry.example.com/{}", "a".repeat(MAX_NAME_LEN)),
        ] {
            assert_eq!(validate_reference(image), Ok(()), "{image}");
        }
    }

    #[test]
    fn digest_must_be_lowercase_and_of_the_right_length() {
        let check = |digest: &str, hex: &str| validate_reference(&format!("web:1@{digest}:{hex}"));
        let (good, short) = ("0a".repeat(32), "0a".repeat(20));
        assert_eq!(check("sha256", &good), Ok(()));
        for (algorithm, hex, message) in [
            ("sha256", &short, "invalid checksum digest length"),
            ("sha512", &good, "invalid checksum digest length"),
            ("sha256", &good.to_uppercase(), "invalid checksum digest format"),
            ("SHA256", &good, "invalid checksum digest format"),
            ("sha1", &short, "unsupported digest algorithm"),
        ] {
            assert_eq!(check(algorithm, hex), Err(message.to_owned()), "{algorithm}:{hex}");
        }
    }

    #[test]
    fn invalid_references_return_upstream_error_messages() {
        let format = "invalid reference format";
        let lower = |name| format!("{format}: repository name ({name}) must be lowercase");
        for (image, message) in [
            ("<your-private-image>", format.to_owned()),
            ("busyboxABC", lower("library/busyboxABC")),
            ("gcr.io/Shop/web:1", lower("Shop/web")),
            ("index.docker.io/Web", lower("library/Web")),
            ("caf\u{c9}", format.to_owned()),
            ("${IMAGE}", lower("library/${IMAGE}")),
            ("web:", format.to_owned()),
            ("web: 1", format.to_owned()),
            ("postgres:>=14", format.to_owned()),
            ("web..x", format.to_owned()),
            ("web@sha256:12", format.to_owned()),
        ] {
            assert_eq!(validate_reference(image), Err(message), "{image}");
        }
    }
}
