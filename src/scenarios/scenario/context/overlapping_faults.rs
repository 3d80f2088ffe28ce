//! Ends faults correctly when they overlap with other faults.

use crate::kernel::{ActorState, EventId, Slot, Span};
use crate::steps::FaultDescription;
use crate::wire::node_machine_messages::RuntimeFault;

use super::{DeferredAction, FaultEnding, StepContext};

const RETRY_INTERVAL: Span = Span::secs(1);

impl StepContext<'_> {
    /// Sends a fault to a container runtime. Image pull faults survive a crash, so their delivery is retried
    /// until the machine is up.
    pub(super) fn send_runtime_fault(
        &mut self,
        description: &'static FaultDescription,
        (event, slot): (EventId, Slot),
        fault: RuntimeFault,
    ) {
        let outlives_a_crash = matches!(fault, RuntimeFault::PullFails { .. });
        if outlives_a_crash && self.sim.state(slot) != ActorState::Running {
            self.deferred.push((
                RETRY_INTERVAL,
                DeferredAction::End(description, FaultEnding::More(event, slot, fault)),
            ));
        } else {
            self.inject_runtime_fault(event, slot, fault);
        }
    }
}
