//! The schedule of a node's probes. It preserves their order even when some are suspended (sleeping) because
//! they cannot fail.
//!
//! Probes of the same pod can be due at the same time, as can all probes on a node after a pause, and their
//! order determines the order of Events. The event queue orders timers by when they were set, which would run
//! a resumed probe too late. Therefore, when a timer fires, it runs whichever probe is first in this
//! schedule.

use std::cmp::Reverse;

use crate::api::Uid;
use crate::kernel::{EventId, OrderedMap, SimTime, Span};
use crate::wire::cri::{ContainerId, ProbeKind};

/// Identifies a probe of a container instance.
pub(crate) type ProbeKey = (Uid, ContainerId, ProbeKind);

/// A periodic probe.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Prober {
    pub(crate) key: ProbeKey,
    pub(crate) period: Span,
    pub(crate) timeout: Span,
    /// The event that started the probe. Observers trace its results back to it.
    pub(crate) cause: EventId,
}

/// The key that orders scheduled probe executions.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
struct TickOrder {
    due: SimTime,
    armed_at: SimTime,
    rank: ProbeRank,
}

/// The tie-breaker for probes that are due at the same time. Assigned at a probe's first tick and again after
/// a pause. The last field of each variant is a serial number.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum ProbeRank {
    /// The probe runs before the others, because its timer was set more than one period earlier, before their
    /// timers were set.
    Ahead(Reverse<SimTime>, u64),
    /// The probe runs after the existing probes that are due at the same time.
    Behind(u64),
    /// The probe has not run yet.
    New(u64),
}

/// A scheduled execution of a probe.
#[derive(Clone, Copy, Debug)]
pub(crate) struct ProbeTick {
    order: TickOrder,
    pub(crate) prober: Prober,
}

impl ProbeTick {
    pub(crate) const fn due_at(&self) -> SimTime {
        self.order.due
    }

    /// Returns the probe's first scheduled execution at or after the time `at`.
    fn first_tick_at_or_after(self, at: SimTime) -> ProbeTick {
        if at <= self.order.due {
            return self;
        }
        let period = self.prober.period;
        let ticks = at.since(self.order.due).as_nanos().div_ceil(period.as_nanos());
        let due = self.order.due + period.saturating_mul(ticks);
        ProbeTick {
            order: TickOrder { due, armed_at: due.saturating_sub(period), ..self.order },
            ..self
        }
    }

    /// Returns the probe's next scheduled execution, assuming that the current one runs at `now`.
    fn next_tick(self, now: SimTime) -> ProbeTick {
        ProbeTick {
            order: TickOrder { due: now + self.prober.period, armed_at: now, ..self.order },
            ..self
        }
    }
}

/// The schedule of all probes on a node.
///
/// Invariant: an active probe has exactly one pending timer, and a suspended probe has none.
#[derive(Clone, Debug, Default)]
pub(crate) struct ProbeSchedule {
    awake: OrderedMap<TickOrder, Prober>,
    /// For each suspended probe, the first scheduled execution that was skipped.
    asleep: Vec<ProbeTick>,
    /// The active probes that are expected to keep succeeding until the runtime reports a change.
    steady: Vec<ProbeKey>,
    serial: u64,
}

impl ProbeSchedule {
    /// Adds a probe whose timer is armed at `now`.
    pub(crate) fn add(&mut self, prober: Prober, now: SimTime, due: SimTime) {
        self.serial += 1;
        self.awake
            .insert(TickOrder { due, armed_at: now, rank: ProbeRank::New(self.serial) }, prober);
    }

    /// Removes and returns the next probe execution when a timer fires. The probe does not run again unless
    /// the caller reschedules or suspends it.
    pub(crate) fn pop_next_tick(&mut self, now: SimTime) -> Option<ProbeTick> {
        let (mut order, prober) = self.awake.pop_first()?;
        debug_assert!(order.due <= now, "a timer fires only for a probe that is due");
        let is_late = order.due < now;
        if is_late || matches!(order.rank, ProbeRank::New(_)) {
            self.serial += 1;
            order.rank = if !is_late && order.armed_at + prober.period < now {
                ProbeRank::Ahead(Reverse(now), self.serial)
            } else {
                ProbeRank::Behind(self.serial)
            };
        }
        Some(ProbeTick { order: TickOrder { due: now, ..order }, prober })
    }

    pub(crate) fn reschedule(&mut self, tick: ProbeTick) {
        self.awake.insert(tick.next_tick(tick.due_at()).order, tick.prober);
    }

    /// Records that the runtime expects a probe to keep succeeding.
    pub(crate) fn mark_steady(&mut self, key: ProbeKey) {
        if !self.steady.contains(&key) {
            self.steady.push(key);
        }
    }

    /// Suspends the probe from this execution on, if it is expected to keep succeeding.
    pub(crate) fn try_suspend_probe(&mut self, tick: ProbeTick) -> bool {
        let Some(index) = self.steady.iter().position(|key| *key == tick.prober.key) else {
            return false;
        };
        self.steady.swap_remove(index);
        self.asleep.push(tick);
        true
    }

    /// Returns whether any probe is suspended or expected to keep succeeding.
    pub(crate) const fn has_steady_probes(&self) -> bool {
        !self.asleep.is_empty() || !self.steady.is_empty()
    }

    /// Returns, in order, the executions of suspended probes that are due at `at` and that precede `before`.
    /// The caller runs them, but the probes remain suspended.
    pub(crate) fn take_sleeping_ticks_at(
        &mut self,
        at: SimTime,
        before: Option<&ProbeTick>,
    ) -> Vec<ProbeTick> {
        let mut ticks = Vec::new();
        for sleeper in &mut self.asleep {
            let tick = sleeper.first_tick_at_or_after(at);
            if tick.due_at() == at && before.is_none_or(|other| tick.order < other.order) {
                *sleeper = tick.next_tick(at);
                ticks.push(tick);
            }
        }
        ticks.sort_unstable_by_key(|tick| tick.order);
        ticks
    }

    /// Returns the first scheduled execution at or after `since` for each suspended probe. If `pod` is given,
    /// only that pod's probes are included.
    pub(crate) fn skipped_ticks(&self, pod: Option<Uid>, since: SimTime) -> Vec<SimTime> {
        let sleeping = self.asleep.iter().filter(|tick| matches_pod(pod, tick.prober.key));
        sleeping.map(|tick| tick.first_tick_at_or_after(since).due_at()).collect()
    }

    /// Resumes the suspended probes of `pod`, or of all pods if it is `None`. The caller must set a timer for
    /// each returned execution.
    pub(crate) fn wake(&mut self, pod: Option<Uid>, since: SimTime) -> Vec<ProbeTick> {
        self.steady.retain(|key| !matches_pod(pod, *key));
        let sleeping = self.asleep.iter().filter(|tick| matches_pod(pod, tick.prober.key));
        let woken: Vec<ProbeTick> =
            sleeping.map(|tick| tick.first_tick_at_or_after(since)).collect();
        self.asleep.retain(|tick| !matches_pod(pod, tick.prober.key));
        for tick in &woken {
            self.awake.insert(tick.order, tick.prober);
        }
        woken
    }
}

fn matches_pod(pod: Option<Uid>, (uid, ..): ProbeKey) -> bool {
    pod.is_none_or(|pod| pod == uid)
}
