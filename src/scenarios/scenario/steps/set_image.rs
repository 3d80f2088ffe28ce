//! The step that rolls out a new version with `kubectl set image`.

use serde::Deserialize;

use crate::api::Str;
use crate::check::{DeclaredNames, ScenarioChecker};
use crate::context::StepContext;
use crate::scalar_types::ObjectRef;
use crate::simulation_texts::LocalizedText;
use crate::steps::{OfferedAction, SelectedTarget, StepAction};
use crate::syntax_tree::spanned::Spanned;
use crate::wire::kubectl_messages::KubectlCommand;

/// Changes the container image of a workload: `set_image("deployment/frontend", "shop/frontend:v2")`.
#[derive(Clone, Debug, PartialEq, Deserialize)]
pub struct SetImage {
    /// The Deployment, StatefulSet or DaemonSet.
    pub of: Spanned<ObjectRef>,
    /// The new image.
    pub image: String,
    /// The container to update. Default: the first.
    #[serde(default)]
    pub container: Option<Spanned<String>>,
}

impl StepAction for SetImage {
    const NAME: LocalizedText = LocalizedText { tr: "imaj değişikliği", en: "new image" };
    const NEEDS_OBJECTS: bool = true;

    fn target_text(&self) -> String {
        self.of.value.to_string()
    }

    fn check(&self, check: &mut ScenarioChecker<'_>) {
        check.rolling(&self.of);
        if let Some(container) = &self.container {
            check.container(&self.of, container);
        }
    }

    fn execute(&self, cx: &mut StepContext<'_>) {
        let container = self.container.as_ref().map(|name| Str::from(name.value.as_str()));
        cx.type_for_each(&self.of.value, |kind, key| KubectlCommand::SetImage {
            of: (kind, key),
            container: container.clone().unwrap_or_default(),
            image: self.image.as_str().into(),
        });
    }

    fn offers(selection: &SelectedTarget) -> Vec<OfferedAction> {
        let SelectedTarget::Deployment { object, image, .. } = selection else { return Vec::new() };
        let source = format!("set_image(\"{object}\", \"{image}\")");
        vec![OfferedAction::open("imajını değiştir …", "change its image …", source)]
    }

    fn names(&self, names: &mut DeclaredNames) {
        names.images.insert(self.image.clone());
    }
}
