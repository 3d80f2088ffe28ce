//! The Docker engine of one machine, with name resolution between its containers.

use std::sync::Arc;

use crate::api::service::{Endpoint, EndpointConditions, EndpointPort, ServicePort};
use crate::api::{
    self, EndpointSlice, Kind, ObjectKey, ObjectMeta, Pod, PodSpec, Service, Str, Uid,
};
use crate::kernel::{OrderedMap, Slot, Span, Timer};
use crate::wire::Cx;
use crate::wire::cri::{ContainerId, ContainerIndex, CriCall, RunState, RuntimeReply, SandboxId};
use crate::wire::manual_deployment_messages::{
    AddressTable, ContainerAddress, ContainerListEntry, HostsTimer, ManualAction,
    ManualDeploymentMessage,
};
use crate::wire::node_machine_messages::{ProxyRules, RuntimeIn, ServiceRules};

use super::manual_deployment_config::{ManualDeployment, RestartScript};
use super::{DockerHost, ManualContainer, report_action};

/// Each Docker container is modelled as a single-container pod.
const SOLE_CONTAINER: ContainerIndex = ContainerIndex(0);
/// The port of every service.
const PORT: i32 = 80;

/// A Docker engine. Its containers persist across a power loss, but are stopped afterwards.
#[derive(Clone, Debug)]
pub(super) struct Docker {
    machine: Str,
    runtime: Slot,
    admin: Slot,
    containers: Vec<DockerContainer>,
    script: Option<RestartScript>,
    cron: Timer,
    /// The administrator's table of addresses on other machines. Survives a crash.
    table: Arc<AddressTable>,
    rules_version: u64,
}

#[derive(Clone, Debug)]
struct DockerContainer {
    config: ManualContainer,
    pod: Arc<Pod>,
    /// Whether the container was ever started.
    created: bool,
    /// Whether the container was already reported as stopped and not covered by the restart script.
    reported_unlisted: bool,
    sandbox: Option<SandboxId>,
    running: Option<ContainerId>,
    /// The container's IP while it is starting or running.
    address: Str,
}

impl DockerContainer {
    fn new(number: u64, config: &ManualContainer) -> DockerContainer {
        let container = api::Container {
            name: config.service.clone(),
            image: config.image.clone(),
            ..Default::default()
        };
        let spec = PodSpec { containers: [container].into(), ..PodSpec::default() };
        let metadata = ObjectMeta {
            name: config.name.clone(),
            namespace: "default".into(),
            uid: Uid::new(number),
            ..ObjectMeta::default()
        };
        let pod = Arc::new(Pod { metadata, spec: spec.into(), ..Pod::default() });
        let (sandbox, running, address) = (None, None, Str::new());
        DockerContainer {
            config: config.clone(),
            pod,
            created: false,
            reported_unlisted: false,
            sandbox,
            running,
            address,
        }
    }

    /// Whether the container exists but is neither running nor starting.
    fn is_down(&self) -> bool {
        self.created && self.sandbox.is_none() && self.running.is_none()
    }

    fn current_address(&self) -> ContainerAddress {
        ContainerAddress {
            container: self.config.name.clone(),
            machine: self.config.machine.clone(),
            address: self.address.clone(),
        }
    }
}

impl Docker {
    pub(super) fn new(plan: &ManualDeployment, host: &DockerHost, admin: Slot) -> Self {
        let (machine, _, runtime) = host;
        let containers =
            (1..).zip(&plan.containers).filter(|(_, config)| config.machine == *machine);
        Docker {
            machine: machine.clone(),
            runtime: *runtime,
            admin,
            containers: containers
                .map(|(number, config)| DockerContainer::new(number, config))
                .collect(),
            script: plan.script.clone(),
            cron: Timer::default(),
            table: Arc::default(),
            rules_version: 0,
        }
    }

    pub(super) fn start(&mut self, cx: &mut Cx<'_>) {
        self.schedule_restart_script(cx);
    }

    pub(super) fn crash(&mut self) {
        for entry in &mut self.containers {
            (entry.sandbox, entry.running, entry.address) = (None, None, Str::new());
        }
        self.cron = Timer::default();
    }

