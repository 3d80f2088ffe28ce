//! The fault in which an etcd member is started from an old copy of its disk.
//!
//! If the leader remembers that the member acknowledged an entry which the old copy lacks, the member exits. Real
//! etcd panics at this point with "tocommit out of range". A later leader sends the member the missing entries.

use serde::Deserialize;

use crate::check::ScenarioChecker;
use crate::context::{FaultEnding, MemberFaultEnding, StepContext};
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

/// `old_disk(target: etcd(2), after: "20s")`: copies the disk now and later restarts the member from the
/// copy. The member exits if the leader still tracks its earlier progress; a newer leader sends it the
/// missing entries.
///
/// This is outside Raft's fault model. The member forgets its votes and acknowledgements, so a committed
/// entry can be lost, and a term can have two leaders, without any bug.
#[derive(Clone, Debug, PartialEq, Deserialize)]
#[non_exhaustive]
pub struct OldDisk {
    /// The etcd member.
    pub target: Spanned<FaultTarget>,
    /// The delay until the member restarts from the copy.
    pub after: Duration,
}

impl StepAction for OldDisk {
    const NAME: LocalizedText = LocalizedText { tr: "eski disk", en: "old disk" };
    const DESCRIPTIONS: &'static [FaultDescription] = &[
        FaultDescription {
            kind: FaultKind::OldDisk,
            effect: FaultEffect::Changes,
            text: LocalizedText {
                tr: "diskin bir kopyası alındı: {target}",
                en: "a disk is copied: {target}",
            },
        },
        FaultDescription {
            kind: FaultKind::OldDiskRestored,
            effect: FaultEffect::Silences,
            text: LocalizedText {
                tr: "arıza: {target}, diskinin eski kopyasına döndürüldü; o zamandan beri verdiği oyları ve onayları unuttu",
                en: "fault: {target} is set back to the old copy of its disk; it forgets its votes and acknowledgements since then",
            },
        },
    ];

    fn check(&self, check: &mut ScenarioChecker<'_>) {
        check.target(&self.target);
        check.is_a_member(&self.target);
    }

    fn target_text(&self) -> String {
        self.target.value.to_string()
    }

    fn subject(&self) -> FaultSubject {
        self.target.value.subject()
    }

    fn execute(&self, cx: &mut StepContext<'_>) {
        for slot in cx.report_fault_on(&Self::DESCRIPTIONS[0], &self.target.value) {
            cx.copy_disk(slot);
            cx.schedule_end(
                Some(self.after),
                &Self::DESCRIPTIONS[1],
                FaultEnding::Member(MemberFaultEnding::OldDisk(slot)),
            );
        }
    }

    fn offers(selection: &SelectedTarget) -> Vec<OfferedAction> {
        let SelectedTarget::Member { number, .. } = selection else { return Vec::new() };
        let step = format!("old_disk(target: etcd({number}), after: \"10s\")");
        vec![OfferedAction::open("eski diskle başlat …", "restart it from an old disk …", step)]
    }
}

impl Fault for OldDisk {
    fn draw(rng: &mut Stream, targets: &FaultTargets) -> Option<Self> {
        Some(Self { target: targets.member(rng), after: Duration(Span::secs(rng.between(1, 30))) })
    }

    fn simpler(&self) -> Vec<Self> {
        halve_duration(Some(self.after))
            .map(|after| Self { after, ..self.clone() })
            .into_iter()
            .collect()
    }

    fn written(&self) -> String {
        format_call(
            "old_disk",
            [format_arg("target", &self.target), format_quoted_arg("after", Some(self.after))],
        )
    }
}
