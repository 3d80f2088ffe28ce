//! The configured responses of admission webhooks, whose servers are not simulated.

use serde::Deserialize;

use crate::scenario::scalar_types::Duration;
use crate::scenario::syntax_tree::spanned::Spanned;

/// What a webhook answers; whatever is not written, it lets pass as it is.
#[derive(Clone, Debug, Default, PartialEq, Deserialize)]
#[serde(default)]
pub struct Webhook {
    /// How long it takes to answer; longer than its `timeoutSeconds` means no answer. Default: 5 ms.
    pub latency: Option<Duration>,
    /// Which requests it denies or changes, as an expression in CEL over `object`, `oldObject` and
    /// `request`. Default: all that it is asked about.
    pub when: Option<Spanned<String>>,
    /// Why it denies them.
    pub deny: Option<String>,
    /// What a mutating webhook changes of them, as a JSON patch:
    /// `[{"op": "add", "path": "/metadata/labels/team", "value": "shop"}]`.
    pub patch: Option<Spanned<String>>,
}
