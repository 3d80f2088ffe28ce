//! The fault in which a program reports that it is not ready for requests.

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

/// `not_ready(of: "deployment/backend", pods: 1, for: "1m")`: its readiness probe fails.
#[derive(Clone, Debug, PartialEq, Deserialize)]
pub struct NotReady {
    /// The target pod, Deployment or ReplicaSet.
    pub of: Spanned<ObjectRef>,
    /// The number of pods affected, in name order. Default: all.
    #[serde(default)]
    pub pods: Option<u32>,
    /// The duration. Default: until the end of the run.
    #[serde(default, rename = "for")]
    pub lasting: Option<Duration>,
}

impl StepAction for NotReady {
    const NAME: LocalizedText =
        LocalizedText { tr: "hazır olmayan program", en: "program not ready" };
    const DESCRIPTIONS: &'static [FaultDescription] = &[FaultDescription {
        kind: FaultKind::NotReady,
        effect: FaultEffect::Silences,
        text: LocalizedText {
            tr: "arıza: program “hazır değilim” diyor: {target}",
            en: "fault: the program says it is not ready: {target}",
        },
    }];
    const NEEDS_OBJECTS: bool = true;

    fn check(&self, check: &mut ScenarioChecker<'_>) {
        check.pod_owner(&self.of);
    }

    fn effect(&self) -> StepEffect {
        let target = FaultSubject::name(&self.of.value);
        StepEffect::Begins { what: StepCondition::NotReady, target, lasting: self.lasting }
    }

    fn execute(&self, cx: &mut StepContext<'_>) {
        let change = (BehaviorChange::NotReady(true), BehaviorChange::NotReady(false));
        cx.behave(&Self::DESCRIPTIONS[0], (&self.of.value, self.pods), self.lasting, change);
    }

    fn offers(selection: &SelectedTarget) -> Vec<OfferedAction> {
        let SelectedTarget::Pod { object, .. } = selection else { return Vec::new() };
        let step = format!("not_ready(of: \"{object}\", for: \"60s\")");
        vec![OfferedAction::new("60 s hazır olmasın", "let it be not ready for 60 s", step)]
    }
}
