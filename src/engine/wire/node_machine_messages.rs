//! Messages to a node's machine: CRI calls from its kubelet, rules from its proxy, client requests,
//! faults.
//!
//! The runtime's actor stands for everything on a node that lives below the two Kubernetes
//! processes: containerd, the containers and their processes, and the packet rules in the
//! machine's own kernel. So a dead kube-proxy leaves the last rules working, and a dead
//! containerd ([`RuntimeFault::Daemon`]) leaves the containers running, as on a real node; only a
//! crash of this actor is a crash of the machine.
//!
//! The CRI calls themselves stand in [`super::cri`].

mod app_model;

use std::sync::Arc;

use crate::api::{EndpointSlice, ObjectKey, Service, Str};
use crate::kernel::{Digest, SharedMap, Slot, Span, Ticket};

use super::admission_webhook_messages::Review;
use super::cri::{ContainerId, CriCall};
use super::dns::Query;
use super::gateway_routing_table::GatewayTable;
use super::ingress_routing_table::{IngressTable, Url};
use super::network_policy_table::{Caller, Policies};
use super::pod_api_calls::{Duty, Listing};

pub use app_model::{AppModel, AppSaid};

#[doc(hidden)]
pub use crate::aliases::wire_runtime::*;

/// The inbox of a node's machine.
#[derive(Clone, Debug)]
pub enum RuntimeIn {
    /// A CRI call of the node's kubelet; the answers are `cri::RuntimeReply`.
    Cri(CriCall),
    /// The node's proxy writes packet rules.
    Rules(Arc<Rules>),
    /// A client on (or before) this node opens a connection to a Service: the rules decide where
    /// it goes.
    Dial(Box<Dial>),
    /// Another machine's resolver asks a pod of DNS on this node.
    Query(Box<Query>),
    /// The answer to that.
    Resolved(Box<Query>),
    /// An API server calls a webhook in a pod on this node, or the program has had its time for that.
    Review(Box<Review>),
    /// A request arrives at the address of a pod on this node.
    Serve(Box<Serve>),
    /// A balancer outside asks whether this node takes connections to a Service; the answer is
    /// `TrafficIn::Healthy`, or none.
    CheckHealth(ObjectKey),
    /// What came of the calls of a container's program.
    Listed(ContainerId, Duty, Listing),
    /// Something goes wrong, or well again.
    Fault(Box<RuntimeFault>),
    /// A timer of the machine's own.
    Timer(RuntimeTimer),
}

/// The rules of all Services, as a run of `iptables-restore` leaves them in the machine's kernel.
///
/// Every node has the same ones, apart from when it learned of a change, so the nodes share them.
#[derive(Clone, Debug, Default)]
pub struct Rules {
    services: SharedMap<ObjectKey, Arc<ServiceRules>>,
    /// How many endpoints they name, ready or not.
    endpoints: usize,
    /// Another number for other objects behind the rules.
    mark: u64,
    /// Whom network policies let through; none where none plays a role.
    policies: Option<Arc<Policies>>,
    /// What ingress controllers on the node know; none where there is no Ingress.
    ingress_rules: Option<Arc<IngressTable>>,
    /// What controllers of the Gateway API on the node know; none where nobody uses it.
    gateways: Option<Arc<GatewayTable>>,
}

impl Rules {
    /// The rules of a Service.
    #[must_use]
    pub fn get(&self, service: &ObjectKey) -> Option<&ServiceRules> {
        self.services.get(service).map(AsRef::as_ref)
    }

    /// The same, to be kept.
    #[must_use]
    pub fn shared(&self, service: &ObjectKey) -> Option<&Arc<ServiceRules>> {
        self.services.get(service)
    }

    /// Writes the rules of a Service; none takes them away.
    pub fn set(&mut self, service: &ObjectKey, rules: Option<ServiceRules>) {
        let endpoints = rules.as_ref().map_or(0, |rules| rules.endpoints);
        let before = match rules {
            Some(rules) => self.services.insert(service.clone(), Arc::new(rules)),
            None => self.services.remove(service),
        };
        self.endpoints += endpoints;
        self.endpoints -= before.map_or(0, |before| before.endpoints);
    }

    /// Whom network policies let through; none where none plays a role, or nobody enforces them.
    #[must_use]
    pub fn policies(&self) -> Option<&Policies> {
        self.policies.as_deref()
    }

    /// Writes whom network policies let through.
    pub fn set_policies(&mut self, policies: Arc<Policies>) {
        self.policies = Some(policies);
    }

    /// What the ingress controllers on this node know; none where there is no Ingress.
    #[must_use]
    pub fn ingress_rules(&self) -> Option<&IngressTable> {
        self.ingress_rules.as_deref()
    }

