//! The operating cost of a service (downtime and manual work), for expectations and comparisons.

use std::fmt;

use crate::kernel::SimTime;
use crate::kernel::Span;
use crate::observe::Observation;
use crate::scenario::expect::upkeep::Upkeep;
use crate::scenario::plan::APPLY_AT;
use crate::wire::manual_deployment_messages::SET_UP_AT;

/// Manifests are applied when containers would be started by hand: both are counted alike.
const _: () = assert!(APPLY_AT.as_nanos() == SET_UP_AT.as_nanos());

/// The price of a run so far.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct OperatingCost {
    /// How long the shop was down, in all.
    pub downtime: Span,
    /// Orders that were placed and lost.
    pub lost: u64,
    /// Orders that were served.
    pub served: u64,
    /// Commands that people typed after the shop was set up.
    pub actions: u64,
    /// Commands that people typed to set it up.
    pub set_up: u64,
    /// Databases that hold orders.
    pub databases: u64,
    /// Orders in the database that has most.
    pub most: u64,
}

impl OperatingCost {
    /// What `seen` has cost until `now`.
    #[must_use]
    pub fn of(seen: &Observation, now: SimTime) -> OperatingCost {
        let (served, lost) = seen.metrics.all_requests();
        let databases = seen.disks.databases();
        OperatingCost {
            downtime: seen.upkeep.downtime(now),
            lost,
            served,
            actions: seen.upkeep.actions,
            set_up: seen.upkeep.set_up,
            databases: databases.len() as u64,
            most: databases.into_iter().max().unwrap_or_default(),
        }
    }

    /// Whether it is what somebody expects.
    pub(super) fn fits(&self, it: &Upkeep) -> bool {
        it.actions_at_most.is_none_or(|most| self.actions <= most)
            && it.actions_at_least.is_none_or(|least| self.actions >= least)
            && it.downtime_at_most.is_none_or(|most| self.downtime <= most.0)
            && it.downtime_at_least.is_none_or(|least| self.downtime >= least.0)
            && it.databases.is_none_or(|databases| self.databases == databases)
    }
}

impl fmt::Display for OperatingCost {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let OperatingCost { downtime, actions, databases, .. } = self;
        write!(f, "human actions {actions}, down for {downtime}, databases {databases}")
    }
}
