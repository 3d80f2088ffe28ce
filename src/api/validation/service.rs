//! Validates Services and EndpointSlices.
//!
//! Source: kubernetes/kubernetes:pkg/apis/core/validation, pkg/apis/discovery/validation.

use crate::api::name_syntax::{is_dns1123_label, is_dns1123_subdomain, is_port_number};
use crate::api::service::{Endpoint, EndpointPort, ServicePort, ServiceType};
use crate::api::{EndpointSlice, Service};

use super::FieldError;
use super::endpoints::check_address;
use super::field_rule_engine::{Row, Rule, hold};
use super::object_meta::{check_key, check_labels, no_label, no_subdomain};
use super::pod::{PORT_RANGE, PROTOCOLS};
use super::probe_targets::check_target;
use super::service_traffic_policy::{check_reach, check_reach_update};

/// Most endpoints in one slice. Source: kubernetes/kubernetes:pkg/apis/discovery/validation.
const ENDPOINTS_MAX: usize = 1_000;

const HINTS: &[Row] = &[
    ("forZones", &[Rule::AtMost(8), Rule::Unique("name")]),
    ("forZones[].name", &[Rule::LabelValue]),
    ("forNodes", &[Rule::AtMost(8), Rule::Unique("name")]),
    ("forNodes[].name", &[Rule::Subdomain]),
];

/// Checks a Service.
pub(crate) fn check(service: &Service, errors: &mut Vec<FieldError>) {
    let spec = &service.spec;
    let is_alias = spec.kind == ServiceType::ExternalName;
    if is_alias && spec.external_name.is_empty() {
        errors.push(FieldError::required("spec.externalName", ""));
    } else if is_alias && !is_dns1123_subdomain(spec.external_name.trim_end_matches('.')) {
        let name = &spec.external_name;
        no_subdomain("spec.externalName", name, errors);
    }
    if spec.is_headless()
        && let ServiceType::NodePort | ServiceType::LoadBalancer = spec.kind
    {
        let why = format!("may not be set to 'None' for {:?} services", spec.kind);
        errors.push(FieldError::invalid_text("spec.clusterIPs[0]", "None", &why));
    }
    let inner = spec.ports.iter().zip(0..).filter(|_| spec.kind == ServiceType::ClusterIP);
    for (_, place) in inner.filter(|(port, _)| port.node_port != 0) {
        let why = "may not be used when `type` is 'ClusterIP'";
        errors.push(FieldError::forbidden(format!("spec.ports[{place}].nodePort"), why));
    }
    if !is_alias && !spec.is_headless() && spec.ports.is_empty() {
        errors.push(FieldError::required("spec.ports", ""));
    }
    for (place, port) in spec.ports.iter().enumerate() {
        check_port(port, place, spec.ports.len(), errors);
        check_twin(&spec.ports, place, errors);
    }
    check_labels(&spec.selector, "spec.selector", errors);
    check_reach(service, errors);
    if !["", "None", "ClientIP"].contains(&spec.session_affinity.as_str()) {
        let known = ["ClientIP", "None"];
        let value = &spec.session_affinity;
        errors.push(FieldError::not_supported("spec.sessionAffinity", value, &known));
    }
}

fn check_port(port: &ServicePort, place: usize, count: usize, errors: &mut Vec<FieldError>) {
    let at = |field: &str| format!("spec.ports[{place}].{field}");
    if port.name.is_empty() {
        if count > 1 {
            errors.push(FieldError::required(at("name"), ""));
        }
    } else if !is_dns1123_label(&port.name) {
        no_label(at("name"), &port.name, errors);
    }
    if !is_port_number(port.port.into()) {
        errors.push(FieldError::invalid(at("port"), port.port.to_string(), PORT_RANGE));
    }
    if !port.protocol.is_empty() && !PROTOCOLS.contains(&port.protocol.as_str()) {
        errors.push(FieldError::not_supported(at("protocol"), &port.protocol, &PROTOCOLS));
    }
    if let Some(target) = &port.target_port {
        check_target(target, &|| at("targetPort"), errors);
    }
}

fn check_twin(ports: &[ServicePort], place: usize, errors: &mut Vec<FieldError>) {
    let (earlier, port) = (&ports[..place], &ports[place]);
    if !port.name.is_empty() && earlier.iter().any(|other| other.name == port.name) {
        errors.push(FieldError::duplicate(format!("spec.ports[{place}].name"), &port.name));
    }
    let speaks = |other: &&ServicePort| other.protocol == port.protocol;
    let mut twins = earlier.iter().filter(speaks).filter(|_| port.node_port != 0);
    if twins.any(|other| other.node_port == port.node_port) {
        let path = format!("spec.ports[{place}].nodePort");
        let value = port.node_port.to_string();
        errors.push(FieldError { value, ..FieldError::duplicate(path, "") });
    }
    if earlier.iter().filter(speaks).any(|other| other.port == port.port) {
        // As the API server prints it: by the names of its own fields.
        let (protocol, number) = (port.protocol.as_str(), port.port);
        let value = format!(
            "{{\"Name\":\"\",\"Protocol\":{protocol:?},\"AppProtocol\":null,\"Port\":{number},\"TargetPort\":0,\"NodePort\":0}}"
        );
        let path = format!("spec.ports[{place}]");
        errors.push(FieldError { value, ..FieldError::duplicate(path, "") });
    }
}

