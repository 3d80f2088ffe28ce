//! CEL's library of named string formats: `format.dns1123Label().validate(object.metadata.name)`.
//!
//! Source: kubernetes/apiserver:pkg/cel/library/format.go.

use std::sync::Arc;

use crate::api::base64;
use crate::api::name_syntax::{
    LABEL_LENGTH_MAX, dns1123_label_errors, dns1123_subdomain_errors, has_label_syntax,
    label_key_errors, mask_trailing_dash,
};
use crate::api::validation::object_meta::{DNS1035_ERROR, LABEL_VALUE_ERROR};

use super::evaluate::{EvalResult, no_overload_error};
use super::network_functions::Url;
use super::opaque_values::OpaqueValue;
use super::timestamps;
use super::value::Value;

pub(super) const FORMATS: [&str; 13] = [
    "byte",
    "date",
    "datetime",
    "dns1035Label",
    "dns1035LabelPrefix",
    "dns1123Label",
    "dns1123LabelPrefix",
    "dns1123Subdomain",
    "dns1123SubdomainPrefix",
    "labelValue",
    "qualifiedName",
    "uri",
    "uuid",
];

/// Returns the format that a function such as `format.uuid` refers to.
pub(super) fn format_for_function(function: &str) -> Option<&'static str> {
    let name = function.strip_prefix("format.")?;
    FORMATS.into_iter().find(|id| *id == name)
}

/// Calls a function of the format library. Returns `None` if no overload matches.
pub(super) fn call_function(name: &str, args: &[Value]) -> Option<EvalResult> {
    let format = |name: &'static str| Value::from(OpaqueValue::Format(name));
    match (name, args) {
        ("format.named", [Value::Text(name)]) => {
            let found = FORMATS.into_iter().find(|id| *id == &**name);
            Some(Ok(Value::Optional(found.map(|id| Arc::new(format(id))))))
        }
        ("validate", [Value::Special(special), Value::Text(text)]) => {
            let OpaqueValue::Format(format) = **special else { return Some(no_overload_error()) };
            let errors: Vec<Value> =
                validate_format(format, text).iter().map(|message| Value::text(message)).collect();
            let list = (!errors.is_empty()).then(|| Arc::new(Value::list(errors)));
            Some(Ok(Value::Optional(list)))
        }
        (_, []) => format_for_function(name).map(|id| Ok(format(id))),
        _ => None,
    }
}

/// Returns one message for each violation of the format.
fn validate_format(format: &str, text: &str) -> Vec<String> {
    let unless =
        |valid: bool, message: &str| if valid { Vec::new() } else { vec![message.to_owned()] };
    match format {
        "byte" => unless(is_base64(text), "invalid base64"),
        "date" => unless(timestamps::is_date(text), "invalid date"),
        "datetime" => unless(timestamps::is_date_time(text), "invalid datetime"),
        "dns1035Label" => dns1035_label_errors(text),
        "dns1035LabelPrefix" => dns1035_label_errors(&mask_trailing_dash(text)),
        "dns1123Label" => dns1123_label_errors(text),
        "dns1123LabelPrefix" => dns1123_label_errors(&mask_trailing_dash(text)),
        "dns1123Subdomain" => dns1123_subdomain_errors(text),
        "dns1123SubdomainPrefix" => dns1123_subdomain_errors(&mask_trailing_dash(text)),
        "labelValue" => label_value_errors(text),
        "qualifiedName" => label_key_errors(text),
        "uri" => Url::parse(text).err().into_iter().collect(),
        _ => unless(is_uuid(text), "does not match the UUID format"),
    }
}

