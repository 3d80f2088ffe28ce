//! The Gateway API: Gateways and the rules that route external traffic to Services.
//!
//! These are custom kinds. They exist only after their CRDs are installed, and have no effect until a
//! controller runs.
//!
//! | File | Contents |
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

use crate::api::kind::CustomKind;
use crate::api::kind_metadata::{KindMetadata, facts};
use crate::api::{Kind, LabelSelector, ObjectKey, Str, Time, Unstructured, json_deserializer};

pub use backend_refs::{BackendRefError, ReferenceGrantSpec, backend_ref_error};
pub use route_attachment::{AttachmentError, accepted_hostnames};
pub use route_matching::{HttpRouteMatch, MatchScore, RouteRequest};

/// The API group.
pub const GROUP: &str = "gateway.networking.k8s.io";

const fn custom_kind(facts: &'static KindMetadata) -> Kind {
    Kind::Custom(CustomKind::known(facts))
}

/// The GatewayClass kind, which selects the controller of a Gateway.
pub const GATEWAY_CLASS: Kind = custom_kind(&facts!(
    GatewayClass,
    "gatewayclasses",
    ["gc"],
    "gateway.networking.k8s.io/v1",
    CLUSTER,
    "gateway.networking.k8s.io/gatewayclasses",
    COUNTED,
    Stored
));
/// The Gateway kind, which defines listeners for external traffic.
pub const GATEWAY: Kind = custom_kind(&facts!(
    Gateway,
    "gateways",
    ["gtw"],
    "gateway.networking.k8s.io/v1",
    NAMESPACED,
    "gateway.networking.k8s.io/gateways",
    COUNTED,
    Stored
));
/// The HTTPRoute kind, which routes requests from Gateways to Services.
pub const HTTP_ROUTE: Kind = custom_kind(&facts!(
    HTTPRoute,
    "httproutes",
    [],
    "gateway.networking.k8s.io/v1",
    NAMESPACED,
    "gateway.networking.k8s.io/httproutes",
    COUNTED,
    Stored
));
/// The ReferenceGrant kind, which allows cross-namespace references.
pub const REFERENCE_GRANT: Kind = custom_kind(&facts!(
    ReferenceGrant,
    "referencegrants",
    ["refgrant"],
    "gateway.networking.k8s.io/v1",
    NAMESPACED,
    "gateway.networking.k8s.io/referencegrants",
    COUNTED,
    Stored
));

/// The Gateway API kinds that are simulated.
pub const KINDS: [Kind; 4] = [GATEWAY_CLASS, GATEWAY, HTTP_ROUTE, REFERENCE_GRANT];

/// A parsed Gateway.
#[derive(Clone, Debug)]
pub struct GatewayRules {
    /// The namespace and name of the Gateway.
    pub key: ObjectKey,
    /// The name of the GatewayClass.
    pub class: Str,
    /// The Gateway's listeners.
    pub listeners: Vec<Listener>,
}

#[derive(Deserialize, Default)]
#[serde(rename_all = "camelCase", default)]
struct GatewaySpec {
    gateway_class_name: Str,
    listeners: Vec<Listener>,
}

/// A Gateway listener: a port, a protocol and an optional hostname.
#[derive(Clone, Debug, Default, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct Listener {
    /// The name of the listener.
    pub name: Str,
    /// The hostname. Empty matches all hosts, and a leading `*.` matches one or more labels.
    pub hostname: Str,
    /// The port to listen on.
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
    from: FromNamespaces,
    selector: LabelSelector,
}

/// The namespaces from which a listener accepts routes.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Deserialize)]
#[serde(rename = "From")]
enum FromNamespaces {
    All,
    Selector,
    #[default]
    Same,
    None,
}

#[derive(Clone, Debug, Deserialize)]
struct RouteKind {
    #[serde(default = "default_group")]
    group: Str,
    kind: Str,
}

/// A parsed HTTPRoute.
#[derive(Clone, Debug)]
pub struct RouteRules {
    /// The namespace and name of the route.
    pub key: ObjectKey,
    /// The route's creation time. If two routes are equally specific, the older one takes precedence.
    pub since: Option<Time>,
    /// The Gateways to attach to.
    pub parents: Vec<Parent>,
    /// The hostnames. If empty, the listener's hostname applies.
    pub hostnames: Vec<Str>,
    /// The routing rules.
    pub rules: Vec<HttpRouteRule>,
}

