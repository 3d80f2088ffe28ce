//! Simulates an infinite shell loop for as long as needed to record the container's output.

use super::control_flow::LoopControl;
use super::interpreter::{CommandPosition, Interpreter, ShellFlow, Termination};
use super::parser::ShellNode;
use super::transcript::CommandEffect;

/// The maximum total number of commands to run while simulating extra iterations of infinite loops to record
/// their output.
const MAX_STEPS: u32 = 30_000;
/// How many trailing iterations are recorded when all iterations are identical.
const MAX_RECORDED_ITERATIONS: u64 = 1_000;
/// The limit on consecutive zero-duration iterations.
const MAX_INSTANT_ITERATIONS: u32 = 100;

/// A `while` or `until` loop.
#[derive(Clone, Copy)]
pub(super) struct WhileLoop<'n> {
    pub(super) until: bool,
    /// The condition and the body.
    pub(super) parts: &'n (ShellNode, ShellNode),
    pub(super) step: Option<&'n str>,
}

impl Interpreter<'_> {
    /// Runs further iterations of a loop that is considered infinite. If `may_end` is set, the loop still
    /// exits when a Service becomes available.
    pub(super) fn continue_loop(
        &mut self,
        repeated: WhileLoop<'_>,
        may_end: bool,
        position: CommandPosition,
    ) -> ShellFlow {
        let never = ShellFlow::End(Termination::Never);
        let Some(recorder) = self.recorder.filter(|_| self.forks == 0 && self.is_logging()) else {
            self.record_change("/");
            return never;
        };
        let (steps, mut instant_iterations) = (self.steps, 0);
        while self.elapsed <= recorder.until {
            let (start, changes, before) = (self.elapsed, self.changes, recorder.counts.get());
            if before.steps > MAX_STEPS || instant_iterations > MAX_INSTANT_ITERATIONS {
                self.record_effect(CommandEffect::Truncated);
                return never;
            }
            self.steps = 0;
            let end = self.run_iteration(repeated, position);
            let spent = std::mem::replace(&mut self.steps, steps);
            recorder.update_counts(|counts| counts.steps += spent + 1);
            if let Some(flow) = end {
                return if may_end { flow } else { never };
            }
            let (after, period) = (recorder.counts.get(), self.elapsed - start);
            let is_waiting = after.missed > before.missed;
            if after.found > before.found && !is_waiting {
                // It is unknown whether the Service kept responding.
                self.print_unknown_placeholder();
                self.record_change("/");
                return never;
            }
            let is_periodic = self.changes == changes && !is_waiting;
            if is_periodic && after.effects == before.effects {
                return never;
            }
            instant_iterations = if period.is_zero() { instant_iterations + 1 } else { 0 };
            let left = (recorder.until - self.elapsed).as_nanos().checked_div(period.as_nanos());
            if let Some(left) = left.filter(|left| is_periodic && *left > MAX_RECORDED_ITERATIONS) {
                self.record_effect(CommandEffect::Truncated);
                self.elapsed += period.saturating_mul(left - MAX_RECORDED_ITERATIONS);
            }
        }
        recorder.note_next_effect_time(self.elapsed);
        never
    }

    /// Runs one iteration. Returns the control flow if the loop exits.
    fn run_iteration(
        &mut self,
        repeated: WhileLoop<'_>,
        position: CommandPosition,
    ) -> Option<ShellFlow> {
        let flow =
            self.run_node(&repeated.parts.0, CommandPosition { last: false, is_condition: true });
        if flow != ShellFlow::Next {
            return Some(flow);
        }
        let Some(code) = self.status else {
            self.print_unknown_placeholder();
            return Some(ShellFlow::End(Termination::Never));
        };
        if (code == 0) == repeated.until {
            self.status = Some(0);
            return Some(ShellFlow::Next);
        }
        if let LoopControl::Exit(flow) = self
            .run_node(&repeated.parts.1, CommandPosition { last: false, ..position })
            .loop_control()
        {
            return Some(flow);
        }
        if let Some(step) = repeated.step {
            let _ = self.eval_arithmetic(step);
        }
        None
    }
}
