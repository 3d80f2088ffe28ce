//! The step that runs `kubectl rollout restart`.

use serde::Deserialize;

use crate::check::ScenarioChecker;
use crate::context::StepContext;
use crate::scalar_types::ObjectRef;
use crate::simulation_texts::LocalizedText;
use crate::steps::{OfferedAction, SelectedTarget, StepAction};
use crate::syntax_tree::spanned::Spanned;
use crate::wire::kubectl_messages::KubectlCommand;

/// `restart("deployment/frontend")`: every pod is replaced, a few at a time.
#[derive(Clone, Debug, PartialEq, Deserialize)]
pub struct Restart {
    /// The Deployment, StatefulSet or DaemonSet.
    pub of: Spanned<ObjectRef>,
}

impl StepAction for Restart {
    const NAME: LocalizedText = LocalizedText { tr: "podları yenileme", en: "rollout restart" };
    const NEEDS_OBJECTS: bool = true;

    fn target_text(&self) -> String {
        self.of.value.to_string()
    }

    fn check(&self, check: &mut ScenarioChecker<'_>) {
        check.rolling(&self.of);
    }

    fn execute(&self, cx: &mut StepContext<'_>) {
        cx.type_for_each(&self.of.value, |kind, key| KubectlCommand::RolloutRestart {
            of: (kind, key),
        });
    }

    fn offers(selection: &SelectedTarget) -> Vec<OfferedAction> {
        let SelectedTarget::Deployment { object, .. } = selection else { return Vec::new() };
        let source = format!("restart(\"{object}\")");
        let (tr, en) = ("podlarını yenile (rollout restart)", "renew its pods (rollout restart)");
        vec![OfferedAction::new(tr, en, source)]
    }
}
