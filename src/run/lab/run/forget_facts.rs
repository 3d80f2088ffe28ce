//! Decides when a run that is read once, as it plays, stops keeping its history.

use crate::api::Kind;
use crate::kernel::{SimTime, Span};

use super::Run;

/// A run keeps everything until it has lasted this long and deleted so many pods. Most runs end
/// before, and need not be played again to explain a failure.
const KEPT_FOR: Span = Span::mins(60);
const DELETED_PODS_KEPT: u64 = 500;

impl Run {
    /// The reader has seen all facts so far. A long run drops them, so that its memory does not grow
    /// with the pods that are gone.
    #[doc(hidden)]
    pub fn forget_facts(&mut self) {
        let now = self.now();
        let Some(seen) = self.seen.as_mut() else { return };
        let deleted = seen.metrics.deleted.get(&Kind::Pod).copied().unwrap_or(0);
        if now >= SimTime::ZERO + KEPT_FOR && deleted >= DELETED_PODS_KEPT && now < self.plan.until
        {
            let counts_events = self.judge.needs_details() || self.waiting.needs_details();
            seen.forget(now, counts_events);
        }
    }

    /// Whether the report needs facts that were dropped: then only a run that keeps them can give it.
    #[doc(hidden)]
    #[must_use]
    pub fn lacks_facts(&self) -> bool {
        self.seen().is_some_and(|seen| seen.facts.is_incomplete()) && {
            let report = self.report();
            !report.passed() || report.outcomes.iter().any(super::Outcome::is_broken)
        }
    }
}
