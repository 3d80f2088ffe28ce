//! The pending events: a stable monotone priority queue.
//!
//! The clock never goes back, so nothing is ever pushed before the last popped instant. A radix heap exploits
//! this: an entry is stored in the bucket of the highest hex digit in which its time differs from the last
//! popped time. When the near buckets are empty, the lowest non-empty one is redistributed. An entry moves at
//! most 16 times and usually once or twice, whereas a binary heap sifts through its whole depth on every pop.
//!
//! Invariant: entries with the same time pop in FIFO order. They always share a bucket, and redistribution
//! preserves their order.
//!
//! Invariant: a cancelled entry can stay in its bucket until that is redistributed, but is never its earliest.

use super::time::SimTime;

/// One bucket per value of each of a time's 16 hex digits. A later time's first differing digit is never 0,
/// so bucket 0 holds the current instant.
const BUCKETS: usize = 16 * 16;

/// A due time and an index into `items`.
#[derive(Clone, Copy, Debug)]
struct BucketEntry {
    at: u64,
    index: u32,
}

/// A monotone priority queue, FIFO within an instant.
#[derive(Clone, Debug)]
pub struct Queue<T> {
    /// The instant that was popped last; nothing may be pushed before it.
    last: u64,
    buckets: Vec<Vec<BucketEntry>>,
    /// The cached earliest time of each non-empty bucket.
    earliest: Vec<u64>,
    /// The read position in bucket 0.
    front: usize,
    /// A bitmap of the non-empty buckets, excluding bucket 0.
    filled: [u64; BUCKETS / 64],
    /// Whether each bucket has cancelled entries.
    has_cancelled: [bool; BUCKETS],
    /// Items are stored separately, so that only the small entries move between buckets. A cancelled entry has
    /// no item.
    items: Vec<Option<T>>,
    /// Free indices in `items`.
    free: Vec<u32>,
    len: usize,
}

impl<T> Default for Queue<T> {
    fn default() -> Self {
        Queue {
            last: 0,
            buckets: (0..BUCKETS).map(|_| Vec::new()).collect(),
            earliest: vec![u64::MAX; BUCKETS],
            front: 0,
            filled: [0; BUCKETS / 64],
            has_cancelled: [false; BUCKETS],
            items: Vec::new(),
            free: Vec::new(),
            len: 0,
        }
    }
}

impl<T> Queue<T> {
    /// An empty queue at time zero.
    pub fn new() -> Self {
        Queue::default()
    }

    /// The number of entries.
    pub const fn len(&self) -> usize {
        self.len
    }

    /// Whether the queue is empty.
    pub const fn is_empty(&self) -> bool {
        self.len == 0
    }

    /// Adds `item` at `at`.
    ///
    /// Panics if `at` is before the last popped instant.
    #[inline]
    pub fn push(&mut self, at: SimTime, item: T) {
        self.push_indexed(at, item);
    }

    /// Like [`Self::push`], but returns the item's index. Another item can have that index once this one is gone.
    #[inline]
    pub(super) fn push_indexed(&mut self, at: SimTime, item: T) -> u32 {
        let at = at.as_nanos();
        assert!(at >= self.last, "an event may not be scheduled in the past");
        let index = self.store_item(item);
        self.insert_into_bucket(BucketEntry { at, index });
        self.len += 1;
        index
    }

    /// The pending item with this index.
    pub(super) fn get(&self, index: u32) -> Option<&T> {
        self.items.get(index as usize)?.as_ref()
    }

    /// Removes the pending item with this index, which is due at `at`.
    pub(super) fn cancel(&mut self, index: u32, at: SimTime) {
        self.items[index as usize].take().expect("only a pending item is cancelled");
        self.len -= 1;

        let bucket = self.bucket_of(at.as_nanos());
        self.has_cancelled[bucket] = true;
        if bucket == 0 {
            // The indexes of the popped entries are already free.
            self.buckets[0].drain(..std::mem::take(&mut self.front));
        }
        if bucket == 0 || self.earliest[bucket] == at.as_nanos() {
            self.drop_cancelled(bucket);
        }
    }

