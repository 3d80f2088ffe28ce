//! The fault in which a program leaks memory.

use serde::Deserialize;

use crate::check::ScenarioChecker;
use crate::context::StepContext;
use crate::kernel::Span;
use crate::scalar_types::{Duration, ObjectRef, Size};
use crate::simulation_texts::LocalizedText;
use crate::steps::{FaultDescription, OfferedAction, SelectedTarget, StepAction};
use crate::syntax_tree::spanned::Spanned;
use crate::wire::node_machine_messages::{BehaviorChange, RuntimeFault};
use crate::wire::{FaultEffect, FaultKind};

/// `memory_leak(of: "deployment/report", by: "3Gi", over: "2m", pods: 1)`: memory usage grows every few
/// seconds. A container above its limit is OOMKilled; under node memory pressure the kubelet evicts pods. A
/// restart frees the memory.
#[derive(Clone, Debug, PartialEq, Deserialize)]
pub struct MemoryLeak {
    /// The target pod or workload.
    pub of: Spanned<ObjectRef>,
    /// The total amount leaked per pod.
    pub by: Size,
    /// The time over which usage grows. Default: immediately.
    #[serde(default)]
    pub over: Option<Duration>,
    /// The number of pods affected, in name order. Default: all.
    #[serde(default)]
    pub pods: Option<u32>,
}

impl StepAction for MemoryLeak {
    const NAME: LocalizedText = LocalizedText { tr: "bellek sızıntısı", en: "memory leak" };
    const DESCRIPTIONS: &'static [FaultDescription] = &[FaultDescription {
        kind: FaultKind::MemoryLeak,
        effect: FaultEffect::Harms,
        text: LocalizedText {
            tr: "arıza: program giderek daha çok bellek tutuyor: {target}",
            en: "fault: a program leaks memory: {target}",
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
            (self.by.0, duration),
            |pod, bytes| RuntimeFault::Behave { pod, change: BehaviorChange::MoreMemory(bytes) },
        );
    }

    fn offers(selection: &SelectedTarget) -> Vec<OfferedAction> {
        let (SelectedTarget::Pod { object, .. } | SelectedTarget::Deployment { object, .. }) =
            selection
        else {
            return Vec::new();
        };
        let step = format!("memory_leak(of: \"{object}\", by: \"2Gi\", over: \"2m\")");
        vec![OfferedAction::open("bellek sızdır …", "leak memory …", step)]
    }
}
