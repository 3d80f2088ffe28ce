//! Runs a plan as a scenario and collects its violations and rare situations.

use std::sync::Arc;

use serde::{Deserialize, Serialize};

use crate::kernel::{SimTime, Span, StableSort as _};
use crate::runner::{ExpectationOutcome, Run, RunOptions};
use crate::scenario::diagnostic::Severity;
use crate::scenario::render_diagnostics::render_single_line;
use crate::scenario::source::InMemorySources;
use crate::scenario::{self, Overrides};
use crate::ui_texts::Lang;

use super::RareSituation;
use super::plan::{ConvergenceTimeout, StormPlan};
use super::scenario_text::{self, ScenarioAnnotations};

/// The maximum time that a run continues after a violation.
const CHECK_INTERVAL: Span = Span::secs(1);

/// The language-independent result of one seed, as stored in shards.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename = "Played")]
pub struct StormSeedResult {
    /// The names of the rare situations reached.
    pub situations: Vec<String>,
    /// The number of faults in the plan.
    pub faults: u64,
    /// The virtual duration of the run.
    pub virtual_ms: u64,
    /// Whether a property violation was caused by a fault outside etcd's fault model.
    pub is_excused: bool,
    /// The first violation.
    pub violation: Option<StormViolation>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename = "Violation")]
pub struct StormViolation {
    /// The stable name of the property.
    pub property: String,
    pub at_ns: u64,
    /// The observed value.
    pub seen: String,
    /// The observed value in Turkish, if the check provides it.
    pub seen_in_turkish: Option<String>,
}

impl StormViolation {
    pub fn localized_evidence(&self, lang: Lang) -> &str {
        self.seen_in_turkish.as_ref().filter(|_| lang == Lang::Tr).unwrap_or(&self.seen)
    }
}

/// A plan and the results of running it.
pub(super) struct PlanRun {
    /// The plan, with the convergence timeout that was finally used.
    pub(super) plan: StormPlan,
    /// The violations found in the run, sorted by time.
    pub(super) violations: Vec<StormViolation>,
    run: Run,
}

/// Errors: returns the first error found in the plan's scenario text.
pub(super) fn load_scenario_plan(plan: &StormPlan) -> Result<scenario::Plan, String> {
    const NAME: &str = "storm.ron";
    let text = scenario_text::write(
        plan,
        &ScenarioAnnotations { title: NAME.into(), ..ScenarioAnnotations::default() },
    );
    let loaded =
        scenario::load(&[NAME], &Overrides::default(), &InMemorySources::new().with(NAME, &text));
    loaded.value.ok_or_else(|| {
        let error =
            loaded.diagnostics.iter().find(|diagnostic| diagnostic.severity == Severity::Error);
        error
            .map(|diagnostic| render_single_line(diagnostic, &loaded.files, Lang::En))
            .unwrap_or_default()
    })
}

/// Runs a plan, and retries with the long timeout if only liveness checks failed.
///
/// Errors: the plan is not a valid scenario.
pub(super) fn run_with_retry(plan: StormPlan) -> Result<PlanRun, String> {
    let first = run_once(plan)?;
    let checks = first.plan.recovery_phase().checks;
    let is_slow = |found: &StormViolation| {
        checks.iter().any(|check| check.is_liveness && check.property == found.property)
    };
    let may_converge = first.plan.timeout == ConvergenceTimeout::Short
        && !first.violations.is_empty()
        && first.violations.iter().all(is_slow);
    if may_converge {
        run_once(StormPlan { timeout: ConvergenceTimeout::Long, ..first.plan })
    } else {
        Ok(first)
    }
}

pub(super) fn run_once(plan: StormPlan) -> Result<PlanRun, String> {
    let loaded = Arc::new(load_scenario_plan(&plan)?);
    let mut run = Run::new(loaded, RunOptions::default()).map_err(|error| error.to_string())?;
    run.skip_inspection();
    while !run.is_over() && !run.has_violation() {
        run.play_until(run.now() + CHECK_INTERVAL);
    }
    let report = run.report();
    let violation = |property: String, at: SimTime, observed: &str| StormViolation {
        property,
        at_ns: at.as_nanos(),
        seen: observed.to_owned(),
        seen_in_turkish: None,
    };
    let checks = plan.recovery_phase().checks;
    let expected = checks.iter().zip(&report.outcomes).filter_map(|(check, outcome)| {
        let ExpectationOutcome::Broken(found) = outcome else { return None };
        // If the run stopped early, a liveness check that has not passed yet does not count as failed.
        let is_decided = found.at < report.end || !check.is_liveness || run.is_over();
        is_decided
            .then(|| violation(check.property.to_owned(), found.at, &found.observed.to_string()))
    });
    let invariants = report
        .violations
        .iter()
        .map(|broken| violation(broken.law.replace(' ', "-"), broken.at, &broken.seen));
    let mut violations: Vec<StormViolation> = invariants.chain(expected).collect();
    super::etcd::add_safety_violations(&run, &mut violations);
    violations.stable_sort_by_key(|broken| broken.at_ns);
    Ok(PlanRun { plan, violations, run })
}

/// Runs a generated plan. Fault targets are random, so faults that fail scenario validation are dropped.
pub(super) fn run_generated_plan(
    mut plan: StormPlan,
    situations: &[RareSituation],
) -> (PlanRun, StormSeedResult) {
    let outcome = run_with_retry(plan.clone()).or_else(|_| {
        let original = plan.clone();
        plan.steps.retain(|step| {
            step.fault.is_none()
                || load_scenario_plan(&StormPlan { steps: vec![step.clone()], ..original.clone() })
                    .is_ok()
        });
        run_with_retry(plan)
    });
    let trial = outcome.unwrap_or_else(|error| panic!("invalid generated storm plan: {error}"));
    let reached = situations.iter().filter(|situation| (situation.is_reached)(&trial.run));
    let result = StormSeedResult {
        situations: reached.map(|situation| situation.name.to_owned()).collect(),
        faults: u64::try_from(trial.plan.fault_count()).unwrap_or(u64::MAX),
        virtual_ms: trial.run.now().since(SimTime::ZERO).as_millis(),
        is_excused: trial.run.broken_properties().iter().any(|broken| broken.excuse.is_some()),
        violation: trial.violations.first().cloned(),
    };
    (trial, result)
}
