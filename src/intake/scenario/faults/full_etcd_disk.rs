//! The fault in which the file system under an etcd member is full.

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

/// `full_etcd_disk(target: etcd(1), for: "1m")`: the member exits at its next write. That differs from its
/// quota, at which it goes on and refuses writes. `recover` frees the space and starts it.
#[derive(Clone, Debug, PartialEq, Deserialize)]
#[non_exhaustive]
pub struct FullEtcdDisk {
    /// Which member.
    pub target: Spanned<Target>,
    /// When space is freed and it starts again; without it, at `recover`.
    #[serde(default, rename = "for")]
    pub lasting: Option<Duration>,
}

impl Act for FullEtcdDisk {
    const NAME: LocalizedText = LocalizedText { tr: "dolu etcd diski", en: "full etcd disk" };
    const TOLD: &'static [Telling] = &[Telling {
        name: "full_etcd_disk",
        effect: FaultEffect::Harms,
        text: LocalizedText {
            tr: "arıza: diskte yer kalmadı: {target}",
            en: "fault: a disk has no space left: {target}",
        },
    }];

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
            MemberFault::FullDisk,
        );
    }

    fn offers(on: &Chosen) -> Vec<Offer> {
        let Chosen::Member { number, .. } = on else { return Vec::new() };
        let words = format!("full_etcd_disk(target: etcd({number}), for: \"30s\")");
        vec![Offer::new("diskini doldur", "fill its disk", words)]
    }
}
