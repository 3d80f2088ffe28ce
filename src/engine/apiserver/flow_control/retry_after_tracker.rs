//! Tracks rejected requests to compute `Retry-After`, which grows with their number.
//!
//! Source: kubernetes/apiserver:pkg/util/flowcontrol/dropped_requests_tracker.go.

use std::collections::VecDeque;

use crate::kernel::SimTime;

/// The longest time \[s\].
const RETRY_AFTER_MAX: u64 = 32;

/// How many were sent away, and what they are told.
#[derive(Clone, Debug)]
pub(super) struct Dropped {
    /// Seconds with somebody who was sent away, and how many, oldest first.
    seconds: VecDeque<(u64, u64)>,
    /// What they are told \[s\].
    retry_after: u64,
    /// The second in which that last grew.
    grown: u64,
}

impl Default for Dropped {
    fn default() -> Self {
        Dropped { seconds: VecDeque::new(), retry_after: 1, grown: 0 }
    }
}

impl Dropped {
    /// One more; gives the header `Retry-After` \[s\].
    pub(super) fn count(&mut self, now: SimTime) -> u64 {
        let second = now.as_secs();
        match self.seconds.back_mut() {
            Some((last, count)) if *last == second => *count += 1,
            _ => {
                self.judge(second);
                self.seconds.push_back((second, 1));
            }
        }
        self.retry_after
    }

    /// A new second begins: what the last ones were like.
    fn judge(&mut self, second: u64) {
        let since = |from: u64| second.saturating_sub(from);
        while self.seconds.front().is_some_and(|(from, _)| since(*from) > RETRY_AFTER_MAX) {
            self.seconds.pop_front();
        }
        let recent = self.seconds.iter().filter(|(from, _)| since(*from) <= self.retry_after);
        let count: u64 = recent.map(|(_, count)| count).sum();
        if count >= 3 * self.retry_after && since(self.grown) >= self.retry_after {
            self.retry_after = (self.retry_after * 2).min(RETRY_AFTER_MAX);
            self.grown = second;
        } else if count < self.retry_after && self.retry_after > 1 {
            self.retry_after -= 1;
        }
    }
}
