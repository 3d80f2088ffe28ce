//! Node registration, and the kubelet's API calls about its Node.
//!
//! Source: kubernetes/kubernetes:pkg/kubelet/{kubelet_node_status.go,nodestatus/setters.go}.

use std::sync::Arc;

use crate::api::node::{NodeAddress, NodeSpec, NodeStatus, NodeSystemInfo};
use crate::api::{
    Kind, Lease, Node, Object, ObjectKey, ObjectMeta, ObjectReference, Str, Time,
    well_known_constants,
};
use crate::client::{CallOptions, EventDetails};
use crate::kernel::{SimTime, Span, Timer, TimerToken};
use crate::wire::Cx;
use crate::wire::api::{ApiCall, ApiOk, Status, StatusReason};
use crate::wire::cri::CriCall;
use crate::wire::kubelet_messages::{KubeletIn, KubeletTimer};

use crate::kubelet::pod_worker_context::{KubeletRequestTag, WorkerContext};

/// Identifies the kind of a node-related API request.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum NodeRequestTag {
    Register,
    Fetch,
    Status,
    LeaseFetch,
    LeaseCreate,
    LeaseRenew,
    Devices,
    Certificate,
}

/// The state of node registration, status updates and Lease renewal.
#[derive(Clone, Debug, Default)]
pub(crate) struct NodeReporter {
    /// The latest Node received from the API server.
    pub(crate) node: Option<Arc<Node>>,
    /// Whether the Node has been deleted or is being deleted. `node` is then its last known state.
    pub(crate) is_deleted: bool,
    /// Whether this process has attempted to register.
    pub(crate) started: bool,
    register: Timer,
    register_tries: u32,
    pub(crate) status: Timer,
    pub(crate) status_tries: u32,
    /// A status sync is scheduled within the next ten seconds.
    pub(crate) sync_scheduled: bool,
    pub(crate) lease: Option<Arc<Lease>>,
    pub(crate) renew: Timer,
    /// Failed attempts of the current renewal.
    pub(crate) renew_tries: u32,
    /// Failed attempts to get or create the Lease.
    pub(crate) ensure_tries: u32,
    /// Whether this process has renewed the Lease at least once.
    pub(crate) renewed: bool,
    pub(crate) runtime_down_since: Option<SimTime>,
    /// Whether the runtime has hung since `runtime_down_since`.
    pub(crate) has_runtime_hung: bool,
    /// Whether this process has published the node's ResourceSlices.
    slices_published: bool,
    /// Whether the API server shows the node as ready; `None` before this process first reports.
    pub(crate) was_ready: Option<bool>,
    /// Whether the stored `Ready` condition was not `True` when this process sent its first report.
    pub(crate) was_unready_at_start: bool,
    /// Whether the node was cordoned when this kubelet process last checked.
    pub(crate) was_unschedulable: bool,
}

/// The number of attempts per heartbeat.
/// Source: kubernetes/kubernetes:pkg/kubelet/kubelet.go `nodeStatusUpdateRetry`;
/// kubernetes/component-helpers:apimachinery/lease/controller.go `maxUpdateRetries`.
pub(crate) const MAX_ATTEMPTS: u32 = 5;
/// The maximum backoff for registration and Lease creation.
/// Source: lease/controller.go, `maxBackoff`.
const RETRY_MAX: Span = Span::secs(7);
/// The initial backoff. Source: as for `RETRY_MAX`.
const RETRY_MIN: Span = Span::millis(100);

impl WorkerContext {
    /// The latest Node from the API server, or the initial one before registration.
    pub(crate) fn current_node(&self, now: Time) -> Arc<Node> {
        self.node.node.clone().unwrap_or_else(|| Arc::new(self.initial_node(now)))
    }

    /// Schedules registration after a random delay within `start_spread`.
    pub(crate) fn schedule_startup(&mut self, cx: &mut Cx<'_>) {
        let wait = self.random_delay(cx, self.config.start_spread);
        self.schedule_registration(cx, wait);
    }

    fn schedule_registration(&mut self, cx: &mut Cx<'_>, wait: Span) {
        self.node
            .register
            .arm(cx, wait, |ticket| KubeletIn::Timer(KubeletTimer::Register(ticket)).into());
    }

    /// Registers the node. Returns true on the first attempt of this process.
    pub(crate) fn on_register_timer(&mut self, cx: &mut Cx<'_>, ticket: TimerToken) -> bool {
        if !self.node.register.rings(ticket) {
            return false;
        }
        let first = !std::mem::replace(&mut self.node.started, true);
        if first {
            self.client.start(cx);
            self.call_runtime(cx, CriCall::ListPodSandbox);
            if !self.is_preexisting || self.facts.known.is_none() {
                self.record_node_event(cx, EventDetails::normal("Starting", "Starting kubelet."));
            }
            if self.is_preexisting {
                self.node.was_unschedulable =
                    self.facts.known.as_ref().is_some_and(|node| node.spec.unschedulable);
            } else {
                // Simplified: kubelets that are already running when the simulation starts skip this Event,
                // which saves one write per node.
                // Source: kubernetes/kubernetes:pkg/kubelet/cm/node_container_manager_linux.go.
                let message = "Updated Node Allocatable limit across pods";
                self.record_node_event(
                    cx,
                    EventDetails::normal("NodeAllocatableEnforced", message),
                );
            }
            self.renew_lease(cx);
        }
        let node = self.initial_node(Time(cx.now()));
        self.send_node_request(
            cx,
            NodeRequestTag::Register,
            ApiCall::Create { object: node.into() },
        );
        first
    }

