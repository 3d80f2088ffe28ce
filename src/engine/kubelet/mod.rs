//! The kubelet: runs the pods bound to its node and reports their status to the API server.
//!
//! It watches the pods of its node. For each it has a worker that does one thing at a time: make
//! the sandbox, fetch an image, make and start a container; after that it listens to what the
//! runtime tells, probes, reports, starts again what ended, and ends what is to end.
//!
//! Nothing here runs at an interval without need: relists, retries and back-offs are timers that
//! are armed only while something is pending, at the moments the real kubelet would look.
//!
//! | file | what lives there |
//! |---|---|
//! | `config` `kube_reserved_settings` | defaults; what distinguishes a node |
//! | `pod_worker_context` | what all workers share: the API, the runtime, events |
//! | `pod_worker_state` | what is remembered of one pod |
//! | `pod_updates` | pods come, change and go |
//! | `initial_state_from_dump` | what a kubelet remembers that was at work before the run began |
//! | `admission` `unsupported_features` | whether a pod can run here; what no machine has by itself |
//! | `sync_pod` | what to do next for a pod |
//! | `volume_mounts` `config_volume_refresh` | ConfigMaps and Secrets as files: FailedMount; files that follow them |
//! | `start_container` | the steps of starting a container |
//! | `image_puller` | serial image pulls |
//! | `container_env_vars` `run_as_non_root` | environment variables, `runAsNonRoot`: CreateContainerConfigError |
//! | `config_data_cache` | the ConfigMaps and Secrets that pods refer to |
//! | `post_start` | postStart |
//! | `static_pods` | static pods |
//! | `network_readiness` | pod network readiness |
//! | `pod_termination` | graceful pod termination, with preStop |
//! | `eviction_policy` `eviction_manager` | node-pressure eviction: the rules; the eviction manager |
//! | `resize` | in-place pod resize |
//! | `restart_all_containers` | `RestartAllContainers`, triggered by a container's restart rule |
//! | `node_shutdown` | graceful node shutdown |
//! | `pleg` | the pod lifecycle event generator (PLEG) |
//! | `probes` `probe_thresholds` | probes |
//! | `sleeping_probes` `probe_schedule` | probes that can only succeed are not played; the order of ticks |
//! | `status_manager` | the status manager |
//! | `compute_pod_phase` `restart_policy` `container_status` `pod_status` | status computation, as pure functions |
//! | `go_list_format` | Go's formatting of lists |
//! | `client_certificate_rotation` | the client certificate and its expiry |
//! | `node_registration` `node_lease` `node_status` | the Node object and its Lease; node status updates |
//! | `pvc_mount_checks` | whether a pod's claims are bound, reachable and attached |
//!
//! Layer: 3
//! Imports: kernel, api, programs, wire, client

mod admission;
mod client_certificate_rotation;
mod compute_pod_phase;
mod config;
mod config_data_cache;
mod config_volume_refresh;
mod container_env_vars;
mod container_status;
mod eviction_manager;
pub mod eviction_policy;
mod go_list_format;
mod image_puller;
mod initial_state_from_dump;
mod kube_reserved_settings;
mod network_readiness;
mod node_lease;
mod node_registration;
mod node_shutdown;
mod node_status;
mod pleg;
mod pod_status;
mod pod_termination;
mod pod_updates;
mod pod_worker_context;
mod pod_worker_state;
mod post_start;
mod probe_schedule;
mod probe_thresholds;
mod probes;
mod pvc_mount_checks;
mod resize;
mod restart_all_containers;
mod restart_policy;
mod run_as_non_root;
mod sleeping_probes;
mod start_container;
mod static_pods;
mod status_manager;
mod sync_pod;
mod unsupported_features;
mod volume_mounts;

#[doc(hidden)]
pub use crate::aliases::kubelet::*;

use std::sync::Arc;

use crate::api::{Node, ObjectKey, Pod, Time, Uid};
use crate::client::{Incoming, Informer, InformerId};
use crate::kernel::{OrderedMap, Shared, Slot, Start};
use crate::wire::Cx;
use crate::wire::api::{FieldSelector, Scope};
use crate::wire::cri::{CriCall, RuntimeReply, SandboxInfo};
use crate::wire::kubelet_messages::{KubeletIn, KubeletTimer};

