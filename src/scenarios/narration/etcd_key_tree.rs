//! Arranges etcd's keys as a tree of slash-separated prefixes.

use std::sync::Arc;

use crate::wire::etcd::KeyValue;

/// One line of the tree.
#[derive(Clone, Copy, Debug)]
pub struct KeyTreeLine<'p> {
    /// The nesting depth.
    pub depth: usize,
    /// The last path segment.
    pub name: &'p str,
    /// The full path, without a trailing slash.
    pub path: &'p str,
    /// The folder or key on this line.
    pub what: KeyTreeNode<'p>,
}

/// A folder or a key.
#[derive(Clone, Copy, Debug)]
pub enum KeyTreeNode<'p> {
    /// Keys with a common prefix.
    Folder {
        /// All key-value pairs in the folder.
        pairs: &'p [Arc<KeyValue>],
        /// Whether the folder is expanded.
        is_open: bool,
    },
    /// A key with its value.
    Key(&'p KeyValue),
}

/// Keeps the pairs whose key is `folder` or is below it.
pub fn filter_by_folder(mut pairs: Vec<Arc<KeyValue>>, folder: &str) -> Vec<Arc<KeyValue>> {
    let is_inside = |key: &str| {
        key.strip_prefix(folder).is_some_and(|rest| rest.is_empty() || rest.starts_with('/'))
    };
    pairs.retain(|pair| is_inside(&pair.key));
    pairs
}

/// Builds the tree under `folder`, folders first. Folders with more than `max` keys are collapsed.
///
/// `pairs` must be sorted by key and be below `folder`, which has no trailing slash.
pub fn build_tree<'p>(
    pairs: &'p [Arc<KeyValue>],
    folder: &str,
    max: usize,
) -> Vec<KeyTreeLine<'p>> {
    let mut lines = Vec::new();
    append_lines(pairs, (folder.len(), 0), max, &mut lines);
    lines
}

fn append_lines<'p>(
    mut pairs: &'p [Arc<KeyValue>],
    (prefix_len, depth): (usize, usize),
    max: usize,
    lines: &mut Vec<KeyTreeLine<'p>>,
) {
    let mut keys = Vec::new();
    let mut folders = Vec::new();
    while let [first, rest @ ..] = pairs {
        let path = first.key.as_str();
        let start = prefix_len + usize::from(path[prefix_len..].starts_with('/'));
        let Some(end) = path[start..].find('/').map(|end| start + end) else {
            keys.push(KeyTreeLine {
                depth,
                name: &path[start..],
                path,
                what: KeyTreeNode::Key(first),
            });
            pairs = rest;
            continue;
        };
        // Keys with a common prefix are contiguous.
        let same = pairs.partition_point(|pair| pair.key.starts_with(&path[..=end]));
        folders.push((&path[start..end], &path[..end], &pairs[..same]));
        pairs = &pairs[same..];
    }
    folders.sort_unstable_by_key(|(name, ..)| *name);
    for (name, path, inner) in folders {
        let is_open = inner.len() <= max;
        lines.push(KeyTreeLine {
            depth,
            name,
            path,
            what: KeyTreeNode::Folder { pairs: inner, is_open },
        });
        if is_open {
            append_lines(inner, (path.len(), depth + 1), max, lines);
        }
    }
    lines.append(&mut keys);
}
