//! ReadIndex, linearizable reads without a log entry: the leader confirms its leadership and
//! returns its commit index.
//!
//! The proof is one round of heartbeats that a majority answers. A new leader first commits an
//! entry of its own term, since before that it does not know what its predecessors committed.
//!
//! Invariant: only a heartbeat that left after a request arrived can confirm it. So heartbeats
//! carry the leader's own count of requests, never a caller's context, which may come twice.
//! Source: dissertation 6.4; etcd-io/raft:read_only.go (`ReadOnlySafe`).
//!
//! With lease reads the count also rises at every tick, so an answer tells how old its heartbeat
//! is. A member that answers elects nobody for E ticks; so while a quorum has answered a heartbeat
//! of the last E-1 ticks, a read needs no round of its own. Upstream relies on check-quorum alone,
//! which lets a deposed leader answer for up to one more time-out even with exact clocks.
//! Source: dissertation 6.4.1.

use std::collections::VecDeque;

use super::{Node, ProposalDropped, State};
use crate::raft::bugs::Bug;
use crate::raft::log_value_types::{Data, Index, NodeId};
use crate::raft::message::{Body, Message, ReadContext};
use crate::raft::options::ReadOnly;
use crate::raft::ready::ReadState;

/// The reads a leader has not answered, oldest first.
#[derive(Debug, Clone, Default)]
pub(super) struct ReadQueue {
    /// Those that wait for the leader's first commit.
    waiting: Vec<(NodeId, ReadContext)>,
    /// Those that wait for a round of heartbeats.
    pub(super) confirming: Vec<Confirming>,
    /// How many requests of this term have entered `confirming`; with lease reads, plus ticks.
    count: u64,
    /// The highest count that each follower has acknowledged.
    acks: Vec<(NodeId, u64)>,
    /// With lease reads, the count at each tick that is recent enough for a lease, oldest first.
    recent_ticks: VecDeque<u64>,
    /// Whether a successor was told to campaign; voters do not wait for the lease then.
    lease_given_up: bool,
}

#[derive(Debug, Clone)]
pub(super) struct Confirming {
    from: NodeId,
    pub(super) context: ReadContext,
    index: Index,
    /// The count with this request.
    pub(super) position: u64,
}

impl ReadQueue {
    /// The count that the next heartbeat shall carry; none while no read or lease needs one.
    pub(super) fn latest(&self) -> Option<ReadContext> {
        let is_needed = !self.confirming.is_empty() || !self.recent_ticks.is_empty();
        is_needed.then_some(ReadContext(self.count))
    }

    /// Lasts for the rest of the term, since the successor's order may arrive at any later time.
    pub(super) fn give_up_lease(&mut self) {
        self.lease_given_up = true;
    }

    fn push(&mut self, from: NodeId, context: ReadContext, index: Index) {
        self.count += 1;
        self.confirming.push(Confirming { from, context, index, position: self.count });
    }

    fn acknowledge(&mut self, from: NodeId, count: u64) {
        match self.acks.iter_mut().find(|(id, _)| *id == from) {
            Some((_, highest)) => *highest = count.max(*highest),
            None => self.acks.push((from, count)),
        }
    }

    fn acknowledged(&self, by: NodeId) -> u64 {
        self.acks.iter().find(|(id, _)| *id == by).map_or(0, |(_, count)| *count)
    }
}

impl<D: Data, S: Clone> Node<D, S> {
    /// Asks which index a linearizable read must wait for; the answer comes in `Ready::reads`.
    ///
    /// Errors: [`ProposalDropped::NoLeader`]. A forwarded request may get lost; etcd asks again
    /// every 500 ms.
    pub fn read_index(&mut self, context: ReadContext) -> Result<(), ProposalDropped> {
        match &self.state {
            State::Leader(_) => self.handle_read_index(self.config.id, context),
            State::Follower { leader: Some(leader) } => {
                let to = *leader;
                self.send(to, Body::ReadIndex { context });
            }
            State::Follower { leader: None } | State::PreCandidate(_) | State::Candidate(_) => {
                return Err(ProposalDropped::NoLeader);
            }
        }
        Ok(())
    }

