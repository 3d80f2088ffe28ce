//! Garbage collector: deletes dependents when their last owner is gone.
//!
//! There is no separate owner graph; the cache indexes serve as one. They may be stale, so an object and its
//! owners are re-read from the API server before it is deleted.
//!
//! There are three propagation policies. *Background* deletes the owner immediately and its dependents
//! afterwards. *Foreground* keeps the `foregroundDeletion` finalizer until all blocking dependents are
//! deleted. *Orphan* keeps the `orphan` finalizer until the reference is removed from all dependents.
//!
//! All kinds are collected, including custom resources. An owner reference is valid only within the
//! dependent's namespace. References to kinds that are not served are left unchanged.
//!
//! Soft state: owners known to be absent are cached in memory. UIDs are never reused, so the cache only saves
//! requests.
//!
//! Simplified: upstream also keeps virtual nodes for unobserved objects.
//! Source: kubernetes/kubernetes:pkg/controller/garbagecollector/{garbagecollector,graph_builder}.go.

mod definition_cleanup;

use std::collections::VecDeque;

use crate::api::custom_resources::CLEANUP_FINALIZER;
use crate::api::{Kind, Object, ObjectKey, ObjectMeta, ObjectReference, OwnerReference, Str, Uid};
use crate::kernel::OrderedSet;
use crate::wire::api::{ApiCall, DeleteOptions, DeletionPropagation, Patch, StatusReason};

use super::config::Config;
use super::controller_trait::{
    CallResult, Controller, ControllerView, PendingEvent, QueueHandle, ReconcilePlan, is_failure,
    response_object,
};
use super::informers::InformerEvent;

/// The finalizer for foreground deletion.
/// Source: kubernetes/apimachinery:pkg/apis/meta/v1/types.go `FinalizerDeleteDependents`.
pub const FINALIZER_FOREGROUND: Str = arcstr::literal!("foregroundDeletion");
/// The finalizer for orphan deletion.
/// Source: kubernetes/apimachinery:pkg/apis/meta/v1/types.go `FinalizerOrphanDependents`.
pub const FINALIZER_ORPHAN: Str = arcstr::literal!("orphan");
const OWNER_REF_INVALID_NAMESPACE: Str = arcstr::literal!("OwnerRefInvalidNamespace");
/// The capacity of the absent owner cache.
/// Source: kubernetes/kubernetes:pkg/controller/garbagecollector/garbagecollector.go.
const MAX_ABSENT_OWNERS: usize = 500;

/// Identifies an object by kind, key and UID.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct ObjectIdentity {
    pub(super) kind: Kind,
    pub(super) key: ObjectKey,
    uid: Uid,
}

/// A work queue item.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum GcTask {
    /// Check whether the object must be deleted.
    Delete(ObjectIdentity),
    /// Orphan the object's dependents.
    Orphan(ObjectIdentity),
    /// Delete a custom resource whose CRD is gone. If the object is itself a terminating CRD, delete its
    /// custom resources first.
    Remove(ObjectIdentity),
}

/// The step of the sync that is waiting for API responses.
#[derive(Clone, Debug)]
pub enum GcPhase {
    /// The garbage collector is re-reading the object from the API server.
    Fresh,
    /// Re-reading the object's owners from the API server.
    Owners {
        /// The latest version of the object.
        latest: Object,
        /// The owners being fetched, in call order.
        asked: Vec<OwnerReference>,
        /// The owners already known to be absent.
        absent: Vec<OwnerReference>,
    },
    /// Removing the owner reference from the dependents.
    Orphaning,
    /// Clearing `blockOwnerDeletion` before a foreground deletion.
    Unblocking(Object),
}

type OwnerIdentity = (Kind, ObjectKey, Uid);

#[derive(Clone, Debug, Default)]
pub struct GarbageCollector {
    absent: OrderedSet<OwnerIdentity>,
    absent_in_order: VecDeque<OwnerIdentity>,
}

impl Controller for GarbageCollector {
    type Key = GcTask;
    type Progress = GcPhase;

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

