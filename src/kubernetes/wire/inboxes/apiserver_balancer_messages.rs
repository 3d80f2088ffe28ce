//! Messages to the load balancer in front of the API servers.
//!
//! It balances connections, not requests (layer 4), as is usual for a highly available control plane. A
//! client stays with its API server until the connection breaks.

use crate::kernel::{Digest, Slot};

/// A message to the load balancer.
#[derive(Clone, Debug)]
pub enum BalancerIn {
    /// Requests a connection. The reply is `ApiReply::Connected`.
    Connect,
    /// The health check timer.
    CheckHealth,
    /// An API server's response to a health check.
    Healthy,
    /// The connection to this server was refused.
    Refused(Slot),
}

impl BalancerIn {
    /// The message name shown in traces and diagrams.
    pub fn label(&self) -> &'static str {
        match self {
            BalancerIn::Connect => "Connect",
            BalancerIn::CheckHealth => "CheckHealth",
            BalancerIn::Healthy => "Healthy",
            BalancerIn::Refused(_) => "Refused",
        }
    }

    /// Adds this message to the run digest.
    pub fn digest(&self, digest: &mut Digest) {
        digest.fold(match self {
            BalancerIn::Connect => 1,
            BalancerIn::CheckHealth => 2,
            BalancerIn::Healthy => 3,
            BalancerIn::Refused(slot) => u64::from(slot.0) << 8 | 4,
        });
    }
}
