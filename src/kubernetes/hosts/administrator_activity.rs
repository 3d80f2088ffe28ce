//! Exposes what the simulated administrator is currently doing and what they saw when they last checked the
//! machines.

use crate::api::Str;
use crate::kernel::SimTime;
use crate::wire::manual_deployment_messages::ContainerAddress;

/// A snapshot of the administrator's state.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct AdminActivity {
    /// When the administrator wakes up, or `None` if awake.
    pub asleep_until: Option<SimTime>,
    pub doing: Option<CurrentAdminTask>,
    /// The number of queued tasks.
    pub waiting: usize,
    /// The last observed state of each machine.
    pub machines: Vec<MachineObservation>,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum CurrentAdminTask {
    /// The administrator is starting the named container.
    Starts(Str),
    /// The administrator is copying the address table to the named machine.
    Copies(Str),
}

/// A machine's state at the administrator's last check.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct MachineObservation {
    pub machine: Str,
    /// When the machine last responded, if ever.
    pub looked: Option<SimTime>,
    /// Whether the last check got no response.
    pub silent: bool,
    /// The number of running containers.
    pub up: usize,
    /// The total number of containers.
    pub of: usize,
}

/// A row of a machine's address table.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct AddressTableRow {
    pub service: Str,
    /// The recorded address.
    pub said: ContainerAddress,
    /// Whether the recorded address is still correct.
    pub is_there: bool,
}
