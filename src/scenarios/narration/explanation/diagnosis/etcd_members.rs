//! Diagnoses single etcd members: those that are cut off, slow or shut out, and a leader that was deposed.

use crate::cluster::ElectionGroup;
use crate::etcd::Member;
use crate::kernel::{SimTime, Slot, Span};
use crate::observe::{FactId, Observation};
use crate::simulation_texts::diagnosis::ControlPlaneDiagnosis;
use crate::wire::etcd::{EtcdRequest, MemberChange};
use crate::wire::observer_notes::{RaftNote, RaftRole};
use crate::wire::recorded_command::RecordedCommand;
use crate::wire::{FaultEffect, FaultKind, Note};

use super::{Args, Condition, Explainer, Finding};

/// A disk whose writes are faster than this cannot make a request miss a deadline of seconds.
const HARMLESS_FSYNC: Span = Span::millis(100);

/// Whether the previous leader asked for the election of this term.
pub(crate) fn is_transfer_term(observation: &Observation, term: u64) -> bool {
    observation.votes().any(|vote| vote.note.term == term && vote.note.is_transfer)
}

impl<'r> Explainer<'r> {
    fn member(&self, slot: Slot) -> Option<&'r Member> {
        let index = self.members(ElectionGroup::Etcd).iter().position(|other| *other == slot)?;
        self.run.sim().world().etcd_member(index)
    }

    /// A running voter that is cut off from the majority, or slow to write.
    pub(super) fn impaired_member(&self, slot: Slot) -> Option<Finding> {
        let (member, links, voters) = (self.member(slot)?, self.run.sim().links(), self.voters());
        let is_severed = |other: &&Slot| links.severs(slot, **other) || links.severs(**other, slot);
        let (fsync, usual) = (member.disk().fsync(), member.config().fsync);
        let args: Args<'_> = &[
            ("process", &self.observation.directory.name(slot)),
            ("span", &self.span(fsync.median())),
            ("usual", &self.span(usual.median())),
        ];
        let (key, condition, faults) = if !self.is_running(slot) || !voters.contains(&slot) {
            return None;
        } else if voters.iter().filter(is_severed).count() * 2 >= voters.len() {
            let cuts = self.cutting_faults(slot, &voters, voters.len().div_ceil(2));
            (ControlPlaneDiagnosis::MemberIsolated, Condition::MemberIsolated(slot), cuts)
        } else if fsync != usual {
            (
                ControlPlaneDiagnosis::SlowDisk,
                Condition::SlowDisk(slot),
                Vec::from_iter(self.slow_disk(slot, self.end())),
            )
        } else {
            return None;
        };
        let finding = self.problem(key, args).classified(condition);
        Some(finding.caused_by(faults.last().copied()).recorded(faults))
    }

    /// The fault that slowed a member's disk just before `before`.
    pub(crate) fn slow_disk(&self, slot: Slot, before: FactId) -> Option<FactId> {
        let latest = |wanted: FaultKind| {
            self.latest_note(before, |note| {
                matches!(note, Note::Fault { kind, actors, .. } if *kind == wanted && actors.contains(&slot))
            })
        };
        latest(FaultKind::SlowDisk).filter(|slow| Some(*slow) > latest(FaultKind::FastDisk))
    }

    /// Whether the API server of a process waits for this member. It uses the member on its own machine, or
    /// takes turns among those of an external etcd that answer.
    pub(crate) fn serves_process(&self, member: Slot, process: Slot, before: FactId) -> bool {
        if self.run.plan().cluster.external_etcd {
            return self.slow_disk(member, before).is_some();
        }
        self.observation
            .directory
            .machine_of(process)
            .is_some_and(|machine| machine.slots.contains(&member))
    }

    /// The faulty members that delay the writes of a process: the leader, those that its API server uses, or
    /// all of them if the others are no quorum. `last_write` is the time of its last write that succeeded.
    pub(super) fn members_delaying(
        &self,
        process: Slot,
        last_write: Option<SimTime>,
    ) -> Vec<Finding> {
        let (voters, leader) = (self.all_voters(), self.leader(ElectionGroup::Etcd));
        let faulty = voters.started.iter().filter_map(|slot| {
            let (problem, fsync) =
                (self.process_problem(*slot)?, self.member(*slot)?.disk().fsync());
            let is_harmless =
                problem.condition == Condition::SlowDisk(*slot) && fsync.median() < HARMLESS_FSYNC;
            (!is_harmless).then_some((*slot, problem))
        });
        let faulty: Vec<(Slot, Finding)> = faulty.collect();
        let is_needed = voters.started.len() - faulty.len() < voters.majority();
        let delaying = faulty.into_iter().filter(|(slot, problem)| {
            // A successful write after a member's failure shows that the process does not depend on that member. This
            // does not hold for a slow disk, with which some writes still succeed.
            let is_bypassed = problem.condition != Condition::SlowDisk(*slot)
                && problem.cause.is_some_and(|fault| Some(self.time_of(fault)) < last_write);
            let is_used = leader == Some(*slot) || self.serves_process(*slot, process, self.end());
            is_needed || is_used && !is_bypassed
        });
        delaying.map(|(_, problem)| problem).collect()
    }

    /// Reports a voter that was added and has never started, with the command that added it.
    pub(super) fn unstarted_member(&self, number: u64) -> Finding {
        let adds_member = |command: &RecordedCommand| {
            let Some(EtcdRequest::Member(MemberChange::Add { id, .. })) = command.etcd_request()
            else {
                return false;
            };
            *id == number || *id == 0
        };
        let answer = self.latest_note(self.end(), |note| {
            matches!(note, Note::Kubectl { command, outcome: Some(Ok(_)) } if adds_member(command))
        });
        // The new member may take the quorum before the command is answered.
        let start = self.latest_note(
            answer.unwrap_or(self.end()),
            |note| matches!(note, Note::Kubectl { command, outcome: None } if adds_member(command)),
        );

        let name = format!("etcd-{number}");
        self.problem(ControlPlaneDiagnosis::NotStartedYet, &[("process", &name)]).caused_by(start)
    }

    /// Says how a member returns that a restart does not bring back.
    pub(super) fn way_to_rejoin(&self, slot: Slot) -> Option<Finding> {
        let world = self.run.sim().world();
        if !world.is_shut_out(slot) {
            return None;
        }
        let voters = self.voters();
        let lost = voters.iter().filter(|voter| world.has_lost_its_disk(**voter)).count();
        let key = if world.is_awaited(slot) {
            ControlPlaneDiagnosis::NotStartedYet
        } else if !voters.contains(&slot) {
            ControlPlaneDiagnosis::Removed
        } else if lost * 2 >= voters.len() {
            ControlPlaneDiagnosis::NeedsRestore
        } else {
            ControlPlaneDiagnosis::LostDisk
        };
        Some(self.remark(key, &[("process", &self.observation.directory.name(slot))]))
    }

    /// Reports that the last leader before `before` stepped down for the higher term of a member's campaign.
    pub(crate) fn deposed_leader(&self, before: FactId) -> Option<Finding> {
        let roles = || {
            self.notes(before).filter_map(|(id, note)| {
                let Note::Raft(RaftNote::Role { role, term, .. }) = note else { return None };
                Some((id, self.fact(id)?.actor, *role, *term))
            })
        };
        let (won, leader, _, old) = roles().find(|(.., role, _)| *role == RaftRole::Leader)?;
        let later = || roles().take_while(|(id, ..)| *id > won);
        let (left, .., term) = later().filter(|(_, member, ..)| *member == leader).last()?;
        let (_, candidate, ..) = later().find(|(id, _, role, other)| {
            *id < left && *role == RaftRole::Candidate && *other == term && term > old
        })?;
        // A leader that hands over asks for that campaign, and one that was stopped had lost its lead already.
        let is_transfer = is_transfer_term(self.observation, term);
        let was_stopped = self.latest_note(left, |note| {
            matches!(note, Note::Fault { effect: FaultEffect::Silences, actors, .. } if actors.contains(&leader))
        });
        let name = |slot| self.observation.directory.name(slot);
        let args: Args<'_> = &[
            ("process", &name(candidate)),
            ("leader", &name(leader)),
            ("term", &term),
            ("old", &old),
            ("at", &self.time(self.time_of(left))),
        ];
        let has_pre_vote = self.setting("etcd.pre-vote") == "true";
        let key = if has_pre_vote {
            ControlPlaneDiagnosis::Deposed
        } else {
            ControlPlaneDiagnosis::DeposedWithoutPreVote
        };
        (!is_transfer && was_stopped < Some(won))
            .then(|| self.remark(key, args).caused_by(Some(left)))
    }

    /// Reports a campaign that the leader asked for, which needs no election timeout. It applies only until its
    /// candidate wins or a timeout could have expired.
    pub(super) fn leadership_transfer(&self) -> Option<Finding> {
        let vote = self.observation.votes().next_back().filter(|vote| vote.note.is_transfer)?;
        let mut members = self.members(ElectionGroup::Etcd).into_iter();
        let candidate = members.find(|slot| {
            self.is_running(*slot)
                && self.member(*slot).is_some_and(|one| one.node().id() == vote.note.candidate)
        })?;
        let is_recent = self.now.since(vote.at) < self.duration_setting("etcd.election-timeout");
        let process = self.observation.directory.name(candidate);
        is_recent.then(|| self.remark(ControlPlaneDiagnosis::HandingOver, &[("process", &process)]))
    }

    /// Reports that an isolated etcd member has missed writes.
    pub(super) fn stale_copy(&self, slot: Slot) -> Option<Finding> {
        self.impaired_member(slot)
            .filter(|problem| problem.condition == Condition::MemberIsolated(slot))?;
        let revision = self.member(slot)?.store().revision();
        let latest =
            Some(self.run.sim().world().etcd_revision()).filter(|latest| *latest > revision)?;
        let process = self.observation.directory.name(slot);
        Some(self.remark(
            ControlPlaneDiagnosis::StaleCopy,
            &[("process", &process), ("revision", &revision), ("latest", &latest)],
        ))
    }
}
