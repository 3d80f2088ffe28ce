//! The step that runs `kubectl scale`.

use serde::Deserialize;

use crate::check::ScenarioChecker;
use crate::context::StepContext;
use crate::scalar_types::ObjectRef;
use crate::simulation_texts::LocalizedText;
use crate::steps::{OfferedAction, SelectedTarget, StepAction};
use crate::syntax_tree::spanned::Spanned;
use crate::wire::kubectl_messages::KubectlCommand;

/// Sets the replica count of a workload: `scale("deployment/frontend", 5)`.
#[derive(Clone, Debug, PartialEq, Deserialize)]
#[serde(rename = "Scale")]
pub struct ScaleWorkload {
    /// The Deployment or ReplicaSet.
    pub of: Spanned<ObjectRef>,
    /// The desired number of replicas.
    pub replicas: u32,
}

impl StepAction for ScaleWorkload {
    const NAME: LocalizedText = LocalizedText { tr: "ölçekleme", en: "scale" };
    const NEEDS_OBJECTS: bool = true;

    fn target_text(&self) -> String {
        self.of.value.to_string()
    }

    fn check(&self, check: &mut ScenarioChecker<'_>) {
        check.scalable(&self.of);
    }

    fn execute(&self, cx: &mut StepContext<'_>) {
        let replicas = i32::try_from(self.replicas).unwrap_or(i32::MAX);
        cx.type_for_each(&self.of.value, |kind, key| KubectlCommand::Scale { kind, key, replicas });
    }

    fn offers(selection: &SelectedTarget) -> Vec<OfferedAction> {
        let SelectedTarget::Deployment { object, replicas, .. } = selection else {
            return Vec::new();
        };
        let scale_to = |count: i32| format!("scale(\"{object}\", {})", count.max(0));
        vec![
            OfferedAction::new(
                "bir kopya ekle",
                "one replica more",
                scale_to(replicas.saturating_add(1)),
            ),
            OfferedAction::new(
                "bir kopya çıkar",
                "one replica less",
                scale_to(replicas.saturating_sub(1)),
            ),
            OfferedAction::open("ölçekle …", "scale …", scale_to(*replicas)),
        ]
    }
}
