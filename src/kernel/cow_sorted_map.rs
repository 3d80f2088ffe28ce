//! A sorted map that is cheap to clone, stored in chunks behind `Arc`s.
//!
//! A clone copies one pointer per chunk, and the next write copies only the affected chunk. A checkpoint
//! clones every store, so this determines its cost. Range scans read contiguous memory.
//!
//! Sorted insertion causes cache misses, and most maps are never read in order. So [added](SortedMap::add)
//! entries stay unsorted until the first read, after which new keys are inserted eagerly for a while. Reads
//! cannot modify the map, so they sort a copy and cache it until the next change.

use std::borrow::Borrow;
use std::iter::Peekable;
use std::sync::OnceLock;
use std::sync::atomic::{AtomicU32, Ordering};

use triomphe::Arc;

use super::chunked_list::ChunkedList;

/// Larger chunks make clones cheaper but the first write after a clone slower.
const MAX_CHUNK_LEN: usize = 128;

/// The number of new keys that are inserted eagerly after a read.
const EAGER_INSERTS: u32 = 1024;

/// A sorted map from `K` to `V`.
#[derive(Debug, Clone)]
pub struct SortedMap<K, V> {
    /// The chunks in key order. No chunk is empty.
    chunks: Vec<SortedChunk<K, V>>,
    /// Added entries that are not in the chunks yet.
    pending: ChunkedList<(K, V)>,
    /// A sorted copy of `pending`, cached by the first read after a change.
    sorted_pending: OnceLock<Arc<Vec<(K, V)>>>,
    eager: EagerInsertBudget,
    len: usize,
}

/// The remaining number of eager inserts. Affects only performance.
#[derive(Debug, Default)]
struct EagerInsertBudget(AtomicU32);

impl Clone for EagerInsertBudget {
    fn clone(&self) -> Self {
        EagerInsertBudget(AtomicU32::new(self.0.load(Ordering::Relaxed)))
    }
}

impl EagerInsertBudget {
    fn refill(&self) {
        self.0.store(EAGER_INSERTS, Ordering::Relaxed);
    }

    fn try_consume(&mut self) -> bool {
        let remaining = self.0.get_mut();
        let is_eager = *remaining > 0;
        *remaining = remaining.saturating_sub(1);
        is_eager
    }
}

#[derive(Debug, Clone, PartialEq, Eq)]
struct SortedChunk<K, V> {
    /// A copy of the first key, so that a search touches only one chunk.
    first: K,
    items: Arc<Vec<(K, V)>>,
}

impl<K, V> Default for SortedMap<K, V> {
    fn default() -> Self {
        SortedMap {
            chunks: Vec::new(),
            pending: ChunkedList::default(),
            sorted_pending: OnceLock::new(),
            eager: EagerInsertBudget::default(),
            len: 0,
        }
    }
}

impl<K: Ord + Clone, V: Clone + PartialEq> PartialEq for SortedMap<K, V> {
    fn eq(&self, other: &Self) -> bool {
        self.len == other.len && self.iter().eq(other.iter())
    }
}

impl<K: Ord + Clone, V: Clone + Eq> Eq for SortedMap<K, V> {}

impl<K: Ord + Clone, V: Clone> SortedMap<K, V> {
    /// The number of entries.
    pub fn len(&self) -> usize {
        self.len
    }

    /// Whether the map is empty.
    pub fn is_empty(&self) -> bool {
        self.len == 0
    }

    /// Returns the value for `key`.
    pub fn get<Q>(&self, key: &Q) -> Option<&V>
    where
        K: Borrow<Q>,
        Q: Ord + ?Sized,
    {
        let items = self.chunks.get(self.chunk_index(key)).map(|chunk| &chunk.items);
        let found = items.and_then(|items| Some(&items[search(items, key).ok()?].1));
        if found.is_some() || self.pending.is_empty() {
            return found;
        }
        let pending = self.pending_entries();
        search(pending, key).ok().map(|pos| &pending[pos].1)
    }

    /// The pending entries, sorted by key.
    fn pending_entries(&self) -> &[(K, V)] {
        if self.pending.is_empty() {
            return &[];
        }
        self.eager.refill();
        self.sorted_pending.get_or_init(|| Arc::new(to_sorted_vec(&self.pending)))
    }

