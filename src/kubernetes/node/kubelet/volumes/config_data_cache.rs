//! The cache of ConfigMaps and Secrets that the node's pods reference.
//!
//! Simplified: the real kubelet watches each referenced object and reads from its cache. Here it fetches the
//! object on demand and falls back to the cached copy when no API server responds. Both see the same object
//! at the same time, containers can restart during a control plane outage, and pods without references cost
//! nothing.
//!
//! Source: kubernetes/kubernetes:pkg/kubelet/util/manager/watch_based_manager.go.

use crate::api::{Kind, Object, ObjectKey, Str, Uid};
use crate::client::CallOptions;
use crate::kernel::{OrderedMap, OrderedSet, SimTime, Span};
use crate::wire::Cx;
use crate::wire::api::{ApiCall, ApiOk, FieldSelector, ListWatchScope, Status};

use crate::kubelet::pod_worker_context::{KubeletRequestTag, WorkerContext};
use crate::kubelet::pod_worker_state::{PodWorker, SyncStep};

/// How long the kubelet waits for an uncached object.
/// Source: kubernetes/kubernetes:pkg/kubelet/util/manager/watch_based_manager.go `Get`.
const SYNC_TIMEOUT: Span = Span::secs(1);

/// A ConfigMap or a Secret.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct ConfigRef {
    pub(crate) kind: Kind,
    pub(crate) key: ObjectKey,
}

/// The result of the last read of an object.
#[derive(Clone, Debug)]
pub(crate) enum CachedObject {
    /// No API server has responded yet.
    Unreachable,
    /// The object does not exist.
    Absent,
    /// The object as last returned by an API server.
    Object(Object),
}

#[derive(Clone, Debug)]
struct CacheEntry {
    cached: CachedObject,
    read_at: SimTime,
    /// The pods that reference the object.
    users: OrderedSet<Uid>,
}

#[derive(Clone, Debug, Default)]
pub(crate) struct ConfigCache {
    entries: OrderedMap<ConfigRef, CacheEntry>,
    /// Reads in flight, by request number.
    in_flight: OrderedMap<u32, (Uid, ConfigRef)>,
    last_number: u32,
}

impl ConfigCache {
    /// The cached result, if it was read at `since` or later.
    pub(crate) fn get(&self, source: &ConfigRef, since: SimTime) -> Option<&CachedObject> {
        let entry = self.entries.get(source).filter(|entry| entry.read_at >= since)?;
        Some(&entry.cached)
    }

    /// Records the result of reading an object for a pod. If the result is `None`, the previously cached
    /// value is kept.
    pub(crate) fn record_read(
        &mut self,
        source: ConfigRef,
        cached: Option<CachedObject>,
        (pod, now): (Uid, SimTime),
    ) {
        let fresh = CacheEntry {
            cached: CachedObject::Unreachable,
            read_at: now,
            users: OrderedSet::new(),
        };
        let entry = self.entries.entry(source).or_insert(fresh);
        entry.read_at = now;
        entry.users.insert(pod);
        if let Some(cached) = cached {
            entry.cached = cached;
        }
    }

    /// Drops the entries that only this pod references.
    pub(crate) fn unregister_pod(&mut self, pod: Uid) {
        self.entries.retain(|_, entry| {
            entry.users.remove(&pod);
            !entry.users.is_empty()
        });
    }
}

impl WorkerContext {
    /// Fetches an object for a pod. Returns false if no API server is reachable, in which case the cache is
    /// used.
    pub(crate) fn fetch_config_object(
        &mut self,
        cx: &mut Cx<'_>,
        pod: Uid,
        source: ConfigRef,
    ) -> bool {
        if self.client.server().is_none() {
            self.sources.record_read(source, None, (pod, cx.now()));
            return false;
        }
        let ConfigRef { kind, key } = source.clone();
        let field = Some(FieldSelector::Name(key.name));
        let scope =
            ListWatchScope { namespace: Some(key.namespace), field, ..ListWatchScope::default() };
        self.sources.last_number += 1;
        let number = self.sources.last_number;
        self.sources.in_flight.insert(number, (pod, source));
        let options = CallOptions { timeout: Some(SYNC_TIMEOUT), unlimited: false };
        self.client.call_with(
            cx,
            KubeletRequestTag::Source(number),
            ApiCall::List { kind, scope },
            options,
        );
        true
    }

