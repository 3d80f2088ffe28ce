//! Runs a list of checks and combines their findings into a verdict.

use super::check::{Check, CheckContext, Failures, Finding};
use super::ignored_causes::is_ignored_cause;
use super::{Verdict, VerdictCause, VerdictReason, VerdictStatus};

/// Consecutive checks that share a condition. It is tested once, on the status that the earlier stages left.
pub(super) enum Stage {
    Always(&'static [Check]),
    /// Skipped if the run has failed. These checks find problems that may be intended or temporary,
    /// and that would distract from a failure.
    UnlessFailed(&'static [Check]),
    /// Skipped unless the run has passed so far. These checks find risks that the run has not
    /// shown, and that any other reason may explain.
    IfPassed(&'static [Check]),
}

impl Stage {
    fn checks_for(&self, status: VerdictStatus) -> &'static [Check] {
        match *self {
            Stage::Always(checks) => checks,
            Stage::UnlessFailed(checks) if status != VerdictStatus::Failed => checks,
            Stage::IfPassed(checks) if status == VerdictStatus::Passed => checks,
            Stage::UnlessFailed(_) | Stage::IfPassed(_) => &[],
        }
    }
}

/// Builds the verdict. The order of the checks matters in these ways only:
///
/// 1. Reasons and remarks are reported in the order of their checks.
/// 2. A [`Stage`] may be skipped because of the status so far. It is not run later if a failure is downgraded.
/// 3. A check sees, and can downgrade, only what earlier checks found.
///
/// Invariant: an ignored problem never changes the status, not even temporarily. By rule 2 it would hide the
/// problems of other objects.
pub(super) fn combine(stages: &[Stage], mut cx: CheckContext<'_>) -> Verdict {
    let ignored_names = cx.run.plan().ignored_names();
    for stage in stages {
        for check in stage.checks_for(cx.earlier.status) {
            for finding in (check.find)(&cx) {
                let verdict = &mut cx.earlier;
                match finding {
                    Finding::Reason(status, cause) => {
                        add_reason(verdict, VerdictReason { status, cause }, &ignored_names);
                    }
                    Finding::Remark(cause) => verdict.remarks.push(cause),
                    Finding::Assumption(assumption) => verdict.assumptions.push(assumption),
                    Finding::LeadingAssumption(assumption) => {
                        verdict.assumptions.insert(0, assumption);
                    }
                    Finding::Downgrade(failures) => {
                        downgrade(verdict, &failures);
                    }
                    Finding::Explanation { failures, cause } => {
                        if downgrade(verdict, &failures) {
                            let status = VerdictStatus::Inconclusive;
                            add_reason(verdict, VerdictReason { status, cause }, &ignored_names);
                        }
                    }
                    Finding::RelevantCaveat(index) => {
                        cx.relevant_caveats.insert(index);
                    }
                }
            }
            // Only a wrong order in `check_lists` can fail this assertion. No user input can.
            assert!(
                starts_with_expectations(&cx.earlier),
                "the check {} reports an expectation out of order",
                check.name
            );
        }
    }
    cx.earlier
}

fn add_reason(verdict: &mut Verdict, reason: VerdictReason, ignored_names: &[String]) {
    if reason.status == VerdictStatus::Passed {
        return;
    }
    if is_ignored_cause(ignored_names, &reason.cause) {
        verdict.ignored.push(reason.cause);
    } else {
        verdict.status = verdict.status.max(reason.status);
        verdict.reasons.push(reason);
    }
}

/// Makes the failures inconclusive. Returns whether one of them was still a failure.
fn downgrade(verdict: &mut Verdict, failures: &Failures) -> bool {
    let mut has_changed = false;
    for index in &failures.0 {
        let reason = &mut verdict.reasons[*index];
        has_changed |= reason.status == VerdictStatus::Failed;
        reason.status = VerdictStatus::Inconclusive;
    }
    let statuses = verdict.reasons.iter().map(|reason| reason.status);
    verdict.status = statuses.fold(VerdictStatus::Passed, Ord::max);
    has_changed
}

/// Whether the expectations come first and in plan order, which [`Verdict::expectation`] relies on.
fn starts_with_expectations(verdict: &Verdict) -> bool {
    verdict.reasons.is_sorted_by_key(|reason| {
        let VerdictCause::Expectation(number) = reason.cause else { return usize::MAX };
        number
    })
}
