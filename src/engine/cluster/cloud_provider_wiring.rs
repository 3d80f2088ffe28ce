//! Wiring for cloud-provisioned machines: the cloud provider, and the autoscaler that scales it.

use std::sync::Arc;

use crate::api::Str;
use crate::autoscaler::{Autoscaler, Cloud, Config, Group, NodeGroup};
use crate::kernel::{OrderedSet, Sim, SimTime, Slot, Start};
use crate::wire::Cx;

use super::actor_directory::{Counts, Role};
use super::message_dispatch::{Cluster, NodeActors};
use super::spec::{ClusterSpec, GroupSpec, NodeSpec};

/// A cloud, and who orders from it.
#[derive(Clone, Debug)]
pub(super) struct Provisioning {
    pub(super) cloud: Cloud,
    pub(super) autoscaler: Autoscaler,
}

impl Provisioning {
    /// None where no node group is stated.
    pub(super) fn new(
        spec: &ClusterSpec,
        (counts, config): (Counts, &Config),
        (nodes, actors): (&[NodeSpec], &[NodeActors]),
    ) -> Option<Box<Provisioning>> {
        if spec.node_groups.is_empty() {
            return None;
        }
        let number = |name: &Str| nodes.iter().position(|node| node.name == *name);
        let machine = |name: &Str| {
            let number = number(name)?;
            let there = !nodes[number].is_spare;
            Some((name.clone(), processes(counts, number).to_vec(), there))
        };
        let shown = |group: &GroupSpec| NodeGroup {
            name: group.name.clone(),
            boots_in: group.boots_in,
            available: group.available,
            machines: group.machines.iter().filter_map(machine).collect(),
        };
        let known = |group: &GroupSpec| {
            let first = group.machines.first().and_then(number)?;
            Some(Group {
                name: group.name.clone(),
                min: group.min,
                max: group.max,
                template: Arc::new(actors[first].kubelet.fresh_node()),
            })
        };
        let groups: Arc<[Group]> = spec.node_groups.iter().filter_map(known).collect();
        let of_cloud: Arc<[NodeGroup]> = spec.node_groups.iter().map(shown).collect();
        assert!(groups.len() == of_cloud.len(), "every group has a machine");
        let balancer = counts.slot(Role::Balancer);
        let clients = (0..counts.clients).map(|n| counts.slot(Role::Traffic(n))).collect();
        let to = (balancer, counts.slot(Role::Cloud));
        Some(Box::new(Provisioning {
            cloud: Cloud::new(of_cloud, clients, balancer),
            autoscaler: Autoscaler::new(config.clone(), groups, to),
        }))
    }

    /// Leaves out the machines that nobody has ordered yet.
    pub(super) fn switch_off(sim: &mut Sim<Cluster>, nodes: &[NodeSpec]) {
        let counts = sim.world().directory().counts();
        for (number, _) in nodes.iter().enumerate().filter(|(_, node)| node.is_spare) {
            processes(counts, number).into_iter().for_each(|slot| sim.leave_out(slot));
        }
    }
}

/// The processes of a node, by its number.
fn processes(counts: Counts, node: usize) -> [Slot; 3] {
    let number = u32::try_from(node).expect("fewer than 2^32 nodes");
    [Role::Kubelet(number), Role::Runtime(number), Role::Proxy(number)]
        .map(|role| counts.slot(role))
}

impl Cluster {
    /// The cloud that provisions machines for the cluster, where there is one.
    fn cloud(&self) -> Option<&Cloud> {
        self.provisioning.as_ref().map(|own| &own.cloud)
    }

    /// The machines that were ordered from the cloud and boot.
    #[must_use]
    pub fn booting(&self) -> OrderedSet<&str> {
        self.cloud().map(Cloud::booting).unwrap_or_default()
    }

    /// Whether a process would run on a machine that the cloud has not provisioned, or that boots.
    #[must_use]
    pub fn has_no_machine(&self, slot: Slot) -> bool {
        self.cloud().is_some_and(|cloud| cloud.is_off(slot))
    }

    /// A machine that was just provisioned has an empty disk, whoever had it before.
    pub(super) fn wipe_if_fresh(&mut self, cx: &Cx<'_>, slot: Slot, start: Start) {
        let is_fresh = |own: &Provisioning, now: SimTime| own.cloud.is_fresh(slot, now);
        let own = self.provisioning.as_ref().filter(|_| start == Start::Restart);
        if !own.is_some_and(|own| is_fresh(own, cx.now())) {
            return;
        }
        match self.directory.role(slot) {
            Some(Role::Kubelet(n)) => self.nodes[n as usize].kubelet.wipe(),
            Some(Role::Runtime(n)) => self.nodes[n as usize].runtime.wipe(),
            _ => {}
        }
    }
}
