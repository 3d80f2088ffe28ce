//! A Service's traffic settings and the load balancer addresses that a cloud assigned.
//!
//! Few Services say any of it, so these fields have no room of their own in the type: they rest with
//! what is left over of the object, and are read from there.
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

/// How long a client stays with its pod if nobody says.
/// Source: kubernetes/kubernetes:staging/src/k8s.io/api/core/v1/types.go
/// `DefaultClientIPServiceAffinitySeconds`.
pub(crate) const AFFINITY: Span = Span::hours(3);

/// Whether the endpoints of a Service are shared out among the zones, and what that was called first.
const TOPOLOGY_MODE: [&str; 2] =
    ["service.kubernetes.io/topology-aware-hints", "service.kubernetes.io/topology-mode"];

/// Where the names of a cluster's Services end.
const DOMAIN: &str = ".svc.cluster.local";

impl Service {
    fn said(&self, field: &str) -> Option<&str> {
        self.metadata.rest.get("spec")?.get(field)?.as_str()
    }

    /// `externalTrafficPolicy: Local`: connections from outside go to pods of the node they reach.
    #[must_use]
    pub fn keeps_outside_local(&self) -> bool {
        self.said("externalTrafficPolicy") == Some("Local")
    }

    /// `internalTrafficPolicy: Local`: connections from a node go to its own pods only.
    #[must_use]
    pub fn keeps_inside_local(&self) -> bool {
        self.said("internalTrafficPolicy") == Some("Local")
    }

    /// Keeps the port where a balancer asks for the health of a node, unless another one is stated.
    ///
    /// Source: kubernetes/kubernetes:pkg/registry/core/service/strategy.go `patchAllocatedValues`.
    pub(crate) fn keep_health_port(&mut self, stored: &Service) {
        const PORT: &str = "healthCheckNodePort";
        let needs_one =
            |own: &Service| own.spec.kind == ServiceType::LoadBalancer && own.keeps_outside_local();
        let port = |own: &Service| {
            own.metadata.rest.get("spec")?.get(PORT).filter(|port| **port != 0).cloned()
        };
        if !needs_one(self) || !needs_one(stored) || port(self).is_some() {
            return;
        }
        let spec = self.metadata.rest.get("spec").cloned();
        if let (Some(port), Some(Value::Object(mut spec))) = (port(stored), spec) {
            spec.insert(PORT.to_owned(), port);
            self.metadata.rest.set("spec", Some(Value::Object(spec)));
        }
    }

    /// Takes out what only the type of `stored` could make use of, unless it was changed, too.
    ///
    /// Source: kubernetes/kubernetes:pkg/registry/core/service/strategy.go `dropTypeDependentFields`.
    pub(crate) fn leave_type_of(&mut self, stored: &Service) {
        let kind = self.spec.kind;
        let Some(Value::Object(mut spec)) = self.metadata.rest.get("spec").cloned() else { return };
        let is_balanced = kind == ServiceType::LoadBalancer;
        let is_local = spec.get("externalTrafficPolicy").and_then(Value::as_str) == Some("Local");
        let has_address = kind != ServiceType::ExternalName;
        let is_outside = has_address && self.is_on_nodes();
        for (field, is_used) in [
            ("allocateLoadBalancerNodePorts", is_balanced),
            ("clusterIPs", has_address),
            ("externalTrafficPolicy", is_outside),
            ("healthCheckNodePort", is_balanced && is_local),
            ("internalTrafficPolicy", has_address),
            ("ipFamilies", has_address),
            ("ipFamilyPolicy", has_address),
            ("loadBalancerClass", is_balanced),
        ] {
            let before = stored.metadata.rest.get("spec").and_then(|own| own.get(field));
            if !is_used && spec.get(field) == before {
                spec.remove(field);
            }
        }
        self.metadata.rest.set("spec", (!spec.is_empty()).then_some(Value::Object(spec)));
    }

    /// How long a client stays with the pod it was sent to; none when every connection is on its own.
    #[must_use]
    pub fn affinity(&self) -> Option<Span> {
        if self.spec.session_affinity != "ClientIP" {
            return None;
        }
        let said = self.metadata.rest.at("/spec/sessionAffinityConfig/clientIP/timeoutSeconds");
        Some(said.and_then(Value::as_u64).map_or(AFFINITY, Span::secs))
    }

