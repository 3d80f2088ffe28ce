//! The step that slows down, stops or restores the API servers' external authorization webhook.

use serde::Deserialize;

use crate::scenario::check::Check;
use crate::scenario::context::StepContext;
use crate::scenario::scalar_types::Duration;
use crate::scenario::steps::{Act, Telling};
use crate::texts::LocalizedText;
use crate::wire::FaultEffect;

/// `authorization_webhook(latency: "2s")`: it answers after so long. Without a time it is down, and nobody
/// answers. It counts where the setting `authorization-mode` has `Webhook`.
#[derive(Clone, Debug, PartialEq, Deserialize)]
pub struct AuthorizationWebhook {
    /// How long an answer takes. Default: there is none.
    #[serde(default)]
    pub latency: Option<Duration>,
}

impl Act for AuthorizationWebhook {
    const NAME: LocalizedText =
        LocalizedText { tr: "yetki webhook'u", en: "authorization webhook" };
    const TOLD: &'static [Telling] = &[
        Telling {
            name: "authorization_webhook",
            effect: FaultEffect::Changes,
            text: LocalizedText {
                tr: "yetki webhook'u {target} sonra yanıt veriyor",
                en: "the authorization webhook answers after {target}",
            },
        },
        Telling {
            name: "authorization_webhook_down",
            effect: FaultEffect::Harms,
            text: LocalizedText {
                tr: "yetki webhook'u yanıt vermiyor ({target})",
                en: "the authorization webhook does not answer ({target})",
            },
        },
    ];

    fn check(&self, _check: &mut Check<'_>) {}

    fn carry_out(&self, hands: &mut StepContext<'_>) {
        match self.latency {
            Some(latency) => hands.tell(&Self::TOLD[0], latency.to_string(), &[]),
            None => hands.tell(&Self::TOLD[1], "connection refused".to_owned(), &[]),
        };
        hands.set_authorizer(self.latency.map(|latency| latency.0));
    }
}
