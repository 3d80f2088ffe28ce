//! The lister: an informer's indexed local cache of all objects of one kind.

use std::sync::Arc;

use crate::api::{ObjectKey, Resource, Str, Uid};
use crate::kernel::OrderedSet;

use super::type_erased_store::ErasedStore;

/// Identifies an index of a [`Lister`]. Indexes are numbered in the order of the [`super::Informer::index`]
/// calls.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct IndexId(pub usize);

/// The key under which an index stores an object.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum IndexKey {
    /// A name, such as that of a node or Service.
    Name(Str),
    /// A UID, such as that of an owner.
    Uid(Uid),
    /// The key of another object.
    Object(ObjectKey),
}

/// Computes an object's index key. Objects without one are not indexed.
pub type IndexFn<R> = fn(&R) -> Option<IndexKey>;

/// The cached objects of one kind, sorted by namespace and name.
#[derive(Clone, Debug)]
pub struct Lister<R> {
    store: ErasedStore,
    /// The key function of each index.
    indexes: Vec<IndexFn<R>>,
}

impl<R: Resource> Default for Lister<R> {
    fn default() -> Self {
        Lister { store: ErasedStore::default(), indexes: Vec::new() }
    }
}

impl<R: Resource> Lister<R> {
    /// Looks up an object by key.
    pub fn get(&self, key: &ObjectKey) -> Option<&Arc<R>> {
        self.store.get(key).and_then(R::of)
    }

    pub fn len(&self) -> usize {
        self.store.len()
    }

    pub fn is_empty(&self) -> bool {
        self.len() == 0
    }

    /// Iterates over all objects, sorted by namespace and name.
    pub fn iter(&self) -> impl Iterator<Item = &Arc<R>> {
        self.store.list(None).filter_map(R::of)
    }

    /// Iterates over the objects in a namespace, sorted by name.
    pub fn in_namespace<'l>(&'l self, namespace: &'l str) -> impl Iterator<Item = &'l Arc<R>> {
        self.store.list(Some(namespace)).filter_map(R::of)
    }

    /// Iterates over the objects indexed under `key`, sorted by namespace and name.
    pub fn by<'l>(
        &'l self,
        index: IndexId,
        key: &IndexKey,
    ) -> impl Iterator<Item = &'l Arc<R>> + use<'l, R> {
        self.store.objects_by_index(index, key).filter_map(R::of)
    }

    /// The number of objects indexed under `key`.
    pub fn count(&self, index: IndexId, key: &IndexKey) -> usize {
        self.store.indexed_keys(index, key).map_or(0, OrderedSet::len)
    }

    /// The keys of an index, sorted.
    pub fn keys_of(&self, index: IndexId) -> impl Iterator<Item = &IndexKey> {
        self.store.list_index_keys(index)
    }

    /// Adds an index. The store must be empty.
    pub(super) fn add_index(&mut self, key: IndexFn<R>) {
        self.store.add_index();
        self.indexes.push(key);
    }

    /// Stores an object and returns the previous version.
    #[inline(never)]
    pub(super) fn insert(&mut self, object: &Arc<R>) -> Option<Arc<R>> {
        let old = self.store.insert(Arc::clone(object).into_object()).and_then(R::out_of);
        self.reindex(object, [old.as_deref(), Some(object)]);
        old
    }

    pub(super) fn remove(&mut self, key: &ObjectKey) -> Option<Arc<R>> {
        let old = self.store.remove(key).and_then(R::out_of)?;
        self.reindex(&old, [Some(&old), None]);
        Some(old)
    }

    #[inline(never)]
    fn reindex(&mut self, object: &R, [old, new]: [Option<&R>; 2]) {
        for (index, key_of) in self.indexes.iter().enumerate() {
            let (before, after) = (old.and_then(key_of), new.and_then(key_of));
            if before != after {
                self.store.reindex(IndexId(index), object.key(), [before, after]);
            }
        }
    }

    /// Removes and returns all objects in key order, clearing the indexes.
    pub(super) fn take_all(&mut self) -> impl Iterator<Item = Arc<R>> + use<R> {
        self.store.take_all().into_iter().filter_map(R::out_of)
    }
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;
    use crate::api::Pod;

    const BY_NODE: IndexId = IndexId(0);

    fn node_index_key(pod: &Pod) -> Option<IndexKey> {
        let node = &pod.spec.node_name;
        (!node.is_empty()).then(|| IndexKey::Name(node.clone()))
    }

    fn make_pod(name: u8, node: u8) -> Arc<Pod> {
        let mut pod = Pod::default();
        pod.metadata.name = format!("p{name}").into();
        pod.metadata.namespace = format!("ns{}", name % 2).into();
        if node > 0 {
            pod.spec.node_name = format!("n{node}").into();
        }
        Arc::new(pod)
    }

    proptest! {
        #[test]
        fn index_lookup_matches_a_full_scan(
            ops in prop::collection::vec((0u8..8, 0u8..4, any::<bool>()), 0..80)
        ) {
            let mut lister = Lister::default();
            lister.add_index(node_index_key);
            for (name, node_id, keep) in ops {
                let pod = make_pod(name, node_id);
                if keep {
                    lister.insert(&pod);
                } else {
                    lister.remove(&pod.key());
                }
                for node_id in 1..4 {
                    let key = IndexKey::Name(format!("n{node_id}").into());
                    let indexed: Vec<_> = lister.by(BY_NODE, &key).cloned().collect();
                    let searched: Vec<_> =
                        lister.iter().filter(|pod| node_index_key(pod) == Some(key.clone())).cloned().collect();
                    prop_assert_eq!(lister.count(BY_NODE, &key), searched.len());
                    prop_assert_eq!(indexed, searched);
                }
                let split = ["ns0", "ns1"].map(|ns| lister.in_namespace(ns).count());
                prop_assert_eq!(split[0] + split[1], lister.len());
            }
        }
    }
}
