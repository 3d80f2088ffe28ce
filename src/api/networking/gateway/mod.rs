//! The Gateway API: Gateways and the route rules that lead external clients to Services.
//!
//! Its kinds are custom ones. A cluster knows none of them until somebody installs their definitions,
//! and nobody acts on them until a controller runs.
//!
//! | file | what lives there |
//! |---|---|
//! | `route_attachment` | attachment of routes to listeners and hostnames |
//! | `route_matching` | matching of requests to rules |
//! | `backend_refs` | backend references |
//!
//! Source: kubernetes-sigs/gateway-api:apis/v1/{gateway,httproute,referencegrant,shared}_types.go.

mod backend_refs;
mod route_attachment;
mod route_matching;

use serde::Deserialize;
use serde::de::DeserializeOwned;
use serde_json::{Value, json};

use crate::api::json_deserializer;
use crate::api::kind::CustomKind;
use crate::api::kind_metadata::{Facts, facts};
use crate::api::{Kind, LabelSelector, ObjectKey, Stored, Str, Time};

pub use backend_refs::{Fault, Grant, fault};
pub use route_attachment::{Refusal, accepts};
pub use route_matching::{Fit, Match, Request};

/// The API group.
pub const GROUP: &str = "gateway.networking.k8s.io";

const fn custom(facts: &'static Facts) -> Kind {
    Kind::Custom(CustomKind::known(facts))
}

/// Which controller acts on Gateways of this class.
pub const GATEWAY_CLASS: Kind = custom(&facts!(
    GatewayClass,
    "gatewayclasses",
    ["gc"],
    "gateway.networking.k8s.io/v1",
    CLUSTER,
    "gateway.networking.k8s.io/gatewayclasses",
    COUNTED,
    Stored
));
/// A door to the outside, with its listeners.
pub const GATEWAY: Kind = custom(&facts!(
    Gateway,
    "gateways",
    ["gtw"],
    "gateway.networking.k8s.io/v1",
    NAMESPACED,
    "gateway.networking.k8s.io/gateways",
    COUNTED,
    Stored
));
/// Rules that lead from Gateways to Services.
pub const HTTP_ROUTE: Kind = custom(&facts!(
    HTTPRoute,
    "httproutes",
    [],
    "gateway.networking.k8s.io/v1",
    NAMESPACED,
    "gateway.networking.k8s.io/httproutes",
    COUNTED,
    Stored
));
/// Who may lead into a namespace from others.
pub const REFERENCE_GRANT: Kind = custom(&facts!(
    ReferenceGrant,
    "referencegrants",
    ["refgrant"],
    "gateway.networking.k8s.io/v1",
    NAMESPACED,
    "gateway.networking.k8s.io/referencegrants",
    COUNTED,
    Stored
));

/// All of them that anybody acts on.
pub const KINDS: [Kind; 4] = [GATEWAY_CLASS, GATEWAY, HTTP_ROUTE, REFERENCE_GRANT];

/// A Gateway.
#[derive(Clone, Debug)]
pub struct GatewayRules {
    /// Its name.
    pub key: ObjectKey,
    /// The GatewayClass.
    pub class: Str,
    /// Where it listens.
    pub listeners: Vec<Listener>,
}

#[derive(Deserialize, Default)]
#[serde(rename_all = "camelCase", default)]
struct GatewaySpec {
    gateway_class_name: Str,
    listeners: Vec<Listener>,
}

/// One port of a Gateway, for one host or all.
#[derive(Clone, Debug, Default, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct Listener {
    /// Its name.
    pub name: Str,
    /// The host; empty means every one. `*.` in front stands for one or more names.
    pub hostname: Str,
    /// The port.
    pub port: i32,
    /// `HTTP`, `HTTPS`, `TLS`, `TCP` or `UDP`.
    pub protocol: Str,
    allowed_routes: AllowedRoutes,
}

#[derive(Clone, Debug, Default, Deserialize)]
#[serde(default)]
struct AllowedRoutes {
    namespaces: RouteNamespaces,
    kinds: Vec<RouteKind>,
}

#[derive(Clone, Debug, Default, Deserialize)]
#[serde(default)]
struct RouteNamespaces {
    from: From,
    selector: LabelSelector,
}

