//! A hash map that is cheap to clone and does not support iteration.
//!
//! Entries are hashed into shards behind `Arc`s. A clone copies one pointer per shard, and the next write
//! copies only the affected shard. As with [`FixedMap`](super::FixedMap), the hasher is fixed and the bucket
//! order is not observable.

use std::hash::{BuildHasher, Hash};

use hashbrown::{Equivalent, HashTable};
use rustc_hash::FxBuildHasher;
use triomphe::Arc;

/// The average entries per shard above which the shard count doubles. Larger shards make clones cheaper but
/// the first write after a clone slower.
const MAX_SHARD_LOAD: usize = 64;

/// A hash map whose clones share unmodified shards.
#[derive(Clone, Debug)]
pub struct SharedMap<K, V> {
    /// The shards of the map. The number of shards is always a power of two.
    shards: Vec<Shard<K, V>>,
    len: usize,
}

/// Entries store their hash, so that growing the table avoids cache misses on the keys.
type Shard<K, V> = Arc<HashTable<(u64, K, V)>>;

impl<K, V> Default for SharedMap<K, V> {
    fn default() -> Self {
        SharedMap { shards: vec![Arc::default()], len: 0 }
    }
}

impl<K: Eq + Hash + Clone, V: Clone> SharedMap<K, V> {
    /// Returns the value for `key`.
    #[inline]
    pub fn get<Q: Equivalent<K> + Hash + ?Sized>(&self, key: &Q) -> Option<&V> {
        let hash = hash_key(key);
        let shard = &self.shards[self.shard_index(hash)];
        shard.find(hash, |entry| entry_matches(entry, hash, key)).map(|(_, _, value)| value)
    }

    /// Returns a mutable reference to the value for `key`.
    #[inline]
    pub fn get_mut<Q: Equivalent<K> + Hash + ?Sized>(&mut self, key: &Q) -> Option<&mut V> {
        let hash = hash_key(key);
        let index = self.shard_index(hash);
        let shard = Arc::make_mut(&mut self.shards[index]);
        shard.find_mut(hash, |entry| entry_matches(entry, hash, key)).map(|(_, _, value)| value)
    }

    /// Inserts `value` and returns the previous value.
    pub fn insert(&mut self, key: K, value: V) -> Option<V> {
        let hash = hash_key(&key);
        let index = self.shard_index(hash);
        let shard = Arc::make_mut(&mut self.shards[index]);
        if let Some((_, _, old)) = shard.find_mut(hash, |entry| entry_matches(entry, hash, &key)) {
            return Some(std::mem::replace(old, value));
        }
        shard.insert_unique(hash, (hash, key, value), |entry| entry.0);
        self.len += 1;
        if self.len > self.shards.len() * MAX_SHARD_LOAD {
            self.double_shards();
        }
        None
    }

    /// Returns the value for `key`, inserting the default if it is absent.
    pub fn get_or_default(&mut self, key: &K) -> &mut V
    where
        V: Default,
    {
        if self.len >= self.shards.len() * MAX_SHARD_LOAD {
            self.double_shards();
        }
        let hash = hash_key(key);
        let index = self.shard_index(hash);
        let shard = Arc::make_mut(&mut self.shards[index]);
        let entry = shard.entry(hash, |entry| entry_matches(entry, hash, key), |entry| entry.0);
        let entry = entry.or_insert_with(|| {
            self.len += 1;
            (hash, key.clone(), V::default())
        });
        &mut entry.into_mut().2
    }

    /// Removes and returns the value for `key`.
    pub fn remove<Q: Equivalent<K> + Hash + ?Sized>(&mut self, key: &Q) -> Option<V> {
        let hash = hash_key(key);
        let index = self.shard_index(hash);
        let matches = |entry: &(u64, K, V)| entry_matches(entry, hash, key);
        self.shards[index].find(hash, matches)?;
        let shard = Arc::make_mut(&mut self.shards[index]);
        let ((_, _, value), _) = shard.find_entry(hash, matches).ok()?.remove();
        self.len -= 1;
        Some(value)
    }

    /// The number of entries.
    pub fn len(&self) -> usize {
        self.len
    }

    /// Whether the map is empty.
    pub fn is_empty(&self) -> bool {
        self.len == 0
    }

    /// Removes all entries.
    pub fn clear(&mut self) {
        *self = SharedMap::default();
    }

    #[inline]
    fn shard_index(&self, hash: u64) -> usize {
        shard_index(hash, self.shards.len())
    }

    fn double_shards(&mut self) {
        let count = self.shards.len() * 2;
        let old = std::mem::take(&mut self.shards);
        let mut new = vec![HashTable::with_capacity(MAX_SHARD_LOAD * 7 / 8); count];
        for shard in old {
            for entry in Arc::unwrap_or_clone(shard) {
                new[shard_index(entry.0, count)].insert_unique(entry.0, entry, |entry| entry.0);
            }
        }
        self.shards = new.into_iter().map(Arc::new).collect();
    }
}

#[inline]
fn entry_matches<K, V, Q: Equivalent<K> + ?Sized>(entry: &(u64, K, V), hash: u64, key: &Q) -> bool {
    entry.0 == hash && key.equivalent(&entry.1)
}

/// The low bits of the hash select the bucket, so higher bits select the shard.
#[inline]
fn shard_index(hash: u64, shards: usize) -> usize {
    usize::try_from(hash >> 9).unwrap_or(0) & (shards - 1)
}

#[inline]
fn hash_key<Q: Hash + ?Sized>(key: &Q) -> u64 {
    FxBuildHasher.hash_one(key)
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeMap;

    use proptest::prelude::*;

    use super::*;

    proptest! {
        #[test]
        fn shared_map_behaves_like_btree_map(
            steps in prop::collection::vec((0u8..6, 0u16..700), 0..3000),
        ) {
            let mut map = SharedMap::default();
            let mut model = BTreeMap::new();
            let (mut snapshot, mut expected) = (map.clone(), model.clone());
            for (step, (op, key)) in steps.into_iter().enumerate() {
                match op {
                    0..=1 => prop_assert_eq!(map.insert(key, step), model.insert(key, step)),
                    2 => prop_assert_eq!(map.get_or_default(&key), model.entry(key).or_default()),
                    3 => prop_assert_eq!(map.remove(&key), model.remove(&key)),
                    4 => prop_assert_eq!(map.get_mut(&key), model.get_mut(&key)),
                    _ => prop_assert_eq!(map.get(&key), model.get(&key)),
                }
                prop_assert_eq!(map.len(), model.len());
                if step == 1000 {
                    (snapshot, expected) = (map.clone(), model.clone());
                }
            }
            for key in 0..700 {
                prop_assert_eq!(map.get(&key), model.get(&key));
                prop_assert_eq!(snapshot.get(&key), expected.get(&key), "a clone stays as it was");
            }
        }
    }
}
