//! Requests from outside to the servers in pods: the workstation's, `portforward`, and `proxy`.
//!
//! A request adds load and may be logged, so it is journaled like a write, as a `POST` whose body describes
//! the request. The `POST` goes to `/prova/network`, `…/portforward` or `…/proxy`. For an HTTP request, its body has
//! the fields `host`, `port`, `tls`, `method`, `path` and `headers`.
//!
//! | File | Contents |
//! |---|---|
//! | `api_calls` | a shell command's request to the API server itself |
//! | `encoding` | the JSON form of requests and replies |
//! | `proxy` | the pod and the port that a `proxy` path names |

mod api_calls;
mod encoding;
mod proxy;

use prova_api::{Kind, ObjectKey, Pod};
use prova_apimachinery::message::{JSON, Request, Response};
use prova_cluster::{ActorRole, Cluster};
use prova_kernel::{EventId, Sim, SimTime, Slot, Span, intervention};
use prova_shell::network::{NetworkReply, NetworkRequest};
use prova_wire::network_messages::{Exchange, LOOPBACK, NetworkMessage, Requester, tcp_endpoint};
use prova_wire::node_machine_messages::TargetEndpoint;
use serde_json::{Value, json};

use crate::request_info::RequestInfo;
use crate::status_responses::{bad_request, method_not_allowed, not_found};
use crate::{RequestOutcome, RestContext, api_server_reachability, auth, pods};

pub use api_calls::{indent_json, is_pretty_print, to_api_request};
pub use encoding::{decode_reply, encode_request};

pub(crate) const WORKSTATION_PATH: &str = "/prova/network";
/// Source: RFC 5737, a range for documentation.
const WORKSTATION_ADDRESS: &str = "198.51.100.1";
const TIMEOUT: Span = Span::secs(30);

/// A journaled request that is ready to be sent.
#[derive(Clone, Debug)]
pub(crate) struct OutsideRequest {
    request: NetworkRequest,
    /// The pod and its machine, for a request that passes through the API server.
    pod: Option<(TargetEndpoint, Slot)>,
    is_proxied: bool,
}

/// A request that waits for its reply.
#[derive(Clone, Debug)]
pub(crate) struct PendingReply {
    sent: OutsideRequest,
    id: u64,
    deadline: SimTime,
}

/// Whether this module handles the request.
pub(crate) fn is_network_request(info: &RequestInfo) -> bool {
    let names = (info.plural.as_str(), info.subresource.as_str());
    let is_core = info.group.is_empty() && info.version == "v1" && info.is_in_namespace;
    info.path == WORKSTATION_PATH
        || is_core && matches!(names, ("pods", "portforward") | ("pods" | "services", "proxy"))
}

/// Converts a client's request to its journaled form.
pub(crate) fn handle(
    env: RestContext<'_>,
    info: &RequestInfo,
    request: &Request,
) -> Result<RequestOutcome, Response> {
    authorize(env, info, request)?;
    let (path, sent) = if info.subresource == "proxy" {
        proxy::translate(info, request)
    } else if info.subresource == "portforward" && request.body.is_empty() {
        find_pod(env, &ObjectKey::new(&*info.namespace, &*info.name), None, false)?;
        return Ok(RequestOutcome::Response(Response::json(200, &json!({}))));
    } else if request.method == "POST" {
        (info.path.clone(), parse_body(info, request)?)
    } else {
        return Err(method_not_allowed());
    };
    let journaled = Request::new("POST", path).with_body(JSON, &encoding::request_to_json(&sent));
    let journaled = Request { caller: request.caller.clone(), ..journaled };
    // The workstation's request is already authorized, and names no pod that could be missing.
    if info.path != WORKSTATION_PATH {
        OutsideRequest::prepare(env, &journaled)?;
    }
    Ok(RequestOutcome::Write(journaled))
}

/// Authorizes a network request. A request from the workstation needs no RBAC permission, but its caller must
/// not be anonymous.
fn authorize(env: RestContext<'_>, info: &RequestInfo, request: &Request) -> Result<(), Response> {
    let user = auth::authenticate(env, &request.caller)?;
    if info.path == WORKSTATION_PATH && user.name != auth::ANONYMOUS {
        return Ok(());
    }
    auth::authorize(env, &user, &info.access_attributes())
}

fn parse_body(info: &RequestInfo, request: &Request) -> Result<NetworkRequest, Response> {
    let mut json = serde_json::from_slice(&request.body).map(Value::Object).unwrap_or_default();
    if let Some(port) = info.query.get("port") {
        json["port"] = port.parse::<u16>().ok().into();
    }
    encoding::request_from_json(&json).ok_or_else(|| bad_request("the body must be a JSON object with a port from 1 to 65535, and a path if it has a method"))
}

fn unavailable(message: &str) -> Response {
    Response::failure(503, "ServiceUnavailable", message)
}

