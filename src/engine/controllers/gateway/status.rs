//! The status conditions of Gateway API objects, with the specification's reasons.

use serde_json::{Value, json};

use crate::api::gateway::{GROUP, GatewayRules, Listener, Parent, RouteRules};
use crate::api::{Service, Unstructured};
use crate::wire::gateway_routing_table::{GatewayProgram, GatewayTable, StatusAddress};

use super::super::controller_trait::View;

/// What the objects are judged by.
pub(super) struct Report<'r> {
    pub(super) view: &'r View<'r>,
    pub(super) table: &'r GatewayTable,
    pub(super) program: &'r GatewayProgram,
}

/// Whether something holds, the reason in a word, and in a sentence.
type Verdict<'v> = (bool, &'v str, String);

impl Report<'_> {
    /// The status of a GatewayClass.
    pub(super) fn class(&self, class: &Unstructured) -> Value {
        let message = "Handled by Traefik controller".to_owned();
        let known = class.at("/status/conditions");
        let accepted = self.condition((class, known), "Accepted", (true, "Handled", message));
        json!({"conditions": [accepted]})
    }

    /// The status of a Gateway.
    pub(super) fn gateway(&self, (object, gateway): (&Unstructured, &GatewayRules)) -> Value {
        let listeners: Vec<Value> =
            gateway.listeners.iter().map(|own| self.listener(object, (gateway, own))).collect();
        let wrong: Vec<&str> = gateway
            .listeners
            .iter()
            .filter(|own| self.program.refuses(own).is_some())
            .map(|own| own.name.as_str())
            .collect();
        let accepted = match (wrong.len(), gateway.listeners.len()) {
            (0, _) => (true, "Accepted", "all listeners are served".to_owned()),
            (some, all) => {
                (some < all, "ListenersNotValid", format!("not served: {}", wrong.join(", ")))
            }
        };
        let programmed = if !accepted.0 {
            (false, "Invalid", "no listener is served".to_owned())
        } else {
            (true, "Programmed", "requests are taken".to_owned())
        };
        let known = object.at("/status/conditions");
        json!({
            "addresses": self.addresses(),
            "conditions": [
                self.condition((object, known), "Accepted", accepted),
                self.condition((object, known), "Programmed", programmed),
            ],
            "listeners": listeners,
        })
    }

    /// Under which addresses its Gateways can be reached, as far as an option tells it to say so.
    fn addresses(&self) -> Vec<Value> {
        let of = |kind: &str, value: &str| json!({"type": kind, "value": value});
        match &self.program.address {
            None => Vec::new(),
            Some(StatusAddress::Stated(kind, value)) => vec![of(kind, value)],
            Some(StatusAddress::OfService(key)) => {
                let service = self.view.caches.get::<Service>(key);
                let all = service.into_iter().flat_map(|own| own.ingress());
                all.map(|own| of("IPAddress", own)).collect()
            }
        }
    }

    fn listener(&self, object: &Unstructured, own: (&GatewayRules, &Listener)) -> Value {
        let (gateway, listener) = own;
        let before = object.at("/status/listeners").and_then(Value::as_array);
        let mut before = before.into_iter().flatten();
        let known = before.find(|it| it["name"] == listener.name.as_str());
        let known = known.map(|it| &it["conditions"]);
        let condition = |kind: &str, why| self.condition((object, known), kind, why);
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
            // One that is not served itself counts them, too.
            // Source: apis/v1/gateway_types.go `ListenerStatus.AttachedRoutes`.
            let attach = |parent| self.table.attach(self.program, own, (route, parent));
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

    /// The status of an HTTPRoute; null where none of its parents belongs to this controller.
    pub(super) fn route(&self, object: &Unstructured, route: &RouteRules) -> Value {
        let written = object.at("/spec/parentRefs").and_then(Value::as_array);
        let written = written.into_iter().flatten().zip(&route.parents);
        let parents = written.filter_map(|(written, parent)| {
            let gateway = self.table.parent(self.program.controller, (route, parent))?;
            let mut named = json!({"group": GROUP, "kind": "Gateway"});
            if let (Some(named), Some(written)) = (named.as_object_mut(), written.as_object()) {
                named.extend(written.clone());
            }
            let before = object.at("/status/parents").and_then(Value::as_array);
            let known = before.into_iter().flatten().find(|own| own["parentRef"] == named);
            let known = known.map(|own| &own["conditions"]);
            let accepted = self.accepted(gateway, (route, parent));
            Some(json!({
                "controllerName": self.program.controller,
                "parentRef": named,
                "conditions": [
                    self.condition((object, known), "Accepted", accepted),
                    self.condition((object, known), "ResolvedRefs", self.resolved(route)),
                ],
            }))
        });
        let parents: Vec<Value> = parents.collect();
        if parents.is_empty() && object.at("/status").is_none() {
            return Value::Null;
        }
        json!({"parents": parents})
    }

    /// Whether a listener of a Gateway takes a route; else what the one says that came closest.
    fn accepted(&self, gateway: &GatewayRules, route: (&RouteRules, &Parent)) -> Verdict<'static> {
        let attach = |own| self.table.attach(self.program, (gateway, own), route);
        let all: Vec<_> = gateway.listeners.iter().map(attach).collect();
        if all.iter().any(Result::is_ok) {
            return (true, "Accepted", format!("Gateway {} takes the route", gateway.key));
        }
        let why = all.into_iter().filter_map(Result::err).flatten().max();
        let reason = why.map_or("NoMatchingParent", |why| why.reason());
        (false, reason, format!("no listener of Gateway {} takes the route", gateway.key))
    }

    /// Whether all backends of a route are there and may be led to; else the first that is not.
    fn resolved(&self, route: &RouteRules) -> Verdict<'static> {
        let home = &route.key.namespace;
        let backends = route.rules.iter().flat_map(|rule| &rule.backend_refs);
        let mut wrong = backends.filter_map(|backend| {
            let key = backend.service(home);
            let service = self.view.caches.get::<Service>(&key).map(AsRef::as_ref);
            Some((self.table.fault(home, backend, service)?, key, backend.port()))
        });
        let first = wrong.next();
        first.map_or((true, "ResolvedRefs", String::new()), |(fault, key, port)| {
            (false, fault.reason(), format!("requests to {key}:{port} get the answer 500"))
        })
    }

    /// A condition; it keeps its time while it holds, or does not, as before.
    fn condition(
        &self,
        (object, known): (&Unstructured, Option<&Value>),
        kind: &str,
        (holds, reason, message): Verdict<'_>,
    ) -> Value {
        let status = if holds { "True" } else { "False" };
        let mut known = known.and_then(Value::as_array).into_iter().flatten();
        let before = known.find(|own| own["type"] == kind && own["status"] == status);
        let since = before.map(|own| own["lastTransitionTime"].clone());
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
