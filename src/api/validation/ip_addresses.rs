//! Validates IP addresses, CIDRs, and the objects that represent them.
//!
//! Source: kubernetes/apimachinery:pkg/util/validation/ip.go,
//! kubernetes/kubernetes:pkg/apis/networking/validation/validation.go.

use core::net::{IpAddr, Ipv4Addr, Ipv6Addr};

use serde_json::Value;

use crate::api::Stored;
use crate::api::name_syntax::is_dns1123_subdomain;

use super::object_meta::{no_path_segment, no_subdomain};
use super::{FieldError, items, text};

pub(super) const IP: &str = "must be a valid IP address, (e.g. 10.9.8.7 or 2001:db8::ffff)";
const CIDR: &str = "must be a valid CIDR value, (e.g. 10.9.8.0/24 or 2001:db8::/64)";
const KEPT: &str = "field is immutable";

/// An address as Kubernetes read it once: with zeros before the numbers of IPv4.
fn read(text: &str) -> Option<IpAddr> {
    if text.contains(':') {
        return text.parse::<Ipv6Addr>().ok().map(IpAddr::V6);
    }
    let mut parts = text.split('.');
    let mut octets = [0_u8; 4];
    for octet in &mut octets {
        *octet = number(parts.next()?)?.try_into().ok()?;
    }
    parts.next().is_none().then(|| Ipv4Addr::from(octets).into())
}

fn number(digits: &str) -> Option<u32> {
    let is_number = !digits.is_empty() && digits.bytes().all(|byte| byte.is_ascii_digit());
    is_number.then(|| digits.parse().ok()).flatten()
}

/// The same for a range: its address, and how many bits of it count.
fn read_range(text: &str) -> Option<(IpAddr, u32)> {
    let (address, bits) = text.split_once('/')?;
    let (address, bits) = (read(address)?, number(bits)?);
    let all = if address.is_ipv4() { 32 } else { 128 };
    (bits <= all).then_some((address, bits))
}

/// The first address of a range.
fn first(address: IpAddr, bits: u32) -> IpAddr {
    match address {
        IpAddr::V4(own) => {
            let mask = u32::MAX.checked_shl(32 - bits).unwrap_or(0);
            Ipv4Addr::from_bits(own.to_bits() & mask).into()
        }
        IpAddr::V6(own) => {
            let mask = u128::MAX.checked_shl(128 - bits).unwrap_or(0);
            Ipv6Addr::from_bits(own.to_bits() & mask).into()
        }
    }
}

/// Whether an address of the newer family stands for one of the older.
pub(crate) fn is_mapped(address: IpAddr) -> bool {
    matches!(address, IpAddr::V6(own) if own.to_ipv4_mapped().is_some())
}

/// What is wrong with an address. Source: `IsValidIPForLegacyField`.
pub(super) fn ip_fault(text: &str) -> Option<&'static str> {
    let Some(address) = read(text) else { return Some(IP) };
    if text.parse::<IpAddr>().is_err() {
        return Some("must not have leading 0s");
    }
    is_mapped(address).then_some("must not be an IPv4-mapped IPv6 address")
}

/// What is wrong with a range. Source: `IsValidCIDRForLegacyField`.
pub(super) fn range_fault(text: &str) -> Option<&'static str> {
    let Some((address, bits)) = read_range(text) else { return Some(CIDR) };
    let (written, length) = text.split_once('/').unwrap_or_default();
    if written.parse::<IpAddr>().is_err() || length.len() > 1 && length.starts_with('0') {
        Some("must not have leading 0s in IP or prefix length")
    } else if is_mapped(address) {
        Some("must not have an IPv4-mapped IPv6 address")
    } else if first(address, bits) != address {
        Some("must not have bits set beyond the prefix length")
    } else {
        None
    }
}

/// What is wrong with the name of an `IPAddress`: each address has one spelling.
/// Source: `IsValidIP`.
pub(super) fn name_faults(text: &str) -> Vec<String> {
    let other = read(text).map(|own| own.to_string()).filter(|own| own != text);
    let spelling = || other.map(|own| format!("must be in canonical form ({own:?})"));
    ip_fault(text).map(str::to_owned).or_else(spelling).into_iter().collect()
}

