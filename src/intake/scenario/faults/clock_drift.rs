//! The fault in which the clock of an etcd member runs too fast or too slowly.

use serde::Deserialize;

use crate::etcd::MemberFault;
use crate::kernel::Stream;
use crate::scenario::check::{Check, Names};
use crate::scenario::context::StepContext;
use crate::scenario::faults::{Fault, Targets, arg, call, heal, lasting, quoted, shorter};
use crate::scenario::scalar_types::{Duration, Ratio};
use crate::scenario::steps::{Act, Chosen, Effect, Offer, Telling};
use crate::scenario::syntax_tree::spanned::Spanned;
use crate::scenario::target::Target;
use crate::texts::LocalizedText;
use crate::wire::FaultEffect;

/// `clock_drift(target: etcd(1), slower: 0.5, for: "1m")`: its ticks, the leases that it ends as a leader and
/// its time-outs follow that clock. Raft stays safe; lease reads do not.
#[derive(Clone, Debug, PartialEq, Deserialize)]
#[non_exhaustive]
pub struct ClockDrift {
    /// Which member.
    pub target: Spanned<Target>,
    /// By which share it is too fast: with 1, twice as fast. Default: not at all.
    #[serde(default)]
    pub faster: Ratio,
    /// By which share it is too slow: with 1, it stands still. Default: not at all.
    #[serde(default)]
    pub slower: Ratio,
    /// A name by which `heal` can end this one alone.
    #[serde(default)]
    pub name: Option<Spanned<String>>,
    /// How long it lasts; without it, until a step ends it.
    #[serde(default, rename = "for")]
    pub lasting: Option<Duration>,
}

impl Act for ClockDrift {
    const NAME: LocalizedText = LocalizedText { tr: "saat kayması", en: "clock drift" };
    const TOLD: &'static [Telling] = &[
        Telling {
            name: "clock_drift",
            effect: FaultEffect::Harms,
            text: LocalizedText {
                tr: "arıza: saat yanlış hızda işliyor: {target}",
                en: "fault: a clock runs at the wrong speed: {target}",
            },
        },
        Telling {
            name: "clock_warning",
            effect: FaultEffect::Changes,
            text: LocalizedText {
                tr: "{target} saatinin öteki üyelerinkinden saptığı uyarısını verdi: prober found high clock drift",
                en: "{target} logs that its clock differs from those of its peers: prober found high clock drift",
            },
        },
    ];

    fn check(&self, check: &mut Check<'_>) {
        check.target(&self.target);
        check.is_a_member(&self.target);
        if self.faster == self.slower {
            check.does_nothing("faster, slower");
        }
    }

    fn effect(&self) -> Effect {
        heal::until_healed(self.name.as_ref(), self.lasting)
    }

    fn names(&self, names: &mut Names) {
        names.faults.extend(self.name.iter().map(|name| name.value.clone()));
    }

    fn carry_out(&self, hands: &mut StepContext<'_>) {
        let (faster, slower) = (self.faster.0, self.slower.0);
        let speed = format!("{}x", Ratio(1_000_000 + faster - slower));
        let slots = hands.strike_members(&Self::TOLD[0], Some(&self.target.value), &speed);
        let cure = MemberFault::ClockDrift { faster: 0, slower: 0 };
        let name = self.name.as_ref().map(|name| name.value.as_str());
        hands.afflict(
            &slots,
            (MemberFault::ClockDrift { faster, slower }, cure),
            (name, self.lasting),
        );
    }

    fn offers(on: &Chosen) -> Vec<Offer> {
        let Chosen::Member { number, .. } = on else { return Vec::new() };
        let words = format!("clock_drift(target: etcd({number}), slower: 0.5, for: \"60s\")");
        vec![Offer::open("saatini kaydır …", "let its clock drift …", words)]
    }
}

impl Fault for ClockDrift {
    fn draw(chance: &mut Stream, on: &Targets) -> Option<Self> {
        let share = Ratio(u32::try_from(chance.between(1, 10)).unwrap_or(1) * 100_000);
        let is_fast = chance.happens(500_000);
        let (faster, slower) = if is_fast { (share, Ratio(0)) } else { (Ratio(0), share) };
        Some(Self {
            target: on.member(chance),
            faster,
            slower,
            name: None,
            lasting: lasting(chance),
        })
    }

    fn simpler(&self) -> Vec<Self> {
        let shorter = shorter(self.lasting);
        shorter.map(|lasting| Self { lasting: Some(lasting), ..self.clone() }).into_iter().collect()
    }

    fn written(&self) -> String {
        let share = |name, share: Ratio| arg(name, share).filter(|_| share.0 > 0);
        let (faster, slower) = (share("faster", self.faster), share("slower", self.slower));
        let (name, lasting) = (quoted("name", self.name.as_ref()), quoted("for", self.lasting));
        call("clock_drift", [arg("target", &self.target), faster, slower, name, lasting])
    }
}
