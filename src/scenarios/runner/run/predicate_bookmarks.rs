//! Bookmarks that are set when a predicate first becomes true.

use crate::judge::ExpectationEvaluator;
use crate::kernel::SimTime;
use crate::observe::Observation;
use crate::scenario::expect::Expectation;
use crate::scenario::expect::sometime::Sometime;
use crate::scenario::plan::Plan;
use crate::scenario::syntax_tree::spanned::Spanned;
use crate::wire::Note;

use super::Run;

/// Evaluates each predicate bookmark as an `eventually` expectation, in a separate evaluator.
#[derive(Clone, Debug)]
pub(super) struct PendingBookmarks {
    evaluator: ExpectationEvaluator,
    /// The expectation index and bookmark index of each unreached bookmark.
    unreached: Vec<(usize, usize)>,
}

impl PendingBookmarks {
    pub(super) fn from_plan(plan: &Plan) -> PendingBookmarks {
        let eventually = |number: usize| {
            let predicate = plan.bookmarks[number].first.as_ref()?.value.clone();
            let spec = Sometime {
                that: predicate,
                from: Spanned::default(),
                within: None,
                note: String::new(),
            };
            Some((Expectation::Eventually(spec), number))
        };
        let (expectations, numbers): (Vec<_>, Vec<_>) =
            (0..plan.bookmarks.len()).filter_map(eventually).unzip();
        PendingBookmarks {
            evaluator: ExpectationEvaluator::new(expectations),
            unreached: numbers.into_iter().enumerate().collect(),
        }
    }

    pub(super) fn needs_details(&self) -> bool {
        self.evaluator.needs_details()
    }

    /// Advances the evaluation to the time `next`. Returns whether a bookmark's predicate may have become
    /// true.
    #[inline]
    pub(super) fn advance(&mut self, next: SimTime, observation: &Observation) -> bool {
        let before = self.evaluator.evaluation_count();
        self.evaluator.process_due_window_edges(next, observation);
        self.evaluator.evaluation_count() != before
    }

    /// Evaluates the latest state changes. Returns whether a bookmark's predicate may have become true.
    #[inline]
    pub(super) fn evaluate(&mut self, now: SimTime, observation: &Observation) -> bool {
        let before = self.evaluator.evaluation_count();
        if !self.unreached.is_empty() && self.evaluator.is_due(now, observation) {
            self.evaluator.evaluate(now, observation);
        }
        self.evaluator.evaluation_count() != before
    }
}

impl Run {
    #[inline(never)]
    pub(super) fn mark_reached_bookmarks(&mut self) {
        let PendingBookmarks { evaluator, unreached } = &mut self.pending_bookmarks;
        let reached: Vec<_> =
            unreached.extract_if(.., |(case, _)| evaluator.has_held(*case)).collect();
        reached.into_iter().for_each(|(_, number)| self.mark_bookmark_reached(number));
    }

    pub(super) fn mark_bookmark_reached(&mut self, number: usize) {
        if self.bookmarks.contains_key(&number) {
            return;
        }
        let name = self.plan.bookmarks[number].name.value.as_str().into();
        // Reuse the last event ID, so that bookmarks do not affect the run.
        let event = self.sim.last_event();
        self.sim.note(event, Note::Bookmark(name));
        self.bookmarks.insert(number, self.sim.now());
    }
}
