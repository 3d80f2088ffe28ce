//! Probe success and failure thresholds: the result changes only after enough consecutive equal
//! outcomes.
//!
//! Source: kubernetes/kubernetes:pkg/kubelet/prober/worker.go `doProbe`.

use crate::api::pod::Probe;
use crate::wire::cri::ProbeKind;

/// Counts consecutive probe outcomes.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct ProbeOutcomeCounter {
    /// The last outcome, if any.
    last: Option<bool>,
    /// The number of consecutive equal outcomes.
    streak: i32,
    /// The probe result, or `None` until the success or failure threshold has been reached.
    result: Option<bool>,
}

impl ProbeOutcomeCounter {
    /// Returns the probe result to use before any threshold is reached: success for a liveness probe, and
    /// failure for a readiness or startup probe.
    pub const fn initial(kind: ProbeKind) -> bool {
        matches!(kind, ProbeKind::Liveness)
    }

    /// The current probe result.
    pub fn result(&self, kind: ProbeKind) -> bool {
        self.result.unwrap_or(Self::initial(kind))
    }

    /// Whether further successes leave the result unchanged.
    pub(crate) fn is_stable_success(&self) -> bool {
        self.last == Some(true) && self.result == Some(true)
    }

    /// Whether a liveness probe has failed and never succeeded, or is having its container killed.
    pub(crate) fn is_failing(&self) -> bool {
        self.last == Some(false) && self.result != Some(true)
    }

    /// Whether probing has ended, because the container has started or is being killed.
    fn has_probing_ended(&self, kind: ProbeKind) -> bool {
        match kind {
            ProbeKind::Liveness => self.result == Some(false),
            ProbeKind::Startup => self.result.is_some(),
            ProbeKind::Readiness => false,
        }
    }

    /// Records an outcome. Returns the result if a threshold is reached.
    ///
    /// A container that fails its liveness or startup probe is killed. Later outcomes are ignored, and the
    /// next container starts with new counts.
    pub fn observe(&mut self, kind: ProbeKind, probe: &Probe, success: bool) -> Option<bool> {
        if self.has_probing_ended(kind) {
            return None;
        }
        if self.last == Some(success) {
            self.streak += 1;
        } else {
            self.last = Some(success);
            self.streak = 1;
        }
        let threshold = if success { probe.success_threshold } else { probe.failure_threshold };
        if self.streak < threshold {
            return None;
        }
        self.result = Some(success);
        self.result
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn results_for_outcomes(kind: ProbeKind, probe: &Probe, outcomes: &str) -> String {
        let mut thresholds = ProbeOutcomeCounter::default();
        let observe = |outcome| {
            thresholds.observe(kind, probe, outcome == '+');
            if thresholds.result(kind) { 'y' } else { 'n' }
        };
        outcomes.chars().map(observe).collect()
    }

    #[test]
    fn result_changes_after_enough_consecutive_outcomes() {
        let probe = Probe { success_threshold: 2, failure_threshold: 3, ..Probe::default() };
        assert_eq!(
            results_for_outcomes(ProbeKind::Readiness, &probe, "+++--+---+-++"),
            "nyyyyyyynnnny"
        );
        let probe = Probe::default();
        assert_eq!(results_for_outcomes(ProbeKind::Readiness, &probe, "-+--+---+"), "nyyyyyyny");
        assert_eq!(results_for_outcomes(ProbeKind::Liveness, &probe, "--+---"), "yyyyyn");
        assert_eq!(results_for_outcomes(ProbeKind::Startup, &probe, "--+"), "nny");
    }

    #[test]
    fn probe_result_stops_changing_after_liveness_failure_or_startup_success() {
        let probe = Probe { failure_threshold: 1, ..Probe::default() };
        assert_eq!(results_for_outcomes(ProbeKind::Liveness, &probe, "+-+"), "ynn");
        assert_eq!(results_for_outcomes(ProbeKind::Startup, &probe, "-+"), "nn");
        assert_eq!(results_for_outcomes(ProbeKind::Startup, &probe, "+-"), "yy");
    }
}