    /// Inserts a new key, possibly deferring the sort. The key must not be present.
    pub fn add(&mut self, key: K, value: V) {
        if self.eager.try_consume() {
            self.insert(key, value);
        } else {
            self.pending.push((key, value));
            self.sorted_pending.take();
            self.len += 1;
        }
    }

    fn flush_pending(&mut self) {
        if self.pending.is_empty() {
            return;
        }
        let pending = std::mem::take(&mut self.pending);
        let pending = self
            .sorted_pending
            .take()
            .map_or_else(|| to_sorted_vec(&pending), Arc::unwrap_or_clone);
        self.len -= pending.len();
        for (key, value) in pending {
            let previous = self.insert_sorted(key, value);
            assert!(previous.is_none(), "only new keys are added");
        }
    }

    /// Returns a mutable reference to the value for `key`.
    pub fn get_mut<Q>(&mut self, key: &Q) -> Option<&mut V>
    where
        K: Borrow<Q>,
        Q: Ord + ?Sized,
    {
        self.flush_pending();
        let index = self.chunk_index(key);
        let items = &mut self.chunks.get_mut(index)?.items;
        let pos = search(items, key).ok()?;
        Arc::make_mut(items).get_mut(pos).map(|(_, value)| value)
    }

    /// Removes and returns the entry with the smallest key.
    pub fn pop_first(&mut self) -> Option<(K, V)> {
        self.flush_pending();
        let key = self.chunks.first()?.first.clone();
        let value = self.remove(&key)?;
        Some((key, value))
    }

    /// Inserts a value and returns the previous one.
    pub fn insert(&mut self, key: K, value: V) -> Option<V> {
        self.flush_pending();
        self.insert_sorted(key, value)
    }

    fn insert_sorted(&mut self, key: K, value: V) -> Option<V> {
        if self.chunks.is_empty() {
            self.chunks
                .push(SortedChunk { first: key.clone(), items: Arc::new(vec![(key, value)]) });
            self.len += 1;
            return None;
        }
        let index = self.chunk_index::<K>(&key);
        let chunk = &mut self.chunks[index];
        match search::<K, V, K>(&chunk.items, &key) {
            Ok(pos) => {
                let items = Arc::make_mut(&mut chunk.items);
                Some(std::mem::replace(&mut items[pos].1, value))
            }
            Err(pos) => {
                if pos == 0 {
                    chunk.first = key.clone();
                }
                Arc::make_mut(&mut chunk.items).insert(pos, (key, value));
                self.len += 1;
                if self.chunks[index].items.len() > MAX_CHUNK_LEN {
                    self.split_chunk(index, pos);
                }
                None
            }
        }
    }

    /// Removes a key and returns its value.
    pub fn remove<Q>(&mut self, key: &Q) -> Option<V>
    where
        K: Borrow<Q>,
        Q: Ord + ?Sized,
    {
        self.flush_pending();
        if self.chunks.is_empty() {
            return None;
        }
        let index = self.chunk_index(key);
        let chunk = &mut self.chunks[index];
        let pos = search(&chunk.items, key).ok()?;
        let items = Arc::make_mut(&mut chunk.items);
        let (_, value) = items.remove(pos);
        self.len -= 1;
        match items.first() {
            Some((first, _)) if pos == 0 => chunk.first = first.clone(),
            Some(_) => {}
            None => {
                self.chunks.remove(index);
                return Some(value);
            }
        }
        self.merge_small_chunks(index);
        Some(value)
    }

    /// Iterates over the entries in key order.
    pub fn iter(&self) -> impl Iterator<Item = (&K, &V)> {
        let stored = self.chunks.iter().flat_map(|chunk| chunk.items.iter());
        MergeIter { stored: stored.peekable(), pending: self.pending_entries().iter().peekable() }
    }

    /// The keys, in order.
    pub fn keys(&self) -> impl Iterator<Item = &K> {
        self.iter().map(|(key, _)| key)
    }

