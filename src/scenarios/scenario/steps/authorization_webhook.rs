//! The step that slows down, stops or restores the API servers' external authorization webhook.

use serde::Deserialize;

use crate::check::ScenarioChecker;
use crate::context::StepContext;
use crate::scalar_types::Duration;
use crate::simulation_texts::LocalizedText;
use crate::steps::{FaultDescription, StepAction};
use crate::wire::{FaultEffect, FaultKind, FaultSubject};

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
            kind: FaultKind::AuthorizationWebhook,
            effect: FaultEffect::Changes,
            text: LocalizedText {
                tr: "yetki webhook'u {target} sonra yanıt veriyor",
                en: "the authorization webhook answers after {target}",
            },
        },
        FaultDescription {
            kind: FaultKind::AuthorizationWebhookDown,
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
            Some(latency) => {
                cx.report_fault(&Self::DESCRIPTIONS[0], FaultSubject::name(latency), &[])
            }
            None => cx.report_fault(
                &Self::DESCRIPTIONS[1],
                FaultSubject::name("connection refused"),
                &[],
            ),
        };
        cx.set_authorizer(self.latency.map(|latency| latency.0));
    }
}
