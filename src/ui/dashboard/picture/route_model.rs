//! The model of the route that a client's requests take.

use crate::api::Str;

use super::ElementState;

/// A client's request path through its Services.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct ClientRoute {
    /// The client's name.
    pub name: Str,
    /// The request rate in thousandths of a request per second.
    pub rate: u64,
    /// The Services in order, each with a flag that is true if it has a working backend pod.
    pub hops: Vec<(String, bool)>,
    /// The hop at which requests are being lost.
    pub breaks_at: Option<usize>,
    /// `Degraded` if some requests are being lost, `Lost` if all are.
    pub state: ElementState,
    /// The number of requests lost since the start of the run.
    pub lost: u64,
    /// Whether this client only views pages, while another client places orders through the same entry
    /// Service.
    pub views_pages: bool,
    /// Why the client sends no requests, if the node that it runs on is down.
    pub stop_reason: Option<String>,
}
