//! Relays API requests of programs in the node's pods to the API server (`wire::pod_api_calls`).

use crate::client::Signer;
use crate::kernel::Span;
use crate::wire::Cx;
use crate::wire::api::{ApiCall, ApiOk, Status, StatusReason};
use crate::wire::node_machine_messages::RuntimeIn;
use crate::wire::pod_api_calls::{Listing, PodCalls};

use super::Proxy;

/// A call that is under way: those after it, and what it means if it fails.
#[derive(Clone, Debug)]
pub(super) struct Carried(Box<PodCalls>, Listing);

impl Proxy {
    /// Makes the next call. While the proxy is gone nobody can tell what the server would say.
    pub(super) fn carry(&mut self, cx: &mut Cx<'_>, mut rest: Box<PodCalls>) {
        let Some(call) = rest.calls.pop().filter(|_| !self.gone) else {
            let answer = RuntimeIn::Listed(rest.container, rest.duty, Listing::Whole);
            return cx.hand_over(self.machine, Span::ZERO, answer);
        };
        let failure =
            if matches!(call, ApiCall::Get { .. }) { Listing::NoPod } else { Listing::Failed };
        let signer = Some(Signer::issued(rest.user.clone()));
        self.client.call_for(cx, (Carried(rest, failure), signer), (call, None));
    }

    /// One of them is answered.
    pub(super) fn carried(
        &mut self,
        cx: &mut Cx<'_>,
        Carried(rest, failure): Carried,
        result: &Result<ApiOk, Status>,
    ) {
        // Who is told that there is no such thing was allowed to ask.
        if result.as_ref().is_err_and(|own| own.reason != StatusReason::NotFound) {
            cx.hand_over(
                self.machine,
                Span::ZERO,
                RuntimeIn::Listed(rest.container, rest.duty, failure),
            );
        } else {
            self.carry(cx, rest);
        }
    }
}
