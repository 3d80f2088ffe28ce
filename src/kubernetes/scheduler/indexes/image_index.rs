//! Bitsets of the images present on each node.

use crate::api::{Node, Str};
use crate::kernel::FixedMap;

use crate::node_info::NodeId;

/// An image and the nodes that have it.
#[derive(Clone, Debug, Default)]
pub struct ImageState {
    /// The most recently reported size \[bytes\].
    pub size: i64,
    /// The number of nodes that have the image.
    pub nodes: u32,
    bits: Vec<u64>,
}

/// All images that nodes report.
#[derive(Clone, Debug, Default)]
pub struct ImageIndex {
    by_name: FixedMap<Str, ImageState>,
}

impl ImageIndex {
    /// The image called `name` (with its tag).
    pub fn get(&self, name: &str) -> Option<&ImageState> {
        self.by_name.get(name)
    }

    /// Applies the change in a node's image list.
    pub(crate) fn update(&mut self, id: NodeId, old: Option<&Node>, new: Option<&Node>) {
        if let (Some(old), Some(new)) = (old, new)
            && old.status.images == new.status.images
        {
            return;
        }
        for image in old.iter().flat_map(|node| &node.status.images) {
            for name in &image.names {
                if let Some(state) = self.by_name.get_mut(name) {
                    state.set_present_on_node(id, false);
                    if state.nodes == 0 {
                        self.by_name.remove(name);
                    }
                }
            }
        }
        for image in new.iter().flat_map(|node| &node.status.images) {
            for name in &image.names {
                if !self.by_name.contains(name) {
                    self.by_name.insert(name.clone(), ImageState::default());
                }
                if let Some(state) = self.by_name.get_mut(name) {
                    state.size = image.size_bytes;
                    state.set_present_on_node(id, true);
                }
            }
        }
    }
}

impl ImageState {
    /// Whether the image is present on the node.
    #[inline]
    pub fn is_on(&self, node: NodeId) -> bool {
        let word = self.bits.get(node.index() / 64).copied().unwrap_or(0);
        word >> (node.index() % 64) & 1 == 1
    }

    fn set_present_on_node(&mut self, node: NodeId, present: bool) {
        if self.is_on(node) == present {
            return;
        }
        let word = node.index() / 64;
        if word >= self.bits.len() {
            self.bits.resize(word + 1, 0);
        }
        self.bits[word] ^= 1 << (node.index() % 64);
        self.nodes = if present { self.nodes + 1 } else { self.nodes - 1 };
    }
}
