//! Interns topology keys and their values as small integers.
//!
//! A topology key is a node label, such as zone or hostname, that a constraint spreads over. It is registered
//! on first use. Each node then stores its value as an integer, so per-zone counts can be kept in an array.

use crate::api::{Labels, Str};
use crate::kernel::FixedMap;

use crate::node_info::NodeId;

/// A registered topology key.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct TopologyKeyId(u32);

impl TopologyKeyId {
    pub const fn index(self) -> usize {
        self.0 as usize
    }
}

/// A value of a topology key.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct TopologyValueId(u32);

impl TopologyValueId {
    /// The value ID used when a node does not have the topology label.
    pub const MISSING: TopologyValueId = TopologyValueId(0);

    pub const fn index(self) -> usize {
        self.0 as usize
    }
}

#[derive(Clone, Debug)]
struct TopologyKey {
    name: Str,
    ids: FixedMap<Str, TopologyValueId>,
    names: Vec<Str>,
    /// The node count for each value. [`TopologyValueId::MISSING`] counts the nodes without the label.
    nodes: Vec<u32>,
    /// Each node's value, duplicated here for cache locality.
    by_node: Vec<TopologyValueId>,
}

/// All registered keys.
#[derive(Clone, Debug, Default)]
pub struct TopologyIndex {
    keys: Vec<TopologyKey>,
}

impl TopologyIndex {
    /// The ID of a registered key.
    pub fn key(&self, name: &str) -> Option<TopologyKeyId> {
        let index = self.keys.iter().position(|key| key.name == name)?;
        u32::try_from(index).ok().map(TopologyKeyId)
    }

    /// Registers a new key. The caller must then set each node's value.
    pub(crate) fn register(&mut self, name: &Str) -> TopologyKeyId {
        let id =
            TopologyKeyId(u32::try_from(self.keys.len()).expect("there are few topology keys"));
        let names = vec![Str::new()];
        self.keys.push(TopologyKey {
            name: name.clone(),
            ids: FixedMap::default(),
            names,
            nodes: vec![0],
            by_node: Vec::new(),
        });
        id
    }

    /// How many keys are registered.
    pub fn len(&self) -> usize {
        self.keys.len()
    }

    pub fn is_empty(&self) -> bool {
        self.keys.is_empty()
    }

    /// Interns a node's label value for each registered key.
    pub(crate) fn intern_values(&mut self, labels: &Labels) -> Vec<TopologyValueId> {
        self.keys.iter_mut().map(|key| key.intern_value(labels)).collect()
    }

    /// Increments or decrements the node count of each value.
    pub(crate) fn update_node_counts(&mut self, values: &[TopologyValueId], added: bool) {
        for (key, value) in self.keys.iter_mut().zip(values) {
            let nodes = &mut key.nodes[value.index()];
            *nodes = if added { *nodes + 1 } else { *nodes - 1 };
        }
    }

    /// Counts a node for a newly registered key.
    pub(crate) fn count_node_for_key(&mut self, key: TopologyKeyId, value: TopologyValueId) {
        self.keys[key.index()].nodes[value.index()] += 1;
    }

    pub(crate) fn set_node_values(&mut self, node: NodeId, values: &[TopologyValueId]) {
        for (key, value) in self.keys.iter_mut().zip(values) {
            if key.by_node.len() <= node.index() {
                key.by_node.resize(node.index() + 1, TopologyValueId::MISSING);
            }
            key.by_node[node.index()] = *value;
        }
    }

    /// A node's value for `key`, or [`TopologyValueId::MISSING`].
    #[inline]
    pub fn value_on(&self, node: NodeId, key: TopologyKeyId) -> TopologyValueId {
        let value = self.keys[key.index()].by_node.get(node.index());
        value.copied().unwrap_or(TopologyValueId::MISSING)
    }

    /// Returns the topology values, indexed by node. A node whose index is beyond the end of the slice has no
    /// value.
    pub fn values_by_node(&self, key: TopologyKeyId) -> &[TopologyValueId] {
        &self.keys[key.index()].by_node
    }

    /// The node count for each value of `key`.
    pub fn nodes_by_value(&self, key: TopologyKeyId) -> &[u32] {
        &self.keys[key.index()].nodes
    }

    /// Whether every existing node has the label `key`.
    pub fn is_everywhere(&self, key: TopologyKeyId) -> bool {
        self.keys[key.index()].nodes[TopologyValueId::MISSING.index()] == 0
    }

    /// Returns the label value string for an interned topology value.
    pub fn value_name(&self, key: TopologyKeyId, index: usize) -> &Str {
        &self.keys[key.index()].names[index]
    }
}

impl TopologyKey {
    fn intern_value(&mut self, labels: &Labels) -> TopologyValueId {
        let Some(text) = labels.get(&self.name) else { return TopologyValueId::MISSING };
        if let Some(value) = self.ids.get(text) {
            return *value;
        }
        let id =
            TopologyValueId(u32::try_from(self.names.len()).expect("values are fewer than 2^32"));
        self.ids.insert(text.clone(), id);
        self.names.push(text.clone());
        self.nodes.push(0);
        id
    }
}
