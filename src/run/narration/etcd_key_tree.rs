//! Arranges etcd's keys as a tree of slash-separated prefixes.

use std::sync::Arc;

use crate::wire::etcd::KeyValue;

/// One line of the tree.
#[derive(Clone, Copy, Debug)]
pub struct Line<'p> {
    /// How many folders it is in.
    pub depth: usize,
    /// Its name in its folder.
    pub name: &'p str,
    /// Its whole name; a folder's ends without a slash.
    pub path: &'p str,
    /// What it is.
    pub what: Leaf<'p>,
}

/// A folder or a key.
#[derive(Clone, Copy, Debug)]
pub enum Leaf<'p> {
    /// Keys that begin alike.
    Folder {
        /// All pairs below it.
        pairs: &'p [Arc<KeyValue>],
        /// Whether the lines below it follow.
        is_open: bool,
    },
    /// A key with its value.
    Key(&'p KeyValue),
}

/// The pairs that stand in `folder`, or under this very key.
#[must_use]
pub fn inside(mut pairs: Vec<Arc<KeyValue>>, folder: &str) -> Vec<Arc<KeyValue>> {
    let is_inside =
        |key: &str| key.strip_prefix(folder).is_some_and(|it| it.is_empty() || it.starts_with('/'));
    pairs.retain(|pair| is_inside(&pair.key));
    pairs
}

/// The tree below `folder`, folders first. A folder with more than `most` keys stays closed.
///
/// `pairs` are in the order of their keys; all of them stand in `folder`, which ends without a slash.
#[must_use]
pub fn tree<'p>(pairs: &'p [Arc<KeyValue>], folder: &str, most: usize) -> Vec<Line<'p>> {
    let mut lines = Vec::new();
    grow(pairs, (folder.len(), 0), most, &mut lines);
    lines
}

fn grow<'p>(
    mut pairs: &'p [Arc<KeyValue>],
    (cut, depth): (usize, usize),
    most: usize,
    lines: &mut Vec<Line<'p>>,
) {
    let mut keys = Vec::new();
    let mut folders = Vec::new();
    while let [first, rest @ ..] = pairs {
        let path = first.key.as_str();
        let start = cut + usize::from(path[cut..].starts_with('/'));
        let Some(end) = path[start..].find('/').map(|end| start + end) else {
            keys.push(Line { depth, name: &path[start..], path, what: Leaf::Key(first) });
            pairs = rest;
            continue;
        };
        // Keys that begin alike stand together.
        let same = pairs.partition_point(|pair| pair.key.starts_with(&path[..=end]));
        folders.push((&path[start..end], &path[..end], &pairs[..same]));
        pairs = &pairs[same..];
    }
    folders.sort_unstable_by_key(|(name, ..)| *name);
    for (name, path, inner) in folders {
        let is_open = inner.len() <= most;
        lines.push(Line { depth, name, path, what: Leaf::Folder { pairs: inner, is_open } });
        if is_open {
            grow(inner, (path.len(), depth + 1), most, lines);
        }
    }
    lines.append(&mut keys);
}
