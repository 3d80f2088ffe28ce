//! The follower role: appends entries from the leader and responds to vote requests.

use super::{Node, RoleState};
use crate::bugs::Bug;
use crate::log::AppendOutcome;
use crate::log_value_types::{Data, Entries, Index, NodeId, Position, Snapshot, Term};
use crate::message::{MessageBody, VoteKind};
use crate::options::ReadConfirmationMode;
use crate::ready::NodeStateChange;
use crate::vote_decision::{VoteDecision, VoteRefusal};

impl<D: Data, S: Clone> Node<D, S> {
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
        if is_known && !self.has_bug(Bug::SnapshotOverwritesLog) {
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

    /// Answers a request for a vote or pre-vote. `request` describes a granted and answered request, and the
    /// result says what was really decided.
    ///
    /// Source: etcd-io/raft:raft.go `Step`.
    pub(super) fn handle_vote_request(
        &mut self,
        request: VoteDecision,
        candidate_last: Position,
    ) -> VoteDecision {
        let VoteDecision { candidate, kind, term, .. } = request;
        if let Some(refusal) = self.lease_refusal(&request) {
            return ignore_vote_request(request, refusal);
        }

        if term < self.term {
            let refusal = VoteRefusal::StaleTerm(self.term);
            return match kind {
                // A pre-candidate does not raise its term, so it must learn the current one from a response.
                VoteKind::PreVote => self.reject_vote_request(request, refusal),
                VoteKind::Vote => ignore_vote_request(request, refusal),
            };
        }
        // A pre-vote never changes the recipient's term.
        if term > self.term && kind == VoteKind::Vote {
            self.become_follower(term, None);
        }

        if let Some(refusal) = self.vote_refusal(&request, candidate_last) {
            self.apply_timer_reset_bug();
            return self.reject_vote_request(request, refusal);
        }

        // The response carries the request's term, because a pre-vote is for a future term.
        self.send_with_term(term, candidate, MessageBody::VoteResponse { kind, granted: true });
        if kind == VoteKind::Vote {
            self.restart_election_timer();
            let earlier_vote = self.vote.replace(candidate);
            if earlier_vote.is_none() {
                self.record_fact(NodeStateChange::Voted { candidate, term });
            }
        }
        request
    }

    /// Why this member ignores a request in favor of a leader that it has heard from recently.
    fn lease_refusal(&self, request: &VoteDecision) -> Option<VoteRefusal> {
        // In a transfer, the leader itself has asked for the election.
        if request.is_transfer {
            return None;
        }
        // The leader serves reads without asking a majority, so a second leader would make them stale.
        if self.is_bound_by_read_lease() {
            return Some(VoteRefusal::ReadLease);
        }
        // One member that cannot reach the leader must not depose it while the others can.
        if request.term > self.term && self.is_in_lease() {
            return self.leader().map(VoteRefusal::HasLeader);
        }
        None
    }

    /// Why this member refuses a request whose term is not stale, or `None` if it grants the request.
    ///
    /// Source: Raft paper 5.2 (one vote per term, first come first served) and 5.4.1 (the candidate's log
    /// must be up to date).
    fn vote_refusal(
        &self,
        request: &VoteDecision,
        candidate_last: Position,
    ) -> Option<VoteRefusal> {
        // A committed entry is on a majority, so this keeps a candidate that lacks one from winning.
        if !self.log.is_up_to_date(candidate_last) && !self.has_bug(Bug::NoLogCheck) {
            let voter_last = self.log.last_position();
            return Some(VoteRefusal::LogBehind { candidate: candidate_last, voter: voter_last });
        }
        // Only a pre-vote can still have a later term, and this term's vote does not bind that one.
        if request.term > self.term {
            return None;
        }

        match self.vote {
            // A repeated request gets the same answer, because the first response may have been lost.
            Some(voted_for) if voted_for == request.candidate => None,
            // With one vote per member, a term cannot have two majorities.
            Some(voted_for) => Some(VoteRefusal::AlreadyVoted(voted_for)),
            None => self.leader().map(VoteRefusal::HasLeader),
        }
    }

    fn reject_vote_request(&mut self, request: VoteDecision, refusal: VoteRefusal) -> VoteDecision {
        let rejection = MessageBody::VoteResponse { kind: request.kind, granted: false };
        self.send(request.candidate, rejection);
        VoteDecision { refusal: Some(refusal), is_answered: true, ..request }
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

fn ignore_vote_request(request: VoteDecision, refusal: VoteRefusal) -> VoteDecision {
    VoteDecision { refusal: Some(refusal), is_answered: false, ..request }
}
