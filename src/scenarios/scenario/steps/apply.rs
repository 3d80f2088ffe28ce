//! The step that runs `kubectl apply`.

use serde::Deserialize;

use crate::check::ScenarioChecker;
use crate::context::StepContext;
use crate::schema::ManifestSource;
use crate::simulation_texts::LocalizedText;
use crate::steps::StepAction;
use crate::syntax_tree::spanned::Spanned;
use crate::wire::kubectl_messages::KubectlCommand;

/// Applies a manifest from a file or inline text, for example `apply("manifests/hpa.yaml")` or
/// `apply(inline(r#"…"#))`.
#[derive(Clone, Debug, PartialEq, Deserialize)]
pub struct ApplyManifest {
    /// The manifest.
    pub manifest: Spanned<ManifestSource>,
}

impl StepAction for ApplyManifest {
    const NAME: LocalizedText = LocalizedText { tr: "uygulama (apply)", en: "apply" };

    fn check(&self, _: &mut ScenarioChecker<'_>) {}

    fn execute(&self, cx: &mut StepContext<'_>) {
        cx.types(KubectlCommand::Apply(cx.objects_to_apply()));
    }
}
