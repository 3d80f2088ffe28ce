//! The generated plan for one storm run.

use std::fmt::Debug;
use std::sync::Arc;

use crate::kernel::Span;
use crate::scenario::steps::{Action, StepEffect};

/// A generated setup and its steps.
#[derive(Clone, Debug)]
pub struct StormPlan {
    pub(super) seed: u64,
    /// The settings that inject bugs, as `name=value`.
    pub(super) bugs: Vec<String>,
    pub(super) setup: Arc<dyn StormSetup>,
    /// Faults and user actions, sorted by time. Shrinking may drop, weaken or move any of them.
    pub(super) steps: Vec<StormStep>,
    pub(super) timeout: ConvergenceTimeout,
    /// Ends the run at this time, before the [`RecoveryPhase`] completes.
    pub(super) cut_at: Option<Span>,
}

/// The topology, settings and load of a storm.
pub(super) trait StormSetup: Debug + Send + Sync {
    /// The fields of the scenario's cluster section except `settings`, such as `etcd: 3`.
    fn cluster_fields(&self) -> Vec<String>;

    /// Names and values for `settings`.
    fn settings(&self) -> Vec<(&'static str, String)>;

    /// Returns extra settings that apply only when no bug is injected, because their effects could be
    /// mistaken for those of an injected bug.
    fn settings_without_bugs(&self) -> Vec<(&'static str, String)> {
        Vec::new()
    }

    /// Additional scenario fields, such as `apply: […]`.
    fn extra_scenario_fields(&self) -> Vec<String>;

    /// The earliest time of a step.
    fn earliest_step_time(&self) -> Span;

    /// The recovery phase. It is derived from `steps`, so that shrinking cannot drop it.
    fn recovery_phase(&self, steps: &[StormStep], timeout: ConvergenceTimeout) -> RecoveryPhase;

    /// Returns smaller versions of this setup, with the largest reduction first. The shrinker skips any
    /// version in which a step's target no longer exists.
    fn shrink_candidates(&self) -> Vec<Arc<dyn StormSetup>>;
}

/// How long the cluster may take to converge.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum ConvergenceTimeout {
    /// A short timeout that is sufficient for most runs and keeps them fast.
    Short,
    /// A timeout that is longer than every timeout and backoff in the cluster. A failure to converge is a
    /// violation only with this timeout.
    Long,
}

/// The recovery steps and final checks.
#[derive(Clone, Debug)]
pub(super) struct RecoveryPhase {
    /// The repair steps, in time order.
    pub(super) steps: Vec<StormStep>,
    pub(super) checks: Vec<PropertyCheck>,
    pub(super) until: Span,
}

/// A property check, written as a scenario expectation.
#[derive(Clone, Debug)]
pub(super) struct PropertyCheck {
    /// The stable name used in reports.
    pub(super) property: &'static str,
    /// The expectation without its window and its closing parenthesis: `always(that: leader(etcd)`.
    pub(super) call: String,
    pub(super) from: Span,
    pub(super) until: Option<Span>,
    /// Whether this is a convergence check, which may pass with a longer timeout.
    pub(super) is_liveness: bool,
}

/// One step of a scenario.
#[derive(Clone, Debug)]
pub(super) struct StormStep {
    pub(super) at: Span,
    /// The text of the `do` field.
    pub(super) source: String,
    /// The parsed action, if it is a fault.
    pub(super) fault: Option<Action>,
}

impl StormPlan {
    pub(super) fn new(setup: Arc<dyn StormSetup>, steps: Vec<StormStep>) -> StormPlan {
        StormPlan {
            seed: 0,
            bugs: Vec::new(),
            setup,
            steps,
            timeout: ConvergenceTimeout::Short,
            cut_at: None,
        }
    }

    pub fn step_count(&self) -> usize {
        self.steps.len()
    }

    pub fn fault_count(&self) -> usize {
        self.steps.iter().filter(|step| step.fault.is_some()).count()
    }

    /// The faults and user actions, formatted as entries of `steps`.
    pub fn formatted_steps(&self) -> impl Iterator<Item = String> {
        self.steps.iter().map(StormStep::to_ron)
    }

    /// The recovery phase, truncated at `cut_at`.
    pub(super) fn recovery_phase(&self) -> RecoveryPhase {
        let mut recovery_phase = self.setup.recovery_phase(&self.steps, self.timeout);
        let until = self.cut_at.map_or(recovery_phase.until, |cut| cut.min(recovery_phase.until));
        recovery_phase.steps.retain(|step| step.at <= until);
        recovery_phase.checks.retain(|check| check.from < until);
        for check in &mut recovery_phase.checks {
            check.until.take_if(|end| *end >= until);
        }
        RecoveryPhase { until, ..recovery_phase }
    }
}

impl StormStep {
    /// Creates a step that is not a fault.
    pub(super) fn new(at: Span, source: impl Into<String>) -> StormStep {
        StormStep { at, source: source.into(), fault: None }
    }

    /// Creates a fault step. Returns `None` if the action is not a fault.
    pub(super) fn from_fault(at: Span, fault: Action) -> Option<StormStep> {
        Some(StormStep { at, source: fault.written()?, fault: Some(fault) })
    }

    /// The end time: the start plus the step's `for`, `over` or `timeout`, if any.
    pub(super) fn end_time(&self) -> Span {
        let argument = |name: &str| {
            let (_, rest) = self.source.split_once(&format!(" {name}: \""))?;
            rest.split_once('"')?.0.parse::<Span>().ok()
        };
        let duration = match self.fault.as_ref().map(Action::effect) {
            Some(StepEffect::Begins { lasting: duration, .. }) => duration.map(|span| span.0),
            Some(StepEffect::Once | StepEffect::Ends { .. }) | None => None,
        };
        let duration =
            duration.or_else(|| ["for", "over", "timeout"].into_iter().find_map(argument));
        self.at + duration.unwrap_or_default()
    }

    pub(super) fn to_ron(&self) -> String {
        format!("(at: \"{}\", do: {})", self.at, self.source)
    }
}
