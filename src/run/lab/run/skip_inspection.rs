//! Runs that nobody inspects message by message.

use super::Run;

impl Run {
    /// Whether an invariant or a guarantee is broken already, so that a search can stop here.
    #[doc(hidden)]
    #[must_use]
    pub fn has_broken(&self) -> bool {
        self.guarantees.as_ref().is_some_and(|own| own.any_broken())
            || self.broken_properties().iter().any(|own| own.excuse.is_none())
            || self.seen().is_some_and(|seen| !seen.invariants.violations().is_empty())
    }

    /// Stops collecting what only the dashboard, the book's diagrams and `explain` show: single messages
    /// and calls, the paths of requests, and the scheduler's table of scores. The digest, the facts with
    /// their causes and the verdict stay the same.
    #[doc(hidden)]
    pub fn skip_inspection(&mut self) {
        self.sim.world_mut().shorten_notes();
        if let Some(seen) = &mut self.seen {
            seen.skip_message_log();
        }
    }
}
