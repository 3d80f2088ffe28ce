//! The step that writes objects back unchanged.

use serde::Deserialize;

use crate::check::ScenarioChecker;
use crate::context::StepContext;
use crate::scalar_types::ObjectRef;
use crate::simulation_texts::LocalizedText;
use crate::steps::StepAction;
use crate::syntax_tree::spanned::Spanned;
use crate::wire::kubectl_messages::KubectlCommand;

/// `replace("secret/*")`: `kubectl get … -o json | kubectl replace -f -`. The only effect is that the objects
/// are re-encrypted with the current first key.
#[derive(Clone, Debug, PartialEq, Deserialize)]
pub struct Replace {
    /// The objects to rewrite.
    pub object: Spanned<ObjectRef>,
}

impl StepAction for Replace {
    const NAME: LocalizedText = LocalizedText { tr: "yeniden yazma (replace)", en: "replace" };
    const NEEDS_OBJECTS: bool = true;

    fn check(&self, check: &mut ScenarioChecker<'_>) {
        check.object(&self.object);
    }

    fn target_text(&self) -> String {
        self.object.value.to_string()
    }

    fn execute(&self, cx: &mut StepContext<'_>) {
        cx.type_for_each(&self.object.value, |kind, key| KubectlCommand::Replace { kind, key });
    }
}
