//! Caches the metadata (owner references and finalizers) of the kinds that no controller manages. Only the
//! garbage collector and the namespace controller use this cache.
//!
//! A custom kind is watched as soon as its CRD is observed.
//!
//! Simplified: upstream caches only the metadata, discovers new kinds every 30 s, and stops watching a kind
//! when its CRD is deleted.
//! Source: kubernetes/kubernetes:pkg/controller/garbagecollector/graph_builder.go `syncMonitors`.

use crate::api::{Kind, Object, ObjectKey};
use crate::client::{ApiClient, InformerId, InformerUpdate};
use crate::kernel::OrderedMap;
use crate::wire::Cx;
use crate::wire::api::WatchChange;

use super::informers::InformerEvent;

/// The cached objects of one kind.
#[derive(Clone, Debug)]
struct MetadataStore {
    kind: Kind,
    objects: OrderedMap<ObjectKey, Object>,
    synced: bool,
}

/// Caches the kinds that have no typed informer.
#[derive(Clone, Debug)]
pub(crate) struct MetadataCache {
    /// The object store for each kind. Built-in kinds are ordered before custom kinds.
    stores: OrderedMap<InformerId, MetadataStore>,
    /// Newly discovered kinds that are not watched yet.
    unwatched: Vec<InformerId>,
}

pub(crate) fn builtin_informer_id(kind: Kind) -> InformerId {
    id_from_index(kind.index())
}

fn id_from_index(index: usize) -> InformerId {
    InformerId(u16::try_from(index).expect("there are fewer than 65,536 kinds"))
}

impl MetadataCache {
    pub(crate) fn new(kinds: impl Iterator<Item = Kind>) -> Self {
        MetadataCache {
            stores: kinds.map(|kind| (builtin_informer_id(kind), empty_store(kind))).collect(),
            unwatched: Vec::new(),
        }
    }

    pub(crate) fn watch_all<T: Clone + std::fmt::Debug>(
        &self,
        cx: &mut Cx<'_>,
        client: &mut ApiClient<T>,
    ) {
        for (id, store) in &self.stores {
            client.follow(cx, *id, store.kind);
        }
    }

    pub(crate) fn watch_new_kinds<T: Clone + std::fmt::Debug>(
        &mut self,
        cx: &mut Cx<'_>,
        client: &mut ApiClient<T>,
    ) {
        for id in std::mem::take(&mut self.unwatched) {
            if let Some(store) = self.stores.get(&id) {
                client.follow(cx, id, store.kind);
            }
        }
    }

    /// Whether the initial list of every built-in kind has arrived.
    pub(crate) fn have_synced(&self) -> bool {
        let custom = |store: &MetadataStore| matches!(store.kind, Kind::Custom(_));
        self.stores.values().all(|store| store.synced || custom(store))
    }

    /// The custom kinds whose CRDs have been observed.
    pub(crate) fn custom_kinds(&self) -> impl Iterator<Item = Kind> {
        let kinds =
            self.stores.range(id_from_index(Kind::ALL.len())..).map(|(_, store)| store.kind);
        kinds.filter(|kind| matches!(kind, Kind::Custom(_)))
    }

    pub(crate) fn get(&self, kind: Kind, key: &ObjectKey) -> Option<&Object> {
        self.store_for(kind)?.objects.get(key)
    }

    #[cfg(test)]
    pub(crate) fn informer_id(&self, kind: Kind) -> Option<InformerId> {
        self.stores.iter().find(|(_, store)| store.kind == kind).map(|(id, _)| *id)
    }

    pub(crate) fn iter(&self) -> impl Iterator<Item = &Object> {
        self.stores.values().flat_map(|store| store.objects.values())
    }

    pub(crate) fn list_kind(&self, kind: Kind) -> impl Iterator<Item = &Object> {
        self.store_for(kind).into_iter().flat_map(|store| store.objects.values())
    }

