//! The REST layer, which serves Kubernetes API requests from the state of a simulated cluster.
//!
//! [`handle`] maps a request to a response without sockets, threads or clocks. Reads use etcd's current
//! revisions and have no side effects. Writes are returned to the caller, which journals them and sends them
//! through the simulated API server.
//!
//! | File | Contents |
//! |---|---|
//! | `request_pipeline` | request stages: availability, authentication, authorization, handler |
//! | `api_server_reachability` | whether clients reach an API server, and whether etcd has a quorum |
//! | `auth` | authentication and authorization of a caller |
//! | `request_info` `resource_routing` | parsing of a request's path and query; the resource that it names |
//! | `served_resources` | the served resources: built-in ones and those of CustomResourceDefinitions |
//! | `discovery` `version` `health` | discovery and OpenAPI documents; version and health endpoints |
//! | `content_negotiation` | the `Accept` header |
//! | `etcd_reads` | reading objects from etcd |
//! | `selectors` `list_options` | label and field selectors; the other options of lists and watches |
//! | `read` `watch` | the verbs get, list and watch |
//! | `render_response` `table_columns` | objects as JSON, as metadata and as Tables |
//! | `aggregated_roles` | the rules of aggregated ClusterRoles |
//! | `derived` | Endpoints, the metrics server's objects and the control plane's flags |
//! | `convert` | conversion between stored objects and their served versions |
//! | `status_responses` | `Status` responses |
//! | `reviews` | access and token reviews |
//! | `resource_metrics` | `metrics.k8s.io` |
//! | `write` | the verbs create, update, patch and delete |
//! | `network` | requests from outside to servers in pods: `proxy`, `portforward`, the workstation |
//! | `pods` | the subresources `log`, `exec` and `attach` |
//! | `journaled_requests` | sending a journaled request into the simulation |

mod aggregated_roles;
mod api_server_reachability;
mod auth;
mod content_negotiation;
mod convert;
mod derived;
mod discovery;
mod etcd_reads;
mod health;
mod journaled_requests;
mod list_options;
pub mod network;
mod pods;
mod read;
mod render_response;
mod request_info;
mod request_pipeline;
mod resource_metrics;
mod resource_routing;
mod reviews;
mod selectors;
mod served_resources;
mod status_responses;
mod table_columns;
mod version;
mod watch;
mod write;

use prova_apimachinery::message::{Request, Response};
use prova_cluster::Cluster;
use prova_kernel::Sim;
use prova_scenario::Plan;

pub use api_server_reachability::is_listening;
pub use auth::kubeconfig_users;
#[doc(hidden)]
pub use derived::derive_endpoints;
pub use journaled_requests::{InFlight, PreparedWrite, prepare};
pub use request_pipeline::handle;
pub use write::{CompletedWrite, parse_documents};

/// The cluster state used to serve requests.
#[derive(Clone, Copy)]
pub struct RestContext<'a> {
    /// The simulation at the current moment.
    pub sim: &'a Sim<Cluster>,
    /// The plan that the simulation was built from.
    pub plan: &'a Plan,
    /// The offset added to the timestamps that the simulation made, in seconds.
    pub time_offset: i64,
}

/// The outcome of a request.
#[derive(Clone, Debug)]
pub enum RequestOutcome {
    /// A complete response.
    Response(Response),
    /// The head of a response, with an empty body, and the stream that produces the body.
    Stream(Response, ResponseStream),
    /// A write request, normalized so that it can be recorded in the journal and replayed.
    Write(Request),
    /// The connection is refused: no API server process is alive.
    Refused,
    /// No response is available yet. The caller should retry later.
    Hangs,
}

/// The body of a streamed response.
#[derive(Clone, Debug)]
pub struct ResponseStream(StreamSource);

#[derive(Clone, Debug)]
enum StreamSource {
    Watch(Box<watch::WatchStream>),
    Log(Box<pods::LogFollower>),
    Session(Box<pods::SessionFollower>),
}

/// The next part of a streamed response.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct StreamChunk {
    /// The bytes; empty when there is nothing new.
    pub bytes: Vec<u8>,
    /// Whether this chunk ends the response.
    pub is_last: bool,
}

impl ResponseStream {
    /// Returns the data produced since the last call. Chunks are bounded, so call again until one is empty.
    pub fn poll(&mut self, env: RestContext<'_>) -> StreamChunk {
        match &mut self.0 {
            StreamSource::Watch(watch) => watch.poll(env),
            StreamSource::Log(log) => log.poll(env),
            StreamSource::Session(session) => session.poll(env),
        }
    }

    /// The revision that a watch starts from, if etcd has not reached it yet.
    pub fn awaited_revision(&self) -> Option<i64> {
        match &self.0 {
            StreamSource::Watch(watch) => watch.awaited_revision,
            StreamSource::Log(_) | StreamSource::Session(_) => None,
        }
    }

    /// Returns the final bytes of a stream after a rewind. A watch ends with 410, so that its client relists.
    pub fn expire(&self) -> Vec<u8> {
        match &self.0 {
            StreamSource::Watch(watch) => watch.encode_expired_event(),
            StreamSource::Log(_) => Vec::new(),
            StreamSource::Session(_) => pods::SessionFollower::expire(),
        }
    }
}
