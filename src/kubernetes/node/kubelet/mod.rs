//! The kubelet: runs the pods bound to its node and reports their status to the API server.
//!
//! It watches the pods of its node. Each pod has a worker that takes one step at a time: create the sandbox,
//! pull an image, create and start a container. The worker then handles runtime events, runs probes, reports
//! status, and restarts or terminates containers.
//!
//! Nothing polls while idle: timers for relists, retries and backoffs are armed only while work is pending,
//! and fire when the real kubelet's would.
//!
//! | File | Contents |
//! |---|---|
//! | `config` `kube_reserved_settings` | configuration and node properties |
//! | `pod_worker_context` | the API client, runtime client and event recorder shared by all workers |
//! | `pod_worker_state` | per-pod state |
//! | `pod_updates` | pod additions, updates and deletions |
//! | `initial_state_from_dump` `dump_evidence` | kubelet state restored from a cluster dump |
//! | `admission` `unsupported_features` | pod admission; features that a plain Linux node lacks |
//! | `sync_pod` | computing the next action for a pod |
//! | `volumes/` | mounting and refreshing volumes |
//! | `containers/` | starting, changing and restarting containers |
//! | `static_pods` | static pods |
//! | `node_management/` | the Node object and its Lease, the certificate, eviction and shutdown |
//! | `pod_termination` | graceful pod termination, with preStop |
//! | `pleg` | the pod lifecycle event generator (PLEG) |
//! | `prober/` | startup, readiness and liveness probes |
//! | `status/` | computing and reporting the status of pods |

mod admission;
mod config;
mod containers;
mod dump_evidence;
mod initial_state_from_dump;
mod kube_reserved_settings;
mod node_management;
mod pleg;
mod pod_termination;
mod pod_updates;
mod pod_worker_context;
mod pod_worker_state;
mod prober;
mod static_pods;
mod status;
mod sync_pod;
mod unsupported_features;
mod volumes;

use node_management::client_certificate_rotation;
pub use node_management::eviction_policy;

use std::sync::Arc;

use crate::api::{Node, ObjectKey, Pod, Str, Time, Uid};
use crate::client::{Incoming, Informer, InformerId};
use crate::kernel::{OrderedMap, Shared, Slot, Span, StartReason};
use crate::wire::Cx;
use crate::wire::api::{FieldSelector, ListWatchScope};
use crate::wire::cri::{
    ContainerId, CriCall, ProbeKind, ProbeOutcome, RuntimeReply, SandboxInfo, SandboxList,
};
use crate::wire::kubelet_messages::{KubeletIn, KubeletTimer};
use crate::wire::node_machine_messages::RuntimeIn;

pub use admission::{AdmissionRejection, AdmissionRequests, check_pod_admission};
pub use config::{Config, NodeProperties, SETTINGS};
pub use containers::start_container::container_name;
pub use dump_evidence::DumpEvidence;
use pod_worker_context::{KubeletRequestTag, WorkerContext};
use pod_worker_state::PodWorker;
pub use prober::probe_thresholds::ProbeOutcomeCounter;
pub use status::compute_pod_phase::{has_any_container_started, is_sidecar, pod_phase};
pub use status::container_status::{ObservedContainer, PodStatusContext, container_status};
pub use status::restart_policy::{LastRun, should_restart};

const PODS: InformerId = InformerId(0);
const NODE: InformerId = InformerId(1);

/// The kubelet actor of one node.
#[derive(Clone, Debug)]
pub struct Kubelet {
    worker_cx: WorkerContext,
    informer: Informer<Pod>,
    node_informer: Informer<Node>,
    pods: OrderedMap<Uid, Shared<PodWorker>>,
    /// An upper bound on the total requests of all pods, or `None` if it must be recomputed.
    requests_upper_bound: Option<AdmissionRequests>,
    /// The sandboxes that the runtime listed. They are kept here until the kubelet has matched them with its
    /// pods.
    listed_sandboxes: Option<Box<[SandboxInfo]>>,
    /// The static pod manifests on disk, keyed by pod name on this node.
    manifests: OrderedMap<ObjectKey, Arc<Pod>>,
    /// Whether the runtime's containers have been listed, so static pods can start.
    reads_manifests: bool,
    /// Whether both the pods and the runtime's containers have been listed.
    is_synced: bool,
    /// Whether the runtime was told that its Node is deleted. It is kept across a kubelet crash, so that the restarted
    /// kubelet tells the runtime when the Node is registered again.
    has_reported_deletion: bool,
}

