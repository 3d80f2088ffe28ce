//! The fault in which a program leaks processes and threads.

use serde::Deserialize;

use crate::kernel::Span;
use crate::scenario::check::Check;
use crate::scenario::context::StepContext;
use crate::scenario::scalar_types::{Duration, ObjectRef};
use crate::scenario::steps::{Act, Chosen, Offer, Telling};
use crate::scenario::syntax_tree::spanned::Spanned;
use crate::texts::LocalizedText;
use crate::wire::FaultEffect;
use crate::wire::node_machine_messages::{BehaviorChange, RuntimeFault};

/// `process_leak(of: "deployment/report", by: 60000, over: "2m")`: the program starts so many processes that
/// never end. A machine has room for one in every 128 KiB of its memory. Only with
/// `kubelet.evictionHard.pid.available` does the node get PIDPressure; pods are evicted then, the least
/// important first. A restart of the container ends them all.
#[derive(Clone, Debug, PartialEq, Deserialize)]
pub struct ProcessLeak {
    /// Whose pods: a pod, or whatever made them.
    pub of: Spanned<ObjectRef>,
    /// How many processes each container starts.
    pub by: u32,
    /// How long it takes. Default: no time at all.
    #[serde(default)]
    pub over: Option<Duration>,
    /// In how many of the pods (the first by name). Default: all.
    #[serde(default)]
    pub pods: Option<u32>,
}

impl Act for ProcessLeak {
    const NAME: LocalizedText = LocalizedText { tr: "süreç sızıntısı", en: "process leak" };
    const TOLD: &'static [Telling] = &[Telling {
        name: "process_leak",
        effect: FaultEffect::Harms,
        text: LocalizedText {
            tr: "arıza: program giderek daha çok süreç başlatıyor: {target}",
            en: "fault: a program leaks processes: {target}",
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
            (u64::from(self.by), over),
            |pod, count| RuntimeFault::Behave { pod, change: BehaviorChange::MoreProcesses(count) },
        );
    }

    fn offers(on: &Chosen) -> Vec<Offer> {
        let Chosen::Pod { object, .. } = on else { return Vec::new() };
        let words = format!("process_leak(of: \"{object}\", by: 60000, over: \"2m\")");
        vec![Offer::open("süreç sızdır …", "leak processes …", words)]
    }
}
