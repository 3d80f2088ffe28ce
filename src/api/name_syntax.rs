//! Syntax checks for object names, label keys and label values.
//!
//! Source: kubernetes/apimachinery:pkg/util/validation/validation.go.

use std::borrow::Cow;

/// Longest label of a DNS name, longest name part of a label key, longest label value.
pub const LABEL_LENGTH_MAX: usize = 63;

/// Longest name of a port.
pub const PORT_NAME_LENGTH_MAX: usize = 15;

/// Longest DNS name.
pub const SUBDOMAIN_LENGTH_MAX: usize = 253;

/// Whether `text` is a DNS-1123 label: lower-case letters, digits and inner dashes, at most 63.
#[must_use]
pub fn is_dns1123_label(text: &str) -> bool {
    text.len() <= LABEL_LENGTH_MAX && is_dns_part(text)
}

/// Whether `text` is a DNS-1123 subdomain: labels joined by dots, at most 253 in all.
#[must_use]
pub fn is_dns1123_subdomain(text: &str) -> bool {
    text.len() <= SUBDOMAIN_LENGTH_MAX && are_dns_parts(text)
}

/// Whether `text` is a DNS-1035 label: like a DNS-1123 label, but it begins with a letter.
#[must_use]
pub fn is_dns1035_label(text: &str) -> bool {
    is_dns1123_label(text) && text.starts_with(|c: char| c.is_ascii_lowercase())
}

/// Whether `text` can be the key of a label: `name` or `prefix/name`.
#[must_use]
pub fn is_qualified_name(text: &str) -> bool {
    let name = match text.split_once('/') {
        Some((prefix, name)) if is_dns1123_subdomain(prefix) => name,
        Some(_) => return false,
        None => text,
    };
    !name.is_empty() && is_label_value(name)
}

/// Whether `text` can be the value of a label; an empty one can.
#[must_use]
pub fn is_label_value(text: &str) -> bool {
    text.len() <= LABEL_LENGTH_MAX && has_letters_of_labels(text)
}

/// Whether a text of any length has only what may stand in keys and values of labels.
pub(super) fn has_letters_of_labels(text: &str) -> bool {
    let bytes = text.as_bytes();
    let inner = |byte: &u8| byte.is_ascii_alphanumeric() || matches!(byte, b'-' | b'_' | b'.');
    let outer = |byte: Option<&u8>| byte.is_none_or(u8::is_ascii_alphanumeric);
    bytes.iter().all(inner) && outer(bytes.first()) && outer(bytes.last())
}

/// The beginning of a name as its rules look at it: it may end with a dash, since more letters follow.
/// Upstream takes the letter before the dash, too.
///
/// Source: kubernetes/apimachinery:pkg/api/validation/generic.go `maskTrailingDash`.
#[must_use]
pub fn without_last_dash(start: &str) -> Cow<'_, str> {
    let before = start.len().checked_sub(2).and_then(|end| start.get(..end));
    match before.filter(|_| start.ends_with('-')) {
        Some(before) => [before, "a"].concat().into(),
        None => start.into(),
    }
}

/// Whether `text` can name a port: at most 15 lower-case letters, digits and inner single dashes, one
/// letter at least.
#[must_use]
pub fn is_port_name(text: &str) -> bool {
    text.len() <= PORT_NAME_LENGTH_MAX
        && is_dns1123_label(text)
        && text.bytes().any(|byte| byte.is_ascii_lowercase())
        && !text.contains("--")
}

/// What is wrong with the name of a port, each fault in a sentence of its own.
///
/// Source: kubernetes/apimachinery:pkg/util/validation/validation.go `IsValidPortName`.
#[must_use]
pub fn port_name_faults(text: &str) -> Vec<String> {
    let fits = |byte: u8| byte.is_ascii_lowercase() || byte.is_ascii_digit() || byte == b'-';
    let longest = format!("must be no more than {PORT_NAME_LENGTH_MAX} characters");
    let faults = [
        (text.len() > PORT_NAME_LENGTH_MAX, longest.as_str()),
        (
            text.is_empty() || !text.bytes().all(fits),
            "must contain only alpha-numeric characters (a-z, 0-9), and hyphens (-)",
        ),
        (
            !text.bytes().any(|byte| byte.is_ascii_lowercase()),
            "must contain at least one letter (a-z)",
        ),
        (text.contains("--"), "must not contain consecutive hyphens"),
        (text.starts_with('-') || text.ends_with('-'), "must not begin or end with a hyphen"),
    ];
    faults.iter().filter(|(there, _)| *there).map(|(_, why)| (*why).to_owned()).collect()
}

