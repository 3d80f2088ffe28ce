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
use super::field_rule_engine::{Rule, hold};
use super::network_policy::check_range;
use super::object_meta::check_key;
use super::pod::PORT_RANGE;
use super::pod_dns::check_ip;
use super::{FieldError, items};

/// Longest time that a client stays with its pod \[s\].
/// Source: kubernetes/kubernetes:pkg/apis/core/types.go `MaxClientIPServiceAffinitySeconds`.
const AFFINITY_SECONDS_MAX: i64 = 86_400;
/// From where a balancer of a cloud lets connections in, before that was a field.
const RANGES: &str = "service.beta.kubernetes.io/load-balancer-source-ranges";
/// How close the pods are that answer, by two names.
const TOPOLOGY_MODE: &str = "service.kubernetes.io/topology-mode";
const HINTS: &str = "service.kubernetes.io/topology-aware-hints";
/// What only a balancer of a cloud can make use of.
const BALANCER: &str = "may only be used when `type` is 'LoadBalancer'";
/// Fields with a few words to choose from.
///
/// Simplified: before 1.34 only `PreferClose` was known.
const WORDS: [(&str, &[&str]); 3] = [
    ("internalTrafficPolicy", &["Cluster", "Local"]),
    ("ipFamilyPolicy", &["PreferDualStack", "RequireDualStack", "SingleStack"]),
    ("trafficDistribution", &["PreferClose", "PreferSameZone", "PreferSameNode"]),
];

/// Checks from where a Service can be reached.
pub(super) fn check_reach(service: &Service, errors: &mut Vec<FieldError>) {
    check_annotations(service, errors);
    if service.metadata.rest.get("spec").is_none() && service.spec.cluster_ip.is_empty() {
        return;
    }
    let left = |field: &str| service.metadata.rest.at(&format!("/spec/{field}"));
    let text = |field: &str| left(field).and_then(Value::as_str).unwrap_or("");
    for (field, known) in WORDS {
        let word = text(field);
        if left(field).is_some() && !known.contains(&word) {
            errors.push(FieldError::not_supported(format!("spec.{field}"), word, known));
        }
    }
    check_outside(service, errors);
    check_balancer(service, errors);
    for (place, address) in items(left("externalIPs")) {
        let at = || format!("spec.externalIPs[{place}]");
        check_address(address.as_str().unwrap_or(""), &at, errors);
    }
    for (place, port) in items(left("ports")) {
        if let Some(protocol) = port.get("appProtocol").and_then(Value::as_str) {
            check_key(protocol, &format!("spec.ports[{place}].appProtocol"), errors);
        }
    }
    let seconds = left("sessionAffinityConfig/clientIP/timeoutSeconds").and_then(Value::as_i64);
    let seconds = seconds.filter(|_| service.spec.session_affinity == "ClientIP");
    if let Some(seconds) = seconds.filter(|own| !(1..=AFFINITY_SECONDS_MAX).contains(own)) {
        let why = format!("must be greater than 0 and less than {AFFINITY_SECONDS_MAX}");
        let path = "spec.sessionAffinityConfig.clientIP.timeoutSeconds";
        errors.push(FieldError::invalid(path, seconds.to_string(), &why));
    }
    if service.spec.session_affinity == "None" && left("sessionAffinityConfig").is_some() {
        let why = "must not be set when session affinity is None";
        errors.push(FieldError::forbidden("spec.sessionAffinityConfig", why));
    }
    if service.spec.kind == ServiceType::ExternalName {
        check_alias(service, errors);
    } else {
        check_families(service, errors);
    }
}

/// Where connections from outside go.
fn check_outside(service: &Service, errors: &mut Vec<FieldError>) {
    let left = |field: &str| service.metadata.rest.at(&format!("/spec/{field}"));
    let kind = service.spec.kind;
    let is_outside = matches!(kind, ServiceType::NodePort | ServiceType::LoadBalancer)
        || kind == ServiceType::ClusterIP && items(left("externalIPs")).next().is_some();
    let policy = left("externalTrafficPolicy").and_then(Value::as_str).unwrap_or("");
    if !policy.is_empty() && !is_outside {
        let why = "may only be set for externally-accessible services";
        errors.push(FieldError::invalid_text("spec.externalTrafficPolicy", policy, why));
    } else if !["", "Cluster", "Local"].contains(&policy) {
        let known = ["Cluster", "Local"];
        errors.push(FieldError::not_supported("spec.externalTrafficPolicy", policy, &known));
    }
    let asked = left("healthCheckNodePort").and_then(Value::as_i64).unwrap_or(0);
    if asked != 0 && (kind != ServiceType::LoadBalancer || policy != "Local") {
        let why =
            "may only be set when `type` is 'LoadBalancer' and `externalTrafficPolicy` is 'Local'";
        errors.push(FieldError::invalid("spec.healthCheckNodePort", asked.to_string(), why));
    } else if asked != 0 && !is_port_number(asked) {
        let path = "spec.healthCheckNodePort";
        errors.push(FieldError::invalid(path, asked.to_string(), PORT_RANGE));
    }
}

