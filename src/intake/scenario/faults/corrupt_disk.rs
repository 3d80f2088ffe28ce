//! The fault in which a synced record in the log of an etcd member no longer has its checksum.

use serde::Deserialize;

use crate::etcd::MemberFault;
use crate::kernel::Stream;
use crate::scenario::check::Check;
use crate::scenario::context::StepContext;
use crate::scenario::faults::{Fault, Targets, arg, call};
use crate::scenario::steps::{Act, Chosen, Effect, Offer, Telling};
use crate::scenario::syntax_tree::spanned::Spanned;
use crate::scenario::target::Target;
use crate::texts::LocalizedText;
use crate::wire::FaultEffect;

/// `corrupt_disk(etcd(1))`: the member restarts, finds the damage and exits, as it does at every later start.
/// It returns with an empty disk after `member remove`, `member add` and `recover`.
#[derive(Clone, Debug, PartialEq, Deserialize)]
#[non_exhaustive]
pub struct CorruptDisk {
    /// Which member.
    pub target: Spanned<Target>,
}

impl Act for CorruptDisk {
    const NAME: LocalizedText = LocalizedText { tr: "bozuk disk", en: "corrupted disk" };
    const TOLD: &'static [Telling] = &[Telling {
        name: "corrupt_disk",
        effect: FaultEffect::Silences,
        text: LocalizedText {
            tr: "arıza: diskteki etcd günlüğü (WAL) bozuldu ve üye yeniden başlıyor: {target}",
            en: "fault: etcd's log (WAL) is corrupted on the disk, and the member restarts: {target}",
        },
    }];

    fn check(&self, check: &mut Check<'_>) {
        check.target(&self.target);
        check.is_a_member(&self.target);
    }

    fn effect(&self) -> Effect {
        Effect::Begins { what: "crash", whom: self.target.value.to_string(), lasting: None }
    }

    fn carry_out(&self, hands: &mut StepContext<'_>) {
        for slot in hands.strike(&Self::TOLD[0], &self.target.value) {
            hands.crash(slot);
            hands.strike_member(slot, MemberFault::CorruptDisk);
            if !hands.world().is_shut_out(slot) {
                hands.start(slot);
            }
        }
    }

    fn offers(on: &Chosen) -> Vec<Offer> {
        let Chosen::Member { number, .. } = on else { return Vec::new() };
        let words = format!("corrupt_disk(target: etcd({number}))");
        vec![Offer::new("diskini boz", "corrupt its disk", words)]
    }
}

impl Fault for CorruptDisk {
    fn draw(chance: &mut Stream, on: &Targets) -> Option<Self> {
        Some(Self { target: on.member(chance) })
    }

    fn simpler(&self) -> Vec<Self> {
        Vec::new()
    }

    fn written(&self) -> String {
        call("corrupt_disk", [arg("target", &self.target)])
    }
}
