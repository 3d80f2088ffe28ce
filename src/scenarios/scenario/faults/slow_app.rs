//! The fault that increases an application's response time.

use serde::Deserialize;

use crate::check::ScenarioChecker;
use crate::context::StepContext;
use crate::faults::{
    Fault, FaultTargets, format_arg, format_call, format_quoted_arg, halve_duration,
    random_duration,
};
use crate::kernel::{Span, Stream};
use crate::scalar_types::{Duration, ObjectRef};
use crate::simulation_texts::LocalizedText;
use crate::steps::{FaultDescription, StepAction, StepCondition, StepEffect};
use crate::syntax_tree::spanned::Spanned;
use crate::wire::node_machine_messages::BehaviorChange;
use crate::wire::{FaultEffect, FaultKind, FaultSubject};

/// Adds latency to an application's responses, for example `slow_app(of: "deployment/database", by: "300ms",
/// for: "2m")`.
#[derive(Clone, Debug, PartialEq, Deserialize)]
pub struct SlowApp {
    /// The target pod, Deployment or ReplicaSet.
    pub of: Spanned<ObjectRef>,
    /// The latency added to every response.
    pub by: Duration,
    /// The number of pods affected, in name order. Default: all.
    #[serde(default)]
    pub pods: Option<u32>,
    /// The duration. Default: until the end of the run.
    #[serde(default, rename = "for")]
    pub lasting: Option<Duration>,
}

impl StepAction for SlowApp {
    const NAME: LocalizedText = LocalizedText { tr: "yavaş program", en: "slow program" };
    const DESCRIPTIONS: &'static [FaultDescription] = &[FaultDescription {
        kind: FaultKind::SlowApp,
        effect: FaultEffect::Silences,
        text: LocalizedText {
            tr: "arıza: program yavaşladı: {target}",
            en: "fault: the program is slow: {target}",
        },
    }];
    const NEEDS_OBJECTS: bool = true;

    fn check(&self, check: &mut ScenarioChecker<'_>) {
        check.pod_owner(&self.of);
    }

    fn effect(&self) -> StepEffect {
        let target = FaultSubject::name(&self.of.value);
        StepEffect::Begins { what: StepCondition::SlowApp, target, lasting: self.lasting }
    }

    fn execute(&self, cx: &mut StepContext<'_>) {
        let change = (BehaviorChange::Slow(self.by.0), BehaviorChange::Slow(Span::ZERO));
        cx.behave(&Self::DESCRIPTIONS[0], (&self.of.value, self.pods), self.lasting, change);
    }
}

impl Fault for SlowApp {
    fn draw(rng: &mut Stream, targets: &FaultTargets) -> Option<Self> {
        let pods = rng.happens(500_000).then_some(1);
        let by = Duration(Span::millis(rng.between(1, 40) * 50));
        Some(SlowApp { of: targets.workload(rng)?, by, pods, lasting: random_duration(rng) })
    }

    fn simpler(&self) -> Vec<Self> {
        let fewer = self.pods.is_none().then(|| SlowApp { pods: Some(1), ..self.clone() });
        let shorter = halve_duration(self.lasting);
        let shorter = shorter.map(|duration| SlowApp { lasting: Some(duration), ..self.clone() });
        fewer.into_iter().chain(shorter).collect()
    }

    fn written(&self) -> String {
        let pods = self.pods.and_then(|pods| format_arg("pods", pods));
        let by = format_quoted_arg("by", Some(self.by));
        format_call(
            "slow_app",
            [
                format_quoted_arg("of", Some(&self.of)),
                by,
                pods,
                format_quoted_arg("for", self.lasting),
            ],
        )
    }
}
