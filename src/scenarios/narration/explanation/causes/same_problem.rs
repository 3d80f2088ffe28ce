//! Decides whether the diagnosis or the verdict of a replay shows the same problem as the original run.

use std::mem::{Discriminant, discriminant};

use crate::explanation::{Condition, Explanation, Finding, FindingLevel, Subject, explain};
use crate::kernel::Slot;
use crate::observe::{Fact, FactKind};
use crate::runner::{HostFailure, Run, VerdictCause};
use crate::simulation_texts::Lang;
use crate::wire::{FaultKind, Note};

/// The exit of a process that no step asked for, such as that of a removed etcd member.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(super) struct ProcessExit {
    kind: FaultKind,
    process: Slot,
}

impl ProcessExit {
    fn of_fact(fact: &Fact) -> Option<ProcessExit> {
        let FactKind::Noted(Note::Fault { kind, actors, .. }) = &fact.what else { return None };
        actors.contains(&fact.actor).then_some(ProcessExit { kind: *kind, process: fact.actor })
    }

    pub(super) fn of(run: &Run, finding: &Finding) -> Option<ProcessExit> {
        let cause = finding.cause.filter(|_| finding.is_about_process())?;
        ProcessExit::of_fact(run.seen()?.facts.get(cause)?)
    }

    /// Whether a process of a replay is down after such an exit. A step that targets the leader may hit another
    /// process there, so any process counts that did not exit in that way in the original run too.
    pub(super) fn is_in(self, original: &Run, replay: &Run) -> bool {
        let is_original = |exit: ProcessExit| {
            let mut facts = original.seen().into_iter().flat_map(|seen| seen.facts.iter());
            facts.any(|(_, fact)| ProcessExit::of_fact(fact) == Some(exit))
        };
        let findings = explain(replay, &Subject::Cluster, Lang::En).diagnosis;
        let mut exits = findings.iter().filter_map(|finding| ProcessExit::of(replay, finding));
        exits.any(|exit| exit == self || exit.kind == self.kind && !is_original(exit))
    }
}

/// Whether a finding reports that no scheduler or no controller manager leads.
pub(super) const fn is_leaderless(finding: &Finding) -> bool {
    matches!(finding.condition, Condition::NoScheduler | Condition::NoControllers)
}

/// Whether a replay reports `condition` for `subject`. `None` matches any problem except a control plane outage.
pub(super) fn has_condition(
    replay: &Run,
    subject: &Subject,
    condition: Option<Discriminant<Condition>>,
) -> bool {
    let is_same = |other: &Condition| match condition {
        // A lost quorum also means that etcd has no leader, so it counts as the same problem. Otherwise a step that
        // restores the quorum would be reported as the cause of the missing leader.
        Some(condition) if condition == discriminant(&Condition::NoEtcdLeader) => {
            matches!(other, Condition::NoEtcdLeader | Condition::NoQuorum { .. })
        }
        Some(condition) => discriminant(other) == condition,
        None => *other > Condition::EtcdUnreachable,
    };
    let mut findings = explain(replay, subject, Lang::En).diagnosis.into_iter();
    findings.any(|finding| {
        let mut outages = finding.path().filter(|part| is_leaderless(part));
        // A replay may rate the same outage as an election in progress, because its timers differ.
        let is_same_outage =
            condition.is_some() && is_leaderless(&finding) && is_same(&finding.condition);
        is_same_outage
            || finding.level == FindingLevel::Problem
                && (is_same(&finding.condition)
                    || condition.is_some() && outages.any(|outage| is_same(&outage.condition)))
    })
}

/// The number of problems in a diagnosis that have this condition.
pub(super) fn count_problems(
    explanation: &Explanation,
    condition: Discriminant<Condition>,
) -> usize {
    let problems =
        explanation.diagnosis.iter().filter(|finding| finding.level == FindingLevel::Problem);
    problems.filter(|finding| discriminant(&finding.condition) == condition).count()
}

/// Whether two verdict reasons describe the same failure. Their details may name different pods.
pub(super) fn is_same_failure(left: &VerdictCause, right: &VerdictCause) -> bool {
    use HostFailure::{Client, Containers};
    use VerdictCause::{Drain, Host, Object, Past, Property};
    match (left, right) {
        (Object(left_kind, left, _), Object(right_kind, right, _))
        | (Past(left_kind, left, _), Past(right_kind, right, _)) => {
            (left_kind, left) == (right_kind, right)
        }
        (Drain(left), Drain(right)) => left.node == right.node,
        (Property(left), Property(right)) => left.property == right.property,
        (Host(Containers { machine: left, .. }), Host(Containers { machine: right, .. }))
        | (Host(Client { name: left, .. }), Host(Client { name: right, .. })) => left == right,
        _ => discriminant(left) == discriminant(right),
    }
}
