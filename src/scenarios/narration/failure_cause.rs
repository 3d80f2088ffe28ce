//! Finds the most likely cause of a failed expectation.

use crate::api::{Kind, Object, ObjectKey, ObjectReference};
use crate::kernel::SimTime;
use crate::observe::{Fact, FactId, FactKind, Observation, explain};
use crate::scenario::expect::Expectation;
use crate::scenario::scalar_types::ObjectRef;
use crate::simulation_texts::Lang;
use crate::wire::{FaultEffect, Note};

use super::expectations;
use super::fact_sentence::format_fact;

/// Finds the likely cause of a failed expectation: a fault in its object's causal chain or on its node, a
/// problem of the object itself, or else the last earlier fault.
pub fn nearest_cause(
    expectation: &Expectation,
    (at, subject): (SimTime, Option<&(Kind, ObjectKey)>),
    observation: &Observation,
) -> Option<FactId> {
    let of_finding = || {
        let (kind, key) = subject?;
        root_cause(*kind, key, at, observation)
    };
    let of_node = || last_fault_on(expectations::node_of(expectation)?, at, observation);
    let of_object = || {
        expectations::object_of(expectation)
            .and_then(|target| object_cause(target, at, observation))
    };
    of_finding().or_else(of_node).or_else(of_object).or_else(|| {
        let before = observation.facts.iter().take_while(|(_, fact)| fact.at <= at);
        before.filter(|(_, fact)| is_fault(fact)).map(|(id, _)| id).last()
    })
}

/// Whether a fact is a fault rather than a recovery.
fn is_fault(fact: &Fact) -> bool {
    let FactKind::Noted(Note::Fault { effect, .. }) = &fact.what else { return false };
    !matches!(effect, FaultEffect::Mends | FaultEffect::Heals)
}

/// The latest fault on a machine up to `at`.
fn last_fault_on(machine: &str, at: SimTime, observation: &Observation) -> Option<FactId> {
    let affects = |fact: &Fact| {
        let FactKind::Noted(Note::Fault { machines, .. }) = &fact.what else { return false };
        is_fault(fact) && machines.iter().any(|name| **name == *machine)
    };
    let before = observation.facts.iter().take_while(|(_, fact)| fact.at <= at);
    before.filter(|(_, fact)| affects(fact)).map(|(id, _)| id).last()
}

fn object_cause(target: &ObjectRef, at: SimTime, observation: &Observation) -> Option<FactId> {
    let (kind, key) =
        (target.kind, ObjectKey::new(target.namespace.as_str(), target.name.as_str()));
    // Look at the workload's pods to find out why it is not ready. If it has no pods, use the controller's
    // events.
    let pods = observation.model.pods_of(kind, &key);
    if pods.is_empty()
        && let Some(failure) = last_failed_create(kind, &key, at, observation)
    {
        return Some(failure);
    }
    let unready = pods.into_iter().find(|pod| !pod.is_ready());
    let (kind, key) = unready.map_or((kind, key), |pod| (Kind::Pod, pod.metadata.key()));
    root_cause(kind, &key, at, observation)
}

/// The latest `FailedCreate` event of a workload, caused by a quota, a limit or a missing ServiceAccount.
fn last_failed_create(
    kind: Kind,
    key: &ObjectKey,
    at: SimTime,
    observation: &Observation,
) -> Option<FactId> {
    let uid = observation.model.get(kind, key)?.meta().uid;
    let is_owned = |involved: &ObjectReference| {
        let creator = observation.model.get(involved.kind, &involved.key());
        let owner = creator.and_then(|creator| creator.meta().controller());
        involved.uid == uid || owner.is_some_and(|owner| owner.uid == uid)
    };
    let refuses = |fact: &Fact| {
        let FactKind::Changed(change) = &fact.what else { return false };
        let Some(Object::Event(event)) = &change.new else { return false };
        event.reason == "FailedCreate" && is_owned(&event.involved_object)
    };
    let before = observation.facts.iter().take_while(|(_, fact)| fact.at <= at);
    before.filter(|(_, fact)| refuses(fact)).map(|(id, _)| id).last()
}

/// Returns the fault in an object's causal chain. If the chain has no fault, returns its first problem.
fn root_cause(
    kind: Kind,
    key: &ObjectKey,
    at: SimTime,
    observation: &Observation,
) -> Option<FactId> {
    let reasons = explain(&observation.facts, kind, key, at);
    let fault =
        reasons.iter().find(|reason| observation.facts.get(reason.fact).is_some_and(is_fault));
    let problem = || reasons.iter().find(|reason| is_problem(reason.fact, observation));
    fault.or_else(problem).map(|reason| reason.fact)
}

fn is_problem(id: FactId, observation: &Observation) -> bool {
    let fields =
        observation.facts.get(id).map(|fact| observation.describe(fact)).unwrap_or_default();
    fields.iter().any(|fields| format_fact(fields, Lang::En).0.is_trouble())
}

/// Returns the time and description of a fact.
pub fn describe_cause(
    id: FactId,
    observation: &Observation,
    lang: Lang,
) -> Option<(SimTime, String)> {
    let fact = observation.facts.get(id)?;
    let fields = observation.describe(fact);
    Some((fact.at, format_fact(fields.first()?, lang).1))
}