    /// Removes and returns the earliest entry.
    #[inline]
    pub fn pop(&mut self) -> Option<(SimTime, T)> {
        let entry = self.pop_entry()?;
        self.len -= 1;
        self.free.push(entry.index);
        let item = self.items[entry.index as usize].take();
        Some((SimTime::from_nanos(entry.at), item.expect("every entry has its item")))
    }

    /// When the earliest entry is due.
    #[inline]
    pub fn next_at(&self) -> Option<SimTime> {
        if self.front < self.buckets[0].len() {
            return Some(SimTime::from_nanos(self.last));
        }
        self.lowest_filled_bucket().map(|bucket| SimTime::from_nanos(self.earliest[bucket]))
    }

    /// Removes the items later than `after` that match `filter`, keeping FIFO order within an instant.
    pub(super) fn take_matching_after(
        &mut self,
        after: SimTime,
        filter: impl Fn(&T) -> bool,
    ) -> Vec<T> {
        let mut taken = Vec::new();
        for bucket in 1..BUCKETS {
            for entry in self.buckets[bucket].iter().filter(|entry| entry.at > after.as_nanos()) {
                taken.extend(self.items[entry.index as usize].take_if(|item| filter(item)));
            }
            self.drop_cancelled(bucket);
        }
        self.len -= taken.len();
        taken
    }

    /// Removes the entries without an item from a bucket.
    #[inline(never)]
    fn drop_cancelled(&mut self, bucket: usize) {
        let entries = &mut self.buckets[bucket];
        let cancelled = entries.extract_if(.., |entry| self.items[entry.index as usize].is_none());
        self.free.extend(cancelled.map(|entry| entry.index));
        self.has_cancelled[bucket] = false;

        self.earliest[bucket] = entries.iter().map(|entry| entry.at).min().unwrap_or(u64::MAX);
        if entries.is_empty() {
            self.filled[bucket / 64] &= !(1 << (bucket % 64));
        }
    }

    /// Stores the item in a free slot and returns its index.
    #[inline]
    fn store_item(&mut self, item: T) -> u32 {
        if let Some(index) = self.free.pop() {
            self.items[index as usize] = Some(item);
            return index;
        }
        let index = u32::try_from(self.items.len()).expect("fewer than 2^32 pending events");
        self.items.push(Some(item));
        index
    }

    /// The bucket for the highest digit in which a time differs from the last popped time.
    #[inline]
    fn bucket_of(&self, at: u64) -> usize {
        let Some(bit) = (at ^ self.last).checked_ilog2() else { return 0 };
        let digit = (at >> (bit / 4 * 4)).to_le_bytes()[0] % 16;
        bit as usize / 4 * 16 + usize::from(digit)
    }

    #[inline]
    fn insert_into_bucket(&mut self, entry: BucketEntry) {
        let bucket = self.bucket_of(entry.at);
        if bucket == 0 {
            return self.buckets[0].push(entry);
        }
        self.filled[bucket / 64] |= 1 << (bucket % 64);
        self.earliest[bucket] = self.earliest[bucket].min(entry.at);
        self.buckets[bucket].push(entry);
    }

    /// The lowest non-empty bucket, excluding bucket 0.
    #[inline]
    fn lowest_filled_bucket(&self) -> Option<usize> {
        let word = self.filled.iter().position(|word| *word != 0)?;
        Some(word * 64 + self.filled[word].trailing_zeros() as usize)
    }

    #[inline]
    fn pop_entry(&mut self) -> Option<BucketEntry> {
        if self.front == self.buckets[0].len() {
            self.buckets[0].clear();
            self.front = 0;
            let bucket = self.lowest_filled_bucket()?;
            if self.has_cancelled[bucket] {
                self.drop_cancelled(bucket);
            }
            self.filled[bucket / 64] &= !(1 << (bucket % 64));
            self.last = std::mem::replace(&mut self.earliest[bucket], u64::MAX);
            // Fast path: because of network jitter, most events have a unique time and are alone in their
            // bucket.
            if self.buckets[bucket].len() == 1 {
                return self.buckets[bucket].pop();
            }
            self.redistribute(bucket);
        }
        self.front += 1;
        Some(self.buckets[0][self.front - 1])
    }

