//! ReadIndex, linearizable reads without a log entry: the leader confirms its leadership and
//! returns its commit index.
//!
//! Leadership is confirmed when a majority responds to a round of heartbeats. A new leader must first commit
//! an entry in its own term, since until then its commit index may be stale.
//!
//! Invariant: only a heartbeat sent after a request arrived can confirm it. Heartbeats therefore carry the
//! leader's request count, not the caller's context, which may be reused.
//! Source: dissertation 6.4; etcd-io/raft:read_only.go (`ReadOnlySafe`).
//!
//! With lease reads the count also increases at every tick, so a response shows the age of its heartbeat. A
//! member that responds grants no votes for E ticks, so a read needs no extra round while a quorum has
//! acknowledged a heartbeat from the last E-1 ticks. Upstream relies on check-quorum alone, which lets a
//! deposed leader serve reads for up to one more timeout, even with exact clocks.
//! Source: dissertation 6.4.1.

use std::collections::VecDeque;

use super::{Node, ProposalDropped, RoleState};
use crate::bugs::Bug;
use crate::log_value_types::{Data, Index, NodeId};
use crate::message::{Message, MessageBody, ReadContext};
use crate::options::ReadConfirmationMode;
use crate::ready::ReadState;

/// The leader's pending reads, oldest first.
#[derive(Debug, Clone, Default)]
pub(super) struct ReadQueue {
    /// Reads that wait for the leader's first commit.
    waiting: Vec<(NodeId, ReadContext)>,
    /// Reads that wait for a round of heartbeats.
    pub(super) confirming: Vec<PendingRead>,
    /// The number of requests added to `confirming` in this term. With lease reads, each tick also increments
    /// it.
    count: u64,
    /// For each follower, the highest value of the read counter that it has acknowledged in a heartbeat
    /// response.
    acks: Vec<(NodeId, u64)>,
    /// The value of the read counter at each tick within the lease period, oldest first. Used only for
    /// lease-based reads.
    recent_ticks: VecDeque<u64>,
    /// Set once `TimeoutNow` is sent, because voters then ignore the lease.
    lease_given_up: bool,
}

#[derive(Debug, Clone)]
pub(super) struct PendingRead {
    from: NodeId,
    pub(super) context: ReadContext,
    index: Index,
    /// The value of `count` after this request was queued.
    pub(super) position: u64,
}

impl ReadQueue {
    /// Returns the read counter to include in the next heartbeat, or `None` if it is not needed to confirm a
    /// read or a lease.
    pub(super) fn next_heartbeat_context(&self) -> Option<ReadContext> {
        let is_needed = !self.confirming.is_empty() || !self.recent_ticks.is_empty();
        is_needed.then_some(ReadContext(self.count))
    }

    /// Disables lease reads for the rest of the term, because `TimeoutNow` may be delayed indefinitely.
    pub(super) fn give_up_lease(&mut self) {
        self.lease_given_up = true;
    }

    fn push(&mut self, from: NodeId, context: ReadContext, index: Index) {
        self.count += 1;
        self.confirming.push(PendingRead { from, context, index, position: self.count });
    }

    fn acknowledge(&mut self, from: NodeId, count: u64) {
        match self.acks.iter_mut().find(|(id, _)| *id == from) {
            Some((_, highest)) => *highest = count.max(*highest),
            None => self.acks.push((from, count)),
        }
    }

    fn acknowledged_count(&self, member: NodeId) -> u64 {
        self.acks.iter().find(|(id, _)| *id == member).map_or(0, |(_, count)| *count)
    }
}

impl<D: Data, S: Clone> Node<D, S> {
    /// Requests the read index for a linearizable read. The result is returned in `Ready::reads`.
    ///
    /// Errors: [`ProposalDropped::NoLeader`]. A forwarded request may be lost; etcd retries every 500 ms.
    pub fn read_index(&mut self, context: ReadContext) -> Result<(), ProposalDropped> {
        match &self.state {
            RoleState::Leader(_) => self.handle_read_index(self.config.id, context),
            RoleState::Follower { leader: Some(leader) } => {
                let to = *leader;
                self.send(to, MessageBody::ReadIndex { context });
            }
            RoleState::Follower { leader: None }
            | RoleState::PreCandidate(_)
            | RoleState::Candidate(_) => {
                return Err(ProposalDropped::NoLeader);
            }
        }
        Ok(())
    }