/// The namespaces whose routes a listener takes.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Deserialize)]
enum From {
    All,
    Selector,
    #[default]
    Same,
    None,
}

#[derive(Clone, Debug, Deserialize)]
struct RouteKind {
    #[serde(default = "group")]
    group: Str,
    kind: Str,
}

/// An HTTPRoute.
#[derive(Clone, Debug)]
pub struct RouteRules {
    /// Its name.
    pub key: ObjectKey,
    /// Since when it is there: of two that fit alike, the older one counts.
    pub since: Option<Time>,
    /// The Gateways to which it wants to belong.
    pub parents: Vec<Parent>,
    /// Its hosts; none means those of the listener.
    pub hostnames: Vec<Str>,
    /// Its rules.
    pub rules: Vec<Rule>,
}

#[derive(Deserialize, Default)]
#[serde(rename_all = "camelCase", default)]
struct RouteSpec {
    parent_refs: Vec<Parent>,
    hostnames: Vec<Str>,
    rules: Option<Vec<Rule>>,
}

/// A Gateway, or one listener of it, as a route names it.
#[derive(Clone, Debug, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Parent {
    #[serde(default = "group")]
    group: Str,
    #[serde(default = "gateway")]
    kind: Str,
    namespace: Option<Str>,
    name: Str,
    section_name: Option<Str>,
    port: Option<i32>,
}

impl Parent {
    /// The Gateway, as a route in `home` means it; none where it is something else.
    #[must_use]
    pub fn gateway(&self, home: &Str) -> Option<ObjectKey> {
        let is_gateway = self.group == GROUP && self.kind == "Gateway";
        let namespace = self.namespace.clone().unwrap_or_else(|| home.clone());
        is_gateway.then(|| ObjectKey::new(namespace, self.name.clone()))
    }
}

/// Requests that fit one of the matches go to one of the backends.
#[derive(Clone, Debug, Default, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct Rule {
    /// None means every request.
    pub matches: Vec<Match>,
    filters: Vec<Filter>,
    /// Where they lead.
    pub backend_refs: Vec<Backend>,
}

#[derive(Clone, Debug, Default, Deserialize)]
#[serde(default)]
struct Filter {
    #[serde(rename = "type")]
    kind: Str,
}

/// What a rule leads to.
#[derive(Clone, Debug, Deserialize)]
pub struct Backend {
    #[serde(default)]
    group: Str,
    #[serde(default = "service")]
    kind: Str,
    namespace: Option<Str>,
    name: Str,
    port: Option<i32>,
    #[serde(default = "one")]
    weight: u64,
}

fn group() -> Str {
    GROUP.into()
}

fn gateway() -> Str {
    arcstr::literal!("Gateway")
}

fn service() -> Str {
    arcstr::literal!("Service")
}

const fn one() -> u64 {
    1
}

/// The status of a new object until a controller acts on it; none for most kinds.
///
/// Source: kubernetes-sigs/gateway-api:apis/v1/{gatewayclass,gateway}_types.go, defaults of `Status`.
pub(crate) fn first(kind: Kind) -> Option<Value> {
    let waits = |condition: &str| json!({"type": condition, "status": "Unknown", "reason": "Pending", "message": "Waiting for controller", "lastTransitionTime": "1970-01-01T00:00:00Z"});
    if kind == GATEWAY_CLASS {
        return Some(json!({"conditions": [waits("Accepted")]}));
    }
    (kind == GATEWAY).then(|| json!({"conditions": [waits("Accepted"), waits("Programmed")]}))
}

/// The wanted state of an object; none when it has another shape.
fn spec<T: DeserializeOwned>(object: &Stored) -> Option<T> {
    json_deserializer::read(object.at("/spec")?).ok()
}

/// Why an object cannot be read: a field has another type than its definition says.
#[must_use]
pub fn misread(object: &Stored) -> Option<String> {
    fn why<'v, T: Deserialize<'v>>(spec: &'v Value) -> Option<String> {
        json_deserializer::read::<T>(spec).err().map(|why| why.to_string())
    }
    let spec = object.at("/spec")?;
    match object.kind {
        kind if kind == GATEWAY => why::<GatewaySpec>(spec),
        kind if kind == HTTP_ROUTE => why::<RouteSpec>(spec),
        kind if kind == REFERENCE_GRANT => why::<Grant>(spec),
        _ => None,
    }
}

