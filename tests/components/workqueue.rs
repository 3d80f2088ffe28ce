//! Property tests of the work queue against a simple reference model.
//!
//! Source: kubernetes/client-go:util/workqueue (package documentation).

use std::collections::{BTreeMap, BTreeSet, VecDeque};

use proptest::prelude::*;
use prova_client::{RetryLimit, WorkQueue, requeue_delay};
use prova_kernel::{SimTime, Span};

#[derive(Clone, Debug)]
enum QueueOperation {
    Add(u8),
    AddAfter(u8, u64),
    AddRateLimited(u8),
    Forget(u8),
    Get,
    /// Marks the n-th key being processed as done.
    Done(usize),
    Advance(u64),
}

fn queue_operation_strategy() -> impl Strategy<Value = QueueOperation> {
    prop_oneof![
        4 => (0u8..6).prop_map(QueueOperation::Add),
        2 => (0u8..6, 0u64..50).prop_map(|(key, ms)| QueueOperation::AddAfter(key, ms)),
        2 => (0u8..6).prop_map(QueueOperation::AddRateLimited),
        1 => (0u8..6).prop_map(QueueOperation::Forget),
        5 => Just(QueueOperation::Get),
        4 => (0usize..4).prop_map(QueueOperation::Done),
        2 => (0u64..60).prop_map(QueueOperation::Advance),
    ]
}

#[derive(Default)]
struct QueueModel {
    queue: VecDeque<u8>,
    processing: Vec<u8>,
    dirty: BTreeSet<u8>,
    timers: BTreeMap<u8, (SimTime, usize)>,
    sequence: usize,
}

impl QueueModel {
    fn add(&mut self, key: u8) {
        if self.processing.contains(&key) {
            self.dirty.insert(key);
        } else if !self.queue.contains(&key) {
            self.queue.push_back(key);
        }
    }

    fn add_after(&mut self, key: u8, delay: Span, now: SimTime) {
        if delay.is_zero() {
            return self.add(key);
        }
        let at = now + delay;
        if self.timers.get(&key).is_none_or(|(deadline, _)| at < *deadline) {
            self.sequence += 1;
            self.timers.insert(key, (at, self.sequence));
        }
    }

    fn fire_timers(&mut self, now: SimTime) {
        let mut due: Vec<(SimTime, usize, u8)> = self
            .timers
            .iter()
            .filter(|(_, (at, _))| *at <= now)
            .map(|(key, (at, sequence))| (*at, *sequence, *key))
            .collect();
        due.sort_unstable();
        for (_, _, key) in due {
            self.timers.remove(&key);
            self.add(key);
        }
    }

    fn get(&mut self, now: SimTime) -> Option<u8> {
        self.fire_timers(now);
        let key = self.queue.pop_front()?;
        assert!(!self.processing.contains(&key), "no key is worked on twice at once");
        self.processing.push(key);
        Some(key)
    }

    fn mark_done(&mut self, index: usize) -> Option<u8> {
        let key = (index < self.processing.len()).then(|| self.processing.remove(index))?;
        if self.dirty.remove(&key) {
            self.queue.push_back(key);
        }
        Some(key)
    }
}

