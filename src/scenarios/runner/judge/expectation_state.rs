//! The state machine of one expectation.

use std::sync::Arc;

use crate::api::{ObjectKey, Str};
use crate::kernel::{SimTime, Span};
use crate::observe::Observation;
use crate::observe::invalidation_journal::FinishedRequest;
use crate::observed_value::ObservedValue;
use crate::operating_cost::OperatingCost;
use crate::predicate_evaluation::{Evaluation, event_matches};
use crate::scenario::expect::count::{Count, Events};
use crate::scenario::expect::{Expectation, ExpectationSpec as _};
use crate::scenario::scalar_types::Duration;
use crate::scenario::syntax_tree::spanned::Spanned;

use super::cached_predicate::CachedPredicate;
use super::elections_expectation::{check_elections, first_surplus_election};
use super::provisional_result::{PendingUpdates, ProvisionalResult};
use super::requests_expectation::RequestCounters;
use super::{ExpectationFailure, ExpectationOutcome, SlowRequests};

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum WindowEdge {
    Opens,
    Closes,
}

#[derive(Clone, Debug)]
pub(super) struct ExpectationState {
    /// The expectation's definition, which is shared by all checkpoints.
    pub(super) expectation: Arc<Expectation>,
    pub(super) start: SimTime,
    pub(super) end: SimTime,
    /// The cached predicates. A `before` expectation has two, and a counting expectation has none.
    pub(super) predicates: Vec<CachedPredicate>,
    pub(super) is_open: bool,
    /// The outcome, once it is final.
    decided: Option<ExpectationOutcome>,
    /// The time since which each predicate has been true. For a `before` expectation, this is the time at
    /// which the predicate first became true.
    since: [Option<SimTime>; 2],
    /// When the predicate last started failing, and the last value observed while failing.
    failing: (SimTime, ObservedValue),
    pub(super) counters: RequestCounters,
    /// The result of an `eventually` expectation while a command in flight can still invalidate it.
    provisional: Option<ProvisionalResult>,
    pub(super) pending_updates: PendingUpdates,
    /// The first object that satisfied the predicate on its own, with the time. The expectation would have
    /// failed if its name pattern were read as "any object" instead of "all objects".
    pub(super) partial_match: Option<(SimTime, Str)>,
}

impl ExpectationState {
    pub(super) fn new(expectation: Expectation) -> ExpectationState {
        let start = SimTime::ZERO + expectation.begins().0;
        let end = |base: SimTime, span: &Option<Spanned<Duration>>| {
            span.as_ref().map_or(SimTime::MAX, |span| base + span.value.0)
        };
        let (end, predicates) = match &expectation {
            Expectation::Always(spec) | Expectation::Never(spec) => {
                (end(SimTime::ZERO, &spec.until), vec![&spec.that])
            }
            Expectation::Eventually(spec) | Expectation::Settles(spec) => {
                (end(start, &spec.within), vec![&spec.that])
            }
            Expectation::Before(spec) => (SimTime::MAX, vec![&spec.first, &spec.then]),
            Expectation::Count(spec) => (end(SimTime::ZERO, &spec.until), Vec::new()),
            Expectation::Elections(spec) => (end(SimTime::ZERO, &spec.until), Vec::new()),
            Expectation::Requests(spec) => (end(SimTime::ZERO, &spec.until), Vec::new()),
            Expectation::Guarantee(_) => (SimTime::MAX, Vec::new()),
            Expectation::Upkeep(spec) => (end(SimTime::ZERO, &spec.until), Vec::new()),
        };
        let mut predicates: Vec<_> = predicates.into_iter().map(CachedPredicate::new).collect();
        if let Expectation::Always(_) | Expectation::Never(_) | Expectation::Settles(_) =
            &expectation
        {
            predicates[0].track_partial_matches(!matches!(expectation, Expectation::Never(_)));
        }
        ExpectationState {
            predicates,
            expectation: Arc::new(expectation),
            start,
            end,
            is_open: false,
            decided: None,
            since: [None; 2],
            failing: (start, ObservedValue::Nothing),
            counters: RequestCounters::default(),
            provisional: None,
            pending_updates: PendingUpdates::default(),
            partial_match: None,
        }
    }

    /// Returns the times at which the expectation's window opens and closes. Each boundary takes effect
    /// before any event at the returned time.
    ///
    /// A predicate's window opens after all events due at its start. The windows of `always`, `never` and
    /// `upkeep` exclude steps at their end time; other windows include them.
    pub(super) fn window_boundaries(&self) -> impl Iterator<Item = (SimTime, WindowEdge)> {
        let after = |at: SimTime| at + Span::nanos(1);
        let opens = if self.predicates.is_empty() { self.start } else { after(self.start) };
        let closes = (self.end < SimTime::MAX).then_some(self.end).and_then(|end| {
            match self.expectation.as_ref() {
                Expectation::Always(_) | Expectation::Never(_) | Expectation::Upkeep(_) => {
                    Some(end.max(opens))
                }
                Expectation::Eventually(_)
                | Expectation::Requests(_)
                | Expectation::Count(_)
                | Expectation::Elections(_) => Some(after(end)),
                // `settles` must keep holding until the run ends.
                Expectation::Settles(_) | Expectation::Before(_) | Expectation::Guarantee(_) => {
                    None
                }
            }
        });
        [(opens, WindowEdge::Opens)].into_iter().chain(closes.map(|at| (at, WindowEdge::Closes)))
    }

