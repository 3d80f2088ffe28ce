//! Finds the most likely cause of a failed expectation.

use crate::api::Kind;
use crate::api::Object;
use crate::api::ObjectKey;
use crate::api::ObjectReference;
use crate::kernel::SimTime;
use crate::observe::{Fact, FactId, FactKind, Observation, describe_fact, explain};
use crate::scenario::expect::Expectation;
use crate::scenario::scalar_types::ObjectRef;
use crate::texts::Lang;
use crate::wire::FaultEffect;
use crate::wire::Note;

use super::expectations;
use super::fact_sentence::one_sentence;

/// What most likely stands behind an expectation that was broken at a moment, by an object where one
/// is known: a fault in the chain behind its object, or on the machine that it names;
/// the object's own trouble; or else the last fault before.
#[must_use]
pub fn nearest_cause(
    expectation: &Expectation,
    (at, about): (SimTime, Option<&(Kind, ObjectKey)>),
    seen: &Observation,
) -> Option<FactId> {
    let of_finding = || {
        let (kind, key) = about?;
        behind(*kind, key, at, seen)
    };
    let of_node = || fault_on(expectations::node_of(expectation)?, at, seen);
    let of_object =
        || expectations::object_of(expectation).and_then(|of| object_cause(of, at, seen));
    of_finding().or_else(of_node).or_else(of_object).or_else(|| {
        let before = seen.facts.iter().take_while(|(_, fact)| fact.at <= at);
        before.filter(|(_, fact)| is_fault(fact)).map(|(id, _)| id).last()
    })
}

/// A fault, and not the end of one.
fn is_fault(fact: &Fact) -> bool {
    let FactKind::Noted(Note::Fault { effect, .. }) = &fact.what else { return false };
    !matches!(effect, FaultEffect::Mends | FaultEffect::Heals)
}

/// The newest fault on a machine until `at`.
fn fault_on(machine: &str, at: SimTime, seen: &Observation) -> Option<FactId> {
    let strikes = |fact: &Fact| {
        let FactKind::Noted(Note::Fault { machines, .. }) = &fact.what else { return false };
        is_fault(fact) && machines.iter().any(|one| **one == *machine)
    };
    let before = seen.facts.iter().take_while(|(_, fact)| fact.at <= at);
    before.filter(|(_, fact)| strikes(fact)).map(|(id, _)| id).last()
}

fn object_cause(of: &ObjectRef, at: SimTime, seen: &Observation) -> Option<FactId> {
    let (kind, key) = (of.kind, ObjectKey::new(of.namespace.as_str(), of.name.as_str()));
    // Why a Deployment is not ready is known by its pods; or, when it has none, by whoever tries to
    // make them.
    let pods = seen.model.pods_of(kind, &key);
    if pods.is_empty()
        && let Some(refusal) = refusal(kind, &key, at, seen)
    {
        return Some(refusal);
    }
    let unready = pods.into_iter().find(|pod| !pod.is_ready());
    let (kind, key) = unready.map_or((kind, key), |pod| (Kind::Pod, pod.metadata.key()));
    behind(kind, &key, at, seen)
}

/// The last word of why no pods of a workload are made: a quota, a limit, a missing account.
fn refusal(kind: Kind, key: &ObjectKey, at: SimTime, seen: &Observation) -> Option<FactId> {
    let uid = seen.model.get(kind, key)?.meta().uid;
    let is_own = |about: &ObjectReference| {
        let maker = seen.model.get(about.kind, &about.key());
        let above = maker.and_then(|maker| maker.meta().controller());
        about.uid == uid || above.is_some_and(|owner| owner.uid == uid)
    };
    let refuses = |fact: &Fact| {
        let FactKind::Changed(change) = &fact.what else { return false };
        let Some(Object::Event(event)) = &change.new else { return false };
        event.reason == "FailedCreate" && is_own(&event.involved_object)
    };
    let before = seen.facts.iter().take_while(|(_, fact)| fact.at <= at);
    before.filter(|(_, fact)| refuses(fact)).map(|(id, _)| id).last()
}

/// The fault in the chain behind an object, or else its own trouble.
fn behind(kind: Kind, key: &ObjectKey, at: SimTime, seen: &Observation) -> Option<FactId> {
    let reasons = explain(&seen.facts, kind, key, at);
    let fault = reasons.iter().find(|reason| seen.facts.get(reason.fact).is_some_and(is_fault));
    let trouble = || reasons.iter().find(|reason| is_trouble(reason.fact, seen));
    fault.or_else(trouble).map(|reason| reason.fact)
}

fn is_trouble(id: FactId, seen: &Observation) -> bool {
    let told =
        seen.facts.get(id).map(|fact| describe_fact(fact, &seen.directory)).unwrap_or_default();
    told.iter().any(|told| one_sentence(told, Lang::En).0.is_trouble())
}

/// A fact as a sentence.
#[must_use]
pub fn sentence(id: FactId, seen: &Observation, lang: Lang) -> Option<(SimTime, String)> {
    let fact = seen.facts.get(id)?;
    let told = describe_fact(fact, &seen.directory);
    Some((fact.at, one_sentence(told.first()?, lang).1))
}
