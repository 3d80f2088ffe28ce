//! Records the event that enqueued each work queue key, for the observers.
//!
//! The observers follow a deed to the event in which it was done, but a key is worked on when a
//! timer rings, and that timer may have been set for another key. So the frame remembers what
//! brought each key and notes it ([`crate::wire::Note::Because`]). Nothing that a controller does
//! depends on it.

use crate::kernel::{EventId, OrderedMap};

/// Why keys wait.
#[derive(Clone, Debug)]
pub struct Causes<K> {
    ready: OrderedMap<K, EventId>,
    delayed: OrderedMap<K, EventId>,
}

impl<K: Ord> Default for Causes<K> {
    fn default() -> Self {
        Causes { ready: OrderedMap::new(), delayed: OrderedMap::new() }
    }
}

impl<K: Ord + Clone> Causes<K> {
    /// A key waits for a worker, because of `event`; of several reasons the latest counts. None: no
    /// observer will ask.
    pub(super) fn add(&mut self, key: &K, event: Option<EventId>) {
        if let Some(event) = event {
            self.ready.insert(key.clone(), event);
        }
    }

    /// A key waits for its time, because of `event`.
    pub(super) fn add_after(&mut self, key: &K, event: Option<EventId>) {
        if let Some(event) = event {
            self.delayed.insert(key.clone(), event);
        }
    }

    /// Why a key is taken now; whether it waits for its time besides.
    pub(super) fn take(&mut self, key: &K, waits: bool) -> Option<EventId> {
        let delayed = if waits { None } else { self.delayed.remove(key) };
        self.ready.remove(key).or(delayed)
    }
}
