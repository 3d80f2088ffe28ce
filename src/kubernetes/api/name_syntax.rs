//! Syntax checks for object names, label keys and label values.
//!
//! Source: kubernetes/apimachinery:pkg/util/validation/validation.go.

use std::borrow::Cow;

/// The maximum length of a DNS label, a label value, or the name part of a label key.
pub const LABEL_LENGTH_MAX: usize = 63;

/// The maximum length of a port name.
pub const PORT_NAME_LENGTH_MAX: usize = 15;

/// The maximum length of a DNS name.
pub const SUBDOMAIN_LENGTH_MAX: usize = 253;

/// Whether `text` is a DNS-1123 label: at most 63 lowercase letters, digits and inner dashes.
pub fn is_dns1123_label(text: &str) -> bool {
    text.len() <= LABEL_LENGTH_MAX && has_dns_label_syntax(text)
}

/// Whether `text` is a DNS-1123 subdomain: dot-separated labels, at most 253 characters in total.
pub fn is_dns1123_subdomain(text: &str) -> bool {
    text.len() <= SUBDOMAIN_LENGTH_MAX && has_subdomain_syntax(text)
}

/// Whether `text` is a DNS-1035 label: like a DNS-1123 label, but it begins with a letter.
pub fn is_dns1035_label(text: &str) -> bool {
    is_dns1123_label(text) && text.starts_with(|c: char| c.is_ascii_lowercase())
}

/// Whether `text` is a valid label key: `name` or `prefix/name`.
pub fn is_qualified_name(text: &str) -> bool {
    let name = match text.split_once('/') {
        Some((prefix, name)) if is_dns1123_subdomain(prefix) => name,
        Some(_) => return false,
        None => text,
    };
    !name.is_empty() && is_label_value(name)
}

/// Whether `text` is a valid label value. The empty string is valid.
pub fn is_label_value(text: &str) -> bool {
    text.len() <= LABEL_LENGTH_MAX && has_label_syntax(text)
}

/// Checks the characters of a label name or value, but not its length.
pub(super) fn has_label_syntax(text: &str) -> bool {
    let bytes = text.as_bytes();
    let inner = |byte: &u8| byte.is_ascii_alphanumeric() || matches!(byte, b'-' | b'_' | b'.');
    let outer = |byte: Option<&u8>| byte.is_none_or(u8::is_ascii_alphanumeric);
    bytes.iter().all(inner) && outer(bytes.first()) && outer(bytes.last())
}

/// Replaces the trailing dash of a name prefix so that it can be validated. Like upstream, this also replaces
/// the preceding character.
///
/// Source: kubernetes/apimachinery:pkg/api/validation/generic.go `maskTrailingDash`.
pub fn mask_trailing_dash(prefix: &str) -> Cow<'_, str> {
    let before = prefix.len().checked_sub(2).and_then(|end| prefix.get(..end));
    match before.filter(|_| prefix.ends_with('-')) {
        Some(before) => [before, "a"].concat().into(),
        None => prefix.into(),
    }
}

/// Whether `text` is a valid port name: at most 15 lowercase letters, digits and single inner dashes, with at
/// least one letter.
pub fn is_port_name(text: &str) -> bool {
    text.len() <= PORT_NAME_LENGTH_MAX
        && is_dns1123_label(text)
        && text.bytes().any(|byte| byte.is_ascii_lowercase())
        && !text.contains("--")
}

/// Returns the validation errors of a port name.
///
/// Source: kubernetes/apimachinery:pkg/util/validation/validation.go `IsValidPortName`.
pub fn port_name_errors(text: &str) -> Vec<String> {
    let valid = |byte: u8| byte.is_ascii_lowercase() || byte.is_ascii_digit() || byte == b'-';
    let too_long = format!("must be no more than {PORT_NAME_LENGTH_MAX} characters");
    let errors = [
        (text.len() > PORT_NAME_LENGTH_MAX, too_long.as_str()),
        (
            text.is_empty() || !text.bytes().all(valid),
            "must contain only alpha-numeric characters (a-z, 0-9), and hyphens (-)",
        ),
        (
            !text.bytes().any(|byte| byte.is_ascii_lowercase()),
            "must contain at least one letter (a-z)",
        ),
        (text.contains("--"), "must not contain consecutive hyphens"),
        (text.starts_with('-') || text.ends_with('-'), "must not begin or end with a hyphen"),
    ];
    errors.iter().filter(|(failed, _)| *failed).map(|(_, message)| (*message).to_owned()).collect()
}

