//! The fault in which a program leaks processes and threads.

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

/// `process_leak(of: "deployment/report", by: 60000, over: "2m")`: the program spawns processes that never
/// exit. A node has one PID per 128 KiB of memory. It reports PIDPressure only if
/// `kubelet.evictionHard.pid.available` is set, and then evicts pods, lowest priority first. A container
/// restart ends the processes.
#[derive(Clone, Debug, PartialEq, Deserialize)]
pub struct ProcessLeak {
    /// The target pod or workload.
    pub of: Spanned<ObjectRef>,
    /// How many processes each container starts.
    pub by: u32,
    /// The time over which usage grows. Default: immediately.
    #[serde(default)]
    pub over: Option<Duration>,
    /// The number of pods affected, in name order. Default: all.
    #[serde(default)]
    pub pods: Option<u32>,
}

impl StepAction for ProcessLeak {
    const NAME: LocalizedText = LocalizedText { tr: "süreç sızıntısı", en: "process leak" };
    const DESCRIPTIONS: &'static [FaultDescription] = &[FaultDescription {
        kind: FaultKind::ProcessLeak,
        effect: FaultEffect::Harms,
        text: LocalizedText {
            tr: "arıza: program giderek daha çok süreç başlatıyor: {target}",
            en: "fault: a program leaks processes: {target}",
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
            |pod, count| RuntimeFault::Behave { pod, change: BehaviorChange::MoreProcesses(count) },
        );
    }

    fn offers(selection: &SelectedTarget) -> Vec<OfferedAction> {
        let SelectedTarget::Pod { object, .. } = selection else { return Vec::new() };
        let step = format!("process_leak(of: \"{object}\", by: 60000, over: \"2m\")");
        vec![OfferedAction::open("süreç sızdır …", "leak processes …", step)]
    }
}
