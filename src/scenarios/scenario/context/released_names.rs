//! The public names of the [`StepContext`] methods that have other names inside this package.

use super::{FaultEnding, StepContext};
use crate::api::Object;
use crate::kernel::{EventId, Slot};
use crate::scalar_types::Duration;
use crate::steps::FaultDescription;
use crate::target::FaultTarget;
use crate::wire::node_machine_messages::RuntimeFault;

impl StepContext<'_> {
    /// The objects of the current `apply` step.
    pub fn brought(&self) -> Vec<Object> {
        self.objects_to_apply()
    }

    /// Reports a fault on a target and returns the affected processes.
    pub fn strike(&mut self, description: &FaultDescription, target: &FaultTarget) -> Vec<Slot> {
        self.report_fault_on(description, target)
    }

    /// Reports a fault, with its target's description and the affected processes.
    pub fn tell(
        &mut self,
        description: &FaultDescription,
        target: String,
        slots: &[Slot],
    ) -> EventId {
        self.report_fault(description, target, slots)
    }

    /// Injects a fault into a machine's runtime, attributed to the event `cause`.
    pub fn misbehave(&mut self, cause: EventId, runtime: Slot, fault: RuntimeFault) {
        self.inject_runtime_fault(cause, runtime, fault);
    }

    /// Schedules the end of a fault. Without a duration, it lasts until a step ends it.
    pub fn ends(
        &mut self,
        duration: Option<Duration>,
        description: &'static FaultDescription,
        ending: FaultEnding,
    ) {
        self.schedule_end(duration, description, ending);
    }
}
