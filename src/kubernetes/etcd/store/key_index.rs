//! The key index: every key with its uncompacted versions.
//!
//! A hash table serves point lookups and a sorted map serves ranges; both point into one slab of entries.
//! Keys are updated far more often than added or removed, so the sorted map rarely changes. Large data is
//! stored in shared blocks to make clones cheap.

use std::hash::{Hash, Hasher};
use std::sync::Arc;

use rustc_hash::FxHasher;

use crate::kernel::{FixedMap, Shared, SharedList, SortedMap};
use crate::wire::etcd::{Key, KeyRange, KeyValue, RangeEnd, Revision};

/// The number of entries per block.
const BLOCK_SIZE: usize = 64;

/// An index into the entry slab.
type EntryId = u32;

/// The versions of one key. The newest is stored separately, because most reads need it.
#[derive(Debug, Clone)]
struct KeyEntry {
    /// A copy of the key, so that lookups do not have to dereference a version.
    key: Key,
    /// The newest version of the key. If the key was deleted, this is a tombstone.
    latest: Arc<KeyValue>,
    /// Uncompacted earlier versions, including tombstones, oldest first.
    older: SharedList<Arc<KeyValue>>,
    /// The next entry with the same hash.
    next: Option<EntryId>,
}

impl KeyEntry {
    /// The version that was visible at `revision`.
    fn version_at(&self, revision: Revision) -> Option<&Arc<KeyValue>> {
        let found = if self.latest.mod_revision <= revision {
            &self.latest
        } else {
            let newer = self.older.partition_point(|kv| kv.mod_revision <= revision);
            self.older.get(newer.checked_sub(1)?)?
        };
        (!found.is_tombstone()).then_some(found)
    }

    /// The number of older versions that compaction can remove: all up to `compact_revision` except the last,
    /// which is removed only if it is a tombstone.
    fn compactable_version_count(&self, compact_revision: Revision) -> usize {
        if self.latest.mod_revision <= compact_revision {
            return self.older.len();
        }
        let below = self.older.partition_point(|kv| kv.mod_revision <= compact_revision);
        let Some(last) = below.checked_sub(1) else { return 0 };
        if self.older[last].is_tombstone() { below } else { last }
    }
}

/// All keys, including deleted ones that are not yet compacted.
#[derive(Debug, Clone, Default)]
pub(super) struct KeyIndex {
    entries: EntrySlab,
    /// The head of the collision chain for each hash.
    by_hash: FixedMap<u64, EntryId>,
    order: SortedMap<Key, EntryId>,
}

impl KeyIndex {
    /// The key's latest version, unless it is deleted.
    pub(super) fn get_live(&self, key: &str) -> Option<&Arc<KeyValue>> {
        let latest = &self.entries.get(self.find(key)?).latest;
        (!latest.is_tombstone()).then_some(latest)
    }

    /// The key's version at `revision`.
    pub(super) fn get_at(&self, key: &str, revision: Revision) -> Option<&Arc<KeyValue>> {
        self.entries.get(self.find(key)?).version_at(revision)
    }

    /// The key-value pairs in `range` at `revision`, in key order.
    pub(super) fn range<'a>(
        &'a self,
        range: &'a KeyRange,
        revision: Revision,
    ) -> impl Iterator<Item = &'a Arc<KeyValue>> {
        let single = if range.is_single() { self.find(&range.key) } else { None };
        let many = (!range.is_single()).then(|| self.order.from(&range.key));
        let in_range = move |key: &str| match &range.end {
            RangeEnd::Single | RangeEnd::FromKey => true,
            RangeEnd::Until(end) => *key < **end,
            RangeEnd::Prefix => key.starts_with(&*range.key),
        };
        let many = many.into_iter().flatten().take_while(move |(key, _)| in_range(key));
        let ids = single.into_iter().chain(many.map(|(_, id)| *id));
        ids.filter_map(move |id| self.entries.get(id).version_at(revision))
    }

    /// Writes a new version of `key`. `build` receives the shared key string and the latest version, which
    /// may be a tombstone. Returns the new and the previous version.
    pub(super) fn write(
        &mut self,
        key: &Key,
        build: impl FnOnce(Key, Option<&KeyValue>) -> KeyValue,
    ) -> (Arc<KeyValue>, Option<Arc<KeyValue>>) {
        let Some(id) = self.find(key) else {
            let kv = Arc::new(build(key.clone(), None));
            self.insert(kv.clone());
            return (kv, None);
        };
        let entry = self.entries.get_mut(id);
        let kv = Arc::new(build(entry.key.clone(), Some(&entry.latest)));
        assert!(entry.latest.mod_revision <= kv.mod_revision, "revisions only grow");
        let before = std::mem::replace(&mut entry.latest, kv.clone());
        entry.older.push(before.clone());
        (kv, Some(before))
    }

    /// Adds a version from a snapshot. A key's versions must arrive oldest first.
    pub(super) fn restore_version(&mut self, kv: Arc<KeyValue>) {
        let Some(id) = self.find(&kv.key) else { return self.insert(kv) };
        let entry = self.entries.get_mut(id);
        let before = std::mem::replace(&mut entry.latest, kv);
        entry.older.push(before);
    }

    /// Removes the versions not visible at `compact_revision` or later, calling `on_removed` for each.
    pub(super) fn compact(
        &mut self,
        compact_revision: Revision,
        mut on_removed: impl FnMut(&KeyValue),
    ) {
        for id in 0..self.entries.id_limit() {
            let Some(entry) = self.entries.try_get(id) else { continue };
            let obsolete = entry.compactable_version_count(compact_revision);
            let dead = entry.latest.mod_revision <= compact_revision && entry.latest.is_tombstone();
            if obsolete > 0 {
                let entry = self.entries.get_mut(id);
                entry.older.drain(..obsolete).for_each(|kv| on_removed(&kv));
                if entry.older.is_empty() {
                    entry.older = SharedList::default();
                }
            }
            if dead {
                on_removed(&self.entries.get(id).latest);
                self.remove(id);
            }
        }
    }

    /// Every known version of every key, in key order, oldest first.
    pub(super) fn versions(&self) -> impl Iterator<Item = &Arc<KeyValue>> {
        self.order.iter().flat_map(|(_, id)| {
            let entry = self.entries.get(*id);
            entry.older.iter().chain(std::iter::once(&entry.latest))
        })
    }

    /// The number of keys, including deleted ones that are not yet compacted.
    pub(super) fn len(&self) -> usize {
        self.order.len()
    }

    fn find(&self, key: &str) -> Option<EntryId> {
        let mut id = self.by_hash.get(&hash(key)).copied();
        while let Some(current) = id {
            let entry = self.entries.get(current);
            // Compare the pointers first, because both strings usually share the same allocation.
            if std::ptr::eq(entry.key.as_str(), key) || *entry.key == *key {
                break;
            }
            id = entry.next;
        }
        id
    }

    fn insert(&mut self, kv: Arc<KeyValue>) {
        let key = kv.key.clone();
        let entry =
            KeyEntry { key: key.clone(), latest: kv, older: SharedList::default(), next: None };
        let id = self.entries.add(entry);
        let same_hash = self.by_hash.insert(hash(&key), id);
        self.entries.get_mut(id).next = same_hash;
        self.order.add(key, id);
    }

    fn remove(&mut self, id: EntryId) {
        let entry = self.entries.take(id);
        let key = &entry.key;
        self.order.remove(key);
        let first = self.by_hash.get(&hash(key)).copied();
        let mut before = first.filter(|first| *first != id);
        match (before, entry.next) {
            (None, None) => {
                self.by_hash.remove(&hash(key));
            }
            (None, Some(next)) => {
                self.by_hash.insert(hash(key), next);
            }
            (Some(_), _) => {
                while let Some(current) = before {
                    let other = self.entries.get_mut(current);
                    before = other.next.filter(|next| *next != id);
                    if before.is_none() {
                        other.next = entry.next;
                    }
                }
            }
        }
    }
}

