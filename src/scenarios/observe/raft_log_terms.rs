//! The terms of a Raft log's entries, run-length encoded, since one term has thousands of entries.

use crate::kernel::OrderedMap;

/// Maps indices to terms. Consecutive entries with the same term are stored as one run.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(super) struct LogTerms {
    /// Maps each run's first index to its last index and term.
    runs: OrderedMap<u64, (u64, u64)>,
}

impl LogTerms {
    /// The term of an entry.
    pub(super) fn get(&self, index: u64) -> Option<u64> {
        let newest = self.runs.last_key_value().filter(|(first, _)| **first <= index);
        let (_, (last, term)) = newest.or_else(|| self.runs.range(..=index).next_back())?;
        (*last >= index).then_some(*term)
    }

    /// Whether the last run has `term` and contains `from..=to`.
    pub(super) fn is_covered_by_last_run(&self, from: u64, to: u64, term: u64) -> bool {
        let newest = self.runs.last_key_value();
        newest.is_some_and(|(first, (last, run_term))| {
            *first <= from && to <= *last && *run_term == term
        })
    }

    /// Extends the last run to `to` if it has `term` and contains `from`. Returns whether it did.
    pub(super) fn try_extend_last_run(&mut self, from: u64, to: u64, term: u64) -> bool {
        let matches = from <= to && self.is_covered_by_last_run(from, from, term);
        if let Some((_, (last, _))) = self.runs.iter_mut().next_back().filter(|_| matches) {
            *last = to.max(*last);
        }
        matches
    }

    /// Sets the term of the entry at `index`, replacing any previous one.
    pub(super) fn insert(&mut self, index: u64, term: u64) {
        // Fast path: append to the last run.
        if let Some((_, (last, run_term))) = self.runs.iter_mut().next_back()
            && (*last + 1, *run_term) == (index, term)
        {
            *last = index;
            return;
        }
        if self.get(index) == Some(term) {
            return;
        }
        self.split_run_at(index);
        self.split_run_at(index + 1);
        self.runs.remove(&index);
        if let Some((_, (last, run_term))) = self.runs.range_mut(..index).next_back()
            && (*last + 1, *run_term) == (index, term)
        {
            *last = index;
            return;
        }
        self.runs.insert(index, (index, term));
    }

    /// The runs from `index` on, as (first index, last index, term).
    pub(super) fn runs_from(&self, index: u64) -> impl Iterator<Item = (u64, u64, u64)> {
        let before = self.runs.range(..index).next_back();
        let before = before.filter(|(_, (last, _))| *last >= index);
        let before = before.map(|(_, (last, term))| (index, *last, *term));
        let after = self.runs.range(index..).map(|(first, (last, term))| (*first, *last, *term));
        before.into_iter().chain(after)
    }

    /// Removes and returns the entries from `index` on.
    pub(super) fn split_off(&mut self, index: u64) -> LogTerms {
        self.split_run_at(index);
        LogTerms { runs: self.runs.split_off(&index) }
    }

    /// Drops the entries up to and including `index`.
    pub(super) fn compact_to(&mut self, index: u64) {
        self.split_run_at(index + 1);
        self.runs = self.runs.split_off(&(index + 1));
    }

    pub(super) fn first_index(&self) -> Option<u64> {
        self.runs.keys().next().copied()
    }

    /// The first index in `index..=last` where the logs have different terms or an entry is missing.
    pub(super) fn first_difference(&self, other: &LogTerms, index: u64, last: u64) -> Option<u64> {
        let mut at = index;
        while at <= last {
            let left = self.runs_from(at).next().filter(|(first, ..)| *first == at);
            let right = other.runs_from(at).next().filter(|(first, ..)| *first == at);
            let (Some((_, left_end, left)), Some((_, right_end, right))) = (left, right) else {
                return Some(at);
            };
            if left != right {
                return Some(at);
            }
            at = left_end.min(right_end) + 1;
        }
        None
    }

    fn split_run_at(&mut self, index: u64) {
        let spanning = self.runs.range_mut(..index).next_back();
        if let Some((_, (last, term))) = spanning.filter(|(_, (last, _))| *last >= index) {
            let rest = (std::mem::replace(last, index - 1), *term);
            self.runs.insert(index, rest);
        }
    }
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    proptest! {
        #[test]
        fn run_length_encoding_matches_a_plain_map(
            ops in prop::collection::vec((0u8..3, 1u64..20, 1u64..4), 0..60)
        ) {
            let (mut terms, mut model) = (LogTerms::default(), OrderedMap::new());
            for (op, index, term) in ops {
                match op {
                    0 => {
                        terms.split_off(index);
                        model.split_off(&index);
                    }
                    1 if index % 5 == 0 => {
                        terms.compact_to(index);
                        model = model.split_off(&(index + 1));
                    }
                    1 if terms.try_extend_last_run(index, index + 2, term) => {
                        prop_assert_eq!(model.get(&index), Some(&term));
                        model.extend((index..=index + 2).map(|at| (at, term)));
                    }
                    _ => {
                        terms.insert(index, term);
                        model.insert(index, term);
                    }
                }
                for at in 0..22 {
                    prop_assert_eq!(terms.get(at), model.get(&at).copied());
                    let entries = terms.runs_from(at).flat_map(|(a, b, term)| (a..=b).map(move |i| (i, term)));
                    let expected: Vec<_> = model.range(at..).map(|(i, t)| (*i, *t)).collect();
                    prop_assert_eq!(entries.collect::<Vec<_>>(), expected);
                }
                prop_assert_eq!(terms.first_index(), model.keys().next().copied());
            }
        }
    }
}
