//! The step that runs `kubectl uncordon`.

use serde::Deserialize;

use crate::scenario::check::Check;
use crate::scenario::context::StepContext;
use crate::scenario::steps::{Act, Chosen, Effect, Offer};
use crate::scenario::syntax_tree::spanned::Spanned;
use crate::texts::LocalizedText;
use crate::wire::kubectl_messages::KubectlCommand;

/// `uncordon("n2")`: pods may be placed there again.
#[derive(Clone, Debug, PartialEq, Deserialize)]
pub struct Uncordon {
    /// The name of the node.
    pub node: Spanned<String>,
}

impl Act for Uncordon {
    const NAME: LocalizedText = LocalizedText { tr: "yerleşime açma", en: "uncordon" };
    const OF_OBJECTS: bool = true;

    fn check(&self, check: &mut Check<'_>) {
        check.node(&self.node);
    }

    fn effect(&self) -> Effect {
        Effect::Ends { what: "cordon", whom: self.node.value.clone() }
    }

    fn carry_out(&self, hands: &mut StepContext<'_>) {
        let node = self.node.value.as_str().into();
        hands.types(KubectlCommand::Cordon { node, unschedulable: false });
    }

    fn offers(on: &Chosen) -> Vec<Offer> {
        let Chosen::Node { name, cordoned: true, .. } = on else { return Vec::new() };
        vec![Offer::new("yerleşime aç (uncordon)", "uncordon", format!("uncordon(\"{name}\")"))]
    }
}
