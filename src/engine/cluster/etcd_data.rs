//! External access to etcd's data: disk contents, encryption, snapshots, and restore from a
//! snapshot.
//!
//! What the restored world does not know is told by comparing the two: objects that were made since
//! are gone, deleted ones are back, changed ones are as they were. The machines know nothing of it:
//! kubelets and controllers find out when they list anew.

use std::sync::Arc;

use crate::apiserver::Encryption;
use crate::etcd::Member;
use crate::etcd::store::Store;
use crate::kernel::{OrderedMap, OrderedSet, SimTime, Slot};
use crate::wire::etcd::{Key, KeyRange, KeyValue, Revision, StoreImage, Value};
use crate::wire::etcd_restore_losses::{Forgotten, Lost, Restored};

use super::{Cluster, Role};

/// A file that `etcdctl snapshot save` has written.
#[derive(Clone, Debug)]
pub struct Backup {
    /// When.
    pub at: SimTime,
    image: Arc<StoreImage>,
}

impl Cluster {
    /// `etcdctl snapshot save` at the member with this number, from 0; none when there is no such
    /// member. Whether it lives, the caller knows.
    pub fn save_snapshot(&mut self, member: u32, at: SimTime) -> Option<Backup> {
        let image = self.etcd.snapshot(usize::try_from(member).ok()?)?;
        Some(Backup { at, image: Arc::new(image) })
    }

    /// `etcdutl snapshot restore` for every member, with another cluster's name: what they had is
    /// gone. All of them must be down. Gives what stands in etcd now, and what it does not know.
    pub fn restore_snapshot(&mut self, backup: &Backup, bump: Revision) -> Restored {
        let all = KeyRange::from_key("\0");
        let before: Vec<_> = self.etcd.newest().newest(&all).cloned().collect();
        let image = Store::for_new_cluster(&backup.image, bump);
        self.etcd.begin_anew(&image);
        let pairs: Vec<_> = self.etcd.newest().newest(&all).cloned().collect();
        let forgotten = between(&before, &pairs);
        Restored { saved: backup.at, revision: image.revision, pairs, forgotten }
    }

    /// With what is encrypted in a snapshot that the API servers of today could not read; nothing when
    /// they can read it all.
    #[must_use]
    pub fn lacks_keys_of(&self, backup: &Backup) -> OrderedSet<Key> {
        // Such an image holds the newest pairs alone.
        let newest = Store::for_new_cluster(&backup.image, 1).versions;
        let server = self.api_servers.first();
        server.map(|own| unreadable(&newest, own.encryption())).unwrap_or_default()
    }

    /// Every pair whose key begins so, in key order, as it lies on the disks; nothing when no member
    /// has its disk.
    #[must_use]
    pub fn stored_pairs(&self, prefix: &str) -> Vec<Arc<KeyValue>> {
        if self.etcd.iter().all(|member| member.disk().is_lost()) {
            return Vec::new();
        }
        let range = KeyRange::prefix(Key::from(prefix));
        self.etcd.newest().newest(&range).cloned().collect()
    }

    /// The newest revision that any member knows.
    #[must_use]
    pub fn etcd_revision(&self) -> Revision {
        self.etcd.iter().map(|member| member.store().revision()).max().unwrap_or(0)
    }

    /// Gives every API server another `EncryptionConfiguration`, to be read when it next starts.
    ///
    /// # Errors
    /// Something is stored that a server with it could not read: the names of the providers that it
    /// lacks. Nothing has changed then.
    pub fn set_encryption(&mut self, encryption: &Encryption) -> Result<(), OrderedSet<Key>> {
        let lacks = unreadable(&self.stored_pairs("/registry/"), encryption);
        if !lacks.is_empty() {
            return Err(lacks);
        }
        for server in &mut self.api_servers {
            server.set_encryption(encryption.clone());
        }
        Ok(())
    }

    /// Keeps a copy of the data directory of the member with this number, from 0.
    #[doc(hidden)]
    pub fn copy_etcd_disk(&mut self, member: usize) {
        self.etcd.copy_disk(member);
    }

    /// Whether a slot is that of an etcd member without a data directory.
    #[must_use]
    pub fn has_lost_its_disk(&self, slot: Slot) -> bool {
        self.member_at(slot).is_some_and(|(_, member)| member.disk().is_lost())
    }

    /// Whether a slot is that of a member that cannot start: its data directory is gone, or its
    /// cluster has removed it.
    #[must_use]
    pub fn is_shut_out(&self, slot: Slot) -> bool {
        self.member_at(slot).is_some_and(|(place, it)| {
            it.disk().is_lost() || it.is_removed() || self.etcd.is_replaced(place)
        })
    }

    /// Gives such a member an empty data directory, if its cluster has added it again and waits for
    /// it. Its process must be down.
    pub fn join_etcd(&mut self, slot: Slot) -> bool {
        let place = self.member_at(slot).map(|(place, _)| place);
        let Some(place) = place.filter(|_| self.is_awaited(slot)) else { return false };
        self.etcd.join(place);
        true
    }

    /// Whether the other members know of a new one in this slot that has never started.
    #[must_use]
    pub fn is_awaited(&self, slot: Slot) -> bool {
        self.member_at(slot).is_some_and(|(place, _)| self.etcd.await_member(place))
    }

    fn member_at(&self, slot: Slot) -> Option<(usize, &Member)> {
        let Some(Role::Etcd(number)) = self.directory.role(slot) else { return None };
        let place = usize::try_from(number).ok()?;
        Some((place, self.etcd_member(place)?))
    }
}

/// The providers that a server with this configuration lacks to read everything.
fn unreadable(pairs: &[Arc<KeyValue>], encryption: &Encryption) -> OrderedSet<Key> {
    let lacks = pairs.iter().filter_map(|pair| {
        let (kind, seal) = (pair.value.as_object()?.kind(), pair.value.seal());
        (!encryption.opens(kind, seal)).then(|| seal.cloned().unwrap_or_default())
    });
    lacks.collect()
}

/// What stands in one state of the store and not, or otherwise, in the other.
fn between(before: &[Arc<KeyValue>], now: &[Arc<KeyValue>]) -> Forgotten {
    let object = |pair: &KeyValue| pair.value.as_object().and_then(Lost::of);
    let by_key = |pairs: &[Arc<KeyValue>]| -> OrderedMap<Key, Value> {
        pairs.iter().map(|pair| (pair.key.clone(), pair.value.clone())).collect()
    };
    let (was, is) = (by_key(before), by_key(now));
    let made = before.iter().filter(|pair| !is.contains_key(&pair.key));
    let deleted = now.iter().filter(|pair| !was.contains_key(&pair.key));
    let differs = |pair: &&Arc<KeyValue>| was.get(&pair.key).is_some_and(|it| *it != pair.value);
    let changed = now.iter().filter(differs);
    Forgotten {
        made: made.filter_map(|pair| object(pair)).collect(),
        deleted: deleted.filter_map(|pair| object(pair)).collect(),
        changed: changed.filter_map(|pair| object(pair)).collect(),
    }
}
