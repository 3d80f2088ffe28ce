//! etcd leases. When a lease expires, all keys attached to it are deleted.
//!
//! Leases and their keys are replicated, but expiry times are tracked only by the leader. It proposes the
//! revocation through the log, and applying that deletes the keys. A new leader does not know the remaining
//! TTLs, so it extends all leases.
//!
//! The list of keys attached to each lease is stored alongside the key versions, which are shared between
//! members.
//!
//! Source: etcd-io/etcd:server/lease/lessor.go.

use crate::kernel::{OrderedMap, OrderedSet, SimTime, Span};
use crate::wire::etcd::{EtcdError, LeaseId, NO_LEASE};

/// The maximum lease TTL in seconds.
///
/// Source: etcd-io/etcd:server/lease/lessor.go, `MaxLeaseTTL`.
pub const MAX_LEASE_TTL: i64 = 9_000_000_000;

/// The maximum number of lease revocations per second.
///
/// Source: etcd-io/etcd:server/lease/lessor.go, `defaultLeaseRevokeRate`.
pub const LEASE_REVOKE_RATE: usize = 1000;

/// How often the leader checks for expired leases.
///
/// Source: etcd-io/etcd:server/lease/lessor.go, `runLoop`.
pub const LEASE_CHECK_INTERVAL: Span = Span::millis(500);

/// How long the leader waits before proposing a revocation again.
///
/// Source: etcd-io/etcd:server/lease/lessor.go, `defaultExpiredleaseRetryInterval`.
pub const EXPIRED_LEASE_RETRY_INTERVAL: Span = Span::secs(3);

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Lease {
    ttl: i64,
    /// The expiry time on the leader's clock. `None` on followers.
    expiry: Option<SimTime>,
    /// The time of this lease's next expiry check, which is its key in the expiry queue.
    check_at: Option<SimTime>,
}

impl Lease {
    /// The granted TTL in seconds.
    pub fn ttl(&self) -> i64 {
        self.ttl
    }

    /// The remaining TTL in whole seconds, at least 0. Followers return the full TTL.
    pub fn remaining(&self, now: SimTime) -> i64 {
        self.expiry.map_or(self.ttl, |expiry| {
            i64::try_from(expiry.since(now).as_secs()).unwrap_or(i64::MAX)
        })
    }

    /// Whether the lease has expired. Its keys may not be deleted yet.
    pub fn is_expired(&self, now: SimTime) -> bool {
        self.expiry.is_some_and(|expiry| expiry <= now)
    }
}

/// Manages a member's leases.
#[derive(Debug, Clone)]
pub struct Lessor {
    min_ttl: i64,
    leases: OrderedMap<LeaseId, Lease>,
    /// The leases ordered by their next expiry check.
    expiry_queue: OrderedSet<(SimTime, LeaseId)>,
    /// Whether this member manages lease expiry. Only the leader does.
    primary: bool,
}

impl Lessor {
    /// Creates an empty, non-primary lessor. `min_ttl` is in seconds.
    pub fn new(min_ttl: i64) -> Self {
        Lessor {
            min_ttl,
            leases: OrderedMap::new(),
            expiry_queue: OrderedSet::new(),
            primary: false,
        }
    }

    /// Whether this member manages lease expiry.
    pub fn is_primary(&self) -> bool {
        self.primary
    }

    pub fn contains(&self, id: LeaseId) -> bool {
        self.leases.contains_key(&id)
    }

    pub fn get(&self, id: LeaseId) -> Option<&Lease> {
        self.leases.get(&id)
    }

    pub fn len(&self) -> usize {
        self.leases.len()
    }

    pub fn is_empty(&self) -> bool {
        self.leases.is_empty()
    }

    /// All lease IDs, earliest expiry first.
    pub fn by_expiry(&self) -> Vec<LeaseId> {
        let mut ids: Vec<_> = self.leases.iter().map(|(id, lease)| (lease.expiry, *id)).collect();
        ids.sort_unstable();
        ids.into_iter().map(|(_, id)| id).collect()
    }

    /// Creates a lease and returns its TTL in seconds, raised to the minimum if needed.
    ///
    /// Errors: the ID is 0 or in use, or the TTL exceeds [`MAX_LEASE_TTL`].
    pub(super) fn grant(&mut self, id: LeaseId, ttl: i64, now: SimTime) -> Result<i64, EtcdError> {
        if id == NO_LEASE {
            return Err(EtcdError::LeaseNotFound);
        }
        if ttl > MAX_LEASE_TTL {
            return Err(EtcdError::LeaseTtlTooLarge);
        }
        if self.contains(id) {
            return Err(EtcdError::LeaseExists);
        }
        let ttl = ttl.max(self.min_ttl);
        let lease = Lease { ttl, expiry: None, check_at: None };
        self.leases.insert(id, lease);
        if self.primary {
            self.set_expiry(id, now + ttl_span(ttl));
        }
        Ok(ttl)
    }

