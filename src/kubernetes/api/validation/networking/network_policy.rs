//! Validates NetworkPolicies.
//!
//! Source: kubernetes/kubernetes:pkg/apis/networking/validation/validation.go.

use serde_json::Value;

use crate::api::Unstructured;
use crate::api::name_syntax::{is_port_number, port_name_errors};
use crate::api::network_policy::parse_cidr;

use super::ip_addresses::cidr_error;
use crate::validation::pods::pod::PORT_RANGE;
use crate::validation::{FieldError, indexed_items, str_field};

const SUBSET_ERROR: &str = "must be a strict subset of `cidr`";

fn is_strict_subnet(inner: (u128, u32, u32), outer: (u128, u32, u32)) -> bool {
    let start =
        |(number, _, width): (u128, u32, u32)| number.checked_shr(width - outer.1).unwrap_or(0);
    inner.2 == outer.2 && inner.1 > outer.1 && start(inner) == start(outer)
}

/// Validates the types, ports and peers of a NetworkPolicy.
pub(crate) fn check_network_policy(policy: &Unstructured, errors: &mut Vec<FieldError>) {
    let types = policy.at("/spec/policyTypes");
    if indexed_items(types).count() > 2 {
        let value = types.map(Value::to_string).unwrap_or_default();
        let detail = "may not specify more than two policyTypes";
        errors.push(FieldError::invalid("spec.policyTypes", value, detail));
    }
    for (index, kind) in indexed_items(types).filter(|_| indexed_items(types).count() < 3) {
        let (kind, allowed) = (kind.as_str().unwrap_or(""), ["Egress", "Ingress"]);
        if !allowed.contains(&kind) {
            let path = format!("spec.policyTypes[{index}]");
            errors.push(FieldError::not_supported(path, kind, &allowed));
        }
    }
    for (direction, peers) in [("ingress", "from"), ("egress", "to")] {
        for (number, rule) in indexed_items(policy.at(&format!("/spec/{direction}"))) {
            for (index, port) in indexed_items(rule.get("ports")) {
                check_policy_port(
                    port,
                    &format!("spec.{direction}[{number}].ports[{index}]"),
                    errors,
                );
            }
            for (index, peer) in indexed_items(rule.get(peers)) {
                check_peer(peer, &format!("spec.{direction}[{number}].{peers}[{index}]"), errors);
            }
        }
    }
}

/// Source: `ValidateNetworkPolicyPort`.
fn check_policy_port(port: &Value, path: &str, errors: &mut Vec<FieldError>) {
    let (protocol, allowed) = (str_field(port, "protocol"), ["SCTP", "TCP", "UDP"]);
    if !protocol.is_empty() && !allowed.contains(&protocol) {
        errors.push(FieldError::not_supported(format!("{path}.protocol"), protocol, &allowed));
    }
    let last = port.get("endPort").and_then(Value::as_i64);
    let mut reject = |field: &str, value: String, detail: &str| {
        errors.push(FieldError::invalid(format!("{path}.{field}"), value, detail));
    };
    let first = match port.get("port") {
        Some(Value::String(name)) => {
            for detail in port_name_errors(name) {
                reject("port", format!("{name:?}"), &detail);
            }
            None
        }
        other => other.and_then(Value::as_i64),
    };
    if let Some(first) = first.filter(|port| !is_port_number(*port)) {
        reject("port", first.to_string(), PORT_RANGE);
    }
    match (first, last) {
        (_, None) => {}
        (Some(first), Some(last)) => {
            if last < first {
                reject("endPort", last.to_string(), "must be greater than or equal to `port`");
            }
            if !is_port_number(last) {
                reject("endPort", last.to_string(), PORT_RANGE);
            }
        }
        (None, Some(last)) if port.get("port").is_some() => {
            let detail = "may not be specified when `port` is non-numeric";
            reject("endPort", last.to_string(), detail);
        }
        (None, Some(last)) => {
            let detail = "may not be specified when `port` is not specified";
            reject("endPort", last.to_string(), detail);
        }
    }
}

fn check_peer(peer: &Value, path: &str, errors: &mut Vec<FieldError>) {
    let has_selector =
        ["podSelector", "namespaceSelector"].iter().any(|field| peer.get(field).is_some());
    let Some(block) = peer.get("ipBlock") else {
        if !has_selector {
            errors.push(FieldError::required(path, "must specify a peer"));
        }
        return;
    };
    if has_selector {
        let detail = "may not specify both ipBlock and another peer";
        errors.push(FieldError::forbidden(path, detail));
    }
    let cidr = str_field(block, "cidr");
    if cidr.is_empty() {
        return errors.push(FieldError::required(format!("{path}.ipBlock.cidr"), ""));
    }
    check_cidr(cidr, &format!("{path}.ipBlock.cidr"), errors);
    let Some(network) = parse_cidr(cidr) else { return };
    for (index, part) in indexed_items(block.get("except")) {
        let (part, path) = (part.as_str().unwrap_or(""), format!("{path}.ipBlock.except[{index}]"));
        check_cidr(part, &path, errors);
        if parse_cidr(part).is_some_and(|subnet| !is_strict_subnet(subnet, network)) {
            errors.push(FieldError::invalid_text(path, part, SUBSET_ERROR));
        }
    }
}

pub(crate) fn check_cidr(text: &str, path: &str, errors: &mut Vec<FieldError>) {
    errors.extend(cidr_error(text).map(|detail| FieldError::invalid_text(path, text, detail)));
}

/// Drops the errors for CIDRs that were already invalid before an update.
///
/// Source: as above, `ValidateNetworkPolicyUpdate`.
pub(crate) fn ratchet_network_policy_errors(
    old_errors: &[FieldError],
    errors: &mut Vec<FieldError>,
) {
    let is_old = |error: &FieldError| {
        old_errors.iter().any(|old| old.value == error.value && old.detail == error.detail)
    };
    errors.retain(|error| {
        !error.path.contains(".ipBlock.") || error.detail == SUBSET_ERROR || !is_old(error)
    });
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn detects_strict_subnets() {
        let within = |inner: &str, outer: &str| {
            is_strict_subnet(
                parse_cidr(inner).expect("a range"),
                parse_cidr(outer).expect("a range"),
            )
        };
        assert!(within("10.0.0.0/25", "10.0.0.0/24"));
        assert!(within("192.168.1.0/24", "0.0.0.0/0"));
        assert!(!within("10.1.0.0/24", "10.0.0.0/24"));
        assert!(!within("10.0.0.0/24", "10.0.0.0/24"));
        assert!(!within("fd00::/8", "0.0.0.0/0"));
        assert_eq!((parse_cidr("10.0.0.1"), parse_cidr("10.0.0.0/33")), (None, None));
    }
}
