//! Messages to the service behind `authorization-mode: Webhook`.
//!
//! Source: kubernetes/api:authorization/v1/types.go `SubjectAccessReviewSpec`.

use crate::api::Str;
use crate::kernel::{Digest, Slot, Span};

/// The inbox of the service.
#[derive(Clone, Debug)]
pub enum AuthorizerIn {
    /// An API server asks; the answer is `ApiServerIn::AccessReviewed`.
    Review {
        /// The server's number for the question.
        number: u64,
        /// The question.
        question: Box<AccessReview>,
    },
    /// A timer of the service's own: an answer is ready.
    Decided {
        /// Who has asked.
        server: Slot,
        /// Its number for the question.
        number: u64,
        /// The answer.
        allowed: bool,
    },
    /// From outside: it answers after so long from now on; none: it is down.
    SetLatency(Option<Span>),
}

/// May somebody do something?
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct AccessReview {
    /// Who.
    pub user: Str,
    /// His groups.
    pub groups: Vec<Str>,
    /// `get`, `create` …
    pub verb: Str,
    /// The group of the API; empty for the core group.
    pub group: Str,
    /// `pods`.
    pub resource: Str,
    /// `status`, `scale` …; empty for the object itself.
    pub subresource: Str,
    /// In which namespace; empty for all.
    pub namespace: Str,
    /// Which object; empty for many.
    pub name: Str,
}

impl AuthorizerIn {
    /// The message's name, as traces and diagrams show it.
    #[must_use]
    pub fn label(&self) -> &'static str {
        match self {
            AuthorizerIn::Review { .. } => "SubjectAccessReview",
            AuthorizerIn::Decided { .. } => "Timer",
            AuthorizerIn::SetLatency(_) => "Outside",
        }
    }

    /// Folds what tells this message from another.
    pub fn digest(&self, digest: &mut Digest) {
        digest.fold(match self {
            AuthorizerIn::Review { number, .. } => number << 8 | 1,
            AuthorizerIn::Decided { number, allowed, .. } => {
                number << 8 | if *allowed { 2 } else { 5 }
            }
            AuthorizerIn::SetLatency(latency) => latency.map_or(3, |own| own.as_nanos() << 8 | 4),
        });
    }
}
