//! Minimizes a plan while it still violates the same property.
//!
//! Drops steps, first in halves and finally one by one. Then reduces the setup, weakens faults, and moves and
//! rounds times, until nothing changes.
//! Source: Zeller and Hildebrandt, "Simplifying and Isolating Failure-Inducing Input" (2002).

use crate::kernel::{Span, StableSort as _};
use crate::ui_texts::storm::StormScenarioText;
use crate::ui_texts::{Key as _, Lang};

use super::Storm;
use super::plan::{ConvergenceTimeout, StormPlan, StormStep};
use super::run_plan::{self, StormViolation};
use super::scenario_text::{self, ScenarioAnnotations};

/// The maximum number of plans to try. A count rather than a time limit keeps results machine-independent.
const MAX_TRIALS: u64 = 400;

/// A small plan that violates a property.
#[derive(Clone, Debug)]
pub struct Counterexample {
    pub original: StormPlan,
    /// The shrunk plan.
    pub plan: StormPlan,
    /// The violation in the shrunk plan.
    pub violation: StormViolation,
    /// How many plans were tried.
    pub trials: u64,
}

struct Shrinker<'p> {
    best: Counterexample,
    /// Whether failing to converge within the short timeout counts as a violation.
    skips_retry: bool,
    /// Called for each trial with the number of remaining steps.
    progress: &'p dyn Fn(usize),
}

/// Shrinks a seed's first violation. Returns `None` if there is no violation.
pub fn shrink(storm: &Storm, seed: u64, progress: &dyn Fn(usize)) -> Option<Counterexample> {
    let (trial, result) = run_plan::run_generated_plan(storm.generate(seed), &[]);
    let (plan, violation) = (trial.plan, result.violation?);
    let best = Counterexample { original: plan.clone(), plan, violation, trials: 0 };
    let mut shrinker = Shrinker { best, skips_retry: false, progress };
    let at = Span::nanos(shrinker.best.violation.at_ns);
    shrinker.try_step_change(|steps| steps.retain(|step| step.at <= at));
    let passes = [Shrinker::drop_steps, Shrinker::simplify_setup, Shrinker::weaken_faults];
    while passes.map(|pass| shrinker.run_pass(pass)).contains(&true) {}
    shrinker.run_pass(|shrinker| {
        shrinker.simplify_times();
        true
    });
    shrinker.truncate_run();
    Some(shrinker.best)
}

