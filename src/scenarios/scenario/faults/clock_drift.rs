//! The fault in which the clock of an etcd member runs too fast or too slowly.

use serde::Deserialize;

use crate::check::{DeclaredNames, ScenarioChecker};
use crate::context::StepContext;
use crate::etcd::MemberFault;
use crate::faults::{
    Fault, FaultTargets, format_arg, format_call, format_quoted_arg, halve_duration, heal,
    random_duration,
};
use crate::kernel::Stream;
use crate::scalar_types::{Duration, Ratio};
use crate::simulation_texts::LocalizedText;
use crate::steps::{FaultDescription, OfferedAction, SelectedTarget, StepAction, StepEffect};
use crate::syntax_tree::spanned::Spanned;
use crate::target::FaultTarget;
use crate::wire::{FaultEffect, FaultKind};

/// `clock_drift(target: etcd(1), slower: 0.5, for: "1m")`: affects the member's ticks, timeouts and, on a
/// leader, lease expiry. Raft stays safe; lease reads do not.
#[derive(Clone, Debug, PartialEq, Deserialize)]
#[non_exhaustive]
pub struct ClockDrift {
    /// The etcd member.
    pub target: Spanned<FaultTarget>,
    /// The fraction by which the clock runs fast; 1 means twice as fast. Default: 0.
    #[serde(default)]
    pub faster: Ratio,
    /// The fraction by which the clock runs slow; 1 stops it. Default: 0.
    #[serde(default)]
    pub slower: Ratio,
    /// A name that `heal` can refer to.
    #[serde(default)]
    pub name: Option<Spanned<String>>,
    /// The duration. Default: until a step ends the fault.
    #[serde(default, rename = "for")]
    pub lasting: Option<Duration>,
}

impl StepAction for ClockDrift {
    const NAME: LocalizedText = LocalizedText { tr: "saat kayması", en: "clock drift" };
    const DESCRIPTIONS: &'static [FaultDescription] = &[
        FaultDescription {
            kind: FaultKind::ClockDrift,
            effect: FaultEffect::Harms,
            text: LocalizedText {
                tr: "arıza: saat yanlış hızda işliyor: {target}",
                en: "fault: a clock runs at the wrong speed: {target}",
            },
        },
        FaultDescription {
            kind: FaultKind::ClockWarning,
            effect: FaultEffect::Changes,
            text: LocalizedText {
                tr: "{target}, saatinin öteki üyelerinkinden saptığını bildirdi: prober found high clock drift",
                en: "{target} logs that its clock differs from those of its peers: prober found high clock drift",
            },
        },
    ];

    fn check(&self, check: &mut ScenarioChecker<'_>) {
        check.target(&self.target);
        check.is_a_member(&self.target);
        if self.faster == self.slower {
            check.does_nothing("faster, slower");
        }
    }

    fn effect(&self) -> StepEffect {
        heal::effect_until_healed(self.name.as_ref(), self.lasting)
    }

    fn names(&self, names: &mut DeclaredNames) {
        names.faults.extend(self.name.iter().map(|name| name.value.clone()));
    }

    fn execute(&self, cx: &mut StepContext<'_>) {
        let (faster, slower) = (self.faster.0, self.slower.0);
        let speed = format!("{}x", Ratio(1_000_000 + faster - slower));
        let slots =
            cx.report_member_fault(&Self::DESCRIPTIONS[0], Some(&self.target.value), &speed);
        let undo = MemberFault::ClockDrift { faster: 0, slower: 0 };
        let name = self.name.as_ref().map(|name| name.value.as_str());
        cx.start_member_fault(
            &slots,
            MemberFault::ClockDrift { faster, slower },
            undo,
            name,
            self.lasting,
        );
    }

    fn offers(selection: &SelectedTarget) -> Vec<OfferedAction> {
        let SelectedTarget::Member { number, .. } = selection else { return Vec::new() };
        let step = format!("clock_drift(target: etcd({number}), slower: 0.5, for: \"60s\")");
        vec![OfferedAction::open("saatini kaydır …", "let its clock drift …", step)]
    }
}

impl Fault for ClockDrift {
    fn draw(rng: &mut Stream, targets: &FaultTargets) -> Option<Self> {
        let share = Ratio(u32::try_from(rng.between(1, 10)).unwrap_or(1) * 100_000);
        let is_fast = rng.happens(500_000);
        let (faster, slower) = if is_fast { (share, Ratio(0)) } else { (Ratio(0), share) };
        Some(Self {
            target: targets.member(rng),
            faster,
            slower,
            name: None,
            lasting: random_duration(rng),
        })
    }

    fn simpler(&self) -> Vec<Self> {
        let shorter = halve_duration(self.lasting);
        shorter
            .map(|duration| Self { lasting: Some(duration), ..self.clone() })
            .into_iter()
            .collect()
    }

    fn written(&self) -> String {
        let share = |name, share: Ratio| format_arg(name, share).filter(|_| share.0 > 0);
        let (faster, slower) = (share("faster", self.faster), share("slower", self.slower));
        let (name, duration) =
            (format_quoted_arg("name", self.name.as_ref()), format_quoted_arg("for", self.lasting));
        format_call(
            "clock_drift",
            [format_arg("target", &self.target), faster, slower, name, duration],
        )
    }
}
