//! Searches for a small set of changes that makes a failed experiment pass.

use crate::ask::answer::{Experiment, QuestionAnswer, RemedyResult, run_experiment, worst_outcome};
use crate::ask::localize;
use crate::ask::outcome::{ExperimentOutcome, WorkloadImpact};
use crate::ask::study::{AskError, AskProgress, ClusterDumpStudy};
use crate::runner::{VerdictStatus, each};
use crate::ui_texts::ask::RemedyText;

use super::safety::describe_advice;
use super::{ProposedRemedy, merge_changes};

/// The maximum number of sets of changes to try when searching for a fix for one failed experiment.
const MAX_TRIALS: usize = 5;

/// Sets the remedy and the advice of a failed answer.
pub(crate) fn search_remedy(
    study: &ClusterDumpStudy,
    experiment: &dyn Experiment,
    answer: &mut QuestionAnswer,
) -> Result<(), AskError> {
    let (original, seeds) = (&answer.outcome, answer.seeds);
    let seed = original.script.seed;
    let mut search = ExperimentSearch {
        study,
        experiment,
        original,
        seeds,
        seed,
        trials: 0,
        advice: Vec::new(),
    };
    answer.remedy = search.find_remedy()?;
    if !matches!(answer.remedy, RemedyResult::Confirmed { .. }) {
        answer.advice = describe_advice(&search.advice, study.lang);
    }
    Ok(())
}

struct ExperimentSearch<'s> {
    study: &'s ClusterDumpStudy,
    experiment: &'s dyn Experiment,
    /// The outcome without changes.
    original: &'s ExperimentOutcome,
    advice: Vec<ProposedRemedy>,
    seeds: u64,
    /// The random seed with which the experiment failed.
    seed: u64,
    trials: usize,
}

impl ExperimentSearch<'_> {
    /// Searches for changes that make the experiment pass. Each attempt adds the fixes that the previous
    /// attempt suggested.
    fn find_remedy(&mut self) -> Result<RemedyResult, AskError> {
        let (mut changes, mut candidates) = (Vec::new(), self.original.remedies.clone());
        let mut best = (Vec::new(), Vec::new());
        while self.trials < MAX_TRIALS {
            let before = changes.clone();
            let (advice, applicable): (Vec<_>, Vec<_>) =
                candidates.into_iter().partition(ProposedRemedy::is_advice);
            merge_changes(&mut self.advice, advice);
            merge_changes(&mut changes, applicable);
            if changes == before {
                break;
            }
            let outcome = self.try_changes(&changes)?;
            if self.is_fixed(&outcome) {
                return self.minimize_node_count(changes, outcome);
            }
            let cured = self.cured_objects(&outcome);
            if cured.len() > best.1.len() {
                best = (changes.clone(), cured);
            }
            candidates = outcome.remedies;
        }
        let ((changes, cured), trials) = (best, self.trials);
        if cured.is_empty() {
            return Ok(RemedyResult::NoneFound { trials });
        }
        let changes = changes.iter().map(|change| change.to_suggestion(self.study.lang)).collect();
        Ok(RemedyResult::Partial { changes, trials, cured })
    }

    /// Whether the changes cause a workload outage, either directly or by removing a drain blocker that
    /// protected the workload.
    fn is_harmful(&self, outcome: &ExperimentOutcome) -> bool {
        let states = [WorkloadImpact::Down, WorkloadImpact::Interrupted];
        let (before, after) =
            (self.original.objects_in_states(&states), outcome.objects_in_states(&states));
        let mut protected =
            self.original.blockers.iter().filter_map(|entry| entry.workload.as_deref());
        !outcome.harmed_by_changes.is_empty()
            || protected.any(|name| after.contains(&name) && !before.contains(&name))
    }

    fn is_fixed(&self, outcome: &ExperimentOutcome) -> bool {
        outcome.status == VerdictStatus::Passed && !self.is_harmful(outcome)
    }

    /// Returns the objects that no longer fail. The list is empty if the changes made anything worse.
    fn cured_objects(&self, outcome: &ExperimentOutcome) -> Vec<String> {
        let (before, after) = (self.original.failing_objects(), outcome.failing_objects());
        let is_safe = !self.is_harmful(outcome) && after.is_subset(&before);
        before.difference(&after).filter(|_| is_safe).map(|name| (*name).to_owned()).collect()
    }

    /// Applies the changes and reruns the experiment with the seed that failed. If it now passes, returns the
    /// worst outcome across all seeds.
    fn try_changes(&mut self, changes: &[ProposedRemedy]) -> Result<ExperimentOutcome, AskError> {
        self.trials += 1;
        let ExperimentSearch { study, experiment, seed, .. } = *self;
        (study.progress)(AskProgress::Planned(1));
        let first = run_experiment(study, experiment, changes, seed)?;
        if !self.is_fixed(&first) {
            return Ok(first);
        }
        let others: Vec<u64> = (1..=self.seeds).filter(|other| *other != seed).collect();
        (study.progress)(AskProgress::Planned(others.len() as u64));
        let others = each(others, |seed| run_experiment(study, experiment, changes, seed));
        let mut others = others.into_iter().collect::<Result<Vec<_>, _>>()?;
        others.retain(|outcome| !self.is_fixed(outcome));
        Ok(worst_outcome(others).unwrap_or(first))
    }

    /// Uses the remaining trials to binary-search for the minimum node count.
    fn minimize_node_count(
        &mut self,
        mut changes: Vec<ProposedRemedy>,
        mut outcome: ExperimentOutcome,
    ) -> Result<RemedyResult, AskError> {
        let (lang, mut too_few, mut with_fewer_nodes) = (self.study.lang, 0, None);
        while self.trials < MAX_TRIALS {
            let mut fewer = changes.clone();
            let counts = fewer.iter_mut().filter_map(|change| {
                let ProposedRemedy::Nodes { count, .. } = change else { return None };
                Some(count)
            });
            let Some(count) = counts.take(1).find(|count| **count > too_few + 1) else { break };
            // The estimate is usually close, so try one node fewer first.
            *count = if self.trials == 1 { *count - 1 } else { (*count + too_few).div_ceil(2) };
            let count = *count;
            let result = self.try_changes(&fewer)?;
            if self.is_fixed(&result) {
                (changes, outcome) = (fewer, result);
            } else {
                too_few = count;
                with_fewer_nodes = Some(localize!(
                    lang,
                    RemedyText::WithLess,
                    count = count,
                    summary = result.summary
                ));
            }
        }
        let changes = changes.iter().map(|change| change.to_suggestion(lang)).collect();
        Ok(RemedyResult::Confirmed {
            changes,
            trials: self.trials,
            outcome: Box::new(outcome),
            with_fewer_nodes,
        })
    }
}
