//! The store's maintenance operations: compaction, alarms, hash, size and defragmentation.

use super::MvccStore;
use super::shared_key_versions::CommandResult;
use crate::kernel::fnv;
use crate::wire::etcd::{
    AlarmAction, AlarmMember, AlarmRequest, AlarmResponse, AlarmType, EtcdError, EtcdResponse,
    EtcdResult, HashKvResponse, ResponseHeader, Revision,
};

impl MvccStore {
    /// Discards the history before `revision`.
    ///
    /// Simplified: etcd frees the space in the background, a thousand versions at a time.
    pub(super) fn compact(&mut self, revision: Revision) -> CommandResult {
        if revision <= self.compacted {
            return CommandResult::without_events(Err(EtcdError::Compacted));
        }
        if revision > self.revision {
            return CommandResult::without_events(Err(EtcdError::FutureRev));
        }
        self.compacted = revision;
        let freed = self.versions.compact(revision, self.min_peer_revision);
        self.space.release_bytes(freed);
        let result = Ok(EtcdResponse::Compact(ResponseHeader::at(self.revision)));
        CommandResult { freed, ..CommandResult::without_events(result) }
    }

    /// Lists, activates or deactivates alarms.
    pub(super) fn handle_alarm_request(&mut self, request: &AlarmRequest) -> EtcdResult {
        let matches = |alarm: &AlarmMember| {
            request.alarm.is_none_or(|kind| kind == alarm.alarm)
                && (request.member_id == 0 || request.member_id == alarm.member_id)
        };
        let alarms = match (request.action, request.alarm) {
            (AlarmAction::Activate, Some(alarm)) => {
                let alarm = AlarmMember { member_id: request.member_id, alarm };
                self.alarms.insert(alarm);
                vec![alarm]
            }
            (AlarmAction::Activate, None) => Vec::new(),
            (AlarmAction::Get, kind) => {
                self.alarms.iter().filter(|a| kind.is_none_or(|k| k == a.alarm)).copied().collect()
            }
            (AlarmAction::Deactivate, _) => {
                let cleared: Vec<_> = self.alarms.iter().copied().filter(matches).collect();
                cleared.iter().for_each(|alarm| {
                    self.alarms.remove(alarm);
                });
                cleared
            }
        };
        Ok(EtcdResponse::Alarm(AlarmResponse { header: ResponseHeader::at(self.revision), alarms }))
    }

    /// The active alarms.
    pub fn alarms(&self) -> impl Iterator<Item = &AlarmMember> {
        self.alarms.iter()
    }

    /// Whether any member raised this alarm.
    #[inline]
    pub fn has_alarm(&self, kind: AlarmType) -> bool {
        self.alarms.iter().any(|alarm| alarm.alarm == kind)
    }

    /// A hash of all uncompacted versions up to `revision` (0 means current). Members with the same compact
    /// revision must agree on it.
    ///
    /// Errors: the revision is in the future or has been compacted.
    pub fn hash_kv(&self, revision: Revision) -> Result<HashKvResponse, EtcdError> {
        let at = self.resolve_revision(revision, self.revision)?;
        let mut hash = FnvHasher::default();
        for kv in self.versions.index.versions().filter(|kv| kv.mod_revision <= at) {
            hash.write_field(kv.key.as_bytes());
            kv.value.feed(&mut |bytes| hash.write_field(bytes));
            for number in [kv.create_revision, kv.mod_revision, kv.version, kv.lease] {
                hash.write_field(&number.to_le_bytes());
            }
        }
        Ok(HashKvResponse {
            header: ResponseHeader::at(self.revision),
            hash: hash.fold_to_u32(),
            compact_revision: self.compacted(),
        })
    }

    /// The size of the database file in bytes.
    pub fn db_size(&self) -> u64 {
        self.space.file_size_bytes()
    }

    /// The bytes of the database file that are in use.
    pub fn db_size_in_use(&self) -> u64 {
        self.space.bytes_in_use()
    }

    /// Shrinks the database file to the size in use.
    pub fn defragment(&mut self) {
        self.space.defragment();
    }
}

/// A platform-independent FNV-1a hash. etcd uses a CRC over its pages, which are not modelled, so only
/// equality of hashes is meaningful.
struct FnvHasher(u64);

impl Default for FnvHasher {
    fn default() -> Self {
        FnvHasher(fnv::OFFSET_64)
    }
}

