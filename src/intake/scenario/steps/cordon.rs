//! The step that runs `kubectl cordon`.

use serde::Deserialize;

use crate::scenario::check::Check;
use crate::scenario::context::StepContext;
use crate::scenario::steps::{Act, Chosen, Effect, Offer};
use crate::scenario::syntax_tree::spanned::Spanned;
use crate::texts::LocalizedText;
use crate::wire::kubectl_messages::KubectlCommand;

/// `cordon("n2")`: no new pods are placed there; those that run stay.
#[derive(Clone, Debug, PartialEq, Deserialize)]
pub struct Cordon {
    /// The name of the node.
    pub node: Spanned<String>,
}

impl Act for Cordon {
    const NAME: LocalizedText = LocalizedText { tr: "yerleşime kapatma", en: "cordon" };
    const OF_OBJECTS: bool = true;

    fn check(&self, check: &mut Check<'_>) {
        check.node(&self.node);
    }

    fn effect(&self) -> Effect {
        Effect::Begins { what: "cordon", whom: self.node.value.clone(), lasting: None }
    }

    fn carry_out(&self, hands: &mut StepContext<'_>) {
        let node = self.node.value.as_str().into();
        hands.types(KubectlCommand::Cordon { node, unschedulable: true });
    }

    fn offers(on: &Chosen) -> Vec<Offer> {
        let Chosen::Node { name, cordoned: false, .. } = on else { return Vec::new() };
        vec![Offer::new("yerleşime kapat (cordon)", "cordon", format!("cordon(\"{name}\")"))]
    }
}
