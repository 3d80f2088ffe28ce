//! Messages to the cloud provider, and its reports about machines.

use std::sync::Arc;

use crate::kernel::{Digest, SimTime, TimerToken};
use prova_api::{ObjectKey, Str};

use crate::api::{ApiReply, ClientTimer};

/// A message to the cloud provider.
#[derive(Clone, Debug)]
pub enum CloudIn {
    /// A reply from the API server or its load balancer.
    Api(ApiReply),
    /// A timer of the API client (see `client`).
    Client(ClientTimer),
    /// Requests the node groups. The reply is `AutoscalerIn::Groups`.
    Describe,
    /// Increases a node group's size.
    Increase {
        /// The group's index.
        group: u32,
        /// The number of machines to add.
        by: u32,
        /// A pod that triggered the scale-up, for tracing.
        pod: Arc<ObjectKey>,
    },
    /// Deletes a machine and shrinks its group by one. An empty name cancels the machines that failed to
    /// provision.
    Delete {
        /// The group's index.
        group: u32,
        machine: Str,
    },
    Timer(CloudTimer),
}

/// The cloud provider's timers.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum CloudTimer {
    /// A machine has booted.
    Booted {
        /// The group's index.
        group: u32,
        /// The machine's index in the group.
        machine: u32,
        /// Identifies stale timers.
        ticket: TimerToken,
    },
    /// Check for nodes whose machines no longer exist.
    Look(TimerToken),
}

/// A node group as reported by the cloud provider.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct NodeGroupInfo {
    /// The target size, including machines that failed to provision.
    pub target: u32,
    /// The machines that are provisioned.
    pub machines: Vec<CloudInstanceInfo>,
    /// The number of machines that failed to provision for lack of capacity.
    pub failed: u32,
}

/// A machine as reported by the cloud provider.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct CloudInstanceInfo {
    /// The name of the machine, which is also its node name.
    pub name: Str,
    /// When the machine was provisioned.
    pub since: SimTime,
}

/// A machine lifecycle event, for observers.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct MachineNote {
    pub what: MachineEventKind,
    pub group: Str,
    /// The machine name; empty if provisioning failed.
    pub machine: Str,
    /// The pod that triggered the scale-up.
    pub pod: Option<ObjectKey>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum MachineEventKind {
    /// The machine was requested and is booting.
    Ordered,
    /// The machine has booted and its kubelet starts.
    Booted,
    /// The machine was deleted.
    Returned,
    /// The cloud provider is out of capacity for this machine type.
    Exhausted,
}

impl CloudIn {
    /// The message name shown in traces and diagrams.
    pub fn label(&self) -> &'static str {
        match self {
            CloudIn::Api(reply) => reply.label(),
            CloudIn::Client(_) => "ClientTimer",
            CloudIn::Describe => "DescribeGroups",
            CloudIn::Increase { .. } => "IncreaseSize",
            CloudIn::Delete { .. } => "DeleteNodes",
            CloudIn::Timer(CloudTimer::Booted { .. }) => "Booted",
            CloudIn::Timer(CloudTimer::Look(_)) => "Timer",
        }
    }

    /// Adds this message to the run digest.
    pub fn digest(&self, digest: &mut Digest) {
        match self {
            CloudIn::Api(reply) => reply.digest(digest),
            CloudIn::Client(timer) => timer.digest(digest),
            CloudIn::Describe => digest.fold(0xe1),
            CloudIn::Increase { group, by, pod } => {
                digest.fold(u64::from(*group) << 40 | u64::from(*by) << 8 | 0xe2);
                digest.fold_content(pod);
            }
            CloudIn::Delete { group, machine } => {
                digest.fold(u64::from(*group) << 8 | 0xe3);
                digest.fold_content(machine);
            }
            CloudIn::Timer(CloudTimer::Booted { group, machine, ticket }) => {
                digest.fold(u64::from(*group) << 32 | u64::from(*machine));
                digest.fold(u64::from(ticket.0) << 8 | 0xe4);
            }
            CloudIn::Timer(CloudTimer::Look(ticket)) => {
                digest.fold(u64::from(ticket.0) << 8 | 0xe5);
            }
        }
    }
}
