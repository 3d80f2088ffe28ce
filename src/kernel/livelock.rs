//! Livelock detection: finds an actor that is woken endlessly at one instant of virtual time.
//!
//! Such a run would never end and would eat the machine. The kernel counts what it delivers at one
//! moment, and ends the run with the name of the actor that is woken most.

use super::OrderedMap;

use super::actor::Slot;
use super::event::{Event, Message};
use super::handler_context::Core;
use super::time::SimTime;

/// So many deliveries at one nanosecond mean that there is no end of them.
///
/// The boot of 5,000 nodes delivers some ten thousand at once.
pub(super) const DELIVERIES_MAX: u64 = 1_000_000;

/// How many of the deliveries that were still to come are looked at to name the actor.
const LOOKED_AT: usize = 1_000;

/// The moment beyond which time does not get.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Standstill {
    /// The moment.
    pub at: SimTime,
    /// The actor that most of the pending events of that moment are for.
    pub slot: Slot,
    /// How many events were delivered at that moment.
    pub deliveries: u64,
}

impl<M: Message, N> Core<M, N> {
    /// Moves the clock forward; an earlier moment changes nothing.
    #[inline]
    pub(super) fn set_now(&mut self, at: SimTime) {
        if at > self.now {
            self.now = at;
            self.delivered_before = self.delivered;
        }
    }

    /// How many events were delivered at the present moment.
    #[inline]
    pub(super) const fn deliveries_now(&self) -> u64 {
        self.delivered - self.delivered_before
    }

    /// Says who is woken without end; `next` is the event that is not delivered any more.
    pub(super) fn name_standstill(&mut self, next: Event<M>) -> Standstill {
        let mut woken = OrderedMap::from([(next.to.slot, 1)]);
        while woken.values().sum::<usize>() < LOOKED_AT {
            let Some((at, event)) = self.queue.pop() else { break };
            if at > self.now {
                break;
            }
            *woken.entry(event.to.slot).or_default() += 1;
        }
        let most = woken.into_iter().max_by_key(|(_, count)| *count);
        let slot = most.map_or(next.to.slot, |(slot, _)| slot);
        Standstill { at: self.now, slot, deliveries: self.deliveries_now() }
    }
}

#[cfg(test)]
mod tests {
    use super::super::digest::Digest;
    use super::super::network_links::Links;
    use super::super::sim::{Quiet, Sim, Start, World};
    use super::super::{Cx, Event, KernelNote, Span};
    use super::*;

    /// Two actors: one wakes itself each second, the other at once and for ever.
    #[derive(Clone, Debug)]
    struct Restless;

    #[derive(Clone, Copy, Debug)]
    struct Wake;

    impl Message for Wake {
        fn digest(&self, _: &mut Digest) {}
    }

    impl World for Restless {
        type Msg = Wake;
        type Note = KernelNote;

        fn deliver(&mut self, cx: &mut Cx<'_, Wake, KernelNote>, _event: Event<Wake>) {
            let late = cx.now() >= SimTime::from_secs(3);
            let span = if late && cx.me() == Slot(1) { Span::default() } else { Span::secs(1) };
            cx.after(span, Wake);
        }

        fn start(&mut self, cx: &mut Cx<'_, Wake, KernelNote>, _: Slot, _: Start) {
            cx.after(Span::secs(1), Wake);
        }

        fn crash(&mut self, _: Slot) {}

        fn refused(&mut self, _: &mut Cx<'_, Wake, KernelNote>, _: &Event<Wake>) {}
    }

    #[test]
    fn a_run_in_which_time_stands_still_ends_and_names_who_is_woken() {
        let mut sim = Sim::new(Restless, 2, Links::default(), 1);
        sim.boot();
        sim.run_until(SimTime::from_secs(10), &mut Quiet);
        let found = sim.standstill().expect("time stands still at 3 s");
        assert_eq!((found.at, found.slot), (SimTime::from_secs(3), Slot(1)));
        assert!(!sim.step(&mut Quiet) && sim.now() == SimTime::from_secs(3));
    }
}
