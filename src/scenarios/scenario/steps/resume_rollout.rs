//! The step that runs `kubectl rollout resume`.

use serde::Deserialize;

use crate::check::ScenarioChecker;
use crate::context::StepContext;
use crate::scalar_types::ObjectRef;
use crate::simulation_texts::LocalizedText;
use crate::steps::StepAction;
use crate::syntax_tree::spanned::Spanned;
use crate::wire::kubectl_messages::KubectlCommand;

/// `resume_rollout("deployment/frontend")`: rolls out the pending changes.
#[derive(Clone, Debug, PartialEq, Deserialize)]
pub struct ResumeRollout {
    /// The Deployment.
    pub of: Spanned<ObjectRef>,
}

impl StepAction for ResumeRollout {
    const NAME: LocalizedText =
        LocalizedText { tr: "güncellemeyi sürdürme", en: "rollout resume" };
    const NEEDS_OBJECTS: bool = true;

    fn target_text(&self) -> String {
        self.of.value.to_string()
    }

    fn check(&self, check: &mut ScenarioChecker<'_>) {
        check.deployment(&self.of);
    }

    fn execute(&self, cx: &mut StepContext<'_>) {
        cx.type_for_each(&self.of.value, |_, deployment| KubectlCommand::RolloutPause {
            deployment,
            paused: false,
        });
    }
}
