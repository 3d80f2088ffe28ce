//! `PrioritySort`: orders the active queue by priority, then by waiting time.
//!
//! Source: kubernetes/kubernetes:pkg/scheduler/framework/plugins/queuesort.

use std::cmp::Reverse;

use crate::api::{Pod, Uid};
use crate::kernel::SimTime;

/// The sort key of the active queue, smallest first. The sequence number preserves arrival order.
pub type SortKey = (Reverse<i32>, SimTime, u64, Uid);

/// The sort key of a pod queued at `since`.
pub fn sort_key(pod: &Pod, since: SimTime, number: u64) -> SortKey {
    (Reverse(pod.spec.priority), since, number, pod.metadata.uid)
}
