//! Tells a traffic client which pod its request was routed to.
//!
//! A real client is not told. This one is, so that a request without a response can be attributed to a pod. The client
//! does nothing when it is told, so the report needs no event unless the network can lose it or delay it for long.

use crate::api::ObjectKey;
use crate::kernel::Span;
use crate::runtime::Runtime;
use crate::wire::Cx;
use crate::wire::node_machine_messages::DialRequest;
use crate::wire::retransmission::send_packet;
use crate::wire::traffic_client_messages::{RouteReport, TrafficIn};

/// A slower report is a message, because the end of a network fault can change its arrival.
const MAX_REPORT_DELAY: Span = Span::millis(50);

impl Runtime {
    pub(super) fn report_route(&mut self, cx: &mut Cx<'_>, dial: &DialRequest, pod: ObjectKey) {
        let DialRequest { client, request, .. } = *dial;
        match cx.certain_arrival(client, MAX_REPORT_DELAY) {
            Some(arrives_at) => {
                self.route_reports.push(RouteReport { client, request, pod, arrives_at });
            }
            None => send_packet(cx, client, TrafficIn::Routed { request, pod: Box::new(pod) }),
        }
    }

    /// Takes the reports of the latest event. The caller must pass them to their clients before the next event.
    #[inline]
    pub fn take_route_reports(&mut self) -> impl Iterator<Item = RouteReport> {
        self.route_reports.drain(..)
    }
}