/// Whether a string matches a `format` of a custom resource schema. Unknown formats accept any string.
///
/// Simplified: ISBNs, credit card numbers, colours and similar formats are not validated. An e-mail address
/// only needs text on both sides of the `@`.
/// Source: kubernetes/kube-openapi:pkg/validation/strfmt; kubernetes/apiextensions-apiserver:
/// pkg/apiserver/validation/formats.go.
pub fn has_format(text: &str, format: &str) -> bool {
    match format.replace('-', "").as_str() {
        "byte" => text.is_empty() || is_base64(text),
        "date" => timestamps::is_date(text),
        "datetime" => timestamps::is_date_time(text),
        "duration" => timestamps::is_duration(text) || parse_duration_nanos(text).is_some(),
        "email" => text
            .split_once('@')
            .is_some_and(|(user, domain)| !user.is_empty() && !domain.is_empty()),
        "hostname" => is_hostname(text),
        "k8slongname" => dns1123_subdomain_errors(text).is_empty(),
        "ipv4" => text.contains('.') && parse_ip_sloppy(text).is_some(),
        "ipv6" => text.parse::<core::net::Ipv6Addr>().is_ok(),
        "cidr" => text.split_once('/').is_some_and(|(ip, bits)| {
            let max = parse_ip_sloppy(ip).map(|ip| if ip.is_ipv4() { 32 } else { 128 });
            max.is_some_and(|max| bits.parse().is_ok_and(|bits: u8| bits <= max))
        }),
        "k8sshortname" => dns1123_label_errors(text).is_empty(),
        "uri" => Url::parse(text).is_ok(),
        "uuid" | "uuid3" | "uuid4" | "uuid5" => is_uuid(text),
        _ => true,
    }
}

/// Converts a string to the CEL value for its format: a timestamp, a duration or bytes.
///
/// Source: kubernetes/apiserver:pkg/cel/common/valuesunstructured.go `UnstructuredToVal`.
pub fn parse_formatted_string(text: &str, format: &str) -> Value {
    let read = |function: &str, text: &str| {
        timestamps::call_function(function, &[Value::text(text)])?.ok()
    };
    let found = match format {
        "date-time" => read("timestamp", &text.to_ascii_uppercase()),
        "date" => read("timestamp", &format!("{text}T00:00:00Z")),
        "duration" => read("duration", text)
            .or_else(|| read("duration", &format!("{}ns", parse_duration_nanos(text)?))),
        "byte" if has_format(text, format) => {
            base64::decode(text).map(|bytes| Value::Bytes(bytes.into()))
        }
        _ => None,
    };
    found.unwrap_or_else(|| Value::text(text))
}

/// Duration units: the abbreviations, the prefix of the full name, and the length in nanoseconds.
const UNITS: [(&[&str], &str, i64); 8] = [
    (&["ns"], "nano", 1),
    (&["us", "µs"], "micro", 1_000),
    (&["ms"], "milli", 1_000_000),
    (&["s"], "sec", 1_000_000_000),
    (&["m"], "min", 60_000_000_000),
    (&["h", "hr"], "hour", 3_600_000_000_000),
    (&["d"], "day", 86_400_000_000_000),
    (&["w", "wk"], "week", 604_800_000_000_000),
];

/// Sums all integers that have a unit, such as `1d` or `5 minutes`. Other text is ignored.
///
/// Source: kubernetes/kube-openapi:pkg/validation/strfmt/duration.go `ParseDuration`.
fn parse_duration_nanos(text: &str) -> Option<i64> {
    let (mut rest, mut sum) = (text, None::<i64>);
    while let Some(start) = rest.find(|ch: char| ch.is_ascii_digit()) {
        let tail = &rest[start..];
        let end = tail.find(|ch: char| !ch.is_ascii_digit()).unwrap_or(tail.len());
        let after = tail[end..].trim_start_matches([' ', '\t', '\n', '\r', '\u{C}']);
        let is_other = |ch: char| !ch.is_ascii_alphabetic() && ch != 'µ';
        let unit = after.find(is_other).unwrap_or(after.len());
        rest = &after[unit..];
        if unit == 0 {
            continue;
        }
        let (count, unit) = (tail[..end].parse::<i64>().ok()?, after[..unit].to_lowercase());
        let is_unit = |(short, long, _): &&(&[&str], &str, i64)| {
            short.contains(&unit.as_str()) || unit.starts_with(long)
        };
        if let Some((.., length)) = UNITS.iter().find(is_unit) {
            sum = Some(sum.unwrap_or(0).wrapping_add(count.wrapping_mul(*length)));
        }
    }
    sum
}

/// Parses an IP address, allowing leading zeros as in `10.0.01.1`.
///
/// Source: kubernetes/utils:net/parse.go `ParseIPSloppy`.
fn parse_ip_sloppy(text: &str) -> Option<core::net::IpAddr> {
    let trim_zeros = |octet: &str| match octet.trim_start_matches('0') {
        "" if !octet.is_empty() => "0".to_owned(),
        octet => octet.to_owned(),
    };
    if text.contains(':') {
        return text.parse().ok();
    }
    text.split('.').map(trim_zeros).collect::<Vec<_>>().join(".").parse().ok()
}

