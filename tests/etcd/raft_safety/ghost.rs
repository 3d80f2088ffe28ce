//! Records the global history and checks Raft's invariants after every step.
//!
//! Numbers in the messages: 1 election safety, 2 leader append-only, 3 log matching, 4 leader completeness, 5
//! state machine safety, 6 commit durability, 7 monotonicity.

use std::collections::BTreeMap;

use prova_raft::{Entry, Index, NodeId, NodeStateChange, Ready, Role, Storage, Term};

use super::{HashState, RaftCluster, TestCommand, member_index};

/// The global history, recorded outside the nodes.
#[derive(Default)]
pub(super) struct SafetyChecker {
    /// Disables the checks, to test how nodes behave after a violation.
    pub(super) is_disabled: bool,
    pub(super) leaders: BTreeMap<Term, NodeId>,
    pub(super) votes: BTreeMap<(NodeId, Term), NodeId>,
    pub(super) entries: BTreeMap<(Index, Term), (Option<TestCommand>, Term)>,
    /// Maps each committed index to the entry's term and the term in which the entry was first observed as
    /// committed.
    pub(super) committed: BTreeMap<Index, (Term, Term)>,
    pub(super) applied: BTreeMap<Index, (Term, Option<TestCommand>)>,
    pub(super) reads: BTreeMap<u64, Index>,
    /// The number of reads that received a response.
    pub(super) answered: usize,
}

impl RaftCluster {
    pub(super) fn check_ready(&mut self, slot: usize, ready: &Ready<TestCommand, HashState>) {
        if !self.checker.is_disabled {
            self.check_facts(slot, ready);
            self.check_reads(ready);
        }
    }

    pub(super) fn check_applied(&mut self, slot: usize, entry: &Entry<TestCommand>) {
        if self.checker.is_disabled {
            return;
        }
        let actual = (entry.term, entry.data().copied());
        let before = self.checker.applied.entry(entry.index).or_insert(actual);
        assert_eq!(*before, actual, "5 state machine safety at index {}", entry.index);
        let durable = self.members[slot].disk.last_index() >= entry.index;
        assert!(durable, "an entry is applied only from the own disk");
    }

    fn check_facts(&mut self, slot: usize, ready: &Ready<TestCommand, HashState>) {
        for fact in &ready.facts {
            match *fact {
                NodeStateChange::BecameRole { role, term } => {
                    self.members[slot].role = role;
                    if role == Role::Leader {
                        self.check_leader(slot, term);
                    }
                }
                NodeStateChange::Truncated { .. } | NodeStateChange::Restored { .. } => {
                    let leads = self.members[slot].role == Role::Leader;
                    assert!(!leads, "2 a leader only appends to its log");
                }
                NodeStateChange::Appended { first, last, .. } => {
                    self.check_appended(slot, first, last)
                }
                NodeStateChange::Committed { to } => self.check_committed(slot, to),
                NodeStateChange::LeaderChanged { .. } | NodeStateChange::Voted { .. } => {}
            }
        }
    }

    pub(super) fn check_leader(&mut self, slot: usize, term: Term) {
        let id = NodeId(slot as u64 + 1);
        let first = *self.checker.leaders.entry(term).or_insert(id);
        assert_eq!(first, id, "1 election safety in term {term}");
        self.checker.record_vote(id, term, id);
        let Some(node) = &self.members[slot].node else { return };
        for (index, (entry_term, seen_in)) in &self.checker.committed {
            if *seen_in < term && *index >= node.first_index() {
                let actual = node.term_at(*index);
                assert_eq!(actual, Some(*entry_term), "4 leader completeness at {index}");
            }
        }
    }

    pub(super) fn check_appended(&mut self, slot: usize, first: Index, last: Index) {
        let Some(node) = &self.members[slot].node else { return };
        for entry in node.entries().filter(|entry| (first..=last).contains(&entry.index)) {
            let before = node.term_at(entry.index - 1).unwrap_or(0);
            let actual = (entry.data().copied(), before);
            let expected = self.checker.entries.entry((entry.index, entry.term)).or_insert(actual);
            assert_eq!(
                *expected, actual,
                "3 log matching at {} of term {}",
                entry.index, entry.term
            );
        }
    }

    pub(super) fn check_committed(&mut self, slot: usize, to: Index) {
        let Some(node) = &self.members[slot].node else { return };
        let now = node.term();
        let from = self.checker.committed.keys().next_back().copied().unwrap_or(0) + 1;
        let new: Vec<(Index, Term)> =
            (from..=to).filter_map(|index| Some((index, node.term_at(index)?))).collect();
        for (index, term) in new {
            let halves = [node.voters().ids(), node.voters().outgoing()];
            for half in halves.into_iter().filter(|half| !half.is_empty()) {
                let disks = half.iter().map(|id| &self.members[member_index(*id)].disk);
                let copies = disks.filter(|disk| disk_contains(disk, index, term)).count();
                assert!(copies > half.len() / 2, "6 {index} is committed on {copies} of {half:?}");
            }
            self.checker.committed.insert(index, (term, now));
        }
    }

    pub(super) fn check_indices(&mut self, slot: usize) {
        let member = &mut self.members[slot];
        let Some(node) = member.node.as_ref().filter(|_| !self.checker.is_disabled) else { return };
        assert_eq!(node.failure(), None, "no member has a reason to stop");
        assert!(node.commit() >= member.commit, "7 the commit index never falls in one life");
        member.commit = node.commit();
        assert!(node.applied_index() <= node.commit() && node.commit() <= node.last().index);
        if let Some((term, _)) = self.checker.committed.get(&node.commit()) {
            assert_eq!(node.term_at(node.commit()), Some(*term), "a commit is the same for all");
        }
    }

    fn check_reads(&mut self, ready: &Ready<TestCommand, HashState>) {
        self.checker.answered += ready.reads.len();
        for read in &ready.reads {
            let min_index = self.checker.reads[&read.context.0];
            assert!(read.index >= min_index, "a read would miss what was committed before it");
        }
    }
}

impl SafetyChecker {
    pub(super) fn record_vote(&mut self, voter: NodeId, term: Term, candidate: NodeId) {
        let first = *self.votes.entry((voter, term)).or_insert(candidate);
        assert!(first == candidate || self.is_disabled, "7 {voter} votes twice in term {term}");
    }
}

fn disk_contains(disk: &Storage<TestCommand, HashState>, index: Index, term: Term) -> bool {
    let snapshot = disk.snapshot().map_or(0, |snapshot| snapshot.position.index);
    let entry = disk.entries().iter().rev().find(|entry| entry.index <= index);
    index <= snapshot || entry.is_some_and(|entry| entry.index == index && entry.term == term)
}
