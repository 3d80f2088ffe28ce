//! Extends a run that is about to end, at once or as a seek.

use crate::dashboard::app::open_scenario_state::OpenScenario;
use crate::runner::ExtensionProgress;

use super::incremental_seek::PendingSeek;

impl OpenScenario {
    /// Whether the run is extended when it reaches its end.
    pub(in crate::app) fn can_extend(&self) -> bool {
        self.usage.is_served && self.live.has_room_to_extend()
    }

    /// Extends a run that is about to end, in one call. Returns whether it did.
    pub(in crate::app) fn extend_run(&mut self) -> bool {
        self.extend_by_batch(u64::MAX, "") != ExtensionProgress::Unchanged
    }

    /// Starts to extend a run that is about to end, as a seek. Returns whether it did.
    pub(in crate::app) fn start_extension(&mut self, name: &str) -> bool {
        if !self.live.needs_extension() {
            return false;
        }
        self.start_seek(PendingSeek::Extension(name.to_owned()));
        true
    }

    pub(in crate::app) fn is_extending(&self) -> bool {
        matches!(self.seeking.pending, Some(PendingSeek::Extension(_)))
    }

    /// Replays about `steps` steps of an extension. An original run continues as a branch called `name`.
    pub(in crate::app) fn extend_by_batch(&mut self, steps: u64, name: &str) -> ExtensionProgress {
        let progress = self.live.extend(steps);
        if progress == ExtensionProgress::Branched {
            self.live.name_branch(name);
            self.clear_branch_specific_targets();
        }
        progress
    }
}
