//! API Priority and Fairness: every request belongs to a priority level with its own seats, so that
//! a client that floods the server cannot starve the others.
//!
//! A FlowSchema says to which level a call belongs and to which flow in it; a
//! PriorityLevelConfiguration says how many of the server's seats a level has. A call that finds no
//! seat waits in one of its level's queues. Each flow has a few queues, dealt by a hash of its name
//! (shuffle sharding), so that two flows rarely share all of theirs. Where nobody waits, all this is a
//! look at a short table.
//!
//! | file | what lives there |
//! |---|---|
//! | `default_objects` | the default priority levels and FlowSchemas |
//! | `flow_schemas` | classification into priority level and flow |
//! | `priority_level` | the seats and queues of a level |
//! | `seat_borrowing` | seat borrowing between levels |
//! | `retry_after_tracker` | `Retry-After` for rejected requests |
//!
//! Simplified: calls that are not allowed are refused before they need a seat; a watch needs none; a
//! write gives its seat back when it is answered, however many watchers must hear of it.
//! Source: kubernetes/apiserver:pkg/util/flowcontrol, pkg/server/filters/priority-and-fairness.go;
//! kubernetes.io/docs/concepts/cluster-administration/flow-control.

mod default_objects;
mod flow_schemas;
mod priority_level;
mod retry_after_tracker;
mod seat_borrowing;

use std::sync::Arc;

use crate::api::{Kind, Object, Str};
use crate::kernel::{SimTime, Span};

use super::in_flight_requests::Admitted;
use super::watchcache::KindCache;

use flow_schemas::{FlowSchema, LevelSpec};
use priority_level::Level;

pub(super) use default_objects::objects;
pub(super) use flow_schemas::Asked;

/// The kinds that say whose turn it is. The server keeps them in caches of its own from the moment that
/// somebody writes one; until then the usual ones count.
pub(super) const KINDS: [Kind; 2] = [Kind::FlowSchema, Kind::PriorityLevelConfiguration];

/// Levels lend each other seats this often.
/// Source: kubernetes/apiserver:pkg/util/flowcontrol/apf_controller.go `borrowingAdjustmentPeriod`.
const LENDING_PERIOD: Span = Span::secs(10);

/// One seat serves a list of so many objects.
/// Source: kubernetes/apiserver:pkg/util/flowcontrol/request/config.go `objectsPerSeat`.
const OBJECTS_PER_SEAT: usize = 100;

/// The seat that a call has, or for which it waits.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Seat {
    level: u16,
    queue: u16,
    width: u32,
}

/// The levels of one server, and who has their seats.
#[derive(Clone, Debug)]
pub(super) struct Fairness {
    schemas: Arc<[FlowSchema]>,
    levels: Vec<Level>,
    /// When seats are lent again.
    ///
    /// Simplified: at the first call after that moment; upstream has a timer.
    lends_at: SimTime,
}

impl Fairness {
    /// The usual levels and schemas, with so many seats.
    pub(super) fn usual(seats: usize) -> Self {
        let objects = default_objects::objects();
        let mut fairness =
            Fairness { schemas: Arc::default(), levels: Vec::new(), lends_at: SimTime::ZERO };
        fairness.configure(&objects.iter().collect::<Vec<_>>(), seats);
        fairness
    }

    /// Takes over what the objects say. Calls that have a seat keep it, also on a level that is gone.
    pub(super) fn read(&mut self, caches: &[KindCache], seats: usize) {
        let written: Vec<&Object> =
            KINDS.into_iter().flat_map(|kind| caches[kind.index()].all()).collect();
        self.configure(&written, seats);
    }

    fn configure(&mut self, objects: &[&Object], seats: usize) {
        let mandatory = default_objects::mandatory();
        let missing = mandatory.iter().filter(|own| {
            let is_it = |it: &&Object| it.kind() == own.kind() && it.meta().name == own.meta().name;
            !objects.iter().any(is_it)
        });
        let all: Vec<&Object> = objects.iter().copied().chain(missing).collect();
        let specs: Vec<(Str, LevelSpec)> =
            all.iter().filter_map(|own| LevelSpec::of(own)).collect();
        for level in &mut self.levels {
            level.is_wanted = specs.iter().any(|(name, _)| *name == level.name);
            // A level that is gone gives its part back; calls that have a seat keep it.
            if !level.is_wanted {
                level.spec.shares = 0;
            }
        }
        for (name, spec) in specs {
            match self.levels.iter_mut().find(|level| level.name == name) {
                Some(level) => level.spec = spec,
                None => self.levels.push(Level::new(name, spec)),
            }
        }
        seat_borrowing::share(&mut self.levels, seats);
        let place = |name: &Str| {
            let found = self.levels.iter().position(|level| level.is_wanted && level.name == *name);
            found.and_then(|place| u16::try_from(place).ok())
        };
        let mut schemas: Vec<FlowSchema> =
            all.iter().filter_map(|own| FlowSchema::of(own, place)).collect();
        schemas.sort_by(|a, b| (a.precedence, &a.name).cmp(&(b.precedence, &b.name)));
        self.schemas = schemas.into();
    }

    /// A call comes. `objects` tells how many it will read; `call` is its number.
    pub(super) fn enter(
        &mut self,
        now: SimTime,
        call: u64,
        asked: &Asked<'_>,
        objects: usize,
    ) -> (Seat, Admitted) {
        let schema = self.schemas.iter().find(|schema| schema.means(asked));
        // Everybody belongs to the last schema, unless its rules were taken from it.
        let Some(schema) = schema.or(self.schemas.last()) else {
            return (Seat { level: 0, queue: 0, width: 1 }, Admitted::No);
        };
        let level = &mut self.levels[usize::from(schema.level)];
        let width = u32::try_from(objects.div_ceil(OBJECTS_PER_SEAT)).unwrap_or(u32::MAX);
        let width = width.clamp(1, level.widest);
        let (queue, admitted) = level.enter(now, (call, width), || schema.flow(asked));
        (Seat { level: schema.level, queue, width }, admitted)
    }

    /// Lends seats if it is time for it; gives the calls whose turn has come.
    pub(super) fn lend(&mut self, now: SimTime) -> Vec<u64> {
        let mut next = Vec::new();
        if now >= self.lends_at {
            self.lends_at = now + LENDING_PERIOD;
            seat_borrowing::lend(now, &mut self.levels);
            self.levels.iter_mut().for_each(|level| level.call_up(now, &mut next));
        }
        next
    }

    /// A call is answered and leaves its seat; gives the calls whose turn has come.
    pub(super) fn leave(&mut self, now: SimTime, seat: Seat) -> Vec<u64> {
        let mut next = Vec::new();
        self.levels[usize::from(seat.level)].leave(now, seat.width, &mut next);
        next
    }

    /// A call has waited for too long and leaves its queue.
    pub(super) fn give_up(&mut self, now: SimTime, seat: Seat, call: u64) {
        self.levels[usize::from(seat.level)].give_up(now, (seat.queue, call));
    }

    /// Somebody is sent away: after how many seconds he may come again.
    pub(super) fn drop_one(&mut self, now: SimTime, seat: Seat) -> u64 {
        self.levels[usize::from(seat.level)].dropped.count(now)
    }
}

#[cfg(test)]
mod tests;
