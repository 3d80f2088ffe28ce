//! One priority level: its seats and its request queues.

use std::collections::VecDeque;

use crate::api::Str;
use crate::kernel::SimTime;

use super::super::in_flight_requests::FlowDecision;
use super::flow_schemas::{LevelSpec, Queuing};
use super::retry_after_tracker::RetryAfterTracker;
use super::seat_borrowing::SeatDemand;

/// The maximum number of seats for one request.
/// Source: kubernetes/apiserver:pkg/util/flowcontrol/request/config.go `MaximumListSeatsLimit`.
const MAX_REQUEST_SEATS: u32 = 10;

#[derive(Clone, Debug)]
pub(super) struct PriorityLevel {
    pub(super) name: Str,
    pub(super) spec: LevelSpec,
    /// The level's nominal share of the server's seats.
    pub(super) nominal: u32,
    pub(super) lendable: u32,
    pub(super) borrowable: u32,
    /// The current concurrency limit, including borrowed seats.
    pub(super) limit: u32,
    /// The maximum number of seats for one request at this level.
    pub(super) max_width: u32,
    /// Whether the level's object still exists. If not, it receives no new requests.
    pub(super) is_configured: bool,
    /// Whether the initial limit has been set.
    pub(super) is_initialized: bool,
    pub(super) demand: SeatDemand,
    pub(super) dropped: RetryAfterTracker,
    in_use: u32,
    waiting: u32,
    /// The level's request queues, which are allocated when the first request is queued.
    queues: Vec<FairQueue>,
    /// A counter used to vary where the search for the shortest queue starts.
    enqueue_count: usize,
    /// The `dispatched` count of the last queue that was served.
    virtual_time: u64,
}

/// A queue of request IDs, each with the number of seats it needs.
#[derive(Clone, Debug, Default)]
struct FairQueue {
    calls: VecDeque<(u64, u32)>,
    seats: u32,
    /// The total seats dispatched from this queue. The queue with the fewest is served next.
    ///
    /// Simplified: upstream counts seat-seconds.
    dispatched: u64,
}

impl PriorityLevel {
    pub(super) fn new(name: Str, spec: LevelSpec) -> Self {
        PriorityLevel {
            name,
            spec,
            nominal: 0,
            lendable: 0,
            borrowable: 0,
            limit: 0,
            max_width: 1,
            is_configured: true,
            is_initialized: false,
            demand: SeatDemand::default(),
            dropped: RetryAfterTracker::default(),
            in_use: 0,
            waiting: 0,
            queues: Vec::new(),
            enqueue_count: 0,
            virtual_time: 0,
        }
    }

    /// Source: kubernetes/apiserver:pkg/util/flowcontrol/apf_controller.go
    /// (`priorityLevelMaxSeatsPercent`).
    pub(super) fn update_max_width(&mut self) {
        self.max_width = self.spec.queuing.map_or(MAX_REQUEST_SEATS, |queuing| {
            let max =
                (self.nominal * 15).div_ceil(100).min(self.nominal / queuing.hand_size.max(1));
            max.clamp(1, MAX_REQUEST_SEATS)
        });
    }

    /// Runs, queues or rejects a request that needs `width` seats. Returns its queue index and the decision.
    /// `flow` computes its flow hash.
    pub(super) fn admit(
        &mut self,
        now: SimTime,
        (call, width): (u64, u32),
        flow: impl FnOnce() -> u64,
    ) -> (u16, FlowDecision) {
        if self.spec.is_exempt || self.waiting == 0 && self.has_free_seats(width) {
            self.occupy_seats(now, width);
            return (0, FlowDecision::Execute);
        }
        let Some(queuing) = self.spec.queuing else { return (0, FlowDecision::Reject) };
        let index = self.choose_queue(queuing, flow());
        let queue = &mut self.queues[index];
        let is_full = queue.calls.len() >= queuing.queue_length_limit as usize;
        let number = u16::try_from(index).unwrap_or(u16::MAX);
        if is_full && self.in_use >= self.limit {
            return (number, FlowDecision::Reject);
        }
        if queue.calls.is_empty() {
            queue.dispatched = queue.dispatched.max(self.virtual_time);
        }
        queue.calls.push_back((call, width));
        queue.seats += width;
        self.waiting += width;
        self.demand.set(now, self.in_use + self.waiting);
        (number, FlowDecision::Queue)
    }

