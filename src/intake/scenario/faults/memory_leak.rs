//! The fault in which a program leaks memory.

use serde::Deserialize;

use crate::kernel::Span;
use crate::scenario::check::Check;
use crate::scenario::context::StepContext;
use crate::scenario::scalar_types::{Duration, ObjectRef, Size};
use crate::scenario::steps::{Act, Chosen, Offer, Telling};
use crate::scenario::syntax_tree::spanned::Spanned;
use crate::texts::LocalizedText;
use crate::wire::FaultEffect;
use crate::wire::node_machine_messages::{BehaviorChange, RuntimeFault};

/// `memory_leak(of: "deployment/report", by: "3Gi", over: "2m", pods: 1)`: the program holds so much
/// more memory, a bit more every few seconds. A container above its limit is killed (OOMKilled); when
/// the node runs short, the kubelet evicts pods. A restart of the container gives everything back.
#[derive(Clone, Debug, PartialEq, Deserialize)]
pub struct MemoryLeak {
    /// Whose pods: a pod, or whatever made them.
    pub of: Spanned<ObjectRef>,
    /// How much more memory each holds in the end.
    pub by: Size,
    /// How long it takes to get there. Default: no time at all.
    #[serde(default)]
    pub over: Option<Duration>,
    /// In how many of the pods (the first by name). Default: all.
    #[serde(default)]
    pub pods: Option<u32>,
}

impl Act for MemoryLeak {
    const NAME: LocalizedText = LocalizedText { tr: "bellek sızıntısı", en: "memory leak" };
    const TOLD: &'static [Telling] = &[Telling {
        name: "memory_leak",
        effect: FaultEffect::Harms,
        text: LocalizedText {
            tr: "arıza: program giderek daha çok bellek tutuyor: {target}",
            en: "fault: a program leaks memory: {target}",
        },
    }];
    const OF_OBJECTS: bool = true;

    fn check(&self, check: &mut Check<'_>) {
        check.pod_owner(&self.of);
    }

    fn carry_out(&self, hands: &mut StepContext<'_>) {
        let over = self.over.map_or(Span::ZERO, |over| over.0);
        hands.grows(
            &Self::TOLD[0],
            (&self.of.value, self.pods),
            (self.by.0, over),
            |pod, bytes| RuntimeFault::Behave { pod, change: BehaviorChange::MoreMemory(bytes) },
        );
    }

    fn offers(on: &Chosen) -> Vec<Offer> {
        let (Chosen::Pod { object, .. } | Chosen::Deployment { object, .. }) = on else {
            return Vec::new();
        };
        let words = format!("memory_leak(of: \"{object}\", by: \"2Gi\", over: \"2m\")");
        vec![Offer::open("belleği sızdır …", "leak memory …", words)]
    }
}