    /// Whether changes can still affect the outcome.
    pub(super) fn is_open_and_undecided(&self) -> bool {
        self.is_open && (self.decided.is_none() || self.provisional.is_some())
    }

    /// The slow requests, if they violate the expectation's latency bound.
    pub(super) fn slow_requests(&self) -> Option<SlowRequests> {
        let Expectation::Requests(spec) = self.expectation.as_ref() else { return None };
        self.counters.slow_requests(spec)
    }

    pub(super) fn counts_requests(&self) -> bool {
        matches!(self.expectation.as_ref(), Expectation::Requests(_))
    }

    /// Counts a request that began or ended in the window.
    pub(super) fn record_request(&mut self, request: &FinishedRequest) {
        if let Expectation::Requests(spec) = self.expectation.as_ref()
            && ((self.start..self.end).contains(&request.sent)
                || (self.start..=self.end).contains(&request.ended))
        {
            self.counters.record(spec, request);
        }
    }

    /// Invalidates the cached predicates and recomputes the request totals, after the evaluator has missed
    /// some of the run's recorded changes.
    pub(super) fn resynchronize(&mut self, now: SimTime, observation: &Observation) {
        self.predicates.iter_mut().for_each(CachedPredicate::invalidate);
        if let Expectation::Requests(spec) = self.expectation.as_ref()
            && self.is_open
            && now <= self.end
        {
            self.counters.catch_up(spec, observation);
        }
    }

    pub(super) fn is_decided(&self) -> bool {
        self.decided.is_some()
    }

    pub(super) fn has_held(&self) -> bool {
        matches!(self.decided, Some(ExpectationOutcome::Held(_)))
    }

    /// Whether the expectation is certain to fail, regardless of what happens after `now`.
    pub(super) fn has_failed(&self, now: SimTime, observation: &Observation) -> bool {
        if let Some(outcome) = &self.decided {
            return outcome.is_broken();
        }
        match self.expectation.as_ref() {
            _ if !self.is_open => false,
            Expectation::Settles(_) => now > self.end && self.outcome(now, observation).is_broken(),
            Expectation::Requests(spec) => self.counters.has_lost_too_many(spec),
            Expectation::Elections(spec) => {
                first_surplus_election(spec, self.start..=now, observation).is_some()
            }
            // A `count` failure has `about` set only if there are too many Events, as opposed to too few.
            // That failure is final, because the count cannot decrease.
            Expectation::Count(_) => matches!(
                self.outcome(now, observation),
                ExpectationOutcome::Broken(ExpectationFailure { about: Some(_), .. })
            ),
            Expectation::Always(_)
            | Expectation::Never(_)
            | Expectation::Eventually(_)
            | Expectation::Before(_)
            | Expectation::Guarantee(_)
            | Expectation::Upkeep(_) => false,
        }
    }

    /// Whether the expectation needs details that are not normally recorded for large clusters.
    pub(super) fn needs_details(&self) -> bool {
        matches!(self.expectation.as_ref(), Expectation::Count(_))
    }

    /// Handles a window boundary. `observation` is the state at that time.
    pub(super) fn on_window_boundary(&mut self, edge: WindowEdge, observation: &Observation) {
        match edge {
            WindowEdge::Opens => {
                self.is_open = true;
                if let Expectation::Requests(spec) = self.expectation.as_ref() {
                    self.counters.open(spec, observation);
                }
                self.evaluate(self.start, observation);
            }
            // Do not decide the outcome yet, because the requests that are still in flight can affect it.
            WindowEdge::Closes if self.counts_requests() => {}
            // All changes within the time window have already been evaluated, including the last one. A
            // provisional result remains provisional, because the pending write can arrive after the window.
            WindowEdge::Closes => self.decided = Some(self.outcome(self.end, observation)),
        }
    }

