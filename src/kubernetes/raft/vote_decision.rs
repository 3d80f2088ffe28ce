//! A voter's decision about a request for a vote or pre-vote, with its reason.

use crate::log_value_types::{NodeId, Position, Term};
use crate::message::VoteKind;

/// The answer of one member to one candidate.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
#[non_exhaustive]
pub struct VoteDecision {
    /// The member that decided.
    pub voter: NodeId,
    /// The member that requested the vote.
    pub candidate: NodeId,
    /// Whether the request was for a vote or a pre-vote.
    pub kind: VoteKind,
    /// The term for which the vote is requested.
    pub term: Term,
    /// Whether the election is part of a leadership transfer.
    pub is_transfer: bool,
    /// Whether the voter sent a response. Some requests are dropped without one.
    pub is_answered: bool,
    /// The reason for a refusal, or `None` if the vote was granted.
    pub refusal: Option<VoteRefusal>,
}

/// Why a member did not grant its vote.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum VoteRefusal {
    /// The candidate's log is less up to date than the voter's.
    LogBehind {
        /// The candidate's last entry.
        candidate: Position,
        /// The voter's last entry.
        voter: Position,
    },
    /// The voter has voted for this member in the term.
    AlreadyVoted(NodeId),
    /// The voter follows this leader, or is the leader.
    HasLeader(NodeId),
    /// The voter has promised a leader not to vote while that leader's read lease may be valid.
    ReadLease,
    /// The voter is already in this later term.
    StaleTerm(Term),
}
