//! Node status updates: checked every ten seconds, and written when the API server's copy differs
//! or after five minutes without a write.
//!
//! A look costs the API server a reading in life, and nothing here: the kubelet watches its own
//! Node, so it looks only when somebody else has written there. That happens after a silence, when
//! the node lifecycle controller has written `Unknown`.
//!
//! Source: kubernetes/kubernetes:pkg/kubelet/kubelet_node_status.go `tryUpdateNodeStatus`,
//! `nodeStatusHasChanged`, pkg/kubelet/nodestatus/setters.go `ReadyCondition`.

use crate::api::conditions::{Condition, Conditions};
use crate::api::{
    ConditionStatus, Kind, Node, Object, ObjectMeta, Str, Time, well_known_constants,
};
use crate::client::{Delta, Told};
use crate::kernel::{SimTime, Span, Ticket};
use crate::wire::Cx;
use crate::wire::api::{ApiCall, ApiOk, Patch, Status, StatusReason};
use crate::wire::cri::CriCall;
use crate::wire::kubelet_messages::{KubeletIn, KubeletTimer};

use super::eviction_policy::Resource;
use super::node_registration::{NodeTag, TRIES};
use super::pod_worker_context::Hub;

impl Hub {
    /// Sets what this kubelet knows of its node; whether it says anything new.
    pub(super) fn set_node_conditions(&self, conditions: &mut Conditions, now: Time) -> bool {
        let ready = self.is_ready(now.0);
        let (reason, message) = if ready {
            (arcstr::literal!("KubeletReady"), arcstr::literal!("kubelet is posting ready status"))
        } else if self.shutdown.is_on() {
            (arcstr::literal!("KubeletNotReady"), arcstr::literal!("node is shutting down"))
        } else if !self.has_network() {
            (arcstr::literal!("KubeletNotReady"), super::network_readiness::NOT_READY)
        } else {
            (arcstr::literal!("KubeletNotReady"), arcstr::literal!("container runtime is down"))
        };
        let rows = [
            self.memory_row(now.0),
            self.disk_row(now.0),
            self.pid_row(now.0),
            (well_known_constants::READY, ready, reason, message),
        ];
        let mut changed = false;
        for (kind, holds, reason, message) in rows {
            let holds = ConditionStatus::from(holds);
            let mut condition = Condition::new(kind, holds, reason, message);
            if let Some(known) = self.ailment(&condition.kind) {
                condition.clone_from(known);
            }
            condition.last_heartbeat_time = Some(now);
            changed |= conditions.set(condition, now);
        }
        changed
    }

    fn memory_row(&self, now: SimTime) -> (Str, bool, Str, Str) {
        let holds = self.pressure.holds(Resource::Memory, &self.config, now);
        let (reason, message) = if holds {
            (
                arcstr::literal!("KubeletHasInsufficientMemory"),
                arcstr::literal!("kubelet has insufficient memory available"),
            )
        } else {
            (
                arcstr::literal!("KubeletHasSufficientMemory"),
                arcstr::literal!("kubelet has sufficient memory available"),
            )
        };
        (well_known_constants::MEMORY_PRESSURE, holds, reason, message)
    }

    fn disk_row(&self, now: SimTime) -> (Str, bool, Str, Str) {
        let holds = self.pressure.holds(Resource::Disk, &self.config, now);
        let (reason, message) = if holds {
            (
                arcstr::literal!("KubeletHasDiskPressure"),
                arcstr::literal!("kubelet has disk pressure"),
            )
        } else {
            (
                arcstr::literal!("KubeletHasNoDiskPressure"),
                arcstr::literal!("kubelet has no disk pressure"),
            )
        };
        (well_known_constants::DISK_PRESSURE, holds, reason, message)
    }

    fn pid_row(&self, now: SimTime) -> (Str, bool, Str, Str) {
        let holds = self.pressure.holds(Resource::Pids, &self.config, now);
        let (reason, message) = if holds {
            (
                arcstr::literal!("KubeletHasInsufficientPID"),
                arcstr::literal!("kubelet has insufficient PID available"),
            )
        } else {
            (
                arcstr::literal!("KubeletHasSufficientPID"),
                arcstr::literal!("kubelet has sufficient PID available"),
            )
        };
        (well_known_constants::PID_PRESSURE, holds, reason, message)
    }

    /// Whether the node can run pods: it stays on, they have a network, and the runtime answers, or was
    /// silent only shortly.
    fn is_ready(&self, now: SimTime) -> bool {
        !self.shutdown.is_on()
            && self.has_network()
            && self.ailment(&well_known_constants::READY).is_none()
            && self
                .node
                .runtime_silent
                .is_none_or(|since| now.since(since) < self.config.runtime_grace)
    }

    /// The runtime's socket is closed.
    pub(super) fn runtime_lost(&mut self, cx: &mut Cx<'_>) {
        self.scrapers.clear();
        if self.node.runtime_silent.is_none() {
            self.node.runtime_silent = Some(cx.now());
            let wait = self.config.runtime_grace;
            self.arm_node_status(cx, wait);
        }
    }

