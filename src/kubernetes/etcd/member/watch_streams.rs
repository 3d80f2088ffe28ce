//! A member's watch streams, and their cancellation when there is no leader.
//!
//! Source: etcd-io/etcd:server/etcdserver/api/v3rpc/{watch,interceptor}.go.

use std::sync::Arc;

use super::Member;
use crate::kernel::Slot;
use crate::watch::{WatchHub, WatchResponses};
use crate::wire::Cx;
use crate::wire::apiserver_messages::ApiServerIn;
use crate::wire::etcd::{EtcdReply, WatchRequest};

/// The number of election timeouts without a leader after which watches that require one are cancelled.
///
/// Source: etcd-io/etcd:server/etcdserver/api/v3rpc/interceptor.go, `maxNoLeaderCnt`.
const MAX_NO_LEADER_COUNT: u32 = 3;

/// Checks for a leader once per election timeout.
#[derive(Debug, Clone, Copy, Default)]
pub(super) struct LeaderMonitor {
    ticks: u32,
    /// The number of consecutive checks without a leader.
    misses: u32,
}

impl Member {
    pub(super) fn handle_watch_request(
        &mut self,
        cx: &mut Cx<'_>,
        client: Slot,
        request: WatchRequest,
    ) {
        if self.is_learner() {
            return cx.stream(client, ApiServerIn::Etcd(EtcdReply::Refused));
        }
        let out = match request {
            WatchRequest::Create(create)
                if create.require_leader && self.node.leader().is_none() =>
            {
                self.watch_hub.reject_watch_on_no_leader(&self.store, client, &create)
            }
            WatchRequest::Create(create) => {
                let create = self.inject_skipped_revision_bug(create);
                self.watch_hub.create(&self.store, client, create)
            }
            WatchRequest::Cancel(id) => self.watch_hub.cancel(&self.store, client, id),
            WatchRequest::Progress => self.watch_hub.progress(&self.store, client),
            WatchRequest::CloseStream => {
                self.watch_hub.close(client);
                Vec::new()
            }
        };
        send_watch_responses(cx, &mut self.watch_hub, out);
    }

    /// Cancels watches on a partitioned member, which would otherwise silently miss events.
    ///
    /// Source: etcd-io/etcd:server/etcdserver/api/v3rpc/interceptor.go, `monitorLeader`.
    pub(super) fn monitor_leader(&mut self, cx: &mut Cx<'_>) {
        let monitor = &mut self.leader_monitor;
        monitor.ticks += 1;
        if monitor.ticks < self.config.election_ticks() {
            return;
        }
        let misses = if self.node.leader().is_none() { monitor.misses + 1 } else { 0 };
        *monitor = LeaderMonitor { ticks: 0, misses: misses.min(MAX_NO_LEADER_COUNT) };
        if misses >= MAX_NO_LEADER_COUNT {
            let out = self.watch_hub.cancel_watches_on_no_leader(&self.store);
            send_watch_responses(cx, &mut self.watch_hub, out);
        }
    }
}

/// Sends each watch response with its sequence number. If this process does not know the stream, it rejects
/// the stream, similar to a TCP reset.
pub(super) fn send_watch_responses(
    cx: &mut Cx<'_>,
    watch_hub: &mut WatchHub<Slot>,
    out: WatchResponses<Slot>,
) {
    for (client, mut response) in out {
        let reply = match watch_hub.next_place(client) {
            Some(sequence) => {
                Arc::make_mut(&mut response).place = sequence;
                EtcdReply::Watch(response)
            }
            None => EtcdReply::Refused,
        };
        cx.stream(client, ApiServerIn::Etcd(reply));
    }
}
