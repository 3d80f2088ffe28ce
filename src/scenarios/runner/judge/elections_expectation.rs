//! Evaluates the `elections` expectation.

use std::ops::RangeInclusive;

use crate::kernel::SimTime;
use crate::observe::Observation;
use crate::observed_value::ObservedValue;
use crate::predicate_evaluation::is_within_bounds;
use crate::scenario::expect::elections::Elections;

use super::ExpectationOutcome;

/// The time of the election that makes the count exceed its upper bound.
pub(super) fn first_surplus_election(
    spec: &Elections,
    window: RangeInclusive<SimTime>,
    observation: &Observation,
) -> Option<SimTime> {
    let max = usize::try_from(spec.max_count()?).ok()?;
    Some(observation.metrics.won_elections(spec.of.into(), window).nth(max)?.at)
}

/// Too many elections are reported at the first one that is too many, and too few at the end of the window.
pub(super) fn check_elections(
    spec: &Elections,
    window: RangeInclusive<SimTime>,
    observation: &Observation,
) -> ExpectationOutcome {
    let won = || observation.metrics.won_elections(spec.of.into(), window.clone());
    let count = won().count() as u64;
    if is_within_bounds(count, (spec.at_least, spec.at_most, spec.exactly)) {
        return ExpectationOutcome::Held(None);
    }

    let last_winner = won().last().map(|last| observation.directory.name(last.winner));
    let at = first_surplus_election(spec, window.clone(), observation).unwrap_or(*window.end());
    ExpectationOutcome::violated(at, ObservedValue::Elections { count, last_winner })
}
