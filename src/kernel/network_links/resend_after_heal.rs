//! Resends the messages that a fault held up, once the fault is healed.
//!
//! Arrival times are drawn at send time, and streams preserve order. Without resending, one message on a
//! lossy or slow link would block its stream for minutes after the link recovers.
//!
//! Simplified: the sender retransmits one timeout after the heal, and nothing is lost. Real TCP may have
//! backed off further; etcd's peers redial after 5 s of silence, even during the fault.
//! Source: etcd-io/etcd:server/etcdserver/api/rafthttp/peer.go, `ConnReadTimeout`.

use super::super::OrderedMap;
use super::super::actor::Slot;
use super::super::event::Event;
use super::super::queue::Queue;
use super::super::random_streams::{Purpose, RandomStreams};
use super::super::time::SimTime;
use super::{DeliveryOutcome, LinkFaultId, Links, RETRANSMIT_AFTER, StreamState};

impl Links {
    /// Heals a fault and reschedules the queued messages of the affected streams. Returns false if it was
    /// already healed.
    ///
    /// Invariant: no message arrives later than it would have, and each stream keeps its order.
    pub(in super::super) fn heal_and_resend<M>(
        &mut self,
        id: LinkFaultId,
        queue: &mut Queue<Event<M>>,
        rng: &mut RandomStreams,
        now: SimTime,
    ) -> bool {
        let Some(cut) = self.cuts.remove(&id) else { return false };
        self.invalidate_routes();
        let resend_at = now + RETRANSMIT_AFTER;
        let mut backlog = queue.take_matching_after(resend_at, |event| {
            let (from, to) = (event.from.slot, event.to.slot);
            let (a, b) = (self.site_of(from), self.site_of(to));
            let is_behind = |state: &StreamState| state.last_arrival > resend_at;
            a != b
                && self.streams.get(&(from, to)).is_some_and(is_behind)
                && self.is_route_affected_by_fault(&cut, a, b)
        });
        backlog.sort_by_key(|event| event.id.0);
        let mut arrivals = OrderedMap::new();
        for mut event in backlog {
            let pair = (event.from.slot, event.to.slot);
            let arrival = arrivals.entry(pair).or_insert_with(|| self.resend(rng, pair, resend_at));
            event.at = event.at.min(*arrival);
            queue.push(event.at, event);
        }
        true
    }

    /// The arrival time of a stream's backlog if it is resent at `at` over the current route. Unchanged if
    /// another partition still blocks the stream.
    fn resend(
        &mut self,
        rng: &mut RandomStreams,
        (from, to): (Slot, Slot),
        at: SimTime,
    ) -> SimTime {
        let route = self.route(self.site_of(from), self.site_of(to));
        let delivery = StreamState::default().transmit(route, rng.stream(from, Purpose::LINK), at);
        let state = self.streams.entry_or_insert_with((from, to), StreamState::default);
        if let DeliveryOutcome::Arrives(delay) = delivery {
            state.last_arrival = state.last_arrival.min(at + delay);
        }
        state.last_arrival
    }
}
