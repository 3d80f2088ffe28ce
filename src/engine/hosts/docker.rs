//! The Docker engine of one machine, with name resolution between its containers.

use std::sync::Arc;

use crate::api::service::{Endpoint, EndpointConditions, EndpointPort, ServicePort};
use crate::api::{
    self, EndpointSlice, Kind, ObjectKey, ObjectMeta, Pod, PodSpec, Service, Str, Uid,
};
use crate::kernel::{OrderedMap, Slot, Span, Timer};
use crate::wire::Cx;
use crate::wire::cri::{ContainerId, ContainerIndex, CriCall, RunState, RuntimeReply, SandboxId};
use crate::wire::manual_deployment_messages::{Address, Hand, HostsIn, HostsTimer, Listed, Table};
use crate::wire::node_machine_messages::{Rules, RuntimeIn, ServiceRules};

use super::manual_deployment_config::{ByHand, Script};
use super::{Container, Seat, note};

/// The one container of each of Docker's own.
const ONLY: ContainerIndex = ContainerIndex(0);
/// The port that every service has.
const PORT: i32 = 80;

/// The engine. Its containers are on the disk: it knows them after a loss of power, but none runs.
#[derive(Clone, Debug)]
pub(super) struct Docker {
    machine: Str,
    runtime: Slot,
    person: Slot,
    own: Vec<Own>,
    script: Option<Script>,
    cron: Timer,
    /// What the person wrote down of other machines; on the disk.
    table: Arc<Table>,
    written: u64,
}

/// A container that this engine knows.
#[derive(Clone, Debug)]
struct Own {
    said: Container,
    pod: Arc<Pod>,
    /// Somebody has started it once.
    made: bool,
    /// The script has found it down and did not know it: that is told once.
    forgotten: bool,
    sandbox: Option<SandboxId>,
    running: Option<ContainerId>,
    /// Where it is while it runs, or comes up.
    address: Str,
}

impl Own {
    fn new(number: u64, said: &Container) -> Own {
        let container = api::Container {
            name: said.service.clone(),
            image: said.image.clone(),
            ..Default::default()
        };
        let spec = PodSpec { containers: [container].into(), ..PodSpec::default() };
        let metadata = ObjectMeta {
            name: said.name.clone(),
            namespace: "default".into(),
            uid: Uid::new(number),
            ..ObjectMeta::default()
        };
        let pod = Arc::new(Pod { metadata, spec: spec.into(), ..Pod::default() });
        let (sandbox, running, address) = (None, None, Str::new());
        Own { said: said.clone(), pod, made: false, forgotten: false, sandbox, running, address }
    }

    /// Neither up nor coming up.
    fn is_down(&self) -> bool {
        self.made && self.sandbox.is_none() && self.running.is_none()
    }

    fn at(&self) -> Address {
        Address {
            container: self.said.name.clone(),
            machine: self.said.machine.clone(),
            address: self.address.clone(),
        }
    }
}

impl Docker {
    pub(super) fn new(plan: &ByHand, seat: &Seat, person: Slot) -> Self {
        let (machine, _, runtime) = seat;
        let own = (1..).zip(&plan.containers).filter(|(_, said)| said.machine == *machine);
        Docker {
            machine: machine.clone(),
            runtime: *runtime,
            person,
            own: own.map(|(number, said)| Own::new(number, said)).collect(),
            script: plan.script.clone(),
            cron: Timer::default(),
            table: Arc::default(),
            written: 0,
        }
    }

    pub(super) fn start(&mut self, cx: &mut Cx<'_>) {
        self.wait_for_cron(cx);
    }

    pub(super) fn crash(&mut self) {
        for own in &mut self.own {
            (own.sandbox, own.running, own.address) = (None, None, Str::new());
        }
        self.cron = Timer::default();
    }

