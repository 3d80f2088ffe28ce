//! Shrinks a failing run to the fewest steps that reproduce the failure with the same seed.
//!
//! Steps are left out, first in halves and at last one by one, for as long as the same thing fails.
//! Source: Zeller and Hildebrandt, "Simplifying and Isolating Failure-Inducing Input" (2002).
//!
//! Simplified: steps are only left out; none is made milder or moved in time.

use std::sync::Arc;

use crate::cluster::BuildError;
use crate::scenario::plan::Plan;

use super::sweep::{Sample, sweep};

/// The numbers of the steps that are needed for the failure of `sample`: of its first broken
/// expectation, where it has one. No single one of them can be left out.
///
/// Errors: the plan's cluster cannot be built (a checked plan's can).
pub fn shrink(plan: &Plan, sample: &Sample) -> Result<Vec<usize>, BuildError> {
    let same = |other: &Sample| match sample.failed_expectations().next() {
        Some(number) => other.broken.contains(&number),
        None if sample.violations > 0 => other.violations > 0,
        None => other.down > 0,
    };
    fewest(plan.steps.len(), |kept| {
        let steps = kept.iter().map(|number| plan.steps[*number].clone()).collect();
        let plan = Arc::new(Plan { steps, ..plan.clone() });
        Ok(sweep(&plan, sample.seed..=sample.seed, &[], &|_| {})?.samples.iter().any(same))
    })
}

/// Of the numbers below `all`, some for which `fails` is true, and for no fewer by one.
fn fewest<E>(all: usize, fails: impl Fn(&[usize]) -> Result<bool, E>) -> Result<Vec<usize>, E> {
    let mut kept: Vec<usize> = (0..all).collect();
    let mut bite = all.div_ceil(2);
    while bite > 0 {
        let (before, mut at) = (kept.len(), 0);
        while at < kept.len() {
            let rest = [&kept[..at], &kept[kept.len().min(at + bite)..]].concat();
            if fails(&rest)? { kept = rest } else { at += bite }
        }
        // A step that was needed may be so no longer, now that a later one is gone.
        if bite > 1 || kept.len() == before {
            bite /= 2;
        }
    }
    Ok(kept)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn what_is_left_is_needed() {
        let both = |kept: &[usize]| Ok::<_, ()>(kept.contains(&3) && kept.contains(&11));
        assert_eq!(fewest(16, both), Ok(vec![3, 11]));
        assert_eq!(fewest(5, |_| Ok::<_, ()>(true)), Ok(Vec::new()));
        assert_eq!(fewest(0, |_| Ok::<_, ()>(true)), Ok(Vec::new()));
    }

    #[test]
    fn a_step_that_only_undoes_a_later_one_goes_after_it() {
        let fails = |kept: &[usize]| {
            Ok::<_, ()>(kept.contains(&1) && (kept.contains(&0) || !kept.contains(&2)))
        };
        assert_eq!(fewest(3, fails), Ok(vec![1]));
    }
}