    pub(super) fn evaluate(&mut self, now: SimTime, observation: &Observation) {
        let Some(watch) = self.predicates.first_mut() else { return };
        let Evaluation { holds, observed } = watch.evaluate(observation);
        if let Some(result) = &self.provisional {
            if result.is_final(observation) {
                self.provisional = None;
                return;
            } else if holds || !result.is_outdated(watch, observation) {
                return;
            }
            (self.decided, self.provisional) = (None, None);
            if now > self.end {
                self.decided = Some(ExpectationOutcome::violated(self.end, observed));
                return;
            }
        }
        match self.expectation.as_ref() {
            Expectation::Always(_) | Expectation::Never(_) => {
                let wanted = matches!(self.expectation.as_ref(), Expectation::Always(_));
                if holds != wanted {
                    self.decided = Some(ExpectationOutcome::violated(now, observed));
                } else if self.partial_match.is_none() {
                    self.partial_match =
                        watch.find_partial_match(wanted, observation).map(|name| (now, name));
                }
            }
            Expectation::Eventually(_) if holds => {
                self.decided = Some(ExpectationOutcome::Held(Some(now)));
                self.provisional = ProvisionalResult::new(now, watch, observation);
                self.pending_updates = PendingUpdates::new(watch, observation);
            }
            Expectation::Settles(_) if holds => {
                self.since[0] = self.since[0].or(Some(now));
                // Until the deadline, overwrite the partial match at each evaluation, because a temporary
                // partial match does not matter for `settles`.
                if now <= self.end || self.partial_match.is_none() {
                    self.partial_match =
                        watch.find_partial_match(true, observation).map(|name| (now, name));
                }
            }
            Expectation::Eventually(_) | Expectation::Settles(_) => {
                let began = if self.since[0].take().is_some() { now } else { self.failing.0 };
                self.failing = (began, observed);
            }
            Expectation::Before(_) => {
                let second = self
                    .predicates
                    .last_mut()
                    .is_some_and(|second| second.evaluate(observation).holds);
                for (since, holds) in self.since.iter_mut().zip([holds, second]) {
                    *since = since.or(holds.then_some(now));
                }
                if self.since.iter().all(Option::is_some) {
                    self.decided = Some(self.outcome(now, observation));
                }
            }
            Expectation::Count(_)
            | Expectation::Elections(_)
            | Expectation::Guarantee(_)
            | Expectation::Requests(_)
            | Expectation::Upkeep(_) => {}
        }
    }

    /// The outcome if the run ended at `now`.
    pub(super) fn outcome(&self, now: SimTime, observation: &Observation) -> ExpectationOutcome {
        if let Some(decided) = &self.decided {
            return decided.clone();
        }
        let at = self.end.min(now);
        let (failed_at, last_seen) = &self.failing;
        match self.expectation.as_ref() {
            Expectation::Always(_) | Expectation::Never(_) => ExpectationOutcome::Held(None),
            Expectation::Eventually(_) => ExpectationOutcome::violated(at, last_seen.clone()),
            Expectation::Settles(_) => match self.since[0].filter(|since| *since <= self.end) {
                Some(since) => ExpectationOutcome::Held(Some(since)),
                None => {
                    ExpectationOutcome::violated(at.max(*failed_at).min(now), last_seen.clone())
                }
            },
            Expectation::Before(_) => match self.since {
                [Some(first), Some(second)] if first <= second => {
                    ExpectationOutcome::Held(Some(first))
                }
                [first, then] => {
                    ExpectationOutcome::violated(at, ObservedValue::Order { first, then })
                }
            },
            Expectation::Count(spec) => check_event_count(spec, (self.start, at), observation),
            Expectation::Elections(spec) => check_elections(spec, self.start..=at, observation),
            Expectation::Requests(spec) => match self.counters.find_violation(spec) {
                Some(requests) => {
                    ExpectationOutcome::violated(at, ObservedValue::Requests(Box::new(requests)))
                }
                None => ExpectationOutcome::Held(None),
            },
            // Guarantees also need node state, so `Run` overwrites this placeholder.
            Expectation::Guarantee(_) => ExpectationOutcome::violated(at, ObservedValue::NotSeen),
            Expectation::Upkeep(spec) => {
                let cost = OperatingCost::of(observation, at);
                if cost.satisfies(spec) {
                    ExpectationOutcome::Held(None)
                } else {
                    ExpectationOutcome::violated(at, ObservedValue::Upkeep(Box::new(cost)))
                }
            }
        }
    }
}

/// Checks the number of matching Events. Too many Events are reported at the time of the Event that exceeds
/// the limit, and too few are reported at the end of the window.
fn check_event_count(
    spec: &Count,
    (start, end): (SimTime, SimTime),
    observation: &Observation,
) -> ExpectationOutcome {
    let Events::Event(filter) = &spec.of;
    let count =
        observation.metrics.events_between(start, end, |event| event_matches(filter, event));
    let fits = spec.at_least.is_none_or(|min| count >= min)
        && spec.at_most.is_none_or(|max| count <= max)
        && spec.exactly.is_none_or(|exactly| count == exactly);
    if fits {
        return ExpectationOutcome::Held(None);
    }
    let max = spec.at_most.or(spec.exactly).filter(|max| count > *max);
    let beyond = max.and_then(|max| {
        observation.metrics.event_beyond(max, (start, end), |event| event_matches(filter, event))
    });
    let Some((at, event)) = beyond else {
        return ExpectationOutcome::violated(end, ObservedValue::Events(count));
    };
    let object = &event.involved_object;
    let key = ObjectKey::new(object.namespace.as_str(), object.name.as_str());
    ExpectationOutcome::Broken(ExpectationFailure {
        at,
        observed: ObservedValue::Events(count),
        about: Some((object.kind, key)),
    })
}
