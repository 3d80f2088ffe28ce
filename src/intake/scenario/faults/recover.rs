//! The step that restarts a crashed target with only the state on its disk.

use serde::Deserialize;

use crate::kernel::{ActorState, EventId};
use crate::scenario::check::Check;
use crate::scenario::context::StepContext;
use crate::scenario::steps::{Act, Chosen, Effect, Offer, Telling};
use crate::scenario::syntax_tree::spanned::Spanned;
use crate::scenario::target::Target;
use crate::texts::LocalizedText;
use crate::wire::FaultEffect;
use crate::wire::node_machine_messages::RuntimeFault;

/// `recover(node("n2"))`: power on. Programs start empty and read their disk and the API server.
#[derive(Clone, Debug, PartialEq, Deserialize)]
pub struct Recover {
    /// What is struck.
    pub target: Spanned<Target>,
}

impl Act for Recover {
    const NAME: LocalizedText = LocalizedText { tr: "yeniden başlama", en: "recovery" };
    const TOLD: &'static [Telling] = &[RECOVERED];

    const ON_PLAIN_MACHINES: bool = true;

    fn check(&self, check: &mut Check<'_>) {
        check.target(&self.target);
        check.is_a_program(&self.target);
    }

    fn effect(&self) -> Effect {
        Effect::Ends { what: "crash", whom: self.target.value.to_string() }
    }

    fn carry_out(&self, hands: &mut StepContext<'_>) {
        let slots = hands.processes(&self.target.value);
        if !slots.is_empty() && slots.iter().all(|slot| hands.is_shut_out(*slot)) {
            // It is told why nothing starts.
            return slots.into_iter().for_each(|slot| hands.start(slot));
        }
        for slot in hands.strike(&RECOVERED, &self.target.value) {
            if matches!(self.target.value, Target::Runtime(_)) {
                hands.misbehave(EventId::NONE, slot, RuntimeFault::Daemon { up: true });
            } else {
                hands.prepare_member(slot);
                hands.start(slot);
            }
        }
    }

    fn offers(on: &Chosen) -> Vec<Offer> {
        let down = on.target_in(ActorState::Crashed);
        let words = down.map(|target| format!("recover({target})"));
        words.map(|words| Offer::new("yeniden başlat", "start again", words)).into_iter().collect()
    }
}

/// How the end of a crash is told.
pub(in crate::scenario) const RECOVERED: Telling = Telling {
    name: "recover",
    effect: FaultEffect::Mends,
    text: LocalizedText { tr: "{target} yeniden başlatıldı", en: "started again: {target}" },
};
