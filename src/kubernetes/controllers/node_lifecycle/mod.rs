//! Node lifecycle controller: detects failed nodes and marks them with conditions and taints.
//!
//! | File | Contents |
//! |---|---|
//! | `health_check` | the periodic check of all nodes |
//! | `heartbeat_monitor` | detecting missed heartbeats and computing the resulting conditions |
//! | `zone_eviction_rates` | per-zone eviction rates |
//! | `condition_taints` | taints derived from conditions |
//! | `config` | the flags |
//! | `health_check_writes` | the updates after a node health check |
//!
//! When a node fails, its Lease is no longer renewed. After 50 s the health check (every 5 s) sets its
//! conditions to Unknown. The node immediately gets the `unreachable:NoSchedule` taint, and its pods are
//! marked not ready so that Services drop them. The `unreachable:NoExecute` taint follows at a rate of one
//! node per 10 s per zone, and the taint eviction controller then evicts the pods as their tolerations
//! expire. The steps communicate only through API objects.
//!
//! Soft state: each node's last heartbeat, the registered nodes, pending pod updates and the zone states are
//! kept only in memory. After a restart every node gets a full grace period.
//!
//! Simplified: one worker pool replaces upstream's three (8 for nodes, 4 for pods, 30 for the monitor). A
//! failed status write is requeued rather than retried five times inline. OS and architecture labels are not
//! reconciled.
//!
//! Source: kubernetes/kubernetes:pkg/controller/nodelifecycle/node_lifecycle_controller.go.

pub mod condition_taints;
mod config;
mod health_check;
mod health_check_writes;
pub mod heartbeat_monitor;
pub mod zone_eviction_rates;

use std::sync::Arc;

use crate::api::conditions::ConditionStatus;
use crate::api::well_known_constants::READY;
use crate::api::{Kind, Node, ObjectKey, Pod, Resource, Str, Uid};
use crate::kernel::{OrderedMap, Span};
use crate::wire::api::{ApiCall, VerbAndSubresource};

use super::controller_trait::{
    CallResult, Controller, ControllerView, QueueHandle, ReconcilePlan, is_failure,
};
use super::informers::InformerEvent;
use condition_taints::NoExecuteAction;
pub use config::Config;
use health_check_writes::{ReadyChange, mark_pods_not_ready, pod_not_ready_event};
use heartbeat_monitor::NodeHealthData;
use zone_eviction_rates::{DisruptionChange, NodeZone, ZoneTracker};

/// The number of workers.
/// Source: kubernetes/kubernetes:pkg/controller/nodelifecycle/node_lifecycle_controller.go
/// `scheduler.UpdateWorkerSize`.
const WORKERS: u32 = 30;
/// How often upstream polls the eviction queues.
/// Source: kubernetes/kubernetes:pkg/controller/nodelifecycle/scheduler/timed_workers.go
/// `NodeEvictionPeriod`.
const NODE_EVICTION_PERIOD: Span = Span::millis(100);

const NODE_NOT_READY: Str = arcstr::literal!("NodeNotReady");
const REGISTERED_NODE: Str = arcstr::literal!("RegisteredNode");
const REMOVING_NODE: Str = arcstr::literal!("RemovingNode");

#[derive(Clone, Debug, Default)]
pub struct NodeLifecycleController {
    nodes: OrderedMap<Str, MonitoredNode>,
    /// Deleted nodes whose RemovingNode Event is still pending.
    deleted_nodes: OrderedMap<Str, Uid>,
    zones: ZoneTracker,
}

#[derive(Clone, Debug)]
struct MonitoredNode {
    health: NodeHealthData,
    zone: NodeZone,
    /// Whether the RegisteredNode Event has been handled.
    registered: bool,
    /// Whether to remove the NoExecute taints regardless of the conditions.
    clear_taints: bool,
    /// Whether marking some pods as not ready failed.
    retry_pod_updates: bool,
}

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum NodeLifecycleKey {
    /// Sync a node after a health check.
    Health(Str),
    /// Sync a node's NoSchedule taints.
    NoSchedule(Str),
    /// A zone's queue of nodes awaiting a NoExecute taint.
    Turn(NodeZone),
    /// A pod that was assigned to an unready node.
    Pod(ObjectKey),
}

/// The step of the sync that is waiting for API responses.
#[derive(Clone, Debug)]
pub enum NodeLifecyclePhase {
    /// The controller is updating the node's conditions. The value is the previous status of the Ready
    /// condition.
    Write(ConditionStatus),
    /// Marking pods as not ready.
    Mark {
        pods: Vec<Arc<Pod>>,
        /// The index of the first API call that updates a pod.
        first: usize,
    },
    /// Adding a node's NoExecute taint.
    Taint(Str),
}