/// Old ways to say something that has a field of its own today.
fn check_annotations(service: &Service, errors: &mut Vec<FieldError>) {
    let annotations = &service.metadata.annotations;
    let path = |key: &str| format!("metadata.annotations[{key}]");
    if let (Some(mode), Some(hints)) = (annotations.get(TOPOLOGY_MODE), annotations.get(HINTS))
        && mode != hints
    {
        let why = format!("must match annotations[{HINTS}] when both are specified");
        errors.push(FieldError::invalid_text(path(TOPOLOGY_MODE), mode, &why));
    }
    let ranges = service.metadata.rest.at("/spec/loadBalancerSourceRanges");
    let Some(said) = annotations.get(RANGES).filter(|_| items(ranges).next().is_none()) else {
        return;
    };
    if service.spec.kind != ServiceType::LoadBalancer {
        errors.push(FieldError::forbidden(path(RANGES), BALANCER));
    }
    for own in said.split(',').filter(|_| !said.trim().is_empty()) {
        check_range(own.trim(), &path(RANGES), errors);
    }
}

/// Checks that a balancer stays the same one.
///
/// Source: as above, `validateLoadBalancerClassField` `validateServiceExternalTrafficFieldsUpdate`.
pub(super) fn check_reach_update(new: &Service, old: &Service, errors: &mut Vec<FieldError>) {
    if [new, old].iter().any(|own| own.spec.kind != ServiceType::LoadBalancer) {
        return;
    }
    let [before, after] =
        [old, new].map(|own| |field: &str| own.metadata.rest.at(&format!("/spec/{field}")));
    let class = after("loadBalancerClass");
    if class != before("loadBalancerClass") {
        let why = "may not change once set";
        errors.push(FieldError::invalid_json("spec.loadBalancerClass", &class, why));
    }
    let port = |port: Option<&Value>| port.and_then(Value::as_i64).unwrap_or(0);
    let [port_before, port_after] =
        [before("healthCheckNodePort"), after("healthCheckNodePort")].map(port);
    let is_local = |policy: Option<&Value>| policy.and_then(Value::as_str) == Some("Local");
    let both =
        is_local(before("externalTrafficPolicy")) && is_local(after("externalTrafficPolicy"));
    if both && port_before != port_after {
        errors.push(FieldError::forbidden("spec.healthCheckNodePort", "field is immutable"));
    }
}

/// What is said to the balancer of a cloud.
fn check_balancer(service: &Service, errors: &mut Vec<FieldError>) {
    let left = |field: &str| service.metadata.rest.at(&format!("/spec/{field}"));
    let has_one = service.spec.kind == ServiceType::LoadBalancer;
    if !has_one {
        let ranges = items(left("loadBalancerSourceRanges")).next().is_some();
        for (field, there) in [
            ("LoadBalancerSourceRanges", ranges),
            ("allocateLoadBalancerNodePorts", left("allocateLoadBalancerNodePorts").is_some()),
            ("loadBalancerClass", left("loadBalancerClass").is_some()),
        ] {
            if there {
                errors.push(FieldError::forbidden(format!("spec.{field}"), BALANCER));
            }
        }
    } else if let Some(class) = left("loadBalancerClass").and_then(Value::as_str) {
        check_key(class, "spec.loadBalancerClass", errors);
    }
    for (place, range) in items(left("loadBalancerSourceRanges")) {
        let path = format!("spec.LoadBalancerSourceRanges[{place}]");
        check_range(range.as_str().unwrap_or("").trim(), &path, errors);
    }
}

