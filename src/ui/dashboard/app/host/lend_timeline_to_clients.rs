//! Gives API clients access to the current timeline, and preserves as a branch any history that their writes
//! would overwrite.

use crate::runner::{Timeline, TimelinePosition};
use crate::scenario::insert_source_entry::rebase_paths;

use crate::dashboard::app::App;
use crate::dashboard::app::open_scenario_state::{Branch, OpenScenario};
use crate::dashboard::app::ui_state::UiState;

/// The timeline position at which a client last accessed the cluster.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(in crate::app) struct ClientPosition {
    /// The count of opened scenarios.
    opened: usize,
    branch: usize,
    moment: TimelinePosition,
}

/// The effects of a client's requests on the timeline.
#[derive(Clone, Copy, Debug)]
pub(in crate::app) struct TimelineChanges {
    pub(in crate::app) has_written: bool,
    pub(in crate::app) has_branched: bool,
}

impl App {
    /// The branches whose actions the current branch lacks, each as scenario source for the file `file_name`.
    pub fn left_branches(&self, file_name: &str) -> Vec<String> {
        let Some(session) = &self.ui.session else { return Vec::new() };
        let current = session.timeline().actions();
        let source = |branch: &Branch| {
            let actions = branch.timeline.actions();
            let is_left = actions.iter().ne(current.iter().take(actions.len()));
            let text = branch.text.as_deref().filter(|_| is_left)?;
            let source = branch.timeline.known().session_source(text)?;
            rebase_paths(&source, &session.name, file_name)
        };
        session.branches.iter().filter_map(source).collect()
    }
}

impl UiState {
    /// Returns the current timeline position. Returns `None` during a seek, because clients must not see
    /// intermediate states.
    pub(in crate::app) fn client_position(&self) -> Option<ClientPosition> {
        let session = self.session.as_ref().filter(|session| session.seek.is_none())?;
        let moment = session.timeline().cursor();
        Some(ClientPosition { opened: self.open_count, branch: session.current, moment })
    }

    /// Whether the cursor has moved back or to an unrelated run since `before`.
    pub(in crate::app) fn is_rewound_since(&self, before: ClientPosition) -> bool {
        let Some(session) = &self.session else { return true };
        let is_same_run = session.current == before.branch
            || session.continues == Some((before.branch, session.current));
        self.open_count != before.opened
            || !is_same_run
            || session.timeline().cursor() < before.moment
    }
}

impl OpenScenario {
    /// Lets `access` read and write the timeline. If `access` replaces the timeline, it may return the old
    /// one.
    ///
    /// Invariant: an original run is never modified. A new branch called `name` is created for any write to
    /// an original run, and for any write made earlier than an existing user action.
    pub(in crate::app) fn with_timeline_mut(
        &mut self,
        name: &str,
        access: impl FnOnce(&mut Timeline) -> Option<Timeline>,
    ) -> TimelineChanges {
        let is_original = self.branches[self.current].origin.is_some();
        let (before, count) = (self.timeline().cursor(), self.timeline().actions().len());
        // The server does not return the timelines that it replaces.
        if is_original || self.is_served && count > 0 {
            self.snapshot_timeline();
        } else {
            self.snapshot = None;
        }
        let replaced = access(self.timeline_mut());
        let timeline = &self.branches[self.current].timeline;
        let has_grown = timeline.actions().len() != count;
        let is_replaced = |(_, copy): &mut (usize, Timeline)| {
            // If any action was dropped, the action at the last index differs.
            let differs = |last| {
                copy.actions().iter_from(last).next() != timeline.actions().iter_from(last).next()
            };
            is_original && has_grown || count.checked_sub(1).is_some_and(differs)
        };
        let replaced =
            replaced.or_else(|| self.snapshot.take_if(is_replaced).map(|(_, copy)| copy));
        let changes = TimelineChanges {
            has_written: has_grown || replaced.is_some(),
            has_branched: replaced.is_some(),
        };
        if let Some(replaced) = replaced {
            self.move_timeline_to_new_branch(replaced, name);
        }
        self.saved &= !changes.has_written;
        if self.timeline().cursor() != before {
            // The animation would move the cursor back to before the write.
            self.fast_forward = None;
        }
        changes
    }

    /// Copies the timeline before a possible write. The copy is reused while clients only read.
    fn snapshot_timeline(&mut self) {
        let state = |timeline: &Timeline| (timeline.actions().len(), timeline.is_explored());
        let saved = self.snapshot.as_ref().map(|(branch, copy)| (*branch, state(copy)));
        if saved != Some((self.current, state(self.timeline()))) {
            self.snapshot = Some((self.current, self.timeline().clone()));
        }
    }

    /// Moves the current timeline to a new branch and restores `previous` on the old one.
    pub(in crate::app) fn move_timeline_to_new_branch(
        &mut self,
        mut previous: Timeline,
        name: &str,
    ) {
        let from = self.current;
        previous.take_bookmarks_of(self.timeline());
        let timeline = std::mem::replace(self.timeline_mut(), previous);
        let text = self.branches[from].text.clone();
        self.branches.push(Branch {
            name: name.to_owned(),
            text,
            timeline,
            origin: None,
            remedy: None,
        });
        self.current = self.branches.len() - 1;
        self.clear_branch_specific_targets();
        (self.continues, self.snapshot) = (Some((from, self.current)), None);
    }
}
