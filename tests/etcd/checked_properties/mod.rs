//! The checks of etcd's properties: each fails on a bad log or history that is made by hand, and whole
//! runs with faults pass them.

mod histories;
mod logs;
mod runs;

use std::sync::Arc;

use prova::kernel::{SimTime, Span};
use prova::observe::{EtcdChecks, InspectMember, ObservedMemberState, StoreBaseline};
use prova::raft::{Entry, HardState, Index, NodeId, Payload, Position, Role, Term, VoterSet};
use prova::wire::etcd::{Command, KeyValue, Mutation, PutRequest};

/// A member that does whatever a test says.
#[derive(Clone)]
struct Fake {
    id: u64,
    term: Term,
    role: Role,
    vote: Option<u64>,
    log: Vec<Entry<Arc<Command>>>,
    /// How many entries are on its disk; all by default.
    synced: Option<Index>,
    commit: Index,
    applied: Index,
    revision: i64,
    voters: VoterSet,
    pairs: Option<Vec<Arc<KeyValue>>>,
    clock_ahead: Span,
}

impl Fake {
    fn append(&mut self, term: Term, mutation: Mutation) {
        let index = self.log.len() as u64 + 1;
        let payload = Payload::Normal(Arc::new(Command::new(index, mutation)));
        self.log.push(Entry { term, index, payload });
    }

    fn lead(&mut self, term: Term) {
        (self.term, self.role, self.vote) = (term, Role::Leader, Some(self.id));
    }
}

impl InspectMember for Fake {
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

    fn has_on_disk(&self, entry: Position) -> bool {
        self.term_at(entry.index) == Some(entry.term)
            && entry.index <= self.observed_state().durable_last
    }

    fn key_values(&self) -> Option<Vec<Arc<KeyValue>>> {
        self.pairs.clone()
    }
}

/// Three members under the checks; the first leads term 1.
struct Stage {
    members: Vec<Fake>,
    checks: EtcdChecks,
}

impl Stage {
    fn new() -> Stage {
        let member = |id| Fake {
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
        checks.reset_at(3, Position::default(), base);
        let mut stage = Stage { members: (1..=3).map(member).collect(), checks };
        (0..3).for_each(|place| stage.change(place, |_| {}));
        stage.change(0, |first| first.lead(1));
        stage
    }

    /// One event at a member.
    fn change(&mut self, place: usize, act: impl FnOnce(&mut Fake)) {
        act(&mut self.members[place]);
        self.checks.inspect(place, &|place| self.members.get(place));
    }

    /// The leader commits a command with the second member; the third hears nothing.
    fn commit(&mut self, mutation: &Mutation) {
        (0..2).for_each(|place| self.change(place, |it| it.append(1, mutation.clone())));
        self.change(0, |leader| leader.commit += 1);
    }

    /// The names of the broken properties, each with its excuse.
    fn broken(&self) -> Vec<String> {
        let all = self.checks.violations().iter();
        all.map(|own| match own.excuse {
            Some(excuse) => format!("{} ({excuse})", own.property.name()),
            None => own.property.name().to_owned(),
        })
        .collect()
    }
}

fn put(key: &str, value: &str) -> Mutation {
    Mutation::Put(Arc::new(PutRequest::new(key, value)))
}

/// A key that was created in revision 2 and written in every revision up to this one.
fn pair(key: &str, value: &str, revision: i64) -> Arc<KeyValue> {
    let (key, value, version) = (key.into(), value.into(), revision - 1);
    Arc::new(KeyValue { key, value, create_revision: 2, mod_revision: revision, version, lease: 0 })
}
