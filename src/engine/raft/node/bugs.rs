//! The wrong code behind each [`Bug`]. Nothing in this file is Raft.
//!
//! The correct code asks `has_bug` to skip a check, or calls a `bug_` function, which changes
//! nothing while its switch is off.

use super::{Node, State};
use crate::raft::bugs::Bug;
use crate::raft::log_value_types::{Data, HardState, Index, Position};
use crate::raft::message::ReadContext;
use crate::raft::ready::Fact;

impl<D: Data, S: Clone> Node<D, S> {
    pub(super) fn has_bug(&self, bug: Bug) -> bool {
        self.options.bug == Some(bug)
    }

    pub(super) fn bug_drop_vote(&self, state: HardState) -> HardState {
        if self.has_bug(Bug::VoteNotPersisted) { HardState { vote: None, ..state } } else { state }
    }

    pub(super) fn bug_truncate_after(&mut self, prev: Position) {
        let has_tail = prev.index >= self.log.committed() && prev.index < self.log.last().index;
        if self.has_bug(Bug::TruncateOnAppend) && has_tail && self.log.matches(prev) {
            let from = prev.index + 1;
            self.log.truncate(from);
            self.writes.truncate(from);
            self.note(Fact::Truncated { from });
        }
    }

    /// The leader's half: a heartbeat tells the whole commit index to every follower.
    pub(super) fn bug_announce_commit(&self, correct: Index) -> Index {
        if self.has_bug(Bug::CommitBeyondMatch) { self.log.committed() } else { correct }
    }

    /// The follower's half: it commits as far as its own log reaches.
    pub(super) fn bug_commit_own_tail(&self, correct: Index, leaders: Index) -> Index {
        let wrong = leaders.min(self.log.last().index);
        if self.has_bug(Bug::CommitBeyondMatch) { wrong } else { correct }
    }

    pub(super) fn bug_reset_timer(&mut self) {
        if self.has_bug(Bug::ResetTimerOnRejectedVote) {
            self.clock.election_elapsed = 0;
        }
    }

    /// A heartbeat names the newest read as its caller did.
    pub(super) fn bug_send_context(&self, correct: Option<ReadContext>) -> Option<ReadContext> {
        if self.has_bug(Bug::ReusedReadContext)
            && let State::Leader(lead) = &self.state
        {
            return lead.reads.confirming.last().map(|read| read.context);
        }
        correct
    }

    /// An answer counts for the waiting read of that name, whenever the heartbeat was sent.
    pub(super) fn bug_match_context(&self, answered: ReadContext) -> ReadContext {
        if self.has_bug(Bug::ReusedReadContext)
            && let State::Leader(lead) = &self.state
        {
            let read = lead.reads.confirming.iter().rfind(|read| read.context == answered);
            return ReadContext(read.map_or(0, |read| read.position));
        }
        answered
    }
}
