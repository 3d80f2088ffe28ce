//! Caveats for an Ingress or Gateway API route whose controller is not among the manifests or is
//! not simulated.
//!
//! Simplified: nobody acts on such routes, so a client outside finds a `ClusterIP` closed that a real cluster
//! may serve through one.

use serde_json::Value;

use super::{Caveat, Turn};
use crate::api::{Object, Service};
use crate::scenario::check::split_service;
use crate::scenario::plan::Entry;
use crate::scenario::schema::Traffic;
use crate::scenario::target::Target;

/// Objects that may lead clients from outside to Services without a door of their own.
pub(in crate::scenario) fn beside(objects: &[&Object], traffic: &[Traffic]) -> Vec<Caveat> {
    let outside = traffic.iter().filter(|client| {
        client.from.as_ref().is_some_and(|from| from.value == Target::Outside)
            && client.via.is_none()
    });
    let mut doubts = Vec::new();
    for client in outside {
        let (namespace, name) = split_service(&client.service.value);
        let called = objects.iter().filter_map(|it| it.as_kind::<Service>());
        let mut called = called
            .filter(|it| it.metadata.namespace == namespace && it.metadata.name == name)
            .filter(|it| !it.is_on_nodes());
        if called.next().is_none() {
            continue;
        }
        if Entry::of(client, objects).is_some() {
            continue;
        }
        let routes = objects.iter().filter(|it| {
            let is_route = ["Ingress", "HTTPRoute", "GRPCRoute", "TLSRoute", "TCPRoute"]
                .contains(&it.kind().name());
            is_route && it.meta().namespace == namespace && leads_to(&it.to_json()["spec"], name)
        });
        for route in routes {
            let client = Some(client.name.value.clone());
            doubts.push(Caveat { client, ..Caveat::new(route, "spec", Turn::Opens) });
        }
    }
    doubts
}

/// Whether rules name a Service as their backend.
pub(super) fn leads_to(rules: &Value, service: &str) -> bool {
    match rules {
        Value::Object(fields) => fields.iter().any(|(name, value)| {
            let own = match name.as_str() {
                "service" => value["name"] == service,
                "backendRefs" => {
                    value.as_array().is_some_and(|all| all.iter().any(|own| own["name"] == service))
                }
                _ => false,
            };
            own || leads_to(value, service)
        }),
        Value::Array(items) => items.iter().any(|own| leads_to(own, service)),
        Value::Null | Value::Bool(_) | Value::Number(_) | Value::String(_) => false,
    }
}

#[cfg(test)]
mod tests {
    use crate::scenario::load::{Overrides, load};
    use crate::scenario::source::Texts;

    #[test]
    fn an_ingress_could_let_in_whom_the_service_does_not() {
        let of = |from: &str| {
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
            let loaded = load(&["a.ron"], &Overrides::default(), &Texts::new().with("a.ron", text));
            let plan = loaded.value.unwrap_or_else(|| panic!("{:?}", loaded.diagnostics));
            plan.is_open(&plan.expect[0].value, true)
        };
        assert!(of("from: outside,"));
        assert!(!of(""), "it starts inside");
    }
}
