//! ReadIndex, linearizable reads without a log entry: the leader confirms its leadership and
//! returns its commit index.
//!
//! The proof is one round of heartbeats that a majority answers. A new leader first commits an
//! entry of its own term, since before that it does not know what its predecessors committed.
//!
//! Invariant: only a heartbeat that left after a request arrived can confirm it. So heartbeats
//! carry the leader's own count of requests, never a caller's context, which may come twice.
//! Source: dissertation 6.4; etcd-io/raft:read_only.go (`ReadOnlySafe`).

use super::{Node, ProposalDropped, State};
use crate::raft::log_value_types::{Data, Index, NodeId};
use crate::raft::message::{Body, ReadContext};
use crate::raft::ready::ReadState;

/// The reads a leader has not answered, oldest first.
#[derive(Debug, Clone, Default)]
pub(super) struct ReadQueue {
    /// Those that wait for the leader's first commit.
    waiting: Vec<(NodeId, ReadContext)>,
    /// Those that wait for a round of heartbeats.
    confirming: Vec<Confirming>,
    /// How many requests of this term have entered `confirming`.
    count: u64,
    /// The highest count that each follower has acknowledged.
    acks: Vec<(NodeId, u64)>,
}

#[derive(Debug, Clone)]
struct Confirming {
    from: NodeId,
    context: ReadContext,
    index: Index,
    /// The count with this request.
    position: u64,
}

impl ReadQueue {
    /// The count that the next heartbeat shall carry; none while no read waits for one.
    pub(super) fn latest(&self) -> Option<ReadContext> {
        self.confirming.last().map(|read| ReadContext(read.position))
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
        // A lone voter needs no heartbeats, but after a restart its commit index may lag.
        let inherits_nothing = knows_commit || self.log.term(committed + 1) == Some(self.term);
        match &mut self.state {
            State::Leader(_) if self.voters.is_only(self.config.id) && inherits_nothing => {
                self.answer_read(from, context, committed);
            }
            State::Leader(lead) if !knows_commit => lead.reads.waiting.push((from, context)),
            State::Leader(lead) => {
                lead.reads.push(from, context, committed);
                self.broadcast_heartbeat();
            }
            State::Follower { .. } | State::PreCandidate(_) | State::Candidate(_) => {}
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
        let (reads, own) = (&mut lead.reads, self.config.id);
        reads.acknowledge(from, count);
        let acknowledged = |id| if id == own { reads.count } else { reads.acknowledged(id) };
        let reached = self.voters.committed(acknowledged);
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
