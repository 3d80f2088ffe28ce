//! A node's machine below the Kubernetes components: containerd, the container processes, and the
//! kernel's packet rules.
//!
//! Programs are not run; a process is an `AppModel`: when it
//! listens, how long it takes to end, what a request costs. CPU use follows from the requests
//! served, and requests queue when the CPU limit is reached.
//!
//! What dies with what: a crash of this actor is a crash of the machine (containers and rules are
//! gone, images stay on disk); a death of containerd alone is the fault
//! `Daemon`: containers and rules live on while CRI
//! calls fail, as with containerd's shims.
//!
//! | file | what lives there |
//! |---|---|
//! | `actual_container_state` | the machine's actual state, for observers |
//! | `pod_inspection` | containers and the network, for `logs` and `exec` |
//! | `config` | latencies, images, behaviour of applications |
//! | `image_store` | the image store and pulls |
//! | `container_process` | one container: lifecycle, work, CPU, queue |
//! | `handler_specs` | a container's probes and hooks, as its manifest states them |
//! | `derive_program_model` | a program's behavior, by its command, its catalogue entry and its role |
//! | `sandbox` | one pod's sandbox, addresses |
//! | `running_pods_from_dump` `dump_readiness` | pods that ran here before the run began; containers like theirs |
//! | `node_usage` `oom_score` `tmpfs_size` | memory and disk that run short |
//! | `cri_calls` `handler_execution` | CRI, call by call; probes and hooks |
//! | `steady_probes` | which probes may sleep, and what wakes them |
//! | `data_plane` | rules, connections, requests |
//! | `resize` | changing the limits of running containers |
//! | `dns_resolver` | DNS: the resolver's cache, queries to the cluster's DNS |
//! | `service_routing` `endpoint_selection` | connection routing: entry points, policies, proxy modes |
//! | `in_pod_informers` `watches_required_by_image` | programs that list and watch as their pod; the resources each needs |
//! | `ingress_forwarding` | request routing in an ingress controller |
//! | `admission_webhook_serving` | calls of an API server to a pod |
//! | `kube_proxy_lifetime` | its container, and the process that writes the rules |
//! | `network_policy_enforcement` | NetworkPolicy enforcement |
//! | `in_machine_faults` | faults |
//! | `program_model_cache` | cached program models |
//!
//! Layer: 3
//! Imports: kernel, api, programs, wire

mod actual_container_state;
mod admission_webhook_serving;
mod config;
mod container_process;
mod cri_calls;
mod data_plane;
mod derive_program_model;
mod dns_resolver;
mod dump_readiness;
mod endpoint_selection;
mod handler_execution;
mod handler_specs;
mod image_store;
mod in_machine_faults;
mod in_pod_informers;
mod ingress_forwarding;
mod kube_proxy_lifetime;
mod network_policy_enforcement;
mod node_usage;
mod oom_score;
mod pod_inspection;
mod program_model_cache;
mod resize;
mod running_pods_from_dump;
mod sandbox;
mod service_routing;
mod steady_probes;
mod tmpfs_size;
mod watches_required_by_image;

use std::sync::Arc;

use crate::api::{ObjectKey, Str, Uid};
use crate::kernel::{OrderedMap, OrderedSet, Shared, Slot, Start};
use crate::wire::Cx;
use crate::wire::cri::{ContainerId, RuntimeReply, SandboxId};
use crate::wire::kubelet_messages::KubeletIn;
use crate::wire::node_machine_messages::{AppModel, Rules, RuntimeIn, RuntimeTimer, ServiceRules};

pub use crate::wire::pod_network_routes::Routes;
pub use actual_container_state::Life;
pub use config::{AppModels, Config, ImageModel, ImageSpec, SETTINGS};
use container_process::Process;
pub use dns_resolver::Lookups;
pub(crate) use dump_readiness::Proven;
use image_store::Images;
#[doc(hidden)]
pub use image_store::matches_image;
pub use kube_proxy_lifetime::is_kube_proxy;
pub use node_usage::NodeUsage;
#[doc(hidden)]
pub use pod_inspection::{Arrival, ContainerRun};
use sandbox::Sandbox;

#[doc(hidden)]
pub use crate::aliases::runtime::*;

/// What distinguishes this machine from others.
#[derive(Clone, Debug)]
pub struct Machine {
    /// The name of its node.
    pub node: Str,
    /// The node's label `topology.kubernetes.io/zone`; empty when it has none.
    ///
    /// Simplified: the label as the node began; a later one is not seen.
    pub zone: Str,
    /// The kubelet on it.
    pub kubelet: Slot,
    /// The kube-proxy on it.
    pub proxy: Slot,
    /// Whether that runs in a pod.
    pub proxy_is_pod: bool,
    /// Its own address, which pods with `hostNetwork` share.
    pub address: Str,
    /// The first three numbers of its pods' addresses, with the dot: `10.244.3.`
    pub pod_prefix: Str,
    /// Its processors \[thousandths\].
    pub cpu_milli: u64,
    /// Its memory and its disk.
    pub stock: NodeUsage,
    /// Where the other machines are.
    pub routes: Arc<Routes>,
}

