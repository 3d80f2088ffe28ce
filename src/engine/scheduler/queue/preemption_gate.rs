//! Holds pods out of scheduling while their preemption is in progress.

use crate::api::Uid;
use crate::kernel::SimTime;

use super::super::framework::PluginSet;
use super::{SchedulingQueue, SubQueue};

impl SchedulingQueue {
    /// Moves a popped pod to the unschedulable pool without counting an attempt.
    pub fn hold_back(&mut self, uid: Uid, refused_by: PluginSet) {
        self.detach(uid);
        if let Some(entry) = self.pods.get_mut(&uid) {
            entry.attempts = entry.attempts.saturating_sub(1);
            self.attach(uid, SubQueue::Unschedulable(refused_by));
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
            self.detach(uid);
            self.requeue(uid, now);
        }
    }
}
