//! Resolves a rule's backend references: a Service port, in another namespace only with a
//! ReferenceGrant.
//!
//! Source: kubernetes-sigs/gateway-api:apis/v1/shared_types.go `RouteConditionResolvedRefs`,
//! apis/v1/referencegrant_types.go `ReferenceGrantSpec`.

use serde::Deserialize;

use super::{Backend, GROUP, spec};
use crate::api::service::ServiceType;
use crate::api::{ObjectKey, Service, Stored, Str};

/// Why requests cannot go to a backend: they get the answer 500.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Fault {
    /// It is in another namespace, where no ReferenceGrant allows it.
    RefNotPermitted,
    /// It is no Service.
    InvalidKind,
    /// There is no such Service, or it has no such port.
    BackendNotFound,
    /// The port does not speak TCP.
    UnsupportedProtocol,
}

impl Fault {
    /// The reason of the condition `ResolvedRefs`.
    #[must_use]
    pub const fn reason(self) -> &'static str {
        match self {
            Fault::RefNotPermitted => "RefNotPermitted",
            Fault::InvalidKind => "InvalidKind",
            Fault::BackendNotFound => "BackendNotFound",
            Fault::UnsupportedProtocol => "UnsupportedProtocol",
        }
    }
}

/// Whom a ReferenceGrant lets lead into its namespace.
#[derive(Clone, Debug, Default, Deserialize)]
#[serde(default)]
pub struct Grant {
    from: Vec<Granted>,
    to: Vec<Granted>,
}

#[derive(Clone, Debug, Default, Deserialize)]
#[serde(default)]
struct Granted {
    group: Str,
    kind: Str,
    namespace: Str,
    name: Option<Str>,
}

impl Grant {
    /// A stored ReferenceGrant; none when it has another shape.
    #[must_use]
    pub fn of(grant: &Stored) -> Option<Self> {
        spec(grant)
    }

    /// Whether HTTPRoutes of a namespace may lead to a Service here.
    #[must_use]
    pub fn allows(&self, home: &str, service: &str) -> bool {
        let is_from =
            |own: &Granted| own.group == GROUP && own.kind == "HTTPRoute" && own.namespace == home;
        let is_to = |own: &Granted| {
            let is_named = own.name.as_ref().is_none_or(|own| own == service);
            own.group.is_empty() && own.kind == "Service" && is_named
        };
        self.from.iter().any(is_from) && self.to.iter().any(is_to)
    }
}

impl Backend {
    /// The Service, as a route in `home` means it.
    #[must_use]
    pub fn service(&self, home: &Str) -> ObjectKey {
        let namespace = self.namespace.clone().unwrap_or_else(|| home.clone());
        ObjectKey::new(namespace, self.name.clone())
    }

    /// Whether it is a Service at all.
    #[must_use]
    pub fn is_service(&self) -> bool {
        self.group.is_empty() && self.kind == "Service"
    }

    /// Its port.
    #[must_use]
    pub fn port(&self) -> i32 {
        self.port.unwrap_or_default()
    }
}

/// What is wrong with a backend of a route in `home`; none when requests can go there. `granted` says
/// whether a ReferenceGrant allows it, which is asked only across namespaces.
///
/// Simplified: nobody looks at the port's `appProtocol`.
#[must_use]
pub fn fault(
    (home, backend): (&Str, &Backend),
    granted: impl FnOnce(&ObjectKey) -> bool,
    service: Option<&Service>,
) -> Option<Fault> {
    let key = backend.service(home);
    if key.namespace != *home && !granted(&key) {
        return Some(Fault::RefNotPermitted);
    }
    if !backend.is_service() {
        return Some(Fault::InvalidKind);
    }
    let service = service.filter(|own| own.spec.kind != ServiceType::ExternalName);
    let ports = service.map(|own| own.spec.ports.iter()).into_iter().flatten();
    match ports.into_iter().find(|own| Some(own.port) == backend.port) {
        None => Some(Fault::BackendNotFound),
        Some(port) if !matches!(port.protocol.as_str(), "" | "TCP") => {
            Some(Fault::UnsupportedProtocol)
        }
        Some(_) => None,
    }
}

#[cfg(test)]
mod tests {
    use super::super::{REFERENCE_GRANT, tests::stored};
    use super::*;
    use crate::api::{Kind, Object};
    use serde_json::{Value, json};

    #[test]
    fn a_namespace_says_who_may_lead_into_it() {
        let of = |kind: &str, namespace: &str, to: Value| {
            let from = json!([{"group": GROUP, "kind": kind, "namespace": namespace}]);
            let grant = stored(REFERENCE_GRANT, "g", json!({"from": from, "to": to}));
            Grant::of(&grant).expect("a grant").allows("shop", "cart")
        };
        let services = json!([{"group": "", "kind": "Service"}]);
        assert!(of("HTTPRoute", "shop", services.clone()));
        assert!(!of("Gateway", "shop", services.clone()) && !of("HTTPRoute", "other", services));
        let named = |name: &str| json!([{"group": "", "kind": "Service", "name": name}]);
        assert!(of("HTTPRoute", "shop", named("cart")) && !of("HTTPRoute", "shop", named("bank")));
    }

    #[test]
    fn a_backend_is_a_port_of_a_service_that_may_be_led_to() {
        let ports = json!([{"port": 80}, {"port": 53, "protocol": "UDP"}]);
        let object = Object::from_json(Kind::Service, json!({"spec": {"ports": ports}}));
        let object = object.expect("a Service");
        let service = object.as_kind::<Service>().expect("a Service");
        let of = |backend: Value, granted: bool, is_there: bool| {
            let backend: Backend = serde_json::from_value(backend).expect("a backend");
            let service = is_there.then_some(service.as_ref());
            fault((&"shop".into(), &backend), |_| granted, service)
        };
        let own = |port: i32| json!({"name": "cart", "port": port});
        assert_eq!(of(own(80), false, true), None);
        assert_eq!(of(own(80), false, false), Some(Fault::BackendNotFound));
        assert_eq!(of(own(81), false, true), Some(Fault::BackendNotFound));
        assert_eq!(of(own(53), false, true), Some(Fault::UnsupportedProtocol));
        let far = json!({"name": "cart", "namespace": "other", "port": 80});
        assert_eq!(of(far.clone(), false, true), Some(Fault::RefNotPermitted));
        assert_eq!(of(far, true, true), None);
        let bucket = json!({"group": "storage.example", "kind": "Bucket", "name": "cart"});
        assert_eq!(of(bucket, true, true), Some(Fault::InvalidKind));
    }
}
