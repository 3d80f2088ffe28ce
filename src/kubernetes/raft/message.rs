//! The messages that Raft nodes exchange.
//!
//! Each message carries its sender's term. The term is ignored in requests to the leader (`Propose`,
//! `ReadIndex`), so a lagging follower can still forward them.

use super::log_value_types::{Entries, Index, NodeId, Position, Snapshot, Term};

/// Identifies a read request. In a heartbeat, it holds the number of read requests that the leader has
/// received.
///
/// A caller may reuse an ID when it retries a read. Each attempt gets a response, and any of these responses
/// is recent enough to serve the original read.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct ReadContext(pub u64);

/// One message between two members.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Message<D, S> {
    /// The sender.
    pub from: NodeId,
    /// The recipient.
    pub to: NodeId,
    /// The sender's current term. For a pre-vote, this is the term in which the sender would run for
    /// election.
    pub term: Term,
    /// The message type and its fields.
    pub body: MessageBody<D, S>,
}

/// Distinguishes a pre-vote from a real vote.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum VoteKind {
    /// A non-binding poll that does not increase the term.
    PreVote,
    /// A binding vote. Each voter can grant only one per term.
    Vote,
}

/// The content of a Raft message.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum MessageBody<D, S> {
    /// The AppendEntries RPC, possibly with no entries (etcd's `MsgApp`).
    Append {
        /// The position preceding the new entries, which must match the follower's log.
        prev: Position,
        /// The new entries, consecutive from `prev.index + 1`.
        entries: Entries<D>,
        /// The leader's commit index.
        commit: Index,
    },
    /// The follower's log matches the leader's log up to `index`, and those entries have been written to
    /// disk.
    AppendAccepted {
        /// The last matching index.
        index: Index,
    },
    /// The follower's log does not match the leader's at index `rejected`.
    AppendRejected {
        /// The index whose term did not match.
        rejected: Index,
        /// The follower's last entry that could match, where the leader should probe next.
        hint: Position,
    },
    /// Asserts leadership, which prevents elections and confirms reads (etcd's `MsgHeartbeat`).
    Heartbeat {
        /// The commit index, capped at the follower's match index.
        commit: Index,
        /// The number of read requests that the leader has received in this term. It is set if a read is
        /// waiting for the leader to confirm its leadership.
        context: Option<ReadContext>,
    },
    /// The response to a heartbeat.
    HeartbeatResponse {
        /// The read context, copied from the heartbeat that this message responds to.
        context: Option<ReadContext>,
    },
    /// The RequestVote RPC.
    Vote {
        /// Whether the candidate is requesting a vote or a pre-vote.
        kind: VoteKind,
        /// The end of the candidate's log.
        last: Position,
        /// Whether the election is part of a leadership transfer. If so, voters consider the request even if
        /// they recently heard from the leader.
        transfer: bool,
    },
    /// The response to a vote request.
    VoteResponse {
        /// Whether this message responds to a vote request or a pre-vote request.
        kind: VoteKind,
        /// Whether the vote was granted.
        granted: bool,
    },
    /// InstallSnapshot: the follower needs entries that the leader no longer has.
    Snapshot(Snapshot<S>),
    /// Instructs the transfer target to start an election immediately.
    TimeoutNow,
    /// A request, forwarded to the leader, to hand leadership to `to`.
    TransferLeader {
        /// The transfer target.
        to: NodeId,
    },
    /// A proposal, forwarded to the leader.
    Propose {
        /// The command.
        data: D,
    },
    /// A follower asks which index a linearizable read must wait for.
    ReadIndex {
        /// The follower's request ID.
        context: ReadContext,
    },
    /// The response to `ReadIndex`: the read may be served once `index` is applied.
    ReadIndexResponse {
        /// The follower's request ID.
        context: ReadContext,
        /// The leader's commit index when the request arrived.
        index: Index,
    },
}

impl<D, S> MessageBody<D, S> {
    /// The message's name in etcd's traces, for logs and golden tests.
    pub fn name(&self) -> &'static str {
        match self {
            Self::Append { .. } => "MsgApp",
            Self::AppendAccepted { .. } | Self::AppendRejected { .. } => "MsgAppResp",
            Self::Heartbeat { .. } => "MsgHeartbeat",
            Self::HeartbeatResponse { .. } => "MsgHeartbeatResp",
            Self::Vote { kind: VoteKind::PreVote, .. } => "MsgPreVote",
            Self::Vote { kind: VoteKind::Vote, .. } => "MsgVote",
            Self::VoteResponse { kind: VoteKind::PreVote, .. } => "MsgPreVoteResp",
            Self::VoteResponse { kind: VoteKind::Vote, .. } => "MsgVoteResp",
            Self::Snapshot(_) => "MsgSnap",
            Self::TimeoutNow => "MsgTimeoutNow",
            Self::TransferLeader { .. } => "MsgTransferLeader",
            Self::Propose { .. } => "MsgProp",
            Self::ReadIndex { .. } => "MsgReadIndex",
            Self::ReadIndexResponse { .. } => "MsgReadIndexResp",
        }
    }

    /// Whether only a leader sends this message.
    pub(super) fn is_from_leader(&self) -> bool {
        matches!(self, Self::Append { .. } | Self::Heartbeat { .. } | Self::Snapshot(_))
    }

    pub(super) fn is_response(&self) -> bool {
        matches!(
            self,
            Self::AppendAccepted { .. }
                | Self::AppendRejected { .. }
                | Self::HeartbeatResponse { .. }
                | Self::VoteResponse { .. }
                | Self::ReadIndexResponse { .. }
        )
    }

    /// Whether this is a request forwarded to the leader, whose term is ignored.
    pub(super) fn is_request_to_leader(&self) -> bool {
        matches!(self, Self::Propose { .. } | Self::ReadIndex { .. })
    }

    /// Whether the message may only be sent after the pending state is persisted.
    ///
    /// Append acknowledgements and votes must survive a crash. Pre-vote responses wait too, as upstream, to
    /// preserve order. So do vote requests: otherwise a crashed candidate could campaign again in the same
    /// term with a shorter log, and count votes granted to the longer one. etcd-io/raft leaves this rule to
    /// its caller, and in etcd only a leader sends before persisting.
    /// Source: etcd-io/raft:raft.go `send`, the `msgsAfterAppend` branch;
    /// etcd-io/etcd:server/etcdserver/raft.go `start`.
    pub(super) fn requires_persistence(&self) -> bool {
        matches!(
            self,
            Self::AppendAccepted { .. }
                | Self::AppendRejected { .. }
                | Self::VoteResponse { .. }
                | Self::Vote { kind: VoteKind::Vote, .. }
        )
    }
}
