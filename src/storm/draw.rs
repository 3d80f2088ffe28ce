//! Random choices for plans, and each run's own mix of the registered faults.
//!
//! A run leaves out about half of the faults, so that the others meet more often than in an even mix.
//! Source: Groce et al., "Swarm Testing" (2012).

use std::sync::Arc;

use crate::kernel::{Span, Stream};
use crate::scenario::faults::FaultTargets;
use crate::scenario::steps::Action;

use super::plan::{Plan, Setup, Step};

/// How often a fault is drawn before it is given up.
const ATTEMPTS: usize = 20;

/// One of some values; repeat a value to make it likelier.
pub(super) fn one_of<T: Copy, const N: usize>(random: &mut Stream, values: [T; N]) -> T {
    values[random.index(N)]
}

/// One item of a list, unless it is empty.
pub(super) fn item<'a, T>(random: &mut Stream, all: &'a [T]) -> Option<&'a T> {
    if all.is_empty() { None } else { all.get(random.index(all.len())) }
}

/// True in so many of a hundred cases.
pub(super) fn percent(random: &mut Stream, share: u32) -> bool {
    random.happens(share * 10_000)
}

/// A whole millisecond within `length` after `start`.
pub(super) fn moment(random: &mut Stream, start: Span, length: Span) -> Span {
    start + Span::millis(random.below(length.as_millis().max(1)))
}

/// The faults of one run.
#[derive(Debug)]
pub(super) struct FaultMix {
    targets: FaultTargets,
    /// Places in [`Action::FAULTS`], each as often as its weight.
    kinds: Vec<usize>,
}

impl FaultMix {
    /// `weight` gives a fault's weight by its word; 0 leaves it out of every run.
    pub(super) fn new(
        random: &mut Stream,
        setup: Arc<dyn Setup>,
        weight: impl Fn(&str) -> usize,
    ) -> FaultMix {
        let calm = super::runner::load(&Plan::new(setup, Vec::new()));
        let targets =
            FaultTargets::of(&calm.unwrap_or_else(|why| panic!("an invalid setup: {why}")));
        let words = Action::WORDS.iter().take(Action::FAULTS.len()).enumerate();
        let weighted = |(place, word): (usize, &&str)| std::iter::repeat_n(place, weight(word));
        let mut kinds: Vec<usize> =
            words.clone().filter(|_| percent(random, 50)).flat_map(weighted).collect();
        if kinds.is_empty() {
            kinds = words.flat_map(weighted).collect();
        }
        FaultMix { targets, kinds }
    }

    /// A fault at this time that `fits`; none if several attempts find none.
    pub(super) fn draw(
        &self,
        random: &mut Stream,
        at: Span,
        fits: impl Fn(&Step) -> bool,
    ) -> Option<Step> {
        let draw = Action::FAULTS.get(*item(random, &self.kinds)?)?;
        (0..ATTEMPTS).find_map(|_| Step::of_fault(at, draw(random, &self.targets)?).filter(&fits))
    }
}

/// A fault that a kind spells itself.
pub(super) fn spelled(at: Span, words: &str) -> Option<Step> {
    let read = crate::scenario::action(words, crate::texts::Lang::En);
    Step::of_fault(at, read.unwrap_or_else(|why| panic!("{words}: {why}")))
}
