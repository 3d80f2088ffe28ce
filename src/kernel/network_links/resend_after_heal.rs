//! Resends the messages that a fault held up, once the fault is healed.
//!
//! A message's time of arrival is drawn when it is sent, as if the link stayed as it is, and a
//! stream keeps its order. So without this, one message that met a lossy or slow link would block
//! its stream for minutes after the link is sound again.
//!
//! Simplified: the sender repeats itself one retransmission time-out after the heal, and nothing is
//! lost. Real TCP may have backed off further; etcd's peers then drop a connection that was silent
//! for 5 s and dial again, and they do that while the fault lasts, too.
//! Source: etcd-io/etcd:server/etcdserver/api/rafthttp/peer.go, `ConnReadTimeout`.

use super::super::OrderedMap;
use super::super::actor::Slot;
use super::super::event::Event;
use super::super::queue::Queue;
use super::super::random_streams::{Chance, Purpose};
use super::super::time::SimTime;
use super::{CutId, Lane, Links, Passage, RETRANSMIT_AFTER};

impl Links {
    /// Heals one fault and brings forward what waits in `queue` on the streams that crossed it;
    /// false when it was healed before.
    ///
    /// Invariant: no message arrives later than it would have, and each stream keeps its order.
    pub(in super::super) fn heal_and_resend<M>(
        &mut self,
        id: CutId,
        queue: &mut Queue<Event<M>>,
        chance: &mut Chance,
        now: SimTime,
    ) -> bool {
        let Some(cut) = self.cuts.remove(&id) else { return false };
        self.forget_routes();
        let resent = now + RETRANSMIT_AFTER;
        let mut held = queue.take_later(resent, |event| {
            let (from, to) = (event.from.slot, event.to.slot);
            let (a, b) = (self.site_of(from), self.site_of(to));
            let is_behind = |lane: &Lane| lane.last > resent;
            a != b
                && self.streams.get(&(from, to)).is_some_and(is_behind)
                && self.cut_applies(&cut, a, b)
        });
        held.sort_by_key(|event| event.id.0);
        let mut arrivals = OrderedMap::new();
        for mut event in held {
            let pair = (event.from.slot, event.to.slot);
            let arrival = arrivals.entry(pair).or_insert_with(|| self.resend(chance, pair, resent));
            event.at = event.at.min(*arrival);
            queue.push(event.at, event);
        }
        true
    }

    /// When all that a stream holds has arrived if it is sent again at `at`, over the link as it is
    /// now. Behind another partition nothing changes until that one is healed.
    fn resend(&mut self, chance: &mut Chance, (from, to): (Slot, Slot), at: SimTime) -> SimTime {
        let route = self.route(self.site_of(from), self.site_of(to));
        let passage = Lane::default().pass(route, chance.stream(from, Purpose::LINK), at);
        let lane = self.streams.entry_or_insert_with((from, to), Lane::default);
        if let Passage::Arrives(delay) = passage {
            lane.last = lane.last.min(at + delay);
        }
        lane.last
    }
}
