//! Messages that carry one request of `curl`, `wget`, `nc`, `ping` or `nslookup` and its reply.
//!
//! Invariant: these messages do not draw from a link's random stream, so they do not change the latency of
//! any other message.
//! Simplified: they have the link's base latency, and are lost only in a network partition.

use std::sync::Arc;

use prova_shell::network::{NetworkReply, NetworkRequest};

use crate::kernel::{Digest, Slot, Span};
use prova_api::{ObjectKey, Pod, Str};

use crate::node_machine_messages::TargetEndpoint;
use crate::process_messages::{ProcessMessage, RequestOrigin};
use crate::{Cx, Msg};

/// The sender of a request, to which the reply is delivered.
#[derive(Clone, Copy, Debug)]
pub enum Requester {
    Process(RequestOrigin),
    /// A client outside the cluster, with a request ID that it chose.
    Outside(u64),
    /// A proxy in a pod, with the ID of its upstream call.
    Upstream(u64),
}

/// A network request in transit.
#[derive(Clone, Debug)]
pub struct Exchange {
    pub requester: (Slot, Requester),
    pub request: NetworkRequest,
    /// The pod that opens the connection, if any.
    pub pod: Option<Arc<Pod>>,
    /// The source address.
    pub source: Str,
    /// The address that the requested host resolved to.
    pub address: String,
    /// Whether the response of an unknown program may be replaced by a placeholder line, because no script
    /// depends on its text.
    pub accepts_placeholder: bool,
    /// Whether an ingress controller has forwarded the request.
    pub is_forwarded: bool,
    /// The pod from which that ingress controller received it, if any.
    pub forwarded_for: Option<Arc<Pod>>,
    /// Whether its first packet was dropped and sent again.
    pub is_retransmitted: bool,
    /// The number of proxies that have forwarded the request.
    pub proxy_hops: u8,
}

#[derive(Clone, Debug)]
pub enum NetworkMessage {
    /// Resolve and route the request. The cluster's router handles this.
    Route(Exchange),
    /// The request arrives at a pod.
    Serve(Exchange, TargetEndpoint),
    Reply(Requester, NetworkReply),
}

/// The source address of a connection within a pod, and of `kubectl port-forward`.
pub const LOOPBACK: &str = "127.0.0.1";

/// A TCP port of a pod.
pub fn tcp_endpoint(pod: ObjectKey, address: &str, port: i32) -> TargetEndpoint {
    TargetEndpoint { address: address.into(), port, protocol: "TCP".into(), pod }
}

impl Exchange {
    pub fn new(requester: (Slot, Requester), request: NetworkRequest, source: Str) -> Exchange {
        let address = String::new();
        Exchange {
            requester,
            request,
            pod: None,
            source,
            address,
            accepts_placeholder: true,
            is_forwarded: false,
            forwarded_for: None,
            is_retransmitted: false,
            proxy_hops: 0,
        }
    }

    /// The requested host and port. A DNS query and a ping have no port.
    pub fn destination(&self) -> (&str, Option<i32>) {
        match &self.request {
            NetworkRequest::Resolve { name: host } | NetworkRequest::Ping { host } => (host, None),
            NetworkRequest::Connect { host, port } | NetworkRequest::Http { host, port, .. } => {
                (host, Some((*port).into()))
            }
        }
    }

    pub fn timed_out(&self) -> NetworkReply {
        NetworkReply::TimedOut { address: self.address.clone() }
    }

    pub fn refused(&self) -> NetworkReply {
        NetworkReply::Refused { address: self.address.clone() }
    }

    pub fn reply(&self, cx: &mut Cx<'_>, delay: Span, reply: NetworkReply) {
        let (slot, requester) = self.requester;
        if let Some(latency) = cx.base_latency((cx.me(), slot)) {
            cx.hand_over(slot, delay + latency, NetworkMessage::Reply(requester, reply));
        }
    }

    /// Sends the request to a pod on `machine`.
    pub fn forward(self, cx: &mut Cx<'_>, machine: Slot, target: TargetEndpoint) {
        if let Some(latency) = cx.base_latency((cx.me(), machine)) {
            cx.hand_over(machine, latency, NetworkMessage::Serve(self, target));
        }
    }
}

impl From<NetworkMessage> for Msg {
    fn from(message: NetworkMessage) -> Msg {
        ProcessMessage::Network(Box::new(message)).into()
    }
}

impl NetworkMessage {
    /// Adds this message to the run digest.
    pub fn digest(&self, digest: &mut Digest) {
        match self {
            Self::Route(exchange) => digest.fold_str(exchange.destination().0),
            Self::Serve(_, target) => digest.fold_str(&target.address),
            Self::Reply(_, NetworkReply::Http { status, .. }) => digest.fold(u64::from(*status)),
            Self::Reply(..) => digest.fold(0xe0),
        }
    }
}
