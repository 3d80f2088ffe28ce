//! One member's persistent state: hard state, snapshot and log.
//!
//! The node reads it only on restart. A caller that models latency saves each [`Write`] into the `Storage`
//! when its fsync completes, so a crash simply discards all other state.

use std::collections::VecDeque;

use super::log_value_types::{Entry, HardState, Index, Snapshot};
use super::quorum::VoterSet;
use super::ready::Write;

/// The state that survives a crash.
#[derive(Debug, Clone)]
pub struct Storage<D, S> {
    hard_state: HardState,
    voters: VoterSet,
    snapshot: Option<Snapshot<S>>,
    entries: VecDeque<Entry<D>>,
}

impl<D: Clone, S: Clone> Storage<D, S> {
    /// Creates empty storage for a new member of a cluster of `voters`.
    ///
    /// Simplified: upstream writes the first voters as configuration entries at indexes 1..=n.
    pub fn new(voters: VoterSet) -> Self {
        Self { hard_state: HardState::default(), voters, snapshot: None, entries: VecDeque::new() }
    }

    /// The last hard state saved.
    pub fn hard_state(&self) -> HardState {
        self.hard_state
    }

    /// The last snapshot saved.
    pub fn snapshot(&self) -> Option<&Snapshot<S>> {
        self.snapshot.as_ref()
    }

    /// The entries of the log, oldest first.
    pub fn entries(&self) -> &VecDeque<Entry<D>> {
        &self.entries
    }

    /// The voters of the latest snapshot, or else the initial voters.
    pub fn voters(&self) -> &VoterSet {
        self.snapshot.as_ref().map_or(&self.voters, |snapshot| &snapshot.voters)
    }

    /// The index of the last entry, or of the snapshot when there is none after it.
    pub fn last_index(&self) -> Index {
        let snapshot = self.snapshot.as_ref().map_or(0, |snapshot| snapshot.position.index);
        self.entries.back().map_or(snapshot, |entry| entry.index)
    }

    /// Persists a write. Writes must be saved in sequence order.
    pub fn save(&mut self, write: &Write<D, S>) {
        if let Some(snapshot) = &write.snapshot {
            self.entries.clear();
            self.snapshot = Some(snapshot.clone());
        }
        if let Some(first) = write.entries.first() {
            while self.entries.back().is_some_and(|entry| entry.index >= first.index) {
                self.entries.pop_back();
            }
            assert_eq!(self.last_index() + 1, first.index, "a log on disk has no gap");
            self.entries.extend(write.entries.iter().cloned());
        }
        if let Some(hard_state) = write.hard_state {
            self.hard_state = hard_state;
        }
    }

    /// Saves a locally created snapshot, unless it is older than the current one.
    pub fn save_snapshot(&mut self, snapshot: Snapshot<S>) {
        let newest = self.snapshot.as_ref().map_or(0, |old| old.position.index);
        if snapshot.position.index > newest {
            self.snapshot = Some(snapshot);
        }
    }

    /// Drops the payloads of the entries after `from` and up to `to`, like [`Node::forget_content`].
    ///
    /// [`Node::forget_content`]: super::Node::forget_content
    pub fn forget_content(&mut self, from: Index, to: Index) {
        let offset = |index: Index| self.entries.partition_point(|entry| entry.index <= index);
        let range = offset(from)..offset(to);
        self.entries.range_mut(range).for_each(Entry::drop_payload);
    }

    /// Drops the entries up to `index` that the snapshot covers.
    pub fn compact(&mut self, index: Index) {
        let covered = self.snapshot.as_ref().map_or(0, |snapshot| snapshot.position.index);
        let index = index.min(covered);
        while self.entries.front().is_some_and(|entry| entry.index <= index) {
            self.entries.pop_front();
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::log_value_types::Payload;

    fn make_write(number: u64, first: Index, term: u64, count: u64) -> Write<u64, ()> {
        let entries = (first..first + count)
            .map(|index| Entry { term, index, payload: Payload::Normal(index) })
            .collect();
        Write { number, hard_state: None, snapshot: None, entries, must_sync: true }
    }

    #[test]
    fn saving_overlapping_entries_overwrites_the_log_tail() {
        let mut disk = Storage::new(VoterSet::default());
        disk.save(&make_write(1, 1, 1, 4));
        disk.save(&make_write(2, 3, 2, 1));
        let terms: Vec<_> = disk.entries().iter().map(|entry| entry.term).collect();
        assert_eq!(terms, [1, 1, 2]);
    }

    #[test]
    #[should_panic(expected = "a log on disk has no gap")]
    fn out_of_order_write_panics() {
        let mut disk = Storage::new(VoterSet::default());
        disk.save(&make_write(1, 5, 1, 1));
    }
}
