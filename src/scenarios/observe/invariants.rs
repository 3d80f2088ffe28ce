//! Invariants that are checked at every step against a history kept outside the actors.
//!
//! Raft, by index and term: at most one leader per term; one vote per term, even across restarts; a leader
//! never truncates its log; a new leader has every committed entry; a committed entry is never truncated, and
//! no other is committed or applied at its index. In etcd-focused runs, the more thorough `etcd_checks`
//! replaces these. Cluster: pod requests never exceed a node's allocatable resources; an object's UID never
//! changes without a deletion; a pod never changes its node.
//!
//! Source: Ongaro & Ousterhout, "In Search of an Understandable Consensus Algorithm", figure 3.

use crate::api::{Kind, Object, Pod, Resource, Str, well_known_constants};
use crate::kernel::{EventId, KernelNote, NoteRecord, OrderedMap, SharedMap, SimTime, Slot};
use crate::wire::observer_notes::{RaftNote, RaftRole};
use crate::wire::{FaultKind, Note};

use super::committed_state::{CommittedState, ObjectChange};
use super::raft_log_terms::LogTerms;

/// A violation of an invariant.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct InvariantViolation {
    /// The name of the invariant.
    pub law: &'static str,
    /// The time of the violation.
    pub at: SimTime,
    /// The event being handled at the time.
    pub event: EventId,
    /// A description of the observed state.
    pub seen: String,
}

/// The history needed to check the invariants, and the violations so far.
#[derive(Clone, Debug, Default)]
pub struct Invariants {
    violations: Vec<InvariantViolation>,
    leaders: OrderedMap<u64, u64>,
    votes: OrderedMap<(u64, u64), u64>,
    /// The vote that each process is persisting. A crash discards it before it is sent.
    unsynced: OrderedMap<Slot, (u64, u64)>,
    /// The vote in the last completed write. It is discarded if that write was torn.
    last_written: Option<(u64, u64)>,
    /// Whether `etcd_checks` runs.
    pub(super) skips_raft: bool,
    roles: OrderedMap<u64, (u64, RaftRole)>,
    /// Each member's log, as a map from index to term.
    logs: OrderedMap<u64, LogTerms>,
    /// The term of each committed index.
    committed: LogTerms,
    commit_indexes: OrderedMap<u64, u64>,
    /// The total pod requests on each node: CPU in millicores, memory in bytes, and pods.
    requested: SharedMap<Str, [i64; 3]>,
    /// The nodes with pods that bypassed the scheduler. On these nodes, the kubelet rejects pods that do not
    /// fit.
    directly_bound: SharedMap<Str, ()>,
}

impl Invariants {
    /// The violations so far, in order.
    pub fn violations(&self) -> &[InvariantViolation] {
        &self.violations
    }

    pub(super) fn check_note(&mut self, record: &NoteRecord<Note>) {
        if self.skips_raft {
            return;
        }
        if let Note::Raft(raft) = &record.note {
            self.check_raft_note(record, raft);
        }
        if let Note::Kernel(KernelNote::Crashed(slot)) = &record.note
            && let Some(vote) = self.unsynced.remove(slot)
        {
            self.votes.remove(&vote);
        }
        if let Note::Fault { kind: FaultKind::WriteTorn, .. } = &record.note
            && let Some(vote) = self.last_written.take()
        {
            self.votes.remove(&vote);
        }
        if let Note::Restored(_) = &record.note {
            self.reset_raft_history();
        }
    }

    /// A restore creates a new etcd cluster, whose terms and logs start over.
    fn reset_raft_history(&mut self) {
        let violations = std::mem::take(&mut self.violations);
        let (requested, directly_bound) =
            (std::mem::take(&mut self.requested), std::mem::take(&mut self.directly_bound));
        *self = Invariants { violations, requested, directly_bound, ..Invariants::default() };
    }