pub use admission::{Rejection, Requests, admit};
pub use compute_pod_phase::{has_started, is_sidecar, pod_phase};
pub use config::{Config, NodeFacts, SETTINGS};
pub use container_status::{About, Known, container_status};
use pod_worker_context::{Hub, Tag};
use pod_worker_state::Worker;
pub use probe_thresholds::Thresholds;
pub use restart_policy::{LastRun, should_restart};
pub use start_container::container_name;

const PODS: InformerId = InformerId(0);
const OWN_NODE: InformerId = InformerId(1);

/// The actor.
#[derive(Clone, Debug)]
pub struct Kubelet {
    hub: Hub,
    informer: Informer<Pod>,
    own_node: Informer<Node>,
    pods: OrderedMap<Uid, Shared<Worker>>,
    /// No less than what they ask for together; none when it has to be added up anew.
    asked_at_most: Option<Requests>,
    /// What the runtime has, from a list that was not taken over yet.
    found: Option<Box<[SandboxInfo]>>,
    /// On disk: the manifests in the folder for static pods, by the names that the pods have here.
    manifests: OrderedMap<ObjectKey, Arc<Pod>>,
    /// The runtime's containers are known, so that static pods can run.
    reads_manifests: bool,
    /// Both the pods and the runtime's containers are known.
    live: bool,
}

impl Kubelet {
    /// The kubelet of the node that `facts` describe; it reaches the API through `balancer`.
    #[must_use]
    pub fn new(config: Arc<Config>, facts: Arc<NodeFacts>, balancer: Slot) -> Self {
        let field = Some(FieldSelector::NodeName(facts.name.clone()));
        let informer = Informer::new(PODS).within(Scope { field, ..Scope::default() });
        let field = Some(FieldSelector::Name(facts.name.clone()));
        let own_node = Informer::new(OWN_NODE).within(Scope { field, ..Scope::default() });
        Kubelet {
            hub: Hub::new(config, facts, balancer),
            informer,
            own_node,
            pods: OrderedMap::new(),
            asked_at_most: None,
            found: None,
            manifests: OrderedMap::new(),
            reads_manifests: false,
            live: false,
        }
    }

    /// Begins a life: connects, registers the node, asks the runtime what there is.
    pub fn start(&mut self, cx: &mut Cx<'_>, start: Start) {
        if self.hub.facts.registers {
            self.hub.start(cx, start);
        }
    }

    /// Handles one message.
    pub fn handle(&mut self, cx: &mut Cx<'_>, from: Slot, msg: KubeletIn) {
        match msg {
            KubeletIn::Api(reply) => self.hub.client.handle(cx, from, reply),
            KubeletIn::Client(timer) => self.hub.client.timer(cx, timer),
            // No real kubelet gets these, so they are no occasion to retry anything.
            KubeletIn::Runtime(
                reply @ (RuntimeReply::ProbeSteady { .. } | RuntimeReply::ProbesMayFail { .. }),
            ) => return self.runtime(cx, reply),
            KubeletIn::WakeProbes(_) => return self.hub.wake_probes(cx, None),
            KubeletIn::Runtime(reply) => self.runtime(cx, reply),
            KubeletIn::Scrape => {
                self.hub.scrapers.push(from);
                self.hub.cri(cx, CriCall::ListPodSandboxStats);
            }
            KubeletIn::Manifests => self.read_manifests(cx),
            KubeletIn::ShutDown => self.shut_down(cx),
            KubeletIn::Timer(timer) => self.timer(cx, timer),
        }
        self.drain(cx);
        if std::mem::take(&mut self.hub.reads_again) {
            self.read_manifests(cx);
        }
        self.look_for_network(cx);
        self.try_resizes(cx);
        if self.hub.needs_every_tick() {
            self.hub.wake_probes(cx, None);
        }
    }

