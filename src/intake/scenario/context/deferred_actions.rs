//! Deferred actions: the end of a fault, or another step.

use crate::kernel::CutId;
use crate::kernel::Dist;
use crate::kernel::EventId;
use crate::kernel::SimTime;
use crate::kernel::Slot;
use crate::kernel::Span;
use crate::scenario::faults::recover;
use crate::scenario::scalar_types::Duration;
use crate::scenario::steps::{Action, Telling};
use crate::wire::node_machine_messages::RuntimeFault;

use super::{MemberEnding, StepContext};

/// Something that ends, or goes on, later.
#[derive(Clone, Debug)]
pub enum Later {
    /// A fault ends by itself, and how that is told.
    End(&'static Telling, Ending),
    /// Another step is carried out.
    Act(Box<Action>),
}

/// How a fault ends.
#[derive(Clone, Debug)]
pub enum Ending {
    /// Crashed processes start again.
    Start(Vec<Slot>),
    /// Frozen processes go on.
    Resume(Vec<Slot>),
    /// A cut or slow way is healed.
    Heal(CutId),
    /// The disk of an etcd member is as fast as before.
    Disk(u32, Dist),
    /// A machine is told to behave again.
    Runtime(Slot, RuntimeFault),
    /// Something that was told before goes on.
    More(EventId, Slot, RuntimeFault),
    /// A machine goes off as soon as its kubelet lets it.
    PowerOff(Off),
    /// A fault of an etcd member's clock, disk or messages ends.
    Member(MemberEnding),
}

/// A machine on its way off.
#[derive(Clone, Debug)]
pub struct Off {
    /// The name of its node.
    pub(super) node: String,
    /// Everything that runs on it.
    pub(super) slots: Vec<Slot>,
    /// It goes off then, whatever its kubelet wants.
    pub(super) at_latest: SimTime,
    /// How long it stays off; none: until a step ends it.
    pub(super) lasting: Option<Duration>,
}

/// How often it is looked whether a kubelet lets its machine go off.
const LOOK: Span = Span::millis(500);

impl Ending {
    pub(super) fn carry_out(self, told: &'static Telling, hands: &mut StepContext<'_>) {
        match self {
            // A late target meant nobody when the fault began.
            Ending::Start(slots) | Ending::Resume(slots) if slots.is_empty() => {}
            Ending::Member(ending) => ending.carry_out(told, hands),
            Ending::Start(slots) => {
                hands.tell(told, hands.name_of(&slots), &slots);
                slots.into_iter().for_each(|slot| hands.start(slot));
            }
            Ending::Resume(slots) => {
                hands.tell(told, hands.name_of(&slots), &slots);
                slots.into_iter().for_each(|slot| hands.resume(slot));
            }
            Ending::Heal(id) => {
                // A step may have healed it before.
                let Some(cut) = hands.active.cuts.remove(&id) else { return };
                hands.tell(told, cut.name.unwrap_or(cut.between), &[]);
                hands.sim.intervene(Slot::OUTSIDE, 20);
                hands.sim.heal(id);
            }
            Ending::Disk(member, fsync) => {
                hands.tell(told, format!("etcd({})", member + 1), &[]);
                hands.set_fsync(member, fsync);
            }
            Ending::More(event, slot, fault) => hands.tell_runtime(told, (event, slot), fault),
            Ending::PowerOff(off) => {
                if hands.sim.now() < off.at_latest && !hands.world().lets_go(&off.node) {
                    let again = Later::End(told, Ending::PowerOff(off));
                    return hands.later.push((LOOK, again));
                }
                let Off { node, slots, lasting, .. } = off;
                hands.tell(told, format!("node(\"{node}\")"), &slots);
                slots.iter().for_each(|slot| hands.crash(*slot));
                hands.ends(lasting, &recover::RECOVERED, Ending::Start(slots));
            }
            Ending::Runtime(slot, fault) => {
                let event = if let RuntimeFault::Behave { pod, .. } = &fault {
                    hands.tell_of_pods(told, format!("pod/{}", pod.name), vec![pod.clone()])
                } else {
                    hands.tell(told, hands.name_of(&[slot]), &[slot])
                };
                hands.tell_runtime(told, (event, slot), fault);
            }
        }
    }
}