    pub(super) fn handle(&mut self, cx: &mut Cx<'_>, msg: ManualDeploymentMessage) {
        match msg {
            ManualDeploymentMessage::Start(name, action) => {
                let should_start = |entry: &DockerContainer| {
                    entry.config.name == name && (!entry.created || entry.is_down())
                };
                if let Some(index) = self.containers.iter().position(should_start) {
                    report_action(cx, action, &self.machine, &name);
                    self.run_container(cx, index);
                }
            }
            ManualDeploymentMessage::Table(table) => {
                self.table = table;
                self.update_name_resolution(cx);
            }
            ManualDeploymentMessage::List => {
                let created = self.containers.iter().filter(|entry| entry.created);
                let line = |entry: &DockerContainer| ContainerListEntry {
                    container: entry.config.name.clone(),
                    address: entry.address.clone(),
                };
                cx.stream(self.admin, ManualDeploymentMessage::Listed(created.map(line).collect()));
            }
            ManualDeploymentMessage::Timer(HostsTimer::Script(ticket))
                if self.cron.rings(ticket) =>
            {
                self.run_script(cx);
                self.schedule_restart_script(cx);
            }
            ManualDeploymentMessage::Listed(_) | ManualDeploymentMessage::Timer(_) => {}
        }
    }

    pub(super) fn table(&self) -> &AddressTable {
        &self.table
    }

    /// Whether a container runs here at this address.
    pub(super) fn has_running_container_at(&self, address: &ContainerAddress) -> bool {
        self.containers
            .iter()
            .any(|entry| entry.running.is_some() && entry.current_address() == *address)
    }

    fn schedule_restart_script(&mut self, cx: &mut Cx<'_>) {
        if let Some(script) = &self.script {
            self.cron.arm(cx, script.every, |ticket| {
                ManualDeploymentMessage::Timer(HostsTimer::Script(ticket)).into()
            });
        }
    }

    /// Restarts the stopped containers that the script lists. Unlisted containers stay down.
    fn run_script(&mut self, cx: &mut Cx<'_>) {
        let Some(script) = self.script.clone() else { return };
        for index in 0..self.containers.len() {
            let entry = &mut self.containers[index];
            if !entry.is_down() {
                continue;
            }
            let is_listed = script.starts.contains(&entry.config.service);
            let action = if is_listed { ManualAction::Script } else { ManualAction::Forgotten };
            if !std::mem::replace(&mut entry.reported_unlisted, !is_listed) {
                report_action(cx, action, &self.machine, &entry.config.name);
            }
            if is_listed {
                self.run_container(cx, index);
            }
        }
    }

    /// Simulates `docker run` or `docker start`. The container gets a new address each time.
    fn run_container(&mut self, cx: &mut Cx<'_>, index: usize) {
        let entry = &mut self.containers[index];
        (entry.created, entry.reported_unlisted) = (true, false);
        if entry.running.is_none() && entry.sandbox.is_none() {
            let pod = entry.pod.clone();
            self.call_runtime(cx, CriCall::RunPodSandbox(pod));
        }
    }

    fn call_runtime(&self, cx: &mut Cx<'_>, call: CriCall) {
        cx.hand_over(self.runtime, Span::ZERO, RuntimeIn::Cri(call));
    }

    fn find_container_mut(&mut self, pod: Uid) -> Option<&mut DockerContainer> {
        self.containers.iter_mut().find(|entry| entry.pod.metadata.uid == pod)
    }

    /// Advances `docker run` after a reply from the container runtime.
    pub(super) fn on_runtime_reply(&mut self, cx: &mut Cx<'_>, reply: RuntimeReply) {
        match reply {
            RuntimeReply::Sandbox { pod, sandbox, ip } => {
                let Some(entry) = self.find_container_mut(pod) else { return };
                (entry.sandbox, entry.address) = (Some(sandbox), ip);
                let image = entry.config.image.clone();
                self.call_runtime(cx, CriCall::ImageStatus { pod, index: SOLE_CONTAINER, image });
            }
            RuntimeReply::Image { pod, present: None, .. } => {
                let Some(entry) = self.find_container_mut(pod) else { return };
                let image = entry.config.image.clone();
                self.call_runtime(cx, CriCall::PullImage { pod, index: SOLE_CONTAINER, image });
            }
            RuntimeReply::Image { pod, present: Some(_), .. }
            | RuntimeReply::Pulled { pod, result: Ok(_), .. } => {
                let Some(sandbox) = self.find_container_mut(pod).and_then(|entry| entry.sandbox)
                else {
                    return;
                };
                let (index, attempt) = (SOLE_CONTAINER, 0);
                self.call_runtime(
                    cx,
                    CriCall::CreateContainer {
                        sandbox,
                        index,
                        attempt,
                        given: None,
                        volumes: None,
                        spec: None,
                    },
                );
            }
            RuntimeReply::Created { container, .. } => {
                self.call_runtime(cx, CriCall::StartContainer(container));
            }
            RuntimeReply::Started { pod, container, error } if error.is_empty() => {
                if let Some(entry) = self.find_container_mut(pod) {
                    entry.running = Some(container);
                }
                self.update_name_resolution(cx);
            }
            RuntimeReply::Pulled { pod, .. } | RuntimeReply::Started { pod, .. } => {
                self.on_container_exited(cx, pod);
            }
            RuntimeReply::Changed { pod, state: RunState::Exited { .. }, .. } => {
                self.on_container_exited(cx, pod);
            }
            RuntimeReply::Available => self.restart_all(cx),
            RuntimeReply::Changed { .. }
            | RuntimeReply::SandboxStopped { .. }
            | RuntimeReply::Probed { .. }
            | RuntimeReply::ProbeFailed { .. }
            | RuntimeReply::ProbeSteady { .. }
            | RuntimeReply::ProbesMayFail { .. }
            | RuntimeReply::LastWords { .. }
            | RuntimeReply::LeaseLost { .. }
            | RuntimeReply::Unresponsive
            | RuntimeReply::DeadProcesses(_)
            | RuntimeReply::Resized { .. }
            | RuntimeReply::HookEnded { .. }
            | RuntimeReply::List(_)
            | RuntimeReply::ListAfterReboot(_)
            | RuntimeReply::Stats(_)
            | RuntimeReply::Scarce
            | RuntimeReply::NodeUse(_)
            | RuntimeReply::Unavailable => {}
        }
    }

