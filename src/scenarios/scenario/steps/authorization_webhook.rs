//! The step that slows down, stops or restores the API servers' external authorization webhook.

use serde::Deserialize;

use crate::check::ScenarioChecker;
use crate::context::StepContext;
use crate::scalar_types::Duration;
use crate::simulation_texts::LocalizedText;
use crate::steps::{FaultDescription, StepAction};
use crate::wire::FaultEffect;

/// `authorization_webhook(latency: "2s")`: sets the webhook's latency. Without `latency` the webhook is down.
/// Applies only if `authorization-mode` includes `Webhook`.
#[derive(Clone, Debug, PartialEq, Deserialize)]
pub struct AuthorizationWebhook {
    /// The response time. Default: no response.
    #[serde(default)]
    pub latency: Option<Duration>,
}

impl StepAction for AuthorizationWebhook {
    const NAME: LocalizedText =
        LocalizedText { tr: "yetki webhook'u", en: "authorization webhook" };
    const DESCRIPTIONS: &'static [FaultDescription] = &[
        FaultDescription {
            name: "authorization_webhook",
            effect: FaultEffect::Changes,
            text: LocalizedText {
                tr: "yetki webhook'u {target} sonra yanıt veriyor",
                en: "the authorization webhook answers after {target}",
            },
        },
        FaultDescription {
            name: "authorization_webhook_down",
            effect: FaultEffect::Harms,
            text: LocalizedText {
                tr: "yetki webhook'u yanıt vermiyor ({target})",
                en: "the authorization webhook does not answer ({target})",
            },
        },
    ];

    fn check(&self, _check: &mut ScenarioChecker<'_>) {}

    fn execute(&self, cx: &mut StepContext<'_>) {
        match self.latency {
            Some(latency) => cx.report_fault(&Self::DESCRIPTIONS[0], latency.to_string(), &[]),
            None => cx.report_fault(&Self::DESCRIPTIONS[1], "connection refused".to_owned(), &[]),
        };
        cx.set_authorizer(self.latency.map(|latency| latency.0));
    }
}
