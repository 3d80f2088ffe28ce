//! The cloud provider: provisions machines with a delay, and can run out of capacity.
//!
//! It also does what a `cloud-controller-manager` does in a cluster of its own: a node that is not ready
//! and whose machine is gone is deleted.
//!
//! Simplified: machines that were given back are provisioned again, with an empty disk, under the old
//! names; real clouds make up new ones. They end at once, without telling the programs on them.
//!
//! Source: kubernetes/autoscaler:cluster-autoscaler/cloudprovider/cloud_provider.go,
//! kubernetes/cloud-provider:controllers/nodelifecycle/node_lifecycle_controller.go `MonitorNodes`.

use std::sync::Arc;

use crate::api::{Kind, Node, ObjectKey, ObjectReference, Str, well_known_constants};
use crate::client::{
    ApiClient, ClientConfig, Delta, EventRecorder, EventsConfig, Incoming, Informer, InformerId,
    Told,
};
use crate::kernel::{OrderedSet, SimTime, Slot, Span, Start, Timer};
use crate::wire::api::{ApiCall, DeleteOptions};
use crate::wire::autoscaler_messages::AutoscalerIn;
use crate::wire::cloud_provider_messages::{
    CloudIn, CloudTimer, GroupShown, MachineDid, MachineNote, MachineShown,
};
use crate::wire::traffic_client_messages::TrafficIn;
use crate::wire::{Cx, Note};

use super::TO_BE_DELETED;

/// Its account in `kube-system`.
/// Source: kubernetes/cloud-provider:app/controllermanager.go `DefaultInitFuncConstructors`.
const ACCOUNT: &str = "node-controller";
const NODES: InformerId = InformerId(0);
/// Between two looks for nodes without a machine.
/// Source: kubernetes/cloud-provider:config/v1alpha1/defaults.go `NodeMonitorPeriod`.
const LOOKS_EVERY: Span = Span::secs(5);

/// Machines of one sort, of which there may be more or fewer.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct NodeGroup {
    /// Its name.
    pub name: Str,
    /// From the order until the kubelet of a machine begins.
    pub boots_in: Span,
    /// How many machines of this sort the cloud has. Default: as many as are wanted.
    pub available: Option<u32>,
    /// All machines that it can ever have: names and processes, and whether they are there when the run
    /// begins.
    pub machines: Vec<(Str, Vec<Slot>, bool)>,
}

/// Where a machine stands.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Stage {
    /// It belongs to somebody else.
    Free,
    /// It was ordered at that moment, and boots.
    Boots(SimTime),
    /// It was ordered at the first moment, and has run since the second.
    Runs(SimTime, SimTime),
}

/// What changes of a group.
#[derive(Clone, Debug)]
struct State {
    stages: Vec<(Stage, Timer)>,
    /// Machines that could not be provisioned, and are still wanted.
    failed: u32,
}

/// A cloud with its node groups.
#[derive(Clone, Debug)]
pub struct Cloud {
    groups: Arc<[NodeGroup]>,
    states: Vec<State>,
    /// Clients of Services, each before a balancer of this cloud.
    clients: Vec<Slot>,
    client: ApiClient<()>,
    recorder: EventRecorder,
    nodes: Informer<Node>,
    look: Timer,
}

impl Cloud {
    /// A cloud that reaches the API servers through `balancer`.
    #[must_use]
    pub fn new(groups: Arc<[NodeGroup]>, clients: Vec<Slot>, balancer: Slot) -> Self {
        let stage = |there: bool| {
            if there { Stage::Runs(SimTime::ZERO, SimTime::ZERO) } else { Stage::Free }
        };
        let state = |group: &NodeGroup| State {
            stages: group.machines.iter().map(|own| (stage(own.2), Timer::default())).collect(),
            failed: 0,
        };
        let events = EventsConfig::new("cloud-node-lifecycle-controller", Str::new());
        Cloud {
            states: groups.iter().map(state).collect(),
            groups,
            clients,
            client: ApiClient::new(ClientConfig::of_account(ACCOUNT), balancer, |timer| {
                CloudIn::Client(timer).into()
            }),
            recorder: EventRecorder::new(events),
            nodes: Informer::new(NODES),
            look: Timer::default(),
        }
    }

    /// Whether a process has no machine to run on: nobody has ordered it, or it boots.
    #[must_use]
    pub fn is_off(&self, slot: Slot) -> bool {
        matches!(self.stage_under(slot), Some(Stage::Free | Stage::Boots(_)))
    }

