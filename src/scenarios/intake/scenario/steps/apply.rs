//! The step that runs `kubectl apply`.

use serde::Deserialize;

use crate::scenario::check::ScenarioChecker;
use crate::scenario::context::StepContext;
use crate::scenario::schema::ManifestSource;
use crate::scenario::steps::StepAction;
use crate::scenario::syntax_tree::spanned::Spanned;
use crate::simulation_texts::LocalizedText;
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

    fn carry_out(&self, cx: &mut StepContext<'_>) {
        cx.types(KubectlCommand::Apply(cx.brought()));
    }
}
