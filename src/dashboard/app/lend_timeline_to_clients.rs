//! Lends the current timeline to API clients, and keeps every future that their writes replace.

use crate::lab::{Moment, Timeline};

use super::open_scenario_state::{Branch, Stage};
use super::ui_state::UiState;

/// Where a client last saw the cluster.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Position {
    /// The count of opened scenarios.
    opened: usize,
    branch: usize,
    moment: Moment,
}

/// What clients did to the timeline.
#[derive(Clone, Copy, Debug)]
pub(super) struct Lent {
    pub(super) has_written: bool,
    pub(super) has_branched: bool,
}

impl UiState {
    /// The position of the cursor. None during a seek, whose intermediate states no client may see.
    pub(super) fn position(&self) -> Option<Position> {
        let stage = self.stage.as_ref().filter(|stage| stage.chase.is_none())?;
        let moment = stage.timeline().cursor();
        Some(Position { opened: self.opened, branch: stage.current, moment })
    }

    /// Whether the present is no continuation of what a client saw at `before`.
    pub(super) fn is_rewound_since(&self, before: Position) -> bool {
        let Some(stage) = &self.stage else { return true };
        let is_same_run = stage.current == before.branch
            || stage.continues == Some((before.branch, stage.current));
        self.opened != before.opened || !is_same_run || stage.timeline().cursor() < before.moment
    }
}

impl Stage {
    /// Lets `work` read and write the timeline. It returns the future that it has left, if it has it.
    ///
    /// Invariant: a given run is never changed. A write to it, or before later user actions, moves
    /// to a new branch called `name`.
    pub(super) fn lend(
        &mut self,
        name: &str,
        work: impl FnOnce(&mut Timeline) -> Option<Timeline>,
    ) -> Lent {
        let is_given = self.branches[self.current].given.is_some();
        let (before, count) = (self.timeline().cursor(), self.timeline().actions().len());
        // The server does not hand over the futures that it leaves.
        if is_given || self.is_served && count > 0 {
            self.keep_copy();
        } else {
            self.copy = None;
        }
        let left = work(self.timeline_mut());
        let timeline = &self.branches[self.current].timeline;
        let has_grown = timeline.actions().len() != count;
        let is_replaced = |(_, copy): &mut (usize, Timeline)| {
            // Dropping any action changes the one at the last place.
            let differs =
                |last| copy.actions().iter().nth(last) != timeline.actions().iter().nth(last);
            is_given && has_grown || count.checked_sub(1).is_some_and(differs)
        };
        let left = left.or_else(|| self.copy.take_if(is_replaced).map(|(_, copy)| copy));
        let lent = Lent { has_written: has_grown || left.is_some(), has_branched: left.is_some() };
        if let Some(left) = left {
            self.branch_off(left, name);
        }
        self.saved &= !lent.has_written;
        if self.timeline().cursor() != before {
            // It would lead back to before the write.
            self.glide = None;
        }
        lent
    }

    /// Copies the timeline before it may be written to. One copy serves every read that follows.
    fn keep_copy(&mut self) {
        let state = |timeline: &Timeline| (timeline.actions().len(), timeline.is_explored());
        let kept = self.copy.as_ref().map(|(branch, copy)| (*branch, state(copy)));
        if kept != Some((self.current, state(self.timeline()))) {
            self.copy = Some((self.current, self.timeline().clone()));
        }
    }

    /// Moves the current timeline to a new branch, and puts `former` in its place.
    pub(super) fn branch_off(&mut self, mut former: Timeline, name: &str) {
        let from = self.current;
        former.take_bookmarks_of(self.timeline());
        let timeline = std::mem::replace(self.timeline_mut(), former);
        let text = self.branches[from].text.clone();
        self.branches.push(Branch { name: name.to_owned(), text, timeline, given: None });
        self.current = self.branches.len() - 1;
        self.forget_numbers();
        (self.continues, self.copy) = (Some((from, self.current)), None);
    }
}
