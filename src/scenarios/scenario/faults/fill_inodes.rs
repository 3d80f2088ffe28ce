//! The fault in which a program exhausts the inodes of its node with small files.

use serde::Deserialize;

use crate::check::ScenarioChecker;
use crate::context::StepContext;
use crate::kernel::Span;
use crate::scalar_types::{Duration, ObjectRef};
use crate::simulation_texts::LocalizedText;
use crate::steps::{FaultDescription, OfferedAction, SelectedTarget, StepAction};
use crate::syntax_tree::spanned::Spanned;
use crate::wire::node_machine_messages::{BehaviorChange, RuntimeFault};
use crate::wire::{FaultEffect, FaultKind};

/// `fill_inodes(of: "deployment/sessions", by: 6500000, over: "2m")`: the program creates empty files in its
/// container. A disk has one inode per 16 KiB. With under 5 % free, the node reports DiskPressure regardless
/// of free space, and pods are evicted by file count.
#[derive(Clone, Debug, PartialEq, Deserialize)]
pub struct FillInodes {
    /// The target pod or workload.
    pub of: Spanned<ObjectRef>,
    /// The number of files that each container creates.
    pub by: u32,
    /// The time over which usage grows. Default: immediately.
    #[serde(default)]
    pub over: Option<Duration>,
    /// The number of pods affected, in name order. Default: all.
    #[serde(default)]
    pub pods: Option<u32>,
}

impl StepAction for FillInodes {
    const NAME: LocalizedText = LocalizedText { tr: "inode tükenmesi", en: "no inodes left" };
    const DESCRIPTIONS: &'static [FaultDescription] = &[FaultDescription {
        kind: FaultKind::FillInodes,
        effect: FaultEffect::Harms,
        text: LocalizedText {
            tr: "arıza: program çok sayıda küçük dosya yaratıyor: {target}",
            en: "fault: a program creates many small files: {target}",
        },
    }];
    const NEEDS_OBJECTS: bool = true;

    fn check(&self, check: &mut ScenarioChecker<'_>) {
        check.pod_owner(&self.of);
    }

    fn execute(&self, cx: &mut StepContext<'_>) {
        let duration = self.over.map_or(Span::ZERO, |duration| duration.0);
        cx.grows(
            &Self::DESCRIPTIONS[0],
            (&self.of.value, self.pods),
            (u64::from(self.by), duration),
            |pod, count| RuntimeFault::Behave { pod, change: BehaviorChange::MoreFiles(count) },
        );
    }

    fn offers(selection: &SelectedTarget) -> Vec<OfferedAction> {
        let SelectedTarget::Pod { object, .. } = selection else { return Vec::new() };
        let step = format!("fill_inodes(of: \"{object}\", by: 6500000, over: \"2m\")");
        vec![OfferedAction::open("inode'ları tüket …", "use up the inodes …", step)]
    }
}
