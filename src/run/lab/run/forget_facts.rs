//! Decides when a streamed run discards its history.

use crate::api::Kind;
use crate::kernel::{SimTime, Span};

use super::Run;

/// History is kept until both thresholds are reached. Most runs end earlier, so explaining a failure needs no
/// replay.
const MIN_RETENTION: Span = Span::mins(60);
const MIN_DELETED_PODS: u64 = 500;

impl Run {
    /// Call after consuming all facts so far. A long run drops them, so that memory does not grow with
    /// deleted pods.
    #[doc(hidden)]
    pub fn prune_facts(&mut self) {
        let now = self.now();
        let Some(observation) = self.observation.as_mut() else { return };
        let deleted = observation.metrics.deleted.get(&Kind::Pod).copied().unwrap_or(0);
        if now >= SimTime::ZERO + MIN_RETENTION
            && deleted >= MIN_DELETED_PODS
            && now < self.plan.until
        {
            let counts_events =
                self.evaluator.needs_details() || self.pending_bookmarks.needs_details();
            observation.forget(now, counts_events);
        }
    }

    /// Whether the report needs dropped facts and therefore a replay that keeps them.
    #[doc(hidden)]
    pub fn needs_pruned_facts(&self) -> bool {
        self.seen().is_some_and(|observation| observation.facts.is_incomplete()) && {
            let report = self.report();
            !report.passed() || report.outcomes.iter().any(super::ExpectationOutcome::is_broken)
        }
    }
}
