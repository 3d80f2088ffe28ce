//! A snapshot of the whole store, for a member that has fallen behind the log.
//!
//! Source: etcd-io/etcd:server/etcdserver/snapshot_merge.go (there, a copy of the database file).

use std::sync::Arc;

use super::space_quota::SpaceUsage;
use super::{KeyVersions, MvccStore, StoreConfig};
use crate::kernel::{Shared, SimTime};
use crate::lease::Lessor;
use crate::wire::etcd::{Key, KeyValue, Mutation, PutRequest, Revision, StoreImage, Value};

impl KeyVersions {
    /// Builds a private copy of the key versions from a snapshot.
    pub(crate) fn from_image(image: &StoreImage) -> Self {
        let mut versions = KeyVersions::default();
        image.versions.iter().for_each(|kv| versions.index.restore_version(Arc::clone(kv)));
        image.history.iter().for_each(|kv| versions.history.push(Arc::clone(kv)));
        image.versions.iter().for_each(|kv| versions.attach_to_lease(kv.lease, &kv.key));
        versions.compact_revision = Some(image.compacted);
        versions
    }
}

impl MvccStore {
    /// A snapshot of a store that contains `pairs` and has applied no log entries.
    pub fn beginning(pairs: impl IntoIterator<Item = (Key, Value)>) -> StoreImage {
        let mut store = MvccStore::new(StoreConfig::default());
        for (key, value) in pairs {
            let put = Arc::new(PutRequest::new(key, value));
            store.apply(&Mutation::Put(put), SimTime::ZERO);
        }
        StoreImage { applied: 0, ..store.image() }
    }

    /// Converts a snapshot for use in a new cluster. A nonzero `bump` advances the revision and marks all
    /// earlier ones as compacted, which forces watchers of the old cluster to relist.
    ///
    /// Source: etcd-io/etcd:etcdutl/snapshot/v3_snapshot.go (`modifyLatestRevision`), for the
    /// flags `--bump-revision` and `--mark-compacted`, which go together.
    pub fn for_new_cluster(image: &StoreImage, bump: Revision) -> StoreImage {
        let image = StoreImage { applied: 0, members: Vec::new(), ..image.clone() };
        if bump == 0 {
            return image;
        }
        let revision = image.revision.saturating_add(bump);
        let successors = image.versions.iter().skip(1).map(Some).chain([None]);
        let last = |next: Option<&Arc<KeyValue>>, kv: &KeyValue| {
            !kv.is_tombstone() && next.is_none_or(|next| next.key != kv.key)
        };
        let pairs = image.versions.iter().zip(successors);
        let versions = pairs.filter(|(kv, next)| last(*next, kv)).map(|(kv, _)| Arc::clone(kv));
        StoreImage {
            versions: versions.collect(),
            history: Vec::new(),
            compacted: revision,
            revision,
            ..image
        }
    }

    /// Takes a snapshot that shares all versions with the store.
    pub fn image(&self) -> StoreImage {
        let is_visible = |kv: &&Arc<KeyValue>| kv.mod_revision <= self.revision;
        StoreImage {
            applied: self.applied,
            revision: self.revision,
            compacted: self.compacted(),
            versions: self.versions.index.versions().filter(is_visible).cloned().collect(),
            history: self
                .versions
                .history
                .changes_since(self.compacted)
                .filter(is_visible)
                .cloned()
                .collect(),
            leases: self.lessor.granted_ttls().collect(),
            alarms: self.alarms.iter().copied().collect(),
            members: self.members().copied().collect(),
            file_bytes: self.space.file_size_bytes(),
        }
    }

    /// Creates a store from a snapshot. Its leases do not expire until the member becomes leader.
    pub fn from_image(config: StoreConfig, image: &StoreImage) -> Self {
        let mut store = MvccStore::new(config);
        store.restore(image);
        store
    }

