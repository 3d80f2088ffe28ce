//! The fault in which the clock of an etcd member jumps.

use serde::Deserialize;

use crate::check::ScenarioChecker;
use crate::context::StepContext;
use crate::etcd::MemberFault;
use crate::faults::{
    Fault, FaultTargets, format_arg, format_call, format_quoted_arg, halve_duration,
};
use crate::kernel::{Span, Stream};
use crate::scalar_types::Duration;
use crate::simulation_texts::LocalizedText;
use crate::steps::{FaultDescription, OfferedAction, SelectedTarget, StepAction};
use crate::syntax_tree::spanned::Spanned;
use crate::target::FaultTarget;
use crate::wire::{FaultEffect, FaultKind, FaultSubject};

/// `clock_jump(target: etcd(1), by: "1h")`: changes the wall clock. etcd uses Go's monotonic clock, so it
/// only logs a warning.
///
/// With `monotonic: true` the monotonic clock jumps too, as it can in a VM, and a leader's leases expire
/// early. That clock cannot go back: with `back: true` it stalls instead, and the member does not tick.
#[derive(Clone, Debug, PartialEq, Deserialize)]
#[non_exhaustive]
pub struct ClockJump {
    /// The etcd member.
    pub target: Spanned<FaultTarget>,
    /// The size of the jump.
    pub by: Duration,
    /// Whether the clock jumps backward. By default, it jumps forward.
    #[serde(default)]
    pub back: bool,
    /// Whether the monotonic clock is affected too. Default: only the wall clock.
    #[serde(default)]
    pub monotonic: bool,
}

impl StepAction for ClockJump {
    const NAME: LocalizedText = LocalizedText { tr: "saat sıçraması", en: "clock jump" };
    const DESCRIPTIONS: &'static [FaultDescription] = &[
        FaultDescription {
            kind: FaultKind::ClockJump,
            effect: FaultEffect::Harms,
            text: LocalizedText {
                tr: "arıza: duvar saati sıçradı: {target}; etcd süreleri monoton saatle ölçtüğü için sayaçları etkilenmez",
                en: "fault: a wall clock jumps: {target}; etcd measures with the monotonic clock, so its timers are not affected",
            },
        },
        FaultDescription {
            kind: FaultKind::MonotonicJump,
            effect: FaultEffect::Harms,
            text: LocalizedText {
                tr: "arıza: monoton saat ileri sıçradı: {target}",
                en: "fault: a monotonic clock jumps ahead: {target}",
            },
        },
        FaultDescription {
            kind: FaultKind::MonotonicStall,
            effect: FaultEffect::Harms,
            text: LocalizedText {
                tr: "arıza: monoton saat bir süre duruyor: {target}",
                en: "fault: a monotonic clock stands still for a while: {target}",
            },
        },
    ];

    fn check(&self, check: &mut ScenarioChecker<'_>) {
        check.target(&self.target);
        check.is_a_member(&self.target);
        if self.by.0.is_zero() {
            check.does_nothing("by");
        }
    }

    fn target_text(&self) -> String {
        self.target.value.to_string()
    }

    fn subject(&self) -> FaultSubject {
        self.target.value.subject()
    }

    fn execute(&self, cx: &mut StepContext<'_>) {
        let Self { by, back, monotonic, .. } = *self;
        let description =
            &Self::DESCRIPTIONS[usize::from(monotonic) + usize::from(monotonic && back)];
        let detail = format!("{}{by}", if back { '-' } else { '+' });
        for slot in cx.report_member_fault(description, Some(&self.target.value), &detail) {
            cx.inject_member_fault(slot, MemberFault::ClockJump { by: by.0, back, monotonic });
        }
    }

    fn offers(selection: &SelectedTarget) -> Vec<OfferedAction> {
        let SelectedTarget::Member { number, .. } = selection else { return Vec::new() };
        let step = format!("clock_jump(target: etcd({number}), by: \"30s\", monotonic: true)");
        vec![OfferedAction::open("saatini sıçrat …", "let its clock jump …", step)]
    }
}

impl Fault for ClockJump {
    fn draw(rng: &mut Stream, targets: &FaultTargets) -> Option<Self> {
        let by = Duration(Span::secs(rng.between(1, 20)));
        let (back, monotonic) = (rng.happens(500_000), rng.happens(750_000));
        Some(Self { target: targets.member(rng), by, back, monotonic })
    }

    fn simpler(&self) -> Vec<Self> {
        halve_duration(Some(self.by)).map(|by| Self { by, ..self.clone() }).into_iter().collect()
    }

    fn written(&self) -> String {
        let flag = |name, is_set: bool| format_arg(name, is_set).filter(|_| is_set);
        let (back, monotonic) = (flag("back", self.back), flag("monotonic", self.monotonic));
        format_call(
            "clock_jump",
            [
                format_arg("target", &self.target),
                format_quoted_arg("by", Some(self.by)),
                back,
                monotonic,
            ],
        )
    }
}