/// Hashes a key for lookups, never for ordering. Unit tests truncate the hash to force collisions.
fn hash(key: &str) -> u64 {
    let mut hasher = FxHasher::default();
    key.hash(&mut hasher);
    if cfg!(test) { hasher.finish() % 4096 } else { hasher.finish() }
}

/// The entries, stored in copy-on-write blocks.
#[derive(Debug, Clone, Default)]
struct EntrySlab {
    blocks: Vec<Shared<[Option<KeyEntry>; BLOCK_SIZE]>>,
    free: Vec<EntryId>,
    used: usize,
}

impl EntrySlab {
    /// One more than the highest entry ID.
    fn id_limit(&self) -> EntryId {
        EntryId::try_from(self.used).expect("fewer than 2^32 keys")
    }

    fn try_get(&self, id: EntryId) -> Option<&KeyEntry> {
        self.blocks[id as usize / BLOCK_SIZE][id as usize % BLOCK_SIZE].as_ref()
    }

    fn get(&self, id: EntryId) -> &KeyEntry {
        self.try_get(id).expect("an occupied slot has an entry")
    }

    fn slot_mut(&mut self, id: EntryId) -> &mut Option<KeyEntry> {
        &mut self.blocks[id as usize / BLOCK_SIZE][id as usize % BLOCK_SIZE]
    }

    fn get_mut(&mut self, id: EntryId) -> &mut KeyEntry {
        self.slot_mut(id).as_mut().expect("an occupied slot has an entry")
    }

    fn add(&mut self, entry: KeyEntry) -> EntryId {
        let id = self.free.pop().unwrap_or_else(|| {
            if self.used.is_multiple_of(BLOCK_SIZE) {
                self.blocks.push(Shared::new([const { None }; BLOCK_SIZE]));
            }
            self.used += 1;
            EntryId::try_from(self.used - 1).expect("fewer than 2^32 keys")
        });
        *self.slot_mut(id) = Some(entry);
        id
    }

    fn take(&mut self, id: EntryId) -> KeyEntry {
        self.free.push(id);
        self.slot_mut(id).take().expect("an occupied slot has an entry")
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const KEYS: Revision = 20_000;

    fn write(index: &mut KeyIndex, key: Revision, revision: Revision, version: i64) {
        index.write(&format!("{key}").as_str().into(), |key, _| KeyValue {
            version,
            ..KeyValue::tombstone(key, revision)
        });
    }

    #[test]
    fn hash_collisions_are_resolved_correctly() {
        let mut index = KeyIndex::default();
        (0..KEYS).for_each(|n| write(&mut index, n, n, 1));
        assert!(index.by_hash.len() < 4097 && index.len() == 20_000);
        let dead = |n: Revision| n % 3 == 0 || n % 7 == 0;
        (0..KEYS).filter(|n| dead(*n)).for_each(|n| write(&mut index, n, KEYS + n, 0));
        let mut removed = 0;
        index.compact(2 * KEYS, |_| removed += 1);
        let alive = (0..KEYS).filter(|n| !dead(*n)).count();
        assert_eq!((index.len(), removed), (alive, 2 * (20_000 - alive)));
        for n in 0..KEYS {
            let found = index.get_live(&format!("{n}")).map(|kv| kv.mod_revision);
            assert_eq!(found, (!dead(n)).then_some(n));
        }
        (0..KEYS).for_each(|n| write(&mut index, n, 3 * KEYS, 2));
        assert_eq!(index.versions().count(), 20_000 + alive);
    }
}
