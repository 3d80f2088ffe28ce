//! Decides when the shell, `serve` and the dashboard write a session that has new steps.

use std::time::{Duration, Instant};

use crate::runner::Run;

/// How long the repetitions of a request loop may stay unsaved, in real time.
const LOOP_DELAY: Duration = Duration::from_secs(1);

#[derive(Debug, Default)]
pub(crate) struct SaveSchedule {
    /// The number of the run's actions that are in the file.
    saved_count: usize,
    saved_at: Option<Instant>,
}

impl SaveSchedule {
    pub(crate) fn saved_count(&self) -> usize {
        self.saved_count
    }

    /// Whether the only unsaved steps are a loop's repetitions, which are written together a little later.
    pub(crate) fn can_wait(&self, run: &Run) -> bool {
        run.actions().len() > self.saved_count
            && !run.actions().is_save_due(self.saved_count, run.now())
            && self.saved_at.is_some_and(|at| at.elapsed() < LOOP_DELAY)
    }

    /// Lets no repetition wait until the next write.
    pub(crate) const fn end_wait(&mut self) {
        self.saved_at = None;
    }

    pub(crate) fn mark_saved(&mut self, run: &Run) {
        (self.saved_count, self.saved_at) = (run.actions().len(), Some(Instant::now()));
    }
}
