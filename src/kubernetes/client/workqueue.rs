//! A controller's work queue, which deduplicates keys, processes them fairly and rate-limits retries.

use std::collections::VecDeque;

use crate::kernel::{OrderedMap, SimTime, Span};

use super::ratelimit::TokenBucket;

/// The retry rate limits of a [`WorkQueue`].
///
/// Source: kubernetes/client-go:util/workqueue/default_rate_limiters.go
/// `DefaultTypedControllerRateLimiter`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct RetryLimit {
    /// Delay after the first failure. Default: 5 ms.
    pub base: Span,
    /// The maximum delay per key. Default: 1000 s.
    pub max: Span,
    /// The retries per second across all keys; 0 means no limit. Default: 10.
    pub qps: u32,
    /// The burst size for retries across all keys. Default: 100.
    pub burst: u32,
}

impl Default for RetryLimit {
    fn default() -> Self {
        RetryLimit { base: Span::millis(5), max: Span::secs(1000), qps: 10, burst: 100 }
    }
}

/// The retry delay: `base` doubled for each previous failure, capped at `max`.
///
/// Source: kubernetes/client-go:util/workqueue/default_rate_limiters.go
/// `ItemExponentialFailureRateLimiter`.
pub fn requeue_delay(base: Span, max: Span, failures: u32) -> Span {
    1u64.checked_shl(failures).map_or(max, |factor| base.saturating_mul(factor).min(max))
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
struct QueueKeyState {
    /// The key is queued, or will be requeued by [`WorkQueue::done`].
    dirty: bool,
    /// A worker is processing the key.
    processing: bool,
}

/// A queue of keys to work on.
///
/// A key added twice before it is taken is queued once. A key added during processing is requeued by
/// [`WorkQueue::done`]. So a key is never processed concurrently and no change is lost. For delayed keys, the
/// owner sets one `DeadlineTimer` for [`WorkQueue::next_due`] and calls [`WorkQueue::get`] when it fires.
/// Source: kubernetes/client-go:util/workqueue/{queue,delaying_queue,rate_limiting_queue}.go.
#[derive(Clone, Debug)]
pub struct WorkQueue<K> {
    limit: RetryLimit,
    bucket: TokenBucket,
    ready: VecDeque<K>,
    states: OrderedMap<K, QueueKeyState>,
    failures: OrderedMap<K, u32>,
    /// Delayed keys by due time. A sequence number breaks ties.
    delayed: OrderedMap<(SimTime, u64), K>,
    /// When each delayed key is due.
    due: OrderedMap<K, (SimTime, u64)>,
    added: u64,
}

impl<K: Ord + Clone> Default for WorkQueue<K> {
    fn default() -> Self {
        WorkQueue::new(RetryLimit::default())
    }
}

impl<K: Ord + Clone> WorkQueue<K> {
    pub fn new(limit: RetryLimit) -> Self {
        WorkQueue {
            limit,
            bucket: TokenBucket::new(limit.qps, limit.burst),
            ready: VecDeque::new(),
            states: OrderedMap::new(),
            failures: OrderedMap::new(),
            delayed: OrderedMap::new(),
            due: OrderedMap::new(),
            added: 0,
        }
    }

    /// Marks `key` as needing processing.
    pub fn add(&mut self, key: K) {
        let state = self.states.entry(key.clone()).or_default();
        if state.dirty {
            return;
        }
        state.dirty = true;
        if !state.processing {
            self.ready.push_back(key);
        }
    }

    /// Adds `key` after `delay`. If it is already delayed, the earlier time wins.
    pub fn add_after(&mut self, key: K, delay: Span, now: SimTime) {
        if delay.is_zero() {
            return self.add(key);
        }
        let at = now + delay;
        if let Some(position) = self.due.get(&key) {
            if position.0 <= at {
                return;
            }
            self.delayed.remove(position);
        }
        self.added += 1;
        self.due.insert(key.clone(), (at, self.added));
        self.delayed.insert((at, self.added), key);
    }

    /// Requeues a failed `key` with exponential backoff and returns the delay.
    pub fn add_rate_limited(&mut self, key: K, now: SimTime) -> Span {
        let failures = self.failures.entry(key.clone()).or_default();
        let backoff = requeue_delay(self.limit.base, self.limit.max, *failures);
        *failures = failures.saturating_add(1);
        let delay = backoff.max(self.bucket.reserve(now));
        self.add_after(key, delay, now);
        delay
    }

    /// Resets the failure count of `key`.
    pub fn forget(&mut self, key: &K) {
        self.failures.remove(key);
    }

    /// The number of times `key` failed since the last `forget`.
    pub fn num_requeues(&self, key: &K) -> u32 {
        self.failures.get(key).copied().unwrap_or(0)
    }

    /// Takes the next key. The caller must call [`WorkQueue::done`] after processing it.
    pub fn get(&mut self, now: SimTime) -> Option<K> {
        self.wake(now);
        let key = self.ready.pop_front()?;
        self.states.insert(key.clone(), QueueKeyState { dirty: false, processing: true });
        Some(key)
    }

    /// Marks the processing of `key` as finished, whether or not it succeeded.
    pub fn done(&mut self, key: &K) {
        let Some(state) = self.states.get_mut(key) else { return };
        state.processing = false;
        if state.dirty {
            self.ready.push_back(key.clone());
        } else {
            self.states.remove(key);
        }
    }

    /// When the next delayed key is due, if any.
    pub fn next_due(&self) -> Option<SimTime> {
        self.delayed.first_key_value().map(|((at, _), _)| *at)
    }

    /// Whether `key` is scheduled for later.
    pub fn is_delayed(&self, key: &K) -> bool {
        self.due.contains_key(key)
    }

    /// The ready keys, in queue order.
    pub fn waiting(&self) -> impl Iterator<Item = &K> {
        self.ready.iter()
    }

    /// The delayed keys with their due times, earliest first.
    pub fn delayed(&self) -> impl Iterator<Item = (SimTime, &K)> {
        self.delayed.iter().map(|((at, _), key)| (*at, key))
    }

    /// The number of ready keys, excluding delayed ones.
    pub fn len(&self) -> usize {
        self.ready.len()
    }

    /// Whether no key is ready. Delayed keys are ignored.
    pub fn is_empty(&self) -> bool {
        self.ready.is_empty()
    }

    /// Whether no key is ready, delayed or being processed.
    pub fn is_idle(&self) -> bool {
        self.states.is_empty() && self.delayed.is_empty()
    }

    /// Discards all state after a process crash.
    pub fn crash(&mut self) {
        *self = WorkQueue::new(self.limit);
    }

    /// Moves the delayed keys that are due to the end of the queue. [`WorkQueue::get`] does this
    /// automatically. A caller that cannot process a key yet must call this method before
    /// [`WorkQueue::next_due`].
    pub fn wake(&mut self, now: SimTime) {
        while self.delayed.first_key_value().is_some_and(|(due, _)| due.0 <= now) {
            let Some((_, key)) = self.delayed.pop_first() else { break };
            self.due.remove(&key);
            self.add(key);
        }
    }
}