/// Whether `text` can name a header of an HTTP request.
#[must_use]
pub fn is_http_header_name(text: &str) -> bool {
    !text.is_empty() && text.bytes().all(|byte| byte.is_ascii_alphanumeric() || byte == b'-')
}

/// Whether `text` can be a key of a ConfigMap or Secret, and so the name of a file.
#[must_use]
pub fn is_config_key(text: &str) -> bool {
    let fits = |byte: u8| byte.is_ascii_alphanumeric() || b"-_.".contains(&byte);
    !text.is_empty()
        && text.len() <= SUBDOMAIN_LENGTH_MAX
        && text.bytes().all(fits)
        && text != "."
        && !text.starts_with("..")
}

/// Whether `text` is a percentage: `25%`.
#[must_use]
pub fn is_percent(text: &str) -> bool {
    let digits = text.strip_suffix('%').unwrap_or("");
    !digits.is_empty() && digits.bytes().all(|byte| byte.is_ascii_digit())
}

/// Whether `text` means all hosts below a domain: `*.example.com`.
#[must_use]
pub fn is_wildcard_subdomain(text: &str) -> bool {
    text.strip_prefix("*.").is_some_and(is_dns1123_subdomain)
}

/// Whether `number` can be a port.
#[must_use]
pub fn is_port_number(number: i64) -> bool {
    (1..=65_535).contains(&number)
}

/// Whether `number` can be a user or a group of a container.
#[must_use]
pub fn is_user_id(number: i64) -> bool {
    (0..=i64::from(i32::MAX)).contains(&number)
}

/// What is wrong with the key of a label, each fault in a sentence of its own.
///
/// Source: kubernetes/apimachinery:pkg/util/validation/validation.go `IsQualifiedName`.
#[must_use]
pub fn label_key_faults(text: &str) -> Vec<String> {
    const NAME: &str = "must consist of alphanumeric characters, '-', '_' or '.', and must start and end with an alphanumeric character (e.g. 'MyName',  or 'my.name',  or '123-abc', regex used for validation is '([A-Za-z0-9][-A-Za-z0-9_.]*)?[A-Za-z0-9]')";
    let mut faults = Vec::new();
    let (prefix, name) = match text.split_once('/') {
        Some((_, name)) if name.contains('/') => {
            let and = "with an optional DNS subdomain prefix and '/' (e.g. 'example.com/MyName')";
            return vec![format!("a valid label key {NAME} {and}")];
        }
        Some((prefix, name)) => (Some(prefix), name),
        None => (None, text),
    };
    if prefix == Some("") {
        faults.push("prefix part must be non-empty".to_owned());
    } else if let Some(prefix) = prefix {
        if prefix.len() > SUBDOMAIN_LENGTH_MAX {
            faults.push(format!("prefix part must be no more than {SUBDOMAIN_LENGTH_MAX} bytes"));
        }
        if !are_dns_parts(prefix) {
            faults.push(format!("prefix part {SUBDOMAIN}"));
        }
    }
    if name.is_empty() {
        faults.push("name part must be non-empty".to_owned());
    } else if name.len() > LABEL_LENGTH_MAX {
        faults.push(format!("name part must be no more than {LABEL_LENGTH_MAX} bytes"));
    }
    if name.is_empty() || !has_letters_of_labels(name) {
        faults.push(format!("name part {NAME}"));
    }
    faults
}

/// What is wrong with a DNS-1123 label, each fault in a sentence of its own.
///
/// Source: kubernetes/apimachinery:pkg/util/validation/validation.go `IsDNS1123Label`.
#[must_use]
pub fn dns1123_label_faults(text: &str) -> Vec<String> {
    let mut faults = Vec::new();
    if text.len() > LABEL_LENGTH_MAX {
        faults.push(format!("must be no more than {LABEL_LENGTH_MAX} characters"));
    }
    if !is_dns_part(text) {
        let why = if are_dns_parts(text) { "must not contain dots" } else { LABEL };
        faults.push(why.to_owned());
    }
    faults
}

