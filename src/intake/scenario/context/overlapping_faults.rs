//! Ends faults properly where another fault is in the way.

use crate::kernel::{ActorState, Dist, EventId, Slot, Span};
use crate::scenario::steps::Telling;
use crate::wire::node_machine_messages::RuntimeFault;

use super::{Ending, Later, StepContext};

/// How often a machine that is down is tried again.
const RETRY: Span = Span::secs(1);

impl StepContext<'_> {
    /// A slow disk with an end begins. Gives the speed from before all that overlap with it.
    pub(in crate::scenario) fn slow_disk_begins(&mut self, member: u32, before: Dist) -> Dist {
        let (count, first) = self.active.slow_disks.entry(member).or_insert((0, before));
        *count += 1;
        *first
    }

    /// Such a fault ends; whether it was the last on that disk.
    pub(super) fn slow_disk_ends(&mut self, member: u32) -> bool {
        let Some((count, _)) = self.active.slow_disks.get_mut(&member) else { return true };
        *count -= 1;
        *count == 0 && self.active.slow_disks.remove(&member).is_some()
    }

    /// Tells a machine of a fault's end. One that is down would miss that the registry works again,
    /// so it hears of that when it is back.
    pub(super) fn tell_runtime(
        &mut self,
        told: &'static Telling,
        (event, slot): (EventId, Slot),
        fault: RuntimeFault,
    ) {
        let outlives_a_crash = matches!(fault, RuntimeFault::PullFails { .. });
        if outlives_a_crash && self.sim.state(slot) != ActorState::Running {
            self.later.push((RETRY, Later::End(told, Ending::More(event, slot, fault))));
        } else {
            self.misbehave(event, slot, fault);
        }
    }
}
