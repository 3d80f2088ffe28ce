//! An ordered map and an ordered set that compile to little code.
//!
//! They do what `BTreeMap` and `BTreeSet` do, under the same names; only a range that ends before it begins
//! is empty here, and no panic. `BTreeMap` becomes some 7,500 lines of LLVM IR for each pair of types, and
//! the engine has two hundred such pairs: more than a quarter of all that the compiler had to optimise.
//! This tree has two levels and a sixth of the code.
//!
//! [`SortedMap`](super::SortedMap) is for large maps that every checkpoint clones, and for those that are
//! seldom read in order.

mod iter;
mod set;
mod std_trait_impls;
#[cfg(test)]
mod tests;

use std::borrow::Borrow;
use std::ops::{Bound, RangeBounds};

pub use iter::Iter;
pub use set::{Members, OrderedSet};

/// The most entries of a piece; a full one is split in half. Unit: entries.
const PIECE: usize = 64;

/// Where an entry lies, or would lie: its piece, and its place there.
type At = (usize, usize);

/// An ordered map from `K` to `V`.
#[derive(Clone)]
pub struct OrderedMap<K, V> {
    /// In order; none is empty.
    pieces: Vec<Vec<(K, V)>>,
    len: usize,
}

impl<K, V> OrderedMap<K, V> {
    /// An empty map.
    pub const fn new() -> Self {
        OrderedMap { pieces: Vec::new(), len: 0 }
    }

    /// How many entries it has.
    pub fn len(&self) -> usize {
        self.len
    }

    /// Whether it has none.
    pub fn is_empty(&self) -> bool {
        self.len == 0
    }

    /// Removes all entries.
    pub fn clear(&mut self) {
        *self = OrderedMap::new();
    }

    /// All entries, by key.
    pub fn iter(&self) -> Iter<'_, K, V> {
        Iter::over(&self.pieces)
    }

    /// All entries, by key, their values to change.
    pub fn iter_mut(&mut self) -> impl DoubleEndedIterator<Item = (&K, &mut V)> {
        self.pieces.iter_mut().flatten().map(|(key, value)| (&*key, value))
    }

    /// All keys, in order.
    pub fn keys(&self) -> impl DoubleEndedIterator<Item = &K> + ExactSizeIterator + Clone {
        self.iter().map(|(key, _)| key)
    }

    /// All values, by key.
    pub fn values(&self) -> impl DoubleEndedIterator<Item = &V> + ExactSizeIterator + Clone {
        self.iter().map(|(_, value)| value)
    }

    /// All values, by key, to change.
    pub fn values_mut(&mut self) -> impl DoubleEndedIterator<Item = &mut V> {
        self.pieces.iter_mut().flatten().map(|(_, value)| value)
    }

    /// All keys, in order.
    pub fn into_keys(self) -> impl DoubleEndedIterator<Item = K> {
        self.pieces.into_iter().flatten().map(|(key, _)| key)
    }

    /// All values, by key.
    pub fn into_values(self) -> impl DoubleEndedIterator<Item = V> {
        self.pieces.into_iter().flatten().map(|(_, value)| value)
    }

    /// The entry with the least key.
    pub fn first_key_value(&self) -> Option<(&K, &V)> {
        self.pieces.first()?.first().map(|(key, value)| (key, value))
    }

    /// The entry with the greatest key.
    pub fn last_key_value(&self) -> Option<(&K, &V)> {
        self.pieces.last()?.last().map(|(key, value)| (key, value))
    }

    /// Removes the entry with the least key.
    pub fn pop_first(&mut self) -> Option<(K, V)> {
        (self.len > 0).then(|| self.take((0, 0)))
    }

    /// Keeps the entries for which `keep` holds.
    pub fn retain(&mut self, mut keep: impl FnMut(&K, &mut V) -> bool) {
        for piece in &mut self.pieces {
            piece.retain_mut(|(key, value)| keep(key, value));
        }
        self.settle();
    }

    /// Drops empty pieces and counts the entries.
    fn settle(&mut self) {
        self.pieces.retain(|piece| !piece.is_empty());
        self.len = self.pieces.iter().map(Vec::len).sum();
    }

    fn take(&mut self, (piece, place): At) -> (K, V) {
        let own = &mut self.pieces[piece];
        let entry = own.remove(place);
        if own.is_empty() {
            self.pieces.remove(piece);
        }
        self.len -= 1;
        entry
    }

    /// Makes room for one more, and says where.
    fn room(&mut self, (piece, place): At) -> At {
        let Some(own) = self.pieces.get_mut(piece) else {
            // Most maps never need a second piece.
            self.pieces.reserve_exact(1);
            self.pieces.push(Vec::new());
            return (piece, place);
        };
        if own.len() < PIECE {
            return (piece, place);
        }
        // Keys that come in order leave full pieces behind.
        let is_last = piece + 1 == self.pieces.len() && place == PIECE;
        let half = if is_last { PIECE } else { PIECE / 2 };
        let rest = self.pieces[piece].split_off(half);
        self.pieces.insert(piece + 1, rest);
        if place < half { (piece, place) } else { (piece + 1, place - half) }
    }

    fn put(&mut self, at: At, key: K, value: V) -> &mut V {
        let (piece, place) = self.room(at);
        self.len += 1;
        let own = &mut self.pieces[piece];
        own.insert(place, (key, value));
        &mut own[place].1
    }
}

