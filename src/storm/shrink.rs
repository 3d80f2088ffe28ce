//! Shrinks a plan for as long as it violates the same property.
//!
//! Steps are dropped, first in halves and at last one by one. Then the setup gets smaller, the faults
//! weaker and the times earlier and rounder, until nothing helps any more.
//! Source: Zeller and Hildebrandt, "Simplifying and Isolating Failure-Inducing Input" (2002).

use crate::kernel::Span;
use crate::texts::storm::Written;
use crate::texts::{Key as _, Lang};

use super::Storm;
use super::plan::{Patience, Plan, Step};
use super::runner::{self, Violation};
use super::scenario_text::{self, Remarks};

/// The most plans that are tried. It is a count and not a time, so every machine gives the same result.
const TRIALS_MAX: u64 = 400;

/// A small plan that violates a property.
#[derive(Clone, Debug)]
pub struct Counterexample {
    /// The plan as it was drawn.
    pub drawn: Plan,
    /// What is left of it.
    pub plan: Plan,
    /// What that violates.
    pub violation: Violation,
    /// How many plans were tried.
    pub trials: u64,
}

struct Shrinker<'p> {
    best: Counterexample,
    /// Whether a plan counts as violating if it does not converge with short patience.
    is_hasty: bool,
    /// Hears of every trial, with the number of steps that are left.
    progress: &'p dyn Fn(usize),
}

/// Shrinks the first violation of a seed; none if it has none.
#[must_use]
pub fn shrink(storm: &Storm, seed: u64, progress: &dyn Fn(usize)) -> Option<Counterexample> {
    let (trial, played) = runner::drawn(storm.draw(seed), &[]);
    let (plan, violation) = (trial.plan, played.violation?);
    let best = Counterexample { drawn: plan.clone(), plan, violation, trials: 0 };
    let mut shrinker = Shrinker { best, is_hasty: false, progress };
    let at = Span::nanos(shrinker.best.violation.at_ns);
    shrinker.try_steps(|steps| steps.retain(|step| step.at <= at));
    let passes = [Shrinker::drop_steps, Shrinker::simplify_setup, Shrinker::weaken_faults];
    while passes.map(|pass| shrinker.run(pass)).contains(&true) {}
    shrinker.run(|own| {
        own.simplify_times();
        true
    });
    shrinker.cut();
    Some(shrinker.best)
}

