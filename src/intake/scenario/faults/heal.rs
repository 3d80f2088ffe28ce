//! The step that heals partitions, slow links, and the clocks and messages of etcd members.

use serde::Deserialize;

use crate::scenario::check::Check;
use crate::scenario::context::StepContext;
use crate::scenario::scalar_types::Duration;
use crate::scenario::steps::{Act, Chosen, Effect, Offer, Telling};
use crate::scenario::syntax_tree::spanned::Spanned;
use crate::texts::LocalizedText;
use crate::wire::FaultEffect;

/// `heal` ends every partition, slow link, clock drift and fault of Raft messages; `heal("name")`
/// ends the one of that name.
#[derive(Clone, Debug, PartialEq, Deserialize)]
pub struct Heal {
    /// Which one; without it, all.
    #[serde(default)]
    pub name: Option<Spanned<String>>,
}

impl Act for Heal {
    const NAME: LocalizedText = LocalizedText { tr: "ağ onarımı", en: "heal" };
    const TOLD: &'static [Telling] = &[HEALED];

    const ON_PLAIN_MACHINES: bool = true;

    fn check(&self, check: &mut Check<'_>) {
        if let Some(name) = &self.name {
            check.fault_name(name);
        }
    }

    fn effect(&self) -> Effect {
        Effect::Ends { what: NETWORK, whom: called(self.name.as_ref()) }
    }

    fn carry_out(&self, hands: &mut StepContext<'_>) {
        let name = self.name.as_ref().map(|name| name.value.as_str());
        hands.tell(&HEALED, name.unwrap_or("*").to_owned(), &[]);
        hands.heal(name);
    }

    fn offers(on: &Chosen) -> Vec<Offer> {
        let in_a_network = matches!(on, Chosen::Node { .. } | Chosen::Member { of: 2.., .. });
        let all = || {
            let words = "heal()".to_owned();
            Offer::new("bütün ağ arızalarını gider", "heal all network faults", words)
        };
        in_a_network.then(all).into_iter().collect()
    }
}

/// What faults in the network and their end have in common, for the order of steps.
const NETWORK: &str = "partition";

fn called(name: Option<&Spanned<String>>) -> String {
    name.map_or(String::new(), |name| name.value.clone())
}

/// A fault in the network lasts for its time, or until somebody heals it.
pub(super) fn until_healed(name: Option<&Spanned<String>>, lasting: Option<Duration>) -> Effect {
    Effect::Begins { what: NETWORK, whom: called(name), lasting }
}

/// How the end of a fault in the network is told.
pub(super) const HEALED: Telling = Telling {
    name: "heal",
    effect: FaultEffect::Heals,
    text: LocalizedText { tr: "arıza bitti: {target}", en: "healed: {target}" },
};

/// How it is told that a machine or a program behaves again.
pub(crate) const OVER: Telling = Telling { effect: FaultEffect::Mends, ..HEALED };
