//! Node status updates: checked every ten seconds, and written when the API server's copy differs
//! or after five minutes without a write.
//!
//! Upstream reads the Node for each check. This kubelet watches its Node instead and checks only after
//! another client writes it, as when the node lifecycle controller sets `Unknown` after missed heartbeats.
//!
//! Source: kubernetes/kubernetes:pkg/kubelet/kubelet_node_status.go `tryUpdateNodeStatus`,
//! `nodeStatusHasChanged`, pkg/kubelet/nodestatus/setters.go `ReadyCondition`.

use crate::api::conditions::{Condition, Conditions};
use crate::api::{
    ConditionStatus, Kind, Node, Object, ObjectMeta, Str, Time, well_known_constants,
};
use crate::client::{Delta, EventDetails};
use crate::kernel::{SimTime, Span, TimerToken};
use crate::wire::Cx;
use crate::wire::api::{ApiCall, ApiOk, Patch, Status, StatusReason};
use crate::wire::cri::CriCall;
use crate::wire::kubelet_messages::{KubeletIn, KubeletTimer};

use super::eviction_policy::EvictionResource;
use super::node_registration::{MAX_ATTEMPTS, NodeRequestTag};
use crate::kubelet::pod_worker_context::WorkerContext;

/// The age of the last relist above which the PLEG is unhealthy.
/// Source: kubernetes/kubernetes:pkg/kubelet/kubelet.go `genericPlegRelistThreshold`.
const PLEG_RELIST_THRESHOLD: Span = Span::mins(3);

impl WorkerContext {
    /// Updates the node's conditions. Returns whether any changed.
    pub(crate) fn set_node_conditions(&self, conditions: &mut Conditions, now: Time) -> bool {
        let ready = self.is_ready(now.0);
        let (reason, message) = if ready {
            (arcstr::literal!("KubeletReady"), arcstr::literal!("kubelet is posting ready status"))
        } else if self.shutdown.is_in_progress() {
            (arcstr::literal!("KubeletNotReady"), arcstr::literal!("node is shutting down"))
        } else if !self.is_network_ready() {
            (arcstr::literal!("KubeletNotReady"), super::network_readiness::NOT_READY)
        } else {
            (arcstr::literal!("KubeletNotReady"), self.runtime_error(now.0))
        };
        let rows = [
            self.memory_condition(now.0),
            self.disk_condition(now.0),
            self.pid_condition(now.0),
            (well_known_constants::READY, ready, reason, message),
        ];
        let mut changed = false;
        for (kind, status, reason, message) in rows {
            let status = ConditionStatus::from(status);
            let mut condition = Condition::new(kind, status, reason, message);
            if let Some(initial) = self.initial_unhealthy_condition(&condition.kind) {
                condition.clone_from(initial);
            }
            condition.last_heartbeat_time = Some(now);
            changed |= conditions.set(condition, now);
        }
        changed
    }

