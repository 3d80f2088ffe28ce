//! Cluster-wide state of container processes: network storage, and programs such as `kubectl` that are
//! executed outside the simulation engine.

use prova_shell::{NetworkReply, Volume};

use crate::api::{Object, Str};
use crate::kernel::{OrderedMap, OrderedSet, Shared, Slot, Span};
use crate::runtime::{ExternalProgram, ProgramFinding, Runtime, WorkloadId};
use crate::wire::Cx;
use crate::wire::cri::{ContainerId, CriCall};
use crate::wire::network_messages::Exchange;
use crate::wire::node_machine_messages::RuntimeIn;
use crate::wire::process_messages::ProcessMessage;

use super::actor_directory::ActorRole;
use super::message_dispatch::Cluster;

#[derive(Clone, Debug, Default)]
pub(super) struct SharedProcessState {
    storage: Shared<OrderedMap<Str, NetworkStorage>>,
    pub(super) external_programs_revision: u64,
    /// The replies that clients outside the cluster have not read yet.
    pub(super) outside_replies: OrderedMap<u64, NetworkReply>,
    /// The pending requests from pods to the API server. They are answered outside the simulation engine.
    pub(super) api_requests: Vec<Exchange>,
    /// The control plane processes that each runtime was last told are down. The message may still be queued.
    pub(super) reported_dead: OrderedMap<Slot, OrderedSet<Slot>>,
    findings: Shared<OrderedMap<WorkloadId, OrderedSet<ProgramFinding>>>,
}

/// The maximum number of findings (assumptions and unsimulated features) that are recorded per workload.
/// Further assumptions are dropped, but the first finding of each type is always kept.
const MAX_FINDINGS: usize = 24;

/// The contents of a PersistentVolume.
/// Simplified: a write is visible on every machine immediately, even across a network partition.
#[derive(Clone, Debug, Default)]
struct NetworkStorage {
    /// The volume's files, or `None` until the first write.
    files: Option<Volume>,
    /// The nodes that have mounted the volume.
    nodes: OrderedSet<u32>,
}

impl Cluster {
    /// Lets every container use its CPU limit, however full its node is.
    pub fn disable_cpu_sharing(&mut self) {
        for node in &mut self.nodes {
            node.runtime.disable_cpu_sharing();
        }
    }

    pub(super) fn route_process(
        &mut self,
        cx: &mut Cx<'_>,
        from: Slot,
        role: ActorRole,
        message: ProcessMessage,
    ) {
        if let ProcessMessage::Network(message) = message {
            self.deliver_network_message(cx, from, role, *message);
        } else if let ActorRole::Runtime(node) = role {
            self.deliver_to_runtime(cx, from, node, RuntimeIn::Process(Box::new(message)));
        }
    }

    /// Returns the container whose file system must be set up before this message is handled, if any.
    fn entered_container(&self, node: u32, message: &RuntimeIn) -> Option<ContainerId> {
        let runtime = &self.nodes[node as usize].runtime;
        let message = if let RuntimeIn::Cri(CriCall::Probe { container, probe, .. }) = message {
            return runtime.needs_files(*container, (Some(*probe), None)).then_some(*container);
        } else if let RuntimeIn::Cri(CriCall::RunHook { container, hook, .. }) = message {
            return runtime.needs_files(*container, (None, Some(*hook))).then_some(*container);
        } else if let RuntimeIn::Process(message) = message {
            &**message
        } else {
            return None;
        };
        if let ProcessMessage::RunCommand(container) | ProcessMessage::Start { container, .. } =
            message
        {
            return Some(*container);
        }
        let ProcessMessage::Network(message) = message else { return None };
        runtime.server_of(message)
    }

    pub(super) fn deliver_to_runtime(
        &mut self,
        cx: &mut Cx<'_>,
        from: Slot,
        node: u32,
        msg: RuntimeIn,
    ) {
        if let Some(container) = self.entered_container(node, &msg)
            && self.hosts.is_none()
        {
            let keys = self.nodes[node as usize].runtime.unread_objects(container);
            let objects: Vec<Object> =
                keys.iter().filter_map(|(kind, key)| self.find(*kind, key)).collect();
            self.nodes[node as usize].runtime.provide_objects(container, &objects);
        }
        let runtime: &mut Runtime = &mut self.nodes[node as usize].runtime;
        runtime.handle(cx, from, msg);
        let changes = runtime.take_shared_changes();
        self.pass_route_reports(node);
        let Some(changes) = changes else { return };
        self.processes.external_programs_revision += u64::from(changes.has_external_programs);
        for (workload, finding) in changes.findings {
            let is_dropped = |known: &OrderedSet<ProgramFinding>| {
                let has_kind = || {
                    known.iter().any(|other| {
                        std::mem::discriminant(other) == std::mem::discriminant(&finding)
                    })
                };
                known.contains(&finding) || known.len() >= MAX_FINDINGS && has_kind()
            };
            if !self.processes.findings.get(&workload).is_some_and(is_dropped) {
                self.processes.findings.entry(workload).or_default().insert(finding);
            }
        }
        for (name, written) in changes.storage {
            let storage = self.processes.storage.entry(name.clone()).or_default();
            storage.nodes.insert(node);
            let is_write = written.is_some();
            storage.files = written.or(storage.files.take());
            let Some(files) = &storage.files else { continue };
            for other in storage.nodes.iter().filter(|other| (**other != node) == is_write) {
                if self.nodes[*other as usize].runtime.set_storage(&name, files) {
                    let slot = self.directory.slot(ActorRole::Runtime(*other));
                    cx.hand_over(slot, Span::ZERO, ProcessMessage::StorageChanged(name.clone()));
                }
            }
        }
    }

    /// The assumptions made about each workload's programs, and the features that could not be simulated.
    pub fn program_findings(
        &self,
    ) -> impl Iterator<Item = (&WorkloadId, &OrderedSet<ProgramFinding>)> {
        self.processes.findings.iter()
    }

    pub const fn has_api_requests(&self) -> bool {
        !self.processes.api_requests.is_empty()
    }

    /// Removes and returns the requests of pods to the API server.
    pub fn take_api_requests(&mut self) -> Vec<Exchange> {
        std::mem::take(&mut self.processes.api_requests)
    }

    /// The running programs that are executed outside the simulation engine, such as `kubectl`, each with the
    /// address of its container runtime.
    pub fn external_programs(&self) -> Vec<(Slot, ExternalProgram)> {
        let on_nodes = (0..).zip(&self.nodes).flat_map(|(number, node)| {
            let slot = self.directory.slot(ActorRole::Runtime(number));
            node.runtime.external_programs().map(move |program| (slot, program.clone()))
        });
        on_nodes.collect()
    }

    /// A counter that changes whenever [`Cluster::external_programs`] changes or a pod calls the API server.
    pub const fn external_programs_revision(&self) -> u64 {
        self.processes.external_programs_revision
    }
}
