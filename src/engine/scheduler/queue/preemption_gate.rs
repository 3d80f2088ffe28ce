//! Holds pods out of scheduling while their preemption is in progress.

use crate::api::Uid;
use crate::kernel::SimTime;

use super::super::framework::PluginSet;
use super::{Place, Queue};

impl Queue {
    /// The popped pod is not tried after all, and this was no attempt.
    pub fn hold_back(&mut self, uid: Uid, refused_by: PluginSet) {
        self.take_out(uid);
        if let Some(entry) = self.pods.get_mut(&uid) {
            entry.attempts = entry.attempts.saturating_sub(1);
            self.put(uid, Place::Unschedulable(refused_by));
        }
        self.forget_old_events();
    }

    /// A pod that waits for an event waits no longer.
    pub fn wake(&mut self, uid: Uid, now: SimTime) {
        if self.pods.get(&uid).is_some_and(|it| matches!(it.place, Place::Unschedulable(_))) {
            self.take_out(uid);
            self.retry(uid, now);
        }
    }
}
