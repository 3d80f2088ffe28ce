//! The history of changes to the store, in revision order. It is used to serve watches that start at a past
//! revision.
//!
//! The history is stored in shared chunks. Full chunks are immutable, so clones of the simulation share them,
//! and compaction drops whole chunks.

use std::collections::VecDeque;
use std::sync::Arc;

use crate::kernel::Shared;
use crate::wire::etcd::{KeyValue, Revision};

/// The number of changes per chunk.
const CHUNK_SIZE: usize = 256;

/// The retained changes, ordered by revision and then by operation.
#[derive(Debug, Clone, Default)]
pub(super) struct ChangeHistory {
    chunks: VecDeque<Shared<Vec<Arc<KeyValue>>>>,
}

impl ChangeHistory {
    /// Appends a change, which must belong to the latest revision or the next one.
    pub(super) fn push(&mut self, kv: Arc<KeyValue>) {
        match self.chunks.back_mut() {
            Some(chunk) if chunk.len() < CHUNK_SIZE => chunk.push(kv),
            Some(_) | None => {
                let mut chunk = Vec::with_capacity(CHUNK_SIZE);
                chunk.push(kv);
                self.chunks.push_back(Shared::new(chunk));
            }
        }
    }

    /// The retained changes at `revision` or later.
    pub(super) fn changes_since(&self, revision: Revision) -> impl Iterator<Item = &Arc<KeyValue>> {
        let ends_before = |chunk: &Shared<Vec<Arc<KeyValue>>>| {
            chunk.last().is_none_or(|kv| kv.mod_revision < revision)
        };
        let first = self.chunks.partition_point(ends_before);
        let skip = self
            .chunks
            .get(first)
            .map_or(0, |chunk| chunk.partition_point(|kv| kv.mod_revision < revision));
        self.chunks.range(first..).flat_map(|chunk| chunk.iter()).skip(skip)
    }

    /// Drops the chunks entirely below `revision`. Any older changes that remain are unreachable, because no
    /// watch can start there.
    pub(super) fn compact(&mut self, revision: Revision) {
        while self
            .chunks
            .front()
            .is_some_and(|chunk| chunk.last().is_none_or(|kv| kv.mod_revision < revision))
        {
            self.chunks.pop_front();
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn make_tombstone(revision: Revision) -> Arc<KeyValue> {
        Arc::new(KeyValue::tombstone("k".into(), revision))
    }

    #[test]
    fn changes_since_starts_at_the_requested_revision_in_any_chunk() {
        let mut history = ChangeHistory::default();
        for revision in 2..1002 {
            history.push(make_tombstone(revision));
            history.push(make_tombstone(revision));
        }
        for revision in [2, 3, 129, 130, 131, 500, 1001] {
            let found: Vec<_> = history.changes_since(revision).map(|kv| kv.mod_revision).collect();
            assert_eq!(found.first(), Some(&revision));
            assert_eq!(found.len() as i64, 2 * (1002 - revision));
        }
        assert_eq!(history.changes_since(1002).count(), 0);
    }

    #[test]
    fn compaction_keeps_changes_at_or_after_the_compact_revision() {
        let mut history = ChangeHistory::default();
        (2..2000).for_each(|revision| history.push(make_tombstone(revision)));
        history.compact(1500);
        assert_eq!(history.changes_since(1500).count(), 500);
        assert!(history.chunks.len() <= 3, "whole chunks below the floor are gone");
    }
}
