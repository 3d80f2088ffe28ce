//! Validates IP addresses, CIDRs, and the objects that represent them.
//!
//! Source: kubernetes/apimachinery:pkg/util/validation/ip.go,
//! kubernetes/kubernetes:pkg/apis/networking/validation/validation.go.

use core::net::{IpAddr, Ipv4Addr, Ipv6Addr};

use serde_json::Value;

use crate::api::Unstructured;
use crate::api::name_syntax::is_dns1123_subdomain;

use crate::validation::object_meta::{check_dns_subdomain, check_path_segment};
use crate::validation::{FieldError, indexed_items, str_field};

pub(crate) const INVALID_IP: &str = "must be a valid IP address, (e.g. 10.9.8.7 or 2001:db8::ffff)";
const INVALID_CIDR: &str = "must be a valid CIDR value, (e.g. 10.9.8.0/24 or 2001:db8::/64)";
const IMMUTABLE: &str = "field is immutable";

/// Parses an IP address like older Kubernetes versions, allowing leading zeros in IPv4.
fn parse_ip_sloppy(text: &str) -> Option<IpAddr> {
    if text.contains(':') {
        return text.parse::<Ipv6Addr>().ok().map(IpAddr::V6);
    }
    let mut parts = text.split('.');
    let mut octets = [0_u8; 4];
    for octet in &mut octets {
        *octet = parse_digits(parts.next()?)?.try_into().ok()?;
    }
    parts.next().is_none().then(|| Ipv4Addr::from(octets).into())
}

fn parse_digits(digits: &str) -> Option<u32> {
    let is_number = !digits.is_empty() && digits.bytes().all(|byte| byte.is_ascii_digit());
    is_number.then(|| digits.parse().ok()).flatten()
}

/// Parses a CIDR into its address and prefix length, allowing leading zeros.
fn parse_cidr_sloppy(text: &str) -> Option<(IpAddr, u32)> {
    let (address, bits) = text.split_once('/')?;
    let (address, bits) = (parse_ip_sloppy(address)?, parse_digits(bits)?);
    let width = if address.is_ipv4() { 32 } else { 128 };
    (bits <= width).then_some((address, bits))
}

fn network_address(address: IpAddr, bits: u32) -> IpAddr {
    match address {
        IpAddr::V4(v4) => {
            let mask = u32::MAX.checked_shl(32 - bits).unwrap_or(0);
            Ipv4Addr::from_bits(v4.to_bits() & mask).into()
        }
        IpAddr::V6(v6) => {
            let mask = u128::MAX.checked_shl(128 - bits).unwrap_or(0);
            Ipv6Addr::from_bits(v6.to_bits() & mask).into()
        }
    }
}

pub(crate) fn is_ipv4_mapped(address: IpAddr) -> bool {
    matches!(address, IpAddr::V6(v6) if v6.to_ipv4_mapped().is_some())
}

pub(crate) fn ip_error(text: &str) -> Option<&'static str> {
    parse_ip(text).err()
}

/// Errors: the detail of the field error, if the text is not an address in a form that Kubernetes accepts.
///
/// Source: `IsValidIPForLegacyField`.
pub(crate) fn parse_ip(text: &str) -> Result<IpAddr, &'static str> {
    match text.parse() {
        Ok(address) if is_ipv4_mapped(address) => Err("must not be an IPv4-mapped IPv6 address"),
        Ok(address) => Ok(address),
        Err(_) if parse_ip_sloppy(text).is_some() => Err("must not have leading 0s"),
        Err(_) => Err(INVALID_IP),
    }
}

/// Source: `IsValidCIDRForLegacyField`.
pub(crate) fn cidr_error(text: &str) -> Option<&'static str> {
    let Some((address, bits)) = parse_cidr_sloppy(text) else { return Some(INVALID_CIDR) };
    let (ip, length) = text.split_once('/').unwrap_or_default();
    if ip.parse::<IpAddr>().is_err() || length.len() > 1 && length.starts_with('0') {
        Some("must not have leading 0s in IP or prefix length")
    } else if is_ipv4_mapped(address) {
        Some("must not have an IPv4-mapped IPv6 address")
    } else if network_address(address, bits) != address {
        Some("must not have bits set beyond the prefix length")
    } else {
        None
    }
}

/// The name of an `IPAddress` must be an IP address in canonical form.
/// Source: `IsValidIP`.
pub(crate) fn ip_name_errors(text: &str) -> Vec<String> {
    let canonical = parse_ip_sloppy(text).map(|ip| ip.to_string()).filter(|ip| ip != text);
    let not_canonical = || canonical.map(|ip| format!("must be in canonical form ({ip:?})"));
    ip_error(text).map(str::to_owned).or_else(not_canonical).into_iter().collect()
}

