//! Fails a run without expectations for each object or manually started container that is unhealthy at the end.

use crate::api::{Kind, ObjectKey};
use crate::final_health::missing_ingress_classes;
use crate::final_health_without_kubernetes::host_failures;
use crate::kernel::OrderedSet;

use super::VerdictCause;
use super::check::{Check, CheckContext, Finding};
use super::expectation_subject::{build_ready_expectation, subject_of};

pub(super) const CHECK: Check = Check { name: "unhealthy-objects", find };
pub(super) const HOSTS: Check = Check { name: "unhealthy-hosts", find: hosts };

/// Reports the unhealthy objects that no failed expectation already covers.
fn find(cx: &CheckContext<'_>) -> Vec<Finding> {
    let all = cx.run.plan().expect.iter().zip(cx.outcomes);
    let broken = all.filter(|(_, outcome)| outcome.is_broken());
    let reported: OrderedSet<(Kind, ObjectKey)> =
        broken.filter_map(|(expected, _)| subject_of(&expected.value)).collect();

    let health = cx.health();
    let mut findings = Vec::new();
    if !health.exempt.is_empty() {
        findings.push(Finding::Remark(VerdictCause::DownInDump(health.exempt.clone())));
    }
    if !health.down_with_node.is_empty() {
        findings.push(Finding::Remark(VerdictCause::DownWithNode(health.down_with_node.clone())));
    }

    for (id, failure) in &health.past_failures {
        let cause = VerdictCause::Past(id.0, id.1.clone(), failure.clone());
        if reported.contains(id) {
            // A failed expectation already covers the object. The remark adds when and why it
            // failed.
            findings.push(Finding::Remark(cause));
        } else {
            findings.extend(fail_unless_caveat(cx, id, cause));
        }
    }

    let down = health.unhealthy.clone().into_iter().filter(|(id, _)| !reported.contains(id));
    for (id, reason) in down.chain(missing_ingress_classes(cx.run)) {
        let is_fault = reason.is_fault();
        let cause = VerdictCause::Object(id.0, id.1.clone(), reason);
        if is_fault {
            findings.extend(fail_unless_caveat(cx, &id, cause));
        } else {
            findings.push(Finding::Remark(cause));
        }
    }
    findings
}

/// The failure of an object. It is inconclusive if something that is not simulated could make the object ready.
fn fail_unless_caveat(
    cx: &CheckContext<'_>,
    id: &(Kind, ObjectKey),
    cause: VerdictCause,
) -> Vec<Finding> {
    let effect = cx.caveats.judge(&build_ready_expectation(id), true);
    effect.relevant_caveats().chain([Finding::Reason(effect.status, cause)]).collect()
}

fn hosts(cx: &CheckContext<'_>) -> Vec<Finding> {
    host_failures(cx.run).into_iter().map(VerdictCause::Host).map(Finding::failure).collect()
}
