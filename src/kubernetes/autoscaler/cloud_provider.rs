//! The cloud provider: provisions machines with a delay, and can run out of capacity.
//!
//! It also acts as the `cloud-controller-manager`, deleting unready Nodes whose machine no longer exists.
//!
//! Simplified: released machines are reused under their old names with an empty disk, whereas real clouds
//! generate new names. Machines stop immediately, without a graceful shutdown.
//!
//! Source: kubernetes/autoscaler:cluster-autoscaler/cloudprovider/cloud_provider.go,
//! kubernetes/cloud-provider:controllers/nodelifecycle/node_lifecycle_controller.go `MonitorNodes`.

use std::sync::Arc;

use crate::api::{Kind, Node, ObjectKey, ObjectReference, Str, well_known_constants};
use crate::client::{
    ApiClient, ClientConfig, Delta, EventDetails, EventRecorder, EventsConfig, Incoming, Informer,
    InformerId,
};
use crate::kernel::{OrderedSet, SimTime, Slot, Span, StartReason, Timer};
use crate::wire::api::{ApiCall, DeleteOptions};
use crate::wire::autoscaler_messages::AutoscalerIn;
use crate::wire::cloud_provider_messages::{
    CloudIn, CloudInstanceInfo, CloudTimer, MachineEventKind, MachineNote, NodeGroupInfo,
};
use crate::wire::traffic_client_messages::TrafficIn;
use crate::wire::{Cx, Note};

use super::TO_BE_DELETED;

/// The cloud controller's service account in `kube-system`.
/// Source: kubernetes/cloud-provider:app/controllermanager.go `DefaultInitFuncConstructors`.
const ACCOUNT: &str = "node-controller";
const NODES: InformerId = InformerId(0);
/// The interval between checks for Nodes without a machine.
/// Source: kubernetes/cloud-provider:config/v1alpha1/defaults.go `NodeMonitorPeriod`.
const NODE_MONITOR_PERIOD: Span = Span::secs(5);

/// A resizable group of identical machines.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct NodeGroup {
    /// The name of the group.
    pub name: Str,
    /// The time from requesting a machine until its kubelet starts.
    pub boots_in: Span,
    /// The cloud's capacity for this machine type. Default: unlimited.
    pub available: Option<u32>,
    /// Every possible machine of the group: its name, its processes, and whether it exists at the start of
    /// the run.
    pub machines: Vec<(Str, Vec<Slot>, bool)>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum InstanceState {
    /// The machine has not been provisioned.
    Free,
    /// The machine is booting. Holds the time at which it was requested.
    Booting(SimTime),
    /// The machine is running. Holds the times at which it was requested and started.
    Running(SimTime, SimTime),
}

/// The mutable state of a node group.
#[derive(Clone, Debug)]
struct CloudGroupState {
    instances: Vec<(InstanceState, Timer)>,
    /// The number of requested machines that could not be provisioned.
    failed: u32,
}

/// A simulated cloud provider and its node groups.
#[derive(Clone, Debug)]
pub struct SimulatedCloud {
    groups: Arc<[NodeGroup]>,
    states: Vec<CloudGroupState>,
    /// The Service clients, each of which uses one of this cloud's load balancers.
    clients: Vec<Slot>,
    client: ApiClient<()>,
    recorder: EventRecorder,
    nodes: Informer<Node>,
    monitor_timer: Timer,
}

impl SimulatedCloud {
    /// Creates a cloud provider that connects to the API servers through `balancer`.
    pub fn new(groups: Arc<[NodeGroup]>, clients: Vec<Slot>, balancer: Slot) -> Self {
        let stage = |exists: bool| {
            if exists {
                InstanceState::Running(SimTime::ZERO, SimTime::ZERO)
            } else {
                InstanceState::Free
            }
        };
        let state = |group: &NodeGroup| CloudGroupState {
            instances: group
                .machines
                .iter()
                .map(|machine| (stage(machine.2), Timer::default()))
                .collect(),
            failed: 0,
        };
        let events = EventsConfig::new("cloud-node-lifecycle-controller", Str::new());
        SimulatedCloud {
            states: groups.iter().map(state).collect(),
            groups,
            clients,
            client: ApiClient::new(ClientConfig::of_account(ACCOUNT), balancer, |timer| {
                CloudIn::Client(timer).into()
            }),
            recorder: EventRecorder::new(events),
            nodes: Informer::new(NODES),
            monitor_timer: Timer::default(),
        }
    }

    /// Whether a process's machine is unprovisioned or still booting.
    pub fn is_off(&self, slot: Slot) -> bool {
        matches!(
            self.instance_state_of(slot),
            Some(InstanceState::Free | InstanceState::Booting(_))
        )
    }

    /// The names of the machines that are booting.
    pub fn booting(&self) -> OrderedSet<&str> {
        let groups = self.groups.iter().zip(&self.states);
        let machines =
            groups.flat_map(|(group, state)| group.machines.iter().zip(&state.instances));
        let booting = machines.filter(|(_, (stage, _))| matches!(stage, InstanceState::Booting(_)));
        booting.map(|((name, ..), _)| name.as_str()).collect()
    }

