//! Membership changes: single ones, and several at once through a joint configuration.
//!
//! Old and new majority of a single change always overlap. For anything more, a majority of the old
//! and one of the new voters decide together until a second entry ends the joint configuration.
//! A change takes effect when the state machine has applied it, as etcd does it; in the dissertation
//! (4.1) it does so as soon as it stands in the log.
//!
//! Invariant: whoever counts a quorum is at most one change behind its own log. A leader takes a
//! change only when the one before is applied, so a log with two changes knows the first to be
//! committed; and nobody campaigns with a committed change that it has not applied.
//! Source: etcd-io/raft:raft.go `applyConfChange`, `switchToConfig`, `pendingConfIndex`, `hup`.

use super::{Node, ProposalDropped, State};
use crate::raft::bugs::Bug;
use crate::raft::conf_change::ConfChange;
use crate::raft::follower_progress::{Due, Progress};
use crate::raft::log_value_types::{Data, Entry, Index, NodeId, Payload};
use crate::raft::quorum::VoterSet;

impl<D: Data, S: Clone> Node<D, S> {
    /// The state machine has reached an entry with `change`. Call it before `applied`.
    ///
    /// Errors: a sentence when the change does not fit; it is then void on every member alike.
    pub fn apply_conf_change(&mut self, change: &ConfChange) -> Result<(), &'static str> {
        self.reconfigure(self.voters.changed(change)?);
        Ok(())
    }

    /// The state machine has applied a change: these vote and learn from now on.
    ///
    /// A leader that is no voter any more steps down, unless its options say otherwise.
    pub fn reconfigure(&mut self, voters: VoterSet) {
        if voters == self.voters {
            return;
        }
        self.voters = voters;
        let State::Leader(lead) = &mut self.state else { return };
        if self.options.step_down_on_removal && !self.voters.contains(self.config.id) {
            return self.become_follower(self.term, None);
        }
        // The first probe carries the last entry, so it need not wait for a heartbeat.
        let before_last = self.log.last().index.saturating_sub(1);
        lead.progress.retain(|(id, _)| self.voters.is_member(*id));
        let known: Vec<NodeId> = lead.progress.iter().map(|(id, _)| *id).collect();
        for id in self.voters.everybody().into_iter().filter(|id| !known.contains(id)) {
            let mut progress = Progress::new(before_last, self.config.max_inflight_msgs);
            // It had no chance to speak yet: the next check of the quorum must not count that.
            progress.recent_active = true;
            lead.progress.push((id, progress));
        }
        lead.progress.sort_by_key(|(id, _)| *id);
        if lead.transferee.is_some_and(|to| !self.voters.contains(to)) {
            lead.transferee = None;
        }
        if self.voters.contains(self.config.id) {
            lead.owe_all(Due::IfEntries);
            // A smaller majority may have what the larger one lacked.
            self.commit_by_majority();
            self.release_confirmed_reads();
        }
    }

    /// Appends a change to the leader's log.
    ///
    /// One that may not be made now becomes an empty entry, as upstream does it, and its client
    /// hears nothing.
    pub(super) fn append_change(&mut self, data: D) -> Result<Index, ProposalDropped> {
        let fits = self.voters.is_joint() == data.leaves_joint();
        let waits =
            self.pending_conf_index().is_some() && !self.has_bug(Bug::OverlappingConfigChanges);
        if self.options.validate_conf_changes && (waits || !fits) {
            return self.append_own(Payload::Empty);
        }
        let index = self.append_own(Payload::Normal(data))?;
        if let State::Leader(lead) = &mut self.state {
            lead.pending_conf = index;
        }
        Ok(index)
    }

    /// The index that this leader must apply before it takes another membership change.
    pub fn pending_conf_index(&self) -> Option<Index> {
        let State::Leader(lead) = &self.state else { return None };
        (lead.pending_conf > self.log.applied()).then_some(lead.pending_conf)
    }

    /// Proposes the end of a joint configuration that ends by itself.
    pub(super) fn leave_joint_if_due(&mut self) {
        if self.voters.auto_leave()
            && matches!(self.state, State::Leader(_))
            && self.pending_conf_index().is_none()
            && let Some(data) = D::leave_joint()
        {
            let _tried_again_at_the_next_tick = self.propose(data);
        }
    }

    /// Tells whether a membership change is committed and not applied yet.
    pub(super) fn has_unapplied_change(&self) -> bool {
        let unapplied = self.log.applied() + 1..=self.log.committed();
        let entries = unapplied.filter_map(|index| self.log.entry(index));
        entries.filter_map(Entry::data).any(Data::changes_members)
    }
}
