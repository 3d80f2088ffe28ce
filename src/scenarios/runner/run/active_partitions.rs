//! Finds the partition that separates two processes of a run.

use crate::kernel::{EventId, Slot};

use super::Run;

impl Run {
    /// The event that reported the oldest partition that still separates two processes.
    #[doc(hidden)]
    pub fn partition_between(&self, a: Slot, b: Slot) -> Option<EventId> {
        self.active.partition_between(self.sim.links(), a, b)
    }
}
