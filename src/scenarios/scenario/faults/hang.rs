//! The fault in which a program stops responding, even to probes, but does not exit.

use serde::Deserialize;

use crate::check::ScenarioChecker;
use crate::context::StepContext;
use crate::scalar_types::{Duration, ObjectRef};
use crate::simulation_texts::LocalizedText;
use crate::steps::{
    FaultDescription, OfferedAction, SelectedTarget, StepAction, StepCondition, StepEffect,
};
use crate::syntax_tree::spanned::Spanned;
use crate::wire::node_machine_messages::BehaviorChange;
use crate::wire::{FaultEffect, FaultKind, FaultSubject};

/// `hang(of: "deployment/backend", pods: 1)`: a deadlock, which only a liveness probe can resolve.
#[derive(Clone, Debug, PartialEq, Deserialize)]
pub struct Hang {
    /// The target pod, Deployment or ReplicaSet.
    pub of: Spanned<ObjectRef>,
    /// The number of pods affected, in name order. Default: all.
    #[serde(default)]
    pub pods: Option<u32>,
    /// The duration. Default: until the end of the run.
    #[serde(default, rename = "for")]
    pub lasting: Option<Duration>,
}

impl StepAction for Hang {
    const NAME: LocalizedText = LocalizedText { tr: "yanıtsız program", en: "hanging program" };
    const DESCRIPTIONS: &'static [FaultDescription] = &[FaultDescription {
        kind: FaultKind::Hang,
        effect: FaultEffect::Silences,
        text: LocalizedText {
            tr: "arıza: program yanıt vermiyor: {target}",
            en: "fault: the program hangs: {target}",
        },
    }];
    const NEEDS_OBJECTS: bool = true;

    fn check(&self, check: &mut ScenarioChecker<'_>) {
        check.pod_owner(&self.of);
    }

    fn effect(&self) -> StepEffect {
        let target = FaultSubject::name(&self.of.value);
        StepEffect::Begins { what: StepCondition::Hang, target, lasting: self.lasting }
    }

    fn execute(&self, cx: &mut StepContext<'_>) {
        let change = (BehaviorChange::Hang(true), BehaviorChange::Hang(false));
        cx.behave(&Self::DESCRIPTIONS[0], (&self.of.value, self.pods), self.lasting, change);
    }

    fn offers(selection: &SelectedTarget) -> Vec<OfferedAction> {
        let SelectedTarget::Pod { object, .. } = selection else { return Vec::new() };
        let step = format!("hang(of: \"{object}\", for: \"60s\")");
        vec![OfferedAction::new("60 s yanıt vermesin", "let it hang for 60 s", step)]
    }
}
