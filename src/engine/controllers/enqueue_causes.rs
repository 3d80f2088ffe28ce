//! Records the event that enqueued each work queue key, for the observers.
//!
//! Observers attribute an action to the event that ran it, but a key is synced when a timer fires, possibly
//! one set for another key. So the runner records each key's cause and emits it as
//! [`crate::wire::Note::Because`]. This does not affect controller behavior.

use crate::kernel::{EventId, OrderedMap};

#[doc(hidden)]
pub use crate::controllers::aliases::enqueue_causes::*;

/// The event that caused each key to be enqueued.
#[derive(Clone, Debug)]
pub struct EnqueueCauses<K> {
    ready: OrderedMap<K, EventId>,
    delayed: OrderedMap<K, EventId>,
}

impl<K: Ord> Default for EnqueueCauses<K> {
    fn default() -> Self {
        EnqueueCauses { ready: OrderedMap::new(), delayed: OrderedMap::new() }
    }
}

impl<K: Ord + Clone> EnqueueCauses<K> {
    /// Records the cause of a ready key; the latest cause wins. `event` is `None` if no observer tracks
    /// causes.
    pub(super) fn add(&mut self, key: &K, event: Option<EventId>) {
        if let Some(event) = event {
            self.ready.insert(key.clone(), event);
        }
    }

    /// Records the cause of a delayed key.
    pub(super) fn add_after(&mut self, key: &K, event: Option<EventId>) {
        if let Some(event) = event {
            self.delayed.insert(key.clone(), event);
        }
    }

    /// Takes the cause of a dequeued key. Keeps the cause of a delayed entry that is still pending.
    pub(super) fn take(&mut self, key: &K, still_delayed: bool) -> Option<EventId> {
        let delayed = if still_delayed { None } else { self.delayed.remove(key) };
        self.ready.remove(key).or(delayed)
    }
}
