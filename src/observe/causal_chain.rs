//! Builds causal chains from a fact back to its root cause.

use crate::api::Kind;
use crate::api::Object;
use crate::api::ObjectKey;
use crate::api::Pod;
use crate::api::PodDisruptionBudget;
use crate::api::PodPhase;
use crate::api::Resource as _;
use crate::kernel::SimTime;
use crate::wire::Note;

use super::Observation;
use super::facts::{Fact, FactId, Facts, What};
use super::tell;

/// One link of a chain: a fact, and how far back it lies.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Reason {
    /// The fact.
    pub fact: FactId,
    /// 0 for the fact asked about, 1 for its cause, and so on.
    pub depth: u32,
}

/// Longest chain that is told; a run's beginning lies seldom further.
const CHAIN_MAX: usize = 40;

/// The chain behind the newest fact about an object at `at`, the fact itself first.
///
/// Where a fact has several causes, the latest one is followed first; a second cause (a fault
/// that made a machine silent) is told beside it at the same depth.
#[must_use]
pub fn explain(facts: &Facts, kind: Kind, key: &ObjectKey, at: SimTime) -> Vec<Reason> {
    let Some(mut newest) = facts.newest(kind, key) else { return Vec::new() };
    // The newest fact may lie after the moment asked about: go back along the object's story.
    if facts.get(newest).is_some_and(|fact| fact.at > at) {
        let before = facts
            .iter()
            .filter(|(_, fact)| fact.at <= at && fact.is_about(kind, key))
            .map(|(id, _)| id)
            .last();
        let Some(found) = before else { return Vec::new() };
        newest = found;
    }
    let mut reasons = chain(facts, newest);
    if kind == Kind::Node {
        add_machine(facts, (&key.name, at), &mut reasons);
    }
    reasons
}

/// A node of a cloud is there because somebody ordered its machine, whatever was told of it since.
fn add_machine(facts: &Facts, (name, at): (&str, SimTime), reasons: &mut Vec<Reason>) {
    let is_it = |id: &FactId| {
        let fact = facts.get(*id).filter(|fact| fact.at <= at);
        matches!(fact.map(|fact| &fact.what), Some(What::Noted(Note::Machine(it))) if it.machine == name)
    };
    let Some(machine) = facts.machines().iter().copied().rev().find(is_it) else { return };
    if reasons.iter().any(|reason| reason.fact == machine) {
        return;
    }
    let depth = reasons.last().map_or(0, |last| last.depth + 1);
    let behind = chain(facts, machine).into_iter();
    reasons.extend(behind.map(|own| Reason { depth: own.depth + depth, ..own }));
}

/// So many of the last facts are looked through for what holds an object.
const LATE: usize = 3_000;
/// So many are looked through for how the holder stood.
const EARLIER: usize = 100_000;
/// How the API server names a quota that is used up, and one that wants more of a pod's manifest.
const QUOTAS: [&str; 2] = ["exceeded quota: ", "failed quota: "];

/// The same as [`explain`], with what holds the object at present: a disruption budget that lets its
/// pods not go, a quota that allows it none. The refusal stands first, whoever refuses behind it.
#[must_use]
pub fn explain_held(
    seen: &Observation,
    (kind, key): (Kind, &ObjectKey),
    at: SimTime,
) -> Vec<Reason> {
    let told = explain(&seen.facts, kind, key, at);
    let count = u32::try_from(seen.facts.len()).unwrap_or(u32::MAX);
    let mut late = (0..count).rev().take(LATE).map(FactId);
    let held = late.find_map(|id| {
        let fact = seen.facts.get(id).filter(|fact| fact.at <= at)?;
        Some((id, holder(seen, fact, (kind, key))?))
    });
    let Some((refusal, (holder, lasts))) = held else {
        return match no_machine(seen, (kind, key), at) {
            Some(fact) if !told.is_empty() => {
                let mut told = told;
                told.insert(1, Reason { fact, depth: 1 });
                told
            }
            Some(_) | None => told,
        };
    };
    // What was told of the object since then may have ended it.
    if !lasts && told.first().is_some_and(|newest| newest.fact > refusal) {
        return told;
    }
    let mut reasons = chain(&seen.facts, refusal);
    // How the holder last stood: not every change of it says so.
    let says = |id: &FactId| {
        let fact = seen.facts.get(*id).filter(|fact| fact.is_about(holder.0, &holder.1));
        fact.is_some_and(|fact| {
            let told = tell(fact, &seen.directory);
            told.iter().any(|told| told.what != "object.changed")
        })
    };
    let newest = (0..count).rev().take(EARLIER).map(FactId).find(says);
    let newest = newest.filter(|id| reasons.iter().all(|reason| reason.fact != *id));
    if let Some(fact) = newest {
        reasons.insert(1, Reason { fact, depth: 1 });
    }
    reasons
}

