//! Keeps the clients inside the cluster away from a drained node that is down.

use crate::api::{Kind, Object, ObjectKey, Pod, Resource as _};
use crate::cluster::ActorRole;
use crate::kernel::Slot;
use crate::wire::node_machine_messages::EntryPoint;
use crate::wire::traffic_client_messages::TrafficIn;

use super::StepContext;

impl StepContext<'_> {
    /// A client without `from` stands for pods on any node. A drained node has no such pods, so no request may
    /// enter there while the client's health checks have yet to notice that it is down.
    pub(super) fn notify_clients_if_drained(&mut self, machine: Slot, is_down: bool) -> Option<()> {
        let (world, directory) = (self.sim.world(), self.sim.world().directory());
        let ActorRole::Runtime(_) = directory.role(machine)? else { return None };
        let name = &directory.machine_of(machine)?.name;
        let Object::Node(node) = world.find(Kind::Node, &ObjectKey::new("", name.clone()))? else {
            return None;
        };
        let is_evictable = |pod: &Pod| {
            let owner = pod.metadata.controller().map(|owner| owner.kind);
            pod.spec.node_name == *name
                && !pod.is_terminal()
                && !matches!(owner, Some(Kind::DaemonSet | Kind::Node))
        };
        let is_drained = node.spec.unschedulable
            && !world.stored(Kind::Pod).iter().filter_map(Pod::of).any(|pod| is_evictable(pod));
        let clients = (0..).zip(world.clients());
        let inside =
            clients.filter(|(_, traffic)| is_drained && traffic.client().door == EntryPoint::Any);
        let slots: Vec<Slot> = inside.map(|(n, _)| directory.slot(ActorRole::Traffic(n))).collect();
        for client in slots {
            self.sim.inject(client, TrafficIn::Leaves { machine, leaves: is_down });
        }
        Some(())
    }
}
