//! Grades a submission with additional random seeds, in parallel. The result does not depend on the number of
//! threads.

use std::ops::RangeInclusive;
use std::sync::atomic::{AtomicU64, Ordering};

use crate::runner::each;
use crate::simulation_texts::Lang;

use super::grading::{CheckResult, Submission};
use super::grading_runs::{Detail, run_checks_and_rules};
use crate::exercises::exercise_schema::Exercise;

/// Grades one seed without explaining a failure, so its runs can stop as soon as a failure is certain.
///
/// Errors: a run could not start, which is a bug in the exercise.
pub fn check_seed(
    exercise: &Exercise,
    work: &Submission,
    seed: u64,
) -> Result<Vec<CheckResult>, String> {
    let Submission::Scenario(parsed) = work else { return Ok(Vec::new()) };
    Ok(run_checks_and_rules(exercise, &parsed.0, Some(seed), Detail::Outcome, Lang::En)?.0)
}

/// Returns the lowest seed that fails.
///
/// Errors: the same as for [`check_seed`].
pub fn find_failing_seed(
    exercise: &Exercise,
    work: &Submission,
    seeds: RangeInclusive<u64>,
) -> Result<Option<u64>, String> {
    let found = find_lowest(seeds, |seed| match check_seed(exercise, work, seed) {
        Ok(lines) => lines.iter().any(|line| !line.held).then_some(Ok(seed)),
        Err(error) => Some(Err(error)),
    });
    found.transpose()
}

/// Returns the first `Some` that `probe` produces, in seed order. Seeds are started in ascending order, and
/// no higher seed is started once a result is found.
pub fn find_lowest<T: Send>(
    seeds: RangeInclusive<u64>,
    probe: impl Fn(u64) -> Option<T> + Sync,
) -> Option<T> {
    let (next, last) = (AtomicU64::new(*seeds.start()), AtomicU64::new(*seeds.end()));
    // Take seeds from a shared counter so that low seeds are tried first. If the range were split among the
    // threads, some would start in the middle.
    let finds = each(vec![(); seeds.count()], |()| {
        let seed = next.fetch_add(1, Ordering::SeqCst);
        let found = (seed <= last.load(Ordering::SeqCst)).then(|| probe(seed))??;
        last.fetch_min(seed, Ordering::SeqCst);
        Some((seed, found))
    });
    finds.into_iter().flatten().min_by_key(|(seed, _)| *seed).map(|(_, found)| found)
}
