//! The recent changes of one kind, oldest first, bounded by count and age.

use crate::api::Object;
use crate::kernel::{ChunkedList, SimTime, Span};
use crate::wire::api::WatchChange;

/// The minimum capacity. Source: kubernetes/apiserver:pkg/storage/cacher/watch_cache.go.
const CAPACITY_MIN: usize = 100;
/// The maximum capacity. Source: as above.
const CAPACITY_MAX: usize = 102_400;
/// The history is resized to hold the changes from approximately this period. Source: as above.
const FRESH_DURATION: Span = Span::secs(75);

#[derive(Clone, Debug)]
pub(crate) struct CacheEvent {
    /// The revision of the change.
    pub(crate) version: u64,
    /// The previous object. For a deletion, it carries the deletion's resource version.
    pub(crate) old: Option<Object>,
    /// The new object, or `None` for a deletion.
    pub(crate) new: Option<Object>,
}

impl CacheEvent {
    /// The event for watchers whose scope matches both the old and the new object.
    pub(crate) fn to_watch_event(&self) -> Option<WatchChange> {
        match (&self.old, &self.new) {
            (None, Some(new)) => Some(WatchChange::Added(new.clone())),
            (Some(_), Some(new)) => Some(WatchChange::Modified(new.clone())),
            (Some(old), None) => Some(WatchChange::Deleted(old.clone())),
            (None, None) => None,
        }
    }
}

#[derive(Clone, Debug)]
pub(crate) struct EventHistory {
    changes: ChunkedList<(SimTime, CacheEvent)>,
    capacity: usize,
    oldest_version: u64,
}

impl Default for EventHistory {
    fn default() -> Self {
        EventHistory { changes: ChunkedList::default(), capacity: CAPACITY_MIN, oldest_version: 0 }
    }
}

impl EventHistory {
    /// Clears the history and starts it at `version`.
    pub(crate) fn reset(&mut self, version: u64) {
        *self = EventHistory { oldest_version: version, ..EventHistory::default() };
    }

    /// The history contains every change after this version.
    pub(crate) const fn oldest_version(&self) -> u64 {
        self.oldest_version
    }

    /// Adds a change, evicting the oldest ones if the history is full.
    pub(crate) fn push(&mut self, change: CacheEvent, now: SimTime) {
        if self.changes.len() >= self.capacity {
            self.resize(now);
        }
        while self.changes.len() >= self.capacity {
            if let Some((_, oldest)) = self.changes.first() {
                self.oldest_version = oldest.version;
            }
            self.changes.drop_first();
        }
        self.changes.push((now, change));
    }

    /// Doubles the capacity if the oldest change is still recent. Halves it if the newest quarter of the
    /// changes already covers `FRESH_DURATION`.
    fn resize(&mut self, now: SimTime) {
        let is_fresh = |index: usize| {
            self.changes.get(index).is_some_and(|(at, _)| now.since(*at) < FRESH_DURATION)
        };
        if is_fresh(0) {
            self.capacity = (self.capacity * 2).min(CAPACITY_MAX);
        } else if !is_fresh(self.capacity - self.capacity / 4) {
            self.capacity = (self.capacity / 2).max(CAPACITY_MIN);
        }
    }

    /// All changes after `version`, oldest first.
    pub(crate) fn changes_after(&self, version: u64) -> impl Iterator<Item = &CacheEvent> {
        let start = self.changes.partition_point(|(_, change)| change.version <= version);
        self.changes.from(start).map(|(_, change)| change)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn history_with_changes(count: u64, interval: Span) -> EventHistory {
        let mut history = EventHistory::default();
        history.reset(10);
        for n in 0..count {
            let now = SimTime::ZERO + interval * n;
            history.push(CacheEvent { version: 11 + n, old: None, new: None }, now);
        }
        history
    }

    #[test]
    fn history_grows_to_keep_recent_changes() {
        let history = history_with_changes(1_000, Span::millis(1));
        assert_eq!((history.oldest_version(), history.changes_after(10).count()), (10, 1_000));
        assert_eq!(history.changes_after(1_000).count(), 10);
    }

    #[test]
    fn old_changes_are_evicted() {
        let history = history_with_changes(1_000, Span::secs(10));
        assert_eq!((history.oldest_version(), history.changes_after(0).count()), (910, 100));
    }

    #[test]
    fn capacity_is_bounded() {
        let history = history_with_changes(200_000, Span::nanos(1));
        assert_eq!(history.changes_after(0).count(), CAPACITY_MAX);
    }

    #[test]
    fn capacity_shrinks_when_changes_slow_down() {
        let mut history = history_with_changes(400, Span::millis(1));
        for n in 0..500 {
            let now = SimTime::from_secs(1_000 + 10 * n);
            history.push(CacheEvent { version: 1_000 + n, old: None, new: None }, now);
        }
        assert_eq!(history.changes_after(0).count(), CAPACITY_MIN);
    }
}