    /// Writes what the ingress controllers on this node know.
    pub fn set_ingress_rules(&mut self, ingress_rules: Arc<IngressTable>) {
        self.ingress_rules = Some(ingress_rules);
    }

    /// What controllers of the Gateway API on this node know; none where nobody uses it.
    #[must_use]
    pub fn gateways(&self) -> Option<&GatewayTable> {
        self.gateways.as_deref()
    }

    /// Writes what controllers of the Gateway API on this node know.
    pub fn set_gateways(&mut self, gateways: Arc<GatewayTable>) {
        self.gateways = Some(gateways);
    }

    /// How many endpoints they name, ready or not.
    #[must_use]
    pub const fn endpoints(&self) -> usize {
        self.endpoints
    }

    /// What the digest of a run sees of them.
    #[must_use]
    pub const fn mark(&self) -> u64 {
        self.mark
    }

    /// Says what the digest sees of them.
    pub fn set_mark(&mut self, mark: u64) {
        self.mark = mark;
    }
}

/// Where connections to one Service go: what the proxy made rules of.
///
/// The rules point at the slices instead of copying their endpoints; which endpoints are meant is
/// worked out when a connection comes.
#[derive(Clone, Debug)]
pub struct ServiceRules {
    /// The Service, for its ports.
    pub service: Arc<Service>,
    /// Its slices.
    pub slices: Vec<Arc<EndpointSlice>>,
    /// How many endpoints the slices name.
    pub endpoints: usize,
    /// How many of those are ready.
    pub ready: usize,
}

impl ServiceRules {
    /// Rules that lead to these slices.
    #[must_use]
    pub fn new(service: Arc<Service>, slices: Vec<Arc<EndpointSlice>>) -> Self {
        let all = || slices.iter().flat_map(|slice| &slice.endpoints);
        let ready = all().filter(|endpoint| endpoint.conditions.ready).count();
        let endpoints = slices.iter().map(|slice| slice.endpoints.len()).sum();
        ServiceRules { service, slices, endpoints, ready }
    }
}

/// Where a connection goes.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Target {
    /// The pod's address.
    pub address: Str,
    /// The pod's port.
    pub port: i32,
    /// `TCP`, `UDP` or `SCTP`.
    pub protocol: Str,
    /// The pod.
    pub pod: ObjectKey,
}

/// A client opens a connection to a Service.
#[derive(Clone, Debug)]
pub struct Dial {
    /// Whom to answer.
    pub client: Slot,
    /// The client's number for the request.
    pub request: u64,
    /// The Service.
    pub service: ObjectKey,
    /// Which port of it; 0 means the first.
    pub port: i32,
    /// Through which door it comes.
    pub door: EntryPoint,
    /// Which of the client's addresses it comes from, for Services that keep clients with their pods.
    pub source: u32,
    /// The pod on this node that calls; none for everybody else.
    pub pod: Option<ObjectKey>,
    /// What the client asks for: the pod that calls is the one that was asked, and if it is an ingress
    /// controller, `service` is whatever its rules name.
    pub url: Option<Arc<Url>>,
}

/// Through which door a connection to a Service comes.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum EntryPoint {
    /// From a pod or a node, by the Service's name.
    Inside,
    /// From outside where the Service has a door there, else from a pod inside.
    #[default]
    Any,
    /// From outside: through the address that a cloud gave it, or a port of any node.
    Outside,
    /// From outside to the port of this very node.
    NodePort,
}

/// A request at the address of a pod.
#[derive(Clone, Debug)]
pub struct Serve {
    /// Whom to answer.
    pub client: Slot,
    /// The client's number for the request.
    pub request: u64,
    /// Where it was sent.
    pub target: Target,
    /// Who sent it, where network policies play a role.
    pub from: Caller,
}

/// Something goes wrong on a machine, or well again. Sent from outside.
#[derive(Clone, Debug)]
pub enum RuntimeFault {
    /// Containers end at once.
    CrashContainer {
        /// Whose.
        pod: ObjectKey,
        /// Which of them; none means all that are no init containers.
        container: Option<Str>,
        /// The exit code.
        code: i32,
        /// Whether they are killed for using too much memory.
        oom: bool,
    },
    /// Images cannot be fetched (`true`), or can again.
    PullFails {
        /// Which image; none means every one.
        image: Option<Str>,
        /// Whether it fails from now on.
        fails: bool,
    },
    /// The processes of a pod behave in another way.
    Behave {
        /// Whose.
        pod: ObjectKey,
        /// How.
        change: Behaviour,
    },
    /// A program writes into its own layer, or into an emptyDir.
    Fill {
        /// Whose.
        pod: ObjectKey,
        /// Which emptyDir; none means the layer of its first container.
        volume: Option<Str>,
        /// How much more \[bytes\].
        bytes: u64,
    },
    /// Everything started from this image behaves so from its next start on.
    SetModel {
        /// The image.
        image: Str,
        /// The behaviour.
        model: Arc<AppModel>,
    },
    /// A program writes a file.
    Write {
        /// Whose.
        pod: ObjectKey,
        /// Which container; none means the first.
        container: Option<Str>,
        /// The file, as the program sees it.
        path: Str,
        /// What is in it then.
        text: Str,
    },
    /// containerd dies (`false`) or is back (`true`); containers are not touched.
    Daemon {
        /// Whether it answers.
        up: bool,
    },
}

