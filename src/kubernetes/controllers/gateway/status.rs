//! The status conditions of Gateway API objects, with the specification's reasons.

use serde_json::{Value, json};

use crate::api::gateway::{GROUP, GatewayRules, Listener, Parent, RouteRules};
use crate::api::{Service, Unstructured};
use crate::wire::gateway_routing_table::{GatewayProgram, GatewayTable, StatusAddress};

use super::super::controller_trait::ControllerView;

pub(super) struct GatewayStatusBuilder<'r> {
    pub(super) view: &'r ControllerView<'r>,
    pub(super) table: &'r GatewayTable,
    pub(super) program: &'r GatewayProgram,
}

/// A condition's status, reason and message.
type ConditionResult<'v> = (bool, &'v str, String);

impl GatewayStatusBuilder<'_> {
    pub(super) fn class_status(&self, class: &Unstructured) -> Value {
        let message = "Handled by Traefik controller".to_owned();
        let existing = class.at("/status/conditions");
        let accepted =
            self.build_condition(class, existing, "Accepted", (true, "Handled", message));
        json!({"conditions": [accepted]})
    }

    pub(super) fn gateway_status(
        &self,
        (object, gateway): (&Unstructured, &GatewayRules),
    ) -> Value {
        let listeners: Vec<Value> = gateway
            .listeners
            .iter()
            .map(|listener| self.listener_status(object, (gateway, listener)))
            .collect();
        let invalid: Vec<&str> = gateway
            .listeners
            .iter()
            .filter(|listener| self.program.refuses(listener).is_some())
            .map(|listener| listener.name.as_str())
            .collect();
        let accepted = match (invalid.len(), gateway.listeners.len()) {
            (0, _) => (true, "Accepted", "all listeners are served".to_owned()),
            (failed, total) => {
                (failed < total, "ListenersNotValid", format!("not served: {}", invalid.join(", ")))
            }
        };
        let programmed = if !accepted.0 {
            (false, "Invalid", "no listener is served".to_owned())
        } else {
            (true, "Programmed", "requests are taken".to_owned())
        };
        let existing = object.at("/status/conditions");
        json!({
            "addresses": self.gateway_addresses(),
            "conditions": [
                self.build_condition(object, existing, "Accepted", accepted),
                self.build_condition(object, existing, "Programmed", programmed),
            ],
            "listeners": listeners,
        })
    }

    /// The Gateway addresses, if the controller is configured to publish any.
    fn gateway_addresses(&self) -> Vec<Value> {
        let address = |kind: &str, value: &str| json!({"type": kind, "value": value});
        match &self.program.address {
            None => Vec::new(),
            Some(StatusAddress::Stated(kind, value)) => vec![address(kind, value)],
            Some(StatusAddress::OfService(key)) => {
                let service = self.view.caches.get::<Service>(key);
                let ips = service.into_iter().flat_map(|service| service.ingress());
                ips.map(|ip| address("IPAddress", ip)).collect()
            }
        }
    }

    fn listener_status(&self, object: &Unstructured, target: (&GatewayRules, &Listener)) -> Value {
        let (gateway, listener) = target;
        let before = object.at("/status/listeners").and_then(Value::as_array);
        let mut before = before.into_iter().flatten();
        let existing = before.find(|entry| entry["name"] == listener.name.as_str());
        let existing = existing.map(|entry| &entry["conditions"]);
        let condition = |kind: &str, result| self.build_condition(object, existing, kind, result);
        let refused = self.program.refuses(listener);
        let accepted = match refused {
            None => (true, "Accepted", "the listener is served".to_owned()),
            Some(reason) => {
                let Listener { port, protocol, .. } = listener;
                (false, reason, format!("nobody listens on port {port} for {protocol}"))
            }
        };
        let programmed = match refused {
            None => (true, "Programmed", "requests are taken".to_owned()),
            Some(_) => (false, "Invalid", "the listener is not accepted".to_owned()),
        };
        let kinds = if refused == Some("UnsupportedProtocol") {
            json!([])
        } else {
            json!([{"group": GROUP, "kind": "HTTPRoute"}])
        };
        let attached = self.table.routes().filter(|route| {
            let mut parents = route.parents.iter().filter(|parent| {
                parent.gateway(&route.key.namespace).is_some_and(|key| key == gateway.key)
            });
            // A route counts as attached even if the listener itself is not accepted.
            // Source: apis/v1/gateway_types.go `ListenerStatus.AttachedRoutes`.
            let attach = |parent| self.table.attach(self.program, target, (route, parent));
            parents.any(|parent| !matches!(attach(parent), Err(Some(_))))
        });
        json!({
            "name": listener.name,
            "attachedRoutes": attached.count(),
            "supportedKinds": kinds,
            "conditions": [
                condition("Accepted", accepted),
                condition("Programmed", programmed),
                condition("ResolvedRefs", (true, "ResolvedRefs", String::new())),
            ],
        })
    }

    /// The status of an HTTPRoute, or null if this controller manages none of its parents.
    pub(super) fn route_status(&self, object: &Unstructured, route: &RouteRules) -> Value {
        let raw = object.at("/spec/parentRefs").and_then(Value::as_array);
        let raw = raw.into_iter().flatten().zip(&route.parents);
        let parents = raw.filter_map(|(raw, parent)| {
            let gateway = self.table.parent(self.program.controller, (route, parent))?;
            let mut parent_ref = json!({"group": GROUP, "kind": "Gateway"});
            if let (Some(parent_ref), Some(raw)) = (parent_ref.as_object_mut(), raw.as_object()) {
                parent_ref.extend(raw.clone());
            }
            let before = object.at("/status/parents").and_then(Value::as_array);
            let existing = before.into_iter().flatten().find(|entry| entry["parentRef"] == parent_ref);
            let existing = existing.map(|entry| &entry["conditions"]);
            let accepted = self.check_route_accepted(gateway, (route, parent));
            Some(json!({
                "controllerName": self.program.controller,
                "parentRef": parent_ref,
                "conditions": [
                    self.build_condition(object, existing, "Accepted", accepted),
                    self.build_condition(object, existing, "ResolvedRefs", self.check_backend_refs(route)),
                ],
            }))
        });
        let parents: Vec<Value> = parents.collect();
        if parents.is_empty() && object.at("/status").is_none() {
            return Value::Null;
        }
        json!({"parents": parents})
    }

    /// Checks whether any listener accepts the route. If none does, reports the rejection reason from the
    /// listener that came closest to matching.
    fn check_route_accepted(
        &self,
        gateway: &GatewayRules,
        route: (&RouteRules, &Parent),
    ) -> ConditionResult<'static> {
        let attach = |listener| self.table.attach(self.program, (gateway, listener), route);
        let results: Vec<_> = gateway.listeners.iter().map(attach).collect();
        if results.iter().any(Result::is_ok) {
            return (true, "Accepted", format!("Gateway {} takes the route", gateway.key));
        }
        let rejection = results.into_iter().filter_map(Result::err).flatten().max();
        let reason = rejection.map_or("NoMatchingParent", |rejection| rejection.reason());
        (false, reason, format!("no listener of Gateway {} takes the route", gateway.key))
    }

    /// Whether all backends exist and may be referenced. If not, reports the first invalid one.
    fn check_backend_refs(&self, route: &RouteRules) -> ConditionResult<'static> {
        let namespace = &route.key.namespace;
        let backends = route.rules.iter().flat_map(|rule| &rule.backend_refs);
        let mut invalid = backends.filter_map(|backend| {
            let key = backend.service(namespace);
            let service = self.view.caches.get::<Service>(&key).map(AsRef::as_ref);
            Some((self.table.fault(namespace, backend, service)?, key, backend.port()))
        });
        let first = invalid.next();
        first.map_or((true, "ResolvedRefs", String::new()), |(fault, key, port)| {
            (false, fault.reason(), format!("requests to {key}:{port} get the answer 500"))
        })
    }

    /// Keeps `lastTransitionTime` if the status is unchanged.
    fn build_condition(
        &self,
        object: &Unstructured,
        existing: Option<&Value>,
        kind: &str,
        (is_true, reason, message): ConditionResult<'_>,
    ) -> Value {
        let status = if is_true { "True" } else { "False" };
        let mut existing = existing.and_then(Value::as_array).into_iter().flatten();
        let before = existing.find(|entry| entry["type"] == kind && entry["status"] == status);
        let since = before.map(|entry| entry["lastTransitionTime"].clone());
        json!({
            "type": kind,
            "status": status,
            "reason": reason,
            "message": message,
            "observedGeneration": object.metadata.generation,
            "lastTransitionTime": since.unwrap_or_else(|| json!(self.view.now)),
        })
    }
}
