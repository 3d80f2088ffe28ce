//! The routes of the pod network.

use crate::api::Str;
use crate::kernel::{FixedMap, Slot};

/// Maps node names to machines. All machines share these pod network routes.
#[derive(Clone, Debug, Default)]
pub struct Routes {
    machines: FixedMap<Str, Slot>,
}

impl Routes {
    /// Builds the routes from (node name, machine) pairs.
    pub fn to(machines: impl IntoIterator<Item = (Str, Slot)>) -> Self {
        let mut routes = Routes::default();
        for (node, machine) in machines {
            routes.machines.insert(node, machine);
        }
        routes
    }

    pub fn machine_of(&self, node: &str) -> Option<Slot> {
        self.machines.get(node).copied()
    }
}
