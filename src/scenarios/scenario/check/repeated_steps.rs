//! Checks the fields `every` and `times` of steps.

use super::ScenarioChecker;
use crate::diagnostic::Diagnostic;
use crate::limits::REPEATED_STEPS;
use crate::schema::Step;
use crate::simulation_texts::diagnostics::contradictions::{BAD_REPETITION, TOO_MANY_REPETITIONS};

/// Checks one entry of the written list. `steps` are its repetitions.
pub(super) fn check_repetition(steps: &[Step], check: &mut ScenarioChecker<'_>) {
    let Some(step) = steps.first() else { return };
    let span = match (&step.every, &step.times) {
        (None, None) => return,
        (Some(every), None) => every.span,
        (Some(every), Some(_)) if every.value.0.is_zero() => every.span,
        (Some(_), Some(times)) if times.value > 0 => {
            if times.value != steps.len() as u64 {
                let error = Diagnostic::error(&TOO_MANY_REPETITIONS, check.location(times.span));
                check.push_diagnostic(error.arg("most", REPEATED_STEPS.to_string()));
            }
            return;
        }
        (_, Some(times)) => times.span,
    };
    check.push_diagnostic(Diagnostic::error(&BAD_REPETITION, check.location(span)));
}
