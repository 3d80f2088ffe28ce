//! Ends faults properly where another fault is in the way.

use crate::kernel::{ActorState, EventId, Slot, Span};
use crate::scenario::steps::Telling;
use crate::wire::node_machine_messages::RuntimeFault;

use super::{Ending, Later, StepContext};

/// How often a machine that is down is tried again.
const RETRY: Span = Span::secs(1);

impl StepContext<'_> {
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
