//! A deterministic hash map for hot paths.
//!
//! The hasher is fixed, so nothing depends on the operating system's entropy, and there is no
//! way to iterate, so nothing can depend on the order of the buckets.

#![expect(clippy::disallowed_types, reason = "the one place where the hash map is wrapped")]

use std::collections::HashMap;
use std::hash::Hash;

use rustc_hash::FxBuildHasher;

/// A hash map that supports lookups but not iteration.
#[derive(Clone, Debug)]
pub struct FixedMap<K, V> {
    map: HashMap<K, V, FxBuildHasher>,
}

impl<K, V> Default for FixedMap<K, V> {
    fn default() -> Self {
        FixedMap { map: HashMap::default() }
    }
}

impl<K: Eq + Hash, V> FromIterator<(K, V)> for FixedMap<K, V> {
    fn from_iter<I: IntoIterator<Item = (K, V)>>(entries: I) -> Self {
        FixedMap { map: entries.into_iter().collect() }
    }
}

impl<K: Eq + Hash, V> FixedMap<K, V> {
    /// Returns the value for `key`.
    #[inline]
    pub fn get<Q>(&self, key: &Q) -> Option<&V>
    where
        K: std::borrow::Borrow<Q>,
        Q: Eq + Hash + ?Sized,
    {
        self.map.get(key)
    }

    /// Returns a mutable reference to the value for `key`.
    #[inline]
    pub fn get_mut<Q>(&mut self, key: &Q) -> Option<&mut V>
    where
        K: std::borrow::Borrow<Q>,
        Q: Eq + Hash + ?Sized,
    {
        self.map.get_mut(key)
    }

    /// Whether `key` is present.
    #[inline]
    pub fn contains<Q>(&self, key: &Q) -> bool
    where
        K: std::borrow::Borrow<Q>,
        Q: Eq + Hash + ?Sized,
    {
        self.map.contains_key(key)
    }

    /// Inserts `value` and returns the previous value.
    pub fn insert(&mut self, key: K, value: V) -> Option<V> {
        self.map.insert(key, value)
    }

    /// Removes and returns the value for `key`.
    pub fn remove<Q>(&mut self, key: &Q) -> Option<V>
    where
        K: std::borrow::Borrow<Q>,
        Q: Eq + Hash + ?Sized,
    {
        self.map.remove(key)
    }

    /// Returns the value for `key`, inserting the result of `make` if it is absent.
    #[inline]
    pub fn entry_or_insert_with(&mut self, key: K, make: impl FnOnce() -> V) -> &mut V {
        self.map.entry(key).or_insert_with(make)
    }

    /// The number of entries.
    pub fn len(&self) -> usize {
        self.map.len()
    }

    /// Whether the map is empty.
    pub fn is_empty(&self) -> bool {
        self.map.is_empty()
    }

    /// Removes all entries.
    pub fn clear(&mut self) {
        self.map.clear();
    }
}
