//! The watch streams of a member's clients, and their end when it has no leader.
//!
//! Source: etcd-io/etcd:server/etcdserver/api/v3rpc/{watch,interceptor}.go.

use std::sync::Arc;

use super::Member;
use crate::etcd::watch::{Outgoing, WatchHub};
use crate::kernel::Slot;
use crate::wire::Cx;
use crate::wire::apiserver_messages::ApiServerIn;
use crate::wire::etcd::{EtcdReply, WatchRequest};

/// After so many election time-outs without a leader, watches that require one are cancelled.
///
/// Source: etcd-io/etcd:server/etcdserver/api/v3rpc/interceptor.go, `maxNoLeaderCnt`.
const NO_LEADER_COUNT_MAX: u32 = 3;

/// Looks for a leader once in each election time-out.
#[derive(Debug, Clone, Copy, Default)]
pub(super) struct LeaderMonitor {
    ticks: u32,
    /// How many looks in a row have found none.
    misses: u32,
}

impl Member {
    pub(super) fn watch(&mut self, cx: &mut Cx<'_>, client: Slot, request: WatchRequest) {
        if self.is_learner() {
            return cx.stream(client, ApiServerIn::Etcd(EtcdReply::Refused));
        }
        let out = match request {
            WatchRequest::Create(wish) if wish.require_leader && self.node.leader().is_none() => {
                self.hub.refuse_without_leader(&self.store, client, &wish)
            }
            WatchRequest::Create(wish) => {
                let wish = self.bug_skip_revision(wish);
                self.hub.create(&self.store, client, wish)
            }
            WatchRequest::Cancel(id) => self.hub.cancel(&self.store, client, id),
            WatchRequest::Progress => self.hub.progress(&self.store, client),
            WatchRequest::CloseStream => {
                self.hub.close(client);
                Vec::new()
            }
        };
        send_watch(cx, &mut self.hub, out);
    }

    /// A member that is cut off would leave its watchers in silence, as if nothing happened.
    ///
    /// Source: etcd-io/etcd:server/etcdserver/api/v3rpc/interceptor.go, `monitorLeader`.
    pub(super) fn monitor_leader(&mut self, cx: &mut Cx<'_>) {
        let monitor = &mut self.leader_monitor;
        monitor.ticks += 1;
        if monitor.ticks < self.config.election_ticks() {
            return;
        }
        let misses = if self.node.leader().is_none() { monitor.misses + 1 } else { 0 };
        *monitor = LeaderMonitor { ticks: 0, misses: misses.min(NO_LEADER_COUNT_MAX) };
        if misses >= NO_LEADER_COUNT_MAX {
            let out = self.hub.cancel_without_leader(&self.store);
            send_watch(cx, &mut self.hub, out);
        }
    }
}

/// Sends what the hub hands out, each response with its place on its stream. Who speaks on a
/// stream that this life of the member does not know is refused, as TCP's reset would do it.
pub(super) fn send_watch(cx: &mut Cx<'_>, hub: &mut WatchHub<Slot>, out: Outgoing<Slot>) {
    for (client, mut response) in out {
        let reply = match hub.next_place(client) {
            Some(place) => {
                Arc::make_mut(&mut response).place = place;
                EtcdReply::Watch(response)
            }
            None => EtcdReply::Refused,
        };
        cx.stream(client, ApiServerIn::Etcd(reply));
    }
}
