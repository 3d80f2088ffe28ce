//! CEL's library of named string formats: `format.dns1123Label().validate(object.metadata.name)`.
//!
//! Source: kubernetes/apiserver:pkg/cel/library/format.go.

use std::sync::Arc;

use crate::api::base64;
use crate::api::name_syntax::{
    LABEL_LENGTH_MAX, dns1123_label_faults, dns1123_subdomain_faults, has_letters_of_labels,
    label_key_faults, without_last_dash,
};
use crate::api::validation::object_meta::{DNS1035, LABEL_VALUE};

use super::evaluate::{Outcome, no_overload};
use super::network_functions::Url;
use super::opaque_values::Special;
use super::timestamps;
use super::value::Value;

/// The formats that have a name.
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

/// The function that gives a format: `format.uuid`.
pub(super) fn named(function: &str) -> Option<&'static str> {
    let name = function.strip_prefix("format.")?;
    FORMATS.into_iter().find(|own| *own == name)
}

/// Calls a function about formats; none when there is none for these values.
pub(super) fn call(name: &str, args: &[Value]) -> Option<Outcome> {
    let format = |name: &'static str| Value::from(Special::Format(name));
    match (name, args) {
        ("format.named", [Value::Text(name)]) => {
            let found = FORMATS.into_iter().find(|own| *own == &**name);
            Some(Ok(Value::Optional(found.map(|own| Arc::new(format(own))))))
        }
        ("validate", [Value::Special(own), Value::Text(text)]) => {
            let Special::Format(format) = **own else { return Some(no_overload()) };
            let faults: Vec<Value> =
                faults(format, text).iter().map(|why| Value::text(why)).collect();
            let list = (!faults.is_empty()).then(|| Arc::new(Value::list(faults)));
            Some(Ok(Value::Optional(list)))
        }
        (_, []) => named(name).map(|own| Ok(format(own))),
        _ => None,
    }
}

/// What is wrong with a text, each fault in a sentence of its own.
fn faults(format: &str, text: &str) -> Vec<String> {
    let unless = |fits: bool, why: &str| if fits { Vec::new() } else { vec![why.to_owned()] };
    match format {
        "byte" => unless(is_base64(text), "invalid base64"),
        "date" => unless(timestamps::is_date(text), "invalid date"),
        "datetime" => unless(timestamps::is_date_time(text), "invalid datetime"),
        "dns1035Label" => dns1035_label_faults(text),
        "dns1035LabelPrefix" => dns1035_label_faults(&without_last_dash(text)),
        "dns1123Label" => dns1123_label_faults(text),
        "dns1123LabelPrefix" => dns1123_label_faults(&without_last_dash(text)),
        "dns1123Subdomain" => dns1123_subdomain_faults(text),
        "dns1123SubdomainPrefix" => dns1123_subdomain_faults(&without_last_dash(text)),
        "labelValue" => label_value_faults(text),
        "qualifiedName" => label_key_faults(text),
        "uri" => Url::read(text).err().into_iter().collect(),
        _ => unless(is_uuid(text), "does not match the UUID format"),
    }
}

/// Whether a text has the format that a schema of a custom resource asks for. Any text has a format that
/// nobody knows.
///
/// Simplified: numbers of books, credit cards, colours and the like are not looked at, and of an e-mail
/// address only that there is something on both sides of its `@`.
/// Source: kubernetes/kube-openapi:pkg/validation/strfmt; kubernetes/apiextensions-apiserver:
/// pkg/apiserver/validation/formats.go.
#[must_use]
pub fn has_format(text: &str, format: &str) -> bool {
    match format.replace('-', "").as_str() {
        "byte" => text.is_empty() || is_base64(text),
        "date" => timestamps::is_date(text),
        "datetime" => timestamps::is_date_time(text),
        "duration" => timestamps::is_duration(text) || lasting(text).is_some(),
        "email" => text.split_once('@').is_some_and(|(who, at)| !who.is_empty() && !at.is_empty()),
        "hostname" => is_hostname(text),
        "k8slongname" => dns1123_subdomain_faults(text).is_empty(),
        "ipv4" => text.contains('.') && address(text).is_some(),
        "ipv6" => text.parse::<core::net::Ipv6Addr>().is_ok(),
        "cidr" => text.split_once('/').is_some_and(|(own, bits)| {
            let most = address(own).map(|own| if own.is_ipv4() { 32 } else { 128 });
            most.is_some_and(|most| bits.parse().is_ok_and(|bits: u8| bits <= most))
        }),
        "k8sshortname" => dns1123_label_faults(text).is_empty(),
        "uri" => Url::read(text).is_ok(),
        "uuid" | "uuid3" | "uuid4" | "uuid5" => is_uuid(text),
        _ => true,
    }
}

/// What an expression sees of a text with a format: a moment, a time, bytes.
///
/// Source: kubernetes/apiserver:pkg/cel/common/valuesunstructured.go `UnstructuredToVal`.
#[must_use]
pub fn with_format(text: &str, format: &str) -> Value {
    let read = |function: &str, text: &str| timestamps::call(function, &[Value::text(text)])?.ok();
    let found = match format {
        "date-time" => read("timestamp", &text.to_ascii_uppercase()),
        "date" => read("timestamp", &format!("{text}T00:00:00Z")),
        "duration" => {
            read("duration", text).or_else(|| read("duration", &format!("{}ns", lasting(text)?)))
        }
        "byte" if has_format(text, format) => {
            base64::decode(text).map(|own| Value::Bytes(own.into()))
        }
        _ => None,
    };
    found.unwrap_or_else(|| Value::text(text))
}

