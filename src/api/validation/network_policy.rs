//! Validates NetworkPolicies.
//!
//! Source: kubernetes/kubernetes:pkg/apis/networking/validation/validation.go.

use serde_json::Value;

use crate::api::Stored;
use crate::api::name_syntax::{is_port_number, port_name_faults};
use crate::api::network_policy::range;

use super::ip_addresses::range_fault;
use super::pod::PORT_RANGE;
use super::{FieldError, items, text};

const SUBSET: &str = "must be a strict subset of `cidr`";

/// Whether the range `inner` lies in `outer` and is smaller.
fn is_within(inner: (u128, u32, u32), outer: (u128, u32, u32)) -> bool {
    let start = |(number, _, all): (u128, u32, u32)| number.checked_shr(all - outer.1).unwrap_or(0);
    inner.2 == outer.2 && inner.1 > outer.1 && start(inner) == start(outer)
}

/// Checks whom a NetworkPolicy names.
pub(super) fn check_policy(policy: &Stored, errors: &mut Vec<FieldError>) {
    let types = policy.at("/spec/policyTypes");
    if items(types).count() > 2 {
        let shown = types.map(Value::to_string).unwrap_or_default();
        let why = "may not specify more than two policyTypes";
        errors.push(FieldError::invalid("spec.policyTypes", shown, why));
    }
    for (place, kind) in items(types).filter(|_| items(types).count() < 3) {
        let (kind, known) = (kind.as_str().unwrap_or(""), ["Egress", "Ingress"]);
        if !known.contains(&kind) {
            let path = format!("spec.policyTypes[{place}]");
            errors.push(FieldError::not_supported(path, kind, &known));
        }
    }
    for (way, peers) in [("ingress", "from"), ("egress", "to")] {
        for (number, rule) in items(policy.at(&format!("/spec/{way}"))) {
            for (place, port) in items(rule.get("ports")) {
                check_policy_port(port, &format!("spec.{way}[{number}].ports[{place}]"), errors);
            }
            for (place, peer) in items(rule.get(peers)) {
                check_peer(peer, &format!("spec.{way}[{number}].{peers}[{place}]"), errors);
            }
        }
    }
}

/// Source: `ValidateNetworkPolicyPort`.
fn check_policy_port(port: &Value, path: &str, errors: &mut Vec<FieldError>) {
    let (protocol, known) = (text(port, "protocol"), ["SCTP", "TCP", "UDP"]);
    if !protocol.is_empty() && !known.contains(&protocol) {
        errors.push(FieldError::not_supported(format!("{path}.protocol"), protocol, &known));
    }
    let last = port.get("endPort").and_then(Value::as_i64);
    let mut wrong = |field: &str, value: String, why: &str| {
        errors.push(FieldError::invalid(format!("{path}.{field}"), value, why));
    };
    let first = match port.get("port") {
        Some(Value::String(name)) => {
            for why in port_name_faults(name) {
                wrong("port", format!("{name:?}"), &why);
            }
            None
        }
        other => other.and_then(Value::as_i64),
    };
    if let Some(first) = first.filter(|own| !is_port_number(*own)) {
        wrong("port", first.to_string(), PORT_RANGE);
    }
    match (first, last) {
        (_, None) => {}
        (Some(first), Some(last)) => {
            if last < first {
                wrong("endPort", last.to_string(), "must be greater than or equal to `port`");
            }
            if !is_port_number(last) {
                wrong("endPort", last.to_string(), PORT_RANGE);
            }
        }
        (None, Some(last)) if port.get("port").is_some() => {
            let why = "may not be specified when `port` is non-numeric";
            wrong("endPort", last.to_string(), why);
        }
        (None, Some(last)) => {
            let why = "may not be specified when `port` is not specified";
            wrong("endPort", last.to_string(), why);
        }
    }
}

fn check_peer(peer: &Value, path: &str, errors: &mut Vec<FieldError>) {
    let chooses = ["podSelector", "namespaceSelector"].iter().any(|own| peer.get(own).is_some());
    let Some(block) = peer.get("ipBlock") else {
        if !chooses {
            errors.push(FieldError::required(path, "must specify a peer"));
        }
        return;
    };
    if chooses {
        let why = "may not specify both ipBlock and another peer";
        errors.push(FieldError::forbidden(path, why));
    }
    let cidr = text(block, "cidr");
    if cidr.is_empty() {
        return errors.push(FieldError::required(format!("{path}.ipBlock.cidr"), ""));
    }
    check_range(cidr, &format!("{path}.ipBlock.cidr"), errors);
    let Some(whole) = range(cidr) else { return };
    for (place, part) in items(block.get("except")) {
        let (part, path) = (part.as_str().unwrap_or(""), format!("{path}.ipBlock.except[{place}]"));
        check_range(part, &path, errors);
        if range(part).is_some_and(|own| !is_within(own, whole)) {
            errors.push(FieldError::invalid_text(path, part, SUBSET));
        }
    }
}

/// Checks a range of addresses.
pub(crate) fn check_range(text: &str, path: &str, errors: &mut Vec<FieldError>) {
    errors.extend(range_fault(text).map(|why| FieldError::invalid_text(path, text, why)));
}

/// Checks a changed NetworkPolicy: ranges that were wrong before may stay.
///
/// Source: as above, `ValidateNetworkPolicyUpdate`.
pub(super) fn forgive_policy(known: &[FieldError], found: &mut Vec<FieldError>) {
    let is_known = |error: &FieldError| {
        known.iter().any(|own| own.value == error.value && own.detail == error.detail)
    };
    found.retain(|error| {
        !error.path.contains(".ipBlock.") || error.detail == SUBSET || !is_known(error)
    });
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_range_lies_in_a_larger_one() {
        let within = |inner: &str, outer: &str| {
            is_within(range(inner).expect("a range"), range(outer).expect("a range"))
        };
        assert!(within("10.0.0.0/25", "10.0.0.0/24"));
        assert!(within("192.168.1.0/24", "0.0.0.0/0"));
        assert!(!within("10.1.0.0/24", "10.0.0.0/24"));
        assert!(!within("10.0.0.0/24", "10.0.0.0/24"));
        assert!(!within("fd00::/8", "0.0.0.0/0"));
        assert_eq!((range("10.0.0.1"), range("10.0.0.0/33")), (None, None));
    }
}
