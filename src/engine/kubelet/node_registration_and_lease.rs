//! Node registration and the node Lease, the kubelet's heartbeat.
//!
//! The Lease says "alive" each ten seconds and is small; the Node says how the node is, and is
//! written every five minutes or when something changed (`node_status`).
//!
//! Source: kubernetes/kubernetes:pkg/kubelet/{kubelet_node_status.go,nodestatus/setters.go},
//! kubernetes/component-helpers:apimachinery/lease/controller.go.

use std::sync::Arc;

use crate::api::node::{NodeAddress, NodeSpec, NodeStatus, NodeSystemInfo};
use crate::api::small_core_kinds::LeaseSpec;
use crate::api::{
    Kind, Lease, Node, Object, ObjectKey, ObjectMeta, ObjectReference, OwnerReference, Str, Time,
    well_known_constants,
};
use crate::client::{CallOptions, Told, jitter};
use crate::kernel::{SimTime, Span, Ticket, Timer};
use crate::wire::Cx;
use crate::wire::api::{ApiCall, ApiOk, Part, Status, StatusReason};
use crate::wire::cri::CriCall;
use crate::wire::kubelet_messages::{KubeletIn, KubeletTimer};

use super::pod_worker_context::{Hub, SPREAD, Tag};

/// What a call about the node was.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum NodeTag {
    Register,
    Fetch,
    Status,
    LeaseFetch,
    LeaseCreate,
    LeaseRenew,
    Devices,
    Certificate,
}

/// What the kubelet knows of its own node.
#[derive(Clone, Debug, Default)]
pub(super) struct NodeAgent {
    /// As the API server last showed it.
    pub(super) node: Option<Arc<Node>>,
    /// The life's work has begun: it tried to register.
    pub(super) begun: bool,
    register: Timer,
    register_tries: u32,
    pub(super) status: Timer,
    pub(super) status_tries: u32,
    /// The status is looked at within the next ten seconds.
    pub(super) looks_soon: bool,
    lease: Option<Arc<Lease>>,
    renew: Timer,
    /// How often the renewal under way has failed.
    renew_tries: u32,
    /// How often the Lease could neither be read nor made.
    ensure_tries: u32,
    /// It has renewed its Lease in this life.
    renewed: bool,
    /// Since when the runtime is silent.
    pub(super) runtime_silent: Option<SimTime>,
    /// Whether the devices of the machine are offered in this life.
    offers_devices: bool,
    /// Whether the API server shows the node as ready; none before the first report of this life.
    pub(super) was_ready: Option<bool>,
}

/// How often a heart-beat is tried before the next one is due.
/// Source: kubernetes/kubernetes:pkg/kubelet/kubelet.go `nodeStatusUpdateRetry`;
/// kubernetes/component-helpers:apimachinery/lease/controller.go `maxUpdateRetries`.
pub(super) const TRIES: u32 = 5;
/// Longest wait between two tries to register or to make the Lease.
/// Source: the same, `maxBackoff`.
const RETRY_MAX: Span = Span::secs(7);
/// First such wait. Source: the same.
const RETRY_MIN: Span = Span::millis(100);
/// Heart-beats are spread by up to 4 %. Source: the same, `leaseControllerJitter`.
const RENEW_JITTER_PERMILLE: u32 = 40;

impl Hub {
    /// The node as the API server last showed it, or as it will register.
    pub(super) fn own_node(&self, now: Time) -> Arc<Node> {
        self.node.node.clone().unwrap_or_else(|| Arc::new(self.fresh_node(now)))
    }

    /// The life begins within the spread of the cluster's machines.
    pub(super) fn begin(&mut self, cx: &mut Cx<'_>) {
        let wait = self.random_part(cx, self.config.start_spread);
        self.arm_register(cx, wait);
    }

    fn arm_register(&mut self, cx: &mut Cx<'_>, wait: Span) {
        self.node
            .register
            .arm(cx, wait, |ticket| KubeletIn::Timer(KubeletTimer::Register(ticket)).into());
    }

    /// Registers the node; true when that is the first thing in this life.
    pub(super) fn register_due(&mut self, cx: &mut Cx<'_>, ticket: Ticket) -> bool {
        if !self.node.register.rings(ticket) {
            return false;
        }
        let first = !std::mem::replace(&mut self.node.begun, true);
        if first {
            self.client.start(cx);
            self.cri(cx, CriCall::ListPodSandbox);
            if !self.stands || self.facts.known.is_none() {
                self.tell_node(cx, Told::normal("Starting", "Starting kubelet."));
            }
            self.renew(cx);
        }
        let node = self.fresh_node(Time(cx.now()));
        self.call_node(cx, NodeTag::Register, ApiCall::Create { object: node.into() });
        first
    }

