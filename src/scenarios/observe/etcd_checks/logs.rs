//! Checks the members' logs against every entry ever created and against the committed log.
//!
//! Source: Ongaro and Ousterhout, "In Search of an Understandable Consensus Algorithm", figure 3;
//! etcd-io/raft:tla/etcdraft.tla.

use std::sync::Arc;

use crate::kernel::{ChunkedList, SharedMap};
use crate::raft::{Entry, Index, Position, Role, Term};
use crate::wire::etcd::{Command, MemberChange, Mutation, Revision};

use super::member_state::{InspectMember, ObservedMemberState};
use super::violations::{Evidence, Situation};
use super::{EtcdChecks, member_name};

/// A Raft log entry, recorded when it was first observed on any member.
#[derive(Clone, Debug)]
struct FirstSeenLogEntry {
    previous: Term,
    command: Option<Arc<Command>>,
}

/// An entry of the committed log.
#[derive(Clone, Copy, Debug)]
pub(super) struct CommittedEntry {
    term: Term,
    /// The term in which the entry was committed. Leaders of earlier terms are not required to have the
    /// entry.
    committed_in: Term,
    /// The store's revision after this entry.
    pub(super) revision: Revision,
    pub(super) revokes_lease: bool,
}

#[derive(Clone, Debug, Default)]
pub(super) struct LogHistory {
    created: SharedMap<(Index, Term), FirstSeenLogEntry>,
    /// The index of the first element of `committed`.
    base: Index,
    committed: ChunkedList<CommittedEntry>,
}

impl LogHistory {
    pub(super) fn new(base: Position, revision: Revision) -> LogHistory {
        let mut logs = LogHistory { base: base.index, ..LogHistory::default() };
        let term = base.term;
        logs.committed.push(CommittedEntry {
            term,
            committed_in: 0,
            revision,
            revokes_lease: false,
        });
        logs
    }

    pub(super) fn get(&self, index: Index) -> Option<&CommittedEntry> {
        self.committed.get(usize::try_from(index.checked_sub(self.base)?).ok()?)
    }

    pub(super) fn entry_for_revision(&self, revision: Revision) -> Option<&CommittedEntry> {
        self.committed.get(self.committed.partition_point(|entry| entry.revision < revision))
    }

    fn last_index(&self) -> Index {
        self.base + (self.committed.len() as u64).saturating_sub(1)
    }

    fn predecessor(&self, entry: Position) -> Option<Position> {
        let term = self.created.get(&(entry.index, entry.term))?.previous;
        Some(Position { index: entry.index.checked_sub(1)?, term })
    }
}

impl EtcdChecks {
    /// Checks the entries added to or removed from a member's log. `old` is from the same incarnation.
    pub(super) fn check_log(
        &mut self,
        member: &impl InspectMember,
        old: Option<&ObservedMemberState>,
        new: &ObservedMemberState,
    ) {
        if old.is_some_and(|old| old.last == new.last) {
            return;
        }
        let has_entry = |entry: Position| member.term_at(entry.index) == Some(entry.term);
        let mut from = new.applied + 1;
        if let Some(old) = old {
            if has_entry(old.last) {
                from = old.last.index + 1;
            } else {
                self.check_log_truncation(member, old, new);
            }
        }
        for entry in member.entries_from(from) {
            self.check_entry(member, new, entry);
        }
    }

    fn check_entry(
        &mut self,
        member: &impl InspectMember,
        state: &ObservedMemberState,
        entry: &Entry<Arc<Command>>,
    ) {
        let (index, term, command) = (entry.index, entry.term, entry.data());
        let previous = member.term_at(index.saturating_sub(1)).unwrap_or(0);
        // Members drop the content of entries that all of them have applied.
        let may_be_dropped = command.is_none() && index <= state.applied;
        let Some(recorded) = self.logs.created.get(&(index, term)) else {
            self.needs_reset |= may_be_dropped && previous == term;
            self.logs
                .created
                .insert((index, term), FirstSeenLogEntry { previous, command: command.cloned() });
            if let Some(command) = command {
                self.check_proposal(member, state, (entry.position(), command));
            }
            return;
        };
        if recorded.previous != previous || recorded.command.as_ref() != command && !may_be_dropped
        {
            let exemption = self.state_loss_exemption(term);
            self.results.report_fork(
                Evidence::EntriesDiffer,
                exemption,
                &[("member", &member_name(state.id)), ("index", &index), ("term", &term)],
            );
        }
    }

