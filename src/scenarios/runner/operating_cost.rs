//! The operating cost of a service (downtime and manual work), for expectations and comparisons.

use std::fmt;

use crate::kernel::{SimTime, Span};
use crate::observe::Observation;
use crate::scenario::expect::upkeep::Upkeep;
use crate::scenario::plan::APPLY_AT;
use crate::wire::manual_deployment_messages::SET_UP_AT;

/// Manifests are applied at the same time as manual setup, so both are counted the same way.
const _: () = assert!(APPLY_AT.as_nanos() == SET_UP_AT.as_nanos());

/// The operating cost of a run so far.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct OperatingCost {
    /// The total downtime of the simulated online shop.
    pub downtime: Span,
    /// The number of lost orders.
    pub lost: u64,
    /// The number of successful orders.
    pub served: u64,
    /// The number of manual commands after setup.
    pub actions: u64,
    /// The number of manual setup commands.
    pub set_up: u64,
    /// The number of databases that contain orders.
    pub databases: u64,
    /// The number of orders in the largest database.
    pub most: u64,
}

impl OperatingCost {
    /// Computes the cost up to `now`.
    pub fn of(observation: &Observation, now: SimTime) -> OperatingCost {
        let (served, lost) = observation.metrics.all_requests();
        let databases = observation.disks.databases();
        OperatingCost {
            downtime: observation.upkeep.downtime(now),
            lost,
            served,
            actions: observation.upkeep.actions,
            set_up: observation.upkeep.set_up,
            databases: databases.len() as u64,
            most: databases.into_iter().max().unwrap_or_default(),
        }
    }

    pub(super) fn satisfies(&self, limits: &Upkeep) -> bool {
        limits.actions_at_most.is_none_or(|max| self.actions <= max)
            && limits.actions_at_least.is_none_or(|min| self.actions >= min)
            && limits.downtime_at_most.is_none_or(|max| self.downtime <= max.0)
            && limits.downtime_at_least.is_none_or(|min| self.downtime >= min.0)
            && limits.databases.is_none_or(|databases| self.databases == databases)
    }
}

impl fmt::Display for OperatingCost {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let OperatingCost { downtime, actions, databases, .. } = self;
        write!(f, "human actions {actions}, down for {downtime}, databases {databases}")
    }
}
