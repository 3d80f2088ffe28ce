//! The size of a value with its aliases expanded.

use crate::syntax_tree::Node;

/// About the memory that one value takes beside its text \[bytes\].
const VALUE_BYTES: usize = 64;

/// What the limits count.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct Size {
    /// Keys and values.
    pub(super) values: usize,
    /// Bytes of their texts.
    pub(super) bytes: usize,
    /// Lists and mappings around the innermost value.
    pub(super) depth: usize,
}

impl Size {
    /// One value with so many bytes of text.
    pub(super) const fn one(bytes: usize) -> Size {
        Size { values: 1, bytes, depth: 0 }
    }

    /// A whole tree.
    pub(super) fn of(node: &Node) -> Size {
        let mut size = Size::one(node.text().map_or(0, str::len));
        let entries = node.entries().iter().map(|entry| (entry.key.len(), &entry.value));
        for (key, part) in node.items().iter().map(|item| (0, item)).chain(entries) {
            let part = Size::of(part);
            size.values += part.values;
            size.bytes += key + part.bytes;
            size.depth = size.depth.max(part.depth + 1);
        }
        size.values += node.entries().len();
        size
    }

    /// About the memory that a copy takes \[bytes\].
    pub(super) const fn memory(self) -> usize {
        self.values * VALUE_BYTES + self.bytes
    }
}
