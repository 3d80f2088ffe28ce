//! Disables message-level recording for runs that are not inspected.

use super::Run;

impl Run {
    /// Whether an invariant or a guarantee is broken already, so that a search can stop here.
    #[doc(hidden)]
    pub fn has_violation(&self) -> bool {
        self.guarantees.as_ref().is_some_and(|guarantees| guarantees.any_broken())
            || self.broken_properties().iter().any(|broken| broken.excuse.is_none())
            || self
                .seen()
                .is_some_and(|observation| !observation.invariants.violations().is_empty())
    }

    /// Stops collecting what only the dashboard, the book's diagrams and `explain` show: single messages
    /// and calls, the paths of requests, and the scheduler's table of scores. The digest, the facts with
    /// their causes and the verdict stay the same.
    #[doc(hidden)]
    pub fn skip_inspection(&mut self) {
        self.sim.world_mut().shorten_notes();
        if let Some(observation) = &mut self.observation {
            observation.skip_message_log();
        }
    }
}
