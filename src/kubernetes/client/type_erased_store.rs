//! The type-erased store behind a [`Lister`](super::Lister): compiled once, not once per kind.

use crate::api::{KeyRef, Object, ObjectKey, Str};
use crate::kernel::{OrderedSet, Shared, SharedMap, SortedMap};

use super::lister::{IndexId, IndexKey};

/// Objects by namespace and name, and their indexes.
///
/// Most changes update an existing object and need only a hash lookup. The slower sorted map changes only on
/// additions and deletions.
#[derive(Clone, Debug, Default)]
pub(super) struct ErasedStore {
    objects: SharedMap<ObjectKey, Object>,
    order: SortedMap<ObjectKey, ()>,
    indexes: Vec<StoreIndex>,
}

/// Maps index keys to object keys. The index stores no objects, so it needs no update unless an object's
/// index key changes.
#[derive(Clone, Debug, Default)]
struct StoreIndex {
    entries: SharedMap<IndexKey, Shared<OrderedSet<ObjectKey>>>,
    keys: SortedMap<IndexKey, ()>,
}

impl ErasedStore {
    pub(super) fn get(&self, key: &ObjectKey) -> Option<&Object> {
        self.objects.get(key)
    }

    pub(super) fn len(&self) -> usize {
        self.objects.len()
    }

    /// Iterates over all objects, or those in one namespace, in key order.
    pub(super) fn list<'s>(
        &'s self,
        namespace: Option<&'s str>,
    ) -> impl Iterator<Item = &'s Object> {
        // Avoid allocating for an empty store, which is common.
        let first = namespace.filter(|_| !self.objects.is_empty()).map_or_else(Str::new, Str::from);
        let keys = self.order.from(&ObjectKey::new(first, Str::new())).map(|(key, ())| key);
        let in_namespace =
            move |key: &&ObjectKey| namespace.is_none_or(|namespace| key.namespace == namespace);
        ObjectsByKey { store: self, keys: keys.take_while(in_namespace) }
    }

    /// Iterates over the objects indexed under `key`, sorted by namespace and name.
    pub(super) fn objects_by_index<'s>(
        &'s self,
        index: IndexId,
        key: &IndexKey,
    ) -> impl Iterator<Item = &'s Object> + use<'s> {
        ObjectsByKey { store: self, keys: self.indexed_keys(index, key).into_iter().flatten() }
    }

    /// The object keys stored under `key` in an index.
    pub(super) fn indexed_keys(
        &self,
        index: IndexId,
        key: &IndexKey,
    ) -> Option<&OrderedSet<ObjectKey>> {
        let index = self.indexes.get(index.0).expect("an index is declared before it is used");
        index.entries.get(key).map(|keys| &**keys)
    }

    /// The keys of an index, sorted.
    pub(super) fn list_index_keys(&self, index: IndexId) -> impl Iterator<Item = &IndexKey> {
        self.indexes.get(index.0).into_iter().flat_map(|index| index.keys.keys())
    }

    /// Adds an index. The store must be empty.
    pub(super) fn add_index(&mut self) {
        assert!(self.objects.is_empty(), "indexes are declared before objects arrive");
        self.indexes.push(StoreIndex::default());
    }

    /// Stores an object and returns the previous version.
    #[inline(never)]
    pub(super) fn insert(&mut self, object: Object) -> Option<Object> {
        if let Some(existing) = self.objects.get_mut(&KeyRef::from(object.meta())) {
            return Some(std::mem::replace(existing, object));
        }
        self.order.add(object.key(), ());
        self.objects.insert(object.key(), object)
    }

    #[inline(never)]
    pub(super) fn remove(&mut self, key: &ObjectKey) -> Option<Object> {
        let old = self.objects.remove(key)?;
        self.order.remove(key);
        Some(old)
    }

    /// Moves an object between two index keys. `None` means not indexed.
    #[inline(never)]
    pub(super) fn reindex(&mut self, index: IndexId, name: ObjectKey, keys: [Option<IndexKey>; 2]) {
        let (index, [before, after]) = (&mut self.indexes[index.0], keys);
        if let Some(before) = before
            && let Some(names) = index.entries.get_mut(&before)
        {
            names.remove(&name);
            if names.is_empty() {
                index.entries.remove(&before);
                index.keys.remove(&before);
            }
        }
        let Some(after) = after else { return };
        let names = index.entries.get_or_default(&after);
        if names.is_empty() {
            index.keys.add(after, ());
        }
        names.insert(name);
    }

    /// Removes and returns all objects in key order, clearing the indexes.
    #[inline(never)]
    pub(super) fn take_all(&mut self) -> Vec<Object> {
        let objects = self.list(None).cloned().collect();
        *self = ErasedStore {
            indexes: vec![StoreIndex::default(); self.indexes.len()],
            ..ErasedStore::default()
        };
        objects
    }
}

/// An iterator that looks up the object for each key.
struct ObjectsByKey<'s, I> {
    store: &'s ErasedStore,
    keys: I,
}

impl<'s, I: Iterator<Item = &'s ObjectKey>> Iterator for ObjectsByKey<'s, I> {
    type Item = &'s Object;

    #[inline(never)]
    fn next(&mut self) -> Option<&'s Object> {
        let key = self.keys.next()?;
        Some(self.store.get(key).expect("every ordered or indexed entry is stored"))
    }
}