impl Kubelet {
    /// Creates the kubelet for a node. It connects to the API server through `balancer`.
    pub fn new(config: Arc<Config>, facts: Arc<NodeProperties>, balancer: Slot) -> Self {
        let field = Some(FieldSelector::NodeName(facts.name.clone()));
        let informer =
            Informer::new(PODS).within(ListWatchScope { field, ..ListWatchScope::default() });
        let field = Some(FieldSelector::Name(facts.name.clone()));
        let node_informer =
            Informer::new(NODE).within(ListWatchScope { field, ..ListWatchScope::default() });
        Kubelet {
            worker_cx: WorkerContext::new(config, facts, balancer),
            informer,
            node_informer,
            pods: OrderedMap::new(),
            requests_upper_bound: None,
            listed_sandboxes: None,
            manifests: OrderedMap::new(),
            reads_manifests: false,
            is_synced: false,
            has_reported_deletion: false,
        }
    }

    /// Starts the process: connects, registers the node and lists the runtime's sandboxes.
    pub fn start(&mut self, cx: &mut Cx<'_>, start: StartReason) {
        if self.worker_cx.facts.registers {
            self.worker_cx.start(cx, start);
        }
    }

    pub fn handle(&mut self, cx: &mut Cx<'_>, from: Slot, msg: KubeletIn) {
        match msg {
            KubeletIn::Api(reply) => self.worker_cx.client.handle(cx, from, reply),
            KubeletIn::Client(timer) => self.worker_cx.client.timer(cx, timer),
            // These messages exist only in the simulator, so they must not trigger retries.
            KubeletIn::Runtime(
                reply @ (RuntimeReply::ProbeSteady { .. } | RuntimeReply::ProbesMayFail { .. }),
            ) => return self.handle_runtime_reply(cx, reply),
            KubeletIn::WakeProbes(_) => return self.worker_cx.wake_probes(cx, None),
            KubeletIn::Runtime(reply) => self.handle_runtime_reply(cx, reply),
            KubeletIn::Scrape => {
                self.worker_cx.scrapers.push(from);
                self.worker_cx.call_runtime(cx, CriCall::ListPodSandboxStats);
            }
            KubeletIn::Manifests => self.sync_static_pod_manifests(cx),
            KubeletIn::ShutDown => self.shut_down(cx),
            KubeletIn::Timer(timer) => self.handle_timer(cx, timer),
        }
        self.drain_client(cx);
        if std::mem::take(&mut self.worker_cx.reread_manifests) {
            self.sync_static_pod_manifests(cx);
        }
        self.resync_if_network_ready(cx);
        self.retry_pending_resizes(cx);
        if self.worker_cx.needs_every_tick() {
            self.worker_cx.wake_probes(cx, None);
        }
    }

    /// Kills the kubelet process. Containers keep running.
    pub fn crash(&mut self) {
        self.worker_cx.crash();
        self.informer.crash();
        self.node_informer.crash();
        self.pods.clear();
        self.requests_upper_bound = None;
        self.listed_sandboxes = None;
        self.reads_manifests = false;
        self.is_synced = false;
    }

    /// Handles a start of the container runtime. If the runtime restarts while the kubelet is also down, this
    /// is recorded as a reboot of the machine.
    pub fn on_runtime_start(&mut self, start: StartReason) {
        self.worker_cx.has_rebooted |=
            start == StartReason::Restart && !self.worker_cx.node.started;
    }

