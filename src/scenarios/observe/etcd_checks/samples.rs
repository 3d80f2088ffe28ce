//! Counts what the checks of a load's requests have examined. A property without a sample has not been tested.

use crate::wire::etcd_properties::Property;

/// The requests and responses of all load clients so far.
#[derive(Clone, Copy, Debug, Default)]
pub struct LoadSamples {
    pub(super) linearizable_responses: u64,
    pub(super) snapshot_reads: u64,
    pub(super) acknowledged_writes: u64,
    pub(super) watch_events: u64,
    pub(super) granted_leases: u64,
    pub(super) sent: SentRequests,
    /// The value of `sent` when a fault last began or ended.
    pub(super) sent_before_fault: SentRequests,
}

/// The requests that can show whether etcd is serving.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct SentRequests {
    pub(super) writes: u64,
    pub(super) linearizable_reads: u64,
}

impl LoadSamples {
    /// The number of samples of a property, or `None` if it is checked on the members and needs no load.
    pub fn of_property(&self, property: Property) -> Option<u64> {
        if property == Property::Linearizability {
            Some(self.linearizable_responses)
        } else if property == Property::SerializableReads {
            Some(self.snapshot_reads)
        } else if property == Property::NoLostWrites {
            Some(self.acknowledged_writes)
        } else if property == Property::LeaseExpiry {
            Some(self.granted_leases)
        } else {
            property.name().starts_with("watch-").then_some(self.watch_events)
        }
    }

    /// Whether a write and a linearizable read were sent since the last fault before `earlier` was taken.
    pub fn has_tried_serving_since(&self, earlier: &LoadSamples) -> bool {
        self.sent.writes > earlier.sent_before_fault.writes
            && self.sent.linearizable_reads > earlier.sent_before_fault.linearizable_reads
    }
}
