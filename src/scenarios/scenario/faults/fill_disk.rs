//! The fault in which a program fills the disk of its node.

use serde::Deserialize;

use crate::check::ScenarioChecker;
use crate::context::StepContext;
use crate::kernel::Span;
use crate::scalar_types::{Duration, ObjectRef, Size};
use crate::simulation_texts::LocalizedText;
use crate::steps::{FaultDescription, OfferedAction, SelectedTarget, StepAction};
use crate::syntax_tree::spanned::Spanned;
use crate::wire::node_machine_messages::RuntimeFault;
use crate::wire::{FaultEffect, FaultKind};

/// `fill_disk(of: "deployment/report", by: "40Gi", volume: "cache", over: "2m")`: the program writes to an
/// emptyDir or its writable layer. A pod that exceeds a limit (`ephemeral-storage`, `sizeLimit`) is evicted;
/// if the node's disk fills up, pods are evicted by usage. A memory-backed emptyDir is capped at its size and
/// counts as container memory.
#[derive(Clone, Debug, PartialEq, Deserialize)]
pub struct FillDisk {
    /// The target pod or workload.
    pub of: Spanned<ObjectRef>,
    /// The amount that each pod writes.
    pub by: Size,
    /// The emptyDir to write to. Default: the container's writable layer.
    #[serde(default)]
    pub volume: Option<String>,
    /// The time over which usage grows. Default: immediately.
    #[serde(default)]
    pub over: Option<Duration>,
    /// The number of pods affected, in name order. Default: all.
    #[serde(default)]
    pub pods: Option<u32>,
}

impl StepAction for FillDisk {
    const NAME: LocalizedText = LocalizedText { tr: "disk dolması", en: "full disk" };
    const DESCRIPTIONS: &'static [FaultDescription] = &[FaultDescription {
        kind: FaultKind::FillDisk,
        effect: FaultEffect::Harms,
        text: LocalizedText {
            tr: "arıza: program, düğümün diskini dolduruyor: {target}",
            en: "fault: a program fills the disk of its node: {target}",
        },
    }];
    const NEEDS_OBJECTS: bool = true;

    fn check(&self, check: &mut ScenarioChecker<'_>) {
        check.pod_owner(&self.of);
    }

    fn execute(&self, cx: &mut StepContext<'_>) {
        let duration = self.over.map_or(Span::ZERO, |duration| duration.0);
        let volume = self.volume.as_deref().map(crate::api::Str::from);
        cx.grows(
            &Self::DESCRIPTIONS[0],
            (&self.of.value, self.pods),
            (self.by.0, duration),
            |pod, bytes| RuntimeFault::Fill { pod, volume: volume.clone(), bytes },
        );
    }

    fn offers(selection: &SelectedTarget) -> Vec<OfferedAction> {
        let (SelectedTarget::Pod { object, .. } | SelectedTarget::Deployment { object, .. }) =
            selection
        else {
            return Vec::new();
        };
        let step = format!("fill_disk(of: \"{object}\", by: \"90Gi\", over: \"2m\")");
        vec![OfferedAction::open("diski doldur …", "fill the disk …", step)]
    }
}
