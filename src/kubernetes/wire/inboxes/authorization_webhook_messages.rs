//! Messages to the authorization webhook (`authorization-mode: Webhook`).
//!
//! Source: kubernetes/api:authorization/v1/types.go `SubjectAccessReviewSpec`.

use crate::kernel::{Digest, Slot, Span};
use prova_api::Str;

/// A message to the authorization webhook.
#[derive(Clone, Debug)]
pub enum AuthorizerIn {
    /// An API server's review request. The reply is `ApiServerIn::AccessReviewed`.
    Review {
        /// The review's ID.
        number: u64,
        question: Box<AccessReview>,
    },
    /// A timer: the decision is ready to send.
    Decided { server: Slot, number: u64, allowed: bool },
    /// Sets the response latency. `None` takes the service down.
    SetLatency(Option<Span>),
}

/// The attributes of a SubjectAccessReview.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct AccessReview {
    pub user: Str,
    pub groups: Vec<Str>,
    /// The request verb, such as `get` or `create`.
    pub verb: Str,
    /// The API group; empty for the core group.
    pub group: Str,
    /// The plural resource name, such as `pods`.
    pub resource: Str,
    /// `status`, `scale` …; empty for the object itself.
    pub subresource: Str,
    /// The namespace, or empty for all namespaces.
    pub namespace: Str,
    /// The object name, or empty for a collection.
    pub name: Str,
}

impl AuthorizerIn {
    /// The message name shown in traces and diagrams.
    pub fn label(&self) -> &'static str {
        match self {
            AuthorizerIn::Review { .. } => "SubjectAccessReview",
            AuthorizerIn::Decided { .. } => "Timer",
            AuthorizerIn::SetLatency(_) => "Outside",
        }
    }

    /// Adds this message to the run digest.
    pub fn digest(&self, digest: &mut Digest) {
        digest.fold(match self {
            AuthorizerIn::Review { number, .. } => number << 8 | 1,
            AuthorizerIn::Decided { number, allowed, .. } => {
                number << 8 | if *allowed { 2 } else { 5 }
            }
            AuthorizerIn::SetLatency(latency) => latency.map_or(3, |span| span.as_nanos() << 8 | 4),
        });
    }
}
