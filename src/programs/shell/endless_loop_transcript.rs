//! Continues an endless loop for a transcript, up to the age that the transcript covers.

use super::control_flow::Round;
use super::interpreter::{Flow, Place, Play, Way};
use super::parser::Node;
use super::transcript::Effect;

/// The most commands that all loops of a transcript are continued for.
const STEPS_MAX: u32 = 30_000;
/// Of iterations that are all alike, only the last so many are recorded.
const ITERATIONS_KEPT: u64 = 1_000;
/// The most consecutive iterations that take no time.
const INSTANT_ITERATIONS_MAX: u32 = 100;

/// A `while` or `until` loop.
#[derive(Clone, Copy)]
pub(super) struct Loop<'n> {
    pub(super) until: bool,
    /// The condition and the body.
    pub(super) both: &'n (Node, Node),
    pub(super) step: Option<&'n str>,
}

impl Play<'_> {
    /// The model takes this loop for endless. `may_end`: it still ends when a Service appears.
    pub(super) fn continue_loop(&mut self, own: Loop<'_>, may_end: bool, place: Place) -> Flow {
        let never = Flow::End(Way::Never);
        let Some(recorder) = self.recorder.filter(|_| self.forks == 0 && self.is_logging()) else {
            self.record_change("/");
            return never;
        };
        let (steps, mut instant_iterations) = (self.steps, 0);
        while self.elapsed <= recorder.until {
            let (start, changes, before) = (self.elapsed, self.changes, recorder.counts.get());
            if before.steps > STEPS_MAX || instant_iterations > INSTANT_ITERATIONS_MAX {
                self.record(Effect::Omits);
                return never;
            }
            self.steps = 0;
            let end = self.iterate(own, place);
            let spent = std::mem::replace(&mut self.steps, steps);
            recorder.count(|counts| counts.steps += spent + 1);
            if let Some(flow) = end {
                return if may_end { flow } else { never };
            }
            let (after, period) = (recorder.counts.get(), self.elapsed - start);
            let is_waiting = after.missed > before.missed;
            if after.found > before.found && !is_waiting {
                // Nothing records whether the Service went on answering.
                self.print_unknown();
                self.record_change("/");
                return never;
            }
            let is_periodic = self.changes == changes && !is_waiting;
            if is_periodic && after.effects == before.effects {
                return never;
            }
            instant_iterations = if period.is_zero() { instant_iterations + 1 } else { 0 };
            let left = (recorder.until - self.elapsed).as_nanos().checked_div(period.as_nanos());
            if let Some(left) = left.filter(|left| is_periodic && *left > ITERATIONS_KEPT) {
                self.record(Effect::Omits);
                self.elapsed += period.saturating_mul(left - ITERATIONS_KEPT);
            }
        }
        recorder.continues_at(self.elapsed);
        never
    }

    /// One iteration; what follows the loop, if it is the last.
    fn iterate(&mut self, own: Loop<'_>, place: Place) -> Option<Flow> {
        let flow = self.node(&own.both.0, Place { last: false, asked: true });
        if flow != Flow::Next {
            return Some(flow);
        }
        let Some(code) = self.status else {
            self.print_unknown();
            return Some(Flow::End(Way::Never));
        };
        if (code == 0) == own.until {
            self.status = Some(0);
            return Some(Flow::Next);
        }
        if let Round::Over(flow) = self.node(&own.both.1, Place { last: false, ..place }).round() {
            return Some(flow);
        }
        if let Some(step) = own.step {
            let _ = self.sum(step);
        }
        None
    }
}
