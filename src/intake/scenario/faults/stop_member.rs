//! The fault that stops an etcd member in order: `systemctl stop etcd`.

use serde::Deserialize;

use crate::scenario::check::Check;
use crate::scenario::context::{Ending, MemberEnding, StepContext};
use crate::scenario::faults::recover;
use crate::scenario::scalar_types::Duration;
use crate::scenario::steps::{Act, Chosen, Effect, Offer, Telling};
use crate::scenario::syntax_tree::spanned::Spanned;
use crate::scenario::target::Target;
use crate::texts::LocalizedText;
use crate::wire::FaultEffect;

/// `stop_member(target: leader(etcd), for: "30s")`: SIGTERM. A leader hands over first, so nobody waits for an
/// election time-out.
#[derive(Clone, Debug, PartialEq, Deserialize)]
#[non_exhaustive]
pub struct StopMember {
    /// Which member.
    pub target: Spanned<Target>,
    /// When it starts again; without it, at `recover`.
    #[serde(default, rename = "for")]
    pub lasting: Option<Duration>,
}

impl Act for StopMember {
    const NAME: LocalizedText = LocalizedText { tr: "üyeyi durdurma", en: "member stop" };
    const TOLD: &'static [Telling] = &[
        Telling {
            name: "stop_member",
            effect: FaultEffect::Changes,
            text: LocalizedText { tr: "{target} durduruluyor", en: "{target} is being stopped" },
        },
        Telling {
            name: "member_stopped",
            effect: FaultEffect::Silences,
            text: LocalizedText {
                tr: "{target} düzgünce durdu",
                en: "{target} stopped gracefully",
            },
        },
        Telling {
            name: "member_exited",
            effect: FaultEffect::Silences,
            text: LocalizedText {
                tr: "etcd süreci bir hatayla sona erdi: {target}",
                en: "an etcd process has exited with an error: {target}",
            },
        },
        Telling {
            name: "member_panicked",
            effect: FaultEffect::Silences,
            text: LocalizedText {
                tr: "etcd süreci Raft'ın kurallarının çiğnendiğini gördü ve sona erdi: {target}",
                en: "an etcd process exited on a failed Raft assertion: {target}",
            },
        },
    ];

    fn check(&self, check: &mut Check<'_>) {
        check.target(&self.target);
        check.is_a_member(&self.target);
    }

    fn effect(&self) -> Effect {
        Effect::Begins { what: "crash", whom: self.target.value.to_string(), lasting: self.lasting }
    }

    fn carry_out(&self, hands: &mut StepContext<'_>) {
        for slot in hands.strike(&Self::TOLD[0], &self.target.value) {
            hands.stop_member(slot);
            hands.ends(
                self.lasting,
                &recover::RECOVERED,
                Ending::Member(MemberEnding::Start(slot)),
            );
        }
    }

    fn offers(on: &Chosen) -> Vec<Offer> {
        let Chosen::Member { number, .. } = on else { return Vec::new() };
        let words = format!("stop_member(target: etcd({number}))");
        vec![Offer::new("düzgünce durdur", "stop in order", words)]
    }
}
