//! Produces the node's `Ready` output and handles write acknowledgements.

use std::collections::VecDeque;

use super::{Node, RoleState};
use crate::log_value_types::{Data, HardState, Index, NodeId, Snapshot, Term};
use crate::message::VoteKind;
use crate::quorum::VoterSet;
use crate::ready::{Ready, Write, WriteNumber};

/// Tracks the writes issued to the caller and which of them are durable.
#[derive(Debug, Clone)]
pub(super) struct WriteTracker {
    issued: WriteNumber,
    /// The hard state of the last issued write.
    last_issued: HardState,
    /// The persisted term and vote.
    durable_vote: (Term, Option<NodeId>),
    in_flight: VecDeque<InFlightWrite>,
}

#[derive(Debug, Clone)]
struct InFlightWrite {
    number: WriteNumber,
    /// The index of the last entry that will be on disk when this write completes, excluding entries that
    /// have since been truncated.
    last: Index,
    snapshot: Option<Index>,
    vote: (Term, Option<NodeId>),
}

impl WriteTracker {
    pub(super) fn new(hard_state: HardState) -> Self {
        Self {
            issued: 0,
            last_issued: hard_state,
            durable_vote: (hard_state.term, hard_state.vote),
            in_flight: VecDeque::new(),
        }
    }

    /// Excludes the truncated entries, starting at `from`, from in-flight writes.
    ///
    /// Otherwise a late acknowledgement could mark a different entry at the same index as stable
    /// (etcd-io/raft's ABA problem).
    pub(super) fn truncate(&mut self, from: Index) {
        for write in &mut self.in_flight {
            write.last = write.last.min(from.saturating_sub(1));
        }
    }
}

impl<D: Data, S: Clone> Node<D, S> {
    /// Whether `ready` would return any work.
    #[inline]
    pub fn has_ready(&self) -> bool {
        if self.failure.is_some() {
            return false;
        }
        let append_due = if let RoleState::Leader(lead) = &self.state { lead.due } else { false };
        append_due
            || !self.out.messages.is_empty()
            || !self.out.after_write.is_empty()
            || !self.out.reads.is_empty()
            || !self.out.facts.is_empty()
            || self.hard_state() != self.writes.last_issued
            || self.log.has_unwritten()
            || self.log.has_deliverable_entries()
    }

    /// Returns all pending work; see [`Ready`] for the required order.
    pub fn ready(&mut self) -> Ready<D, S> {
        self.flush_appends();
        let write = self.take_write();
        let committed = self.log.take_committed(self.config.max_size_per_msg);
        self.release_uncommitted(&committed);
        let mut ready = Ready {
            number: self.writes.issued,
            write,
            messages: std::mem::take(&mut self.out.messages),
            messages_after_write: std::mem::take(&mut self.out.after_write),
            committed,
            reads: std::mem::take(&mut self.out.reads),
            facts: std::mem::take(&mut self.out.facts),
        };
        if self.writes.in_flight.is_empty() {
            // No write is in flight, so these messages need not wait.
            ready.messages.append(&mut ready.messages_after_write);
        }
        ready
    }

    /// Reuses the buffers of a processed `Ready`, so that the next `Ready` does not have to allocate.
    #[doc(hidden)]
    pub fn reuse_buffers(&mut self, ready: &mut Ready<D, S>) {
        fn reuse<T>(list: &mut Vec<T>, processed: &mut Vec<T>) {
            if list.is_empty() {
                processed.clear();
                std::mem::swap(list, processed);
            }
        }
        reuse(&mut self.out.messages, &mut ready.messages);
        reuse(&mut self.out.after_write, &mut ready.messages_after_write);
        reuse(&mut self.out.facts, &mut ready.facts);
    }

    fn take_write(&mut self) -> Option<Write<D, S>> {
        let hard_state = self.hard_state();
        let changed = hard_state != self.writes.last_issued;
        if !changed && !self.log.has_unwritten() {
            return None;
        }
        let previous = std::mem::replace(&mut self.writes.last_issued, hard_state);
        let (snapshot, entries) = self.log.take_unwritten();
        let voted = (hard_state.term, hard_state.vote) != (previous.term, previous.vote);
        self.writes.issued += 1;
        self.writes.in_flight.push_back(InFlightWrite {
            number: self.writes.issued,
            last: self.log.last_position().index,
            snapshot: snapshot.as_ref().map(|snapshot| snapshot.position.index),
            vote: (hard_state.term, hard_state.vote),
        });
        Some(Write {
            number: self.writes.issued,
            hard_state: changed.then_some(self.apply_unpersisted_vote_bug(hard_state)),
            must_sync: voted || snapshot.is_some() || !entries.is_empty(),
            snapshot,
            entries,
        })
    }

    /// Reports that all writes up to `number` are durable.
    ///
    /// The member's own vote and log entries count toward a quorum only after this method has been called.
    pub fn persisted(&mut self, number: WriteNumber) {
        while self.writes.in_flight.front().is_some_and(|write| write.number <= number) {
            let Some(write) = self.writes.in_flight.pop_front() else { break };
            if let Some(index) = write.snapshot {
                self.log.mark_snapshot_persisted(index);
            }
            self.log.mark_persisted_up_to(write.last);
            self.writes.durable_vote = write.vote;
        }
        let self_vote = (self.term, Some(self.config.id));
        if matches!(self.state, RoleState::Candidate(_)) && self.writes.durable_vote == self_vote {
            self.count_vote(self.config.id, VoteKind::Vote, true);
        }
        self.acknowledge_local_write();
    }

    /// Reports that the state machine has applied the entries up to `index`.
    pub fn applied(&mut self, index: Index) {
        if index > self.log.delivered_index() {
            return self.halt_with_failure(
                "the state machine has applied entries that the log has not committed",
            );
        }
        self.log.mark_applied_up_to(index);
        self.leave_joint_if_due();
    }

    /// Stores a snapshot of the state machine at `index`, for members that fall too far behind.
    ///
    /// Returns the snapshot to persist, or `None` if `index` is unapplied, is not newer than the last
    /// snapshot, or a leader's snapshot is pending.
    pub fn create_snapshot(&mut self, index: Index, data: S) -> Option<&Snapshot<S>> {
        let voters: VoterSet = self.voters.clone();
        self.log.create_snapshot(index, voters, data)
    }

    /// Drops the payloads of the entries after `from` and up to `to`, keeping their indexes and terms.
    ///
    /// Only use this for entries that every member has applied.
    pub fn forget_content(&mut self, from: Index, to: Index) {
        self.log.drop_payloads(from, to);
    }

    /// Drops entries up to `index`, at most up to the latest snapshot.
    ///
    /// Returns whether anything was dropped.
    pub fn compact(&mut self, index: Index) -> bool {
        self.log.compact(index)
    }
}