/// Checks that a Service keeps its address.
pub(crate) fn check_update(service: &Service, stored: &Service, errors: &mut Vec<FieldError>) {
    let (new, old) = (&service.spec, &stored.spec);
    let both = new.kind != ServiceType::ExternalName && old.kind != ServiceType::ExternalName;
    if both && !old.cluster_ip.is_empty() && new.cluster_ip != old.cluster_ip {
        let why = "may not change once set";
        errors.push(FieldError::invalid_json("spec.clusterIPs[0]", &[&new.cluster_ip], why));
    }
    check_reach_update(service, stored, errors);
}

/// Checks an EndpointSlice.
pub(crate) fn check_slice(slice: &EndpointSlice, errors: &mut Vec<FieldError>) {
    let known = ["FQDN", "IPv4", "IPv6"];
    if slice.address_type.is_empty() {
        errors.push(FieldError::required("addressType", ""));
    } else if !known.contains(&slice.address_type.as_str()) {
        errors.push(FieldError::not_supported("addressType", &slice.address_type, &known));
    }
    if slice.endpoints.len() > ENDPOINTS_MAX {
        let why = format!("must have at most {ENDPOINTS_MAX} items");
        errors.push(FieldError::invalid("endpoints", slice.endpoints.len().to_string(), &why));
    }
    for (place, endpoint) in slice.endpoints.iter().enumerate() {
        if endpoint.addresses.is_empty() {
            let path = format!("endpoints[{place}].addresses");
            errors.push(FieldError::required(path, "must contain at least 1 address"));
        }
        if slice.address_type != "FQDN" {
            for (number, address) in endpoint.addresses.iter().enumerate() {
                let at = || format!("endpoints[{place}].addresses[{number}]");
                check_address(address, &at, errors);
                if address.contains(':') != (slice.address_type == "IPv6")
                    && known.contains(&slice.address_type.as_str())
                {
                    let why = format!("must be an {} address", slice.address_type);
                    errors.push(FieldError::invalid_text(at(), address, &why));
                }
            }
        }
        check_whereabouts(endpoint, place, errors);
    }
    check_slice_ports(&slice.ports, errors);
}

/// What an endpoint is called, where it is, and whom it is for.
fn check_whereabouts(endpoint: &Endpoint, place: usize, errors: &mut Vec<FieldError>) {
    let at = |field: &str| format!("endpoints[{place}].{field}");
    let Endpoint { hostname, node_name, hints, .. } = endpoint;
    if !hostname.is_empty() && !is_dns1123_label(hostname) {
        no_label(at("hostname"), hostname, errors);
    }
    if !node_name.is_empty() && !is_dns1123_subdomain(node_name) {
        no_subdomain(at("nodeName"), node_name, errors);
    }
    if !hints.is_empty() {
        hold(&serde_json::to_value(hints).unwrap_or_default(), &at("hints"), HINTS, errors);
    }
}

/// Upstream has no rule for the number of a port here: 70000 is taken.
fn check_slice_ports(ports: &[EndpointPort], errors: &mut Vec<FieldError>) {
    for (place, port) in ports.iter().enumerate() {
        let at = |field: &str| format!("ports[{place}].{field}");
        if !port.name.is_empty() && !is_dns1123_label(&port.name) {
            no_label(at("name"), &port.name, errors);
        }
        if ports[..place].iter().any(|other| other.name == port.name) {
            errors.push(FieldError::duplicate(at("name"), &port.name));
        }
        if !port.protocol.is_empty() && !PROTOCOLS.contains(&port.protocol.as_str()) {
            errors.push(FieldError::not_supported(at("protocol"), &port.protocol, &PROTOCOLS));
        }
        if !port.app_protocol.is_empty() {
            check_key(&port.app_protocol, &at("appProtocol"), errors);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    fn service(spec: serde_json::Value) -> Service {
        serde_json::from_value(json!({"spec": spec})).expect("a service")
    }

    fn said(spec: serde_json::Value) -> Vec<String> {
        let mut errors = Vec::new();
        check(&service(spec), &mut errors);
        errors.iter().map(ToString::to_string).collect()
    }

    #[test]
    fn a_service_says_where_it_can_be_reached() {
        assert_eq!(said(json!({})), ["spec.ports: Required value"]);
        assert_eq!(
            said(json!({"ports": [{"port": 0}]})),
            ["spec.ports[0].port: Invalid value: 0: must be between 1 and 65535, inclusive"]
        );
        assert_eq!(said(json!({"ports": [{"port": 80}, {"port": 81}]})).len(), 2);
        assert_eq!(said(json!({"clusterIP": "None"})), [""; 0]);
        assert_eq!(
            said(json!({"type": "NodePort", "clusterIP": "None", "ports": [{"port": 80}]})),
            [
                "spec.clusterIPs[0]: Invalid value: \"None\": may not be set to 'None' for NodePort services"
            ]
        );
        assert_eq!(
            said(json!({"ports": [{"port": 80, "nodePort": 30080}]})),
            ["spec.ports[0].nodePort: Forbidden: may not be used when `type` is 'ClusterIP'"]
        );
    }

    #[test]
    fn a_service_keeps_its_address() {
        let old = service(json!({"clusterIP": "10.96.0.10", "ports": [{"port": 80}]}));
        let new = service(json!({"clusterIP": "10.96.0.11", "ports": [{"port": 80}]}));
        let mut errors = Vec::new();
        check_update(&new, &old, &mut errors);
        assert_eq!(errors[0].path, "spec.clusterIPs[0]");
    }
}
