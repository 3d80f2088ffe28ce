//! A sorted map that is cheap to clone: its contents lie in pieces behind `Arc`s.
//!
//! A clone copies one pointer per piece; whoever writes next copies the one piece it touches.
//! A checkpoint of the world clones every store, so this is what checkpoints cost. Reading an
//! interval walks through neighbouring memory.
//!
//! Finding the place of a new key costs a walk over texts that lie all over the memory, and of most
//! maps nobody ever asks for the order. So what is [added](SortedMap::add) waits, unsorted, until
//! somebody reads; then new keys get their place at once for a while. Who reads cannot give places, so
//! he puts a copy in order, once for all who read before the next change.

use std::borrow::Borrow;
use std::iter::Peekable;
use std::sync::OnceLock;
use std::sync::atomic::{AtomicU32, Ordering};

use triomphe::Arc;

use super::chunked_list::Chunks;

/// The most keys of a piece. Larger pieces make clones cheaper and first writes after a clone
/// dearer. Unit: keys.
const PIECE: usize = 128;

/// After somebody has read, so many new keys get their place at once. Unit: keys.
const EAGER: u32 = 1024;

/// A sorted map from `K` to `V`.
#[derive(Debug, Clone)]
pub struct SortedMap<K, V> {
    /// In order; none is empty.
    pieces: Vec<Piece<K, V>>,
    /// What was added and has no place yet; none of it is in the pieces.
    waiting: Chunks<(K, V)>,
    /// The same in order, if somebody has asked since the last one came.
    ordered: OnceLock<Arc<Vec<(K, V)>>>,
    eager: Eager,
    len: usize,
}

/// How many new keys still get their place at once. It decides how long things take, and nothing
/// else.
#[derive(Debug, Default)]
struct Eager(AtomicU32);

impl Clone for Eager {
    fn clone(&self) -> Self {
        Eager(AtomicU32::new(self.0.load(Ordering::Relaxed)))
    }
}

impl Eager {
    /// Somebody wants the order.
    fn wake(&self) {
        self.0.store(EAGER, Ordering::Relaxed);
    }

    /// Whether one more key gets its place at once.
    fn take(&mut self) -> bool {
        let left = self.0.get_mut();
        let is_eager = *left > 0;
        *left = left.saturating_sub(1);
        is_eager
    }
}

#[derive(Debug, Clone, PartialEq, Eq)]
struct Piece<K, V> {
    /// The first key, here too, so that a search touches only one piece.
    first: K,
    items: Arc<Vec<(K, V)>>,
}

impl<K, V> Default for SortedMap<K, V> {
    fn default() -> Self {
        SortedMap {
            pieces: Vec::new(),
            waiting: Chunks::default(),
            ordered: OnceLock::new(),
            eager: Eager::default(),
            len: 0,
        }
    }
}

impl<K: Ord + Clone, V: Clone + PartialEq> PartialEq for SortedMap<K, V> {
    fn eq(&self, other: &Self) -> bool {
        self.len == other.len && self.iter().eq(other.iter())
    }
}

impl<K: Ord + Clone, V: Clone + Eq> Eq for SortedMap<K, V> {}

impl<K: Ord + Clone, V: Clone> SortedMap<K, V> {
    /// How many keys there are.
    #[must_use]
    pub fn len(&self) -> usize {
        self.len
    }

    /// Whether there is no key.
    #[must_use]
    pub fn is_empty(&self) -> bool {
        self.len == 0
    }

    /// The value under a key.
    #[must_use]
    pub fn get<Q>(&self, key: &Q) -> Option<&V>
    where
        K: Borrow<Q>,
        Q: Ord + ?Sized,
    {
        let items = self.pieces.get(self.piece_of(key)).map(|piece| &piece.items);
        let found = items.and_then(|items| Some(&items[search(items, key).ok()?].1));
        if found.is_some() || self.waiting.is_empty() {
            return found;
        }
        let waiting = self.asked();
        search(waiting, key).ok().map(|place| &waiting[place].1)
    }

