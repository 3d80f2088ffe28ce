//! The step that runs `kubectl delete`.

use serde::Deserialize;

use crate::check::ScenarioChecker;
use crate::context::StepContext;
use crate::scalar_types::{Duration, ObjectRef};
use crate::simulation_texts::LocalizedText;
use crate::steps::{OfferedAction, SelectedTarget, StepAction};
use crate::syntax_tree::spanned::Spanned;
use crate::wire::kubectl_messages::KubectlCommand;

/// Deletes the matching objects, for example `delete("pod/web-*")` or `delete(of: "deployment/frontend",
/// grace: "0s")`.
#[derive(Clone, Debug, PartialEq, Deserialize)]
pub struct Delete {
    /// The object. A trailing `*` matches all names with that prefix.
    pub of: Spanned<ObjectRef>,
    /// Time between SIGTERM and SIGKILL. Default: the pod's grace period.
    #[serde(default)]
    pub grace: Option<Duration>,
}

impl StepAction for Delete {
    const NAME: LocalizedText = LocalizedText { tr: "silme", en: "delete" };
    const NEEDS_OBJECTS: bool = true;

    fn target_text(&self) -> String {
        self.of.value.to_string()
    }

    fn check(&self, check: &mut ScenarioChecker<'_>) {
        check.object(&self.of);
    }

    fn execute(&self, cx: &mut StepContext<'_>) {
        let grace = self.grace.map(|grace| i64::try_from(grace.0.as_secs()).unwrap_or(i64::MAX));
        cx.type_for_each(&self.of.value, |kind, key| KubectlCommand::Delete {
            kind,
            key,
            grace_period_seconds: grace,
        });
    }

    fn offers(selection: &SelectedTarget) -> Vec<OfferedAction> {
        let source = selection.object().map(|object| format!("delete(\"{object}\")"));
        let offer = source.map(|source| {
            OfferedAction::new("sil (kubectl delete)", "delete (kubectl delete)", source)
        });
        offer.into_iter().collect()
    }
}
