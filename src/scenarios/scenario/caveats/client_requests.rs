//! Caveats for requests that would fail only on a real cluster: pods that cannot resolve Services,
//! non-TCP ports, and entry points with restricted sources.

use super::{Caveat, CaveatKind};
use crate::api::{Kind, Object, PodSpec, Service};
use crate::check::split_namespace_and_name;
use crate::manifest::is_selected_by_service;
use crate::schema::Traffic;
use crate::target::FaultTarget;

/// The ingress-nginx annotations that reject or rate-limit clients.
/// Source: kubernetes/ingress-nginx:docs/user-guide/nginx-configuration/annotations.md.
const NGINX_ANNOTATION_PREFIX: &str = "nginx.ingress.kubernetes.io/";
const ACCESS_CONTROL_PREFIXES: [&str; 5] =
    ["allowlist-", "auth-", "denylist-", "limit-", "whitelist-"];

/// The caveats along each client's request path.
pub(crate) fn request_caveats(objects: &[&Object], traffic: &[Traffic]) -> Vec<Caveat> {
    let find = |reference: &str| {
        let (namespace, name) = split_namespace_and_name(reference);
        let matches = |service: &Service| {
            service.metadata.namespace == namespace && service.metadata.name == name
        };
        objects.iter().find_map(|object| {
            Some((*object, object.as_kind::<Service>().filter(|service| matches(service))?))
        })
    };
    let mut caveats = Vec::new();
    for client in traffic {
        let mut add_caveat = |object: &Object, field: &str| {
            let client = Some(client.name.value.clone());
            caveats.push(Caveat { client, ..Caveat::new(object, field, CaveatKind::Blocks) });
        };
        let chain: Vec<_> = std::iter::once(&client.service).chain(&client.through).collect();
        for (index, called) in chain.iter().enumerate() {
            let Some((object, service)) = find(&called.value) else { continue };
            let ports = &service.spec.ports;
            if !ports.is_empty()
                && ports.iter().all(|port| ["UDP", "SCTP"].contains(&port.protocol.as_str()))
            {
                add_caveat(object, "spec.ports[].protocol");
            }
            // The pods behind this Service call the next Service by its DNS name.
            let callers = objects.iter().filter(|object| {
                index + 1 < chain.len() && is_selected_by_service(service, object)
            });
            for caller in
                callers.filter(|object| object.pod_spec().is_some_and(bypasses_cluster_dns))
            {
                add_caveat(caller, "spec.dnsPolicy");
            }
        }
        if client.from.as_ref().is_none_or(|from| from.value == FaultTarget::Outside) {
            let Some((called, service)) = find(&client.service.value) else { continue };
            if has_source_ranges(called) {
                add_caveat(called, "spec.loadBalancerSourceRanges");
            }
            // A client with a URL sends requests to the ingress controller, so any Ingress could match.
            let routes_to_service = |object: &Object| {
                let same_namespace = object.meta().namespace == service.metadata.namespace;
                client.url.is_some()
                    || same_namespace
                        && super::missing_ingress_controller::has_backend(
                            &object.to_json()["spec"],
                            &service.metadata.name,
                        )
            };
            for ingress in objects.iter().filter(|object| object.kind() == Kind::Ingress) {
                let guards = |key: &str| {
                    key.strip_prefix(NGINX_ANNOTATION_PREFIX).is_some_and(|rest| {
                        ACCESS_CONTROL_PREFIXES.iter().any(|prefix| rest.starts_with(prefix))
                    })
                };
                let guard = ingress.meta().annotations.iter().find(|(key, _)| guards(key));
                if let Some((key, _)) = guard.filter(|_| routes_to_service(ingress)) {
                    add_caveat(ingress, &format!("metadata.annotations[{key}]"));
                }
            }
        }
    }
    caveats
}

fn bypasses_cluster_dns(spec: &PodSpec) -> bool {
    !super::container_commands::uses_cluster_dns(spec)
        || spec.rest.get("dnsPolicy").is_some_and(|policy| policy == "None")
}

fn has_source_ranges(service: &Object) -> bool {
    let json = service.to_json();
    let ranges = json["spec"]["loadBalancerSourceRanges"].as_array();
    ranges.is_some_and(|cidrs| !cidrs.is_empty() && cidrs.iter().all(|cidr| cidr != "0.0.0.0/0"))
}
