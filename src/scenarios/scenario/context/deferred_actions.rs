//! Deferred actions: the end of a fault, or another step.

use crate::faults::recover;
use crate::kernel::{
    DurationDistribution, EventId, LinkFaultId, SimTime, Slot, Span, intervention,
};
use crate::scalar_types::Duration;
use crate::steps::{Action, FaultDescription};
use crate::wire::node_machine_messages::RuntimeFault;
use crate::wire::step_reports::FaultOutcome;
use crate::wire::{ClusterPart, FaultSubject};

use super::{MemberFaultEnding, StepContext};

/// An action that runs after a delay.
#[derive(Clone, Debug)]
pub enum DeferredAction {
    /// Ends a fault and reports it with this description.
    End(&'static FaultDescription, FaultEnding),
    /// Runs another step.
    Act(Box<Action>),
}

/// How a fault ends.
#[derive(Clone, Debug)]
pub enum FaultEnding {
    /// Crashed processes start again.
    Start(Vec<Slot>),
    /// Paused processes resume.
    Resume(Vec<Slot>),
    /// A partition or slow link is healed.
    Heal(LinkFaultId),
    /// An etcd member's disk latency is restored.
    Disk(u32, DurationDistribution),
    /// A runtime fault is cleared.
    Runtime(Slot, RuntimeFault),
    /// Continues a runtime fault that was already reported.
    More(EventId, Slot, RuntimeFault),
    /// A machine powers off once its kubelet allows it.
    PowerOff(PendingShutdown),
    /// A fault of an etcd member's clock, disk or messages ends.
    Member(MemberFaultEnding),
}

/// A machine that is shutting down.
#[derive(Clone, Debug)]
pub struct PendingShutdown {
    pub(super) node: String,
    /// The processes on the machine.
    pub(super) slots: Vec<Slot>,
    /// The machine powers off at this time even if its kubelet is not done.
    pub(super) deadline: SimTime,
    /// The downtime; `None` means until a step recovers the machine.
    pub(super) duration: Option<Duration>,
}

const SHUTDOWN_POLL_INTERVAL: Span = Span::millis(500);

impl FaultEnding {
    pub(super) fn execute(self, description: &'static FaultDescription, cx: &mut StepContext<'_>) {
        match self {
            // The target resolved to no process when the fault began.
            FaultEnding::Start(slots) | FaultEnding::Resume(slots) if slots.is_empty() => {}
            FaultEnding::Member(ending) => ending.execute(description, cx),
            FaultEnding::Start(slots) => {
                cx.report_fault(description, cx.describe_slots(&slots), &slots);
                for slot in slots {
                    let state_before = cx.state(slot);
                    cx.start(slot);
                    // A crash with a duration restarts even a process that was already down.
                    if cx.state(slot) != state_before {
                        cx.report_outcome(FaultOutcome::Struck);
                    }
                }
            }
            FaultEnding::Resume(slots) => {
                cx.report_fault(description, cx.describe_slots(&slots), &slots);
                slots.into_iter().for_each(|slot| cx.resume(slot));
            }
            FaultEnding::Heal(id) => {
                // An earlier `heal` step may already have cleared the fault.
                let Some(cut) = cx.active.cuts.remove(&id) else { return };
                cx.report_fault(description, cut.name.map_or(cut.between, FaultSubject::name), &[]);
                cx.sim.intervene(Slot::OUTSIDE, intervention::HEAL_LINK);
                cx.sim.heal(id);
            }
            FaultEnding::Disk(member, fsync) => {
                cx.report_fault(
                    description,
                    FaultSubject::Part(ClusterPart::Etcd(member + 1)),
                    &[],
                );
                cx.set_fsync(member, fsync);
            }
            FaultEnding::More(event, slot, fault) => {
                cx.send_runtime_fault(description, (event, slot), fault)
            }
            FaultEnding::PowerOff(shutdown) => {
                if cx.sim.now() < shutdown.deadline && !cx.world().lets_go(&shutdown.node) {
                    let retry = DeferredAction::End(description, FaultEnding::PowerOff(shutdown));
                    return cx.deferred.push((SHUTDOWN_POLL_INTERVAL, retry));
                }
                let PendingShutdown { node, slots, duration, .. } = shutdown;
                cx.report_fault(
                    description,
                    FaultSubject::Part(ClusterPart::Node(node.into())),
                    &slots,
                );
                slots.iter().for_each(|slot| cx.crash(*slot));
                cx.schedule_end(duration, &recover::RECOVERED, FaultEnding::Start(slots));
            }
            FaultEnding::Runtime(slot, fault) => {
                let event = if let RuntimeFault::Behave { pod, .. } = &fault {
                    cx.tell_of_pods(
                        description,
                        FaultSubject::name(format!("pod/{}", pod.name)),
                        vec![pod.clone()],
                    )
                } else {
                    cx.report_fault(description, cx.describe_slots(&[slot]), &[slot])
                };
                cx.send_runtime_fault(description, (event, slot), fault);
            }
        }
    }
}
