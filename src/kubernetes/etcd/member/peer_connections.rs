//! Tracks which peers are connected to a member, and since when.
//!
//! Every member keeps a stream to every peer, kept alive by link heartbeats.
//!
//! Simplified: a peer counts as connected while its messages arrive, even if the reverse direction is broken.
//! Source: etcd-io/etcd:server/etcdserver/api/rafthttp/{stream,peer_status,probing_status}.go.

use super::{Member, host_index, timer_msg};
use crate::kernel::{SimTime, Slot, Span};
use crate::raft::{NodeId, ReadConfirmationMode};
use crate::wire::etcd::{EtcdIn, EtcdTimer};
use crate::wire::{Cx, FaultEffect, FaultKind};

/// A stream is closed after this long without a message.
///
/// Source: etcd-io/etcd:server/etcdserver/api/rafthttp/peer.go, `DefaultConnReadTimeout`.
const READ_TIMEOUT: Span = Span::secs(5);

/// The interval between keep-alive messages to a peer: a third of [`READ_TIMEOUT`].
///
/// Source: etcd-io/etcd:server/etcdserver/api/rafthttp/stream.go, `streamWriter.run`.
const LINK_HEARTBEAT_INTERVAL: Span = Span::millis(1667);

/// How often a starting member checks whether its peers are connected.
///
/// Source: etcd-io/etcd:server/etcdserver/server.go, `adjustTicks`.
const PEER_CHECK_INTERVAL: Span = Span::millis(50);

/// The wall clock difference between members that triggers a warning.
///
/// Source: etcd-io/etcd:server/etcdserver/api/rafthttp/probing_status.go, `monitorProbingStatus`.
const MAX_CLOCK_SKEW_MS: u64 = 1000;

#[derive(Debug, Clone, Default)]
pub(super) struct PeerConnections {
    /// The times of the first and the latest message from each peer, indexed by host. `None` if the peer is
    /// disconnected.
    streams: Vec<Option<(SimTime, SimTime)>>,
    started: SimTime,
    has_warned: bool,
}

impl PeerConnections {
    fn stream_mut(&mut self, id: NodeId) -> Option<&mut Option<(SimTime, SimTime)>> {
        self.streams.get_mut(host_index(id)?)
    }

    pub(super) fn record_activity(&mut self, id: NodeId, now: SimTime) {
        let Some(stream) = self.stream_mut(id) else { return };
        match stream {
            Some((_, last)) if now.since(*last) < READ_TIMEOUT => *last = now,
            Some(_) | None => *stream = Some((now, now)),
        }
    }

    pub(super) fn mark_disconnected(&mut self, id: NodeId) {
        if let Some(stream) = self.stream_mut(id) {
            *stream = None;
        }
    }

    /// When the peer connected, or `None` if it is disconnected.
    pub(super) fn active_since(&self, id: u64, now: SimTime) -> Option<SimTime> {
        let (since, last) = (*self.streams.get(host_index(NodeId(id))?)?)?;
        (now.since(last) < READ_TIMEOUT).then_some(since)
    }
}

impl Member {
    /// Dials the peers at startup.
    pub(super) fn connect_to_peers(&mut self, cx: &mut Cx<'_>) {
        let (streams, started) = (vec![None; self.peers.len()], self.now(cx));
        self.connections = PeerConnections { streams, started, ..self.connections };
        if self.peers.len() > 1 {
            self.send_link_heartbeats(cx, true);
        }
        // The leader may hold a read lease, which assumes that this member will not vote for a full election
        // timeout.
        let may_owe_lease = self.config.raft_options().read_only == ReadConfirmationMode::Lease
            && self.node.term() > 0;
        if self.store.members().count() == 1 {
            self.advance_ticks(cx, 1);
        } else if self.config.initial_election_tick_advance && !may_owe_lease {
            cx.after(PEER_CHECK_INTERVAL, timer_msg(EtcdTimer::PeersConnected));
        }
    }

    /// Once two peers are connected, fast-forwards the first election timeout to two ticks. That is enough to
    /// receive an existing leader's heartbeat.
    ///
    /// Source: etcd-io/etcd:server/etcdserver/server.go, `adjustTicks`.
    pub(super) fn advance_election_ticks_if_connected(&mut self, cx: &mut Cx<'_>) {
        let now = self.now(cx);
        let is_active = |number: &u64| self.connections.active_since(*number, now).is_some();
        if (1..=self.peers.len() as u64).filter(is_active).count() > 1 {
            self.advance_ticks(cx, 2);
        } else if now.since(self.connections.started) < READ_TIMEOUT {
            cx.after(PEER_CHECK_INTERVAL, timer_msg(EtcdTimer::PeersConnected));
        }
    }

    fn advance_ticks(&mut self, cx: &mut Cx<'_>, remaining: u32) {
        for _ in remaining..self.config.election_ticks() {
            self.tick(cx);
        }
    }

    pub(super) fn send_link_heartbeats(&mut self, cx: &mut Cx<'_>, dials: bool) {
        cx.after(LINK_HEARTBEAT_INTERVAL, timer_msg(EtcdTimer::LinkHeartbeat));
        // A joining member has no member list yet, only the addresses from its flags.
        let has_no_members = self.store.members().next().is_none();
        for (number, peer) in (1..).zip(self.peers.iter()) {
            if number != self.host_number()
                && (has_no_members || self.store.member_on_host(number).is_some())
            {
                cx.stream(*peer, self.build_link_heartbeat(cx.now(), dials));
            }
        }
    }

    fn build_link_heartbeat(&self, now: SimTime, dials: bool) -> EtcdIn {
        EtcdIn::LinkHeartbeat { from: self.id.0, skew_ms: self.clock.skew_ms(now), dials }
    }

    pub(super) fn on_link_heartbeat(
        &mut self,
        cx: &mut Cx<'_>,
        slot: Slot,
        id: NodeId,
        skew_ms: i64,
        dials: bool,
    ) {
        if self.reject_peer_if_removed(cx, (slot, id)) {
            return;
        }
        self.connections.record_activity(id, self.now(cx));
        if dials {
            cx.stream(slot, self.build_link_heartbeat(cx.now(), false));
        }
        // Simplified: only the member with the larger skew warns, and only once. In etcd both warn
        // repeatedly.
        let local_skew = self.clock.skew_ms(cx.now());
        let is_off = local_skew.abs_diff(skew_ms) > MAX_CLOCK_SKEW_MS;
        if is_off
            && local_skew.unsigned_abs() > skew_ms.unsigned_abs()
            && !self.connections.has_warned
        {
            self.connections.has_warned = true;
            self.report_fault(cx, (FaultKind::ClockWarning, FaultEffect::Changes), None);
        }
    }

    /// How many of `members` connected before `since`. This member always counts.
    ///
    /// Source: etcd-io/etcd:server/etcdserver/util.go, `numConnectedSince`.
    pub(super) fn count_connected_since(
        &self,
        members: impl Iterator<Item = u64>,
        since: SimTime,
        now: SimTime,
    ) -> usize {
        let is_old = |id: u64| self.connections.active_since(id, now).is_some_and(|at| at < since);
        members.filter(|id| *id == self.id.0 || is_old(*id)).count()
    }
}
