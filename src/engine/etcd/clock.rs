//! The clocks of a member's machine, which faults can make wrong.
//!
//! Go measures durations with the monotonic clock, so ticks, leases and time-outs follow only that
//! one. Setting the wall clock changes none of them.
//! Source: pkg.go.dev/time, "Monotonic Clocks"; etcd-io/etcd:server/lease/lease.go.

use crate::kernel::{SimTime, Span};

/// The rate of a good clock. Unit: millionths.
pub(super) const TRUE_RATE: u32 = 1_000_000;

/// A monotonic clock and a wall clock.
#[derive(Debug, Clone, Copy)]
pub(super) struct Clock {
    /// From this true time on it runs; before that it stands at `shown`.
    from: SimTime,
    shown: SimTime,
    /// Unit: millionths of the true rate.
    rate: u32,
    /// How far the wall clock was set ahead of the monotonic one. Unit: milliseconds.
    wall_ahead_ms: i64,
}

impl Default for Clock {
    fn default() -> Self {
        Clock { from: SimTime::ZERO, shown: SimTime::ZERO, rate: TRUE_RATE, wall_ahead_ms: 0 }
    }
}

impl Clock {
    /// What the monotonic clock shows at a true time.
    pub(super) fn at(&self, now: SimTime) -> SimTime {
        let passed = now.since(self.from);
        if self.rate == TRUE_RATE {
            return self.shown + passed;
        }
        self.shown + passed.scaled(self.rate.into(), TRUE_RATE.into())
    }

    /// The true time until it shows `deadline`, but no more than `most`: its rate may change.
    pub(super) fn until(&self, deadline: SimTime, now: SimTime, most: Span) -> Span {
        let left = deadline.since(self.at(now));
        let running = match self.rate {
            0 => most,
            TRUE_RATE => left,
            // Rounded up, so that the deadline has passed when the timer rings.
            rate => left.scaled(TRUE_RATE.into(), rate.into()).min(most) + Span::nanos(1),
        };
        (self.from.since(now) + running).min(most)
    }

    /// How far the wall clock is ahead of the true time. Unit: milliseconds.
    pub(super) fn skew_ms(&self, now: SimTime) -> i64 {
        let shown = self.at(now);
        self.wall_ahead_ms.saturating_add(millis(shown.since(now)) - millis(now.since(shown)))
    }

    pub(super) fn set_rate(&mut self, rate: u32, now: SimTime) {
        self.rebase(now);
        self.rate = rate;
    }

    pub(super) fn set_wall(&mut self, by: Span, back: bool) {
        let by = if back { -millis(by) } else { millis(by) };
        self.wall_ahead_ms = self.wall_ahead_ms.saturating_add(by);
    }

    /// A monotonic clock never goes back: it stands still until it has lost that much.
    pub(super) fn jump(&mut self, by: Span, back: bool, now: SimTime) {
        self.rebase(now);
        if back {
            self.from += by;
        } else {
            self.shown += by;
        }
    }

    fn rebase(&mut self, now: SimTime) {
        (self.shown, self.from) = (self.at(now), self.from.max(now));
    }
}

fn millis(span: Span) -> i64 {
    i64::try_from(span.as_millis()).unwrap_or(i64::MAX)
}