    /// Releases seats and appends the requests that can now run to `next`.
    pub(super) fn release(&mut self, now: SimTime, width: u32, next: &mut Vec<u64>) {
        self.in_use -= width;
        self.demand.set(now, self.in_use + self.waiting);
        self.dispatch_queued(now, next);
    }

    /// Assigns free seats to queued requests.
    pub(super) fn dispatch_queued(&mut self, now: SimTime, next: &mut Vec<u64>) {
        while self.waiting > 0 {
            let queues = self.queues.iter_mut().filter(|queue| !queue.calls.is_empty());
            let Some(queue) = queues.min_by_key(|queue| queue.dispatched) else { return };
            let Some((call, width)) = queue.calls.front().copied() else { return };
            let fits = self.in_use + width <= self.limit || self.in_use == 0 && self.limit > 0;
            if !fits {
                return;
            }
            queue.calls.pop_front();
            queue.seats -= width;
            self.virtual_time = queue.dispatched;
            queue.dispatched += u64::from(width);
            self.waiting -= width;
            self.occupy_seats(now, width);
            next.push(call);
        }
    }

    /// Removes a timed-out request from its queue.
    pub(super) fn cancel_queued(&mut self, now: SimTime, (index, call): (u16, u64)) {
        let Some(queue) = self.queues.get_mut(usize::from(index)) else { return };
        let Some(position) = queue.calls.iter().position(|(id, _)| *id == call) else { return };
        if let Some((_, width)) = queue.calls.remove(position) {
            queue.seats -= width;
            self.waiting -= width;
            self.demand.set(now, self.in_use + self.waiting);
        }
    }

    /// A request that needs more seats than the priority level's limit can still run when the level is idle.
    fn has_free_seats(&self, width: u32) -> bool {
        self.in_use + width <= self.limit || self.in_use == 0 && self.limit > 0
    }

    fn occupy_seats(&mut self, now: SimTime, width: u32) {
        self.in_use += width;
        self.demand.set(now, self.in_use + self.waiting);
    }

    /// Selects the shortest of the queues that shuffle sharding assigns to a flow.
    fn choose_queue(&mut self, queuing: Queuing, flow: u64) -> usize {
        let count = queuing.queues.max(1) as usize;
        if self.queues.len() < count {
            self.queues.resize_with(count, FairQueue::default);
        }
        let hand = pick_shuffle_shard_queues(flow, count, queuing.hand_size as usize);
        let first = self.enqueue_count % hand.len();
        self.enqueue_count += 1;
        let rotated = hand[first..].iter().chain(&hand[..first]).copied();
        rotated.min_by_key(|index| self.queues[*index].seats).unwrap_or(0)
    }
}

/// Deterministically picks `size` distinct numbers below `deck` from a hash.
///
/// Source: kubernetes/apiserver:pkg/util/shufflesharding/shufflesharding.go.
fn pick_shuffle_shard_queues(mut hash: u64, deck: usize, size: usize) -> Vec<usize> {
    let mut remainders: Vec<usize> = Vec::with_capacity(size);
    for cards in (1..=deck as u64).rev().take(size.max(1)) {
        remainders.push(usize::try_from(hash % cards).unwrap_or_default());
        hash /= cards;
    }
    // Each remainder is an index among the numbers not yet chosen, so skip the numbers that were chosen
    // earlier.
    let card = |position: usize| {
        let earlier = remainders[..position].iter().rev();
        earlier.fold(remainders[position], |card, remainder| card + usize::from(card >= *remainder))
    };
    (0..remainders.len()).map(card).collect()
}
