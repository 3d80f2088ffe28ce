//! Each node's contribution to the status of a DaemonSet.
//!
//! Source: kubernetes/kubernetes:pkg/controller/daemon/daemon_controller.go `updateDaemonSetStatus`.

use crate::api::DaemonSet;
use crate::api::daemon_set::DaemonSetStatus;

/// Status counts for one node, or summed over several.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(super) struct NodeCounts {
    /// Nodes that should run a pod.
    pub(super) desired: i32,
    /// The number of nodes that should run the daemon pod and are running it.
    pub(super) current: i32,
    /// The numbers of nodes counted in `current` whose pod is ready, available and up to date, respectively.
    pub(super) ready: i32,
    pub(super) available: i32,
    pub(super) updated: i32,
    /// The number of nodes that are running the daemon pod but are not supposed to.
    pub(super) misscheduled: i32,
}

/// The state of a DaemonSet on one node.
#[derive(Clone, Copy, Debug)]
pub(super) struct DaemonNodeState {
    pub(super) counts: NodeCounts,
    /// A pod may need to be created or deleted.
    pub(super) needs_sync: bool,
    /// A pod has an older revision.
    pub(super) is_outdated: bool,
    /// A pod is ready but waiting for `minReadySeconds`.
    pub(super) awaits_min_ready: bool,
}

impl NodeCounts {
    /// Replaces one node's contribution to the sum.
    pub(super) const fn replace_node_counts(&mut self, old: NodeCounts, new: NodeCounts) {
        self.desired += new.desired - old.desired;
        self.current += new.current - old.current;
        self.ready += new.ready - old.ready;
        self.available += new.available - old.available;
        self.updated += new.updated - old.updated;
        self.misscheduled += new.misscheduled - old.misscheduled;
    }

    /// Builds the status. `observedGeneration` advances only if `generation_observed` is set.
    pub(super) fn to_status(
        self,
        set: &DaemonSet,
        collisions: i32,
        generation_observed: bool,
    ) -> DaemonSetStatus {
        let previous = &set.status;
        DaemonSetStatus {
            observed_generation: if generation_observed {
                set.metadata.generation
            } else {
                previous.observed_generation
            },
            collision_count: previous.collision_count.or((collisions > 0).then_some(collisions)),
            conditions: previous.conditions.clone(),
            desired_number_scheduled: self.desired,
            current_number_scheduled: self.current,
            number_ready: self.ready,
            number_available: self.available,
            number_unavailable: self.desired - self.available,
            updated_number_scheduled: self.updated,
            number_misscheduled: self.misscheduled,
        }
    }
}
