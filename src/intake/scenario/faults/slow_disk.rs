//! The fault that slows a disk down, which affects etcd first.

use serde::Deserialize;

use crate::cluster::ActorRole;
use crate::kernel::{Dist, Span, Stream};
use crate::scenario::check::Check;
use crate::scenario::context::{Ending, StepContext};
use crate::scenario::faults::{Fault, Targets, arg, call, lasting, quoted, shorter};
use crate::scenario::scalar_types::Duration;
use crate::scenario::steps::{Act, Chosen, Effect, Offer, Telling};
use crate::scenario::syntax_tree::spanned::Spanned;
use crate::scenario::target::Target;
use crate::texts::LocalizedText;
use crate::wire::FaultEffect;

/// `slow_disk(target: etcd(1), fsync: "800ms", for: "1m")`: every sync takes this long.
#[derive(Clone, Debug, PartialEq, Deserialize)]
pub struct SlowDisk {
    /// What is struck.
    pub target: Spanned<Target>,
    /// How long one sync takes.
    pub fsync: Duration,
    /// How long it lasts; without it, until a step ends it.
    #[serde(default, rename = "for")]
    pub lasting: Option<Duration>,
}

impl Act for SlowDisk {
    const NAME: LocalizedText = LocalizedText { tr: "yavaş disk", en: "slow disk" };
    const TOLD: &'static [Telling] = &[
        Telling {
            name: "slow_disk",
            effect: FaultEffect::Harms,
            text: LocalizedText {
                tr: "arıza: disk yavaşladı: {target}",
                en: "fault: a disk is slow: {target}",
            },
        },
        Telling {
            name: "fast_disk",
            effect: FaultEffect::Mends,
            text: LocalizedText {
                tr: "disk yine eski hızında: {target}",
                en: "the disk is as fast as before: {target}",
            },
        },
    ];

    fn check(&self, check: &mut Check<'_>) {
        check.target(&self.target);
        check.has_a_disk(&self.target);
    }

    fn effect(&self) -> Effect {
        let whom = self.target.value.to_string();
        Effect::Begins { what: "slow_disk", whom, lasting: self.lasting }
    }

    fn carry_out(&self, hands: &mut StepContext<'_>) {
        for slot in hands.strike(&Self::TOLD[0], &self.target.value) {
            let Some(ActorRole::Etcd(member)) = hands.world().directory().role(slot) else {
                continue;
            };
            let before = hands.set_fsync(member, Dist::Constant(self.fsync.0));
            if let Some(before) = before {
                hands.ends(self.lasting, &Self::TOLD[1], Ending::Disk(member, before));
            }
        }
    }

    fn offers(on: &Chosen) -> Vec<Offer> {
        let Chosen::Member { number, .. } = on else { return Vec::new() };
        let words = format!("slow_disk(target: etcd({number}), fsync: \"200ms\", for: \"60s\")");
        vec![Offer::open("diskini yavaşlat …", "slow its disk …", words)]
    }
}

impl Fault for SlowDisk {
    fn draw(chance: &mut Stream, on: &Targets) -> Option<Self> {
        let fsync = Duration(Span::millis(chance.between(1, 20) * 50));
        Some(SlowDisk { target: on.member(chance), fsync, lasting: lasting(chance) })
    }

    fn simpler(&self) -> Vec<Self> {
        let shorter = shorter(self.lasting);
        shorter.map(|lasting| Self { lasting: Some(lasting), ..self.clone() }).into_iter().collect()
    }

    fn written(&self) -> String {
        let target = arg("target", &self.target);
        call("slow_disk", [target, quoted("fsync", Some(self.fsync)), quoted("for", self.lasting)])
    }
}
