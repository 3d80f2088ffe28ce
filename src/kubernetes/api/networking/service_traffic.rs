//! A Service's traffic policies and load balancer addresses.
//!
//! Few Services set these fields, so they are not part of the type and are read from the object's raw JSON.
//!
//! Source: kubernetes/kubernetes:staging/src/k8s.io/api/core/v1/types.go `ServiceSpec`
//! `ServiceStatus`.

use serde::{Deserialize, Serialize};
use serde_json::{Value, json};
use std::hash::{Hash, Hasher};
use std::sync::Arc;

use crate::api::meta::{ObjectKey, Str};
use crate::api::service::{Endpoint, Service, ServiceType};
use crate::kernel::Span;

/// The default timeout of `ClientIP` session affinity.
/// Source: kubernetes/kubernetes:staging/src/k8s.io/api/core/v1/types.go
/// `DefaultClientIPServiceAffinitySeconds`.
pub(crate) const DEFAULT_AFFINITY_TIMEOUT: Span = Span::hours(3);

/// The legacy and current annotations for topology-aware routing.
const TOPOLOGY_MODE: [&str; 2] =
    ["service.kubernetes.io/topology-aware-hints", "service.kubernetes.io/topology-mode"];

/// The DNS suffix of Services.
const DOMAIN: &str = ".svc.cluster.local";

impl Service {
    fn spec_string(&self, field: &str) -> Option<&str> {
        self.metadata.rest.get("spec")?.get(field)?.as_str()
    }

    /// Whether `externalTrafficPolicy` is `Local`: external traffic is routed only to pods on the receiving
    /// node.
    pub fn keeps_outside_local(&self) -> bool {
        self.spec_string("externalTrafficPolicy") == Some("Local")
    }

    /// Whether `internalTrafficPolicy` is `Local`: internal traffic is routed only to pods on the client's
    /// node.
    pub fn keeps_inside_local(&self) -> bool {
        self.spec_string("internalTrafficPolicy") == Some("Local")
    }

    /// Keeps the stored `healthCheckNodePort` unless the update sets one.
    ///
    /// Source: kubernetes/kubernetes:pkg/registry/core/service/strategy.go `patchAllocatedValues`.
    pub(crate) fn keep_health_check_node_port(&mut self, stored: &Service) {
        const PORT: &str = "healthCheckNodePort";
        let needs_port =
            |svc: &Service| svc.spec.kind == ServiceType::LoadBalancer && svc.keeps_outside_local();
        let port = |svc: &Service| {
            svc.metadata.rest.get("spec")?.get(PORT).filter(|port| **port != 0).cloned()
        };
        if !needs_port(self) || !needs_port(stored) || port(self).is_some() {
            return;
        }
        let spec = self.metadata.rest.get("spec").cloned();
        if let (Some(port), Some(Value::Object(mut spec))) = (port(stored), spec) {
            spec.insert(PORT.to_owned(), port);
            self.metadata.rest.set("spec", Some(Value::Object(spec)));
        }
    }

    /// Clears the fields that the new Service type does not use, unless the update changed them.
    ///
    /// Source: kubernetes/kubernetes:pkg/registry/core/service/strategy.go `dropTypeDependentFields`.
    pub(crate) fn drop_type_dependent_fields(&mut self, stored: &Service) {
        let kind = self.spec.kind;
        let Some(Value::Object(mut spec)) = self.metadata.rest.get("spec").cloned() else { return };
        let is_balanced = kind == ServiceType::LoadBalancer;
        let is_local = spec.get("externalTrafficPolicy").and_then(Value::as_str) == Some("Local");
        let has_address = kind != ServiceType::ExternalName;
        let is_external = has_address && self.is_on_nodes();
        for (field, is_used) in [
            ("allocateLoadBalancerNodePorts", is_balanced),
            ("clusterIPs", has_address),
            ("externalTrafficPolicy", is_external),
            ("healthCheckNodePort", is_balanced && is_local),
            ("internalTrafficPolicy", has_address),
            ("ipFamilies", has_address),
            ("ipFamilyPolicy", has_address),
            ("loadBalancerClass", is_balanced),
        ] {
            let before = stored.metadata.rest.get("spec").and_then(|spec| spec.get(field));
            if !is_used && spec.get(field) == before {
                spec.remove(field);
            }
        }
        self.metadata.rest.set("spec", (!spec.is_empty()).then_some(Value::Object(spec)));
    }