    /// Consumes the map and returns its keys in order.
    pub fn into_keys(mut self) -> impl Iterator<Item = K> {
        self.flush_pending();
        self.chunks
            .into_iter()
            .flat_map(|chunk| Arc::unwrap_or_clone(chunk.items))
            .map(|(key, _)| key)
    }

    /// Iterates in key order, starting at `key`.
    pub fn from<Q>(&self, key: &Q) -> impl Iterator<Item = (&K, &V)> + use<'_, K, V, Q>
    where
        K: Borrow<Q>,
        Q: Ord + ?Sized,
    {
        let index = if self.chunks.is_empty() { 0 } else { self.chunk_index(key) };
        let skip = self
            .chunks
            .get(index)
            .map_or(0, |chunk| search(&chunk.items, key).unwrap_or_else(|pos| pos));
        let first = self.chunks.get(index).map_or(&[][..], |chunk| &chunk.items[skip..]);
        let rest = self.chunks.get(index + 1..).unwrap_or(&[]);
        let stored = first.iter().chain(rest.iter().flat_map(|chunk| chunk.items.iter()));
        let pending = self.pending_entries();
        let skip = search(pending, key).unwrap_or_else(|pos| pos);
        MergeIter { stored: stored.peekable(), pending: pending[skip..].iter().peekable() }
    }

    /// The index of the chunk that does or would contain `key`. Requires at least one chunk.
    fn chunk_index<Q>(&self, key: &Q) -> usize
    where
        K: Borrow<Q>,
        Q: Ord + ?Sized,
    {
        self.chunks.partition_point(|chunk| chunk.first.borrow() <= key).saturating_sub(1)
    }

    /// Splits a chunk that has grown too large. If keys are inserted in ascending order, the split leaves the
    /// earlier chunk full.
    fn split_chunk(&mut self, index: usize, inserted: usize) {
        let items = Arc::make_mut(&mut self.chunks[index].items);
        let at = if inserted + 1 == items.len() { inserted } else { items.len() / 2 };
        let upper = items.split_off(at);
        let chunk = SortedChunk { first: upper[0].0.clone(), items: Arc::new(upper) };
        self.chunks.insert(index + 1, chunk);
    }

    /// Merges a chunk with the next one if both are small.
    fn merge_small_chunks(&mut self, index: usize) {
        let Some(next) = self.chunks.get(index + 1) else { return };
        if self.chunks[index].items.len() + next.items.len() > MAX_CHUNK_LEN / 4 {
            return;
        }
        let next = self.chunks.remove(index + 1);
        let items = Arc::make_mut(&mut self.chunks[index].items);
        items.extend(next.items.iter().cloned());
    }
}

/// Merges the stored and pending entries in key order.
struct MergeIter<'a, K, V, I: Iterator<Item = &'a (K, V)>> {
    stored: Peekable<I>,
    pending: Peekable<std::slice::Iter<'a, (K, V)>>,
}

impl<'a, K: Ord, V, I: Iterator<Item = &'a (K, V)>> Iterator for MergeIter<'a, K, V, I> {
    type Item = (&'a K, &'a V);

    #[inline]
    fn next(&mut self) -> Option<Self::Item> {
        let pending_first = match (self.pending.peek(), self.stored.peek()) {
            (None, _) => false,
            (Some(_), None) => true,
            (Some((a, _)), Some((b, _))) => a < b,
        };
        let next = if pending_first { self.pending.next() } else { self.stored.next() };
        next.map(|(key, value)| (key, value))
    }
}

fn to_sorted_vec<K: Ord + Clone, V: Clone>(pending: &ChunkedList<(K, V)>) -> Vec<(K, V)> {
    let mut pending: Vec<(K, V)> = pending.iter().cloned().collect();
    pending.sort_unstable_by(|(a, _), (b, _)| a.cmp(b));
    pending
}

/// Binary-searches a chunk for `key`.
fn search<K, V, Q>(items: &[(K, V)], key: &Q) -> Result<usize, usize>
where
    K: Borrow<Q>,
    Q: Ord + ?Sized,
{
    items.binary_search_by(|(other, _)| other.borrow().cmp(key))
}

#[cfg(test)]
mod tests;
