//! A table of in-flight operations, keyed by increasing sequence numbers.
//!
//! Each of thousands of kubelets has only one or two calls in flight. A reused deque avoids the per-entry
//! allocation of a tree.

use std::collections::VecDeque;

#[derive(Clone, Debug)]
pub(super) struct InFlightTable<V>(VecDeque<(u64, V)>);

impl<V> Default for InFlightTable<V> {
    fn default() -> Self {
        InFlightTable(VecDeque::new())
    }
}

impl<V> InFlightTable<V> {
    /// Adds an entry. `number` must be greater than all earlier ones.
    pub(super) fn insert(&mut self, number: u64, value: V) {
        let newest = self.0.back().map(|(newest, _)| *newest);
        assert!(newest.is_none_or(|newest| newest < number), "numbers only grow");
        self.0.push_back((number, value));
    }

    pub(super) fn remove(&mut self, number: u64) -> Option<V> {
        // Fast path: responses usually arrive in request order.
        if self.0.front()?.0 == number {
            return self.0.pop_front().map(|(_, value)| value);
        }
        let index = self.0.binary_search_by_key(&number, |(id, _)| *id).ok()?;
        self.0.remove(index).map(|(_, value)| value)
    }

    pub(super) fn get_mut(&mut self, number: u64) -> Option<&mut V> {
        let index = self.0.binary_search_by_key(&number, |(id, _)| *id).ok()?;
        self.0.get_mut(index).map(|(_, value)| value)
    }

    /// Iterates over the entries, oldest first.
    pub(super) fn iter(&self) -> impl Iterator<Item = (u64, &V)> {
        self.0.iter().map(|(number, value)| (*number, value))
    }

    /// Removes and returns all entries, oldest first.
    pub(super) fn drain(&mut self) -> impl Iterator<Item = V> + use<V> {
        std::mem::take(&mut self.0).into_iter().map(|(_, value)| value)
    }

    pub(super) fn len(&self) -> usize {
        self.0.len()
    }

    pub(super) fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    pub(super) fn clear(&mut self) {
        self.0.clear();
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn entries_are_removed_by_sequence_number() {
        let mut calls = InFlightTable::default();
        for number in [3, 5, 6, 9] {
            calls.insert(number, number * 10);
        }
        assert_eq!((calls.remove(5), calls.remove(5), calls.remove(4)), (Some(50), None, None));
        assert!(calls.iter().map(|(number, _)| number).eq([3, 6, 9]));
        assert!(calls.drain().eq([30, 60, 90]) && calls.is_empty());
    }
}
