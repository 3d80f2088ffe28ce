//! Messages to the scheduler.

use crate::kernel::{Digest, TimerToken};

use crate::api::{ApiReply, ClientTimer};

/// A message to a scheduler.
#[derive(Clone, Debug)]
pub enum SchedulerIn {
    /// A reply from the API server or its load balancer.
    Api(ApiReply),
    /// A timer of the API client (see `client`).
    Client(ClientTimer),
    /// A scheduling cycle completes.
    Cycle(TimerToken),
    /// Requeue pods whose backoff expired or that have been unschedulable for too long.
    Flush(TimerToken),
}

impl SchedulerIn {
    /// The message name shown in traces and diagrams.
    pub fn label(&self) -> &'static str {
        match self {
            SchedulerIn::Api(reply) => reply.label(),
            SchedulerIn::Client(_) => "ClientTimer",
            SchedulerIn::Cycle(_) => "Cycle",
            SchedulerIn::Flush(_) => "Flush",
        }
    }

    /// Adds this message to the run digest.
    pub fn digest(&self, digest: &mut Digest) {
        match self {
            SchedulerIn::Api(reply) => reply.digest(digest),
            SchedulerIn::Client(timer) => timer.digest(digest),
            SchedulerIn::Cycle(ticket) => digest.fold(u64::from(ticket.0) << 8 | 31),
            SchedulerIn::Flush(ticket) => digest.fold(u64::from(ticket.0) << 8 | 32),
        }
    }
}
