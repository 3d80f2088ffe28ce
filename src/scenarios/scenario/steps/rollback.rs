//! The step that runs `kubectl rollout undo`.

use serde::Deserialize;

use crate::check::ScenarioChecker;
use crate::context::StepContext;
use crate::scalar_types::ObjectRef;
use crate::simulation_texts::LocalizedText;
use crate::steps::{OfferedAction, SelectedTarget, StepAction};
use crate::syntax_tree::spanned::Spanned;
use crate::wire::kubectl_messages::KubectlCommand;

/// `rollback("deployment/frontend")`: rolls back to the previous revision, or to `revision`.
#[derive(Clone, Debug, PartialEq, Deserialize)]
pub struct Rollback {
    /// The Deployment.
    pub of: Spanned<ObjectRef>,
    /// The target revision. Default: the previous one.
    #[serde(default)]
    pub revision: Option<u32>,
}

impl StepAction for Rollback {
    const NAME: LocalizedText = LocalizedText { tr: "geri alma", en: "rollback" };
    const NEEDS_OBJECTS: bool = true;

    fn target_text(&self) -> String {
        self.of.value.to_string()
    }

    fn check(&self, check: &mut ScenarioChecker<'_>) {
        check.deployment(&self.of);
    }

    fn execute(&self, cx: &mut StepContext<'_>) {
        let revision = i64::from(self.revision.unwrap_or(0));
        cx.type_for_each(&self.of.value, |_, deployment| KubectlCommand::RolloutUndo {
            deployment,
            revision,
        });
    }

    fn offers(selection: &SelectedTarget) -> Vec<OfferedAction> {
        let SelectedTarget::Deployment { object, .. } = selection else { return Vec::new() };
        let source = format!("rollback(\"{object}\")");
        vec![OfferedAction::new("geri al (rollout undo)", "roll back (rollout undo)", source)]
    }
}