    /// Whether nodes take connections to it from outside: on a port of every node, or at `externalIPs`.
    #[must_use]
    pub fn is_on_nodes(&self) -> bool {
        let addresses = || self.metadata.rest.at("/spec/externalIPs").and_then(Value::as_array);
        matches!(self.spec.kind, ServiceType::NodePort | ServiceType::LoadBalancer)
            || addresses().is_some_and(|own| !own.is_empty())
    }

    /// The Service of this cluster for which an `ExternalName` is another name; none where its name
    /// leads elsewhere.
    #[must_use]
    pub fn alias_inside(&self) -> Option<ObjectKey> {
        if self.spec.kind != ServiceType::ExternalName {
            return None;
        }
        let name = self.spec.external_name.trim_end_matches('.').strip_suffix(DOMAIN)?;
        let (name, namespace) = name.split_once('.')?;
        Some(ObjectKey::new(namespace, name))
    }

    /// The addresses outside that a cloud gave it.
    pub fn ingress(&self) -> impl Iterator<Item = &str> {
        let list = self.metadata.rest.at("/status/loadBalancer/ingress").and_then(Value::as_array);
        let name = |own: &'_ Value| own.get("ip").or_else(|| own.get("hostname")).is_some();
        let own = list.into_iter().flatten().filter(move |own| name(own));
        own.filter_map(|own| own.get("ip").or_else(|| own.get("hostname"))?.as_str())
    }

    /// Writes the address that a cloud gave it into its status, or takes it out.
    pub fn set_ingress(&mut self, address: Option<&str>) {
        let status =
            address.map(|ip| json!({"loadBalancer": {"ingress": [{"ip": ip, "ipMode": "VIP"}]}}));
        self.metadata.rest.set("status", status);
    }

    /// `topology-mode: Auto`: its endpoints are shared out among the zones by their CPU.
    ///
    /// Source: kubernetes/endpointslice:utils.go `hintsEnabled`.
    #[must_use]
    pub fn shares_out_by_zone(&self) -> bool {
        let annotations = &self.metadata.annotations;
        let said = TOPOLOGY_MODE.iter().find_map(|key| annotations.get(key));
        said.is_some_and(|said| said == "Auto" || said == "auto")
    }

    /// The hints for an endpoint that `trafficDistribution` asks for; `PreferClose` is the older name
    /// of `PreferSameZone`. `topology-mode: Auto` overrides it.
    ///
    /// Source: kubernetes/endpointslice:trafficdist/trafficdist.go.
    #[must_use]
    pub fn hints_for(&self, endpoint: &Endpoint) -> Hints {
        let for_node = match self.said("trafficDistribution") {
            Some("PreferSameNode") => true,
            Some("PreferClose" | "PreferSameZone") => false,
            Some(_) | None => return Hints::default(),
        };
        if !endpoint.conditions.ready || self.shares_out_by_zone() {
            return Hints::default();
        }
        let one = |name: &Str| (!name.is_empty()).then(|| Place { name: name.clone() });
        let for_zones: Vec<Place> = one(&endpoint.zone).into_iter().collect();
        let for_nodes: Vec<Place> =
            one(&endpoint.node_name).filter(|_| for_node).into_iter().collect();
        let is_empty = for_zones.is_empty() && for_nodes.is_empty();
        Hints((!is_empty).then(|| Arc::new(EndpointHints { for_zones, for_nodes })))
    }
}

/// For whom an endpoint is meant first; most are for everybody.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(transparent)]
pub struct Hints(Option<Arc<EndpointHints>>);

/// No hint leaves no trace in what is hashed, as a field that is not written leaves none in JSON.
impl Hash for Hints {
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
    /// Zones.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub for_zones: Vec<Place>,
    /// Nodes.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub for_nodes: Vec<Place>,
}

/// A zone or a node by its name.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(default)]
pub struct Place {
    /// The name.
    pub name: Str,
}