    fn memory_condition(&self, now: SimTime) -> (Str, bool, Str, Str) {
        let has_pressure =
            self.pressure.is_under_pressure(EvictionResource::Memory, &self.config, now);
        let (reason, message) = if has_pressure {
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
        (well_known_constants::MEMORY_PRESSURE, has_pressure, reason, message)
    }

    fn disk_condition(&self, now: SimTime) -> (Str, bool, Str, Str) {
        let has_pressure =
            self.pressure.is_under_pressure(EvictionResource::Disk, &self.config, now);
        let (reason, message) = if has_pressure {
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
        (well_known_constants::DISK_PRESSURE, has_pressure, reason, message)
    }

    fn pid_condition(&self, now: SimTime) -> (Str, bool, Str, Str) {
        let has_pressure =
            self.pressure.is_under_pressure(EvictionResource::Pids, &self.config, now);
        let (reason, message) = if has_pressure {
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
        (well_known_constants::PID_PRESSURE, has_pressure, reason, message)
    }

    /// Whether the node can run pods: it is not shutting down, the network is ready, and the runtime is up or
    /// within its grace period.
    fn is_ready(&self, now: SimTime) -> bool {
        !self.shutdown.is_in_progress()
            && self.is_network_ready()
            && self.initial_unhealthy_condition(&well_known_constants::READY).is_none()
            && self
                .node
                .runtime_down_since
                .is_none_or(|since| now.since(since) < self.config.runtime_grace)
    }

    /// The message of the `Ready` condition while the runtime does not answer. After three minutes
    /// it also includes the PLEG's error.
    ///
    /// Simplified: only a hang reports the PLEG's error. Upstream also does for a runtime that has exited.
    /// Source: kubernetes/kubernetes:pkg/kubelet/runtime.go `runtimeErrors`, pkg/kubelet/pleg/generic.go `Healthy`.
    fn runtime_error(&self, now: SimTime) -> Str {
        let Some(age) = self.relist_age(now).filter(|age| *age > PLEG_RELIST_THRESHOLD) else {
            return arcstr::literal!("container runtime is down");
        };
        let (minutes, seconds) = (age.as_secs() / 60, age.as_secs() % 60);
        let hours = if minutes < 60 { String::new() } else { format!("{}h", minutes / 60) };
        arcstr::format!(
            "[container runtime is down, PLEG is not healthy: pleg was last seen active {hours}{}m{seconds}s ago; threshold is 3m0s]",
            minutes % 60
        )
    }

    /// The time since the last relist of a hung runtime, as of the latest periodic status update.
    fn relist_age(&self, now: SimTime) -> Option<Span> {
        let since = self.node.runtime_down_since.filter(|_| self.node.has_runtime_hung)?;
        let (age, period) = (now.since(since).as_nanos(), self.status_update_period().as_nanos());
        Some(Span::nanos(age - age % period))
    }

    fn status_update_period(&self) -> Span {
        self.config.node_status_update_frequency.max(Span::secs(1))
    }

    /// The time until the result of `runtime_error` next changes, if the runtime hangs.
    fn next_runtime_error_change(&self, now: SimTime) -> Option<Span> {
        let age = self.relist_age(now)?.max(PLEG_RELIST_THRESHOLD);
        Some((self.node.runtime_down_since? + age + self.status_update_period()).since(now))
    }

    /// A hang stops the kubelet's status checks of the runtime, so the node turns NotReady as after a crash.
    ///
    /// Source: kubernetes/kubernetes:pkg/kubelet/kubelet.go `updateRuntimeUp`, `maxWaitForContainerRuntime`.
    pub(crate) fn on_runtime_unresponsive(&mut self, cx: &mut Cx<'_>) {
        self.node.has_runtime_hung = true;
        self.on_runtime_unavailable(cx);
    }

    pub(crate) fn on_runtime_unavailable(&mut self, cx: &mut Cx<'_>) {
        self.scrapers.clear();
        if self.node.runtime_down_since.is_none() {
            self.node.runtime_down_since = Some(cx.now());
            let wait = self.config.runtime_grace;
            self.arm_node_status_timer(cx, wait);
        }
    }

    /// Relists the sandboxes to catch up on changes during the outage.
    pub(crate) fn on_runtime_available(&mut self, cx: &mut Cx<'_>) {
        self.node.runtime_down_since = None;
        self.node.has_runtime_hung = false;
        self.pulls = crate::kubelet::containers::image_puller::PullQueue::default();
        self.call_runtime(cx, CriCall::ListPodSandbox);
        self.resume_monitoring(cx);
        if self.node.was_ready == Some(false) {
            self.arm_node_status_timer(cx, Span::ZERO);
        }
    }

    /// Writes the node status at the next regular sync.
    pub(crate) fn schedule_node_status_update(&mut self, cx: &mut Cx<'_>) {
        let wait = self.random_delay(cx, self.config.node_status_update_frequency);
        self.arm_node_status_timer(cx, wait);
    }

    pub(crate) fn update_node_status_now(&mut self, cx: &mut Cx<'_>) {
        self.arm_node_status_timer(cx, Span::ZERO);
    }

    fn arm_node_status_timer(&mut self, cx: &mut Cx<'_>, wait: Span) {
        self.node.sync_scheduled = false;
        self.node
            .status
            .arm(cx, wait, |ticket| KubeletIn::Timer(KubeletTimer::NodeStatus(ticket)).into());
    }

    /// Handles a watch event for this kubelet's Node.
    pub(crate) fn on_node_update(&mut self, cx: &mut Cx<'_>, delta: &Delta<Node>) {
        self.node.is_deleted = delta.new.as_ref().is_none_or(|node| node.metadata.is_terminating());
        let Some(node) = &delta.new else { return };
        let version = |node: &Node| node.metadata.resource_version;
        if self.node.node.as_deref().is_some_and(|cached| version(cached) > version(node)) {
            return;
        }
        self.node.node = Some(node.clone());
        // Simplified: a cordon is detected immediately. Upstream detects it up to ten seconds later.
        // Source: pkg/kubelet/kubelet_node_status.go `recordNodeSchedulableEvent`.
        let is_cordoned = node.spec.unschedulable;
        if std::mem::replace(&mut self.node.was_unschedulable, is_cordoned) != is_cordoned {
            let reason = if is_cordoned { "NodeNotSchedulable" } else { "NodeSchedulable" };
            self.record_node_status_event(cx, reason);
        }
        if self.node.was_ready.is_none() || !self.node_status_has_changed(Time(cx.now())) {
            return;
        }
        self.node.was_ready = Some(node.status.conditions.is_true(&well_known_constants::READY));
        if !self.node.sync_scheduled {
            let wait = self.random_delay(cx, self.config.node_status_update_frequency);
            self.arm_node_status_timer(cx, wait);
            self.node.sync_scheduled = true;
        }
    }

    fn record_node_status_event(&mut self, cx: &mut Cx<'_>, reason: &'static str) {
        self.record_node_event(cx, self.node_status_event(reason));
    }

    fn node_status_event(&self, reason: &'static str) -> EventDetails {
        EventDetails::normal(reason, format!("Node {} status is now: {reason}", self.facts.name))
    }

    /// Whether the API server's conditions differ from the kubelet's.
    fn node_status_has_changed(&self, now: Time) -> bool {
        let reported = self.node.node.as_ref().map(|node| node.status.conditions.clone());
        reported.is_none_or(|mut conditions| self.set_node_conditions(&mut conditions, now))
    }

    pub(crate) fn on_node_status_timer(&mut self, cx: &mut Cx<'_>, ticket: TimerToken) {
        if self.node.status.rings(ticket) {
            self.post_node_status(cx);
        }
    }

    pub(crate) fn post_node_status(&mut self, cx: &mut Cx<'_>) {
        let now = Time(cx.now());
        let mut status = self.initial_node(now).status;
        if let Some(node) = &self.node.node {
            // Start from the conditions stored in the API server, so that transition times are computed
            // relative to them.
            status.conditions = node.status.conditions.clone();
            if self.node.was_ready.is_none() {
                let stored = status.conditions.get(&well_known_constants::READY);
                self.node.was_unready_at_start |=
                    stored.is_some_and(|condition| condition.status != ConditionStatus::True);
            }
            self.set_node_conditions(&mut status.conditions, now);
        }
        let metadata = ObjectMeta::named("", self.facts.name.clone());
        let node = Node { metadata, status, ..Node::default() };
        let (key, patch) = (node.metadata.key(), Box::new(Patch::Status(node.into())));
        self.send_node_request(
            cx,
            NodeRequestTag::Status,
            ApiCall::Patch { kind: Kind::Node, key, patch },
        );
    }

    /// Schedules the next update after a successful write.
    pub(crate) fn on_node_status_posted(&mut self, cx: &mut Cx<'_>) {
        self.publish_resource_slices(cx);
        self.node.status_tries = 0;
        let ready = self.is_ready(cx.now());
        let changed = self.node.was_ready != Some(ready);
        // `ReadyCondition` compares with the stored condition, so a restarted kubelet records the change too.
        if self.node.was_ready.is_none() && self.node.was_unready_at_start && ready {
            self.record_node_event(cx, self.node_status_event("NodeReady").added());
        }
        if self.node.was_ready.replace(ready).is_some_and(|was| was != ready) {
            self.record_node_status_event(cx, if ready { "NodeReady" } else { "NodeNotReady" });
        }
        let period = self.config.node_status_report_frequency;
        // After a change, jitter the next report by up to half a period, so that nodes that started together
        // do not stay in lockstep.
        let spread = if changed { self.random_delay(cx, period) } else { period / 2 };
        if !ready {
            let change = self.next_runtime_error_change(cx.now());
            self.arm_node_status_timer(cx, change.map_or(period, |wait| wait.min(period)));
        } else if let Some(since) = self.node.runtime_down_since
            && self.node.has_runtime_hung
        {
            // A status that is posted during the runtime's grace period must not postpone the end of that period.
            self.arm_node_status_timer(cx, (since + self.config.runtime_grace).since(cx.now()));
        } else {
            self.arm_node_status_timer(cx, period / 2 + spread);
        }
    }

    pub(crate) fn on_node_status_response(
        &mut self,
        cx: &mut Cx<'_>,
        result: Result<ApiOk, Status>,
    ) {
        match result {
            Ok(ok) => {
                if let ApiOk::Object(Object::Node(node)) = ok {
                    self.node.node = Some(node);
                }
                self.on_node_status_posted(cx);
            }
            // The Node was deleted. A kubelet registers only once, so only a restart recreates it.
            // Source: pkg/kubelet/kubelet_node_status.go `registerWithAPIServer`,
            // `registrationCompleted`.
            Err(status) if status.reason == StatusReason::NotFound => {
                let wait = self.config.node_status_update_frequency;
                self.arm_node_status_timer(cx, wait);
            }
            Err(_) => {
                self.node.status_tries += 1;
                if self.node.status_tries < MAX_ATTEMPTS {
                    // Drop the connection after a failed heartbeat.
                    self.client.reconnect(cx);
                    self.post_node_status(cx);
                } else {
                    self.node.status_tries = 0;
                    let wait = self.config.node_status_update_frequency;
                    self.arm_node_status_timer(cx, wait);
                }
            }
        }
    }
}
