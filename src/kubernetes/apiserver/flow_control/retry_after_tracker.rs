//! Tracks rejected requests to compute `Retry-After`, which grows with their number.
//!
//! Source: kubernetes/apiserver:pkg/util/flowcontrol/dropped_requests_tracker.go.

use std::collections::VecDeque;

use crate::kernel::SimTime;

/// The maximum `Retry-After`, in seconds.
const RETRY_AFTER_MAX: u64 = 32;

#[derive(Clone, Debug)]
pub(super) struct RetryAfterTracker {
    /// The rejection count for each second, oldest first. Seconds without rejections are omitted.
    seconds: VecDeque<(u64, u64)>,
    /// The current `Retry-After`, in seconds.
    retry_after: u64,
    /// The second in which `retry_after` last increased.
    last_increase: u64,
}

impl Default for RetryAfterTracker {
    fn default() -> Self {
        RetryAfterTracker { seconds: VecDeque::new(), retry_after: 1, last_increase: 0 }
    }
}

impl RetryAfterTracker {
    /// Records a rejection and returns `Retry-After` in seconds.
    pub(super) fn record_rejection(&mut self, now: SimTime) -> u64 {
        let second = now.as_secs();
        match self.seconds.back_mut() {
            Some((last, count)) if *last == second => *count += 1,
            _ => {
                self.update_retry_after(second);
                self.seconds.push_back((second, 1));
            }
        }
        self.retry_after
    }

    /// Adjusts `retry_after` to the recent rejection count, at the start of a new second.
    fn update_retry_after(&mut self, second: u64) {
        let since = |from: u64| second.saturating_sub(from);
        while self.seconds.front().is_some_and(|(from, _)| since(*from) > RETRY_AFTER_MAX) {
            self.seconds.pop_front();
        }
        let recent = self.seconds.iter().filter(|(from, _)| since(*from) <= self.retry_after);
        let count: u64 = recent.map(|(_, count)| count).sum();
        if count >= 3 * self.retry_after && since(self.last_increase) >= self.retry_after {
            self.retry_after = (self.retry_after * 2).min(RETRY_AFTER_MAX);
            self.last_increase = second;
        } else if count < self.retry_after && self.retry_after > 1 {
            self.retry_after -= 1;
        }
    }
}
