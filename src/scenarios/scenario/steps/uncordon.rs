//! The step that runs `kubectl uncordon`.

use serde::Deserialize;

use crate::check::ScenarioChecker;
use crate::context::StepContext;
use crate::simulation_texts::LocalizedText;
use crate::steps::{OfferedAction, SelectedTarget, StepAction, StepCondition, StepEffect};
use crate::syntax_tree::spanned::Spanned;
use crate::wire::FaultSubject;
use crate::wire::kubectl_messages::KubectlCommand;

/// `uncordon("n2")`: marks the node schedulable again.
#[derive(Clone, Debug, PartialEq, Deserialize)]
pub struct Uncordon {
    /// The name of the node.
    pub node: Spanned<String>,
}

impl StepAction for Uncordon {
    const NAME: LocalizedText = LocalizedText { tr: "yerleşime açma", en: "uncordon" };
    const NEEDS_OBJECTS: bool = true;

    fn check(&self, check: &mut ScenarioChecker<'_>) {
        check.node(&self.node);
    }

    fn effect(&self) -> StepEffect {
        StepEffect::Ends {
            what: StepCondition::Cordoned,
            target: FaultSubject::name(&self.node.value),
        }
    }

    fn execute(&self, cx: &mut StepContext<'_>) {
        let node = self.node.value.as_str().into();
        cx.types(KubectlCommand::Cordon { node, unschedulable: false });
    }

    fn offers(selection: &SelectedTarget) -> Vec<OfferedAction> {
        let SelectedTarget::Node { name, cordoned: true, .. } = selection else {
            return Vec::new();
        };
        vec![OfferedAction::new(
            "yerleşime aç (uncordon)",
            "uncordon",
            format!("uncordon(\"{name}\")"),
        )]
    }
}