/// Units that are spelled out: their short names, how a long one begins, and how long they are \[ns\].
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

/// The sum of all whole numbers with a unit in a text \[ns\]: `1d`, `5 minutes`. What else stands there does
/// not count.
///
/// Source: kubernetes/kube-openapi:pkg/validation/strfmt/duration.go `ParseDuration`.
fn lasting(text: &str) -> Option<i64> {
    let (mut rest, mut sum) = (text, None::<i64>);
    while let Some(start) = rest.find(|own: char| own.is_ascii_digit()) {
        let own = &rest[start..];
        let end = own.find(|own: char| !own.is_ascii_digit()).unwrap_or(own.len());
        let after = own[end..].trim_start_matches([' ', '\t', '\n', '\r', '\u{C}']);
        let is_other = |own: char| !own.is_ascii_alphabetic() && own != 'µ';
        let unit = after.find(is_other).unwrap_or(after.len());
        rest = &after[unit..];
        if unit == 0 {
            continue;
        }
        let (count, unit) = (own[..end].parse::<i64>().ok()?, after[..unit].to_lowercase());
        let is_it = |(short, long, _): &&(&[&str], &str, i64)| {
            short.contains(&unit.as_str()) || unit.starts_with(long)
        };
        if let Some((.., length)) = UNITS.iter().find(is_it) {
            sum = Some(sum.unwrap_or(0).wrapping_add(count.wrapping_mul(*length)));
        }
    }
    sum
}

/// An address whose numbers may begin with a zero: `10.0.01.1`.
///
/// Source: kubernetes/utils:net/parse.go `ParseIPSloppy`.
fn address(text: &str) -> Option<core::net::IpAddr> {
    let plain = |own: &str| match own.trim_start_matches('0') {
        "" if !own.is_empty() => "0".to_owned(),
        own => own.to_owned(),
    };
    if text.contains(':') {
        return text.parse().ok();
    }
    text.split('.').map(plain).collect::<Vec<_>>().join(".").parse().ok()
}

/// Whether a text names a host: one word, or several whose last one has only letters.
///
/// Simplified: whatever is not ASCII counts as a letter.
/// Source: kubernetes/kube-openapi:pkg/validation/strfmt/default.go `HostnamePattern` `IsHostname`.
fn is_hostname(text: &str) -> bool {
    let is_letter = |own: char| own.is_ascii_alphabetic() || !own.is_ascii();
    let is_sign = |own: char| is_letter(own) || own.is_ascii_digit() || "$+<=>^`|~".contains(own);
    let is_part = |own: &str| {
        own.starts_with(is_sign)
            && own.ends_with(is_sign)
            && own.chars().all(|own| own == '-' || is_sign(own))
    };
    let fits = match text.rsplit_once('.') {
        Some((front, last)) => {
            let is_top = last.chars().count() >= 2 && last.chars().all(is_letter);
            is_top && front.split('.').all(is_part)
        }
        // Here a dash can only be the second letter.
        None => {
            let mut letters = text.chars();
            let is_good = letters.next().is_some_and(is_sign);
            let rest = letters.as_str();
            is_good && rest.strip_prefix('-').unwrap_or(rest).chars().all(is_sign)
        }
    };
    fits && text.len() <= 255 && text.split('.').all(|part| part.len() <= 63)
}

/// Source: kubernetes/apimachinery:pkg/util/validation/validation.go `IsDNS1035Label`.
pub(crate) fn dns1035_label_faults(text: &str) -> Vec<String> {
    let begins_well = text.starts_with(|own: char| own.is_ascii_lowercase());
    let mut faults = Vec::new();
    if text.len() > LABEL_LENGTH_MAX {
        faults.push(format!("must be no more than {LABEL_LENGTH_MAX} characters"));
    }
    if !begins_well || dns1123_label_faults(text).len() > faults.len() {
        faults.push(DNS1035.to_owned());
    }
    faults
}

/// Source: kubernetes/apimachinery:pkg/api/validate/content/kube.go `IsLabelValue`.
fn label_value_faults(text: &str) -> Vec<String> {
    let mut faults = Vec::new();
    if text.len() > LABEL_LENGTH_MAX {
        faults.push(format!("must be no more than {LABEL_LENGTH_MAX} bytes"));
    }
    if !has_letters_of_labels(text) {
        faults.push(LABEL_VALUE.to_owned());
    }
    faults
}

fn is_base64(text: &str) -> bool {
    !text.is_empty() && base64::decode(text).is_some()
}

/// Source: go-openapi/strfmt:default.go `UUIDPattern`.
fn is_uuid(text: &str) -> bool {
    let digits: Vec<u8> = text.bytes().filter(|own| *own != b'-').collect();
    let dashes: Vec<usize> = text.match_indices('-').map(|(place, _)| place).collect();
    let is_spaced = dashes.iter().all(|place| [8, 13, 18, 23].contains(place));
    digits.len() == 32 && digits.iter().all(u8::is_ascii_hexdigit) && is_spaced
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn schemas_are_generous_with_some_formats() {
        for (format, good, bad) in [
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
            for own in good {
                assert!(has_format(own, format), "{format}: {own}");
            }
            assert!(!has_format(bad, format), "{format}: {bad}");
        }
        assert_eq!(with_format("1 day", "duration").to_string(), "86400s");
        assert_eq!(with_format("5m", "duration").to_string(), "300s");
    }
}
