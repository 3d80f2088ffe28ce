//! The type-erased store behind a [`Lister`](super::Lister): compiled once, not once per kind.

use crate::api::{KeyRef, Object, ObjectKey, Str};
use crate::kernel::{OrderedSet, Shared, SharedMap, SortedMap};

use super::lister::{IndexId, IndexKey};

/// Objects by namespace and name, and their indexes.
///
/// Nearly every change is one of an object that is known already: it is found by its hash, and
/// the order, which costs a walk down a tree of texts, is only touched when one comes or goes.
#[derive(Clone, Debug, Default)]
pub(super) struct Store {
    objects: SharedMap<ObjectKey, Object>,
    order: SortedMap<ObjectKey, ()>,
    indexes: Vec<Index>,
}

/// One index: the names of the objects under each key. Since it does not hold the objects, a change
/// of one that leaves its key as it is does not touch the index.
#[derive(Clone, Debug, Default)]
struct Index {
    entries: SharedMap<IndexKey, Shared<OrderedSet<ObjectKey>>>,
    keys: SortedMap<IndexKey, ()>,
}

impl Store {
    pub(super) fn get(&self, key: &ObjectKey) -> Option<&Object> {
        self.objects.get(key)
    }

    pub(super) fn len(&self) -> usize {
        self.objects.len()
    }

    /// All objects or those of one namespace, by namespace and name.
    pub(super) fn walk<'s>(&'s self, only: Option<&'s str>) -> impl Iterator<Item = &'s Object> {
        // Many ask for kinds of which there is nothing.
        let first = only.filter(|_| !self.objects.is_empty()).map_or_else(Str::new, Str::from);
        let keys = self.order.from(&ObjectKey::new(first, Str::new())).map(|(key, ())| key);
        let is_inside = move |key: &&ObjectKey| only.is_none_or(|only| key.namespace == only);
        Found { store: self, keys: keys.take_while(is_inside) }
    }

    /// The objects under `key` in one index, by namespace and name.
    pub(super) fn by<'s>(
        &'s self,
        index: IndexId,
        key: &IndexKey,
    ) -> impl Iterator<Item = &'s Object> + use<'s> {
        Found { store: self, keys: self.under(index, key).into_iter().flatten() }
    }

    /// Their names.
    pub(super) fn under(&self, index: IndexId, key: &IndexKey) -> Option<&OrderedSet<ObjectKey>> {
        let index = self.indexes.get(index.0).expect("an index is declared before it is used");
        index.entries.get(key).map(|keys| &**keys)
    }

    /// The keys of one index, in their order.
    pub(super) fn keys_of(&self, index: IndexId) -> impl Iterator<Item = &IndexKey> {
        self.indexes.get(index.0).into_iter().flat_map(|index| index.keys.keys())
    }

    /// Declares one more index; the store is still empty.
    pub(super) fn add_index(&mut self) {
        assert!(self.objects.is_empty(), "indexes are declared before objects arrive");
        self.indexes.push(Index::default());
    }

    /// Stores an object; returns the one that stood there.
    #[inline(never)]
    pub(super) fn insert(&mut self, object: Object) -> Option<Object> {
        if let Some(known) = self.objects.get_mut(&KeyRef::from(object.meta())) {
            return Some(std::mem::replace(known, object));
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

    /// Moves an object from one key of an index to another; none is outside the index.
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

    /// Takes all objects out, in their order; the indexes are empty then.
    #[inline(never)]
    pub(super) fn take(&mut self) -> Vec<Object> {
        let all = self.walk(None).cloned().collect();
        *self = Store { indexes: vec![Index::default(); self.indexes.len()], ..Store::default() };
        all
    }
}

/// The objects with some names.
struct Found<'s, I> {
    store: &'s Store,
    keys: I,
}

impl<'s, I: Iterator<Item = &'s ObjectKey>> Iterator for Found<'s, I> {
    type Item = &'s Object;

    #[inline(never)]
    fn next(&mut self) -> Option<&'s Object> {
        let key = self.keys.next()?;
        Some(self.store.get(key).expect("whatever is in the order or in an index is stored"))
    }
}