/// Checks that an `IPAddress` says whose it is.
pub(super) fn check_parent(address: &Stored, errors: &mut Vec<FieldError>) {
    let path = "spec.parentRef";
    let Some(parent) = address.at(&pointer(path)) else {
        return errors.push(FieldError::required(path, ""));
    };
    let group = text(parent, "group");
    if !group.is_empty() && !is_dns1123_subdomain(group) {
        no_subdomain(format!("{path}.group"), group, errors);
    }
    for field in ["resource", "name", "namespace"] {
        let (own, path) = (text(parent, field), format!("{path}.{field}"));
        if own.is_empty() && field != "namespace" {
            errors.push(FieldError::required(path, ""));
        } else {
            no_path_segment(&path, own, errors);
        }
    }
}

/// Checks the ranges of a `ServiceCIDR`: one for each family.
pub(super) fn check_ranges(ranges: &Stored, errors: &mut Vec<FieldError>) {
    let path = "spec.cidrs";
    let all = texts(ranges);
    if all.is_empty() {
        return errors.push(FieldError::required(path, "at least one CIDR required"));
    }
    if all.len() > 2 {
        return errors.push(FieldError::invalid_json(path, &all, "may only hold up to 2 values"));
    }
    for (place, own) in all.iter().enumerate() {
        let whole =
            read_range(own).map(|(address, bits)| format!("{}/{bits}", first(address, bits)));
        let spelling = || {
            let whole = whole.filter(|whole| whole != own)?;
            Some(format!("must be in canonical form ({whole:?})"))
        };
        if let Some(why) = range_fault(own).map(str::to_owned).or_else(spelling) {
            errors.push(FieldError::invalid_text(format!("{path}[{place}]"), own, &why));
        }
    }
    let families: Vec<bool> =
        all.iter().filter_map(|own| read_range(own)).map(|(own, _)| own.is_ipv4()).collect();
    if matches!(families[..], [one, other] if one == other) {
        let why = "may specify no more than one IP for each IP family, i.e 192.168.0.0/24 and 2001:db8::/64";
        errors.push(FieldError::invalid_json(path, &all, why));
    }
}

/// A `ServiceCIDR` only gets a range of the other family. Source: `ValidateServiceCIDRUpdate`.
pub(super) fn check_ranges_update(new: &Stored, old: &Stored, errors: &mut Vec<FieldError>) {
    let (after, before) = (texts(new), texts(old));
    let grows = (before.len(), after.len()) == (1, 2);
    if before.len() != after.len() && !grows {
        return errors.push(FieldError::invalid_json("spec.cidrs", &after, KEPT));
    }
    for (place, (own, old)) in after.iter().zip(&before).enumerate() {
        if own != old {
            errors.push(FieldError::invalid_text(format!("spec.cidrs[{place}]"), own, KEPT));
        }
    }
    if grows {
        check_ranges(new, errors);
    }
}

fn texts(ranges: &Stored) -> Vec<&str> {
    items(ranges.at("/spec/cidrs")).map(|(_, own)| own.as_str().unwrap_or("")).collect()
}

/// Checks that a field of a stored object keeps its value.
pub(super) fn keeps(path: &str, new: &Stored, old: &Stored, errors: &mut Vec<FieldError>) {
    let value = |of: &Stored| of.at(&pointer(path)).cloned().unwrap_or(Value::Null);
    if value(new) != value(old) {
        errors.push(FieldError::invalid(path, value(new).to_string(), KEPT));
    }
}

fn pointer(path: &str) -> String {
    format!("/{}", path.replace('.', "/"))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_address_has_one_meaning() {
        assert_eq!((ip_fault("10.0.0.1"), ip_fault("FD00::1")), (None, None));
        assert_eq!(ip_fault("010.0.0.1"), Some("must not have leading 0s"));
        assert_eq!(ip_fault("10.0.0.256"), Some(IP));
        assert_eq!(ip_fault("::ffff:1.2.3.4"), Some("must not be an IPv4-mapped IPv6 address"));
        assert_eq!(name_faults("FD00::1"), ["must be in canonical form (\"fd00::1\")"]);
    }

    #[test]
    fn a_range_begins_where_it_says() {
        for good in ["0.0.0.0/0", "10.0.0.0/8", "10.1.2.3/32", "fd00::/8", "::/0"] {
            assert_eq!(range_fault(good), None, "{good}");
        }
        assert_eq!(
            range_fault("10.0.0.1/8"),
            Some("must not have bits set beyond the prefix length")
        );
        let zeros = Some("must not have leading 0s in IP or prefix length");
        assert_eq!((range_fault("010.0.0.0/8"), range_fault("10.0.0.0/08")), (zeros, zeros));
        assert_eq!((range_fault("10.0.0.0"), range_fault("10.0.0.0/33")), (Some(CIDR), Some(CIDR)));
    }
}
