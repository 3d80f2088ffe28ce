//! The `StepAction` trait that every step implements: its names, checks, execution and narration.

use crate::check::{DeclaredNames, ScenarioChecker};
use crate::context::StepContext;
use crate::scalar_types::Duration;
use crate::simulation_texts::LocalizedText;
use crate::wire::{FaultEffect, FaultKind, FaultSubject};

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
        self.effect().target().map(|target| target.to_string()).unwrap_or_default()
    }

    /// The target as a value, which narration can translate.
    fn subject(&self) -> FaultSubject {
        self.effect().target().unwrap_or_else(|| FaultSubject::name(self.target_text()))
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
    /// The kind of fault or change that this entry describes.
    pub kind: FaultKind,
    /// The effect on the target.
    pub effect: FaultEffect,
    /// The message template, with a `{target}` placeholder.
    pub text: LocalizedText,
}

/// An ongoing condition. It pairs the step that begins it with the step that ends it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum StepCondition {
    /// A process is down, until `recover`.
    Down,
    /// A process is paused, until `resume`.
    Paused,
    /// A network, clock or message fault is active, until `heal`.
    UntilHealed,
    /// A node is cordoned, until `uncordon`.
    Cordoned,
    /// Programs hang.
    Hang,
    /// Programs report that they are not ready.
    NotReady,
    /// Programs answer slowly.
    SlowApp,
    /// An etcd member's disk is slow.
    SlowDisk,
    /// An image cannot be pulled.
    ImagePullFailure,
}

impl StepEffect {
    fn target(self) -> Option<FaultSubject> {
        match self {
            StepEffect::Begins { target, .. } | StepEffect::Ends { target, .. } => Some(target),
            StepEffect::Once => None,
        }
    }
}

/// Whether a step starts or ends an ongoing condition.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum StepEffect {
    /// A one-time action.
    Once,
    /// Starts a condition.
    Begins {
        /// The kind of condition.
        what: StepCondition,
        /// The target; empty if it has no name.
        target: FaultSubject,
        /// The duration, if the condition ends automatically.
        lasting: Option<Duration>,
    },
    /// Ends a condition.
    Ends {
        /// The kind of condition.
        what: StepCondition,
        /// The target; empty means all.
        target: FaultSubject,
    },
}
