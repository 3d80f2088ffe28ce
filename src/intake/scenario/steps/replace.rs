//! The step that writes objects back unchanged.

use serde::Deserialize;

use crate::scenario::check::Check;
use crate::scenario::context::StepContext;
use crate::scenario::scalar_types::ObjectRef;
use crate::scenario::steps::Act;
use crate::scenario::syntax_tree::spanned::Spanned;
use crate::texts::LocalizedText;
use crate::wire::kubectl_messages::KubectlCommand;

/// `replace("secret/*")`: `kubectl get … -o json | kubectl replace -f -`. Nothing changes but how the
/// objects are stored: with the key that is the first one now.
#[derive(Clone, Debug, PartialEq, Deserialize)]
pub struct Replace {
    /// Which objects.
    pub object: Spanned<ObjectRef>,
}

impl Act for Replace {
    const NAME: LocalizedText = LocalizedText { tr: "yeniden yazma (replace)", en: "replace" };
    const OF_OBJECTS: bool = true;

    fn check(&self, check: &mut Check<'_>) {
        check.object(&self.object);
    }

    fn whom(&self) -> String {
        self.object.value.to_string()
    }

    fn carry_out(&self, hands: &mut StepContext<'_>) {
        hands.type_for_each(&self.object.value, |kind, key| KubectlCommand::Replace { kind, key });
    }
}