    pub(crate) fn in_namespace<'a>(
        &'a self,
        kind: Kind,
        namespace: &'a str,
    ) -> impl Iterator<Item = &'a Object> {
        let from =
            move |store: &'a MetadataStore| store.objects.range(ObjectKey::new(namespace, "")..);
        let objects = self.store_for(kind).into_iter().flat_map(from);
        objects.take_while(move |(key, _)| key.namespace == namespace).map(|(_, object)| object)
    }

    fn store_for(&self, kind: Kind) -> Option<&MetadataStore> {
        if matches!(kind, Kind::Custom(_)) {
            let mut custom = self.stores.range(id_from_index(Kind::ALL.len())..);
            return custom.find(|(_, store)| store.kind == kind).map(|(_, store)| store);
        }
        self.stores.get(&builtin_informer_id(kind))
    }

    /// Applies a list or watch update and returns the changes.
    pub(crate) fn apply_update(
        &mut self,
        id: InformerId,
        feed: InformerUpdate,
    ) -> Vec<InformerEvent> {
        let Some(store) = self.stores.get_mut(&id) else { return Vec::new() };
        let changes = store.apply_update(feed);
        for change in &changes {
            self.discover_kinds(change);
        }
        changes
    }

    /// Adds a store for each new CRD. Also adds a store for DeviceTaintRules when the first ResourceClaim is
    /// observed.
    fn discover_kinds(&mut self, change: &InformerEvent) {
        let rules = builtin_informer_id(Kind::DeviceTaintRule);
        if change.kind() == Kind::ResourceClaim && !self.stores.contains_key(&rules) {
            self.stores.insert(rules, empty_store(Kind::DeviceTaintRule));
            self.unwatched.push(rules);
        }
        let Some(Object::Stored(stored)) = &change.new else { return };
        let Some(definition) = stored.definition() else { return };
        let is_known = self.custom_kinds().any(|kind| definition.is_of(kind));
        if !is_known {
            let last = self.stores.last_key_value().map_or(0, |(id, _)| usize::from(id.0) + 1);
            let id = id_from_index(last.max(Kind::ALL.len()));
            self.stores.insert(id, empty_store(definition.kind()));
            self.unwatched.push(id);
        }
    }
}

fn empty_store(kind: Kind) -> MetadataStore {
    MetadataStore { kind, objects: OrderedMap::new(), synced: false }
}

impl MetadataStore {
    fn apply_update(&mut self, feed: InformerUpdate) -> Vec<InformerEvent> {
        match feed {
            InformerUpdate::Change(WatchChange::Added(new) | WatchChange::Modified(new)) => {
                let old = self.objects.insert(new.key(), new.clone());
                vec![InformerEvent { old, new: Some(new) }]
            }
            InformerUpdate::Change(WatchChange::Deleted(deleted)) => {
                let old = self.objects.remove(&deleted.key());
                old.map(|old| InformerEvent { old: Some(old), new: None }).into_iter().collect()
            }
            InformerUpdate::Change(WatchChange::Several(changes)) => changes
                .iter()
                .flat_map(|change| self.apply_update(InformerUpdate::Change(change.clone())))
                .collect(),
            InformerUpdate::Replace { items, .. } => self.replace(&items),
            InformerUpdate::Resync
            | InformerUpdate::Change(
                WatchChange::Bookmark(_) | WatchChange::Expired | WatchChange::Closed,
            ) => Vec::new(),
        }
    }

    /// Replaces the cached objects with the result of a list request, and returns an event for each
    /// difference.
    fn replace(&mut self, items: &[Object]) -> Vec<InformerEvent> {
        self.synced = true;
        let mut before = std::mem::take(&mut self.objects);
        let mut changes = Vec::new();
        for new in items {
            let old = before.remove(&new.key());
            let version = |object: &Object| object.meta().resource_version;
            if old.as_ref().is_none_or(|old| version(old) != version(new)) {
                changes.push(InformerEvent { old, new: Some(new.clone()) });
            }
            self.objects.insert(new.key(), new.clone());
        }
        changes.extend(before.into_values().map(|old| InformerEvent { old: Some(old), new: None }));
        changes
    }
}
