//! Tracks which individual objects satisfy a predicate that has a name pattern. The predicate itself is true
//! only if all matching objects satisfy it.
//!
//! For example, `never(condition("pod/web-*", "Ready", False))` passes as long as one of two pods is ready,
//! which is rarely what its author intends.

use crate::api::{Kind, Str};
use crate::kernel::OrderedSet;
use crate::observe::Observation;
use crate::observe::invalidation_journal::JournalEntry;
use crate::predicate_evaluation::{
    derived_endpoints, evaluate_predicate, matching_objects, pods_of,
};
use crate::scenario::expect::predicate::Predicate;
use crate::scenario::scalar_types::ObjectRef;

#[derive(Clone, Debug)]
pub(super) struct FittingMatches {
    pattern: ObjectRef,
    /// A copy of the predicate, whose target is replaced by one matching object at a time.
    single: Predicate,
    fitting: OrderedSet<Str>,
    /// The objects that must be evaluated again. `None` means all of them.
    changed: Option<OrderedSet<Str>>,
}

/// Returns the target of a predicate that is true only if every matching object satisfies it.
fn universal_target(predicate: &mut Predicate) -> Option<&mut ObjectRef> {
    match predicate {
        Predicate::Ready(spec) | Predicate::Available(spec) => {
            spec.replicas.is_none().then_some(&mut spec.of.value)
        }
        Predicate::RolledOut(spec) | Predicate::Encrypted(spec) => Some(&mut spec.of.value),
        Predicate::Condition(spec) => Some(&mut spec.of.value),
        Predicate::Field(spec) => Some(&mut spec.of.value),
        Predicate::Data(spec) => Some(&mut spec.of.value),
        Predicate::Pods(_)
        | Predicate::Exists(_)
        | Predicate::Endpoints(_)
        | Predicate::Leader(_)
        | Predicate::Tainted(_)
        | Predicate::Cordoned(_)
        | Predicate::Event(_)
        | Predicate::Can(_)
        | Predicate::WhoCan(_)
        | Predicate::Audited(_)
        | Predicate::Answer(_)
        | Predicate::Linearizable(_)
        | Predicate::Holds(_)
        | Predicate::Etcd(_)
        | Predicate::All(_)
        | Predicate::Any(_)
        | Predicate::Not(_) => None,
    }
}

impl FittingMatches {
    /// Returns `None` unless the predicate can match several objects and requires all of them to satisfy it.
    pub(super) fn new(predicate: &Predicate) -> Option<Box<FittingMatches>> {
        let mut single = predicate.clone();
        let pattern = universal_target(&mut single)?.clone();
        (pattern.is_pattern() || matches!(predicate, Predicate::Data(_))).then(|| {
            Box::new(FittingMatches { pattern, single, fitting: OrderedSet::new(), changed: None })
        })
    }

    pub(super) fn invalidate(&mut self) {
        self.changed = None;
    }

    pub(super) fn apply_journal_entry(&mut self, entry: &JournalEntry) {
        if let (JournalEntry::Object(change), Some(changed)) = (entry, &mut self.changed)
            && self.pattern.matches(change.kind, &change.key.namespace, &change.key.name)
        {
            changed.insert(change.key.name.clone());
        }
    }

    /// Returns the name of an object that satisfies the predicate.
    pub(super) fn first(&mut self, observation: &Observation) -> Option<Str> {
        // A `data` predicate reads the pods of its target and their volumes. Changes to those are not tracked
        // here, so all pods are evaluated again.
        let reads_pods = matches!(self.single, Predicate::Data(_));
        let is_tracked = !reads_pods && self.pattern.kind != Kind::Endpoints;
        let changed = self.changed.replace(OrderedSet::new()).filter(|_| is_tracked);
        let names = changed.unwrap_or_else(|| {
            self.fitting.clear();
            let (pattern, model) = (&self.pattern, &observation.model);
            if reads_pods {
                return pods_of(pattern, model)
                    .iter()
                    .map(|pod| pod.metadata.name.clone())
                    .collect();
            }
            let derived = derived_endpoints(pattern, model);
            let objects = matching_objects(pattern, model).chain(&derived);
            objects.map(|object| object.meta().name.clone()).collect()
        });
        for name in names {
            let target = universal_target(&mut self.single)?;
            target.name = name.to_string();
            target.kind = if reads_pods { Kind::Pod } else { target.kind };
            if evaluate_predicate(&self.single, observation).holds {
                self.fitting.insert(name);
            } else {
                self.fitting.remove(&name);
            }
        }
        self.fitting.first().cloned()
    }
}
