//! Chooses the fact at which the causal chain of a subject begins.

use crate::api::Kind;
use crate::cluster::ElectionGroup;
use crate::explanation::{Condition, Finding, FindingLevel, Subject, flatten};
use crate::kernel::{KernelNote, Slot};
use crate::observe::{FactId, FactKind, explain_with_blocker};
use crate::wire::Note;
use crate::wire::observer_notes::{RaftNote, RaftRole};

use super::diagnosis::group_of_lease;
use super::{Explainer, Link};

impl Finding {
    /// The fact that the run recorded as the cause of this finding, or else of the first reason that has one.
    pub(crate) fn chain_start(&self) -> Option<FactId> {
        if let Some(cause) = self.cause.or(self.recorded.iter().max().copied()) {
            return Some(cause);
        }
        // A component without a leader also lists its stopped standbys, which are no cause of that.
        let is_leaderless =
            matches!(self.condition, Condition::NoScheduler | Condition::NoControllers);
        let is_standby = |reason: &Finding| {
            is_leaderless && reason.condition == Condition::Other && !reason.recorded.is_empty()
        };
        self.reasons.iter().filter(|reason| !is_standby(reason)).find_map(Finding::chain_start)
    }
}

impl Explainer<'_> {
    /// The chain of a subject with these findings: that of its worst problem or, if it has none, of its latest change.
    pub(crate) fn chain_of_subject(&self, subject: &Subject, findings: &[Finding]) -> Vec<Link> {
        let chain_from = |start: Option<FactId>| {
            start.map(|fact| self.chain_of_episode(fact, None)).unwrap_or_default()
        };
        // The chain of a fact must begin with that fact.
        if let Subject::Fact(id) = subject {
            let mut chain = chain_from(self.latest_fact(subject));
            let is_loss = matches!(self.note(*id), Some(Note::Request(_)));
            if is_loss && !self.leads_to_origin(&chain, findings) {
                // Without a finding, only the first link says what was lost.
                chain.truncate(usize::from(findings.is_empty()));
            }
            return chain;
        }
        let worst = findings.iter().rev().max_by_key(|finding| finding.level);
        if let Some(problem) = worst.filter(|finding| finding.level != FindingLevel::Remark) {
            return self.chain_of_problem(subject, problem, findings);
        }

        let chain = chain_from(self.start_without_problem(subject, findings));
        // The latest change of a client is a lost request, and a remark can have a problem as its reason.
        let is_about_problem = matches!(subject, Subject::Client(_))
            || findings.iter().any(|remark| remark.root().is_some());
        if is_about_problem && !self.leads_to_origin(&chain, findings) { Vec::new() } else { chain }
    }

    /// The first of a problem's chains that leads to an origin. Empty if none does.
    fn chain_of_problem(
        &self,
        subject: &Subject,
        problem: &Finding,
        findings: &[Finding],
    ) -> Vec<Link> {
        let cause = problem.chain_start();
        let is_outage = problem.condition.is_outage();
        // An election that has replaced a failed process tells more than that failure alone.
        if let Some(group) = self.group_of_subject(subject).filter(|_| !is_outage)
            && let Some(chain) = self.chain_of_replacement(group, findings)
            && chain.first().map(|link| link.fact) > cause
        {
            return chain;
        }
        // Work that nothing blocks, such as a pod's start, continues the object's latest change.
        let is_progress = cause.is_none()
            && !is_outage
            && problem.level == FindingLevel::InProgress
            && matches!(subject, Subject::Object(..));
        let progress = is_progress.then(|| self.latest_fact(subject)).flatten();
        let recorded = problem.recorded_causes().and_then(|causes| causes.into_iter().max());

        let creation = cause.is_none().then(|| self.creation_of_unscheduled_pod(problem)).flatten();

        let starts = [cause, progress, recorded, creation];
        let mut chains =
            starts.into_iter().flatten().map(|start| self.chain_of_episode(start, Some(problem)));
        chains.find(|chain| self.leads_to_origin(chain, findings)).unwrap_or_default()
    }

    /// A pod without a node has lacked one since its creation. If nothing else is recorded, that is where its
    /// problem began, for example with the preemption of the pod that it replaces.
    fn creation_of_unscheduled_pod(&self, problem: &Finding) -> Option<FactId> {
        let mut findings = flatten([problem]).into_iter();
        let (_, pending) = findings.find(|(_, one)| one.condition == Condition::PodUnscheduled)?;
        let (kind, key) = pending.object.as_ref().filter(|(kind, _)| *kind == Kind::Pod)?;
        let creation = self.creation(self.end(), (*kind, key))?;
        let chain = self.chain(creation, false).into_iter();
        let causes = chain.take_while(|link| link.relation.is_causal());
        let root = causes.filter(|link| link.is_fact).last()?;
        (!self.is_installation(root.fact)).then_some(creation)
    }

    /// The chain of a group's latest election, if it leads back to the cause of one of these findings.
    fn chain_of_replacement(
        &self,
        group: ElectionGroup,
        findings: &[Finding],
    ) -> Option<Vec<Link>> {
        let won = self.latest_election(group, self.end())?;
        let mut chain = self.chain(won, false);
        let root = chain.last_mut().filter(|link| link.is_fact && link.relation.is_causal())?;
        // A recovery only made the election possible. The failure of the previous leader made it necessary.
        if self.is_recovery(root.fact) {
            let previous = self.latest_election(group, won)?;
            let fault = self.process_fault(&[self.fact(previous)?.actor], won)?;
            let link = self.chain(fault, false).into_iter().next()?;
            *root = Link { relation: root.relation, depth: root.depth, ..link };
        }
        let origin = Some(root.fact);
        findings.iter().any(|finding| finding.chain_start() == origin).then_some(chain)
    }

    /// The cause of a remark, or else the subject's latest change.
    fn start_without_problem(&self, subject: &Subject, remarks: &[Finding]) -> Option<FactId> {
        let cause = flatten(remarks).into_iter().find_map(|(_, remark)| remark.cause);
        if let Some(group) = self.group_of_subject(subject) {
            let first = flatten(remarks.first()).into_iter().find_map(|(_, remark)| remark.cause);
            return first.max(self.latest_election(group, self.end()));
        } else if *subject == Subject::Cluster {
            return None;
        }
        cause.or_else(|| self.latest_fact(subject))
    }

    /// The group whose elections concern a subject. Those of its peers do not concern a stopped process.
    fn group_of_subject(&self, subject: &Subject) -> Option<ElectionGroup> {
        match subject {
            Subject::Group(group) => Some(*group),
            Subject::Object(kind, key) => group_of_lease(*kind, key),
            Subject::Process(slot) => self.group_of(*slot).filter(|_| self.is_running(*slot)),
            Subject::Cluster | Subject::ApiServers | Subject::Client(_) | Subject::Fact(_) => None,
        }
    }

    fn latest_election(&self, group: ElectionGroup, before: FactId) -> Option<FactId> {
        let members = self.members(group);
        let found = self.facts(before).find(|(_, fact)| {
            let is_win = matches!(
                fact.what,
                FactKind::Noted(
                    Note::Leading { leads: true, .. }
                        | Note::Raft(RaftNote::Role { role: RaftRole::Leader, .. })
                )
            );
            is_win && members.contains(&fact.actor)
        });
        found.map(|(id, _)| id)
    }

    /// The latest fact about a subject.
    pub(crate) fn latest_fact(&self, subject: &Subject) -> Option<FactId> {
        match subject {
            Subject::Object(kind, key) => {
                let newest = explain_with_blocker(self.observation, (*kind, key), self.now)
                    .first()
                    .map(|entry| entry.fact);
                // For a node, also consider faults on its machine, which Kubernetes may not have detected
                // yet.
                newest.max(
                    (*kind == Kind::Node)
                        .then(|| self.observation.facts.fault_on(&key.name))
                        .flatten(),
                )
            }
            Subject::Group(group) => self.latest_election(*group, self.end()),
            Subject::Process(slot) => self.latest_process_fact(*slot),
            Subject::Client(client) => self.last_loss(client).map(|(id, _)| id),
            Subject::Fact(id) => self.fact(*id).map(|_| *id),
            Subject::Cluster | Subject::ApiServers => None,
        }
    }

    /// Returns the latest crash, start or Raft role change of a process. Falls back to its latest action.
    fn latest_process_fact(&self, slot: Slot) -> Option<FactId> {
        let state = self.facts(self.end()).find(|(_, fact)| match &fact.what {
            FactKind::Noted(Note::Kernel(
                KernelNote::Crashed(actor)
                | KernelNote::Restarted(actor)
                | KernelNote::Paused(actor)
                | KernelNote::Resumed(actor),
            )) => *actor == slot,
            FactKind::Noted(Note::Raft(_)) => fact.actor == slot,
            FactKind::Noted(_) | FactKind::Changed(_) => false,
        });
        let machine = self.observation.directory.machine_of(slot);
        let fault = machine.and_then(|machine| self.observation.facts.fault_on(&machine.name));
        let action =
            || self.facts(self.end()).find(|(_, fact)| fact.actor == slot).map(|(id, _)| id);
        state.map(|(id, _)| id).or(fault).or_else(action)
    }
}
