//! The multi-version (MVCC) store of one member: the state machine behind the Raft log.
//!
//! The store is a pure function of the applied commands. [`MvccStore::apply`] returns the response and the
//! events, and members that applied the same commands have equal [hashes](MvccStore::hash_kv). Only lease
//! expiry uses a clock; it runs on the leader and takes effect through the log.
//!
//! | File | Contents |
//! |---|---|
//! | `shared_key_versions` | the data shared by members that have applied the same log |
//! | `key_index` | every key with its known versions |
//! | `change_history` | all changes in order, for watches |
//! | `range_reads` | range requests |
//! | `write` | puts and deletes, one revision per command |
//! | `txn` | transactions |
//! | `space_quota` | database size and quota |
//! | `snapshot` | snapshots for lagging members |
//! | `membership` | cluster membership |
//! | `maintenance` `leases` | compaction, leases, alarms, hash |

mod change_history;
mod key_index;
mod leases;
mod maintenance;
mod membership;
mod range_reads;
mod shared_key_versions;
mod snapshot;
mod space_quota;
mod txn;
mod write;

use std::sync::Arc;

pub use self::shared_key_versions::KeyVersions;

use self::membership::Membership;
use self::shared_key_versions::CommandResult;
use self::space_quota::SpaceUsage;
use self::write::WriteTxn;
use crate::kernel::{OrderedSet, Shared, SimTime};
use crate::lease::Lessor;
use crate::wire::etcd::{
    AlarmMember, AlarmType, EtcdError, EtcdResponse, EtcdResult, Event, KeyRange, KeyValue,
    Mutation, Revision,
};

/// The revision of an empty store.
///
/// Source: etcd-io/etcd:server/storage/mvcc/kvstore.go, `NewStore`.
pub const FIRST_REVISION: Revision = 1;

/// The compact revision of a store that was never compacted.
///
/// Source: etcd-io/etcd:server/storage/mvcc/kvstore.go, `NewStore`.
pub const NEVER_COMPACTED: Revision = -1;

/// The store's limits. They must be the same on all members.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct StoreConfig {
    /// The size in bytes at which writes are rejected. 0 means the default of 2 GiB.
    pub quota_bytes: u64,
    /// The minimum lease TTL in seconds. Default: 2, which is 1.5 election timeouts of 1 s, rounded up.
    ///
    /// Source: etcd-io/etcd:server/etcdserver/server.go, `minTTL`.
    pub min_lease_ttl: i64,
}

/// Source: etcd-io/etcd:server/storage/quota.go, `DefaultQuotaBytes`.
const DEFAULT_QUOTA_BYTES: u64 = 2 * 1024 * 1024 * 1024;

impl Default for StoreConfig {
    fn default() -> Self {
        StoreConfig { quota_bytes: DEFAULT_QUOTA_BYTES, min_lease_ttl: 2 }
    }
}

impl StoreConfig {
    /// Source: etcd-io/etcd:server/storage/quota.go, `NewBackendQuota`: 0 asks for the default.
    const fn effective_quota_bytes(self) -> u64 {
        if self.quota_bytes == 0 { DEFAULT_QUOTA_BYTES } else { self.quota_bytes }
    }
}

/// The outcome of applying a command on one member.
#[derive(Debug, Clone)]
pub struct ApplyOutcome {
    /// The command's result, shared by all members.
    outcome: Arc<CommandResult>,
    /// Whether the command fit within this member's quota.
    fits: bool,
    /// Whether this member applied the command before any other member that shares the same key versions.
    first: bool,
}

impl ApplyOutcome {
    /// The response for the client.
    pub fn result(&self) -> EtcdResult {
        match &self.outcome.result {
            Ok(_) if !self.fits => Err(EtcdError::NoSpace),
            result => result.clone(),
        }
    }

    /// Returns whether this member applied the command before any other member that shares the same key
    /// versions.
    pub fn is_first(&self) -> bool {
        self.first
    }

