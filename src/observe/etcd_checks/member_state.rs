//! What the checks read of a member after every event.

use std::sync::Arc;

use crate::etcd::Member;
use crate::kernel::SimTime;
use crate::raft::{Entry, HardState, Index, NodeId, Position, Role, Term, VoterSet};
use crate::wire::etcd::{Command, KeyRange, KeyValue, RangeRequest, Revision};

/// The numbers that describe a member. While they stay the same, there is nothing to check.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Marks {
    /// Its Raft id.
    pub id: NodeId,
    /// Its term.
    pub term: Term,
    /// Its role.
    pub role: Role,
    /// Whom it follows.
    pub leader: Option<NodeId>,
    /// The first index of its log.
    pub first: Index,
    /// The end of its log.
    pub last: Position,
    /// Its commit index.
    pub commit: Index,
    /// Its applied index.
    pub applied: Index,
    /// The revision of its store.
    pub revision: Revision,
    /// Term and vote on its disk.
    pub durable: HardState,
    /// The last index on its disk.
    pub durable_last: Index,
}

/// A member as the checks see it. Tests describe impossible members with it.
pub trait Inspect {
    /// Its numbers.
    fn marks(&self) -> Marks;
    /// What its monotonic clock shows at a true time.
    fn clock_at(&self, now: SimTime) -> SimTime;
    /// Its configuration.
    fn voters(&self) -> &VoterSet;
    /// The term of an entry of its log, or of the last one in its snapshot.
    fn term_at(&self, index: Index) -> Option<Term>;
    /// The entries of its log from an index on.
    fn entries_from(&self, index: Index) -> impl Iterator<Item = &Entry<Arc<Command>>>;
    /// Whether an entry is on its disk.
    fn has_on_disk(&self, entry: Position) -> bool;
    /// All keys of its store; none if it has no copy of its own.
    fn pairs(&self) -> Option<Vec<Arc<KeyValue>>>;
}

impl Inspect for Member {
    fn marks(&self) -> Marks {
        let (node, disk) = (self.node(), self.disk().log());
        Marks {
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
        Member::clock_at(self, now)
    }

    fn voters(&self) -> &VoterSet {
        self.node().voters()
    }

    fn term_at(&self, index: Index) -> Option<Term> {
        self.node().term_at(index)
    }

    fn entries_from(&self, index: Index) -> impl Iterator<Item = &Entry<Arc<Command>>> {
        let before = index.saturating_sub(self.node().first_index());
        self.node().entries().skip(usize::try_from(before).unwrap_or(usize::MAX))
    }

    fn has_on_disk(&self, entry: Position) -> bool {
        let log = self.disk().log();
        let place = log.entries().front().and_then(|first| entry.index.checked_sub(first.index));
        let found = place.and_then(|place| log.entries().get(usize::try_from(place).ok()?));
        // What a lost disk held when it acknowledged the entry, nobody can tell any more.
        self.disk().is_lost()
            || found.is_some_and(|found| found.term == entry.term)
            || log.snapshot().is_some_and(|snapshot| snapshot.position.index >= entry.index)
    }

    fn pairs(&self) -> Option<Vec<Arc<KeyValue>>> {
        let store = Some(self.store()).filter(|store| store.known_keys() > 0)?;
        Some(store.range(&RangeRequest::new(KeyRange::all())).ok()?.kvs)
    }
}
