//! The test harness's API server: a map of objects and the pending watch events.

use std::collections::VecDeque;
use std::sync::Arc;

use crate::api::{
    Condition, Conditions, Kind, Namespace, Object, ObjectKey, Pod, Resource, Taint, Time, Uid,
};
use crate::kernel::{OrderedMap, SimTime};
use crate::wire::api::{
    ApiCall, ApiOk, DeleteOptions, DeletionPropagation, ObjectPart, Patch, Status, StatusReason,
    WatchChange,
};

use super::super::controller_trait::CallResult;
use super::super::garbage_collector::{FINALIZER_FOREGROUND, FINALIZER_ORPHAN};

/// An in-memory API server.
#[derive(Clone, Debug, Default)]
pub(in super::super) struct FakeApiServer {
    pub(in super::super) objects: OrderedMap<(Kind, ObjectKey), Object>,
    version: u64,
    /// Undelivered watch events.
    pub(super) changes: VecDeque<WatchChange>,
    /// The API failures to inject. Each entry holds a verb, a kind and the number of requests that should
    /// still fail.
    pub(in super::super) failing: Vec<(&'static str, Kind, usize)>,
}

impl FakeApiServer {
    fn next_version(&mut self) -> u64 {
        self.version += 1;
        self.version
    }

    pub(in super::super) fn replace(&mut self, mut object: Object) -> Object {
        let existing = self.objects.get(&(object.kind(), object.key()));
        // As in the real API server, a no-op write is skipped.
        if let Some(existing) = existing.filter(|existing| **existing == object) {
            return existing.clone();
        }
        object.meta_mut().resource_version = self.next_version();
        let id = (object.kind(), object.key());
        let finalized = object.meta().is_terminating()
            && object.meta().finalizers.is_empty()
            && !matches!(object, Object::Pod(_))
            && Namespace::of(&object).is_none_or(|ns| ns.spec.finalizers.is_empty());
        if finalized {
            self.remove(id.0, &id.1);
            return object;
        }
        let existing = self.objects.insert(id, object.clone());
        let copy = object.clone();
        self.changes.push_back(match existing {
            Some(_) => WatchChange::Modified(copy),
            None => WatchChange::Added(copy),
        });
        object
    }

    pub(super) fn remove(&mut self, kind: Kind, key: &ObjectKey) {
        if let Some(object) = self.objects.remove(&(kind, key.clone())) {
            self.next_version();
            self.changes.push_back(WatchChange::Deleted(object));
        }
    }

    pub(super) fn handle_call(&mut self, call: ApiCall, now: SimTime) -> CallResult {
        let (verb, kind) = (call.verb(), call.kind());
        for (failing, failing_kind, remaining) in &mut self.failing {
            if (*failing, *failing_kind) == (verb, kind) && *remaining > 0 {
                *remaining -= 1;
                return api_error(StatusReason::Forbidden, "exceeded quota");
            }
        }
        match call {
            ApiCall::Get { kind, key } => self.find(kind, &key).map(ApiOk::Object),
            ApiCall::List { kind, scope } => {
                let in_scope = |object: &&Object| {
                    let namespace = scope.namespace.as_ref();
                    object.kind() == kind
                        && namespace.is_none_or(|ns| *ns == object.meta().namespace)
                };
                let items = self.objects.values().filter(in_scope).cloned().collect();
                Ok(ApiOk::List { items, version: self.version })
            }
            ApiCall::Create { object } => self.create(object, now),
            ApiCall::Update { object, part } => self.update(object, part),
            ApiCall::Patch { kind, key, patch } => {
                let object = self.find(kind, &key)?;
                self.patch(object, *patch)
            }
            ApiCall::Delete { kind, key, options } => {
                let object = self.find(kind, &key)?;
                self.delete(object, options, now)
            }
            ApiCall::Bind { .. } | ApiCall::Evict { .. } | ApiCall::Token { .. } => {
                api_error(StatusReason::BadRequest, "nobody binds or evicts here")
            }
        }
    }

    fn find(&self, kind: Kind, key: &ObjectKey) -> Result<Object, Status> {
        let message = || format!("{} \"{}\" not found", kind.plural(), key.name);
        let missing = || Status::new(StatusReason::NotFound, message());
        self.objects.get(&(kind, key.clone())).cloned().ok_or_else(missing)
    }

    fn create(&mut self, mut object: Object, now: SimTime) -> CallResult {
        let version = self.next_version();
        let meta = object.meta_mut();
        if meta.name.is_empty() {
            meta.name = format!("{}{version:05}", meta.generate_name).into();
        }
        meta.uid = Uid::new(version);
        meta.generation = 1;
        meta.creation_timestamp = Some(Time(now));
        if self.objects.contains_key(&(object.kind(), object.key())) {
            return api_error(StatusReason::AlreadyExists, "already exists");
        }
        Ok(ApiOk::Object(self.replace(object)))
    }

