//! Exhaustive message dispatch: routes every message to its actor.

use crate::apiserver::ApiServer;
use crate::apiserver::Balancer;
use crate::apiserver::WebhookService;
use crate::controllers::ControllerManager;
use crate::etcd::{Member, Members};
use crate::hosts::Hosts;
use crate::kernel::Event;
use crate::kernel::Shared;
use crate::kernel::Slot;
use crate::kernel::Start;
use crate::kernel::World;
use crate::kubelet::Kubelet;
use crate::metrics::MetricsServer;
use crate::proxy::{Learned, Proxy};
use crate::runtime::Runtime;
use crate::scheduler::Scheduler;
use crate::traffic::Traffic;
use crate::user_commands::Kubectl;
use crate::wire::Cx;
use crate::wire::Msg;
use crate::wire::Note;
use crate::wire::api::ApiReply;
use crate::wire::apiserver_balancer_messages::BalancerIn;
use crate::wire::apiserver_messages::ApiServerIn;
use crate::wire::autoscaler_messages::AutoscalerIn;
use crate::wire::cloud_provider_messages::CloudIn;
use crate::wire::controller_manager_messages::ControllersIn;
use crate::wire::etcd::{EtcdIn, EtcdReply};
use crate::wire::kube_proxy_messages::ProxyIn;
use crate::wire::kubectl_messages::KubectlIn;
use crate::wire::kubelet_messages::KubeletIn;
use crate::wire::metrics_server_messages::MetricsIn;
use crate::wire::node_machine_messages::RuntimeIn;
use crate::wire::pod_api_calls::COREDNS_USER;
use crate::wire::scheduler_messages::SchedulerIn;

use super::actor_directory::{Directory, Role};
use super::cloud_provider_wiring::Provisioning;

/// All actors of a run.
///
/// Those that are many or big are shared with a checkpoint, and each is copied when it next acts, so
/// that no moment pays for all.
#[derive(Clone, Debug)]
pub struct Cluster {
    pub(super) directory: Directory,
    pub(super) kubectl: Kubectl,
    pub(super) balancer: Balancer,
    pub(super) metrics: Option<MetricsServer>,
    pub(super) api_servers: Vec<Shared<ApiServer>>,
    pub(super) etcd: Members,
    pub(super) schedulers: Vec<Shared<Scheduler>>,
    pub(super) controllers: Vec<Shared<ControllerManager>>,
    pub(super) nodes: Vec<NodeActors>,
    /// What the proxies have in common.
    pub(super) learned: Learned,
    /// See [`Cluster::assumes_dns`].
    pub(super) assumes_dns: bool,
    pub(super) clients: Vec<Traffic>,
    /// Those who do by hand what Kubernetes would do; then none of Kubernetes' processes runs.
    pub(super) hosts: Option<Hosts>,
    /// The cloud that provisions machines, where there is one.
    pub(super) provisioning: Option<Box<Provisioning>>,
    /// The service that API servers ask for permission, where they ask one.
    pub(super) authorizer: Option<WebhookService>,
}

/// The three processes of a node.
#[derive(Clone, Debug)]
pub(super) struct NodeActors {
    pub(super) kubelet: Shared<Kubelet>,
    pub(super) runtime: Shared<Runtime>,
    pub(super) proxy: Shared<Proxy>,
}

impl Cluster {
    /// Who is who.
    #[must_use]
    pub fn directory(&self) -> &Directory {
        &self.directory
    }

    /// Tells the API servers that webhooks and policies play a role from now on.
    pub fn watch_registrations(&mut self) {
        self.api_servers.iter_mut().for_each(|server| server.watch_registrations());
    }

    /// From now on FlowSchemas and PriorityLevelConfigurations play a role.
    pub fn watch_flow_control(&mut self) {
        self.api_servers.iter_mut().for_each(|server| server.watch_flow_control());
    }

    fn role(&self, slot: Slot) -> Role {
        self.directory.role(slot).expect("messages are for slots that were built")
    }

