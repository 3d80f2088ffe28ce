//! Replays variations of one run within an event limit, and caches the results.
//!
//! A search over replays is an ordinary function that calls [`Replays::result`] and propagates any
//! [`Interruption`]. To stay responsive, a front end calls it repeatedly with a small event budget. Finished
//! replays are read from the cache, so the result does not depend on how the work was divided.

use crate::kernel::SimTime;

use super::run::Run;
use super::variation::Variation;

/// The number of events that one search may replay. It is a count and not a time, so that every machine prints
/// the same output.
pub const MAX_REPLAYED_EVENTS: u64 = 4_000_000;

/// Why a replay has no result.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Interruption {
    /// The event budget set by [`Replays::allow`] is exhausted. The next call resumes the replay.
    Paused,
    /// The search would exceed [`MAX_REPLAYED_EVENTS`].
    OverLimit,
}

/// A variation, and the times at which its replay is examined.
type ReplayKey = (Variation, Vec<SimTime>);

#[derive(Clone, Debug)]
struct ActiveReplay<R> {
    key: ReplayKey,
    run: Run,
    next_stop: usize,
    result: R,
}

/// The replays of one search. `R` is what the search reads from a replay.
#[derive(Clone, Debug)]
pub struct Replays<R> {
    original: Run,
    remaining_events: u64,
    allowed_events: u64,
    finished: Vec<(ReplayKey, R)>,
    active: Option<Box<ActiveReplay<R>>>,
}

impl<R: Clone + Default> Replays<R> {
    /// Prepares replays of `original`. Large clusters are not replayed, as that would double the run time.
    pub fn new(original: &Run) -> Self {
        Replays {
            original: original.clone(),
            remaining_events: if original.is_large() { 0 } else { MAX_REPLAYED_EVENTS },
            allowed_events: 0,
            finished: Vec::new(),
            active: None,
        }
    }

    /// The original, unmodified run.
    pub const fn original(&self) -> &Run {
        &self.original
    }

    /// Sets the number of events after which the replays pause.
    pub const fn allow(&mut self, events: u64) {
        self.allowed_events = events;
    }

    /// Whether `count` replays, each with as many events as the original run, fit within the event limit.
    pub fn can_afford(&self, count: usize) -> bool {
        let needed = self.original.steps().saturating_mul(count as u64);
        !self.original.is_large() && needed <= MAX_REPLAYED_EVENTS
    }

    /// Replays a variation up to the last of `stops`, and calls `examine` at each of them.
    ///
    /// Errors: the replay has paused, or the limit is reached.
    pub fn result(
        &mut self,
        variation: &Variation,
        stops: &[SimTime],
        examine: &dyn Fn(&Run, SimTime, &mut R),
    ) -> Result<R, Interruption> {
        let key = (variation.clone(), stops.to_vec());
        if let Some((_, result)) = self.finished.iter().find(|(other, _)| *other == key) {
            return Ok(result.clone());
        }
        let mut replay = match self.active.take().filter(|replay| replay.key == key) {
            Some(replay) => replay,
            None => self.start(key)?,
        };
        while let Some(&stop) = stops.get(replay.next_stop) {
            if let Err(interruption) = self.play_until(&mut replay.run, stop) {
                self.active = Some(replay);
                return Err(interruption);
            }
            examine(&replay.run, stop, &mut replay.result);
            replay.next_stop += 1;
        }
        self.finished.push((replay.key, replay.result.clone()));
        Ok(replay.result)
    }

    fn start(&mut self, key: ReplayKey) -> Result<Box<ActiveReplay<R>>, Interruption> {
        self.check_limits()?;
        // This cannot fail: the original cluster was built, and neither steps nor validated settings can make
        // the build fail.
        let mut run = key.0.start(&self.original).ok_or(Interruption::OverLimit)?;
        run.skip_inspection();
        run.inherit_restarts(&self.original, !key.0.added.is_empty());
        Ok(Box::new(ActiveReplay { key, run, next_stop: 0, result: R::default() }))
    }

    const fn check_limits(&self) -> Result<(), Interruption> {
        match (self.remaining_events, self.allowed_events) {
            (0, _) => Err(Interruption::OverLimit),
            (_, 0) => Err(Interruption::Paused),
            _ => Ok(()),
        }
    }

    fn play_until(&mut self, run: &mut Run, stop: SimTime) -> Result<(), Interruption> {
        let stop = stop.min(run.plan().until);
        loop {
            self.check_limits()?;
            if !run.step_until(stop) {
                run.play_until(stop);
                return Ok(());
            }
            self.remaining_events -= 1;
            self.allowed_events -= 1;
        }
    }
}