    fn observe(
        &mut self,
        view: &ControllerView<'_>,
        change: &InformerEvent,
        queue: &mut QueueHandle<'_, GcTask>,
    ) {
        let (old, new) = (change.old.as_ref(), change.new.as_ref());
        let same_uid = matches!((old, new), (Some(old), Some(new))
            if old.meta().uid == new.meta().uid);
        let deleted = old.filter(|_| !same_uid);
        if let Some(deleted) = deleted {
            enqueue_dependents(view, deleted.meta().uid, queue);
            for object in view.caches.defined_by(deleted) {
                queue.add(GcTask::Remove(identity(object)));
            }
        }
        if let Some(new) = new {
            on_added_or_updated(view, old.filter(|_| same_uid), new, queue);
        }
        // An owner that is being deleted in the foreground may no longer be blocked by this dependent.
        let lost = |old: &&Object| {
            let owners = &old.meta().owner_references;
            deleted.is_some() || new.is_some_and(|new| new.meta().owner_references != *owners)
        };
        if let Some(old) = old.filter(lost) {
            for owner in &old.meta().owner_references {
                let waits =
                    |owner: &Object| is_awaiting_finalizer(owner.meta(), &FINALIZER_FOREGROUND);
                if let Some(owner) = cached_owner(view, old.meta(), owner).filter(waits) {
                    queue.add(GcTask::Delete(identity(&owner)));
                }
            }
        }
    }

    fn looks_through(&self, view: &ControllerView<'_>, key: &GcTask) -> usize {
        match key {
            GcTask::Delete(_) | GcTask::Remove(_) => 0,
            GcTask::Orphan(id) => view.caches.count_dependents(id.uid),
        }
    }

    fn reconcile(&mut self, view: &ControllerView<'_>, key: &GcTask) -> ReconcilePlan<GcPhase> {
        match key {
            GcTask::Delete(id) => {
                let cached = view.caches.object(id.kind, &id.key);
                // Skip terminating objects, unless they are waiting for dependents.
                let is_deleting = |object: &Object| {
                    let meta = object.meta();
                    meta.uid == id.uid
                        && meta.is_terminating()
                        && !is_awaiting_finalizer(meta, &FINALIZER_FOREGROUND)
                };
                if cached.as_ref().is_some_and(is_deleting) {
                    return ReconcilePlan::done();
                }
                ReconcilePlan::then(vec![build_get_call(id.kind, id.key.clone())], GcPhase::Fresh)
            }
            GcTask::Orphan(id) => {
                let dependents = view.caches.dependents(id.uid);
                let calls = dependents.filter_map(|object| remove_owner_reference(&object, id.uid));
                ReconcilePlan::then(calls.collect(), GcPhase::Orphaning)
            }
            GcTask::Remove(id) if id.kind == Kind::CustomResourceDefinition => {
                definition_cleanup::list_instances(view, id)
            }
            GcTask::Remove(id) => {
                let options = DeleteOptions { uid: Some(id.uid), ..DeleteOptions::default() };
                ReconcilePlan::last(vec![ApiCall::Delete {
                    kind: id.kind,
                    key: id.key.clone(),
                    options,
                }])
            }
        }
    }

    fn resume(
        &mut self,
        view: &ControllerView<'_>,
        key: &GcTask,
        progress: GcPhase,
        results: Vec<CallResult>,
    ) -> ReconcilePlan<GcPhase> {
        let (GcTask::Delete(id) | GcTask::Orphan(id) | GcTask::Remove(id)) = key;
        match progress {
            GcPhase::Fresh if matches!(key, GcTask::Remove(_)) => {
                definition_cleanup::resume(view, id, &results)
            }
            GcPhase::Fresh => self.on_object_fetched(view, id, results.into_iter().next()),
            GcPhase::Owners { latest, asked: requested, absent } => {
                self.on_owners_fetched(view, &latest, requested, absent, &results)
            }
            GcPhase::Orphaning | GcPhase::Unblocking(_) if results.iter().any(is_failure) => {
                ReconcilePlan::retry()
            }
            GcPhase::Orphaning => {
                ReconcilePlan::last(vec![remove_finalizer_call(id, FINALIZER_ORPHAN)])
            }
            GcPhase::Unblocking(latest) => ReconcilePlan::last(vec![build_delete_call(
                &latest,
                DeletionPropagation::Foreground,
            )]),
        }
    }
}

