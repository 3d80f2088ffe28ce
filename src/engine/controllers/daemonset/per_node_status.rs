//! Each node's contribution to the status of a DaemonSet.
//!
//! Source: kubernetes/kubernetes:pkg/controller/daemon/daemon_controller.go `updateDaemonSetStatus`.

use crate::api::DaemonSet;
use crate::api::daemon_set::DaemonSetStatus;

/// Numbers of nodes: of one, or the sum of many.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(super) struct Counts {
    /// That should have a pod.
    pub(super) desired: i32,
    /// That should, and have one.
    pub(super) current: i32,
    /// Of these: whose pod is ready, has been so for long enough, is of the present revision.
    pub(super) ready: i32,
    pub(super) available: i32,
    pub(super) updated: i32,
    /// That have a pod, and should not.
    pub(super) misscheduled: i32,
}

/// How things stand on one node.
#[derive(Clone, Copy, Debug)]
pub(super) struct Standing {
    pub(super) counts: Counts,
    /// A pod may have to come or go.
    pub(super) is_unsettled: bool,
    /// A pod is of an older revision.
    pub(super) is_outdated: bool,
    /// A pod becomes available by time alone.
    pub(super) waits: bool,
}

impl Counts {
    /// A part of the sum was `old` and is `new`.
    pub(super) const fn replace(&mut self, old: Counts, new: Counts) {
        self.desired += new.desired - old.desired;
        self.current += new.current - old.current;
        self.ready += new.ready - old.ready;
        self.available += new.available - old.available;
        self.updated += new.updated - old.updated;
        self.misscheduled += new.misscheduled - old.misscheduled;
    }

    /// The status with these numbers; a generation that was not `acted` on yet is not called observed.
    pub(super) fn status(self, set: &DaemonSet, collisions: i32, acted: bool) -> DaemonSetStatus {
        let known = &set.status;
        DaemonSetStatus {
            observed_generation: if acted {
                set.metadata.generation
            } else {
                known.observed_generation
            },
            collision_count: known.collision_count.or((collisions > 0).then_some(collisions)),
            conditions: known.conditions.clone(),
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