    /// The machines that were ordered and boot.
    #[must_use]
    pub fn booting(&self) -> OrderedSet<&str> {
        let all = self.groups.iter().zip(&self.states);
        let machines = all.flat_map(|(group, state)| group.machines.iter().zip(&state.stages));
        let boot = machines.filter(|(_, (stage, _))| matches!(stage, Stage::Boots(_)));
        boot.map(|((name, ..), _)| name.as_str()).collect()
    }

    /// The stage of the machine under a process; none where it is not the cloud's.
    fn stage_under(&self, slot: Slot) -> Option<Stage> {
        let all = self.groups.iter().zip(&self.states);
        let mut machines = all.flat_map(|(group, state)| group.machines.iter().zip(&state.stages));
        let found = machines.find(|((_, slots, _), _)| slots.contains(&slot));
        found.map(|(_, (stage, _))| *stage)
    }

    /// Whether a process begins on a machine that was switched on at this very moment, with an empty disk.
    #[must_use]
    pub fn is_fresh(&self, slot: Slot, now: SimTime) -> bool {
        matches!(self.stage_under(slot), Some(Stage::Runs(_, since)) if since == now)
    }

    /// Begins to watch the nodes.
    pub fn start(&mut self, cx: &mut Cx<'_>, _start: Start) {
        self.client.start(cx);
        self.client.inform(cx, &self.nodes);
    }

    /// The part of the cloud that talks to the cluster dies; its machines go on.
    pub fn crash(&mut self) {
        self.client.crash();
        self.recorder.crash();
        self.nodes.crash();
        self.look.stop();
    }

    /// A message or a timer.
    pub fn handle(&mut self, cx: &mut Cx<'_>, from: Slot, msg: CloudIn) {
        match msg {
            CloudIn::Api(reply) => self.client.handle(cx, from, reply),
            CloudIn::Client(timer) => self.client.timer(cx, timer),
            CloudIn::Describe => {
                let shown: Arc<[GroupShown]> =
                    (0..self.groups.len()).map(|it| self.show(it)).collect();
                cx.stream(from, AutoscalerIn::Groups(shown));
            }
            CloudIn::Increase { group, by, pod } => {
                (0..by).for_each(|_| self.order(cx, group as usize, &pod));
            }
            CloudIn::Delete { group, machine } => self.take_back(cx, group as usize, &machine),
            CloudIn::Timer(CloudTimer::Booted { group, machine, ticket }) => {
                let (group, machine) = (group as usize, machine as usize);
                if self.states[group].stages[machine].1.rings(ticket) {
                    self.booted(cx, group, machine);
                }
            }
            CloudIn::Timer(CloudTimer::Look(ticket)) => {
                if self.look.rings(ticket) {
                    self.look_for_orphans(cx);
                }
            }
        }
        while let Some(incoming) = self.client.next() {
            match incoming {
                Incoming::Feed(_, feed) => {
                    self.nodes.apply(feed).for_each(|delta| self.tell_balancers(cx, &delta));
                }
                Incoming::Events(input) => self.recorder.handle(cx, &mut self.client, input),
                Incoming::Answer { .. } | Incoming::Leader(_) => {}
            }
        }
    }

