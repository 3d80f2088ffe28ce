//! Implements the one-hour TTL of Events with etcd leases. Events created within a minute share a lease,
//! which reduces the load on etcd.
//!
//! Source: kubernetes/apiserver:pkg/storage/etcd3/lease_manager.go.

use crate::kernel::{SimTime, Span};
use crate::wire::etcd::{EtcdRequest, LeaseGrantRequest, LeaseId, NO_LEASE};

use super::write_txn::GuardedWrite;

/// How long a lease is reused for new Events. Source: as above.
const REUSE_DURATION: Span = Span::secs(60);
/// The maximum number of Events per lease. Source: as above.
const OBJECTS_MAX: u32 = 1_000;

/// The current lease and the writes that wait for the next one.
#[derive(Clone, Debug, Default)]
pub(crate) struct EventLeases {
    current: LeaseId,
    granted_at: SimTime,
    attached: u32,
    /// The waiting writes, with their request IDs.
    waiting: Vec<(u64, GuardedWrite)>,
}

impl EventLeases {
    /// Returns the current lease if another Event can be attached to it.
    pub(crate) fn fresh(&self, now: SimTime) -> Option<LeaseId> {
        let fresh = now.since(self.granted_at) <= REUSE_DURATION && self.attached < OBJECTS_MAX;
        (self.current != NO_LEASE && fresh).then_some(self.current)
    }

    /// Returns the current etcd lease if another Event can be attached to it (see [`Self::fresh`]), and
    /// increments its count of attached Events.
    pub(crate) fn try_reuse(&mut self, now: SimTime) -> Option<LeaseId> {
        self.fresh(now).inspect(|_| self.attached += 1)
    }

    /// Queues a write until the next lease is granted. Returns whether the caller must request that lease.
    pub(crate) fn enqueue_and_check_needs_grant(&mut self, call: u64, write: GuardedWrite) -> bool {
        self.waiting.push((call, write));
        self.waiting.len() == 1
    }

    /// Builds an etcd lease request. The lease lasts long enough for the last Event attached to it to get the
    /// full TTL.
    pub(crate) fn build_grant_request(ttl: Span) -> EtcdRequest {
        let ttl = i64::try_from((ttl + REUSE_DURATION).as_secs()).unwrap_or(i64::MAX);
        EtcdRequest::LeaseGrant(LeaseGrantRequest { ttl, id: NO_LEASE })
    }

    /// Stores a new lease and returns the writes that waited for it.
    pub(crate) fn store_lease_and_take_waiting(
        &mut self,
        id: LeaseId,
        now: SimTime,
    ) -> Vec<(u64, GuardedWrite)> {
        self.current = id;
        self.granted_at = now;
        self.attached = 0;
        self.take_waiting()
    }

    /// Removes and returns the waiting writes.
    pub(crate) fn take_waiting(&mut self) -> Vec<(u64, GuardedWrite)> {
        std::mem::take(&mut self.waiting)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn event_lease_is_reused_for_60_seconds() {
        let mut leases = EventLeases::default();
        let at = SimTime::from_secs;
        assert_eq!(leases.try_reuse(at(10)), None);
        leases.store_lease_and_take_waiting(7, at(10));
        assert_eq!((leases.try_reuse(at(10)), leases.try_reuse(at(70))), (Some(7), Some(7)));
        assert_eq!(leases.try_reuse(at(71)), None);
    }

    #[test]
    fn lease_holds_at_most_1000_events() {
        let mut leases = EventLeases::default();
        leases.store_lease_and_take_waiting(7, SimTime::ZERO);
        let attached = (0..2_000).filter(|_| leases.try_reuse(SimTime::ZERO).is_some()).count();
        assert_eq!(attached, 1_000);
    }
}