/// An alias in DNS has no address.
fn check_alias(service: &Service, errors: &mut Vec<FieldError>) {
    let left = |field: &str| service.metadata.rest.at(&format!("/spec/{field}"));
    let has_address = !service.spec.cluster_ip.is_empty();
    for (field, there) in [
        ("clusterIPs", has_address || items(left("clusterIPs")).next().is_some()),
        ("ipFamilies", items(left("ipFamilies")).next().is_some()),
        ("ipFamilyPolicy", left("ipFamilyPolicy").is_some()),
    ] {
        if there {
            let why = "may not be set for ExternalName services";
            errors.push(FieldError::forbidden(format!("spec.{field}"), why));
        }
    }
}

/// Which sorts of addresses it wants; the clusters here have one family of them.
///
/// Source: pkg/registry/core/service/storage/alloc.go `initIPFamilyFields`.
fn check_families(service: &Service, errors: &mut Vec<FieldError>) {
    let left = |field: &str| service.metadata.rest.at(&format!("/spec/{field}"));
    let address = &service.spec.cluster_ip;
    let first = left("clusterIPs").and_then(|all| all.get(0)).and_then(Value::as_str);
    if first.is_some_and(|first| *address != first || first.is_empty()) {
        let why = "first value must match `clusterIP`";
        errors.push(FieldError::invalid_json("spec.clusterIPs", &left("clusterIPs"), why));
    }
    if !address.is_empty() && !service.spec.is_headless() {
        check_ip(address, "spec.clusterIPs[0]".to_owned(), errors);
    }
    let second = left("clusterIPs/1").and_then(Value::as_str);
    if first.zip(second).is_some_and(|(one, two)| one.contains(':') == two.contains(':')) {
        let why = "may specify no more than one IP for each IP family";
        errors.push(FieldError::invalid_json("spec.clusterIPs", &left("clusterIPs"), why));
    }
    if let Some(spec) = service.metadata.rest.get("spec") {
        hold(spec, "spec", &[("ipFamilies", &[Rule::Unique("")])], errors);
    }
    // A headless Service without a selector may name families that the cluster has not.
    if service.spec.is_headless() && service.spec.selector.is_empty() {
        return;
    }
    for (place, family) in items(left("ipFamilies")) {
        let (family, path) = (family.as_str().unwrap_or(""), format!("spec.ipFamilies[{place}]"));
        if family == "IPv6" {
            errors.push(FieldError::invalid_text(path, "IPv6", "not configured on this cluster"));
        } else if family != "IPv4" {
            errors.push(FieldError::not_supported(path, family, &["IPv4", "IPv6"]));
        }
    }
    if left("ipFamilyPolicy").and_then(Value::as_str) == Some("RequireDualStack") {
        let why = "this cluster is not configured for dual-stack services";
        errors.push(FieldError::invalid_text("spec.ipFamilyPolicy", "RequireDualStack", why));
    }
}

#[cfg(test)]
mod tests {
    use serde_json::{Value, json};

    use crate::api::validation::create;
    use crate::api::{Kind, Object};

    #[test]
    fn what_is_said_of_a_services_traffic_must_fit_its_type() {
        let said = |kind: &str, field: &str, value: Value| {
            let mut spec = json!({"type": kind, "ports": [{"port": 80}], "externalName": "a.b"});
            spec[field] = value;
            let json = json!({"metadata": {"name": "web", "namespace": "default"}, "spec": spec});
            let mut service = Object::from_json(Kind::Service, json).expect("a service");
            service.complete();
            create(&service).iter().map(ToString::to_string).collect::<Vec<_>>()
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
            assert_eq!(said(kind, field, value), [""; 0], "{kind} {field}");
        }
        for (kind, field, value, wanted) in [
            ("ClusterIP", "trafficDistribution", json!("Near"), "Unsupported value: \"Near\""),
            ("ClusterIP", "internalTrafficPolicy", json!("Here"), "Unsupported value: \"Here\""),
            ("ClusterIP", "loadBalancerClass", json!("a"), "`type` is 'LoadBalancer'"),
            ("NodePort", "allocateLoadBalancerNodePorts", json!(true), "is 'LoadBalancer'"),
            ("LoadBalancer", "healthCheckNodePort", json!(30000), "`externalTrafficPolicy` is"),
            ("ExternalName", "clusterIP", json!("None"), "may not be set for ExternalName"),
            ("ClusterIP", "clusterIP", json!("web"), "must be a valid IP address"),
            ("ClusterIP", "externalIPs", json!(["127.0.0.1"]), "loopback range"),
        ] {
            let errors = said(kind, field, value);
            assert!(errors.len() == 1 && errors[0].contains(wanted), "{field}: {errors:?}");
        }
    }
}
