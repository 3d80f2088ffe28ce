//! The model of a zone: a group of machines, each at a fixed position.

use crate::api::Str;
use crate::dashboard::page_model::Target;

use super::{MachineFault, NodeView};

/// The machines of one zone.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct ZoneView {
    /// The item to open when there are too many machines to select individually.
    pub target: Option<Target>,
    /// The name of the zone. Empty if the nodes have no zone.
    pub name: Str,
    /// The registered machines, in order.
    pub nodes: Vec<NodeView>,
    /// The number of slots, one for each machine ever planned in this zone.
    pub room: usize,
}

impl ZoneView {
    /// Whether all machines of the zone are powered off.
    pub fn is_dead(&self) -> bool {
        !self.nodes.is_empty()
            && self.nodes.iter().all(|node| node.fault == Some(MachineFault::Dead))
    }

    /// The zone's slots in order, with `None` for unregistered machines.
    pub fn places(&self) -> Vec<Option<&NodeView>> {
        let mut slots = vec![None; self.room];
        for node in &self.nodes {
            if let Some(slot) = slots.get_mut(node.place) {
                *slot = Some(node);
            }
        }
        slots
    }
}