    /// The runtime is back: what did it do meanwhile?
    pub(super) fn runtime_back(&mut self, cx: &mut Cx<'_>) {
        self.node.runtime_silent = None;
        self.pulls = super::image_puller::Pulls::default();
        self.cri(cx, CriCall::ListPodSandbox);
        self.resume_monitoring(cx);
        if self.node.was_ready == Some(false) {
            self.arm_node_status(cx, Span::ZERO);
        }
    }

    /// Something changed that the node's status shows: it is written at the next regular look.
    pub(super) fn post_soon(&mut self, cx: &mut Cx<'_>) {
        let wait = self.random_part(cx, self.config.node_status_update_frequency);
        self.arm_node_status(cx, wait);
    }

    /// Something changed that others must know at once.
    pub(super) fn post_now(&mut self, cx: &mut Cx<'_>) {
        self.arm_node_status(cx, Span::ZERO);
    }

    fn arm_node_status(&mut self, cx: &mut Cx<'_>, wait: Span) {
        self.node.looks_soon = false;
        self.node
            .status
            .arm(cx, wait, |ticket| KubeletIn::Timer(KubeletTimer::NodeStatus(ticket)).into());
    }

    /// The API server shows the kubelet's own node, as it wrote it or as others did.
    pub(super) fn own_node_seen(&mut self, cx: &mut Cx<'_>, delta: &Delta<Node>) {
        let Some(node) = &delta.new else { return };
        let version = |node: &Node| node.metadata.resource_version;
        if self.node.node.as_deref().is_some_and(|known| version(known) > version(node)) {
            return;
        }
        self.node.node = Some(node.clone());
        if self.node.was_ready.is_none() || !self.is_shown_otherwise(Time(cx.now())) {
            return;
        }
        self.node.was_ready = Some(node.status.conditions.is_true(&well_known_constants::READY));
        if !self.node.looks_soon {
            let wait = self.random_part(cx, self.config.node_status_update_frequency);
            self.arm_node_status(cx, wait);
            self.node.looks_soon = true;
        }
    }

    /// Whether the API server shows the node otherwise than this kubelet knows it.
    fn is_shown_otherwise(&self, now: Time) -> bool {
        let shown = self.node.node.as_ref().map(|node| node.status.conditions.clone());
        shown.is_none_or(|mut conditions| self.set_node_conditions(&mut conditions, now))
    }

    pub(super) fn node_status_due(&mut self, cx: &mut Cx<'_>, ticket: Ticket) {
        if self.node.status.rings(ticket) {
            self.post_node_status(cx);
        }
    }

    pub(super) fn post_node_status(&mut self, cx: &mut Cx<'_>) {
        let now = Time(cx.now());
        let mut status = self.fresh_node(now).status;
        if let Some(node) = &self.node.node {
            // The time of a transition follows from what the API server shows.
            status.conditions = node.status.conditions.clone();
            self.set_node_conditions(&mut status.conditions, now);
        }
        let metadata = ObjectMeta::named("", self.facts.name.clone());
        let node = Node { metadata, status, ..Node::default() };
        let (key, patch) = (node.metadata.key(), Box::new(Patch::Status(node.into())));
        self.call_node(cx, NodeTag::Status, ApiCall::Patch { kind: Kind::Node, key, patch });
    }

    /// The node's status stands: when is the next one due?
    pub(super) fn node_status_posted(&mut self, cx: &mut Cx<'_>) {
        self.offer_devices(cx);
        self.node.status_tries = 0;
        let ready = self.is_ready(cx.now());
        let changed = self.node.was_ready != Some(ready);
        if self.node.was_ready.replace(ready).is_some_and(|was| was != ready) {
            let word = if ready { "NodeReady" } else { "NodeNotReady" };
            let message = format!("Node {} status is now: {word}", self.facts.name);
            self.tell_node(cx, Told::normal(word, message));
        }
        let period = self.config.node_status_report_frequency;
        // After a change the next report comes half a period earlier or later, so that the nodes
        // of a cluster that started together do not report together for ever.
        let spread = if changed { self.random_part(cx, period) } else { period / 2 };
        if ready {
            self.arm_node_status(cx, period / 2 + spread);
        } else {
            self.arm_node_status(cx, period);
        }
    }

    pub(super) fn status_posted(&mut self, cx: &mut Cx<'_>, result: Result<ApiOk, Status>) {
        match result {
            Ok(ok) => {
                if let ApiOk::Object(Object::Node(node)) = ok {
                    self.node.node = Some(node);
                }
                self.node_status_posted(cx);
            }
            // Somebody has deleted the Node: a kubelet registers once in its life, so that only its
            // restart brings the Node back.
            // Source: pkg/kubelet/kubelet_node_status.go `registerWithAPIServer`,
            // `registrationCompleted`.
            Err(status) if status.reason == StatusReason::NotFound => {
                let wait = self.config.node_status_update_frequency;
                self.arm_node_status(cx, wait);
            }
            Err(_) => {
                self.node.status_tries += 1;
                if self.node.status_tries < TRIES {
                    // A connection that does not carry heart-beats is given up.
                    self.client.reconnect(cx);
                    self.post_node_status(cx);
                } else {
                    self.node.status_tries = 0;
                    let wait = self.config.node_status_update_frequency;
                    self.arm_node_status(cx, wait);
                }
            }
        }
    }
}