    /// A message of the world before Kubernetes: the person sits where kubectl would be typed, and Docker
    /// where the kubelet would be.
    fn deliver_by_hand(&mut self, cx: &mut Cx<'_>, from: Slot, (msg, role): (Msg, Role)) {
        let Some(hosts) = &mut self.hosts else { return };
        match (msg, role) {
            (Msg::Hosts(msg), Role::Kubectl) => hosts.tell_person(cx, from, msg),
            (Msg::Hosts(msg), Role::Kubelet(n)) => hosts.tell_machine(cx, n as usize, msg),
            (Msg::Kubelet(msg), Role::Kubelet(n)) => hosts.answer_machine(cx, n as usize, msg),
            // A live session can type it all the same.
            (Msg::Kubectl(KubectlIn::Do(command)), _) => {
                let outcome = Some(Err("there is no Kubernetes here yet".into()));
                cx.note(|| Note::Kubectl { command: command.to_string().into(), outcome });
            }
            (msg, role) => unreachable!("{role:?} was sent {} without Kubernetes", msg.label()),
        }
    }

    /// An answer of the API, for whatever client stands in `to`.
    fn deliver_api(&mut self, cx: &mut Cx<'_>, from: Slot, reply: ApiReply) {
        match self.role(cx.me()) {
            Role::Kubectl => self.kubectl.handle(cx, from, KubectlIn::Api(reply)),
            Role::Scheduler(n) => {
                self.schedulers[n as usize].handle(cx, from, SchedulerIn::Api(reply));
            }
            Role::Controllers(n) => {
                self.controllers[n as usize].handle(cx, from, ControllersIn::Api(reply));
            }
            Role::Kubelet(n) => {
                self.nodes[n as usize].kubelet.handle(cx, from, KubeletIn::Api(reply));
            }
            Role::Proxy(n) => {
                let told = (from, ProxyIn::Api(reply));
                self.nodes[n as usize].proxy.handle(cx, told, &mut self.learned);
            }
            Role::Metrics => {
                if let Some(metrics) = &mut self.metrics {
                    metrics.handle(cx, from, MetricsIn::Api(reply));
                }
            }
            Role::Autoscaler => {
                if let Some(provisioning) = &mut self.provisioning {
                    provisioning.autoscaler.handle(cx, from, AutoscalerIn::Api(reply));
                }
            }
            Role::Cloud => {
                if let Some(provisioning) = &mut self.provisioning {
                    provisioning.cloud.handle(cx, from, CloudIn::Api(reply));
                }
            }
            Role::Balancer
            | Role::Authorizer
            | Role::ApiServer(_)
            | Role::Etcd(_)
            | Role::Runtime(_)
            | Role::Traffic(_) => {
                unreachable!("{:?} is no client of the API", self.role(cx.me()))
            }
        }
    }
}

impl World for Cluster {
    type Msg = Msg;
    type Note = Note;

