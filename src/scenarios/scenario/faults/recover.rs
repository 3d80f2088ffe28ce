//! The step that restarts a crashed target with only the state on its disk.

use serde::Deserialize;

use crate::check::ScenarioChecker;
use crate::context::StepContext;
use crate::kernel::{ActorState, EventId};
use crate::simulation_texts::LocalizedText;
use crate::steps::{FaultDescription, OfferedAction, SelectedTarget, StepAction, StepEffect};
use crate::syntax_tree::spanned::Spanned;
use crate::target::FaultTarget;
use crate::wire::FaultEffect;
use crate::wire::node_machine_messages::RuntimeFault;

/// `recover(node("n2"))`: powers the target on. Processes rebuild their state from disk and from the API
/// server.
#[derive(Clone, Debug, PartialEq, Deserialize)]
pub struct Recover {
    /// The machine or process to restart.
    pub target: Spanned<FaultTarget>,
}

impl StepAction for Recover {
    const NAME: LocalizedText = LocalizedText { tr: "yeniden başlama", en: "recovery" };
    const TOLD: &'static [FaultDescription] = &[RECOVERED];

    const ON_PLAIN_MACHINES: bool = true;

    fn check(&self, check: &mut ScenarioChecker<'_>) {
        check.target(&self.target);
        check.is_a_program(&self.target);
    }

    fn effect(&self) -> StepEffect {
        StepEffect::Ends { what: "crash", whom: self.target.value.to_string() }
    }

    fn carry_out(&self, cx: &mut StepContext<'_>) {
        let slots = cx.processes(&self.target.value);
        if !slots.is_empty() && slots.iter().all(|slot| cx.is_shut_out(*slot)) {
            // `start` reports why the members cannot start.
            return slots.into_iter().for_each(|slot| cx.start(slot));
        }
        for slot in cx.strike(&RECOVERED, &self.target.value) {
            if matches!(self.target.value, FaultTarget::Runtime(_)) {
                cx.misbehave(EventId::NONE, slot, RuntimeFault::Daemon { up: true });
            } else {
                cx.prepare_member_for_start(slot);
                cx.start(slot);
            }
        }
    }

    fn offers(selection: &SelectedTarget) -> Vec<OfferedAction> {
        let down = selection.target_in(ActorState::Crashed);
        let step = down.map(|target| format!("recover({target})"));
        step.map(|step| OfferedAction::new("yeniden başlat", "start again", step))
            .into_iter()
            .collect()
    }
}

/// Reported when a crashed target restarts.
pub(crate) const RECOVERED: FaultDescription = FaultDescription {
    name: "recover",
    effect: FaultEffect::Mends,
    text: LocalizedText { tr: "{target} yeniden başlatıldı", en: "started again: {target}" },
};
