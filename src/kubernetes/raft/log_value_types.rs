//! The value types of a Raft log: terms, indexes, entries, snapshots and the hard state.
//!
//! Entries and payloads are immutable and reference-counted, so cloning a cluster only copies pointers.

use std::fmt;
use std::sync::Arc;

use super::quorum::VoterSet;

/// A member's ID, which is never reused within a cluster.
///
/// Source: etcd-io/raft:raft.go `Config.ID` (there 0 means "none"; here that is `Option`).
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct NodeId(pub u64);

impl fmt::Display for NodeId {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(out, "{}", self.0)
    }
}

/// A Raft term. Each term has at most one leader. The value 0 means that the first term has not started yet.
pub type Term = u64;

/// An index into the Raft log. The first entry has index 1, and 0 refers to the position before the first
/// entry.
pub type Index = u64;

/// A payload size in bytes, used for flow control.
pub type Bytes = u64;

/// The command type stored in log entries.
///
/// Commands are opaque to the node, which only needs their size for flow control. Clones should be cheap, so
/// real users wrap the command in an `Arc`.
pub trait Data: Clone {
    /// The encoded size in bytes.
    fn size(&self) -> Bytes;

    /// Whether this is a membership change. A leader accepts one at a time.
    fn changes_members(&self) -> bool {
        false
    }

    /// Whether this command leaves a joint configuration.
    fn leaves_joint(&self) -> bool {
        false
    }

    /// The command that a leader proposes to leave a joint configuration automatically.
    ///
    /// If `None`, the application must leave the joint configuration explicitly.
    fn leave_joint() -> Option<Self> {
        None
    }
}

impl<T: Data> Data for Arc<T> {
    fn size(&self) -> Bytes {
        self.as_ref().size()
    }

    fn changes_members(&self) -> bool {
        self.as_ref().changes_members()
    }

    fn leaves_joint(&self) -> bool {
        self.as_ref().leaves_joint()
    }

    fn leave_joint() -> Option<Self> {
        T::leave_joint().map(Arc::new)
    }
}

impl Data for String {
    fn size(&self) -> Bytes {
        Bytes::try_from(self.len()).unwrap_or(Bytes::MAX)
    }
}

impl Data for u64 {
    fn size(&self) -> Bytes {
        8
    }
}

/// The index and term of a log entry.
///
/// Two logs that share a position are identical up to it (the Log Matching Property), which is
/// why one pair of numbers is enough to compare prefixes.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub struct Position {
    /// The index of the entry.
    pub index: Index,
    /// The term in which a leader created that entry.
    pub term: Term,
}

/// The content of one entry.
///
/// A membership change is a command like any other; see [`Data::changes_members`].
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Payload<D> {
    /// The no-op that a new leader appends in order to commit entries of earlier terms.
    Empty,
    /// A command of the state machine.
    Normal(D),
}

/// An entry of the replicated log.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Entry<D> {
    /// The term of the leader that created it.
    pub term: Term,
    /// The entry's log index.
    pub index: Index,
    /// The entry's content.
    pub payload: Payload<D>,
}

impl<D: Data> Entry<D> {
    /// The payload size in bytes; 0 for an empty entry.
    pub fn size(&self) -> Bytes {
        match &self.payload {
            Payload::Empty => 0,
            Payload::Normal(data) => data.size(),
        }
    }
}

impl<D> Entry<D> {
    /// The entry's index and term.
    pub fn position(&self) -> Position {
        Position { index: self.index, term: self.term }
    }

    pub(super) fn drop_payload(&mut self) {
        self.payload = Payload::Empty;
    }

    /// The command, if the entry has one.
    pub fn data(&self) -> Option<&D> {
        match &self.payload {
            Payload::Empty => None,
            Payload::Normal(data) => Some(data),
        }
    }
}

/// A batch of consecutive entries, shared between messages.
pub type Entries<D> = Arc<[Entry<D>]>;

/// A snapshot of the state machine, which replaces the log up to its position.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Snapshot<S> {
    /// The last entry that the snapshot contains.
    pub position: Position,
    /// The configuration at that position, for members that start from the snapshot.
    pub voters: VoterSet,
    /// The state itself, opaque to Raft.
    pub data: S,
}

/// The state that must be persisted in addition to the log.
///
/// Source: Raft paper, figure 2 "persistent state"; `commit` is there only to restart faster
/// (etcd-io/raft:raftpb/raft.proto `HardState`).
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub struct HardState {
    /// The latest term the member has seen.
    pub term: Term,
    /// The candidate that this member voted for in the current term, if any.
    pub vote: Option<NodeId>,
    /// The highest index known to be committed.
    pub commit: Index,
}