    fn update(&mut self, object: Object, part: ObjectPart) -> CallResult {
        let existing = self.find(object.kind(), &object.key())?;
        if existing.meta().resource_version != object.meta().resource_version {
            return api_error(StatusReason::Conflict, "the object has been modified");
        }
        let mut new = object;
        match (&mut new, &existing, part) {
            (Object::Deployment(new), Object::Deployment(existing), ObjectPart::Status) => {
                Arc::make_mut(new).spec = existing.spec.clone();
            }
            (Object::ReplicaSet(new), Object::ReplicaSet(existing), ObjectPart::Status) => {
                Arc::make_mut(new).spec = existing.spec.clone();
                Arc::make_mut(new).metadata = existing.metadata.clone();
            }
            (Object::ReplicaSet(new), Object::ReplicaSet(existing), _) => {
                let new = Arc::make_mut(new);
                new.status = existing.status.clone();
                new.metadata.generation += i64::from(new.spec != existing.spec);
            }
            // For all other kinds, an update replaces the entire object.
            (_, _, _) => {}
        }
        Ok(ApiOk::Object(self.replace(new)))
    }

    fn patch(&mut self, mut object: Object, patch: Patch) -> CallResult {
        let meta = object.meta_mut();
        match patch {
            Patch::Owner { uid, .. } if uid != meta.uid => {
                return api_error(StatusReason::Conflict, "another uid");
            }
            Patch::Owner { owner, adopt, finalizer, .. } => {
                if let Some(finalizer) = finalizer {
                    meta.set_finalizer(&finalizer, adopt);
                }
                meta.owner_references.retain(|existing| existing.uid != owner.uid);
                meta.owner_references.extend(adopt.then_some(owner));
            }
            Patch::RemoveFinalizers(done) => {
                meta.finalizers.retain(|finalizer| !done.contains(finalizer));
            }
            Patch::Status(new) => object.take_status(&new),
            Patch::Annotations(changes) => {
                for (key, value) in changes {
                    meta.annotations = match value {
                        Some(value) => meta.annotations.with(key, value),
                        None => meta.annotations.without(&key),
                    };
                }
            }
            Patch::Conditions(new) => patch_conditions(&mut object, new),
            Patch::Taints { add, remove } => {
                let Object::Node(node) = &mut object else { return unsupported_patch_error() };
                let taints = &mut Arc::make_mut(node).spec.taints;
                let same = |a: &Taint, b: &Taint| a.key == b.key && a.effect == b.effect;
                let replaced =
                    |existing: &Taint| remove.iter().chain(&add).any(|other| same(existing, other));
                taints.retain(|existing| !replaced(existing));
                taints.extend(add);
            }
            Patch::Scale(replicas) => patch_scale(&mut object, replicas),
            Patch::Merge(_)
            | Patch::Unscheduled { .. }
            | Patch::Labels(_)
            | Patch::Resize { .. }
            | Patch::Unschedulable(_) => return unsupported_patch_error(),
        }
        Ok(ApiOk::Object(self.replace(object)))
    }

    fn delete(&mut self, mut object: Object, options: DeleteOptions, now: SimTime) -> CallResult {
        if options.uid.is_some_and(|uid| uid != object.meta().uid) {
            return api_error(StatusReason::Conflict, "another uid");
        }
        let graceful = Pod::of(&object).is_some_and(|pod| !pod.spec.node_name.is_empty())
            && options.grace_period_seconds != Some(0);
        let waits = Namespace::of(&object).is_some();
        let meta = object.meta_mut();
        match options.propagation {
            DeletionPropagation::Background => {}
            DeletionPropagation::Foreground => meta.finalizers.push(FINALIZER_FOREGROUND),
            DeletionPropagation::Orphan => meta.finalizers.push(FINALIZER_ORPHAN),
        }
        if graceful || waits || !meta.finalizers.is_empty() {
            meta.deletion_timestamp = Some(Time(now));
            meta.deletion_grace_period_seconds = graceful.then_some(30);
            return Ok(ApiOk::Object(self.replace(object)));
        }
        self.remove(object.kind(), &object.key());
        Ok(ApiOk::Object(object))
    }
}

fn patch_conditions(object: &mut Object, new: Vec<Condition>) {
    if let Object::Pod(pod) = object {
        Arc::make_mut(pod).status.conditions.merge(&Conditions(new.into()));
    } else if let Object::Node(node) = object {
        Arc::make_mut(node).status.conditions.merge(&Conditions(new.into()));
    }
}

fn patch_scale(object: &mut Object, replicas: i32) {
    object.set_replicas(replicas);
    object.meta_mut().generation += 1;
}

fn unsupported_patch_error() -> CallResult {
    api_error(StatusReason::BadRequest, "no controller patches so")
}

fn api_error(reason: StatusReason, message: &'static str) -> CallResult {
    Err(Status::new(reason, message))
}
