//! Raft membership changes. They are made either one at a time, or several at once using a joint
//! configuration.
//!
//! The old and new majorities of a single change always overlap. Larger changes require a majority of both
//! the old and the new voters until a second entry leaves the joint configuration. As in etcd, a change takes
//! effect when it is applied; in the dissertation (4.1) it does so when it is appended.
//!
//! Invariant: a node that counts a quorum is at most one change behind its log. A leader accepts a change
//! only after the previous one is applied, so in a log with two changes the first is committed. No node
//! campaigns with a committed but unapplied change.
//! Source: etcd-io/raft:raft.go `applyConfChange`, `switchToConfig`, `pendingConfIndex`, `hup`.

use super::{Node, ProposalDropped, RoleState};
use crate::bugs::Bug;
use crate::conf_change::ConfChange;
use crate::follower_progress::{AppendDue, Progress};
use crate::log_value_types::{Data, Entry, Index, NodeId, Payload};
use crate::quorum::VoterSet;

impl<D: Data, S: Clone> Node<D, S> {
    /// Applies a committed membership change. Call this before `applied`.
    ///
    /// Errors: a message if the change is invalid. Every member then ignores it.
    pub fn apply_conf_change(&mut self, change: &ConfChange) -> Result<(), &'static str> {
        self.reconfigure(self.voters.changed(change)?);
        Ok(())
    }

    /// Switches to a new set of voters and learners after a change is applied.
    ///
    /// A leader that is no longer a voter steps down if `step_down_on_removal` is set.
    pub fn reconfigure(&mut self, voters: VoterSet) {
        if voters == self.voters {
            return;
        }
        self.voters = voters;
        let RoleState::Leader(lead) = &mut self.state else { return };
        if self.options.step_down_on_removal && !self.voters.contains(self.config.id) {
            return self.become_follower(self.term, None);
        }
        // The first probe carries the last entry, so it need not wait for a heartbeat.
        let before_last = self.log.last_position().index.saturating_sub(1);
        lead.progress.retain(|(id, _)| self.voters.is_member(*id));
        let tracked: Vec<NodeId> = lead.progress.iter().map(|(id, _)| *id).collect();
        for id in self.voters.everybody().into_iter().filter(|id| !tracked.contains(id)) {
            let mut progress = Progress::new(before_last, self.config.max_inflight_msgs);
            // A new member has had no chance to respond, so it must not fail the next quorum check.
            progress.recent_active = true;
            lead.progress.push((id, progress));
        }
        lead.progress.sort_by_key(|(id, _)| *id);
        if lead.transferee.is_some_and(|to| !self.voters.contains(to)) {
            lead.transferee = None;
        }
        if self.voters.contains(self.config.id) {
            lead.schedule_append_to_all(AppendDue::IfEntries);
            // A smaller quorum may allow more entries to commit.
            self.maybe_commit();
            self.release_confirmed_reads();
        }
    }

    /// Appends a change to the leader's log.
    ///
    /// As in the upstream Raft library, a membership change that is not currently allowed is replaced with an
    /// empty entry, and the client gets no response.
    pub(super) fn append_conf_change(&mut self, data: D) -> Result<Index, ProposalDropped> {
        let is_valid = self.voters.is_joint() == data.leaves_joint();
        let is_pending =
            self.pending_conf_index().is_some() && !self.has_bug(Bug::OverlappingConfigChanges);
        if self.options.validate_conf_changes && (is_pending || !is_valid) {
            return self.append_entry(Payload::Empty);
        }
        let index = self.append_entry(Payload::Normal(data))?;
        if let RoleState::Leader(lead) = &mut self.state {
            lead.pending_conf = index;
        }
        Ok(index)
    }

    /// The index that this leader must apply before it takes another membership change.
    pub fn pending_conf_index(&self) -> Option<Index> {
        let RoleState::Leader(lead) = &self.state else { return None };
        (lead.pending_conf > self.log.applied()).then_some(lead.pending_conf)
    }

    /// Proposes leaving the joint configuration if `auto_leave` is set.
    pub(super) fn leave_joint_if_due(&mut self) {
        if self.voters.auto_leave()
            && matches!(self.state, RoleState::Leader(_))
            && self.pending_conf_index().is_none()
            && let Some(data) = D::leave_joint()
        {
            let _tried_again_at_the_next_tick = self.propose(data);
        }
    }

    /// Whether a membership change is committed but not yet applied.
    pub(super) fn has_unapplied_change(&self) -> bool {
        let unapplied = self.log.applied() + 1..=self.log.committed_index();
        let entries = unapplied.filter_map(|index| self.log.entry(index));
        entries.filter_map(Entry::data).any(Data::changes_members)
    }
}
