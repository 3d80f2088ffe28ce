//! The store shared by the fake API servers: objects, their history, and its compaction point.

use std::sync::Arc;

use crate::api::{Conditions, Kind, Object, ObjectKey, Pod, Str, Uid};
use crate::kernel::OrderedMap;
use crate::wire::api::{ApiCall, ApiOk, ListWatchScope, Patch, Status, StatusReason, WatchChange};

/// The current objects and their change history.
#[derive(Clone, Debug, Default)]
pub struct FakeStore {
    objects: OrderedMap<(Kind, ObjectKey), Object>,
    history: Vec<(u64, WatchChange)>,
    revision: u64,
    /// The history up to this revision has been discarded.
    compacted: u64,
}

impl FakeStore {
    pub const fn revision(&self) -> u64 {
        self.revision
    }

    pub fn get(&self, kind: Kind, key: &ObjectKey) -> Option<&Object> {
        self.objects.get(&(kind, key.clone()))
    }

    pub fn list(&self, kind: Kind) -> impl Iterator<Item = &Object> {
        self.objects.iter().filter(move |((other, _), _)| *other == kind).map(|(_, object)| object)
    }

    /// Creates or overwrites an object unconditionally, and returns it with its new version.
    pub fn put(&mut self, mut object: Object) -> Object {
        self.revision += 1;
        let key = (object.kind(), object.key());
        let old = self.objects.get(&key).map(|old| old.meta().uid);
        let meta = object.meta_mut();
        meta.resource_version = self.revision;
        meta.uid = old.unwrap_or(Uid::new(self.revision));
        let change = if old.is_some() {
            WatchChange::Modified(object.clone())
        } else {
            WatchChange::Added(object.clone())
        };
        self.history.push((self.revision, change));
        self.objects.insert(key, object.clone());
        object
    }

    pub fn remove(&mut self, kind: Kind, key: &ObjectKey) -> Option<Object> {
        let mut object = self.objects.remove(&(kind, key.clone()))?;
        self.revision += 1;
        object.meta_mut().resource_version = self.revision;
        self.history.push((self.revision, WatchChange::Deleted(object.clone())));
        Some(object)
    }

    /// Discards the history, as compaction or a full watch cache does.
    pub fn compact(&mut self) {
        self.history.clear();
        self.compacted = self.revision;
    }

    /// The changes after revision `from`, or `None` if they were compacted.
    pub fn changes_since(&self, from: u64) -> Option<&[(u64, WatchChange)]> {
        let first = self.history.partition_point(|(revision, _)| *revision <= from);
        (from >= self.compacted).then(|| &self.history[first..])
    }

    /// Handles an API request as a real API server would.
    pub fn handle_request(&mut self, call: ApiCall) -> Result<ApiOk, Status> {
        match call {
            ApiCall::Get { kind, key } => {
                self.get(kind, &key).cloned().map(ApiOk::Object).ok_or_else(not_found_error)
            }
            ApiCall::List { kind, scope } => {
                let items: Arc<[Object]> =
                    self.list(kind).filter(|object| is_in_scope(object, &scope)).cloned().collect();
                Ok(ApiOk::List { items, version: self.revision })
            }
            ApiCall::Create { object } => {
                if self.get(object.kind(), &object.key()).is_some() {
                    return Err(error_status(StatusReason::AlreadyExists, "exists"));
                }
                Ok(ApiOk::Object(self.put(object)))
            }
            ApiCall::Update { object, .. } => self.update(object),
            ApiCall::Patch { kind, key, patch } => self.patch(kind, &key, &patch),
            ApiCall::Evict { pod, .. } => {
                self.remove(Kind::Pod, &pod).map(ApiOk::Object).ok_or_else(not_found_error)
            }
            ApiCall::Delete { kind, key, .. } => {
                self.remove(kind, &key).map(ApiOk::Object).ok_or_else(not_found_error)
            }
            ApiCall::Bind { pod, uid, node } => self.bind_pod(&pod, uid, node),
            ApiCall::Token { .. } => Err(error_status(StatusReason::BadRequest, "no tokens here")),
        }
    }

    fn update(&mut self, object: Object) -> Result<ApiOk, Status> {
        let old = self.get(object.kind(), &object.key()).ok_or_else(not_found_error)?;
        let version = object.meta().resource_version;
        if version != 0 && version != old.meta().resource_version {
            return Err(error_status(StatusReason::Conflict, "somebody was first"));
        }
        Ok(ApiOk::Object(self.put(object)))
    }

    fn bind_pod(&mut self, key: &ObjectKey, uid: Uid, node: Str) -> Result<ApiOk, Status> {
        let pod = self.get(Kind::Pod, key).and_then(Object::as_kind::<Pod>);
        let mut pod = Pod::clone(pod.ok_or_else(not_found_error)?);
        if pod.metadata.uid != uid || !pod.spec.node_name.is_empty() {
            return Err(error_status(StatusReason::Conflict, "is already assigned to a node"));
        }
        pod.spec.node_name = node;
        self.put(pod.into());
        Ok(ApiOk::Done)
    }

    fn patch(&mut self, kind: Kind, key: &ObjectKey, patch: &Patch) -> Result<ApiOk, Status> {
        let old = self.get(kind, key).ok_or_else(not_found_error)?;
        if let (Patch::Conditions(conditions), Object::Pod(pod)) = (patch, old) {
            let mut pod = Pod::clone(pod);
            pod.status.conditions.merge(&Conditions(conditions.clone().into()));
            return Ok(ApiOk::Object(self.put(pod.into())));
        }
        if let (Patch::Unscheduled { conditions, nominated }, Object::Pod(pod)) = (patch, old) {
            let mut pod = Pod::clone(pod);
            pod.status.conditions.merge(&Conditions(conditions.clone().into()));
            if let Some(node) = nominated {
                pod.status.nominated_node_name = node.clone();
            }
            return Ok(ApiOk::Object(self.put(pod.into())));
        }
        if let Patch::Annotations(changes) = patch {
            let mut object = old.clone();
            for (name, value) in changes.iter().filter_map(|(name, new)| Some((name, new.clone()?)))
            {
                let meta = object.meta_mut();
                meta.annotations = meta.annotations.with(name.clone(), value);
            }
            return Ok(ApiOk::Object(self.put(object)));
        }
        let Patch::Merge(serde_json::Value::Object(changes)) = patch else {
            return Err(error_status(StatusReason::BadRequest, "not in this fake"));
        };
        let mut json = old.to_json();
        for (field, value) in changes {
            json[field] = value.clone();
        }
        let object = Object::from_json(kind, json)
            .map_err(|_| error_status(StatusReason::Invalid, "has another shape"))?;
        Ok(ApiOk::Object(self.put(object)))
    }
}

/// Whether an object is in scope. Only the namespace is checked.
pub(super) fn is_in_scope(object: &Object, scope: &ListWatchScope) -> bool {
    scope.namespace.as_ref().is_none_or(|namespace| *namespace == object.meta().namespace)
}

fn not_found_error() -> Status {
    error_status(StatusReason::NotFound, "not found")
}

fn error_status(reason: StatusReason, message: &'static str) -> Status {
    Status::new(reason, message)
}
