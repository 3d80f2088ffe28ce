//! The fault in which an etcd member loses power in the middle of a write to its log.

use serde::Deserialize;

use crate::check::ScenarioChecker;
use crate::context::StepContext;
use crate::etcd::MemberFault;
use crate::scalar_types::Duration;
use crate::simulation_texts::LocalizedText;
use crate::steps::{
    FaultDescription, OfferedAction, SelectedTarget, StepAction, StepCondition, StepEffect,
};
use crate::syntax_tree::spanned::Spanned;
use crate::target::FaultTarget;
use crate::wire::{FaultEffect, FaultKind};

/// `torn_write(target: etcd(1), for: "10s")`: the member crashes during its next write, which only partly
/// reaches the disk. On restart it truncates the torn record, which it had not acknowledged.
#[derive(Clone, Debug, PartialEq, Deserialize)]
#[non_exhaustive]
pub struct TornWrite {
    /// The etcd member.
    pub target: Spanned<FaultTarget>,
    /// The time until the member restarts. Default: until `recover`.
    #[serde(default, rename = "for")]
    pub lasting: Option<Duration>,
}

impl StepAction for TornWrite {
    const NAME: LocalizedText = LocalizedText { tr: "yarım kalan yazma", en: "torn write" };
    const DESCRIPTIONS: &'static [FaultDescription] = &[
        FaultDescription {
            kind: FaultKind::TornWrite,
            effect: FaultEffect::Harms,
            text: LocalizedText {
                tr: "arıza: bir sonraki yazmanın ortasında elektrik kesilecek: {target}",
                en: "fault: the power will fail in the middle of the next write: {target}",
            },
        },
        FaultDescription {
            kind: FaultKind::WriteTorn,
            effect: FaultEffect::Silences,
            text: LocalizedText {
                tr: "{target} bir yazmanın ortasında çöktü; günlüğünün (WAL) son kaydı yarım kaldı",
                en: "{target} crashed in the middle of a write; the last record of its log (WAL) is torn",
            },
        },
        FaultDescription {
            kind: FaultKind::LogRepaired,
            effect: FaultEffect::Changes,
            text: LocalizedText {
                tr: "{target} yarım kalan kaydı atarak günlüğünü (WAL) onardı",
                en: "{target} repaired its log (WAL) by cutting the torn record off",
            },
        },
    ];

    fn check(&self, check: &mut ScenarioChecker<'_>) {
        check.target(&self.target);
        check.is_a_member(&self.target);
    }

    fn effect(&self) -> StepEffect {
        StepEffect::Begins {
            what: StepCondition::Down,
            target: self.target.value.subject(),
            lasting: self.lasting,
        }
    }

    fn execute(&self, cx: &mut StepContext<'_>) {
        cx.fail_member_disk(
            &Self::DESCRIPTIONS[0],
            &self.target.value,
            self.lasting,
            MemberFault::TornWrite,
        );
    }

    fn offers(selection: &SelectedTarget) -> Vec<OfferedAction> {
        let SelectedTarget::Member { number, .. } = selection else { return Vec::new() };
        let step = format!("torn_write(target: etcd({number}), for: \"30s\")");
        vec![OfferedAction::new("yazarken elektriğini kes", "cut its power during a write", step)]
    }
}
