//! Caveats for NetworkPolicies when the caller is unspecified.

use super::{Caveat, Turn};
use crate::api::network_policy::{PolicyDirection, PolicyRules};
use crate::api::{Object, ObjectMeta, PodSpec, Service};
use crate::programs::Catalog;
use crate::programs::shell::{self, Need};
use crate::scenario::check::split_service;
use crate::scenario::manifest::selects;
use crate::scenario::schema::Traffic;
use crate::wire::cri::ContainerIndex;

/// Policies that let in some pods and not others, before a Service that clients call of which nobody
/// says where they are: they begin in a pod without labels, and the real ones may have some.
pub(in crate::scenario) fn strangers(objects: &[&Object], traffic: &[Traffic]) -> Vec<Caveat> {
    let mut doubts = Vec::new();
    for client in traffic.iter().filter(|client| client.from.is_none() && client.via.is_none()) {
        let (namespace, name) = split_service(&client.service.value);
        let services = objects.iter().filter_map(|it| it.as_kind::<Service>());
        let mut called = services.filter(|it| {
            it.metadata.namespace == namespace && it.metadata.name == name && !it.is_on_nodes()
        });
        let Some(service) = called.next() else { continue };
        let behind: Vec<_> = objects.iter().filter(|it| selects(service, it)).collect();
        for policy in objects.iter().filter(|it| it.meta().namespace == namespace) {
            let Object::Stored(own) = policy else { continue };
            let rules = (own.kind == crate::api::Kind::NetworkPolicy).then(|| PolicyRules::of(own));
            let Some(rules) = rules.flatten() else { continue };
            let isolates = behind.iter().any(|it| {
                let labels = it.template().map_or(&it.meta().labels, |it| &it.metadata.labels);
                rules.isolates(PolicyDirection::Ingress, labels)
            });
            if isolates && rules.asks_who(PolicyDirection::Ingress) {
                let client = Some(client.name.value.clone());
                doubts.push(Caveat { client, ..Caveat::new(policy, "spec.ingress", Turn::Blocks) });
            }
        }
    }
    doubts
}

/// For whom the command of a container waits, one after the other.
pub(super) fn asked(
    catalog: &Catalog,
    spec: &PodSpec,
    index: ContainerIndex,
    meta: &ObjectMeta,
) -> Vec<Need> {
    let mut asked: Vec<Need> = Vec::new();
    // Each time one more of them is there.
    loop {
        let sight = |need: &Need| Some(asked.contains(need));
        let course = shell::course(catalog, (spec, index), meta, &sight);
        match course.and_then(|course| course.asks) {
            Some(need) if !asked.contains(&need) => asked.push(need),
            Some(_) | None => break,
        }
    }
    asked.retain(|need| need.service != shell::HERE);
    asked
}

#[cfg(test)]
mod tests {
    use crate::scenario::source::Texts;
    use crate::scenario::{Overrides, load};

    #[test]
    fn a_client_that_says_nothing_of_itself_may_be_one_whom_a_policy_lets_in() {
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
            let loaded = load(&["a.ron"], &Overrides::default(), &Texts::new().with("a.ron", text));
            let plan = loaded.value.unwrap_or_else(|| panic!("{:?}", loaded.diagnostics));
            plan.is_open(&plan.expect[0].value, true)
        };
        let some = "[{from: [{podSelector: {matchLabels: {app: shop}}}]}]";
        assert!(open(some, ""));
        assert!(!open(some, "from: node(\"n1\"),"), "a node is no pod");
        assert!(!open("[]", "") && !open("[{}]", ""), "nobody, or everybody");
    }
}