    /// Takes a node that is to be deleted out of the balancers before the Services, and puts it back when
    /// it stays after all.
    fn tell_balancers(&self, cx: &mut Cx<'_>, Delta { old, new }: &Delta<Node>) {
        let goes = |node: &Node| node.spec.taints.iter().any(|taint| taint.key == TO_BE_DELETED);
        let Some(node) = new else { return };
        let leaves = goes(node);
        if leaves == old.as_deref().is_some_and(goes) {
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

    fn show(&self, group: usize) -> GroupShown {
        let state = &self.states[group];
        let machines = self.groups[group].machines.iter().zip(&state.stages);
        let machines: Vec<MachineShown> = machines
            .filter_map(|((name, ..), (stage, _))| match stage {
                Stage::Free => None,
                Stage::Boots(since) | Stage::Runs(since, _) => {
                    Some(MachineShown { name: name.clone(), since: *since })
                }
            })
            .collect();
        let target = u32::try_from(machines.len()).unwrap_or(u32::MAX) + state.failed;
        GroupShown { target, machines, failed: state.failed }
    }

    /// Provisions one machine more, if there is one.
    fn order(&mut self, cx: &mut Cx<'_>, number: usize, pod: &ObjectKey) {
        let groups = Arc::clone(&self.groups);
        let group = &groups[number];
        let state = &mut self.states[number];
        let is_free = |place: &usize| state.stages[*place].0 == Stage::Free;
        let free: Vec<usize> = (0..group.machines.len()).filter(is_free).collect();
        let taken = group.machines.len() - free.len();
        let is_left = group.available.is_none_or(|most| taken < most as usize);
        // Better one whose old node is gone by now.
        let is_forgotten = |place: &&usize| {
            self.nodes.get(&ObjectKey::new("", group.machines[**place].0.clone())).is_none()
        };
        let place = free.iter().find(is_forgotten).or(free.first()).filter(|_| is_left).copied();
        let told = |what, machine: Str| {
            let (group, pod) = (group.name.clone(), Some(pod.clone()));
            Note::Machine(Box::new(MachineNote { what, group, machine, pod }))
        };
        let Some(place) = place else {
            state.failed += 1;
            return cx.note(|| told(MachineDid::Exhausted, Str::new()));
        };
        let (stage, timer) = &mut state.stages[place];
        *stage = Stage::Boots(cx.now());
        let [group_place, machine] =
            [number, place].map(|it| u32::try_from(it).unwrap_or(u32::MAX));
        timer.arm(cx, group.boots_in, |ticket| {
            CloudIn::Timer(CloudTimer::Booted { group: group_place, machine, ticket }).into()
        });
        let name = &group.machines[place].0;
        cx.note(|| told(MachineDid::Ordered, name.clone()));
        // Otherwise the new kubelet would take it over, with the taint of its removal.
        if let Some(old) = self.nodes.get(&ObjectKey::new("", name.clone())).cloned() {
            self.delete_node(cx, &old);
        }
    }

    fn booted(&mut self, cx: &mut Cx<'_>, group: usize, machine: usize) {
        let stage = &mut self.states[group].stages[machine].0;
        let Stage::Boots(since) = *stage else { return };
        *stage = Stage::Runs(since, cx.now());
        let group = &self.groups[group];
        let (name, slots, _) = &group.machines[machine];
        slots.iter().for_each(|slot| cx.switch(*slot, true));
        cx.note(|| note(MachineDid::Booted, group, name));
    }

    fn take_back(&mut self, cx: &mut Cx<'_>, number: usize, machine: &Str) {
        let (group, state) = (&self.groups[number], &mut self.states[number]);
        let Some(place) = group.machines.iter().position(|(name, ..)| name == machine) else {
            state.failed = 0;
            return;
        };
        let (stage, timer) = &mut state.stages[place];
        if *stage == Stage::Free {
            return;
        }
        *stage = Stage::Free;
        timer.stop();
        let (name, slots, _) = &group.machines[place];
        slots.iter().for_each(|slot| cx.switch(*slot, false));
        cx.note(|| note(MachineDid::Returned, group, name));
        self.look_soon(cx);
    }

    fn look_soon(&mut self, cx: &mut Cx<'_>) {
        if !self.look.armed() {
            self.look
                .arm(cx, LOOKS_EVERY, |ticket| CloudIn::Timer(CloudTimer::Look(ticket)).into());
        }
    }

    /// Deletes nodes that are not ready and have no machine any more.
    fn look_for_orphans(&mut self, cx: &mut Cx<'_>) {
        let all = self.groups.iter().zip(&self.states);
        let machines = all.flat_map(|(group, state)| group.machines.iter().zip(&state.stages));
        let free = machines.filter(|(_, (stage, _))| *stage == Stage::Free);
        let orphans =
            free.filter_map(|((name, ..), _)| self.nodes.get(&ObjectKey::new("", name.clone())));
        let orphans: Vec<Arc<Node>> = orphans.cloned().collect();
        if !orphans.is_empty() {
            self.look_soon(cx);
        }
        for node in orphans
            .iter()
            .filter(|node| !node.status.conditions.is_true(&well_known_constants::READY))
        {
            self.delete_node(cx, node);
        }
    }

    /// Deletes a node whose machine is gone.
    fn delete_node(&mut self, cx: &mut Cx<'_>, node: &Node) {
        let name = &node.metadata.name;
        let text = format!("Deleting node {name} because it does not exist in the cloud provider");
        let about = ObjectReference::to(Kind::Node, &node.metadata);
        self.recorder.record(cx, &mut self.client, &about, Told::normal("DeletingNode", text));
        let options = DeleteOptions { uid: Some(node.metadata.uid), ..DeleteOptions::default() };
        let key = ObjectKey::new("", name.clone());
        self.client.call(cx, (), ApiCall::Delete { kind: Kind::Node, key, options });
    }
}

fn note(what: MachineDid, group: &NodeGroup, machine: &Str) -> Note {
    let (group, machine) = (group.name.clone(), machine.clone());
    Note::Machine(Box::new(MachineNote { what, group, machine, pod: None }))
}
