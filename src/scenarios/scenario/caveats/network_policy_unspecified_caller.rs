//! Caveats for NetworkPolicies when the caller is unspecified.

use super::{Caveat, CaveatKind};
use crate::api::network_policy::{PolicyDirection, PolicyRules};
use crate::api::{Object, ObjectMeta, PodSpec, Service};
use crate::check::split_namespace_and_name;
use crate::images::Catalog;
use crate::images::commands::{self, ServiceDependency};
use crate::manifest::is_selected_by_service;
use crate::schema::Traffic;
use crate::wire::cri::ContainerIndex;

/// Caveats for policies that admit only some pods when a client's source is unspecified. Such a client is
/// simulated as an unlabelled pod, but the real one may have labels.
pub(crate) fn unspecified_caller_caveats(objects: &[&Object], traffic: &[Traffic]) -> Vec<Caveat> {
    let mut caveats = Vec::new();
    for client in traffic.iter().filter(|client| client.from.is_none() && client.via.is_none()) {
        let (namespace, name) = split_namespace_and_name(&client.service.value);
        let services = objects.iter().filter_map(|object| object.as_kind::<Service>());
        let mut called = services.filter(|service| {
            service.metadata.namespace == namespace
                && service.metadata.name == name
                && !service.is_on_nodes()
        });
        let Some(service) = called.next() else { continue };
        let backends: Vec<_> =
            objects.iter().filter(|object| is_selected_by_service(service, object)).collect();
        for policy in objects.iter().filter(|object| object.meta().namespace == namespace) {
            let Object::Stored(stored) = policy else { continue };
            let rules =
                (stored.kind == crate::api::Kind::NetworkPolicy).then(|| PolicyRules::of(stored));
            let Some(rules) = rules.flatten() else { continue };
            let isolates = backends.iter().any(|object| {
                let labels = object
                    .template()
                    .map_or(&object.meta().labels, |template| &template.metadata.labels);
                rules.isolates(PolicyDirection::Ingress, labels)
            });
            if isolates && rules.asks_who(PolicyDirection::Ingress) {
                let client = Some(client.name.value.clone());
                caveats.push(Caveat {
                    client,
                    ..Caveat::new(policy, "spec.ingress", CaveatKind::Blocks)
                });
            }
        }
    }
    caveats
}

/// The Services that a container's command waits for, in order.
pub(super) fn awaited_services(
    catalog: &Catalog,
    spec: &PodSpec,
    index: ContainerIndex,
    meta: &ObjectMeta,
) -> Vec<ServiceDependency> {
    let mut awaited: Vec<ServiceDependency> = Vec::new();
    // Each iteration makes one more Service available.
    loop {
        let lookup = |need: &ServiceDependency| Some(awaited.contains(need));
        let behavior = commands::predict_behavior(catalog, (spec, index), meta, &lookup);
        match behavior.and_then(|behavior| behavior.asks) {
            Some(need) if !awaited.contains(&need) => awaited.push(need),
            Some(_) | None => break,
        }
    }
    awaited.retain(|need| need.service != commands::LOCALHOST);
    awaited
}

#[cfg(test)]
mod tests {
    use crate::source::InMemorySources;
    use crate::{Overrides, load};

    #[test]
    fn pod_selector_policy_is_inconclusive_when_traffic_source_is_unspecified() {
        let open = |policy: &str, from: &str| {
            let text = format!(
                r##"(title: "a", apply: [inline(r#"
apiVersion: v1
kind: Pod
metadata: {{name: web, labels: {{app: web}}}}
spec: {{containers: [{{name: web, image: "nginx:1.27"}}]}}
---
apiVersion: v1
kind: Service
metadata: {{name: web}}
spec: {{selector: {{app: web}}, ports: [{{port: 80}}]}}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: {{name: rules}}
spec: {{podSelector: {{}}, ingress: {policy}}}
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
        let some = "[{from: [{podSelector: {matchLabels: {app: shop}}}]}]";
        assert!(open(some, ""));
        assert!(!open(some, "from: node(\"n1\"),"), "a node is not a pod");
        assert!(!open("[]", "") && !open("[{}]", ""), "nobody, or everybody");
    }
}
