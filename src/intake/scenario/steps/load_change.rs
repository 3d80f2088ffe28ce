//! The step that changes the request rate of clients.

use serde::Deserialize;

use crate::scenario::check::Check;
use crate::scenario::context::StepContext;
use crate::scenario::schema::Rate;
use crate::scenario::steps::{Act, Telling};
use crate::scenario::syntax_tree::spanned::Spanned;
use crate::texts::LocalizedText;
use crate::wire::FaultEffect;

/// `load_change("customers", constant(200))`; the rate counts from this moment.
#[derive(Clone, Debug, PartialEq, Deserialize)]
pub struct LoadChange {
    /// Which clients.
    pub traffic: Spanned<String>,
    /// Their new rate.
    pub rate: Spanned<Rate>,
}

impl Act for LoadChange {
    const NAME: LocalizedText = LocalizedText { tr: "yük değişimi", en: "load change" };
    const TOLD: &'static [Telling] = &[Telling {
        name: "load_change",
        effect: FaultEffect::Changes,
        text: LocalizedText {
            tr: "yük değişti: {target} adlı istemci",
            en: "the load changed: client {target}",
        },
    }];

    const ON_PLAIN_MACHINES: bool = true;

    fn whom(&self) -> String {
        self.traffic.value.clone()
    }

    fn check(&self, check: &mut Check<'_>) {
        check.traffic(&self.traffic);
        check.rate(&self.rate);
    }

    fn carry_out(&self, hands: &mut StepContext<'_>) {
        let event = hands.tell(&Self::TOLD[0], self.traffic.value.clone(), &[]);
        hands.set_rate(event, &self.traffic.value, self.rate.value.curve(false));
    }
}
