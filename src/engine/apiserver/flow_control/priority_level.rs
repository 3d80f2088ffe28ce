//! One priority level: its seats and its request queues.

use std::collections::VecDeque;

use crate::api::Str;
use crate::kernel::SimTime;

use super::super::in_flight_requests::Admitted;
use super::flow_schemas::{LevelSpec, Queuing};
use super::retry_after_tracker::Dropped;
use super::seat_borrowing::Demand;

/// Most seats that one call can take.
/// Source: kubernetes/apiserver:pkg/util/flowcontrol/request/config.go `MaximumListSeatsLimit`.
const WIDEST: u32 = 10;

/// A priority level.
#[derive(Clone, Debug)]
pub(super) struct Level {
    pub(super) name: Str,
    pub(super) spec: LevelSpec,
    /// Its own part of the server's seats.
    pub(super) nominal: u32,
    /// How many of them it lends.
    pub(super) lends: u32,
    /// How many it can borrow.
    pub(super) borrows: u32,
    /// How many it has at the moment.
    pub(super) limit: u32,
    /// Most seats for one call.
    pub(super) widest: u32,
    /// Whether its object is still there; if not, no new call comes.
    pub(super) is_wanted: bool,
    /// Whether it has had its first seats.
    pub(super) has_begun: bool,
    pub(super) demand: Demand,
    pub(super) dropped: Dropped,
    taken: u32,
    waiting: u32,
    /// Made when somebody waits for the first time.
    queues: Vec<Queue>,
    /// How many have waited so far: where the search for a queue begins.
    queued: usize,
    /// How far the queue is that had its turn last.
    turn: u64,
}

/// Calls that wait, with the seats that each needs.
#[derive(Clone, Debug, Default)]
struct Queue {
    calls: VecDeque<(u64, u32)>,
    seats: u32,
    /// How many seats it has had: the queue that had the fewest is next.
    ///
    /// Simplified: upstream counts seats times seconds.
    had: u64,
}

impl Level {
    pub(super) fn new(name: Str, spec: LevelSpec) -> Self {
        Level {
            name,
            spec,
            nominal: 0,
            lends: 0,
            borrows: 0,
            limit: 0,
            widest: 1,
            is_wanted: true,
            has_begun: false,
            demand: Demand::default(),
            dropped: Dropped::default(),
            taken: 0,
            waiting: 0,
            queues: Vec::new(),
            queued: 0,
            turn: 0,
        }
    }

    /// Source: kubernetes/apiserver:pkg/util/flowcontrol/apf_controller.go
    /// (`priorityLevelMaxSeatsPercent`).
    pub(super) fn set_widest(&mut self) {
        self.widest = self.spec.queuing.map_or(WIDEST, |queuing| {
            let most =
                (self.nominal * 15).div_ceil(100).min(self.nominal / queuing.hand_size.max(1));
            most.clamp(1, WIDEST)
        });
    }

    /// A call comes, which needs `width` seats; gives its queue, if it must wait. `flow` is the hash of
    /// its flow.
    pub(super) fn enter(
        &mut self,
        now: SimTime,
        (call, width): (u64, u32),
        flow: impl FnOnce() -> u64,
    ) -> (u16, Admitted) {
        if self.spec.is_exempt || self.waiting == 0 && self.has_room(width) {
            self.take(now, width);
            return (0, Admitted::Now);
        }
        let Some(queuing) = self.spec.queuing else { return (0, Admitted::No) };
        let place = self.choose(queuing, flow());
        let queue = &mut self.queues[place];
        let is_full = queue.calls.len() >= queuing.queue_length_limit as usize;
        let number = u16::try_from(place).unwrap_or(u16::MAX);
        if is_full && self.taken >= self.limit {
            return (number, Admitted::No);
        }
        if queue.calls.is_empty() {
            queue.had = queue.had.max(self.turn);
        }
        queue.calls.push_back((call, width));
        queue.seats += width;
        self.waiting += width;
        self.demand.set(now, self.taken + self.waiting);
        (number, Admitted::Later)
    }

    /// A call is answered. Adds those whose turn has come.
    pub(super) fn leave(&mut self, now: SimTime, width: u32, next: &mut Vec<u64>) {
        self.taken -= width;
        self.demand.set(now, self.taken + self.waiting);
        self.call_up(now, next);
    }

    /// Gives free seats to those who wait.
    pub(super) fn call_up(&mut self, now: SimTime, next: &mut Vec<u64>) {
        while self.waiting > 0 {
            let queues = self.queues.iter_mut().filter(|queue| !queue.calls.is_empty());
            let Some(queue) = queues.min_by_key(|queue| queue.had) else { return };
            let Some((call, width)) = queue.calls.front().copied() else { return };
            let fits = self.taken + width <= self.limit || self.taken == 0 && self.limit > 0;
            if !fits {
                return;
            }
            queue.calls.pop_front();
            queue.seats -= width;
            self.turn = queue.had;
            queue.had += u64::from(width);
            self.waiting -= width;
            self.take(now, width);
            next.push(call);
        }
    }

    /// A call has waited for too long.
    pub(super) fn give_up(&mut self, now: SimTime, (place, call): (u16, u64)) {
        let Some(queue) = self.queues.get_mut(usize::from(place)) else { return };
        let Some(at) = queue.calls.iter().position(|(own, _)| *own == call) else { return };
        if let Some((_, width)) = queue.calls.remove(at) {
            queue.seats -= width;
            self.waiting -= width;
            self.demand.set(now, self.taken + self.waiting);
        }
    }

    /// A call that is wider than the whole level gets its turn when nobody else is there.
    fn has_room(&self, width: u32) -> bool {
        self.taken + width <= self.limit || self.taken == 0 && self.limit > 0
    }

    fn take(&mut self, now: SimTime, width: u32) {
        self.taken += width;
        self.demand.set(now, self.taken + self.waiting);
    }

    /// The emptiest of the queues that a flow may use.
    fn choose(&mut self, queuing: Queuing, flow: u64) -> usize {
        let count = queuing.queues.max(1) as usize;
        if self.queues.len() < count {
            self.queues.resize_with(count, Queue::default);
        }
        let hand = deal(flow, count, queuing.hand_size as usize);
        let first = self.queued % hand.len();
        self.queued += 1;
        let turned = hand[first..].iter().chain(&hand[..first]).copied();
        turned.min_by_key(|place| self.queues[*place].seats).unwrap_or(0)
    }
}

/// Deals `size` different numbers below `deck` by a hash: the same hand for the same hash.
///
/// Source: kubernetes/apiserver:pkg/util/shufflesharding/shufflesharding.go.
fn deal(mut hash: u64, deck: usize, size: usize) -> Vec<usize> {
    let mut rests: Vec<usize> = Vec::with_capacity(size);
    for cards in (1..=deck as u64).rev().take(size.max(1)) {
        rests.push(usize::try_from(hash % cards).unwrap_or_default());
        hash /= cards;
    }
    // Each is a place among the cards that are left: those dealt before it move it on.
    let card = |at: usize| {
        let earlier = rests[..at].iter().rev();
        earlier.fold(rests[at], |card, rest| card + usize::from(card >= *rest))
    };
    (0..rests.len()).map(card).collect()
}