    /// The process dies; containers go on without it.
    pub fn crash(&mut self) {
        self.hub.crash();
        self.informer.crash();
        self.own_node.crash();
        self.pods.clear();
        self.asked_at_most = None;
        self.found = None;
        self.reads_manifests = false;
        self.live = false;
    }

    /// Whether its machine is a node.
    #[must_use]
    pub fn registers(&self) -> bool {
        self.hub.facts.registers
    }

    /// The machine gets an empty disk: it is new, and nobody has set up its network yet.
    pub fn wipe(&mut self) {
        self.hub.network_is_set_up = false;
        self.hub.shown = client_certificate_rotation::Shown::default();
        self.manifests.clear();
        if self.hub.facts.stands {
            let facts = Arc::make_mut(&mut self.hub.facts);
            (facts.stands, facts.awaits_agent) = (false, true);
        }
    }

    /// Its node, as it would register it.
    #[must_use]
    pub fn fresh_node(&self) -> Node {
        self.hub.fresh_node(Time::default())
    }

    /// What distinguishes its node.
    #[must_use]
    pub fn facts(&self) -> &NodeFacts {
        &self.hub.facts
    }

    /// The name of its node.
    #[must_use]
    pub fn node(&self) -> &crate::api::Str {
        &self.hub.facts.name
    }

    fn drain(&mut self, cx: &mut Cx<'_>) {
        while let Some(incoming) = self.hub.client.next() {
            match incoming {
                Incoming::Answer { tag: Tag::Status(uid), result } => {
                    self.with(cx, uid, |hub, cx, worker| hub.status_written(cx, worker, result));
                }
                Incoming::Answer { tag: Tag::Remove(uid), result } => {
                    self.with(cx, uid, |hub, cx, worker| hub.removed(cx, worker, result));
                }
                Incoming::Answer { tag: Tag::Mirror(uid), result } => {
                    self.with(cx, uid, |hub, cx, worker| hub.mirror_made(cx, worker, result));
                }
                Incoming::Answer { tag: Tag::MirrorGone, .. } => {}
                Incoming::Answer { tag: Tag::Node(about), result } => {
                    self.hub.node_answer(cx, about, result);
                }
                Incoming::Answer { tag: Tag::Source(number), result } => {
                    if let Some(pod) = self.hub.source_answer(cx.now(), number, result) {
                        self.with(cx, pod, Hub::source_read);
                    }
                }
                Incoming::Feed(PODS, feed) => {
                    let deltas = self.informer.apply(feed);
                    if self.live {
                        deltas.for_each(|delta| self.pod_changed(cx, delta));
                    } else {
                        self.take_over(cx);
                    }
                }
                Incoming::Feed(OWN_NODE, feed) => {
                    let deltas = self.own_node.apply(feed);
                    deltas.for_each(|delta| self.hub.own_node_seen(cx, &delta));
                }
                Incoming::Events(input) => {
                    self.hub.recorder.handle(cx, &mut self.hub.client, input);
                }
                Incoming::Feed(..) | Incoming::Leader(_) => {}
            }
        }
    }

