//! Parses IP addresses and CIDRs, with Go's error messages.
//!
//! Source: golang/go:src/net/netip/netip.go; kubernetes/apiserver:pkg/cel/library/{ip,cidr}.go.

use core::net::IpAddr;

use crate::api::validation::networking::ip_addresses::is_ipv4_mapped;

/// Parses an IP address. IPv4-mapped IPv6 addresses are rejected.
pub(super) fn parse_ip(text: &str) -> Result<IpAddr, String> {
    let Ok(address) = text.parse::<IpAddr>() else {
        // An address with a zone is valid in Go, so it gets a different error.
        if text.split_once('%').is_some_and(|(host, zone)| host.contains(':') && !zone.is_empty()) {
            return Err(format!("IP address {text:?} with zone value is not allowed"));
        }
        let reason = describe_ip_parse_error(text);
        return Err(format!(
            "IP Address {text:?} parse error during conversion from string: {reason}"
        ));
    };
    if is_ipv4_mapped(address) {
        return Err(format!("IPv4-mapped IPv6 address {text:?} is not allowed"));
    }
    Ok(address)
}

/// Parses a CIDR into its address and prefix length.
pub(super) fn parse_cidr(text: &str) -> Result<(IpAddr, u32), String> {
    const FAILED: &str = "network address parse error during conversion from string";
    let failed =
        |reason: &str| format!("{FAILED}: {FAILED}: netip.ParsePrefix({text:?}): {reason}");
    let Some((address, bits)) = text.rsplit_once('/') else { return Err(failed("no '/'")) };
    let Ok(address) = address.parse::<IpAddr>() else {
        if address.contains('%') {
            return Err(failed("IPv6 zones cannot be present in a prefix"));
        }
        return Err(failed(&describe_ip_parse_error(address)));
    };
    let is_number = bits.bytes().all(|byte| byte.is_ascii_digit());
    let bits = match bits.parse::<u32>() {
        Ok(length) if is_number && (bits == "0" || !bits.starts_with('0')) => length,
        _ => return Err(failed(&format!("bad bits after slash: {bits:?}"))),
    };
    if bits > if address.is_ipv4() { 32 } else { 128 } {
        return Err(failed("prefix length out of range"));
    }
    if is_ipv4_mapped(address) {
        return Err(format!("{FAILED}: IPv4-mapped IPv6 address {text:?} is not allowed"));
    }
    Ok((address, bits))
}

fn describe_ip_parse_error(text: &str) -> String {
    let (reason, rest) = match text.find(['.', ':', '%']).map(|index| text.as_bytes()[index]) {
        Some(b'.') => diagnose_invalid_ipv4(text),
        Some(b':') => diagnose_invalid_ipv6(text),
        Some(_) => ("missing IPv6 address", ""),
        None => ("unable to parse IP", ""),
    };
    let at = if rest.is_empty() { String::new() } else { format!(" (at {rest:?})") };
    format!("ParseAddr({text:?}): {reason}{at}")
}

/// Returns why an IPv4 address is invalid, and the remaining text at the error.
fn diagnose_invalid_ipv4(text: &str) -> (&'static str, &str) {
    let (mut value, mut digits, mut fields) = (0, 0, 0);
    for (index, ch) in text.char_indices() {
        let rest = &text[index..];
        if let Some(digit) = ch.to_digit(10) {
            if digits == 1 && value == 0 {
                return ("IPv4 field has octet with leading zero", "");
            }
            (value, digits) = (value * 10 + digit, digits + 1);
            if value > 255 {
                return ("IPv4 field has value >255", "");
            }
        } else if ch != '.' {
            return ("unexpected character", rest);
        } else if digits == 0 || rest.len() == 1 {
            return ("IPv4 field must have at least one digit", rest);
        } else if fields == 3 {
            return ("IPv4 address too long", "");
        } else {
            (value, digits, fields) = (0, 0, fields + 1);
        }
    }
    ("IPv4 address too short", "")
}

/// Returns why an IPv6 address is invalid, and the remaining text at the error.
fn diagnose_invalid_ipv6(text: &str) -> (&'static str, &str) {
    let (mut rest, mut has_ellipsis) = match text.strip_prefix("::") {
        Some(rest) => (rest, true),
        None => (text, false),
    };
    for _ in 0..8 {
        let end = rest.find(|ch: char| !ch.is_ascii_hexdigit()).unwrap_or(rest.len());
        match end {
            0 => {
                return ("each colon-separated field must have at least one digit", rest);
            }
            1..=4 => {}
            _ => return ("each group must have 4 or less digits", rest),
        }
        let tail = &rest[end..];
        if tail.starts_with('.') {
            return diagnose_invalid_ipv4(rest);
        }
        if tail.is_empty() {
            return ("address string too short", "");
        }
        let Some(next) = tail.strip_prefix(':') else {
            return ("unexpected character, want colon", tail);
        };
        if next.is_empty() {
            return ("colon must be followed by more characters", tail);
        }
        rest = match next.strip_prefix(':') {
            Some(_) if has_ellipsis => return ("multiple :: in address", next),
            Some(after) => {
                has_ellipsis = true;
                after
            }
            None => next,
        };
    }
    ("trailing garbage after address", rest)
}
