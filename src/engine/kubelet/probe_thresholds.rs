//! Probe success and failure thresholds: the result changes only after enough consecutive equal
//! outcomes.
//!
//! Source: kubernetes/kubernetes:pkg/kubelet/prober/worker.go `doProbe`.

use crate::api::pod::Probe;
use crate::wire::cri::ProbeKind;

/// The answers in a row.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Thresholds {
    /// The last answer; none before the first.
    last: Option<bool>,
    /// How many like it came in a row.
    run: i32,
    /// What they add up to; none until enough came.
    result: Option<bool>,
}

impl Thresholds {
    /// What counts before enough answers came: a container is taken for alive, but neither for
    /// ready nor for started.
    #[must_use]
    pub const fn initial(kind: ProbeKind) -> bool {
        matches!(kind, ProbeKind::Liveness)
    }

    /// What the answers add up to.
    #[must_use]
    pub fn result(&self, kind: ProbeKind) -> bool {
        self.result.unwrap_or(Self::initial(kind))
    }

    /// Whether more successes would change nothing.
    pub(super) fn keeps_succeeding(&self) -> bool {
        self.last == Some(true) && self.result == Some(true)
    }

    /// Whether nothing is asked any more of this container: it has started, or it is killed.
    fn is_on_hold(&self, kind: ProbeKind) -> bool {
        match kind {
            ProbeKind::Liveness => self.result == Some(false),
            ProbeKind::Startup => self.result.is_some(),
            ProbeKind::Readiness => false,
        }
    }

    /// One more answer. Returns the result when there were enough of the kind in a row.
    ///
    /// A container that failed its liveness or startup probe is killed; later answers about it
    /// change nothing, and the next container starts with new counts.
    pub fn observe(&mut self, kind: ProbeKind, probe: &Probe, success: bool) -> Option<bool> {
        if self.is_on_hold(kind) {
            return None;
        }
        if self.last == Some(success) {
            self.run += 1;
        } else {
            self.last = Some(success);
            self.run = 1;
        }
        let enough = if success { probe.success_threshold } else { probe.failure_threshold };
        if self.run < enough {
            return None;
        }
        self.result = Some(success);
        self.result
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn results(kind: ProbeKind, probe: &Probe, answers: &str) -> String {
        let mut thresholds = Thresholds::default();
        let observe = |answer| {
            thresholds.observe(kind, probe, answer == '+');
            if thresholds.result(kind) { 'y' } else { 'n' }
        };
        answers.chars().map(observe).collect()
    }

    #[test]
    fn a_result_changes_after_enough_answers_in_a_row() {
        let probe = Probe { success_threshold: 2, failure_threshold: 3, ..Probe::default() };
        assert_eq!(results(ProbeKind::Readiness, &probe, "+++--+---+-++"), "nyyyyyyynnnny");
        let probe = Probe::default();
        assert_eq!(results(ProbeKind::Readiness, &probe, "-+--+---+"), "nyyyyyyny");
        assert_eq!(results(ProbeKind::Liveness, &probe, "--+---"), "yyyyyn");
        assert_eq!(results(ProbeKind::Startup, &probe, "--+"), "nny");
    }

    #[test]
    fn a_container_that_is_killed_is_asked_no_more() {
        let probe = Probe { failure_threshold: 1, ..Probe::default() };
        assert_eq!(results(ProbeKind::Liveness, &probe, "+-+"), "ynn");
        assert_eq!(results(ProbeKind::Startup, &probe, "-+"), "nn");
        assert_eq!(results(ProbeKind::Startup, &probe, "+-"), "yy");
    }
}
