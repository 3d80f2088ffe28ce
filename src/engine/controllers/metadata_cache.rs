//! A metadata cache for the kinds that no controller acts on: owner references and finalizers. Only
//! the garbage collector and the namespace controller use it.
//!
//! Custom kinds are followed from the moment when their definition is seen.
//!
//! Simplified: upstream keeps the metadata alone, looks for new kinds every 30 s, and ends the watch
//! of a kind whose definition is gone.
//! Source: kubernetes/kubernetes:pkg/controller/garbagecollector/graph_builder.go `syncMonitors`.

use crate::api::{Kind, Object, ObjectKey};
use crate::client::{ApiClient, Feed, InformerId};
use crate::kernel::OrderedMap;
use crate::wire::Cx;
use crate::wire::api::WatchChange;

use super::informers::Change;

/// All objects of one kind, as the API server shows them.
#[derive(Clone, Debug)]
struct Store {
    kind: Kind,
    objects: OrderedMap<ObjectKey, Object>,
    synced: bool,
}

/// The objects of kinds without an informer of their own.
#[derive(Clone, Debug)]
pub(super) struct Others {
    /// The kinds that Kubernetes has by itself, and behind them the custom ones.
    stores: OrderedMap<InformerId, Store>,
    /// Kinds that were found later, and that nobody follows yet.
    found: Vec<InformerId>,
}

/// The number of the informer of a kind that Kubernetes has by itself.
pub(super) fn informer_of(kind: Kind) -> InformerId {
    number(kind.index())
}

fn number(place: usize) -> InformerId {
    InformerId(u16::try_from(place).expect("there are fewer than 65,536 kinds"))
}

impl Others {
    /// Empty stores of these kinds.
    pub(super) fn new(kinds: impl Iterator<Item = Kind>) -> Self {
        Others {
            stores: kinds.map(|kind| (informer_of(kind), store(kind))).collect(),
            found: Vec::new(),
        }
    }

    /// Asks the client to fill them and to keep them filled.
    pub(super) fn follow<T: Clone + std::fmt::Debug>(
        &self,
        cx: &mut Cx<'_>,
        client: &mut ApiClient<T>,
    ) {
        for (id, store) in &self.stores {
            client.follow(cx, *id, store.kind);
        }
    }

    /// The same for custom kinds that were found since the last time.
    pub(super) fn follow_found<T: Clone + std::fmt::Debug>(
        &mut self,
        cx: &mut Cx<'_>,
        client: &mut ApiClient<T>,
    ) {
        for id in std::mem::take(&mut self.found) {
            if let Some(store) = self.stores.get(&id) {
                client.follow(cx, id, store.kind);
            }
        }
    }

    /// Whether the first list of every kind that Kubernetes has by itself has arrived.
    pub(super) fn have_synced(&self) -> bool {
        let custom = |store: &Store| matches!(store.kind, Kind::Custom(_));
        self.stores.values().all(|store| store.synced || custom(store))
    }

    /// The custom kinds whose definitions were seen.
    pub(super) fn custom_kinds(&self) -> impl Iterator<Item = Kind> {
        let kinds = self.stores.range(number(Kind::ALL.len())..).map(|(_, store)| store.kind);
        kinds.filter(|kind| matches!(kind, Kind::Custom(_)))
    }

    /// One object.
    pub(super) fn get(&self, kind: Kind, key: &ObjectKey) -> Option<&Object> {
        self.of(kind)?.objects.get(key)
    }

    /// The number under which news of `kind` come.
    #[cfg(test)]
    pub(super) fn number_of(&self, kind: Kind) -> Option<InformerId> {
        self.stores.iter().find(|(_, store)| store.kind == kind).map(|(id, _)| *id)
    }

    /// All objects.
    pub(super) fn iter(&self) -> impl Iterator<Item = &Object> {
        self.stores.values().flat_map(|store| store.objects.values())
    }