    /// Handles a read request on the leader. A follower forwards it.
    pub(super) fn handle_read_index(&mut self, from: NodeId, context: ReadContext) {
        let committed = self.log.committed_index();
        let knows_commit = self.log.term(committed) == Some(self.term);
        let knows_commit = knows_commit || self.has_bug(Bug::ReadBeforeCommit);
        let is_confirmed = self.holds_read_lease() || self.has_bug(Bug::ReadWithoutQuorum);
        // A leader that is the only voter can confirm reads without heartbeats, but its commit index may be
        // out of date after a restart.
        let inherits_nothing = knows_commit || self.log.term(committed + 1) == Some(self.term);
        match &mut self.state {
            RoleState::Leader(_) if self.voters.is_only(self.config.id) && inherits_nothing => {
                self.respond_to_read(from, context, committed);
            }
            RoleState::Leader(lead) if !knows_commit => lead.reads.waiting.push((from, context)),
            RoleState::Leader(_) if is_confirmed => self.respond_to_read(from, context, committed),
            RoleState::Leader(lead) => {
                lead.reads.push(from, context, committed);
                self.broadcast_heartbeat();
            }
            RoleState::Follower { leader: Some(leader) } => {
                // Keep the original sender, so that it receives the response directly.
                let body = MessageBody::ReadIndex { context };
                self.out.messages.push(Message { from, to: *leader, term: 0, body });
            }
            RoleState::Follower { leader: None }
            | RoleState::PreCandidate(_)
            | RoleState::Candidate(_) => {}
        }
    }

    /// Retries the reads that were waiting for the first commit of this term.
    pub(super) fn release_waiting_reads(&mut self) {
        let RoleState::Leader(lead) = &mut self.state else { return };
        for (from, context) in std::mem::take(&mut lead.reads.waiting) {
            self.handle_read_index(from, context);
        }
    }

    /// Records a follower's response to the heartbeat that carried `count`.
    pub(super) fn confirm_reads(&mut self, from: NodeId, ReadContext(count): ReadContext) {
        let RoleState::Leader(lead) = &mut self.state else { return };
        lead.reads.acknowledge(from, count);
        self.release_confirmed_reads();
    }

    /// Returns the highest value of the read counter that a quorum has acknowledged.
    fn confirmed_count(&self) -> u64 {
        let RoleState::Leader(lead) = &self.state else { return 0 };
        let (reads, local_id) = (&lead.reads, self.config.id);
        self.voters
            .committed(|id| if id == local_id { reads.count } else { reads.acknowledged_count(id) })
    }

    /// Whether this leader may serve reads without a round of heartbeats.
    pub fn holds_read_lease(&self) -> bool {
        let RoleState::Leader(lead) = &self.state else { return false };
        let oldest = lead.reads.recent_ticks.front();
        !lead.reads.lease_given_up && oldest.is_some_and(|count| self.confirmed_count() >= *count)
    }

    /// Advances the read lease by one tick.
    pub(super) fn tick_read_lease(&mut self) {
        if self.options.read_only == ReadConfirmationMode::Lease
            && let RoleState::Leader(lead) = &mut self.state
        {
            lead.reads.count += 1;
            lead.reads.recent_ticks.push_back(lead.reads.count);
            // A follower's first tick may occur immediately, so an election timeout of E ticks may last only
            // E-1 tick intervals.
            if lead.reads.recent_ticks.len() >= self.config.election_tick as usize {
                lead.reads.recent_ticks.pop_front();
            }
        }
    }

    /// Returns whether a leader may still hold a read lease granted by this member.
    pub(super) fn is_bound_by_read_lease(&self) -> bool {
        self.options.read_only == ReadConfirmationMode::Lease && self.lease_promised > 0
    }

    pub(super) fn release_confirmed_reads(&mut self) {
        let reached = self.confirmed_count();
        let RoleState::Leader(lead) = &mut self.state else { return };
        let reads = &mut lead.reads;
        let end = reads.confirming.partition_point(|read| read.position <= reached);
        let confirmed: Vec<PendingRead> = reads.confirming.drain(..end).collect();
        for read in confirmed {
            self.respond_to_read(read.from, read.context, read.index);
        }
    }

    fn respond_to_read(&mut self, from: NodeId, context: ReadContext, index: Index) {
        if from == self.config.id {
            self.push_read_state(context, index);
        } else {
            self.send(from, MessageBody::ReadIndexResponse { context, index });
        }
    }

    pub(super) fn push_read_state(&mut self, context: ReadContext, index: Index) {
        self.out.reads.push(ReadState { context, index });
    }
}
