//! Records the event that enqueued each work queue key, for the observers.
//!
//! Observers attribute an action to the event during which it ran. However, a key is synced when a timer
//! fires, and that timer may have been set for another key. The runner therefore records why each key was
//! enqueued and emits this as [`crate::wire::Note::Because`]. This does not affect controller behavior.

use crate::kernel::{EventId, OrderedMap};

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
    /// Records the event that enqueued a key, replacing any earlier event. `event` is `None` if causes are
    /// not being tracked.
    pub(crate) fn add(&mut self, key: &K, event: Option<EventId>) {
        if let Some(event) = event {
            self.ready.insert(key.clone(), event);
        }
    }

    /// Records the event that caused a key to be enqueued with a delay.
    pub(crate) fn record_delayed_cause(&mut self, key: &K, event: Option<EventId>) {
        if let Some(event) = event {
            self.delayed.insert(key.clone(), event);
        }
    }

    /// Removes and returns the event that enqueued a key. If the key is also scheduled for later, the event
    /// for that delayed entry is kept.
    pub(crate) fn take(&mut self, key: &K, still_delayed: bool) -> Option<EventId> {
        let delayed = if still_delayed { None } else { self.delayed.remove(key) };
        self.ready.remove(key).or(delayed)
    }
}
