//! The fault that shuts a machine down gracefully: `systemctl poweroff`.

use serde::Deserialize;

use crate::check::ScenarioChecker;
use crate::context::StepContext;
use crate::faults::{
    Fault, FaultTargets, format_call, format_quoted_arg, halve_duration, random_duration,
};
use crate::kernel::{ActorState, Stream};
use crate::scalar_types::Duration;
use crate::simulation_texts::LocalizedText;
use crate::steps::{
    FaultDescription, OfferedAction, SelectedTarget, StepAction, StepCondition, StepEffect,
};
use crate::syntax_tree::spanned::Spanned;
use crate::target::FaultTarget;
use crate::wire::{FaultEffect, FaultKind};

/// `shut_down(node: "n2", for: "5m")`: powers the machine off. With `kubelet.shutdownGracePeriod` the kubelet
/// first terminates its pods gracefully; by default they are killed with the machine. `recover(node("n2"))`
/// powers it on again.
#[derive(Clone, Debug, PartialEq, Deserialize)]
pub struct ShutDown {
    /// The name of the node.
    pub node: Spanned<String>,
    /// The downtime. Default: until `recover`.
    #[serde(default, rename = "for")]
    pub lasting: Option<Duration>,
}

impl StepAction for ShutDown {
    const NAME: LocalizedText = LocalizedText { tr: "düğümü kapatma", en: "shutdown" };
    const DESCRIPTIONS: &'static [FaultDescription] = &[
        FaultDescription {
            kind: FaultKind::ShutDown,
            effect: FaultEffect::Changes,
            text: LocalizedText { tr: "{target} kapatılıyor", en: "{target} is being shut down" },
        },
        FaultDescription {
            kind: FaultKind::Off,
            effect: FaultEffect::Silences,
            text: LocalizedText { tr: "{target} kapandı", en: "{target} is off" },
        },
    ];

    fn check(&self, check: &mut ScenarioChecker<'_>) {
        check.node(&self.node);
    }

    fn effect(&self) -> StepEffect {
        let target = FaultTarget::Node(self.node.clone()).subject();
        StepEffect::Begins { what: StepCondition::Down, target, lasting: self.lasting }
    }

    fn execute(&self, cx: &mut StepContext<'_>) {
        let target = FaultTarget::Node(self.node.clone());
        let slots = cx.processes(&target);
        let event = cx.report_fault(&Self::DESCRIPTIONS[0], target.subject(), &slots);
        cx.report_stop(&slots);
        cx.shut_down(&Self::DESCRIPTIONS[1], (&self.node.value, slots), self.lasting, event);
    }

    fn offers(selection: &SelectedTarget) -> Vec<OfferedAction> {
        let SelectedTarget::Node { name, state: ActorState::Running, .. } = selection else {
            return Vec::new();
        };
        let step = format!("shut_down(node: \"{name}\")");
        vec![OfferedAction::new("düzgünce kapat", "shut down in order", step)]
    }
}

impl Fault for ShutDown {
    fn draw(rng: &mut Stream, targets: &FaultTargets) -> Option<Self> {
        Some(ShutDown { node: targets.node(rng)?, lasting: random_duration(rng) })
    }

    fn simpler(&self) -> Vec<Self> {
        let shorter = halve_duration(self.lasting).into_iter();
        shorter.map(|duration| ShutDown { lasting: Some(duration), ..self.clone() }).collect()
    }

    fn written(&self) -> String {
        format_call(
            "shut_down",
            [
                format_quoted_arg("node", Some(&self.node.value)),
                format_quoted_arg("for", self.lasting),
            ],
        )
    }
}