    /// Takes a request for this leader; a follower that gets one by mistake passes it on.
    pub(super) fn handle_read_index(&mut self, from: NodeId, context: ReadContext) {
        let committed = self.log.committed();
        let knows_commit = self.log.term(committed) == Some(self.term);
        let knows_commit = knows_commit || self.has_bug(Bug::ReadBeforeCommit);
        let is_confirmed = self.holds_read_lease() || self.has_bug(Bug::ReadWithoutQuorum);
        // A lone voter needs no heartbeats, but after a restart its commit index may lag.
        let inherits_nothing = knows_commit || self.log.term(committed + 1) == Some(self.term);
        match &mut self.state {
            State::Leader(_) if self.voters.is_only(self.config.id) && inherits_nothing => {
                self.answer_read(from, context, committed);
            }
            State::Leader(lead) if !knows_commit => lead.reads.waiting.push((from, context)),
            State::Leader(_) if is_confirmed => self.answer_read(from, context, committed),
            State::Leader(lead) => {
                lead.reads.push(from, context, committed);
                self.broadcast_heartbeat();
            }
            State::Follower { leader: Some(leader) } => {
                // It keeps its sender, so that the answer goes straight to the member that asked.
                let body = Body::ReadIndex { context };
                self.out.messages.push(Message { from, to: *leader, term: 0, body });
            }
            State::Follower { leader: None } | State::PreCandidate(_) | State::Candidate(_) => {}
        }
    }

    /// The leader knows its commit index now.
    pub(super) fn release_waiting_reads(&mut self) {
        let State::Leader(lead) = &mut self.state else { return };
        for (from, context) in std::mem::take(&mut lead.reads.waiting) {
            self.handle_read_index(from, context);
        }
    }

    /// A follower answered the heartbeat that carried `count`.
    pub(super) fn confirm_reads(&mut self, from: NodeId, ReadContext(count): ReadContext) {
        let State::Leader(lead) = &mut self.state else { return };
        lead.reads.acknowledge(from, count);
        self.release_confirmed_reads();
    }

    /// The highest count that a quorum has acknowledged.
    fn confirmed_count(&self) -> u64 {
        let State::Leader(lead) = &self.state else { return 0 };
        let (reads, own) = (&lead.reads, self.config.id);
        self.voters.committed(|id| if id == own { reads.count } else { reads.acknowledged(id) })
    }

    /// Tells whether this leader may answer reads without a round of heartbeats.
    pub fn holds_read_lease(&self) -> bool {
        let State::Leader(lead) = &self.state else { return false };
        let oldest = lead.reads.recent_ticks.front();
        !lead.reads.lease_given_up && oldest.is_some_and(|count| self.confirmed_count() >= *count)
    }

    /// A tick of the leader has passed.
    pub(super) fn age_read_lease(&mut self) {
        if self.options.read_only == ReadOnly::Lease
            && let State::Leader(lead) = &mut self.state
        {
            lead.reads.count += 1;
            lead.reads.recent_ticks.push_back(lead.reads.count);
            // A follower's first tick may come at once, so its E ticks last only E-1 intervals.
            if lead.reads.recent_ticks.len() >= self.config.election_tick as usize {
                lead.reads.recent_ticks.pop_front();
            }
        }
    }

    /// Tells whether a message asks for a vote while a leader may hold a lease from this member.
    pub(super) fn breaks_read_lease(&self, body: &Body<D, S>) -> bool {
        self.options.read_only == ReadOnly::Lease
            && self.lease_promised > 0
            && matches!(body, Body::Vote { transfer: false, .. })
    }

    pub(super) fn release_confirmed_reads(&mut self) {
        let reached = self.confirmed_count();
        let State::Leader(lead) = &mut self.state else { return };
        let reads = &mut lead.reads;
        let end = reads.confirming.partition_point(|read| read.position <= reached);
        let confirmed: Vec<Confirming> = reads.confirming.drain(..end).collect();
        for read in confirmed {
            self.answer_read(read.from, read.context, read.index);
        }
    }

    fn answer_read(&mut self, from: NodeId, context: ReadContext, index: Index) {
        if from == self.config.id {
            self.take_read_answer(context, index);
        } else {
            self.send(from, Body::ReadIndexResponse { context, index });
        }
    }

    pub(super) fn take_read_answer(&mut self, context: ReadContext, index: Index) {
        self.out.reads.push(ReadState { context, index });
    }
}
