//! Batches changes for watchers that asked not to receive each one immediately.
//!
//! Watchers with the same rate limit receive the same changes at the same times. Each batch is built once and
//! shared, so its cost does not depend on the number of watchers.

use std::sync::Arc;

use crate::kernel::{OrderedSet, SimTime, Span};
use crate::wire::api::{WatchChange, WatchRateLimit};

use super::history::CacheEvent;

/// The pending batch of changes for all watchers that have the same rate limit.
#[derive(Clone, Debug)]
pub(crate) struct WatchBatch {
    pub(super) pace: WatchRateLimit,
    pub(super) watchers: OrderedSet<u32>,
    /// The undelivered changes, oldest first.
    pending: Vec<CacheEvent>,
    /// The time at which the next batch could be sent if the rate limiter allowed no bursts.
    next_due: SimTime,
}

impl WatchBatch {
    pub(super) fn new(pace: WatchRateLimit) -> Self {
        let (watchers, pending) = (OrderedSet::new(), Vec::new());
        WatchBatch { pace, watchers, pending, next_due: SimTime::ZERO }
    }

    /// Adds a change. If it is the first of a batch, returns the delay for the flush timer.
    pub(super) fn push(&mut self, change: &CacheEvent, now: SimTime) -> Option<Span> {
        if self.watchers.is_empty() {
            return None;
        }
        self.pending.push(change.clone());
        (self.pending.len() == 1).then(|| self.time_until_next_send(now))
    }

    pub(super) fn has_pending(&self) -> bool {
        !self.pending.is_empty()
    }

    /// The time until the rate limit allows the next batch.
    ///
    /// Uses the same formula as kube-proxy (see `proxy`), so the proxy's rate limiter adds no further delay.
    pub(super) fn time_until_next_send(&self, now: SimTime) -> Span {
        let slack = self.pace.period.saturating_mul(self.pace.burst.saturating_sub(1));
        self.next_due.since(now).saturating_sub(slack)
    }

    /// Removes the pending changes for sending and updates the rate limiter.
    pub(super) fn take_pending(&mut self, now: SimTime) -> Vec<CacheEvent> {
        self.next_due = self.next_due.max(now) + self.pace.period;
        std::mem::take(&mut self.pending)
    }
}

/// Combines changes into one message for unfiltered watchers.
pub(super) fn combine_changes(changes: &[CacheEvent]) -> Option<WatchChange> {
    let events: Arc<[WatchChange]> =
        changes.iter().filter_map(CacheEvent::to_watch_event).collect();
    match &*events {
        [] => None,
        [event] => Some(event.clone()),
        [..] => Some(WatchChange::Several(events)),
    }
}
