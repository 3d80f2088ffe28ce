//! The step that clears network partitions, slow links, and clock and message faults on etcd members.

use serde::Deserialize;

use crate::check::ScenarioChecker;
use crate::context::StepContext;
use crate::scalar_types::Duration;
use crate::simulation_texts::LocalizedText;
use crate::steps::{
    FaultDescription, OfferedAction, SelectedTarget, StepAction, StepCondition, StepEffect,
};
use crate::syntax_tree::spanned::Spanned;
use crate::wire::{FaultEffect, FaultKind, FaultSubject};

/// `heal` ends all partitions, slow links, clock drifts and Raft message faults; `heal("name")` ends only the
/// named one.
#[derive(Clone, Debug, PartialEq, Deserialize)]
pub struct Heal {
    /// The name of the fault. Default: all faults.
    #[serde(default)]
    pub name: Option<Spanned<String>>,
}

impl StepAction for Heal {
    const NAME: LocalizedText = LocalizedText { tr: "ağ onarımı", en: "heal" };
    const DESCRIPTIONS: &'static [FaultDescription] = &[HEALED];

    const ON_PLAIN_MACHINES: bool = true;

    fn check(&self, check: &mut ScenarioChecker<'_>) {
        if let Some(name) = &self.name {
            check.fault_name(name);
        }
    }

    fn effect(&self) -> StepEffect {
        StepEffect::Ends {
            what: StepCondition::UntilHealed,
            target: fault_name(self.name.as_ref()),
        }
    }

    fn execute(&self, cx: &mut StepContext<'_>) {
        let name = self.name.as_ref().map(|name| name.value.as_str());
        // Describe the fault, because its name is not translated and does not identify what is healed.
        let target = name.map_or(FaultSubject::WholeNetwork, |name| cx.describe_named_fault(name));
        cx.report_fault(&HEALED, target, &[]);
        cx.heal(name);
    }

    fn offers(selection: &SelectedTarget) -> Vec<OfferedAction> {
        let in_a_network = matches!(
            selection,
            SelectedTarget::Node { .. } | SelectedTarget::Member { of: 2.., .. }
        );
        let all = || {
            let step = "heal()".to_owned();
            OfferedAction::new("bütün ağ arızalarını gider", "heal all network faults", step)
        };
        in_a_network.then(all).into_iter().collect()
    }
}

fn fault_name(name: Option<&Spanned<String>>) -> FaultSubject {
    name.map_or(FaultSubject::NONE, FaultSubject::name)
}

/// The effect of a fault that lasts for `duration` or until a `heal` step.
pub(super) fn effect_until_healed(
    name: Option<&Spanned<String>>,
    duration: Option<Duration>,
) -> StepEffect {
    StepEffect::Begins {
        what: StepCondition::UntilHealed,
        target: fault_name(name),
        lasting: duration,
    }
}

/// Reported when a network fault ends.
pub(super) const HEALED: FaultDescription = FaultDescription {
    kind: FaultKind::Heal,
    effect: FaultEffect::Heals,
    text: LocalizedText { tr: "arıza bitti: {target}", en: "healed: {target}" },
};

/// Reported when a machine or program recovers.
pub(crate) const FAULT_ENDED: FaultDescription =
    FaultDescription { effect: FaultEffect::Mends, ..HEALED };
