//! The step that resumes a paused target and delivers its pending messages.

use serde::Deserialize;

use crate::kernel::ActorState;
use crate::scenario::check::Check;
use crate::scenario::context::StepContext;
use crate::scenario::steps::{Act, Chosen, Effect, Offer, Telling};
use crate::scenario::syntax_tree::spanned::Spanned;
use crate::scenario::target::Target;
use crate::texts::LocalizedText;
use crate::wire::FaultEffect;

/// `resume(etcd(1))`: like SIGCONT.
#[derive(Clone, Debug, PartialEq, Deserialize)]
pub struct Resume {
    /// What is struck.
    pub target: Spanned<Target>,
}

impl Act for Resume {
    const NAME: LocalizedText = LocalizedText { tr: "donmanın sonu", en: "thaw" };
    const TOLD: &'static [Telling] = &[RESUMED];

    const ON_PLAIN_MACHINES: bool = true;

    fn check(&self, check: &mut Check<'_>) {
        check.target(&self.target);
        check.is_a_program(&self.target);
    }

    fn effect(&self) -> Effect {
        Effect::Ends { what: "pause", whom: self.target.value.to_string() }
    }

    fn carry_out(&self, hands: &mut StepContext<'_>) {
        for slot in hands.strike(&RESUMED, &self.target.value) {
            hands.resume(slot);
        }
    }

    fn offers(on: &Chosen) -> Vec<Offer> {
        let frozen = on.target_in(ActorState::Paused);
        let words = frozen.map(|target| format!("resume({target})"));
        words.map(|words| Offer::new("donmayı bitir", "wake up", words)).into_iter().collect()
    }
}

/// How the end of a pause is told.
pub(super) const RESUMED: Telling = Telling {
    name: "resume",
    effect: FaultEffect::Mends,
    text: LocalizedText { tr: "{target} yeniden çalışıyor", en: "running again: {target}" },
};
