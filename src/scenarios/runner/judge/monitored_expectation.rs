//! Evaluates an expectation, and also records what its outcome rests on: the state from before a step, a match from
//! before the window, or no sample at all.
//!
//! None of this changes the outcome. The verdict reads it to decide whether the expectation tested anything.

use crate::kernel::SimTime;
use crate::observe::invalidation_journal::JournalEntry;
use crate::observe::{CommittedState, LoadSamples, Observation};
use crate::operating_cost::OperatingCost;
use crate::predicate_evaluation::past_matches::evaluate_within;
use crate::predicate_evaluation::{evaluate_predicate, holds_with_leaves, signed_leaves};
use crate::scenario::expect::Expectation;
use crate::scenario::expect::predicate::Predicate;
use crate::scenario::expect::upkeep::Upkeep;

use super::expectation_state::{ExpectationState, WindowEdge};
use super::prior_state::PriorState;
use super::samples::{MissingSample, SampleCheck, load_samples};

#[derive(Clone, Debug)]
pub(super) struct MonitoredExpectation {
    pub(super) state: ExpectationState,
    is_closed: bool,
    prior: PriorState,
    /// The same expectation without the matches from before its window. It exists only if there were some.
    without_earlier: Option<Box<ExpectationState>>,
    samples_at_opening: LoadSamples,
    samples: SamplesAtDecision,
    startup: Startup,
}

#[derive(Clone, Debug)]
enum SamplesAtDecision {
    Undecided,
    Present,
    Missing(MissingSample),
}

/// What followed the failure of an `always` or `never` at the very start of the run.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Startup {
    /// The expectation did not fail at the start.
    NoFailure,
    /// The predicate has not had the expected value yet.
    Unmet,
    /// The predicate first had the expected value at this time.
    Met(SimTime),
}

impl MonitoredExpectation {
    pub(super) fn new(expectation: Expectation) -> MonitoredExpectation {
        MonitoredExpectation {
            state: ExpectationState::new(expectation),
            is_closed: false,
            prior: PriorState::default(),
            without_earlier: None,
            samples_at_opening: LoadSamples::default(),
            samples: SamplesAtDecision::Undecided,
            startup: Startup::NoFailure,
        }
    }

    /// The value that the predicate must have.
    fn wanted(&self) -> bool {
        !matches!(*self.state.expectation, Expectation::Never(_))
    }

    /// Whether the predicate is followed although that cannot change the outcome.
    fn is_followed(&self) -> bool {
        self.prior.is_followed() || !self.is_closed && self.startup == Startup::Unmet
    }

    /// Passes a change to a leaf predicate. Returns whether the expectation must be evaluated again.
    pub(super) fn apply_journal_entry(
        &mut self,
        (predicate, leaf): (usize, usize),
        entry: &JournalEntry,
        model: &CommittedState,
    ) -> bool {
        let apply = |state: &mut ExpectationState| {
            state.predicates[predicate].leaves[leaf].apply_journal_entry(entry, model)
        };
        let is_read = self.state.is_open_and_undecided() || self.is_followed();
        let mut is_stale = is_read && apply(&mut self.state);
        if let Some(other) = &mut self.without_earlier
            && other.is_open_and_undecided()
        {
            is_stale |= apply(other);
        }
        is_stale
    }

    pub(super) fn resynchronize(&mut self, now: SimTime, observation: &Observation) {
        self.state.resynchronize(now, observation);
        if let Some(other) = &mut self.without_earlier {
            other.resynchronize(now, observation);
        }
    }

    pub(super) fn evaluate(&mut self, now: SimTime, observation: &Observation) {
        if self.state.is_open_and_undecided() {
            self.state.evaluate(now, observation);
        }
        if let Some(other) = &mut self.without_earlier
            && other.is_open_and_undecided()
        {
            other.evaluate(now, observation);
        }
        if self.is_followed() {
            let holds = self.state.predicates[0].evaluate(observation).holds;
            self.prior.update(now, holds, self.state.is_open);
            if self.startup == Startup::Unmet && holds == self.wanted() {
                self.startup = Startup::Met(now);
            }
        }
        self.record_samples(now, observation);
    }

    pub(super) fn on_window_boundary(&mut self, edge: WindowEdge, observation: &Observation) {
        let (start, end) = (self.state.start, self.state.end);
        if edge == WindowEdge::Opens {
            self.state.predicates.iter_mut().for_each(|predicate| predicate.open());
            self.samples_at_opening = load_samples(observation);
            let mut leaves = self.state.predicates.iter().flat_map(|cached| &cached.leaves);
            if start > SimTime::ZERO
                && leaves.any(|leaf| self.is_unrepeated_match(&leaf.predicate, start, observation))
            {
                let mut other = self.state.clone();
                other.predicates[0].ignore_matches_before(start);
                self.without_earlier = Some(Box::new(other));
            }
        }

        self.state.on_window_boundary(edge, observation);
        if let Some(other) = &mut self.without_earlier {
            other.on_window_boundary(edge, observation);
        }

        self.is_closed = edge == WindowEdge::Closes;
        let is_throughout =
            matches!(*self.state.expectation, Expectation::Always(_) | Expectation::Never(_));
        if is_throughout && start == SimTime::ZERO && !self.is_closed && self.state.is_decided() {
            self.startup = Startup::Unmet;
        }
        self.record_samples(if self.is_closed { end } else { start }, observation);
    }

