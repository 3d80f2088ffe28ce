//! The step that runs `kubectl apply`.

use serde::Deserialize;

use crate::scenario::check::Check;
use crate::scenario::context::StepContext;
use crate::scenario::schema::Apply;
use crate::scenario::steps::Act;
use crate::scenario::syntax_tree::spanned::Spanned;
use crate::texts::LocalizedText;
use crate::wire::kubectl_messages::KubectlCommand;

/// `apply("manifests/hpa.yaml")` or `apply(inline(r#"…"#))`.
#[derive(Clone, Debug, PartialEq, Deserialize)]
pub struct ApplyManifest {
    /// The manifest.
    pub manifest: Spanned<Apply>,
}

impl Act for ApplyManifest {
    const NAME: LocalizedText = LocalizedText { tr: "uygulama (apply)", en: "apply" };

    fn check(&self, _: &mut Check<'_>) {}

    fn carry_out(&self, hands: &mut StepContext<'_>) {
        hands.types(KubectlCommand::Apply(hands.brought()));
    }
}
