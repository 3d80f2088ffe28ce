//! Indexes that let a search of the history skip lost requests.
//!
//! Each lost request is a fact, so in an overload they outnumber all other facts a hundred times. A history diagnoses
//! the cluster several times a second, and a search that read them all would cost far more than the run.

use std::ops::Range;

use crate::api::{Kind, Object, ObjectKey};
use crate::kernel::ChunkedList;
use crate::wire::Note;

use super::forgetting::PrunedFacts;
use super::{Fact, FactId, FactKind, FactStore};

/// Once pruning has started, only faults are added, so that the memory of a long run stays bounded.
#[derive(Clone, Debug, Default)]
pub(super) struct FactIndexes {
    faults: ChunkedList<FactId>,
    scaling_changes: ChunkedList<FactId>,
    /// The IDs of each series of lost requests with no other fact between them, oldest first.
    lost_requests: ChunkedList<Range<u32>>,
}

/// Whether a fact is a change of an autoscaler, or of a workload's replica count.
fn is_scaling_change(fact: &Fact) -> bool {
    let FactKind::Changed(change) = &fact.what else { return false };
    change.kind == Kind::HorizontalPodAutoscaler
        || change.old.as_ref().and_then(Object::replicas)
            != change.new.as_ref().and_then(Object::replicas)
}

fn is_change_of(fact: &Fact, kind: Kind, key: &ObjectKey) -> bool {
    matches!(&fact.what, FactKind::Changed(change) if change.kind == kind && change.key == *key)
}

impl FactIndexes {
    pub(super) fn add_if_fault(&mut self, id: FactId, fact: &Fact) {
        if matches!(fact.what, FactKind::Noted(Note::Fault { .. })) {
            self.faults.push(id);
        }
    }

    pub(super) fn add_unpruned(&mut self, id: FactId, fact: &Fact) {
        if matches!(fact.what, FactKind::Noted(Note::Request(_))) {
            self.add_lost_request(id.0);
        } else if is_scaling_change(fact) {
            self.scaling_changes.push(id);
        }
    }

    fn add_lost_request(&mut self, id: u32) {
        let last = self.lost_requests.len().checked_sub(1);
        match last.and_then(|last| self.lost_requests.get_mut(last)) {
            Some(series) if series.end == id => series.end = id.saturating_add(1),
            Some(_) | None => self.lost_requests.push(id..id.saturating_add(1)),
        }
    }

    /// The IDs in a range that are in no series of lost requests, latest first.
    fn skip_lost_requests(&self, mut ids: Range<u32>) -> impl Iterator<Item = u32> {
        let mut series_count = self.lost_requests.partition_point(|series| series.start < ids.end);
        std::iter::from_fn(move || {
            let latest = series_count.checked_sub(1).and_then(|last| self.lost_requests.get(last));
            if let Some(series) = latest
                && series.end >= ids.end
            {
                ids.end = series.start;
                series_count -= 1;
            }
            ids.next_back()
        })
    }
}

impl FactStore {
    /// The faults in the order in which they happened.
    pub fn faults(&self) -> impl DoubleEndedIterator<Item = (FactId, &Fact)> {
        self.indexes.faults.iter().filter_map(|id| Some((*id, self.get(*id)?)))
    }

    /// The changes of autoscalers and of replica counts, in the order in which they happened.
    pub fn scaling_changes(&self) -> impl Iterator<Item = (FactId, &Fact)> {
        let indexed =
            self.indexes.scaling_changes.iter().filter_map(|id| Some((*id, self.get(*id)?)));
        let later = self.pruned.iter().flat_map(PrunedFacts::iter);
        indexed.chain(later.filter(|(_, fact)| is_scaling_change(fact)))
    }

    /// The changes of one object, in the order in which they happened.
    pub fn changes_of(&self, kind: Kind, key: &ObjectKey) -> Vec<&Fact> {
        let facts = self.iter().map(|(_, fact)| fact);
        facts.filter(|fact| is_change_of(fact, kind, key)).collect()
    }

    /// The latest change of one object in a range of IDs.
    pub fn latest_change_of(&self, kind: Kind, key: &ObjectKey, ids: Range<u32>) -> Option<FactId> {
        let found = self.except_lost_requests(ids).find(|(_, fact)| is_change_of(fact, kind, key));
        found.map(|(id, _)| id)
    }

    /// The facts in a range of IDs that are not lost requests, latest first.
    pub fn except_lost_requests(&self, ids: Range<u32>) -> impl Iterator<Item = (FactId, &Fact)> {
        self.indexes.skip_lost_requests(ids).filter_map(|id| {
            let fact = self.get(FactId(id))?;
            let is_request = matches!(fact.what, FactKind::Noted(Note::Request(_)));
            (!is_request).then_some((FactId(id), fact))
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_search_skips_exactly_the_lost_requests() {
        const COUNT: u32 = 7;
        for pattern in 0..1_u32 << COUNT {
            let is_lost = |id: &u32| pattern & (1 << id) != 0;
            let mut indexes = FactIndexes::default();
            (0..COUNT).filter(is_lost).for_each(|id| indexes.add_lost_request(id));

            for start in 0..=COUNT {
                for end in start..=COUNT {
                    let expected: Vec<u32> = (start..end).rev().filter(|id| !is_lost(id)).collect();
                    let found: Vec<u32> = indexes.skip_lost_requests(start..end).collect();
                    assert_eq!(found, expected, "{pattern:b}, {start}..{end}");
                }
            }
        }
    }

    #[test]
    fn consecutive_lost_requests_take_one_step_of_a_search() {
        let mut indexes = FactIndexes::default();
        (1..100_000).for_each(|id| indexes.add_lost_request(id));
        assert_eq!(indexes.lost_requests.len(), 1);
        assert_eq!(indexes.skip_lost_requests(0..100_001).collect::<Vec<_>>(), [100_000, 0]);
    }
}