    /// Takes the machine out of the load balancers while its Node does not exist.
    ///
    /// Simplified: the machine stops answering their health checks. Upstream, the cloud's service controller
    /// updates their backends, even if the kubelet does not see the deletion.
    /// Source: kubernetes/cloud-provider:controllers/service/controller.go `syncNodes`.
    fn report_node_deletion(&mut self, cx: &mut Cx<'_>, is_deleted: bool) {
        if self.has_reported_deletion != is_deleted {
            self.has_reported_deletion = is_deleted;
            let message = RuntimeIn::NodeChanged { is_deleted };
            cx.hand_over(self.worker_cx.facts.runtime, Span::ZERO, message);
        }
    }

    /// Whether the machine registers as a Node.
    pub fn registers(&self) -> bool {
        self.worker_cx.facts.registers
    }

    /// Erases the disk, including the network configuration, as on a new machine.
    pub fn wipe(&mut self) {
        self.worker_cx.network_is_set_up = false;
        self.worker_cx.certificate = client_certificate_rotation::ClientCertificate::default();
        self.manifests.clear();
        if self.worker_cx.facts.stands {
            let facts = Arc::make_mut(&mut self.worker_cx.facts);
            (facts.stands, facts.awaits_agent) = (false, true);
        }
    }

    /// The Node object that this kubelet would register.
    pub fn fresh_node(&self) -> Node {
        self.worker_cx.initial_node(Time::default())
    }

    /// The properties of the node.
    pub fn facts(&self) -> &NodeProperties {
        &self.worker_cx.facts
    }

    /// For memory, disk and PIDs, the time at which pressure was last observed, if that pressure has since
    /// ended.
    pub fn past_shortages(&self) -> [Option<crate::kernel::SimTime>; 3] {
        self.worker_cx.pressure.past_shortages()
    }

    /// Names a running container of the pod whose liveness probe has only ever failed, or is killing it.
    pub fn failing_liveness_probe(&self, pod: Uid) -> Option<Str> {
        let worker = self.pods.get(&pod)?;
        let index = worker.container_indexes().find(|index| {
            let record = worker.container_record(*index);
            (record.is_running() || record.replacing)
                && record.probes.as_ref().is_some_and(|probes| probes.liveness.is_failing())
        })?;
        Some(sync_pod::container_name_at(worker, index))
    }

    /// Whether the kubelet knows of this pod.
    pub fn has_pod(&self, pod: Uid) -> bool {
        self.pods.contains_key(&pod)
    }

    /// Whether a container runs and has passed its probes, even if the pod's status does not say so yet.
    pub fn is_container_ready(&self, pod: Uid, name: &str) -> bool {
        let Some(worker) = self.pods.get(&pod) else { return false };
        worker.container_indexes().any(|index| {
            let record = worker.container_record(index);
            record.is_running()
                && record.started
                && record.ready
                && !self.worker_cx.has_dead_process(&worker.pod)
                && sync_pod::container_name_at(worker, index) == name
        })
    }

    /// The node name.
    pub fn node(&self) -> &crate::api::Str {
        &self.worker_cx.facts.name
    }

    fn drain_client(&mut self, cx: &mut Cx<'_>) {
        while let Some(incoming) = self.worker_cx.client.next() {
            match incoming {
                Incoming::Answer { tag: KubeletRequestTag::Status(uid), result } => {
                    self.with_worker(cx, uid, |worker_cx, cx, worker| {
                        worker_cx.on_status_written(cx, worker, result)
                    });
                }
                Incoming::Answer { tag: KubeletRequestTag::Remove(uid), result } => {
                    self.with_worker(cx, uid, |worker_cx, cx, worker| {
                        worker_cx.on_pod_delete_response(cx, worker, result)
                    });
                }
                Incoming::Answer { tag: KubeletRequestTag::Mirror(uid), result } => {
                    self.with_worker(cx, uid, |worker_cx, cx, worker| {
                        worker_cx.on_mirror_created(cx, worker, result)
                    });
                }
                Incoming::Answer { tag: KubeletRequestTag::DeleteMirror, .. } => {}
                Incoming::Answer { tag: KubeletRequestTag::Node(tag), result } => {
                    self.worker_cx.on_node_response(cx, tag, result);
                }
                Incoming::Answer { tag: KubeletRequestTag::Source(number), result } => {
                    if let Some(pod) = self.worker_cx.on_source_response(cx.now(), number, result) {
                        self.with_worker(cx, pod, WorkerContext::on_source_read);
                    }
                }
                Incoming::Feed(PODS, feed) => {
                    let deltas = self.informer.apply(feed);
                    if self.is_synced {
                        deltas.for_each(|delta| self.on_pod_event(cx, delta));
                    } else {
                        self.reconcile_with_runtime(cx);
                    }
                }
                Incoming::Feed(NODE, feed) => {
                    let deltas = self.node_informer.apply(feed);
                    for delta in deltas {
                        self.worker_cx.on_node_update(cx, &delta);
                        self.report_node_deletion(cx, delta.new.is_none());
                    }
                }
                Incoming::Events(input) => {
                    self.worker_cx.recorder.handle(cx, &mut self.worker_cx.client, input);
                }
                Incoming::Feed(..) | Incoming::Leader(_) => {}
            }
        }
    }

