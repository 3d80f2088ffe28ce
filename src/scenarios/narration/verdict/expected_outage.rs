//! Recognizes the expectations that require an outage. If one is unmet, there is no problem to diagnose.

use crate::runner::{
    ExpectationOutcome, Run, RunReport, VerdictCause, VerdictReason, VerdictStatus,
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

/// Whether the expectation at index `number` is unmet in its `lost_at_least` or `endpoints(exactly: 0)`.
pub fn lacks_outage(number: usize, run: &Run, report: &RunReport) -> bool {
    let (Some(expected), Some(ExpectationOutcome::Broken(_))) =
        (run.plan().expect.get(number), report.outcomes.get(number))
    else {
        return false;
    };
    let requires_no_endpoints = |predicate: &Predicate| matches!(predicate, Predicate::Endpoints(spec) if spec.exactly.or(spec.at_most) == Some(0));
    match &expected.value {
        // Another bound of the same expectation may be the unmet one.
        Expectation::Requests(spec) => {
            let requests = report
                .outcomes
                .get(number)
                .and_then(|outcome| outcome.failure()?.observed.requests());
            requests.map(|requests| requests.lost) < spec.lost_at_least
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
