//! Garbage collector: deletes dependents when their last owner is gone.
//!
//! The graph of owners is not kept apart: the caches' indexes *are* the graph. An edge in them may
//! be old, so nothing is deleted before the object and its owners were read afresh from the API
//! server.
//!
//! Three ways of deleting an owner: in the *background* it goes at once and its dependents after
//! it; in the *foreground* it carries the finalizer `foregroundDeletion` until every dependent that
//! blocks it is gone; an *orphaning* deletion carries the finalizer `orphan` until every dependent
//! has lost the reference.
//!
//! Objects of every kind are looked after, custom ones included. A reference holds only in the
//! namespace of its object; one to a kind that nobody serves is left as it is.
//!
//! Soft state: owners that were found to be absent (a uid never comes back, so this only saves
//! questions).
//!
//! Simplified: upstream also keeps nodes for objects it has only heard of. The objects of a custom
//! kind go after its definition; upstream's API server lets the definition wait for them.
//! Source: kubernetes/kubernetes:pkg/controller/garbagecollector/{garbagecollector,graph_builder}.go.

use std::collections::VecDeque;

use crate::api::{Kind, Object, ObjectKey, ObjectMeta, ObjectReference, OwnerReference, Str, Uid};
use crate::kernel::OrderedSet;
use crate::wire::api::{ApiCall, DeleteOptions, Patch, Propagation, StatusReason};

use super::config::Config;
use super::controller_trait::{
    Answer, Controller, PendingEvent, Plan, Queue, View, answered_object, is_failure,
};
use super::informers::Change;

#[doc(hidden)]
pub use crate::aliases::controllers_garbage_collector::*;

/// Finalizer of a foreground deletion.
/// Source: kubernetes/apimachinery:pkg/apis/meta/v1/types.go `FinalizerDeleteDependents`.
pub const FINALIZER_FOREGROUND: Str = arcstr::literal!("foregroundDeletion");
/// Finalizer of an orphaning deletion.
/// Source: kubernetes/apimachinery:pkg/apis/meta/v1/types.go `FinalizerOrphanDependents`.
pub const FINALIZER_ORPHAN: Str = arcstr::literal!("orphan");
const OWNER_REF_INVALID_NAMESPACE: Str = arcstr::literal!("OwnerRefInvalidNamespace");
/// How many absent owners are remembered.
/// Source: kubernetes/kubernetes:pkg/controller/garbagecollector/garbagecollector.go.
const ABSENT_OWNERS_MAX: usize = 500;

/// One object in one of its lives.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Identity {
    pub(super) kind: Kind,
    pub(super) key: ObjectKey,
    uid: Uid,
}

/// One piece of work.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Work {
    /// See whether the object must go.
    Delete(Identity),
    /// Free the object's dependents of it.
    Orphan(Identity),
    /// Delete the object: its kind is no more.
    Remove(Identity),
}

/// What the calls under way are for.
#[derive(Clone, Debug)]
pub enum Phase {
    /// The object is read afresh.
    Fresh,
    /// Its owners are.
    Owners {
        /// The object.
        latest: Object,
        /// Those who are asked for, in the order of the calls.
        asked: Vec<OwnerReference>,
        /// Those who are known to be absent.
        absent: Vec<OwnerReference>,
    },
    /// Its dependents lose their reference to it.
    Orphaning,
    /// Its references no longer make its owners wait; then it goes in the foreground.
    Unblocking(Object),
}

/// An owner as a reference describes it.
type Owner = (Kind, ObjectKey, Uid);

/// The garbage collector.
#[derive(Clone, Debug, Default)]
pub struct GarbageCollector {
    absent: OrderedSet<Owner>,
    absent_in_order: VecDeque<Owner>,
}

impl Controller for GarbageCollector {
    type Key = Work;
    type Progress = Phase;

    const NAME: &'static str = "garbage-collector-controller";
    const ACCOUNT: &'static str = "generic-garbage-collector";
    const KINDS: &'static [Kind] = &Kind::ALL;

    fn new(_config: &Config) -> Self {
        GarbageCollector::default()
    }

    fn workers(config: &Config) -> u32 {
        config.concurrent_gc_syncs
    }

    fn hears_of(kind: Kind) -> bool {
        matches!(kind, Kind::Custom(_)) || Self::KINDS.contains(&kind)
    }

