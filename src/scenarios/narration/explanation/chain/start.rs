//! Chooses the fact at which the causal chain of a subject begins.

use crate::api::{Kind, Object, ObjectKey};
use crate::cluster::ElectionGroup;
use crate::explanation::{Finding, FindingLevel, Subject, flatten};
use crate::kernel::{KernelNote, Slot};
use crate::observe::{FactId, FactKind, explain_with_blocker};
use crate::wire::Note;
use crate::wire::observer_notes::{RaftNote, RaftRole};

use super::diagnosis::group_of_lease;
use super::{Explainer, MAX_UNEXPLAINED_DELAY};

impl Explainer<'_> {
    /// Returns the fact at which the chain starts. That is the cause of the subject's problem or, for a
    /// healthy subject, its latest change.
    pub(crate) fn chain_start(&self, subject: &Subject, findings: &[Finding]) -> Option<FactId> {
        let worst = findings.iter().rev().max_by_key(|finding| finding.level);
        let cause = flatten(worst).into_iter().find_map(|(_, finding)| finding.cause);
        let group = match subject {
            Subject::Group(group) => Some(*group),
            Subject::Object(kind, key) => group_of_lease(*kind, key),
            Subject::Process(slot) => {
                self.group_of(*slot).filter(|_| cause.is_none() || self.is_running(*slot))
            }
            Subject::Fact(_) => return self.latest_fact(subject),
            Subject::Cluster | Subject::ApiServers | Subject::Client(_) => None,
        };
        if let Some(group) = group {
            return cause.max(self.latest_election(group));
        }
        let remarked = || flatten(findings).into_iter().find_map(|(_, finding)| finding.cause);
        match worst.filter(|finding| finding.level == FindingLevel::Problem) {
            Some(problem) => cause.or_else(|| {
                let object = problem.deepest().object.as_ref()?;
                self.replacement(object).max(self.last_edit(object))
            }),
            None if *subject == Subject::Cluster => {
                cause.filter(|_| worst.is_some_and(|worst| worst.level != FindingLevel::Remark))
            }
            None => cause.or_else(remarked).or_else(|| self.latest_fact(subject)),
        }
    }

    /// Returns the fact that records a pod's creation, if the pod was created well after its controller. Such
    /// a pod is a replacement or the result of a scale-up.
    fn replacement(&self, (kind, key): &(Kind, ObjectKey)) -> Option<FactId> {
        let meta = self.model.get(*kind, key).filter(|_| *kind == Kind::Pod)?.meta();
        let owner = self.controller_of(meta)?.meta().creation_timestamp?;
        let is_younger = meta.creation_timestamp?.0.since(owner.0) > MAX_UNEXPLAINED_DELAY;
        self.creation(self.end(), (*kind, key)).filter(|_| is_younger)
    }

    /// The last change that a user made to an object or to the workload that owns it.
    fn last_edit(&self, (kind, key): &(Kind, ObjectKey)) -> Option<FactId> {
        let mut object = self.model.get(*kind, key)?;
        // Limit the depth, because owner references can form a cycle.
        for _ in 0..3 {
            object = self.controller_of(object.meta()).unwrap_or(object);
        }
        self.latest_change(self.end(), (object.kind(), &object.key()), |change| {
            match (&change.old, &change.new) {
                (Some(Object::Pod(_) | Object::PersistentVolumeClaim(_)), _) => false,
                (Some(old), Some(new)) if old.template().is_some() => {
                    old.template() != new.template() || old.replicas() < new.replicas()
                }
                (Some(old), Some(new)) => !old.same_spec(new),
                (None, _) | (_, None) => change.kind != Kind::Node,
            }
        })
    }

    fn latest_election(&self, group: ElectionGroup) -> Option<FactId> {
        let members = self.members(group);
        let found = self.facts(self.end()).find(|(_, fact)| {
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
            Subject::Group(group) => self.latest_election(*group),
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