    fn check_raft_note(&mut self, record: &NoteRecord<Note>, note: &RaftNote) {
        match note {
            RaftNote::Role { member, term, role, .. } => {
                self.check_role(record, *member, *term, *role)
            }
            RaftNote::Voted { member, term, candidate } => {
                self.unsynced.insert(record.actor, (*member, *term));
                let before = self.votes.insert((*member, *term), *candidate);
                if let Some(before) = before.filter(|before| before != candidate) {
                    self.report_violation("one-vote-per-term", record, || {
                        format!("member {member} voted for {before} and {candidate} in term {term}")
                    });
                }
            }
            RaftNote::Appended { member, entries, truncated_from } => {
                self.check_append(record, *member, entries, *truncated_from);
            }
            RaftNote::Committed { member, index, term } => {
                self.check_commit(record, *member, *index, *term);
            }
            RaftNote::AppliedEntry { member, index, term } => {
                let committed = self.committed.get(*index);
                if committed.is_some_and(|committed| committed != *term) {
                    self.report_violation("state-machine-safety", record, || {
                        format!("member {member} applied term {term} at {index}, decided was {committed:?}")
                    });
                }
            }
            RaftNote::Restored { member, index, term } => {
                let log = self.logs.entry(*member).or_default();
                log.compact_to(*index);
                log.insert(*index, *term);
            }
            RaftNote::VoteDecided(_) | RaftNote::Elected(_) => {}
            RaftNote::Persisted { .. } => {
                self.last_written = self.unsynced.remove(&record.actor);
            }
        }
    }

    fn check_role(&mut self, record: &NoteRecord<Note>, member: u64, term: u64, role: RaftRole) {
        self.roles.insert(member, (term, role));
        if role != RaftRole::Leader {
            return;
        }
        let other = *self.leaders.entry(term).or_insert(member);
        if other != member {
            self.report_violation("election-safety", record, || {
                format!("members {other} and {member} both lead term {term}")
            });
        }
        let log = self.logs.entry(member).or_default();
        let lowest = log.first_index().unwrap_or(0);
        let missing = self.committed.runs_from(lowest).find_map(|(first, last, entry_term)| {
            let index = log.first_difference(&self.committed, first, last)?;
            Some((index, entry_term))
        });
        if let Some((index, entry_term)) = missing {
            self.report_violation("leader-completeness", record, || {
                format!("leader {member} of term {term} lacks entry {index} of term {entry_term}")
            });
        }
    }

    fn check_append(
        &mut self,
        record: &NoteRecord<Note>,
        member: u64,
        entries: &[(u64, u64)],
        truncated_from: Option<u64>,
    ) {
        let is_leader = matches!(self.roles.get(&member), Some((_, RaftRole::Leader)));
        let log = self.logs.entry(member).or_default();
        let truncated = truncated_from.map(|from| log.split_off(from)).unwrap_or_default();
        for (index, term) in entries {
            log.insert(*index, *term);
        }
        if truncated_from.is_none() {
            return;
        }
        if is_leader && truncated.first_index().is_some() {
            self.report_violation("leader-append-only", record, || {
                format!("leader {member} cut its log")
            });
        }
        let committed = truncated.runs_from(0).find_map(|(first, last, term)| {
            (first..=last).find(|index| self.committed.get(*index) == Some(term))
        });
        if let Some(index) = committed {
            self.report_violation("commit-durability", record, || {
                format!("member {member} cut the decided entry {index}")
            });
        }
    }

    fn check_commit(&mut self, record: &NoteRecord<Note>, member: u64, index: u64, term: u64) {
        let before = self.commit_indexes.insert(member, index).unwrap_or(0);
        let log = self.logs.entry(member).or_default();
        // Fast path: the new entries and the last committed one are all in the leader's term.
        if log.is_covered_by_last_run(before.min(index), index, term)
            && self.committed.try_extend_last_run(before, index, term)
        {
            return;
        }
        let fresh = log.runs_from(before + 1).take_while(|(first, ..)| *first <= index);
        let fresh: Vec<_> = fresh.chain([(index, index, term)]).collect();
        for (first, last, entry_term) in fresh {
            for at in first..=last.min(index) {
                let committed = self.committed.get(at);
                if committed.is_none() {
                    self.committed.insert(at, entry_term);
                }
                if let Some(committed) = committed.filter(|committed| *committed != entry_term) {
                    self.report_violation("state-machine-safety", record, || {
                        format!("member {member} decided term {entry_term} at {at}, others term {committed}")
                    });
                }
            }
        }
    }

    /// Records an object that existed before the run. The initial state may overcommit a node.
    pub(super) fn record_initial(&mut self, change: &ObjectChange) {
        let pod = change.new.as_ref().and_then(Pod::of);
        let bound = pod.filter(|pod| !pod.spec.node_name.is_empty() && !pod.is_terminal());
        if let Some(pod) = bound {
            let requested = self.requested.get_or_default(&pod.spec.node_name);
            requested.iter_mut().zip(pod_requests(pod)).for_each(|(sum, part)| *sum += part);
        }
    }