    /// Redistributes the entries of `bucket` into lower buckets. The earliest entries go into bucket 0.
    #[inline(never)]
    fn redistribute(&mut self, bucket: usize) {
        let mut entries = std::mem::take(&mut self.buckets[bucket]);
        for entry in entries.drain(..) {
            self.insert_into_bucket(entry);
        }
        // Reuse the bucket's allocation, so that the steady state allocates nothing.
        self.buckets[bucket] = entries;
    }
}

#[cfg(test)]
mod tests {
    use std::cmp::Reverse;
    use std::collections::BinaryHeap;

    use proptest::prelude::*;

    use super::*;

    #[test]
    fn entries_at_the_same_instant_pop_in_fifo_order() {
        let mut queue = Queue::new();
        queue.push(SimTime::from_nanos(5), 'a');
        queue.push(SimTime::from_nanos(3), 'b');
        assert_eq!(queue.pop(), Some((SimTime::from_nanos(3), 'b')));
        queue.push(SimTime::from_nanos(5), 'c');
        queue.push(SimTime::from_nanos(3), 'd');
        let rest: Vec<char> = std::iter::from_fn(|| queue.pop().map(|(_, item)| item)).collect();
        assert_eq!(rest, ['d', 'a', 'c']);
    }

    proptest! {
        /// The reference model is a binary heap ordered by (time, insertion order).
        #[test]
        fn pop_order_matches_a_binary_heap(steps in prop::collection::vec((0u64..3, 0u32..64, any::<u64>()), 1..400)) {
            let mut queue = Queue::new();
            let mut model = BinaryHeap::new();
            let mut now = 0u64;
            for (order, (kind, shift, noise)) in steps.into_iter().enumerate() {
                if kind == 0 {
                    prop_assert_eq!(queue.next_at().map(SimTime::as_nanos), model.peek().map(|Reverse((at, _))| *at));
                    let expected = model.pop().map(|Reverse(entry)| entry);
                    prop_assert_eq!(queue.pop().map(|(at, item)| (at.as_nanos(), item)), expected);
                    now = expected.map_or(now, |(at, _)| at);
                } else {
                    let at = now.saturating_add(noise >> shift).min(SimTime::MAX.as_nanos());
                    queue.push(SimTime::from_nanos(at), order);
                    model.push(Reverse((at, order)));
                }
                prop_assert_eq!(queue.len(), model.len());
            }
            while let Some(Reverse((at, order))) = model.pop() {
                prop_assert_eq!(queue.pop(), Some((SimTime::from_nanos(at), order)));
            }
            prop_assert!(queue.is_empty());
        }

        /// The reference model is a sorted list. Small delays make many entries share an instant or a bucket.
        #[test]
        fn cancelled_entries_are_never_due_or_popped(steps in prop::collection::vec((0u8..9, 50u32..64, any::<u64>()), 1..400)) {
            let mut queue = Queue::new();
            let mut model: Vec<(SimTime, usize, u32)> = Vec::new();
            let mut now = SimTime::ZERO;
            for (order, (kind, shift, noise)) in steps.into_iter().enumerate() {
                if kind < 4 || model.is_empty() {
                    let at = SimTime::from_nanos(now.as_nanos() + (noise >> shift));
                    model.push((at, order, queue.push_indexed(at, order)));
                    model.sort();
                } else if kind < 6 {
                    let (at, item, index) = model.remove(usize::try_from(noise % model.len() as u64).unwrap());
                    prop_assert_eq!(queue.get(index), Some(&item));
                    queue.cancel(index, at);
                } else if kind < 8 {
                    let (at, item, _) = model.remove(0);
                    prop_assert_eq!(queue.pop(), Some((at, item)));
                    now = at;
                } else {
                    let taken = model.extract_if(.., |(at, item, _)| *at > now && *item % 5 == 0).count();
                    prop_assert_eq!(queue.take_matching_after(now, |item| item % 5 == 0).len(), taken);
                }
                prop_assert_eq!(queue.next_at(), model.first().map(|(at, ..)| *at));
                prop_assert_eq!(queue.len(), model.len());
            }
            for (at, item, _) in model {
                prop_assert_eq!(queue.pop(), Some((at, item)));
            }
            prop_assert_eq!(queue.free.len(), queue.items.len());
        }
    }
}
