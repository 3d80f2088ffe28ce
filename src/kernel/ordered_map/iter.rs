//! The iterator of an ordered map.

use std::slice;

use super::EntryPos;

/// An iterator over a map's entries, in key order.
pub struct Iter<'a, K, V> {
    front: slice::Iter<'a, (K, V)>,
    chunks: slice::Iter<'a, Vec<(K, V)>>,
    back: slice::Iter<'a, (K, V)>,
}

impl<'a, K, V> Iter<'a, K, V> {
    pub(super) fn new(chunks: &'a [Vec<(K, V)>]) -> Self {
        Iter { front: [].iter(), chunks: chunks.iter(), back: [].iter() }
    }

    /// Iterates from `from` up to but excluding `to`.
    pub(super) fn between(chunks: &'a [Vec<(K, V)>], from: EntryPos, to: EntryPos) -> Self {
        let part = |chunk: usize, from: usize, to: usize| {
            let entries = chunks.get(chunk).map_or(&[][..], Vec::as_slice);
            let to = to.min(entries.len());
            entries[from.min(to)..to].iter()
        };
        if from.0 >= to.0 {
            let front = if from.0 == to.0 { part(from.0, from.1, to.1) } else { [].iter() };
            return Iter { front, chunks: [].iter(), back: [].iter() };
        }
        let (front, back) = (part(from.0, from.1, usize::MAX), part(to.0, 0, to.1));
        Iter { front, chunks: chunks[from.0 + 1..to.0].iter(), back }
    }
}

impl<K, V> Clone for Iter<'_, K, V> {
    fn clone(&self) -> Self {
        let (front, chunks, back) = (self.front.clone(), self.chunks.clone(), self.back.clone());
        Iter { front, chunks, back }
    }
}

impl<'a, K, V> Iterator for Iter<'a, K, V> {
    type Item = (&'a K, &'a V);

    fn next(&mut self) -> Option<Self::Item> {
        let entry = loop {
            if let Some(entry) = self.front.next() {
                break entry;
            }
            match self.chunks.next() {
                Some(chunk) => self.front = chunk.iter(),
                None => break self.back.next()?,
            }
        };
        Some((&entry.0, &entry.1))
    }

    fn size_hint(&self) -> (usize, Option<usize>) {
        // The length is computed on demand, because most callers read only the first few entries.
        let middle: usize = self.chunks.clone().map(Vec::len).sum();
        let len = self.front.len() + middle + self.back.len();
        (len, Some(len))
    }
}

impl<K, V> DoubleEndedIterator for Iter<'_, K, V> {
    fn next_back(&mut self) -> Option<Self::Item> {
        let entry = loop {
            if let Some(entry) = self.back.next_back() {
                break entry;
            }
            match self.chunks.next_back() {
                Some(chunk) => self.back = chunk.iter(),
                None => break self.front.next_back()?,
            }
        };
        Some((&entry.0, &entry.1))
    }
}

impl<K, V> ExactSizeIterator for Iter<'_, K, V> {}
