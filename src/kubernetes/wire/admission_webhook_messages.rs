//! Admission webhook calls, and the responses that a scenario configures.

use std::sync::Arc;

use serde_json::Value;

use crate::kernel::{Digest, SimTime, Slot, Span};
use prova_api::Str;

use super::cri::ContainerId;
use super::node_machine_messages::TargetEndpoint;

/// The default webhook latency.
///
/// Simplified: assumes an in-cluster webhook that inspects a single object.
pub const LATENCY: Span = Span::millis(5);

/// A webhook's configured response. By default it allows requests unchanged.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct WebhookResponseSpec {
    /// The response latency. Default: [`LATENCY`].
    pub latency: Option<Span>,
    /// A CEL expression over `object`, `oldObject` and `request` that selects the requests to deny or mutate.
    /// Default: all requests.
    pub when: Option<Str>,
    /// The denial message. Default: allow.
    pub deny: Option<Str>,
    /// The JSON patch (RFC 6902) of a mutating webhook.
    pub patch: Option<Arc<Value>>,
}

/// A webhook call from an API server to a pod.
#[derive(Clone, Debug)]
pub struct AdmissionWebhookCall {
    /// The calling API server.
    pub server: Slot,
    /// The source address that network policies see.
    pub from: Str,
    /// The API server's ID for the write.
    pub call: u64,
    /// When the server called the webhooks for this write.
    pub since: SimTime,
    /// The index of this webhook among those called for the write.
    pub place: usize,
    pub target: TargetEndpoint,
    /// The webhook's processing time.
    pub latency: Span,
    pub state: ReviewState,
}

impl AdmissionWebhookCall {
    /// Adds this call and its state to the run digest.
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

/// The progress of a webhook call.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ReviewState {
    /// The call is in transit to the webhook pod.
    Sent,
    /// The given container is processing the call.
    Taken(ContainerId),
    /// The webhook has responded.
    Answered,
    /// The connection was refused.
    Refused,
    /// The webhook exited before it responded.
    Broken,
}
