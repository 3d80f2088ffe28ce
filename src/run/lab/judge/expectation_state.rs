//! The state machine of one expectation.

use std::sync::Arc;

use crate::api::ObjectKey;
use crate::kernel::{SimTime, Span};
use crate::lab::operating_cost::OperatingCost;
use crate::lab::predicate_evaluation::event_fits;
use crate::observe::Observation;
use crate::scenario::expect::count::{Count, Events};
use crate::scenario::expect::{Expectation, ExpectationSpec as _};
use crate::scenario::scalar_types::Duration;
use crate::scenario::syntax_tree::spanned::Spanned;

use super::cached_predicate::Watch;
use super::requests_expectation::{self, Counters};
use super::{Finding, Outcome};

/// An end of a window.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Edge {
    Opens,
    Closes,
}

/// What the judge remembers of one expectation.
#[derive(Clone, Debug)]
pub(super) struct Case {
    /// Shared by all checkpoints.
    expectation: Arc<Expectation>,
    start: SimTime,
    end: SimTime,
    /// Its predicates: two for `before`, none for expectations that count.
    pub(super) watches: Vec<Watch>,
    is_open: bool,
    /// Set as soon as nothing can change it any more.
    decided: Option<Outcome>,
    /// Since when each predicate holds; for `before`, when it first held.
    since: [Option<SimTime>; 2],
    /// When the predicate last began to fail, and what was last seen while it did.
    failing: (SimTime, String),
    /// The request counters when the window opened.
    counters: Counters,
}

impl Case {
    pub(super) fn new(expectation: Expectation) -> Case {
        let start = SimTime::ZERO + expectation.begins().0;
        let end = |base: SimTime, span: &Option<Spanned<Duration>>| {
            span.as_ref().map_or(SimTime::MAX, |span| base + span.value.0)
        };
        let (end, predicates) = match &expectation {
            Expectation::Always(it) | Expectation::Never(it) => {
                (end(SimTime::ZERO, &it.until), vec![&it.that])
            }
            Expectation::Eventually(it) | Expectation::Settles(it) => {
                (end(start, &it.within), vec![&it.that])
            }
            Expectation::Before(it) => (SimTime::MAX, vec![&it.first, &it.then]),
            Expectation::Count(it) => (end(SimTime::ZERO, &it.until), Vec::new()),
            Expectation::Requests(it) => (end(SimTime::ZERO, &it.until), Vec::new()),
            Expectation::Guarantee(_) => (SimTime::MAX, Vec::new()),
            Expectation::Upkeep(it) => (end(SimTime::ZERO, &it.until), Vec::new()),
        };
        Case {
            watches: predicates.into_iter().map(Watch::new).collect(),
            expectation: Arc::new(expectation),
            start,
            end,
            is_open: false,
            decided: None,
            since: [None; 2],
            failing: (start, String::new()),
            counters: Counters::default(),
        }
    }

    /// Its edges, each with the first moment whose events come after it.
    ///
    /// A predicate's window opens on the state after everything that is due at its start. A step at the
    /// end of `always`, `never` and `upkeep` belongs to what comes after; other windows include their end.
    pub(super) fn edges(&self) -> impl Iterator<Item = (SimTime, Edge)> {
        let after = |at: SimTime| at + Span::nanos(1);
        let opens = if self.watches.is_empty() { self.start } else { after(self.start) };
        let closes = (self.end < SimTime::MAX).then_some(self.end).and_then(|end| {
            match self.expectation.as_ref() {
                Expectation::Always(_) | Expectation::Never(_) | Expectation::Upkeep(_) => {
                    Some(end.max(opens))
                }
                Expectation::Eventually(_) | Expectation::Requests(_) | Expectation::Count(_) => {
                    Some(after(end))
                }
                // It must go on holding until the run ends.
                Expectation::Settles(_) | Expectation::Before(_) | Expectation::Guarantee(_) => {
                    None
                }
            }
        });
        [(opens, Edge::Opens)].into_iter().chain(closes.map(|at| (at, Edge::Closes)))
    }

    /// Whether a change can still matter to it.
    pub(super) fn is_watching(&self) -> bool {
        self.is_open && self.decided.is_none()
    }

    /// Whether it is decided, and held.
    pub(super) fn has_held(&self) -> bool {
        matches!(self.decided, Some(Outcome::Held(_)))
    }

    /// Whether it reads what the observation of a large cluster would not keep.
    pub(super) fn needs_details(&self) -> bool {
        if let Expectation::Requests(it) = self.expectation.as_ref() {
            return it.pods_at_most.or(it.pods_at_least).is_some();
        }
        matches!(self.expectation.as_ref(), Expectation::Count(_))
    }

