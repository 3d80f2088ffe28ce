//! The causes that need no replay: a step stopped the process, cut the link or deleted the object with which a
//! diagnosis ends.
//!
//! A member or node that is cut off has the oldest partitions that have not healed, and the stops of the API
//! servers that a node could still reach. A slow disk has the latest `slow_disk`. A component without a leader has
//! the step that stopped its last leader, or the steps of an earlier outage of the API servers or etcd; if none of
//! its processes runs, it has the step of each. If a later fault blocks the election, the cause is replayed. So is
//! that of a Service without endpoints, which does not refer to its deleted Deployment.
//!
//! The step is the cause of the diagnosis that is shown. If a pod was already failing when its node crashed, the
//! crash is named, and the requests that were lost before it have their own reasons.
//!
//! The cause of a pod whose machine had failed before its Node was deleted is replayed.

use std::mem::discriminant;

use crate::api::Kind;
use crate::cluster::ElectionGroup;
use crate::explanation::diagnose_object;
use crate::explanation::explainer::Explainer;
use crate::explanation::failed_verdict::losses_between;
use crate::explanation::{Condition, Explanation, Finding, FindingLevel, Subject};
use crate::observe::FactId;
use crate::runner::{ControlPlaneOutage, Run, VerdictCause};
use crate::simulation_texts::Lang;

use super::commands::Command;

/// The recorded causes of a finding. An outage that keeps a node's failure from being noticed matters to the
/// node's pods and their clients, but is no cause of that failure.
fn own_causes(finding: &Finding) -> Option<Vec<FactId>> {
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
    run: &Run,
    subject: &Subject,
    explanation: &Explanation,
    finding: &Finding,
) -> Vec<FactId> {
    // The problem of a component is that of all its processes. The cluster lists each of them on its own.
    let is_of_component = matches!(subject, Subject::Group(_) | Subject::ApiServers);
    let causes = if is_of_component && finding.condition.is_per_process() {
        let alike = explanation.diagnosis.iter().filter(|other| {
            other.level == FindingLevel::Problem
                && discriminant(&other.condition) == discriminant(&finding.condition)
        });
        alike.map(Finding::recorded_causes).collect::<Option<Vec<_>>>().map(|all| all.concat())
    } else {
        own_causes(finding)
    };
    let causes = causes.unwrap_or_default();

    // A lost request is explained by the present state, which may have arisen only after the loss.
    let Some(&latest) = causes.iter().max() else { return causes };
    let is_too_late = if let Subject::Fact(loss) = subject {
        latest > *loss
    } else if finding.condition == Condition::RequestsLost {
        let client = if let Subject::Client(name) = subject { Some(name.as_str()) } else { None };
        let fact = run.seen().and_then(|observation| observation.facts.get(latest));
        fact.is_none_or(|fact| losses_between(run, client, fact.at, explanation.at).is_empty())
    } else {
        false
    };
    if is_too_late { Vec::new() } else { causes }
}

/// The recorded causes of a state that fails a run at its end.
pub(super) fn of_failure(run: &Run, cause: &VerdictCause) -> Vec<FactId> {
    let finding = if let VerdictCause::Object(kind, key, _) = cause {
        diagnose_object(run, (*kind, key), Lang::En)
    } else if let VerdictCause::ControlPlane(outage) = cause {
        Explainer::new(run, Lang::En).and_then(|explainer| match outage {
            ControlPlaneOutage::Writes => explainer.write_outage(),
            ControlPlaneOutage::Controllers => explainer.group_outage(ElectionGroup::Controllers),
            ControlPlaneOutage::Scheduler => explainer.group_outage(ElectionGroup::Scheduler),
        })
    } else {
        None
    };
    finding.as_ref().and_then(own_causes).unwrap_or_default()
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
