//! The bulk of a store's data: every version of every key, and their order.
//!
//! Members that have applied the same commands have the same versions, so a cluster keeps them once
//! (see `etcd::members_with_shared_versions`). Whoever comes to a command first writes; what it gave is kept as a
//! [`Step`] until the others have come there too, a moment later. Until then they read the
//! versions as these were at their own revision.

use std::collections::VecDeque;
use std::sync::Arc;

use super::change_history::History;
use super::key_index::Index;
use super::space_quota::version_size;
use crate::kernel::{Chunks, OrderedMap, Shared};
use crate::wire::etcd::{EtcdResult, Event, Key, KeyRange, KeyValue, LeaseId, NO_LEASE, Revision};

/// What one command gave.
#[derive(Debug)]
pub(super) struct Step {
    /// The answer, of a store that has room.
    pub(super) result: EtcdResult,
    pub(super) events: Vec<Event>,
    /// The revision that it made, if it changed anything.
    pub(super) revision: Option<Revision>,
    /// What the new versions take. Unit: bytes.
    pub(super) added: u64,
    /// How much a compaction made free. Unit: bytes.
    pub(super) freed: u64,
}

impl Step {
    pub(super) fn new(result: EtcdResult, events: Vec<Event>) -> Self {
        let revision = events.last().map(|event| event.kv.mod_revision);
        let added = events.iter().map(|event| version_size(&event.kv)).sum();
        Step { result, events, revision, added, freed: 0 }
    }

    /// Of a command that changes no key.
    pub(super) fn quiet(result: EtcdResult) -> Self {
        Step::new(result, Vec::new())
    }
}

/// Every version of every key, and their history.
#[derive(Debug, Clone, Default)]
pub struct Versions {
    pub(super) index: Index,
    pub(super) history: History,
    /// The keys that each lease was given, in that order. Some of them may be gone since, or held
    /// by another lease.
    pub(super) held: OrderedMap<LeaseId, Chunks<Key>>,
    /// Where they were last compacted, perhaps by a member that is ahead of the reader.
    pub(super) floor: Option<Revision>,
    steps: Option<Steps>,
}

/// The steps that not all members have taken yet.
#[derive(Debug, Clone)]
struct Steps {
    /// The number of the first one that is kept.
    first: u64,
    kept: VecDeque<Arc<Step>>,
    /// The versions before a compaction that took some which a slower member still reads.
    before: Option<Shared<Versions>>,
}

impl Versions {
    /// Versions for several members, none of which has applied anything.
    #[must_use]
    pub(in crate::etcd) fn for_several() -> Self {
        let steps = Steps { first: 0, kept: VecDeque::new(), before: None };
        Versions { steps: Some(steps), ..Versions::default() }
    }

    /// The same versions for several members, each of which has them before any command.
    #[must_use]
    pub(in crate::etcd) fn for_all(&self) -> Self {
        let steps = Steps { first: 0, kept: VecDeque::new(), before: None };
        Versions { steps: Some(steps), ..self.clone() }
    }

    /// A lease holds a key from now on; [`NO_LEASE`] holds none.
    pub(super) fn hold(&mut self, lease: LeaseId, key: &Key) {
        if lease != NO_LEASE {
            self.held.entry(lease).or_default().push(key.clone());
        }
    }

    pub(super) fn keeps_steps(&self) -> bool {
        self.steps.is_some()
    }

    /// What command `number` gave, if another member has applied it.
    pub(super) fn step(&self, number: u64) -> Option<Arc<Step>> {
        let steps = self.steps.as_ref()?;
        let place = number.checked_sub(steps.first).expect("steps are kept until all took them");
        steps.kept.get(usize::try_from(place).ok()?).cloned()
    }

    pub(super) fn keep(&mut self, step: &Arc<Step>) {
        if let Some(steps) = &mut self.steps {
            steps.kept.push_back(Arc::clone(step));
        }
    }

    /// Whether they contain what a store contains that has applied so many commands.
    pub(super) fn reach(&self, applied: u64) -> bool {
        self.steps.as_ref().is_some_and(|steps| steps.first <= applied && applied <= steps.end())
    }

    /// How many commands were applied to them, if they are for several members.
    #[must_use]
    pub(in crate::etcd) fn applied(&self) -> Option<u64> {
        self.steps.as_ref().map(Steps::end)
    }

    /// How many steps are kept.
    #[must_use]
    pub(in crate::etcd) fn steps(&self) -> usize {
        self.steps.as_ref().map_or(0, |steps| steps.kept.len())
    }

    /// Every member has applied so many commands: their steps are needed no more.
    pub(in crate::etcd) fn all_have_applied(&mut self, applied: u64) {
        if let Some(steps) = &mut self.steps {
            while steps.first < applied && steps.kept.pop_front().is_some() {
                steps.first += 1;
            }
        }
    }

    /// The first command whose step is kept.
    #[must_use]
    pub(in crate::etcd) fn first_step(&self) -> Option<u64> {
        self.steps.as_ref().map(|steps| steps.first)
    }

    /// Whether a compaction took what slower members read.
    #[must_use]
    pub(in crate::etcd) fn were_compacted(&self) -> bool {
        self.steps.as_ref().is_some_and(|steps| steps.before.is_some())
    }

    /// The versions as they were before that compaction.
    pub(in crate::etcd) fn take_before(&mut self) -> Option<Shared<Versions>> {
        self.steps.as_mut()?.before.take()
    }

    /// Forgets what cannot be seen at `floor` or later; returns how many bytes that frees.
    /// `slowest` is the lowest revision at which another member reads.
    pub(super) fn compact(&mut self, floor: Revision, slowest: Revision) -> u64 {
        if slowest < floor && self.steps.is_some() {
            let before = Shared::new(self.clone());
            if let Some(steps) = &mut self.steps {
                steps.before = Some(before);
            }
        }
        self.floor = Some(floor);
        self.history.compact(floor);
        let mut freed = 0;
        self.index.compact(floor, |kv| freed += version_size(kv));
        freed
    }

    /// The newest pairs of an interval, in key order.
    pub fn newest<'a>(&'a self, range: &'a KeyRange) -> impl Iterator<Item = &'a Arc<KeyValue>> {
        self.index.range(range, Revision::MAX)
    }

    /// The pairs of an interval at a revision that is not compacted, in key order.
    #[doc(hidden)]
    pub fn range_at<'a>(
        &'a self,
        range: &'a KeyRange,
        revision: Revision,
    ) -> impl Iterator<Item = &'a Arc<KeyValue>> {
        self.index.range(range, revision)
    }

    /// The pair under a key at a revision that is not compacted.
    #[doc(hidden)]
    #[must_use]
    pub fn get_at(&self, key: &str, revision: Revision) -> Option<&Arc<KeyValue>> {
        self.index.at(key, revision)
    }

    /// Every change from a revision that is not compacted, in order; a deletion is a tombstone.
    #[doc(hidden)]
    pub fn changes_since(&self, revision: Revision) -> impl Iterator<Item = &Arc<KeyValue>> {
        self.history.since(revision)
    }
}

impl Steps {
    fn end(&self) -> u64 {
        self.first + self.kept.len() as u64
    }
}