proptest! {
    #![proptest_config(crate::size::proptest_config(64, 256))]

    #[test]
    fn queue_matches_the_model(ops in prop::collection::vec(queue_operation_strategy(), 0..200)) {
        let mut queue: WorkQueue<u8> = WorkQueue::default();
        let mut model = QueueModel::default();
        let mut now = SimTime::ZERO;
        for op in ops {
            match op {
                QueueOperation::Add(key) => {
                    queue.add(key);
                    model.add(key);
                }
                QueueOperation::AddAfter(key, ms) => {
                    queue.add_after(key, Span::millis(ms), now);
                    model.add_after(key, Span::millis(ms), now);
                }
                QueueOperation::AddRateLimited(key) => {
                    let delay = queue.add_rate_limited(key, now);
                    model.add_after(key, delay, now);
                }
                QueueOperation::Forget(key) => {
                    queue.forget(&key);
                    prop_assert_eq!(queue.num_requeues(&key), 0);
                }
                QueueOperation::Get => prop_assert_eq!(queue.get(now), model.get(now)),
                QueueOperation::Done(index) => {
                    if let Some(key) = model.mark_done(index) {
                        queue.done(&key);
                    }
                }
                QueueOperation::Advance(ms) => now += Span::millis(ms),
            }
            prop_assert_eq!(queue.len(), model.queue.len());
            let due = model.timers.values().map(|(at, _)| *at).min();
            prop_assert_eq!(queue.next_due(), due);
        }
    }

    #[test]
    fn no_key_is_lost(ops in prop::collection::vec(queue_operation_strategy(), 0..100)) {
        let mut queue: WorkQueue<u8> = WorkQueue::default();
        let mut now = SimTime::ZERO;
        let mut pending = BTreeSet::new();
        let mut processing: Vec<u8> = Vec::new();
        for op in ops {
            match op {
                QueueOperation::Add(key) => {
                    queue.add(key);
                    pending.insert(key);
                }
                QueueOperation::AddAfter(key, ms) => {
                    queue.add_after(key, Span::millis(ms), now);
                    pending.insert(key);
                }
                QueueOperation::AddRateLimited(key) => {
                    queue.add_rate_limited(key, now);
                    pending.insert(key);
                }
                QueueOperation::Forget(key) => queue.forget(&key),
                QueueOperation::Get => {
                    if let Some(key) = queue.get(now) {
                        pending.remove(&key);
                        processing.push(key);
                    }
                }
                QueueOperation::Done(index) if index < processing.len() => queue.done(&processing.remove(index)),
                QueueOperation::Done(_) => {}
                QueueOperation::Advance(ms) => now += Span::millis(ms),
            }
        }
        for key in processing {
            queue.done(&key);
        }
        now += Span::hours(1);
        while let Some(key) = queue.get(now) {
            pending.remove(&key);
            queue.done(&key);
        }
        prop_assert!(pending.is_empty(), "lost: {:?}", pending);
        prop_assert!(queue.is_idle());
    }

    #[test]
    fn backoff_grows_up_to_the_maximum(
        base in 1u64..100, max in 100u64..1_000_000, failures in 1u32..100,
    ) {
        let limit = RetryLimit {
            base: Span::millis(base),
            max: Span::millis(max),
            qps: 0,
            burst: 0,
        };
        let mut queue: WorkQueue<u8> = WorkQueue::new(limit);
        let mut last = Span::ZERO;
        for failure in 0..failures {
            let delay = queue.add_rate_limited(1, SimTime::ZERO);
            prop_assert_eq!(delay, requeue_delay(limit.base, limit.max, failure));
            prop_assert!(delay >= last && delay <= limit.max);
            last = delay;
        }
        prop_assert_eq!(queue.num_requeues(&1), failures);
        queue.forget(&1);
        prop_assert_eq!(queue.add_rate_limited(1, SimTime::ZERO), limit.base.min(limit.max));
    }

    #[test]
    fn token_bucket_limits_all_keys_together(keys in prop::collection::vec(any::<u16>(), 1..300)) {
        let mut queue: WorkQueue<u16> = WorkQueue::default();
        for (index, key) in (0u64..).zip(&keys) {
            let delay = queue.add_rate_limited(*key, SimTime::ZERO);
            let bucket = Span::millis(100 * index.saturating_sub(99));
            prop_assert!(delay >= bucket, "the {index}th of them waits {delay}");
        }
    }
}

#[test]
fn duplicate_adds_are_merged() {
    let mut queue: WorkQueue<&str> = WorkQueue::default();
    for _ in 0..5 {
        queue.add("web");
    }
    assert_eq!(queue.get(SimTime::ZERO), Some("web"));
    assert_eq!(queue.get(SimTime::ZERO), None);
}

#[test]
fn key_added_during_processing_is_requeued_after_done() {
    let mut queue: WorkQueue<&str> = WorkQueue::default();
    queue.add("web");
    assert_eq!(queue.get(SimTime::ZERO), Some("web"));
    queue.add("web");
    queue.add("db");
    assert_eq!(queue.get(SimTime::ZERO), Some("db"), "web is in hand");
    queue.done(&"web");
    assert_eq!(queue.get(SimTime::ZERO), Some("web"));
    queue.done(&"web");
    assert_eq!(queue.get(SimTime::ZERO), None);
}
