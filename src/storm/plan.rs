//! The plan of one run of a storm.

use std::fmt::Debug;
use std::sync::Arc;

use crate::kernel::Span;
use crate::scenario::steps::{Action, StepEffect};

/// What a kind has drawn.
#[derive(Clone, Debug)]
pub struct Plan {
    pub(super) seed: u64,
    /// The settings that switch bugs on, as `name=value`.
    pub(super) bugs: Vec<String>,
    pub(super) setup: Arc<dyn Setup>,
    /// Faults and user actions, in the order of time. Shrinking may drop, weaken or move any of them.
    pub(super) steps: Vec<Step>,
    pub(super) patience: Patience,
    /// An end before that of the [`Ending`].
    pub(super) cut_at: Option<Span>,
}

/// A kind's topology, settings and load.
pub(super) trait Setup: Debug + Send + Sync {
    /// The fields of the scenario's `cluster` except `settings`, one each: `etcd: 3`.
    fn cluster(&self) -> Vec<String>;

    /// Names and values for `settings`.
    fn settings(&self) -> Vec<(&'static str, String)>;

    /// Further settings, with which a fault could be taken for the work of a bug switch.
    fn settings_without_bugs(&self) -> Vec<(&'static str, String)> {
        Vec::new()
    }

    /// Further fields of the scenario, one each: `apply: […]`.
    fn load(&self) -> Vec<String>;

    /// No step comes before this time.
    fn start(&self) -> Span;

    /// What follows these steps. It is derived from them, so that shrinking cannot drop the healing.
    fn ending(&self, steps: &[Step], patience: Patience) -> Ending;

    /// Smaller setups, the boldest first. One that lacks what a step names is passed over.
    fn simpler(&self) -> Vec<Arc<dyn Setup>>;
}

/// How long the cluster may take to converge.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Patience {
    /// Enough for most runs, which keeps them cheap.
    Short,
    /// Longer than every timeout and backoff. Only what has not converged then is a violation.
    Long,
}

/// The healing, and what must hold.
#[derive(Clone, Debug)]
pub(super) struct Ending {
    /// What an administrator does afterwards, in the order of time.
    pub(super) steps: Vec<Step>,
    pub(super) checks: Vec<Check>,
    pub(super) until: Span,
}

/// A property, as an expectation of the scenario.
#[derive(Clone, Debug)]
pub(super) struct Check {
    /// The stable name under which it is reported.
    pub(super) property: &'static str,
    /// The expectation without its window and its closing parenthesis: `always(that: leader(etcd)`.
    pub(super) call: String,
    pub(super) from: Span,
    pub(super) until: Option<Span>,
    /// Whether it is about convergence, so that more [`Patience`] may let it hold.
    pub(super) is_liveness: bool,
}

/// One step of a scenario.
#[derive(Clone, Debug)]
pub(super) struct Step {
    pub(super) at: Span,
    /// What `do` says.
    pub(super) words: String,
    /// The same as a value, if it is a fault.
    pub(super) fault: Option<Action>,
}

impl Plan {
    pub(super) fn new(setup: Arc<dyn Setup>, steps: Vec<Step>) -> Plan {
        Plan { seed: 0, bugs: Vec::new(), setup, steps, patience: Patience::Short, cut_at: None }
    }

    /// How many faults and user actions it has.
    #[must_use]
    pub fn step_count(&self) -> usize {
        self.steps.len()
    }

    /// How many of its steps are faults.
    #[must_use]
    pub fn fault_count(&self) -> usize {
        self.steps.iter().filter(|step| step.fault.is_some()).count()
    }

    /// Its faults and user actions, as entries of `steps`.
    pub fn written_steps(&self) -> impl Iterator<Item = String> {
        self.steps.iter().map(Step::written)
    }

    /// The ending, without what lies beyond `cut_at`.
    pub(super) fn ending(&self) -> Ending {
        let mut ending = self.setup.ending(&self.steps, self.patience);
        let until = self.cut_at.map_or(ending.until, |cut| cut.min(ending.until));
        ending.steps.retain(|step| step.at <= until);
        ending.checks.retain(|check| check.from < until);
        for check in &mut ending.checks {
            check.until.take_if(|end| *end >= until);
        }
        Ending { until, ..ending }
    }
}

impl Step {
    /// A step that is no fault.
    pub(super) fn new(at: Span, words: impl Into<String>) -> Step {
        Step { at, words: words.into(), fault: None }
    }

    /// A fault; none for any other action.
    pub(super) fn of_fault(at: Span, fault: Action) -> Option<Step> {
        Some(Step { at, words: fault.written()?, fault: Some(fault) })
    }

    /// When it is over: after its `for`, `over` or `timeout`, or at once.
    pub(super) fn end(&self) -> Span {
        let argument = |name: &str| {
            let (_, rest) = self.words.split_once(&format!(" {name}: \""))?;
            rest.split_once('"')?.0.parse::<Span>().ok()
        };
        let lasting = match self.fault.as_ref().map(Action::effect) {
            Some(StepEffect::Begins { lasting, .. }) => lasting.map(|own| own.0),
            Some(StepEffect::Once | StepEffect::Ends { .. }) | None => None,
        };
        let lasting = lasting.or_else(|| ["for", "over", "timeout"].into_iter().find_map(argument));
        self.at + lasting.unwrap_or_default()
    }

    pub(super) fn written(&self) -> String {
        format!("(at: \"{}\", do: {})", self.at, self.words)
    }
}
