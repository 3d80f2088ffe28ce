//! Bookmarks that wait for the first moment at which a predicate holds.

use crate::kernel::SimTime;
use crate::lab::judge::Judge;
use crate::observe::Observation;
use crate::scenario::expect::Expectation;
use crate::scenario::expect::sometime::Sometime;
use crate::scenario::plan::Plan;
use crate::scenario::syntax_tree::spanned::Spanned;
use crate::wire::Note;

use super::Run;

/// Each such bookmark is an `eventually` before a judge of its own.
#[derive(Clone, Debug)]
pub(super) struct Waiting {
    judge: Judge,
    /// Those that are not reached yet: the number of the expectation, and that of the bookmark.
    unreached: Vec<(usize, usize)>,
}

impl Waiting {
    pub(super) fn of(plan: &Plan) -> Waiting {
        let eventually = |number: usize| {
            let that = plan.bookmarks[number].first.as_ref()?.value.clone();
            let it = Sometime { that, from: Spanned::default(), within: None, note: String::new() };
            Some((Expectation::Eventually(it), number))
        };
        let (expectations, numbers): (Vec<_>, Vec<_>) =
            (0..plan.bookmarks.len()).filter_map(eventually).unzip();
        Waiting {
            judge: Judge::new(expectations),
            unreached: numbers.into_iter().enumerate().collect(),
        }
    }

    pub(super) fn needs_details(&self) -> bool {
        self.judge.needs_details()
    }

    /// The bookmarks that hold from the very beginning, once the clock moves on to `next`.
    pub(super) fn advance(&mut self, next: SimTime, seen: &Observation) -> Vec<usize> {
        let before = self.judge.evaluations();
        self.judge.advance(next, seen);
        self.reached_since(before)
    }

    /// The bookmarks that the latest changes reach.
    pub(super) fn look(&mut self, now: SimTime, seen: &Observation) -> Vec<usize> {
        let before = self.judge.evaluations();
        if !self.unreached.is_empty() && self.judge.is_due(now, seen) {
            self.judge.look(now, seen);
        }
        self.reached_since(before)
    }

    fn reached_since(&mut self, evaluations: u64) -> Vec<usize> {
        if self.judge.evaluations() == evaluations {
            return Vec::new();
        }
        let reached = self.unreached.extract_if(.., |(case, _)| self.judge.has_held(*case));
        reached.map(|(_, bookmark)| bookmark).collect()
    }
}

impl Run {
    /// A bookmark is reached.
    pub(super) fn reach(&mut self, number: usize) {
        if self.bookmarks.contains_key(&number) {
            return;
        }
        let name = self.plan.bookmarks[number].name.value.as_str().into();
        // The last event is named, not a new one: a bookmark is no part of the run.
        let event = self.sim.last_event();
        self.sim.note(event, Note::Bookmark(name));
        self.bookmarks.insert(number, self.sim.now());
    }
}