    pub(crate) fn send_node_request(
        &mut self,
        cx: &mut Cx<'_>,
        tag: NodeRequestTag,
        call: ApiCall,
    ) {
        let options = CallOptions::heartbeat(self.config.node_status_update_frequency);
        self.client.call_with(cx, KubeletRequestTag::Node(tag), call, options);
    }

    pub(crate) fn record_node_event(&mut self, cx: &mut Cx<'_>, event: EventDetails) {
        let name = self.facts.name.clone();
        let reference = ObjectReference { kind: Kind::Node, name, ..ObjectReference::default() };
        self.recorder.record(cx, &mut self.client, &reference, event);
    }

    /// Records the `Rebooted` Event.
    ///
    /// Simplified: the Node's UID is used as the boot ID, as in `status.nodeInfo`, so the ID never changes.
    /// Source: kubernetes/kubernetes:pkg/kubelet/nodestatus/setters.go `MachineInfo`.
    fn record_reboot(&mut self, cx: &mut Cx<'_>, node: &Node) {
        let ObjectMeta { name, uid, .. } = &node.metadata;
        let message = format!("Node {name} has been rebooted, boot id: {uid}");
        self.record_node_event(cx, EventDetails::warning("Rebooted", message));
    }

    pub(crate) fn initial_node(&self, now: Time) -> Node {
        let facts = &self.facts;
        let mut status = NodeStatus {
            capacity: facts.capacity.clone(),
            allocatable: self.config.allocatable(&facts.capacity),
            addresses: vec![
                node_address("InternalIP", &facts.address),
                node_address("Hostname", &facts.name),
            ],
            node_info: NodeSystemInfo {
                kubelet_version: facts.kubelet_version.clone(),
                container_runtime_version: facts.runtime_version.clone(),
            },
            ..NodeStatus::default()
        };
        if self.config.node_declared_features {
            status.declared_features = crate::api::declared_features::DECLARED.into();
        }
        if let Some(existing) = &facts.known {
            status = NodeStatus { conditions: status.conditions, ..existing.status.clone() };
        }
        self.set_node_conditions(&mut status.conditions, now);
        Node {
            metadata: ObjectMeta {
                labels: facts.labels.clone(),
                ..ObjectMeta::named("", facts.name.clone())
            },
            spec: NodeSpec {
                pod_cidr: facts.pod_cidr.clone(),
                taints: facts.taints.clone(),
                ..NodeSpec::default()
            },
            status,
        }
    }

    pub(crate) fn on_node_response(
        &mut self,
        cx: &mut Cx<'_>,
        tag: NodeRequestTag,
        result: Result<ApiOk, Status>,
    ) {
        match tag {
            NodeRequestTag::Register | NodeRequestTag::Fetch => {
                self.on_register_response(cx, tag, result)
            }
            NodeRequestTag::Status => self.on_node_status_response(cx, result),
            NodeRequestTag::Certificate => self.on_csr_response(cx, result),
            NodeRequestTag::Devices => {
                // If publishing any ResourceSlice fails, all of them are published again.
                if result.is_err_and(|error| error.reason != StatusReason::AlreadyExists) {
                    self.node.slices_published = false;
                }
            }
            NodeRequestTag::LeaseFetch
            | NodeRequestTag::LeaseCreate
            | NodeRequestTag::LeaseRenew => {
                self.on_lease_response(cx, tag, result);
            }
        }
    }

    /// Publishes the node's devices once the node is registered.
    ///
    /// Simplified: upstream, each driver does this from a DaemonSet pod. Here drivers are ready immediately
    /// and never fail.
    /// Source: kubernetes/dynamic-resource-allocation:kubeletplugin, resourceslice.
    pub(crate) fn publish_resource_slices(&mut self, cx: &mut Cx<'_>) {
        if self.facts.devices.is_empty() || self.node.slices_published {
            return;
        }
        self.node.slices_published = true;
        let slices: Vec<Object> =
            self.facts.devices.iter().filter_map(|offer| offer.slice(&self.facts.name)).collect();
        for object in slices {
            self.send_node_request(cx, NodeRequestTag::Devices, ApiCall::Create { object });
        }
    }

    fn on_register_response(
        &mut self,
        cx: &mut Cx<'_>,
        tag: NodeRequestTag,
        result: Result<ApiOk, Status>,
    ) {
        match result {
            Ok(ApiOk::Object(Object::Node(node))) => {
                let complete = node.status.conditions.is_true(&well_known_constants::READY);
                // Record the reboot only if the Node already existed, because a new Node has no previous boot
                // ID.
                if std::mem::take(&mut self.has_rebooted) && tag == NodeRequestTag::Fetch {
                    self.record_reboot(cx, &node);
                }
                self.node.node = Some(node);
                self.node.register_tries = 0;
                if complete && tag == NodeRequestTag::Register {
                    self.on_node_status_posted(cx);
                } else {
                    self.post_node_status(cx);
                }
            }
            Err(status) if status.reason == StatusReason::AlreadyExists => {
                let key = ObjectKey::new("", self.facts.name.clone());
                self.send_node_request(
                    cx,
                    NodeRequestTag::Fetch,
                    ApiCall::Get { kind: Kind::Node, key },
                );
            }
            Ok(_) | Err(_) => {
                let wait = next_retry_delay(&mut self.node.register_tries);
                self.schedule_registration(cx, wait);
            }
        }
    }
}

fn node_address(kind: &'static str, address: &Str) -> NodeAddress {
    NodeAddress { kind: Str::from(kind), address: address.clone() }
}

/// Returns the delay before the next retry, using exponential backoff.
pub(crate) fn next_retry_delay(tries: &mut u32) -> Span {
    let wait = RETRY_MIN.saturating_mul(1 << (*tries).min(10)).min(RETRY_MAX);
    *tries += 1;
    wait
}
