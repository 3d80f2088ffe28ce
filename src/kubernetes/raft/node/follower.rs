//! The follower role: appends entries from the leader and responds to vote requests.

use super::{Node, RoleState};
use crate::bugs::InjectedRaftBug;
use crate::log::AppendOutcome;
use crate::log_value_types::{Entries, Index, LogCommand, NodeId, Position, Snapshot, Term};
use crate::message::{MessageBody, VoteKind};
use crate::options::ReadConfirmationMode;
use crate::ready::NodeStateChange;
use crate::vote_decision::{VoteDecision, VoteRefusal};

impl<D: LogCommand, S: Clone> Node<D, S> {
    /// Accepts `from` as this term's leader. Returns whether to process its message.
    pub(super) fn accept_leader(&mut self, from: NodeId) -> bool {
        self.lease_promised = self.config.election_tick;
        match &mut self.state {
            RoleState::Follower { leader } => {
                let before = leader.replace(from);
                self.restart_election_timer();
                let (role, term) = (self.role(), self.term);
                self.record_role_change(role, before, term);
                true
            }
            RoleState::PreCandidate(_) | RoleState::Candidate(_) => {
                self.become_follower(self.term, Some(from));
                true
            }
            // A term has only one leader, so ignore the message.
            RoleState::Leader(_) => false,
        }
    }

    /// Appends the entries if the log contains `prev`, otherwise rejects with a hint.
    pub(super) fn handle_append(
        &mut self,
        from: NodeId,
        prev: Position,
        entries: &Entries<D>,
        commit: Index,
    ) {
        self.apply_truncate_on_append_bug(prev);
        let committed = self.log.committed_index();
        if prev.index < committed {
            self.send(from, MessageBody::AppendAccepted { index: committed });
        } else if let Some(outcome) = self.log.try_append(prev, entries) {
            self.record_append(outcome, entries);
            // Commit only up to the match index, since later entries may be from a deposed leader.
            self.commit_to(self.bug_commit_unmatched_entries(commit.min(outcome.matched), commit));
            self.send(from, MessageBody::AppendAccepted { index: outcome.matched });
        } else {
            let index = prev.index.min(self.log.last_position().index);
            let hint = self.log.find_conflict_by_term(index, prev.term);
            self.send(from, MessageBody::AppendRejected { rejected: prev.index, hint });
        }
    }

    fn record_append(&mut self, outcome: AppendOutcome, entries: &Entries<D>) {
        if let Some(from) = outcome.truncated {
            self.writes.truncate(from);
            self.record_fact(NodeStateChange::Truncated { from });
        }
        let Some(first_new) = outcome.first_new else { return };
        let new = entries.iter().skip_while(|entry| entry.index < first_new);
        // Report one state change to observers for each group of entries that have the same term.
        let mut run: Option<(Index, Index, Term)> = None;
        for entry in new {
            match &mut run {
                Some((_, last, term)) if *term == entry.term => *last = entry.index,
                Some((first, last, term)) => {
                    let fact =
                        NodeStateChange::Appended { first: *first, last: *last, term: *term };
                    self.out.facts.push(fact);
                    run = Some((entry.index, entry.index, entry.term));
                }
                None => run = Some((entry.index, entry.index, entry.term)),
            }
        }
        if let Some((first, last, term)) = run {
            self.record_fact(NodeStateChange::Appended { first, last, term });
        }
    }

    pub(super) fn commit_to(&mut self, index: Index) {
        if index > self.log.last_position().index {
            self.halt_with_failure(
                "the leader commits entries that this member acknowledged and no longer has",
            );
        } else if self.log.commit_to(index) {
            self.record_fact(NodeStateChange::Committed { to: index });
        }
    }

    /// Restores from a snapshot unless the log already contains its position.
    pub(super) fn handle_snapshot(&mut self, from: NodeId, snapshot: Snapshot<S>) {
        let position = snapshot.position;
        let is_known = position.index <= self.log.committed_index() || self.log.matches(position);
        if is_known && !self.has_bug(InjectedRaftBug::SnapshotOverwritesLog) {
            // The log has these entries, so only advance the commit index.
            self.commit_to(position.index);
        } else if snapshot.voters.is_member(self.config.id) {
            self.voters = snapshot.voters.clone();
            self.log.restore(snapshot);
            self.writes.truncate(0);
            self.record_fact(NodeStateChange::Restored {
                index: position.index,
                term: position.term,
            });
            self.record_fact(NodeStateChange::Committed { to: position.index });
        }
        self.send(from, MessageBody::AppendAccepted { index: self.log.committed_index() });
    }

    /// Source: Raft paper 5.2 (one vote per term, first come first served) and 5.4.1 (the candidate's log
    /// must be up to date). A granted response carries the request's term, since a pre-vote is for a future
    /// term.
    pub(super) fn handle_vote_request(
        &mut self,
        request: VoteDecision,
        last: Position,
    ) -> VoteDecision {
        let VoteDecision { candidate: from, kind, term, is_transfer, .. } = request;
        let refuse =
            |refusal, is_answered| VoteDecision { refusal: Some(refusal), is_answered, ..request };
        let rejection = MessageBody::VoteResponse { kind, granted: false };
        if !is_transfer && self.is_bound_by_read_lease() {
            return refuse(VoteRefusal::ReadLease, false);
        } else if term < self.term {
            if kind == VoteKind::PreVote {
                self.send(from, rejection);
            }
            return refuse(VoteRefusal::StaleTerm(self.term), kind == VoteKind::PreVote);
        } else if term > self.term {
            if let Some(leader) = self.leader().filter(|_| !is_transfer && self.is_in_lease()) {
                return refuse(VoteRefusal::HasLeader(leader), false);
            }
            // A pre-vote never changes the recipient's term.
            if kind == VoteKind::Vote {
                self.become_follower(term, None);
            }
        }
        let commitment = match self.vote {
            _ if term > self.term => None,
            Some(candidate) => (candidate != from).then_some(VoteRefusal::AlreadyVoted(candidate)),
            None => self.leader().map(VoteRefusal::HasLeader),
        };
        let up_to_date = self.log.is_up_to_date(last) || self.has_bug(InjectedRaftBug::NoLogCheck);
        let behind = VoteRefusal::LogBehind { candidate: last, voter: self.log.last_position() };
        if let Some(refusal) = (!up_to_date).then_some(behind).or(commitment) {
            self.apply_timer_reset_bug();
            self.send(from, rejection);
            return refuse(refusal, true);
        }
        self.send_with_term(term, from, MessageBody::VoteResponse { kind, granted: true });
        if kind == VoteKind::Vote {
            self.restart_election_timer();
            if self.vote.replace(from).is_none() {
                self.record_fact(NodeStateChange::Voted { candidate: from, term });
            }
        }
        request
    }

    /// Forgets the current leader, so that votes can be granted before the timeout.
    ///
    /// Call this when the leader is known to be down. The election timer keeps running. This has no effect if
    /// lease-based reads are enabled, because the leader relies on its lease.
    /// Source: etcd-io/raft `MsgForgetLeader`.
    pub fn forget_leader(&mut self) {
        if self.options.read_only == ReadConfirmationMode::Safe
            && let RoleState::Follower { leader } = &mut self.state
        {
            let before = leader.take();
            let (role, term) = (self.role(), self.term);
            self.record_role_change(role, before, term);
        }
    }
}
