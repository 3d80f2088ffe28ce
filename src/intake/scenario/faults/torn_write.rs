//! The fault in which an etcd member loses power in the middle of a write to its log.

use serde::Deserialize;

use crate::etcd::MemberFault;
use crate::scenario::check::Check;
use crate::scenario::context::StepContext;
use crate::scenario::scalar_types::Duration;
use crate::scenario::steps::{Act, Chosen, Effect, Offer, Telling};
use crate::scenario::syntax_tree::spanned::Spanned;
use crate::scenario::target::Target;
use crate::texts::LocalizedText;
use crate::wire::FaultEffect;

/// `torn_write(target: etcd(1), for: "10s")`: the member crashes during its next write, of which a part reaches
/// the disk. When it starts again it cuts the broken record off. It had acknowledged none of it.
#[derive(Clone, Debug, PartialEq, Deserialize)]
#[non_exhaustive]
pub struct TornWrite {
    /// Which member.
    pub target: Spanned<Target>,
    /// When it starts again; without it, at `recover`.
    #[serde(default, rename = "for")]
    pub lasting: Option<Duration>,
}

impl Act for TornWrite {
    const NAME: LocalizedText = LocalizedText { tr: "yarım kalan yazma", en: "torn write" };
    const TOLD: &'static [Telling] = &[
        Telling {
            name: "torn_write",
            effect: FaultEffect::Harms,
            text: LocalizedText {
                tr: "arıza: bir sonraki yazmanın ortasında elektrik kesilecek: {target}",
                en: "fault: the power will fail in the middle of the next write: {target}",
            },
        },
        Telling {
            name: "write_torn",
            effect: FaultEffect::Silences,
            text: LocalizedText {
                tr: "{target} bir yazmanın ortasında çöktü; günlüğünün (WAL) son kaydı yarım kaldı",
                en: "{target} crashed in the middle of a write; the last record of its log (WAL) is torn",
            },
        },
        Telling {
            name: "log_repaired",
            effect: FaultEffect::Changes,
            text: LocalizedText {
                tr: "{target} yarım kalan kaydı atarak günlüğünü (WAL) onardı",
                en: "{target} repaired its log (WAL) by cutting the torn record off",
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
        hands.fail_member_disk(
            &Self::TOLD[0],
            &self.target.value,
            self.lasting,
            MemberFault::TornWrite,
        );
    }

    fn offers(on: &Chosen) -> Vec<Offer> {
        let Chosen::Member { number, .. } = on else { return Vec::new() };
        let words = format!("torn_write(target: etcd({number}), for: \"30s\")");
        vec![Offer::new("yazarken elektriğini kes", "cut its power during a write", words)]
    }
}
