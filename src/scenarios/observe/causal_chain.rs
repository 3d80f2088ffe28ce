//! Builds causal chains from a fact back to its root cause.

use crate::api::{Kind, Object, ObjectKey, Pod, PodDisruptionBudget, PodPhase, Resource as _};
use crate::kernel::SimTime;
use crate::wire::Note;

use super::facts::{Fact, FactId, FactKind, FactStore};
use super::{Observation, describe_fact};

/// A fact in a causal chain and its distance from the start.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct CausalChainEntry {
    /// The ID of the fact.
    pub fact: FactId,
    /// 0 for the starting fact, 1 for its cause, and so on.
    pub depth: u32,
}

/// The maximum chain length. Root causes are rarely further back.
const MAX_CHAIN_LENGTH: usize = 40;

/// The causal chain of the latest fact about an object at time `at`, starting with that fact.
///
/// If a fact has several causes, the latest is followed. The others (such as a fault that disconnected a
/// machine) are listed at the same depth.
pub fn explain(
    facts: &FactStore,
    kind: Kind,
    key: &ObjectKey,
    at: SimTime,
) -> Vec<CausalChainEntry> {
    let Some(mut newest) = facts.newest(kind, key) else { return Vec::new() };
    // The latest fact may be later than `at`, so search the object's history.
    if facts.get(newest).is_some_and(|fact| fact.at > at) {
        let before = facts
            .iter()
            .filter(|(_, fact)| fact.at <= at && fact.is_about(kind, key))
            .map(|(id, _)| id)
            .last();
        let Some(found) = before else { return Vec::new() };
        newest = found;
    }
    let mut reasons = build_causal_chain(facts, newest);
    if kind == Kind::Node {
        append_machine_cause(facts, (&key.name, at), &mut reasons);
    }
    reasons
}

/// For a cloud node, appends the provisioning of its machine to the causal chain, even if there are more
/// recent facts about the node.
fn append_machine_cause(
    facts: &FactStore,
    (name, at): (&str, SimTime),
    reasons: &mut Vec<CausalChainEntry>,
) {
    let is_match = |id: &FactId| {
        let fact = facts.get(*id).filter(|fact| fact.at <= at);
        matches!(fact.map(|fact| &fact.what), Some(FactKind::Noted(Note::Machine(note))) if note.machine == name)
    };
    let Some(machine) = facts.machine_facts().iter().copied().rev().find(is_match) else { return };
    if reasons.iter().any(|reason| reason.fact == machine) {
        return;
    }
    let depth = reasons.last().map_or(0, |last| last.depth + 1);
    let links = build_causal_chain(facts, machine).into_iter();
    reasons.extend(links.map(|link| CausalChainEntry { depth: link.depth + depth, ..link }));
}

/// The number of recent facts searched for a rejection that blocks an object.
const REJECTION_LOOKBACK: usize = 3_000;
/// The number of recent facts to search for the status of the disruption budget or quota that blocks an
/// object.
const BLOCKER_LOOKBACK: usize = 100_000;
/// The API server's error prefixes for an exhausted quota and for a pod that omits resources required by a
/// quota.
const QUOTA_ERROR_PREFIXES: [&str; 2] = ["exceeded quota: ", "failed quota: "];

/// Like [`explain`], but includes the disruption budget or quota that currently blocks the object. The
/// rejection comes first, followed by the blocker.
pub fn explain_with_blocker(
    observation: &Observation,
    (kind, key): (Kind, &ObjectKey),
    at: SimTime,
) -> Vec<CausalChainEntry> {
    let links = explain(&observation.facts, kind, key, at);
    let count = u32::try_from(observation.facts.len()).unwrap_or(u32::MAX);
    let mut recent = (0..count).rev().take(REJECTION_LOOKBACK).map(FactId);
    let blocked = recent.find_map(|id| {
        let fact = observation.facts.get(id).filter(|fact| fact.at <= at)?;
        Some((id, find_blocker(observation, fact, (kind, key))?))
    });
    let Some((rejection, (blocker, persists))) = blocked else {
        return match find_no_scale_up_event(observation, (kind, key), at) {
            Some(fact) if !links.is_empty() => {
                let mut links = links;
                links.insert(1, CausalChainEntry { fact, depth: 1 });
                links
            }
            Some(_) | None => links,
        };
    };
    // A newer fact about the object may mean that it is no longer blocked.
    if !persists && links.first().is_some_and(|newest| newest.fact > rejection) {
        return links;
    }
    let mut reasons = build_causal_chain(&observation.facts, rejection);
    // Find the latest status of the blocking budget or quota. Not every recorded change includes the status.
    let has_status = |id: &FactId| {
        let fact = observation.facts.get(*id).filter(|fact| fact.is_about(blocker.0, &blocker.1));
        fact.is_some_and(|fact| {
            let entries = describe_fact(fact, &observation.directory);
            entries.iter().any(|entry| entry.what != "object.changed")
        })
    };
    let newest = (0..count).rev().take(BLOCKER_LOOKBACK).map(FactId).find(has_status);
    let newest = newest.filter(|id| reasons.iter().all(|reason| reason.fact != *id));
    if let Some(fact) = newest {
        reasons.insert(1, CausalChainEntry { fact, depth: 1 });
    }
    reasons
}

