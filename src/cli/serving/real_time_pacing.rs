//! Paces virtual time against the wall clock.

use std::fmt;
use std::str::FromStr;
use std::time::{Duration, Instant};

use crate::kernel::{SimTime, Span};
use crate::lab::{Goal, Timeline};

/// The simulation plays for at most so long before requests are looked at again.
const SLICE: Duration = Duration::from_millis(2);
/// Steps between two looks at the wall clock.
const STEPS: u64 = 64;
/// Wall time beyond this is not made up for, as after a suspend or when the machine is too slow.
const ARREARS_MAX: Duration = Duration::from_millis(250);
/// The sleep between two moves of a playing clock.
const TICK: Duration = Duration::from_millis(20);
/// The sleep of a paused clock, between looks at signals and timeouts.
const REST: Duration = Duration::from_millis(200);

/// How fast virtual time passes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(in crate::cli) enum Speed {
    /// So many times as fast as real time; at least 1.
    Times(u32),
    /// As fast as the machine plays.
    Max,
}

impl FromStr for Speed {
    type Err = String;

    fn from_str(word: &str) -> Result<Speed, String> {
        match word.parse() {
            Ok(factor @ 1..) => Ok(Speed::Times(factor)),
            Ok(0) | Err(_) if word == "max" => Ok(Speed::Max),
            Ok(0) | Err(_) => Err(word.to_owned()),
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

/// The pace of a served timeline.
#[derive(Debug)]
pub(in crate::cli) struct Clock {
    /// Whether virtual time stands.
    pub(in crate::cli) is_paused: bool,
    /// How fast it passes otherwise.
    pub(in crate::cli) speed: Speed,
    played: Instant,
    /// Virtual time that is due and was not played yet.
    owed: Span,
}

impl Clock {
    pub(in crate::cli) fn new(speed: Speed, is_paused: bool) -> Clock {
        Clock { is_paused, speed, played: Instant::now(), owed: Span::ZERO }
    }

    /// How long nothing needs to be played.
    pub(super) fn patience(&self) -> Duration {
        if self.is_paused {
            REST
        } else if self.owed.is_zero() {
            TICK
        } else {
            Duration::ZERO
        }
    }

    /// Plays what has become due since the last call, for one slice of wall time at most.
    pub(in crate::cli) fn play(&mut self, timeline: &mut Timeline) {
        let passed = std::mem::replace(&mut self.played, Instant::now()).elapsed();
        let span = |wall: Duration, factor: u32| {
            let nanos = u64::try_from(wall.min(ARREARS_MAX).as_nanos()).unwrap_or(0);
            Span::nanos(nanos).saturating_mul(factor.into())
        };
        let due = match self.speed {
            _ if self.is_paused => Span::ZERO,
            Speed::Times(factor) => {
                (self.owed + span(passed, factor)).min(span(ARREARS_MAX, factor))
            }
            Speed::Max => Span::MAX,
        };
        let goal = later(timeline, due);
        let is_there = self.is_paused || advance(timeline, goal);
        self.owed = if is_there { Span::ZERO } else { goal.since(timeline.run().now()) };
    }
}

/// The moment `span` after the cursor, or the end.
pub(in crate::cli) fn later(timeline: &Timeline, span: Span) -> SimTime {
    let now = timeline.run().now();
    now + span.min(timeline.end().since(now))
}

/// Plays toward `goal` for one slice of wall time; true when it is reached or passed.
pub(super) fn advance(timeline: &mut Timeline, goal: SimTime) -> bool {
    let began = Instant::now();
    // A write may have moved the clock beyond the goal, and seeking would then go back.
    while timeline.run().now() <= goal && !timeline.go_on(Goal::Time(goal), STEPS) {
        if began.elapsed() >= SLICE {
            return false;
        }
    }
    true
}
