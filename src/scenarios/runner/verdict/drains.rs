//! Reports the drains that have not finished. A blocked one fails a run without expectations.

use crate::unfinished_drains::{DrainStatus, UnfinishedDrain, unfinished_drains};

use super::VerdictCause;
use super::check::{Check, CheckContext, Finding};

pub(super) const SCENARIO_CHECK: Check = Check { name: "unfinished-drains", find: remark };
pub(super) const MANIFEST_CHECK: Check = Check { name: "blocked-drains", find: fail_if_blocked };

fn drains(cx: &CheckContext<'_>) -> Vec<UnfinishedDrain> {
    cx.run.seen().map(unfinished_drains).unwrap_or_default()
}

fn remark(cx: &CheckContext<'_>) -> Vec<Finding> {
    drains(cx).into_iter().map(VerdictCause::Drain).map(Finding::Remark).collect()
}

fn fail_if_blocked(cx: &CheckContext<'_>) -> Vec<Finding> {
    let mut findings = Vec::new();
    for drain in drains(cx) {
        match drain.why {
            DrainStatus::Held(_) => findings.push(Finding::failure(VerdictCause::Drain(drain))),
            // Already reported as a failed command.
            DrainStatus::Failed(_) => {}
            // The check of missed steps reports it as an unanswered command.
            DrainStatus::Waits => findings.push(Finding::Remark(VerdictCause::Drain(drain))),
        }
    }
    findings
}
