//! Validates a Service's external access and traffic policies.
//!
//! Source: kubernetes/kubernetes:pkg/apis/core/validation/validation.go `validateService`
//! `validateServiceExternalTrafficPolicy` `ValidateServiceClusterIPsRelatedFields`
//! `validateLoadBalancerClassField`.

use serde_json::Value;

use crate::api::Service;
use crate::api::name_syntax::is_port_number;
use crate::api::service::ServiceType;

use super::endpoints::check_address;
use super::network_policy::check_cidr;
use crate::validation::field_rule_engine::{FieldRule, check_against_rule_table};
use crate::validation::object_meta::check_label_key;
use crate::validation::pods::pod::PORT_RANGE;
use crate::validation::pods::pod_dns::check_ip;
use crate::validation::{FieldError, indexed_items};

/// The maximum session affinity timeout, in seconds.
/// Source: kubernetes/kubernetes:pkg/apis/core/types.go `MaxClientIPServiceAffinitySeconds`.
const AFFINITY_SECONDS_MAX: i64 = 86_400;
/// The legacy annotation that preceded `loadBalancerSourceRanges`.
const SOURCE_RANGES: &str = "service.beta.kubernetes.io/load-balancer-source-ranges";
/// The annotation for topology-aware routing. `TOPOLOGY_HINTS` is its older name.
const TOPOLOGY_MODE: &str = "service.kubernetes.io/topology-mode";
const TOPOLOGY_HINTS: &str = "service.kubernetes.io/topology-aware-hints";
const LOAD_BALANCER_ONLY: &str = "may only be used when `type` is 'LoadBalancer'";
/// Enum fields and their supported values.
///
/// Simplified: before 1.34 only `PreferClose` was supported.
const ENUM_FIELDS: [(&str, &[&str]); 3] = [
    ("internalTrafficPolicy", &["Cluster", "Local"]),
    ("ipFamilyPolicy", &["PreferDualStack", "RequireDualStack", "SingleStack"]),
    ("trafficDistribution", &["PreferClose", "PreferSameZone", "PreferSameNode"]),
];

/// Validates the fields that control how traffic reaches a Service.
pub(crate) fn check_traffic_fields(service: &Service, errors: &mut Vec<FieldError>) {
    check_annotations(service, errors);
    if service.metadata.rest.get("spec").is_none() && service.spec.cluster_ip.is_empty() {
        return;
    }
    let spec_field = |field: &str| service.metadata.rest.at(&format!("/spec/{field}"));
    let text = |field: &str| spec_field(field).and_then(Value::as_str).unwrap_or("");
    for (field, supported) in ENUM_FIELDS {
        let value = text(field);
        if spec_field(field).is_some() && !supported.contains(&value) {
            errors.push(FieldError::not_supported(format!("spec.{field}"), value, supported));
        }
    }
    check_external_traffic(service, errors);
    check_load_balancer(service, errors);
    for (index, address) in indexed_items(spec_field("externalIPs")) {
        let at = || format!("spec.externalIPs[{index}]");
        check_address(address.as_str().unwrap_or(""), &at, errors);
    }
    for (index, port) in indexed_items(spec_field("ports")) {
        if let Some(protocol) = port.get("appProtocol").and_then(Value::as_str) {
            check_label_key(protocol, &format!("spec.ports[{index}].appProtocol"), errors);
        }
    }
    let seconds =
        spec_field("sessionAffinityConfig/clientIP/timeoutSeconds").and_then(Value::as_i64);
    let seconds = seconds.filter(|_| service.spec.session_affinity == "ClientIP");
    if let Some(seconds) = seconds.filter(|seconds| !(1..=AFFINITY_SECONDS_MAX).contains(seconds)) {
        let detail = format!("must be greater than 0 and less than {AFFINITY_SECONDS_MAX}");
        let path = "spec.sessionAffinityConfig.clientIP.timeoutSeconds";
        errors.push(FieldError::invalid(path, seconds.to_string(), &detail));
    }
    if service.spec.session_affinity == "None" && spec_field("sessionAffinityConfig").is_some() {
        let detail = "must not be set when session affinity is None";
        errors.push(FieldError::forbidden("spec.sessionAffinityConfig", detail));
    }
    if service.spec.kind == ServiceType::ExternalName {
        check_external_name(service, errors);
    } else {
        check_ip_families(service, errors);
    }
}

