//! The fault that pauses a process: it keeps its memory but does not run.

use serde::Deserialize;

use crate::check::ScenarioChecker;
use crate::context::{FaultEnding, StepContext};
use crate::faults::resume;
use crate::kernel::{ActorState, EventId};
use crate::scalar_types::Duration;
use crate::simulation_texts::LocalizedText;
use crate::steps::{
    FaultDescription, OfferedAction, SelectedTarget, StepAction, StepCondition, StepEffect,
};
use crate::syntax_tree::spanned::Spanned;
use crate::target::FaultTarget;
use crate::wire::node_machine_messages::RuntimeFault;
use crate::wire::step_reports::FaultOutcome;
use crate::wire::{FaultEffect, FaultKind};

/// `pause(etcd(1), …)`: like SIGSTOP or a VM migration. Messages queue up and leases expire; on resuming, the
/// process is unaware that time has passed.
#[derive(Clone, Debug, PartialEq, Deserialize)]
pub struct Pause {
    /// The machine or process to pause.
    pub target: Spanned<FaultTarget>,
    /// The duration. Default: until a step ends the fault.
    #[serde(default, rename = "for")]
    pub lasting: Option<Duration>,
}

impl StepAction for Pause {
    const NAME: LocalizedText = LocalizedText { tr: "dondurma", en: "freeze" };
    const DESCRIPTIONS: &'static [FaultDescription] = &[FaultDescription {
        kind: FaultKind::Pause,
        effect: FaultEffect::Silences,
        text: LocalizedText { tr: "arıza: {target} donduruldu", en: "fault: frozen: {target}" },
    }];

    const ON_PLAIN_MACHINES: bool = true;

    fn check(&self, check: &mut ScenarioChecker<'_>) {
        check.target(&self.target);
        check.is_a_program(&self.target);
    }

    fn effect(&self) -> StepEffect {
        StepEffect::Begins {
            what: StepCondition::Paused,
            target: self.target.value.subject(),
            lasting: self.lasting,
        }
    }

    fn execute(&self, cx: &mut StepContext<'_>) {
        let slots = cx.report_fault_on(&Self::DESCRIPTIONS[0], &self.target.value);
        let is_any_running = slots.iter().any(|slot| cx.state(*slot) == ActorState::Running);
        if is_any_running && matches!(self.target.value, FaultTarget::Runtime(_)) {
            // Only containerd hangs. The runtime actor also models the containers and packet rules, which
            // keep working.
            for runtime in &slots {
                cx.inject_runtime_fault(
                    EventId::NONE,
                    *runtime,
                    RuntimeFault::DaemonHang { hangs: true },
                );
            }
        } else {
            cx.report_outcome(if is_any_running {
                FaultOutcome::Struck
            } else {
                FaultOutcome::AlreadyDown
            });
            slots.iter().for_each(|slot| cx.pause(*slot));
        }
        cx.schedule_end(self.lasting, &resume::RESUMED, FaultEnding::Resume(slots));
    }

    fn offers(selection: &SelectedTarget) -> Vec<OfferedAction> {
        let Some(target) = selection.target_in(ActorState::Running) else { return Vec::new() };
        let timed = format!("pause(target: {target}, for: \"30s\")");
        vec![
            OfferedAction::new("dondur", "freeze", format!("pause({target})")),
            OfferedAction::new("30 s dondur", "freeze for 30 s", timed),
        ]
    }
}