/// A hostname is a single label, or several labels of which the last has only letters.
///
/// Simplified: all non-ASCII characters count as letters.
/// Source: kubernetes/kube-openapi:pkg/validation/strfmt/default.go `HostnamePattern` `IsHostname`.
fn is_hostname(text: &str) -> bool {
    let is_letter = |ch: char| ch.is_ascii_alphabetic() || !ch.is_ascii();
    let is_host_char = |ch: char| is_letter(ch) || ch.is_ascii_digit() || "$+<=>^`|~".contains(ch);
    let is_label = |label: &str| {
        label.starts_with(is_host_char)
            && label.ends_with(is_host_char)
            && label.chars().all(|ch| ch == '-' || is_host_char(ch))
    };
    let valid = match text.rsplit_once('.') {
        Some((front, last)) => {
            let is_tld = last.chars().count() >= 2 && last.chars().all(is_letter);
            is_tld && front.split('.').all(is_label)
        }
        // If the hostname has only one label, a dash is allowed only as its second character.
        None => {
            let mut chars = text.chars();
            let valid_start = chars.next().is_some_and(is_host_char);
            let rest = chars.as_str();
            valid_start && rest.strip_prefix('-').unwrap_or(rest).chars().all(is_host_char)
        }
    };
    valid && text.len() <= 255 && text.split('.').all(|part| part.len() <= 63)
}

/// Source: kubernetes/apimachinery:pkg/util/validation/validation.go `IsDNS1035Label`.
pub(crate) fn dns1035_label_errors(text: &str) -> Vec<String> {
    let valid_start = text.starts_with(|ch: char| ch.is_ascii_lowercase());
    let mut errors = Vec::new();
    if text.len() > LABEL_LENGTH_MAX {
        errors.push(format!("must be no more than {LABEL_LENGTH_MAX} characters"));
    }
    if !valid_start || dns1123_label_errors(text).len() > errors.len() {
        errors.push(DNS1035_ERROR.to_owned());
    }
    errors
}

/// Source: kubernetes/apimachinery:pkg/api/validate/content/kube.go `IsLabelValue`.
fn label_value_errors(text: &str) -> Vec<String> {
    let mut errors = Vec::new();
    if text.len() > LABEL_LENGTH_MAX {
        errors.push(format!("must be no more than {LABEL_LENGTH_MAX} bytes"));
    }
    if !has_label_syntax(text) {
        errors.push(LABEL_VALUE_ERROR.to_owned());
    }
    errors
}

fn is_base64(text: &str) -> bool {
    !text.is_empty() && base64::decode(text).is_some()
}

/// Source: go-openapi/strfmt:default.go `UUIDPattern`.
fn is_uuid(text: &str) -> bool {
    let digits: Vec<u8> = text.bytes().filter(|byte| *byte != b'-').collect();
    let dashes: Vec<usize> = text.match_indices('-').map(|(index, _)| index).collect();
    let valid_dashes = dashes.iter().all(|index| [8, 13, 18, 23].contains(index));
    digits.len() == 32 && digits.iter().all(u8::is_ascii_hexdigit) && valid_dashes
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn duration_hostname_and_ip_formats_are_lenient() {
        for (format, valid, invalid) in [
            (
                "duration",
                &["1h30m", "1d", "5 minutes", "2 Weeks and 1 day", "1.5h"][..],
                "5 apples",
            ),
            (
                "hostname",
                &["Web.Example.COM", "localhost", "a-b", "my-host.example.com"][..],
                "my-host",
            ),
            ("hostname", &["1a.example.org"][..], "10.0.0.1"),
            ("ipv4", &["10.0.0.1", "192.168.001.010"][..], "10.0.0.256"),
            ("cidr", &["10.00.0.0/8", "fd00::/64"][..], "10.0.0.0/33"),
        ] {
            for text in valid {
                assert!(has_format(text, format), "{format}: {text}");
            }
            assert!(!has_format(invalid, format), "{format}: {invalid}");
        }
        assert_eq!(parse_formatted_string("1 day", "duration").to_string(), "86400s");
        assert_eq!(parse_formatted_string("5m", "duration").to_string(), "300s");
    }
}
