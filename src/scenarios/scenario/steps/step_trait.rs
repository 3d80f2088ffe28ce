//! The `StepAction` trait that every step implements: its names, checks, execution and narration.

use crate::check::{DeclaredNames, ScenarioChecker};
use crate::context::StepContext;
use crate::scalar_types::Duration;
use crate::simulation_texts::LocalizedText;
use crate::wire::FaultEffect;

use super::{OfferedAction, SelectedTarget};

/// The interface through which other modules validate, execute and describe a scenario step.
pub trait StepAction {
    /// The short name shown on the timeline and in lists.
    const NAME: LocalizedText;

    /// Descriptions of the step's events. Empty for commands, which are shown as command lines.
    const DESCRIPTIONS: &'static [FaultDescription] = &[];

    /// Whether the step needs existing API objects, such as a registered node or a workload.
    const NEEDS_OBJECTS: bool = false;

    /// Whether the step applies to machines without Kubernetes.
    const ON_PLAIN_MACHINES: bool = false;

    /// Validates the names that the step refers to.
    fn check(&self, check: &mut ScenarioChecker<'_>);

    /// The condition that the step starts or ends, if any.
    fn effect(&self) -> StepEffect {
        StepEffect::Once
    }

    /// The target in scenario syntax: `n2`, `deployment/web`, `node("n2")`. Empty if there is none.
    fn target_text(&self) -> String {
        match self.effect() {
            StepEffect::Begins { target, .. } | StepEffect::Ends { target, .. } => target,
            StepEffect::Once => String::new(),
        }
    }

    /// Registers the names that this step defines for other steps.
    fn names(&self, _names: &mut DeclaredNames) {}

    /// Executes the step on a running cluster.
    fn execute(&self, cx: &mut StepContext<'_>);

    /// The menu actions that this step provides for the item selected in the dashboard.
    fn offers(_selection: &SelectedTarget) -> Vec<OfferedAction> {
        Vec::new()
    }
}

/// Describes a fault or another change to the cluster.
#[derive(Debug)]
pub struct FaultDescription {
    /// The event's name in traces.
    pub name: &'static str,
    /// The effect on the target.
    pub effect: FaultEffect,
    /// The message template, with a `{target}` placeholder.
    pub text: LocalizedText,
}

/// Whether a step starts or ends an ongoing condition.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum StepEffect {
    /// A one-time action.
    Once,
    /// Starts a condition.
    Begins {
        /// The kind of condition: `crash`, `partition`, ….
        what: &'static str,
        /// The target; empty if it has no name.
        target: String,
        /// The duration, if the condition ends automatically.
        lasting: Option<Duration>,
    },
    /// Ends a condition.
    Ends {
        /// The kind of condition.
        what: &'static str,
        /// The target; empty means all.
        target: String,
    },
}
