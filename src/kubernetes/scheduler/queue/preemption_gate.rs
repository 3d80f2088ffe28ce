//! Holds pods out of scheduling while their preemption is in progress.

use crate::api::Uid;
use crate::kernel::SimTime;

use super::super::framework::PluginSet;
use super::{SchedulingQueue, SubQueue};

impl SchedulingQueue {
    /// Moves a popped pod to the unschedulable pool without counting an attempt.
    pub fn hold_back(&mut self, uid: Uid, refused_by: PluginSet) {
        self.remove_from_sub_queue(uid);
        if let Some(entry) = self.pods.get_mut(&uid) {
            entry.attempts = entry.attempts.saturating_sub(1);
            self.add_to_sub_queue(uid, SubQueue::Unschedulable(refused_by));
        }
        self.forget_old_events();
    }

    /// Requeues a pod from the unschedulable pool.
    pub fn wake(&mut self, uid: Uid, now: SimTime) {
        if self
            .pods
            .get(&uid)
            .is_some_and(|entry| matches!(entry.location, SubQueue::Unschedulable(_)))
        {
            self.remove_from_sub_queue(uid);
            self.requeue(uid, now);
        }
    }
}