    /// Restores a lease from a snapshot.
    pub(super) fn restore(&mut self, id: LeaseId, ttl: i64) {
        let lease = Lease { ttl, expiry: None, check_at: None };
        self.leases.insert(id, lease);
    }

    /// Every lease's ID and granted TTL in seconds.
    pub(super) fn granted_ttls(&self) -> impl Iterator<Item = (LeaseId, i64)> {
        self.leases.iter().map(|(id, lease)| (*id, lease.ttl))
    }

    /// Removes a lease.
    ///
    /// Errors: the lease does not exist.
    pub(super) fn revoke(&mut self, id: LeaseId) -> Result<(), EtcdError> {
        let lease = self.leases.remove(&id).ok_or(EtcdError::LeaseNotFound)?;
        if let Some(at) = lease.check_at {
            self.expiry_queue.remove(&(at, id));
        }
        Ok(())
    }

    /// Resets a lease to its full TTL and returns it in seconds.
    ///
    /// Errors: this member is not the leader, or the lease is missing or expired.
    ///
    /// Simplified: for an expired lease, etcd waits for the revocation before returning the same error.
    pub fn renew(&mut self, id: LeaseId, now: SimTime) -> Result<i64, EtcdError> {
        if !self.primary {
            return Err(EtcdError::NotLeader);
        }
        let lease = self.leases.get(&id).ok_or(EtcdError::LeaseNotFound)?;
        if lease.is_expired(now) {
            return Err(EtcdError::LeaseNotFound);
        }
        let ttl = lease.ttl;
        self.set_expiry(id, now + ttl_span(ttl));
        Ok(ttl)
    }

    /// Starts managing lease expiry when this member becomes the leader. Each lease is reset to its full TTL
    /// plus `extend`, so that no lease expires because of a slow election.
    ///
    /// If many leases would expire at the same time, their expiry times are spread out to stay below the
    /// revocation rate limit.
    pub fn promote(&mut self, extend: Span, now: SimTime) {
        self.primary = true;
        let ids: Vec<_> = self.leases.iter().map(|(id, lease)| (*id, lease.ttl)).collect();
        for (id, ttl) in ids {
            self.set_expiry(id, now + ttl_span(ttl) + extend);
        }
        if self.leases.len() >= LEASE_REVOKE_RATE {
            self.spread_expiries(extend, now);
        }
    }

    /// Stops managing expiry, after losing leadership or restarting.
    pub fn demote(&mut self) {
        self.primary = false;
        self.expiry_queue.clear();
        for lease in self.leases.values_mut() {
            lease.expiry = None;
            lease.check_at = None;
        }
    }

    /// Up to `limit` expired leases to revoke, earliest first. They are returned again if they still exist
    /// after [`EXPIRED_LEASE_RETRY_INTERVAL`].
    pub fn take_expired(&mut self, now: SimTime, limit: usize) -> Vec<LeaseId> {
        let mut expired = Vec::new();
        while expired.len() < limit {
            let Some(&(at, id)) = self.expiry_queue.first().filter(|(at, _)| *at <= now) else {
                break;
            };
            self.expiry_queue.remove(&(at, id));
            let lease = self.leases.get_mut(&id).expect("only existing leases are queued");
            let retry = now + EXPIRED_LEASE_RETRY_INTERVAL;
            lease.check_at = Some(retry);
            self.expiry_queue.insert((retry, id));
            expired.push(id);
        }
        expired
    }

    /// Returns the earliest time at which [`take_expired`](Self::take_expired) will return a lease.
    #[cfg(test)]
    fn next_expiry(&self) -> Option<SimTime> {
        self.expiry_queue.first().map(|(at, _)| *at)
    }

    fn set_expiry(&mut self, id: LeaseId, expiry: SimTime) {
        let lease = self.leases.get_mut(&id).expect("callers check that the lease exists");
        if let Some(at) = lease.check_at.replace(expiry) {
            self.expiry_queue.remove(&(at, id));
        }
        lease.expiry = Some(expiry);
        self.expiry_queue.insert((expiry, id));
    }

