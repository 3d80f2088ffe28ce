//! The fault in which the clock of an etcd member jumps.

use serde::Deserialize;

use crate::etcd::MemberFault;
use crate::kernel::{Span, Stream};
use crate::scenario::check::Check;
use crate::scenario::context::StepContext;
use crate::scenario::faults::{Fault, Targets, arg, call, quoted, shorter};
use crate::scenario::scalar_types::Duration;
use crate::scenario::steps::{Act, Chosen, Offer, Telling};
use crate::scenario::syntax_tree::spanned::Spanned;
use crate::scenario::target::Target;
use crate::texts::LocalizedText;
use crate::wire::FaultEffect;

/// `clock_jump(target: etcd(1), by: "1h")`: somebody sets the wall clock. etcd measures with Go's monotonic
/// clock, so it only logs a warning.
///
/// With `monotonic: true` that clock jumps too, as a virtual machine's can: a leader's leases end early.
/// It never goes back; with `back: true` it stands still for so long, and the member does not tick.
#[derive(Clone, Debug, PartialEq, Deserialize)]
#[non_exhaustive]
pub struct ClockJump {
    /// Which member.
    pub target: Spanned<Target>,
    /// How far.
    pub by: Duration,
    /// Whether it jumps back. Default: forward.
    #[serde(default)]
    pub back: bool,
    /// Whether the monotonic clock is struck, too. Default: only the wall clock.
    #[serde(default)]
    pub monotonic: bool,
}

impl Act for ClockJump {
    const NAME: LocalizedText = LocalizedText { tr: "saat sıçraması", en: "clock jump" };
    const TOLD: &'static [Telling] = &[
        Telling {
            name: "clock_jump",
            effect: FaultEffect::Harms,
            text: LocalizedText {
                tr: "arıza: duvar saati sıçradı: {target}; etcd süreleri monoton saatle ölçtüğü için sayaçları etkilenmez",
                en: "fault: a wall clock jumps: {target}; etcd measures with the monotonic clock, so its timers are not affected",
            },
        },
        Telling {
            name: "monotonic_jump",
            effect: FaultEffect::Harms,
            text: LocalizedText {
                tr: "arıza: monoton saat ileri sıçradı: {target}",
                en: "fault: a monotonic clock jumps ahead: {target}",
            },
        },
        Telling {
            name: "monotonic_stall",
            effect: FaultEffect::Harms,
            text: LocalizedText {
                tr: "arıza: monoton saat bir süre duruyor: {target}",
                en: "fault: a monotonic clock stands still for a while: {target}",
            },
        },
    ];

    fn check(&self, check: &mut Check<'_>) {
        check.target(&self.target);
        check.is_a_member(&self.target);
        if self.by.0.is_zero() {
            check.does_nothing("by");
        }
    }

    fn whom(&self) -> String {
        self.target.value.to_string()
    }

    fn carry_out(&self, hands: &mut StepContext<'_>) {
        let Self { by, back, monotonic, .. } = *self;
        let told = &Self::TOLD[usize::from(monotonic) + usize::from(monotonic && back)];
        let detail = format!("{}{by}", if back { '-' } else { '+' });
        for slot in hands.strike_members(told, Some(&self.target.value), &detail) {
            hands.strike_member(slot, MemberFault::ClockJump { by: by.0, back, monotonic });
        }
    }

    fn offers(on: &Chosen) -> Vec<Offer> {
        let Chosen::Member { number, .. } = on else { return Vec::new() };
        let words = format!("clock_jump(target: etcd({number}), by: \"30s\", monotonic: true)");
        vec![Offer::open("saatini sıçrat …", "let its clock jump …", words)]
    }
}

impl Fault for ClockJump {
    fn draw(chance: &mut Stream, on: &Targets) -> Option<Self> {
        let by = Duration(Span::secs(chance.between(1, 20)));
        let (back, monotonic) = (chance.happens(500_000), chance.happens(750_000));
        Some(Self { target: on.member(chance), by, back, monotonic })
    }

    fn simpler(&self) -> Vec<Self> {
        shorter(Some(self.by)).map(|by| Self { by, ..self.clone() }).into_iter().collect()
    }

    fn written(&self) -> String {
        let flag = |name, is_set: bool| arg(name, is_set).filter(|_| is_set);
        let (back, monotonic) = (flag("back", self.back), flag("monotonic", self.monotonic));
        call(
            "clock_jump",
            [arg("target", &self.target), quoted("by", Some(self.by)), back, monotonic],
        )
    }
}
