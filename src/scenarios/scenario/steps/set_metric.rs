//! The step that changes a metric that an autoscaler uses.

use serde::Deserialize;

use crate::check::ScenarioChecker;
use crate::context::StepContext;
use crate::simulation_texts::LocalizedText;
use crate::steps::{FaultDescription, StepAction};
use crate::syntax_tree::spanned::Spanned;
use crate::wire::{FaultEffect, FaultKind, FaultSubject};

/// `set_metric("queue_length", 120)`: sets the value that the custom and external metrics adapters return for
/// this name. For a `Pods` metric it is the total, divided equally among the ready pods. Requires the
/// `metrics_server` add-on, which is installed by default.
#[derive(Clone, Debug, PartialEq, Deserialize)]
pub struct SetMetric {
    /// The metric name, as in an autoscaler's `metric.name`.
    pub name: Spanned<String>,
    /// The new value of the metric.
    pub value: u32,
}

impl StepAction for SetMetric {
    const NAME: LocalizedText = LocalizedText { tr: "ölçüm değişimi", en: "metric change" };
    const DESCRIPTIONS: &'static [FaultDescription] = &[FaultDescription {
        kind: FaultKind::SetMetric,
        effect: FaultEffect::Changes,
        text: LocalizedText {
            tr: "ölçüm değişti: {target}", en: "a metric changed: {target}"
        },
    }];

    fn target_text(&self) -> String {
        self.name.value.clone()
    }

    fn check(&self, _check: &mut ScenarioChecker<'_>) {}

    fn execute(&self, cx: &mut StepContext<'_>) {
        let SetMetric { name, value } = self;
        let metric = FaultSubject::Metric { name: name.value.as_str().into(), value: *value };
        let event = cx.report_fault(&Self::DESCRIPTIONS[0], metric, &[]);
        cx.set_metric(event, &name.value, i64::from(*value) * 1000);
    }
}
