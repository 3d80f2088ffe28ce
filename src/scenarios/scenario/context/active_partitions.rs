//! Finds which of the active network faults separates two processes.

use crate::kernel::{EventId, Links, Slot};

use super::ActiveFaults;

impl ActiveFaults {
    /// The event that reported the oldest partition that still separates two processes.
    pub fn partition_between(&self, links: &Links, a: Slot, b: Slot) -> Option<EventId> {
        if !links.severs(a, b) {
            return None;
        }
        let faults: Vec<_> = self.cuts.iter().collect();
        let ((_, oldest), later) = faults.split_first()?;
        if later.is_empty() {
            return Some(oldest.reported_by);
        }

        // A copy of the links is healed from the newest fault back, until the two are connected again.
        let mut links = links.clone();
        for (id, fault) in later.iter().rev() {
            links.heal(**id);
            if !links.severs(a, b) {
                return Some(fault.reported_by);
            }
        }
        Some(oldest.reported_by)
    }
}