    /// Call this just before a step is executed.
    pub(super) fn before_step(&mut self, now: SimTime, observation: &Observation) {
        let is_eventually = matches!(*self.state.expectation, Expectation::Eventually(_));
        if !is_eventually || now > self.state.start || self.prior.has_seen_step_at(now) {
            return;
        }
        // Changes are not passed on to a predicate that is not followed, so its cached result may be old.
        let predicate = &mut self.state.predicates[0];
        if !self.prior.is_followed() {
            predicate.invalidate();
        }
        self.prior.before_step(now, predicate.evaluate(observation).holds);
    }

    /// Whether the leaf is about the past and is true, but had no match from the window's start to `end`.
    fn is_unrepeated_match(
        &self,
        leaf: &Predicate,
        end: SimTime,
        observation: &Observation,
    ) -> bool {
        let within = evaluate_within(leaf, (self.state.start, end), observation);
        within.is_some_and(|result| !result.holds) && evaluate_predicate(leaf, observation).holds
    }

    fn record_samples(&mut self, now: SimTime, observation: &Observation) {
        if !self.state.is_decided() {
            self.samples = SamplesAtDecision::Undecided;
        } else if matches!(self.samples, SamplesAtDecision::Undecided) {
            let missing = self.find_missing_sample(now, observation);
            self.samples = missing.map_or(SamplesAtDecision::Present, SamplesAtDecision::Missing);
        }
    }

    fn find_missing_sample(
        &self,
        now: SimTime,
        observation: &Observation,
    ) -> Option<MissingSample> {
        if let Expectation::Requests(spec) = &*self.state.expectation {
            return self.state.counters.missing_sample(spec);
        }
        if let Expectation::Upkeep(spec) = &*self.state.expectation {
            let others = Upkeep { downtime_at_most: None, downtime_at_least: None, ..spec.clone() };
            let cost = OperatingCost::of(observation, now);
            let is_empty = cost.served + cost.lost == 0 && others != *spec;
            return (is_empty && cost.satisfies(&others)).then_some(MissingSample::Request);
        }
        if self.state.predicates.is_empty() {
            return None;
        }
        let check = SampleCheck {
            observation,
            at_opening: &self.samples_at_opening,
            is_broken: self.state.outcome(now, observation).is_broken(),
        };
        let mut predicates = self.state.predicates.iter();
        let leaf = predicates.find_map(|predicate| check.find_leaf(predicate, self.wanted()))?;
        Some(MissingSample::Predicate(leaf, now))
    }

    /// What the expectation had no sample of when it was decided, or would have none of if the run ended now.
    pub(super) fn missing_sample(
        &self,
        now: SimTime,
        observation: &Observation,
    ) -> Option<MissingSample> {
        match &self.samples {
            SamplesAtDecision::Undecided => self.find_missing_sample(now, observation),
            SamplesAtDecision::Present => None,
            SamplesAtDecision::Missing(missing) => Some(missing.clone()),
        }
    }

    /// The predicate about the past whose match from before the window decides the outcome on its own.
    pub(super) fn deciding_earlier_match(
        &self,
        now: SimTime,
        observation: &Observation,
    ) -> Option<&Predicate> {
        let is_broken = self.state.outcome(now, observation).is_broken();
        if self.without_earlier.as_ref()?.outcome(now, observation).is_broken() == is_broken {
            return None;
        }

        // In `all([event(…), ready(…)])`, an earlier Event is a precondition, and `ready` is still tested. So the
        // earlier matches must give the predicate its value even if every other leaf opposes it.
        let predicate = &self.state.predicates[0].predicate;
        let value = self.wanted() != is_broken;
        let leaves = signed_leaves(predicate, value);
        let is_earlier =
            |leaf: &Predicate| self.is_unrepeated_match(leaf, self.state.end, observation);
        let values = leaves.iter().map(|(leaf, needed)| is_earlier(leaf) || !needed);
        let alone = holds_with_leaves(predicate, values);
        let (leaf, _) = leaves.iter().find(|(leaf, needed)| *needed && is_earlier(leaf))?;
        (alone == value).then_some(*leaf)
    }

    pub(super) fn prior_state(&self) -> PriorState {
        self.prior
    }

    pub(super) fn startup(&self) -> Startup {
        self.startup
    }
}
