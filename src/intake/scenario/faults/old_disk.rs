//! The fault in which an etcd member is started from an old copy of its disk.

use serde::Deserialize;

use crate::kernel::{Span, Stream};
use crate::scenario::check::Check;
use crate::scenario::context::{Ending, MemberEnding, StepContext};
use crate::scenario::faults::{Fault, Targets, arg, call, quoted, shorter};
use crate::scenario::scalar_types::Duration;
use crate::scenario::steps::{Act, Chosen, Offer, Telling};
use crate::scenario::syntax_tree::spanned::Spanned;
use crate::scenario::target::Target;
use crate::texts::LocalizedText;
use crate::wire::FaultEffect;

/// `old_disk(target: etcd(2), after: "20s")`: the disk is copied now, and the member restarts from that copy
/// later. A leader that remembers what it had acknowledged makes it exit; a later one sends it the rest.
///
/// This is outside Raft's fault model. The member forgets its votes and acknowledgements, so a committed
/// entry can be lost, and a term can have two leaders, without any bug.
#[derive(Clone, Debug, PartialEq, Deserialize)]
#[non_exhaustive]
pub struct OldDisk {
    /// Which member.
    pub target: Spanned<Target>,
    /// When it restarts from the copy.
    pub after: Duration,
}

impl Act for OldDisk {
    const NAME: LocalizedText = LocalizedText { tr: "eski disk", en: "old disk" };
    const TOLD: &'static [Telling] = &[
        Telling {
            name: "old_disk",
            effect: FaultEffect::Changes,
            text: LocalizedText {
                tr: "diskin bir kopyası alındı: {target}",
                en: "a disk is copied: {target}",
            },
        },
        Telling {
            name: "old_disk_restored",
            effect: FaultEffect::Silences,
            text: LocalizedText {
                tr: "arıza: {target} diskinin eski kopyasına döndürüldü; o zamandan beri verdiği oyları ve onayları unuttu",
                en: "fault: {target} is set back to the old copy of its disk; it forgets its votes and acknowledgements since then",
            },
        },
    ];

    fn check(&self, check: &mut Check<'_>) {
        check.target(&self.target);
        check.is_a_member(&self.target);
    }

    fn whom(&self) -> String {
        self.target.value.to_string()
    }

    fn carry_out(&self, hands: &mut StepContext<'_>) {
        for slot in hands.strike(&Self::TOLD[0], &self.target.value) {
            hands.copy_disk(slot);
            hands.ends(
                Some(self.after),
                &Self::TOLD[1],
                Ending::Member(MemberEnding::OldDisk(slot)),
            );
        }
    }

    fn offers(on: &Chosen) -> Vec<Offer> {
        let Chosen::Member { number, .. } = on else { return Vec::new() };
        let words = format!("old_disk(target: etcd({number}), after: \"10s\")");
        vec![Offer::open("eski diskle başlat …", "restart it from an old disk …", words)]
    }
}

impl Fault for OldDisk {
    fn draw(chance: &mut Stream, on: &Targets) -> Option<Self> {
        Some(Self { target: on.member(chance), after: Duration(Span::secs(chance.between(1, 30))) })
    }

    fn simpler(&self) -> Vec<Self> {
        shorter(Some(self.after)).map(|after| Self { after, ..self.clone() }).into_iter().collect()
    }

    fn written(&self) -> String {
        call("old_disk", [arg("target", &self.target), quoted("after", Some(self.after))])
    }
}