impl Controller for NodeLifecycleController {
    type Key = NodeLifecycleKey;
    type Progress = NodeLifecyclePhase;

    const NAME: &'static str = "node-lifecycle-controller";
    const ACCOUNT: &'static str = "node-controller";
    const EVENT_SOURCE: &'static str = "node-controller";
    const KINDS: &'static [Kind] = &[Kind::Node, Kind::Pod];

    fn new(_config: &super::Config) -> Self {
        NodeLifecycleController::default()
    }

    fn workers(_config: &super::Config) -> u32 {
        WORKERS
    }

    fn period(config: &super::Config) -> Option<Span> {
        Some(config.node_lifecycle.monitor_period)
    }

    fn spelled(call: &ApiCall) -> Option<VerbAndSubresource> {
        super::update_spelling_for_patch(call).filter(|_| call.kind() == Kind::Pod)
    }

    fn observe(
        &mut self,
        view: &ControllerView<'_>,
        change: &InformerEvent,
        queue: &mut QueueHandle<'_, NodeLifecycleKey>,
    ) {
        if let Some((old, new)) = change.of::<Node>() {
            match (old, new) {
                (Some(old), None) => self.on_node_deleted(old),
                (_, Some(node)) => self.on_node_changed(view, node, queue),
                (None, None) => {}
            }
        } else if let Some((old, Some(pod))) = change.of::<Pod>() {
            let moved = old.is_none_or(|old| old.spec.node_name != pod.spec.node_name);
            if moved && is_ready_on_unready_node(view, pod) {
                queue.add(NodeLifecycleKey::Pod(pod.key()));
            }
        }
    }

    fn tick(&mut self, view: &ControllerView<'_>, queue: &mut QueueHandle<'_, NodeLifecycleKey>) {
        self.deleted_nodes
            .keys()
            .for_each(|name| queue.add(NodeLifecycleKey::Health(name.clone())));
        let counts = self.monitor_node_health(view, queue);
        match self.zones.update_states(&counts, &view.config.node_lifecycle, view.now.0) {
            DisruptionChange::None => {}
            DisruptionChange::AllDown => self.stop_evictions(view, queue),
            DisruptionChange::Recovered => {
                self.nodes.values_mut().for_each(|state| state.health.restart(view.now));
            }
        }
        for zone in counts.keys() {
            if self.zones.queue(zone).is_some_and(|waiting| waiting.head().is_some()) {
                queue.add(NodeLifecycleKey::Turn(zone.clone()));
            }
        }
    }

    fn reconcile(
        &mut self,
        view: &ControllerView<'_>,
        key: &NodeLifecycleKey,
    ) -> ReconcilePlan<NodeLifecyclePhase> {
        match key {
            NodeLifecycleKey::Health(name) => self.sync_node(view, name),
            NodeLifecycleKey::NoSchedule(name) => match get_node(view, name) {
                Some(node) => ReconcilePlan::last(condition_taints::taint_patch_calls(
                    node,
                    condition_taints::no_schedule_taint_change(node, view.now),
                )),
                None => ReconcilePlan::done(),
            },
            NodeLifecycleKey::Turn(zone) => self.taint_next_node(view, zone),
            NodeLifecycleKey::Pod(key) => match view.caches.get::<Pod>(key) {
                Some(pod) if is_ready_on_unready_node(view, pod) => {
                    mark_pods_not_ready(view, Vec::new(), vec![pod.clone()])
                }
                Some(_) | None => ReconcilePlan::done(),
            },
        }
    }

