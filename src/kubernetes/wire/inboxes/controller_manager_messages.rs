//! Messages to the controller manager.

use std::sync::Arc;

use crate::kernel::{Digest, TimerToken};

use super::metrics_server_messages::MetricsResponse;
use crate::api::{ApiReply, ClientTimer};

/// A message to a controller manager.
#[derive(Clone, Debug)]
pub enum ControllersIn {
    /// A reply from the API server or its load balancer.
    Api(ApiReply),
    /// A timer of the API client (see `client`).
    Client(ClientTimer),
    /// Pod usage from the metrics server.
    Metrics(Arc<MetricsResponse>),
    Timer(ControllersTimer),
}

/// The controller manager's timers. Controllers are identified by index.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ControllersTimer {
    /// A worker's processing time for one key has elapsed.
    Work { controller: u8, worker: u16 },
    /// The timer that triggers the next run of a periodic controller.
    Tick {
        controller: u8,
        /// Identifies stale timers.
        ticket: TimerToken,
    },
    /// A delayed key is due, or a controller's rate limiter has a token available.
    Wake(TimerToken),
    /// Restarts the process after it lost leadership.
    Restart(TimerToken),
}

impl ControllersIn {
    /// The message name shown in traces and diagrams.
    pub fn label(&self) -> &'static str {
        match self {
            ControllersIn::Api(reply) => reply.label(),
            ControllersIn::Client(_) => "ClientTimer",
            ControllersIn::Metrics(_) => "Metrics",
            ControllersIn::Timer(ControllersTimer::Work { .. }) => "Work",
            ControllersIn::Timer(ControllersTimer::Tick { .. }) => "Tick",
            ControllersIn::Timer(ControllersTimer::Wake(_)) => "Wake",
            ControllersIn::Timer(ControllersTimer::Restart(_)) => "Restart",
        }
    }

    /// Adds this message to the run digest.
    pub fn digest(&self, digest: &mut Digest) {
        match self {
            ControllersIn::Api(reply) => reply.digest(digest),
            ControllersIn::Client(timer) => timer.digest(digest),
            ControllersIn::Metrics(usage) => {
                digest.fold(usage.id);
                digest.fold((usage.samples.len() as u64) << 8 | 0xc5);
            }
            ControllersIn::Timer(timer) => digest.fold(match timer {
                ControllersTimer::Work { controller, worker } => {
                    u64::from(*controller) << 24 | u64::from(*worker) << 8 | 0xc1
                }
                ControllersTimer::Tick { controller, ticket } => {
                    u64::from(ticket.0) << 16 | u64::from(*controller) << 8 | 0xc2
                }
                ControllersTimer::Wake(ticket) => u64::from(ticket.0) << 8 | 0xc3,
                ControllersTimer::Restart(ticket) => u64::from(ticket.0) << 8 | 0xc4,
            }),
        }
    }
}