    pub(super) fn handle(&mut self, cx: &mut Cx<'_>, msg: HostsIn) {
        match msg {
            HostsIn::Start(name, what) => {
                let wanted = |own: &Own| own.said.name == name && (!own.made || own.is_down());
                if let Some(place) = self.own.iter().position(wanted) {
                    note(cx, what, &self.machine, &name);
                    self.run(cx, place);
                }
            }
            HostsIn::Table(table) => {
                self.table = table;
                self.write_names(cx);
            }
            HostsIn::List => {
                let made = self.own.iter().filter(|own| own.made);
                let line = |own: &Own| Listed {
                    container: own.said.name.clone(),
                    address: own.address.clone(),
                };
                cx.stream(self.person, HostsIn::Listed(made.map(line).collect()));
            }
            HostsIn::Timer(HostsTimer::Script(ticket)) if self.cron.rings(ticket) => {
                self.run_script(cx);
                self.wait_for_cron(cx);
            }
            HostsIn::Listed(_) | HostsIn::Timer(_) => {}
        }
    }

    /// What the person wrote down of other machines.
    pub(super) fn table(&self) -> &Table {
        &self.table
    }

    /// Whether a container runs here at this address.
    pub(super) fn has(&self, said: &Address) -> bool {
        self.own.iter().any(|own| own.running.is_some() && own.at() == *said)
    }

    fn wait_for_cron(&mut self, cx: &mut Cx<'_>) {
        if let Some(script) = &self.script {
            self.cron
                .arm(cx, script.every, |ticket| HostsIn::Timer(HostsTimer::Script(ticket)).into());
        }
    }

    /// The script looks for containers that are down. It starts those that are written in it: who adds a
    /// container and forgets the script has one that nobody starts.
    fn run_script(&mut self, cx: &mut Cx<'_>) {
        let Some(script) = self.script.clone() else { return };
        for place in 0..self.own.len() {
            let own = &mut self.own[place];
            if !own.is_down() {
                continue;
            }
            let knows = script.starts.contains(&own.said.service);
            let what = if knows { Hand::Script } else { Hand::Forgotten };
            if !std::mem::replace(&mut own.forgotten, !knows) {
                note(cx, what, &self.machine, &own.said.name);
            }
            if knows {
                self.run(cx, place);
            }
        }
    }

    /// `docker run`, or `docker start` where it was run before: it gets an address of its own each time.
    fn run(&mut self, cx: &mut Cx<'_>, place: usize) {
        let own = &mut self.own[place];
        (own.made, own.forgotten) = (true, false);
        if own.running.is_none() && own.sandbox.is_none() {
            let pod = own.pod.clone();
            self.call(cx, CriCall::RunPodSandbox(pod));
        }
    }

    fn call(&self, cx: &mut Cx<'_>, call: CriCall) {
        cx.hand_over(self.runtime, Span::ZERO, RuntimeIn::Cri(call));
    }

    fn find(&mut self, pod: Uid) -> Option<&mut Own> {
        self.own.iter_mut().find(|own| own.pod.metadata.uid == pod)
    }