fn check_external_traffic(service: &Service, errors: &mut Vec<FieldError>) {
    let spec_field = |field: &str| service.metadata.rest.at(&format!("/spec/{field}"));
    let kind = service.spec.kind;
    let is_external = matches!(kind, ServiceType::NodePort | ServiceType::LoadBalancer)
        || kind == ServiceType::ClusterIP
            && indexed_items(spec_field("externalIPs")).next().is_some();
    let policy = spec_field("externalTrafficPolicy").and_then(Value::as_str).unwrap_or("");
    if !policy.is_empty() && !is_external {
        let detail = "may only be set for externally-accessible services";
        errors.push(FieldError::invalid_text("spec.externalTrafficPolicy", policy, detail));
    } else if !["", "Cluster", "Local"].contains(&policy) {
        let supported = ["Cluster", "Local"];
        errors.push(FieldError::not_supported("spec.externalTrafficPolicy", policy, &supported));
    }
    let port = spec_field("healthCheckNodePort").and_then(Value::as_i64).unwrap_or(0);
    if port != 0 && (kind != ServiceType::LoadBalancer || policy != "Local") {
        let detail =
            "may only be set when `type` is 'LoadBalancer' and `externalTrafficPolicy` is 'Local'";
        errors.push(FieldError::invalid("spec.healthCheckNodePort", port.to_string(), detail));
    } else if port != 0 && !is_port_number(port) {
        let path = "spec.healthCheckNodePort";
        errors.push(FieldError::invalid(path, port.to_string(), PORT_RANGE));
    }
}

/// Validates the legacy annotations that fields have replaced.
fn check_annotations(service: &Service, errors: &mut Vec<FieldError>) {
    let annotations = &service.metadata.annotations;
    let path = |key: &str| format!("metadata.annotations[{key}]");
    if let (Some(mode), Some(hints)) =
        (annotations.get(TOPOLOGY_MODE), annotations.get(TOPOLOGY_HINTS))
        && mode != hints
    {
        let detail = format!("must match annotations[{TOPOLOGY_HINTS}] when both are specified");
        errors.push(FieldError::invalid_text(path(TOPOLOGY_MODE), mode, &detail));
    }
    let ranges = service.metadata.rest.at("/spec/loadBalancerSourceRanges");
    let Some(annotation) =
        annotations.get(SOURCE_RANGES).filter(|_| indexed_items(ranges).next().is_none())
    else {
        return;
    };
    if service.spec.kind != ServiceType::LoadBalancer {
        errors.push(FieldError::forbidden(path(SOURCE_RANGES), LOAD_BALANCER_ONLY));
    }
    for range in annotation.split(',').filter(|_| !annotation.trim().is_empty()) {
        check_cidr(range.trim(), &path(SOURCE_RANGES), errors);
    }
}

/// Checks that an update keeps the load balancer class and the health check node port.
///
/// Source: as above, `validateLoadBalancerClassField` `validateServiceExternalTrafficFieldsUpdate`.
pub(crate) fn check_load_balancer_update(
    new: &Service,
    old: &Service,
    errors: &mut Vec<FieldError>,
) {
    if [new, old].iter().any(|service| service.spec.kind != ServiceType::LoadBalancer) {
        return;
    }
    let [before, after] =
        [old, new].map(|service| |field: &str| service.metadata.rest.at(&format!("/spec/{field}")));
    let class = after("loadBalancerClass");
    if class != before("loadBalancerClass") {
        let detail = "may not change once set";
        errors.push(FieldError::invalid_json("spec.loadBalancerClass", &class, detail));
    }
    let port = |port: Option<&Value>| port.and_then(Value::as_i64).unwrap_or(0);
    let [port_before, port_after] =
        [before("healthCheckNodePort"), after("healthCheckNodePort")].map(port);
    let is_local = |policy: Option<&Value>| policy.and_then(Value::as_str) == Some("Local");
    let stays_local =
        is_local(before("externalTrafficPolicy")) && is_local(after("externalTrafficPolicy"));
    if stays_local && port_before != port_after {
        errors.push(FieldError::forbidden("spec.healthCheckNodePort", "field is immutable"));
    }
}

fn check_load_balancer(service: &Service, errors: &mut Vec<FieldError>) {
    let spec_field = |field: &str| service.metadata.rest.at(&format!("/spec/{field}"));
    let is_load_balancer = service.spec.kind == ServiceType::LoadBalancer;
    if !is_load_balancer {
        let ranges = indexed_items(spec_field("loadBalancerSourceRanges")).next().is_some();
        for (field, is_set) in [
            ("LoadBalancerSourceRanges", ranges),
            (
                "allocateLoadBalancerNodePorts",
                spec_field("allocateLoadBalancerNodePorts").is_some(),
            ),
            ("loadBalancerClass", spec_field("loadBalancerClass").is_some()),
        ] {
            if is_set {
                errors.push(FieldError::forbidden(format!("spec.{field}"), LOAD_BALANCER_ONLY));
            }
        }
    } else if let Some(class) = spec_field("loadBalancerClass").and_then(Value::as_str) {
        check_label_key(class, "spec.loadBalancerClass", errors);
    }
    for (index, range) in indexed_items(spec_field("loadBalancerSourceRanges")) {
        let path = format!("spec.LoadBalancerSourceRanges[{index}]");
        check_cidr(range.as_str().unwrap_or("").trim(), &path, errors);
    }
}

/// An ExternalName Service must not set any IP fields.
fn check_external_name(service: &Service, errors: &mut Vec<FieldError>) {
    let spec_field = |field: &str| service.metadata.rest.at(&format!("/spec/{field}"));
    let has_address = !service.spec.cluster_ip.is_empty();
    for (field, is_set) in [
        ("clusterIPs", has_address || indexed_items(spec_field("clusterIPs")).next().is_some()),
        ("ipFamilies", indexed_items(spec_field("ipFamilies")).next().is_some()),
        ("ipFamilyPolicy", spec_field("ipFamilyPolicy").is_some()),
    ] {
        if is_set {
            let detail = "may not be set for ExternalName services";
            errors.push(FieldError::forbidden(format!("spec.{field}"), detail));
        }
    }
}

