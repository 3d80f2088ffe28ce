//! What a container runtime reports about work that waited for CPU.

use crate::kernel::Span;
use prova_api::{Quantity, Str};

/// The time for which a request waited for CPU in a container, beyond its own CPU time.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct CpuWait {
    pub container: Str,
    /// The container's CPU request, which gives it its weight on a full node.
    pub request: Option<Quantity>,
    pub duration: Span,
    pub bottleneck: CpuBottleneck,
}

/// What kept a container from running.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum CpuBottleneck {
    /// The quota of the container's CPU limit ran out.
    Limit { milli: u64 },
    /// All cores of the node were in use. Unless they were shared with other work, the container's own requests had
    /// them all.
    Node { name: Str, milli: u64, is_shared: bool },
}

/// What the CPU time of a container's requests has affected, in ascending order.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum RequestCostEffect {
    /// Its CPU usage, and the latency of each request.
    Usage,
    /// Requests have also waited long for CPU.
    Queue,
}