/// What is wrong with a DNS-1123 subdomain, each fault in a sentence of its own.
///
/// Source: kubernetes/apimachinery:pkg/util/validation/validation.go `IsDNS1123Subdomain`.
#[must_use]
pub fn dns1123_subdomain_faults(text: &str) -> Vec<String> {
    let mut faults = Vec::new();
    if text.len() > SUBDOMAIN_LENGTH_MAX {
        faults.push(format!("must be no more than {SUBDOMAIN_LENGTH_MAX} characters"));
    }
    if !are_dns_parts(text) {
        faults.push(SUBDOMAIN.to_owned());
    }
    faults
}

/// What is wrong with the key of a ConfigMap or Secret, each fault in a sentence of its own.
///
/// Source: kubernetes/apimachinery:pkg/util/validation/validation.go `IsConfigMapKey`
/// `hasChDirPrefix`.
#[must_use]
pub fn config_key_faults(text: &str) -> Vec<String> {
    let fits = |byte: u8| byte.is_ascii_alphanumeric() || b"-_.".contains(&byte);
    let mut faults = Vec::new();
    if text.len() > SUBDOMAIN_LENGTH_MAX {
        faults.push(format!("must be no more than {SUBDOMAIN_LENGTH_MAX} characters"));
    }
    if text.is_empty() || !text.bytes().all(fits) {
        faults.push(CONFIG_KEY.to_owned());
    }
    match text {
        "." => faults.push("must not be '.'".to_owned()),
        ".." => faults.push("must not be '..'".to_owned()),
        _ if text.starts_with("..") => faults.push("must not start with '..'".to_owned()),
        _ => {}
    }
    faults
}

const CONFIG_KEY: &str = "a valid config key must consist of alphanumeric characters, '-', '_' or '.' (e.g. 'key.name',  or 'KEY_NAME',  or 'key-name', regex used for validation is '[-._a-zA-Z0-9]+')";

/// What a DNS-1123 label is, in the words of the API server.
const LABEL: &str = "a lowercase RFC 1123 label must consist of lower case alphanumeric characters or '-', and must start and end with an alphanumeric character (e.g. 'my-name',  or '123-abc', regex used for validation is '[a-z0-9]([-a-z0-9]*[a-z0-9])?')";

/// What a DNS-1123 subdomain is, in the words of the API server.
pub const SUBDOMAIN: &str = "a lowercase RFC 1123 subdomain must consist of lower case alphanumeric characters, '-' or '.', and must start and end with an alphanumeric character (e.g. 'example.com', regex used for validation is '[a-z0-9]([-a-z0-9]*[a-z0-9])?(\\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*')";

/// One part of a DNS name, of any length.
fn is_dns_part(text: &str) -> bool {
    are_dns_parts(text) && text.bytes().all(|byte| byte != b'.')
}

/// One or more of those, joined by dots. Every write has its names checked, so it is one walk that
/// decides nothing on its way.
fn are_dns_parts(text: &str) -> bool {
    let (mut fits, mut before) = (true, b'.');
    // A sign stands between letters or digits; only a dash may stand beside another one.
    for byte in text.bytes() {
        let is_plain = byte.is_ascii_lowercase() | byte.is_ascii_digit();
        let is_sign = (byte == b'-') | (byte == b'.') & (before != b'-');
        fits &= is_plain | is_sign & (before != b'.');
        before = byte;
    }
    fits && before != b'.' && before != b'-'
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn names_follow_dns() {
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
    fn the_one_walk_agrees_with_the_rule_part_by_part() {
        let part = |own: &str| {
            let is_inner = |letter: char| letter == 'a' || letter == '-';
            own.starts_with('a') && own.ends_with('a') && own.chars().all(is_inner)
        };
        for length in 0..=6 {
            for number in 0..4usize.pow(length) {
                let letter = |place: u32| ['a', '-', '.', 'A'][number / 4usize.pow(place) % 4];
                let text: String = (0..length).map(letter).collect();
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
