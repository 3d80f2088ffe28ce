//! The step that runs `kubectl delete`.

use serde::Deserialize;

use crate::scenario::check::Check;
use crate::scenario::context::StepContext;
use crate::scenario::scalar_types::{Duration, ObjectRef};
use crate::scenario::steps::{Act, Chosen, Offer};
use crate::scenario::syntax_tree::spanned::Spanned;
use crate::texts::LocalizedText;
use crate::wire::kubectl_messages::KubectlCommand;

/// `delete("pod/web-*")`, `delete(of: "deployment/frontend", grace: "0s")`.
#[derive(Clone, Debug, PartialEq, Deserialize)]
pub struct Delete {
    /// The object; a name that ends with `*` means all that begin so.
    pub of: Spanned<ObjectRef>,
    /// Time between SIGTERM and SIGKILL. Default: what the pod says.
    #[serde(default)]
    pub grace: Option<Duration>,
}

impl Act for Delete {
    const NAME: LocalizedText = LocalizedText { tr: "silme", en: "delete" };
    const OF_OBJECTS: bool = true;

    fn whom(&self) -> String {
        self.of.value.to_string()
    }

    fn check(&self, check: &mut Check<'_>) {
        check.object(&self.of);
    }

    fn carry_out(&self, hands: &mut StepContext<'_>) {
        let grace = self.grace.map(|grace| i64::try_from(grace.0.as_secs()).unwrap_or(i64::MAX));
        hands.type_for_each(&self.of.value, |kind, key| KubectlCommand::Delete {
            kind,
            key,
            grace_period_seconds: grace,
        });
    }

    fn offers(on: &Chosen) -> Vec<Offer> {
        let words = on.object().map(|object| format!("delete(\"{object}\")"));
        let offer =
            words.map(|words| Offer::new("sil (kubectl delete)", "delete (kubectl delete)", words));
        offer.into_iter().collect()
    }
}
