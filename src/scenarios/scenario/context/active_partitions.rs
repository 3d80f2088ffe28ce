//! Finds which of the active network faults separates two processes, or degrades their link.

use crate::kernel::{EventId, LinkSpec, Links, Slot};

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

    /// The events that reported the active `slow_link` faults between two processes, each with what it adds.
    pub fn slow_link_reports(&self, links: &Links, a: Slot, b: Slot) -> Vec<(EventId, LinkSpec)> {
        let mut reports = Vec::new();
        for (id, fault) in self.cuts.iter() {
            let mut alone = ActiveFaults::default();
            alone.cuts.insert(*id, fault.clone());
            let added = alone.slow_links_between(links, a, b).into_iter();
            reports.extend(added.map(|extra| (fault.reported_by, extra)));
        }
        reports
    }
}
