//! The deliberately incorrect code for each [`Bug`].
//!
//! The regular code calls `has_bug` to skip a check, or calls a `bug_` function, which has no effect unless
//! its bug is enabled.

use super::{Node, RoleState};
use crate::bugs::Bug;
use crate::log_value_types::{Data, HardState, Index, Position};
use crate::message::ReadContext;
use crate::ready::NodeStateChange;

impl<D: Data, S: Clone> Node<D, S> {
    pub(super) fn has_bug(&self, bug: Bug) -> bool {
        self.options.bug == Some(bug)
    }

    pub(super) fn apply_unpersisted_vote_bug(&self, state: HardState) -> HardState {
        if self.has_bug(Bug::VoteNotPersisted) { HardState { vote: None, ..state } } else { state }
    }

    pub(super) fn apply_truncate_on_append_bug(&mut self, prev: Position) {
        let has_tail =
            prev.index >= self.log.committed_index() && prev.index < self.log.last_position().index;
        if self.has_bug(Bug::TruncateOnAppend) && has_tail && self.log.matches(prev) {
            let from = prev.index + 1;
            self.log.truncate(from);
            self.writes.truncate(from);
            self.record_fact(NodeStateChange::Truncated { from });
        }
    }

    /// If the bug is enabled, makes the leader's heartbeats carry a commit index that is not capped at the
    /// follower's match index.
    pub(super) fn apply_uncapped_commit_bug(&self, correct: Index) -> Index {
        if self.has_bug(Bug::CommitBeyondMatch) { self.log.committed_index() } else { correct }
    }

    /// If the bug is enabled, makes a follower commit up to the end of its log, even if it does not match the
    /// leader's.
    pub(super) fn bug_commit_unmatched_entries(
        &self,
        correct: Index,
        leader_commit: Index,
    ) -> Index {
        let unverified = leader_commit.min(self.log.last_position().index);
        if self.has_bug(Bug::CommitBeyondMatch) { unverified } else { correct }
    }

    pub(super) fn apply_timer_reset_bug(&mut self) {
        if self.has_bug(Bug::ResetTimerOnRejectedVote) {
            self.clock.election_elapsed = 0;
        }
    }

    /// If the bug is enabled, makes heartbeats reuse the caller's context from the newest read request.
    pub(super) fn apply_sent_context_bug(
        &self,
        correct: Option<ReadContext>,
    ) -> Option<ReadContext> {
        if self.has_bug(Bug::ReusedReadContext)
            && let RoleState::Leader(lead) = &self.state
        {
            return lead.reads.confirming.last().map(|read| read.context);
        }
        correct
    }

    /// If the bug is enabled, a heartbeat response confirms the pending read that has the same context,
    /// regardless of how old the heartbeat is.
    pub(super) fn apply_context_match_bug(&self, answered: ReadContext) -> ReadContext {
        if self.has_bug(Bug::ReusedReadContext)
            && let RoleState::Leader(lead) = &self.state
        {
            let read = lead.reads.confirming.iter().rfind(|read| read.context == answered);
            return ReadContext(read.map_or(0, |read| read.position));
        }
        answered
    }
}