impl GarbageCollector {
    fn on_object_fetched(
        &mut self,
        view: &ControllerView<'_>,
        id: &ObjectIdentity,
        result: Option<CallResult>,
    ) -> ReconcilePlan<GcPhase> {
        let latest = match result {
            Some(Ok(_)) => result.as_ref().and_then(response_object).cloned(),
            // Already deleted. The informer event will enqueue its dependents.
            Some(Err(status)) if status.reason == StatusReason::NotFound => {
                return ReconcilePlan::done();
            }
            Some(Err(_)) | None => return ReconcilePlan::retry(),
        };
        let Some(latest) = latest.filter(|latest| latest.meta().uid == id.uid) else {
            return ReconcilePlan::done();
        };
        if is_awaiting_finalizer(latest.meta(), &FINALIZER_FOREGROUND) {
            let blocks = |object: &Object| {
                let owners = &object.meta().owner_references;
                owners.iter().any(|owner| owner.uid == id.uid && owner.block_owner_deletion)
            };
            if view.caches.dependents(id.uid).any(|dependent| blocks(&dependent)) {
                return ReconcilePlan::done();
            }
            return ReconcilePlan::last(vec![remove_finalizer_call(id, FINALIZER_FOREGROUND)]);
        }
        let owners = latest.meta().owner_references.clone();
        if owners.is_empty() {
            return ReconcilePlan::done();
        }
        let (mut calls, mut requested, mut absent) = (Vec::new(), Vec::new(), Vec::new());
        for owner in owners {
            // The owner cannot be checked until its kind is served.
            let Some((kind, key)) = resolve_owner(view, latest.meta(), &owner) else {
                return ReconcilePlan::retry();
            };
            if kind.is_namespaced() && key.namespace.is_empty() {
                // A cluster-scoped object cannot have a namespaced owner; upstream skips it.
                return ReconcilePlan::done();
            }
            if self.absent.contains(&(kind, key.clone(), owner.uid)) {
                absent.push(owner);
            } else {
                calls.push(build_get_call(kind, key));
                requested.push(owner);
            }
        }
        ReconcilePlan::then(
            calls,
            GcPhase::Owners { latest: latest.clone(), asked: requested, absent },
        )
    }

    /// Handles the fetched owners. An existing owner keeps the object alive, references to missing owners are
    /// removed, and an owner in foreground deletion requires the object to be deleted first.
    fn on_owners_fetched(
        &mut self,
        view: &ControllerView<'_>,
        latest: &Object,
        requested: Vec<OwnerReference>,
        mut dangling: Vec<OwnerReference>,
        results: &[CallResult],
    ) -> ReconcilePlan<GcPhase> {
        let (mut solid, mut waiting, mut events) = (0, Vec::new(), Vec::new());
        for (owner, result) in requested.into_iter().zip(results) {
            if is_failure(result) {
                return ReconcilePlan::retry();
            }
            let found = response_object(result).filter(|found| found.meta().uid == owner.uid);
            match found {
                None => {
                    if let Some((kind, key)) = resolve_owner(view, latest.meta(), &owner) {
                        events.extend(invalid_namespace_event(view, latest, (kind, &owner)));
                        self.cache_absent_owner((kind, key, owner.uid));
                    }
                    dangling.push(owner);
                }
                Some(found) if is_awaiting_finalizer(found.meta(), &FINALIZER_FOREGROUND) => {
                    waiting.push(owner);
                }
                Some(_) => solid += 1,
            }
        }
        let uid = latest.meta().uid;
        if solid > 0 {
            let lost = dangling.iter().chain(&waiting);
            let calls =
                lost.filter_map(|owner| remove_owner_reference(latest, owner.uid)).collect();
            return ReconcilePlan::last(calls).with_events(events);
        }
        let propagation = if !waiting.is_empty() && view.caches.count_dependents(uid) > 0 {
            let waits =
                |object: Object| is_awaiting_finalizer(object.meta(), &FINALIZER_FOREGROUND);
            if view.caches.dependents(uid).any(waits) {
                // The objects may form an ownership cycle, which would deadlock the deletion.
                let calls = unblock_owner_deletion(latest);
                return ReconcilePlan::then(calls, GcPhase::Unblocking(latest.clone()))
                    .with_events(events);
            }
            DeletionPropagation::Foreground
        } else if has_finalizer(latest.meta(), &FINALIZER_ORPHAN) {
            DeletionPropagation::Orphan
        } else if has_finalizer(latest.meta(), &FINALIZER_FOREGROUND) {
            DeletionPropagation::Foreground
        } else {
            DeletionPropagation::Background
        };
        ReconcilePlan::last(vec![build_delete_call(latest, propagation)]).with_events(events)
    }

    fn cache_absent_owner(&mut self, owner: OwnerIdentity) {
        if self.absent.insert(owner.clone()) {
            self.absent_in_order.push_back(owner);
        }
        if self.absent.len() > MAX_ABSENT_OWNERS
            && let Some(oldest) = self.absent_in_order.pop_front()
        {
            self.absent.remove(&oldest);
        }
    }
}