    /// Caches the response and returns the pod that waits for it.
    pub(crate) fn on_source_response(
        &mut self,
        now: SimTime,
        number: u32,
        result: Result<ApiOk, Status>,
    ) -> Option<Uid> {
        let (pod, source) = self.sources.in_flight.remove(&number)?;
        let cached = if let Ok(ApiOk::List { items, .. }) = result {
            Some(
                items
                    .first()
                    .map_or(CachedObject::Absent, |object| CachedObject::Object(object.clone())),
            )
        } else {
            None
        };
        self.sources.record_read(source, cached, (pod, now));
        Some(pod)
    }

    /// Resumes a pod worker after a read succeeds or fails.
    pub(crate) fn on_source_read(&mut self, cx: &mut Cx<'_>, worker: &mut PodWorker) {
        self.refresh_mounted_files(cx, worker);
        match worker.step {
            SyncStep::Mount | SyncStep::Configure(_) if worker.is_deleting() => {
                self.continue_sync(cx, worker)
            }
            SyncStep::Mount => self.continue_mounting(cx, worker),
            SyncStep::Configure(index) => self.continue_configuring(cx, worker, index),
            SyncStep::Idle
            | SyncStep::Sandbox
            | SyncStep::Image(_)
            | SyncStep::Pull(_)
            | SyncStep::Create(_)
            | SyncStep::Start(_)
            | SyncStep::Resize
            | SyncStep::PostStart(_)
            | SyncStep::StopSandbox => {}
        }
    }
}

/// The reason why a container or volume cannot be set up.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum ConfigLookupError {
    /// The referenced ConfigMap or Secret must first be fetched from the API server.
    Unread(ConfigRef),
    /// The kubelet's error message.
    Failed(String),
}

/// A view of one namespace's cached objects that were read at `since` or later.
#[derive(Clone, Copy, Debug)]
pub(crate) struct ConfigCacheView<'s> {
    pub(crate) sources: &'s ConfigCache,
    pub(crate) namespace: &'s Str,
    pub(crate) since: SimTime,
}

impl<'s> ConfigCacheView<'s> {
    /// The object called `name`, or `None` if it is missing and optional.
    ///
    /// Errors: the object has not been read yet, or is missing and required.
    pub(crate) fn get_object(
        &self,
        (kind, name): (Kind, &Str),
        optional: Option<bool>,
    ) -> Result<Option<&'s Object>, ConfigLookupError> {
        let key = ObjectKey { namespace: self.namespace.clone(), name: name.clone() };
        let source = ConfigRef { kind, key };
        let singular = kind.name().to_ascii_lowercase();
        match self.sources.get(&source, self.since) {
            None => Err(ConfigLookupError::Unread(source)),
            Some(CachedObject::Object(object)) => Ok(Some(object)),
            Some(CachedObject::Absent) if optional == Some(true) => Ok(None),
            Some(CachedObject::Absent) => {
                Err(ConfigLookupError::Failed(format!("{singular} \"{name}\" not found")))
            }
            Some(CachedObject::Unreachable) => Err(ConfigLookupError::Failed(format!(
                "failed to sync {singular} cache: timed out waiting for the condition"
            ))),
        }
    }
}

/// Whether `key` has a text value, as environment variables require.
pub(crate) fn has_text_key(object: &Object, key: &str) -> bool {
    let in_map = matches!(object, Object::ConfigMap(map) if map.data.get(key).is_some());
    in_map || matches!(object, Object::Secret(secret) if secret.data.get(key).is_some())
}

pub(crate) fn has_key(object: &Object, key: &str) -> bool {
    let binary = matches!(object, Object::ConfigMap(map) if map.binary_data.get(key).is_some());
    binary || has_text_key(object, key)
}
