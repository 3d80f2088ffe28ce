//! Tracks object versions from the watch events of a kind that has no Rust type of its own.

use crate::api::{Object, ObjectKey, Unstructured};
use crate::client::InformerUpdate;
use crate::kernel::{OrderedSet, SortedMap};
use crate::wire::api::WatchChange;

/// An order-independent hash of a set of object versions.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(super) struct VersionFingerprint(pub(super) u64);

impl VersionFingerprint {
    /// Replaces an object's old version with its new one in the hash. Version 0 means that the object does
    /// not exist.
    pub(super) fn replace_version(&mut self, old: u64, new: u64) {
        self.0 = self.0.wrapping_sub(hash_version(old)).wrapping_add(hash_version(new));
    }
}

fn hash_version(version: u64) -> u64 {
    // The multiplier is odd, so no bits are lost; see `kernel::Digest`.
    (version ^ version >> 7).wrapping_mul(0x9e37_79b9_7f4a_7c15)
}

/// The version of each object of one kind, or `None` before the first list.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(super) struct VersionTracker(Option<SortedMap<ObjectKey, u64>>);

impl VersionTracker {
    pub(super) fn has_synced(&self) -> bool {
        self.0.is_some()
    }

    /// Applies watch events and calls `on_change` for each changed object, with `None` if it was deleted.
    pub(super) fn apply(
        &mut self,
        feed: InformerUpdate,
        fingerprint: &mut VersionFingerprint,
        on_change: &mut dyn FnMut(&ObjectKey, Option<&Unstructured>),
    ) {
        match feed {
            InformerUpdate::Replace { items, .. } => {
                let keys: OrderedSet<ObjectKey> = items.iter().map(Object::key).collect();
                let before = self.0.replace(SortedMap::default()).unwrap_or_default();
                for (key, version) in before.iter() {
                    fingerprint.replace_version(*version, 0);
                    if !keys.contains(key) {
                        on_change(key, None);
                    }
                }
                items.iter().for_each(|object| self.set(object, true, fingerprint, on_change));
            }
            InformerUpdate::Change(WatchChange::Several(changes)) => {
                let single = changes.iter().cloned().map(InformerUpdate::Change);
                single.for_each(|feed| self.apply(feed, fingerprint, on_change));
            }
            InformerUpdate::Change(WatchChange::Added(object) | WatchChange::Modified(object)) => {
                self.set(&object, true, fingerprint, on_change);
            }
            InformerUpdate::Change(WatchChange::Deleted(object)) => {
                self.set(&object, false, fingerprint, on_change)
            }
            InformerUpdate::Change(
                WatchChange::Bookmark(_) | WatchChange::Expired | WatchChange::Closed,
            )
            | InformerUpdate::Resync => {}
        }
    }

    fn set(
        &mut self,
        object: &Object,
        exists: bool,
        fingerprint: &mut VersionFingerprint,
        on_change: &mut dyn FnMut(&ObjectKey, Option<&Unstructured>),
    ) {
        let Object::Stored(stored) = object else { return };
        let (key, versions) = (object.key(), self.0.get_or_insert_default());
        let version = if exists { stored.metadata.resource_version } else { 0 };
        let before =
            if exists { versions.insert(key.clone(), version) } else { versions.remove(&key) };
        fingerprint.replace_version(before.unwrap_or_default(), version);
        on_change(&key, exists.then_some(stored));
    }
}