impl Hints {
    /// A hint for one zone.
    #[must_use]
    pub fn for_zone(zone: &Str) -> Self {
        let for_zones = vec![Place { name: zone.clone() }];
        Hints(Some(Arc::new(EndpointHints { for_zones, ..EndpointHints::default() })))
    }

    /// The zones that it is meant for.
    #[must_use]
    pub fn zones(&self) -> &[Place] {
        self.0.as_deref().map_or(&[], |hints| &hints.for_zones)
    }

    /// The nodes that it is meant for.
    #[must_use]
    pub fn nodes(&self) -> &[Place] {
        self.0.as_deref().map_or(&[], |hints| &hints.for_nodes)
    }

    /// Whether there is none.
    #[must_use]
    pub const fn is_empty(&self) -> bool {
        self.0.is_none()
    }

    /// Whether it is meant for a node; none when it has no hint for nodes.
    #[must_use]
    pub fn is_for_node(&self, node: &str) -> Option<bool> {
        is_for(&self.0.as_ref()?.for_nodes, node)
    }

    /// Whether it is meant for a zone; none when it has no hint for zones.
    #[must_use]
    pub fn is_for_zone(&self, zone: &str) -> Option<bool> {
        is_for(&self.0.as_ref()?.for_zones, zone)
    }
}

fn is_for(places: &[Place], name: &str) -> Option<bool> {
    (!places.is_empty()).then(|| places.iter().any(|place| place.name == name))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::api::kind_behavior::Describe;
    use crate::api::{Kind, Object};

    fn service(json: Value) -> Service {
        let object = Object::from_json(Kind::Service, json).expect("a Service");
        object.as_kind::<Service>().expect("a Service").as_ref().clone()
    }

    #[test]
    fn what_is_said_of_traffic_is_read_from_what_was_written() {
        let plain = service(json!({"spec": {"ports": [{"port": 80}]}}));
        assert!(!plain.keeps_outside_local() && !plain.keeps_inside_local());
        assert_eq!((plain.affinity(), plain.ingress().count()), (None, 0));
        let mut own = service(json!({"spec": {
            "type": "LoadBalancer", "externalTrafficPolicy": "Local", "sessionAffinity": "ClientIP",
            "sessionAffinityConfig": {"clientIP": {"timeoutSeconds": 30}},
        }}));
        assert!(own.keeps_outside_local() && !own.keeps_inside_local());
        assert_eq!(own.affinity(), Some(Span::secs(30)));
        own.set_ingress(Some("203.0.113.1"));
        assert_eq!(own.ingress().collect::<Vec<_>>(), ["203.0.113.1"]);
        own.set_ingress(None);
        assert_eq!(own.ingress().count(), 0);
    }

    #[test]
    fn an_update_keeps_the_port_for_questions_about_health() {
        let mut spec = json!({"type": "LoadBalancer", "externalTrafficPolicy": "Local"});
        let unstated = service(json!({"spec": spec}));
        let mut with = |port: i32| {
            spec["healthCheckNodePort"] = port.into();
            service(json!({"spec": spec}))
        };
        let stored = with(30_100);
        for (mut new, kept) in [(unstated, 30_100), (with(0), 30_100), (with(30_200), 30_200)] {
            new.prepare_for_update(&stored);
            assert_eq!(new.metadata.rest.at("/spec/healthCheckNodePort"), Some(&json!(kept)));
        }
    }

    #[test]
    fn endpoints_are_hinted_for_their_zone_and_their_node() {
        let mut end = Endpoint { node_name: "n1".into(), zone: "a".into(), ..Endpoint::default() };
        let of = |wish: &str| service(json!({"spec": {"trafficDistribution": wish}}));
        assert!(of("PreferSameNode").hints_for(&end).is_empty(), "it is not ready");
        end.conditions.ready = true;
        let hints = of("PreferSameNode").hints_for(&end);
        assert_eq!((hints.is_for_node("n1"), hints.is_for_zone("b")), (Some(true), Some(false)));
        let hints = of("PreferClose").hints_for(&end);
        assert_eq!((hints.is_for_node("n1"), hints.is_for_zone("a")), (None, Some(true)));
    }
}