    /// What waits for its place, in order, for somebody who reads.
    fn asked(&self) -> &[(K, V)] {
        if self.waiting.is_empty() {
            return &[];
        }
        self.eager.wake();
        self.ordered.get_or_init(|| Arc::new(in_order(&self.waiting)))
    }

    /// Puts a value under a key that is not there yet, in good time. It must not be there.
    pub fn add(&mut self, key: K, value: V) {
        if self.eager.take() {
            self.insert(key, value);
        } else {
            self.waiting.push((key, value));
            self.ordered.take();
            self.len += 1;
        }
    }

    /// Gives everything its place that waits for one.
    fn settle(&mut self) {
        if self.waiting.is_empty() {
            return;
        }
        let waiting = std::mem::take(&mut self.waiting);
        let waiting = self.ordered.take().map_or_else(|| in_order(&waiting), Arc::unwrap_or_clone);
        self.len -= waiting.len();
        for (key, value) in waiting {
            let before = self.place(key, value);
            assert!(before.is_none(), "only new keys are added");
        }
    }

    /// The value under a key, to change in place.
    pub fn get_mut<Q>(&mut self, key: &Q) -> Option<&mut V>
    where
        K: Borrow<Q>,
        Q: Ord + ?Sized,
    {
        self.settle();
        let number = self.piece_of(key);
        let items = &mut self.pieces.get_mut(number)?.items;
        let place = search(items, key).ok()?;
        Arc::make_mut(items).get_mut(place).map(|(_, value)| value)
    }

    /// Takes the lowest key out.
    pub fn pop_first(&mut self) -> Option<(K, V)> {
        self.settle();
        let key = self.pieces.first()?.first.clone();
        let value = self.remove(&key)?;
        Some((key, value))
    }

    /// Puts a value under a key, and returns what was there.
    pub fn insert(&mut self, key: K, value: V) -> Option<V> {
        self.settle();
        self.place(key, value)
    }

    fn place(&mut self, key: K, value: V) -> Option<V> {
        if self.pieces.is_empty() {
            self.pieces.push(Piece { first: key.clone(), items: Arc::new(vec![(key, value)]) });
            self.len += 1;
            return None;
        }
        let number = self.piece_of::<K>(&key);
        let piece = &mut self.pieces[number];
        match search::<K, V, K>(&piece.items, &key) {
            Ok(place) => {
                let items = Arc::make_mut(&mut piece.items);
                Some(std::mem::replace(&mut items[place].1, value))
            }
            Err(place) => {
                if place == 0 {
                    piece.first = key.clone();
                }
                Arc::make_mut(&mut piece.items).insert(place, (key, value));
                self.len += 1;
                if self.pieces[number].items.len() > PIECE {
                    self.split(number, place);
                }
                None
            }
        }
    }

    /// Takes a key out, and returns what was there.
    pub fn remove<Q>(&mut self, key: &Q) -> Option<V>
    where
        K: Borrow<Q>,
        Q: Ord + ?Sized,
    {
        self.settle();
        if self.pieces.is_empty() {
            return None;
        }
        let number = self.piece_of(key);
        let piece = &mut self.pieces[number];
        let place = search(&piece.items, key).ok()?;
        let items = Arc::make_mut(&mut piece.items);
        let (_, value) = items.remove(place);
        self.len -= 1;
        match items.first() {
            Some((first, _)) if place == 0 => piece.first = first.clone(),
            Some(_) => {}
            None => {
                self.pieces.remove(number);
                return Some(value);
            }
        }
        self.join(number);
        Some(value)
    }

    /// Everything, in order.
    pub fn iter(&self) -> impl Iterator<Item = (&K, &V)> {
        let placed = self.pieces.iter().flat_map(|piece| piece.items.iter());
        Merged { placed: placed.peekable(), waiting: self.asked().iter().peekable() }
    }

    /// The keys, in order.
    pub fn keys(&self) -> impl Iterator<Item = &K> {
        self.iter().map(|(key, _)| key)
    }

