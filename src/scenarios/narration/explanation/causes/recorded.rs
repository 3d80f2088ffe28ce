//! The causes that need no replay: a step stopped the process, cut the link or deleted the object with which a
//! diagnosis ends.
//!
//! A member or node that is cut off has the oldest partitions that have not healed, and the stops of the API
//! servers that a node could still reach. A slow disk has the latest `slow_disk`. A component without a leader has
//! the step that stopped its last leader, or the steps of an earlier outage of the API servers or etcd; if none of
//! its processes runs, it has the step of each. If a later fault blocks the election, the cause is replayed. So is
//! that of a Service without endpoints, which does not refer to its deleted Deployment.
//!
//! A recorded step that came after the problem had begun is replayed all the same.

use std::mem::discriminant;

use crate::api::Kind;
use crate::cluster::ElectionGroup;
use crate::explanation::explainer::Explainer;
use crate::explanation::{Condition, Explanation, Finding, FindingLevel, Subject, flatten};
use crate::observe::FactId;
use crate::runner::{ControlPlaneOutage, Run, VerdictCause};

use super::commands::Command;

/// The recorded causes of a finding. An outage that keeps a node's failure from being noticed matters to the
/// node's pods and their clients, but is no cause of that failure.
pub(super) fn own_causes(finding: &Finding) -> Option<Vec<FactId>> {
    if finding.recorded.is_empty()
        && matches!(finding.object, Some((Kind::Node, _)))
        && let Some(machine) = finding.reasons.first()
        && matches!(machine.condition, Condition::Machine(_))
    {
        // The node has a cause of its own if it was silent before its machine came into this state.
        return finding.cause.map(|cause| vec![cause]).or_else(|| machine.recorded_causes());
    }
    finding.recorded_causes()
}

/// The recorded causes of `finding`, which is the first problem in an explanation of `subject`.
pub(super) fn of_finding(
    subject: &Subject,
    explanation: &Explanation,
    finding: &Finding,
) -> Option<Vec<FactId>> {
    // The problem of a component is that of all its processes. The cluster lists each of them on its own.
    let is_of_component = matches!(subject, Subject::Group(_) | Subject::ApiServers);
    if !is_of_component || !finding.condition.is_per_process() {
        return own_causes(finding);
    }
    let alike = explanation.diagnosis.iter().filter(|other| {
        other.level == FindingLevel::Problem
            && discriminant(&other.condition) == discriminant(&finding.condition)
    });
    alike.map(Finding::recorded_causes).collect::<Option<Vec<_>>>().map(|all| all.concat())
}

/// The recorded causes of the outages of the control plane among a finding's reasons.
pub(super) fn of_outages(finding: &Finding) -> Vec<FactId> {
    let parts = flatten([finding]).into_iter().map(|(_, part)| part);
    let outages = parts.filter(|part| part.condition.is_outage());
    outages.flat_map(|outage| outage.recorded.iter().copied()).collect()
}

/// The finding about a state that fails a run at its end.
pub(super) fn final_state(explainer: &Explainer<'_>, cause: &VerdictCause) -> Option<Finding> {
    if let VerdictCause::Object(kind, key, _) = cause {
        return explainer.object_problem(*kind, key);
    }
    let VerdictCause::ControlPlane(outage) = cause else { return None };
    match outage {
        ControlPlaneOutage::Writes => explainer.write_outage(),
        ControlPlaneOutage::Controllers => explainer.group_outage(ElectionGroup::Controllers),
        ControlPlaneOutage::Scheduler => explainer.group_outage(ElectionGroup::Scheduler),
    }
}

/// The numbers of the commands that started these facts. `None` if there is no fact, or no step started one.
pub(super) fn steps(run: &Run, facts: &[FactId], commands: &[Command]) -> Option<Vec<usize>> {
    let mut numbers = Vec::new();
    for id in facts {
        let fact = run.seen()?.facts.get(*id)?;
        numbers.push(commands.iter().find(|command| command.has_started(fact))?.number);
    }
    numbers.sort_unstable();
    numbers.dedup();
    (!numbers.is_empty()).then_some(numbers)
}
