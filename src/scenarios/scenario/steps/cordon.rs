//! The step that runs `kubectl cordon`.

use serde::Deserialize;

use crate::check::ScenarioChecker;
use crate::context::StepContext;
use crate::simulation_texts::LocalizedText;
use crate::steps::{OfferedAction, SelectedTarget, StepAction, StepCondition, StepEffect};
use crate::syntax_tree::spanned::Spanned;
use crate::wire::FaultSubject;
use crate::wire::kubectl_messages::KubectlCommand;

/// `cordon("n2")`: marks the node unschedulable. Running pods are not affected.
#[derive(Clone, Debug, PartialEq, Deserialize)]
pub struct Cordon {
    /// The name of the node.
    pub node: Spanned<String>,
}

impl StepAction for Cordon {
    const NAME: LocalizedText = LocalizedText { tr: "yerleşime kapatma", en: "cordon" };
    const NEEDS_OBJECTS: bool = true;

    fn check(&self, check: &mut ScenarioChecker<'_>) {
        check.node(&self.node);
    }

    fn effect(&self) -> StepEffect {
        StepEffect::Begins {
            what: StepCondition::Cordoned,
            target: FaultSubject::name(&self.node.value),
            lasting: None,
        }
    }

    fn execute(&self, cx: &mut StepContext<'_>) {
        let node = self.node.value.as_str().into();
        cx.types(KubectlCommand::Cordon { node, unschedulable: true });
    }

    fn offers(selection: &SelectedTarget) -> Vec<OfferedAction> {
        let SelectedTarget::Node { name, cordoned: false, .. } = selection else {
            return Vec::new();
        };
        vec![OfferedAction::new(
            "yerleşime kapat (cordon)",
            "cordon",
            format!("cordon(\"{name}\")"),
        )]
    }
}
