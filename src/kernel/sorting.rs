//! Stable sorting that is optimized for code size.
//!
//! The standard library compiles a whole sorting algorithm, about 10 KB of machine code, for every call with
//! a closure and for every element type. These methods share a single instance, which sorts indices. They
//! allocate memory and compare through dynamic dispatch, so use the standard methods in performance-critical
//! code.

use std::cmp::Ordering;

/// The stable sorts of a slice, with the same results as the standard methods.
pub trait StableSort<T> {
    /// Like [`slice::sort`].
    fn stable_sort(&mut self)
    where
        T: Ord,
    {
        self.stable_sort_by(T::cmp);
    }

    /// Like [`slice::sort_by`].
    fn stable_sort_by(&mut self, compare: impl FnMut(&T, &T) -> Ordering);

    /// Like [`slice::sort_by_cached_key`]: computes each key at most once.
    fn stable_sort_by_key<K: Ord>(&mut self, key: impl FnMut(&T) -> K);
}

impl<T> StableSort<T> for [T] {
    fn stable_sort_by(&mut self, mut compare: impl FnMut(&T, &T) -> Ordering) {
        let order = sorted_indices(self.len(), &mut |a, b| compare(&self[a], &self[b]));
        permute(order, &mut |a, b| self.swap(a, b));
    }

    fn stable_sort_by_key<K: Ord>(&mut self, mut key: impl FnMut(&T) -> K) {
        if self.len() > 1 {
            let order = indices_by_key(self.len(), &mut |index| key(&self[index]));
            permute(order, &mut |a, b| self.swap(a, b));
        }
    }
}

fn indices_by_key<K: Ord>(len: usize, key: &mut dyn FnMut(usize) -> K) -> Vec<usize> {
    // Use a loop, because it compiles to less machine code than `collect`.
    let mut keys = Vec::with_capacity(len);
    for index in 0..len {
        keys.push(key(index));
    }
    sorted_indices(len, &mut |a, b| keys[a].cmp(&keys[b]))
}

/// The indices of the elements in sorted order. Empty if they are sorted already.
fn sorted_indices(len: usize, compare: &mut dyn FnMut(usize, usize) -> Ordering) -> Vec<usize> {
    if (1..len).all(|index| compare(index, index - 1).is_ge()) {
        return Vec::new();
    }
    let mut order: Vec<usize> = (0..len).collect();
    order.sort_by(|a, b| compare(*a, *b));
    order
}

/// Moves the element at `order[index]` to `index`, one cycle of the permutation at a time.
fn permute(mut order: Vec<usize>, swap: &mut dyn FnMut(usize, usize)) {
    for start in 0..order.len() {
        let mut index = start;
        loop {
            let source = std::mem::replace(&mut order[index], index);
            if source == start {
                break;
            }
            swap(index, source);
            index = source;
        }
    }
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::StableSort as _;

    proptest! {
        #[test]
        fn sorts_equal_those_of_the_standard_library(keys in prop::collection::vec(0..8_u8, 0..60)) {
            let items: Vec<(usize, u8)> = keys.into_iter().enumerate().collect();
            let [mut expected, mut by_key, mut by_comparison] = [(); 3].map(|()| items.clone());
            expected.sort_by_key(|item| item.1);
            by_key.stable_sort_by_key(|item| item.1);
            by_comparison.stable_sort_by(|a, b| a.1.cmp(&b.1));
            prop_assert_eq!(&by_key, &expected);
            prop_assert_eq!(&by_comparison, &expected);
        }
    }
}
