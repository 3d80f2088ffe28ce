//! The judge: evaluates expectations over time.
//!
//! An expectation is evaluated when its window opens, whenever something that it reads has changed, and
//! when its window closes. An index from topics to predicates finds the readers of a change, so the cost
//! follows the changes that matter and not the number of expectations.

mod cached_predicate;
mod expectation_state;
pub(super) mod predicate_dependencies;
mod requests_expectation;

use std::sync::Arc;

use crate::api::{Kind, ObjectKey};
use crate::kernel::{OrderedMap, OrderedSet, SimTime, Span};
use crate::observe::Observation;
use crate::observe::invalidation_journal::JournalEntry;
use crate::scenario::expect::Expectation;

use expectation_state::{Case, Edge};
use predicate_dependencies::Topic;

/// What became of one expectation.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Outcome {
    /// It held; the moment it was met, where there is one.
    Held(Option<SimTime>),
    /// It was broken.
    Broken(Finding),
}

impl Outcome {
    /// Whether it was broken.
    #[must_use]
    pub const fn is_broken(&self) -> bool {
        matches!(self, Outcome::Broken(_))
    }
}

/// How an expectation was broken.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Finding {
    /// When; the end of the window for what never came.
    pub at: SimTime,
    /// What was seen instead.
    pub seen: String,
    /// What it happened to, where the finding knows it and the expectation does not say it.
    pub about: Option<(Kind, ObjectKey)>,
}

/// The address of a leaf predicate: the numbers of its case, its watch and itself.
type Reader = (usize, usize, usize);

/// What follows from the expectations alone; shared by all checkpoints.
#[derive(Debug, Default)]
struct Index {
    readers: OrderedMap<Topic, Vec<Reader>>,
    /// The kinds that anybody reads. Most writes are of Leases, which hardly anybody does.
    kinds: OrderedSet<Kind>,
    /// The edges of all windows with the numbers of their cases, in the order of time.
    edges: Vec<(SimTime, Edge, usize)>,
}

/// Watches all expectations of a run.
#[derive(Clone, Debug)]
pub struct Judge {
    cases: Vec<Case>,
    index: Arc<Index>,
    /// How many edges are passed, and when the next one is due.
    passed: usize,
    next_edge: SimTime,
    /// How far the journal was read.
    position: usize,
    evaluations: u64,
}

impl Index {
    fn of(cases: &[Case]) -> Index {
        let mut index = Index::default();
        for (number, case) in cases.iter().enumerate() {
            index.edges.extend(case.edges().map(|(at, edge)| (at, edge, number)));
            for (watch, leaves) in case.watches.iter().map(|own| &own.leaves).enumerate() {
                for (leaf, own) in leaves.iter().enumerate() {
                    for topic in predicate_dependencies::read_by(&own.predicate) {
                        index.kinds.extend(topic.kinds());
                        index.readers.entry(topic).or_default().push((number, watch, leaf));
                    }
                }
            }
        }
        index.edges.sort_unstable();
        index
    }

    /// The leaves that read what an entry touches, each once.
    fn readers_of(&self, entry: &JournalEntry, seen: &Observation) -> Vec<Reader> {
        let mut found = Vec::new();
        let mut add = |topic: Topic| found.extend(self.readers.get(&topic).into_iter().flatten());
        match entry {
            JournalEntry::Object(change) if self.kinds.contains(&change.kind) => {
                predicate_dependencies::touched_by(change, &seen.model, &mut add);
            }
            JournalEntry::Object(_) => {}
            JournalEntry::Leaders => add(Topic::Leaders),
            JournalEntry::Command => add(Topic::Commands),
            JournalEntry::Audit(_) => add(Topic::Audit),
            JournalEntry::Etcd => add(Topic::Etcd),
            JournalEntry::File => add(Topic::Files),
        }
        found.sort_unstable();
        found.dedup();
        found
    }

    fn edge_at(&self, number: usize) -> SimTime {
        self.edges.get(number).map_or(SimTime::MAX, |(at, ..)| *at)
    }
}

impl Judge {
    /// A judge for these expectations.
    #[must_use]
    pub fn new(expectations: impl IntoIterator<Item = Expectation>) -> Self {
        let cases: Vec<Case> = expectations.into_iter().map(Case::new).collect();
        let index = Arc::new(Index::of(&cases));
        Judge { cases, passed: 0, next_edge: index.edge_at(0), position: 0, evaluations: 0, index }
    }

    /// Whether a look at `now` could find anything new.
    #[inline]
    #[must_use]
    pub fn is_due(&self, now: SimTime, seen: &Observation) -> bool {
        !self.cases.is_empty()
            && (self.position != seen.journal().position() || self.next_edge <= now)
    }

    /// Evaluates the expectations that the changes since the last look concern.
    pub fn look(&mut self, now: SimTime, seen: &Observation) {
        let mut stale = Vec::new();
        if let Some(entries) = seen.journal().since(self.position) {
            for entry in entries {
                for (number, watch, leaf) in self.index.readers_of(entry, seen) {
                    let case = &mut self.cases[number];
                    if case.is_watching()
                        && case.watches[watch].leaves[leaf].notice(entry, &seen.model)
                    {
                        stale.push(number);
                    }
                }
            }
            stale.sort_unstable();
            stale.dedup();
        } else {
            for (number, case) in self.cases.iter_mut().enumerate() {
                case.watches.iter_mut().for_each(cached_predicate::Watch::invalidate);
                stale.push(number);
            }
        }
        self.position = seen.journal().position();
        // A run has passed the edges before the event; a caller of its own may not have.
        self.advance(now, seen);
        for number in stale {
            if self.cases[number].is_watching() {
                self.evaluations += 1;
                self.cases[number].evaluate(now, seen);
            }
        }
    }

    /// Opens and closes the windows that are due before anything happens at `next`.
    #[inline]
    pub(super) fn advance(&mut self, next: SimTime, seen: &Observation) {
        while self.next_edge <= next {
            let Some(&(_, edge, number)) = self.index.edges.get(self.passed) else { return };
            self.evaluations += 1;
            self.cases[number].pass(edge, seen);
            self.passed += 1;
            self.next_edge = self.index.edge_at(self.passed);
        }
    }

    /// The outcome of every expectation if the run ended at `end`.
    #[must_use]
    pub fn verdict(&self, end: SimTime, seen: &Observation) -> Vec<Outcome> {
        let mut judge = self.clone();
        judge.look(end, seen);
        judge.advance(end + Span::nanos(1), seen);
        judge.cases.iter().map(|case| case.outcome(end, seen)).collect()
    }

    /// Whether the expectation of this number has held, whatever comes.
    pub(super) fn has_held(&self, number: usize) -> bool {
        self.cases.get(number).is_some_and(Case::has_held)
    }

    /// How often an expectation was evaluated so far.
    pub(super) fn evaluations(&self) -> u64 {
        self.evaluations
    }

    /// Whether an expectation reads what the observation of a large cluster would not keep.
    pub(super) fn needs_details(&self) -> bool {
        [Kind::Event, Kind::Lease].iter().any(|kind| self.index.kinds.contains(kind))
            || self.cases.iter().any(Case::needs_details)
    }
}
