//! Decides when a streamed run discards its history.

use crate::api::Kind;
use crate::kernel::{SimTime, Span};

use super::Run;

/// History is kept until both `MIN_RETENTION` and `MIN_DELETED_PODS` are reached. Most runs end earlier, so
/// their failures can be explained without a replay.
const MIN_RETENTION: Span = Span::mins(60);
const MIN_DELETED_PODS: u64 = 500;

impl Run {
    /// Discards the recorded facts in a long run, so that memory use does not grow with the number of deleted
    /// pods. Call this after reading all facts recorded so far.
    #[doc(hidden)]
    pub fn prune_facts(&mut self) {
        let now = self.now();
        let Some(observation) = self.seen() else { return };
        let deleted = observation.metrics.deleted.get(&Kind::Pod).copied().unwrap_or(0);
        if now >= SimTime::ZERO + MIN_RETENTION
            && deleted >= MIN_DELETED_PODS
            && now < self.plan.until
        {
            let counts_events =
                self.evaluator.needs_details() || self.pending_bookmarks.needs_details();
            let mut history = std::mem::take(&mut self.replays.data_history);
            history.read_facts(self);
            self.replays.data_history = history;
            let mut matches = std::mem::take(&mut self.replays.retained_matches);
            matches.read_facts(self);
            self.replays.retained_matches = matches;
            if let Some(observation) = self.observation.as_mut() {
                observation.forget(now, counts_events);
            }
        }
    }

    /// Whether the report needs facts that were discarded, in which case the run must be replayed with its
    /// full history.
    #[doc(hidden)]
    pub fn needs_pruned_facts(&self) -> bool {
        self.seen().is_some_and(|observation| observation.facts.is_incomplete()) && {
            let report = self.report();
            !report.passed() || report.outcomes.iter().any(super::ExpectationOutcome::is_broken)
        }
    }
}
