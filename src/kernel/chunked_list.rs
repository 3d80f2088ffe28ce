//! A chunked list that grows at the back, may shrink at the front, and is cheap to clone.
//!
//! Entries are stored in chunks behind `Arc`s. A clone copies one pointer per full chunk, and modifying an
//! entry copies only its chunk. Histories use this type because every checkpoint clones them.

use std::collections::VecDeque;
use std::sync::Arc;

/// A list in chunks of `N` entries.
#[derive(Clone, Debug)]
pub struct ChunkedList<T, const N: usize = 128> {
    full: VecDeque<Arc<[T]>>,
    /// The entries after the last full chunk; at most `N`.
    tail: Vec<T>,
    /// The number of entries dropped from the first chunk.
    dropped: usize,
}

impl<T, const N: usize> Default for ChunkedList<T, N> {
    fn default() -> Self {
        ChunkedList { full: VecDeque::new(), tail: Vec::new(), dropped: 0 }
    }
}

impl<T: Clone, const N: usize> ChunkedList<T, N> {
    /// The number of entries.
    pub fn len(&self) -> usize {
        self.full.len() * N + self.tail.len() - self.dropped
    }

    /// Whether the list is empty.
    pub fn is_empty(&self) -> bool {
        self.len() == 0
    }

    /// Adds an entry at the end.
    #[inline]
    pub fn push(&mut self, entry: T) {
        if self.tail.len() == N {
            self.share_tail();
        }
        self.tail.push(entry);
    }

    #[cold]
    fn share_tail(&mut self) {
        self.full.push_back(std::mem::replace(&mut self.tail, Vec::with_capacity(N)).into());
    }

    /// Returns the entry at `index`.
    #[inline]
    pub fn get(&self, index: usize) -> Option<&T> {
        let pos = index + self.dropped;
        match pos.checked_sub(self.full.len() * N) {
            Some(offset) => self.tail.get(offset),
            None => self.full[pos / N].get(pos % N),
        }
    }

    /// Returns a mutable reference to the entry at `index`.
    #[inline]
    pub fn get_mut(&mut self, index: usize) -> Option<&mut T> {
        let pos = index + self.dropped;
        match pos.checked_sub(self.full.len() * N) {
            Some(offset) => self.tail.get_mut(offset),
            None => Arc::make_mut(&mut self.full[pos / N]).get_mut(pos % N),
        }
    }

    /// The first entry.
    pub fn first(&self) -> Option<&T> {
        self.get(0)
    }

    /// Drops the first entry, if any. Its memory is freed when the whole chunk is dropped.
    pub fn drop_first(&mut self) {
        if self.is_empty() {
            return;
        }
        self.dropped += 1;
        if self.full.is_empty() {
            if self.dropped == self.tail.len() {
                self.tail.clear();
                self.dropped = 0;
            }
        } else if self.dropped == N {
            self.full.pop_front();
            self.dropped = 0;
        }
    }

    /// Iterates from front to back.
    pub fn iter(&self) -> impl DoubleEndedIterator<Item = &T> {
        self.from(0)
    }

    /// Iterates starting at `index`.
    pub fn from(&self, index: usize) -> impl DoubleEndedIterator<Item = &T> {
        let pos = index.min(self.len()) + self.dropped;
        let chunk = pos / N;
        let (head, rest) = if chunk < self.full.len() {
            (&self.full[chunk][pos % N..], chunk + 1)
        } else {
            (&[][..], self.full.len())
        };
        let tail = &self.tail[pos.saturating_sub(self.full.len() * N)..];
        let middle = self.full.range(rest..).flat_map(|chunk| chunk.iter());
        head.iter().chain(middle).chain(tail)
    }

    /// The index of the first entry for which `before` is false. The list must be partitioned by `before`.
    pub fn partition_point(&self, before: impl Fn(&T) -> bool) -> usize {
        let (mut low, mut high) = (0, self.len());
        while low < high {
            let middle = low + (high - low) / 2;
            if self.get(middle).is_some_and(&before) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        low
    }

    /// Stores `entry` at `index`, padding the list with `filler` if needed.
    pub fn set(&mut self, index: usize, entry: T, filler: &T) {
        match self.get_mut(index) {
            Some(slot) => *slot = entry,
            None => {
                (self.len()..index).for_each(|_| self.push(filler.clone()));
                self.push(entry);
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    proptest! {
        #[test]
        fn chunked_list_behaves_like_vec_deque(steps in prop::collection::vec((0u8..8, 0usize..60), 0..400)) {
            let mut chunks: ChunkedList<usize, 4> = ChunkedList::default();
            let mut model = VecDeque::new();
            let (mut snapshot, mut expected) = (chunks.clone(), Vec::new());
            for (step, (op, index)) in steps.into_iter().enumerate() {
                match op {
                    0..=3 => {
                        chunks.push(step);
                        model.push_back(step);
                    }
                    4 => {
                        chunks.drop_first();
                        model.pop_front();
                    }
                    5 => {
                        if let Some(entry) = chunks.get_mut(index) {
                            *entry = step;
                        }
                        if let Some(entry) = model.get_mut(index) {
                            *entry = step;
                        }
                    }
                    6 => {
                        chunks.set(index, step, &0);
                        model.resize(model.len().max(index + 1), 0);
                        model[index] = step;
                    }
                    _ => {
                        prop_assert_eq!(snapshot.iter().copied().collect::<Vec<_>>(), expected.clone());
                        (snapshot, expected) = (chunks.clone(), model.iter().copied().collect());
                    }
                }
                prop_assert_eq!(chunks.len(), model.len());
                prop_assert_eq!(chunks.first(), model.front());
                prop_assert_eq!(chunks.get(index), model.get(index));
                prop_assert!(chunks.iter().eq(&model));
                prop_assert!(chunks.from(index).eq(model.iter().skip(index)));
                prop_assert!(chunks.iter().rev().eq(model.iter().rev()));
            }
        }

        #[test]
        fn partition_point_matches_a_linear_search(count in 0usize..40, dropped in 0usize..40, below in 0usize..50) {
            let mut chunks: ChunkedList<usize, 4> = ChunkedList::default();
            (0..count).for_each(|n| chunks.push(n));
            (0..dropped).for_each(|_| chunks.drop_first());
            let expected = chunks.iter().filter(|n| **n < below).count();
            prop_assert_eq!(chunks.partition_point(|n| *n < below), expected);
        }
    }
}
