//! Membership changes, one member at a time.
//!
//! Old and new majority of a single change always overlap, so no joint configuration is needed. The
//! change takes effect when the state machine has applied it, as etcd does it; in the dissertation
//! (4.1) it does so as soon as it stands in the log.
//!
//! Source: etcd-io/raft:raft.go `applyConfChange`, `switchToConfig`.

use super::{Node, State};
use crate::raft::follower_progress::{Due, Progress};
use crate::raft::log_value_types::{Data, NodeId};
use crate::raft::quorum::VoterSet;

impl<D: Data, S: Clone> Node<D, S> {
    /// The state machine has applied a change: these vote and learn from now on.
    ///
    /// A leader that is no voter any more steps down.
    pub fn reconfigure(&mut self, voters: VoterSet) {
        if voters == self.voters {
            return;
        }
        self.voters = voters;
        if !matches!(self.state, State::Leader(_)) {
            return;
        }
        if !self.voters.contains(self.config.id) {
            return self.become_follower(self.term, None);
        }
        let last = self.log.last().index;
        let State::Leader(lead) = &mut self.state else { return };
        lead.progress.retain(|(id, _)| self.voters.is_member(*id));
        let known: Vec<NodeId> = lead.progress.iter().map(|(id, _)| *id).collect();
        for id in self.voters.everybody().into_iter().filter(|id| !known.contains(id)) {
            let mut progress = Progress::new(last, self.config.max_inflight_msgs);
            // It had no chance to speak yet: the next check of the quorum must not count that.
            progress.recent_active = true;
            lead.progress.push((id, progress));
        }
        lead.progress.sort_by_key(|(id, _)| *id);
        if lead.transferee.is_some_and(|to| !self.voters.contains(to)) {
            lead.transferee = None;
        }
        lead.owe_all(Due::Surely);
        // A smaller majority may have what the larger one lacked.
        self.commit_by_majority();
    }

    /// Whether the log has a change of members that is not applied yet.
    pub(super) fn has_open_change(&self) -> bool {
        let applied = self.log.applied();
        let open = self.log.entries().filter(|entry| entry.index > applied);
        open.filter_map(|entry| entry.data()).any(Data::changes_members)
    }
}