impl Shrinker<'_> {
    /// Runs a pass; whether it changed the plan. Long patience makes a trial ten times as dear, so it
    /// only confirms the result of a pass. If it does not, the pass is repeated without haste.
    fn run(&mut self, pass: fn(&mut Self) -> bool) -> bool {
        if self.best.plan.patience == Patience::Short {
            return pass(self);
        }
        let before = self.best.clone();
        self.is_hasty = true;
        let changed = pass(self);
        self.is_hasty = false;
        let hasty = self.best.plan.clone();
        if hasty.patience == Patience::Long
            || self.accepts(Plan { patience: Patience::Long, ..hasty })
        {
            return changed;
        }
        self.best = Counterexample { trials: self.best.trials, ..before };
        pass(self)
    }

    /// Keeps a plan if it violates the property too.
    fn accepts(&mut self, plan: Plan) -> bool {
        self.best.trials += 1;
        (self.progress)(self.best.plan.steps.len());
        let trial = if self.is_hasty { runner::once(plan) } else { runner::trial(plan) };
        let Ok(trial) = trial else { return false };
        let same =
            trial.violations.into_iter().find(|it| it.property == self.best.violation.property);
        let Some(violation) = same else { return false };
        (self.best.plan, self.best.violation) = (trial.plan, violation);
        true
    }

    fn try_change(&mut self, change: impl FnOnce(&mut Plan)) -> bool {
        let mut plan = Plan { patience: Patience::Short, ..self.best.plan.clone() };
        change(&mut plan);
        self.best.trials < TRIALS_MAX && self.accepts(plan)
    }

    fn try_steps(&mut self, change: impl FnOnce(&mut Vec<Step>)) -> bool {
        let mut steps = self.best.plan.steps.clone();
        change(&mut steps);
        steps.sort_by_key(|step| step.at);
        let differs = !steps.iter().map(Step::written).eq(self.best.plan.written_steps());
        differs && self.try_change(|plan| plan.steps = steps)
    }

    fn drop_steps(&mut self) -> bool {
        let before = self.best.plan.steps.len();
        let mut size = before;
        while size > 0 {
            let mut first = 0;
            while first < self.best.plan.steps.len() {
                let end = self.best.plan.steps.len().min(first + size);
                if !self.try_steps(|steps| drop(steps.drain(first..end))) {
                    first = end;
                }
            }
            size = size.min(self.best.plan.steps.len()) / 2;
        }
        self.best.plan.steps.len() < before
    }

    fn simplify_setup(&mut self) -> bool {
        let (mut changed, mut place) = (false, 0);
        // An accepted offer leaves the list, so the next one takes its place.
        while let Some(setup) = self.best.plan.setup.simpler().into_iter().nth(place) {
            if self.try_change(|plan| plan.setup = setup) { changed = true } else { place += 1 }
        }
        changed
    }

    fn weaken_faults(&mut self) -> bool {
        let mut changed = false;
        for place in 0..self.best.plan.steps.len() {
            while self.weaken(place) {
                changed = true;
            }
        }
        changed
    }

    fn weaken(&mut self, place: usize) -> bool {
        let Some(step) = self.best.plan.steps.get(place).cloned() else { return false };
        let simpler = step.fault.iter().flat_map(|fault| fault.simpler());
        let mut weaker = simpler.filter_map(|fault| Step::of_fault(step.at, fault));
        weaker.any(|own| self.try_steps(|steps| steps[place] = own))
    }

    /// Closes the gap before each step as far as it can, and rounds to seconds.
    fn simplify_times(&mut self) {
        let round = |step: &mut Step| step.at = Span::secs(step.at.as_secs());
        for place in 0..self.best.plan.steps.len() {
            let steps = &self.best.plan.steps;
            let before = place.checked_sub(1).map(|own| steps[own].at + Span::secs(1));
            let gap =
                steps[place].at.saturating_sub(before.unwrap_or(self.best.plan.setup.start()));
            for seconds in [gap.as_secs(), gap.as_secs() / 2] {
                let earlier =
                    |step: &mut Step| step.at = step.at.saturating_sub(Span::secs(seconds));
                if self.try_steps(|steps| steps.iter_mut().skip(place).for_each(earlier)) {
                    break;
                }
            }
        }
        if !self.try_steps(|steps| steps.iter_mut().for_each(round)) {
            for place in 0..self.best.plan.steps.len() {
                self.try_steps(|steps| round(&mut steps[place]));
            }
        }
    }

    /// Ends the run soon after the violation. A check of convergence keeps its whole window.
    fn cut(&mut self) {
        let Counterexample { plan, violation, .. } = &self.best;
        let checks = plan.ending().checks;
        if checks.iter().any(|own| own.is_liveness && own.property == violation.property) {
            return;
        }
        let end = Span::secs(Span::nanos(violation.at_ns).as_secs() + 2);
        let mut plan = Plan { cut_at: Some(end), ..plan.clone() };
        plan.steps.retain(|step| step.at <= end);
        self.accepts(plan);
    }
}

impl Counterexample {
    /// The first whole millisecond at which the violation has happened.
    #[must_use]
    pub fn moment(&self) -> Span {
        let millis = Span::millis(self.violation.at_ns.div_ceil(Span::millis(1).as_nanos()));
        millis.min(self.plan.ending().until)
    }

    /// The scenario's text. `command` is the one that finds it again.
    #[must_use]
    pub fn scenario(&self, command: &str, lang: Lang) -> String {
        let args = [
            ("command", command.to_owned()),
            ("property", self.violation.property.clone()),
            ("at", self.moment().to_string()),
            ("seen", self.violation.seen_in(lang).to_owned()),
            ("before", self.drawn.step_count().to_string()),
            ("after", self.plan.step_count().to_string()),
        ];
        let [header, title, notes] =
            [Written::Header, Written::Title, Written::Notes].map(|key| key.fill(lang, &args));
        let remarks = Remarks { lang, header, title, notes, bookmark: Some(self.moment()) };
        scenario_text::write(&self.plan, &remarks)
    }
}