    /// What runs the containers has an answer: the next call of `docker run` follows from it.
    pub(super) fn answered(&mut self, cx: &mut Cx<'_>, reply: RuntimeReply) {
        match reply {
            RuntimeReply::Sandbox { pod, sandbox, ip } => {
                let Some(own) = self.find(pod) else { return };
                (own.sandbox, own.address) = (Some(sandbox), ip);
                let image = own.said.image.clone();
                self.call(cx, CriCall::ImageStatus { pod, index: ONLY, image });
            }
            RuntimeReply::Image { pod, present: None, .. } => {
                let Some(own) = self.find(pod) else { return };
                let image = own.said.image.clone();
                self.call(cx, CriCall::PullImage { pod, index: ONLY, image });
            }
            RuntimeReply::Image { pod, present: Some(_), .. }
            | RuntimeReply::Pulled { pod, result: Ok(_), .. } => {
                let Some(sandbox) = self.find(pod).and_then(|own| own.sandbox) else { return };
                let (index, attempt) = (ONLY, 0);
                self.call(cx, CriCall::CreateContainer { sandbox, index, attempt, given: None });
            }
            RuntimeReply::Created { container, .. } => {
                self.call(cx, CriCall::StartContainer(container));
            }
            RuntimeReply::Started { pod, container, error } if error.is_empty() => {
                if let Some(own) = self.find(pod) {
                    own.running = Some(container);
                }
                self.write_names(cx);
            }
            RuntimeReply::Pulled { pod, .. } | RuntimeReply::Started { pod, .. } => {
                self.ended(cx, pod);
            }
            RuntimeReply::Changed { pod, state: RunState::Exited { .. }, .. } => {
                self.ended(cx, pod);
            }
            RuntimeReply::Available => self.restart_all(cx),
            RuntimeReply::Changed { .. }
            | RuntimeReply::SandboxStopped { .. }
            | RuntimeReply::Probed { .. }
            | RuntimeReply::ProbeSteady { .. }
            | RuntimeReply::ProbesMayFail { .. }
            | RuntimeReply::LastWords { .. }
            | RuntimeReply::Resized { .. }
            | RuntimeReply::HookEnded { .. }
            | RuntimeReply::List(_)
            | RuntimeReply::Stats(_)
            | RuntimeReply::Scarce
            | RuntimeReply::NodeUse(_)
            | RuntimeReply::Unavailable => {}
        }
    }

    /// A container is over: its name leads nowhere, and nobody is told.
    fn ended(&mut self, cx: &mut Cx<'_>, pod: Uid) {
        let Some(place) = self.own.iter().position(|own| own.pod.metadata.uid == pod) else {
            return;
        };
        let own = &mut self.own[place];
        let (sandbox, restarts) = (own.sandbox.take(), own.said.restarts);
        (own.running, own.address) = (None, Str::new());
        if let Some(sandbox) = sandbox {
            self.call(cx, CriCall::RemovePodSandbox(sandbox));
        }
        self.write_names(cx);
        if restarts {
            self.run(cx, place);
        }
    }

    /// The machine is back: Docker starts those that it was told to start always, and no others.
    ///
    /// Simplified: a container that ends again and again is started without a growing pause.
    /// Source: docs.docker.com/engine/containers/start-containers-automatically (`no` is the default).
    fn restart_all(&mut self, cx: &mut Cx<'_>) {
        for place in 0..self.own.len() {
            if self.own[place].is_down() && self.own[place].said.restarts {
                self.run(cx, place);
            }
        }
    }

    /// The names that containers here can call: of those on the same Docker network by Docker's own DNS,
    /// which is always right; of all others by the person's table, which is as old as it is.
    fn write_names(&mut self, cx: &mut Cx<'_>) {
        let mut names: Table = OrderedMap::new();
        for own in self.own.iter().filter(|own| own.running.is_some()) {
            names.entry(own.said.service.clone()).or_default().push(own.at());
        }
        for (service, addresses) in self.table.iter() {
            if !self.own.iter().any(|own| own.said.service == *service) {
                names.insert(service.clone(), addresses.clone());
            }
        }
        let mut rules = Rules::default();
        for (service, addresses) in &names {
            rules.set(&ObjectKey::new("default", service.as_str()), Some(lead(service, addresses)));
        }
        self.written += 1;
        rules.set_mark(self.written);
        cx.hand_over(self.runtime, Span::ZERO, RuntimeIn::Rules(Arc::new(rules)));
    }
}

/// Rules that lead from a name to these addresses, whoever is there by now.
fn lead(service: &Str, addresses: &[Address]) -> ServiceRules {
    let metadata = || ObjectMeta {
        name: service.clone(),
        namespace: "default".into(),
        ..ObjectMeta::default()
    };
    let mut named = Service { metadata: metadata(), ..Service::default() };
    named.spec.ports = vec![ServicePort { port: PORT, ..ServicePort::default() }];
    let end = |to: &Address| Endpoint {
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
        endpoints: addresses.iter().map(end).collect(),
        ports: vec![EndpointPort { port: PORT, ..EndpointPort::default() }],
        ..EndpointSlice::default()
    };
    ServiceRules::new(Arc::new(named), vec![Arc::new(slice)])
}