/// The cluster autoscaler's latest `NotTriggerScaleUp` Event for an unscheduled pod.
fn find_no_scale_up_event(
    observation: &Observation,
    (kind, key): (Kind, &ObjectKey),
    at: SimTime,
) -> Option<FactId> {
    let pod = observation.model.get(kind, key).and_then(Pod::of)?;
    if !pod.spec.node_name.is_empty() {
        return None;
    }
    let count = u32::try_from(observation.facts.len()).unwrap_or(u32::MAX);
    let is_match = |id: &FactId| {
        let fact = observation.facts.get(*id).filter(|fact| fact.at <= at);
        let Some(FactKind::Changed(change)) = fact.map(|fact| &fact.what) else { return false };
        matches!(&change.new, Some(Object::Event(event))
            if event.reason == "NotTriggerScaleUp" && event.involved_object.key() == *key)
    };
    (0..count).rev().take(REJECTION_LOOKBACK).map(FactId).find(is_match)
}

/// If the fact records a rejected request that affects the object, returns the budget or quota responsible
/// and whether it is known to be still blocking.
fn find_blocker(
    observation: &Observation,
    fact: &Fact,
    (kind, key): (Kind, &ObjectKey),
) -> Option<((Kind, ObjectKey), bool)> {
    match &fact.what {
        FactKind::Noted(Note::EvictionRefused { pod, .. }) => {
            let target = observation.model.get(Kind::Pod, pod).and_then(Pod::of)?;
            let applies = (kind == Kind::Pod && pod == key)
                || (kind == Kind::Node && target.spec.node_name == key.name);
            if !applies || target.metadata.is_terminating() {
                return None;
            }
            let budgets = observation.model.in_namespace(Kind::PodDisruptionBudget, &pod.namespace);
            let mut budgets = budgets.filter_map(PodDisruptionBudget::of);
            let budget = budgets.find(|budget| budget.selects(target))?;
            Some(((Kind::PodDisruptionBudget, budget.metadata.key()), false))
        }
        FactKind::Changed(change) => {
            let Some(Object::Event(event)) = &change.new else { return None };
            let involved = event.involved_object.key();
            let workload = observation.model.get(event.involved_object.kind, &involved)?;
            let owner = workload.meta().controller();
            let applies = (event.involved_object.kind == kind && involved == *key)
                || owner.is_some_and(|owner| owner.kind == kind && owner.name == key.name)
                    && involved.namespace == key.namespace;
            let message = event.message.as_str();
            let rest = QUOTA_ERROR_PREFIXES
                .iter()
                .find_map(|prefix| Some(message.split_once(prefix)?.1))?;
            let name = rest.split([',', ':']).next()?;
            let quota = ObjectKey::new(involved.namespace.clone(), name);
            (applies && is_missing_pods(observation, workload))
                .then_some(((Kind::ResourceQuota, quota), true))
        }
        FactKind::Noted(_) => None,
    }
}

fn is_missing_pods(observation: &Observation, workload: &Object) -> bool {
    let desired =
        workload.progress().map(|progress| progress.wanted).or_else(|| workload.replicas());
    let is_active = |phase, _| !matches!(phase, PodPhase::Succeeded | PodPhase::Failed);
    let actual = observation.model.count_pods_of(workload, is_active);
    desired.and_then(|desired| u64::try_from(desired).ok()) > actual
}

/// The causal chain of a fact.
pub fn build_causal_chain(facts: &FactStore, fact: FactId) -> Vec<CausalChainEntry> {
    let mut reasons = vec![CausalChainEntry { fact, depth: 0 }];
    let mut current = fact;
    for depth in 1.. {
        let causes: Vec<FactId> = facts.causes(current).collect();
        let Some(first) = causes.first().copied() else { break };
        reasons.extend(causes.iter().map(|cause| CausalChainEntry { fact: *cause, depth }));
        // Faults and commands are root causes, so prefer them to routine activity.
        current = causes.iter().copied().find(|cause| facts.is_beginning(*cause)).unwrap_or(first);
        if facts.is_beginning(current) || reasons.len() >= MAX_CHAIN_LENGTH {
            break;
        }
    }
    reasons
}

impl FactStore {
    /// Whether a fact is an external root cause: a fault or a command.
    pub fn is_beginning(&self, id: FactId) -> bool {
        self.get(id).is_some_and(|fact| {
            matches!(
                &fact.what,
                FactKind::Noted(Note::Fault { .. } | Note::Kubectl { outcome: None, .. })
            )
        })
    }
}