impl Shrinker<'_> {
    /// Runs one shrinking pass and returns whether it changed the plan. The long timeout is ten times as
    /// expensive, so it is used only to confirm the result. If the confirmation fails, the pass is repeated
    /// with retries.
    fn run_pass(&mut self, pass: fn(&mut Self) -> bool) -> bool {
        if self.best.plan.timeout == ConvergenceTimeout::Short {
            return pass(self);
        }
        let before = self.best.clone();
        self.skips_retry = true;
        let changed = pass(self);
        self.skips_retry = false;
        let candidate = self.best.plan.clone();
        if candidate.timeout == ConvergenceTimeout::Long
            || self.try_plan(StormPlan { timeout: ConvergenceTimeout::Long, ..candidate })
        {
            return changed;
        }
        self.best = Counterexample { trials: self.best.trials, ..before };
        pass(self)
    }

    /// Runs a candidate plan and keeps it if it still violates the property.
    fn try_plan(&mut self, plan: StormPlan) -> bool {
        self.best.trials += 1;
        (self.progress)(self.best.plan.steps.len());
        let trial = if self.skips_retry {
            run_plan::run_once(plan)
        } else {
            run_plan::run_with_retry(plan)
        };
        let Ok(trial) = trial else { return false };
        let same = trial
            .violations
            .into_iter()
            .find(|violation| violation.property == self.best.violation.property);
        let Some(violation) = same else { return false };
        (self.best.plan, self.best.violation) = (trial.plan, violation);
        true
    }

    fn try_change(&mut self, change: impl FnOnce(&mut StormPlan)) -> bool {
        let mut plan = StormPlan { timeout: ConvergenceTimeout::Short, ..self.best.plan.clone() };
        change(&mut plan);
        self.best.trials < MAX_TRIALS && self.try_plan(plan)
    }

    fn try_step_change(&mut self, change: impl FnOnce(&mut Vec<StormStep>)) -> bool {
        let mut steps = self.best.plan.steps.clone();
        change(&mut steps);
        steps.stable_sort_by_key(|step| step.at);
        let differs = !steps.iter().map(StormStep::to_ron).eq(self.best.plan.formatted_steps());
        differs && self.try_change(|plan| plan.steps = steps)
    }

    fn drop_steps(&mut self) -> bool {
        let before = self.best.plan.steps.len();
        let mut size = before;
        while size > 0 {
            let mut first = 0;
            while first < self.best.plan.steps.len() {
                let end = self.best.plan.steps.len().min(first + size);
                if !self.try_step_change(|steps| drop(steps.drain(first..end))) {
                    first = end;
                }
            }
            size = size.min(self.best.plan.steps.len()) / 2;
        }
        self.best.plan.steps.len() < before
    }

    fn simplify_setup(&mut self) -> bool {
        let (mut changed, mut index) = (false, 0);
        // An accepted candidate is no longer in the list, so the index is not incremented.
        while let Some(setup) = self.best.plan.setup.shrink_candidates().into_iter().nth(index) {
            if self.try_change(|plan| plan.setup = setup) { changed = true } else { index += 1 }
        }
        changed
    }

    fn weaken_faults(&mut self) -> bool {
        let mut changed = false;
        for index in 0..self.best.plan.steps.len() {
            while self.weaken_fault_at(index) {
                changed = true;
            }
        }
        changed
    }

    fn weaken_fault_at(&mut self, index: usize) -> bool {
        let Some(step) = self.best.plan.steps.get(index).cloned() else { return false };
        let simpler = step.fault.iter().flat_map(|fault| fault.simpler());
        let mut weaker = simpler.filter_map(|fault| StormStep::from_fault(step.at, fault));
        weaker.any(|step| self.try_step_change(|steps| steps[index] = step))
    }

    /// Minimizes the delay before each step and rounds times to seconds.
    fn simplify_times(&mut self) {
        let round = |step: &mut StormStep| step.at = Span::secs(step.at.as_secs());
        for index in 0..self.best.plan.steps.len() {
            let steps = &self.best.plan.steps;
            let before = index.checked_sub(1).map(|previous| steps[previous].at + Span::secs(1));
            let gap = steps[index]
                .at
                .saturating_sub(before.unwrap_or(self.best.plan.setup.earliest_step_time()));
            for seconds in [gap.as_secs(), gap.as_secs() / 2] {
                let earlier =
                    |step: &mut StormStep| step.at = step.at.saturating_sub(Span::secs(seconds));
                if self.try_step_change(|steps| steps.iter_mut().skip(index).for_each(earlier)) {
                    break;
                }
            }
        }
        if !self.try_step_change(|steps| steps.iter_mut().for_each(round)) {
            for index in 0..self.best.plan.steps.len() {
                self.try_step_change(|steps| round(&mut steps[index]));
            }
        }
    }

    /// Ends the run soon after the violation. Convergence checks keep their full timeout.
    fn truncate_run(&mut self) {
        let Counterexample { plan, violation, .. } = &self.best;
        let checks = plan.recovery_phase().checks;
        if checks.iter().any(|check| check.is_liveness && check.property == violation.property) {
            return;
        }
        let end = Span::secs(Span::nanos(violation.at_ns).as_secs() + 2);
        let mut plan = StormPlan { cut_at: Some(end), ..plan.clone() };
        plan.steps.retain(|step| step.at <= end);
        self.try_plan(plan);
    }
}

impl Counterexample {
    /// The time of the violation, rounded up to a millisecond.
    pub fn violation_time(&self) -> Span {
        let millis = Span::millis(self.violation.at_ns.div_ceil(Span::millis(1).as_nanos()));
        millis.min(self.plan.recovery_phase().until)
    }

    /// Renders the scenario. `command` is the command that reproduces it.
    pub fn render_scenario(&self, command: &str, lang: Lang) -> String {
        let args = [
            ("command", command.to_owned()),
            ("property", self.violation.property.clone()),
            ("at", self.violation_time().to_string()),
            ("seen", self.violation.localized_evidence(lang).to_owned()),
            ("before", self.original.step_count().to_string()),
            ("after", self.plan.step_count().to_string()),
        ];
        let [header, title, notes] =
            [StormScenarioText::Header, StormScenarioText::Title, StormScenarioText::Notes]
                .map(|key| key.fill(lang, &args));
        let remarks = ScenarioAnnotations {
            lang,
            header,
            title,
            notes,
            bookmark: Some(self.violation_time()),
        };
        scenario_text::write(&self.plan, &remarks)
    }
}
