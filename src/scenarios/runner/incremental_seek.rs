//! Incremental seeking in a timeline, for front ends that must not block.
//!
//! A seek restores the nearest known state and replays from there in batches. Each batch needs only the
//! target, so a seek can be abandoned at any point, leaving the cursor in a valid state. Blocking operations
//! (`seek`, `first`, …) use one unbounded batch.

use crate::api::Kind;
use crate::kernel::SimTime;
use crate::observe::{FactId, Observation};
use crate::scenario::expect::predicate::Predicate;

use super::predicate_evaluation::evaluate_predicate;
use super::run::Run;
use super::timeline::{Timeline, TimelinePosition, fact_count, position_of};

/// The target of a seek.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum SeekTarget {
    /// The state after all events due at or before this time.
    Time(SimTime),
    /// The state after this many steps, or the end of the run if that is earlier.
    Step(u64),
    /// The state immediately after this fact.
    Fact(FactId),
    /// A previous cursor position. Another release may have stored it and counted steps differently, so the seek never
    /// passes its time.
    Back(TimelinePosition),
}

/// The status of an incremental search.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum SearchStatus {
    /// The search is still in progress.
    NotYet,
    /// The search found a match and moved the timeline cursor to this position.
    At(TimelinePosition),
    /// Not found; the cursor is back at its original position.
    Nothing,
}

/// A search for the first or last moment at which a predicate becomes true.
#[derive(Clone, Debug)]
pub struct PredicateSearch {
    predicate: Predicate,
    first: bool,
    /// The cursor position when the search started.
    origin: TimelinePosition,
    started: bool,
    was_true: bool,
    last_change: Option<u64>,
    found: Option<TimelinePosition>,
    /// The final cursor position, set once the scan is complete.
    target: Option<SeekTarget>,
}

impl PredicateSearch {
    /// Evaluates the predicate and returns the cost in steps.
    fn evaluate_and_return_cost(&mut self, run: &Run) -> u64 {
        let Some(observation) =
            run.seen().filter(|observation| self.last_change != Some(observation.changes()))
        else {
            return 0;
        };
        self.last_change = Some(observation.changes());
        let holds_now = evaluate_predicate(&self.predicate, observation).holds;
        if holds_now && !self.was_true {
            self.found = Some(position_of(run));
        }
        self.was_true = holds_now;
        evaluation_cost(&self.predicate, observation)
    }
}

/// The cost of an evaluation in steps. Some predicates scan all objects of a kind.
fn evaluation_cost(predicate: &Predicate, observation: &Observation) -> u64 {
    let all =
        |kind: Kind| 1 + u64::try_from(observation.model.count(kind)).unwrap_or(u64::MAX) / 16;
    match predicate {
        Predicate::Ready(spec) | Predicate::Available(spec) => {
            let kind = spec.of.value.kind;
            if matches!(kind, Kind::Pod | Kind::Node) { all(kind) } else { 1 }
        }
        Predicate::Pods(_) | Predicate::Data(_) => all(Kind::Pod),
        Predicate::Event(_) => all(Kind::Event),
        Predicate::Endpoints(_) => all(Kind::EndpointSlice),
        Predicate::Exists(spec) | Predicate::Encrypted(spec) => all(spec.of.value.kind),
        Predicate::Condition(spec) => all(spec.of.value.kind),
        Predicate::All(parts) | Predicate::Any(parts) => {
            parts.iter().map(|part| evaluation_cost(part, observation)).sum()
        }
        Predicate::Not(part) => evaluation_cost(part, observation),
        Predicate::RolledOut(_)
        | Predicate::Leader(_)
        | Predicate::Tainted(_)
        | Predicate::Cordoned(_)
        | Predicate::Can(_)
        | Predicate::WhoCan(_)
        | Predicate::Answer(_)
        | Predicate::Holds(_)
        | Predicate::Etcd(_)
        | Predicate::Linearizable(_)
        | Predicate::Audited(_)
        | Predicate::Field(_) => 1,
    }
}

/// A view of another point in time that does not move the cursor.
#[derive(Clone, Debug)]
pub struct TimelinePreview {
    run: Run,
    to: SimTime,
}

impl TimelinePreview {
    /// Advances by at most `steps` steps. Returns `true` once the target is reached.
    pub fn go_on(&mut self, steps: u64) -> bool {
        for _ in 0..steps {
            if !self.run.step_until(self.to) {
                idle_until(&mut self.run, self.to);
                return true;
            }
        }
        false
    }

    /// The run at the preview's current position.
    pub fn run(&self) -> &Run {
        &self.run
    }
}

/// Advances the clock to `at`, once all due events have run.
fn idle_until(run: &mut Run, at: SimTime) {
    if at >= run.plan().until {
        run.play_until(at);
    } else {
        run.wait_until(at);
    }
}

