//! The fault in which a synced WAL record of an etcd member fails its checksum.

use serde::Deserialize;

use crate::check::ScenarioChecker;
use crate::context::StepContext;
use crate::etcd::MemberFault;
use crate::faults::{Fault, FaultTargets, format_arg, format_call};
use crate::kernel::Stream;
use crate::simulation_texts::LocalizedText;
use crate::steps::{
    FaultDescription, OfferedAction, SelectedTarget, StepAction, StepCondition, StepEffect,
};
use crate::syntax_tree::spanned::Spanned;
use crate::target::FaultTarget;
use crate::wire::step_reports::FaultOutcome;
use crate::wire::{FaultEffect, FaultKind};

/// `corrupt_disk(etcd(1))`: the member restarts, detects the corruption and exits, and does so again on every
/// later start. It rejoins with an empty disk after `member remove`, `member add` and `recover`.
#[derive(Clone, Debug, PartialEq, Deserialize)]
#[non_exhaustive]
pub struct CorruptDisk {
    /// The etcd member.
    pub target: Spanned<FaultTarget>,
}

impl StepAction for CorruptDisk {
    const NAME: LocalizedText = LocalizedText { tr: "bozuk disk", en: "corrupted disk" };
    const DESCRIPTIONS: &'static [FaultDescription] = &[FaultDescription {
        kind: FaultKind::CorruptDisk,
        effect: FaultEffect::Silences,
        text: LocalizedText {
            tr: "arıza: diskteki etcd günlüğü (WAL) bozuldu ve üye yeniden başlıyor: {target}",
            en: "fault: etcd's log (WAL) is corrupted on the disk, and the member restarts: {target}",
        },
    }];

    fn check(&self, check: &mut ScenarioChecker<'_>) {
        check.target(&self.target);
        check.is_a_member(&self.target);
    }

    fn effect(&self) -> StepEffect {
        StepEffect::Begins {
            what: StepCondition::Down,
            target: self.target.value.subject(),
            lasting: None,
        }
    }

    fn execute(&self, cx: &mut StepContext<'_>) {
        for slot in cx.report_fault_on(&Self::DESCRIPTIONS[0], &self.target.value) {
            cx.crash(slot);
            cx.inject_member_fault(slot, MemberFault::CorruptDisk);
            if cx.world().is_shut_out(slot) {
                cx.report_outcome(FaultOutcome::DiskGone);
            } else {
                cx.start(slot);
            }
        }
    }

    fn offers(selection: &SelectedTarget) -> Vec<OfferedAction> {
        let SelectedTarget::Member { number, .. } = selection else { return Vec::new() };
        let step = format!("corrupt_disk(target: etcd({number}))");
        vec![OfferedAction::new("diskini boz", "corrupt its disk", step)]
    }
}

impl Fault for CorruptDisk {
    fn draw(rng: &mut Stream, targets: &FaultTargets) -> Option<Self> {
        Some(Self { target: targets.member(rng) })
    }

    fn simpler(&self) -> Vec<Self> {
        Vec::new()
    }

    fn written(&self) -> String {
        format_call("corrupt_disk", [format_arg("target", &self.target)])
    }
}