    fn resume(
        &mut self,
        view: &ControllerView<'_>,
        key: &NodeLifecycleKey,
        progress: NodeLifecyclePhase,
        answers: Vec<CallResult>,
    ) -> ReconcilePlan<NodeLifecyclePhase> {
        match (progress, key) {
            (NodeLifecyclePhase::Write(before), NodeLifecycleKey::Health(name)) => {
                if answers.iter().any(is_failure) {
                    return ReconcilePlan::retry();
                }
                let ready = ReadyChange { before, after: ConditionStatus::Unknown };
                self.update_taints_and_pods(view, name, ready, Vec::new())
            }
            (NodeLifecyclePhase::Mark { pods, first }, key) => {
                let answers = &answers[first.min(answers.len())..];
                if let NodeLifecycleKey::Health(name) = key
                    && let Some(state) = self.nodes.get_mut(name)
                {
                    state.retry_pod_updates = answers.iter().any(is_failure);
                }
                let marked = pods.iter().zip(answers).filter(|(_, answer)| answer.is_ok());
                // No health check retries a single pod. Source: `processPod`.
                let retries =
                    matches!(key, NodeLifecycleKey::Pod(_)) && answers.iter().any(is_failure);
                ReconcilePlan::finish(retries, None)
                    .with_events(marked.map(|(pod, _)| pod_not_ready_event(pod)).collect())
            }
            (NodeLifecyclePhase::Taint(name), NodeLifecycleKey::Turn(zone)) => {
                let Some(waiting) = self.zones.queue(zone) else { return ReconcilePlan::done() };
                if answers.iter().any(is_failure) {
                    waiting.again(name);
                }
                match waiting.head() {
                    Some(_) => ReconcilePlan::done_until(NODE_EVICTION_PERIOD),
                    None => ReconcilePlan::done(),
                }
            }
            (NodeLifecyclePhase::Write(_) | NodeLifecyclePhase::Taint(_), _) => {
                ReconcilePlan::done()
            }
        }
    }
}

impl NodeLifecycleController {
    /// The last computed state of each zone.
    pub fn zones(&self) -> impl Iterator<Item = (&NodeZone, zone_eviction_rates::ZoneState)> {
        self.zones.states()
    }

    fn on_node_deleted(&mut self, node: &Node) {
        let name = &node.metadata.name;
        if let Some(state) = self.nodes.remove(name) {
            if let Some(waiting) = self.zones.queue(&state.zone) {
                waiting.remove(name);
            }
            if state.registered {
                self.deleted_nodes.insert(name.clone(), node.metadata.uid);
            }
        }
    }

    fn on_node_changed(
        &mut self,
        view: &ControllerView<'_>,
        node: &Node,
        queue: &mut QueueHandle<'_, NodeLifecycleKey>,
    ) {
        let name = &node.metadata.name;
        if !condition_taints::no_schedule_taint_change(node, view.now).is_empty() {
            queue.add(NodeLifecycleKey::NoSchedule(name.clone()));
        }
        let Some(state) = self.nodes.get_mut(name) else { return };
        let zone = NodeZone::of(node);
        if zone != state.zone {
            if let Some(waiting) = self.zones.queue(&state.zone) {
                waiting.remove(name);
            }
            self.zones.ensure(&zone, &view.config.node_lifecycle);
            state.zone = zone;
        }
        // Only this controller sets a condition to Unknown, so the node can be queued without waiting for
        // the next health check.
        let unknown = ConditionStatus::Unknown;
        if node.status.conditions.status(&READY) == Some(unknown)
            && condition_taints::no_execute_action(node, unknown, view.now) == NoExecuteAction::Wait
            && self.zones.queue(&state.zone).is_some_and(|waiting| waiting.add(name))
        {
            queue.add(NodeLifecycleKey::Turn(state.zone.clone()));
        }
    }

    /// When all zones are down, clears the taint queues and removes the NoExecute taints.
    fn stop_evictions(
        &mut self,
        view: &ControllerView<'_>,
        queue: &mut QueueHandle<'_, NodeLifecycleKey>,
    ) {
        for node in view.caches.all::<Node>().iter() {
            let name = &node.metadata.name;
            let Some(state) = self.nodes.get_mut(name) else { continue };
            if let Some(waiting) = self.zones.queue(&state.zone) {
                waiting.remove(name);
            }
            if !condition_taints::remove_no_execute_taints(node).is_empty() {
                state.clear_taints = true;
                queue.add(NodeLifecycleKey::Health(name.clone()));
            }
        }
    }
}

fn is_ready_on_unready_node(view: &ControllerView<'_>, pod: &Pod) -> bool {
    let ready = |node: &Arc<Node>| node.status.conditions.status(&READY);
    !pod.spec.node_name.is_empty()
        && heartbeat_monitor::pod_not_ready_condition(pod, view.now).is_some()
        && get_node(view, &pod.spec.node_name)
            .and_then(ready)
            .is_some_and(|ready| ready != ConditionStatus::True)
}

fn get_node<'a>(view: &ControllerView<'a>, name: &Str) -> Option<&'a Arc<Node>> {
    view.caches.get::<Node>(&ObjectKey { namespace: Str::new(), name: name.clone() })
}

#[cfg(test)]
mod tests;