impl Timeline {
    /// Advances toward `goal` by at most `steps` steps. Returns `true` once it is reached.
    ///
    /// No seek state is kept between calls.
    pub fn go_on(&mut self, goal: SeekTarget, steps: u64) -> bool {
        match goal {
            SeekTarget::Time(at) => self.advance_to_time(at, steps),
            SeekTarget::Step(step) => {
                if self.cursor.steps() != step {
                    // The clock of the furthest simulated state may be ahead of the time of its last step.
                    self.restore_nearest_state(
                        |run| run.steps() <= step,
                        |furthest| furthest.steps() < step,
                    );
                }
                self.step_while(|run| run.steps() < step, self.end(), steps)
            }
            SeekTarget::Fact(id) => {
                let before = |run: &Run| fact_count(run) <= id.0;
                self.restore_nearest_state(before, before);
                self.step_while(|run| fact_count(run) <= id.0, self.end(), steps)
            }
            SeekTarget::Back(to) => {
                let before = |run: &Run| run.steps() <= to.step && run.now() <= to.at;
                self.restore_nearest_state(before, before);
                if !self.step_while(|run| run.steps() < to.step, to.at.min(self.end()), steps) {
                    return false;
                }
                let waited = self.cursor().at < to.at || to.at >= self.end();
                !waited || self.advance_to_time(to.at, steps)
            }
        }
    }

    fn advance_to_time(&mut self, at: SimTime, steps: u64) -> bool {
        let at = at.min(self.end());
        let before = |run: &Run| run.now() <= at;
        self.restore_nearest_state(before, before);
        for _ in 0..steps {
            if !self.step_to(at) {
                idle_until(&mut self.cursor, at);
                return true;
            }
        }
        false
    }

    /// Advances the run while `before` returns true. Returns `true` when it reaches the target, or when
    /// nothing more is due up to `until`.
    fn step_while(&mut self, before: impl Fn(&Run) -> bool, until: SimTime, steps: u64) -> bool {
        for _ in 0..steps {
            if !before(&self.cursor) || !self.step_to(until) {
                return true;
            }
        }
        !before(&self.cursor)
    }

    /// Moves the cursor to the latest known state that precedes the target.
    ///
    /// If the furthest simulated state satisfies `before`, it becomes the current state without being copied.
    fn restore_nearest_state(
        &mut self,
        is_usable: impl Fn(&Run) -> bool,
        before: impl Fn(&Run) -> bool,
    ) {
        if self.frontier.as_deref().is_some_and(before) {
            if let Some(furthest) = self.frontier.take() {
                self.cursor = *furthest;
            }
            return;
        }
        let checkpoint = self.checkpoints.last_matching(&is_usable);
        if !is_usable(&self.cursor) || checkpoint.steps() > self.cursor.steps() {
            let checkpoint = checkpoint.clone();
            self.restore_checkpoint(checkpoint);
        }
    }

    /// Moves the cursor to the furthest simulated state.
    pub fn go_to_frontier(&mut self) {
        if let Some(furthest) = self.frontier.take() {
            self.cursor = *furthest;
        }
    }

    /// Starts a search for the first (if `first`) or last moment at which `predicate` becomes true.
    pub fn begin_search(&self, predicate: &Predicate, first: bool) -> PredicateSearch {
        let (predicate, origin) = (predicate.clone(), self.cursor());
        let (started, was_true, last_change, found, target) = (false, false, None, None, None);
        PredicateSearch { predicate, first, origin, started, was_true, last_change, found, target }
    }

    /// Continues a search for about `steps` steps.
    ///
    /// The search moves the cursor from the start of the run; abandoning it leaves the cursor where the
    /// search stopped.
    pub fn search_on(&mut self, search: &mut PredicateSearch, steps: u64) -> SearchStatus {
        if !search.started {
            search.started = true;
            let initial = self.checkpoints.first().clone();
            self.restore_checkpoint(initial);
        }
        let mut left = steps;
        while search.target.is_none() {
            left = left.saturating_sub(search.evaluate_and_return_cost(&self.cursor));
            let found = search.found.filter(|_| search.first);
            if found.is_some() || !self.forward() {
                let target = search.found.map(|found| SeekTarget::Step(found.step));
                search.target = Some(target.unwrap_or(SeekTarget::Back(search.origin)));
            } else if left <= 1 {
                return SearchStatus::NotYet;
            }
            left = left.saturating_sub(1);
        }
        let arrived = search.target.is_none_or(|target| self.go_on(target, left));
        match search.found {
            _ if !arrived => SearchStatus::NotYet,
            Some(found) => SearchStatus::At(found),
            None => SearchStatus::Nothing,
        }
    }

    /// Starts a preview of time `to` from the nearest earlier known state.
    pub fn scout(&self, to: SimTime) -> TimelinePreview {
        let to = to.min(self.end());
        let is_usable = |run: &&Run| run.now() <= to;
        let candidate = [self.known(), &self.cursor].into_iter().find(is_usable);
        let checkpoint = self.checkpoints.last_matching(|run| run.now() <= to);
        let nearest = candidate.filter(|candidate| candidate.steps() >= checkpoint.steps());
        let run =
            nearest.map_or_else(|| self.sync_checkpoint_actions(checkpoint.clone()), Run::clone);
        TimelinePreview { run, to }
    }
}
