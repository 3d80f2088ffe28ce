//! Detects an `eventually` that was met only by the state from before a step.
//!
//! A pod still counts as ready for about 50 s after its node has crashed. So a window that opens at the crash is met
//! at once, even if the pod then goes down for good.

use crate::kernel::SimTime;

/// What a step can do to the state that predicates read.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum StepImpact {
    /// It only reads, like `kubectl get`.
    None,
    /// It can change the state, but is neither a fault nor a write: the end of a fault, a change of load, or
    /// `kubectl exec`.
    Indirect,
    /// It is a fault or a write.
    Direct,
}

/// The state of a predicate that was true just before the latest step at or before the window's start.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct PriorState {
    /// The time of that step.
    step_at: Option<SimTime>,
    phase: Phase,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
enum Phase {
    /// The expectation does not depend on the state from before a step.
    #[default]
    Irrelevant,
    /// The predicate has been true since before the step.
    Lasting,
    /// It turned false in the window at this time, and has been false since.
    Ended(SimTime),
}

/// The times of a step, and of the end of the earlier state that met the expectation.
#[derive(Clone, Copy, Debug)]
pub(crate) struct EndedState {
    pub(crate) step_at: SimTime,
    pub(crate) ended_at: SimTime,
}

impl PriorState {
    /// `holds` is the predicate's value just before a step that is not after the window's start.
    pub(super) fn before_step(now: SimTime, holds: bool) -> PriorState {
        PriorState {
            step_at: Some(now),
            phase: if holds { Phase::Lasting } else { Phase::Irrelevant },
        }
    }

    /// Steps at the same time count as one, so that the effect of the first is not taken for an earlier state.
    pub(super) fn has_seen_step_at(&self, now: SimTime) -> bool {
        self.step_at == Some(now)
    }

    /// A fault or write within the window may be what ends the state, and the expectation was not about that one.
    pub(super) fn on_later_step(&mut self, impact: StepImpact) {
        if impact == StepImpact::Direct && self.phase == Phase::Lasting {
            self.phase = Phase::Irrelevant;
        }
    }

    pub(super) fn is_relevant(&self) -> bool {
        self.phase != Phase::Irrelevant
    }

    pub(super) fn update(&mut self, now: SimTime, holds: bool, is_window_open: bool) {
        self.phase = match (self.phase, holds) {
            (Phase::Lasting, false) if is_window_open => Phase::Ended(now),
            // From here on, whatever meets the expectation has happened after the step.
            (Phase::Lasting, false) | (Phase::Ended(_), true) => Phase::Irrelevant,
            (Phase::Lasting, true) | (Phase::Ended(_), false) | (Phase::Irrelevant, _) => {
                self.phase
            }
        };
    }

    pub(super) fn ended(&self) -> Option<EndedState> {
        let Phase::Ended(ended_at) = self.phase else { return None };
        Some(EndedState { step_at: self.step_at?, ended_at })
    }
}
