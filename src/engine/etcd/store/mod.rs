//! The multi-version (MVCC) store of one member: the state machine behind the Raft log.
//!
//! It is a pure function of the commands applied to it: [`Store::apply`] takes a command and
//! gives the answer and the events, and members that applied the same commands are equal (their
//! [hashes](Store::hash_kv) say so). Only one thing here looks at a clock, the end of leases,
//! and that counts on the leader alone and comes back as a command.
//!
//! | file | what lives there |
//! |---|---|
//! | `shared_key_versions` | the data shared by members that have applied the same log |
//! | `key_index` | every key with its known versions |
//! | `change_history` | all changes in order, for watches |
//! | `range_reads` | range reads |
//! | `write` | putting and deleting, one revision per command |
//! | `txn` | comparisons and branches |
//! | `space_quota` | size, quota |
//! | `snapshot` | snapshots for a member that lags |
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

pub use self::shared_key_versions::Versions;

use self::membership::Membership;
use self::shared_key_versions::Step;
use self::space_quota::Space;
use self::write::WriteTxn;
use crate::etcd::lease::Lessor;
use crate::kernel::{OrderedSet, Shared, SimTime};
use crate::wire::etcd::{
    AlarmMember, AlarmType, EtcdError, EtcdResponse, EtcdResult, Event, KeyRange, KeyValue,
    Mutation, Revision,
};

/// The revision of a store that nobody has written to.
///
/// Source: etcd-io/etcd:server/storage/mvcc/kvstore.go, `NewStore`.
pub const FIRST_REVISION: Revision = 1;

/// The floor of a history that was never compacted.
///
/// Source: etcd-io/etcd:server/storage/mvcc/kvstore.go, `NewStore`.
pub const NEVER_COMPACTED: Revision = -1;

/// The settings that decide what a store accepts. They must be the same on all members.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct StoreConfig {
    /// The size at which the store takes no more writes. Unit: bytes. Default, and what 0 means: 2 GiB.
    pub quota_bytes: u64,
    /// The shortest life of a lease. Unit: seconds. Default: 2, which is one and a half election
    /// timeouts of 1 s, rounded up.
    ///
    /// Source: etcd-io/etcd:server/etcdserver/server.go, `minTTL`.
    pub min_lease_ttl: i64,
}

/// Source: etcd-io/etcd:server/storage/quota.go, `DefaultQuotaBytes`.
const QUOTA_BYTES: u64 = 2 * 1024 * 1024 * 1024;

impl Default for StoreConfig {
    fn default() -> Self {
        StoreConfig { quota_bytes: QUOTA_BYTES, min_lease_ttl: 2 }
    }
}

impl StoreConfig {
    /// Source: etcd-io/etcd:server/storage/quota.go, `NewBackendQuota`: 0 asks for the default.
    const fn quota(self) -> u64 {
        if self.quota_bytes == 0 { QUOTA_BYTES } else { self.quota_bytes }
    }
}

/// What applying a command gave.
#[derive(Debug, Clone)]
pub struct Applied {
    /// The command's step, which all members share.
    step: Arc<Step>,
    /// Whether this member's store had room for it.
    fits: bool,
    /// Whether no other member had applied it to the versions that they share.
    first: bool,
}

impl Applied {
    /// The answer for the client.
    pub fn result(&self) -> EtcdResult {
        match &self.step.result {
            Ok(_) if !self.fits => Err(EtcdError::NoSpace),
            result => result.clone(),
        }
    }

    /// Whether nobody has applied the command to these versions before.
    #[must_use]
    pub fn is_first(&self) -> bool {
        self.first
    }

    /// Whether the store had no room.
    #[must_use]
    pub fn has_no_space(&self) -> bool {
        match &self.step.result {
            Ok(_) => !self.fits,
            Err(error) => *error == EtcdError::NoSpace,
        }
    }

    /// What changed, all at the one revision the command made; empty if nothing did. Each event
    /// carries what was there before.
    #[must_use]
    pub fn events(&self) -> &[Event] {
        &self.step.events
    }
}

/// The store of one member. A clone is independent of the original and shares all values with it.
#[derive(Debug, Clone)]
pub struct Store {
    config: StoreConfig,
    /// How many commands it has applied.
    applied: u64,
    revision: Revision,
    compacted: Revision,
    /// May belong to several members, some of which are ahead of this one: whoever reads says at
    /// which revision.
    versions: Shared<Versions>,
    /// The lowest revision at which another member reads these versions.
    slowest: Revision,
    lessor: Lessor,
    space: Space,
    alarms: OrderedSet<AlarmMember>,
    members: Membership,
}

impl Store {
    /// A store that nobody has written to.
    #[must_use]
    pub fn new(config: StoreConfig) -> Self {
        Store {
            config,
            applied: 0,
            revision: FIRST_REVISION,
            compacted: NEVER_COMPACTED,
            versions: Shared::default(),
            slowest: Revision::MAX,
            lessor: Lessor::new(config.min_lease_ttl),
            space: Space::default(),
            alarms: OrderedSet::new(),
            members: Membership::default(),
        }
    }

    /// Applies one command of the log. `now` is the member's own clock; it decides nothing but
    /// when the leases of this member's lessor end.
    pub fn apply(&mut self, mutation: &Mutation, now: SimTime) -> Applied {
        // The quota is judged before the command, but the command is applied all the same: that
        // is how far beyond its quota a store can come.
        let fits = self.fits(mutation);
        let known = self.versions.step(self.applied);
        let first = known.is_none();
        let step = if let Some(step) = known {
            self.follow(mutation, &step, now);
            step
        } else {
            let step = Arc::new(self.write(mutation, now));
            if self.versions.keeps_steps() {
                self.versions.keep(&step);
            }
            step
        };
        self.applied += 1;
        Applied { step, fits, first }
    }

