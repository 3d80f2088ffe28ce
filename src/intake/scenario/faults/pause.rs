//! The fault that pauses a process: it keeps its memory but does not run.

use serde::Deserialize;

use crate::kernel::ActorState;
use crate::scenario::check::Check;
use crate::scenario::context::{Ending, StepContext};
use crate::scenario::faults::resume;
use crate::scenario::scalar_types::Duration;
use crate::scenario::steps::{Act, Chosen, Effect, Offer, Telling};
use crate::scenario::syntax_tree::spanned::Spanned;
use crate::scenario::target::Target;
use crate::texts::LocalizedText;
use crate::wire::FaultEffect;

/// `pause(etcd(1), …)`: like SIGSTOP, or a virtual machine that is moved. Messages wait for it, its
/// leases run out, and when it resumes it believes that no time has passed.
#[derive(Clone, Debug, PartialEq, Deserialize)]
pub struct Pause {
    /// What is struck.
    pub target: Spanned<Target>,
    /// How long it lasts; without it, until a step ends it.
    #[serde(default, rename = "for")]
    pub lasting: Option<Duration>,
}

impl Act for Pause {
    const NAME: LocalizedText = LocalizedText { tr: "dondurma", en: "freeze" };
    const TOLD: &'static [Telling] = &[Telling {
        name: "pause",
        effect: FaultEffect::Silences,
        text: LocalizedText { tr: "arıza: {target} donduruldu", en: "fault: frozen: {target}" },
    }];

    const ON_PLAIN_MACHINES: bool = true;

    fn check(&self, check: &mut Check<'_>) {
        check.target(&self.target);
        check.is_a_program(&self.target);
    }

    fn effect(&self) -> Effect {
        Effect::Begins { what: "pause", whom: self.target.value.to_string(), lasting: self.lasting }
    }

    fn carry_out(&self, hands: &mut StepContext<'_>) {
        let slots = hands.strike(&Self::TOLD[0], &self.target.value);
        slots.iter().for_each(|slot| hands.pause(*slot));
        hands.ends(self.lasting, &resume::RESUMED, Ending::Resume(slots));
    }

    fn offers(on: &Chosen) -> Vec<Offer> {
        let Some(target) = on.target_in(ActorState::Running) else { return Vec::new() };
        let a_while = format!("pause(target: {target}, for: \"30s\")");
        vec![
            Offer::new("dondur", "freeze", format!("pause({target})")),
            Offer::new("30 s dondur", "freeze for 30 s", a_while),
        ]
    }
}