/// How the processes of a pod change their behaviour.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Behaviour {
    /// Every answer takes longer by so much; zero ends it. Lasts over restarts of containers.
    Slow(Span),
    /// The readiness probe gets a bad answer. Lasts over restarts of containers.
    NotReady(bool),
    /// The process answers nothing, not even probes; a restart cures it.
    Hang(bool),
    /// The process burns so many thousandths of a CPU besides its work; a restart cures it.
    CpuLoad(u64),
    /// The process holds so much memory \[bytes\]; a restart cures it.
    Memory(u64),
    /// The process holds so much more memory than now \[bytes\]; a restart cures it.
    MoreMemory(u64),
    /// The process makes so many empty files in its own layer.
    MoreFiles(u64),
    /// The process starts so many others; a restart cures it.
    MoreProcesses(u64),
}

/// What the machine reminds itself of.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum RuntimeTimer {
    /// The process of a container ends, if the ticket is still valid.
    Exit(ContainerId, Ticket),
    /// Requests in a container are done.
    Done(ContainerId, Ticket),
    /// An image has been fetched.
    Pulled(u32),
    /// The watches of a container's program have ended, or it tries its lists again.
    Relist(ContainerId, Duty, Ticket),
}

impl RuntimeIn {
    /// The message's name, as traces and diagrams show it.
    #[must_use]
    pub fn label(&self) -> &'static str {
        match self {
            RuntimeIn::Cri(call) => call.label(),
            RuntimeIn::Rules(_) => "Rules",
            RuntimeIn::Dial(_) => "Dial",
            RuntimeIn::Query(_) => "DnsQuery",
            RuntimeIn::Resolved(_) => "DnsAnswer",
            RuntimeIn::Review(_) => "AdmissionReview",
            RuntimeIn::Serve(_) => "Serve",
            RuntimeIn::CheckHealth(_) => "CheckHealth",
            RuntimeIn::Listed(..) => "Listed",
            RuntimeIn::Fault(_) => "Fault",
            RuntimeIn::Timer(_) => "Timer",
        }
    }

    /// Folds what tells this message from another.
    pub fn digest(&self, digest: &mut Digest) {
        if let RuntimeIn::Fault(fault) = self
            && let RuntimeFault::Write { pod, container, path, text } = fault.as_ref()
        {
            digest.fold_content(&(pod, container, path, text));
        }
        match self {
            RuntimeIn::Cri(call) => call.digest(digest),
            RuntimeIn::Rules(rules) => digest.fold(rules.mark << 8 | 0xa1),
            RuntimeIn::Dial(dial) => digest.fold(dial.request << 8 | 0xa2),
            RuntimeIn::Serve(serve) => digest.fold(serve.request << 8 | 0xa3),
            RuntimeIn::Query(query) => digest.fold(query.dial.request << 8 | 0xa5),
            RuntimeIn::Resolved(query) => digest.fold(query.dial.request << 8 | 0xa6),
            RuntimeIn::Review(review) => review.digest(digest),
            RuntimeIn::CheckHealth(_) => digest.fold(0xa4),
            RuntimeIn::Listed(_, _, listing) => digest.fold((*listing as u64) << 8 | 0xa7),
            RuntimeIn::Fault(fault) => digest.fold(match fault.as_ref() {
                RuntimeFault::CrashContainer { .. } => 0xb1,
                RuntimeFault::PullFails { fails, .. } => 0xb2 | u64::from(*fails) << 8,
                RuntimeFault::Behave { .. } => 0xb3,
                RuntimeFault::SetModel { .. } => 0xb4,
                RuntimeFault::Fill { bytes, .. } => bytes << 8 | 0xb7,
                RuntimeFault::Daemon { up } => 0xb5 | u64::from(*up) << 8,
                RuntimeFault::Write { .. } => 0xb6,
            }),
            RuntimeIn::Timer(timer) => digest.fold(match timer {
                RuntimeTimer::Exit(container, _) => u64::from(container.0) << 8 | 0xc1,
                RuntimeTimer::Done(container, _) => u64::from(container.0) << 8 | 0xc2,
                RuntimeTimer::Pulled(pull) => u64::from(*pull) << 8 | 0xc3,
                RuntimeTimer::Relist(container, ..) => u64::from(container.0) << 8 | 0xc4,
            }),
        }
    }
}
