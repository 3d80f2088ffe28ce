//! Shrinks a failing run to the fewest steps that reproduce the failure with the same seed.
//!
//! Removes steps, first in halves and finally one by one, as long as the same failure occurs.
//! Source: Zeller and Hildebrandt, "Simplifying and Isolating Failure-Inducing Input" (2002).
//!
//! Simplified: steps are only removed, never weakened or rescheduled.

use std::sync::Arc;

use crate::cluster::BuildError;
use crate::scenario::plan::Plan;

use super::sweep::{Sample, sweep};
use super::variation::Variation;

/// The indices of a minimal set of steps that reproduces the failure of `sample` (its first failed
/// expectation, if any).
///
/// Errors: the cluster cannot be built, which never happens for a validated plan.
pub fn shrink(plan: &Plan, sample: &Sample) -> Result<Vec<usize>, BuildError> {
    let fails_same_way = |other: &Sample| match sample.failed_expectations().next() {
        Some(number) => other.broken.contains(&number),
        None if sample.verdict.found_a_bug() => other.verdict.found_a_bug(),
        None => other.health_failure_count() > 0,
    };
    minimize(plan.steps.len(), |indices| {
        let omitted = (0..plan.steps.len()).filter(|number| !indices.contains(number));
        let plan = Arc::new(Variation::without(omitted).apply(plan));
        Ok(sweep(&plan, sample.seed..=sample.seed, &[], &|_| {})?
            .samples
            .iter()
            .any(fails_same_way))
    })
}

/// Finds a subset of `0..count` that fails, and from which no single index can be removed.
fn minimize<E>(count: usize, fails: impl Fn(&[usize]) -> Result<bool, E>) -> Result<Vec<usize>, E> {
    let mut indices: Vec<usize> = (0..count).collect();
    let mut chunk_size = count.div_ceil(2);
    while chunk_size > 0 {
        let (before, mut at) = (indices.len(), 0);
        while at < indices.len() {
            let rest = [&indices[..at], &indices[indices.len().min(at + chunk_size)..]].concat();
            if fails(&rest)? { indices = rest } else { at += chunk_size }
        }
        // Removing a later step may have made an earlier one unnecessary.
        if chunk_size > 1 || indices.len() == before {
            chunk_size /= 2;
        }
    }
    Ok(indices)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn minimize_keeps_only_required_steps() {
        let both = |indices: &[usize]| Ok::<_, ()>(indices.contains(&3) && indices.contains(&11));
        assert_eq!(minimize(16, both), Ok(vec![3, 11]));
        assert_eq!(minimize(5, |_| Ok::<_, ()>(true)), Ok(Vec::new()));
        assert_eq!(minimize(0, |_| Ok::<_, ()>(true)), Ok(Vec::new()));
    }

    #[test]
    fn minimize_rechecks_earlier_steps_after_a_removal() {
        let fails = |indices: &[usize]| {
            Ok::<_, ()>(indices.contains(&1) && (indices.contains(&0) || !indices.contains(&2)))
        };
        assert_eq!(minimize(3, fails), Ok(vec![1]));
    }
}