    fn handle_runtime_reply(&mut self, cx: &mut Cx<'_>, reply: RuntimeReply) {
        match reply {
            RuntimeReply::Sandbox { pod, sandbox, ip } => {
                self.notify_worker(cx, pod, (sandbox, ip), WorkerContext::on_sandbox_started);
            }
            RuntimeReply::SandboxStopped { pod, .. } => {
                self.with_worker(cx, pod, WorkerContext::on_sandbox_stopped);
            }
            RuntimeReply::Image { pod, index, present } => {
                self.notify_worker(cx, pod, (index, present), WorkerContext::on_image_status);
            }
            RuntimeReply::Pulled { pod, index, result } => {
                self.worker_cx.on_pull_finished(cx);
                self.notify_worker(cx, pod, (index, result), WorkerContext::on_image_pulled);
            }
            RuntimeReply::Created { pod, index, container } => {
                let reply = (index, container);
                self.notify_worker(cx, pod, reply, WorkerContext::on_container_created);
            }
            RuntimeReply::Started { pod, container, error } => {
                let reply = (container, error);
                self.notify_worker(cx, pod, reply, WorkerContext::on_container_started);
            }
            RuntimeReply::Changed { pod, container, state } => {
                // Keep the sandbox list up to date while waiting for the API server.
                let sandboxes = self.listed_sandboxes.iter_mut().flatten();
                let listed = sandboxes.flat_map(|sandbox| &mut sandbox.containers);
                listed.filter(|info| info.id == container).for_each(|info| info.state = state);
                let reply = (container, state);
                self.notify_worker(cx, pod, reply, WorkerContext::on_container_changed);
            }
            RuntimeReply::LastWords { pod, container, code, words: message } => {
                self.with_worker(cx, pod, |_, _, worker| {
                    worker.set_termination_message(container, code, message)
                });
            }
            RuntimeReply::LeaseLost { pod } => self.worker_cx.lost_leases.push(pod),
            RuntimeReply::DeadProcesses(pods) => self.on_dead_processes(cx, pods),
            RuntimeReply::Resized { pod, error } => {
                self.notify_worker(cx, pod, error, WorkerContext::on_resized);
            }
            RuntimeReply::Probed { pod, container, probe, outcome } => {
                self.on_probed(cx, pod, container, probe, outcome, Str::new());
            }
            RuntimeReply::ProbeFailed { pod, container, probe, output } => {
                self.on_probed(cx, pod, container, probe, ProbeOutcome::Unhealthy, output);
            }
            RuntimeReply::ProbeSteady { pod, container, probe, at } => {
                self.on_probe_steady(cx, (pod, container, probe), at);
            }
            RuntimeReply::ProbesMayFail { pod, before_calls } => {
                self.on_probes_may_fail(cx, pod, before_calls);
            }
            RuntimeReply::HookEnded { pod, container, hook, outcome } => {
                self.with_worker(cx, pod, |worker_cx, cx, worker| {
                    worker_cx.on_hook_finished(cx, worker, container, hook, outcome);
                });
            }
            RuntimeReply::List(sandboxes) => {
                let list = SandboxList { sandboxes, unknown_exits: Box::default() };
                self.on_sandboxes_listed(cx, list);
            }
            RuntimeReply::ListAfterReboot(list) => self.on_sandboxes_listed(cx, *list),
            RuntimeReply::Stats(samples) => self.worker_cx.send_samples(cx, &samples),
            RuntimeReply::Scarce => self.on_resources_low(cx),
            RuntimeReply::NodeUse(usage) => self.on_node_usage(cx, &usage),
            RuntimeReply::Unavailable => self.worker_cx.on_runtime_unavailable(cx),
            RuntimeReply::Unresponsive => self.worker_cx.on_runtime_unresponsive(cx),
            // If the kubelet has not started yet, nothing needs to be done, because it lists the sandboxes
            // on startup.
            RuntimeReply::Available if !self.worker_cx.node.started => {}
            RuntimeReply::Available => self.worker_cx.on_runtime_available(cx),
        }
    }