    pub(super) fn call_node(&mut self, cx: &mut Cx<'_>, tag: NodeTag, call: ApiCall) {
        let options = CallOptions::heartbeat(self.config.node_status_update_frequency);
        self.client.call_with(cx, Tag::Node(tag), call, options);
    }

    pub(super) fn tell_node(&mut self, cx: &mut Cx<'_>, told: Told) {
        let name = self.facts.name.clone();
        let about = ObjectReference { kind: Kind::Node, name, ..ObjectReference::default() };
        self.recorder.record(cx, &mut self.client, &about, told);
    }

    /// The node as this kubelet would make it.
    pub(super) fn fresh_node(&self, now: Time) -> Node {
        let facts = &self.facts;
        let mut status = NodeStatus {
            capacity: facts.capacity.clone(),
            allocatable: self.config.allocatable(&facts.capacity),
            addresses: vec![
                address("InternalIP", &facts.address),
                address("Hostname", &facts.name),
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
        if let Some(known) = &facts.known {
            status = NodeStatus { conditions: status.conditions, ..known.status.clone() };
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

    pub(super) fn node_answer(
        &mut self,
        cx: &mut Cx<'_>,
        tag: NodeTag,
        result: Result<ApiOk, Status>,
    ) {
        match tag {
            NodeTag::Register | NodeTag::Fetch => self.registered(cx, tag, result),
            NodeTag::Status => self.status_posted(cx, result),
            NodeTag::Certificate => self.certificate_answer(cx, result),
            NodeTag::Devices => {
                // One that could not be written is offered again with all others.
                if result.is_err_and(|why| why.reason != StatusReason::AlreadyExists) {
                    self.node.offers_devices = false;
                }
            }
            NodeTag::LeaseFetch | NodeTag::LeaseCreate | NodeTag::LeaseRenew => {
                self.lease_answer(cx, tag, result);
            }
        }
    }

    /// Offers the devices of the machine, when the cluster knows the node.
    ///
    /// Simplified: upstream each driver does so, a program in a pod of a DaemonSet, which is ready at once
    /// here and never fails.
    /// Source: kubernetes/dynamic-resource-allocation:kubeletplugin, resourceslice.
    pub(super) fn offer_devices(&mut self, cx: &mut Cx<'_>) {
        if self.facts.devices.is_empty() || self.node.offers_devices {
            return;
        }
        self.node.offers_devices = true;
        let slices: Vec<Object> =
            self.facts.devices.iter().filter_map(|offer| offer.slice(&self.facts.name)).collect();
        for object in slices {
            self.call_node(cx, NodeTag::Devices, ApiCall::Create { object });
        }
    }

    fn registered(&mut self, cx: &mut Cx<'_>, tag: NodeTag, result: Result<ApiOk, Status>) {
        match result {
            Ok(ApiOk::Object(Object::Node(node))) => {
                let complete = node.status.conditions.is_true(&well_known_constants::READY);
                self.node.node = Some(node);
                self.node.register_tries = 0;
                if complete && tag == NodeTag::Register {
                    self.node_status_posted(cx);
                } else {
                    self.post_node_status(cx);
                }
            }
            Err(status) if status.reason == StatusReason::AlreadyExists => {
                let key = ObjectKey::new("", self.facts.name.clone());
                self.call_node(cx, NodeTag::Fetch, ApiCall::Get { kind: Kind::Node, key });
            }
            Ok(_) | Err(_) => {
                let wait = retry_wait(&mut self.node.register_tries);
                self.arm_register(cx, wait);
            }
        }
    }

    pub(super) fn lease_due(&mut self, cx: &mut Cx<'_>, ticket: Ticket) {
        if self.node.renew.rings(ticket) {
            self.renew(cx);
        }
    }

    /// Renews the Lease, or finds out first what became of it.
    fn renew(&mut self, cx: &mut Cx<'_>) {
        let now = Time(cx.now());
        let (tag, call) = match &self.node.lease {
            None => {
                let key = ObjectKey::new(
                    well_known_constants::NS_KUBE_NODE_LEASE,
                    self.facts.name.clone(),
                );
                (NodeTag::LeaseFetch, ApiCall::Get { kind: Kind::Lease, key })
            }
            Some(known) => {
                let spec = self.lease_spec(now);
                let lease = Lease { metadata: known.metadata.clone(), spec };
                let call = ApiCall::Update { object: lease.into(), part: Part::Main };
                (NodeTag::LeaseRenew, call)
            }
        };
        let options = CallOptions::heartbeat(self.config.lease_renew_interval());
        self.client.call_with(cx, Tag::Node(tag), call, options);
    }

    fn lease_spec(&self, now: Time) -> LeaseSpec {
        let seconds = self.config.node_lease_duration.as_secs();
        LeaseSpec {
            holder_identity: self.facts.name.clone(),
            lease_duration_seconds: i32::try_from(seconds).unwrap_or(i32::MAX),
            renew_time: Some(now),
            ..LeaseSpec::default()
        }
    }

    fn create_lease(&mut self, cx: &mut Cx<'_>) {
        let mut metadata =
            ObjectMeta::named(well_known_constants::NS_KUBE_NODE_LEASE, self.facts.name.clone());
        if let Some(node) = &self.node.node {
            metadata.owner_references.push(OwnerReference {
                kind: Kind::Node,
                name: self.facts.name.clone(),
                uid: node.metadata.uid,
                controller: false,
                block_owner_deletion: false,
            });
        }
        let lease = Lease { metadata, spec: self.lease_spec(Time(cx.now())) };
        let options = CallOptions::heartbeat(self.config.lease_renew_interval());
        let call = ApiCall::Create { object: lease.into() };
        self.client.call_with(cx, Tag::Node(NodeTag::LeaseCreate), call, options);
    }

    fn lease_answer(&mut self, cx: &mut Cx<'_>, tag: NodeTag, result: Result<ApiOk, Status>) {
        match result {
            Ok(ApiOk::Object(Object::Lease(lease))) => {
                self.node.lease = Some(lease);
                self.node.ensure_tries = 0;
                if tag == NodeTag::LeaseFetch {
                    self.renew(cx);
                } else {
                    self.node.renew_tries = 0;
                    let wait = self.renew_wait(cx);
                    self.arm_renew(cx, wait);
                }
            }
            Err(status)
                if tag == NodeTag::LeaseFetch && status.reason == StatusReason::NotFound =>
            {
                self.create_lease(cx);
            }
            Err(status) if tag == NodeTag::LeaseRenew => {
                self.renewal_failed(cx, status.reason == StatusReason::Conflict);
            }
            Ok(_) | Err(_) => {
                let wait = retry_wait(&mut self.node.ensure_tries);
                self.arm_renew(cx, wait);
            }
        }
    }

    /// Five tries with the Lease as it is known, five more after it was read anew; then the next
    /// interval has to do. Only a conflict says that somebody else has written it.
    fn renewal_failed(&mut self, cx: &mut Cx<'_>, conflict: bool) {
        self.node.renew_tries += 1;
        let tries = self.node.renew_tries;
        if !conflict && tries % TRIES != 1 {
            self.client.reconnect(cx);
        }
        if tries >= 2 * TRIES {
            self.node.renew_tries = 0;
            let wait = self.renew_wait(cx);
            return self.arm_renew(cx, wait);
        }
        if conflict || tries == TRIES {
            self.node.lease = None;
        }
        self.renew(cx);
    }

    /// The time to the next renewal. The first one in a life comes at a random moment of the
    /// interval, so that nodes that started together do not renew together.
    fn renew_wait(&mut self, cx: &mut Cx<'_>) -> Span {
        let interval = self.config.lease_renew_interval();
        if std::mem::replace(&mut self.node.renewed, true) {
            jitter(interval, RENEW_JITTER_PERMILLE, cx.chance(SPREAD))
        } else {
            self.random_part(cx, interval)
        }
    }

    fn arm_renew(&mut self, cx: &mut Cx<'_>, wait: Span) {
        self.node
            .renew
            .arm(cx, wait, |ticket| KubeletIn::Timer(KubeletTimer::Lease(ticket)).into());
    }
}

fn address(kind: &'static str, address: &Str) -> NodeAddress {
    NodeAddress { kind: Str::from(kind), address: address.clone() }
}

/// The wait before the next try: doubled each time.
fn retry_wait(tries: &mut u32) -> Span {
    let wait = RETRY_MIN.saturating_mul(1 << (*tries).min(10)).min(RETRY_MAX);
    *tries += 1;
    wait
}
