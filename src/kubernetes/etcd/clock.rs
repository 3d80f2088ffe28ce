//! The clocks of a member's host, which faults can skew.
//!
//! Go measures durations with the monotonic clock, so setting the wall clock does not affect ticks, leases or
//! timeouts.
//! Source: pkg.go.dev/time, "Monotonic Clocks"; etcd-io/etcd:server/lease/lease.go.

use crate::kernel::{SimTime, Span};

/// The rate of an accurate clock, in parts per million.
pub(super) const NOMINAL_RATE: u32 = 1_000_000;

/// A monotonic clock and a wall clock.
#[derive(Debug, Clone, Copy)]
pub(super) struct MemberClock {
    /// The simulation time at which the clock starts running. Until then, its value stays at `reading`.
    running_since: SimTime,
    reading: SimTime,
    /// The clock speed, in parts per million of the nominal rate.
    rate: u32,
    /// The wall clock's offset from the monotonic clock, in milliseconds.
    wall_ahead_ms: i64,
}

impl Default for MemberClock {
    fn default() -> Self {
        MemberClock {
            running_since: SimTime::ZERO,
            reading: SimTime::ZERO,
            rate: NOMINAL_RATE,
            wall_ahead_ms: 0,
        }
    }
}

impl MemberClock {
    /// The monotonic clock's reading at simulation time `now`.
    pub(super) fn monotonic_at(&self, now: SimTime) -> SimTime {
        let elapsed = now.since(self.running_since);
        if self.rate == NOMINAL_RATE {
            return self.reading + elapsed;
        }
        self.reading + elapsed.scaled(self.rate.into(), NOMINAL_RATE.into())
    }

    /// The simulation time until the clock reads `deadline`, capped at `max` because the rate may change.
    pub(super) fn time_until(&self, deadline: SimTime, now: SimTime, max: Span) -> Span {
        let remaining = deadline.since(self.monotonic_at(now));
        let running = match self.rate {
            0 => max,
            NOMINAL_RATE => remaining,
            // Round up, so that the deadline has passed when the timer fires.
            rate => remaining.scaled(NOMINAL_RATE.into(), rate.into()).min(max) + Span::nanos(1),
        };
        (self.running_since.since(now) + running).min(max)
    }

    /// The wall clock's offset from simulation time.
    pub(super) fn skew_ms(&self, now: SimTime) -> i64 {
        let reading = self.monotonic_at(now);
        self.wall_ahead_ms
            .saturating_add(span_to_millis(reading.since(now)) - span_to_millis(now.since(reading)))
    }

    pub(super) fn set_rate(&mut self, rate: u32, now: SimTime) {
        self.reset_reference_time(now);
        self.rate = rate;
    }

    pub(super) fn shift_wall_clock(&mut self, offset: Span, back: bool) {
        let offset = if back { -span_to_millis(offset) } else { span_to_millis(offset) };
        self.wall_ahead_ms = self.wall_ahead_ms.saturating_add(offset);
    }

    /// A monotonic clock cannot go backwards, so a backward jump pauses it instead.
    pub(super) fn shift_monotonic_clock(&mut self, offset: Span, back: bool, now: SimTime) {
        self.reset_reference_time(now);
        if back {
            self.running_since += offset;
        } else {
            self.reading += offset;
        }
    }

    fn reset_reference_time(&mut self, now: SimTime) {
        (self.reading, self.running_since) = (self.monotonic_at(now), self.running_since.max(now));
    }
}

fn span_to_millis(span: Span) -> i64 {
    i64::try_from(span.as_millis()).unwrap_or(i64::MAX)
}
