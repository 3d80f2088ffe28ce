//! Messages to the cloud provider, and its reports about machines.

use std::sync::Arc;

use crate::api::{ObjectKey, Str};
use crate::kernel::{Digest, SimTime, Ticket};

use super::api::{ApiReply, ClientTimer};

/// The inbox of a cloud.
#[derive(Clone, Debug)]
pub enum CloudIn {
    /// From the API server or the balancer.
    Api(ApiReply),
    /// A timer of the API client (see `client`).
    Client(ClientTimer),
    /// How are the node groups? The answer is `AutoscalerIn::Groups`.
    Describe,
    /// A group shall have more machines.
    Increase {
        /// Its place among the groups.
        group: u32,
        /// How many more.
        by: u32,
        /// One of the pods that want them, so that it can be told why they came.
        pod: Arc<ObjectKey>,
    },
    /// A machine shall go, and its group shall be smaller by one. Without a name: whatever the cloud
    /// could not provision is no longer wanted.
    Delete {
        /// The group's place.
        group: u32,
        /// The machine.
        machine: Str,
    },
    /// A timer of the cloud's own.
    Timer(CloudTimer),
}

/// What a cloud reminds itself of.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum CloudTimer {
    /// A machine has booted.
    Booted {
        /// Its group's place.
        group: u32,
        /// Its place in the group.
        machine: u32,
        /// Only the newest counts.
        ticket: Ticket,
    },
    /// Time to look for nodes whose machines are gone.
    Look(Ticket),
}

/// A node group as its cloud shows it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct GroupShown {
    /// How many machines it shall have, with those that the cloud could not provision.
    pub target: u32,
    /// The machines that are provisioned.
    pub machines: Vec<MachineShown>,
    /// How many the cloud could not provision: it has no more of them.
    pub failed: u32,
}

/// A machine as its cloud shows it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct MachineShown {
    /// Its name, which its node has, too.
    pub name: Str,
    /// Since when it is provisioned.
    pub since: SimTime,
}

/// Something that a cloud did with a machine, for the observers.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct MachineNote {
    /// What.
    pub what: MachineDid,
    /// The group.
    pub group: Str,
    /// The machine; empty when there was none to provision.
    pub machine: Str,
    /// The pod for which it was ordered.
    pub pod: Option<ObjectKey>,
}

/// What became of a machine.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum MachineDid {
    /// It was ordered, and boots.
    Ordered,
    /// It has booted: its kubelet begins.
    Booted,
    /// It was given back.
    Returned,
    /// The cloud has no more machines of this sort.
    Exhausted,
}

impl CloudIn {
    /// The message's name, as traces and diagrams show it.
    #[must_use]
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

    /// Folds what tells this message from another.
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
