//! The leader role: orders proposals, counts replicas, and detects the loss of its quorum.

use super::{Node, ProposalDropped, RoleState};
use crate::bugs::Bug;
use crate::follower_progress::{AppendDue, Progress};
use crate::log_value_types::{Bytes, Data, Entry, Index, NodeId, Payload};
use crate::message::MessageBody;
use crate::quorum::VoterSet;
use crate::ready::NodeStateChange;

use super::read_index::ReadQueue;

/// The state that a leader keeps for one term.
#[derive(Debug, Clone)]
pub(super) struct LeaderState {
    /// The replication progress of every member, including the leader, sorted by member ID.
    pub(super) progress: Vec<(NodeId, Progress)>,
    pub(super) reads: ReadQueue,
    /// The target of a leadership transfer. Proposals are dropped while it is set.
    pub(super) transferee: Option<NodeId>,
    pub(super) uncommitted: Bytes,
    /// The highest log index that may contain a membership change. A new leader initializes it to the last
    /// index of its log.
    pub(super) pending_conf: Index,
    /// Whether an append message is scheduled for any follower. This keeps `ready` fast when there is nothing
    /// to send.
    pub(super) due: bool,
}

impl LeaderState {
    fn new(voters: &VoterSet, last: Index, inflight_max: usize) -> Self {
        let progress = |id: &NodeId| (*id, Progress::new(last, inflight_max));
        Self {
            progress: voters.everybody().iter().map(progress).collect(),
            reads: ReadQueue::default(),
            transferee: None,
            uncommitted: 0,
            pending_conf: last,
            due: false,
        }
    }

    pub(super) fn progress_mut(&mut self, id: NodeId) -> Option<&mut Progress> {
        self.progress.iter_mut().find(|(other, _)| *other == id).map(|(_, progress)| progress)
    }

    fn match_index(&self, id: NodeId) -> Index {
        let entry = self.progress.iter().find(|(other, _)| *other == id);
        entry.map_or(0, |(_, progress)| progress.matched)
    }

    pub(super) fn schedule_append_to_all(&mut self, due: AppendDue) {
        self.due = true;
        for (_, progress) in &mut self.progress {
            progress.schedule_append(due);
        }
    }

    pub(super) fn schedule_append(&mut self, id: NodeId, due: AppendDue) {
        self.due = true;
        if let Some(progress) = self.progress_mut(id) {
            progress.schedule_append(due);
        }
    }
}

impl<D: Data, S: Clone> Node<D, S> {
    /// Resets all progress and appends an empty entry.
    ///
    /// Entries from earlier terms can only be committed through this entry. Source: Raft paper 5.4.2 and 8.
    pub(super) fn become_leader(&mut self) {
        let last = self.log.last_position().index;
        let mut lead = LeaderState::new(&self.voters, last, self.config.max_inflight_msgs);
        let stable = self.log.stable();
        if let Some(progress) = lead.progress_mut(self.config.id) {
            progress.matched = stable;
            progress.become_replicate();
            progress.recent_active = true;
        }
        self.enter_role(self.term, RoleState::Leader(lead));
        let empty = self.append_entry(Payload::Empty);
        assert!(empty.is_ok(), "an empty entry fits under every limit");
    }

    /// Appends a no-op entry. Returns whether it succeeded.
    #[doc(hidden)]
    pub fn try_append_noop_entry(&mut self) -> bool {
        self.append_entry(Payload::Empty).is_ok()
    }

    /// Appends to the leader's log and schedules replication to all members.
    pub(super) fn append_entry(&mut self, payload: Payload<D>) -> Result<Index, ProposalDropped> {
        let RoleState::Leader(lead) = &mut self.state else {
            return Err(ProposalDropped::NoLeader);
        };
        if lead.transferee.is_some() {
            return Err(ProposalDropped::TransferInProgress);
        }
        let size = match &payload {
            Payload::Empty => 0,
            Payload::Normal(data) => data.size(),
        };
        let total = lead.uncommitted.saturating_add(size);
        if lead.uncommitted > 0 && size > 0 && total > self.config.max_uncommitted_size {
            return Err(ProposalDropped::UncommittedLimit);
        }
        lead.uncommitted = total;
        lead.schedule_append_to_all(AppendDue::Always);
        let index = self.log.append(self.term, payload);
        self.record_fact(NodeStateChange::Appended { first: index, last: index, term: self.term });
        Ok(index)
    }

