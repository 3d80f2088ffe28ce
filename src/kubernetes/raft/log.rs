//! One member's Raft log, with its stable, committed and applied indexes.
//!
//! The log keeps all uncompacted entries in memory and tracks five indexes:
//!
//! ```text
//!   floor < applied <= delivered <= committed <= last      stable <= handed <= last
//! ```
//!
//! `handed` is the last entry passed to the caller for writing, `stable` the last one reported as written,
//! and `delivered` the last committed entry passed on to be applied. Upstream splits the log into storage and
//! an "unstable" tail. One sequence is enough here, because the caller's disk is never read back.
//!
//! Invariant: nothing at or below `committed` is ever truncated.

use std::collections::VecDeque;
use std::sync::Arc;

use super::log_value_types::{
    Bytes, Data, Entries, Entry, Index, Payload, Position, Snapshot, Term,
};
use super::quorum::VoterSet;

#[derive(Debug, Clone)]
pub(super) struct RaftLog<D, S> {
    snapshot: Option<Snapshot<S>>,
    floor: Position,
    entries: VecDeque<Entry<D>>,
    incoming: IncomingSnapshotState,
    handed: Index,
    stable: Index,
    committed: Index,
    delivered: Index,
    applied: Index,
}

/// The persistence state of a snapshot received from the leader.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum IncomingSnapshotState {
    Nothing,
    Unwritten,
    Writing,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) struct AppendOutcome {
    /// The last entry that is now known to match the leader's log.
    pub(super) matched: Index,
    /// The first index truncated because of a conflict.
    pub(super) truncated: Option<Index>,
    /// The first newly appended index.
    pub(super) first_new: Option<Index>,
}

