//! The subresources `log`, `exec` and `attach` of pods.
//!
//! Invariant: a line that no container printed begins with `[prova]`.
//!
//! | File | Contents |
//! |---|---|
//! | `container` | the container that a request names, and the connection to its kubelet |
//! | `log` | log options and streaming |
//! | `exec` | the requests of `exec` and `attach` sessions |
//! | `session_call` `session_output` | delivering them to a node, on a clone or for real; their output |

mod container;
mod exec;
mod log;
mod session_call;
mod session_output;

use std::sync::Arc;

use prova_api::{Kind, Pod};
use prova_apimachinery::message::Response;

use crate::etcd_reads::EtcdReader;
use crate::resource_routing::ResourceRoute;
use crate::{RequestOutcome, RestContext, status_responses};

pub(crate) use exec::{handle_session_request, is_session_request, prepare_session_call};
pub(crate) use log::LogFollower;
pub(crate) use session_call::SessionCall;
pub(crate) use session_output::SessionFollower;

/// Handles an authorized request for `pods/log`.
pub(crate) fn handle_log(
    env: RestContext<'_>,
    route: &ResourceRoute,
) -> Result<RequestOutcome, Response> {
    log::handle_log_request(env, &find_pod(env, route)?, &route.query)
}

/// Returns the pod that a route refers to, with its ephemeral containers added to its container list.
fn find_pod(env: RestContext<'_>, route: &ResourceRoute) -> Result<Arc<Pod>, Response> {
    let object = EtcdReader::new(env).get(Kind::Pod, &route.key());
    let pod = object.as_ref().and_then(|object| object.as_kind::<Pod>());
    let pod = pod.ok_or_else(|| status_responses::not_found("pods", &route.name))?;
    Ok(pod.clone().expand_ephemeral_containers())
}

/// Fails as the API server does when it cannot connect to a pod's kubelet.
pub(crate) fn check_kubelet_connection(env: RestContext<'_>, pod: &Pod) -> Result<(), Response> {
    let Err(reason) = container::connect_to_kubelet(env, pod) else { return Ok(()) };
    let error = reason.dial_error(&container::kubelet_endpoint(env, pod)?);
    Err(container::backend_error(&format!("error dialing backend: {error}")))
}
