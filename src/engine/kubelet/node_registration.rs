//! Node registration, and the kubelet's API calls about its Node.
//!
//! Source: kubernetes/kubernetes:pkg/kubelet/{kubelet_node_status.go,nodestatus/setters.go}.

use std::sync::Arc;

use crate::api::node::{NodeAddress, NodeSpec, NodeStatus, NodeSystemInfo};
use crate::api::{
    Kind, Lease, Node, Object, ObjectKey, ObjectMeta, ObjectReference, Str, Time,
    well_known_constants,
};
use crate::client::{CallOptions, Told};
use crate::kernel::{SimTime, Span, Ticket, Timer};
use crate::wire::Cx;
use crate::wire::api::{ApiCall, ApiOk, Status, StatusReason};
use crate::wire::cri::CriCall;
use crate::wire::kubelet_messages::{KubeletIn, KubeletTimer};

use super::pod_worker_context::{Hub, Tag};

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
    pub(super) lease: Option<Arc<Lease>>,
    pub(super) renew: Timer,
    /// How often the renewal under way has failed.
    pub(super) renew_tries: u32,
    /// How often the Lease could neither be read nor made.
    pub(super) ensure_tries: u32,
    /// It has renewed its Lease in this life.
    pub(super) renewed: bool,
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
}

fn address(kind: &'static str, address: &Str) -> NodeAddress {
    NodeAddress { kind: Str::from(kind), address: address.clone() }
}

/// The wait before the next try: doubled each time.
pub(super) fn retry_wait(tries: &mut u32) -> Span {
    let wait = RETRY_MIN.saturating_mul(1 << (*tries).min(10)).min(RETRY_MAX);
    *tries += 1;
    wait
}