    /// Replaces the store's contents with a snapshot. The shared key versions are reused if they already
    /// include the snapshot's data.
    pub fn restore(&mut self, image: &StoreImage) {
        if !self.versions.covers_applied_count(image.applied) {
            self.versions = Shared::new(KeyVersions::from_image(image));
        }
        (self.applied, self.revision) = (image.applied, image.revision);
        self.compacted = image.compacted;
        self.alarms = image.alarms.iter().copied().collect();
        if !image.members.is_empty() {
            self.know_members(image.members.iter().copied());
        }
        self.lessor = Lessor::new(self.config.min_lease_ttl);
        for (id, ttl) in &image.leases {
            self.lessor.restore(*id, *ttl);
        }
        self.space = SpaceUsage::default();
        for kv in &image.versions {
            self.space.add(kv);
        }
        self.space.grow_to(image.file_bytes);
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::wire::etcd::{
        AlarmAction, AlarmRequest, AlarmType, CompactRequest, DeleteRangeRequest, KeyRange,
        LeaseTimeToLiveRequest,
    };

    fn apply(store: &mut MvccStore, mutation: &Mutation) {
        let applied = store.apply(mutation, SimTime::ZERO);
        assert!(applied.result().is_ok(), "{mutation:?}");
    }

    fn put(key: &str, value: &str, lease: i64) -> Mutation {
        Mutation::Put(Arc::new(PutRequest { lease, ..PutRequest::new(key, value) }))
    }

    #[test]
    fn revision_bump_advances_the_revision_and_drops_history() {
        let mut store = MvccStore::new(StoreConfig::default());
        for (key, value) in [("a", "1"), ("a", "2"), ("b", "1")] {
            apply(&mut store, &put(key, value, 0));
        }
        let delete = DeleteRangeRequest::new(KeyRange::single("b"));
        apply(&mut store, &Mutation::DeleteRange(Arc::new(delete)));
        let image = store.image();
        let same = MvccStore::for_new_cluster(&image, 0);
        assert_eq!(same, StoreImage { applied: 0, ..image.clone() });
        let bumped = MvccStore::for_new_cluster(&image, 1_000);
        let mut copy = MvccStore::from_image(StoreConfig::default(), &bumped);
        assert_eq!((copy.revision(), copy.compacted()), (1_005, 1_005));
        assert_eq!(
            copy.get("a").map(|kv| (kv.value.clone(), kv.mod_revision)),
            Some(("2".into(), 3))
        );
        assert!(copy.get("b").is_none());
        apply(&mut copy, &put("a", "3", 0));
        assert_eq!(copy.revision(), 1_006);
    }

    #[test]
    fn store_round_trips_through_a_snapshot() {
        let mut store = MvccStore::new(StoreConfig::default());
        apply(&mut store, &Mutation::LeaseGrant { id: 7, ttl: 60 });
        for round in 0..3 {
            for key in ["b", "a", "c"] {
                apply(&mut store, &put(key, &format!("{round}"), if key == "a" { 7 } else { 0 }));
            }
        }
        let delete = DeleteRangeRequest::new(KeyRange::single("b"));
        apply(&mut store, &Mutation::DeleteRange(Arc::new(delete)));
        apply(&mut store, &Mutation::Compact(CompactRequest { revision: 5, physical: false }));
        let alarm = AlarmRequest {
            action: AlarmAction::Activate,
            member_id: 3,
            alarm: Some(AlarmType::NoSpace),
        };
        apply(&mut store, &Mutation::Alarm(alarm));

        let copy = MvccStore::from_image(StoreConfig::default(), &store.image());
        assert_eq!(copy.image(), store.image());
        assert_eq!(copy.hash_kv(0), store.hash_kv(0));
        let all = KeyRange::from_key("\0");
        let events = |store: &MvccStore| store.events_since(6, &all).collect::<Vec<_>>();
        assert_eq!(events(&copy), events(&store));
        let request = LeaseTimeToLiveRequest { id: 7, keys: true };
        let lease = copy.lease_time_to_live(request, SimTime::ZERO);
        assert_eq!((lease.granted_ttl, lease.keys.len()), (60, 1));
        assert!(copy.has_alarm(AlarmType::NoSpace));
    }
}
