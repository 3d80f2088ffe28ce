//! The watch cache: the current state of one kind, its recent changes, and its watchers.
//!
//! One etcd watch feeds the cache, which serves thousands of clients. Lists use the current state. A watch
//! from an old version replays the history before going live.
//!
//! Source: kubernetes/apiserver:pkg/storage/cacher/{cacher,watch_cache}.go.

mod batching;
mod history;
mod selector_matching;
mod watchers;

use std::sync::Arc;

use crate::api::{KeyRef, Kind, Object, ObjectKey, Str};
use crate::kernel::{OrderedSet, Shared, SharedMap, Slot, SortedMap};
use crate::wire::Cx;
use crate::wire::api::{FieldSelector, ListWatchScope, WatchChange, WatchId};
use crate::wire::etcd::{Key, KeyValue};

use super::etcd_keys;
use super::write_txn::{decode_object, resource_version};
use crate::client_connections::ClientConnections;

pub(crate) use history::{CacheEvent, EventHistory};
pub(crate) use selector_matching::{is_unfiltered, matches_scope, with_resource_version};
pub(crate) use watchers::{CacheWatcher, WatcherRegistry};

/// The cache's synchronization state with etcd.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) enum CacheSyncState {
    /// Waiting to send a list request.
    #[default]
    Idle,
    /// A list request is in flight.
    Listing,
    /// The list has completed, and the cache is watching etcd from the list's revision.
    Watching,
}

#[derive(Clone, Debug)]
pub(crate) struct WatchCacheEntry {
    /// The etcd key, cached so that writes need not format it again.
    pub(crate) key: Key,
    /// The object, with its resource version set.
    pub(crate) object: Object,
}

/// The cache of one kind.
#[derive(Clone, Debug)]
pub(crate) struct KindCache {
    pub(crate) kind: Kind,
    pub(crate) sync: CacheSyncState,
    /// The ID of the etcd watch that feeds the cache.
    pub(crate) etcd_watch: i64,
    /// Whether etcd has confirmed the watch.
    pub(crate) is_confirmed: bool,
    /// The cache reflects all changes up to this revision.
    pub(crate) revision: u64,
    pub(crate) watchers: WatcherRegistry,
    ready: bool,
    entries: SharedMap<ObjectKey, WatchCacheEntry>,
    order: SortedMap<ObjectKey, ()>,
    /// Pod keys by node, so that a kubelet's list does not scan all pods.
    by_node: SharedMap<Str, Shared<OrderedSet<ObjectKey>>>,
    history: EventHistory,
    /// The last unfiltered list, shared by all requests at the same revision.
    last_list: Option<(u64, Arc<[Object]>)>,
    /// The (required revision, request ID) of each read that waits for the cache.
    waiting: Vec<(u64, u64)>,
}

impl KindCache {
    pub(crate) fn new(kind: Kind) -> Self {
        KindCache {
            kind,
            sync: CacheSyncState::Idle,
            etcd_watch: 0,
            is_confirmed: false,
            revision: 0,
            watchers: WatcherRegistry::default(),
            ready: false,
            entries: SharedMap::default(),
            order: SortedMap::default(),
            by_node: SharedMap::default(),
            history: EventHistory::default(),
            last_list: None,
            waiting: Vec::new(),
        }
    }

    pub(crate) fn object_count(&self) -> usize {
        self.entries.len()
    }

    /// Whether the initial list has completed.
    pub(crate) const fn is_ready(&self) -> bool {
        self.ready
    }

    pub(crate) fn get(&self, key: &ObjectKey) -> Option<&WatchCacheEntry> {
        self.entries.get(key)
    }

    /// All objects, sorted by key.
    pub(crate) fn all(&self) -> impl Iterator<Item = &Object> {
        self.order.keys().filter_map(|key| self.entries.get(key)).map(|entry| &entry.object)
    }

    /// The objects of a namespace, sorted by name.
    pub(crate) fn in_namespace<'c>(&'c self, name: &'c Str) -> impl Iterator<Item = &'c Object> {
        let keys = self.order.from(&ObjectKey::new(name.clone(), Str::new())).map(|(key, ())| key);
        let in_scope = keys.take_while(move |key| key.namespace == *name);
        in_scope.filter_map(|key| self.entries.get(key)).map(|entry| &entry.object)
    }

