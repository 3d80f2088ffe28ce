//! A journal of recent changes that tells readers what to re-evaluate.

use std::sync::Arc;

use crate::wire::audit_event::AuditEvent;

use super::committed_state::ObjectChange;

/// At this length the journal is cleared between events, to keep checkpoints cheap.
const MAX_ENTRIES: usize = 64;

/// One change to the state that predicates read.
#[derive(Clone, Debug)]
pub enum JournalEntry {
    /// An object was created, updated or deleted.
    Object(ObjectChange),
    /// The leader of etcd or the holder of a leader-election Lease may have changed.
    Leaders,
    /// A command started or finished.
    Command,
    /// An API server wrote an audit event.
    Audit(Arc<AuditEvent>),
    /// An etcd property was violated, or etcd's convergence or availability changed.
    Etcd,
    /// A container wrote a file.
    File,
}

/// The latest changes, numbered from the beginning of the run.
#[derive(Clone, Debug, Default)]
pub struct InvalidationJournal {
    /// The sequence number of the oldest retained entry.
    first: usize,
    entries: Vec<JournalEntry>,
}

impl InvalidationJournal {
    /// The sequence number of the next entry.
    #[inline]
    pub fn position(&self) -> usize {
        self.first + self.entries.len()
    }

    /// The entries from `position` on. Returns `None` if some were dropped, in which case anything may have
    /// changed.
    pub fn since(&self, position: usize) -> Option<&[JournalEntry]> {
        self.entries.get(position.checked_sub(self.first)?..)
    }

    pub(super) fn push(&mut self, entry: JournalEntry) {
        self.entries.push(entry);
    }

    /// Drops old entries. A reader that reads after every event misses none.
    pub(super) fn trim(&mut self) {
        if self.entries.len() >= MAX_ENTRIES {
            self.first = self.position();
            self.entries.clear();
        }
    }

    /// Tells every reader that anything may have changed.
    pub(super) fn invalidate(&mut self) {
        self.first = self.position() + 1;
        self.entries.clear();
    }
}
