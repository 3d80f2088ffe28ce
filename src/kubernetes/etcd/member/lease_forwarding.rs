//! Forwards leader-only requests: lease TTL queries, lease renewals and learner promotions.
//!
//! A follower retries until the request times out.
//! Source: etcd-io/etcd:server/etcdserver/v3_server.go `LeaseRenew`, `LeaseTimeToLive`; server.go
//! `PromoteMember`.

use super::Member;
use super::pending_requests::{PendingRequestId, ReplyAddress};
use crate::kernel::OrderedMap;
use crate::raft::NodeId;
use crate::wire::Cx;
use crate::wire::etcd::{EtcdError, EtcdIn, EtcdRequest, EtcdResult};

/// This member's pending leader-only requests.
#[derive(Debug, Clone, Default)]
pub(super) struct ForwardedRequests {
    pending: OrderedMap<u64, ForwardedRequest>,
}

#[derive(Debug, Clone)]
struct ForwardedRequest {
    client: ReplyAddress,
    request: EtcdRequest,
    /// The leader that the request was sent to. Cleared on `NotLeader`.
    sent_to: Option<NodeId>,
}

impl ForwardedRequests {
    pub(super) fn pending_count(&self) -> usize {
        self.pending.len()
    }

    pub(super) fn is_pending(&self, id: u64) -> bool {
        self.pending.contains_key(&id)
    }

    pub(super) fn remove(&mut self, id: u64) -> Option<ReplyAddress> {
        self.pending.remove(&id).map(|forward| forward.client)
    }
}

impl Member {
    pub(super) fn forward_to_leader(
        &mut self,
        cx: &mut Cx<'_>,
        client: ReplyAddress,
        request: EtcdRequest,
    ) {
        let id = self.requests.next_id();
        self.forwards.pending.insert(id, ForwardedRequest { client, request, sent_to: None });
        self.set_request_deadline(cx, PendingRequestId::Forward(id));
        self.send_forwarded_requests(cx);
    }

    /// Sends the current leader the requests that it has not received yet.
    pub(super) fn send_forwarded_requests(&mut self, cx: &mut Cx<'_>) {
        if self.forwards.pending.is_empty() {
            return;
        }
        if self.store.lessor().is_primary() && self.is_leader() {
            return self.serve_forwarded_requests_locally(cx);
        }
        let Some(leader) = self.node.leader().filter(|leader| *leader != self.id) else { return };
        let Some(slot) = self.slot_of(leader) else { return };
        for (id, forward) in &mut self.forwards.pending {
            if forward.sent_to != Some(leader) {
                forward.sent_to = Some(leader);
                let request = Box::new(forward.request.clone());
                cx.stream(slot, EtcdIn::Forward { id: *id, request });
            }
        }
    }

    /// Serves the pending requests when this member is the leader.
    fn serve_forwarded_requests_locally(&mut self, cx: &mut Cx<'_>) {
        for forward in std::mem::take(&mut self.forwards.pending).into_values() {
            self.serve_as_leader(cx, forward.client, &forward.request);
        }
    }

    fn serve_as_leader(&mut self, cx: &mut Cx<'_>, client: ReplyAddress, request: &EtcdRequest) {
        if let EtcdRequest::Member(change) = request {
            self.handle_member_change(cx, client, *change);
        } else if let Some(result) = self.store.answer(request, self.now(cx)) {
            self.send_response(cx, client, result);
        }
    }

    pub(super) fn on_forwarded_request(
        &mut self,
        cx: &mut Cx<'_>,
        peer: ReplyAddress,
        request: &EtcdRequest,
    ) {
        if self.store.lessor().is_primary() && self.is_leader() {
            self.serve_as_leader(cx, peer, request);
        } else {
            self.send_response(cx, peer, Err(EtcdError::NotLeader));
        }
    }

    /// Handles the response to a forwarded request. If the response is `NotLeader`, the request is sent again
    /// at the next tick.
    pub(super) fn on_forwarded_response(&mut self, cx: &mut Cx<'_>, id: u64, result: EtcdResult) {
        if result == Err(EtcdError::NotLeader) {
            if let Some(forward) = self.forwards.pending.get_mut(&id) {
                forward.sent_to = None;
            }
        } else if let Some(client) = self.forwards.remove(id) {
            self.send_response(cx, client, result);
        }
    }
}
