//! The size of a value with its aliases expanded.

use crate::syntax_tree::SyntaxNode;

/// The approximate memory overhead of one value, excluding its text.
const VALUE_BYTES: usize = 64;

#[derive(Clone, Copy, Debug, Default)]
pub(super) struct ExpandedSize {
    /// The number of keys and values.
    pub(super) values: usize,
    /// The total length of the keys and values, in bytes.
    pub(super) bytes: usize,
    /// The maximum nesting depth.
    pub(super) depth: usize,
}

impl ExpandedSize {
    pub(super) const fn scalar(bytes: usize) -> ExpandedSize {
        ExpandedSize { values: 1, bytes, depth: 0 }
    }

    pub(super) fn from_node(node: &SyntaxNode) -> ExpandedSize {
        let mut size = ExpandedSize::scalar(node.text().map_or(0, str::len));
        let entries = node.entries().iter().map(|entry| (entry.key.len(), &entry.value));
        for (key, child) in node.items().iter().map(|item| (0, item)).chain(entries) {
            let child = ExpandedSize::from_node(child);
            size.values += child.values;
            size.bytes += key + child.bytes;
            size.depth = size.depth.max(child.depth + 1);
        }
        size.values += node.entries().len();
        size
    }

    /// The approximate memory used by one copy.
    pub(super) const fn memory_bytes(self) -> usize {
        self.values * VALUE_BYTES + self.bytes
    }
}
