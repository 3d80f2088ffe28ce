//! The metrics used to compare a replay with the original run.

use crate::api::Str;
use crate::ask::survey::WorkloadId;
use crate::kernel::{OrderedSet, SimTime, Span};
use crate::narration::explanation::Problem;
use crate::narration::verdict::{failures_to_diagnose, lacks_outage};
use crate::runner::{ExpectationOutcome, Run, VerdictCause, VerdictStatus};
use crate::runner::{unfinished_drains, unhealthy_objects};

use super::divergence::History;
use super::scope::Scope;

/// The smallest drop in lost requests that counts as an improvement, unless no loss remains. A change shifts
/// the random latencies, so a smaller drop may be noise.
const MIN_SAVED_REQUESTS: u64 = 3;

/// Whether `after` is over 10% below `before`. The drop must be at least three, unless no loss remains.
const fn is_clear_drop(before: u64, after: u64) -> bool {
    let saved = before.saturating_sub(after);
    (saved >= MIN_SAVED_REQUESTS || after == 0) && saved * 10 > before
}

pub(super) fn faulty_objects(run: &Run) -> OrderedSet<WorkloadId> {
    let unhealthy = unhealthy_objects(run).into_iter().filter(|(_, reason)| reason.is_fault());
    unhealthy.map(|(object, _)| object).collect()
}

#[derive(Clone, Debug, Default)]
pub(super) struct Measurement {
    status: Option<VerdictStatus>,
    has_failure: bool,
    /// The unmet expectations of an outage.
    missing_outages: OrderedSet<usize>,
    /// The number of requests that all clients lost.
    pub(super) lost: u64,
    /// The number of lost requests in the scope of the search.
    pub(super) lost_in_scope: u64,
    /// Whether an object of the scope is unhealthy at the end, or fails an expectation.
    pub(super) has_failed_object: bool,
    is_whole_run: bool,
    pub(super) clients_with_losses: usize,
    unhealthy: OrderedSet<WorkloadId>,
    unfinished_drains: OrderedSet<Str>,
    /// The number of commands that failed, and of steps that had no effect.
    ineffective_steps: usize,
    /// The moments at which the run shows its problems, in order.
    pub(super) problem_times: Vec<SimTime>,
    pub(super) history: History,
}

impl Measurement {
    /// Measures a run that has reached its end.
    pub(super) fn of(run: &Run, scope: &Scope) -> Measurement {
        let Some(observation) = run.seen() else { return Measurement::default() };
        let report = run.report();
        let problems = Problem::of_verdict(run, &report);
        // Only the first few failures are problems, and the cluster may be healthy again when they are noticed.
        let earliest = failures_to_diagnose(run, &report).filter_map(|reason| {
            let VerdictCause::Expectation(number) = reason.cause else { return None };
            let ExpectationOutcome::Broken(failure) = report.outcomes.get(number)? else {
                return None;
            };
            Some(failure.at)
        });
        let failures = problems.iter().map(|problem| problem.at).chain(earliest.min());
        let loss_times: Vec<SimTime> = scope.lost_requests(observation).map(|(at, _)| at).collect();
        let period = loss_times.first().copied().zip(loss_times.last().copied());
        let losses = period
            .into_iter()
            .flat_map(|(first, last)| [first + Span::secs(1), first + last.since(first) / 2, last]);
        let times: OrderedSet<SimTime> =
            failures.chain(losses).map(|at| at.min(run.now())).collect();
        let unhealthy = faulty_objects(run);
        let mut failed_objects =
            unhealthy.iter().chain(problems.iter().filter_map(Problem::object));
        let has_failed_object = failed_objects.any(|object| scope.fails_with(object));
        let drains = unfinished_drains(observation).into_iter().map(|drain| drain.node);
        let errors = observation.answers.iter().filter(|(_, outcome)| outcome.is_err()).count();
        let (lost, is_whole_run) = (observation.metrics.all_requests().1, *scope == Scope::Run);
        Measurement {
            status: Some(report.verdict.status),
            has_failure: failures_to_diagnose(run, &report).next().is_some(),
            missing_outages: (0..report.outcomes.len())
                .filter(|number| lacks_outage(*number, run, &report))
                .collect(),
            lost,
            lost_in_scope: if is_whole_run { lost } else { loss_times.len() as u64 },
            has_failed_object,
            is_whole_run,
            clients_with_losses: (observation.metrics.clients.values())
                .filter(|counts| counts.lost() > 0)
                .count(),
            unhealthy,
            unfinished_drains: drains.collect(),
            ineffective_steps: errors + report.verdict.untested().count(),
            problem_times: times.into_iter().collect(),
            history: History::of(observation, run.now()),
        }
    }

    pub(super) fn has_failed(&self) -> bool {
        self.has_failure
    }

    pub(super) fn has_passed(&self) -> bool {
        self.status == Some(VerdictStatus::Passed)
    }

    pub(super) fn needs_remedy(&self) -> bool {
        self.has_failed() || self.lost_in_scope > 0
    }

    /// Whether the only problem is so few lost requests that any change may save them by chance.
    pub(super) fn has_only_stray_losses(&self) -> bool {
        (1..MIN_SAVED_REQUESTS).contains(&self.lost_in_scope)
            && !self.has_failed_object
            && self.unhealthy.is_empty()
            && self.unfinished_drains.is_empty()
    }

    /// Whether the scope of a subject has neither a lost request nor a failed object.
    pub(super) const fn is_subject_well(&self) -> bool {
        !self.is_whole_run && self.lost_in_scope == 0 && !self.has_failed_object
    }

    pub(super) const fn saves_requests_of(&self, other: &Measurement) -> bool {
        is_clear_drop(other.lost_in_scope, self.lost_in_scope)
    }

    /// Whether this run passes while `other` fails, or clearly loses fewer requests. A subject that has a
    /// problem in `other` must itself do better, and not at the expense of other clients.
    pub(super) fn is_better_than(&self, other: &Measurement) -> bool {
        let passes = self.has_passed() && other.has_failed();
        let saves_requests = self.saves_requests_of(other);
        if self.is_whole_run || other.is_subject_well() {
            return passes || saves_requests;
        }
        let loses_fewer = self.lost_in_scope < other.lost_in_scope && self.lost < other.lost;
        let repairs = other.has_failed_object && !self.has_failed_object;
        loses_fewer && (saves_requests || passes)
            || repairs && !is_clear_drop(self.lost, other.lost)
    }

    /// Whether this run is better than `original` and has no new problem. A change that blocks a drain or a
    /// rollout does not qualify: it avoids lost requests only by canceling that step. Nor does a change that
    /// meets an expectation by causing an outage.
    pub(super) fn improves_on(&self, original: &Measurement) -> bool {
        self.is_better_than(original)
            && original.missing_outages.is_subset(&self.missing_outages)
            && !(self.lost >= original.lost + MIN_SAVED_REQUESTS
                && is_clear_drop(self.lost, original.lost))
            && self.unhealthy.is_subset(&original.unhealthy)
            && self.unfinished_drains.is_subset(&original.unfinished_drains)
            && self.ineffective_steps <= original.ineffective_steps
    }
}