    fn runtime(&mut self, cx: &mut Cx<'_>, reply: RuntimeReply) {
        match reply {
            RuntimeReply::Sandbox { pod, sandbox, ip } => {
                self.with(cx, pod, |hub, cx, worker| hub.sandbox_runs(cx, worker, (sandbox, ip)));
            }
            RuntimeReply::SandboxStopped { pod, .. } => {
                self.with(cx, pod, |hub, cx, worker| hub.sandbox_stopped(cx, worker));
            }
            RuntimeReply::Image { pod, index, present } => {
                self.with(cx, pod, |hub, cx, worker| hub.image_known(cx, worker, (index, present)));
            }
            RuntimeReply::Pulled { pod, index, result } => {
                self.hub.pull_over(cx);
                self.with(cx, pod, |hub, cx, worker| hub.pulled(cx, worker, (index, result)));
            }
            RuntimeReply::Created { pod, index, container } => {
                self.with(cx, pod, |hub, cx, worker| hub.created(cx, worker, (index, container)));
            }
            RuntimeReply::Started { pod, container, error } => {
                self.with(cx, pod, |hub, cx, worker| hub.started(cx, worker, (container, error)));
            }
            RuntimeReply::Changed { pod, container, state } => {
                // A list that waits for the API server must not grow stale meanwhile.
                let listed = self.found.iter_mut().flatten().flat_map(|own| &mut own.containers);
                listed.filter(|own| own.id == container).for_each(|own| own.state = state);
                self.with(cx, pod, |hub, cx, worker| hub.changed(cx, worker, (container, state)));
            }
            RuntimeReply::LastWords { pod, container, code, words } => {
                self.with(cx, pod, |_, _, worker| worker.hear(container, code, words));
            }
            RuntimeReply::Resized { pod, error } => {
                self.with(cx, pod, |hub, cx, worker| hub.resized(cx, worker, error));
            }
            RuntimeReply::Probed { pod, container, probe, outcome } => {
                let found = (container, probe, outcome);
                self.with(cx, pod, |hub, cx, worker| hub.probed(cx, worker, found));
            }
            RuntimeReply::ProbeSteady { pod, container, probe, at } => {
                self.probe_is_steady(cx, (pod, container, probe), at);
            }
            RuntimeReply::ProbesMayFail { pod, before_calls } => {
                self.probes_may_fail(cx, pod, before_calls);
            }
            RuntimeReply::HookEnded { pod, container, hook, outcome } => {
                let ended = (container, hook, outcome);
                self.with(cx, pod, |hub, cx, worker| hub.hook_ended(cx, worker, ended));
            }
            RuntimeReply::List(list) => {
                self.hub.wake_probes(cx, None);
                self.found = Some(list);
                self.take_over(cx);
            }
            RuntimeReply::Stats(samples) => self.hub.send_samples(cx, &samples),
            RuntimeReply::Scarce => self.scarce(cx),
            RuntimeReply::NodeUse(found) => self.node_used(cx, &found),
            RuntimeReply::Unavailable => self.hub.runtime_lost(cx),
            // Before that, the kubelet's own first question brings the answer.
            RuntimeReply::Available if self.hub.node.begun => self.hub.runtime_back(cx),
            RuntimeReply::Available => {}
        }
    }

    fn timer(&mut self, cx: &mut Cx<'_>, timer: KubeletTimer) {
        match timer {
            KubeletTimer::Relist => self.relist(cx),
            KubeletTimer::Pod(pod, ticket) => self.with(cx, pod, |hub, cx, worker| {
                if worker.wake.rings(ticket) {
                    hub.sync(cx, worker);
                }
            }),
            KubeletTimer::Probe(pod, container, probe) => {
                self.probe_timer(cx, (pod, container, probe));
            }
            KubeletTimer::SyncStatuses(ticket) => self.sync_statuses(cx, ticket),
            KubeletTimer::Eviction(ticket) => self.eviction_due(cx, ticket),
            KubeletTimer::ShutDown(ticket) => self.shutdown_due(cx, ticket),
            KubeletTimer::Certificate(ticket) => self.hub.certificate_due(cx, ticket),
            KubeletTimer::Lease(ticket) => self.hub.lease_due(cx, ticket),
            KubeletTimer::NodeStatus(ticket) => self.hub.node_status_due(cx, ticket),
            KubeletTimer::Register(ticket) => {
                if self.hub.register_due(cx, ticket) {
                    self.hub.client.inform(cx, &self.informer);
                    self.hub.client.inform(cx, &self.own_node);
                }
            }
        }
    }

    /// Lets something happen to one pod; a pod that is over is forgotten after it.
    fn with(
        &mut self,
        cx: &mut Cx<'_>,
        pod: Uid,
        act: impl FnOnce(&mut Hub, &mut Cx<'_>, &mut Worker),
    ) {
        let Some(worker) = self.pods.get_mut(&pod) else { return };
        act(&mut self.hub, cx, worker);
        if self.hub.is_over(cx, worker) {
            self.hub.forget_mirror(cx, worker);
            self.pods.remove(&pod);
            self.hub.sources.forget(pod);
        }
    }
}
