//! Livelock detection: finds an actor that is woken endlessly at one instant of virtual time.
//!
//! Such a run would never end and would exhaust the host. The kernel counts deliveries per instant, and stops
//! the run and reports the most frequently woken actor.

use super::OrderedMap;

use super::actor::Slot;
use super::event::{Event, Message};
use super::handler_context::EngineState;
use super::time::SimTime;

/// The number of deliveries at one instant that counts as a livelock.
///
/// For comparison, booting 5,000 nodes delivers on the order of ten thousand at once.
pub(super) const DELIVERIES_MAX: u64 = 1_000_000;

/// The number of pending events sampled to identify the actor.
const SAMPLE_SIZE: usize = 1_000;

/// A livelock: virtual time has stopped advancing.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Livelock {
    /// The time at which the clock stopped.
    pub at: SimTime,
    /// The actor with the most pending events at that time.
    pub slot: Slot,
    /// How many events were delivered at that moment.
    pub deliveries: u64,
}

impl<M: Message, N> EngineState<M, N> {
    /// Advances the clock. Earlier times are ignored.
    #[inline]
    pub(super) fn set_now(&mut self, at: SimTime) {
        if at > self.now {
            self.now = at;
            self.delivered_before = self.delivered;
        }
    }

    /// The number of events delivered at the current instant.
    #[inline]
    pub(super) const fn current_instant_delivery_count(&self) -> u64 {
        self.delivered - self.delivered_before
    }

    /// Identifies the livelocked actor. `next` is the first undelivered event.
    pub(super) fn diagnose_livelock(&mut self, next: Event<M>) -> Livelock {
        let mut wakeups = OrderedMap::from([(next.to.slot, 1)]);
        while wakeups.values().sum::<usize>() < SAMPLE_SIZE {
            let Some((at, event)) = self.queue.pop() else { break };
            if at > self.now {
                break;
            }
            *wakeups.entry(event.to.slot).or_default() += 1;
        }
        let busiest = wakeups.into_iter().max_by_key(|(_, count)| *count);
        let slot = busiest.map_or(next.to.slot, |(slot, _)| slot);
        Livelock { at: self.now, slot, deliveries: self.current_instant_delivery_count() }
    }
}

#[cfg(test)]
mod tests {
    use super::super::digest::Digest;
    use super::super::network_links::Links;
    use super::super::sim::{NoopObserver, Sim, StartReason, World};
    use super::super::{Cx, Event, KernelNote, Span};
    use super::*;

    /// Two actors that wake themselves every second. From 3 s on, one does so without delay.
    #[derive(Clone, Debug)]
    struct SpinningWorld;

    #[derive(Clone, Copy, Debug)]
    struct Wake;

    impl Message for Wake {
        fn digest(&self, _: &mut Digest) {}
    }

    impl World for SpinningWorld {
        type Msg = Wake;
        type Note = KernelNote;

        fn deliver(&mut self, cx: &mut Cx<'_, Wake, KernelNote>, _event: Event<Wake>) {
            let late = cx.now() >= SimTime::from_secs(3);
            let span = if late && cx.me() == Slot(1) { Span::default() } else { Span::secs(1) };
            cx.after(span, Wake);
        }

        fn start(&mut self, cx: &mut Cx<'_, Wake, KernelNote>, _: Slot, _: StartReason) {
            cx.after(Span::secs(1), Wake);
        }

        fn crash(&mut self, _: Slot) {}

        fn refused(&mut self, _: &mut Cx<'_, Wake, KernelNote>, _: &Event<Wake>) {}
    }

    #[test]
    fn livelock_stops_the_run_and_reports_the_actor() {
        let mut sim = Sim::new(SpinningWorld, 2, Links::default(), 1);
        sim.boot();
        sim.run_until(SimTime::from_secs(10), &mut NoopObserver);
        let livelock = sim.livelock().expect("time stands still at 3 s");
        assert_eq!((livelock.at, livelock.slot), (SimTime::from_secs(3), Slot(1)));
        assert!(!sim.step(&mut NoopObserver) && sim.now() == SimTime::from_secs(3));
    }
}
