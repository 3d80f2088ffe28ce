//! Serves an API server's admission webhook call: decides whether and when the pod's program
//! responds. The scenario configures the response.
//!
//! Simplified: the call costs the program no CPU time, and does not wait behind the requests of clients.

use crate::kernel::SimTime;
use crate::wire::Cx;
use crate::wire::admission_webhook_messages::{AdmissionWebhookCall, ReviewState};
use crate::wire::apiserver_messages::ApiServerIn;
use crate::wire::network_policy_table::ConnectionSource;
use crate::wire::node_machine_messages::{RuntimeIn, TargetEndpoint};

use crate::runtime::Runtime;

impl Runtime {
    /// Handles a webhook call. This runs when the call reaches the pod, and again after the response latency
    /// has elapsed.
    pub(crate) fn serve_webhook_call(
        &self,
        cx: &mut Cx<'_>,
        mut review: Box<AdmissionWebhookCall>,
    ) {
        let Some(state) = self.next_review_state(cx.now(), &review) else { return };
        review.state = state;
        if matches!(state, ReviewState::Taken(_)) {
            let slow = self
                .find_target_container(&review.target)
                .map(|(sandbox, ..)| sandbox.extra_latency);
            cx.after(review.latency + slow.unwrap_or_default(), RuntimeIn::Review(review));
        } else {
            cx.stream(review.server, ApiServerIn::Reviewed(review));
        }
    }

    /// Whether a process accepts connections at `target`.
    pub fn listens_at(&self, now: SimTime, target: &TargetEndpoint) -> bool {
        self.find_target_container(target).is_some_and(|(_, _, process)| process.is_listening(now))
    }

    /// Returns the next state of an admission review, or `None` if the API server gets no response.
    fn next_review_state(
        &self,
        now: SimTime,
        review: &AdmissionWebhookCall,
    ) -> Option<ReviewState> {
        let target = &review.target;
        if let ReviewState::Taken(id) = review.state {
            return match self.containers.get(&id).filter(|process| process.is_running()) {
                Some(process) => (!process.hangs).then_some(ReviewState::Answered),
                None => Some(ReviewState::Broken),
            };
        }
        let from = ConnectionSource::Address(review.from.clone());
        let sandbox = self.sandboxes.values().find(|sandbox| sandbox.has_address(target));
        if sandbox.is_some_and(|sandbox| self.ingress_denial(&sandbox.pod, target, &from).is_some())
        {
            return None;
        }
        let program =
            self.find_target_container(target).filter(|(_, _, process)| process.is_listening(now));
        Some(program.map_or(ReviewState::Refused, |(_, id, _)| ReviewState::Taken(id)))
    }
}