    /// Checks an entry that a leader has just created.
    fn check_proposal(
        &mut self,
        member: &impl InspectMember,
        state: &ObservedMemberState,
        (entry, command): (Position, &Command),
    ) {
        if let Mutation::LeaseRevoke(lease) = command.mutation {
            let clock = self.member_by_id(state.id).map(|view| (view.clock_fault, view.clock_gain));
            let (fault, gained) = clock.unwrap_or_default();
            self.leases.on_revoke_proposed(entry, lease, self.results.now, fault, gained);
        }
        if !is_configuration_change(command) || state.role != Role::Leader {
            return;
        }
        let pending = member.entries_from(state.commit.max(state.applied) + 1);
        let mut earlier = pending.take_while(|other| other.index < entry.index);
        if let Some(other) = earlier
            .find(|other| other.data().is_some_and(|command| is_configuration_change(command)))
        {
            self.results.report_violation(
                Evidence::TwoPendingChanges,
                None,
                &[
                    ("member", &member_name(state.id)),
                    ("first", &other.index),
                    ("second", &entry.index),
                ],
            );
        }
    }

    /// Checks a log whose tail was truncated or replaced by a snapshot.
    fn check_log_truncation(
        &mut self,
        member: &impl InspectMember,
        old: &ObservedMemberState,
        new: &ObservedMemberState,
    ) {
        let is_snapshot = new.first > old.first && new.first > new.applied + 1;
        if !is_snapshot && old.last.index >= new.first {
            self.results.mark_situation_reached(Situation::LogTruncated);
        }
        let is_leader =
            |state: &ObservedMemberState| state.role == Role::Leader && state.term == new.term;
        if is_leader(old) && is_leader(new) && old.last.index >= new.first {
            self.results.report_violation(
                Evidence::LeaderTruncated,
                None,
                &[
                    ("member", &member_name(new.id)),
                    ("index", &old.last.index),
                    ("term", &new.term),
                ],
            );
        }
        let is_removed = |entry: &Position| {
            entry.index >= new.first && member.term_at(entry.index) != Some(entry.term)
        };
        let removed = std::iter::successors(Some(old.last), |entry| self.logs.predecessor(*entry));
        // The leader of an earlier term may overwrite an entry that a newer leader has committed on other
        // members.
        let committed = removed.take_while(is_removed).find_map(|entry| {
            let recorded =
                self.logs.get(entry.index).filter(|recorded| recorded.term == entry.term)?;
            (recorded.committed_in <= new.term).then_some((entry.index, recorded.committed_in))
        });
        if let Some((index, term)) = committed {
            let exemption = self.state_loss_exemption(term);
            self.results.report_violation(
                Evidence::CommittedEntryDropped,
                exemption,
                &[("member", &member_name(new.id)), ("index", &index)],
            );
        }
    }

    /// A new leader must have the last entry that was committed up to its term.
    pub(super) fn check_leader_completeness(
        &mut self,
        member: &impl InspectMember,
        leader: &ObservedMemberState,
    ) {
        let count = self.logs.committed.partition_point(|entry| entry.committed_in <= leader.term);
        let index = self.logs.base + (count as u64).saturating_sub(1);
        if let Some(missing) = self.find_first_missing_entry(member, leader, index) {
            self.report_history_fork(Evidence::LeaderLacksEntry, leader, missing);
        }
    }

