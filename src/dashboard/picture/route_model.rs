//! The model of the route that a client's requests take.

use crate::api::Str;

use super::ElementState;

/// The requests of one client, and the Services that they pass.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct ClientRoute {
    /// The client's name.
    pub name: Str,
    /// The request rate in thousandths of a request per second.
    pub rate: u64,
    /// The Services in order, each with whether a working pod is behind it.
    pub hops: Vec<(String, bool)>,
    /// The hop at which requests are being lost.
    pub breaks_at: Option<usize>,
    /// `Degraded` while some requests are lost, `Lost` while all are.
    pub state: ElementState,
    /// Requests lost since the beginning.
    pub lost: u64,
    /// Whether the client only views pages while another sends orders through the same first Service.
    pub views_pages: bool,
}
