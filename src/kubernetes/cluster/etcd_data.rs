//! External access to etcd's data: disk contents, encryption, snapshots, and restore from a
//! snapshot.
//!
//! Lost changes are found by comparing the two states: newer objects disappear, deleted ones return and
//! updates are reverted. Kubelets and controllers notice only when they relist.

use std::sync::Arc;

use crate::apiserver::EncryptionConfiguration;
use crate::etcd::Member;
use crate::etcd::store::MvccStore;
use crate::kernel::{OrderedMap, OrderedSet, SimTime, Slot};
use crate::wire::etcd::{Key, KeyRange, KeyValue, Revision, StoreImage, Value};
use crate::wire::etcd_restore_losses::{EtcdRestoreReport, RevertedChanges, RevertedObject};

use super::{ActorRole, Cluster};

/// A snapshot file written by `etcdctl snapshot save`.
#[derive(Clone, Debug)]
pub struct Backup {
    /// When the snapshot was taken.
    pub at: SimTime,
    image: Arc<StoreImage>,
}

impl Cluster {
    /// Runs `etcdctl snapshot save` on the member with this zero-based index, or returns `None` if there is
    /// no such member. The caller must check that it is running.
    pub fn save_snapshot(&mut self, member: u32, at: SimTime) -> Option<Backup> {
        let image = self.etcd.snapshot(usize::try_from(member).ok()?)?;
        Some(Backup { at, image: Arc::new(image) })
    }

    /// Runs `etcdutl snapshot restore` on every member under a new cluster name, replacing their data. All
    /// members must be down. Returns the restored contents and the lost changes.
    pub fn restore_snapshot(&mut self, backup: &Backup, bump: Revision) -> EtcdRestoreReport {
        let all_keys = KeyRange::from_key("\0");
        let before: Vec<_> = self.etcd.newest().newest(&all_keys).cloned().collect();
        let image = MvccStore::for_new_cluster(&backup.image, bump);
        self.etcd.begin_anew(&image);
        let pairs: Vec<_> = self.etcd.newest().newest(&all_keys).cloned().collect();
        let forgotten = lost_changes(&before, &pairs);
        EtcdRestoreReport { saved: backup.at, revision: image.revision, pairs, forgotten }
    }

    /// Returns the encryption providers that a snapshot uses but that are not configured on the current API
    /// servers.
    pub fn lacks_keys_of(&self, backup: &Backup) -> OrderedSet<Key> {
        // The restored store contains only the latest version of each key.
        let newest = MvccStore::for_new_cluster(&backup.image, 1).versions;
        let server = self.api_servers.first();
        server.map(|server| missing_providers(&newest, server.encryption())).unwrap_or_default()
    }

    /// Returns the key-value pairs on disk that have this key prefix, in key order. Empty if all members have
    /// lost their disks.
    pub fn stored_pairs(&self, prefix: &str) -> Vec<Arc<KeyValue>> {
        if self.etcd.iter().all(|member| member.disk().is_lost()) {
            return Vec::new();
        }
        let range = KeyRange::prefix(Key::from(prefix));
        self.etcd.newest().newest(&range).cloned().collect()
    }

    /// What the `etcdctl` steps have printed.
    pub fn etcdctl_log(&self) -> &crate::user_commands::EtcdctlLog {
        self.kubectl.etcdctl_log()
    }

    /// The highest revision across all members.
    pub fn etcd_revision(&self) -> Revision {
        self.etcd.iter().map(|member| member.store().revision()).max().unwrap_or(0)
    }

    /// Sets the `EncryptionConfiguration` that each API server loads at its next start.
    ///
    /// Errors: the configuration lacks providers that are needed to decrypt the stored data. The error lists
    /// them, and nothing is changed.
    pub fn set_encryption(
        &mut self,
        encryption: &EncryptionConfiguration,
    ) -> Result<(), OrderedSet<Key>> {
        let missing = missing_providers(&self.stored_pairs("/registry/"), encryption);
        if !missing.is_empty() {
            return Err(missing);
        }
        for server in &mut self.api_servers {
            server.set_encryption(encryption.clone());
        }
        Ok(())
    }

    /// Saves a copy of the data directory of the member with this zero-based index.
    pub fn copy_etcd_disk(&mut self, member: usize) {
        self.etcd.copy_disk(member);
    }

    /// Whether the actor at `slot` is an etcd member that has lost its data directory.
    pub fn has_lost_its_disk(&self, slot: Slot) -> bool {
        self.member_at(slot).is_some_and(|(_, member)| member.disk().is_lost())
    }

    /// Whether the actor at `slot` is an etcd member that cannot start because it lost its data directory or
    /// was removed from the cluster.
    pub fn is_shut_out(&self, slot: Slot) -> bool {
        self.member_at(slot).is_some_and(|(index, member)| {
            member.disk().is_lost() || member.is_removed() || self.etcd.is_replaced(index)
        })
    }

    /// Gives a member an empty data directory if it has been re-added to the cluster. Its process must be
    /// down.
    pub fn join_etcd(&mut self, slot: Slot) -> bool {
        let index = self.member_at(slot).map(|(index, _)| index);
        let Some(index) = index.filter(|_| self.is_awaited(slot)) else { return false };
        self.etcd.join(index);
        true
    }

    /// Whether the etcd member at `slot` has been added to the cluster but has never started.
    pub fn is_awaited(&self, slot: Slot) -> bool {
        self.member_at(slot).is_some_and(|(index, _)| self.etcd.await_member(index))
    }

    fn member_at(&self, slot: Slot) -> Option<(usize, &Member)> {
        let Some(ActorRole::Etcd(number)) = self.directory.role(slot) else { return None };
        let index = usize::try_from(number).ok()?;
        Some((index, self.etcd_member(index)?))
    }
}

/// Returns the encryption providers that are needed to decrypt `pairs` but are missing from the
/// configuration.
fn missing_providers(
    pairs: &[Arc<KeyValue>],
    encryption: &EncryptionConfiguration,
) -> OrderedSet<Key> {
    let missing = pairs.iter().filter_map(|pair| {
        let (kind, seal) = (pair.value.as_object()?.kind(), pair.value.seal());
        (!encryption.opens(kind, seal)).then(|| seal.cloned().unwrap_or_default())
    });
    missing.collect()
}

/// The creations, deletions and updates that a restore undid.
fn lost_changes(before: &[Arc<KeyValue>], after: &[Arc<KeyValue>]) -> RevertedChanges {
    let object = |pair: &KeyValue| pair.value.as_object().and_then(RevertedObject::of);
    let by_key = |pairs: &[Arc<KeyValue>]| -> OrderedMap<Key, Value> {
        pairs.iter().map(|pair| (pair.key.clone(), pair.value.clone())).collect()
    };
    let (old, new) = (by_key(before), by_key(after));
    let created = before.iter().filter(|pair| !new.contains_key(&pair.key));
    let deleted = after.iter().filter(|pair| !old.contains_key(&pair.key));
    let differs =
        |pair: &&Arc<KeyValue>| old.get(&pair.key).is_some_and(|value| *value != pair.value);
    let changed = after.iter().filter(differs);
    RevertedChanges {
        made: created.filter_map(|pair| object(pair)).collect(),
        deleted: deleted.filter_map(|pair| object(pair)).collect(),
        changed: changed.filter_map(|pair| object(pair)).collect(),
    }
}
