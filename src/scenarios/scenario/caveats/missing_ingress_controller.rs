//! Caveats for an Ingress or Gateway API route whose controller is not among the manifests or is
//! not simulated.
//!
//! Simplified: such routes are ignored, so an external client cannot reach a `ClusterIP` Service that a real
//! cluster might expose through them.

use serde_json::Value;

use super::{Caveat, CaveatKind};
use crate::api::{Object, Service};
use crate::check::split_namespace_and_name;
use crate::plan::ExternalEntryPoint;
use crate::schema::Traffic;
use crate::target::FaultTarget;

/// Caveats for routes that might expose an otherwise internal Service.
pub(crate) fn unsimulated_route_caveats(objects: &[&Object], traffic: &[Traffic]) -> Vec<Caveat> {
    let outside = traffic.iter().filter(|client| {
        client.from.as_ref().is_some_and(|from| from.value == FaultTarget::Outside)
            && client.via.is_none()
    });
    let mut caveats = Vec::new();
    for client in outside {
        let (namespace, name) = split_namespace_and_name(&client.service.value);
        let called = objects.iter().filter_map(|object| object.as_kind::<Service>());
        let mut called = called
            .filter(|service| {
                service.metadata.namespace == namespace && service.metadata.name == name
            })
            .filter(|service| !service.is_on_nodes());
        if called.next().is_none() {
            continue;
        }
        if ExternalEntryPoint::for_client(client, objects).is_some() {
            continue;
        }
        let routes = objects.iter().filter(|object| {
            let is_route = ["Ingress", "HTTPRoute", "GRPCRoute", "TLSRoute", "TCPRoute"]
                .contains(&object.kind().name());
            is_route
                && object.meta().namespace == namespace
                && has_backend(&object.to_json()["spec"], name)
        });
        for route in routes {
            let client = Some(client.name.value.clone());
            caveats.push(Caveat { client, ..Caveat::new(route, "spec", CaveatKind::Opens) });
        }
    }
    caveats
}

/// Returns whether the routing rules reference the given Service as a backend.
pub(super) fn has_backend(rules: &Value, service: &str) -> bool {
    match rules {
        Value::Object(fields) => fields.iter().any(|(name, value)| {
            let matches = match name.as_str() {
                "service" => value["name"] == service,
                "backendRefs" => value
                    .as_array()
                    .is_some_and(|all| all.iter().any(|backend| backend["name"] == service)),
                _ => false,
            };
            matches || has_backend(value, service)
        }),
        Value::Array(items) => items.iter().any(|child| has_backend(child, service)),
        Value::Null | Value::Bool(_) | Value::Number(_) | Value::String(_) => false,
    }
}

#[cfg(test)]
mod tests {
    use crate::load::{Overrides, load};
    use crate::source::InMemorySources;

    #[test]
    fn ingress_without_controller_makes_external_requests_inconclusive() {
        let is_inconclusive = |from: &str| {
            let text = format!(
                r##"(title: "a", apply: [inline(r#"
apiVersion: v1
kind: Service
metadata: {{name: web}}
spec: {{ports: [{{port: 80}}]}}
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata: {{name: shop}}
spec: {{defaultBackend: {{service: {{name: web, port: {{number: 80}}}}}}}}
"#)], traffic: [(name: "c", service: "web", {from} rate: constant(1))],
expect: [requests(traffic: "c", lost_at_most: 0)])"##
            );
            let loaded = load(
                &["a.ron"],
                &Overrides::default(),
                &InMemorySources::new().with("a.ron", text),
            );
            let plan = loaded.value.unwrap_or_else(|| panic!("{:?}", loaded.diagnostics));
            plan.is_open(&plan.expect[0].value, true)
        };
        assert!(is_inconclusive("from: outside,"));
        assert!(!is_inconclusive(""), "it starts inside");
    }
}
