//! The fault in which an etcd member loses its data directory.

use serde::Deserialize;

use crate::cluster::ActorRole;
use crate::kernel::Stream;
use crate::scenario::check::Check;
use crate::scenario::context::StepContext;
use crate::scenario::faults::{Fault, Targets, call};
use crate::scenario::steps::{Act, Chosen, Effect, Offer, Telling};
use crate::scenario::syntax_tree::spanned::Spanned;
use crate::scenario::target::Target;
use crate::texts::LocalizedText;
use crate::wire::FaultEffect;

/// `lose_disk(etcd(1))`: the member dies, and its data directory is gone; `recover` cannot bring it
/// back. `lose_disk` alone strikes all members: then only `snapshot_restore` helps.
#[derive(Clone, Debug, PartialEq, Deserialize)]
pub struct LoseDisk {
    /// Which member; without it, all.
    #[serde(default)]
    pub target: Option<Spanned<Target>>,
}

/// Every member of etcd, as a trace names them.
const EVERYBODY: &str = "etcd";

impl Act for LoseDisk {
    const NAME: LocalizedText = LocalizedText { tr: "disk kaybı", en: "disk loss" };
    const TOLD: &'static [Telling] = &[
        Telling {
            name: "lose_disk",
            effect: FaultEffect::Silences,
            text: LocalizedText {
                tr: "arıza: etcd verisi diskiyle birlikte yok oldu: {target}",
                en: "fault: etcd's data is gone with its disk: {target}",
            },
        },
        EMPTY,
    ];

    fn check(&self, check: &mut Check<'_>) {
        if let Some(target) = &self.target {
            check.target(target);
            check.is_a_member(target);
        }
    }

    fn effect(&self) -> Effect {
        let whom = self.target.as_ref().map(|target| target.value.to_string());
        Effect::Begins { what: "crash", whom: whom.unwrap_or_default(), lasting: None }
    }

    fn carry_out(&self, hands: &mut StepContext<'_>) {
        let slots = if let Some(target) = &self.target {
            hands.strike(&Self::TOLD[0], &target.value)
        } else {
            let slots = hands.of_role(|role| matches!(role, ActorRole::Etcd(_)));
            hands.tell(&Self::TOLD[0], EVERYBODY.to_owned(), &slots);
            slots
        };
        slots.into_iter().for_each(|slot| hands.lose_disk(slot));
    }

    fn offers(on: &Chosen) -> Vec<Offer> {
        let Chosen::Member { number, .. } = on else { return Vec::new() };
        let words = format!("lose_disk(etcd({number}))");
        vec![Offer::new("diskini yok et", "destroy its disk", words)]
    }
}

impl Fault for LoseDisk {
    fn draw(chance: &mut Stream, on: &Targets) -> Option<Self> {
        Some(LoseDisk { target: Some(on.member(chance)) })
    }

    fn simpler(&self) -> Vec<Self> {
        let first = LoseDisk { target: Some(Spanned::bare(Target::Etcd(Spanned::bare(1)))) };
        self.target.is_none().then_some(first).into_iter().collect()
    }

    fn written(&self) -> String {
        call("lose_disk", [self.target.as_ref().map(|own| format!("target: {}", own.value))])
    }
}

/// How it is told that such a member cannot be started.
pub(in crate::scenario) const EMPTY: Telling = Telling {
    name: "no_data",
    effect: FaultEffect::Harms,
    text: LocalizedText {
        tr: "{target} başlayamadı: kümesi, boş diskli bir üyeyi ancak `etcdctl member remove` ve `member add` ile geri alır",
        en: "{target} cannot start: its cluster takes a member with an empty disk back only after `etcdctl member remove` and `member add`",
    },
};
