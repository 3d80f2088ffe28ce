//! Caches the results of a predicate's leaves and re-evaluates only stale ones.

use std::sync::Arc;

use crate::api::{Object, Str};
use crate::kernel::SimTime;
use crate::observe::invalidation_journal::JournalEntry;
use crate::observe::{CommittedState, ObjectChange, Observation};
use crate::predicate_evaluation::incremental_counts::MatchCount;
use crate::predicate_evaluation::past_matches::{evaluate_audit_event, evaluate_within};
use crate::predicate_evaluation::{
    Evaluation, evaluate_composite, evaluate_predicate, event_matches, event_result,
    holds_with_leaves, signed_leaves,
};
use crate::scenario::expect::predicate::Predicate;

use super::partial_match::FittingMatches;
use super::predicate_dependencies::pattern_of;
use super::samples::is_sample;

#[derive(Clone, Debug)]
pub(super) struct CachedPredicate {
    pub(super) predicate: Arc<Predicate>,
    /// The leaves, in left-to-right order.
    pub(super) leaves: Vec<CachedLeaf>,
}

/// A predicate other than `all`, `any` and `not`.
#[derive(Clone, Debug)]
pub(super) struct CachedLeaf {
    pub(super) predicate: Arc<Predicate>,
    /// `None` when the cached result is stale.
    result: Option<Evaluation>,
    tally: Option<MatchCount>,
    fitting: Option<Box<FittingMatches>>,
    /// If set, a predicate about the past ignores the matches from before this time.
    since: Option<SimTime>,
    /// Whether the predicate has had something to examine since the window opened: a ready pod for
    /// `data`, or a number for a `field` with bounds.
    pub(super) has_sample: bool,
}

impl CachedPredicate {
    pub(super) fn new(predicate: &Predicate) -> CachedPredicate {
        let predicate = Arc::new(predicate.clone());
        let mut leaves = Vec::new();
        evaluate_composite(&predicate, &mut |leaf| {
            let is_root = std::ptr::eq(leaf, predicate.as_ref());
            let predicate = if is_root { predicate.clone() } else { Arc::new(leaf.clone()) };
            leaves.push(CachedLeaf {
                predicate,
                result: None,
                tally: None,
                fitting: None,
                since: None,
                has_sample: false,
            });
            Evaluation::default()
        });
        CachedPredicate { predicate, leaves }
    }

    pub(super) fn evaluate(&mut self, observation: &Observation) -> Evaluation {
        let mut leaves = self.leaves.iter_mut();
        evaluate_composite(&self.predicate, &mut |_| {
            leaves.next().map(|leaf| leaf.evaluate(observation)).unwrap_or_default()
        })
    }

    /// Starts tracking which individual objects satisfy each leaf predicate (one without `all`, `any` or
    /// `not`) that has a name pattern and must be false for the whole predicate to equal `wanted`.
    pub(super) fn track_partial_matches(&mut self, wanted: bool) {
        for (leaf, (predicate, wanted)) in
            self.leaves.iter_mut().zip(signed_leaves(&self.predicate, wanted))
        {
            leaf.fitting = if wanted { None } else { FittingMatches::new(predicate) };
        }
    }

    /// Returns an object that satisfies a leaf predicate on its own. The object is returned only if the whole
    /// predicate would differ from `wanted` with each name pattern read as "any object" instead of "all
    /// objects".
    pub(super) fn find_partial_match(
        &mut self,
        wanted: bool,
        observation: &Observation,
    ) -> Option<Str> {
        let first = |leaf: &mut CachedLeaf| leaf.fitting.as_mut()?.first(observation);
        let name = self.leaves.iter_mut().find_map(first)?;
        let results = self
            .leaves
            .iter_mut()
            .map(|leaf| first(leaf).is_some() || leaf.evaluate(observation).holds);
        (holds_with_leaves(&self.predicate, results) != wanted).then_some(name)
    }

    /// Forgets what was evaluated before the window.
    pub(super) fn open(&mut self) {
        self.invalidate();
        self.leaves.iter_mut().for_each(|leaf| leaf.has_sample = false);
    }

    /// Makes the predicates about the past ignore the matches from before `start`.
    pub(super) fn ignore_matches_before(&mut self, start: SimTime) {
        self.invalidate();
        self.leaves.iter_mut().for_each(|leaf| leaf.since = Some(start));
    }

    /// Drops every cached result.
    pub(super) fn invalidate(&mut self) {
        for leaf in &mut self.leaves {
            leaf.invalidate();
            leaf.fitting.iter_mut().for_each(|fitting| fitting.invalidate());
        }
    }
}

impl CachedLeaf {
    fn evaluate(&mut self, observation: &Observation) -> Evaluation {
        if let Some(result) = &self.result {
            return result.clone();
        }
        self.tally = self
            .tally
            .or_else(|| MatchCount::count_from_scratch(&self.predicate, &observation.model));
        let counted = self.tally.and_then(|tally| tally.evaluate_from_counts(&self.predicate));
        let result = counted
            .or_else(|| evaluate_within(&self.predicate, (self.since?, SimTime::MAX), observation))
            .unwrap_or_else(|| evaluate_predicate(&self.predicate, observation));
        self.has_sample = self.has_sample || is_sample(&self.predicate, &result.observed);
        self.result.insert(result).clone()
    }

    fn invalidate(&mut self) {
        (self.result, self.tally) = (None, None);
    }

    /// Applies a relevant journal entry. Returns whether the result may have changed.
    pub(super) fn apply_journal_entry(
        &mut self,
        entry: &JournalEntry,
        model: &CommittedState,
    ) -> bool {
        self.fitting.iter_mut().for_each(|fitting| fitting.apply_journal_entry(entry));
        if let (Predicate::Audited(spec), JournalEntry::Audit(event)) = (&*self.predicate, entry) {
            return evaluate_audit_event(spec, event)
                .is_some_and(|result| self.latch_result(result));
        }
        if let JournalEntry::Object(change) = entry {
            return self.apply_object_change(change, model);
        }
        self.invalidate();
        true
    }

    fn apply_object_change(&mut self, change: &ObjectChange, model: &CommittedState) -> bool {
        if let Predicate::Event(filter) = &*self.predicate {
            let fits =
                matches!(&change.new, Some(Object::Event(new)) if event_matches(filter, new));
            return fits && self.latch_result(event_result(true));
        }
        if let Some(tally) = &mut self.tally
            && MatchCount::counted_kind(&self.predicate) == Some(change.kind)
        {
            let altered = tally.apply_change(&self.predicate, change, model);
            self.result.take_if(|_| altered);
            return altered;
        }
        let key = &change.key;
        let is_read = pattern_of(&self.predicate)
            .is_none_or(|pattern| pattern.matches(change.kind, &key.namespace, &key.name));
        if is_read {
            self.invalidate();
        }
        is_read
    }

    /// Stores the result of a predicate that can never become false again after it is true. Returns `true`
    /// the first time the result is stored.
    fn latch_result(&mut self, result: Evaluation) -> bool {
        let is_new = self.result.as_ref().is_none_or(|result| !result.holds);
        if is_new {
            self.result = Some(result);
        }
        is_new
    }
}
