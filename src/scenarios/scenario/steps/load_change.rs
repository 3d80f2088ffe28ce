//! The step that changes the request rate of clients.

use serde::Deserialize;

use crate::check::ScenarioChecker;
use crate::context::StepContext;
use crate::schema::Rate;
use crate::simulation_texts::LocalizedText;
use crate::steps::{FaultDescription, StepAction};
use crate::syntax_tree::spanned::Spanned;
use crate::wire::{FaultEffect, FaultKind, FaultSubject};

/// `load_change("customers", constant(200))`: the new rate curve starts at the time of the step.
#[derive(Clone, Debug, PartialEq, Deserialize)]
pub struct LoadChange {
    /// The name of the traffic source.
    pub traffic: Spanned<String>,
    /// The new request rate.
    pub rate: Spanned<Rate>,
}

impl StepAction for LoadChange {
    const NAME: LocalizedText = LocalizedText { tr: "yük değişimi", en: "load change" };
    const DESCRIPTIONS: &'static [FaultDescription] = &[FaultDescription {
        kind: FaultKind::LoadChange,
        effect: FaultEffect::Changes,
        text: LocalizedText {
            tr: "yük değişti: {target} adlı istemci",
            en: "the load changed: client {target}",
        },
    }];

    const ON_PLAIN_MACHINES: bool = true;

    fn target_text(&self) -> String {
        self.traffic.value.clone()
    }

    fn check(&self, check: &mut ScenarioChecker<'_>) {
        check.traffic(&self.traffic);
        check.rate(&self.rate);
    }

    fn execute(&self, cx: &mut StepContext<'_>) {
        let client = FaultSubject::Client(self.traffic.value.as_str().into());
        let event = cx.report_fault(&Self::DESCRIPTIONS[0], client, &[]);
        cx.set_rate(event, &self.traffic.value, self.rate.value.curve(false));
    }
}
