//! Keeps a step that came after a problem began from being named as its only cause.

use crate::explanation::explainer::Explainer;
use crate::runner::Interruption;
use crate::simulation_texts::Lang;

use super::{Attribution, CauseSearch, disproves, has_problem, recorded};

impl CauseSearch {
    /// The steps to tell as having come after the start of the problem at `index`: those that the run recorded as
    /// causes of its present state, and those of an attribution that has no earlier step.
    pub(super) fn later_steps(&self, index: usize, attribution: &Attribution) -> Vec<usize> {
        let (problem, run) = (&self.problems[index], self.replays.original());
        let mut later = recorded::steps(run, &problem.later, &self.steps).unwrap_or_default();
        // A step may act again later, as a shutdown does when it turns the machine off.
        later.retain(|step| self.is_later(index, *step));
        if attribution.steps().iter().all(|step| self.is_later(index, *step)) {
            later.extend(attribution.steps());
        }
        later.sort_unstable();
        later.dedup();
        later
    }

    fn is_later(&self, index: usize, number: usize) -> bool {
        let step = self.steps.iter().find(|step| step.number == number);
        step.is_some_and(|step| self.problems[index].began_before(step.at))
    }

    /// Adds the steps with which the problem began to an attribution that has only later ones. `steps` are those
    /// that the search has tried.
    pub(super) fn with_first_causes(
        &mut self,
        index: usize,
        steps: &[usize],
        attribution: Attribution,
    ) -> Result<Attribution, Interruption> {
        let mut later = self.later_steps(index, &attribution);
        later.retain(|step| steps.contains(step));
        let has_earlier_cause = attribution.steps().iter().any(|step| !self.is_later(index, *step));
        // An expectation has a time of its own, so a step without which it holds is its whole cause.
        let breaks_expectation = matches!(attribution, Attribution::Steps(_))
            && self.problems[index].written_expectation(self.replays.original()).is_some();
        let needs_no_step = matches!(attribution, Attribution::NoStep | Attribution::NeverHappens);
        if later.is_empty() || has_earlier_cause || breaks_expectation || needs_no_step {
            return Ok(attribution);
        }

        let mut first = match self.replay_without_later_steps(index, steps) {
            Err(Interruption::Paused) => return Err(Interruption::Paused),
            found => found.unwrap_or_default(),
        };
        if first.is_empty() {
            first = self.steps_behind_start(index).unwrap_or_default();
        }
        if first.is_empty() {
            let is_hiding = matches!(attribution, Attribution::HidingStep(_));
            return Ok(if is_hiding { Attribution::NoSingleStep } else { attribution });
        }
        if !attribution.steps().is_empty() {
            later = attribution.steps().to_vec();
        }
        Ok(Attribution::Successive([first, later].concat()))
    }

    /// The earlier steps that the problem needs if no later step runs. Empty if it would have ended without those.
    fn replay_without_later_steps(
        &mut self,
        index: usize,
        steps: &[usize],
    ) -> Result<Vec<usize>, Interruption> {
        if !self.replays.can_afford(steps.len().min(super::REPLAY_BUDGET)) {
            return Err(Interruption::OverLimit);
        }
        let (later, earlier): (Vec<usize>, Vec<usize>) =
            steps.iter().partition(|step| self.is_later(index, **step));
        let mut needed = Vec::new();
        if !has_problem(&self.without(index, &later)?) {
            return Ok(needed);
        }
        for step in earlier {
            if disproves(&self.without(index, &[&[step], &later[..]].concat())?) {
                needed.push(step);
            }
        }
        Ok(needed)
    }

    /// The step to which the causal chain of the problem's start leads.
    fn steps_behind_start(&self, index: usize) -> Option<Vec<usize>> {
        let run = self.replays.original();
        let root = Explainer::new(run, Lang::En)?.root_step(self.problems[index].start?.fact?)?;
        let mut steps = recorded::steps(run, &[root], &self.steps)?;
        steps.retain(|step| !self.is_later(index, *step));
        Some(steps)
    }
}