    /// The pods of a node, sorted by key.
    pub(crate) fn pods_on_node(&self, node: &str) -> impl Iterator<Item = &Object> {
        let keys = self.by_node.get(node).into_iter().flat_map(|keys| keys.iter());
        keys.filter_map(|key| self.entries.get(key)).map(|entry| &entry.object)
    }

    /// Replaces the contents with a new list and clears the history.
    pub(crate) fn replace_contents(&mut self, pairs: &[Arc<KeyValue>], revision: u64) {
        self.entries.clear();
        self.order = SortedMap::default();
        self.by_node.clear();
        self.last_list = None;
        self.history.reset(revision);
        self.revision = revision;
        self.ready = true;
        for pair in pairs {
            if let Some(object) = decode_object(pair) {
                self.insert_entry(WatchCacheEntry { key: pair.key.clone(), object });
            }
        }
    }

    /// Applies a change from etcd and notifies the matching watchers.
    pub(crate) fn apply(
        &mut self,
        cx: &mut Cx<'_>,
        conns: &mut ClientConnections,
        pair: &KeyValue,
    ) {
        let revision = resource_version(pair.mod_revision);
        // Several changes can share a revision, for example after `etcdctl del --prefix`.
        let same_revision = revision == self.revision;
        self.revision = revision;
        let change = if pair.is_tombstone() {
            self.apply_delete(pair, revision)
        } else {
            self.apply_put(pair, revision)
        };
        if let Some(change) = change {
            self.watchers.dispatch_change(cx, conns, (&change, same_revision));
            self.history.push(change, cx.now());
        }
    }

    fn apply_put(&mut self, pair: &KeyValue, revision: u64) -> Option<CacheEvent> {
        let object = decode_object(pair)?;
        let old =
            self.insert_entry(WatchCacheEntry { key: pair.key.clone(), object: object.clone() });
        Some(CacheEvent {
            version: revision,
            old: old.map(|entry| entry.object),
            new: Some(object),
        })
    }

    fn apply_delete(&mut self, pair: &KeyValue, revision: u64) -> Option<CacheEvent> {
        let key = etcd_keys::parse_key(self.kind, &pair.key)?;
        let old = self.entries.remove(&key)?.object;
        self.update_node_index(&key, node_name(&old), None);
        self.order.remove(&key);
        Some(CacheEvent {
            version: revision,
            old: Some(with_resource_version(&old, revision)),
            new: None,
        })
    }

    fn insert_entry(&mut self, entry: WatchCacheEntry) -> Option<WatchCacheEntry> {
        let Some(cached) = self.entries.get_mut(&KeyRef::from(entry.object.meta())) else {
            let key = entry.object.key();
            self.update_node_index(&key, None, node_name(&entry.object).cloned());
            self.entries.insert(key.clone(), entry);
            self.order.add(key, ());
            return None;
        };
        let old = std::mem::replace(cached, entry);
        let (before, after) = (node_name(&old.object), node_name(&cached.object));
        if before != after {
            let after = after.cloned();
            self.update_node_index(&old.object.key(), before, after);
        }
        Some(old)
    }

    fn update_node_index(&mut self, key: &ObjectKey, before: Option<&Str>, after: Option<Str>) {
        if let Some(before) = before
            && let Some(keys) = self.by_node.get_mut(before)
        {
            keys.remove(key);
            if keys.is_empty() {
                self.by_node.remove(before);
            }
        }
        if let Some(after) = after {
            if let Some(keys) = self.by_node.get_mut(&after) {
                keys.insert(key.clone());
            } else {
                self.by_node.insert(after, Shared::new([key.clone()].into()));
            }
        }
    }

    /// Returns the stored form of an object written at `revision`. It is usually cached already, because etcd
    /// sends the watch event before the response.
    pub(crate) fn object_written_at(&self, object: &Object, revision: u64) -> Object {
        let cached = self.entries.get(&KeyRef::from(object.meta())).map(|entry| &entry.object);
        let cached = cached.filter(|cached| cached.meta().resource_version == revision);
        cached.cloned().unwrap_or_else(|| with_resource_version(object, revision))
    }

    /// Advances the revision after a progress notification from etcd.
    pub(crate) fn advance_to(&mut self, revision: u64) {
        self.revision = self.revision.max(revision);
    }

