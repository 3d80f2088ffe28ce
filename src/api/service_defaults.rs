//! Defaults of a Service that depend on its type: IP families and traffic policies.
//!
//! Simplified: the cluster has IPv4 only.
//! Source: kubernetes/kubernetes:pkg/apis/core/v1/defaults.go `SetDefaults_Service`,
//! pkg/registry/core/service/storage/alloc.go `initIPFamilies`.

use std::sync::Arc;

use serde_json::{Value, json};

use super::service::{Service, ServiceType};
use super::service_traffic::AFFINITY;

const CLUSTER_IPS: &str = "clusterIPs";

/// Fills in the fields that are absent; a Service that lacks none stays shared.
pub(super) fn complete(service: &mut Arc<Service>) {
    let stated = service.metadata.rest.get("spec");
    let mut missing = defaults(service);
    missing.retain(|(name, _)| stated.and_then(|spec| spec.get(name)).is_none());
    if missing.is_empty() {
        return;
    }
    let mut spec = stated.and_then(Value::as_object).cloned().unwrap_or_default();
    spec.extend(missing.into_iter().map(|(name, value)| (name.to_owned(), value)));
    Arc::make_mut(service).metadata.rest.set("spec", Some(Value::Object(spec)));
}

fn defaults(service: &Service) -> Vec<(&'static str, Value)> {
    let spec = &service.spec;
    let mut fields = Vec::new();
    if spec.session_affinity == "ClientIP" {
        let config = json!({"clientIP": {"timeoutSeconds": AFFINITY.as_secs()}});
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
    let takes_any = spec.is_headless() && spec.selector.is_empty();
    let policy = service.metadata.rest.at("/spec/ipFamilyPolicy");
    let has_both = takes_any && policy.is_none_or(|policy| policy != "SingleStack");
    let policy = if takes_any { "RequireDualStack" } else { "SingleStack" };
    fields.push(("ipFamilyPolicy", json!(policy)));
    fields.push(("ipFamilies", if has_both { json!(["IPv4", "IPv6"]) } else { json!(["IPv4"]) }));
    fields
}

/// Lets `clusterIPs` follow an update that changes `clusterIP` alone.
///
/// Source: kubernetes/kubernetes:pkg/registry/core/service/storage/storage.go `normalizeClusterIPs`.
pub(super) fn follow_cluster_ip(service: &mut Service, stored: &Service) {
    let list = |of: &Service| of.metadata.rest.get("spec")?.get(CLUSTER_IPS).cloned();
    if service.spec.cluster_ip == stored.spec.cluster_ip || list(service) != list(stored) {
        return;
    }
    if let Some(Value::Object(mut spec)) = service.metadata.rest.get("spec").cloned() {
        spec.remove(CLUSTER_IPS);
        service.metadata.rest.set("spec", Some(Value::Object(spec)));
    }
}