    pub(super) fn check_change(
        &mut self,
        at: SimTime,
        change: &ObjectChange,
        model: &CommittedState,
    ) {
        if change.kind == Kind::Pod {
            let sides = [&change.old, &change.new].map(|side| side.as_ref().and_then(Pod::of));
            self.check_pod_change(at, change, sides.map(|pod| pod.map(AsRef::as_ref)), model);
        }
    }

    fn check_pod_change(
        &mut self,
        at: SimTime,
        change: &ObjectChange,
        [old, new]: [Option<&Pod>; 2],
        model: &CommittedState,
    ) {
        let bound = |pod: &Pod| !pod.spec.node_name.is_empty() && !pod.is_terminal();
        if let (Some(old), Some(new)) = (&old, &new) {
            if old.metadata.uid != new.metadata.uid {
                self.report_violation_at("identity", at, || {
                    format!("{} has a new uid", change.key)
                });
            }
            if !old.spec.node_name.is_empty() && old.spec.node_name != new.spec.node_name {
                self.report_violation_at("a pod never moves", at, || {
                    format!("{} moved", change.key)
                });
            }
        }
        if let (None, Some(new)) = (&old, &new)
            && !new.spec.node_name.is_empty()
        {
            self.directly_bound.insert(new.spec.node_name.clone(), ());
        }
        let was_bound = old.is_some_and(bound);
        let is_bound = new.is_some_and(bound);
        if was_bound == is_bound {
            return;
        }
        let Some(pod) = new.filter(|_| is_bound).or(old) else { return };
        let sign = if is_bound { 1 } else { -1 };
        let node = &pod.spec.node_name;
        let requested = self.requested.get_or_default(node);
        for (sum, part) in requested.iter_mut().zip(pod_requests(pod)) {
            *sum += sign * part;
        }
        let requested = *requested;
        if is_bound && self.directly_bound.get(node).is_none() {
            self.check_capacity(at, node, requested, model);
        }
    }

    fn check_capacity(
        &mut self,
        at: SimTime,
        node: &Str,
        requested: [i64; 3],
        model: &CommittedState,
    ) {
        let key = crate::api::ObjectKey::new("", node.clone());
        let Some(Object::Node(object)) = model.get(Kind::Node, &key) else { return };
        let allocatable = &object.status.allocatable;
        let capacity = [
            allocatable
                .get(&well_known_constants::CPU)
                .map_or(0, crate::api::Quantity::milli_value),
            allocatable.get(&well_known_constants::MEMORY).map_or(0, crate::api::Quantity::value),
            allocatable.get(&well_known_constants::PODS).map_or(0, crate::api::Quantity::value),
        ];
        if requested.iter().zip(capacity).any(|(requested, capacity)| *requested > capacity) {
            self.report_violation_at("no overcommitment", at, || {
                format!("{node}: asked for {requested:?} of {capacity:?} (CPU m, memory, pods)")
            });
        }
    }

    fn report_violation(
        &mut self,
        invariant: &'static str,
        record: &NoteRecord<Note>,
        describe: impl FnOnce() -> String,
    ) {
        self.violations.push(InvariantViolation {
            law: invariant,
            at: record.at,
            event: record.event,
            seen: describe(),
        });
    }

    fn report_violation_at(
        &mut self,
        invariant: &'static str,
        at: SimTime,
        describe: impl FnOnce() -> String,
    ) {
        self.violations.push(InvariantViolation {
            law: invariant,
            at,
            event: EventId::NONE,
            seen: describe(),
        });
    }
}

/// A pod's requests: CPU in millicores, memory in bytes, and one pod. Computed independently, to expose
/// errors in the scheduler's arithmetic.
fn pod_requests(pod: &Pod) -> [i64; 3] {
    let requests_of = |container: &crate::api::Container| {
        let requests = &container.resources.requests;
        [
            requests.get(&well_known_constants::CPU).map_or(0, crate::api::Quantity::milli_value),
            requests.get(&well_known_constants::MEMORY).map_or(0, crate::api::Quantity::value),
        ]
    };
    let mut sum = [0i64; 2];
    for container in pod.spec.containers.iter() {
        let part = requests_of(container);
        sum = [sum[0] + part[0], sum[1] + part[1]];
    }
    [sum[0], sum[1], 1]
}
