//! The administrator's activity and last known machine state, in scenarios without Kubernetes.

/// The administrator in a scenario without Kubernetes.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct AdministratorView {
    /// Whether the administrator is asleep and not checking the machines.
    pub sleeps: bool,
    /// A description of the current activity.
    pub does: String,
    /// A summary of how many containers are running.
    pub sum: String,
    /// The last known state of each machine, in machine order.
    pub knows: Vec<LastKnownMachineState>,
}

/// The administrator's last known state of a machine.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct LastKnownMachineState {
    /// The state at the last check, such as `4/4`.
    pub saw: String,
    /// Whether the administrator's last known state of the machine is out of date.
    pub is_wrong: bool,
    /// The formatted time since the last check.
    pub ago: String,
    /// Short forms of `saw` and `ago`, for a narrow layout.
    pub brief: [String; 2],
    /// Describes the stale entries in the machine's address table. Empty if there are none.
    pub stale: String,
}
