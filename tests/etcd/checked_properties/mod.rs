//! Tests of the etcd property checks: each fails on a crafted bad log or history, and all pass in full runs
//! with faults.

mod histories;
mod logs;
mod runs;

use std::sync::Arc;

use prova_kernel::{SimTime, Span};
use prova_observe::{EtcdChecks, InspectMember, ObservedMemberState, StoreBaseline};
use prova_raft::{Entry, HardState, Index, NodeId, Payload, Position, Role, Term, VoterSet};
use prova_wire::etcd::{Command, KeyValue, Mutation, PutRequest};

#[derive(Clone)]
struct FakeMember {
    id: u64,
    term: Term,
    role: Role,
    vote: Option<u64>,
    log: Vec<Entry<Arc<Command>>>,
    /// The number of entries on disk; all by default.
    synced: Option<Index>,
    commit: Index,
    applied: Index,
    revision: i64,
    voters: VoterSet,
    pairs: Option<Vec<Arc<KeyValue>>>,
    clock_ahead: Span,
}

impl FakeMember {
    fn append(&mut self, term: Term, mutation: Mutation) {
        let index = self.log.len() as u64 + 1;
        let payload = Payload::Normal(Arc::new(Command::new(index, mutation)));
        self.log.push(Entry { term, index, payload });
    }

    fn become_leader(&mut self, term: Term) {
        (self.term, self.role, self.vote) = (term, Role::Leader, Some(self.id));
    }
}

impl InspectMember for FakeMember {
    fn clock_at(&self, now: SimTime) -> SimTime {
        now + self.clock_ahead
    }

    fn observed_state(&self) -> ObservedMemberState {
        let last = self.log.last().map(Entry::position).unwrap_or_default();
        ObservedMemberState {
            id: NodeId(self.id),
            term: self.term,
            role: self.role,
            leader: None,
            first: 1,
            last,
            commit: self.commit,
            applied: self.applied,
            revision: self.revision,
            durable: HardState { term: self.term, vote: self.vote.map(NodeId), commit: 0 },
            durable_last: self.synced.unwrap_or(last.index),
        }
    }

    fn voters(&self) -> &VoterSet {
        &self.voters
    }

    fn term_at(&self, index: Index) -> Option<Term> {
        if index == 0 { Some(0) } else { self.entries_from(index).next().map(|entry| entry.term) }
    }

    fn entries_from(&self, index: Index) -> impl Iterator<Item = &Entry<Arc<Command>>> {
        self.log.iter().skip(usize::try_from(index - 1).expect("a short log"))
    }

    fn has_entry_on_disk(&self, entry: Position) -> bool {
        self.term_at(entry.index) == Some(entry.term)
            && entry.index <= self.observed_state().durable_last
    }

    fn key_values(&self) -> Option<Vec<Arc<KeyValue>>> {
        self.pairs.clone()
    }
}

/// Three fake members and the checks. The first member is the leader of term 1.
struct CheckHarness {
    members: Vec<FakeMember>,
    checks: EtcdChecks,
}

impl CheckHarness {
    fn new() -> CheckHarness {
        let member = |id| FakeMember {
            id,
            term: 1,
            clock_ahead: Span::ZERO,
            role: Role::Follower,
            vote: None,
            log: Vec::new(),
            synced: None,
            commit: 0,
            applied: 0,
            revision: 1,
            voters: VoterSet::new([1, 2, 3].map(NodeId)),
            pairs: None,
        };
        let mut checks = EtcdChecks::default();
        let base = StoreBaseline { revision: 1, compacted: -1, ..StoreBaseline::default() };
        checks.reset_to_baseline(3, Position::default(), base);
        let mut harness = CheckHarness { members: (1..=3).map(member).collect(), checks };
        (0..3).for_each(|index| harness.update_member(index, |_| {}));
        harness.update_member(0, |first| first.become_leader(1));
        harness
    }

    /// Modifies a member and runs the checks on it.
    fn update_member(&mut self, index: usize, action: impl FnOnce(&mut FakeMember)) {
        action(&mut self.members[index]);
        self.checks.inspect_member(index, &|index| self.members.get(index));
    }

    /// Commits a command on the leader and the second member, but not on the third.
    fn commit(&mut self, mutation: &Mutation) {
        (0..2).for_each(|index| {
            self.update_member(index, |member| member.append(1, mutation.clone()))
        });
        self.update_member(0, |leader| leader.commit += 1);
    }

    /// The names of the violated properties, each with its exemption, if any.
    fn violations(&self) -> Vec<String> {
        let all = self.checks.violations().iter();
        all.map(|violation| match violation.excuse {
            Some(exemption) => format!("{} ({exemption})", violation.property.name()),
            None => violation.property.name().to_owned(),
        })
        .collect()
    }
}

fn put_mutation(key: &str, value: &str) -> Mutation {
    Mutation::Put(Arc::new(PutRequest::new(key, value)))
}

/// A key that was created in revision 2 and written in every revision up to this one.
fn key_value(key: &str, value: &str, revision: i64) -> Arc<KeyValue> {
    let (key, value, version) = (key.into(), value.into(), revision - 1);
    Arc::new(KeyValue { key, value, create_revision: 2, mod_revision: revision, version, lease: 0 })
}