    fn deliver(&mut self, cx: &mut Cx<'_>, event: Event<Msg>) {
        let from = event.from.slot;
        match (event.msg, self.role(event.to.slot)) {
            (msg, role @ (Role::Kubectl | Role::Kubelet(_))) if self.hosts.is_some() => {
                self.deliver_by_hand(cx, from, (msg, role));
            }
            (Msg::ApiServer(ApiServerIn::Etcd(reply)), Role::Kubectl)
                if self.kubectl.hear_for_load(cx, from, &reply) => {}
            (Msg::Api(reply), _) => self.deliver_api(cx, from, reply),
            // A member answers whoever has asked it.
            (Msg::ApiServer(ApiServerIn::Etcd(reply)), Role::Kubectl) => {
                self.kubectl.hear_member(cx, from, reply);
            }
            (Msg::ApiServer(msg), Role::ApiServer(n)) => {
                self.api_servers[n as usize].handle(cx, from, msg);
            }
            (Msg::Balancer(msg), Role::Balancer) => self.balancer.handle(cx, from, msg),
            (Msg::Controllers(msg), Role::Controllers(n)) => {
                self.controllers[n as usize].handle(cx, from, msg);
            }
            (Msg::Etcd(msg), Role::Etcd(n)) => {
                self.etcd.with(n as usize, |member| member.handle(cx, from, msg));
            }
            (Msg::Kubelet(KubeletIn::WakeProbes(n)), Role::Kubectl) => self.wake_probes(cx, n),
            (Msg::Kubelet(msg), Role::Kubelet(n)) => {
                self.nodes[n as usize].kubelet.handle(cx, from, msg);
            }
            (Msg::Autoscaler(msg), Role::Autoscaler) => {
                if let Some(provisioning) = &mut self.provisioning {
                    provisioning.autoscaler.handle(cx, from, msg);
                }
            }
            (Msg::Cloud(msg), Role::Cloud) => {
                if let Some(provisioning) = &mut self.provisioning {
                    provisioning.cloud.handle(cx, from, msg);
                }
            }
            (Msg::Authorizer(msg), Role::Authorizer) => {
                if let Some(authorizer) = &mut self.authorizer {
                    authorizer.handle(cx, from, msg);
                }
            }
            (Msg::Metrics(msg), Role::Metrics) => {
                if let Some(metrics) = &mut self.metrics {
                    metrics.handle(cx, from, msg);
                }
            }
            (Msg::Kubectl(msg), Role::Kubectl) => self.kubectl.handle(cx, from, msg),
            (Msg::Proxy(mut msg), Role::Proxy(n)) => {
                // While the cluster's own DNS has its role the answers are known, and the messages are spared.
                if let ProxyIn::Carry(own) = &mut msg
                    && own.user == COREDNS_USER
                    && !self.misses_roles()
                {
                    own.calls.clear();
                }
                self.nodes[n as usize].proxy.handle(cx, (from, msg), &mut self.learned);
            }
            (Msg::Runtime(RuntimeIn::Dial(dial)), Role::Runtime(n)) => {
                let lookups = self.lookups(cx, n, &dial);
                self.nodes[n as usize].runtime.dial(cx, &dial, lookups);
            }
            (Msg::Runtime(msg), Role::Runtime(n)) => {
                self.nodes[n as usize].runtime.handle(cx, from, msg);
            }
            (Msg::Scheduler(msg), Role::Scheduler(n)) => {
                self.schedulers[n as usize].handle(cx, from, msg);
            }
            (Msg::Traffic(msg), Role::Traffic(n)) => {
                self.clients[n as usize].handle(cx, from, msg);
            }
            (msg, role) => unreachable!("{role:?} was sent {}", msg.label()),
        }
    }

    fn start(&mut self, cx: &mut Cx<'_>, slot: Slot, start: Start) {
        let role = self.role(slot);
        if let Some(hosts) = &mut self.hosts {
            match role {
                Role::Runtime(_) | Role::Traffic(_) => {}
                Role::Kubectl => return hosts.start_person(cx, start),
                Role::Kubelet(n) => return hosts.start_machine(cx, n as usize, start),
                // Not installed.
                Role::Balancer
                | Role::Metrics
                | Role::ApiServer(_)
                | Role::Etcd(_)
                | Role::Scheduler(_)
                | Role::Controllers(_)
                | Role::Proxy(_)
                | Role::Autoscaler
                | Role::Authorizer
                | Role::Cloud => return,
            }
        }
        // In a cluster of etcd alone nobody looks for an API server.
        if self.api_servers.is_empty() && self.hosts.is_none() && !matches!(role, Role::Etcd(_)) {
            return;
        }
        self.wipe_if_fresh(cx, slot, start);
        match role {
            Role::Kubectl => self.kubectl.start(cx, start),
            Role::Balancer => self.balancer.start(cx, start),
            Role::Authorizer => {}
            Role::Metrics => {
                if let Some(metrics) = &mut self.metrics {
                    metrics.start(cx, start);
                }
            }
            Role::ApiServer(n) => self.api_servers[n as usize].start(cx, start),
            Role::Etcd(n) => self.etcd.with(n as usize, |member| member.start(cx, start)),
            Role::Scheduler(n) => self.schedulers[n as usize].start(cx, start),
            Role::Controllers(n) => self.controllers[n as usize].start(cx, start),
            Role::Kubelet(n) => self.nodes[n as usize].kubelet.start(cx, start),
            Role::Runtime(n) => self.nodes[n as usize].runtime.start(cx, start),
            Role::Proxy(n) => {
                let node = &mut self.nodes[n as usize];
                if node.kubelet.registers() {
                    node.proxy.start(cx, start);
                }
            }
            Role::Traffic(n) => self.clients[n as usize].start(cx, start),
            Role::Autoscaler => {
                if let Some(provisioning) = &mut self.provisioning {
                    provisioning.autoscaler.start(cx, start);
                }
            }
            Role::Cloud => {
                if let Some(provisioning) = &mut self.provisioning {
                    provisioning.cloud.start(cx, start);
                }
            }
        }
    }