    /// The state of a process's machine, or `None` if the cloud does not manage it.
    fn instance_state_of(&self, slot: Slot) -> Option<InstanceState> {
        let groups = self.groups.iter().zip(&self.states);
        let mut machines =
            groups.flat_map(|(group, state)| group.machines.iter().zip(&state.instances));
        let found = machines.find(|((_, slots, _), _)| slots.contains(&slot));
        found.map(|(_, (stage, _))| *stage)
    }

    /// Whether a process's machine has just been provisioned, with an empty disk.
    pub fn is_fresh(&self, slot: Slot, now: SimTime) -> bool {
        matches!(self.instance_state_of(slot), Some(InstanceState::Running(_, since)) if since == now)
    }

    /// Starts watching Nodes.
    pub fn start(&mut self, cx: &mut Cx<'_>, _start: StartReason) {
        self.client.start(cx);
        self.client.inform(cx, &self.nodes);
    }

    /// Crashes the cloud controller. The machines keep running.
    pub fn crash(&mut self) {
        self.client.crash();
        self.recorder.crash();
        self.nodes.crash();
        self.monitor_timer.stop();
    }

    /// Handles a message or timer.
    pub fn handle(&mut self, cx: &mut Cx<'_>, from: Slot, msg: CloudIn) {
        match msg {
            CloudIn::Api(reply) => self.client.handle(cx, from, reply),
            CloudIn::Client(timer) => self.client.timer(cx, timer),
            CloudIn::Describe => {
                let groups: Arc<[NodeGroupInfo]> =
                    (0..self.groups.len()).map(|index| self.describe_group(index)).collect();
                cx.stream(from, AutoscalerIn::Groups(groups));
            }
            CloudIn::Increase { group, by, pod } => {
                (0..by).for_each(|_| self.provision_machine(cx, group as usize, &pod));
            }
            CloudIn::Delete { group, machine } => {
                self.release_machine(cx, group as usize, &machine)
            }
            CloudIn::Timer(CloudTimer::Booted { group, machine, ticket }) => {
                let (group, machine) = (group as usize, machine as usize);
                if self.states[group].instances[machine].1.rings(ticket) {
                    self.on_booted(cx, group, machine);
                }
            }
            CloudIn::Timer(CloudTimer::Look(ticket)) => {
                if self.monitor_timer.rings(ticket) {
                    self.delete_orphaned_nodes(cx);
                }
            }
        }
        while let Some(incoming) = self.client.next() {
            match incoming {
                Incoming::Feed(_, feed) => {
                    self.nodes.apply(feed).for_each(|delta| self.notify_load_balancers(cx, &delta));
                }
                Incoming::Events(input) => self.recorder.handle(cx, &mut self.client, input),
                Incoming::Answer { .. } | Incoming::Leader(_) => {}
            }
        }
    }

    /// Removes a node from the load balancers when it is tainted for deletion, and restores it if the taint
    /// is removed.
    fn notify_load_balancers(&self, cx: &mut Cx<'_>, Delta { old, new }: &Delta<Node>) {
        let is_leaving =
            |node: &Node| node.spec.taints.iter().any(|taint| taint.key == TO_BE_DELETED);
        let Some(node) = new else { return };
        let leaves = is_leaving(node);
        if leaves == old.as_deref().is_some_and(is_leaving) {
            return;
        }
        let mut machines = self.groups.iter().flat_map(|group| &group.machines);
        let found = machines.find(|(name, ..)| *name == node.metadata.name);
        let Some((_, slots, _)) = found else { return };
        for client in &self.clients {
            for machine in slots {
                cx.stream(*client, TrafficIn::Leaves { machine: *machine, leaves });
            }
        }
    }

    fn describe_group(&self, group: usize) -> NodeGroupInfo {
        let state = &self.states[group];
        let machines = self.groups[group].machines.iter().zip(&state.instances);
        let machines: Vec<CloudInstanceInfo> = machines
            .filter_map(|((name, ..), (stage, _))| match stage {
                InstanceState::Free => None,
                InstanceState::Booting(since) | InstanceState::Running(since, _) => {
                    Some(CloudInstanceInfo { name: name.clone(), since: *since })
                }
            })
            .collect();
        let target = u32::try_from(machines.len()).unwrap_or(u32::MAX) + state.failed;
        NodeGroupInfo { target, machines, failed: state.failed }
    }

