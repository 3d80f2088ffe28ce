//! The step that runs `kubectl rollout undo`.

use serde::Deserialize;

use crate::scenario::check::Check;
use crate::scenario::context::StepContext;
use crate::scenario::scalar_types::ObjectRef;
use crate::scenario::steps::{Act, Chosen, Offer};
use crate::scenario::syntax_tree::spanned::Spanned;
use crate::texts::LocalizedText;
use crate::wire::kubectl_messages::KubectlCommand;

/// `rollback("deployment/frontend")`: back to the revision before, or to `revision`.
#[derive(Clone, Debug, PartialEq, Deserialize)]
pub struct Rollback {
    /// The Deployment.
    pub of: Spanned<ObjectRef>,
    /// To which revision. Default: the one before.
    #[serde(default)]
    pub revision: Option<u32>,
}

impl Act for Rollback {
    const NAME: LocalizedText = LocalizedText { tr: "geri alma", en: "rollback" };
    const OF_OBJECTS: bool = true;

    fn whom(&self) -> String {
        self.of.value.to_string()
    }

    fn check(&self, check: &mut Check<'_>) {
        check.deployment(&self.of);
    }

    fn carry_out(&self, hands: &mut StepContext<'_>) {
        let revision = i64::from(self.revision.unwrap_or(0));
        hands.type_for_each(&self.of.value, |_, deployment| KubectlCommand::RolloutUndo {
            deployment,
            revision,
        });
    }

    fn offers(on: &Chosen) -> Vec<Offer> {
        let Chosen::Deployment { object, .. } = on else { return Vec::new() };
        let words = format!("rollback(\"{object}\")");
        vec![Offer::new("geri al (rollout undo)", "roll back (rollout undo)", words)]
    }
}
