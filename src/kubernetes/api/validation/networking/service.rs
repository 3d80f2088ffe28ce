//! Validates Services and EndpointSlices.
//!
//! Source: kubernetes/kubernetes:pkg/apis/core/validation, pkg/apis/discovery/validation.

use crate::api::name_syntax::{is_dns1123_label, is_dns1123_subdomain, is_port_number};
use crate::api::service::{Endpoint, EndpointPort, ServicePort, ServiceType};
use crate::api::{EndpointSlice, Service};

use super::endpoints::check_address;
use super::service_traffic_policy::{check_load_balancer_update, check_traffic_fields};
use crate::validation::FieldError;
use crate::validation::field_rule_engine::{FieldPathRules, FieldRule, check_against_rule_table};
use crate::validation::object_meta::{
    check_dns_label, check_dns_subdomain, check_label_key, check_labels,
};
use crate::validation::pods::pod::{PORT_RANGE, PROTOCOLS};
use crate::validation::pods::probe_targets::check_port_number_or_name;

/// The maximum number of endpoints in a slice. Source: kubernetes/kubernetes:pkg/apis/discovery/validation.
const ENDPOINTS_MAX: usize = 1_000;

const HINT_RULES: &[FieldPathRules] = &[
    ("forZones", &[FieldRule::AtMost(8), FieldRule::Unique("name")]),
    ("forZones[].name", &[FieldRule::LabelValue]),
    ("forNodes", &[FieldRule::AtMost(8), FieldRule::Unique("name")]),
    ("forNodes[].name", &[FieldRule::Subdomain]),
];

pub(crate) fn check_service(service: &Service, errors: &mut Vec<FieldError>) {
    let spec = &service.spec;
    let is_external_name = spec.kind == ServiceType::ExternalName;
    if is_external_name && spec.external_name.is_empty() {
        errors.push(FieldError::required("spec.externalName", ""));
    } else if is_external_name && !is_dns1123_subdomain(spec.external_name.trim_end_matches('.')) {
        let name = &spec.external_name;
        check_dns_subdomain("spec.externalName", name, errors);
    }
    if spec.is_headless()
        && let ServiceType::NodePort | ServiceType::LoadBalancer = spec.kind
    {
        let detail = format!("may not be set to 'None' for {:?} services", spec.kind);
        errors.push(FieldError::invalid_text("spec.clusterIPs[0]", "None", &detail));
    }
    let cluster_ports = spec.ports.iter().zip(0..).filter(|_| spec.kind == ServiceType::ClusterIP);
    for (_, index) in cluster_ports.filter(|(port, _)| port.node_port != 0) {
        let detail = "may not be used when `type` is 'ClusterIP'";
        errors.push(FieldError::forbidden(format!("spec.ports[{index}].nodePort"), detail));
    }
    if !is_external_name && !spec.is_headless() && spec.ports.is_empty() {
        errors.push(FieldError::required("spec.ports", ""));
    }
    for (index, port) in spec.ports.iter().enumerate() {
        check_port(port, index, spec.ports.len(), errors);
        check_duplicate_port(&spec.ports, index, errors);
    }
    check_labels(&spec.selector, "spec.selector", errors);
    check_traffic_fields(service, errors);
    if !["", "None", "ClientIP"].contains(&spec.session_affinity.as_str()) {
        let supported = ["ClientIP", "None"];
        let value = &spec.session_affinity;
        errors.push(FieldError::not_supported("spec.sessionAffinity", value, &supported));
    }
}

fn check_port(port: &ServicePort, index: usize, count: usize, errors: &mut Vec<FieldError>) {
    let at = |field: &str| format!("spec.ports[{index}].{field}");
    if port.name.is_empty() {
        if count > 1 {
            errors.push(FieldError::required(at("name"), ""));
        }
    } else if !is_dns1123_label(&port.name) {
        check_dns_label(at("name"), &port.name, errors);
    }
    if !is_port_number(port.port.into()) {
        errors.push(FieldError::invalid(at("port"), port.port.to_string(), PORT_RANGE));
    }
    if !port.protocol.is_empty() && !PROTOCOLS.contains(&port.protocol.as_str()) {
        errors.push(FieldError::not_supported(at("protocol"), &port.protocol, &PROTOCOLS));
    }
    if let Some(target) = &port.target_port {
        check_port_number_or_name(target, &|| at("targetPort"), errors);
    }
}

fn check_duplicate_port(ports: &[ServicePort], index: usize, errors: &mut Vec<FieldError>) {
    let (earlier, port) = (&ports[..index], &ports[index]);
    if !port.name.is_empty() && earlier.iter().any(|other| other.name == port.name) {
        errors.push(FieldError::duplicate(format!("spec.ports[{index}].name"), &port.name));
    }
    let same_protocol = |other: &&ServicePort| other.protocol == port.protocol;
    let mut candidates = earlier.iter().filter(same_protocol).filter(|_| port.node_port != 0);
    if candidates.any(|other| other.node_port == port.node_port) {
        let path = format!("spec.ports[{index}].nodePort");
        let value = port.node_port.to_string();
        errors.push(FieldError { value, ..FieldError::duplicate(path, "") });
    }
    if earlier.iter().filter(same_protocol).any(|other| other.port == port.port) {
        // The API server prints the value with Go field names.
        let (protocol, number) = (port.protocol.as_str(), port.port);
        let value = format!(
            "{{\"Name\":\"\",\"Protocol\":{protocol:?},\"AppProtocol\":null,\"Port\":{number},\"TargetPort\":0,\"NodePort\":0}}"
        );
        let path = format!("spec.ports[{index}]");
        errors.push(FieldError { value, ..FieldError::duplicate(path, "") });
    }
}

