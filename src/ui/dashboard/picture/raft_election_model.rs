//! The model of a Raft election: etcd's members with their election timeouts, votes and logs.

use crate::api::Str;
use crate::dashboard::page_model::Target;
use crate::raft::{Index, Term};

use super::{EtcdMemberState, Headline, RecentEvent};

/// The etcd members and the messages in flight between them.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct ElectionPicture {
    /// The headline above the picture.
    pub head: Headline,
    /// The etcd members.
    pub seats: Vec<ElectionMember>,
    /// The number of votes needed to win.
    pub majority: usize,
    /// The first log index that is shown.
    pub first: Index,
    /// Recent events, newest last.
    pub events: Vec<RecentEvent>,
    /// Messages that are in flight or were just dropped.
    pub messages: Vec<ElectionMessage>,
}

impl ElectionPicture {
    /// The member that the headline is about: a candidate, the leader, or else a member that is down.
    pub(crate) fn headline_member(&self) -> Option<&ElectionMember> {
        let find = |state: EtcdMemberState| self.seats.iter().find(|seat| seat.standing == state);
        find(EtcdMemberState::Candidate)
            .or_else(|| find(EtcdMemberState::Leader))
            .or_else(|| self.seats.iter().find(|seat| seat.standing.is_down()))
    }
}

/// An etcd member's election state.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ElectionMember {
    /// The member's process.
    pub target: Target,
    /// The name of the member.
    pub name: Str,
    /// The state of the member.
    pub standing: EtcdMemberState,
    /// Whether the member is running but cannot reach a quorum.
    pub is_cut: bool,
    /// Whether the member was the leader when it went down, or is a stale leader.
    pub led: bool,
    /// Whether the member is in the pre-vote phase.
    pub asks_first: bool,
    /// The member's current term.
    pub term: Term,
    /// The remaining fraction of the election timeout, in thousandths.
    pub patience: Option<u64>,
    /// The votes received, including the member's own.
    pub votes: usize,
    /// The candidate that the member voted for in this term.
    pub voted: Option<Str>,
    /// The terms of the last log entries, with `None` for missing entries.
    pub log: Vec<Option<Term>>,
    /// The member's commit index.
    pub commit: Index,
}

/// A message between two members.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ElectionMessage {
    /// The index of the sender.
    pub from: usize,
    /// The index of the receiver.
    pub to: usize,
    /// The type of the message.
    pub word: ElectionMessageKind,
    /// The fraction of the distance travelled, in thousandths.
    pub way: u64,
    /// Whether the message is dropped.
    pub lost: bool,
}

/// The type of a Raft message.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ElectionMessageKind {
    /// A pre-vote request.
    WouldYou,
    /// A vote request.
    Vote,
    /// A granted vote.
    Yes,
    /// A rejection.
    No,
    /// A heartbeat from the leader.
    Lead,
    /// A request to append entries.
    Write,
    /// An acknowledgement from a follower.
    Have,
    /// Any other message.
    Other,
}
