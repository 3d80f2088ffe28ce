//! A least-recently-used (LRU) cache.

use crate::kernel::FixedMap;

/// The null index in the linked list.
const NONE: u32 = u32::MAX;

/// A bounded map that evicts the least recently used entry.
#[derive(Clone, Debug)]
pub(super) struct Lru<V> {
    max: usize,
    indexes: FixedMap<u64, u32>,
    entries: Vec<LruEntry<V>>,
    newest: u32,
    oldest: u32,
}

#[derive(Clone, Debug)]
struct LruEntry<V> {
    key: u64,
    value: V,
    newer: u32,
    older: u32,
}

impl<V: Default> Lru<V> {
    /// Creates a cache with a capacity of `max` entries (at least one).
    pub(super) fn new(max: usize) -> Self {
        let max = max.max(1);
        Lru { max, indexes: FixedMap::default(), entries: Vec::new(), newest: NONE, oldest: NONE }
    }

    /// Returns the value for `key`, inserting a default if needed, and marks it most recently used.
    pub(super) fn get_or_insert_default(&mut self, key: u64) -> &mut V {
        let index = match self.indexes.get(&key).copied() {
            Some(index) => {
                self.unlink(index);
                index
            }
            None => self.allocate_entry(key),
        };
        self.link_as_newest(index);
        &mut self.entries[index as usize].value
    }

    #[cfg(test)]
    fn len(&self) -> usize {
        self.entries.len()
    }

    pub(super) fn clear(&mut self) {
        *self = Lru::new(self.max);
    }

    /// Stores a new, unlinked entry, evicting the oldest if the cache is full.
    fn allocate_entry(&mut self, key: u64) -> u32 {
        let entry = LruEntry { key, value: V::default(), newer: NONE, older: NONE };
        let index = if self.entries.len() < self.max {
            self.entries.push(entry);
            u32::try_from(self.entries.len() - 1).expect("a cache has fewer than 2^32 entries")
        } else {
            let index = self.oldest;
            self.unlink(index);
            let old = std::mem::replace(&mut self.entries[index as usize], entry);
            self.indexes.remove(&old.key);
            index
        };
        self.indexes.insert(key, index);
        index
    }

    fn unlink(&mut self, index: u32) {
        let LruEntry { newer, older, .. } = self.entries[index as usize];
        match self.entries.get_mut(newer as usize) {
            Some(entry) => entry.older = older,
            None => self.newest = older,
        }
        match self.entries.get_mut(older as usize) {
            Some(entry) => entry.newer = newer,
            None => self.oldest = newer,
        }
    }

    fn link_as_newest(&mut self, index: u32) {
        let older = self.newest;
        let entry = &mut self.entries[index as usize];
        (entry.newer, entry.older) = (NONE, older);
        match self.entries.get_mut(older as usize) {
            Some(entry) => entry.newer = index,
            None => self.oldest = index,
        }
        self.newest = index;
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn least_recently_used_entry_is_evicted() {
        let mut lru: Lru<u32> = Lru::new(3);
        for key in [1, 2, 3] {
            *lru.get_or_insert_default(key) = 10 + u32::try_from(key).unwrap();
        }
        assert_eq!(*lru.get_or_insert_default(1), 11);
        *lru.get_or_insert_default(4) = 14;
        assert_eq!(*lru.get_or_insert_default(1), 11);
        assert_eq!(*lru.get_or_insert_default(3), 13);
        assert_eq!(*lru.get_or_insert_default(2), 0, "2 was evicted and is recreated");
        assert_eq!(*lru.get_or_insert_default(4), 0, "2 pushed 4 out");
        assert_eq!(lru.len(), 3);
    }

    #[test]
    fn size_never_exceeds_the_capacity() {
        let mut lru: Lru<u64> = Lru::new(16);
        for key in 0..10_000u64 {
            *lru.get_or_insert_default(key * key % 97) += 1;
            assert!(lru.len() <= 16);
        }
    }
}
