//! Messages to the cluster autoscaler.

use std::sync::Arc;

use crate::kernel::{Digest, TimerToken};

use super::cloud_provider_messages::NodeGroupInfo;
use crate::api::{ApiReply, ClientTimer};

/// A message to the cluster autoscaler.
#[derive(Clone, Debug)]
pub enum AutoscalerIn {
    /// A reply from the API server or its load balancer.
    Api(ApiReply),
    /// A timer of the API client (see `client`).
    Client(ClientTimer),
    /// The state of the node groups, from the cloud provider.
    Groups(Arc<[NodeGroupInfo]>),
    /// The periodic scan timer.
    Scan(TimerToken),
    /// The timer that continues node removals.
    Removal(TimerToken),
}

impl AutoscalerIn {
    /// The message name shown in traces and diagrams.
    pub fn label(&self) -> &'static str {
        match self {
            AutoscalerIn::Api(reply) => reply.label(),
            AutoscalerIn::Client(_) => "ClientTimer",
            AutoscalerIn::Groups(_) => "NodeGroups",
            AutoscalerIn::Scan(_) => "Scan",
            AutoscalerIn::Removal(_) => "Removal",
        }
    }

    /// Adds this message to the run digest.
    pub fn digest(&self, digest: &mut Digest) {
        match self {
            AutoscalerIn::Api(reply) => reply.digest(digest),
            AutoscalerIn::Client(timer) => timer.digest(digest),
            AutoscalerIn::Groups(groups) => {
                for group in groups.iter() {
                    let sizes = u64::from(group.target) << 32 | u64::from(group.failed);
                    digest.fold(sizes);
                    digest.fold((group.machines.len() as u64) << 8 | 0xf1);
                }
            }
            AutoscalerIn::Scan(ticket) => digest.fold(u64::from(ticket.0) << 8 | 0xf2),
            AutoscalerIn::Removal(ticket) => digest.fold(u64::from(ticket.0) << 8 | 0xf3),
        }
    }
}
