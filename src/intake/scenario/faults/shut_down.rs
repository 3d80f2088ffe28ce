//! The fault that shuts a machine down gracefully: `systemctl poweroff`.

use serde::Deserialize;

use crate::kernel::{ActorState, Stream};
use crate::scenario::check::Check;
use crate::scenario::context::StepContext;
use crate::scenario::faults::{Fault, Targets, call, lasting, quoted, shorter};
use crate::scenario::scalar_types::Duration;
use crate::scenario::steps::{Act, Chosen, Effect, Offer, Telling};
use crate::scenario::syntax_tree::spanned::Spanned;
use crate::scenario::target::Target;
use crate::texts::LocalizedText;
use crate::wire::FaultEffect;

/// `shut_down(node: "n2", for: "5m")`: the machine goes off. With `kubelet.shutdownGracePeriod` the
/// kubelet first ends its pods in order; without it, as Kubernetes comes, the pods die with the
/// machine. `recover(node("n2"))` switches it on again.
#[derive(Clone, Debug, PartialEq, Deserialize)]
pub struct ShutDown {
    /// The name of the node.
    pub node: Spanned<String>,
    /// How long it stays off; without it, until a step ends it.
    #[serde(default, rename = "for")]
    pub lasting: Option<Duration>,
}

impl Act for ShutDown {
    const NAME: LocalizedText = LocalizedText { tr: "düğümü kapatma", en: "shutdown" };
    const TOLD: &'static [Telling] = &[
        Telling {
            name: "shut_down",
            effect: FaultEffect::Changes,
            text: LocalizedText { tr: "{target} kapatılıyor", en: "{target} is being shut down" },
        },
        Telling {
            name: "off",
            effect: FaultEffect::Silences,
            text: LocalizedText { tr: "{target} kapandı", en: "{target} is off" },
        },
    ];

    fn check(&self, check: &mut Check<'_>) {
        check.node(&self.node);
    }

    fn effect(&self) -> Effect {
        let whom = Target::Node(self.node.clone()).to_string();
        Effect::Begins { what: "crash", whom, lasting: self.lasting }
    }

    fn carry_out(&self, hands: &mut StepContext<'_>) {
        let target = Target::Node(self.node.clone());
        let slots = hands.processes(&target);
        let event = hands.tell(&Self::TOLD[0], target.to_string(), &slots);
        hands.shut_down(&Self::TOLD[1], (&self.node.value, slots), self.lasting, event);
    }

    fn offers(on: &Chosen) -> Vec<Offer> {
        let Chosen::Node { name, state: ActorState::Running, .. } = on else { return Vec::new() };
        let words = format!("shut_down(node: \"{name}\")");
        vec![Offer::new("düzgünce kapat", "shut down in order", words)]
    }
}

impl Fault for ShutDown {
    fn draw(chance: &mut Stream, on: &Targets) -> Option<Self> {
        Some(ShutDown { node: on.node(chance)?, lasting: lasting(chance) })
    }

    fn simpler(&self) -> Vec<Self> {
        let shorter = shorter(self.lasting).into_iter();
        shorter.map(|lasting| ShutDown { lasting: Some(lasting), ..self.clone() }).collect()
    }

    fn written(&self) -> String {
        call("shut_down", [quoted("node", Some(&self.node.value)), quoted("for", self.lasting)])
    }
}