    fn write(&mut self, mutation: &Mutation, now: SimTime) -> Step {
        if let Some(error) = self.refusal(mutation) {
            return Step::quiet(Err(error));
        }
        match mutation {
            Mutation::Put(put) => {
                let mut write = WriteTxn::new(self);
                let result = write.put(put).map(EtcdResponse::Put);
                Step::new(result, write.finish())
            }
            Mutation::DeleteRange(delete) => {
                let mut write = WriteTxn::new(self);
                let response = write.delete_range(delete);
                Step::new(Ok(EtcdResponse::DeleteRange(response)), write.finish())
            }
            Mutation::Txn(txn) => {
                let (result, events) = self.txn(txn);
                Step::new(result.map(EtcdResponse::Txn), events)
            }
            Mutation::Compact(compact) => self.compact(compact.revision),
            Mutation::LeaseGrant { id, ttl } => Step::quiet(self.lease_grant(*id, *ttl, now)),
            Mutation::LeaseRevoke(id) => self.lease_revoke(*id),
            Mutation::Alarm(alarm) => Step::quiet(self.alarm(alarm)),
            Mutation::Member(change) => Step::quiet(self.change_members(*change)),
        }
    }

    /// Another member has written already what this command changes: what is left is each
    /// member's own.
    fn follow(&mut self, mutation: &Mutation, step: &Step, now: SimTime) {
        if step.result.is_err() {
            return;
        }
        match mutation {
            Mutation::LeaseGrant { id, ttl } => drop(self.lease_grant(*id, *ttl, now)),
            Mutation::LeaseRevoke(id) => drop(self.lessor.revoke(*id)),
            Mutation::Compact(compact) => self.compacted = compact.revision,
            Mutation::Alarm(alarm) => drop(self.alarm(alarm)),
            Mutation::Member(change) => drop(self.change_members(*change)),
            Mutation::Put(_) | Mutation::DeleteRange(_) | Mutation::Txn(_) => {}
        }
        self.revision = step.revision.unwrap_or(self.revision);
        self.space.add_bytes(step.added);
        self.space.free(step.freed);
    }

    /// Why the raised alarms forbid a command.
    ///
    /// Source: etcd-io/etcd:server/etcdserver/apply/apply.go, `applierV3Capped`, and
    /// apply/corrupt.go.
    fn refusal(&self, mutation: &Mutation) -> Option<EtcdError> {
        if matches!(mutation, Mutation::Alarm(_)) {
            None
        } else if self.has_alarm(AlarmType::Corrupt) {
            Some(EtcdError::Corrupt)
        } else if self.has_alarm(AlarmType::NoSpace) && space_quota::cost(mutation) > 0 {
            Some(EtcdError::NoSpace)
        } else {
            None
        }
    }

    /// Whether the store has room for a command. The member asks before it proposes one, and
    /// raises [`AlarmType::NoSpace`] if not.
    #[must_use]
    pub fn fits(&self, mutation: &Mutation) -> bool {
        // Far below the quota nobody need weigh the command.
        if self.space.size().saturating_add(space_quota::COST_MAX) < self.config.quota() {
            return true;
        }
        let cost = space_quota::cost(mutation);
        cost == 0 || self.space.size() + cost < self.config.quota()
    }

    /// The newest revision.
    #[must_use]
    pub fn revision(&self) -> Revision {
        self.revision
    }

    /// The floor of history: the oldest revision that can be read. [`NEVER_COMPACTED`] at first.
    ///
    /// Simplified: a committed compaction counts as soon as any member that shares the versions has
    /// applied it, because the history is gone then.
    #[must_use]
    pub fn compacted(&self) -> Revision {
        self.versions.floor.map_or(self.compacted, |floor| floor.max(self.compacted))
    }

    /// The pair under a key, now.
    #[must_use]
    pub fn get(&self, key: &str) -> Option<&Arc<KeyValue>> {
        self.versions.index.at(key, self.revision)
    }

    /// How many commands it has applied.
    #[must_use]
    pub fn applied(&self) -> u64 {
        self.applied
    }

    /// Every version of every key.
    #[must_use]
    pub fn versions(&self) -> &Versions {
        &self.versions
    }

    pub(in crate::etcd) fn versions_mut(&mut self) -> &mut Shared<Versions> {
        &mut self.versions
    }

    /// The lowest revision at which another member reads the same versions.
    pub(in crate::etcd) fn set_slowest(&mut self, revision: Revision) {
        self.slowest = revision;
    }

    /// How many keys are known, deleted ones included until compaction takes them.
    #[must_use]
    pub fn known_keys(&self) -> usize {
        self.versions.index.len()
    }

    /// The leases, and this member's idea of when they end.
    #[must_use]
    pub fn lessor(&self) -> &Lessor {
        &self.lessor
    }

    /// The leases, for the member to renew them, and to take over or give up their clock.
    pub fn lessor_mut(&mut self) -> &mut Lessor {
        &mut self.lessor
    }

    /// What happened in an interval at `revision` and later, with what was there before each
    /// change unless that lies below the floor.
    pub fn events_since<'a>(
        &'a self,
        revision: Revision,
        range: &'a KeyRange,
    ) -> impl Iterator<Item = Event> + 'a {
        let known = self.versions.history.since(revision);
        let known = known.take_while(|kv| kv.mod_revision <= self.revision);
        known.filter(|kv| range.contains(&kv.key)).map(|kv| {
            let prev_kv = self
                .readable(kv.mod_revision - 1, self.revision)
                .ok()
                .and_then(|before| self.versions.index.at(&kv.key, before).cloned());
            Event { kv: kv.clone(), prev_kv }
        })
    }
}
