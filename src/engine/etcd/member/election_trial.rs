//! The leader's part in the Raft paper's benchmark: it prepares the worst case, and crashes.
//!
//! It replicates a few empty entries unevenly, sends one last heartbeat to everybody, so that
//! all election timers start together, and says nothing more. The other members know nothing of it.
//! Source: Raft paper 9.3; dissertation 9.4.

use super::{Exit, Member, timer};
use crate::kernel::{Dist, Purpose, Span};
use crate::raft::{Body, Index, NodeId, Position};
use crate::wire::Cx;
use crate::wire::etcd::{EtcdTimer, PeerMessage};

/// Who gets which log, and when the leader crashes.
const TRIAL: Purpose = Purpose::named("etcd.trial");

/// A trial under way.
#[derive(Debug, Clone)]
pub(super) struct Trial {
    uneven_logs: bool,
    /// From the last heartbeat to the crash; none: uniform within the heartbeat interval.
    crash_after: Option<Span>,
    phase: Phase,
}

#[derive(Debug, Clone)]
enum Phase {
    Ordered,
    /// Each follower gets the log up to its index.
    Replicating(Vec<(NodeId, Index)>),
    /// The last heartbeat is sent.
    Silent,
}

impl Trial {
    pub(super) fn new(uneven_logs: bool, crash_after: Option<Span>) -> Box<Self> {
        Box::new(Trial { uneven_logs, crash_after, phase: Phase::Ordered })
    }
}

impl Member {
    /// Whether it is on its way to the crash of an election trial.
    #[doc(hidden)]
    #[must_use]
    pub fn is_in_trial(&self) -> bool {
        self.trial.is_some()
    }

    /// The term in which it last crashed for an election trial.
    #[doc(hidden)]
    #[must_use]
    pub fn trial_crash_term(&self) -> Option<u64> {
        self.faults.trial_crash_term
    }

    /// The leader that it has told observers of; its node may know a newer one while the disk works.
    #[doc(hidden)]
    #[must_use]
    pub fn noticed_leader(&self) -> Option<NodeId> {
        self.leader
    }

    /// The timer that begins a trial, and later ends it.
    pub(super) fn ring_trial(&mut self, cx: &mut Cx<'_>) {
        let Some(trial) = &mut self.trial else { return };
        match trial.phase {
            Phase::Ordered => {
                let everybody = self.node.progress().iter().map(|(id, _)| *id);
                let mut followers: Vec<NodeId> = everybody.filter(|id| *id != self.id).collect();
                let mut limits = Vec::new();
                while !followers.is_empty() {
                    if trial.uneven_logs && !limits.is_empty() {
                        self.node.append_empty();
                    }
                    let follower = followers.swap_remove(cx.chance(TRIAL).index(followers.len()));
                    limits.push((follower, self.node.last().index));
                }
                trial.phase = Phase::Replicating(limits);
            }
            Phase::Replicating(_) => {}
            Phase::Silent => {
                self.faults.trial_crash_term = Some(self.node.term());
                self.exit = Some(Exit::Trial);
                self.trial = None;
            }
        }
    }

    /// Takes out of a batch of messages what a trial holds back.
    pub(super) fn hold_back_for_trial(&mut self, cx: &mut Cx<'_>, batch: &mut Vec<PeerMessage>) {
        let Some(mut trial) = self.trial.take() else { return };
        match &trial.phase {
            Phase::Ordered => {}
            Phase::Silent => batch.clear(),
            // It was deposed; the step begins again with the next leader.
            Phase::Replicating(_) if !self.is_leader() => return,
            Phase::Replicating(limits) if !self.have_their_logs(cx, limits) => {
                for message in batch {
                    let limit = limits.iter().find(|(id, _)| *id == message.to);
                    limit.into_iter().for_each(|(_, limit)| self.shorten(message, *limit));
                }
            }
            Phase::Replicating(_) => {
                batch.retain(|message| matches!(message.body, Body::Heartbeat { .. }));
                if !batch.is_empty() {
                    let high = self.config.heartbeat_interval;
                    let drawn = Dist::Uniform { low: Span::ZERO, high }.draw(cx.chance(TRIAL));
                    cx.after(trial.crash_after.unwrap_or(drawn), timer(EtcdTimer::Trial));
                    trial.phase = Phase::Silent;
                }
            }
        }
        self.trial = Some(trial);
    }

    /// Whether every follower that is connected has acknowledged its part of the log.
    fn have_their_logs(&self, cx: &Cx<'_>, limits: &[(NodeId, Index)]) -> bool {
        limits.iter().all(|(id, limit)| {
            let mut progress = self.node.progress().iter();
            self.connections.active_since(id.0, self.now(cx)).is_none()
                || progress.all(|(other, progress)| other != id || progress.matched >= *limit)
        })
    }

    /// Lets an append reach no further than `limit`.
    fn shorten(&self, message: &mut PeerMessage, limit: Index) {
        let Body::Append { prev, entries, .. } = &mut message.body else { return };
        *entries = entries.iter().filter(|entry| entry.index <= limit).cloned().collect();
        if let Some(term) = self.node.term_at(limit).filter(|_| prev.index > limit) {
            *prev = Position { index: limit, term };
        }
    }
}
