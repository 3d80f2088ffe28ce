//! The configured responses of admission webhooks, whose servers are not simulated.

use serde::Deserialize;

use crate::scalar_types::Duration;
use crate::syntax_tree::spanned::Spanned;

/// A webhook's configured response. By default it allows requests unchanged.
#[derive(Clone, Debug, Default, PartialEq, Deserialize)]
#[serde(default)]
pub struct Webhook {
    /// The response latency; the call times out if it exceeds `timeoutSeconds`. Default: 5 ms.
    pub latency: Option<Duration>,
    /// A CEL expression over `object`, `oldObject` and `request` that selects the requests to deny or patch.
    /// Default: all.
    pub when: Option<Spanned<String>>,
    /// The denial message.
    pub deny: Option<String>,
    /// The JSON patch that a mutating webhook applies: `[{"op": "add", "path": "/metadata/labels/team",
    /// "value": "shop"}]`.
    pub patch: Option<Spanned<String>>,
}
