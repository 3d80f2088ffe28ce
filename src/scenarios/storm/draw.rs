//! Random sampling helpers and the per-run fault mix.
//!
//! Each run disables about half of the fault kinds, so that the rest interact more often than in a uniform
//! mix.
//! Source: Groce et al., "Swarm Testing" (2012).

use std::sync::Arc;

use crate::kernel::{Span, Stream};
use crate::scenario::faults::FaultTargets;
use crate::scenario::steps::Action;

use super::plan::{StormPlan, StormSetup, StormStep};

/// The maximum number of attempts to generate an acceptable fault.
const ATTEMPTS: usize = 20;

/// Picks a random value. Repeat a value to make it more likely.
pub(super) fn pick_random_value<T: Copy, const N: usize>(rng: &mut Stream, values: [T; N]) -> T {
    values[rng.index(N)]
}

/// Picks a random element, or `None` if the slice is empty.
pub(super) fn choose<'a, T>(rng: &mut Stream, values: &'a [T]) -> Option<&'a T> {
    if values.is_empty() { None } else { values.get(rng.index(values.len())) }
}

/// Returns `true` with the given probability in percent.
pub(super) fn sample_bool_with_percent(rng: &mut Stream, percent: u32) -> bool {
    rng.happens(percent * 10_000)
}

/// A random time within `length` after `start`, in whole milliseconds.
pub(super) fn random_time(rng: &mut Stream, start: Span, length: Span) -> Span {
    start + Span::millis(rng.below(length.as_millis().max(1)))
}

/// The fault kinds and targets enabled for one run.
#[derive(Debug)]
pub(super) struct FaultMix {
    targets: FaultTargets,
    /// Indices into [`Action::FAULTS`], each repeated according to its weight.
    kinds: Vec<usize>,
}

impl FaultMix {
    /// `weight` maps a fault keyword to its weight; 0 disables the fault.
    pub(super) fn new(
        rng: &mut Stream,
        setup: Arc<dyn StormSetup>,
        weight: impl Fn(&str) -> usize,
    ) -> FaultMix {
        let baseline = super::run_plan::load_scenario_plan(&StormPlan::new(setup, Vec::new()));
        let targets =
            FaultTargets::of(&baseline.unwrap_or_else(|error| panic!("an invalid setup: {error}")));
        let words = Action::WORDS.iter().take(Action::FAULTS.len()).enumerate();
        let weighted = |(index, word): (usize, &&str)| std::iter::repeat_n(index, weight(word));
        let mut kinds: Vec<usize> = words
            .clone()
            .filter(|_| sample_bool_with_percent(rng, 50))
            .flat_map(weighted)
            .collect();
        if kinds.is_empty() {
            kinds = words.flat_map(weighted).collect();
        }
        FaultMix { targets, kinds }
    }

    /// Generates a fault at `at` that passes `accept`, or `None` after several attempts.
    pub(super) fn sample(
        &self,
        rng: &mut Stream,
        at: Span,
        accept: impl Fn(&StormStep) -> bool,
    ) -> Option<StormStep> {
        let draw = Action::FAULTS.get(*choose(rng, &self.kinds)?)?;
        (0..ATTEMPTS)
            .find_map(|_| StormStep::from_fault(at, draw(rng, &self.targets)?).filter(&accept))
    }
}

/// Parses a fault step from scenario syntax.
pub(super) fn parse_fault(at: Span, source: &str) -> Option<StormStep> {
    let read = crate::scenario::parse_action(source, crate::ui_texts::Lang::En);
    StormStep::from_fault(at, read.unwrap_or_else(|error| panic!("{source}: {error}")))
}