    fn on_probed(
        &mut self,
        cx: &mut Cx<'_>,
        pod: Uid,
        container: ContainerId,
        probe: ProbeKind,
        outcome: ProbeOutcome,
        output: Str,
    ) {
        self.with_worker(cx, pod, |worker_cx, cx, worker| {
            worker_cx.on_probe_result(cx, worker, container, probe, outcome, output);
        });
    }

    fn notify_worker<T>(
        &mut self,
        cx: &mut Cx<'_>,
        pod: Uid,
        reply: T,
        handler: impl FnOnce(&mut WorkerContext, &mut Cx<'_>, &mut PodWorker, T),
    ) {
        self.with_worker(cx, pod, |worker_cx, cx, worker| handler(worker_cx, cx, worker, reply));
    }

    fn handle_timer(&mut self, cx: &mut Cx<'_>, timer: KubeletTimer) {
        match timer {
            KubeletTimer::Relist => self.relist(cx),
            KubeletTimer::Pod(pod, ticket) => self.with_worker(cx, pod, |worker_cx, cx, worker| {
                if worker.wake.rings(ticket) {
                    worker_cx.sync(cx, worker);
                }
            }),
            KubeletTimer::Probe(pod, container, probe) => {
                self.on_probe_timer(cx, (pod, container, probe));
            }
            KubeletTimer::SyncStatuses(ticket) => self.sync_statuses(cx, ticket),
            KubeletTimer::Eviction(ticket) => self.on_eviction_timer(cx, ticket),
            KubeletTimer::ShutDown(ticket) => self.on_shutdown_timer(cx, ticket),
            KubeletTimer::Certificate(ticket) => self.worker_cx.on_certificate_timer(cx, ticket),
            KubeletTimer::Lease(ticket) => self.worker_cx.on_lease_timer(cx, ticket),
            KubeletTimer::NodeStatus(ticket) => self.worker_cx.on_node_status_timer(cx, ticket),
            KubeletTimer::Register(ticket) => {
                if self.worker_cx.on_register_timer(cx, ticket) {
                    self.worker_cx.client.inform(cx, &self.informer);
                    self.worker_cx.client.inform(cx, &self.node_informer);
                }
            }
        }
    }

    /// Runs a closure on a pod's worker, then removes the worker if the pod has finished.
    fn with_worker(
        &mut self,
        cx: &mut Cx<'_>,
        pod: Uid,
        action: impl FnOnce(&mut WorkerContext, &mut Cx<'_>, &mut PodWorker),
    ) {
        let Some(worker) = self.pods.get_mut(&pod) else { return };
        action(&mut self.worker_cx, cx, worker);
        if worker.has_container_changes && worker.stage == pod_worker_state::PodStage::Active {
            worker.has_container_changes = false;
            self.worker_cx.sync(cx, worker);
        }
        if self.worker_cx.clean_up_if_finished(cx, worker) {
            self.worker_cx.clean_up_mirror(cx, worker);
            self.pods.remove(&pod);
            self.worker_cx.sources.unregister_pod(pod);
        }
    }
}
