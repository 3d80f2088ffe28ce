//! Tracks the leaders that have crashed or are paused. Neither can report that it no longer leads.
//!
//! A crashed process loses its leadership at once. A paused one keeps it for as long as its peers would wait for
//! it: the election timeout of etcd, or the duration of its Lease.

use crate::cluster::{ActorRole, Configs, ElectionGroup};
use crate::kernel::{KernelNote, SimTime, Slot, Span};
use crate::wire::{FaultKind, Note};

use super::Observation;
use super::invalidation_journal::JournalEntry;

/// The paused processes that take part in an election.
#[derive(Clone, Debug, Default)]
pub(super) struct PausedCandidates {
    timeouts: Vec<(ElectionGroup, Span)>,
    /// The processes whose timeout is still running, each with its end.
    waiting: Vec<(SimTime, Slot)>,
    timed_out: Vec<Slot>,
}

impl PausedCandidates {
    fn remove(&mut self, slot: Slot) {
        self.waiting.retain(|(_, other)| *other != slot);
        self.timed_out.retain(|other| *other != slot);
    }
}

/// A process's place in an election.
enum Candidate {
    /// An etcd member, by its Raft ID.
    Member(u64),
    /// A candidate for the Lease of this name.
    Lease(&'static str),
}

impl Observation {
    fn candidate(&self, slot: Slot) -> Option<(ElectionGroup, Candidate)> {
        let role = self.directory.role(slot)?;
        if let ActorRole::Etcd(number) = role {
            // Raft member IDs start at 1.
            Some((ElectionGroup::Etcd, Candidate::Member(u64::from(number) + 1)))
        } else if let ActorRole::Scheduler(_) = role {
            Some((ElectionGroup::Scheduler, Candidate::Lease("kube-scheduler")))
        } else if let ActorRole::Controllers(_) = role {
            Some((ElectionGroup::Controllers, Candidate::Lease("kube-controller-manager")))
        } else {
            None
        }
    }

    fn host_of(&self, slot: Slot) -> crate::api::Str {
        self.directory.machine_of(slot).map(|machine| machine.name.clone()).unwrap_or_default()
    }

    /// Reads from the components' settings how long a paused leader keeps its leadership.
    #[doc(hidden)]
    pub fn set_leader_timeouts(&mut self, configs: &Configs) {
        self.pauses.timeouts = vec![
            (ElectionGroup::Etcd, configs.etcd.election_timeout),
            (ElectionGroup::Scheduler, configs.scheduler.leader_elect_lease_duration),
            (ElectionGroup::Controllers, configs.controllers.leader_elect_lease_duration),
        ];
    }

    pub(super) fn track_stopped_leaders(&mut self, at: SimTime, note: &Note) {
        // An election trial ends by pausing all members. That preserves its result, including the new leader.
        if let Note::Fault { kind: FaultKind::TrialOver, .. } = note {
            self.pauses.timeouts.retain(|(group, _)| *group != ElectionGroup::Etcd);
        }
        let Note::Kernel(note) = note else { return };
        match *note {
            KernelNote::Crashed(slot) => {
                self.pauses.remove(slot);
                match self.candidate(slot) {
                    Some((_, Candidate::Member(member))) => self.metrics.leader_lost(at, member),
                    Some((_, Candidate::Lease(lease))) => {
                        let host = self.host_of(slot);
                        self.metrics.holder_lost(&host, lease);
                    }
                    None => {}
                }
                self.journal.push(JournalEntry::Leaders);
            }
            KernelNote::Paused(slot) => {
                let Some((group, _)) = self.candidate(slot) else { return };
                let timeout = self.pauses.timeouts.iter().find(|(other, _)| *other == group);
                self.pauses.waiting.extend(timeout.map(|(_, timeout)| (at + *timeout, slot)));
            }
            KernelNote::Resumed(slot) => {
                if self.pauses.timed_out.contains(&slot) {
                    self.journal.push(JournalEntry::Leaders);
                }
                self.pauses.remove(slot);
            }
            KernelNote::Restarted(_) | KernelNote::Lost { .. } | KernelNote::Held { .. } => {}
        }
    }

    /// The next time at which a paused process would lose its leadership. No event marks that moment.
    #[doc(hidden)]
    #[inline]
    pub fn next_leader_timeout(&self) -> Option<SimTime> {
        self.pauses.waiting.iter().map(|(at, _)| *at).min()
    }

    /// Ends the timeouts that are due at `now`.
    #[doc(hidden)]
    pub fn end_leader_timeouts(&mut self, now: SimTime) {
        let PausedCandidates { waiting, timed_out, .. } = &mut self.pauses;
        timed_out.extend(waiting.extract_if(.., |(at, _)| *at <= now).map(|(_, slot)| slot));
        self.changes += 1;
        self.journal.push(JournalEntry::Leaders);
    }

    /// Whether the process that last led the group has been paused for longer than its timeout.
    #[doc(hidden)]
    pub fn has_leader_timed_out(&self, group: ElectionGroup) -> bool {
        self.pauses.timed_out.iter().any(|slot| match self.candidate(*slot) {
            Some((other, _)) if other != group => false,
            Some((_, Candidate::Member(member))) => self.metrics.raft_leader == Some(member),
            Some((_, Candidate::Lease(lease))) => {
                self.metrics.is_lease_held_on(&self.host_of(*slot), lease)
            }
            None => false,
        })
    }
}