/// Checks that an update does not change the cluster IP or immutable load balancer fields.
pub(crate) fn check_update(service: &Service, stored: &Service, errors: &mut Vec<FieldError>) {
    let (new, old) = (&service.spec, &stored.spec);
    let both_need_ip =
        new.kind != ServiceType::ExternalName && old.kind != ServiceType::ExternalName;
    if both_need_ip && !old.cluster_ip.is_empty() && new.cluster_ip != old.cluster_ip {
        let detail = "may not change once set";
        errors.push(FieldError::invalid_json("spec.clusterIPs[0]", &[&new.cluster_ip], detail));
    }
    check_load_balancer_update(service, stored, errors);
}

pub(crate) fn check_endpoint_slice(slice: &EndpointSlice, errors: &mut Vec<FieldError>) {
    let supported = ["FQDN", "IPv4", "IPv6"];
    if slice.address_type.is_empty() {
        errors.push(FieldError::required("addressType", ""));
    } else if !supported.contains(&slice.address_type.as_str()) {
        errors.push(FieldError::not_supported("addressType", &slice.address_type, &supported));
    }
    if slice.endpoints.len() > ENDPOINTS_MAX {
        let detail = format!("must have at most {ENDPOINTS_MAX} items");
        errors.push(FieldError::invalid("endpoints", slice.endpoints.len().to_string(), &detail));
    }
    for (index, endpoint) in slice.endpoints.iter().enumerate() {
        if endpoint.addresses.is_empty() {
            let path = format!("endpoints[{index}].addresses");
            errors.push(FieldError::required(path, "must contain at least 1 address"));
        }
        if slice.address_type != "FQDN" {
            for (number, address) in endpoint.addresses.iter().enumerate() {
                let at = || format!("endpoints[{index}].addresses[{number}]");
                check_address(address, &at, errors);
                if address.contains(':') != (slice.address_type == "IPv6")
                    && supported.contains(&slice.address_type.as_str())
                {
                    let detail = format!("must be an {} address", slice.address_type);
                    errors.push(FieldError::invalid_text(at(), address, &detail));
                }
            }
        }
        check_endpoint_topology(endpoint, index, errors);
    }
    check_slice_ports(&slice.ports, errors);
}

/// Validates an endpoint's hostname, node name and hints.
fn check_endpoint_topology(endpoint: &Endpoint, index: usize, errors: &mut Vec<FieldError>) {
    let at = |field: &str| format!("endpoints[{index}].{field}");
    let Endpoint { hostname, node_name, hints, .. } = endpoint;
    if !hostname.is_empty() && !is_dns1123_label(hostname) {
        check_dns_label(at("hostname"), hostname, errors);
    }
    if !node_name.is_empty() && !is_dns1123_subdomain(node_name) {
        check_dns_subdomain(at("nodeName"), node_name, errors);
    }
    if !hints.is_empty() {
        check_against_rule_table(
            &serde_json::to_value(hints).unwrap_or_default(),
            &at("hints"),
            HINT_RULES,
            errors,
        );
    }
}

/// Upstream does not validate port numbers here: 70000 is accepted.
fn check_slice_ports(ports: &[EndpointPort], errors: &mut Vec<FieldError>) {
    for (index, port) in ports.iter().enumerate() {
        let at = |field: &str| format!("ports[{index}].{field}");
        if !port.name.is_empty() && !is_dns1123_label(&port.name) {
            check_dns_label(at("name"), &port.name, errors);
        }
        if ports[..index].iter().any(|other| other.name == port.name) {
            errors.push(FieldError::duplicate(at("name"), &port.name));
        }
        if !port.protocol.is_empty() && !PROTOCOLS.contains(&port.protocol.as_str()) {
            errors.push(FieldError::not_supported(at("protocol"), &port.protocol, &PROTOCOLS));
        }
        if !port.app_protocol.is_empty() {
            check_label_key(&port.app_protocol, &at("appProtocol"), errors);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    fn make_service(spec: serde_json::Value) -> Service {
        serde_json::from_value(json!({"spec": spec})).expect("a service")
    }

    fn validate(spec: serde_json::Value) -> Vec<String> {
        let mut errors = Vec::new();
        check_service(&make_service(spec), &mut errors);
        errors.iter().map(ToString::to_string).collect()
    }

    #[test]
    fn invalid_ports_and_cluster_ip_are_rejected() {
        assert_eq!(validate(json!({})), ["spec.ports: Required value"]);
        assert_eq!(
            validate(json!({"ports": [{"port": 0}]})),
            ["spec.ports[0].port: Invalid value: 0: must be between 1 and 65535, inclusive"]
        );
        assert_eq!(validate(json!({"ports": [{"port": 80}, {"port": 81}]})).len(), 2);
        assert_eq!(validate(json!({"clusterIP": "None"})), [""; 0]);
        assert_eq!(
            validate(json!({"type": "NodePort", "clusterIP": "None", "ports": [{"port": 80}]})),
            [
                "spec.clusterIPs[0]: Invalid value: \"None\": may not be set to 'None' for NodePort services"
            ]
        );
        assert_eq!(
            validate(json!({"ports": [{"port": 80, "nodePort": 30080}]})),
            ["spec.ports[0].nodePort: Forbidden: may not be used when `type` is 'ClusterIP'"]
        );
    }

    #[test]
    fn cluster_ip_is_immutable() {
        let old = make_service(json!({"clusterIP": "10.96.0.10", "ports": [{"port": 80}]}));
        let new = make_service(json!({"clusterIP": "10.96.0.11", "ports": [{"port": 80}]}));
        let mut errors = Vec::new();
        check_update(&new, &old, &mut errors);
        assert_eq!(errors[0].path, "spec.clusterIPs[0]");
    }
}
