//! Serves an API server's admission webhook call: decides whether and when the pod's program
//! responds. The scenario configures the response.
//!
//! Simplified: the call costs the program no CPU time, and does not wait behind the requests of clients.

use crate::kernel::SimTime;
use crate::wire::Cx;
use crate::wire::admission_webhook_messages::{Review, ReviewState};
use crate::wire::apiserver_messages::ApiServerIn;
use crate::wire::network_policy_table::Caller;
use crate::wire::node_machine_messages::{RuntimeIn, Target};

use super::Runtime;

impl Runtime {
    /// A call arrives at the address of a pod, or its program has had its time.
    pub(super) fn review(&self, cx: &mut Cx<'_>, mut review: Box<Review>) {
        let Some(state) = self.next_state(cx.now(), &review) else { return };
        review.state = state;
        if matches!(state, ReviewState::Taken(_)) {
            let slow = self.program_at(&review.target).map(|(sandbox, ..)| sandbox.slow);
            cx.after(review.latency + slow.unwrap_or_default(), RuntimeIn::Review(review));
        } else {
            cx.stream(review.server, ApiServerIn::Reviewed(review));
        }
    }

    /// Whether a program takes connections at an address and a port.
    #[must_use]
    pub fn listens_at(&self, now: SimTime, target: &Target) -> bool {
        self.program_at(target).is_some_and(|(_, _, process)| process.listens(now))
    }

    /// What becomes of a call; none: the server hears nothing.
    fn next_state(&self, now: SimTime, review: &Review) -> Option<ReviewState> {
        let target = &review.target;
        if let ReviewState::Taken(id) = review.state {
            return match self.containers.get(&id).filter(|own| own.is_running()) {
                Some(process) => (!process.hangs).then_some(ReviewState::Answered),
                None => Some(ReviewState::Broken),
            };
        }
        let from = Caller::Address(review.from.clone());
        let sandbox = self.sandboxes.values().find(|own| own.is_at(target));
        if sandbox.is_some_and(|own| self.bars_entering(&own.pod, target, &from).is_some()) {
            return None;
        }
        let program = self.program_at(target).filter(|(_, _, process)| process.listens(now));
        Some(program.map_or(ReviewState::Refused, |(_, id, _)| ReviewState::Taken(id)))
    }
}
