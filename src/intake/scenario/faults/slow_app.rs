//! The fault that increases an application's response time.

use serde::Deserialize;

use crate::kernel::{Span, Stream};
use crate::scenario::check::Check;
use crate::scenario::context::StepContext;
use crate::scenario::faults::{Fault, Targets, arg, call, lasting, quoted, shorter};
use crate::scenario::scalar_types::{Duration, ObjectRef};
use crate::scenario::steps::{Act, Effect, Telling};
use crate::scenario::syntax_tree::spanned::Spanned;
use crate::texts::LocalizedText;
use crate::wire::FaultEffect;
use crate::wire::node_machine_messages::BehaviorChange;

/// `slow_app(of: "deployment/database", by: "300ms", for: "2m")`.
#[derive(Clone, Debug, PartialEq, Deserialize)]
pub struct SlowApp {
    /// Whose pods: a pod, or the Deployment or ReplicaSet that made them.
    pub of: Spanned<ObjectRef>,
    /// How much longer every answer takes.
    pub by: Duration,
    /// In how many of the pods (the first by name). Default: all.
    #[serde(default)]
    pub pods: Option<u32>,
    /// How long it lasts. Default: to the end.
    #[serde(default, rename = "for")]
    pub lasting: Option<Duration>,
}

impl Act for SlowApp {
    const NAME: LocalizedText = LocalizedText { tr: "yavaş program", en: "slow program" };
    const TOLD: &'static [Telling] = &[Telling {
        name: "slow_app",
        effect: FaultEffect::Silences,
        text: LocalizedText {
            tr: "arıza: program yavaşladı: {target}",
            en: "fault: the program is slow: {target}",
        },
    }];
    const OF_OBJECTS: bool = true;

    fn check(&self, check: &mut Check<'_>) {
        check.pod_owner(&self.of);
    }

    fn effect(&self) -> Effect {
        let whom = self.of.value.to_string();
        Effect::Begins { what: "slow_app", whom, lasting: self.lasting }
    }

    fn carry_out(&self, hands: &mut StepContext<'_>) {
        let change = (BehaviorChange::Slow(self.by.0), BehaviorChange::Slow(Span::ZERO));
        hands.behave(&Self::TOLD[0], (&self.of.value, self.pods), self.lasting, change);
    }
}

impl Fault for SlowApp {
    fn draw(chance: &mut Stream, on: &Targets) -> Option<Self> {
        let pods = chance.happens(500_000).then_some(1);
        let by = Duration(Span::millis(chance.between(1, 40) * 50));
        Some(SlowApp { of: on.workload(chance)?, by, pods, lasting: lasting(chance) })
    }

    fn simpler(&self) -> Vec<Self> {
        let fewer = self.pods.is_none().then(|| SlowApp { pods: Some(1), ..self.clone() });
        let shorter = shorter(self.lasting);
        let shorter = shorter.map(|lasting| SlowApp { lasting: Some(lasting), ..self.clone() });
        fewer.into_iter().chain(shorter).collect()
    }

    fn written(&self) -> String {
        let pods = self.pods.and_then(|pods| arg("pods", pods));
        let by = quoted("by", Some(self.by));
        call("slow_app", [quoted("of", Some(&self.of)), by, pods, quoted("for", self.lasting)])
    }
}
