//! Reports the crash of a node that has never run as "off at the start", and its recovery as "joining the cluster".

use crate::api::{Kind, ObjectKey};
use crate::cluster::ActorRole;
use crate::faults::crash;
use crate::kernel::{SimTime, Slot};
use crate::steps::FaultDescription;
use crate::wire::FaultKind;

use super::StepContext;

impl StepContext<'_> {
    /// The description that replaces that of a crash or a recovery, if `slots` are a node that has never run.
    pub(super) fn describe_joining_node(
        &mut self,
        description: &FaultDescription,
        slots: &[Slot],
    ) -> Option<&'static FaultDescription> {
        if description.kind == FaultKind::Crash && self.sim.now() == SimTime::ZERO {
            let kubelet = self.unregistered_kubelet(slots)?;
            self.active.unstarted_kubelets.push(kubelet);
            return Some(&crash::OFF_FROM_START);
        }
        let unstarted = &mut self.active.unstarted_kubelets;
        if description.kind == FaultKind::Recover
            && unstarted.iter().any(|slot| slots.contains(slot))
        {
            unstarted.retain(|slot| !slots.contains(slot));
            return self.unregistered_kubelet(slots).map(|_| &crash::JOINING);
        }
        None
    }

    /// The kubelet among `slots`, if they are all the processes of a machine that has no Node object yet. A machine
    /// from a cluster dump has its Node from the start.
    fn unregistered_kubelet(&self, slots: &[Slot]) -> Option<Slot> {
        let directory = self.world().directory();
        let kubelet = slots
            .iter()
            .find(|slot| matches!(directory.role(**slot), Some(ActorRole::Kubelet(_))))?;
        let machine = directory.machine_of(*kubelet)?;
        let is_whole_machine = slots.len() == machine.slots.len();
        let node = self.world().find(Kind::Node, &ObjectKey::new("", machine.name.clone()));
        (is_whole_machine && node.is_none()).then_some(*kubelet)
    }
}
