//! API Priority and Fairness: every request belongs to a priority level with its own seats, so that
//! a client that floods the server cannot starve the others.
//!
//! A FlowSchema assigns a request to a priority level and a flow. A PriorityLevelConfiguration sets the
//! level's share of the server's seats. A request without a free seat waits in one of the level's queues.
//! Each flow is hashed to a few queues (shuffle sharding), so two flows rarely share all of them. Without
//! contention, this costs only a short table lookup.
//!
//! | File | Contents |
//! |---|---|
//! | `default_objects` | the default priority levels and FlowSchemas |
//! | `flow_schemas` | classification into priority level and flow |
//! | `priority_level` | the seats and queues of a level |
//! | `seat_borrowing` | seat borrowing between levels |
//! | `retry_after_tracker` | `Retry-After` for rejected requests |
//!
//! Simplified: unauthorized requests are rejected before they take a seat. Watches take no seat. A write
//! releases its seat on response, regardless of how many watchers must be notified.
//! Source: kubernetes/apiserver:pkg/util/flowcontrol, pkg/server/filters/priority-and-fairness.go;
//! kubernetes.io/docs/concepts/cluster-administration/flow-control.

mod default_objects;
mod flow_schemas;
mod priority_level;
mod retry_after_tracker;
mod seat_borrowing;

use std::sync::Arc;

use crate::api::{Kind, Object, Str};
use crate::kernel::{SimTime, Span, StableSort as _};

use super::in_flight_requests::FlowDecision;
use super::storage::watchcache::KindCache;

use flow_schemas::{FlowSchema, LevelSpec};
use priority_level::PriorityLevel;

pub(super) use default_objects::default_objects;
pub(super) use flow_schemas::RequestDigest;

/// The kinds that configure flow control. The server starts caching them when the first such object is
/// written, and uses the defaults until then.
pub(super) const KINDS: [Kind; 2] = [Kind::FlowSchema, Kind::PriorityLevelConfiguration];

/// The interval between seat borrowing adjustments.
/// Source: kubernetes/apiserver:pkg/util/flowcontrol/apf_controller.go `borrowingAdjustmentPeriod`.
const BORROWING_PERIOD: Span = Span::secs(10);

/// The number of listed objects for which a list request occupies one concurrency seat.
/// Source: kubernetes/apiserver:pkg/util/flowcontrol/request/config.go `objectsPerSeat`.
const OBJECTS_PER_SEAT: usize = 100;

/// The seats that a request holds or waits for.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct SeatAssignment {
    level: u16,
    queue: u16,
    width: u32,
}

/// The FlowSchemas and priority levels of one server.
#[derive(Clone, Debug)]
pub(super) struct FlowController {
    schemas: Arc<[FlowSchema]>,
    levels: Vec<PriorityLevel>,
    /// The time of the next borrowing adjustment.
    ///
    /// Simplified: the adjustment runs when the first request arrives after this time. Upstream uses a timer.
    next_adjustment: SimTime,
}

impl FlowController {
    /// Creates the default levels and schemas, sharing `seats` in total.
    pub(super) fn with_defaults(seats: usize) -> Self {
        let objects = default_objects::default_objects();
        let mut fairness = FlowController {
            schemas: Arc::default(),
            levels: Vec::new(),
            next_adjustment: SimTime::ZERO,
        };
        fairness.configure(&objects.iter().collect::<Vec<_>>(), seats);
        fairness
    }

    /// Reloads the configuration. Running requests keep their seats, even on a deleted level.
    pub(super) fn reload(&mut self, caches: &[KindCache], seats: usize) {
        let objects: Vec<&Object> =
            KINDS.into_iter().flat_map(|kind| caches[kind.index()].all()).collect();
        self.configure(&objects, seats);
    }