/// Finds a running pod and the target port. `port` defaults to the pod's first declared port, or to 80 if it
/// declares no ports.
///
/// Source: kubernetes/kubernetes:pkg/registry/core/pod/strategy.go `ResourceLocation`.
fn find_pod(
    env: RestContext<'_>,
    key: &ObjectKey,
    port: Option<i32>,
    is_proxied: bool,
) -> Result<(TargetEndpoint, Slot), Response> {
    let object = env.sim.world().find(Kind::Pod, key);
    let pod = object
        .as_ref()
        .and_then(|object| object.as_kind::<Pod>())
        .ok_or_else(|| not_found("pods", &key.name))?;
    let machine =
        env.sim.world().runtime_of(&pod.spec.node_name).filter(|_| !pod.status.pod_ip.is_empty());
    let machine =
        machine.ok_or_else(|| bad_request(&format!("pod {} is not running", key.name)))?;
    let declared = pod.spec.containers.iter().find_map(|container| container.ports.first());
    let port = port.or(declared.map(|port| port.container_port)).unwrap_or(80);
    let target = tcp_endpoint(key.clone(), &pod.status.pod_ip, port);
    if !is_proxied {
        pods::check_kubelet_connection(env, pod)?;
    } else if !api_server_reachability::is_reachable_from_server(env, machine) {
        return Err(dial_error(&target, "i/o timeout"));
    }
    Ok((target, machine))
}

fn dial_error(TargetEndpoint { address, port, .. }: &TargetEndpoint, reason: &str) -> Response {
    unavailable(&format!("error trying to reach service: dial tcp {address}:{port}: {reason}"))
}

impl OutsideRequest {
    pub(crate) fn prepare(
        env: RestContext<'_>,
        journaled: &Request,
    ) -> Result<OutsideRequest, Response> {
        let mut info = RequestInfo::parse(journaled);
        let (request, is_proxied) = (parse_body(&info, journaled)?, info.subresource == "proxy");
        if is_proxied && let NetworkRequest::Http { method, .. } = &request {
            info = RequestInfo::parse(&Request::new(method, journaled.target.clone()));
        }
        authorize(env, &info, journaled)?;
        let pod = match &request {
            _ if info.path == WORKSTATION_PATH => None,
            _ if is_proxied => Some(proxy::find_target(env, &info)?),
            NetworkRequest::Connect { port, .. } | NetworkRequest::Http { port, .. } => {
                Some(find_pod(
                    env,
                    &ObjectKey::new(&*info.namespace, &*info.name),
                    Some((*port).into()),
                    false,
                )?)
            }
            NetworkRequest::Resolve { .. } | NetworkRequest::Ping { .. } => {
                return Err(bad_request("only TCP is forwarded"));
            }
        };
        Ok(OutsideRequest { request, pod, is_proxied })
    }

    /// Sends the request into the simulation. Simplified: pods and NetworkPolicies see the workstation's
    /// address as the source of requests through the API server's proxy.
    pub(crate) fn submit(self, sim: &mut Sim<Cluster>, cause: EventId) -> PendingReply {
        let (id, client) = (
            sim.intervene(Slot::OUTSIDE, intervention::EXTERNAL_REQUEST).0,
            sim.world().directory().slot(ActorRole::Kubectl),
        );
        let source =
            if self.pod.is_some() && !self.is_proxied { LOOPBACK } else { WORKSTATION_ADDRESS };
        let mut exchange =
            Exchange::new((client, Requester::Outside(id)), self.request.clone(), source.into());
        LOOPBACK.clone_into(&mut exchange.address);
        let (to, message) = match self.pod.clone() {
            Some((target, machine)) => (machine, NetworkMessage::Serve(exchange, target)),
            None => (client, NetworkMessage::Route(exchange)),
        };
        sim.inject_because(cause, to, message);
        PendingReply { sent: self, id, deadline: sim.now() + TIMEOUT }
    }
}

impl PendingReply {
    pub(crate) fn poll(&self, sim: &mut Sim<Cluster>) -> Option<Response> {
        let late =
            (sim.now() >= self.deadline).then(|| NetworkReply::TimedOut { address: String::new() });
        let reply = sim.world_mut().take_outside_reply(self.id).or(late)?;
        let Some((target, _)) = self.sent.pod.as_ref().filter(|_| self.sent.is_proxied) else {
            return Some(Response::json(200, &encoding::reply_to_json(reply)));
        };
        let NetworkReply::Http { status, headers, body, .. } = reply else {
            return Some(dial_error(
                target,
                encoding::reply_to_json(reply)["message"].as_str().unwrap_or_default(),
            ));
        };
        let media_type = headers.into_iter().find(|(name, _)| name == "Content-Type");
        let content_type = media_type.map_or_else(|| "text/plain".to_owned(), |(_, value)| value);
        Some(Response { status, content_type, body, ..Response::default() })
    }
}