    /// The keys, taken out in order.
    pub fn into_keys(mut self) -> impl Iterator<Item = K> {
        self.settle();
        self.pieces
            .into_iter()
            .flat_map(|piece| Arc::unwrap_or_clone(piece.items))
            .map(|(key, _)| key)
    }

    /// Everything from `key` on, in order.
    pub fn from<Q>(&self, key: &Q) -> impl Iterator<Item = (&K, &V)> + use<'_, K, V, Q>
    where
        K: Borrow<Q>,
        Q: Ord + ?Sized,
    {
        let number = if self.pieces.is_empty() { 0 } else { self.piece_of(key) };
        let skip = self
            .pieces
            .get(number)
            .map_or(0, |piece| search(&piece.items, key).unwrap_or_else(|place| place));
        let first = self.pieces.get(number).map_or(&[][..], |piece| &piece.items[skip..]);
        let rest = self.pieces.get(number + 1..).unwrap_or(&[]);
        let placed = first.iter().chain(rest.iter().flat_map(|piece| piece.items.iter()));
        let waiting = self.asked();
        let skip = search(waiting, key).unwrap_or_else(|place| place);
        Merged { placed: placed.peekable(), waiting: waiting[skip..].iter().peekable() }
    }

    /// The piece where a key is or belongs. There must be one.
    fn piece_of<Q>(&self, key: &Q) -> usize
    where
        K: Borrow<Q>,
        Q: Ord + ?Sized,
    {
        self.pieces.partition_point(|piece| piece.first.borrow() <= key).saturating_sub(1)
    }

    /// Cuts a piece that has become too large. Keys that come in order leave full pieces behind.
    fn split(&mut self, number: usize, inserted: usize) {
        let items = Arc::make_mut(&mut self.pieces[number].items);
        let at = if inserted + 1 == items.len() { inserted } else { items.len() / 2 };
        let upper = items.split_off(at);
        let piece = Piece { first: upper[0].0.clone(), items: Arc::new(upper) };
        self.pieces.insert(number + 1, piece);
    }

    /// Joins a piece that has become small with its successor, if both are.
    fn join(&mut self, number: usize) {
        let Some(next) = self.pieces.get(number + 1) else { return };
        if self.pieces[number].items.len() + next.items.len() > PIECE / 4 {
            return;
        }
        let next = self.pieces.remove(number + 1);
        let items = Arc::make_mut(&mut self.pieces[number].items);
        items.extend(next.items.iter().cloned());
    }
}

/// What has its place in a map and what waits for one, in one order.
struct Merged<'a, K, V, I: Iterator<Item = &'a (K, V)>> {
    placed: Peekable<I>,
    waiting: Peekable<std::slice::Iter<'a, (K, V)>>,
}

impl<'a, K: Ord, V, I: Iterator<Item = &'a (K, V)>> Iterator for Merged<'a, K, V, I> {
    type Item = (&'a K, &'a V);

    #[inline]
    fn next(&mut self) -> Option<Self::Item> {
        let comes_first = match (self.waiting.peek(), self.placed.peek()) {
            (None, _) => false,
            (Some(_), None) => true,
            (Some((one, _)), Some((other, _))) => one < other,
        };
        let next = if comes_first { self.waiting.next() } else { self.placed.next() };
        next.map(|(key, value)| (key, value))
    }
}

fn in_order<K: Ord + Clone, V: Clone>(waiting: &Chunks<(K, V)>) -> Vec<(K, V)> {
    let mut waiting: Vec<(K, V)> = waiting.iter().cloned().collect();
    waiting.sort_unstable_by(|(one, _), (other, _)| one.cmp(other));
    waiting
}

/// Where a key is in a piece, or where it belongs.
fn search<K, V, Q>(items: &[(K, V)], key: &Q) -> Result<usize, usize>
where
    K: Borrow<Q>,
    Q: Ord + ?Sized,
{
    items.binary_search_by(|(other, _)| other.borrow().cmp(key))
}

#[cfg(test)]
mod tests;