    /// All objects in scope, sorted by key.
    pub(crate) fn list(&mut self, scope: &ListWatchScope) -> Arc<[Object]> {
        if is_unfiltered(scope) {
            if let Some((revision, items)) = &self.last_list
                && *revision == self.revision
            {
                return items.clone();
            }
            let items: Arc<[Object]> = self.objects_for_keys(self.order.keys()).collect();
            self.last_list = Some((self.revision, items.clone()));
            return items;
        }
        let in_scope = |object: &Object| matches_scope(scope, object);
        match (&scope.field, &scope.namespace) {
            (Some(FieldSelector::NodeName(node)), _) => {
                let keys = self.by_node.get(node).into_iter().flat_map(|keys| keys.iter());
                self.objects_for_keys(keys).filter(in_scope).collect()
            }
            (Some(FieldSelector::Name(name)), Some(_)) => self.list_by_name(scope, name),
            (Some(FieldSelector::Name(name)), None) if !self.kind.is_namespaced() => {
                self.list_by_name(scope, name)
            }
            (_, Some(namespace)) => {
                let first = ObjectKey::new(namespace.clone(), "");
                let keys = self
                    .order
                    .from(&first)
                    .map(|(key, ())| key)
                    .take_while(|key| key.namespace == *namespace);
                self.objects_for_keys(keys).filter(in_scope).collect()
            }
            (_, None) => self.objects_for_keys(self.order.keys()).filter(in_scope).collect(),
        }
    }

    fn list_by_name(&self, scope: &ListWatchScope, name: &Str) -> Arc<[Object]> {
        let key = ObjectKey::new(scope.namespace.clone().unwrap_or_default(), name.clone());
        let found = self.get(&key).map(|entry| entry.object.clone());
        found.into_iter().filter(|object| matches_scope(scope, object)).collect()
    }

    fn objects_for_keys<'a>(
        &'a self,
        keys: impl Iterator<Item = &'a ObjectKey>,
    ) -> impl Iterator<Item = Object> {
        keys.filter_map(|key| self.entries.get(key)).map(|entry| entry.object.clone())
    }

    /// Suspends a read until the cache reaches `revision`.
    pub(crate) fn wait_for_revision(&mut self, revision: u64, call: u64) {
        self.waiting.push((revision, call));
    }

    pub(crate) fn has_waiting_reads(&self) -> bool {
        !self.waiting.is_empty()
    }

    /// Removes and returns the waiting read requests whose required revision the cache has reached.
    pub(crate) fn take_ready_reads(&mut self) -> Vec<u64> {
        if self.waiting.is_empty() {
            return Vec::new();
        }
        let revision = self.revision;
        let (ready, rest): (Vec<_>, Vec<_>) =
            self.waiting.drain(..).partition(|(required, _)| *required <= revision);
        self.waiting = rest;
        ready.into_iter().map(|(_, call)| call).collect()
    }

    /// Removes and returns the reads that have timed out.
    pub(crate) fn take_expired_reads(&mut self, mut is_late: impl FnMut(u64) -> bool) -> Vec<u64> {
        if self.waiting.is_empty() {
            return Vec::new();
        }
        let (late, rest): (Vec<_>, Vec<_>) =
            self.waiting.drain(..).partition(|(_, call)| is_late(*call));
        self.waiting = rest;
        late.into_iter().map(|(_, call)| call).collect()
    }

    /// Starts a watch from the watcher's version. Version 0 first sends all existing objects.
    ///
    /// Returns the watcher's ID, or sends `Expired` if the version is no longer in the history.
    pub(crate) fn add_watcher(
        &mut self,
        cx: &mut Cx<'_>,
        conns: &mut ClientConnections,
        mut watcher: CacheWatcher,
    ) -> Option<u32> {
        let from = watcher.version;
        if from == 0 {
            for object in self.list(&watcher.scope).iter() {
                watcher.send(cx, conns, WatchChange::Added(object.clone()));
            }
            watcher.version = self.revision;
        } else if from < self.history.oldest_version() {
            watcher.send(cx, conns, WatchChange::Expired);
            return None;
        } else {
            for change in self.history.changes_after(from) {
                watcher.send_if_newer(cx, conns, change);
            }
        }
        Some(self.watchers.add(watcher))
    }

    /// Sends the batches that are due.
    pub(crate) fn flush_batches(&mut self, cx: &mut Cx<'_>, conns: &mut ClientConnections) {
        self.watchers.flush_batches(cx, conns);
    }

    /// Closes all watches, because they would miss events across a relist.
    pub(crate) fn close_all_watches(
        &mut self,
        cx: &mut Cx<'_>,
        conns: &mut ClientConnections,
    ) -> Vec<(Slot, WatchId)> {
        self.watchers.close_all(cx, conns)
    }

    /// Sends bookmarks to idle watchers and closes expired ones. Each watcher is visited once a minute.
    pub(crate) fn maintain_watchers(
        &mut self,
        cx: &mut Cx<'_>,
        conns: &mut ClientConnections,
        (round, force_renewal): (usize, bool),
    ) -> Vec<(Slot, WatchId)> {
        self.watchers.send_bookmarks_and_expire(cx, conns, round, self.revision, force_renewal)
    }
}

