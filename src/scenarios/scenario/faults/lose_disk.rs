//! The fault in which an etcd member loses its data directory.

use serde::Deserialize;

use crate::check::ScenarioChecker;
use crate::cluster::ActorRole;
use crate::context::StepContext;
use crate::faults::{Fault, FaultTargets, format_call};
use crate::kernel::Stream;
use crate::simulation_texts::LocalizedText;
use crate::steps::{
    FaultDescription, OfferedAction, SelectedTarget, StepAction, StepCondition, StepEffect,
};
use crate::syntax_tree::spanned::Spanned;
use crate::target::FaultTarget;
use crate::wire::step_reports::FaultOutcome;
use crate::wire::{FaultEffect, FaultKind, FaultSubject};

/// `lose_disk(etcd(1))`: the member crashes and loses its data directory, so `recover` cannot restart it.
/// Without a target all members are affected, and only `snapshot_restore` helps.
#[derive(Clone, Debug, PartialEq, Deserialize)]
pub struct LoseDisk {
    /// The etcd member. Default: all members.
    #[serde(default)]
    pub target: Option<Spanned<FaultTarget>>,
}

impl StepAction for LoseDisk {
    const NAME: LocalizedText = LocalizedText { tr: "disk kaybı", en: "disk loss" };
    const DESCRIPTIONS: &'static [FaultDescription] = &[
        FaultDescription {
            kind: FaultKind::LoseDisk,
            effect: FaultEffect::Silences,
            text: LocalizedText {
                tr: "arıza: etcd verisi diskiyle birlikte yok oldu: {target}",
                en: "fault: etcd's data is gone with its disk: {target}",
            },
        },
        NO_DATA,
    ];

    fn check(&self, check: &mut ScenarioChecker<'_>) {
        if let Some(target) = &self.target {
            check.target(target);
            check.is_a_member(target);
        }
    }

    fn effect(&self) -> StepEffect {
        let target = self.target.as_ref().map(|target| target.value.subject());
        StepEffect::Begins {
            what: StepCondition::Down,
            target: target.unwrap_or(FaultSubject::NONE),
            lasting: None,
        }
    }

    fn execute(&self, cx: &mut StepContext<'_>) {
        let slots = if let Some(target) = &self.target {
            cx.report_fault_on(&Self::DESCRIPTIONS[0], &target.value)
        } else {
            let slots = cx.of_role(|role| matches!(role, ActorRole::Etcd(_)));
            cx.report_fault(&Self::DESCRIPTIONS[0], FaultSubject::AllMembers, &slots);
            slots
        };
        for slot in slots {
            let has_disk = cx.member(slot).is_some_and(|member| !member.disk().is_lost());
            cx.lose_disk(slot);
            cx.report_outcome(if has_disk { FaultOutcome::Struck } else { FaultOutcome::DiskGone });
        }
    }

    fn offers(selection: &SelectedTarget) -> Vec<OfferedAction> {
        let SelectedTarget::Member { number, .. } = selection else { return Vec::new() };
        let step = format!("lose_disk(etcd({number}))");
        vec![OfferedAction::new("diskini yok et", "destroy its disk", step)]
    }
}

impl Fault for LoseDisk {
    fn draw(rng: &mut Stream, targets: &FaultTargets) -> Option<Self> {
        Some(LoseDisk { target: Some(targets.member(rng)) })
    }

    fn simpler(&self) -> Vec<Self> {
        let first = LoseDisk { target: Some(Spanned::bare(FaultTarget::Etcd(Spanned::bare(1)))) };
        self.target.is_none().then_some(first).into_iter().collect()
    }

    fn written(&self) -> String {
        format_call(
            "lose_disk",
            [self.target.as_ref().map(|target| format!("target: {}", target.value))],
        )
    }
}

/// Reported when a member without data cannot start.
pub(crate) const NO_DATA: FaultDescription = FaultDescription {
    kind: FaultKind::NoData,
    effect: FaultEffect::Harms,
    text: LocalizedText {
        tr: "{target} başlayamadı: diski boş bir üye, kümeye ancak `etcdctl member remove` ve `member add` ile geri dönebilir",
        en: "{target} cannot start: its cluster takes a member with an empty disk back only after `etcdctl member remove` and `member add`",
    },
};
