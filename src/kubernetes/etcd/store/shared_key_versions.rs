//! Holds most of a store's data: every version of every key, and the order in which the versions were
//! written.
//!
//! Members that applied the same commands have the same versions, so a cluster stores them once (see
//! `etcd::member_set`). The first member to apply a command writes the versions, and its [`CommandResult`] is
//! cached until the others have applied it too. Each member reads at its own revision.

use std::collections::VecDeque;
use std::sync::Arc;

use super::change_history::ChangeHistory;
use super::key_index::KeyIndex;
use super::space_quota::version_size;
use crate::kernel::{ChunkedList, OrderedMap, Shared};
use crate::wire::etcd::{EtcdResult, Event, Key, KeyRange, KeyValue, LeaseId, NO_LEASE, Revision};

#[derive(Debug)]
pub(super) struct CommandResult {
    /// The response, assuming that the quota is not exceeded.
    pub(super) result: EtcdResult,
    pub(super) events: Vec<Event>,
    /// The new revision, if any key changed.
    pub(super) revision: Option<Revision>,
    /// The size of the new versions in bytes.
    pub(super) added: u64,
    /// The bytes freed by a compaction.
    pub(super) freed: u64,
}

impl CommandResult {
    pub(super) fn new(result: EtcdResult, events: Vec<Event>) -> Self {
        let revision = events.last().map(|event| event.kv.mod_revision);
        let added = events.iter().map(|event| version_size(&event.kv)).sum();
        CommandResult { result, events, revision, added, freed: 0 }
    }

    pub(super) fn without_events(result: EtcdResult) -> Self {
        CommandResult::new(result, Vec::new())
    }
}

/// Every version of every key, and their history.
#[derive(Debug, Clone, Default)]
pub struct KeyVersions {
    pub(super) index: KeyIndex,
    pub(super) history: ChangeHistory,
    /// The keys attached to each lease, in attachment order. Some may since have been deleted or moved to
    /// another lease.
    pub(super) lease_keys: OrderedMap<LeaseId, ChunkedList<Key>>,
    /// The revision of the last compaction, which may have been applied by a member that is ahead of the
    /// reader.
    pub(super) compact_revision: Option<Revision>,
    log: Option<ResultLog>,
}

/// The results of the commands that some member has not applied yet.
#[derive(Debug, Clone)]
struct ResultLog {
    /// The command number of the first cached result.
    first: u64,
    results: VecDeque<Arc<CommandResult>>,
    /// A copy of the key versions from before a compaction. It is kept when a slower member still needs
    /// versions that the compaction removed.
    pre_compaction: Option<Shared<KeyVersions>>,
}

impl KeyVersions {
    /// Creates an empty set of key versions that several members can share.
    pub(crate) fn new_shared() -> Self {
        let log = ResultLog { first: 0, results: VecDeque::new(), pre_compaction: None };
        KeyVersions { log: Some(log), ..KeyVersions::default() }
    }

    /// Creates a copy of the key versions that several members can share as their initial state.
    #[must_use]
    pub(crate) fn to_shared(&self) -> Self {
        let log = ResultLog { first: 0, results: VecDeque::new(), pre_compaction: None };
        KeyVersions { log: Some(log), ..self.clone() }
    }

    /// Attaches a key to a lease. Does nothing for [`NO_LEASE`].
    pub(super) fn attach_to_lease(&mut self, lease: LeaseId, key: &Key) {
        if lease != NO_LEASE {
            self.lease_keys.entry(lease).or_default().push(key.clone());
        }
    }

    pub(super) fn is_caching_results(&self) -> bool {
        self.log.is_some()
    }

    /// The result of command `number`, if another member has applied it.
    pub(super) fn cached_result(&self, number: u64) -> Option<Arc<CommandResult>> {
        let log = self.log.as_ref()?;
        let offset = number.checked_sub(log.first).expect("steps are kept until all took them");
        log.results.get(usize::try_from(offset).ok()?).cloned()
    }

    pub(super) fn cache_result(&mut self, result: &Arc<CommandResult>) {
        if let Some(log) = &mut self.log {
            log.results.push_back(Arc::clone(result));
        }
    }

    /// Returns whether a store that has applied `applied` commands can use these shared key versions.
    pub(super) fn covers_applied_count(&self, applied: u64) -> bool {
        self.log
            .as_ref()
            .is_some_and(|log| log.first <= applied && applied <= log.next_command_number())
    }

    /// The number of commands applied, if the versions are shared.
    pub(crate) fn applied_count(&self) -> Option<u64> {
        self.log.as_ref().map(ResultLog::next_command_number)
    }

    pub(crate) fn cached_result_count(&self) -> usize {
        self.log.as_ref().map_or(0, |log| log.results.len())
    }

    /// Drops the cached results of the first `applied` commands. Every member must already have applied them.
    pub(crate) fn drop_results_before(&mut self, applied: u64) {
        if let Some(log) = &mut self.log {
            while log.first < applied && log.results.pop_front().is_some() {
                log.first += 1;
            }
        }
    }

    /// The command number of the first cached result.
    pub(crate) fn first_cached_command_number(&self) -> Option<u64> {
        self.log.as_ref().map(|log| log.first)
    }

    /// Whether a compaction removed versions that slower members still read.
    pub(crate) fn has_pre_compaction_copy(&self) -> bool {
        self.log.as_ref().is_some_and(|log| log.pre_compaction.is_some())
    }

    pub(crate) fn take_pre_compaction_copy(&mut self) -> Option<Shared<KeyVersions>> {
        self.log.as_mut()?.pre_compaction.take()
    }

    /// Removes the versions superseded at `compact_revision` and returns the bytes freed. `slowest` is the
    /// lowest revision of any other member.
    pub(super) fn compact(&mut self, compact_revision: Revision, slowest: Revision) -> u64 {
        if slowest < compact_revision && self.log.is_some() {
            let pre_compaction = Shared::new(self.clone());
            if let Some(log) = &mut self.log {
                log.pre_compaction = Some(pre_compaction);
            }
        }
        self.compact_revision = Some(compact_revision);
        self.history.compact(compact_revision);
        let mut freed = 0;
        self.index.compact(compact_revision, |kv| freed += version_size(kv));
        freed
    }

    /// The latest key-value pairs in `range`, in key order.
    pub fn newest<'a>(&'a self, range: &'a KeyRange) -> impl Iterator<Item = &'a Arc<KeyValue>> {
        self.index.range(range, Revision::MAX)
    }

    /// The key-value pairs in `range` at an uncompacted revision, in key order.
    pub fn range_at<'a>(
        &'a self,
        range: &'a KeyRange,
        revision: Revision,
    ) -> impl Iterator<Item = &'a Arc<KeyValue>> {
        self.index.range(range, revision)
    }

    /// A key's version at an uncompacted revision.
    pub fn get_at(&self, key: &str, revision: Revision) -> Option<&Arc<KeyValue>> {
        self.index.get_at(key, revision)
    }

    /// All changes since an uncompacted revision, in order. Deletions appear as tombstones.
    pub fn changes_since(&self, revision: Revision) -> impl Iterator<Item = &Arc<KeyValue>> {
        self.history.changes_since(revision)
    }
}

impl ResultLog {
    fn next_command_number(&self) -> u64 {
        self.first + self.results.len() as u64
    }
}
