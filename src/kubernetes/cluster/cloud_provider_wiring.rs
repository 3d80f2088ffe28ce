//! Sets up the cloud provider and the cluster autoscaler for clusters with cloud-provisioned machines.

use std::sync::Arc;

use crate::api::Str;
use crate::autoscaler::{Autoscaler, Config, NodeGroup, NodeGroupLimits, SimulatedCloud};
use crate::kernel::{OrderedSet, Sim, SimTime, Slot, StartReason};
use crate::wire::Cx;

use super::actor_directory::{ActorCounts, ActorRole};
use super::message_dispatch::{Cluster, NodeActors};
use super::spec::{ClusterSpec, GroupSpec, NodeSpec};

/// The cloud provider and its autoscaler.
#[derive(Clone, Debug)]
pub(super) struct CloudProvisioningActors {
    pub(super) cloud: SimulatedCloud,
    pub(super) autoscaler: Autoscaler,
}

impl CloudProvisioningActors {
    /// Creates the cloud provider and its autoscaler. Returns `None` if the specification has no node groups.
    pub(super) fn new(
        spec: &ClusterSpec,
        (counts, config): (ActorCounts, &Config),
        (nodes, actors): (&[NodeSpec], &[NodeActors]),
    ) -> Option<Box<CloudProvisioningActors>> {
        if spec.node_groups.is_empty() {
            return None;
        }
        let number = |name: &Str| nodes.iter().position(|node| node.name == *name);
        let machine = |name: &Str| {
            let number = number(name)?;
            let exists = !nodes[number].is_spare;
            Some((name.clone(), node_slots(counts, number).to_vec(), exists))
        };
        let cloud_group = |group: &GroupSpec| NodeGroup {
            name: group.name.clone(),
            boots_in: group.boots_in,
            available: group.available,
            machines: group.machines.iter().filter_map(machine).collect(),
        };
        let scaler_group = |group: &GroupSpec| {
            let first = group.machines.first().and_then(number)?;
            Some(NodeGroupLimits {
                name: group.name.clone(),
                min: group.min,
                max: group.max,
                template: Arc::new(actors[first].kubelet.fresh_node()),
            })
        };
        let groups: Arc<[NodeGroupLimits]> =
            spec.node_groups.iter().filter_map(scaler_group).collect();
        let cloud_groups: Arc<[NodeGroup]> = spec.node_groups.iter().map(cloud_group).collect();
        assert!(groups.len() == cloud_groups.len(), "every group has a machine");
        let balancer = counts.slot(ActorRole::Balancer);
        let clients = (0..counts.clients).map(|n| counts.slot(ActorRole::Traffic(n))).collect();
        let peers = (balancer, counts.slot(ActorRole::Cloud));
        Some(Box::new(CloudProvisioningActors {
            cloud: SimulatedCloud::new(cloud_groups, clients, balancer),
            autoscaler: Autoscaler::new(config.clone(), groups, peers),
        }))
    }

    /// Keeps unprovisioned machines from starting.
    pub(super) fn disable_spare_machines(sim: &mut Sim<Cluster>, nodes: &[NodeSpec]) {
        let counts = sim.world().directory().counts();
        for (number, _) in nodes.iter().enumerate().filter(|(_, node)| node.is_spare) {
            node_slots(counts, number).into_iter().for_each(|slot| sim.leave_out(slot));
        }
    }
}

fn node_slots(counts: ActorCounts, node: usize) -> [Slot; 3] {
    let number = u32::try_from(node).expect("fewer than 2^32 nodes");
    [ActorRole::Kubelet(number), ActorRole::Runtime(number), ActorRole::Proxy(number)]
        .map(|role| counts.slot(role))
}

impl Cluster {
    fn cloud(&self) -> Option<&SimulatedCloud> {
        self.provisioning.as_ref().map(|provider| &provider.cloud)
    }

    /// The cloud machines that are booting.
    pub fn booting(&self) -> OrderedSet<&str> {
        self.cloud().map(SimulatedCloud::booting).unwrap_or_default()
    }

    /// Whether a process's cloud machine is unprovisioned or still booting.
    pub fn has_no_machine(&self, slot: Slot) -> bool {
        self.cloud().is_some_and(|cloud| cloud.is_off(slot))
    }

    /// Clears the disk state of a newly provisioned machine.
    pub(super) fn clear_disk_if_newly_provisioned(
        &mut self,
        cx: &Cx<'_>,
        slot: Slot,
        start: StartReason,
    ) {
        let is_fresh =
            |provider: &CloudProvisioningActors, now: SimTime| provider.cloud.is_fresh(slot, now);
        let provider = self.provisioning.as_ref().filter(|_| start == StartReason::Restart);
        if !provider.is_some_and(|provider| is_fresh(provider, cx.now())) {
            return;
        }
        match self.directory.role(slot) {
            Some(ActorRole::Kubelet(n)) => self.nodes[n as usize].kubelet.wipe(),
            Some(ActorRole::Runtime(n)) => self.nodes[n as usize].runtime.wipe(),
            _ => {}
        }
    }
}
