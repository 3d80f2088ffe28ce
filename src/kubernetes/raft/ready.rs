//! The output of a Raft node: messages, disk writes, committed entries, read results, and state changes for
//! observers.

use super::log_value_types::{Entry, HardState, Index, NodeId, Snapshot, Term};
use super::message::{Message, ReadContext};

/// A write's sequence number, incremented for each [`Ready`] that contains a [`Write`].
pub type WriteNumber = u64;

/// The pending work that the caller must process.
///
/// The order of work is: save `write`; send `messages` at once; apply `committed`; when the write
/// is durable, call `Node::persisted(number)` and send `messages_after_write`. After applying,
/// call `Node::applied`. The caller may hold several of these at a time, if its writes become
/// durable in order.
/// Source: etcd-io/raft:node.go `Ready`, rawnode.go `readyWithoutAccept`.
#[derive(Debug, Clone)]
pub struct Ready<D, S> {
    /// The state to persist.
    pub write: Option<Write<D, S>>,
    /// The sequence number of the write that must complete before `messages_after_write` is sent. It is
    /// either this batch's write or an earlier one that is still in progress.
    pub number: WriteNumber,
    /// Messages that may be sent before the write completes.
    pub messages: Vec<Message<D, S>>,
    /// Votes, vote requests and acknowledgements, to be sent once write `number` is durable.
    pub messages_after_write: Vec<Message<D, S>>,
    /// Committed entries to apply, in order. They are on this member's disk already.
    pub committed: Vec<Entry<D>>,
    /// Reads that may be served once their index is applied.
    pub reads: Vec<ReadState>,
    /// State changes in order, for observers. They require no action.
    pub facts: Vec<NodeStateChange>,
}

/// State that must be durable before the messages that depend on it are sent.
#[derive(Debug, Clone)]
pub struct Write<D, S> {
    /// The number to pass to `Node::persisted`.
    pub number: WriteNumber,
    /// The new hard state, when it changed.
    pub hard_state: Option<HardState>,
    /// A snapshot from the leader. It replaces the log, and also replaces the state machine once it has been
    /// persisted.
    pub snapshot: Option<Snapshot<S>>,
    /// New entries; the first one replaces everything on disk from its index on.
    pub entries: Vec<Entry<D>>,
    /// Whether the write needs an fsync. A write that changes only the commit index does not, because that
    /// index can be recovered.
    ///
    /// Source: etcd-io/raft:rawnode.go `MustSync`.
    pub must_sync: bool,
}

/// The result of a read request.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct ReadState {
    /// The caller's request ID.
    pub context: ReadContext,
    /// The read is linearizable once this index is applied.
    pub index: Index,
}

/// A member's Raft role.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Role {
    /// Responds to leaders and candidates.
    Follower,
    /// Requests pre-votes without incrementing its term.
    PreCandidate,
    /// Requests votes for its current term.
    Candidate,
    /// Appends proposals and replicates the log.
    Leader,
}

impl Role {
    /// The role's name in etcd's status output.
    pub fn name(self) -> &'static str {
        match self {
            Self::Follower => "StateFollower",
            Self::PreCandidate => "StatePreCandidate",
            Self::Candidate => "StateCandidate",
            Self::Leader => "StateLeader",
        }
    }
}

/// A state change in a node, reported for invariants, traces and lessons.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum NodeStateChange {
    /// The node's role or term changed.
    BecameRole {
        /// The new role.
        role: Role,
        /// The current term.
        term: Term,
    },
    /// The known leader changed.
    LeaderChanged {
        /// The new leader, if any.
        leader: Option<NodeId>,
        /// The current term.
        term: Term,
    },
    /// The node cast its vote in `term`.
    Voted {
        /// The candidate that received the vote.
        candidate: NodeId,
        /// The term of the vote.
        term: Term,
    },
    /// Entries of a single term were appended.
    Appended {
        /// The first appended index.
        first: Index,
        /// The last appended index.
        last: Index,
        /// The term of the entries.
        term: Term,
    },
    /// Uncommitted entries were removed because they conflicted with the leader's.
    Truncated {
        /// The first removed index.
        from: Index,
    },
    /// A leader's snapshot replaced the log.
    Restored {
        /// The last index in the snapshot.
        index: Index,
        /// The term at that index.
        term: Term,
    },
    /// The commit index advanced.
    Committed {
        /// The new commit index.
        to: Index,
    },
}