    fn crash(&mut self, slot: Slot) {
        let role = self.role(slot);
        if let Some(hosts) = &mut self.hosts {
            if role == Role::Kubectl {
                hosts.crash_person();
            }
            if let Role::Kubelet(n) = role {
                hosts.crash_machine(n as usize);
            }
        }
        match role {
            Role::Kubectl => self.kubectl.crash(),
            Role::Balancer => self.balancer.crash(),
            Role::Authorizer => {}
            Role::Metrics => {
                if let Some(metrics) = &mut self.metrics {
                    metrics.crash();
                }
            }
            Role::ApiServer(n) => self.api_servers[n as usize].crash(),
            Role::Etcd(n) => self.etcd.with(n as usize, Member::crash),
            Role::Scheduler(n) => self.schedulers[n as usize].crash(),
            Role::Controllers(n) => self.controllers[n as usize].crash(),
            Role::Kubelet(n) => self.nodes[n as usize].kubelet.crash(),
            Role::Runtime(n) => self.nodes[n as usize].runtime.crash(),
            Role::Proxy(n) => self.nodes[n as usize].proxy.crash(),
            Role::Traffic(n) => self.clients[n as usize].crash(),
            Role::Autoscaler => {
                if let Some(provisioning) = &mut self.provisioning {
                    provisioning.autoscaler.crash();
                }
            }
            Role::Cloud => {
                if let Some(provisioning) = &mut self.provisioning {
                    provisioning.cloud.crash();
                }
            }
        }
    }

    /// A dead process on a living machine: the machine refuses the connection, whoever asks.
    fn refused(&mut self, cx: &mut Cx<'_>, event: &Event<Msg>) {
        let (dead, from) = (event.to.slot, event.from.slot);
        // `etcd(1)` is a process: a machine that has nothing else outlives it.
        let is_member = matches!(self.directory.role(dead), Some(Role::Etcd(_)));
        let machine_lives = self.directory.machine_of(dead).is_some_and(|machine| {
            is_member && machine.slots.len() == 1 || machine.slots.iter().any(|it| cx.is_up(*it))
        });
        if !machine_lives {
            return;
        }
        match (&event.msg, self.directory.role(from)) {
            (Msg::Api(_), Some(Role::ApiServer(_))) => cx.stream(from, ApiServerIn::Refused(dead)),
            (Msg::ApiServer(_), Some(Role::Balancer)) => cx.stream(from, BalancerIn::Refused(dead)),
            (Msg::ApiServer(ApiServerIn::Etcd(_) | ApiServerIn::Timer(_)), _)
            | (Msg::Etcd(EtcdIn::PeerRefused), _)
            | (Msg::ApiServer(_), Some(Role::Runtime(_) | Role::Authorizer)) => {}
            (Msg::ApiServer(_) | Msg::Balancer(_), Some(_)) => {
                cx.stream(from, ApiReply::Refused(dead));
            }
            (Msg::Etcd(_), Some(Role::ApiServer(_) | Role::Kubectl)) => {
                cx.stream(from, ApiServerIn::Etcd(EtcdReply::Refused));
            }
            (Msg::Etcd(_), Some(Role::Etcd(_))) => cx.stream(from, EtcdIn::PeerRefused),
            // CRI calls and clients' requests are not answered for the dead:
            // their senders have time-outs of their own.
            (
                Msg::Api(_)
                | Msg::ApiServer(_)
                | Msg::Authorizer(_)
                | Msg::Autoscaler(_)
                | Msg::Balancer(_)
                | Msg::Cloud(_)
                | Msg::Controllers(_)
                | Msg::Etcd(_)
                | Msg::Hosts(_)
                | Msg::Kubelet(_)
                | Msg::Metrics(_)
                | Msg::Kubectl(_)
                | Msg::Proxy(_)
                | Msg::Runtime(_)
                | Msg::Scheduler(_)
                | Msg::Traffic(_),
                _,
            ) => {}
        }
    }
}