    /// Passes an edge of the window; `seen` is the state at that edge.
    pub(super) fn pass(&mut self, edge: Edge, seen: &Observation) {
        match edge {
            Edge::Opens => {
                self.is_open = true;
                if let Expectation::Requests(it) = self.expectation.as_ref() {
                    self.counters = Counters::of(it, seen);
                }
                self.evaluate(self.start, seen);
            }
            // Every change inside the window was evaluated, the last one included.
            Edge::Closes => self.decided = Some(self.outcome(self.end, seen)),
        }
    }

    /// Evaluates its predicates on the state at `now`.
    pub(super) fn evaluate(&mut self, now: SimTime, seen: &Observation) {
        let Some(watch) = self.watches.first_mut() else { return };
        let (held, text) = watch.evaluate(seen);
        match self.expectation.as_ref() {
            Expectation::Always(_) | Expectation::Never(_) => {
                if held != matches!(self.expectation.as_ref(), Expectation::Always(_)) {
                    self.decided = Some(broken(now, text));
                }
            }
            Expectation::Eventually(_) if held => self.decided = Some(Outcome::Held(Some(now))),
            Expectation::Settles(_) if held => self.since[0] = self.since[0].or(Some(now)),
            Expectation::Eventually(_) | Expectation::Settles(_) => {
                let began = if self.since[0].take().is_some() { now } else { self.failing.0 };
                self.failing = (began, text);
            }
            Expectation::Before(_) => {
                let then = self.watches.last_mut().is_some_and(|then| then.evaluate(seen).0);
                for (since, held) in self.since.iter_mut().zip([held, then]) {
                    *since = since.or(held.then_some(now));
                }
                if self.since.iter().all(Option::is_some) {
                    self.decided = Some(self.outcome(now, seen));
                }
            }
            Expectation::Count(_)
            | Expectation::Guarantee(_)
            | Expectation::Requests(_)
            | Expectation::Upkeep(_) => {}
        }
    }

    /// The outcome if the run ended at `now`.
    pub(super) fn outcome(&self, now: SimTime, seen: &Observation) -> Outcome {
        if let Some(decided) = &self.decided {
            return decided.clone();
        }
        let at = self.end.min(now);
        let (failed_at, last_seen) = &self.failing;
        match self.expectation.as_ref() {
            Expectation::Always(_) | Expectation::Never(_) => Outcome::Held(None),
            Expectation::Eventually(_) => broken(at, last_seen.clone()),
            Expectation::Settles(_) => match self.since[0].filter(|since| *since <= self.end) {
                Some(since) => Outcome::Held(Some(since)),
                None => broken(at.max(*failed_at).min(now), last_seen.clone()),
            },
            Expectation::Before(_) => match self.since {
                [Some(first), Some(then)] if first <= then => Outcome::Held(Some(first)),
                [first, then] => {
                    let text = |at: Option<SimTime>| at.map_or("-".into(), |at| at.to_string());
                    broken(at, format!("first: {}, then: {}", text(first), text(then)))
                }
            },
            Expectation::Count(it) => count(it, (self.start, at), seen),
            Expectation::Requests(it) => {
                // Before its window opens, it has seen no request.
                let unopened = (!self.is_open).then(|| Counters::of(it, seen));
                let before = unopened.as_ref().unwrap_or(&self.counters);
                requests_expectation::violation(it, (self.start, before), seen)
                    .map_or(Outcome::Held(None), |text| broken(at, text))
            }
            // Its checker needs the machines too, so a `Run` puts the real outcome in this place.
            Expectation::Guarantee(_) => broken(at, "not seen".to_owned()),
            Expectation::Upkeep(it) => {
                let kept = OperatingCost::of(seen, at);
                if kept.fits(it) { Outcome::Held(None) } else { broken(at, kept.to_string()) }
            }
        }
    }
}

fn broken(at: SimTime, seen: String) -> Outcome {
    Outcome::Broken(Finding { at, seen, about: None })
}

/// Counts Events. One too many has its own moment and object; one too few has the window's end.
fn count(it: &Count, (start, end): (SimTime, SimTime), seen: &Observation) -> Outcome {
    let Events::Event(filter) = &it.of;
    let count = seen.metrics.events_between(start, end, |event| event_fits(filter, event));
    let fits = it.at_least.is_none_or(|least| count >= least)
        && it.at_most.is_none_or(|most| count <= most)
        && it.exactly.is_none_or(|exactly| count == exactly);
    if fits {
        return Outcome::Held(None);
    }
    let most = it.at_most.or(it.exactly).filter(|most| count > *most);
    let beyond = most.and_then(|most| {
        seen.metrics.event_beyond(most, (start, end), |event| event_fits(filter, event))
    });
    let Some((at, event)) = beyond else { return broken(end, count.to_string()) };
    let of = &event.involved_object;
    let key = ObjectKey::new(of.namespace.as_str(), of.name.as_str());
    Outcome::Broken(Finding { at, seen: count.to_string(), about: Some((of.kind, key)) })
}