    /// All objects of a kind.
    pub(super) fn of_kind(&self, kind: Kind) -> impl Iterator<Item = &Object> {
        self.of(kind).into_iter().flat_map(|store| store.objects.values())
    }

    /// The objects of a kind in a namespace.
    pub(super) fn in_namespace<'a>(
        &'a self,
        kind: Kind,
        namespace: &'a str,
    ) -> impl Iterator<Item = &'a Object> {
        let from = move |store: &'a Store| store.objects.range(ObjectKey::new(namespace, "")..);
        let all = self.of(kind).into_iter().flat_map(from);
        all.take_while(move |(key, _)| key.namespace == namespace).map(|(_, object)| object)
    }

    fn of(&self, kind: Kind) -> Option<&Store> {
        if matches!(kind, Kind::Custom(_)) {
            let mut custom = self.stores.range(number(Kind::ALL.len())..);
            return custom.find(|(_, store)| store.kind == kind).map(|(_, store)| store);
        }
        self.stores.get(&informer_of(kind))
    }

    /// Takes news in; what is different now.
    pub(super) fn apply(&mut self, id: InformerId, feed: Feed) -> Vec<Change> {
        let Some(store) = self.stores.get_mut(&id) else { return Vec::new() };
        let changes = store.apply(feed);
        for change in &changes {
            self.learn(change);
        }
        changes
    }

    /// A definition brings a kind, and with the first claim to a device the rules that taint devices matter.
    fn learn(&mut self, change: &Change) {
        let rules = informer_of(Kind::DeviceTaintRule);
        if change.kind() == Kind::ResourceClaim && !self.stores.contains_key(&rules) {
            self.stores.insert(rules, store(Kind::DeviceTaintRule));
            self.found.push(rules);
        }
        let Some(Object::Stored(stored)) = &change.new else { return };
        let Some(definition) = stored.definition() else { return };
        let known = self.custom_kinds().any(|kind| definition.is_of(kind));
        if !known {
            let last = self.stores.last_key_value().map_or(0, |(id, _)| usize::from(id.0) + 1);
            let id = number(last.max(Kind::ALL.len()));
            self.stores.insert(id, store(definition.kind()));
            self.found.push(id);
        }
    }
}

fn store(kind: Kind) -> Store {
    Store { kind, objects: OrderedMap::new(), synced: false }
}

impl Store {
    fn apply(&mut self, feed: Feed) -> Vec<Change> {
        match feed {
            Feed::Change(WatchChange::Added(new) | WatchChange::Modified(new)) => {
                let old = self.objects.insert(new.key(), new.clone());
                vec![Change { old, new: Some(new) }]
            }
            Feed::Change(WatchChange::Deleted(gone)) => {
                let old = self.objects.remove(&gone.key());
                old.map(|old| Change { old: Some(old), new: None }).into_iter().collect()
            }
            Feed::Change(WatchChange::Several(changes)) => {
                changes.iter().flat_map(|one| self.apply(Feed::Change(one.clone()))).collect()
            }
            Feed::Replace { items, .. } => self.replace(&items),
            Feed::Resync
            | Feed::Change(WatchChange::Bookmark(_) | WatchChange::Expired | WatchChange::Closed) => {
                Vec::new()
            }
        }
    }

    /// Takes a list for the store; the changes are the differences.
    fn replace(&mut self, items: &[Object]) -> Vec<Change> {
        self.synced = true;
        let mut before = std::mem::take(&mut self.objects);
        let mut changes = Vec::new();
        for new in items {
            let old = before.remove(&new.key());
            let version = |object: &Object| object.meta().resource_version;
            if old.as_ref().is_none_or(|old| version(old) != version(new)) {
                changes.push(Change { old, new: Some(new.clone()) });
            }
            self.objects.insert(new.key(), new.clone());
        }
        changes.extend(before.into_values().map(|old| Change { old: Some(old), new: None }));
        changes
    }
}
