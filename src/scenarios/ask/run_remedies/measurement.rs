//! The metrics used to compare a replay with the original run.

use crate::api::Str;
use crate::ask::survey::WorkloadId;
use crate::kernel::{OrderedSet, SimTime, Span};
use crate::narration::explanation::Problem;
use crate::runner::{Run, VerdictStatus, unfinished_drains, unhealthy_objects};

/// The smallest drop in lost requests that counts as an improvement, unless no loss remains. A change shifts
/// the random latencies, so a smaller drop may be noise.
const MIN_SAVED_REQUESTS: u64 = 3;

#[derive(Clone, Debug, Default)]
pub(super) struct Measurement {
    status: Option<VerdictStatus>,
    pub(super) lost: u64,
    pub(super) clients_with_losses: usize,
    unhealthy: OrderedSet<WorkloadId>,
    unfinished_drains: OrderedSet<Str>,
    /// The number of commands that failed, and of steps that had no effect.
    ineffective_steps: usize,
    /// The moments at which the run shows its problems, in order.
    pub(super) problem_times: Vec<SimTime>,
}

impl Measurement {
    /// Measures a run that has reached its end.
    pub(super) fn of(run: &Run) -> Measurement {
        let Some(observation) = run.seen() else { return Measurement::default() };
        let report = run.report();
        let failures = Problem::of_verdict(run, &report).into_iter().map(|problem| problem.at);
        let periods = observation.metrics.clients.values().filter_map(|counts| counts.lost_between);
        let period = periods.reduce(|all, one| (all.0.min(one.0), all.1.max(one.1)));
        let losses = period
            .into_iter()
            .flat_map(|(first, last)| [first + Span::secs(1), first + last.since(first) / 2, last]);
        let times: OrderedSet<SimTime> =
            failures.chain(losses).map(|at| at.min(run.now())).collect();
        let unhealthy = unhealthy_objects(run).into_iter().filter(|(_, reason)| reason.is_fault());
        let drains = unfinished_drains(observation).into_iter().map(|drain| drain.node);
        let errors = observation.answers.iter().filter(|(_, outcome)| outcome.is_err()).count();
        Measurement {
            status: Some(report.verdict.status),
            lost: observation.metrics.all_requests().1,
            clients_with_losses: (observation.metrics.clients.values())
                .filter(|counts| counts.lost() > 0)
                .count(),
            unhealthy: unhealthy.map(|(object, _)| object).collect(),
            unfinished_drains: drains.collect(),
            ineffective_steps: errors + report.verdict.untested().count(),
            problem_times: times.into_iter().collect(),
        }
    }

    pub(super) fn has_failed(&self) -> bool {
        self.status == Some(VerdictStatus::Failed)
    }

    pub(super) fn has_passed(&self) -> bool {
        self.status == Some(VerdictStatus::Passed)
    }

    pub(super) fn needs_remedy(&self) -> bool {
        self.has_failed() || self.lost > 0
    }

    /// Whether this run passes while `other` fails, or loses over 10% fewer requests than `other`. The drop
    /// must be at least [`MIN_SAVED_REQUESTS`], unless this run loses no requests.
    pub(super) fn is_better_than(&self, other: &Measurement) -> bool {
        let saved = other.lost.saturating_sub(self.lost);
        let is_clear = saved >= MIN_SAVED_REQUESTS || self.lost == 0;
        self.has_passed() && other.has_failed() || is_clear && saved * 10 > other.lost
    }

    /// Whether this run is better than `original` and has no new problem. A change that blocks a drain or a
    /// rollout does not qualify: it avoids lost requests only by canceling that step.
    pub(super) fn improves_on(&self, original: &Measurement) -> bool {
        self.is_better_than(original)
            && self.unhealthy.is_subset(&original.unhealthy)
            && self.unfinished_drains.is_subset(&original.unfinished_drains)
            && self.ineffective_steps <= original.ineffective_steps
    }
}