fn node_name(object: &Object) -> Option<&Str> {
    let Object::Pod(pod) = object else { return None };
    (!pod.spec.node_name.is_empty()).then_some(&pod.spec.node_name)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::api::{Node, ObjectMeta, Pod};
    use crate::wire::etcd::Value;

    fn stored_key_value(object: impl Into<Object>, revision: i64) -> Arc<KeyValue> {
        let object = object.into();
        let key = etcd_keys::key(object.kind(), &object.key());
        let value = Value::Object(object).written_at(revision);
        let (create_revision, mod_revision, version, lease) = (revision, revision, 1, 0);
        Arc::new(KeyValue { key, value, create_revision, mod_revision, version, lease })
    }

    fn pod(name: &'static str, node: &'static str) -> Pod {
        let mut pod = Pod { metadata: ObjectMeta::named("default", name), ..Pod::default() };
        pod.spec.node_name = node.into();
        pod
    }

    #[test]
    fn lists_are_sorted_scoped_and_shared() {
        let mut cache = KindCache::new(Kind::Pod);
        cache.replace_contents(
            &[stored_key_value(pod("b", "n1"), 4), stored_key_value(pod("a", "n2"), 3)],
            7,
        );
        let all = cache.list(&ListWatchScope::default());
        let names: Vec<_> = all.iter().map(|object| object.meta().name.as_str()).collect();
        assert_eq!(names, ["a", "b"]);
        assert_eq!(all[1].meta().resource_version, 4);
        assert!(Arc::ptr_eq(&all, &cache.list(&ListWatchScope::default())));
        let count = |cache: &mut KindCache, scope: &ListWatchScope| cache.list(scope).len();
        let on_node = |node: &'static str| ListWatchScope {
            field: Some(FieldSelector::NodeName(node.into())),
            ..ListWatchScope::default()
        };
        assert_eq!((count(&mut cache, &on_node("n1")), count(&mut cache, &on_node("n3"))), (1, 0));
        let elsewhere =
            ListWatchScope { namespace: Some("other".into()), ..ListWatchScope::default() };
        assert_eq!(count(&mut cache, &elsewhere), 0);
    }

    #[test]
    fn list_with_name_field_selector_returns_cluster_scoped_object() {
        let mut cache = KindCache::new(Kind::Node);
        let node = Node { metadata: ObjectMeta::named("", "n1"), ..Node::default() };
        cache.replace_contents(&[stored_key_value(node, 4)], 4);
        let field = Some(FieldSelector::Name("n1".into()));
        assert_eq!(cache.list(&ListWatchScope { field, ..ListWatchScope::default() }).len(), 1);
    }

    #[test]
    fn reads_wait_until_the_cache_reaches_their_revision() {
        let mut cache = KindCache::new(Kind::Pod);
        cache.replace_contents(&[], 5);
        cache.wait_for_revision(6, 1);
        cache.wait_for_revision(9, 2);
        assert!(cache.take_ready_reads().is_empty());
        cache.advance_to(8);
        assert_eq!(cache.take_ready_reads(), [1]);
        assert_eq!(cache.take_expired_reads(|call| call == 2), [2]);
        assert!(!cache.has_waiting_reads());
    }
}
