//! The model of a zone: a group of machines, each at a fixed position.

use crate::api::Str;
use crate::dashboard::page_model::Target;

use super::Node;

/// Machines that stand together.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Zone {
    /// What is opened of it where machines are too many to be chosen one by one.
    pub target: Option<Target>,
    /// Its name; empty where the nodes name no zone.
    pub name: Str,
    /// Its machines that have registered, in their order.
    pub nodes: Vec<Node>,
    /// How many places it has: one for each machine that was ever planned here.
    pub room: usize,
}

impl Zone {
    /// Its places in their order; those of machines that have not registered are empty.
    #[must_use]
    pub fn places(&self) -> Vec<Option<&Node>> {
        let mut places = vec![None; self.room];
        for node in &self.nodes {
            if let Some(place) = places.get_mut(node.place) {
                *place = Some(node);
            }
        }
        places
    }
}