/// The actor.
#[derive(Clone, Debug)]
pub struct Runtime {
    config: Arc<Config>,
    machine: Machine,
    /// On disk.
    images: Images,
    /// On disk: numbers are never given twice.
    last_id: u32,
    /// Behaviour set by faults, over that of the configuration.
    models: OrderedMap<Str, Arc<AppModel>>,
    plain: program_model_cache::PlainPrograms,
    proven: Proven,
    sandboxes: OrderedMap<SandboxId, Shared<Sandbox>>,
    containers: OrderedMap<ContainerId, Shared<Process>>,
    /// Containers that asked for a Service in vain.
    asking: OrderedSet<ContainerId>,
    /// Sandboxes in which a probe was called steady, with their pods.
    steady: OrderedMap<SandboxId, Uid>,
    lets_probes_sleep: bool,
    last_host: u8,
    rules: Arc<Rules>,
    memory: service_routing::Memory,
    names: dns_resolver::Cache,
    daemon_up: bool,
    /// The kubelet was told that something runs short, and has not looked since.
    told_scarce: bool,
    /// What happened while containerd was dead, for when it is back.
    untold: Vec<RuntimeReply>,
}

impl Runtime {
    /// A machine that is switched on with an empty disk.
    #[must_use]
    pub fn new(config: Arc<Config>, machine: Machine) -> Self {
        Runtime {
            config,
            machine,
            images: Images::default(),
            last_id: 0,
            models: OrderedMap::new(),
            plain: program_model_cache::PlainPrograms::default(),
            proven: Proven::default(),
            sandboxes: OrderedMap::new(),
            containers: OrderedMap::new(),
            asking: OrderedSet::new(),
            steady: OrderedMap::new(),
            lets_probes_sleep: true,
            last_host: 1,
            rules: Arc::default(),
            memory: service_routing::Memory::default(),
            names: dns_resolver::Cache::default(),
            daemon_up: true,
            told_scarce: false,
            untold: Vec::new(),
        }
    }

    /// Begins a life: nothing runs yet. After a crash the kubelet is told, since it may have
    /// lived on and wait for answers that will not come.
    pub fn start(&mut self, cx: &mut Cx<'_>, start: Start) {
        let stands = start == Start::Boot || self.containers.is_empty();
        assert!(stands, "a machine begins a new life with nothing running");
        self.go_on(cx);
        self.begin_proxy(cx);
        if start == Start::Restart {
            self.reply(cx, self.config.call, RuntimeReply::Available);
        }
    }

    /// Handles one message.
    pub fn handle(&mut self, cx: &mut Cx<'_>, from: Slot, msg: RuntimeIn) {
        match msg {
            RuntimeIn::Cri(call) => self.call(cx, call),
            RuntimeIn::Rules(rules) => self.write_rules(cx, rules),
            RuntimeIn::Dial(dial) => self.dial(cx, &dial, Lookups::Travel),
            RuntimeIn::Query(query) => self.query(cx, query),
            RuntimeIn::Resolved(query) => self.resolved(cx, *query),
            RuntimeIn::Review(review) => self.review(cx, review),
            RuntimeIn::Serve(serve) => self.serve(cx, &serve),
            RuntimeIn::CheckHealth(service) => self.check_health(cx, from, &service),
            RuntimeIn::Listed(container, duty, listing) => {
                self.listed(cx, (container, duty), listing)
            }
            RuntimeIn::Fault(fault) => self.fault(cx, *fault),
            RuntimeIn::Timer(RuntimeTimer::Exit(container, ticket)) => {
                self.process_ends(cx, container, ticket);
            }
            RuntimeIn::Timer(RuntimeTimer::Done(container, ticket)) => {
                self.requests_done(cx, container, ticket);
            }
            RuntimeIn::Timer(RuntimeTimer::Pulled(pull)) => self.pulled(cx, pull),
            RuntimeIn::Timer(RuntimeTimer::Relist(container, duty, ticket)) => {
                self.relist(cx, (container, duty), ticket)
            }
        }
    }

    /// The machine loses power: only the disk is left.
    pub fn crash(&mut self) {
        self.sandboxes.clear();
        self.containers.clear();
        self.asking.clear();
        self.steady.clear();
        self.rules = Arc::default();
        self.memory = service_routing::Memory::default();
        self.names = dns_resolver::Cache::default();
        self.untold.clear();
        self.images.crash();
        self.daemon_up = true;
        self.told_scarce = false;
    }

    /// The machine gets an empty disk; numbers are not given twice all the same.
    pub fn wipe(&mut self) {
        self.images = Images::default();
    }

    /// Whether containerd is there: without it containers run on, and none is started or stopped.
    #[must_use]
    pub fn daemon_up(&self) -> bool {
        self.daemon_up
    }

    /// How many containers run, for the census.
    #[must_use]
    pub fn running(&self) -> usize {
        self.containers.values().filter(|process| process.is_running()).count()
    }

    /// The rules of a Service in the machine's kernel.
    #[must_use]
    pub fn rules(&self, service: &ObjectKey) -> Option<&ServiceRules> {
        self.rules.get(service)
    }

    /// How long records of the cluster's DNS may be kept.
    #[must_use]
    pub fn dns_ttl(&self) -> crate::kernel::Span {
        self.config.dns_ttl
    }

    /// Answers the kubelet after `span`.
    fn reply(&self, cx: &mut Cx<'_>, span: crate::kernel::Span, reply: RuntimeReply) {
        cx.hand_over(self.machine.kubelet, span, KubeletIn::Runtime(reply));
    }

    /// Tells the kubelet something it did not ask for, as soon as containerd is there to tell it.
    fn announce(&mut self, cx: &mut Cx<'_>, reply: RuntimeReply) {
        if self.daemon_up {
            self.reply(cx, self.config.call, reply);
        } else {
            self.untold.push(reply);
        }
    }

    fn next_id(&mut self) -> u32 {
        self.last_id += 1;
        self.last_id
    }
}