/// Validates the cluster IPs and IP families. Simulated clusters are single-stack.
///
/// Source: pkg/registry/core/service/storage/alloc.go `initIPFamilyFields`.
fn check_ip_families(service: &Service, errors: &mut Vec<FieldError>) {
    let spec_field = |field: &str| service.metadata.rest.at(&format!("/spec/{field}"));
    let address = &service.spec.cluster_ip;
    let first = spec_field("clusterIPs").and_then(|ips| ips.get(0)).and_then(Value::as_str);
    if first.is_some_and(|first| *address != first || first.is_empty()) {
        let detail = "first value must match `clusterIP`";
        errors.push(FieldError::invalid_json("spec.clusterIPs", &spec_field("clusterIPs"), detail));
    }
    if !address.is_empty() && !service.spec.is_headless() {
        check_ip(address, "spec.clusterIPs[0]".to_owned(), errors);
    }
    let second = spec_field("clusterIPs/1").and_then(Value::as_str);
    if first.zip(second).is_some_and(|(a, b)| a.contains(':') == b.contains(':')) {
        let detail = "may specify no more than one IP for each IP family";
        errors.push(FieldError::invalid_json("spec.clusterIPs", &spec_field("clusterIPs"), detail));
    }
    if let Some(spec) = service.metadata.rest.get("spec") {
        check_against_rule_table(spec, "spec", &[("ipFamilies", &[FieldRule::Unique("")])], errors);
    }
    // A headless Service without a selector may list families that the cluster does not support.
    if service.spec.is_headless() && service.spec.selector.is_empty() {
        return;
    }
    for (index, family) in indexed_items(spec_field("ipFamilies")) {
        let (family, path) = (family.as_str().unwrap_or(""), format!("spec.ipFamilies[{index}]"));
        if family == "IPv6" {
            errors.push(FieldError::invalid_text(path, "IPv6", "not configured on this cluster"));
        } else if family != "IPv4" {
            errors.push(FieldError::not_supported(path, family, &["IPv4", "IPv6"]));
        }
    }
    if spec_field("ipFamilyPolicy").and_then(Value::as_str) == Some("RequireDualStack") {
        let detail = "this cluster is not configured for dual-stack services";
        errors.push(FieldError::invalid_text("spec.ipFamilyPolicy", "RequireDualStack", detail));
    }
}

#[cfg(test)]
mod tests {
    use serde_json::{Value, json};

    use crate::api::validation::validate_create;
    use crate::api::{Kind, Object};

    #[test]
    fn traffic_fields_must_match_the_service_type() {
        let validate = |kind: &str, field: &str, value: Value| {
            let mut spec = json!({"type": kind, "ports": [{"port": 80}], "externalName": "a.b"});
            spec[field] = value;
            let json = json!({"metadata": {"name": "web", "namespace": "default"}, "spec": spec});
            let mut service = Object::from_json(Kind::Service, json).expect("a service");
            service.complete();
            validate_create(&service).iter().map(ToString::to_string).collect::<Vec<_>>()
        };
        let good = [
            ("ClusterIP", "trafficDistribution", json!("PreferSameNode")),
            ("ClusterIP", "internalTrafficPolicy", json!("Local")),
            ("LoadBalancer", "loadBalancerClass", json!("example.com/mine")),
            ("LoadBalancer", "allocateLoadBalancerNodePorts", json!(false)),
            ("ExternalName", "selector", json!({"app": "web"})),
            ("ClusterIP", "sessionAffinityConfig", json!({"clientIP": {"timeoutSeconds": 30}})),
        ];
        for (kind, field, value) in good {
            assert_eq!(validate(kind, field, value), [""; 0], "{kind} {field}");
        }
        for (kind, field, value, expected) in [
            ("ClusterIP", "trafficDistribution", json!("Near"), "Unsupported value: \"Near\""),
            ("ClusterIP", "internalTrafficPolicy", json!("Here"), "Unsupported value: \"Here\""),
            ("ClusterIP", "loadBalancerClass", json!("a"), "`type` is 'LoadBalancer'"),
            ("NodePort", "allocateLoadBalancerNodePorts", json!(true), "is 'LoadBalancer'"),
            ("LoadBalancer", "healthCheckNodePort", json!(30000), "`externalTrafficPolicy` is"),
            ("ExternalName", "clusterIP", json!("None"), "may not be set for ExternalName"),
            ("ClusterIP", "clusterIP", json!("web"), "must be a valid IP address"),
            ("ClusterIP", "externalIPs", json!(["127.0.0.1"]), "loopback range"),
        ] {
            let errors = validate(kind, field, value);
            assert!(errors.len() == 1 && errors[0].contains(expected), "{field}: {errors:?}");
        }
    }
}
