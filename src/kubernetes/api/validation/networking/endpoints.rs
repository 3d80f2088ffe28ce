//! Validates Endpoints.
//!
//! Source: kubernetes/kubernetes:pkg/apis/core/validation/validation.go `validateEndpointSubsets`
//! `ValidateNonSpecialIP`.

use core::net::IpAddr;

use crate::api::Unstructured;
use crate::api::name_syntax::is_port_number;

use super::ip_addresses::parse_ip;
use crate::validation::pods::pod::PORT_RANGE;
use crate::validation::{FieldError, indexed_items, str_field};

/// Validates manually created Endpoints.
pub(crate) fn check_endpoints(endpoints: &Unstructured, errors: &mut Vec<FieldError>) {
    for (index, subset) in indexed_items(endpoints.at("/subsets")) {
        let path = format!("subsets[{index}]");
        let lists = ["addresses", "notReadyAddresses"];
        if lists.iter().all(|list| indexed_items(subset.get(list)).next().is_none()) {
            let detail = "must specify `addresses` or `notReadyAddresses`";
            errors.push(FieldError::required(path.clone(), detail));
        }
        for list in lists {
            for (position, address) in indexed_items(subset.get(list)) {
                let at = || format!("{path}.{list}[{position}].ip");
                check_address(str_field(address, "ip"), &at, errors);
            }
        }
        let count = indexed_items(subset.get("ports")).count();
        for (position, port) in indexed_items(subset.get("ports")) {
            let at = |field: &str| format!("{path}.ports[{position}].{field}");
            if count > 1 && str_field(port, "name").is_empty() {
                errors.push(FieldError::required(at("name"), ""));
            }
            let value = port.get("port").and_then(serde_json::Value::as_i64).unwrap_or(0);
            if !is_port_number(value) {
                errors.push(FieldError::invalid(at("port"), value.to_string(), PORT_RANGE));
            }
        }
    }
}

/// Rejects unspecified, loopback and link-local addresses.
pub(crate) fn check_address(text: &str, at: &dyn Fn() -> String, errors: &mut Vec<FieldError>) {
    let address = match parse_ip(text) {
        Ok(address) => address,
        Err(detail) => return errors.push(FieldError::invalid_text(at(), text, detail)),
    };
    let (link_local, local_multicast) = match address {
        IpAddr::V4(v4) => (v4.is_link_local(), v4.octets()[..3] == [224, 0, 0]),
        IpAddr::V6(v6) => (v6.is_unicast_link_local(), v6.segments()[0] & 0xff0f == 0xff02),
    };
    let detail = if address.is_unspecified() {
        &format!("may not be unspecified ({text})")
    } else if address.is_loopback() {
        "may not be in the loopback range (127.0.0.0/8, ::1/128)"
    } else if link_local {
        "may not be in the link-local range (169.254.0.0/16, fe80::/10)"
    } else if local_multicast {
        "may not be in the link-local multicast range (224.0.0.0/24, ff02::/10)"
    } else {
        return;
    };
    errors.push(FieldError::invalid_text(at(), text, detail));
}

#[cfg(test)]
mod tests {
    use super::super::ip_addresses::INVALID_IP;
    use super::*;

    #[test]
    fn rejects_special_ip_addresses() {
        let first_error = |text: &str| {
            let mut errors = Vec::new();
            check_address(text, &|| "ip".to_owned(), &mut errors);
            errors.first().map(|error| error.detail.clone()).unwrap_or_default()
        };
        assert_eq!(
            (first_error("10.0.0.1"), first_error("2001:db8::1")),
            (String::new(), String::new())
        );
        assert_eq!(first_error("db.example.com"), INVALID_IP);
        for (address, detail) in [
            ("0.0.0.0", "unspecified (0.0.0.0)"),
            ("127.0.0.1", "loopback"),
            ("169.254.1.1", "link-local range"),
            ("fe80::1", "link-local range"),
            ("224.0.0.5", "multicast"),
        ] {
            assert!(first_error(address).contains(detail), "{address}: {}", first_error(address));
        }
    }
}
