//! Checks that no lease of a load ends before the time that its client was promised.
//!
//! A promise counts from the moment the client sent its request. A deposed leader renews leases
//! that it no longer decides on, in etcd too, so renewals near a change of leader promise nothing.

use crate::kernel::{OrderedMap, SimTime, Span};
use crate::raft::{Index, Position, Term};
use crate::wire::etcd::LeaseId;

use super::violations::{Evidence, Excuse, Findings, Situation};

/// For so long after leadership was contested, messages of the former leader may still arrive.
const SETTLING: Span = Span::secs(2);

#[derive(Clone, Debug, Default)]
pub(super) struct Leases {
    /// Until when each lease must last, unless a client has asked for its end.
    promised: OrderedMap<LeaseId, SimTime>,
    /// Revocations that were proposed too early, and by how much. They count once they are committed.
    early: OrderedMap<(Index, Term), (Span, Excuse)>,
    /// When a leader was last elected, or stepped down beside another one.
    pub(super) contested: SimTime,
}

impl Leases {
    /// A client asks for a lease.
    pub(super) fn requested(&mut self, lease: LeaseId, now: SimTime) {
        self.promised.insert(lease, now);
    }

    /// A client asks for the end of a lease.
    pub(super) fn released(&mut self, lease: LeaseId) {
        self.promised.remove(&lease);
    }

    /// A client was told that its lease lasts for `ttl` seconds.
    pub(super) fn promise(&mut self, lease: LeaseId, sent: SimTime, ttl: i64) {
        if let Some(until) = self.promised.get_mut(&lease) {
            *until = (*until).max(sent + Span::secs(u64::try_from(ttl).unwrap_or(0)));
        }
    }

    /// Whether a renewal that was sent then can only have reached the present leader.
    pub(super) fn was_settled(&self, sent: SimTime) -> bool {
        sent >= self.contested + SETTLING
    }

    /// A fault of the leader's clock explains no more than the time that this clock has gained.
    pub(super) fn revocation_proposed(
        &mut self,
        entry: Position,
        lease: LeaseId,
        now: SimTime,
        (fault, gained): (Excuse, Span),
    ) {
        if let Some(until) = self.promised.get(&lease).filter(|until| now < **until) {
            let early = until.since(now);
            self.early
                .insert((entry.index, entry.term), (early, fault.filter(|_| early <= gained)));
        }
    }

    pub(super) fn revoked(&mut self, entry: Position, lease: LeaseId, findings: &mut Findings) {
        if self.promised.remove(&lease).is_some() {
            findings.reach(Situation::LeaseExpired);
        }
        if let Some((early, excuse)) = self.early.remove(&(entry.index, entry.term)) {
            let (lease, early) = (format!("{lease:016x}"), early.as_millis());
            findings.report(
                Evidence::LeaseEndedEarly,
                excuse,
                &[("lease", &lease), ("ms", &early)],
            );
        }
    }
}
