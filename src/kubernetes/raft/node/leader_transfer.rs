//! Leadership transfer: brings the chosen member up to date, then lets it campaign immediately.
//!
//! Source: dissertation 3.10; etcd-io/raft `MsgTransferLeader`, `MsgTimeoutNow`.

use super::{Node, RoleState};
use crate::follower_progress::AppendDue;
use crate::log_value_types::{Data, NodeId};
use crate::message::{MessageBody, VoteKind};

impl<D: Data, S: Clone> Node<D, S> {
    /// Requests a leadership transfer to `to`, unless it is a learner. A follower forwards the request.
    ///
    /// The leader drops proposals until `to` has taken over or an election time-out has passed.
    pub fn transfer_leader(&mut self, to: NodeId) {
        match &self.state {
            RoleState::Leader(_) => self.start_transfer(to),
            RoleState::Follower { leader: Some(leader) } => {
                let leader = *leader;
                self.send(leader, MessageBody::TransferLeader { to });
            }
            RoleState::Follower { leader: None }
            | RoleState::PreCandidate(_)
            | RoleState::Candidate(_) => {}
        }
    }

    fn start_transfer(&mut self, to: NodeId) {
        let RoleState::Leader(lead) = &mut self.state else { return };
        if !self.voters.contains(to) || lead.transferee == Some(to) {
            return;
        }
        // A request for any other member, including the leader, aborts the current transfer.
        lead.transferee = None;
        if to == self.config.id {
            return;
        }
        lead.transferee = Some(to);
        if lead
            .progress_mut(to)
            .is_some_and(|progress| progress.matched < self.log.last_position().index)
        {
            lead.schedule_append(to, AppendDue::Always);
        }
        self.clock.election_elapsed = 0;
        self.continue_transfer(to);
    }

    /// Sends `TimeoutNow` once the transferee has caught up.
    pub(super) fn continue_transfer(&mut self, follower: NodeId) {
        let last = self.log.last_position().index;
        let RoleState::Leader(lead) = &mut self.state else { return };
        let is_transferee = lead.transferee == Some(follower);
        if is_transferee
            && lead.progress_mut(follower).is_some_and(|progress| progress.matched == last)
        {
            lead.reads.give_up_lease();
            self.send(follower, MessageBody::TimeoutNow);
        }
    }

    pub(super) fn abort_transfer(&mut self) {
        if let RoleState::Leader(lead) = &mut self.state {
            lead.transferee = None;
        }
    }

    /// Starts an election immediately, without a pre-vote. Voters consider the request even if they recently
    /// heard from the leader.
    pub(super) fn handle_timeout_now(&mut self) {
        if matches!(self.state, RoleState::Follower { .. }) {
            self.campaign_as(VoteKind::Vote, true);
        }
    }
}
