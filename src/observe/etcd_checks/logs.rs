//! Checks the members' logs against every entry ever created and against the committed log.
//!
//! Source: Ongaro and Ousterhout, "In Search of an Understandable Consensus Algorithm", figure 3;
//! etcd-io/raft:tla/etcdraft.tla.

use std::sync::Arc;

use crate::kernel::{Chunks, SharedMap};
use crate::raft::{Entry, Index, Position, Role, Term};
use crate::wire::etcd::{Command, MemberChange, Mutation, Revision};

use super::member_state::{Inspect, Marks};
use super::violations::{Evidence, Situation};
use super::{EtcdChecks, name};

/// An entry as it was first seen.
#[derive(Clone, Debug)]
struct Created {
    previous: Term,
    command: Option<Arc<Command>>,
}

/// An entry of the committed log.
#[derive(Clone, Copy, Debug)]
pub(super) struct Committed {
    term: Term,
    /// The term in which it was committed. Leaders of earlier terms need not have it.
    committed_in: Term,
    /// The revision of the store after it.
    pub(super) revision: Revision,
    pub(super) revokes_lease: bool,
}

#[derive(Clone, Debug, Default)]
pub(super) struct Logs {
    created: SharedMap<(Index, Term), Created>,
    /// The index of the first element of `committed`.
    base: Index,
    committed: Chunks<Committed>,
}

impl Logs {
    pub(super) fn new(base: Position, revision: Revision) -> Logs {
        let mut logs = Logs { base: base.index, ..Logs::default() };
        let term = base.term;
        logs.committed.push(Committed { term, committed_in: 0, revision, revokes_lease: false });
        logs
    }

    pub(super) fn get(&self, index: Index) -> Option<&Committed> {
        self.committed.get(usize::try_from(index.checked_sub(self.base)?).ok()?)
    }

    /// The entry that made a revision.
    pub(super) fn of_revision(&self, revision: Revision) -> Option<&Committed> {
        self.committed.get(self.committed.partition_point(|entry| entry.revision < revision))
    }

    fn last(&self) -> Index {
        self.base + (self.committed.len() as u64).saturating_sub(1)
    }

    fn before(&self, entry: Position) -> Option<Position> {
        let term = self.created.get(&(entry.index, entry.term))?.previous;
        Some(Position { index: entry.index.checked_sub(1)?, term })
    }
}

impl EtcdChecks {
    /// Checks what has joined or left a member's log. `old` is from the same life of the process.
    pub(super) fn check_log(&mut self, member: &impl Inspect, old: Option<&Marks>, new: &Marks) {
        if old.is_some_and(|old| old.last == new.last) {
            return;
        }
        let keeps = |entry: Position| member.term_at(entry.index) == Some(entry.term);
        let mut from = new.applied + 1;
        if let Some(old) = old {
            if keeps(old.last) {
                from = old.last.index + 1;
            } else {
                self.check_removal(member, old, new);
            }
        }
        for entry in member.entries_from(from) {
            self.check_entry(member, new, entry);
        }
    }

    fn check_entry(&mut self, member: &impl Inspect, marks: &Marks, entry: &Entry<Arc<Command>>) {
        let (index, term, command) = (entry.index, entry.term, entry.data());
        let previous = member.term_at(index.saturating_sub(1)).unwrap_or(0);
        // Members drop the content of entries that all of them have applied.
        let may_be_dropped = command.is_none() && index <= marks.applied;
        let Some(known) = self.logs.created.get(&(index, term)) else {
            self.has_lost_track |= may_be_dropped && previous == term;
            self.logs
                .created
                .insert((index, term), Created { previous, command: command.cloned() });
            if let Some(command) = command {
                self.check_proposal(member, marks, (entry.position(), command));
            }
            return;
        };
        if known.previous != previous || known.command.as_ref() != command && !may_be_dropped {
            let excuse = self.amnesia(term);
            self.findings.report_fork(
                Evidence::EntriesDiffer,
                excuse,
                &[("member", &name(marks.id)), ("index", &index), ("term", &term)],
            );
        }
    }

    /// A leader has created an entry.
    fn check_proposal(
        &mut self,
        member: &impl Inspect,
        marks: &Marks,
        (entry, command): (Position, &Command),
    ) {
        if let Mutation::LeaseRevoke(lease) = command.mutation {
            let clock = self.view_of(marks.id).map(|view| (view.wrong_clock, view.gained));
            self.leases.revocation_proposed(
                entry,
                lease,
                self.findings.now,
                clock.unwrap_or_default(),
            );
        }
        if !changes_configuration(command) || marks.role != Role::Leader {
            return;
        }
        let pending = member.entries_from(marks.commit.max(marks.applied) + 1);
        let mut earlier = pending.take_while(|other| other.index < entry.index);
        if let Some(other) =
            earlier.find(|it| it.data().is_some_and(|it| changes_configuration(it)))
        {
            self.findings.report(
                Evidence::TwoPendingChanges,
                None,
                &[("member", &name(marks.id)), ("first", &other.index), ("second", &entry.index)],
            );
        }
    }

