//! Messages exchanged between the administrator and each machine's Docker engine in a deployment without
//! Kubernetes.

use std::sync::Arc;

use crate::kernel::{Digest, OrderedMap, Span, TimerToken};
use prova_api::Str;

/// The time at which the application is first deployed, by manifests or by hand. Later commands count as
/// maintenance.
pub const SET_UP_AT: Span = Span::secs(5);

/// The inbox of the administrator and of each machine's Docker engine.
#[derive(Clone, Debug)]
pub enum ManualDeploymentMessage {
    /// Tells a machine to run `docker start`. Contains the container name and the action to record. Has no
    /// effect if the container is already running.
    Start(Str, ManualAction),
    /// Tells a machine to replace its address table.
    Table(Arc<AddressTable>),
    /// Lists a machine's containers, like `docker ps -a`. The reply is [`ManualDeploymentMessage::Listed`].
    List,
    /// Reports a machine's containers to the administrator.
    Listed(Box<[ContainerListEntry]>),
    Timer(HostsTimer),
}

/// Container addresses by service name. The table is maintained by hand, so it can be stale.
pub type AddressTable = OrderedMap<Str, Vec<ContainerAddress>>;

/// The last known address of a container.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ContainerAddress {
    pub container: Str,
    pub machine: Str,
    pub address: Str,
}

/// One line of `docker ps -a`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ContainerListEntry {
    pub container: Str,
    /// The container's IP address, or empty if it is not running.
    pub address: Str,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum HostsTimer {
    /// Run the next stage of the initial setup.
    SetUp(u8),
    /// The administrator's next check of the machines.
    Look(TimerToken),
    /// The check timed out; machines that have not replied count as unreachable.
    Missed,
    /// The administrator finished the current task.
    Done(TimerToken),
    /// Start the scheduled container with this index.
    Planned(u32),
    /// The script on the machine runs again.
    Script(TimerToken),
}

/// An action or observation of the administrator, a script or a Docker engine.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ManualActionNote {
    pub what: ManualAction,
    /// Empty if no machine is involved.
    pub machine: Str,
    /// The first affected container; empty if there is none.
    pub container: Str,
    /// The number of affected containers.
    pub count: usize,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum ManualAction {
    /// The administrator started a container during the initial setup.
    SetUp,
    /// The administrator installed the address table during the initial setup.
    FirstTable,
    /// The administrator started a container.
    Started,
    /// The administrator copied the address table to a machine.
    Copied,
    /// The administrator found a stopped container.
    FoundDown,
    /// The administrator found an unreachable machine.
    FoundSilent,
    /// The administrator found a stale entry in the address table.
    FoundMoved,
    /// The administrator went to sleep.
    Slept,
    /// The administrator woke up.
    Woke,
    /// The script on the machine started a container.
    Script,
    /// The script found a stopped container that it is not configured to restart.
    Forgotten,
}

impl ManualAction {
    /// Whether this is a manual maintenance command.
    pub const fn is_human_action(self) -> bool {
        matches!(self, ManualAction::Started | ManualAction::Copied)
    }

    /// Whether this is a manual command of the initial setup.
    pub const fn is_set_up(self) -> bool {
        matches!(self, ManualAction::SetUp | ManualAction::FirstTable)
    }
}

impl ManualDeploymentMessage {
    /// The message name shown in traces and diagrams.
    pub const fn label(&self) -> &'static str {
        match self {
            ManualDeploymentMessage::Start(..) => "DockerStart",
            ManualDeploymentMessage::Table(_) => "AddressTable",
            ManualDeploymentMessage::List => "DockerPs",
            ManualDeploymentMessage::Listed(_) => "Containers",
            ManualDeploymentMessage::Timer(_) => "Timer",
        }
    }

    /// Adds this message to the run digest.
    pub fn digest(&self, digest: &mut Digest) {
        match self {
            ManualDeploymentMessage::Start(name, _) => digest.fold_content(name),
            ManualDeploymentMessage::Table(table) => digest.fold((table.len() as u64) << 8 | 2),
            ManualDeploymentMessage::List => digest.fold(3),
            ManualDeploymentMessage::Listed(list) => {
                let up = list.iter().filter(|entry| !entry.address.is_empty()).count() as u64;
                digest.fold(up << 32 | (list.len() as u64) << 8 | 4);
            }
            ManualDeploymentMessage::Timer(timer) => digest.fold(match timer {
                HostsTimer::SetUp(stage) => u64::from(*stage) << 8 | 5,
                HostsTimer::Look(_) => 6,
                HostsTimer::Missed => 7,
                HostsTimer::Done(_) => 8,
                HostsTimer::Planned(number) => u64::from(*number) << 8 | 9,
                HostsTimer::Script(_) => 10,
            }),
        }
    }
}
