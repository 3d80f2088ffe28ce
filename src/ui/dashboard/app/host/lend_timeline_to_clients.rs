//! Gives API clients and the prompt access to the session, and tells them when it was rewound.

use crate::runner::{Session, TimelinePosition, WriteOutcome};
use crate::scenario::insert_source_entry::rebase_paths;

use crate::dashboard::app::App;
use crate::dashboard::app::open_scenario_state::OpenScenario;
use crate::dashboard::app::ui_state::UiState;

/// The timeline position at which a client last accessed the cluster.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(in crate::app) struct ClientPosition {
    /// The count of opened scenarios.
    opened: usize,
    branch: usize,
    moment: TimelinePosition,
}

impl App {
    /// The branches whose actions the current branch lacks, each as scenario source for the file `file_name`.
    pub fn left_branches(&self, file_name: &str) -> Vec<String> {
        let Some(session) = &self.ui.session else { return Vec::new() };
        let source = |number| rebase_paths(&session.live.text(number)?, session.name(), file_name);
        session.live.left_branches().filter_map(source).collect()
    }
}

impl UiState {
    /// Returns the current timeline position. Returns `None` during a seek, because clients must not see
    /// intermediate states.
    pub(in crate::app) fn client_position(&self) -> Option<ClientPosition> {
        let session = self.session.as_ref().filter(|session| session.seeking.pending.is_none())?;
        let moment = session.timeline().cursor();
        Some(ClientPosition {
            opened: self.open_count,
            branch: session.live.current_number(),
            moment,
        })
    }

    /// Whether the cursor has moved back or to an unrelated run since `before`.
    pub(in crate::app) fn is_rewound_since(&self, before: ClientPosition) -> bool {
        let Some(session) = &self.session else { return true };
        let is_same_run =
            session.live.current_number() == before.branch || session.live.continues(before.branch);
        self.open_count != before.opened
            || !is_same_run
            || session.timeline().cursor() < before.moment
    }
}

impl OpenScenario {
    /// Lets `access` write to the session and move its clock. A branch that this starts is called `name`.
    pub(in crate::app) fn lend_session(
        &mut self,
        name: &str,
        access: impl FnOnce(&mut Session) -> WriteOutcome,
    ) -> WriteOutcome {
        let before = self.timeline().cursor();
        let outcome = access(&mut self.live);
        if outcome == WriteOutcome::Branched {
            self.live.name_branch(name);
            self.clear_branch_specific_targets();
        }
        self.closing.saved &= outcome == WriteOutcome::Unchanged;
        if self.timeline().cursor() != before {
            // The animation would move the cursor back to before the write.
            self.playback.fast_forward = None;
        }
        outcome
    }
}
