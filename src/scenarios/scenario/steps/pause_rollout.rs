//! The step that runs `kubectl rollout pause`.

use serde::Deserialize;

use crate::check::ScenarioChecker;
use crate::context::StepContext;
use crate::scalar_types::ObjectRef;
use crate::simulation_texts::LocalizedText;
use crate::steps::StepAction;
use crate::syntax_tree::spanned::Spanned;
use crate::wire::kubectl_messages::KubectlCommand;

/// `pause_rollout("deployment/frontend")`: template changes are not rolled out until the rollout resumes.
#[derive(Clone, Debug, PartialEq, Deserialize)]
pub struct PauseRollout {
    /// The Deployment.
    pub of: Spanned<ObjectRef>,
}

impl StepAction for PauseRollout {
    const NAME: LocalizedText = LocalizedText { tr: "güncelleme duraklatma", en: "rollout pause" };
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
            paused: true,
        });
    }
}
