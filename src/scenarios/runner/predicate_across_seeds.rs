//! Evaluates one predicate over many seeds and records when it held in each.

use std::collections::VecDeque;
use std::ops::RangeInclusive;
use std::sync::Arc;

use crate::cluster::BuildError;
use crate::kernel::{SimTime, StableSort as _};
use crate::observe::Observation;
use crate::scenario::expect::predicate::Predicate;
use crate::scenario::plan::Plan;

use super::action_journal::UserActions;
use super::parallel_map::{each, thread_count};
use super::predicate_evaluation::evaluate_predicate;
use super::run::{Run, RunOptions};

/// The intervals during which a predicate held for one seed.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SeedPredicateIntervals {
    /// The seed.
    pub seed: u64,
    /// The (start, end) intervals in which the predicate held, in time order.
    pub held: Vec<(SimTime, SimTime)>,
}

/// An in-progress evaluation of one predicate over many seeds.
#[derive(Debug)]
pub struct MultiSeedEvaluation {
    plan: Arc<Plan>,
    actions: UserActions,
    predicate: Predicate,
    waiting: VecDeque<u64>,
    /// The runs in progress. There is at most one per thread.
    running: Vec<SeedRun>,
    lines: Vec<SeedPredicateIntervals>,
}

#[derive(Debug)]
struct SeedRun {
    run: Run,
    line: SeedPredicateIntervals,
    since: Option<SimTime>,
    last_change: Option<u64>,
    finished: bool,
}

impl MultiSeedEvaluation {
    /// Starts evaluating `predicate` for each seed, using the plan and user actions of `run`.
    pub fn begin(
        run: &Run,
        predicate: &Predicate,
        seeds: RangeInclusive<u64>,
    ) -> MultiSeedEvaluation {
        let (plan, actions) = (run.plan().clone(), run.actions().clone());
        let (predicate, waiting) = (predicate.clone(), seeds.collect());
        MultiSeedEvaluation {
            plan,
            actions,
            predicate,
            waiting,
            running: Vec::new(),
            lines: Vec::new(),
        }
    }

    /// Advances each active run by at most `steps` steps. Once all have finished, returns the results in seed
    /// order, regardless of thread count.
    ///
    /// Errors: the cluster cannot be built, which never happens for a validated plan.
    pub fn go_on(&mut self, steps: u64) -> Result<Option<Vec<SeedPredicateIntervals>>, BuildError> {
        let free_threads = thread_count().saturating_sub(self.running.len());
        for seed in self.waiting.drain(..free_threads.min(self.waiting.len())) {
            let options = RunOptions { seed: Some(seed), observe: true };
            let mut run = Run::new(self.plan.clone(), options)?;
            run.skip_causes();
            run.sync_actions(&self.actions);
            let line = SeedPredicateIntervals { seed, held: Vec::new() };
            self.running.push(SeedRun {
                run,
                line,
                since: None,
                last_change: None,
                finished: false,
            });
        }
        let predicate = &self.predicate;
        each(self.running.iter_mut().collect(), |seed_run| seed_run.advance(predicate, steps));
        let finished = self.running.extract_if(.., |seed_run| seed_run.finished);
        self.lines.extend(finished.map(|seed_run| seed_run.line));
        if !self.running.is_empty() || !self.waiting.is_empty() {
            return Ok(None);
        }
        self.lines.stable_sort_by_key(|line| line.seed);
        Ok(Some(std::mem::take(&mut self.lines)))
    }
}

impl SeedRun {
    fn advance(&mut self, predicate: &Predicate, steps: u64) {
        for _ in 0..steps {
            self.evaluate(predicate);
            if !self.run.step() {
                let until = self.run.plan().until;
                self.line.held.extend(self.since.take().map(|from| (from, until)));
                self.finished = true;
                return;
            }
        }
    }

    fn evaluate(&mut self, predicate: &Predicate) {
        let unseen = |observation: &&Observation| self.last_change != Some(observation.changes());
        let Some(observation) = self.run.seen().filter(unseen) else { return };
        self.last_change = Some(observation.changes());
        match (self.since, evaluate_predicate(predicate, observation).holds) {
            (None, true) => self.since = Some(self.run.now()),
            (Some(from), false) => {
                self.line.held.push((from, self.run.now()));
                self.since = None;
            }
            (None, false) | (Some(_), true) => {}
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::scenario::syntax_tree::spanned::Spanned;

    #[test]
    fn run_of_another_seed_records_no_causes() {
        let mut run = Run::of_fields(r#"steps: [(at: "20s", do: cordon("n1"))]"#);
        run.finish();
        let cordoned = Predicate::Cordoned(Spanned::bare("n1".to_owned()));
        let mut evaluation = MultiSeedEvaluation::begin(&run, &cordoned, 2..=2);
        while evaluation.running.first().is_none_or(|other| other.since.is_none()) {
            assert!(evaluation.go_on(1).unwrap().is_none(), "the node is never cordoned");
        }
        assert!(run.has_recorded_causes() && !evaluation.running[0].run.has_recorded_causes());
    }
}
