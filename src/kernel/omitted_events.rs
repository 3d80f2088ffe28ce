//! Counts the events that were left out because their delivery would do nothing, each from the time it was due.
//!
//! A budget that grows with a run's events can decide what an explanation says. One that adds this count, as that of a
//! problem's history does, stays the same when an event is left out.

use std::cmp::Reverse;
use std::collections::BinaryHeap;

use super::time::SimTime;

#[derive(Clone, Debug, Default)]
pub(super) struct OmittedEvents {
    past: u64,
    /// The due times that had not passed at the latest call of `record`.
    upcoming: BinaryHeap<Reverse<SimTime>>,
}

impl OmittedEvents {
    pub(super) fn record(&mut self, due: SimTime, now: SimTime) {
        while self.upcoming.peek().is_some_and(|Reverse(earliest)| *earliest <= now) {
            self.upcoming.pop();
            self.past += 1;
        }
        self.upcoming.push(Reverse(due));
    }

    pub(super) fn count(&self, now: SimTime) -> u64 {
        self.past + self.upcoming.iter().filter(|Reverse(due)| *due <= now).count() as u64
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn event_counts_from_its_due_time() {
        let (mut omitted, at) = (OmittedEvents::default(), SimTime::from_secs);
        omitted.record(at(10), at(0));
        omitted.record(at(2), at(1));
        omitted.record(at(4), at(3));
        assert_eq!([3, 4, 9, 10].map(|now| omitted.count(at(now))), [1, 2, 2, 3]);
    }
}
