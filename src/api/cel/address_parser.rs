//! Parses IP addresses and CIDRs, with Go's error messages.
//!
//! Source: golang/go:src/net/netip/netip.go; kubernetes/apiserver:pkg/cel/library/{ip,cidr}.go.

use core::net::IpAddr;

use crate::api::validation::ip_addresses::is_mapped;

/// Reads an address. Those of the older family inside the newer one are not taken.
///
/// Errors: why it is none.
pub(super) fn ip(text: &str) -> Result<IpAddr, String> {
    let Ok(found) = text.parse::<IpAddr>() else {
        // What has a zone is an address.
        if text.split_once('%').is_some_and(|(own, zone)| own.contains(':') && !zone.is_empty()) {
            return Err(format!("IP address {text:?} with zone value is not allowed"));
        }
        let why = fault(text);
        return Err(format!(
            "IP Address {text:?} parse error during conversion from string: {why}"
        ));
    };
    if is_mapped(found) {
        return Err(format!("IPv4-mapped IPv6 address {text:?} is not allowed"));
    }
    Ok(found)
}

/// Reads an address with how many of its bits count.
///
/// Errors: why it is none.
pub(super) fn cidr(text: &str) -> Result<(IpAddr, u32), String> {
    const FAILED: &str = "network address parse error during conversion from string";
    let failed = |why: &str| format!("{FAILED}: {FAILED}: netip.ParsePrefix({text:?}): {why}");
    let Some((address, bits)) = text.rsplit_once('/') else { return Err(failed("no '/'")) };
    let Ok(address) = address.parse::<IpAddr>() else {
        if address.contains('%') {
            return Err(failed("IPv6 zones cannot be present in a prefix"));
        }
        return Err(failed(&fault(address)));
    };
    let is_number = bits.bytes().all(|own| own.is_ascii_digit());
    let bits = match bits.parse::<u32>() {
        Ok(own) if is_number && (bits == "0" || !bits.starts_with('0')) => own,
        _ => return Err(failed(&format!("bad bits after slash: {bits:?}"))),
    };
    if bits > if address.is_ipv4() { 32 } else { 128 } {
        return Err(failed("prefix length out of range"));
    }
    if is_mapped(address) {
        return Err(format!("{FAILED}: IPv4-mapped IPv6 address {text:?} is not allowed"));
    }
    Ok((address, bits))
}

/// Why a text is no address.
fn fault(text: &str) -> String {
    let (why, rest) = match text.find(['.', ':', '%']).map(|place| text.as_bytes()[place]) {
        Some(b'.') => older_fault(text),
        Some(b':') => newer_fault(text),
        Some(_) => ("missing IPv6 address", ""),
        None => ("unable to parse IP", ""),
    };
    let at = if rest.is_empty() { String::new() } else { format!(" (at {rest:?})") };
    format!("ParseAddr({text:?}): {why}{at}")
}

/// Why `1.2.3.4.5` is no address, and where it goes wrong.
fn older_fault(text: &str) -> (&'static str, &str) {
    let (mut value, mut digits, mut fields) = (0, 0, 0);
    for (place, letter) in text.char_indices() {
        let rest = &text[place..];
        if let Some(digit) = letter.to_digit(10) {
            if digits == 1 && value == 0 {
                return ("IPv4 field has octet with leading zero", "");
            }
            (value, digits) = (value * 10 + digit, digits + 1);
            if value > 255 {
                return ("IPv4 field has value >255", "");
            }
        } else if letter != '.' {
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

/// Why `2001:db8:::68` is no address, and where it goes wrong.
fn newer_fault(text: &str) -> (&'static str, &str) {
    let (mut rest, mut has_gap) = match text.strip_prefix("::") {
        Some(rest) => (rest, true),
        None => (text, false),
    };
    for _ in 0..8 {
        let end = rest.find(|own: char| !own.is_ascii_hexdigit()).unwrap_or(rest.len());
        match end {
            0 => {
                return ("each colon-separated field must have at least one digit", rest);
            }
            1..=4 => {}
            _ => return ("each group must have 4 or less digits", rest),
        }
        let behind = &rest[end..];
        if behind.starts_with('.') {
            return older_fault(rest);
        }
        if behind.is_empty() {
            return ("address string too short", "");
        }
        let Some(next) = behind.strip_prefix(':') else {
            return ("unexpected character, want colon", behind);
        };
        if next.is_empty() {
            return ("colon must be followed by more characters", behind);
        }
        rest = match next.strip_prefix(':') {
            Some(_) if has_gap => return ("multiple :: in address", next),
            Some(after) => {
                has_gap = true;
                after
            }
            None => next,
        };
    }
    ("trailing garbage after address", rest)
}
