//! The `proxy` subresource of pods and Services, whose name is `[SCHEME:]NAME[:PORT]`.
//!
//! Simplified: links in a page are not rewritten, and a path without its final slash is not redirected.

use prova_api::{EndpointSlice, Kind, ObjectKey, Service};
use prova_apimachinery::message::{Request, Response};
use prova_kernel::{Slot, fnv};
use prova_shell::network::NetworkRequest;
use prova_wire::node_machine_messages::TargetEndpoint;

use super::{find_pod, unavailable};
use crate::RestContext;
use crate::request_info::RequestInfo;
use crate::status_responses::{bad_request, not_found};

/// Source: kubernetes/apimachinery:pkg/util/net/port_split.go `SplitSchemeNamePort`.
fn split_name(text: &str) -> Option<(&str, &str)> {
    match text.split(':').collect::<Vec<_>>()[..] {
        [name] => Some((name, "")),
        [name, port] | ["" | "http" | "https", name, port] => Some((name, port)),
        _ => None,
    }
}

/// Returns the path to record in the journal, and the request to forward to the pod.
pub(super) fn translate(info: &RequestInfo, request: &Request) -> (String, NetworkRequest) {
    let RequestInfo { namespace, plural, name, .. } = info;
    let (path, query) =
        request.target.split_at(request.target.find('?').unwrap_or(request.target.len()));
    let path = format!("/{}{query}", path.splitn(9, '/').nth(8).unwrap_or_default());
    let headers = vec![("User-Agent".to_owned(), request.user_agent.clone())];
    let (host, tls, method) = (name.clone(), name.starts_with("https:"), request.method.clone());
    let sent =
        NetworkRequest::Http { host, port: 80, tls, method, path, headers, body: Vec::new() };
    (format!("/api/v1/namespaces/{namespace}/{plural}/{name}/proxy"), sent)
}

/// Source: kubernetes/kubernetes:pkg/registry/core/service/storage/storage.go `ResourceLocation`.
pub(super) fn find_target(
    env: RestContext<'_>,
    info: &RequestInfo,
) -> Result<(TargetEndpoint, Slot), Response> {
    let invalid = || {
        bad_request(&format!(
            "invalid {} request {:?}",
            info.plural.trim_end_matches('s'),
            info.name
        ))
    };
    let (name, port) = split_name(&info.name).ok_or_else(invalid)?;
    let (key, number) =
        (ObjectKey::new(&*info.namespace, name), port.parse::<u16>().ok().map(i32::from));
    if info.plural == "pods" {
        return if number.is_some() || port.is_empty() {
            find_pod(env, &key, number, true)
        } else {
            Err(invalid())
        };
    }
    let object = env.sim.world().find(Kind::Service, &key);
    let service = object
        .as_ref()
        .and_then(|object| object.as_kind::<Service>())
        .ok_or_else(|| not_found("services", name))?;
    let port = match service.spec.ports.iter().find(|entry| Some(entry.port) == number) {
        Some(entry) => entry.name.as_str(),
        None if number.is_some() => {
            return Err(unavailable(&format!("no service port {port} found for service {name:?}")));
        }
        None => port,
    };
    let mut ready = Vec::new();
    for object in env.sim.world().stored(Kind::EndpointSlice) {
        let owner = object.meta().labels.get("kubernetes.io/service-name");
        if object.meta().namespace == key.namespace
            && owner == Some(&key.name)
            && let Some(slice) = object.as_kind::<EndpointSlice>()
            && let Some(entry) = slice.ports.iter().find(|entry| entry.name == port)
        {
            let endpoints = slice.endpoints.iter().filter(|endpoint| endpoint.conditions.ready);
            ready
                .extend(endpoints.filter_map(|endpoint| {
                    Some((endpoint.target_ref.as_ref()?.key(), entry.port))
                }));
        }
    }
    let hash = usize::try_from(fnv::hash_64(&format!("{} {name}", env.sim.now().as_nanos())) >> 32)
        .unwrap_or(0);
    let chosen = hash.checked_rem(ready.len()).and_then(|index| ready.get(index));
    let (pod, port) = chosen.ok_or_else(|| {
        unavailable(&format!("no endpoints available for service {:?}", info.name))
    })?;
    find_pod(env, pod, Some(*port), true)
}
