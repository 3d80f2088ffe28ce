//! Plays a plan as a scenario, and finds its violations and rare situations.

use std::sync::Arc;

use serde::{Deserialize, Serialize};

use crate::kernel::{SimTime, Span};
use crate::lab::{ExpectationOutcome, Run, RunOptions};
use crate::scenario::diagnostic::Severity;
use crate::scenario::render_diagnostics::in_one_line;
use crate::scenario::source::Texts;
use crate::scenario::{self, Overrides};
use crate::texts::Lang;

use super::Situation;
use super::plan::{Patience, Plan};
use super::scenario_text::{self, Remarks};

/// A run goes on for at most so long after it has broken something.
const SLICE: Span = Span::secs(1);

/// The result of one seed. It is the same in every language, and shards store it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Played {
    /// The names of the rare situations that it reached.
    pub situations: Vec<String>,
    /// How many faults its plan has.
    pub faults: u64,
    /// The virtual time that it took.
    pub virtual_ms: u64,
    /// Whether a fault outside etcd's fault model explains a broken property.
    pub is_excused: bool,
    /// The first violation.
    pub violation: Option<Violation>,
}

/// A property that did not hold.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Violation {
    /// Its stable name.
    pub property: String,
    /// When.
    pub at_ns: u64,
    /// What was seen instead.
    pub seen: String,
    /// The same in Turkish, if the check words it so.
    pub seen_in_turkish: Option<String>,
}

impl Violation {
    /// What was seen instead, for a reader.
    #[must_use]
    pub fn seen_in(&self, lang: Lang) -> &str {
        self.seen_in_turkish.as_ref().filter(|_| lang == Lang::Tr).unwrap_or(&self.seen)
    }
}

/// A plan after its run.
pub(super) struct Trial {
    /// With the patience that decided.
    pub(super) plan: Plan,
    /// The earliest first.
    pub(super) violations: Vec<Violation>,
    run: Run,
}

/// Errors: the first error in the plan's text.
pub(super) fn load(plan: &Plan) -> Result<scenario::Plan, String> {
    const NAME: &str = "storm.ron";
    let text = scenario_text::write(plan, &Remarks { title: NAME.into(), ..Remarks::default() });
    let loaded = scenario::load(&[NAME], &Overrides::default(), &Texts::new().with(NAME, &text));
    loaded.value.ok_or_else(|| {
        let error = loaded.diagnostics.iter().find(|own| own.severity == Severity::Error);
        error.map(|own| in_one_line(own, &loaded.files, Lang::En)).unwrap_or_default()
    })
}

/// Plays a plan, and once more with long patience if it has only been slow to converge.
///
/// Errors: the plan is no valid scenario.
pub(super) fn trial(plan: Plan) -> Result<Trial, String> {
    let first = once(plan)?;
    let checks = first.plan.ending().checks;
    let is_slow = |found: &Violation| {
        checks.iter().any(|check| check.is_liveness && check.property == found.property)
    };
    let may_converge = first.plan.patience == Patience::Short
        && !first.violations.is_empty()
        && first.violations.iter().all(is_slow);
    if may_converge { once(Plan { patience: Patience::Long, ..first.plan }) } else { Ok(first) }
}

/// Plays a plan with the patience that it has.
pub(super) fn once(plan: Plan) -> Result<Trial, String> {
    let loaded = Arc::new(load(&plan)?);
    let mut run = Run::new(loaded, RunOptions::default()).map_err(|why| why.to_string())?;
    run.skip_inspection();
    while !run.is_over() && !run.has_violation() {
        run.play_until(run.now() + SLICE);
    }
    let report = run.report();
    let violation = |property: String, at: SimTime, seen: &str| Violation {
        property,
        at_ns: at.as_nanos(),
        seen: seen.to_owned(),
        seen_in_turkish: None,
    };
    let checks = plan.ending().checks;
    let expected = checks.iter().zip(&report.outcomes).filter_map(|(check, outcome)| {
        let ExpectationOutcome::Broken(found) = outcome else { return None };
        // What has not come true yet in a run that was stopped early may still have.
        let is_decided = found.at < report.end || !check.is_liveness || run.is_over();
        is_decided.then(|| violation(check.property.to_owned(), found.at, &found.seen))
    });
    let invariants =
        report.violations.iter().map(|own| violation(own.law.replace(' ', "-"), own.at, &own.seen));
    let mut violations: Vec<Violation> = invariants.chain(expected).collect();
    super::etcd::judge(&run, &mut violations);
    violations.sort_by_key(|own| own.at_ns);
    Ok(Trial { plan, violations, run })
}

/// Plays a plan as a kind drew it. A fault draws its target blindly, so one that the checks of a
/// scenario refuse in this cluster is left out.
pub(super) fn drawn(mut plan: Plan, situations: &[Situation]) -> (Trial, Played) {
    let tried = trial(plan.clone()).or_else(|_| {
        let all = plan.clone();
        plan.steps.retain(|step| {
            step.fault.is_none() || load(&Plan { steps: vec![step.clone()], ..all.clone() }).is_ok()
        });
        trial(plan)
    });
    let trial = tried.unwrap_or_else(|why| panic!("a storm drew an invalid plan: {why}"));
    let reached = situations.iter().filter(|own| (own.is_reached)(&trial.run));
    let played = Played {
        situations: reached.map(|own| own.name.to_owned()).collect(),
        faults: u64::try_from(trial.plan.fault_count()).unwrap_or(u64::MAX),
        virtual_ms: trial.run.now().since(SimTime::ZERO).as_millis(),
        is_excused: trial.run.broken_properties().iter().any(|own| own.excuse.is_some()),
        violation: trial.violations.first().cloned(),
    };
    (trial, played)
}
