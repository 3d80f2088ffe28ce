//! Grades a submission with additional random seeds, in parallel. The result does not depend on the number of
//! threads.

use std::fmt::Debug;
use std::ops::RangeInclusive;
use std::sync::atomic::{AtomicU64, Ordering};

use serde::{Deserialize, Serialize};
use sha2::{Digest as _, Sha256};

use crate::runner::each;
use crate::simulation_texts::Lang;

use super::grading::{CheckResult, GradeReport, Submission};
use super::grading_runs::{Detail, run_checks_and_rules};
use crate::exercises::exercise_schema::Exercise;

/// How a submission fares on a range of seeds. It names no seed, because those of a class are secret.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct SeedResults {
    /// The number of seeds on which every check held.
    pub passed: usize,
    /// The number of seeds.
    pub total: usize,
    /// The demands that failed on any seed. The run of a seed may end at its first failure.
    pub failed_demands: Vec<String>,
}

impl SeedResults {
    /// Whether at least three quarters of the seeds passed, which is enough for the secret ones. An honest answer
    /// can miss a few seeds by chance, while one that is tuned to the public seeds misses far more.
    pub fn is_enough_for_secret_seeds(&self) -> bool {
        self.passed * 4 >= self.total * 3
    }
}

/// The checks that a submission fails on each seed of a range.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct SeedFailures(Vec<Vec<FailedCheck>>);

#[derive(Clone, Debug, Serialize, Deserialize)]
struct FailedCheck {
    name: String,
    demand: String,
}

impl SeedFailures {
    /// `first` is the submission's report on the first seed.
    pub fn summarize(&self, first: &GradeReport) -> SeedResults {
        let passed = self.0.iter().filter(|failures| failures.is_empty()).count();
        let mut results = SeedResults { passed, total: self.0.len(), failed_demands: Vec::new() };
        for failure in self.0.iter().flatten() {
            // A run that ends at its first failure reports only the name of that check.
            let described = first.lines.iter().find(|line| line.name == failure.name);
            let demand = described.map_or(&failure.demand, |line| &line.demand);
            if !results.failed_demands.contains(demand) {
                results.failed_demands.push(demand.clone());
            }
        }
        results
    }
}

/// Grades every seed of a range.
///
/// Errors: the same as for [`check_seed`].
pub fn run_seeds(
    exercise: &Exercise,
    work: &Submission,
    seeds: RangeInclusive<u64>,
    lang: Lang,
) -> Result<SeedFailures, String> {
    let failures_of = |seed: u64| {
        let mut lines = check_seed_in(exercise, work, seed, lang)?;
        lines.retain(|line| !line.held);
        let failed = |line: CheckResult| FailedCheck { name: line.name, demand: line.demand };
        Ok(lines.into_iter().map(failed).collect())
    };
    let failures: Result<_, String> = each(seeds.collect(), failures_of).into_iter().collect();
    failures.map(SeedFailures)
}

/// A cache key for [`run_seeds`]. With one build of Prova and one course, equal keys mean equal results.
///
/// It covers the whole plan, so it does not depend on comments, layout or the order of keys.
pub fn identify_runs(
    exercise: &Exercise,
    work: &Submission,
    seeds: &RangeInclusive<u64>,
    lang: Lang,
) -> String {
    let plan = if let Submission::Scenario(parsed) = work { Some(&parsed.0) } else { None };
    cache_key(&(&exercise.id, seeds, lang, plan))
}

/// A cache key for a whole grade. `class` is the word of `--class`. Unlike [`identify_runs`], the key also covers the
/// parsed scenario, because an exercise may forbid changes to parts of it.
pub fn identify_grade(
    exercise: &Exercise,
    work: &Submission,
    class: Option<&str>,
    lang: Lang,
) -> String {
    cache_key(&(&exercise.id, class, lang, work))
}

/// The hash is cryptographic, because a student could otherwise write an answer with the key of a passing one.
fn cache_key(inputs: &dyn Debug) -> String {
    let hash = Sha256::digest(format!("{inputs:?}"));
    hash.iter().map(|byte| format!("{byte:02x}")).collect()
}

/// Grades one seed without explaining a failure, so its runs can stop as soon as a failure is certain.
///
/// Errors: a run could not start, which is a bug in the exercise.
pub fn check_seed(
    exercise: &Exercise,
    work: &Submission,
    seed: u64,
) -> Result<Vec<CheckResult>, String> {
    check_seed_in(exercise, work, seed, Lang::En)
}

fn check_seed_in(
    exercise: &Exercise,
    work: &Submission,
    seed: u64,
    lang: Lang,
) -> Result<Vec<CheckResult>, String> {
    let Submission::Scenario(parsed) = work else { return Ok(Vec::new()) };
    Ok(run_checks_and_rules(exercise, &parsed.0, Some(seed), Detail::Outcome, lang)?.0)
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

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn fifteen_of_twenty_secret_seeds_are_enough_and_fourteen_are_not() {
        let results = |passed| SeedResults { passed, total: 20, ..SeedResults::default() };
        assert!(results(15).is_enough_for_secret_seeds());
        assert!(!results(14).is_enough_for_secret_seeds());
    }
}