    fn observe(&mut self, view: &View<'_>, change: &Change, queue: &mut Queue<'_, Work>) {
        let (old, new) = (change.old.as_ref(), change.new.as_ref());
        let same_life = matches!((old, new), (Some(old), Some(new))
            if old.meta().uid == new.meta().uid);
        let gone = old.filter(|_| !same_life);
        if let Some(gone) = gone {
            enqueue_dependents(view, gone.meta().uid, queue);
            for object in view.caches.defined_by(gone) {
                queue.add(Work::Remove(identity(object)));
            }
        }
        if let Some(new) = new {
            came_or_changed(view, old.filter(|_| same_life), new, queue);
        }
        // An owner that waits for its dependents may have one fewer now.
        let lost = |old: &&Object| {
            let owners = &old.meta().owner_references;
            gone.is_some() || new.is_some_and(|new| new.meta().owner_references != *owners)
        };
        if let Some(old) = old.filter(lost) {
            for owner in &old.meta().owner_references {
                let waits = |owner: &Object| is_waiting(owner.meta(), &FINALIZER_FOREGROUND);
                if let Some(owner) = cached_owner(view, old.meta(), owner).filter(waits) {
                    queue.add(Work::Delete(identity(&owner)));
                }
            }
        }
    }

    fn looks_through(&self, view: &View<'_>, key: &Work) -> usize {
        match key {
            Work::Delete(_) | Work::Remove(_) => 0,
            Work::Orphan(id) => view.caches.count_dependents(id.uid),
        }
    }

    fn reconcile(&mut self, view: &View<'_>, key: &Work) -> Plan<Phase> {
        match key {
            Work::Delete(id) => {
                let cached = view.caches.object(id.kind, &id.key);
                // Whatever is being deleted already needs no help, unless it waits for dependents.
                let goes = |object: &Object| {
                    let meta = object.meta();
                    meta.uid == id.uid
                        && meta.is_terminating()
                        && !is_waiting(meta, &FINALIZER_FOREGROUND)
                };
                if cached.as_ref().is_some_and(goes) {
                    return Plan::done();
                }
                Plan::then(vec![get(id.kind, id.key.clone())], Phase::Fresh)
            }
            Work::Orphan(id) => {
                let dependents = view.caches.dependents(id.uid);
                let calls = dependents.filter_map(|object| disown(&object, id.uid));
                Plan::then(calls.collect(), Phase::Orphaning)
            }
            Work::Remove(id) => {
                let options = DeleteOptions { uid: Some(id.uid), ..DeleteOptions::default() };
                Plan::last(vec![ApiCall::Delete { kind: id.kind, key: id.key.clone(), options }])
            }
        }
    }

    fn resume(
        &mut self,
        view: &View<'_>,
        key: &Work,
        progress: Phase,
        answers: Vec<Answer>,
    ) -> Plan<Phase> {
        let (Work::Delete(id) | Work::Orphan(id) | Work::Remove(id)) = key;
        match progress {
            Phase::Fresh => self.fresh(view, id, answers.into_iter().next()),
            Phase::Owners { latest, asked, absent } => {
                self.owners(view, &latest, (asked, absent), &answers)
            }
            Phase::Orphaning | Phase::Unblocking(_) if answers.iter().any(is_failure) => {
                Plan::retry()
            }
            Phase::Orphaning => Plan::last(vec![remove_finalizer(id, FINALIZER_ORPHAN)]),
            Phase::Unblocking(latest) => Plan::last(vec![delete(&latest, Propagation::Foreground)]),
        }
    }
}

impl GarbageCollector {
    /// The object as it really is.
    fn fresh(&mut self, view: &View<'_>, id: &Identity, answer: Option<Answer>) -> Plan<Phase> {
        let latest = match answer {
            Some(Ok(_)) => answer.as_ref().and_then(answered_object).cloned(),
            // It is gone; the informer will say so, and its dependents have their turn then.
            Some(Err(status)) if status.reason == StatusReason::NotFound => return Plan::done(),
            Some(Err(_)) | None => return Plan::retry(),
        };
        let Some(latest) = latest.filter(|latest| latest.meta().uid == id.uid) else {
            return Plan::done();
        };
        if is_waiting(latest.meta(), &FINALIZER_FOREGROUND) {
            let blocks = |object: &Object| {
                let owners = &object.meta().owner_references;
                owners.iter().any(|owner| owner.uid == id.uid && owner.block_owner_deletion)
            };
            if view.caches.dependents(id.uid).any(|dependent| blocks(&dependent)) {
                return Plan::done();
            }
            return Plan::last(vec![remove_finalizer(id, FINALIZER_FOREGROUND)]);
        }
        let owners = latest.meta().owner_references.clone();
        if owners.is_empty() {
            return Plan::done();
        }
        let (mut calls, mut asked, mut absent) = (Vec::new(), Vec::new(), Vec::new());
        for owner in owners {
            // The kind may be served one day: until then nobody knows whether the owner is there.
            let Some((kind, key)) = place_of(view, latest.meta(), &owner) else {
                return Plan::retry();
            };
            if kind.is_namespaced() && key.namespace.is_empty() {
                // An object of the whole cluster cannot belong to one in a namespace; upstream
                // leaves it alone.
                return Plan::done();
            }
            if self.absent.contains(&(kind, key.clone(), owner.uid)) {
                absent.push(owner);
            } else {
                calls.push(get(kind, key));
                asked.push(owner);
            }
        }
        Plan::then(calls, Phase::Owners { latest: latest.clone(), asked, absent })
    }

