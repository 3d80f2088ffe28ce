//! The order in which nodes are evaluated: round robin across zones.
//!
//! This ensures that a partial search of a large cluster covers all zones.
//! Source: kubernetes/kubernetes:pkg/scheduler/backend/cache/node_tree.go.

use crate::api::well_known_constants::{LABEL_REGION, LABEL_ZONE};
use crate::api::{Node, Str};

use super::node_info::NodeId;

/// A region and a zone name.
type ZoneKey = (Str, Str);

/// Nodes grouped by zone, in insertion order.
#[derive(Clone, Debug, Default)]
pub struct NodeOrder {
    zones: Vec<(ZoneKey, Vec<NodeId>)>,
    list: Vec<NodeId>,
    stale: bool,
}

/// Returns the zone of a node. All nodes without zone labels are placed in the same zone.
fn node_zone_key(node: &Node) -> ZoneKey {
    let label = |key: &str| node.metadata.labels.get(key).cloned().unwrap_or_default();
    (label(&LABEL_REGION), label(&LABEL_ZONE))
}

impl NodeOrder {
    pub(super) fn add(&mut self, id: NodeId, node: &Node) {
        let zone = node_zone_key(node);
        match self.zones.iter_mut().find(|(other, _)| *other == zone) {
            Some((_, nodes)) => nodes.push(id),
            None => self.zones.push((zone, vec![id])),
        }
        self.stale = true;
    }

    pub(super) fn remove(&mut self, id: NodeId, node: &Node) {
        let zone = node_zone_key(node);
        if let Some(index) = self.zones.iter().position(|(other, _)| *other == zone) {
            let nodes = &mut self.zones[index].1;
            nodes.retain(|other| *other != id);
            if nodes.is_empty() {
                self.zones.remove(index);
            }
        }
        self.stale = true;
    }

    /// Moves a node if its zone changed.
    pub(super) fn update(&mut self, id: NodeId, old: &Node, new: &Node) {
        if node_zone_key(old) != node_zone_key(new) {
            self.remove(id, old);
            self.add(id, new);
        }
    }

    /// Rebuilds the round-robin order if it is stale.
    pub(super) fn rebuild_if_stale(&mut self) {
        if !self.stale {
            return;
        }
        self.stale = false;
        self.list.clear();
        let longest = self.zones.iter().map(|(_, nodes)| nodes.len()).max().unwrap_or(0);
        for round in 0..longest {
            for (_, nodes) in &self.zones {
                self.list.extend(nodes.get(round));
            }
        }
    }

    /// The order, as of the last refresh.
    pub fn list(&self) -> &[NodeId] {
        &self.list
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::api::ObjectMeta;

    #[test]
    fn nodes_are_ordered_round_robin_by_zone() {
        let node = |zone: &str| Node {
            metadata: ObjectMeta {
                labels: [(LABEL_ZONE, zone)].into_iter().collect(),
                ..ObjectMeta::default()
            },
            ..Node::default()
        };
        let mut order = NodeOrder::default();
        for (id, zone) in (0..).zip(["a", "a", "a", "b", "c", "c"]) {
            order.add(NodeId(id), &node(zone));
        }
        order.rebuild_if_stale();
        let ids: Vec<u32> = order.list().iter().map(|id| id.0).collect();
        assert_eq!(ids, [0, 3, 4, 1, 5, 2]);
        order.remove(NodeId(3), &node("b"));
        order.rebuild_if_stale();
        assert_eq!(order.list().len(), 5);
    }
}