    fn configure(&mut self, objects: &[&Object], seats: usize) {
        let mandatory = default_objects::mandatory_objects();
        let missing = mandatory.iter().filter(|object| {
            let is_same = |other: &&Object| {
                other.kind() == object.kind() && other.meta().name == object.meta().name
            };
            !objects.iter().any(is_same)
        });
        let all: Vec<&Object> = objects.iter().copied().chain(missing).collect();
        let specs: Vec<(Str, LevelSpec)> =
            all.iter().filter_map(|object| LevelSpec::from_object(object)).collect();
        for level in &mut self.levels {
            level.is_configured = specs.iter().any(|(name, _)| *name == level.name);
            // A deleted level gives up its shares. Running requests keep their seats.
            if !level.is_configured {
                level.spec.shares = 0;
            }
        }
        for (name, spec) in specs {
            match self.levels.iter_mut().find(|level| level.name == name) {
                Some(level) => level.spec = spec,
                None => self.levels.push(PriorityLevel::new(name, spec)),
            }
        }
        seat_borrowing::assign_nominal_seats(&mut self.levels, seats);
        let level_index = |name: &Str| {
            let found =
                self.levels.iter().position(|level| level.is_configured && level.name == *name);
            found.and_then(|index| u16::try_from(index).ok())
        };
        let mut schemas: Vec<FlowSchema> =
            all.iter().filter_map(|object| FlowSchema::from_object(object, level_index)).collect();
        schemas.stable_sort_by(|a, b| (a.precedence, &a.name).cmp(&(b.precedence, &b.name)));
        self.schemas = schemas.into();
    }

    /// Classifies and admits the request with ID `call`. `objects` is the number of objects that it will
    /// read.
    pub(super) fn admit(
        &mut self,
        now: SimTime,
        call: u64,
        request: &RequestDigest<'_>,
        objects: usize,
    ) -> (SeatAssignment, FlowDecision) {
        let schema = self.schemas.iter().find(|schema| schema.matches(request));
        // The last schema normally matches everything, but its rules may have been edited.
        let Some(schema) = schema.or(self.schemas.last()) else {
            return (SeatAssignment { level: 0, queue: 0, width: 1 }, FlowDecision::Reject);
        };
        let level = &mut self.levels[usize::from(schema.level)];
        let width = u32::try_from(objects.div_ceil(OBJECTS_PER_SEAT)).unwrap_or(u32::MAX);
        let width = width.clamp(1, level.max_width);
        let (queue, admitted) = level.admit(now, (call, width), || schema.flow_hash(request));
        (SeatAssignment { level: schema.level, queue, width }, admitted)
    }

    /// Adjusts borrowing if it is due. Returns the requests that can now run.
    pub(super) fn adjust_borrowing(&mut self, now: SimTime) -> Vec<u64> {
        let mut dispatched = Vec::new();
        if now >= self.next_adjustment {
            self.next_adjustment = now + BORROWING_PERIOD;
            seat_borrowing::update_borrowing(now, &mut self.levels);
            self.levels.iter_mut().for_each(|level| level.dispatch_queued(now, &mut dispatched));
        }
        dispatched
    }

    /// Releases a finished request's seats. Returns the requests that can now run.
    pub(super) fn release(&mut self, now: SimTime, seat: SeatAssignment) -> Vec<u64> {
        let mut dispatched = Vec::new();
        self.levels[usize::from(seat.level)].release(now, seat.width, &mut dispatched);
        dispatched
    }

    /// Removes a timed-out request from its queue.
    pub(super) fn cancel_queued(&mut self, now: SimTime, seat: SeatAssignment, call: u64) {
        self.levels[usize::from(seat.level)].cancel_queued(now, (seat.queue, call));
    }

    /// Records a rejection and returns `Retry-After` in seconds.
    pub(super) fn record_rejection(&mut self, now: SimTime, seat: SeatAssignment) -> u64 {
        self.levels[usize::from(seat.level)].dropped.record_rejection(now)
    }
}

#[cfg(test)]
mod tests;
