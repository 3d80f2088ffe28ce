//! In-flight admission webhook calls: the write waits until each has answered or timed out.
//!
//! Source: kubernetes/apiserver:pkg/util/webhook/client.go; the reasons are those of Go's `net/http`.

use std::sync::Arc;

use crate::api::Str;
use crate::kernel::{Purpose, Slot};
use crate::wire::Cx;
use crate::wire::admission_webhook_messages::{Review, ReviewState};
use crate::wire::apiserver_messages::ApiServerTimer;
use crate::wire::node_machine_messages::{RuntimeIn, Target};
use crate::wire::pod_network_routes::Routes;

use super::actor::{ApiServer, timer};
use super::admission::Asked;
use super::in_flight_requests::{Call, Step};

/// Which pod of a webhook is called.
const ENDPOINT: Purpose = Purpose::named("webhook endpoint");

/// Whom a server can call beside etcd.
#[derive(Clone, Debug, Default)]
pub struct Network {
    /// Where the machines of pods are.
    pub routes: Arc<Routes>,
    /// The address of its own machine.
    pub address: Str,
    /// The service behind `authorization-mode: Webhook`, if there is one.
    pub authorizer: Option<Slot>,
}

impl ApiServer {
    /// Calls webhooks for a write, all at one time.
    pub(super) fn call_webhooks(
        &self,
        cx: &mut Cx<'_>,
        (id, call): (u64, &mut Call),
        mut all: Vec<Asked>,
    ) {
        let since = cx.now();
        for (place, asked) in all.iter_mut().enumerate() {
            let latency = asked.latency;
            if let Some((target, machine)) = self.endpoint(cx, asked) {
                let (server, from) = (cx.me(), self.network.address.clone());
                let state = ReviewState::Sent;
                let review =
                    Review { server, from, call: id, since, place, target, latency, state };
                cx.stream(machine, RuntimeIn::Review(Box::new(review)));
            } else if latency < asked.took {
                (asked.took, asked.why) = (latency, None);
            }
            cx.after(asked.took, timer(ApiServerTimer::WebhookDeadline(id)));
        }
        call.step = Step::Webhooks(since, all);
    }

    /// The pod that is called, and its machine; none where the webhook stands outside of the play.
    fn endpoint(&self, cx: &mut Cx<'_>, asked: &mut Asked) -> Option<(Target, Slot)> {
        let mut ends = std::mem::take(&mut asked.ends);
        let place = (!ends.is_empty()).then(|| cx.chance(ENDPOINT).index(ends.len()))?;
        let (target, node) = ends.swap_remove(place);
        Some((target, self.network.routes.machine_of(&node)?))
    }

    /// A pod's machine tells what came of a call; nobody listens when that is late.
    pub(super) fn reviewed(&mut self, cx: &mut Cx<'_>, review: &Review) {
        let Some(call) = self.calls.get_mut(review.call) else { return };
        let Step::Webhooks(since, all) = &mut call.step else { return };
        let took = cx.now().since(*since);
        let asked = all.get_mut(review.place).filter(|_| *since == review.since);
        let Some(asked) = asked.filter(|own| took < own.took) else { return };
        let Target { address, port, .. } = &review.target;
        asked.why = match review.state {
            ReviewState::Sent | ReviewState::Taken(_) => return,
            ReviewState::Answered => None,
            ReviewState::Refused => {
                Some(format!("dial tcp {address}:{port}: connect: connection refused"))
            }
            ReviewState::Broken => Some("EOF".to_owned()),
        };
        asked.took = took;
        self.go_on_after_webhooks(cx, review.call);
    }

    /// Lets a write go on if it waits for none of its webhooks any more.
    pub(super) fn go_on_after_webhooks(&mut self, cx: &mut Cx<'_>, id: u64) {
        let Some(call) = self.calls.get_mut(id) else { return };
        let Step::Webhooks(since, all) = &mut call.step else { return };
        let waited = cx.now().since(*since);
        if all.iter().all(|own| own.took <= waited) {
            call.beside.has_asked(std::mem::take(all), waited);
            call.step = Step::Working;
            self.proceed(cx, id);
        }
    }
}