    /// Subtracts newly committed entries from the uncommitted size.
    pub(super) fn release_uncommitted(&mut self, committed: &[Entry<D>]) {
        if let RoleState::Leader(lead) = &mut self.state {
            let size = committed.iter().map(Entry::size).fold(0, Bytes::saturating_add);
            lead.uncommitted = lead.uncommitted.saturating_sub(size);
        }
    }

    /// Commits the highest index persisted by a majority, if it is from the current term.
    ///
    /// Counting replicas of an older entry would be wrong: figure 8 of the paper shows how such
    /// an entry can still be overwritten. Source: Raft paper 5.4.2.
    pub(super) fn maybe_commit(&mut self) -> bool {
        let any_term = self.has_bug(Bug::CommitOldTerm);
        let RoleState::Leader(lead) = &mut self.state else { return false };
        let index = self.voters.committed(|id| lead.match_index(id));
        let can_commit = self.log.term(index).is_some_and(|term| term == self.term || any_term);
        if !can_commit || !self.log.commit_to(index) {
            return false;
        }
        lead.schedule_append_to_all(AppendDue::Always);
        self.record_fact(NodeStateChange::Committed { to: index });
        self.release_waiting_reads();
        true
    }

    /// Records the entries that the leader has persisted, in the same way as an acknowledgement from a
    /// follower.
    pub(super) fn acknowledge_local_write(&mut self) {
        let stable = self.log.stable();
        let RoleState::Leader(lead) = &mut self.state else { return };
        if lead
            .progress_mut(self.config.id)
            .is_some_and(|progress| progress.try_advance_match_index(stable))
        {
            self.maybe_commit();
        }
    }

    pub(super) fn tick_leader(&mut self) {
        self.clock.heartbeat_elapsed += 1;
        self.tick_read_lease();
        if self.clock.election_elapsed >= self.config.election_tick {
            self.clock.election_elapsed = 0;
            if self.config.check_quorum && !self.check_quorum() {
                self.become_follower(self.term, None);
                return;
            }
            // Abort a transfer that did not finish within an election timeout.
            self.abort_transfer();
        }
        self.leave_joint_if_due();
        if self.clock.heartbeat_elapsed >= self.config.heartbeat_tick {
            self.clock.heartbeat_elapsed = 0;
            self.broadcast_heartbeat();
        }
    }

    /// Whether a majority was active since the last check. Resets the activity flags.
    fn check_quorum(&mut self) -> bool {
        let RoleState::Leader(lead) = &mut self.state else { return false };
        let is_active = |id| lead.progress.iter().any(|(other, p)| *other == id && p.recent_active);
        let active = self.voters.is_quorum(is_active);
        for (id, progress) in &mut lead.progress {
            progress.recent_active = *id == self.config.id;
        }
        active
    }

    /// Sends a heartbeat to every member. The heartbeat includes the number of read requests received so far.
    pub(super) fn broadcast_heartbeat(&mut self) {
        let RoleState::Leader(lead) = &self.state else { return };
        let context = self.apply_sent_context_bug(lead.reads.next_heartbeat_context());
        for index in 0..lead.progress.len() {
            let RoleState::Leader(lead) = &mut self.state else { return };
            let (to, progress) = &mut lead.progress[index];
            let to = *to;
            if to == self.config.id {
                continue;
            }
            // Cap at the match index: the follower's later entries may be from a deposed leader.
            let commit = progress.matched.min(self.log.committed_index());
            progress.record_sent_commit(commit);
            self.send(
                to,
                MessageBody::Heartbeat { commit: self.apply_uncapped_commit_bug(commit), context },
            );
        }
    }
}