    /// The owners as they really are: solid ones keep the object, dangling ones are dropped, and
    /// those that wait for their dependents make it go first.
    fn owners(
        &mut self,
        view: &View<'_>,
        latest: &Object,
        (asked, mut dangling): (Vec<OwnerReference>, Vec<OwnerReference>),
        answers: &[Answer],
    ) -> Plan<Phase> {
        let (mut solid, mut waiting, mut events) = (0, Vec::new(), Vec::new());
        for (owner, answer) in asked.into_iter().zip(answers) {
            if is_failure(answer) {
                return Plan::retry();
            }
            let found = answered_object(answer).filter(|found| found.meta().uid == owner.uid);
            match found {
                None => {
                    if let Some((kind, key)) = place_of(view, latest.meta(), &owner) {
                        events.extend(wrong_namespace(view, latest, (kind, &owner)));
                        self.remember_absent((kind, key, owner.uid));
                    }
                    dangling.push(owner);
                }
                Some(found) if is_waiting(found.meta(), &FINALIZER_FOREGROUND) => {
                    waiting.push(owner);
                }
                Some(_) => solid += 1,
            }
        }
        let uid = latest.meta().uid;
        if solid > 0 {
            let lost = dangling.iter().chain(&waiting);
            let calls = lost.filter_map(|owner| disown(latest, owner.uid)).collect();
            return Plan::last(calls).saying(events);
        }
        let propagation = if !waiting.is_empty() && view.caches.count_dependents(uid) > 0 {
            let waits = |object: Object| is_waiting(object.meta(), &FINALIZER_FOREGROUND);
            if view.caches.dependents(uid).any(waits) {
                // Perhaps a circle, in which each would wait for the next.
                let calls = unblock(latest);
                return Plan::then(calls, Phase::Unblocking(latest.clone())).saying(events);
            }
            Propagation::Foreground
        } else if has_finalizer(latest.meta(), &FINALIZER_ORPHAN) {
            Propagation::Orphan
        } else if has_finalizer(latest.meta(), &FINALIZER_FOREGROUND) {
            Propagation::Foreground
        } else {
            Propagation::Background
        };
        Plan::last(vec![delete(latest, propagation)]).saying(events)
    }

    fn remember_absent(&mut self, owner: Owner) {
        if self.absent.insert(owner.clone()) {
            self.absent_in_order.push_back(owner);
        }
        if self.absent.len() > ABSENT_OWNERS_MAX
            && let Some(oldest) = self.absent_in_order.pop_front()
        {
            self.absent.remove(&oldest);
        }
    }
}

/// An object is new (`old` none) or changed.
fn came_or_changed(
    view: &View<'_>,
    old: Option<&Object>,
    new: &Object,
    queue: &mut Queue<'_, Work>,
) {
    let owners = &new.meta().owner_references;
    if old.is_none_or(|old| old.meta().owner_references != *owners) {
        // An owner that waits for its dependents must not wait for a newcomer for ever.
        let absent_or_waiting = |owner: &OwnerReference| {
            cached_owner(view, new.meta(), owner)
                .is_none_or(|cached| is_waiting(cached.meta(), &FINALIZER_FOREGROUND))
        };
        if owners.iter().any(absent_or_waiting) {
            queue.add(Work::Delete(identity(new)));
        }
    }
    let begins = |finalizer: &Str| {
        is_waiting(new.meta(), finalizer)
            && !old.is_some_and(|old| is_waiting(old.meta(), finalizer))
    };
    if begins(&FINALIZER_ORPHAN) {
        queue.add(Work::Orphan(identity(new)));
    } else if begins(&FINALIZER_FOREGROUND) {
        enqueue_dependents(view, new.meta().uid, queue);
        queue.add(Work::Delete(identity(new)));
    }
}