#[derive(Deserialize, Default)]
#[serde(rename_all = "camelCase", default)]
struct RouteSpec {
    parent_refs: Vec<Parent>,
    hostnames: Vec<Str>,
    rules: Option<Vec<HttpRouteRule>>,
}

/// A route's reference to a Gateway or one of its listeners.
#[derive(Clone, Debug, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Parent {
    #[serde(default = "default_group")]
    group: Str,
    #[serde(default = "default_parent_kind")]
    kind: Str,
    namespace: Option<Str>,
    name: Str,
    section_name: Option<Str>,
    port: Option<i32>,
}

impl Parent {
    /// Returns the key of the Gateway, or `None` for another kind. The namespace defaults to `route_ns`.
    pub fn gateway(&self, route_ns: &Str) -> Option<ObjectKey> {
        let is_gateway = self.group == GROUP && self.kind == "Gateway";
        let namespace = self.namespace.clone().unwrap_or_else(|| route_ns.clone());
        is_gateway.then(|| ObjectKey::new(namespace, self.name.clone()))
    }
}

/// Forwards matching requests to one of its backends.
#[derive(Clone, Debug, Default, Deserialize)]
#[serde(rename_all = "camelCase", default)]
#[serde(rename = "Rule")]
pub struct HttpRouteRule {
    /// The match conditions, of which a request must satisfy at least one. If the list is empty, all requests
    /// match.
    pub matches: Vec<HttpRouteMatch>,
    filters: Vec<HttpRouteFilter>,
    /// The backends to forward to.
    pub backend_refs: Vec<HttpBackendRef>,
}

#[derive(Clone, Debug, Default, Deserialize)]
#[serde(default)]
#[serde(rename = "Filter")]
struct HttpRouteFilter {
    #[serde(rename = "type")]
    kind: Str,
}

/// A weighted backend of a route rule.
#[derive(Clone, Debug, Deserialize)]
#[serde(rename = "Backend")]
pub struct HttpBackendRef {
    #[serde(default)]
    group: Str,
    #[serde(default = "default_backend_kind")]
    kind: Str,
    namespace: Option<Str>,
    name: Str,
    port: Option<i32>,
    #[serde(default = "default_weight")]
    weight: u64,
}

fn default_group() -> Str {
    GROUP.into()
}

fn default_parent_kind() -> Str {
    arcstr::literal!("Gateway")
}

fn default_backend_kind() -> Str {
    arcstr::literal!("Service")
}

const fn default_weight() -> u64 {
    1
}

/// Returns the default status of a new GatewayClass or Gateway.
///
/// Source: kubernetes-sigs/gateway-api:apis/v1/{gatewayclass,gateway}_types.go, defaults of `Status`.
pub(crate) fn initial_status(kind: Kind) -> Option<Value> {
    let pending = |condition: &str| json!({"type": condition, "status": "Unknown", "reason": "Pending", "message": "Waiting for controller", "lastTransitionTime": "1970-01-01T00:00:00Z"});
    if kind == GATEWAY_CLASS {
        return Some(json!({"conditions": [pending("Accepted")]}));
    }
    (kind == GATEWAY).then(|| json!({"conditions": [pending("Accepted"), pending("Programmed")]}))
}

/// Returns `None` if the spec is missing or malformed.
fn parse_spec<T: DeserializeOwned>(object: &Unstructured) -> Option<T> {
    json_deserializer::read(object.at("/spec")?).ok()
}

/// Returns the error message if a field of the spec has the wrong type.
pub fn spec_parse_error(object: &Unstructured) -> Option<String> {
    fn deserialization_error<'v, T: Deserialize<'v>>(spec: &'v Value) -> Option<String> {
        json_deserializer::read::<T>(spec).err().map(|error| error.to_string())
    }
    let spec = object.at("/spec")?;
    match object.kind {
        kind if kind == GATEWAY => deserialization_error::<GatewaySpec>(spec),
        kind if kind == HTTP_ROUTE => deserialization_error::<RouteSpec>(spec),
        kind if kind == REFERENCE_GRANT => deserialization_error::<ReferenceGrantSpec>(spec),
        _ => None,
    }
}