impl GatewayRules {
    /// A stored Gateway; none when it has another shape.
    #[must_use]
    pub fn of(gateway: &Stored) -> Option<Self> {
        let GatewaySpec { gateway_class_name: class, listeners } = spec(gateway)?;
        Some(GatewayRules { key: gateway.metadata.key(), class, listeners })
    }
}

impl RouteRules {
    /// A stored HTTPRoute; none when it has another shape.
    #[must_use]
    pub fn of(route: &Stored) -> Option<Self> {
        let RouteSpec { parent_refs: parents, hostnames, rules } = spec(route)?;
        let (key, since) = (route.metadata.key(), route.metadata.creation_timestamp);
        let rules = rules.unwrap_or_else(|| vec![Rule::default()]);
        Some(RouteRules { key, since, parents, hostnames, rules })
    }
}

impl Rule {
    /// Whether the answer is another address, so that no backend is asked.
    #[must_use]
    pub fn redirects(&self) -> bool {
        self.filters.iter().any(|own| own.kind == "RequestRedirect")
    }

    /// The backend at a place between 0 and the sum of all weights; none where the sum is 0.
    #[must_use]
    pub fn backend_at(&self, mut place: u64) -> Option<&Backend> {
        self.backend_refs.iter().find(|own| {
            let is_it = place < own.weight;
            place = place.saturating_sub(own.weight);
            is_it
        })
    }

    /// The backends that get requests.
    pub fn leads_to(&self) -> impl Iterator<Item = &Backend> {
        self.backend_refs.iter().filter(|own| own.weight > 0)
    }

    /// A place at which such a backend stands; none where there is none that gets requests.
    #[must_use]
    pub fn place_of(&self, is_it: impl Fn(&Backend) -> bool) -> Option<u64> {
        let mut place = 0;
        for own in &self.backend_refs {
            if own.weight > 0 && is_it(own) {
                return Some(place);
            }
            place += own.weight;
        }
        None
    }

    /// The sum of the weights of all backends.
    #[must_use]
    pub fn weight(&self) -> u64 {
        self.backend_refs.iter().map(|own| own.weight).sum()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::api::{Effect, Object};
    use std::sync::Arc;

    pub(super) fn stored(kind: Kind, name: &str, spec: Value) -> Arc<Stored> {
        let json = json!({"metadata": {"namespace": "shop", "name": name}, "spec": spec});
        let Ok(Object::Stored(own)) = Object::from_json(kind, json) else { panic!("{kind}") };
        own
    }

    pub(super) fn route(spec: Value) -> RouteRules {
        RouteRules::of(&stored(HTTP_ROUTE, "r", spec)).expect("a route")
    }

    #[test]
    fn a_definition_brings_the_very_kinds_that_are_known_here() {
        for kind in [GATEWAY_CLASS, GATEWAY, HTTP_ROUTE, REFERENCE_GRANT] {
            let (known, version) = (kind.facts(), kind.api_version());
            let scope = known.namespaced;
            let brought = CustomKind::defined(version, known.name, known.plural, scope);
            assert_eq!(Kind::Custom(brought), kind);
            let own = Kind::Custom(brought).facts();
            assert_eq!((own.etcd, own.effect), (known.etcd, Effect::Stored));
        }
    }

    #[test]
    fn backends_share_requests_by_their_weights() {
        let backends = json!([{"name": "old", "port": 80, "weight": 9}, {"name": "off", "port": 80,
            "weight": 0}, {"name": "new", "port": 80}]);
        let own = route(json!({"rules": [{"backendRefs": backends}]}));
        let at = |place| own.rules[0].backend_at(place).map(|own| own.name.to_string());
        assert_eq!(own.rules[0].weight(), 10);
        assert_eq!((at(0), at(8)), (Some("old".into()), Some("old".into())));
        assert_eq!((at(9), at(10)), (Some("new".into()), None));
    }
}
