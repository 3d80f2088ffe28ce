//! Relays API requests of programs in the node's pods to the API server (`wire::pod_api_calls`).

use crate::client::Signer;
use crate::kernel::Span;
use crate::wire::Cx;
use crate::wire::api::{ApiCall, ApiOk, Status, StatusReason};
use crate::wire::node_machine_messages::RuntimeIn;
use crate::wire::pod_api_calls::{ListOutcome, PodApiCallSequence};

use super::Proxy;

/// The state attached to a request that is forwarded for a pod. It holds the remaining API calls and the
/// result to report if the request fails.
#[derive(Clone, Debug)]
pub(super) struct RelayedCall(Box<PodApiCallSequence>, ListOutcome);

impl Proxy {
    /// Sends the next call. While the proxy is down, the calls are assumed to succeed.
    pub(super) fn relay_next_call(&mut self, cx: &mut Cx<'_>, mut rest: Box<PodApiCallSequence>) {
        let Some(call) = rest.calls.pop().filter(|_| !self.stopped) else {
            let answer = RuntimeIn::Listed(rest.container, rest.duty, ListOutcome::Whole);
            return cx.hand_over(self.machine, Span::ZERO, answer);
        };
        let failure = if matches!(call, ApiCall::Get { .. }) {
            ListOutcome::NoPod
        } else {
            ListOutcome::Failed
        };
        let signer = Some(Signer::issued(rest.user.clone()));
        self.client.call_for(cx, (RelayedCall(rest, failure), signer), (call, None));
    }

    pub(super) fn on_relay_response(
        &mut self,
        cx: &mut Cx<'_>,
        RelayedCall(rest, failure): RelayedCall,
        result: &Result<ApiOk, Status>,
    ) {
        // NotFound implies that the request was authorized.
        if result.as_ref().is_err_and(|status| status.reason != StatusReason::NotFound) {
            cx.hand_over(
                self.machine,
                Span::ZERO,
                RuntimeIn::Listed(rest.container, rest.duty, failure),
            );
        } else {
            self.relay_next_call(cx, rest);
        }
    }
}
