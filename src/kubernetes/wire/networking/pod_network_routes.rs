//! The routes of the pod network.

use crate::kernel::{FixedMap, Slot};
use prova_api::Str;

/// Maps node names to machines. All machines share these pod network routes.
#[derive(Clone, Debug, Default)]
pub struct PodNetworkRoutes {
    machines: FixedMap<Str, Slot>,
}

impl PodNetworkRoutes {
    /// Builds the routes from (node name, machine) pairs.
    pub fn to(machines: impl IntoIterator<Item = (Str, Slot)>) -> Self {
        let mut routes = PodNetworkRoutes::default();
        for (node, machine) in machines {
            routes.machines.insert(node, machine);
        }
        routes
    }

    pub fn machine_of(&self, node: &str) -> Option<Slot> {
        self.machines.get(node).copied()
    }
}