impl<D: Data, S: Clone> RaftLog<D, S> {
    /// Rebuilds the log from the persisted snapshot and entries. Both may be empty for a new member.
    ///
    /// Errors: a message if the entries are not consecutive or end before the commit index.
    pub(super) fn from_persisted_state(
        snapshot: Option<Snapshot<S>>,
        entries: VecDeque<Entry<D>>,
        commit: Index,
        applied: Index,
    ) -> Result<Self, &'static str> {
        let at = snapshot.as_ref().map_or(Position::default(), |snapshot| snapshot.position);
        // Storage may retain entries older than its snapshot for slow followers. The preceding term is
        // unknown, so the first such entry becomes the compaction boundary.
        let mut entries = entries;
        let compacted = match entries.front() {
            Some(first) if first.index > at.index + 1 => return Err("the log starts after a gap"),
            Some(first) if first.index <= at.index => {
                let compacted = first.position();
                entries.pop_front();
                compacted
            }
            Some(_) | None => at,
        };
        let consecutive = (compacted.index + 1..).zip(&entries).all(|(index, e)| e.index == index);
        let last = entries.back().map_or(compacted.index, |entry| entry.index);
        if !consecutive {
            return Err("the log has a hole");
        }
        if commit > last || last < at.index {
            return Err("the log ends before its commit index");
        }
        Ok(Self {
            snapshot,
            floor: compacted,
            entries,
            incoming: IncomingSnapshotState::Nothing,
            handed: last,
            stable: last,
            committed: commit.max(at.index),
            delivered: applied.max(at.index),
            applied: applied.max(at.index),
        })
    }

    pub(super) fn committed_index(&self) -> Index {
        self.committed
    }

    pub(super) fn applied(&self) -> Index {
        self.applied
    }

    pub(super) fn stable(&self) -> Index {
        self.stable
    }

    /// The first uncompacted index.
    pub(super) fn first_index(&self) -> Index {
        self.floor.index + 1
    }

    pub(super) fn last_position(&self) -> Position {
        self.entries.back().map_or(self.floor, Entry::position)
    }

    pub(super) fn snapshot(&self) -> Option<&Snapshot<S>> {
        self.snapshot.as_ref()
    }

    pub(super) fn entries(&self) -> impl Iterator<Item = &Entry<D>> {
        self.entries.iter()
    }

    /// Whether a snapshot from the leader has not been persisted yet.
    pub(super) fn has_unpersisted_snapshot(&self) -> bool {
        self.incoming != IncomingSnapshotState::Nothing
    }

    /// The offset of `index` in `entries`. `index` must not be compacted.
    fn offset(&self, index: Index) -> usize {
        usize::try_from(index - self.floor.index - 1).expect("a log fits in memory")
    }

    /// The term at `index`, or `None` if the entry was compacted or does not exist.
    pub(super) fn term(&self, index: Index) -> Option<Term> {
        if index == self.floor.index {
            return Some(self.floor.term);
        }
        if index < self.floor.index {
            return None;
        }
        self.entries.get(self.offset(index)).map(|entry| entry.term)
    }

    pub(super) fn entry(&self, index: Index) -> Option<&Entry<D>> {
        self.entries.get(usize::try_from(index.checked_sub(self.first_index())?).ok()?)
    }

    pub(super) fn delivered_index(&self) -> Index {
        self.delivered
    }

    pub(super) fn matches(&self, position: Position) -> bool {
        self.term(position.index) == Some(position.term)
    }

    /// Whether a log that ends at `other` is at least as up to date as this one.
    ///
    /// Source: Raft paper 5.4.1: the later last term wins, then the longer log.
    pub(super) fn is_up_to_date(&self, other: Position) -> bool {
        let last = self.last_position();
        (other.term, other.index) >= (last.term, last.index)
    }

    /// Appends an entry to the leader's own log.
    pub(super) fn append(&mut self, term: Term, payload: Payload<D>) -> Index {
        let index = self.last_position().index + 1;
        self.entries.push_back(Entry { term, index, payload });
        index
    }

    /// Appends the leader's entries if this log contains `prev`.
    ///
    /// Existing entries are skipped, so a stale or reordered message cannot shorten the log. Only a conflict
    /// truncates (Raft paper, figure 2, step 3).
    pub(super) fn try_append(
        &mut self,
        prev: Position,
        entries: &Entries<D>,
    ) -> Option<AppendOutcome> {
        if !self.matches(prev) {
            return None;
        }
        let matched = prev.index + entries.len() as Index;
        let existing = entries.iter().take_while(|entry| self.matches(entry.position())).count();
        let mut outcome = AppendOutcome { matched, truncated: None, first_new: None };
        if let Some(first) = entries.get(existing) {
            if first.index <= self.last_position().index {
                self.truncate(first.index);
                outcome.truncated = Some(first.index);
            }
            outcome.first_new = Some(first.index);
            self.entries.extend(entries[existing..].iter().cloned());
        }
        Some(outcome)
    }

    pub(super) fn truncate(&mut self, from: Index) {
        assert!(from > self.committed, "a committed entry is never truncated");
        let keep = self.offset(from);
        self.entries.truncate(keep);
        self.handed = self.handed.min(from - 1);
        self.stable = self.stable.min(from - 1);
    }

    /// Finds the last position at or before `index` whose term is not above `term`.
    ///
    /// Leader and follower use it after a rejected append to skip terms that cannot match (end of paper
    /// section 5.3). A compacted entry's term is reported as 0.
    pub(super) fn find_conflict_by_term(&self, index: Index, term: Term) -> Position {
        let mut index = index;
        loop {
            match self.term(index) {
                None => return Position { index, term: 0 },
                Some(local) if local <= term || index == 0 => {
                    return Position { index, term: local };
                }
                Some(_) => index -= 1,
            }
        }
    }

    /// Copies up to `max` bytes of entries starting at `from`, but at least one entry.
    pub(super) fn copy_entries_from(&self, from: Index, max: Bytes) -> Entries<D> {
        if from > self.last_position().index {
            return Arc::from([]);
        }
        let start = self.offset(from);
        let end = self.batch_end_offset(start, self.entries.len(), max);
        self.entries.range(start..end).cloned().collect()
    }

    /// The end offset of a batch that begins at `start` and holds at most `max` bytes.
    fn batch_end_offset(&self, start: usize, end: usize, max: Bytes) -> usize {
        let mut size: Bytes = 0;
        let fits = self.entries.range(start..end).take_while(|entry| {
            let first = size == 0;
            size = size.saturating_add(entry.size());
            first || size <= max
        });
        start + fits.count()
    }

    /// Drops the payloads of the entries in `(from, to]`, keeping their indexes and terms.
    pub(super) fn drop_payloads(&mut self, from: Index, to: Index) {
        // Unapplied entries are still needed.
        let to = to.min(self.applied);
        if to > self.floor.index.max(from) {
            let start = self.offset(from.max(self.floor.index) + 1);
            let end = self.offset(to) + 1;
            self.entries.range_mut(start..end).for_each(Entry::drop_payload);
        }
    }

    /// Advances the commit index. Returns whether it changed.
    pub(super) fn commit_to(&mut self, index: Index) -> bool {
        if index <= self.committed {
            return false;
        }
        assert!(index <= self.last_position().index, "only what the log holds can be committed");
        self.committed = index;
        true
    }

    pub(super) fn has_unwritten(&self) -> bool {
        self.handed < self.last_position().index
            || self.incoming == IncomingSnapshotState::Unwritten
    }

    /// Returns the snapshot and the entries that must be persisted next.
    pub(super) fn take_unwritten(&mut self) -> (Option<Snapshot<S>>, Vec<Entry<D>>) {
        let snapshot = if self.incoming == IncomingSnapshotState::Unwritten {
            self.incoming = IncomingSnapshotState::Writing;
            self.snapshot.clone()
        } else {
            None
        };
        let start = self.offset(self.handed + 1);
        self.handed = self.last_position().index;
        (snapshot, self.entries.range(start..).cloned().collect())
    }

    /// Marks the entries up to `index` as persisted.
    pub(super) fn mark_persisted_up_to(&mut self, index: Index) {
        self.stable = self.stable.max(index.min(self.last_position().index));
    }

    /// Marks the leader's snapshot at `index` as persisted.
    pub(super) fn mark_snapshot_persisted(&mut self, index: Index) {
        let latest = self.snapshot.as_ref().map(|snapshot| snapshot.position.index);
        if self.incoming == IncomingSnapshotState::Writing && latest == Some(index) {
            self.incoming = IncomingSnapshotState::Nothing;
        }
        self.mark_persisted_up_to(index);
    }

    fn max_deliverable_index(&self) -> Index {
        if self.has_unpersisted_snapshot() {
            self.delivered
        } else {
            self.committed.min(self.stable)
        }
    }

    pub(super) fn has_deliverable_entries(&self) -> bool {
        self.max_deliverable_index() > self.delivered
    }

    /// Returns the next committed entries to apply, about `max` bytes.
    ///
    /// Only persisted entries are returned, so the state machine is never ahead of its log.
    pub(super) fn take_committed(&mut self, max: Bytes) -> Vec<Entry<D>> {
        if !self.has_deliverable_entries() {
            return Vec::new();
        }
        let start = self.offset(self.delivered + 1);
        let end = self.batch_end_offset(start, self.offset(self.max_deliverable_index() + 1), max);
        let taken: Vec<Entry<D>> = self.entries.range(start..end).cloned().collect();
        self.delivered += taken.len() as Index;
        taken
    }

    pub(super) fn mark_applied_up_to(&mut self, index: Index) {
        assert!(index <= self.delivered, "only what was delivered can be applied");
        self.applied = self.applied.max(index);
    }

    /// Replaces the whole log by a leader's snapshot.
    pub(super) fn restore(&mut self, snapshot: Snapshot<S>) {
        self.applied = self.applied.min(snapshot.position.index);
        self.floor = snapshot.position;
        self.entries.clear();
        self.committed = snapshot.position.index;
        self.delivered = snapshot.position.index;
        self.handed = snapshot.position.index;
        // No entry is stable until the snapshot is persisted.
        self.stable = 0;
        self.incoming = IncomingSnapshotState::Unwritten;
        self.snapshot = Some(snapshot);
    }

    /// Stores a snapshot of the state machine at `index`, if it is newer than the last one.
    pub(super) fn create_snapshot(
        &mut self,
        index: Index,
        voters: VoterSet,
        data: S,
    ) -> Option<&Snapshot<S>> {
        let newer = self.snapshot.as_ref().is_none_or(|old| old.position.index < index);
        if !newer || self.has_unpersisted_snapshot() || index > self.applied {
            return None;
        }
        let position = Position { index, term: self.term(index)? };
        self.snapshot = Some(Snapshot { position, voters, data });
        self.snapshot.as_ref()
    }

    /// Drops the entries up to `index` that the latest snapshot covers.
    ///
    /// Returns whether anything was dropped.
    pub(super) fn compact(&mut self, index: Index) -> bool {
        let covered = self.snapshot.as_ref().map_or(0, |snapshot| snapshot.position.index);
        let index = index.min(covered);
        let Some(term) = self.term(index) else { return false };
        let count = usize::try_from(index - self.floor.index).expect("a log fits in memory");
        self.entries.drain(..count);
        self.floor = Position { index, term };
        count > 0
    }
}

#[cfg(test)]
mod tests;
