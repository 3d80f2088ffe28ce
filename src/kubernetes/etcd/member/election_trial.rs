//! Implements the leader's behavior in the election benchmark from the Raft paper. The leader creates
//! worst-case conditions for an election and then crashes.
//!
//! The leader replicates a few empty entries unevenly, broadcasts one last heartbeat so that all election
//! timers start together, and then stops sending. The other members behave normally.
//! Source: Raft paper 9.3; dissertation 9.4.

use super::{Member, MemberExitReason, timer_msg};
use crate::kernel::{DurationDistribution, Purpose, Span};
use crate::raft::{Index, MessageBody, NodeId, Position};
use crate::wire::Cx;
use crate::wire::etcd::{EtcdTimer, PeerMessage};

/// The random stream used to choose the followers' log lengths and the crash time.
const TRIAL: Purpose = Purpose::named("etcd.trial");

#[derive(Debug, Clone)]
pub(super) struct LeaderCrashTrial {
    uneven_logs: bool,
    /// The delay between the last heartbeat and the crash. If `None`, the delay is chosen uniformly at random
    /// within the heartbeat interval.
    crash_after: Option<Span>,
    phase: TrialPhase,
}

#[derive(Debug, Clone)]
enum TrialPhase {
    Requested,
    /// Replicating the log to each follower, up to the given index.
    Replicating(Vec<(NodeId, Index)>),
    /// The last heartbeat has been sent.
    Silent,
}

impl LeaderCrashTrial {
    pub(super) fn new(uneven_logs: bool, crash_after: Option<Span>) -> Box<Self> {
        Box::new(LeaderCrashTrial { uneven_logs, crash_after, phase: TrialPhase::Requested })
    }
}

impl Member {
    /// Returns whether this member is running a trial of the leader election benchmark.
    pub fn is_in_trial(&self) -> bool {
        self.trial.is_some()
    }

    /// Returns the Raft term in which this member last crashed as part of the leader election benchmark.
    pub fn trial_crash_term(&self) -> Option<u64> {
        self.faults.trial_crash_term
    }

    /// The leader last reported to observers. During an fsync, the Raft node may know a newer one.
    pub fn reported_leader(&self) -> Option<NodeId> {
        self.leader
    }

    /// Handles the election benchmark's timer. The first call starts the trial, and the second call crashes
    /// the leader.
    pub(super) fn on_trial_timer(&mut self, cx: &mut Cx<'_>) {
        let Some(trial) = &mut self.trial else { return };
        match trial.phase {
            TrialPhase::Requested => {
                let members = self.node.progress().iter().map(|(id, _)| *id);
                let mut followers: Vec<NodeId> = members.filter(|id| *id != self.id).collect();
                let mut limits = Vec::new();
                while !followers.is_empty() {
                    if trial.uneven_logs && !limits.is_empty() {
                        self.node.try_append_noop_entry();
                    }
                    let follower = followers.swap_remove(cx.chance(TRIAL).index(followers.len()));
                    limits.push((follower, self.node.last().index));
                }
                trial.phase = TrialPhase::Replicating(limits);
            }
            TrialPhase::Replicating(_) => {}
            TrialPhase::Silent => {
                self.faults.trial_crash_term = Some(self.node.term());
                self.exit = Some(MemberExitReason::Trial);
                self.trial = None;
            }
        }
    }

    /// Drops or truncates outgoing Raft messages to set up the conditions of the election benchmark.
    pub(super) fn filter_trial_messages(&mut self, cx: &mut Cx<'_>, batch: &mut Vec<PeerMessage>) {
        let Some(mut trial) = self.trial.take() else { return };
        match &trial.phase {
            TrialPhase::Requested => {}
            TrialPhase::Silent => batch.clear(),
            // The member lost leadership, so the trial restarts with the next leader.
            TrialPhase::Replicating(_) if !self.is_leader() => return,
            TrialPhase::Replicating(limits) if !self.have_followers_reached_limits(cx, limits) => {
                for message in batch {
                    let limit = limits.iter().find(|(id, _)| *id == message.to);
                    limit.into_iter().for_each(|(_, limit)| self.truncate_append(message, *limit));
                }
            }
            TrialPhase::Replicating(_) => {
                batch.retain(|message| matches!(message.body, MessageBody::Heartbeat { .. }));
                if !batch.is_empty() {
                    let high = self.config.heartbeat_interval;
                    let delay = DurationDistribution::Uniform { low: Span::ZERO, high }
                        .draw(cx.chance(TRIAL));
                    cx.after(trial.crash_after.unwrap_or(delay), timer_msg(EtcdTimer::Trial));
                    trial.phase = TrialPhase::Silent;
                }
            }
        }
        self.trial = Some(trial);
    }

    /// Returns whether every connected follower has acknowledged all entries up to its index in `limits`.
    fn have_followers_reached_limits(&self, cx: &Cx<'_>, limits: &[(NodeId, Index)]) -> bool {
        limits.iter().all(|(id, limit)| {
            let mut progress = self.node.progress().iter();
            self.connections.active_since(id.0, self.now(cx)).is_none()
                || progress.all(|(other, progress)| other != id || progress.matched >= *limit)
        })
    }

    /// Removes the entries after `limit` from an append message.
    fn truncate_append(&self, message: &mut PeerMessage, limit: Index) {
        let MessageBody::Append { prev, entries, .. } = &mut message.body else { return };
        *entries = entries.iter().filter(|entry| entry.index <= limit).cloned().collect();
        if let Some(term) = self.node.term_at(limit).filter(|_| prev.index > limit) {
            *prev = Position { index: limit, term };
        }
    }
}