    /// Whether the quota was exceeded.
    pub fn has_no_space(&self) -> bool {
        match &self.outcome.result {
            Ok(_) => !self.fits,
            Err(error) => *error == EtcdError::NoSpace,
        }
    }

    /// The command's changes, all at one revision. Each event includes the previous value.
    pub fn events(&self) -> &[Event] {
        &self.outcome.events
    }
}

/// The store of one member. A clone is independent of the original and shares all values with it.
#[derive(Debug, Clone)]
pub struct MvccStore {
    config: StoreConfig,
    /// The number of commands applied.
    applied: u64,
    revision: Revision,
    compacted: Revision,
    /// The key versions. They may be shared with members that are ahead of this one, so every read specifies
    /// a revision.
    versions: Shared<KeyVersions>,
    /// The lowest revision that any other member may still read from the shared key versions.
    min_peer_revision: Revision,
    lessor: Lessor,
    space: SpaceUsage,
    alarms: OrderedSet<AlarmMember>,
    members: Membership,
}

impl MvccStore {
    pub fn new(config: StoreConfig) -> Self {
        MvccStore {
            config,
            applied: 0,
            revision: FIRST_REVISION,
            compacted: NEVER_COMPACTED,
            versions: Shared::default(),
            min_peer_revision: Revision::MAX,
            lessor: Lessor::new(config.min_lease_ttl),
            space: SpaceUsage::default(),
            alarms: OrderedSet::new(),
            members: Membership::default(),
        }
    }

    /// Applies one command from the log. `now` is the member's clock and only affects lease expiry.
    pub fn apply(&mut self, mutation: &Mutation, now: SimTime) -> ApplyOutcome {
        // The command is applied even if it does not fit, so a store can exceed its quota.
        let fits = self.fits(mutation);
        let cached = self.versions.cached_result(self.applied);
        let first = cached.is_none();
        let outcome = if let Some(outcome) = cached {
            self.apply_cached_result(mutation, &outcome, now);
            outcome
        } else {
            let outcome = Arc::new(self.execute(mutation, now));
            if self.versions.is_caching_results() {
                self.versions.cache_result(&outcome);
            }
            outcome
        };
        self.applied += 1;
        ApplyOutcome { outcome, fits, first }
    }

    fn execute(&mut self, mutation: &Mutation, now: SimTime) -> CommandResult {
        if let Some(error) = self.alarm_error(mutation) {
            return CommandResult::without_events(Err(error));
        }
        match mutation {
            Mutation::Put(put) => {
                let mut write = WriteTxn::new(self);
                let result = write.put(put).map(EtcdResponse::Put);
                CommandResult::new(result, write.finish())
            }
            Mutation::DeleteRange(delete) => {
                let mut write = WriteTxn::new(self);
                let response = write.delete_range(delete);
                CommandResult::new(Ok(EtcdResponse::DeleteRange(response)), write.finish())
            }
            Mutation::Txn(txn) => {
                let (result, events) = self.execute_txn(txn);
                CommandResult::new(result.map(EtcdResponse::Txn), events)
            }
            Mutation::Compact(compact) => self.compact(compact.revision),
            Mutation::LeaseGrant { id, ttl } => {
                CommandResult::without_events(self.grant_lease(*id, *ttl, now))
            }
            Mutation::LeaseRevoke(id) => self.revoke_lease(*id),
            Mutation::Alarm(alarm) => {
                CommandResult::without_events(self.handle_alarm_request(alarm))
            }
            Mutation::Member(change) => CommandResult::without_events(self.change_members(*change)),
        }
    }