/// Whether `text` is a valid HTTP header name.
pub fn is_http_header_name(text: &str) -> bool {
    !text.is_empty() && text.bytes().all(|byte| byte.is_ascii_alphanumeric() || byte == b'-')
}

/// Whether `text` is a valid ConfigMap or Secret key. Keys are used as file names.
pub fn is_config_key(text: &str) -> bool {
    let valid = |byte: u8| byte.is_ascii_alphanumeric() || b"-_.".contains(&byte);
    !text.is_empty()
        && text.len() <= SUBDOMAIN_LENGTH_MAX
        && text.bytes().all(valid)
        && text != "."
        && !text.starts_with("..")
}

/// Whether `text` is a percentage: `25%`.
pub fn is_percent(text: &str) -> bool {
    let digits = text.strip_suffix('%').unwrap_or("");
    !digits.is_empty() && digits.bytes().all(|byte| byte.is_ascii_digit())
}

/// Whether `text` is a wildcard domain such as `*.example.com`.
pub fn is_wildcard_subdomain(text: &str) -> bool {
    text.strip_prefix("*.").is_some_and(is_dns1123_subdomain)
}

/// Whether `number` is a valid port number.
pub fn is_port_number(number: i64) -> bool {
    (1..=65_535).contains(&number)
}

/// Whether `number` is a valid user or group ID.
pub fn is_user_id(number: i64) -> bool {
    (0..=i64::from(i32::MAX)).contains(&number)
}

/// Returns the validation errors of a label key.
///
/// Source: kubernetes/apimachinery:pkg/util/validation/validation.go `IsQualifiedName`.
pub fn label_key_errors(text: &str) -> Vec<String> {
    const NAME: &str = "must consist of alphanumeric characters, '-', '_' or '.', and must start and end with an alphanumeric character (e.g. 'MyName',  or 'my.name',  or '123-abc', regex used for validation is '([A-Za-z0-9][-A-Za-z0-9_.]*)?[A-Za-z0-9]')";
    let mut errors = Vec::new();
    let (prefix, name) = match text.split_once('/') {
        Some((_, name)) if name.contains('/') => {
            let suffix =
                "with an optional DNS subdomain prefix and '/' (e.g. 'example.com/MyName')";
            return vec![format!("a valid label key {NAME} {suffix}")];
        }
        Some((prefix, name)) => (Some(prefix), name),
        None => (None, text),
    };
    if prefix == Some("") {
        errors.push("prefix part must be non-empty".to_owned());
    } else if let Some(prefix) = prefix {
        if prefix.len() > SUBDOMAIN_LENGTH_MAX {
            errors.push(format!("prefix part must be no more than {SUBDOMAIN_LENGTH_MAX} bytes"));
        }
        if !has_subdomain_syntax(prefix) {
            errors.push(format!("prefix part {SUBDOMAIN}"));
        }
    }
    if name.is_empty() {
        errors.push("name part must be non-empty".to_owned());
    } else if name.len() > LABEL_LENGTH_MAX {
        errors.push(format!("name part must be no more than {LABEL_LENGTH_MAX} bytes"));
    }
    if name.is_empty() || !has_label_syntax(name) {
        errors.push(format!("name part {NAME}"));
    }
    errors
}

/// Returns the validation errors of a DNS-1123 label.
///
/// Source: kubernetes/apimachinery:pkg/util/validation/validation.go `IsDNS1123Label`.
pub fn dns1123_label_errors(text: &str) -> Vec<String> {
    let mut errors = Vec::new();
    if text.len() > LABEL_LENGTH_MAX {
        errors.push(format!("must be no more than {LABEL_LENGTH_MAX} characters"));
    }
    if !has_dns_label_syntax(text) {
        let message =
            if has_subdomain_syntax(text) { "must not contain dots" } else { DNS_LABEL_ERROR };
        errors.push(message.to_owned());
    }
    errors
}

/// Returns the validation errors of a DNS-1123 subdomain.
///
/// Source: kubernetes/apimachinery:pkg/util/validation/validation.go `IsDNS1123Subdomain`.
pub fn dns1123_subdomain_errors(text: &str) -> Vec<String> {
    let mut errors = Vec::new();
    if text.len() > SUBDOMAIN_LENGTH_MAX {
        errors.push(format!("must be no more than {SUBDOMAIN_LENGTH_MAX} characters"));
    }
    if !has_subdomain_syntax(text) {
        errors.push(SUBDOMAIN.to_owned());
    }
    errors
}

