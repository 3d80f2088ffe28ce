//! Admission webhook calls, and the responses that a scenario configures.

use std::sync::Arc;

use serde_json::Value;

use crate::api::Str;
use crate::kernel::{Digest, SimTime, Slot, Span};

use super::cri::ContainerId;
use super::node_machine_messages::Target;

/// How long a webhook takes to answer, where nobody says it.
///
/// Simplified: a program in the same cluster that looks at one object.
pub const LATENCY: Span = Span::millis(5);

/// The answer of a webhook. Whatever is not said, it lets pass as it is.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct WebhookSaid {
    /// How long it takes. Default: [`LATENCY`].
    pub latency: Option<Span>,
    /// Which requests it denies or changes: an expression in CEL over `object`, `oldObject` and
    /// `request`. Default: all that it is asked about.
    pub when: Option<Str>,
    /// Why it denies them. Default: it does not.
    pub deny: Option<Str>,
    /// What it changes of them, as a JSON patch (RFC 6902); of mutating webhooks only.
    pub patch: Option<Arc<Value>>,
}

/// An API server calls a webhook at the address of a pod.
#[derive(Clone, Debug)]
pub struct Review {
    /// Whom to answer.
    pub server: Slot,
    /// The address of its machine, which network policies see.
    pub from: Str,
    /// The server's number for the write.
    pub call: u64,
    /// When it called the webhooks of that write.
    pub since: SimTime,
    /// Which of them this is.
    pub place: usize,
    /// Where it was sent.
    pub target: Target,
    /// How long the program needs.
    pub latency: Span,
    /// What has come of it so far.
    pub state: ReviewState,
}

impl Review {
    /// Folds what tells this call from another, and how far it is.
    pub fn digest(&self, digest: &mut Digest) {
        digest.fold_content(&(self.call, self.place));
        digest.fold(match self.state {
            ReviewState::Sent => 1,
            ReviewState::Taken(container) => u64::from(container.0) << 8 | 2,
            ReviewState::Answered => 3,
            ReviewState::Refused => 4,
            ReviewState::Broken => 5,
        });
    }
}

/// How far the call of a webhook is.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ReviewState {
    /// It is on its way to the pod.
    Sent,
    /// The program of this container works on it.
    Taken(ContainerId),
    /// The program has answered.
    Answered,
    /// Nobody listens at the address.
    Refused,
    /// The program has ended before it answered.
    Broken,
}