    /// The first committed entry up to `index` that a member lacks.
    fn find_first_missing_entry(
        &self,
        member: &impl InspectMember,
        state: &ObservedMemberState,
        index: Index,
    ) -> Option<Index> {
        let differs = |index: &Index| {
            let term = self.logs.get(*index).map(|entry| entry.term);
            index + 1 >= state.first && term.is_some() && member.term_at(*index) != term
        };
        (self.logs.base + 1..=index).rev().take_while(differs).last()
    }

    fn report_history_fork(
        &mut self,
        evidence: Evidence,
        state: &ObservedMemberState,
        index: Index,
    ) {
        let term = self.logs.get(index).map_or(0, |entry| entry.committed_in);
        // A member running from an outdated disk also has an outdated configuration, under which it may win
        // the election for any term.
        let member_fault =
            self.member_by_id(state.id).and_then(|view| view.state_loss_exemption_since(0));
        let exemption = self.state_loss_exemption(term.min(state.term)).or(member_fault);
        let member = member_name(state.id);
        self.results.report_fork(
            evidence,
            exemption,
            &[("member", &member), ("term", &state.term), ("index", &index)],
        );
        let retained = self.logs.get(index - 1).map_or(0, |entry| entry.revision);
        if self.history.last_write > retained {
            self.results.report_violation(
                Evidence::AcknowledgedWriteLost,
                exemption,
                &[("member", &member), ("revision", &self.history.last_write)],
            );
        }
    }

    /// Checks a member's commit index and extends the committed log. Returns the new end of that log.
    pub(super) fn check_commit(
        &mut self,
        member: &impl InspectMember,
        state: &ObservedMemberState,
    ) -> Option<Position> {
        let (index, last) = (state.commit.max(state.applied), self.logs.last_index());
        let Some(term) = member.term_at(index) else {
            let exemption = self.member_by_id(state.id).and_then(|view| view.disk_fault);
            self.results.report_violation(
                Evidence::CommitBeyondLog,
                exemption,
                &[
                    ("member", &member_name(state.id)),
                    ("index", &index),
                    ("last", &state.last.index),
                ],
            );
            return None;
        };
        if let Some(conflict) = self.find_first_missing_entry(member, state, index.min(last)) {
            self.report_history_fork(Evidence::CommitsDiffer, state, conflict);
            return None;
        }
        if index <= last {
            return None;
        }
        let end = Position { index, term };
        let path = std::iter::successors(Some(end), |entry| self.logs.predecessor(*entry));
        let path: Vec<Position> = path.take_while(|entry| entry.index >= last).collect();
        if path.last().map(|entry| entry.index) != Some(last) {
            self.needs_reset = true;
            return None;
        }
        path.into_iter().rev().skip(1).for_each(|entry| self.record_commit(entry, state.term));
        Some(end)
    }

    fn record_commit(&mut self, entry: Position, term: Term) {
        if entry.term < term {
            self.results.mark_situation_reached(Situation::OldTermCommitted);
        }
        let created = self.logs.created.get(&(entry.index, entry.term));
        let command = created.and_then(|created| created.command.clone());
        let mut revokes_lease = false;
        if let Some(command) = command {
            let before = self.store.revision;
            self.store.apply(&command.mutation);
            if self.store.revision > before {
                self.history.on_commit(&self.store, &mut self.results);
            }
            if let Mutation::LeaseRevoke(lease) = command.mutation {
                self.leases.on_revoked(entry, lease, &mut self.results);
                revokes_lease = true;
            }
        }
        let before = self.logs.get(entry.index - 1).map_or(0, |entry| entry.committed_in);
        let (committed_in, revision) = (term.max(before), self.store.revision);
        let term = entry.term;
        self.logs.committed.push(CommittedEntry { term, committed_in, revision, revokes_lease });
    }
}

fn is_configuration_change(command: &Command) -> bool {
    matches!(command.mutation, Mutation::Member(change) if !matches!(change, MemberChange::Publish(_)))
}
