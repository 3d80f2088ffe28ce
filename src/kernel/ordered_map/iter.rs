//! The iterator of an ordered map.

use std::slice;

use super::At;

/// Entries of a map, by key.
pub struct Iter<'a, K, V> {
    front: slice::Iter<'a, (K, V)>,
    pieces: slice::Iter<'a, Vec<(K, V)>>,
    back: slice::Iter<'a, (K, V)>,
}

impl<'a, K, V> Iter<'a, K, V> {
    /// All of them.
    pub(super) fn over(pieces: &'a [Vec<(K, V)>]) -> Self {
        Iter { front: [].iter(), pieces: pieces.iter(), back: [].iter() }
    }

    /// Those from the first place on, up to the second.
    pub(super) fn between(pieces: &'a [Vec<(K, V)>], from: At, to: At) -> Self {
        let part = |piece: usize, from: usize, to: usize| {
            let own = pieces.get(piece).map_or(&[][..], Vec::as_slice);
            let to = to.min(own.len());
            own[from.min(to)..to].iter()
        };
        if from.0 >= to.0 {
            let front = if from.0 == to.0 { part(from.0, from.1, to.1) } else { [].iter() };
            return Iter { front, pieces: [].iter(), back: [].iter() };
        }
        let (front, back) = (part(from.0, from.1, usize::MAX), part(to.0, 0, to.1));
        Iter { front, pieces: pieces[from.0 + 1..to.0].iter(), back }
    }
}

impl<K, V> Clone for Iter<'_, K, V> {
    fn clone(&self) -> Self {
        let (front, pieces, back) = (self.front.clone(), self.pieces.clone(), self.back.clone());
        Iter { front, pieces, back }
    }
}

impl<'a, K, V> Iterator for Iter<'a, K, V> {
    type Item = (&'a K, &'a V);

    fn next(&mut self) -> Option<Self::Item> {
        let entry = loop {
            if let Some(entry) = self.front.next() {
                break entry;
            }
            match self.pieces.next() {
                Some(piece) => self.front = piece.iter(),
                None => break self.back.next()?,
            }
        };
        Some((&entry.0, &entry.1))
    }

    fn size_hint(&self) -> (usize, Option<usize>) {
        // Counted when asked: most who walk want only the first entries.
        let between: usize = self.pieces.clone().map(Vec::len).sum();
        let left = self.front.len() + between + self.back.len();
        (left, Some(left))
    }
}

impl<K, V> DoubleEndedIterator for Iter<'_, K, V> {
    fn next_back(&mut self) -> Option<Self::Item> {
        let entry = loop {
            if let Some(entry) = self.back.next_back() {
                break entry;
            }
            match self.pieces.next_back() {
                Some(piece) => self.back = piece.iter(),
                None => break self.front.next_back()?,
            }
        };
        Some((&entry.0, &entry.1))
    }
}

impl<K, V> ExactSizeIterator for Iter<'_, K, V> {}