impl GatewayRules {
    /// Parses a stored Gateway. Returns `None` if it is malformed.
    pub fn of(gateway: &Unstructured) -> Option<Self> {
        let GatewaySpec { gateway_class_name: class, listeners } = parse_spec(gateway)?;
        Some(GatewayRules { key: gateway.metadata.key(), class, listeners })
    }
}

impl RouteRules {
    /// Parses a stored HTTPRoute. Returns `None` if it is malformed.
    pub fn of(route: &Unstructured) -> Option<Self> {
        let RouteSpec { parent_refs: parents, hostnames, rules } = parse_spec(route)?;
        let (key, since) = (route.metadata.key(), route.metadata.creation_timestamp);
        let rules = rules.unwrap_or_else(|| vec![HttpRouteRule::default()]);
        Some(RouteRules { key, since, parents, hostnames, rules })
    }
}

impl HttpRouteRule {
    /// Whether the rule redirects instead of forwarding to a backend.
    pub fn redirects(&self) -> bool {
        self.filters.iter().any(|filter| filter.kind == "RequestRedirect")
    }

    /// Picks a backend by weight. Returns `None` unless `offset` is less than the total weight.
    pub fn backend_at(&self, mut offset: u64) -> Option<&HttpBackendRef> {
        self.backend_refs.iter().find(|backend| {
            let matches = offset < backend.weight;
            offset = offset.saturating_sub(backend.weight);
            matches
        })
    }

    /// Returns the backends with a nonzero weight.
    pub fn leads_to(&self) -> impl Iterator<Item = &HttpBackendRef> {
        self.backend_refs.iter().filter(|backend| backend.weight > 0)
    }

    /// Finds the first matching backend with a nonzero weight, and returns the total weight of the backends
    /// before it.
    pub fn place_of(&self, matches: impl Fn(&HttpBackendRef) -> bool) -> Option<u64> {
        let mut offset = 0;
        for backend in &self.backend_refs {
            if backend.weight > 0 && matches(backend) {
                return Some(offset);
            }
            offset += backend.weight;
        }
        None
    }

    /// The sum of the weights of all backends.
    pub fn weight(&self) -> u64 {
        self.backend_refs.iter().map(|backend| backend.weight).sum()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::api::{KindSupport, Object};
    use std::sync::Arc;

    pub(super) fn make_unstructured(kind: Kind, name: &str, spec: Value) -> Arc<Unstructured> {
        let json = json!({"metadata": {"namespace": "shop", "name": name}, "spec": spec});
        let Ok(Object::Stored(object)) = Object::from_json(kind, json) else { panic!("{kind}") };
        object
    }

    pub(super) fn make_route(spec: Value) -> RouteRules {
        RouteRules::of(&make_unstructured(HTTP_ROUTE, "r", spec)).expect("a route")
    }

    #[test]
    fn crd_kinds_equal_the_predefined_gateway_kinds() {
        for kind in [GATEWAY_CLASS, GATEWAY, HTTP_ROUTE, REFERENCE_GRANT] {
            let (expected, version) = (kind.facts(), kind.api_version());
            let scope = expected.namespaced;
            let defined = CustomKind::defined(version, expected.name, expected.plural, scope);
            assert_eq!(Kind::Custom(defined), kind);
            let actual = Kind::Custom(defined).facts();
            assert_eq!((actual.etcd, actual.effect), (expected.etcd, KindSupport::Stored));
        }
    }

    #[test]
    fn backends_are_selected_by_weight() {
        let backends = json!([{"name": "old", "port": 80, "weight": 9}, {"name": "off", "port": 80,
            "weight": 0}, {"name": "new", "port": 80}]);
        let weighted = make_route(json!({"rules": [{"backendRefs": backends}]}));
        let at =
            |offset| weighted.rules[0].backend_at(offset).map(|backend| backend.name.to_string());
        assert_eq!(weighted.rules[0].weight(), 10);
        assert_eq!((at(0), at(8)), (Some("old".into()), Some("old".into())));
        assert_eq!((at(9), at(10)), (Some("new".into()), None));
    }
}
