//! Checks that no load client's lease expires before its granted TTL.
//!
//! The TTL counts from when the client sent its request. As in real etcd, a deposed leader can still renew
//! leases, so renewals near a leader change guarantee nothing.

use crate::kernel::{OrderedMap, SimTime, Span};
use crate::raft::{Index, Position, Term};
use crate::wire::etcd::LeaseId;

use super::violations::{CheckResults, Evidence, Exemption, Situation};

/// How long messages from the former leader may still arrive after a leader change.
const SETTLE_TIME: Span = Span::secs(2);

#[derive(Clone, Debug, Default)]
pub(super) struct LeaseChecker {
    /// The earliest allowed expiry of each lease that its client has not revoked.
    deadlines: OrderedMap<LeaseId, SimTime>,
    /// Lease revocations that were proposed too early, and how early each one was. They become violations
    /// only when they are committed.
    early: OrderedMap<(Index, Term), (Span, Exemption)>,
    /// When a leader was last elected, or stepped down while another leader existed.
    pub(super) last_leader_change: SimTime,
}

impl LeaseChecker {
    pub(super) fn on_grant_requested(&mut self, lease: LeaseId, now: SimTime) {
        self.deadlines.insert(lease, now);
    }

    pub(super) fn on_revoke_requested(&mut self, lease: LeaseId) {
        self.deadlines.remove(&lease);
    }

    /// Records that a client was granted a TTL of `ttl` seconds.
    pub(super) fn extend_deadline(&mut self, lease: LeaseId, sent: SimTime, ttl: i64) {
        if let Some(until) = self.deadlines.get_mut(&lease) {
            *until = (*until).max(sent + Span::secs(u64::try_from(ttl).unwrap_or(0)));
        }
    }

    /// Whether a renewal sent at `sent` can only have reached the current leader.
    pub(super) fn was_leader_stable(&self, sent: SimTime) -> bool {
        sent >= self.last_leader_change + SETTLE_TIME
    }

    /// A clock fault on the leader explains an early expiry only up to the time that its clock gained.
    pub(super) fn on_revoke_proposed(
        &mut self,
        entry: Position,
        lease: LeaseId,
        now: SimTime,
        fault: Exemption,
        gained: Span,
    ) {
        if let Some(until) = self.deadlines.get(&lease).filter(|until| now < **until) {
            let early = until.since(now);
            self.early
                .insert((entry.index, entry.term), (early, fault.filter(|_| early <= gained)));
        }
    }

    pub(super) fn on_revoked(
        &mut self,
        entry: Position,
        lease: LeaseId,
        findings: &mut CheckResults,
    ) {
        if self.deadlines.remove(&lease).is_some() {
            findings.mark_situation_reached(Situation::LeaseExpired);
        }
        if let Some((early, exemption)) = self.early.remove(&(entry.index, entry.term)) {
            let (lease, early) = (format!("{lease:016x}"), early.as_millis());
            findings.report_violation(
                Evidence::LeaseEndedEarly,
                exemption,
                &[("lease", &lease), ("ms", &early)],
            );
        }
    }
}
