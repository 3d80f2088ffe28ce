//! The subresources `log` and `exec` of pods.
//!
//! Invariant: a line that no container printed begins with `[prova]`.
//!
//! | File | Contents |
//! |---|---|
//! | `container` | the container that a request names, and the connection to its kubelet |
//! | `command_inputs` | the inputs of a container's command: downward API, Services, the date |
//! | `log` | log options and streaming |
//! | `exec` | the options of `exec`, and the programs that need the cluster |
//! | `files` `volumes` `written_files` | `cat` and `ls`; files of API objects; files that scripts wrote |
//! | `dns` `network` `http_clients` | name resolution and `nslookup`; connections; `wget` and `curl` |

mod command_inputs;
mod container;
mod dns;
mod exec;
mod files;
mod http_clients;
mod log;
mod network;
mod volumes;
mod written_files;

use prova_engine::api::{Kind, Pod};
use prova_protocol::message::Response;

use crate::etcd_reads::EtcdReader;
use crate::resource_routing::ResourceRoute;
use crate::{RequestOutcome, RestContext, status_responses};

pub(crate) use log::LogFollower;

/// Handles an authorized request for `pods/log` or `pods/exec`.
pub(crate) fn handle_pod_subresource(
    env: RestContext<'_>,
    route: &ResourceRoute,
) -> Result<RequestOutcome, Response> {
    let object = EtcdReader::new(env).get(Kind::Pod, &route.key());
    let pod = object.as_ref().and_then(|object| object.as_kind::<Pod>());
    let pod = pod.ok_or_else(|| status_responses::not_found("pods", &route.name))?;
    let pod = &pod.clone().expand_ephemeral_containers();
    if route.subresource == "log" {
        log::handle_log_request(env, pod, &route.query)
    } else {
        exec::handle_exec_request(env, pod, &route.query).map(RequestOutcome::Response)
    }
}