/// Why no machine comes for a pod that waits for one, as the cluster autoscaler has last told it.
fn no_machine(seen: &Observation, (kind, key): (Kind, &ObjectKey), at: SimTime) -> Option<FactId> {
    let pod = seen.model.get(kind, key).and_then(Pod::of)?;
    if !pod.spec.node_name.is_empty() {
        return None;
    }
    let count = u32::try_from(seen.facts.len()).unwrap_or(u32::MAX);
    let is_it = |id: &FactId| {
        let fact = seen.facts.get(*id).filter(|fact| fact.at <= at);
        let Some(What::Changed(change)) = fact.map(|fact| &fact.what) else { return false };
        matches!(&change.new, Some(Object::Event(event))
            if event.reason == "NotTriggerScaleUp" && event.involved_object.key() == *key)
    };
    (0..count).rev().take(LATE).map(FactId).find(is_it)
}

/// Who refuses what this fact tells of, where it concerns the object; and whether that surely lasts.
fn holder(
    seen: &Observation,
    fact: &Fact,
    (kind, key): (Kind, &ObjectKey),
) -> Option<((Kind, ObjectKey), bool)> {
    match &fact.what {
        What::Noted(Note::EvictionRefused { pod, .. }) => {
            let known = seen.model.get(Kind::Pod, pod).and_then(Pod::of)?;
            let own = (kind == Kind::Pod && pod == key)
                || (kind == Kind::Node && known.spec.node_name == key.name);
            if !own || known.metadata.is_terminating() {
                return None;
            }
            let all = seen.model.in_namespace(Kind::PodDisruptionBudget, &pod.namespace);
            let mut all = all.filter_map(PodDisruptionBudget::of);
            let budget = all.find(|budget| budget.selects(known))?;
            Some(((Kind::PodDisruptionBudget, budget.metadata.key()), false))
        }
        What::Changed(change) => {
            let Some(Object::Event(event)) = &change.new else { return None };
            let about = event.involved_object.key();
            let maker = seen.model.get(event.involved_object.kind, &about)?;
            let above = maker.meta().controller();
            let own = (event.involved_object.kind == kind && about == *key)
                || above.is_some_and(|above| above.kind == kind && above.name == key.name)
                    && about.namespace == key.namespace;
            let message = event.message.as_str();
            let named = QUOTAS.iter().find_map(|words| Some(message.split_once(words)?.1))?;
            let name = named.split([',', ':']).next()?;
            let quota = ObjectKey::new(about.namespace.clone(), name);
            (own && lacks_pods(seen, maker)).then_some(((Kind::ResourceQuota, quota), true))
        }
        What::Noted(_) => None,
    }
}

/// Whether a workload has fewer pods than it wants.
fn lacks_pods(seen: &Observation, maker: &Object) -> bool {
    let wanted = maker.progress().map(|it| it.wanted).or_else(|| maker.replicas());
    let lives = |phase, _| !matches!(phase, PodPhase::Succeeded | PodPhase::Failed);
    let have = seen.model.count_pods_of(maker, lives);
    wanted.and_then(|wanted| u64::try_from(wanted).ok()) > have
}

/// The chain behind one fact.
#[must_use]
pub fn chain(facts: &Facts, fact: FactId) -> Vec<Reason> {
    let mut reasons = vec![Reason { fact, depth: 0 }];
    let mut now = fact;
    for depth in 1.. {
        let causes: Vec<FactId> = facts.causes(now).collect();
        let Some(first) = causes.first().copied() else { break };
        reasons.extend(causes.iter().map(|cause| Reason { fact: *cause, depth }));
        // A fault or a command is where a story begins; prefer it over an older routine.
        now = causes.iter().copied().find(|cause| facts.is_beginning(*cause)).unwrap_or(first);
        if facts.is_beginning(now) || reasons.len() >= CHAIN_MAX {
            break;
        }
    }
    reasons
}

impl Facts {
    /// Whether a fact came from outside: a fault, a command.
    #[must_use]
    pub fn is_beginning(&self, id: FactId) -> bool {
        self.get(id).is_some_and(|fact| {
            matches!(
                &fact.what,
                What::Noted(Note::Fault { .. } | Note::Kubectl { outcome: None, .. })
            )
        })
    }
}