    /// Returns the session affinity timeout, or `None` without `ClientIP` affinity.
    pub fn affinity(&self) -> Option<Span> {
        if self.spec.session_affinity != "ClientIP" {
            return None;
        }
        let timeout = self.metadata.rest.at("/spec/sessionAffinityConfig/clientIP/timeoutSeconds");
        Some(timeout.and_then(Value::as_u64).map_or(DEFAULT_AFFINITY_TIMEOUT, Span::secs))
    }

    /// Whether the Service accepts external traffic through node ports or `externalIPs`.
    pub fn is_on_nodes(&self) -> bool {
        let addresses = || self.metadata.rest.at("/spec/externalIPs").and_then(Value::as_array);
        matches!(self.spec.kind, ServiceType::NodePort | ServiceType::LoadBalancer)
            || addresses().is_some_and(|ips| !ips.is_empty())
    }

    /// Returns the in-cluster Service that an `ExternalName` points to, if any.
    pub fn alias_inside(&self) -> Option<ObjectKey> {
        if self.spec.kind != ServiceType::ExternalName {
            return None;
        }
        let name = self.spec.external_name.trim_end_matches('.').strip_suffix(DOMAIN)?;
        let (name, namespace) = name.split_once('.')?;
        Some(ObjectKey::new(namespace, name))
    }

    /// Returns the load balancer addresses from the status.
    pub fn ingress(&self) -> impl Iterator<Item = &str> {
        let list = self.metadata.rest.at("/status/loadBalancer/ingress").and_then(Value::as_array);
        let has_address =
            |entry: &'_ Value| entry.get("ip").or_else(|| entry.get("hostname")).is_some();
        let entries = list.into_iter().flatten().filter(move |entry| has_address(entry));
        entries.filter_map(|entry| entry.get("ip").or_else(|| entry.get("hostname"))?.as_str())
    }

    /// Sets or clears the load balancer address in the status.
    pub fn set_ingress(&mut self, address: Option<&str>) {
        let status =
            address.map(|ip| json!({"loadBalancer": {"ingress": [{"ip": ip, "ipMode": "VIP"}]}}));
        self.metadata.rest.set("status", status);
    }

    /// Whether `topology-mode: Auto` is set, which allocates endpoints to zones in proportion to CPU.
    ///
    /// Source: kubernetes/endpointslice:utils.go `hintsEnabled`.
    pub fn shares_out_by_zone(&self) -> bool {
        let annotations = &self.metadata.annotations;
        let mode = TOPOLOGY_MODE.iter().find_map(|key| annotations.get(key));
        mode.is_some_and(|mode| mode == "Auto" || mode == "auto")
    }

    /// Returns an endpoint's hints for `trafficDistribution`. `PreferClose` is the old name of
    /// `PreferSameZone`. `topology-mode: Auto` takes precedence.
    ///
    /// Source: kubernetes/endpointslice:trafficdist/trafficdist.go.
    pub fn hints_for(&self, endpoint: &Endpoint) -> OptionalEndpointHints {
        let for_node = match self.spec_string("trafficDistribution") {
            Some("PreferSameNode") => true,
            Some("PreferClose" | "PreferSameZone") => false,
            Some(_) | None => return OptionalEndpointHints::default(),
        };
        if !endpoint.conditions.ready || self.shares_out_by_zone() {
            return OptionalEndpointHints::default();
        }
        let hint = |name: &Str| (!name.is_empty()).then(|| HintTarget { name: name.clone() });
        let for_zones: Vec<HintTarget> = hint(&endpoint.zone).into_iter().collect();
        let for_nodes: Vec<HintTarget> =
            hint(&endpoint.node_name).filter(|_| for_node).into_iter().collect();
        let is_empty = for_zones.is_empty() && for_nodes.is_empty();
        OptionalEndpointHints((!is_empty).then(|| Arc::new(EndpointHints { for_zones, for_nodes })))
    }
}

/// The topology hints of an endpoint. Usually empty.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(transparent)]
pub struct OptionalEndpointHints(Option<Arc<EndpointHints>>);

/// Empty hints are excluded from the hash, which is consistent with omitting them from JSON.
impl Hash for OptionalEndpointHints {
    fn hash<H: Hasher>(&self, state: &mut H) {
        if let Some(hints) = &self.0 {
            hints.hash(state);
        }
    }
}

/// The nodes and zones that should use an endpoint.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct EndpointHints {
    /// The zones that should use the endpoint.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub for_zones: Vec<HintTarget>,
    /// The nodes that should use the endpoint.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub for_nodes: Vec<HintTarget>,
}