    /// Updates only the per-member state, because another member already wrote the shared versions.
    fn apply_cached_result(&mut self, mutation: &Mutation, outcome: &CommandResult, now: SimTime) {
        if outcome.result.is_err() {
            return;
        }
        match mutation {
            Mutation::LeaseGrant { id, ttl } => drop(self.grant_lease(*id, *ttl, now)),
            Mutation::LeaseRevoke(id) => drop(self.lessor.revoke(*id)),
            Mutation::Compact(compact) => self.compacted = compact.revision,
            Mutation::Alarm(alarm) => drop(self.handle_alarm_request(alarm)),
            Mutation::Member(change) => drop(self.change_members(*change)),
            Mutation::Put(_) | Mutation::DeleteRange(_) | Mutation::Txn(_) => {}
        }
        self.revision = outcome.revision.unwrap_or(self.revision);
        self.space.add_bytes(outcome.added);
        self.space.release_bytes(outcome.freed);
    }

    /// The error with which an active alarm rejects the command, if any.
    ///
    /// Source: etcd-io/etcd:server/etcdserver/apply/apply.go, `applierV3Capped`, and
    /// apply/corrupt.go.
    fn alarm_error(&self, mutation: &Mutation) -> Option<EtcdError> {
        if matches!(mutation, Mutation::Alarm(_)) {
            None
        } else if self.has_alarm(AlarmType::Corrupt) {
            Some(EtcdError::Corrupt)
        } else if self.has_alarm(AlarmType::NoSpace) && space_quota::mutation_cost(mutation) > 0 {
            Some(EtcdError::NoSpace)
        } else {
            None
        }
    }

    /// Whether a command fits within the quota. The member checks this before proposing, and raises
    /// [`AlarmType::NoSpace`] if not.
    pub fn fits(&self, mutation: &Mutation) -> bool {
        // Skip computing the cost when far below the quota.
        if self.space.file_size_bytes().saturating_add(space_quota::MAX_COST)
            < self.config.effective_quota_bytes()
        {
            return true;
        }
        let cost = space_quota::mutation_cost(mutation);
        cost == 0 || self.space.file_size_bytes() + cost < self.config.effective_quota_bytes()
    }

    pub fn revision(&self) -> Revision {
        self.revision
    }

    /// The compact revision, which is the oldest readable one. Initially [`NEVER_COMPACTED`].
    ///
    /// Simplified: a compaction takes effect as soon as any member that shares the versions applies it.
    pub fn compacted(&self) -> Revision {
        self.versions
            .compact_revision
            .map_or(self.compacted, |revision| revision.max(self.compacted))
    }

    /// The current version of a key.
    pub fn get(&self, key: &str) -> Option<&Arc<KeyValue>> {
        self.versions.index.get_at(key, self.revision)
    }

    /// The number of commands applied.
    pub fn applied(&self) -> u64 {
        self.applied
    }

    /// Every version of every key.
    pub fn versions(&self) -> &KeyVersions {
        &self.versions
    }

    pub(crate) fn versions_mut(&mut self) -> &mut Shared<KeyVersions> {
        &mut self.versions
    }

    pub(crate) fn set_min_peer_revision(&mut self, revision: Revision) {
        self.min_peer_revision = revision;
    }

    /// The number of keys, including deleted ones that are not yet compacted.
    pub fn known_keys(&self) -> usize {
        self.versions.index.len()
    }

    /// The leases and their expiry times on this member.
    pub fn lessor(&self) -> &Lessor {
        &self.lessor
    }

    /// Returns mutable access to the lease manager, which is needed to renew leases and to handle leadership
    /// changes.
    pub fn lessor_mut(&mut self) -> &mut Lessor {
        &mut self.lessor
    }

    /// The events in `range` from `revision` on. Each includes the previous value unless that was compacted.
    pub fn events_since<'a>(
        &'a self,
        revision: Revision,
        range: &'a KeyRange,
    ) -> impl Iterator<Item = Event> + 'a {
        let changes = self.versions.history.changes_since(revision);
        let changes = changes.take_while(|kv| kv.mod_revision <= self.revision);
        changes.filter(|kv| range.contains(&kv.key)).map(|kv| {
            let prev_kv = self
                .resolve_revision(kv.mod_revision - 1, self.revision)
                .ok()
                .and_then(|before| self.versions.index.get_at(&kv.key, before).cloned());
            Event { kv: kv.clone(), prev_kv }
        })
    }
}
