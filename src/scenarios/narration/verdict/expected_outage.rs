//! Recognizes the expectations that require an outage. If one is unmet, there is no problem to diagnose.

use crate::kernel::{ActorState, SimTime};
use crate::runner::{
    ExpectationOutcome, ObservedValue, Run, RunReport, VerdictCause, VerdictReason, VerdictStatus,
};
use crate::scenario::expect::Expectation;
use crate::scenario::expect::predicate::Predicate;

/// The reasons for which a run fails, without the unmet expectations of an outage.
pub fn failures_to_diagnose<'r>(
    run: &'r Run,
    report: &'r RunReport,
) -> impl Iterator<Item = &'r VerdictReason> {
    report.verdict.reasons.iter().filter(move |reason| {
        reason.status == VerdictStatus::Failed
            && !matches!(reason.cause, VerdictCause::Expectation(number) if lacks_outage(number, run, report))
    })
}

/// Whether the expectation at index `number` is unmet in its `lost_at_least`, `p99_at_least` or
/// `endpoints(exactly: 0)`, or by too few elections.
pub fn lacks_outage(number: usize, run: &Run, report: &RunReport) -> bool {
    let (Some(expected), Some(ExpectationOutcome::Broken(failure))) =
        (run.plan().expect.get(number), report.outcomes.get(number))
    else {
        return false;
    };
    let requires_no_endpoints = |predicate: &Predicate| matches!(predicate, Predicate::Endpoints(spec) if spec.exactly.or(spec.at_most) == Some(0));
    match &expected.value {
        // Another bound of the same expectation may be the unmet one.
        Expectation::Requests(spec) => {
            let Some(requests) = failure.observed.requests() else { return false };
            let bounds_losses = spec.lost_at_most.is_some() || spec.availability_at_least.is_some();
            Some(requests.lost) < spec.lost_at_least
                || requests.is_too_fast && (requests.lost == 0 || !bounds_losses)
        }
        Expectation::Elections(spec) => {
            let ObservedValue::Elections { count, .. } = failure.observed else { return false };
            // If the group was left without a leader, the missing election is itself a problem to diagnose.
            let (sim, group) = (run.sim(), spec.of.into());
            let leader = sim.world().leader(group, |slot| sim.state(slot) == ActorState::Running);
            let is_won_later = run.seen().is_some_and(|seen| {
                seen.metrics.won_elections(group, failure.at..=SimTime::MAX).next().is_some()
            });
            spec.max_count().is_none_or(|max| count <= max) && leader.is_some() && !is_won_later
        }
        Expectation::Always(spec) => requires_no_endpoints(&spec.that),
        Expectation::Eventually(spec) | Expectation::Settles(spec) => {
            requires_no_endpoints(&spec.that)
        }
        Expectation::Never(_)
        | Expectation::Before(_)
        | Expectation::Count(_)
        | Expectation::Upkeep(_)
        | Expectation::Guarantee(_) => false,
    }
}