/// Returns the validation errors of a ConfigMap or Secret key.
///
/// Source: kubernetes/apimachinery:pkg/util/validation/validation.go `IsConfigMapKey`
/// `hasChDirPrefix`.
pub fn config_key_errors(text: &str) -> Vec<String> {
    let valid = |byte: u8| byte.is_ascii_alphanumeric() || b"-_.".contains(&byte);
    let mut errors = Vec::new();
    if text.len() > SUBDOMAIN_LENGTH_MAX {
        errors.push(format!("must be no more than {SUBDOMAIN_LENGTH_MAX} characters"));
    }
    if text.is_empty() || !text.bytes().all(valid) {
        errors.push(CONFIG_KEY_ERROR.to_owned());
    }
    match text {
        "." => errors.push("must not be '.'".to_owned()),
        ".." => errors.push("must not be '..'".to_owned()),
        _ if text.starts_with("..") => errors.push("must not start with '..'".to_owned()),
        _ => {}
    }
    errors
}

const CONFIG_KEY_ERROR: &str = "a valid config key must consist of alphanumeric characters, '-', '_' or '.' (e.g. 'key.name',  or 'KEY_NAME',  or 'key-name', regex used for validation is '[-._a-zA-Z0-9]+')";

const DNS_LABEL_ERROR: &str = "a lowercase RFC 1123 label must consist of lower case alphanumeric characters or '-', and must start and end with an alphanumeric character (e.g. 'my-name',  or '123-abc', regex used for validation is '[a-z0-9]([-a-z0-9]*[a-z0-9])?')";

/// The API server's message for an invalid DNS-1123 subdomain.
pub const SUBDOMAIN: &str = "a lowercase RFC 1123 subdomain must consist of lower case alphanumeric characters, '-' or '.', and must start and end with an alphanumeric character (e.g. 'example.com', regex used for validation is '[a-z0-9]([-a-z0-9]*[a-z0-9])?(\\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*')";

/// Whether `text` has the syntax of a DNS label. The length is not checked.
fn has_dns_label_syntax(text: &str) -> bool {
    has_subdomain_syntax(text) && text.bytes().all(|byte| byte != b'.')
}

/// Checks dot-separated DNS labels. This runs on every write, so it is a single branch-free pass.
fn has_subdomain_syntax(text: &str) -> bool {
    let (mut valid, mut previous) = (true, b'.');
    // Separators must be between alphanumerics, except that dashes can repeat.
    for byte in text.bytes() {
        let is_alnum = byte.is_ascii_lowercase() | byte.is_ascii_digit();
        let is_separator = (byte == b'-') | (byte == b'.') & (previous != b'-');
        valid &= is_alnum | is_separator & (previous != b'.');
        previous = byte;
    }
    valid && previous != b'.' && previous != b'-'
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn validates_dns_labels_and_subdomains() {
        for good in ["a", "web-1", "1", "a".repeat(63).as_str()] {
            assert!(is_dns1123_label(good), "{good}");
        }
        for bad in ["", "Web", "-a", "a-", "a.b", "ağ", "a".repeat(64).as_str()] {
            assert!(!is_dns1123_label(bad), "{bad}");
        }
        assert!(is_dns1123_subdomain("a.b-c.d") && !is_dns1123_subdomain("a..b"));
        assert!(is_dns1035_label("a1") && !is_dns1035_label("1a"));
    }

    #[test]
    fn dns1123_validation_matches_reference_implementation() {
        let part = |label: &str| {
            let is_inner = |ch: char| ch == 'a' || ch == '-';
            label.starts_with('a') && label.ends_with('a') && label.chars().all(is_inner)
        };
        for length in 0..=6 {
            for number in 0..4usize.pow(length) {
                let char_at = |index: u32| ['a', '-', '.', 'A'][number / 4usize.pow(index) % 4];
                let text: String = (0..length).map(char_at).collect();
                assert_eq!(is_dns1123_subdomain(&text), text.split('.').all(part), "{text}");
                assert_eq!(is_dns1123_label(&text), part(&text), "{text}");
            }
        }
    }

    #[test]
    fn label_keys_may_have_a_prefix() {
        for good in ["app", "app.kubernetes.io/name", "A_b.c-9"] {
            assert!(is_qualified_name(good), "{good}");
        }
        for bad in ["", "/app", "a/b/c", "a/", "Bad/app", "-a", "a b"] {
            assert!(!is_qualified_name(bad), "{bad}");
        }
    }
}
