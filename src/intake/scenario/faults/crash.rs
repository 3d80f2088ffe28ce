//! The fault in which a machine or process crashes and loses all state that is not on disk.

use serde::Deserialize;

use crate::kernel::{ActorState, EventId};
use crate::scenario::check::Check;
use crate::scenario::context::{Ending, StepContext};
use crate::scenario::faults::{heal, recover};
use crate::scenario::scalar_types::Duration;
use crate::scenario::steps::{Act, Chosen, Effect, Offer, Telling};
use crate::scenario::syntax_tree::spanned::Spanned;
use crate::scenario::target::Target;
use crate::texts::LocalizedText;
use crate::wire::FaultEffect;
use crate::wire::node_machine_messages::RuntimeFault;

/// `crash(node("n2"))`: power off. Everything on the target stops and forgets its memory; an etcd
/// member also loses what it had not yet synced to disk. `recover` starts it again.
#[derive(Clone, Debug, PartialEq, Deserialize)]
pub struct Crash {
    /// What is struck.
    pub target: Spanned<Target>,
    /// How long it lasts; without it, until a step ends it.
    #[serde(default, rename = "for")]
    pub lasting: Option<Duration>,
}

impl Act for Crash {
    const NAME: LocalizedText = LocalizedText { tr: "çökme", en: "crash" };
    const TOLD: &'static [Telling] = &[
        Telling {
            name: "crash",
            effect: FaultEffect::Silences,
            text: LocalizedText { tr: "arıza: {target} çöktü", en: "fault: {target} crashed" },
        },
        NOBODY,
    ];

    const ON_PLAIN_MACHINES: bool = true;

    fn check(&self, check: &mut Check<'_>) {
        check.target(&self.target);
        check.is_a_program(&self.target);
    }

    fn effect(&self) -> Effect {
        Effect::Begins { what: "crash", whom: self.target.value.to_string(), lasting: self.lasting }
    }

    fn carry_out(&self, hands: &mut StepContext<'_>) {
        let slots = hands.strike(&Self::TOLD[0], &self.target.value);
        if !matches!(self.target.value, Target::Runtime(_)) {
            slots.iter().for_each(|slot| hands.crash(*slot));
            return hands.ends(self.lasting, &recover::RECOVERED, Ending::Start(slots));
        }
        // containerd dies alone: the containers and the packet rules live on, the runtime's actor
        // being the whole machine below the kubelet.
        for slot in slots {
            hands.misbehave(EventId::NONE, slot, RuntimeFault::Daemon { up: false });
            let back = Ending::Runtime(slot, RuntimeFault::Daemon { up: true });
            hands.ends(self.lasting, &heal::OVER, back);
        }
    }

    fn offers(on: &Chosen) -> Vec<Offer> {
        let mut offers = Vec::new();
        if let Some(target) = on.target_in(ActorState::Running) {
            let words = format!("crash(target: {target}, for: \"30s\")");
            let now = format!("crash({target})");
            offers.push(Offer::new("çökert (elektriği kes)", "crash (power off)", now));
            offers.push(Offer::new("30 s çökert", "crash for 30 s", words));
        }
        if let Chosen::Node { name, .. } = on {
            let (kubelet, proxy) =
                (format!("crash(kubelet(\"{name}\"))"), format!("crash(proxy(\"{name}\"))"));
            offers.push(Offer::new("yalnızca kubelet'i çökert", "crash only the kubelet", kubelet));
            offers.push(Offer::new(
                "yalnızca kube-proxy'yi çökert",
                "crash only kube-proxy",
                proxy,
            ));
        }
        if let Chosen::Pod { node: Some(node), .. } = on {
            let words = format!("crash(node(\"{node}\"))");
            offers.push(Offer::new("düğümünün elektriğini kes", "power off its node", words));
        }
        offers
    }
}

/// How it is told that a step aims at a leader, or at the machine of a pod, while there is none.
pub(in crate::scenario) const NOBODY: Telling = Telling {
    name: "no_target",
    effect: FaultEffect::Changes,
    text: LocalizedText {
        tr: "adım hiçbir şey yapmadı: {target} şu anda yok",
        en: "the step did nothing: {target} does not exist at the moment",
    },
};
