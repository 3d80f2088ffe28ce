//! A hash table without iteration that is cheap to clone.
//!
//! Entries are spread over shards behind `Arc`s by their hash: a clone copies one pointer per
//! shard, and whoever writes next copies the one shard it touches. As with
//! [`FixedMap`](super::FixedMap), the hasher is fixed, and nothing can depend on the order of the
//! buckets.

use std::hash::{BuildHasher, Hash};

use hashbrown::{Equivalent, HashTable};
use rustc_hash::FxBuildHasher;
use triomphe::Arc;

/// Entries per shard, on average, beyond which there are twice as many shards. Larger shards make
/// clones cheaper and first writes after a clone dearer. Unit: entries.
const SHARD: usize = 64;

/// A look-up table whose clones share what neither of them changes.
#[derive(Clone, Debug)]
pub struct SharedMap<K, V> {
    /// A power of two of them.
    shards: Vec<Shard<K, V>>,
    len: usize,
}

/// Each entry has its hash with it: a table that grows need not read keys that lie all over the memory.
type Shard<K, V> = Arc<HashTable<(u64, K, V)>>;

impl<K, V> Default for SharedMap<K, V> {
    fn default() -> Self {
        SharedMap { shards: vec![Arc::default()], len: 0 }
    }
}

impl<K: Eq + Hash + Clone, V: Clone> SharedMap<K, V> {
    /// The value under `key`.
    #[inline]
    pub fn get<Q: Equivalent<K> + Hash + ?Sized>(&self, key: &Q) -> Option<&V> {
        let hash = hash_of(key);
        let shard = &self.shards[self.shard_of(hash)];
        shard.find(hash, |entry| is_of(entry, hash, key)).map(|(_, _, value)| value)
    }

    /// The value under `key`, to change in place.
    #[inline]
    pub fn get_mut<Q: Equivalent<K> + Hash + ?Sized>(&mut self, key: &Q) -> Option<&mut V> {
        let hash = hash_of(key);
        let number = self.shard_of(hash);
        let shard = Arc::make_mut(&mut self.shards[number]);
        shard.find_mut(hash, |entry| is_of(entry, hash, key)).map(|(_, _, value)| value)
    }

    /// Stores `value`; returns what stood there.
    pub fn insert(&mut self, key: K, value: V) -> Option<V> {
        let hash = hash_of(&key);
        let number = self.shard_of(hash);
        let shard = Arc::make_mut(&mut self.shards[number]);
        if let Some((_, _, old)) = shard.find_mut(hash, |entry| is_of(entry, hash, &key)) {
            return Some(std::mem::replace(old, value));
        }
        shard.insert_unique(hash, (hash, key, value), |entry| entry.0);
        self.len += 1;
        if self.len > self.shards.len() * SHARD {
            self.spread();
        }
        None
    }

    /// The value under `key`, which gets the type's own if it has none.
    pub fn get_or_default(&mut self, key: &K) -> &mut V
    where
        V: Default,
    {
        if self.len >= self.shards.len() * SHARD {
            self.spread();
        }
        let hash = hash_of(key);
        let number = self.shard_of(hash);
        let shard = Arc::make_mut(&mut self.shards[number]);
        let entry = shard.entry(hash, |entry| is_of(entry, hash, key), |entry| entry.0);
        let entry = entry.or_insert_with(|| {
            self.len += 1;
            (hash, key.clone(), V::default())
        });
        &mut entry.into_mut().2
    }

    /// Takes the value out.
    pub fn remove<Q: Equivalent<K> + Hash + ?Sized>(&mut self, key: &Q) -> Option<V> {
        let hash = hash_of(key);
        let number = self.shard_of(hash);
        let same = |entry: &(u64, K, V)| is_of(entry, hash, key);
        self.shards[number].find(hash, same)?;
        let shard = Arc::make_mut(&mut self.shards[number]);
        let ((_, _, value), _) = shard.find_entry(hash, same).ok()?.remove();
        self.len -= 1;
        Some(value)
    }

    /// How many entries there are.
    #[must_use]
    pub fn len(&self) -> usize {
        self.len
    }

    /// Whether there is no entry.
    #[must_use]
    pub fn is_empty(&self) -> bool {
        self.len == 0
    }

    /// Forgets everything.
    pub fn clear(&mut self) {
        *self = SharedMap::default();
    }

    #[inline]
    fn shard_of(&self, hash: u64) -> usize {
        shard_of(hash, self.shards.len())
    }

    /// Doubles the number of shards.
    fn spread(&mut self) {
        let wanted = self.shards.len() * 2;
        let before = std::mem::take(&mut self.shards);
        let mut after = vec![HashTable::with_capacity(SHARD * 7 / 8); wanted];
        for shard in before {
            for entry in Arc::unwrap_or_clone(shard) {
                after[shard_of(entry.0, wanted)].insert_unique(entry.0, entry, |entry| entry.0);
            }
        }
        self.shards = after.into_iter().map(Arc::new).collect();
    }
}

#[inline]
fn is_of<K, V, Q: Equivalent<K> + ?Sized>(entry: &(u64, K, V), hash: u64, key: &Q) -> bool {
    entry.0 == hash && key.equivalent(&entry.1)
}

/// A table finds its buckets by the lowest bits of the hash; those above choose the shard.
#[inline]
fn shard_of(hash: u64, shards: usize) -> usize {
    usize::try_from(hash >> 9).unwrap_or(0) & (shards - 1)
}

#[inline]
fn hash_of<Q: Hash + ?Sized>(key: &Q) -> u64 {
    FxBuildHasher.hash_one(key)
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeMap;

    use proptest::prelude::*;

    use super::*;

    proptest! {
        #[test]
        fn it_is_a_map(
            steps in prop::collection::vec((0u8..6, 0u16..700), 0..3000),
        ) {
            let mut map = SharedMap::default();
            let mut model = BTreeMap::new();
            let (mut old, mut then) = (map.clone(), model.clone());
            for (step, (what, key)) in steps.into_iter().enumerate() {
                match what {
                    0..=1 => prop_assert_eq!(map.insert(key, step), model.insert(key, step)),
                    2 => prop_assert_eq!(map.get_or_default(&key), model.entry(key).or_default()),
                    3 => prop_assert_eq!(map.remove(&key), model.remove(&key)),
                    4 => prop_assert_eq!(map.get_mut(&key), model.get_mut(&key)),
                    _ => prop_assert_eq!(map.get(&key), model.get(&key)),
                }
                prop_assert_eq!(map.len(), model.len());
                if step == 1000 {
                    (old, then) = (map.clone(), model.clone());
                }
            }
            for key in 0..700 {
                prop_assert_eq!(map.get(&key), model.get(&key));
                prop_assert_eq!(old.get(&key), then.get(&key), "a clone stays as it was");
            }
        }
    }
}
