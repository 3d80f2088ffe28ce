//! Controller expectations: creations and deletions that were requested but not yet seen in the
//! cache.
//!
//! The cache lags behind the API server. A ReplicaSet that has just created three pods would not see them and
//! create three more. So it records expectations and does not manage pods until the informer has delivered
//! them all, or five minutes have passed.
//!
//! Creations are counted, since pod names are not known in advance. Deletions are tracked by UID, since the
//! informer may report one twice (deletion timestamp, then removal).
//!
//! Source: kubernetes/kubernetes:pkg/controller/controller_utils.go
//! (`UIDTrackingControllerExpectations`).

use crate::api::{ObjectKey, Time, Uid};
use crate::kernel::{FixedMap, OrderedSet, Span};

/// How long until unfulfilled expectations expire.
/// Source: kubernetes/kubernetes:pkg/controller/controller_utils.go `ExpectationsTimeout`.
pub const EXPECTATIONS_TIMEOUT: Span = Span::mins(5);

/// A controller's expectations, by owner key.
#[derive(Clone, Debug, Default)]
pub struct Expectations {
    by_key: FixedMap<ObjectKey, PendingChanges>,
}

/// The unfulfilled expectations of one owner.
#[derive(Clone, Debug, Default)]
struct PendingChanges {
    creations: usize,
    deletions: OrderedSet<Uid>,
    since: Time,
}

impl Expectations {
    /// Expects `count` creations.
    pub fn expect_creations(&mut self, key: &ObjectKey, count: usize, now: Time) {
        let expected = PendingChanges { creations: count, since: now, ..PendingChanges::default() };
        self.by_key.insert(key.clone(), expected);
    }

    /// Expects the deletion of `uids`.
    pub fn expect_deletions(
        &mut self,
        key: &ObjectKey,
        uids: impl IntoIterator<Item = Uid>,
        now: Time,
    ) {
        let deletions = uids.into_iter().collect();
        self.by_key.insert(key.clone(), PendingChanges { creations: 0, deletions, since: now });
    }

    /// Replaces the expectations with these creations and deletions.
    pub fn expect(
        &mut self,
        key: &ObjectKey,
        creations: usize,
        uids: impl IntoIterator<Item = Uid>,
        now: Time,
    ) {
        let deletions = uids.into_iter().collect();
        self.by_key.insert(key.clone(), PendingChanges { creations, deletions, since: now });
    }

    /// Records that a creation was observed or failed.
    pub fn creation_observed(&mut self, key: &ObjectKey) {
        self.creations_observed(key, 1);
    }

    /// Records that `count` creations were observed or failed.
    pub fn creations_observed(&mut self, key: &ObjectKey, count: usize) {
        if let Some(expected) = self.by_key.get_mut(key) {
            expected.creations = expected.creations.saturating_sub(count);
        }
    }

    /// Records that a deletion was observed or failed.
    pub fn deletion_observed(&mut self, key: &ObjectKey, uid: Uid) {
        if let Some(expected) = self.by_key.get_mut(key) {
            expected.deletions.remove(&uid);
        }
    }

    /// Whether the expectations for `key` are fulfilled or expired.
    pub fn satisfied(&self, key: &ObjectKey, now: Time) -> bool {
        self.by_key.get(key).is_none_or(|expected| {
            let fulfilled = expected.creations == 0 && expected.deletions.is_empty();
            fulfilled || now.0.since(expected.since.0) > EXPECTATIONS_TIMEOUT
        })
    }

    /// Drops the expectations of a deleted owner.
    pub fn forget(&mut self, key: &ObjectKey) {
        self.by_key.remove(key);
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::kernel::SimTime;

    const NOW: Time = Time(SimTime::ZERO);

    #[test]
    fn deletion_observed_twice_counts_once() {
        let key = ObjectKey::new("default", "web");
        let mut expectations = Expectations::default();
        assert!(expectations.satisfied(&key, NOW));
        expectations.expect_deletions(&key, [Uid::new(1), Uid::new(2)], NOW);
        expectations.deletion_observed(&key, Uid::new(1));
        expectations.deletion_observed(&key, Uid::new(1));
        assert!(!expectations.satisfied(&key, NOW));
        expectations.deletion_observed(&key, Uid::new(2));
        assert!(expectations.satisfied(&key, NOW));
    }

    #[test]
    fn expectations_expire_after_five_minutes() {
        let key = ObjectKey::new("default", "web");
        let mut expectations = Expectations::default();
        expectations.expect_creations(&key, 2, NOW);
        expectations.creation_observed(&key);
        assert!(!expectations.satisfied(&key, Time(SimTime::from_secs(300))));
        assert!(expectations.satisfied(&key, Time(SimTime::from_secs(301))));
    }
}