impl<K: Ord, V> OrderedMap<K, V> {
    /// Where `key` lies, or else where it would.
    fn find<Q: Ord + ?Sized>(&self, key: &Q) -> Result<At, At>
    where
        K: Borrow<Q>,
    {
        let piece = match self.pieces.len() {
            0 => return Err((0, 0)),
            // Most maps are small.
            1 => 0,
            _ => {
                let after = self.pieces.partition_point(|piece| piece[0].0.borrow() <= key);
                after.saturating_sub(1)
            }
        };
        let own = &self.pieces[piece];
        let found = own.binary_search_by(|(here, _)| here.borrow().cmp(key));
        found.map(|place| (piece, place)).map_err(|place| (piece, place))
    }

    /// The value of `key`.
    pub fn get<Q: Ord + ?Sized>(&self, key: &Q) -> Option<&V>
    where
        K: Borrow<Q>,
    {
        self.find(key).ok().map(|(piece, place)| &self.pieces[piece][place].1)
    }

    /// The value of `key`, to change.
    pub fn get_mut<Q: Ord + ?Sized>(&mut self, key: &Q) -> Option<&mut V>
    where
        K: Borrow<Q>,
    {
        self.find(key).ok().map(|(piece, place)| &mut self.pieces[piece][place].1)
    }

    /// Whether `key` is there.
    pub fn contains_key<Q: Ord + ?Sized>(&self, key: &Q) -> bool
    where
        K: Borrow<Q>,
    {
        self.find(key).is_ok()
    }

    /// Gives `key` that value. Returns the one that it had.
    pub fn insert(&mut self, key: K, value: V) -> Option<V> {
        match self.find(&key) {
            Ok((piece, place)) => Some(std::mem::replace(&mut self.pieces[piece][place].1, value)),
            Err(at) => {
                self.put(at, key, value);
                None
            }
        }
    }

    /// Removes `key`. Returns the value that it had.
    pub fn remove<Q: Ord + ?Sized>(&mut self, key: &Q) -> Option<V>
    where
        K: Borrow<Q>,
    {
        let at = self.find(key).ok()?;
        Some(self.take(at).1)
    }

    /// The place of `key`, to fill it if it is empty.
    pub fn entry(&mut self, key: K) -> Entry<'_, K, V> {
        let at = self.find(&key);
        Entry { map: self, key, at }
    }

    /// The entries whose keys lie in `range`.
    pub fn range<Q: Ord + ?Sized, R: RangeBounds<Q>>(&self, range: R) -> Iter<'_, K, V>
    where
        K: Borrow<Q>,
    {
        let (from, to) = self.bounds(&range);
        Iter::between(&self.pieces, from, to)
    }

    /// The entries whose keys lie in `range`, their values to change.
    pub fn range_mut<Q: Ord + ?Sized>(
        &mut self,
        range: impl RangeBounds<Q>,
    ) -> impl DoubleEndedIterator<Item = (&K, &mut V)>
    where
        K: Borrow<Q>,
    {
        let (from, to) = self.bounds(&range);
        let pieces = self.pieces.iter_mut().enumerate().take(to.0 + 1).skip(from.0);
        let entries = pieces.flat_map(move |(piece, own)| {
            let start = if piece == from.0 { from.1 } else { 0 };
            let end = if piece == to.0 { to.1 } else { own.len() };
            own[start.min(end)..end].iter_mut()
        });
        entries.map(|(key, value)| (&*key, value))
    }

    /// The first place in `range`, and the first after it.
    fn bounds<Q: Ord + ?Sized>(&self, range: &impl RangeBounds<Q>) -> (At, At)
    where
        K: Borrow<Q>,
    {
        let at = |key: &Q, and_it: bool| match self.find(key) {
            Ok((piece, place)) => (piece, place + usize::from(and_it)),
            Err(at) => at,
        };
        let from = match range.start_bound() {
            Bound::Included(key) => at(key, false),
            Bound::Excluded(key) => at(key, true),
            Bound::Unbounded => (0, 0),
        };
        let to = match range.end_bound() {
            Bound::Included(key) => at(key, true),
            Bound::Excluded(key) => at(key, false),
            Bound::Unbounded => (self.pieces.len(), 0),
        };
        (from, to)
    }

    /// Takes the entries from `key` on out of it.
    pub fn split_off<Q: Ord + ?Sized>(&mut self, key: &Q) -> Self
    where
        K: Borrow<Q>,
    {
        let (piece, place) = self.find(key).unwrap_or_else(|at| at);
        let Some(own) = self.pieces.get_mut(piece) else { return OrderedMap::new() };
        let mut pieces = vec![own.split_off(place)];
        pieces.extend(self.pieces.drain(piece + 1..));
        let mut rest = OrderedMap { pieces, len: 0 };
        self.settle();
        rest.settle();
        rest
    }
}

/// The place of a key in a map, empty or not.
pub struct Entry<'a, K, V> {
    map: &'a mut OrderedMap<K, V>,
    key: K,
    at: Result<At, At>,
}

impl<'a, K, V> Entry<'a, K, V> {
    /// The value that is there, or else that one.
    pub fn or_insert_with(self, value: impl FnOnce() -> V) -> &'a mut V {
        match self.at {
            Ok((piece, place)) => &mut self.map.pieces[piece][place].1,
            Err(at) => self.map.put(at, self.key, value()),
        }
    }

    /// The value that is there, or else that one.
    pub fn or_insert(self, value: V) -> &'a mut V {
        self.or_insert_with(|| value)
    }

    /// The value that is there, or else the type's own.
    pub fn or_default(self) -> &'a mut V
    where
        V: Default,
    {
        self.or_insert_with(V::default)
    }

    /// Changes the value that is there, if one is.
    pub fn and_modify(self, change: impl FnOnce(&mut V)) -> Self {
        if let Ok((piece, place)) = self.at {
            change(&mut self.map.pieces[piece][place].1);
        }
        self
    }
}