impl FnvHasher {
    /// Hashes `bytes` and a terminator, so that field boundaries affect the hash.
    fn write_field(&mut self, bytes: &[u8]) {
        self.0 = fnv::extend_64(fnv::extend_64(self.0, bytes), &[0xff]);
    }

    /// XORs the high and low halves.
    fn fold_to_u32(&self) -> u32 {
        let low = self.0 & u64::from(u32::MAX);
        u32::try_from(low ^ (self.0 >> 32)).expect("both halves fit in u32")
    }
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;

    use super::*;
    use crate::kernel::SimTime;
    use crate::store::StoreConfig;
    use crate::wire::etcd::{DeleteRangeRequest, KeyRange, Mutation, PutRequest};

    fn apply(store: &mut MvccStore, mutation: Mutation) -> EtcdResult {
        store.apply(&mutation, SimTime::ZERO).result()
    }

    fn put_mutation(key: &str, value: &str) -> Mutation {
        Mutation::Put(Arc::new(PutRequest::new(key, value)))
    }

    fn alarm_mutation(action: AlarmAction, alarm: AlarmType) -> Mutation {
        Mutation::Alarm(AlarmRequest { action, member_id: 1, alarm: Some(alarm) })
    }

    #[test]
    fn no_space_alarm_rejects_puts_until_space_is_freed() {
        let config = StoreConfig { quota_bytes: 2000, ..StoreConfig::default() };
        let mut store = MvccStore::new(config);
        let large = "x".repeat(1000);
        assert!(apply(&mut store, put_mutation("a", &large)).is_ok());
        assert!(!store.fits(&put_mutation("b", &large)));
        assert!(
            apply(&mut store, alarm_mutation(AlarmAction::Activate, AlarmType::NoSpace)).is_ok()
        );
        assert_eq!(apply(&mut store, put_mutation("b", "")), Err(EtcdError::NoSpace));
        let delete = Mutation::DeleteRange(Arc::new(DeleteRangeRequest::new(KeyRange::all())));
        assert!(apply(&mut store, delete).is_ok());
        let revision = store.revision();
        assert!(store.compact(revision).result.is_ok());
        assert!(!store.fits(&put_mutation("b", &large)), "the file is as large as ever");
        store.defragment();
        assert!(
            apply(&mut store, alarm_mutation(AlarmAction::Deactivate, AlarmType::NoSpace)).is_ok()
        );
        assert!(apply(&mut store, put_mutation("b", &large)).is_ok());
    }

    #[test]
    fn corrupt_alarm_rejects_all_writes() {
        let mut store = MvccStore::new(StoreConfig::default());
        assert!(
            apply(&mut store, alarm_mutation(AlarmAction::Activate, AlarmType::Corrupt)).is_ok()
        );
        assert_eq!(apply(&mut store, put_mutation("a", "")), Err(EtcdError::Corrupt));
        assert_eq!(apply(&mut store, Mutation::LeaseRevoke(1)), Err(EtcdError::Corrupt));
    }

    #[test]
    fn hash_kv_differs_for_different_values_with_the_same_concatenation() {
        let hash = |pairs: [(&str, &str); 2]| {
            let mut store = MvccStore::new(StoreConfig::default());
            for (key, value) in pairs {
                assert!(apply(&mut store, put_mutation(key, value)).is_ok());
            }
            store.hash_kv(0).map(|response| response.hash)
        };
        assert_ne!(hash([("a", "xy"), ("b", "")]), hash([("a", "x"), ("b", "y")]));
        assert_eq!(hash([("a", "x"), ("b", "y")]), hash([("a", "x"), ("b", "y")]));
    }

    #[test]
    fn put_with_a_new_lease_detaches_key_from_previous_lease() {
        let mut store = MvccStore::new(StoreConfig::default());
        for id in [1, 2] {
            assert!(apply(&mut store, Mutation::LeaseGrant { id, ttl: 10 }).is_ok());
        }
        for lease in [1, 1, 2] {
            let request = PutRequest { lease, ..PutRequest::new("a", "v") };
            assert!(apply(&mut store, Mutation::Put(Arc::new(request))).is_ok());
        }
        assert!(apply(&mut store, Mutation::LeaseRevoke(1)).is_ok());
        assert!(store.get("a").is_some());
        assert!(apply(&mut store, Mutation::LeaseRevoke(2)).is_ok());
        assert!(store.get("a").is_none());
    }
}