/// Validates the `parentRef` of an `IPAddress`.
pub(crate) fn check_parent_ref(address: &Unstructured, errors: &mut Vec<FieldError>) {
    let path = "spec.parentRef";
    let Some(parent) = address.at(&to_json_pointer(path)) else {
        return errors.push(FieldError::required(path, ""));
    };
    let group = str_field(parent, "group");
    if !group.is_empty() && !is_dns1123_subdomain(group) {
        check_dns_subdomain(format!("{path}.group"), group, errors);
    }
    for field in ["resource", "name", "namespace"] {
        let (value, path) = (str_field(parent, field), format!("{path}.{field}"));
        if value.is_empty() && field != "namespace" {
            errors.push(FieldError::required(path, ""));
        } else {
            check_path_segment(&path, value, errors);
        }
    }
}

/// A `ServiceCIDR` has at most one CIDR per IP family.
pub(crate) fn check_service_cidr(object: &Unstructured, errors: &mut Vec<FieldError>) {
    let path = "spec.cidrs";
    let cidrs = spec_cidrs(object);
    if cidrs.is_empty() {
        return errors.push(FieldError::required(path, "at least one CIDR required"));
    }
    if cidrs.len() > 2 {
        return errors.push(FieldError::invalid_json(path, &cidrs, "may only hold up to 2 values"));
    }
    for (index, cidr) in cidrs.iter().enumerate() {
        let canonical = parse_cidr_sloppy(cidr)
            .map(|(address, bits)| format!("{}/{bits}", network_address(address, bits)));
        let not_canonical = || {
            let canonical = canonical.filter(|canonical| canonical != cidr)?;
            Some(format!("must be in canonical form ({canonical:?})"))
        };
        if let Some(detail) = cidr_error(cidr).map(str::to_owned).or_else(not_canonical) {
            errors.push(FieldError::invalid_text(format!("{path}[{index}]"), cidr, &detail));
        }
    }
    let families: Vec<bool> = cidrs
        .iter()
        .filter_map(|cidr| parse_cidr_sloppy(cidr))
        .map(|(ip, _)| ip.is_ipv4())
        .collect();
    if matches!(families[..], [a, b] if a == b) {
        let detail = "may specify no more than one IP for each IP family, i.e 192.168.0.0/24 and 2001:db8::/64";
        errors.push(FieldError::invalid_json(path, &cidrs, detail));
    }
}

/// An update can only add a CIDR of the other IP family. Source: `ValidateServiceCIDRUpdate`.
pub(crate) fn check_service_cidr_update(
    new: &Unstructured,
    old: &Unstructured,
    errors: &mut Vec<FieldError>,
) {
    let (after, before) = (spec_cidrs(new), spec_cidrs(old));
    let grows = (before.len(), after.len()) == (1, 2);
    if before.len() != after.len() && !grows {
        return errors.push(FieldError::invalid_json("spec.cidrs", &after, IMMUTABLE));
    }
    for (index, (cidr, old)) in after.iter().zip(&before).enumerate() {
        if cidr != old {
            errors.push(FieldError::invalid_text(format!("spec.cidrs[{index}]"), cidr, IMMUTABLE));
        }
    }
    if grows {
        check_service_cidr(new, errors);
    }
}

fn spec_cidrs(object: &Unstructured) -> Vec<&str> {
    indexed_items(object.at("/spec/cidrs")).map(|(_, cidr)| cidr.as_str().unwrap_or("")).collect()
}

pub(crate) fn check_immutable_field(
    path: &str,
    new: &Unstructured,
    old: &Unstructured,
    errors: &mut Vec<FieldError>,
) {
    let value =
        |object: &Unstructured| object.at(&to_json_pointer(path)).cloned().unwrap_or(Value::Null);
    if value(new) != value(old) {
        errors.push(FieldError::invalid(path, value(new).to_string(), IMMUTABLE));
    }
}

fn to_json_pointer(path: &str) -> String {
    format!("/{}", path.replace('.', "/"))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn rejects_ambiguous_ip_addresses() {
        assert_eq!((ip_error("10.0.0.1"), ip_error("FD00::1")), (None, None));
        assert_eq!(ip_error("010.0.0.1"), Some("must not have leading 0s"));
        assert_eq!(ip_error("10.0.0.256"), Some(INVALID_IP));
        assert_eq!(ip_error("::ffff:1.2.3.4"), Some("must not be an IPv4-mapped IPv6 address"));
        assert_eq!(ip_name_errors("FD00::1"), ["must be in canonical form (\"fd00::1\")"]);
    }

    #[test]
    fn rejects_cidrs_with_host_bits_or_leading_zeros() {
        for valid in ["0.0.0.0/0", "10.0.0.0/8", "10.1.2.3/32", "fd00::/8", "::/0"] {
            assert_eq!(cidr_error(valid), None, "{valid}");
        }
        assert_eq!(
            cidr_error("10.0.0.1/8"),
            Some("must not have bits set beyond the prefix length")
        );
        let zeros = Some("must not have leading 0s in IP or prefix length");
        assert_eq!((cidr_error("010.0.0.0/8"), cidr_error("10.0.0.0/08")), (zeros, zeros));
        assert_eq!(
            (cidr_error("10.0.0.0"), cidr_error("10.0.0.0/33")),
            (Some(INVALID_CIDR), Some(INVALID_CIDR))
        );
    }
}