    /// Provisions one machine if there is capacity.
    fn provision_machine(&mut self, cx: &mut Cx<'_>, number: usize, pod: &ObjectKey) {
        let groups = Arc::clone(&self.groups);
        let group = &groups[number];
        let state = &mut self.states[number];
        let is_free = |index: &usize| state.instances[*index].0 == InstanceState::Free;
        let free: Vec<usize> = (0..group.machines.len()).filter(is_free).collect();
        let taken = group.machines.len() - free.len();
        let has_capacity = group.available.is_none_or(|max| taken < max as usize);
        // Prefer a machine whose old Node has been deleted.
        let has_no_node = |index: &&usize| {
            self.nodes.get(&ObjectKey::new("", group.machines[**index].0.clone())).is_none()
        };
        let index =
            free.iter().find(has_no_node).or(free.first()).filter(|_| has_capacity).copied();
        let to_note = |kind, machine: Str| {
            let (group, pod) = (group.name.clone(), Some(pod.clone()));
            Note::Machine(Box::new(MachineNote { what: kind, group, machine, pod }))
        };
        let Some(index) = index else {
            state.failed += 1;
            return cx.note(|| to_note(MachineEventKind::Exhausted, Str::new()));
        };
        let (stage, timer) = &mut state.instances[index];
        *stage = InstanceState::Booting(cx.now());
        let [group_index, machine] =
            [number, index].map(|index| u32::try_from(index).unwrap_or(u32::MAX));
        timer.arm(cx, group.boots_in, |ticket| {
            CloudIn::Timer(CloudTimer::Booted { group: group_index, machine, ticket }).into()
        });
        let name = &group.machines[index].0;
        cx.note(|| to_note(MachineEventKind::Ordered, name.clone()));
        // Delete the old Node, or the new kubelet would inherit its deletion taint.
        if let Some(old) = self.nodes.get(&ObjectKey::new("", name.clone())).cloned() {
            self.delete_node(cx, &old);
        }
    }

    fn on_booted(&mut self, cx: &mut Cx<'_>, group: usize, machine: usize) {
        let stage = &mut self.states[group].instances[machine].0;
        let InstanceState::Booting(since) = *stage else { return };
        *stage = InstanceState::Running(since, cx.now());
        let group = &self.groups[group];
        let (name, slots, _) = &group.machines[machine];
        slots.iter().for_each(|slot| cx.switch(*slot, true));
        cx.note(|| machine_note(MachineEventKind::Booted, group, name));
    }

    fn release_machine(&mut self, cx: &mut Cx<'_>, number: usize, machine: &Str) {
        let (group, state) = (&self.groups[number], &mut self.states[number]);
        let Some(index) = group.machines.iter().position(|(name, ..)| name == machine) else {
            state.failed = 0;
            return;
        };
        let (stage, timer) = &mut state.instances[index];
        if *stage == InstanceState::Free {
            return;
        }
        *stage = InstanceState::Free;
        timer.stop();
        let (name, slots, _) = &group.machines[index];
        slots.iter().for_each(|slot| cx.switch(*slot, false));
        cx.note(|| machine_note(MachineEventKind::Returned, group, name));
        self.schedule_node_monitor(cx);
    }

    fn schedule_node_monitor(&mut self, cx: &mut Cx<'_>) {
        if !self.monitor_timer.armed() {
            self.monitor_timer.arm(cx, NODE_MONITOR_PERIOD, |ticket| {
                CloudIn::Timer(CloudTimer::Look(ticket)).into()
            });
        }
    }

    /// Deletes unready Nodes whose machine no longer exists.
    fn delete_orphaned_nodes(&mut self, cx: &mut Cx<'_>) {
        let groups = self.groups.iter().zip(&self.states);
        let machines =
            groups.flat_map(|(group, state)| group.machines.iter().zip(&state.instances));
        let free = machines.filter(|(_, (stage, _))| *stage == InstanceState::Free);
        let orphans =
            free.filter_map(|((name, ..), _)| self.nodes.get(&ObjectKey::new("", name.clone())));
        let orphans: Vec<Arc<Node>> = orphans.cloned().collect();
        if !orphans.is_empty() {
            self.schedule_node_monitor(cx);
        }
        for node in orphans
            .iter()
            .filter(|node| !node.status.conditions.is_true(&well_known_constants::READY))
        {
            self.delete_node(cx, node);
        }
    }

    fn delete_node(&mut self, cx: &mut Cx<'_>, node: &Node) {
        let name = &node.metadata.name;
        let text = format!("Deleting node {name} because it does not exist in the cloud provider");
        let reference = ObjectReference::to(Kind::Node, &node.metadata);
        self.recorder.record(
            cx,
            &mut self.client,
            &reference,
            EventDetails::normal("DeletingNode", text),
        );
        let options = DeleteOptions { uid: Some(node.metadata.uid), ..DeleteOptions::default() };
        let key = ObjectKey::new("", name.clone());
        self.client.call(cx, (), ApiCall::Delete { kind: Kind::Node, key, options });
    }
}

fn machine_note(kind: MachineEventKind, group: &NodeGroup, machine: &Str) -> Note {
    let (group, machine) = (group.name.clone(), machine.clone());
    Note::Machine(Box::new(MachineNote { what: kind, group, machine, pod: None }))
}
