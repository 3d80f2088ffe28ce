//! Resolves backend references to Service ports. Cross-namespace references require a ReferenceGrant.
//!
//! Source: kubernetes-sigs/gateway-api:apis/v1/shared_types.go `RouteConditionResolvedRefs`,
//! apis/v1/referencegrant_types.go `ReferenceGrantSpec`.

use serde::Deserialize;

use super::{GROUP, HttpBackendRef, parse_spec};
use crate::api::service::ServiceType;
use crate::api::{ObjectKey, Service, Str, Unstructured};

/// The reason that a backend reference is invalid. Requests to it get status 500.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum BackendRefError {
    /// The backend is in another namespace, and no ReferenceGrant allows it.
    RefNotPermitted,
    /// The backend is not a Service.
    InvalidKind,
    /// There is no such Service, or it has no such port.
    BackendNotFound,
    /// The port's protocol is not TCP.
    UnsupportedProtocol,
}

impl BackendRefError {
    /// Returns the reason for the `ResolvedRefs` condition.
    pub const fn reason(self) -> &'static str {
        match self {
            BackendRefError::RefNotPermitted => "RefNotPermitted",
            BackendRefError::InvalidKind => "InvalidKind",
            BackendRefError::BackendNotFound => "BackendNotFound",
            BackendRefError::UnsupportedProtocol => "UnsupportedProtocol",
        }
    }
}

/// The cross-namespace references that a ReferenceGrant allows.
#[derive(Clone, Debug, Default, Deserialize)]
#[serde(default)]
#[serde(rename = "Grant")]
pub struct ReferenceGrantSpec {
    from: Vec<ReferenceGrantPeer>,
    to: Vec<ReferenceGrantPeer>,
}

#[derive(Clone, Debug, Default, Deserialize)]
#[serde(default)]
#[serde(rename = "Granted")]
struct ReferenceGrantPeer {
    group: Str,
    kind: Str,
    namespace: Str,
    name: Option<Str>,
}

impl ReferenceGrantSpec {
    /// Parses a stored ReferenceGrant. Returns `None` if it is malformed.
    pub fn of(grant: &Unstructured) -> Option<Self> {
        parse_spec(grant)
    }

    /// Whether HTTPRoutes in `route_ns` may reference a Service in the grant's namespace.
    pub fn allows(&self, route_ns: &str, service: &str) -> bool {
        let is_from = |peer: &ReferenceGrantPeer| {
            peer.group == GROUP && peer.kind == "HTTPRoute" && peer.namespace == route_ns
        };
        let is_to = |peer: &ReferenceGrantPeer| {
            let is_named = peer.name.as_ref().is_none_or(|name| name == service);
            peer.group.is_empty() && peer.kind == "Service" && is_named
        };
        self.from.iter().any(is_from) && self.to.iter().any(is_to)
    }
}

impl HttpBackendRef {
    /// Returns the key of the Service. Its namespace defaults to `route_ns`.
    pub fn service(&self, route_ns: &Str) -> ObjectKey {
        let namespace = self.namespace.clone().unwrap_or_else(|| route_ns.clone());
        ObjectKey::new(namespace, self.name.clone())
    }

    /// Whether the backend refers to a Service.
    pub fn is_service(&self) -> bool {
        self.group.is_empty() && self.kind == "Service"
    }

    /// Returns the backend's port, or 0 if unset.
    pub fn port(&self) -> i32 {
        self.port.unwrap_or_default()
    }
}

/// Validates a backend reference of a route in the namespace `route_ns`. For a cross-namespace reference,
/// calls `granted` to check whether a ReferenceGrant allows it.
///
/// Simplified: the port's `appProtocol` is ignored.
pub fn backend_ref_error(
    (route_ns, backend): (&Str, &HttpBackendRef),
    granted: impl FnOnce(&ObjectKey) -> bool,
    service: Option<&Service>,
) -> Option<BackendRefError> {
    let key = backend.service(route_ns);
    if key.namespace != *route_ns && !granted(&key) {
        return Some(BackendRefError::RefNotPermitted);
    }
    if !backend.is_service() {
        return Some(BackendRefError::InvalidKind);
    }
    let service = service.filter(|service| service.spec.kind != ServiceType::ExternalName);
    let ports = service.map(|service| service.spec.ports.iter()).into_iter().flatten();
    match ports.into_iter().find(|port| Some(port.port) == backend.port) {
        None => Some(BackendRefError::BackendNotFound),
        Some(port) if !matches!(port.protocol.as_str(), "" | "TCP") => {
            Some(BackendRefError::UnsupportedProtocol)
        }
        Some(_) => None,
    }
}

#[cfg(test)]
mod tests {
    use super::super::REFERENCE_GRANT;
    use super::super::tests::make_unstructured;
    use super::*;
    use crate::api::{Kind, Object};
    use serde_json::{Value, json};

    #[test]
    fn reference_grant_matches_source_and_target() {
        let check = |kind: &str, namespace: &str, to: Value| {
            let from = json!([{"group": GROUP, "kind": kind, "namespace": namespace}]);
            let grant = make_unstructured(REFERENCE_GRANT, "g", json!({"from": from, "to": to}));
            ReferenceGrantSpec::of(&grant).expect("a grant").allows("shop", "cart")
        };
        let services = json!([{"group": "", "kind": "Service"}]);
        assert!(check("HTTPRoute", "shop", services.clone()));
        assert!(
            !check("Gateway", "shop", services.clone()) && !check("HTTPRoute", "other", services)
        );
        let named = |name: &str| json!([{"group": "", "kind": "Service", "name": name}]);
        assert!(
            check("HTTPRoute", "shop", named("cart")) && !check("HTTPRoute", "shop", named("bank"))
        );
    }

    #[test]
    fn backend_must_be_a_permitted_tcp_service_port() {
        let ports = json!([{"port": 80}, {"port": 53, "protocol": "UDP"}]);
        let object = Object::from_json(Kind::Service, json!({"spec": {"ports": ports}}));
        let object = object.expect("a Service");
        let service = object.as_kind::<Service>().expect("a Service");
        let check = |backend: Value, granted: bool, exists: bool| {
            let backend: HttpBackendRef = serde_json::from_value(backend).expect("a backend");
            let service = exists.then_some(service.as_ref());
            backend_ref_error((&"shop".into(), &backend), |_| granted, service)
        };
        let local = |port: i32| json!({"name": "cart", "port": port});
        assert_eq!(check(local(80), false, true), None);
        assert_eq!(check(local(80), false, false), Some(BackendRefError::BackendNotFound));
        assert_eq!(check(local(81), false, true), Some(BackendRefError::BackendNotFound));
        assert_eq!(check(local(53), false, true), Some(BackendRefError::UnsupportedProtocol));
        let foreign = json!({"name": "cart", "namespace": "other", "port": 80});
        assert_eq!(check(foreign.clone(), false, true), Some(BackendRefError::RefNotPermitted));
        assert_eq!(check(foreign, true, true), None);
        let bucket = json!({"group": "storage.example", "kind": "Bucket", "name": "cart"});
        assert_eq!(check(bucket, true, true), Some(BackendRefError::InvalidKind));
    }
}
