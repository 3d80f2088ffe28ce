//! The terms of a Raft log's entries, run-length encoded, since one term has thousands of entries.

use crate::kernel::OrderedMap;

/// Index to term. Entries next to each other with the same term take the room of one.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(super) struct Terms {
    /// The first index of each stretch: its last index, and the term.
    stretches: OrderedMap<u64, (u64, u64)>,
}

impl Terms {
    /// The term of an entry.
    pub(super) fn get(&self, index: u64) -> Option<u64> {
        let newest = self.stretches.last_key_value().filter(|(first, _)| **first <= index);
        let (_, (last, term)) = newest.or_else(|| self.stretches.range(..=index).next_back())?;
        (*last >= index).then_some(*term)
    }

    /// Whether the entries `from..=to` lie in the newest stretch, and that has this term.
    pub(super) fn ends_with(&self, from: u64, to: u64, term: u64) -> bool {
        let newest = self.stretches.last_key_value();
        newest.is_some_and(|(first, (last, of))| *first <= from && to <= *last && *of == term)
    }

    /// Lets the newest stretch reach at least up to `to`, if it has this term and the entry `from`;
    /// whether it has.
    pub(super) fn reach(&mut self, from: u64, to: u64, term: u64) -> bool {
        let has = from <= to && self.ends_with(from, from, term);
        if let Some((_, (last, _))) = self.stretches.iter_mut().next_back().filter(|_| has) {
            *last = to.max(*last);
        }
        has
    }

    /// The entry at `index` has this term, whatever stood there before.
    pub(super) fn insert(&mut self, index: u64, term: u64) {
        // Nearly always it is the next one of the newest stretch.
        if let Some((_, (last, of))) = self.stretches.iter_mut().next_back()
            && (*last + 1, *of) == (index, term)
        {
            *last = index;
            return;
        }
        if self.get(index) == Some(term) {
            return;
        }
        self.split(index);
        self.split(index + 1);
        self.stretches.remove(&index);
        if let Some((_, (last, of))) = self.stretches.range_mut(..index).next_back()
            && (*last + 1, *of) == (index, term)
        {
            *last = index;
            return;
        }
        self.stretches.insert(index, (index, term));
    }

    /// The stretches from `index` on: first index, last index, term.
    pub(super) fn from(&self, index: u64) -> impl Iterator<Item = (u64, u64, u64)> {
        let before = self.stretches.range(..index).next_back();
        let before = before.filter(|(_, (last, _))| *last >= index);
        let before = before.map(|(_, (last, term))| (index, *last, *term));
        let after =
            self.stretches.range(index..).map(|(first, (last, term))| (*first, *last, *term));
        before.into_iter().chain(after)
    }

    /// Takes the entries from `index` on out.
    pub(super) fn cut_off(&mut self, index: u64) -> Terms {
        self.split(index);
        Terms { stretches: self.stretches.split_off(&index) }
    }

    /// Forgets the entries up to `index`.
    pub(super) fn forget_to(&mut self, index: u64) {
        self.split(index + 1);
        self.stretches = self.stretches.split_off(&(index + 1));
    }

    /// The first index.
    pub(super) fn first(&self) -> Option<u64> {
        self.stretches.keys().next().copied()
    }

    /// The first index of `index..=last` at which the two have different terms, or one has none.
    pub(super) fn differ(&self, other: &Terms, index: u64, last: u64) -> Option<u64> {
        let mut at = index;
        while at <= last {
            let mine = self.from(at).next().filter(|(first, ..)| *first == at);
            let theirs = other.from(at).next().filter(|(first, ..)| *first == at);
            let (Some((_, mine_to, mine)), Some((_, theirs_to, theirs))) = (mine, theirs) else {
                return Some(at);
            };
            if mine != theirs {
                return Some(at);
            }
            at = mine_to.min(theirs_to) + 1;
        }
        None
    }

    /// Lets a stretch begin at `index` if one goes over it.
    fn split(&mut self, index: u64) {
        let over = self.stretches.range_mut(..index).next_back();
        if let Some((_, (last, term))) = over.filter(|(_, (last, _))| *last >= index) {
            let rest = (std::mem::replace(last, index - 1), *term);
            self.stretches.insert(index, rest);
        }
    }
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    proptest! {
        #[test]
        fn stretches_say_what_a_plain_map_says(
            ops in prop::collection::vec((0u8..3, 1u64..20, 1u64..4), 0..60)
        ) {
            let (mut terms, mut plain) = (Terms::default(), OrderedMap::new());
            for (op, index, term) in ops {
                match op {
                    0 => {
                        terms.cut_off(index);
                        plain.split_off(&index);
                    }
                    1 if index % 5 == 0 => {
                        terms.forget_to(index);
                        plain = plain.split_off(&(index + 1));
                    }
                    1 if terms.reach(index, index + 2, term) => {
                        prop_assert_eq!(plain.get(&index), Some(&term));
                        plain.extend((index..=index + 2).map(|at| (at, term)));
                    }
                    _ => {
                        terms.insert(index, term);
                        plain.insert(index, term);
                    }
                }
                for at in 0..22 {
                    prop_assert_eq!(terms.get(at), plain.get(&at).copied());
                    let entries = terms.from(at).flat_map(|(a, b, term)| (a..=b).map(move |i| (i, term)));
                    let wanted: Vec<_> = plain.range(at..).map(|(i, t)| (*i, *t)).collect();
                    prop_assert_eq!(entries.collect::<Vec<_>>(), wanted);
                }
                prop_assert_eq!(terms.first(), plain.keys().next().copied());
            }
        }
    }
}
