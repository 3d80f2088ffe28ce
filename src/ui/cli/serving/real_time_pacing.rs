//! Paces virtual time against the wall clock.

use std::fmt;
use std::str::FromStr;
use std::time::{Duration, Instant};

use crate::kernel::{SimTime, Span};
use crate::prompt_shell::last_job_turn;
use crate::runner::{SeekTarget, Timeline};

/// The longest time that the simulation runs before requests are polled again.
const TIME_SLICE: Duration = Duration::from_millis(2);
/// The number of simulation steps between checks of the wall clock.
const STEPS_PER_CHECK: u64 = 64;
/// The maximum lag to catch up on, such as after a suspend or on a slow machine.
const MAX_CATCH_UP: Duration = Duration::from_millis(250);
/// The sleep between two ticks of a running clock.
const TICK: Duration = Duration::from_millis(20);
/// The sleep between checks for signals and timeouts while paused.
const PAUSED_SLEEP: Duration = Duration::from_millis(200);

/// How fast virtual time passes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Speed {
    /// A multiple of real time, at least 1.
    Times(u32),
    /// As fast as possible.
    Max,
}

impl FromStr for Speed {
    type Err = String;

    fn from_str(text: &str) -> Result<Speed, String> {
        match text.parse() {
            Ok(factor @ 1..) => Ok(Speed::Times(factor)),
            Ok(0) | Err(_) if text == "max" => Ok(Speed::Max),
            Ok(0) | Err(_) => Err(text.to_owned()),
        }
    }
}

impl fmt::Display for Speed {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Speed::Times(factor) => factor.fmt(f),
            Speed::Max => f.write_str("max"),
        }
    }
}

/// Controls how fast simulated time advances while the cluster is being served.
#[derive(Debug)]
pub(crate) struct PacingClock {
    pub(crate) is_paused: bool,
    pub(crate) speed: Speed,
    /// Whether the clock moves only to the times at which the prompt's background jobs get a turn.
    pub(crate) stops_at_job_turns: bool,
    last_tick: Instant,
    /// The virtual time that `stops_at_job_turns` held back in the last tick. The next tick adds
    /// it.
    remainder: Span,
    /// The virtual time that is due but has not been simulated yet.
    backlog: Span,
}

impl PacingClock {
    pub(crate) fn new(speed: Speed, is_paused: bool) -> PacingClock {
        PacingClock {
            is_paused,
            speed,
            stops_at_job_turns: false,
            remainder: Span::ZERO,
            last_tick: Instant::now(),
            backlog: Span::ZERO,
        }
    }

    /// How long the caller may sleep before the next tick.
    pub(crate) fn sleep_duration(&self) -> Duration {
        if self.is_paused {
            PAUSED_SLEEP
        } else if self.backlog.is_zero() {
            TICK
        } else {
            Duration::ZERO
        }
    }

    /// Simulates the time that is due since the last call, for at most one time slice.
    pub(crate) fn tick(&mut self, timeline: &mut Timeline) {
        let elapsed = std::mem::replace(&mut self.last_tick, Instant::now()).elapsed();
        let span = |wall: Duration, factor: u32| {
            let nanos = u64::try_from(wall.min(MAX_CATCH_UP).as_nanos()).unwrap_or(0);
            Span::nanos(nanos).saturating_mul(factor.into())
        };
        let due = match self.speed {
            _ if self.is_paused => Span::ZERO,
            Speed::Times(factor) => (self.backlog + self.remainder + span(elapsed, factor))
                .min(span(MAX_CATCH_UP, factor)),
            Speed::Max => Span::MAX,
        };
        let mut goal = time_after(timeline, due);
        self.remainder = Span::ZERO;
        if self.stops_at_job_turns && goal < timeline.end() {
            let turn = last_job_turn(goal).max(timeline.run().now());
            (goal, self.remainder) = (turn, goal.since(turn));
        }
        let is_reached = self.is_paused || advance_one_slice(timeline, goal);
        self.backlog = if is_reached { Span::ZERO } else { goal.since(timeline.run().now()) };
    }
}

/// The time `span` after the cursor, capped at the end of the timeline.
pub(crate) fn time_after(timeline: &Timeline, span: Span) -> SimTime {
    let now = timeline.run().now();
    now + span.min(timeline.end().since(now))
}

/// Runs toward `goal` for one time slice. Returns whether it was reached or passed.
pub(crate) fn advance_one_slice(timeline: &mut Timeline, goal: SimTime) -> bool {
    let started = Instant::now();
    // A write may have moved the clock beyond the goal, and seeking would then go back.
    while timeline.run().now() <= goal && !timeline.go_on(SeekTarget::Time(goal), STEPS_PER_CHECK) {
        if started.elapsed() >= TIME_SLICE {
            return false;
        }
    }
    true
}