    /// Delays expiries so that they use at most three quarters of the revocation rate.
    fn spread_expiries(&mut self, extend: Span, now: SimTime) {
        let target = LEASE_REVOKE_RATE as u64 * 3 / 4;
        let order: Vec<_> = self.expiry_queue.iter().copied().collect();
        let Some((first, _)) = order.first() else { return };
        let mut base = first.since(now);
        let mut next = base + Span::secs(1);
        let mut expires = 0_u64;
        for (at, id) in order {
            let remaining = at.since(now);
            if remaining > next {
                base = remaining;
                next = base + Span::secs(1);
                expires = 1;
                continue;
            }
            expires += 1;
            if expires <= target {
                continue;
            }
            // A lease that already expires after the start of the window needs less delay.
            let delay = Span::secs(1).scaled(expires, target) - (remaining - base);
            next = base + delay;
            if let Some(ttl) = self.leases.get(&id).map(|lease| lease.ttl) {
                self.set_expiry(id, now + ttl_span(ttl) + delay + extend);
            }
        }
    }
}

fn ttl_span(ttl: i64) -> Span {
    Span::secs(1).saturating_mul(u64::try_from(ttl).unwrap_or(0))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn time_at_secs(seconds: u64) -> SimTime {
        SimTime::from_secs(seconds)
    }

    fn primary_lessor() -> Lessor {
        let mut lessor = Lessor::new(2);
        lessor.promote(Span::ZERO, time_at_secs(0));
        lessor
    }

    #[test]
    fn lease_expires_unless_renewed() {
        let mut lessor = primary_lessor();
        assert_eq!(lessor.grant(7, 10, time_at_secs(0)), Ok(10));
        assert_eq!(lessor.renew(7, time_at_secs(9)), Ok(10));
        assert_eq!(lessor.take_expired(time_at_secs(18), 10), Vec::<LeaseId>::new());
        assert_eq!(lessor.take_expired(time_at_secs(19), 10), [7]);
        assert_eq!(lessor.renew(7, time_at_secs(19)), Err(EtcdError::LeaseNotFound));
        assert_eq!(
            lessor.take_expired(time_at_secs(20), 10),
            Vec::<LeaseId>::new(),
            "its revocation is in flight"
        );
        assert_eq!(
            lessor.take_expired(time_at_secs(22), 10),
            [7],
            "it is still there, so once more"
        );
        assert!(lessor.revoke(7).is_ok() && lessor.next_expiry().is_none());
    }

    #[test]
    fn promotion_resets_and_extends_every_lease() {
        let mut lessor = Lessor::new(2);
        assert_eq!(lessor.grant(1, 5, time_at_secs(0)), Ok(5));
        assert_eq!(lessor.next_expiry(), None, "a follower's clock decides nothing");
        assert_eq!(lessor.renew(1, time_at_secs(1)), Err(EtcdError::NotLeader));
        lessor.promote(Span::secs(1), time_at_secs(100));
        assert_eq!(lessor.next_expiry(), Some(time_at_secs(106)));
        lessor.demote();
        assert_eq!(lessor.take_expired(time_at_secs(1000), 10), Vec::<LeaseId>::new());
    }

    #[test]
    fn grant_enforces_ttl_bounds_and_unique_ids() {
        let mut lessor = primary_lessor();
        assert_eq!(lessor.grant(1, 0, time_at_secs(0)), Ok(2));
        assert_eq!(lessor.grant(1, 5, time_at_secs(0)), Err(EtcdError::LeaseExists));
        assert_eq!(
            lessor.grant(2, MAX_LEASE_TTL + 1, time_at_secs(0)),
            Err(EtcdError::LeaseTtlTooLarge)
        );
        assert_eq!(lessor.grant(NO_LEASE, 5, time_at_secs(0)), Err(EtcdError::LeaseNotFound));
    }

    #[test]
    fn simultaneous_expiries_are_spread_out() {
        let mut lessor = Lessor::new(2);
        for id in 1..=5000 {
            assert_eq!(lessor.grant(id, 10, time_at_secs(0)), Ok(10));
        }
        lessor.promote(Span::secs(1), time_at_secs(0));
        let mut now = time_at_secs(11);
        let mut worst = 0;
        while !lessor.is_empty() {
            let expired = lessor.take_expired(now, usize::MAX);
            worst = worst.max(expired.len());
            expired.iter().for_each(|id| assert!(lessor.revoke(*id).is_ok()));
            now += Span::secs(1);
        }
        assert!(worst <= LEASE_REVOKE_RATE, "{worst} in one second");
    }
}