/// The zone or node that a hint refers to.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(default)]
#[serde(rename = "Place")]
pub struct HintTarget {
    /// The name of the zone or node.
    pub name: Str,
}

impl OptionalEndpointHints {
    /// A hint for one zone.
    pub fn for_zone(zone: &Str) -> Self {
        let for_zones = vec![HintTarget { name: zone.clone() }];
        OptionalEndpointHints(Some(Arc::new(EndpointHints {
            for_zones,
            ..EndpointHints::default()
        })))
    }

    /// Returns the zone hints.
    pub fn zones(&self) -> &[HintTarget] {
        self.0.as_deref().map_or(&[], |hints| &hints.for_zones)
    }

    /// Returns the node hints.
    pub fn nodes(&self) -> &[HintTarget] {
        self.0.as_deref().map_or(&[], |hints| &hints.for_nodes)
    }

    /// Whether there are no hints.
    pub const fn is_empty(&self) -> bool {
        self.0.is_none()
    }

    /// Whether the hints include `node`, or `None` if there are no node hints.
    pub fn is_for_node(&self, node: &str) -> Option<bool> {
        contains_target(&self.0.as_ref()?.for_nodes, node)
    }

    /// Whether the hints include `zone`, or `None` if there are no zone hints.
    pub fn is_for_zone(&self, zone: &str) -> Option<bool> {
        contains_target(&self.0.as_ref()?.for_zones, zone)
    }
}

fn contains_target(targets: &[HintTarget], name: &str) -> Option<bool> {
    (!targets.is_empty()).then(|| targets.iter().any(|target| target.name == name))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::api::kind_behavior::Describe;
    use crate::api::{Kind, Object};

    fn make_service(json: Value) -> Service {
        let object = Object::from_json(Kind::Service, json).expect("a Service");
        object.as_kind::<Service>().expect("a Service").as_ref().clone()
    }

    #[test]
    fn traffic_settings_are_read_from_raw_json() {
        let plain = make_service(json!({"spec": {"ports": [{"port": 80}]}}));
        assert!(!plain.keeps_outside_local() && !plain.keeps_inside_local());
        assert_eq!((plain.affinity(), plain.ingress().count()), (None, 0));
        let mut svc = make_service(json!({"spec": {
            "type": "LoadBalancer", "externalTrafficPolicy": "Local", "sessionAffinity": "ClientIP",
            "sessionAffinityConfig": {"clientIP": {"timeoutSeconds": 30}},
        }}));
        assert!(svc.keeps_outside_local() && !svc.keeps_inside_local());
        assert_eq!(svc.affinity(), Some(Span::secs(30)));
        svc.set_ingress(Some("203.0.113.1"));
        assert_eq!(svc.ingress().collect::<Vec<_>>(), ["203.0.113.1"]);
        svc.set_ingress(None);
        assert_eq!(svc.ingress().count(), 0);
    }

    #[test]
    fn update_keeps_the_health_check_node_port() {
        let mut spec = json!({"type": "LoadBalancer", "externalTrafficPolicy": "Local"});
        let unset = make_service(json!({"spec": spec}));
        let mut with_port = |port: i32| {
            spec["healthCheckNodePort"] = port.into();
            make_service(json!({"spec": spec}))
        };
        let stored = with_port(30_100);
        for (mut new, expected) in
            [(unset, 30_100), (with_port(0), 30_100), (with_port(30_200), 30_200)]
        {
            new.prepare_for_update(&stored);
            assert_eq!(new.metadata.rest.at("/spec/healthCheckNodePort"), Some(&json!(expected)));
        }
    }

    #[test]
    fn traffic_distribution_sets_zone_and_node_hints() {
        let mut endpoint =
            Endpoint { node_name: "n1".into(), zone: "a".into(), ..Endpoint::default() };
        let with_mode = |mode: &str| make_service(json!({"spec": {"trafficDistribution": mode}}));
        assert!(with_mode("PreferSameNode").hints_for(&endpoint).is_empty(), "it is not ready");
        endpoint.conditions.ready = true;
        let hints = with_mode("PreferSameNode").hints_for(&endpoint);
        assert_eq!((hints.is_for_node("n1"), hints.is_for_zone("b")), (Some(true), Some(false)));
        let hints = with_mode("PreferClose").hints_for(&endpoint);
        assert_eq!((hints.is_for_node("n1"), hints.is_for_zone("a")), (None, Some(true)));
    }
}
