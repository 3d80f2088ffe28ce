//! The step that changes a metric that an autoscaler uses.

use serde::Deserialize;

use crate::scenario::check::Check;
use crate::scenario::context::StepContext;
use crate::scenario::steps::{Act, Telling};
use crate::scenario::syntax_tree::spanned::Spanned;
use crate::texts::LocalizedText;
use crate::wire::FaultEffect;

/// `set_metric("queue_length", 120)`: from now on the adapters of custom and external metrics answer so to
/// whoever asks for this name. Of a metric of the type `Pods` it is the sum, of which every ready pod has an
/// equal part. It takes the add-on `metrics_server`, which a cluster has unless it is left out.
#[derive(Clone, Debug, PartialEq, Deserialize)]
pub struct SetMetric {
    /// The name, as an autoscaler has it in `metric.name`.
    pub name: Spanned<String>,
    /// The value.
    pub value: u32,
}

impl Act for SetMetric {
    const NAME: LocalizedText = LocalizedText { tr: "metrik değişimi", en: "metric change" };
    const TOLD: &'static [Telling] = &[Telling {
        name: "set_metric",
        effect: FaultEffect::Changes,
        text: LocalizedText { tr: "metrik değişti: {target}", en: "a metric changed: {target}" },
    }];

    fn whom(&self) -> String {
        self.name.value.clone()
    }

    fn check(&self, _check: &mut Check<'_>) {}

    fn carry_out(&self, hands: &mut StepContext<'_>) {
        let SetMetric { name, value } = self;
        let event = hands.tell(&Self::TOLD[0], format!("{} = {value}", name.value), &[]);
        hands.set_metric(event, &name.value, i64::from(*value) * 1000);
    }
}
