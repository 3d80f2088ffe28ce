//! The fault in which a program stops responding, even to probes, but does not exit.

use serde::Deserialize;

use crate::scenario::check::Check;
use crate::scenario::context::StepContext;
use crate::scenario::scalar_types::{Duration, ObjectRef};
use crate::scenario::steps::{Act, Chosen, Effect, Offer, Telling};
use crate::scenario::syntax_tree::spanned::Spanned;
use crate::texts::LocalizedText;
use crate::wire::FaultEffect;
use crate::wire::node_machine_messages::BehaviorChange;

/// `hang(of: "deployment/backend", pods: 1)`: a deadlock. Only a liveness probe cures it.
#[derive(Clone, Debug, PartialEq, Deserialize)]
pub struct Hang {
    /// Whose pods: a pod, or the Deployment or ReplicaSet that made them.
    pub of: Spanned<ObjectRef>,
    /// In how many of the pods (the first by name). Default: all.
    #[serde(default)]
    pub pods: Option<u32>,
    /// How long it lasts. Default: to the end.
    #[serde(default, rename = "for")]
    pub lasting: Option<Duration>,
}

impl Act for Hang {
    const NAME: LocalizedText = LocalizedText { tr: "yanıtsız program", en: "hanging program" };
    const TOLD: &'static [Telling] = &[Telling {
        name: "hang",
        effect: FaultEffect::Silences,
        text: LocalizedText {
            tr: "arıza: program yanıt vermiyor: {target}",
            en: "fault: the program hangs: {target}",
        },
    }];
    const OF_OBJECTS: bool = true;

    fn check(&self, check: &mut Check<'_>) {
        check.pod_owner(&self.of);
    }

    fn effect(&self) -> Effect {
        let whom = self.of.value.to_string();
        Effect::Begins { what: "hang", whom, lasting: self.lasting }
    }

    fn carry_out(&self, hands: &mut StepContext<'_>) {
        let change = (BehaviorChange::Hang(true), BehaviorChange::Hang(false));
        hands.behave(&Self::TOLD[0], (&self.of.value, self.pods), self.lasting, change);
    }

    fn offers(on: &Chosen) -> Vec<Offer> {
        let Chosen::Pod { object, .. } = on else { return Vec::new() };
        let words = format!("hang(of: \"{object}\", for: \"60s\")");
        vec![Offer::new("60 s yanıt vermesin", "let it hang for 60 s", words)]
    }
}
