//! The step that runs `kubectl scale`.

use serde::Deserialize;

use crate::scenario::check::Check;
use crate::scenario::context::StepContext;
use crate::scenario::scalar_types::ObjectRef;
use crate::scenario::steps::{Act, Chosen, Offer};
use crate::scenario::syntax_tree::spanned::Spanned;
use crate::texts::LocalizedText;
use crate::wire::kubectl_messages::KubectlCommand;

/// `scale("deployment/frontend", 5)`.
#[derive(Clone, Debug, PartialEq, Deserialize)]
pub struct Scale {
    /// The Deployment or ReplicaSet.
    pub of: Spanned<ObjectRef>,
    /// How many replicas it shall have.
    pub replicas: u32,
}

impl Act for Scale {
    const NAME: LocalizedText = LocalizedText { tr: "ölçekleme", en: "scale" };
    const OF_OBJECTS: bool = true;

    fn whom(&self) -> String {
        self.of.value.to_string()
    }

    fn check(&self, check: &mut Check<'_>) {
        check.scalable(&self.of);
    }

    fn carry_out(&self, hands: &mut StepContext<'_>) {
        let replicas = i32::try_from(self.replicas).unwrap_or(i32::MAX);
        hands.type_for_each(&self.of.value, |kind, key| KubectlCommand::Scale {
            kind,
            key,
            replicas,
        });
    }

    fn offers(on: &Chosen) -> Vec<Offer> {
        let Chosen::Deployment { object, replicas, .. } = on else { return Vec::new() };
        let to = |count: i32| format!("scale(\"{object}\", {})", count.max(0));
        vec![
            Offer::new("bir kopya ekle", "one replica more", to(replicas.saturating_add(1))),
            Offer::new("bir kopya çıkar", "one replica less", to(replicas.saturating_sub(1))),
            Offer::open("ölçekle …", "scale …", to(*replicas)),
        ]
    }
}
