//! The streams between members: who is connected to whom, and since when.
//!
//! Every member keeps a stream to every other one, whoever leads, and link heartbeats keep it open.
//!
//! Simplified: a peer counts as connected while it is heard, even if it hears nothing in return.
//! Source: etcd-io/etcd:server/etcdserver/api/rafthttp/{stream,peer_status,probing_status}.go.

use super::{Member, place_of, timer};
use crate::kernel::{SimTime, Slot, Span};
use crate::raft::{NodeId, ReadOnly};
use crate::wire::etcd::{EtcdIn, EtcdTimer};
use crate::wire::{Cx, FaultEffect};

/// A stream that is silent for so long is closed.
///
/// Source: etcd-io/etcd:server/etcdserver/api/rafthttp/peer.go, `DefaultConnReadTimeout`.
const READ_TIMEOUT: Span = Span::secs(5);

/// A third of [`READ_TIMEOUT`].
///
/// Source: etcd-io/etcd:server/etcdserver/api/rafthttp/stream.go, `streamWriter.run`.
const LINK_HEARTBEAT_INTERVAL: Span = Span::millis(1667);

/// How often a member that starts looks whether its peers are connected.
///
/// Source: etcd-io/etcd:server/etcdserver/server.go, `adjustTicks`.
const PEER_CHECK_INTERVAL: Span = Span::millis(50);

/// A greater difference between two wall clocks is worth a warning. Unit: milliseconds.
///
/// Source: etcd-io/etcd:server/etcdserver/api/rafthttp/probing_status.go, `monitorProbingStatus`.
const CLOCK_DIFFERENCE_MAX_MS: u64 = 1000;

/// Since when a member hears each other one.
#[derive(Debug, Clone, Default)]
pub(super) struct Connections {
    /// By place: since when, and when last; none while there is no stream.
    heard: Vec<Option<(SimTime, SimTime)>>,
    started: SimTime,
    has_warned: bool,
}

impl Connections {
    fn place(&mut self, id: NodeId) -> Option<&mut Option<(SimTime, SimTime)>> {
        self.heard.get_mut(place_of(id)?)
    }

    pub(super) fn heard(&mut self, id: NodeId, now: SimTime) {
        let Some(place) = self.place(id) else { return };
        match place {
            Some((_, last)) if now.since(*last) < READ_TIMEOUT => *last = now,
            Some(_) | None => *place = Some((now, now)),
        }
    }

    pub(super) fn refused(&mut self, id: NodeId) {
        if let Some(place) = self.place(id) {
            *place = None;
        }
    }

    /// Since when the member with this id is connected; none if it is not.
    pub(super) fn active_since(&self, id: u64, now: SimTime) -> Option<SimTime> {
        let (since, last) = (*self.heard.get(place_of(NodeId(id))?)?)?;
        (now.since(last) < READ_TIMEOUT).then_some(since)
    }
}

impl Member {
    /// A member that starts dials its peers.
    pub(super) fn connect(&mut self, cx: &mut Cx<'_>) {
        let (heard, started) = (vec![None; self.peers.len()], self.now(cx));
        self.connections = Connections { heard, started, ..self.connections };
        if self.peers.len() > 1 {
            self.send_link_heartbeats(cx, true);
        }
        // Before its restart it may have promised a leader to elect nobody for a whole timeout.
        let may_owe_lease =
            self.config.raft_options().read_only == ReadOnly::Lease && self.node.term() > 0;
        if self.store.members().count() == 1 {
            self.advance_ticks(cx, 1);
        } else if self.config.initial_election_tick_advance && !may_owe_lease {
            cx.after(PEER_CHECK_INTERVAL, timer(EtcdTimer::PeersConnected));
        }
    }

    /// A member that starts need not wait its whole first time-out once it has two peers: the leader,
    /// if there is one, speaks within a tick, and two are left to hear it.
    ///
    /// Source: etcd-io/etcd:server/etcdserver/server.go, `adjustTicks`.
    pub(super) fn advance_if_connected(&mut self, cx: &mut Cx<'_>) {
        let now = self.now(cx);
        let is_active = |number: &u64| self.connections.active_since(*number, now).is_some();
        if (1..=self.peers.len() as u64).filter(is_active).count() > 1 {
            self.advance_ticks(cx, 2);
        } else if now.since(self.connections.started) < READ_TIMEOUT {
            cx.after(PEER_CHECK_INTERVAL, timer(EtcdTimer::PeersConnected));
        }
    }

    fn advance_ticks(&mut self, cx: &mut Cx<'_>, left: u32) {
        for _ in left..self.config.election_ticks() {
            self.tick(cx);
        }
    }

    pub(super) fn send_link_heartbeats(&mut self, cx: &mut Cx<'_>, dials: bool) {
        cx.after(LINK_HEARTBEAT_INTERVAL, timer(EtcdTimer::LinkHeartbeat));
        // One that joins has no list of members yet, only the addresses in its flags.
        let knows_nobody = self.store.members().next().is_none();
        for (number, peer) in (1..).zip(self.peers.iter()) {
            if number != self.number() && (knows_nobody || self.store.member_on(number).is_some()) {
                cx.stream(*peer, self.link_heartbeat(cx.now(), dials));
            }
        }
    }

    fn link_heartbeat(&self, now: SimTime, dials: bool) -> EtcdIn {
        EtcdIn::LinkHeartbeat { from: self.id.0, skew_ms: self.clock.skew_ms(now), dials }
    }

    pub(super) fn take_link_heartbeat(
        &mut self,
        cx: &mut Cx<'_>,
        (slot, id): (Slot, NodeId),
        skew_ms: i64,
        dials: bool,
    ) {
        if self.is_outsider(cx, (slot, id)) {
            return;
        }
        self.connections.heard(id, self.now(cx));
        if dials {
            cx.stream(slot, self.link_heartbeat(cx.now(), false));
        }
        // Simplified: both sides warn, again and again; here the one whose clock is worse, once.
        let own = self.clock.skew_ms(cx.now());
        let is_off = own.abs_diff(skew_ms) > CLOCK_DIFFERENCE_MAX_MS;
        if is_off && own.unsigned_abs() > skew_ms.unsigned_abs() && !self.connections.has_warned {
            self.connections.has_warned = true;
            self.tell(cx, ("clock_warning", FaultEffect::Changes), None);
        }
    }

    /// How many of these members have been connected since before `since`; this one always has.
    ///
    /// Source: etcd-io/etcd:server/etcdserver/util.go, `numConnectedSince`.
    pub(super) fn connected_since(
        &self,
        members: impl Iterator<Item = u64>,
        since: SimTime,
        now: SimTime,
    ) -> usize {
        let is_old = |id: u64| self.connections.active_since(id, now).is_some_and(|at| at < since);
        members.filter(|id| *id == self.id.0 || is_old(*id)).count()
    }
}
