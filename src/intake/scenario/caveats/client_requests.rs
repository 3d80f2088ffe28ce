//! Caveats for requests that would fail only on a real cluster: pods that cannot resolve Services,
//! non-TCP ports, and entry points with restricted sources.

use super::{Caveat, Turn};
use crate::api::{Kind, Object, PodSpec, Service};
use crate::scenario::check::split_service;
use crate::scenario::manifest::selects;
use crate::scenario::schema::Traffic;
use crate::scenario::target::Target;

/// How the annotations of ingress-nginx begin, and those of them by which it refuses or limits clients.
/// Source: kubernetes/ingress-nginx:docs/user-guide/nginx-configuration/annotations.md.
const NGINX: &str = "nginx.ingress.kubernetes.io/";
const GUARDS: [&str; 5] = ["allowlist-", "auth-", "denylist-", "limit-", "whitelist-"];

/// Everything of that sort on the way of each client.
pub(in crate::scenario) fn hindered(objects: &[&Object], traffic: &[Traffic]) -> Vec<Caveat> {
    let find = |written: &str| {
        let (namespace, name) = split_service(written);
        let is_it =
            |own: &Service| own.metadata.namespace == namespace && own.metadata.name == name;
        objects
            .iter()
            .find_map(|own| Some((*own, own.as_kind::<Service>().filter(|it| is_it(it))?)))
    };
    let mut doubts = Vec::new();
    for client in traffic {
        let mut doubt = |object: &Object, field: &str| {
            let client = Some(client.name.value.clone());
            doubts.push(Caveat { client, ..Caveat::new(object, field, Turn::Blocks) });
        };
        let way: Vec<_> = std::iter::once(&client.service).chain(&client.through).collect();
        for (place, called) in way.iter().enumerate() {
            let Some((object, service)) = find(&called.value) else { continue };
            let ports = &service.spec.ports;
            if !ports.is_empty()
                && ports.iter().all(|own| ["UDP", "SCTP"].contains(&own.protocol.as_str()))
            {
                doubt(object, "spec.ports[].protocol");
            }
            // Its pods call the next Service by name.
            let callers =
                objects.iter().filter(|own| place + 1 < way.len() && selects(service, own));
            for caller in callers.filter(|own| own.pod_spec().is_some_and(asks_elsewhere)) {
                doubt(caller, "spec.dnsPolicy");
            }
        }
        if client.from.as_ref().is_none_or(|from| from.value == Target::Outside) {
            let Some((called, service)) = find(&client.service.value) else { continue };
            if has_source_ranges(called) {
                doubt(called, "spec.loadBalancerSourceRanges");
            }
            // A client with an address of its own calls the controller, and may meet any Ingress.
            let leads_there = |own: &Object| {
                let is_near = own.meta().namespace == service.metadata.namespace;
                client.url.is_some()
                    || is_near
                        && super::missing_ingress_controller::leads_to(
                            &own.to_json()["spec"],
                            &service.metadata.name,
                        )
            };
            for ingress in objects.iter().filter(|own| own.kind() == Kind::Ingress) {
                let guards = |key: &str| {
                    key.strip_prefix(NGINX)
                        .is_some_and(|rest| GUARDS.iter().any(|own| rest.starts_with(own)))
                };
                let guard = ingress.meta().annotations.iter().find(|(key, _)| guards(key));
                if let Some((key, _)) = guard.filter(|_| leads_there(ingress)) {
                    doubt(ingress, &format!("metadata.annotations[{key}]"));
                }
            }
        }
    }
    doubts
}

/// Whether the programs of a pod ask somebody else for names than the cluster's DNS.
fn asks_elsewhere(spec: &PodSpec) -> bool {
    !super::container_commands::knows_services(spec)
        || spec.rest.get("dnsPolicy").is_some_and(|own| own == "None")
}

fn has_source_ranges(service: &Object) -> bool {
    let json = service.to_json();
    let ranges = json["spec"]["loadBalancerSourceRanges"].as_array();
    ranges.is_some_and(|all| !all.is_empty() && all.iter().all(|own| own != "0.0.0.0/0"))
}