    /// Removes the container from name resolution. The administrator is not notified.
    fn on_container_exited(&mut self, cx: &mut Cx<'_>, pod: Uid) {
        let Some(index) = self.containers.iter().position(|entry| entry.pod.metadata.uid == pod)
        else {
            return;
        };
        let entry = &mut self.containers[index];
        let (sandbox, restarts) = (entry.sandbox.take(), entry.config.restarts);
        (entry.running, entry.address) = (None, Str::new());
        if let Some(sandbox) = sandbox {
            self.call_runtime(cx, CriCall::RemovePodSandbox(sandbox));
        }
        self.update_name_resolution(cx);
        if restarts {
            self.run_container(cx, index);
        }
    }

    /// After a reboot, starts the containers that have `--restart=always`.
    ///
    /// Simplified: restarts have no backoff.
    /// Source: docs.docker.com/engine/containers/start-containers-automatically (`no` is the default).
    fn restart_all(&mut self, cx: &mut Cx<'_>) {
        for index in 0..self.containers.len() {
            if self.containers[index].is_down() && self.containers[index].config.restarts {
                self.run_container(cx, index);
            }
        }
    }

    /// Local containers resolve through Docker's DNS, which is always current. Remote ones resolve through
    /// the administrator's table, which may be stale.
    fn update_name_resolution(&mut self, cx: &mut Cx<'_>) {
        let mut names: AddressTable = OrderedMap::new();
        for entry in self.containers.iter().filter(|entry| entry.running.is_some()) {
            names.entry(entry.config.service.clone()).or_default().push(entry.current_address());
        }
        for (service, addresses) in self.table.iter() {
            if !self.containers.iter().any(|entry| entry.config.service == *service) {
                names.insert(service.clone(), addresses.clone());
            }
        }
        let mut rules = ProxyRules::default();
        for (service, addresses) in &names {
            rules.set(
                &ObjectKey::new("default", service.as_str()),
                Some(service_rules(service, addresses)),
            );
        }
        self.rules_version += 1;
        rules.set_mark(self.rules_version);
        cx.hand_over(self.runtime, Span::ZERO, RuntimeIn::Rules(Arc::new(rules)));
    }
}

/// Builds the rules that route a service name to `addresses`, even if they are stale.
fn service_rules(service: &Str, addresses: &[ContainerAddress]) -> ServiceRules {
    let metadata = || ObjectMeta {
        name: service.clone(),
        namespace: "default".into(),
        ..ObjectMeta::default()
    };
    let mut object = Service { metadata: metadata(), ..Service::default() };
    object.spec.ports = vec![ServicePort { port: PORT, ..ServicePort::default() }];
    let endpoint = |to: &ContainerAddress| Endpoint {
        addresses: vec![to.address.clone()],
        conditions: EndpointConditions { ready: true, serving: true, terminating: false },
        node_name: to.machine.clone(),
        target_ref: Some(api::ObjectReference {
            kind: Kind::Pod,
            namespace: "default".into(),
            name: to.container.clone(),
            uid: Uid::default(),
        }),
        ..Endpoint::default()
    };
    let slice = EndpointSlice {
        metadata: metadata(),
        endpoints: addresses.iter().map(endpoint).collect(),
        ports: vec![EndpointPort { port: PORT, ..EndpointPort::default() }],
        ..EndpointSlice::default()
    };
    ServiceRules::new(Arc::new(object), vec![Arc::new(slice)])
}