fn enqueue_dependents(view: &View<'_>, uid: Uid, queue: &mut Queue<'_, Work>) {
    for dependent in view.caches.dependents(uid) {
        queue.add(Work::Delete(identity(&dependent)));
    }
}

fn identity(object: &Object) -> Identity {
    Identity { kind: object.kind(), key: object.key(), uid: object.meta().uid }
}

/// Where an owner of an object is found: in its namespace, or in none. None: nobody serves its kind.
fn place_of(
    view: &View<'_>,
    dependent: &ObjectMeta,
    owner: &OwnerReference,
) -> Option<(Kind, ObjectKey)> {
    let kind = view.caches.served(owner.kind)?;
    let namespace = if kind.is_namespaced() { dependent.namespace.clone() } else { Str::new() };
    Some((kind, ObjectKey { namespace, name: owner.name.clone() }))
}

/// An owner as the caches know it.
fn cached_owner(view: &View<'_>, dependent: &ObjectMeta, owner: &OwnerReference) -> Option<Object> {
    let (kind, key) = place_of(view, dependent, owner)?;
    view.caches.object(kind, &key).filter(|cached| cached.meta().uid == owner.uid)
}

/// Says that an object refers to an owner in another namespace, which does not hold.
///
/// Source: kubernetes/kubernetes:pkg/controller/garbagecollector/graph_builder.go
/// `reportInvalidNamespaceOwnerRef`.
fn wrong_namespace(
    view: &View<'_>,
    object: &Object,
    (kind, owner): (Kind, &OwnerReference),
) -> Option<PendingEvent> {
    let namespace = &object.meta().namespace;
    let elsewhere =
        kind.is_namespaced() && view.caches.find(kind, owner.uid)?.namespace != *namespace;
    let message = format!(
        "ownerRef [{}/{kind}, namespace: {namespace}, name: {}, uid: {}] does not exist in namespace {namespace:?}",
        kind.api_version(),
        owner.name,
        owner.uid,
    );
    let about = ObjectReference::to(object.kind(), object.meta());
    elsewhere.then(|| PendingEvent::warning(about, OWNER_REF_INVALID_NAMESPACE, message))
}

fn has_finalizer(meta: &ObjectMeta, finalizer: &Str) -> bool {
    meta.finalizers.contains(finalizer)
}

/// Whether a deletion waits for the garbage collector to do its part.
fn is_waiting(meta: &ObjectMeta, finalizer: &Str) -> bool {
    meta.is_terminating() && has_finalizer(meta, finalizer)
}

fn get(kind: Kind, key: ObjectKey) -> ApiCall {
    ApiCall::Get { kind, key }
}

fn delete(object: &Object, propagation: Propagation) -> ApiCall {
    let options =
        DeleteOptions { uid: Some(object.meta().uid), propagation, ..DeleteOptions::default() };
    ApiCall::Delete { kind: object.kind(), key: object.key(), options }
}

/// Lets the owners of an object go before it.
fn unblock(object: &Object) -> Vec<ApiCall> {
    let meta = object.meta();
    let blocking = meta.owner_references.iter().filter(|owner| owner.block_owner_deletion);
    let free = |owner: &OwnerReference| {
        let owner = OwnerReference { block_owner_deletion: false, ..owner.clone() };
        let patch = Box::new(Patch::Owner { owner, adopt: true, uid: meta.uid, finalizer: None });
        ApiCall::Patch { kind: object.kind(), key: object.key(), patch }
    };
    blocking.map(free).collect()
}

/// Takes the reference to `owner` off an object.
fn disown(object: &Object, owner: Uid) -> Option<ApiCall> {
    let meta = object.meta();
    let owner = meta.owner_references.iter().find(|known| known.uid == owner)?.clone();
    let patch = Box::new(Patch::Owner { owner, adopt: false, uid: meta.uid, finalizer: None });
    Some(ApiCall::Patch { kind: object.kind(), key: object.key(), patch })
}

fn remove_finalizer(id: &Identity, finalizer: Str) -> ApiCall {
    let patch = Box::new(Patch::RemoveFinalizers(vec![finalizer]));
    ApiCall::Patch { kind: id.kind, key: id.key.clone(), patch }
}

#[cfg(test)]
mod tests;
