//! Validates Endpoints.
//!
//! Source: kubernetes/kubernetes:pkg/apis/core/validation/validation.go `validateEndpointSubsets`
//! `ValidateNonSpecialIP`.

use core::net::IpAddr;

use crate::api::Stored;
use crate::api::name_syntax::is_port_number;

use super::ip_addresses::ip_fault;
use super::pod::PORT_RANGE;
use super::{FieldError, items, text};

/// Checks Endpoints that somebody wrote by hand.
pub(super) fn check_endpoints(endpoints: &Stored, errors: &mut Vec<FieldError>) {
    for (place, subset) in items(endpoints.at("/subsets")) {
        let path = format!("subsets[{place}]");
        let lists = ["addresses", "notReadyAddresses"];
        if lists.iter().all(|list| items(subset.get(list)).next().is_none()) {
            let why = "must specify `addresses` or `notReadyAddresses`";
            errors.push(FieldError::required(path.clone(), why));
        }
        for list in lists {
            for (number, address) in items(subset.get(list)) {
                let at = || format!("{path}.{list}[{number}].ip");
                check_address(text(address, "ip"), &at, errors);
            }
        }
        let count = items(subset.get("ports")).count();
        for (number, port) in items(subset.get("ports")) {
            let at = |field: &str| format!("{path}.ports[{number}].{field}");
            if count > 1 && text(port, "name").is_empty() {
                errors.push(FieldError::required(at("name"), ""));
            }
            let own = port.get("port").and_then(serde_json::Value::as_i64).unwrap_or(0);
            if !is_port_number(own) {
                errors.push(FieldError::invalid(at("port"), own.to_string(), PORT_RANGE));
            }
        }
    }
}

/// Checks that something can be reached at an address from everywhere in the cluster.
pub(super) fn check_address(text: &str, at: &dyn Fn() -> String, errors: &mut Vec<FieldError>) {
    if let Some(why) = ip_fault(text) {
        return errors.push(FieldError::invalid_text(at(), text, why));
    }
    let Ok(address) = text.parse::<IpAddr>() else { return };
    let (is_near, is_for_neighbours) = match address {
        IpAddr::V4(own) => (own.is_link_local(), own.octets()[..3] == [224, 0, 0]),
        IpAddr::V6(own) => (own.is_unicast_link_local(), own.segments()[0] & 0xff0f == 0xff02),
    };
    let why = if address.is_unspecified() {
        &format!("may not be unspecified ({text})")
    } else if address.is_loopback() {
        "may not be in the loopback range (127.0.0.0/8, ::1/128)"
    } else if is_near {
        "may not be in the link-local range (169.254.0.0/16, fe80::/10)"
    } else if is_for_neighbours {
        "may not be in the link-local multicast range (224.0.0.0/24, ff02::/10)"
    } else {
        return;
    };
    errors.push(FieldError::invalid_text(at(), text, why));
}

#[cfg(test)]
mod tests {
    use super::super::ip_addresses::IP;
    use super::*;

    #[test]
    fn an_address_is_one_that_others_reach() {
        let said = |text: &str| {
            let mut errors = Vec::new();
            check_address(text, &|| "ip".to_owned(), &mut errors);
            errors.first().map(|error| error.detail.clone()).unwrap_or_default()
        };
        assert_eq!((said("10.0.0.1"), said("2001:db8::1")), (String::new(), String::new()));
        assert_eq!(said("db.example.com"), IP);
        for (address, why) in [
            ("0.0.0.0", "unspecified (0.0.0.0)"),
            ("127.0.0.1", "loopback"),
            ("169.254.1.1", "link-local range"),
            ("fe80::1", "link-local range"),
            ("224.0.0.5", "multicast"),
        ] {
            assert!(said(address).contains(why), "{address}: {}", said(address));
        }
    }
}
