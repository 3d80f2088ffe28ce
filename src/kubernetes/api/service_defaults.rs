//! Defaults of a Service that depend on its type: IP families and traffic policies.
//!
//! Simplified: the cluster has IPv4 only.
//! Source: kubernetes/kubernetes:pkg/apis/core/v1/defaults.go `SetDefaults_Service`,
//! pkg/registry/core/service/storage/alloc.go `initIPFamilies`.

use std::sync::Arc;

use serde_json::{Value, json};

use super::service::{Service, ServiceType};
use super::service_traffic::DEFAULT_AFFINITY_TIMEOUT;

const CLUSTER_IPS: &str = "clusterIPs";

/// Sets the missing fields. The Service is copied only if it changes.
pub(super) fn apply_defaults(service: &mut Arc<Service>) {
    let raw_spec = service.metadata.rest.get("spec");
    let mut missing = default_fields(service);
    let is_empty_list = |value: &Value| value.as_array().is_some_and(Vec::is_empty);
    missing.retain(|(name, _)| raw_spec.and_then(|spec| spec.get(name)).is_none_or(is_empty_list));
    if missing.is_empty() {
        return;
    }
    let mut spec = raw_spec.and_then(Value::as_object).cloned().unwrap_or_default();
    spec.extend(missing.into_iter().map(|(name, value)| (name.to_owned(), value)));
    Arc::make_mut(service).metadata.rest.set("spec", Some(Value::Object(spec)));
}

fn default_fields(service: &Service) -> Vec<(&'static str, Value)> {
    let spec = &service.spec;
    let mut fields = Vec::new();
    if spec.session_affinity == "ClientIP" {
        let config = json!({"clientIP": {"timeoutSeconds": DEFAULT_AFFINITY_TIMEOUT.as_secs()}});
        fields.push(("sessionAffinityConfig", config));
    }
    if spec.kind == ServiceType::ExternalName {
        return fields;
    }
    fields.push(("internalTrafficPolicy", json!("Cluster")));
    if service.is_on_nodes() {
        fields.push(("externalTrafficPolicy", json!("Cluster")));
    }
    if spec.kind == ServiceType::LoadBalancer {
        fields.push(("allocateLoadBalancerNodePorts", json!(true)));
    }
    if !spec.cluster_ip.is_empty() {
        fields.push((CLUSTER_IPS, json!([spec.cluster_ip])));
    }
    // The endpoints of a headless Service without a selector may be of any family.
    let any_family = spec.is_headless() && spec.selector.is_empty();
    let policy = service.metadata.rest.at("/spec/ipFamilyPolicy");
    let dual_stack = any_family && policy.is_none_or(|policy| policy != "SingleStack");
    let policy = if any_family { "RequireDualStack" } else { "SingleStack" };
    fields.push(("ipFamilyPolicy", json!(policy)));
    fields.push(("ipFamilies", if dual_stack { json!(["IPv4", "IPv6"]) } else { json!(["IPv4"]) }));
    fields
}

/// Resets `clusterIPs` if an update changes only `clusterIP`.
///
/// Source: kubernetes/kubernetes:pkg/registry/core/service/storage/storage.go `normalizeClusterIPs`.
pub(super) fn normalize_cluster_ips(service: &mut Service, stored: &Service) {
    let list = |svc: &Service| svc.metadata.rest.get("spec")?.get(CLUSTER_IPS).cloned();
    if service.spec.cluster_ip == stored.spec.cluster_ip || list(service) != list(stored) {
        return;
    }
    if let Some(Value::Object(mut spec)) = service.metadata.rest.get("spec").cloned() {
        spec.remove(CLUSTER_IPS);
        service.metadata.rest.set("spec", Some(Value::Object(spec)));
    }
}
