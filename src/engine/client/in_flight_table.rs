//! A table of in-flight operations, keyed by increasing sequence numbers.
//!
//! A kubelet has one or two calls under way. A tree would make and drop a node for each of them, and
//! a cluster has thousands of kubelets; here they lie in one piece of memory that stays.

use std::collections::VecDeque;

/// The things under way, by number.
#[derive(Clone, Debug)]
pub(super) struct UnderWay<V>(VecDeque<(u64, V)>);

impl<V> Default for UnderWay<V> {
    fn default() -> Self {
        UnderWay(VecDeque::new())
    }
}

impl<V> UnderWay<V> {
    /// One more. Its number is higher than all before it.
    pub(super) fn begin(&mut self, number: u64, value: V) {
        let newest = self.0.back().map(|(newest, _)| *newest);
        assert!(newest.is_none_or(|newest| newest < number), "numbers only grow");
        self.0.push_back((number, value));
    }

    /// It is over: what it was; none when there is nothing of that number.
    pub(super) fn end(&mut self, number: u64) -> Option<V> {
        // Answers mostly come in the order of their calls.
        if self.0.front()?.0 == number {
            return self.0.pop_front().map(|(_, value)| value);
        }
        let place = self.0.binary_search_by_key(&number, |(known, _)| *known).ok()?;
        self.0.remove(place).map(|(_, value)| value)
    }

    /// What has this number, to change it.
    pub(super) fn get_mut(&mut self, number: u64) -> Option<&mut V> {
        let place = self.0.binary_search_by_key(&number, |(known, _)| *known).ok()?;
        self.0.get_mut(place).map(|(_, value)| value)
    }

    /// All of them, oldest first.
    pub(super) fn iter(&self) -> impl Iterator<Item = (u64, &V)> {
        self.0.iter().map(|(number, value)| (*number, value))
    }

    /// Takes all of them out, oldest first.
    pub(super) fn take(&mut self) -> impl Iterator<Item = V> + use<V> {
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
    fn whatever_ends_is_found_by_its_number() {
        let mut calls = UnderWay::default();
        for number in [3, 5, 6, 9] {
            calls.begin(number, number * 10);
        }
        assert_eq!((calls.end(5), calls.end(5), calls.end(4)), (Some(50), None, None));
        assert!(calls.iter().map(|(number, _)| number).eq([3, 6, 9]));
        assert!(calls.take().eq([30, 60, 90]) && calls.is_empty());
    }
}