    /// The end of a member's log is gone: it was truncated, or replaced by a snapshot.
    fn check_removal(&mut self, member: &impl Inspect, old: &Marks, new: &Marks) {
        let is_snapshot = new.first > old.first && new.first > new.applied + 1;
        if !is_snapshot && old.last.index >= new.first {
            self.findings.reach(Situation::LogTruncated);
        }
        let leads = |marks: &Marks| marks.role == Role::Leader && marks.term == new.term;
        if leads(old) && leads(new) && old.last.index >= new.first {
            self.findings.report(
                Evidence::LeaderTruncated,
                None,
                &[("member", &name(new.id)), ("index", &old.last.index), ("term", &new.term)],
            );
        }
        let is_gone =
            |it: &Position| it.index >= new.first && member.term_at(it.index) != Some(it.term);
        let gone = std::iter::successors(Some(old.last), |entry| self.logs.before(*entry));
        // The leader of an earlier term may overwrite an entry that a later one has committed elsewhere.
        let committed = gone.take_while(is_gone).find_map(|entry| {
            let known = self.logs.get(entry.index).filter(|known| known.term == entry.term)?;
            (known.committed_in <= new.term).then_some((entry.index, known.committed_in))
        });
        if let Some((index, term)) = committed {
            let excuse = self.amnesia(term);
            self.findings.report(
                Evidence::CommittedEntryDropped,
                excuse,
                &[("member", &name(new.id)), ("index", &index)],
            );
        }
    }

    /// A new leader must have the last entry that was committed up to its term.
    pub(super) fn check_completeness(&mut self, member: &impl Inspect, leader: &Marks) {
        let count = self.logs.committed.partition_point(|it| it.committed_in <= leader.term);
        let index = self.logs.base + (count as u64).saturating_sub(1);
        if let Some(missing) = self.first_difference(member, leader, index) {
            self.history_forked(Evidence::LeaderLacksEntry, leader, missing);
        }
    }

    /// The first committed entry up to `index` that a member lacks.
    fn first_difference(
        &self,
        member: &impl Inspect,
        marks: &Marks,
        index: Index,
    ) -> Option<Index> {
        let differs = |index: &Index| {
            let known = self.logs.get(*index).map(|entry| entry.term);
            index + 1 >= marks.first && known.is_some() && member.term_at(*index) != known
        };
        (self.logs.base + 1..=index).rev().take_while(differs).last()
    }

    fn history_forked(&mut self, evidence: Evidence, marks: &Marks, index: Index) {
        let term = self.logs.get(index).map_or(0, |entry| entry.committed_in);
        // A member with an old disk also has an old configuration, in which it may win any term.
        let own = self.view_of(marks.id).and_then(|view| view.forgot_up_to(0));
        let excuse = self.amnesia(term.min(marks.term)).or(own);
        let member = name(marks.id);
        self.findings.report_fork(
            evidence,
            excuse,
            &[("member", &member), ("term", &marks.term), ("index", &index)],
        );
        let kept = self.logs.get(index - 1).map_or(0, |entry| entry.revision);
        if self.history.last_write > kept {
            self.findings.report(
                Evidence::AcknowledgedWriteLost,
                excuse,
                &[("member", &member), ("revision", &self.history.last_write)],
            );
        }
    }

    /// Checks what a member holds to be committed, and extends the committed log by what is new.
    /// Returns the new end of that log.
    pub(super) fn check_commit(
        &mut self,
        member: &impl Inspect,
        marks: &Marks,
    ) -> Option<Position> {
        let (index, known) = (marks.commit.max(marks.applied), self.logs.last());
        let Some(term) = member.term_at(index) else {
            let excuse = self.view_of(marks.id).and_then(|view| view.damage);
            self.findings.report(
                Evidence::CommitBeyondLog,
                excuse,
                &[("member", &name(marks.id)), ("index", &index), ("last", &marks.last.index)],
            );
            return None;
        };
        if let Some(differs) = self.first_difference(member, marks, index.min(known)) {
            self.history_forked(Evidence::CommitsDiffer, marks, differs);
            return None;
        }
        if index <= known {
            return None;
        }
        let end = Position { index, term };
        let path = std::iter::successors(Some(end), |entry| self.logs.before(*entry));
        let path: Vec<Position> = path.take_while(|entry| entry.index >= known).collect();
        if path.last().map(|entry| entry.index) != Some(known) {
            self.has_lost_track = true;
            return None;
        }
        path.into_iter().rev().skip(1).for_each(|entry| self.commit(entry, marks.term));
        Some(end)
    }

    fn commit(&mut self, entry: Position, term: Term) {
        if entry.term < term {
            self.findings.reach(Situation::OldTermCommitted);
        }
        let created = self.logs.created.get(&(entry.index, entry.term));
        let command = created.and_then(|created| created.command.clone());
        let mut revokes_lease = false;
        if let Some(command) = command {
            let before = self.store.revision;
            self.store.apply(&command.mutation);
            if self.store.revision > before {
                self.history.committed(&self.store, &mut self.findings);
            }
            if let Mutation::LeaseRevoke(lease) = command.mutation {
                self.leases.revoked(entry, lease, &mut self.findings);
                revokes_lease = true;
            }
        }
        let before = self.logs.get(entry.index - 1).map_or(0, |entry| entry.committed_in);
        let (committed_in, revision) = (term.max(before), self.store.revision);
        let term = entry.term;
        self.logs.committed.push(Committed { term, committed_in, revision, revokes_lease });
    }
}

fn changes_configuration(command: &Command) -> bool {
    matches!(command.mutation, Mutation::Member(change) if !matches!(change, MemberChange::Publish(_)))
}
