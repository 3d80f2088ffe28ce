//! Named measurements of a finished run, which a sweep collects.

use crate::api::{Kind, Pod, PodPhase};
use crate::kernel::{SimTime, Span};
use crate::observe::{FactKind, is_system_pod};
use crate::wire::{FaultKind, Note};

use super::run::Run;

/// A metric that a sweep can collect.
#[derive(Clone, Copy, Debug)]
pub struct SweepMeasure {
    /// The name used on the command line.
    pub name: &'static str,
    /// The unit: `ms` or `1`.
    pub unit: &'static str,
    /// A short description.
    pub about: &'static str,
    /// Extracts the values from a run. Empty if the measure does not apply.
    extract: fn(&Run) -> Vec<u64>,
}

/// All available measures.
pub const MEASURES: &[SweepMeasure] = &[
    SweepMeasure {
        name: "leaderless-time",
        unit: "ms",
        about: "every stretch without an etcd leader, after the first election",
        extract: leaderless_times,
    },
    SweepMeasure {
        name: "write-gap",
        unit: "ms",
        about: "the longest time between two committed writes",
        extract: |run| {
            extract_observed_values(run, |observation| {
                Some(observation.metrics.write_gap().as_millis())
            })
        },
    },
    SweepMeasure {
        name: "recovery-time",
        unit: "ms",
        about: "from the first fault until the last time that every pod became ready again",
        extract: recovery_time,
    },
    SweepMeasure {
        name: "requests-lost",
        unit: "1",
        about: "requests of all clients that failed or timed out",
        extract: |run| {
            extract_observed_values(run, |observation| Some(observation.metrics.all_requests().1))
        },
    },
    SweepMeasure {
        name: "requests-served",
        unit: "1",
        about: "requests of all clients that were answered",
        extract: |run| {
            extract_observed_values(run, |observation| Some(observation.metrics.all_requests().0))
        },
    },
    SweepMeasure {
        name: "downtime",
        unit: "ms",
        about: "how long one request after the other was lost, from the fifth in a row on",
        extract: |run| {
            extract_observed_values(run, |observation| {
                Some(observation.upkeep.downtime(run.now()).as_millis())
            })
        },
    },
    SweepMeasure {
        name: "human-actions",
        unit: "1",
        about: "commands that people typed after everything was set up",
        extract: |run| extract_observed_values(run, |observation| Some(observation.upkeep.actions)),
    },
    SweepMeasure {
        name: "pods-pending",
        unit: "1",
        about: "pods that are Pending at the end, but for those of kube-system",
        extract: |run| {
            extract_observed_values(run, |observation| {
                let pods = observation.model.of::<Pod>();
                let pending =
                    |pod: &&Pod| pod.status.phase == PodPhase::Pending && !is_system_pod(pod);
                Some(pods.filter(pending).count() as u64)
            })
        },
    },
    SweepMeasure {
        name: "pods-created",
        unit: "1",
        about: "pods that were created, but for those of kube-system",
        extract: |run| {
            extract_observed_values(run, |observation| {
                Some(observation.metrics.created.get(&Kind::Pod).copied().unwrap_or(0))
            })
        },
    },
    SweepMeasure {
        name: "elections",
        unit: "1",
        about: "Raft elections that were won",
        extract: |run| {
            extract_observed_values(run, |observation| Some(observation.metrics.elections))
        },
    },
    SweepMeasure {
        name: "events-delivered",
        unit: "1",
        about: "messages and timers of the whole run",
        extract: |run| vec![run.sim().delivered()],
    },
];

/// Looks up a measure by name.
pub fn find_measure_by_name(name: &str) -> Option<&'static SweepMeasure> {
    MEASURES.iter().find(|measure| measure.name == name)
}

impl SweepMeasure {
    /// Extracts this measure's values from a run.
    pub fn of(&self, run: &Run) -> Vec<u64> {
        (self.extract)(run)
    }
}

fn extract_observed_values(
    run: &Run,
    extract: impl Fn(&crate::observe::Observation) -> Option<u64>,
) -> Vec<u64> {
    run.seen().and_then(extract).into_iter().collect()
}

/// Returns the duration of each period without a leader. If the run has election trials, returns one duration
/// per trial.
fn leaderless_times(run: &Run) -> Vec<u64> {
    let Some(observation) = run.seen() else { return Vec::new() };
    let is_crash = |kind: &FactKind| {
        matches!(kind, FactKind::Noted(Note::Fault { kind: FaultKind::TrialCrash, .. }))
    };
    let crashes = observation.facts.iter().filter(|(_, fact)| is_crash(&fact.what));
    let crashes: Vec<SimTime> = crashes.map(|(_, fact)| fact.at).collect();
    let counts = |(since, span): &(SimTime, Span)| {
        crashes.is_empty() || crashes.iter().any(|at| (*since..=*since + *span).contains(at))
    };
    let periods = observation.metrics.leaderless_until(run.now()).filter(counts);
    periods.map(|(_, span)| span.as_millis()).collect()
}

/// The time from the first fault until all pods last became ready.
fn recovery_time(run: &Run) -> Vec<u64> {
    extract_observed_values(run, |observation| {
        let fault = observation.facts.first_fault()?;
        let recovered = observation.metrics.last_unready_end()?;
        let span = if recovered > fault { recovered.since(fault) } else { Span::ZERO };
        (recovered > SimTime::ZERO).then(|| span.as_millis())
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn measure_names_are_unique() {
        let mut names: Vec<&str> = MEASURES.iter().map(|measure| measure.name).collect();
        names.sort_unstable();
        names.dedup();
        assert_eq!(names.len(), MEASURES.len());
        assert!(
            find_measure_by_name("write-gap").is_some()
                && find_measure_by_name("nonsense").is_none()
        );
    }
}
