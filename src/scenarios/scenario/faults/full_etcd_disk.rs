//! A fault that fills the file system where an etcd member stores its data.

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

/// `full_etcd_disk(target: etcd(1), for: "1m")`: the member exits at its next write. This differs from
/// exceeding the quota, where it keeps running and rejects writes. `recover` frees the space and restarts it.
#[derive(Clone, Debug, PartialEq, Deserialize)]
#[non_exhaustive]
pub struct FullEtcdDisk {
    /// The etcd member.
    pub target: Spanned<FaultTarget>,
    /// The time until space is freed and the member restarts. Default: until `recover`.
    #[serde(default, rename = "for")]
    pub lasting: Option<Duration>,
}

impl StepAction for FullEtcdDisk {
    const NAME: LocalizedText = LocalizedText { tr: "dolu etcd diski", en: "full etcd disk" };
    const DESCRIPTIONS: &'static [FaultDescription] = &[FaultDescription {
        kind: FaultKind::FullEtcdDisk,
        effect: FaultEffect::Harms,
        text: LocalizedText {
            tr: "arıza: diskte yer kalmadı: {target}",
            en: "fault: a disk has no space left: {target}",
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
            lasting: self.lasting,
        }
    }

    fn execute(&self, cx: &mut StepContext<'_>) {
        cx.fail_member_disk(
            &Self::DESCRIPTIONS[0],
            &self.target.value,
            self.lasting,
            MemberFault::FullDisk,
        );
    }

    fn offers(selection: &SelectedTarget) -> Vec<OfferedAction> {
        let SelectedTarget::Member { number, .. } = selection else { return Vec::new() };
        let step = format!("full_etcd_disk(target: etcd({number}), for: \"30s\")");
        vec![OfferedAction::new("diskini doldur", "fill its disk", step)]
    }
}