fn on_added_or_updated(
    view: &ControllerView<'_>,
    old: Option<&Object>,
    new: &Object,
    queue: &mut QueueHandle<'_, GcTask>,
) {
    let owners = &new.meta().owner_references;
    if old.is_none_or(|old| old.meta().owner_references != *owners) {
        // A new dependent must not block a foreground deletion forever.
        let absent_or_waiting = |owner: &OwnerReference| {
            cached_owner(view, new.meta(), owner)
                .is_none_or(|cached| is_awaiting_finalizer(cached.meta(), &FINALIZER_FOREGROUND))
        };
        if owners.iter().any(absent_or_waiting) {
            queue.add(GcTask::Delete(identity(new)));
        }
    }
    let begins = |finalizer: &Str| {
        is_awaiting_finalizer(new.meta(), finalizer)
            && !old.is_some_and(|old| is_awaiting_finalizer(old.meta(), finalizer))
    };
    if begins(&CLEANUP_FINALIZER) && new.kind() == Kind::CustomResourceDefinition {
        queue.add(GcTask::Remove(identity(new)));
    }
    if begins(&FINALIZER_ORPHAN) {
        queue.add(GcTask::Orphan(identity(new)));
    } else if begins(&FINALIZER_FOREGROUND) {
        enqueue_dependents(view, new.meta().uid, queue);
        queue.add(GcTask::Delete(identity(new)));
    }
}

fn enqueue_dependents(view: &ControllerView<'_>, uid: Uid, queue: &mut QueueHandle<'_, GcTask>) {
    for dependent in view.caches.dependents(uid) {
        queue.add(GcTask::Delete(identity(&dependent)));
    }
}

fn identity(object: &Object) -> ObjectIdentity {
    ObjectIdentity { kind: object.kind(), key: object.key(), uid: object.meta().uid }
}

/// The kind and key of an owner, or `None` if its kind is not served.
fn resolve_owner(
    view: &ControllerView<'_>,
    dependent: &ObjectMeta,
    owner: &OwnerReference,
) -> Option<(Kind, ObjectKey)> {
    let kind = view.caches.served(owner.kind)?;
    let namespace = if kind.is_namespaced() { dependent.namespace.clone() } else { Str::new() };
    Some((kind, ObjectKey { namespace, name: owner.name.clone() }))
}

fn cached_owner(
    view: &ControllerView<'_>,
    dependent: &ObjectMeta,
    owner: &OwnerReference,
) -> Option<Object> {
    let (kind, key) = resolve_owner(view, dependent, owner)?;
    view.caches.object(kind, &key).filter(|cached| cached.meta().uid == owner.uid)
}

/// The warning Event for a cross-namespace owner reference.
///
/// Source: kubernetes/kubernetes:pkg/controller/garbagecollector/graph_builder.go
/// `reportInvalidNamespaceOwnerRef`.
fn invalid_namespace_event(
    view: &ControllerView<'_>,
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
    let involved = ObjectReference::to(object.kind(), object.meta());
    elsewhere.then(|| PendingEvent::warning(involved, OWNER_REF_INVALID_NAMESPACE, message))
}

fn has_finalizer(meta: &ObjectMeta, finalizer: &Str) -> bool {
    meta.finalizers.contains(finalizer)
}

/// Whether the object is terminating and has `finalizer`.
fn is_awaiting_finalizer(meta: &ObjectMeta, finalizer: &Str) -> bool {
    meta.is_terminating() && has_finalizer(meta, finalizer)
}

fn build_get_call(kind: Kind, key: ObjectKey) -> ApiCall {
    ApiCall::Get { kind, key }
}

fn build_delete_call(object: &Object, propagation: DeletionPropagation) -> ApiCall {
    let options =
        DeleteOptions { uid: Some(object.meta().uid), propagation, ..DeleteOptions::default() };
    ApiCall::Delete { kind: object.kind(), key: object.key(), options }
}

/// Clears `blockOwnerDeletion` on the object's owner references.
fn unblock_owner_deletion(object: &Object) -> Vec<ApiCall> {
    let meta = object.meta();
    let blocking = meta.owner_references.iter().filter(|owner| owner.block_owner_deletion);
    let free = |owner: &OwnerReference| {
        let owner = OwnerReference { block_owner_deletion: false, ..owner.clone() };
        let patch = Box::new(Patch::Owner { owner, adopt: true, uid: meta.uid, finalizer: None });
        ApiCall::Patch { kind: object.kind(), key: object.key(), patch }
    };
    blocking.map(free).collect()
}

fn remove_owner_reference(object: &Object, owner: Uid) -> Option<ApiCall> {
    let meta = object.meta();
    let owner = meta.owner_references.iter().find(|reference| reference.uid == owner)?.clone();
    let patch = Box::new(Patch::Owner { owner, adopt: false, uid: meta.uid, finalizer: None });
    Some(ApiCall::Patch { kind: object.kind(), key: object.key(), patch })
}

fn remove_finalizer_call(id: &ObjectIdentity, finalizer: Str) -> ApiCall {
    let patch = Box::new(Patch::RemoveFinalizers(vec![finalizer]));
    ApiCall::Patch { kind: id.kind, key: id.key.clone(), patch }
}

#[cfg(test)]
mod tests;
