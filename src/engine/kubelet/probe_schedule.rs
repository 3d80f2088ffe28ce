//! The ticks of all probes of one node, in the order in which their timers would ring if none slept.
//!
//! Probes of one pod tick at the same instants, and so do all probes of a node after a pause. Their
//! order decides the order of Events. The event queue orders by when a timer was armed, which is too
//! late for a probe that was woken. So a timer stands for whichever probe is first here.

use std::cmp::Reverse;

use crate::api::Uid;
use crate::kernel::{EventId, OrderedMap, SimTime, Span};
use crate::wire::cri::{ContainerId, ProbeKind};

/// One probe of one run of a container.
pub(super) type ProbeKey = (Uid, ContainerId, ProbeKind);

/// A probe that is repeated.
#[derive(Clone, Copy, Debug)]
pub(super) struct Prober {
    pub(super) key: ProbeKey,
    pub(super) period: Span,
    pub(super) timeout: Span,
    /// The event that began it; observers trace its results back to that.
    pub(super) cause: EventId,
}

/// The place of a tick among all others.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
struct Turn {
    due: SimTime,
    armed_at: SimTime,
    rank: Rank,
}

/// The order of probes with the same ticks. It is fixed at a probe's first tick, and again when a
/// pause has moved its ticks. Each variant ends with a serial number.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Rank {
    /// Its timer for this tick was armed more than a period before, so before those of the others.
    Ahead(Reverse<SimTime>, u64),
    /// It joined the others at the back.
    Behind(u64),
    /// It has not ticked yet.
    New(u64),
}

/// One tick of a probe.
#[derive(Clone, Copy, Debug)]
pub(super) struct Tick {
    turn: Turn,
    pub(super) prober: Prober,
}

impl Tick {
    pub(super) const fn due(&self) -> SimTime {
        self.turn.due
    }

    /// This tick, or else the probe's first one at `at` or later.
    fn at_or_after(self, at: SimTime) -> Tick {
        if at <= self.turn.due {
            return self;
        }
        let period = self.prober.period;
        let ticks = at.since(self.turn.due).as_nanos().div_ceil(period.as_nanos());
        let due = self.turn.due + period.saturating_mul(ticks);
        Tick { turn: Turn { due, armed_at: due.saturating_sub(period), ..self.turn }, ..self }
    }

    /// The tick that follows if this one takes place at `now`.
    fn next(self, now: SimTime) -> Tick {
        Tick { turn: Turn { due: now + self.prober.period, armed_at: now, ..self.turn }, ..self }
    }
}

/// The probes of a node.
///
/// Invariant: each probe that is awake has one timer pending for its tick; one that sleeps has none.
#[derive(Clone, Debug, Default)]
pub(super) struct Schedule {
    awake: OrderedMap<Turn, Prober>,
    /// Each with the first tick that it skipped.
    asleep: Vec<Tick>,
    /// Probes that will succeed until the runtime says otherwise, and do not sleep yet.
    steady: Vec<ProbeKey>,
    serial: u64,
}

impl Schedule {
    /// A probe begins; its timer is armed at `now`.
    pub(super) fn begin(&mut self, prober: Prober, now: SimTime, due: SimTime) {
        self.serial += 1;
        self.awake.insert(Turn { due, armed_at: now, rank: Rank::New(self.serial) }, prober);
    }

    /// A timer rings: the tick that it stands for. The probe ends unless it is repeated or put to sleep.
    pub(super) fn pop(&mut self, now: SimTime) -> Option<Tick> {
        let (mut turn, prober) = self.awake.pop_first()?;
        debug_assert!(turn.due <= now, "a timer rings only for a probe that is due");
        let is_late = turn.due < now;
        if is_late || matches!(turn.rank, Rank::New(_)) {
            self.serial += 1;
            turn.rank = if !is_late && turn.armed_at + prober.period < now {
                Rank::Ahead(Reverse(now), self.serial)
            } else {
                Rank::Behind(self.serial)
            };
        }
        Some(Tick { turn: Turn { due: now, ..turn }, prober })
    }

    /// The probe's timer is armed again.
    pub(super) fn repeat(&mut self, tick: Tick) {
        self.awake.insert(tick.next(tick.due()).turn, tick.prober);
    }

    /// The runtime says that a probe will succeed from now on.
    pub(super) fn mark_steady(&mut self, key: ProbeKey) {
        if !self.steady.contains(&key) {
            self.steady.push(key);
        }
    }

    /// Lets a probe skip this tick and the following ones, if it is steady.
    pub(super) fn try_sleep(&mut self, tick: Tick) -> bool {
        let Some(place) = self.steady.iter().position(|key| *key == tick.prober.key) else {
            return false;
        };
        self.steady.swap_remove(place);
        self.asleep.push(tick);
        true
    }

    /// Whether a probe sleeps or is about to.
    pub(super) const fn has_steady(&self) -> bool {
        !self.asleep.is_empty() || !self.steady.is_empty()
    }

    /// The sleeping probes that tick at `at`, in order; with `before`, only those whose turn comes earlier.
    /// The caller runs them, and they sleep on after that tick.
    pub(super) fn take_tick(&mut self, at: SimTime, before: Option<&Tick>) -> Vec<Tick> {
        let mut found = Vec::new();
        for sleeper in &mut self.asleep {
            let tick = sleeper.at_or_after(at);
            if tick.due() == at && before.is_none_or(|other| tick.turn < other.turn) {
                *sleeper = tick.next(at);
                found.push(tick);
            }
        }
        found.sort_unstable_by_key(|tick| tick.turn);
        found
    }

    /// The first tick from `since` on of each sleeping probe of `pod`, or of all pods.
    pub(super) fn skipped(&self, pod: Option<Uid>, since: SimTime) -> Vec<SimTime> {
        let own = self.asleep.iter().filter(|tick| is_of(pod, tick.prober.key));
        own.map(|tick| tick.at_or_after(since).due()).collect()
    }

    /// Wakes those probes. The caller arms a timer for each of the ticks that are returned.
    pub(super) fn wake(&mut self, pod: Option<Uid>, since: SimTime) -> Vec<Tick> {
        self.steady.retain(|key| !is_of(pod, *key));
        let own = self.asleep.iter().filter(|tick| is_of(pod, tick.prober.key));
        let woken: Vec<Tick> = own.map(|tick| tick.at_or_after(since)).collect();
        self.asleep.retain(|tick| !is_of(pod, tick.prober.key));
        for tick in &woken {
            self.awake.insert(tick.turn, tick.prober);
        }
        woken
    }
}

fn is_of(pod: Option<Uid>, (own, ..): ProbeKey) -> bool {
    pod.is_none_or(|pod| pod == own)
}
