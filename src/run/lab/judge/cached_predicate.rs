//! A predicate with the cached results of its leaves, of which only the stale ones are evaluated again.

use std::sync::Arc;

use crate::api::Object;
use crate::lab::predicate_evaluation::incremental_counts::Tally;
use crate::lab::predicate_evaluation::{
    Evaluation, audit_match, combine, event_fits, event_seen, holds,
};
use crate::observe::invalidation_journal::JournalEntry;
use crate::observe::{CommittedState, ObjectChange, Observation};
use crate::scenario::expect::predicate::Predicate;

use super::predicate_dependencies::pattern_of;

/// One predicate of an expectation.
#[derive(Clone, Debug)]
pub(super) struct Watch {
    predicate: Arc<Predicate>,
    /// From left to right.
    pub(super) leaves: Vec<Leaf>,
}

/// A predicate other than `all`, `any` and `not`.
#[derive(Clone, Debug)]
pub(super) struct Leaf {
    pub(super) predicate: Arc<Predicate>,
    /// None while it is stale.
    result: Option<Evaluation>,
    tally: Option<Tally>,
}

impl Watch {
    pub(super) fn new(predicate: &Predicate) -> Watch {
        let predicate = Arc::new(predicate.clone());
        let mut leaves = Vec::new();
        combine(&predicate, &mut |leaf| {
            let is_whole = std::ptr::eq(leaf, predicate.as_ref());
            let predicate = if is_whole { predicate.clone() } else { Arc::new(leaf.clone()) };
            leaves.push(Leaf { predicate, result: None, tally: None });
            Evaluation::default()
        });
        Watch { predicate, leaves }
    }

    /// The result on the present state.
    pub(super) fn evaluate(&mut self, seen: &Observation) -> Evaluation {
        let mut leaves = self.leaves.iter_mut();
        combine(&self.predicate, &mut |_| {
            leaves.next().map(|leaf| leaf.evaluate(seen)).unwrap_or_default()
        })
    }

    /// Drops every cached result.
    pub(super) fn invalidate(&mut self) {
        self.leaves.iter_mut().for_each(Leaf::invalidate);
    }
}

impl Leaf {
    fn evaluate(&mut self, seen: &Observation) -> Evaluation {
        if let Some(result) = &self.result {
            return result.clone();
        }
        self.tally = self.tally.or_else(|| Tally::count(&self.predicate, &seen.model));
        let counted = self.tally.and_then(|tally| tally.result(&self.predicate));
        self.result.insert(counted.unwrap_or_else(|| holds(&self.predicate, seen))).clone()
    }

    fn invalidate(&mut self) {
        (self.result, self.tally) = (None, None);
    }

    /// Takes in a journal entry of one of its topics; whether the result may have changed.
    pub(super) fn notice(&mut self, entry: &JournalEntry, model: &CommittedState) -> bool {
        if let (Predicate::Audited(what), JournalEntry::Audit(event)) = (&*self.predicate, entry) {
            return audit_match(what, event).is_some_and(|result| self.latch(result));
        }
        if let JournalEntry::Object(change) = entry {
            return self.notice_change(change, model);
        }
        self.invalidate();
        true
    }

    fn notice_change(&mut self, change: &ObjectChange, model: &CommittedState) -> bool {
        if let Predicate::Event(filter) = &*self.predicate {
            let fits = matches!(&change.new, Some(Object::Event(new)) if event_fits(filter, new));
            return fits && self.latch(event_seen(true));
        }
        if let Some(tally) = &mut self.tally
            && Tally::kind(&self.predicate) == Some(change.kind)
        {
            let altered = tally.follow(&self.predicate, change, model);
            self.result.take_if(|_| altered);
            return altered;
        }
        let key = &change.key;
        let is_read = pattern_of(&self.predicate)
            .is_none_or(|of| of.matches(change.kind, &key.namespace, &key.name));
        if is_read {
            self.invalidate();
        }
        is_read
    }

    /// Predicates about the past become true once and stay true; whether this was the first time.
    fn latch(&mut self, result: Evaluation) -> bool {
        let is_new = self.result.as_ref().is_none_or(|(held, _)| !held);
        if is_new {
            self.result = Some(result);
        }
        is_new
    }
}
