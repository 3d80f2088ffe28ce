//! The member state that the checks read after every event.

use std::sync::Arc;

use crate::etcd::Member;
use crate::kernel::SimTime;
use crate::raft::{Entry, HardState, Index, NodeId, Position, Role, Term, VoterSet};
use crate::wire::etcd::{Command, KeyRange, KeyValue, RangeRequest, Revision};

/// A summary of a member's Raft and store state. Checks run only when it changes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ObservedMemberState {
    pub id: NodeId,
    pub term: Term,
    pub role: Role,
    pub leader: Option<NodeId>,
    /// The first index in the log.
    pub first: Index,
    pub last: Position,
    pub commit: Index,
    pub applied: Index,
    pub revision: Revision,
    /// The persisted term and vote.
    pub durable: HardState,
    /// The last persisted log index.
    pub durable_last: Index,
}

/// Read access to a member. A trait, so that tests can fake invalid states.
pub trait InspectMember {
    fn observed_state(&self) -> ObservedMemberState;
    /// The member's monotonic clock reading at the simulation time `now`.
    fn clock_at(&self, now: SimTime) -> SimTime;
    fn voters(&self) -> &VoterSet;
    /// The term of a log entry, or of the snapshot's last entry.
    fn term_at(&self, index: Index) -> Option<Term>;
    /// The log entries starting at `index`.
    fn entries_from(&self, index: Index) -> impl Iterator<Item = &Entry<Arc<Command>>>;
    fn has_entry_on_disk(&self, entry: Position) -> bool;
    /// All key-value pairs, or `None` if the member has no copy of the store.
    fn key_values(&self) -> Option<Vec<Arc<KeyValue>>>;
}

impl InspectMember for Member {
    fn observed_state(&self) -> ObservedMemberState {
        let (node, disk) = (self.node(), self.disk().log());
        ObservedMemberState {
            id: self.id(),
            term: node.term(),
            role: node.role(),
            leader: node.leader(),
            first: node.first_index(),
            last: node.last(),
            commit: node.commit(),
            applied: node.applied_index(),
            revision: self.store().revision(),
            durable: disk.hard_state(),
            durable_last: disk.last_index(),
        }
    }

    fn clock_at(&self, now: SimTime) -> SimTime {
        Member::monotonic_time_at(self, now)
    }

    fn voters(&self) -> &VoterSet {
        self.node().voters()
    }

    fn term_at(&self, index: Index) -> Option<Term> {
        self.node().term_at(index)
    }

    fn entries_from(&self, index: Index) -> impl Iterator<Item = &Entry<Arc<Command>>> {
        let skip = index.saturating_sub(self.node().first_index());
        self.node().entries().skip(usize::try_from(skip).unwrap_or(usize::MAX))
    }

    fn has_entry_on_disk(&self, entry: Position) -> bool {
        let log = self.disk().log();
        let offset = log.entries().front().and_then(|first| entry.index.checked_sub(first.index));
        let stored = offset.and_then(|offset| log.entries().get(usize::try_from(offset).ok()?));
        // The contents of a lost disk are unknown, so assume that it had the entry.
        self.disk().is_lost()
            || stored.is_some_and(|stored| stored.term == entry.term)
            || log.snapshot().is_some_and(|snapshot| snapshot.position.index >= entry.index)
    }

    fn key_values(&self) -> Option<Vec<Arc<KeyValue>>> {
        let store = Some(self.store()).filter(|store| store.known_keys() > 0)?;
        Some(store.range(&RangeRequest::new(KeyRange::all())).ok()?.kvs)
    }
}
